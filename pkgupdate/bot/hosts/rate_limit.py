"""Run commands within a host's rate limits.

The processes on one machine share a schedule for each host, in a small locked file.
"""

import hashlib
import time
from collections.abc import Iterator, Mapping, Sequence
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import dataclass
from typing import Final, NamedTuple

from pkgupdate.bot.hosts.commands import run_command
from pkgupdate.errors import PkgUpdateError
from pkgupdate.util.locks import locked_file
from pkgupdate.util.regex import regex
from pkgupdate.util.user_folders import user_folder

MAX_WAIT: Final = 15 * 60
"""The default for how many seconds a rate limit is waited out."""
_FIRST_WAIT: Final = 60
"""Seconds before the first retry. GitHub asks for at least a minute, then exponential backoff."""
ALREADY_EXISTS: Final = regex(r"(?:pull|merge) request\b.* already exists")
"""The output of `gh` and `glab` if an interrupted run has opened the pull request."""
_RATE_LIMITED: Final = regex(r"(?i)submitted too quickly|rate.limit|too many requests|HTTP 429")


@dataclass(slots=True)
class _Schedule:
    """The earliest start of a host's next command, and the last run that gave up on the host."""

    start: float = 0
    abandoned_by: str = ""


_schedules: dict[str, _Schedule] = {}
"""This process's copy, which also serves if the file cannot be written."""


@contextmanager
def _open_rate_limit_state(host: str) -> Iterator[_Schedule]:
    schedule, file = _schedules.setdefault(host, _Schedule()), None
    with ExitStack() as stack:
        with suppress(OSError, ValueError, PkgUpdateError):
            file = user_folder("state") / f"host-{hashlib.sha256(host.encode()).hexdigest()[:16]}"
            file.parent.mkdir(0o700, parents=True, exist_ok=True)
            stack.enter_context(locked_file(file, seconds=10))
            start, _, schedule.abandoned_by = file.read_text().partition(" ")
            schedule.start = float(start or 0)
        yield schedule
        if file:
            with suppress(OSError):
                file.write_text(f"{schedule.start} {schedule.abandoned_by}")


class RateLimit(NamedTuple):
    """The pace of one run at one host. `run` identifies the job or the rollout.

    interval: the minimum seconds between two commands.
    """

    host: str
    run: str
    interval: int = 0
    max_wait: int = MAX_WAIT

    def run_when_allowed(
        self, command: Sequence[str], stdin: str = "", env: Mapping[str, str] | None = None
    ) -> tuple[bool, str]:
        """Run a command when its turn comes, and retry while it is rate-limited."""
        waited = 0
        while self._wait_for_rate_limit():
            failed, output = run_command(command, stdin, env)
            if not failed or ALREADY_EXISTS.search(output) or not _RATE_LIMITED.search(output):
                return failed, output
            delay = min(waited + _FIRST_WAIT, self.max_wait - waited)
            waited += delay
            with _open_rate_limit_state(self.host) as schedule:
                schedule.start = max(schedule.start, time.time() + delay)
                if not delay:
                    schedule.abandoned_by = self.run
                    return failed, output
        return True, "not tried, because the host's rate limit lasted longer than maxWait"

    def _wait_for_rate_limit(self) -> bool:
        """Wait for the host's next slot. Return False if this run has given up on the host."""
        longest = max(self.interval, self.max_wait)
        while True:
            with _open_rate_limit_state(self.host) as schedule:
                if schedule.abandoned_by == self.run:
                    return False
                delay = schedule.start - time.time()
                if not 0 < delay <= longest:  # a longer delay comes from other settings
                    schedule.start = time.time() + self.interval
                    return True
            time.sleep(delay)
