"""Decide whether a clean pull request may be handed to the host for merging now.

A host that requires no check merges at once, so there the bot waits for the checks itself:

    the host requires checks    the commit's checks                   result
    yes                         any                                   merge; the host waits
    no                          all passed                            merge
    no                          one is not green                      wait for a later run
    no                          a usual one has not started           wait, for six hours at most
    no                          none, and the repository has CI       wait
    no                          none, and the repository has no CI    merge
    no                          cannot be read                        wait
"""

import time
from collections.abc import Callable, Sequence
from functools import cache, cached_property
from typing import Final, NamedTuple

from pkgupdate.bot.checks import Checks
from pkgupdate.bot.hosts.host import Host, PullRequest
from pkgupdate.errors import PkgUpdateError
from pkgupdate.util.listing import abbreviate_names

_EARLIER_REQUESTS: Final = 5
"""A check that ran on each of this many merged pull requests is expected on ours too."""
_SECONDS_TO_START: Final = 6 * 3600
"""Such a check may never start: it was renamed, is for other paths, or runs after the merge."""
_LISTED: Final = 4
_NOT_STARTED: Final = "no check has started"


class CloneFacts(NamedTuple):
    """What the rule needs from Git. The defaults make it wait.

    has_ci: whether the files configure checks of pull requests. commit_time: a Unix time.
    """

    has_ci: Callable[[], bool] = lambda: True
    commit_time: Callable[[str], float] = lambda _commit: time.time()


class MergeGate:
    """The rule for one repository."""

    def __init__(self, host: Host, clone: CloneFacts) -> None:
        self._host, self._has_ci, self._commit_time = host, cache(clone.has_ci), clone.commit_time
        self._requires_checks = cache(host.requires_checks)

    def why_to_wait(self, request: PullRequest, *, is_just_pushed: bool) -> str | None:
        """Return what the pull request's head still waits for."""
        try:
            if self._requires_checks(request.base):
                return None
            return self._unfinished_checks(request, is_just_pushed)
        except PkgUpdateError as error:
            return f"its checks are unknown ({error.why or error.what}); {error.hint}"

    def _unfinished_checks(self, request: PullRequest, is_just_pushed: bool) -> str | None:
        # A host needs a moment to start checks, and may still show those of the previous head.
        if is_just_pushed and self._expects_checks():
            return _NOT_STARTED
        checks = self._host.read_checks(request)
        if checks.failed:
            return f"{name_checks(checks.failed)} failed"
        if checks.manual:
            return f"a person must start or approve {name_checks(checks.manual)}"
        if checks.running:
            return f"{name_checks(checks.running)} did not finish"
        if not checks.passed:
            return _NOT_STARTED if self._expects_checks() else None
        may_still_start = time.time() - self._commit_time(request.commit) < _SECONDS_TO_START
        if may_still_start and (missing := sorted(self._usual_checks - set(checks.passed))):
            return f"{name_checks(missing)} did not start"
        return None

    def _expects_checks(self) -> bool:
        """A service outside the repository may have no file in it."""
        return self._has_ci() or any(checks.started for checks in self._earlier_checks)

    @cached_property
    def _usual_checks(self) -> set[str]:
        """A check that only some paths start is missing from some of the pull requests."""
        names = [set(checks.started) for checks in self._earlier_checks]
        return set.intersection(*names) if names else set()

    @cached_property
    def _earlier_checks(self) -> list[Checks]:
        return list(map(self._host.read_checks, self._host.latest_merged(_EARLIER_REQUESTS)))


def name_checks(names: Sequence[str]) -> str:
    """Return ``the check `lint` `` or ``the checks `lint` and `e2e` ``."""
    noun = "the check" if len(names) == 1 else "the checks"
    return f"{noun} {abbreviate_names([f'`{name}`' for name in names], most=_LISTED)}"
