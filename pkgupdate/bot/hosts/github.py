"""GitHub, through `gh`."""

from __future__ import annotations

import json
from collections.abc import Callable, Mapping, Sequence
from typing import Any, Final

from pkgupdate.bot.hosts.commands import last_lines, run_command
from pkgupdate.bot.hosts.host import (
    LABEL_COLORS,
    Description,
    PullRequest,
    host_error,
    outdated_labels,
)
from pkgupdate.errors import PkgUpdateError

_FIELDS: Final = (
    "number,state,url,title,body,baseRefName,headRefOid,labels,"
    "isCrossRepository,autoMergeRequest,mergeStateStatus"
)


class GitHub:
    """repository: `HOST/OWNER/NAME`; empty for that of the working directory."""

    def __init__(
        self,
        repository: str = "",
        run: Callable[[Sequence[str], str], tuple[bool, str]] = run_command,
    ) -> None:
        self._repository = ["--repo", repository] if repository else []
        self._run = run

    def find(self, branch: str) -> list[PullRequest]:
        """Return the newest 30 pull requests from a branch."""
        action = "list pull requests"
        listing = self._gh(
            action, "pr", "list", "--head", branch, "--state", "all", "--json", _FIELDS
        )
        try:
            # `--head` also matches a stranger's fork that has a branch of this name.
            own = [data for data in json.loads(listing) if not data.get("isCrossRepository")]
            return [_read_request(data) for data in own]
        except (ValueError, KeyError, AttributeError) as error:
            raise host_error(action, "gh did not print the expected JSON") from error

    def create(self, branch: str, description: Description) -> PullRequest:
        """Open a pull request."""
        words = ("pr", "create", "--head", branch, *_description_flags(description))
        url = self._gh("open the pull request", *words, stdin=description.body).strip()
        return PullRequest(url or branch, url=url)

    def edit(self, request: PullRequest, description: Description) -> None:
        """Replace the title, the body and the target branch."""
        words = ("pr", "edit", request.id, *_description_flags(description))
        self._gh("refresh the pull request", *words, stdin=description.body)

    def set_label(self, request: PullRequest, label: str) -> None:
        """Replace the verdict's label, and create it on first use."""
        action = "label the pull request"
        words = ["pr", "edit", request.id, "--add-label", label]
        for old in outdated_labels(request, label):
            words += ["--remove-label", old]
        try:
            self._gh(action, *words)
        except PkgUpdateError:
            self._gh(action, "label", "create", label, "--color", LABEL_COLORS[label])
            self._gh(action, *words)

    def enable_auto_merge(self, request: PullRequest, commit: str, method: str) -> bool:
        """Enable auto-merge. `gh` merges at once if nothing is required."""
        action = "enable auto-merge"
        flags = ("--auto", f"--{method}", "--match-head-commit", commit)
        self._gh(action, "pr", "merge", request.id, *flags)
        state = self._gh(action, "pr", "view", request.id, "--json", "state", "--jq", ".state")
        return state.strip() == "MERGED"

    def disable_auto_merge(self, request: PullRequest) -> None:
        """Withdraw auto-merge."""
        self._gh("withdraw auto-merge", "pr", "merge", request.id, "--disable-auto")

    def _gh(self, action: str, *words: str, stdin: str = "") -> str:
        failed, output = self._run(["gh", *words, *self._repository], stdin)
        if failed:
            raise host_error(action, f"gh: {last_lines(output)}")
        return output


def _description_flags(description: Description) -> list[str]:
    base = ["--base", description.base] if description.base else []
    return ["--title", description.title, "--body-file", "-", *base]


def _read_request(data: Mapping[str, Any]) -> PullRequest:
    return PullRequest(
        str(data["number"]),
        data.get("state", "open").lower(),
        data.get("url", ""),
        data.get("title", ""),
        data.get("body", ""),
        data.get("baseRefName", ""),
        data.get("headRefOid", ""),
        tuple(label["name"] for label in data.get("labels", ())),
        may_auto_merge=bool(data.get("autoMergeRequest")),
        must_be_rebased=data.get("mergeStateStatus") == "BEHIND",
    )
