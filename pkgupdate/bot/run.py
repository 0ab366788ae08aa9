"""Update packages in a CI job, push the commits and open pull or merge requests.

Reports go to the log and to the summary of the job. See docs/unattended.md.
"""

import os
import secrets
from collections.abc import Iterator, Sequence
from contextlib import contextmanager, nullcontext
from typing import Final

from pkgupdate.bot.grouping import GROUP_KEYS
from pkgupdate.bot.hosts.host import merge_method
from pkgupdate.bot.job import Job, JobOptions
from pkgupdate.bot.runner import write_results
from pkgupdate.bot.states import UpdateState
from pkgupdate.bot.summary import render_summary
from pkgupdate.errors import PkgUpdateError, UsageError
from pkgupdate.git.repository.process import hiding_from_hooks
from pkgupdate.report.markdown import render_markdown
from pkgupdate.secrets.printable import escape_ci_commands, printable, sanitize_lines
from pkgupdate.settings.table import validate_flag
from pkgupdate.sources.host_tokens import token_variables
from pkgupdate.util.lines import plain_lines

_GIT_SETTINGS: Final = "GIT_CONFIG_PARAMETERS"
"""Where `git -c` leaves its settings for the programs that it starts."""
_NO_MAINTENANCE: Final = "'maintenance.auto=false' 'gc.auto=0'"


def run_job(options: JobOptions) -> int:
    """Run the job, and print its reports. Return 1 if anything failed."""
    quoting = _without_workflow_commands() if "GITHUB_ACTIONS" in os.environ else nullcontext()
    # A hook may run a generator over upstream's files.
    with quoting, _without_git_maintenance(), hiding_from_hooks(token_variables()):
        try:
            return _run_and_report(options)
        except PkgUpdateError as error:
            _print_error("the packages", error)
            return 1


@contextmanager
def _without_workflow_commands() -> Iterator[None]:
    """Reports quote upstream text, and an Actions runner runs lines that start with `::`."""
    token = secrets.token_hex(16)
    print(f"::stop-commands::{token}", flush=True)
    try:
        yield
    finally:
        print(f"::{token}::", flush=True)


@contextmanager
def _without_git_maintenance() -> Iterator[None]:
    """A repack in the background makes the next fetch of a shallow clone fail."""
    before = os.environ.get(_GIT_SETTINGS)
    os.environ[_GIT_SETTINGS] = " ".join(filter(None, (before, _NO_MAINTENANCE)))
    try:
        yield
    finally:
        del os.environ[_GIT_SETTINGS]
        if before is not None:
            os.environ[_GIT_SETTINGS] = before


def _run_and_report(options: JobOptions) -> int:
    job = Job(options, _print_error)
    outcomes = job.run()
    table = render_summary(outcomes, job.notes)
    reports = [render_markdown(o.report) for o in outcomes if o.report]
    print(escape_ci_commands("\n".join([*reports, table])), flush=True)
    left_out = (UpdateState.FAILED, UpdateState.DECLINED)
    updated = [o.folder for o in outcomes if o.report and o.state not in left_out]
    write_results("\n".join([table, *reports]), dict.fromkeys(updated))
    return int(job.has_failed)


def _print_error(subject: str, error: PkgUpdateError) -> None:
    print(escape_ci_commands(sanitize_lines(str(error.as_posted()))))
    print(escape_ci_commands(f"the update of {printable(subject)} failed"), flush=True)


def job_options(
    packages: Sequence[str], versions: str, branch: str, requests: str, auto_merge: str, age: str
) -> JobOptions:
    """Check the options as they were typed. Raises UsageError `usage`."""
    requests = requests.lower()
    if requests not in GROUP_KEYS:
        raise UsageError("usage", "--requests is not valid", hint="use none, one, each or release")
    try:
        method = merge_method(auto_merge)
    except ValueError as error:
        raise UsageError("usage", "--auto-merge is not valid", hint=str(error)) from error
    versions = validate_flag("range", versions) if versions else ""
    minimum_age = validate_flag("minimum_release_age", age) if age else None
    if method and (not branch or requests == "none"):
        raise UsageError(
            "usage",
            "--auto-merge needs a branch and pull requests",
            hint="add --branch and --requests",
        )
    # The action passes all of its packages in one argument.
    lines = [line.strip() for text in packages for line in plain_lines(text)]
    return JobOptions(list(filter(None, lines)), versions, branch, requests, method, minimum_age)
