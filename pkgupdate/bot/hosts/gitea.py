"""Gitea and Forgejo, through their REST API."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from http import HTTPStatus
from itertools import count, islice
from typing import Any, Final, Literal
from urllib.parse import quote

from pkgupdate.bot.hosts.host import LABEL_COLORS, Description, PullRequest, outdated_labels
from pkgupdate.bot.hosts.rest import Api

_MAX_CLOSED: Final = 1000
"""The API cannot filter by head branch, so only the latest closed pull requests are read."""


class Gitea:
    """api_url: ends in `/api/v1`. repository: `OWNER/NAME`."""

    def __init__(self, api_url: str, repository: str, token: str) -> None:
        self._api = Api(f"{api_url}/repos/{quote(repository)}", "Authorization", f"token {token}")
        self._listed: list[Any] | None = None

    def find(self, branch: str) -> list[PullRequest]:
        """Return the pull requests from a branch, as they were at the first call."""
        if self._listed is None:
            action = "list pull requests"
            closed = self._pages(action, "/pulls?state=closed&sort=recentupdate&")
            self._listed = [*self._pages(action, "/pulls?state=open&")]
            self._listed += islice(closed, _MAX_CLOSED)
        requests = []
        for data in self._listed:
            head, base = data["head"], data["base"]
            # Unlike `ref`, `label` still names a branch that was deleted.
            if head["label"] == branch and head["repo_id"] == base["repo_id"]:
                requests.append(_read_request(data))
        return requests

    def create(self, branch: str, description: Description) -> PullRequest:
        """Open a pull request. Gitea may not know a branch right after its push."""
        action = "open the pull request"
        base = description.base or self._api.call(action, "GET", "")["default_branch"]
        fields = description._replace(base=base)._asdict() | {"head": branch}
        created = self._api.call(action, "POST", "/pulls", fields, retry=[HTTPStatus.NOT_FOUND])
        return _read_request(created)

    def edit(self, request: PullRequest, description: Description) -> None:
        """Replace the title, the body and the target branch."""
        path = f"/pulls/{request.id}"
        self._api.call("refresh the pull request", "PATCH", path, description._asdict())

    def set_label(self, request: PullRequest, label: str) -> None:
        """Replace the verdict's label, and create it on first use."""
        action, path = "label the pull request", f"/issues/{request.id}/labels"
        ids = {data["name"]: data["id"] for data in self._pages(action, "/labels?")}
        if label not in ids:
            fields = {"name": label, "color": f"#{LABEL_COLORS[label]}"}
            ids[label] = self._api.call(action, "POST", "/labels", fields)["id"]
        for old in outdated_labels(request, label):
            if old in ids:  # not a label of the organization
                self._api.call(action, "DELETE", f"{path}/{ids[old]}")
        self._api.call(action, "POST", path, {"labels": [ids[label]]})

    def enable_auto_merge(self, request: PullRequest, commit: str, method: str) -> bool:
        """Schedule the merge. Gitea carries it out in the background."""
        action, path = "enable auto-merge", f"/pulls/{request.id}"
        self._api.call(
            action,
            "POST",
            f"{path}/merge",
            {"Do": method, "head_commit_id": commit, "merge_when_checks_succeed": True},
            retry=[HTTPStatus.METHOD_NOT_ALLOWED],  # it is still checking for conflicts
            accept=[HTTPStatus.CONFLICT] if request.may_auto_merge else [],  # already scheduled
        )
        return bool(self._api.call(action, "GET", path)["merged"])

    def disable_auto_merge(self, request: PullRequest) -> None:
        """Cancel the scheduled merge, if there is one."""
        path = f"/pulls/{request.id}/merge"
        self._api.call("withdraw auto-merge", "DELETE", path, accept=[HTTPStatus.NOT_FOUND])

    def _pages(self, action: str, path: str) -> Iterator[Any]:
        for page in count(1):
            items = self._api.call(action, "GET", f"{path}limit=50&page={page}")
            if not items:
                return
            yield from filter(None, items)


def _read_request(data: Mapping[str, Any]) -> PullRequest:
    state: Literal["open", "closed", "merged"] = "merged" if data["merged"] else data["state"]
    return PullRequest(
        str(data["number"]),
        state,
        data["html_url"],
        data["title"],
        data["body"],
        data["base"]["ref"],
        data["head"]["sha"],
        tuple(label["name"] for label in data["labels"] or ()),
        may_auto_merge=True,  # the API does not say
    )
