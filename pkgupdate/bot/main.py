"""Update packages in a CI job, push the commits and open pull or merge requests.

Reports go to the log and to the summary of the job. See docs/unattended.md.
"""

from __future__ import annotations

import argparse
import secrets
from collections.abc import Sequence

from pkgupdate.bot.hosts.host import merge_method
from pkgupdate.bot.job import Job, JobOptions
from pkgupdate.bot.runner import write_results
from pkgupdate.bot.states import UpdateState
from pkgupdate.bot.summary import render_summary
from pkgupdate.errors import PkgUpdateError
from pkgupdate.planning.versions.release_age import release_age_seconds
from pkgupdate.report.markdown import render_markdown
from pkgupdate.secrets.printable import printable, sanitize_lines
from pkgupdate.util.lines import plain_lines


def main(arguments: Sequence[str] | None = None) -> int:
    """Run the job. Return 1 if any update failed."""
    options = _parse_options(arguments)
    # Reports quote upstream text, and GitHub runs lines that start with `::` as commands.
    token = secrets.token_hex(16)
    print(f"::stop-commands::{token}", flush=True)
    try:
        return _run_job(options)
    except PkgUpdateError as error:
        _print_error("the packages", error)
        return 1
    finally:
        print(f"::{token}::", flush=True)


def _run_job(options: JobOptions) -> int:
    job = Job(options, _print_error)
    outcomes = job.run()
    table = render_summary(outcomes, job.notes)
    reports = [render_markdown(o.report) for o in outcomes if o.report]
    print(*reports, table, sep="\n", flush=True)
    left_out = (UpdateState.FAILED, UpdateState.DECLINED)
    updated = [o.folder for o in outcomes if o.report and o.state not in left_out]
    write_results("\n".join([table, *reports]), dict.fromkeys(updated))
    return int(job.has_failed)


def _print_error(subject: str, error: PkgUpdateError) -> None:
    print(sanitize_lines(str(error)))
    print(f"the update of {printable(subject)} failed", flush=True)


def _parse_options(arguments: Sequence[str] | None) -> JobOptions:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("packages", nargs="*", help="folders, or FOLDER@REF; by default all")
    parser.add_argument("--branch", default="", help="commit to this branch; else only report")
    parser.add_argument(
        "--requests", choices=("none", "one", "each"), default="none", help="pull requests to open"
    )
    parser.add_argument("--range", default="", help="latest, minor, patch, kptfile or ^1")
    parser.add_argument(
        "--auto-merge", default="", help="for clean updates: true, merge, squash or rebase"
    )
    parser.add_argument("--minimum-release-age", default="", help="such as 12h or 3d")
    given = parser.parse_args(arguments)
    try:
        method = merge_method(given.auto_merge)
    except ValueError as error:
        parser.error(f"auto-merge: {error}")
    try:
        minimum_age = release_age_seconds(given.minimum_release_age or "0")
    except ValueError as error:
        parser.error(f"minimum-release-age must be {error}")
    if method and (not given.branch or given.requests == "none"):
        parser.error("auto-merge needs a branch and pull requests")
    lines = [line.strip() for text in given.packages for line in plain_lines(text)]
    packages = [line for line in lines if line]
    return JobOptions(packages, given.range, given.branch, given.requests, method, minimum_age)
