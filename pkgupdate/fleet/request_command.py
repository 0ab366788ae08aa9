"""Run the commands that open and refresh pull requests."""

import re
from collections.abc import Mapping, Sequence
from typing import Final, NamedTuple

from pkgupdate.bot.hosts.commands import last_lines
from pkgupdate.bot.hosts.rate_limit import ALREADY_EXISTS, RateLimit
from pkgupdate.errors import PkgUpdateError
from pkgupdate.fleet.inventory import HandIn
from pkgupdate.secrets.printable import environment_secrets, sanitize_lines
from pkgupdate.util.regex import regex

_URL: Final = regex(r"https?://[^\s\"'<>]+")


class RequestCommand(NamedTuple):
    """The commands for one branch. `run` identifies the rollout, `values` fill placeholders."""

    settings: HandIn
    host: str
    run: str
    values: Mapping[str, str]

    def open_pull_request(self) -> str:
        """Open the pull request and return its URL. Raises PkgUpdateError `hand-in-failed`."""
        failed, output = self._run_rate_limited(self.settings.command)
        if failed and not ALREADY_EXISTS.search(output):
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
        limit = RateLimit(self.host, self.run, self.settings.interval, self.settings.max_wait)
        return limit.run_when_allowed([fill_placeholders(word, self.values) for word in command])


def _find_url(output: str) -> str:
    return "".join(_URL.findall(sanitize_lines(output, environment_secrets()))[-1:])


def request_failed_error(actor: str, why: str, action: str = "open") -> PkgUpdateError:
    """Return an error that names no branch, so that identical failures are reported once."""
    return PkgUpdateError(
        "hand-in-failed",
        f"{actor} could not {action} the pull request of a pushed branch",
        why=why,
        hint="fix the cause, and run the same command again",
    )


def fill_placeholders(text: str, values: Mapping[str, str], newline: str = "\n") -> str:
    """Replace each `{name}` in one pass, because values may contain braces."""
    names = "|".join(values)
    return re.sub(rf"{{({names})}}", lambda m: values[m[1]].replace("\n", newline), text)
