"""What the CI system says about the job, and the files that it reads back."""

import os
from collections.abc import Iterable
from contextlib import suppress
from functools import cache
from pathlib import Path
from typing import Final

from pkgupdate.bot.description import shorten
from pkgupdate.bot.hosts.connect import CONNECTORS, gitea_for_job
from pkgupdate.bot.hosts.host import Host
from pkgupdate.errors import PkgUpdateError
from pkgupdate.upstream.hosts import GITEA, GITHUB, HOSTS, HostKind

SUMMARY_LIMIT: Final = 1_000_000


def host_of_job() -> Host:
    """Return the host that runs this job. Raises UsageError if a variable is missing."""
    return CONNECTORS[_kind_of_job().name].for_job()


def _kind_of_job() -> HostKind:
    for kind in HOSTS.values():
        if any(variable in os.environ for variable in kind.ci.job_variables):
            return kind
    return GITHUB


def branch_of_job() -> str:
    """Return the branch that triggered the job; empty for a tag."""
    for variable in ("CI_COMMIT_BRANCH", "CI_MERGE_REQUEST_SOURCE_BRANCH_NAME", "GITHUB_HEAD_REF"):
        if os.environ.get(variable):
            return os.environ[variable]
    ref = os.environ.get("GITHUB_REF", "")
    return ref.removeprefix("refs/heads/") if ref.startswith("refs/heads/") else ""


def job_url() -> str:
    """Return the page of this job, which has the full reports; empty if it has none."""
    if "CI_JOB_URL" in os.environ:
        return os.environ["CI_JOB_URL"]
    server = os.environ.get("GITHUB_SERVER_URL", "")
    repository = os.environ.get("GITHUB_REPOSITORY", "")
    run = os.environ.get("GITHUB_RUN_ID", "")
    runs = f"{server}/{repository}/actions/runs"
    if run and _kind_of_job() is GITEA:
        return _gitea_run_url(runs, run)
    return f"{runs}/{run}" if run else ""


@cache
def _gitea_run_url(runs: str, run_id: str) -> str:
    """Ask the host: Gitea's pages have the run's id since 1.26, and before that its number.

    Forgejo's have the number. So do those of every release whose API cannot answer this.
    """
    with suppress(PkgUpdateError):
        return gitea_for_job().run_url(run_id)
    number = os.environ.get("GITHUB_RUN_NUMBER", "")
    return f"{runs}/{number}" if number else ""


def write_results(summary: str, updated_folders: Iterable[str]) -> None:
    """Write the job's summary page and its output `updates`, where the runner has them."""
    folders = "".join(f"{folder}\n" for folder in updated_folders)
    _append("GITHUB_STEP_SUMMARY", shorten(summary, SUMMARY_LIMIT, job_url()))
    _append("GITHUB_OUTPUT", f"updates<<END-OF-UPDATES\n{folders}END-OF-UPDATES\n")


def _append(variable: str, text: str) -> None:
    if path := os.environ.get(variable):
        with Path(path).open("a", encoding="utf-8", errors="replace") as file:
            file.write(text)
