"""Run the commands that open and refresh pull requests, within the host's rate limits.

The workers on one machine share a schedule for each host, in a small locked file.
"""

from __future__ import annotations

import hashlib
import re
import time
from collections.abc import Iterator, Mapping, Sequence
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import dataclass
from typing import Final, NamedTuple

from pkgupdate.bot.hosts.commands import last_lines, run_command
from pkgupdate.errors import PkgUpdateError
from pkgupdate.fleet.inventory import HandIn
from pkgupdate.secrets.printable import environment_secrets, sanitize_lines
from pkgupdate.util.locks import locked_file
from pkgupdate.util.regex import regex
from pkgupdate.util.user_folders import user_folder

_FIRST_WAIT: Final = 60
"""Seconds before the first retry. GitHub asks for at least a minute, then exponential backoff."""
_URL: Final = regex(r"https?://[^\s\"'<>]+")
_EXISTS: Final = regex(r"(?:pull|merge) request\b.* already exists")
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


class RequestCommand(NamedTuple):
    """The commands for one branch. `run` identifies the rollout, `values` fill placeholders."""

    settings: HandIn
    host: str
    run: str
    values: Mapping[str, str]

    def open_pull_request(self) -> str:
        """Open the pull request and return its URL. Raises PkgUpdateError `hand-in-failed`."""
        failed, output = self._run_rate_limited(self.settings.command)
        if failed and not _EXISTS.search(output):
            raise request_failed_error(self.settings.command[0], last_lines(output))
        if failed:  # the branch may have been replaced since
            self.update_description()
        return _find_url(output)

    def update_description(self) -> str:
        """Rewrite the pull request's description. Returns and raises like `open_pull_request`."""
        command = self.settings.update_command
        failed, output = self._run_rate_limited(command) if command else (False, "")
        if failed:
            raise request_failed_error(command[0], last_lines(output), "refresh")
        return _find_url(output)

    def _run_rate_limited(self, command: Sequence[str]) -> tuple[bool, str]:
        return self.run_when_allowed([fill_placeholders(word, self.values) for word in command])

    def run_when_allowed(self, command: Sequence[str], stdin: str = "") -> tuple[bool, str]:
        """Run a command when its turn comes, and retry while it is rate-limited."""
        waited = 0
        while self._wait_for_rate_limit():
            failed, output = run_command(command, stdin)
            if not failed or _EXISTS.search(output) or not _RATE_LIMITED.search(output):
                return failed, output
            delay = min(waited + _FIRST_WAIT, self.settings.max_wait - waited)
            waited += delay
            with _open_rate_limit_state(self.host) as schedule:
                schedule.start = max(schedule.start, time.time() + delay)
                if not delay:
                    schedule.abandoned_by = self.run
                    return failed, output
        return True, "not tried, because the host's rate limit lasted longer than maxWait"

    def _wait_for_rate_limit(self) -> bool:
        """Wait for the host's next slot. Return False if this run has given up on the host."""
        longest = max(self.settings.interval, self.settings.max_wait)
        while True:
            with _open_rate_limit_state(self.host) as schedule:
                if schedule.abandoned_by == self.run:
                    return False
                delay = schedule.start - time.time()
                if not 0 < delay <= longest:  # a longer delay comes from other settings
                    schedule.start = time.time() + self.settings.interval
                    return True
            time.sleep(delay)


def _find_url(output: str) -> str:
    return "".join(_URL.findall(sanitize_lines(output, environment_secrets()))[-1:])


def request_failed_error(actor: str, why: str, action: str = "open") -> PkgUpdateError:
    """Return an error that names no branch, so that identical failures are reported once."""
    return PkgUpdateError(
        "hand-in-failed",
        f"{actor} could not {action} the pull request of a pushed branch",
        why=why,
        hint="fix the cause and run `pkgupdate fleet update` again",
    )


def fill_placeholders(text: str, values: Mapping[str, str], newline: str = "\n") -> str:
    """Replace each `{name}` in one pass, because values may contain braces."""
    names = "|".join(values)
    return re.sub(rf"{{({names})}}", lambda m: values[m[1]].replace("\n", newline), text)
