"""Identify the repository's host, and list the steps that only a person can take there."""

import uuid
from collections.abc import Mapping
from contextlib import suppress
from pathlib import Path
from typing import Final, NamedTuple

from pkgupdate.bot.hosts.connect import CONNECTORS, Repository
from pkgupdate.bot.hosts.rate_limit import RateLimit
from pkgupdate.errors import PkgUpdateError, UpstreamError, UsageError
from pkgupdate.git.repository.process import Git
from pkgupdate.onboarding.jobs import CheckName
from pkgupdate.sources.host_tokens import token_in
from pkgupdate.upstream.hosts import ASSUMED_MET, HOSTS, Prerequisite, host_named
from pkgupdate.upstream.remote import parse_remote

_USUAL_BRANCHES: Final = ("main", "master")
_BEFORE_PUSH: Final = (Prerequisite.TOKEN, Prerequisite.PROTECTED_TOKEN)
_OPTIONAL: Final = (
    "Optional: the bot merges a clean update in its first run after the checks have passed. "
    "To have the host merge it sooner:"
)


class HostSteps(NamedTuple):
    """What is left to do on the host. remark: whether that was checked.

    before_push: the push starts the job, which fails without its token.
    after_push: a protected branch may refuse the push.
    """

    before_push: list[str]
    after_push: list[str]
    first_run: str
    remark: str
    optional: str | None = None


def choose_host(given: str | None, origin: str, top: Path) -> str:
    """Return a key of `HOSTS`. Raises UsageError `host-unknown`."""
    if given:
        return given
    server = ""
    with suppress(UpstreamError):
        server = parse_remote(origin).hostname
    if known := host_named(server):
        return known.name
    # `origin` often has an SSH alias, such as `github-work`.
    by_name = [name for name in HOSTS if name in server]
    by_file = [
        host.name for host in HOSTS.values() if any((top / f).exists() for f in host.ci.own_files)
    ]
    if len(hosts := by_name or by_file) == 1:
        return hosts[0]
    *others, last = (f"--host {name}" for name in HOSTS)
    raise UsageError(
        "host-unknown",
        "the repository's host is unknown",
        why=f"the name {server} does not identify it" if server else "`origin` is not a server",
        hint=f"add {', '.join(others)} or {last} (also for Forgejo)",
    )


def find_default_branch(top: Path) -> str:
    """Name the default branch without asking a server."""
    git = Git(top)
    if head := git.run("symbolic-ref", "--quiet", "refs/remotes/origin/HEAD").text:
        return head.removeprefix("refs/remotes/origin/")
    for name in _USUAL_BRANCHES:
        if git.run("for-each-ref", f"refs/heads/{name}", f"refs/remotes/origin/{name}").text:
            return name
    # This comes last, because `setup` often runs on a branch of its own.
    return git.run("branch", "--show-current").text or _USUAL_BRANCHES[0]


def remaining_steps(host: str, origin: str, *, is_offline: bool, check: CheckName) -> HostSteps:
    """Return the steps, without those that the host confirms if there is a token."""
    ci, token_variables = HOSTS[host].ci, HOSTS[host].api.token_variables
    is_done: Mapping[Prerequisite, bool] = {}
    again = f"pkgupdate setup --host {host}"
    remark = f"To have these steps checked, set {token_variables[0]} and run: {again}"
    has_token = bool(token_in(*token_variables))
    if has_token and origin and not is_offline:
        try:
            limit = RateLimit(parse_remote(origin).host, uuid.uuid4().hex, max_wait=0)
            client = CONNECTORS[host].for_repository(Repository(origin, "", limit))
            is_done = client.read_prerequisites()
            remark = "The host's settings were checked; what is in place already is not listed."
        except PkgUpdateError as error:
            remark = (
                f"These steps could not be checked: {error.why or error.what}. "
                "The token must be able to read this repository and its settings."
            )
    is_done = {**dict.fromkeys(ASSUMED_MET, True), **is_done}
    name = ci.check_name.format(**check._asdict())
    steps = {s: text.format(check=name) for s, text in ci.steps.items() if not is_done.get(s)}
    optional = None
    if Prerequisite.REQUIRED_CHECK in steps:
        optional = f"{_OPTIONAL} {steps.pop(Prerequisite.REQUIRED_CHECK)}"
    first = list(_BEFORE_PUSH)
    if ci.workflow_folders:  # that step turns workflows on, and the push should start one
        first.append(Prerequisite.SCHEDULE)
    before_push = [steps.pop(step) for step in first if step in steps]
    return HostSteps(before_push, [*steps.values()], ci.first_run, remark, optional)
