"""Gitea and Forgejo, through their REST API."""

import time
from collections.abc import Iterable, Iterator, Mapping
from contextlib import suppress
from functools import partial
from http import HTTPStatus
from itertools import islice
from typing import Any, Final, Literal
from urllib.parse import quote

from pkgupdate.bot.checks import CANCELLED, SKIPPED, Checks, Result, judge
from pkgupdate.bot.hosts import rest
from pkgupdate.bot.hosts.host import (
    DASHBOARD_LABEL,
    LABEL_COLORS,
    TOKEN_SECRET,
    AutoMergeLeftOff,
    Description,
    Issue,
    PullRequest,
    expected_answer,
    host_error,
    outdated_labels,
)
from pkgupdate.errors import PkgUpdateError
from pkgupdate.upstream.hosts import Prerequisite
from pkgupdate.util.durations import unix_time
from pkgupdate.util.regex import regex

_SCHEDULED: Final = "pull_scheduled_merge"
_CANCELLED: Final = "pull_cancel_scheduled_merge"
_CHECKING_CONFLICTS: Final = "try again later"
"""Each merge into the target branch starts that check again for the other pull requests."""
_ACTIONS_JOB: Final = regex(r"(?P<job>.+ / .+) \((?P<event>\w+)\)")
_STATES_OF_ACTIONS: Final = {"Has been cancelled": CANCELLED, "Has been skipped": SKIPPED}
"""By description. The status of such a job may be a plain failure or success."""
_MAX_CLOSED: Final = 1000
"""The API cannot filter by head branch, so only the latest closed pull requests are read."""


class Gitea:
    """api_url: ends in `/api/v1`. repository: `OWNER/NAME`."""

    def __init__(self, api_url: str, repository: str, token: str) -> None:
        url = f"{api_url}/repos/{quote(repository)}"
        self._api = rest.Api(url, "Authorization", f"token {token}")
        self._open: list[PullRequest] | None = None
        self._closed: list[PullRequest] | None = None

    def find(self, branch: str) -> list[PullRequest]:
        """Return the pull requests from a branch, as of the last listing."""
        still_open = self.open_requests() if self._open is None else self._open
        return [r for r in (*still_open, *self._closed_requests()) if r.branch == branch]

    def open_requests(self) -> list[PullRequest]:
        """List the open pull requests again."""
        before = {request.id for request in self._open or ()}
        self._open = _own_requests(self._pages("list pull requests", "/pulls?state=open&"))
        if before - {request.id for request in self._open}:
            self._closed = None
        return self._open

    def merged_requests(self, prefix: str) -> list[PullRequest]:
        """Return the merged ones among the latest closed pull requests."""
        closed = self._closed_requests()
        return [r for r in closed if r.state == "merged" and r.branch.startswith(prefix)]

    def latest_merged(self, most: int) -> list[PullRequest]:
        """Return the first of the merged ones, which are listed by their last change."""
        return self.merged_requests("")[:most]

    def _closed_requests(self) -> list[PullRequest]:
        if self._closed is None:
            listed = self._pages("list pull requests", "/pulls?state=closed&sort=recentupdate&")
            self._closed = _own_requests(islice(listed, _MAX_CLOSED))
        return self._closed

    @expected_answer("read the pull request")
    def read_auto_merge(self, request: PullRequest) -> PullRequest:
        """Read the timeline, which alone shows a scheduled merge."""
        timeline = self._pages("read the pull request", f"/issues/{request.id}/timeline?")
        events = [event for event in timeline if event["type"] in (_SCHEDULED, _CANCELLED)]
        if not events or events[-1]["type"] == _SCHEDULED:
            return request._replace(may_auto_merge=bool(events))
        event = str(events[-1]["id"])
        return request._replace(may_auto_merge=False, was_cancelled=True, cancellation=event)

    def close(self, request: PullRequest) -> None:
        """Close a pull request."""
        path = f"/pulls/{request.id}"
        self._api.call("close the pull request", "PATCH", path, {"state": "closed"})

    @expected_answer("open the pull request")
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

    @expected_answer("label the pull request")
    def set_label(self, request: PullRequest, label: str) -> None:
        """Replace the verdict's label, and create it on first use."""
        action, path = "label the pull request", f"/issues/{request.id}/labels"
        ids = self._label_ids(action)
        if label not in ids:
            fields = {"name": label, "color": f"#{LABEL_COLORS[label]}"}
            ids[label] = self._api.call(action, "POST", "/labels", fields)["id"]
        for old in outdated_labels(request, label):
            if old in ids:  # not a label of the organization
                self._api.call(action, "DELETE", f"{path}/{ids[old]}")
        self._api.call(action, "POST", path, {"labels": [ids[label]]})

    @expected_answer("enable auto-merge")
    def enable_auto_merge(self, request: PullRequest, commit: str, method: str) -> bool:
        """Merge now if no required check is outstanding, or else schedule the merge."""
        action, path = "enable auto-merge", f"/pulls/{request.id}"
        self._require_head(path, commit)
        fields = {"Do": method, "head_commit_id": commit}
        # Forgejo looks at a schedule only when a check ends or a review arrives. Once the checks
        # have ended, a schedule helps only if the merge is refused for a missing approval.
        is_checked = self._has_passed_required_checks(request._replace(commit=commit))
        if is_checked and self._merge_now(path, fields):
            return True
        schedule = partial(
            self._api.call,
            action,
            "POST",
            f"{path}/merge",
            fields | {"merge_when_checks_succeed": True},
            retry=[HTTPStatus.METHOD_NOT_ALLOWED],  # it is still checking for conflicts
            accept=[HTTPStatus.CONFLICT] if request.may_auto_merge else [],  # already scheduled
        )
        # A schedule keeps the commit message that it was made with, which names an older version.
        if schedule() is rest.REFUSED and self._cancel_schedule(action, path):
            try:
                schedule()
            except PkgUpdateError as error:
                raise AutoMergeLeftOff(
                    error.code, error.what, why=error.why, hint=error.hint
                ) from error
        return bool(self._api.call(action, "GET", path)["merged"])

    def _has_passed_required_checks(self, request: PullRequest) -> bool:
        if not self.requires_checks(request.base):
            return True
        checks = self.read_checks(request)
        return not (checks.missing or checks.blocking(checks.unfinished_or_failed))

    def _merge_now(self, path: str, fields: Mapping[str, str]) -> bool:
        """Return False if a rule of the branch refuses it."""
        for delay in (0, *rest.RETRY_DELAYS):
            time.sleep(delay)
            try:
                self._api.call("merge the pull request", "POST", f"{path}/merge", fields)
                return True
            except PkgUpdateError as error:
                if not error.why.startswith("HTTP 405"):
                    raise
                if _CHECKING_CONFLICTS not in error.why:
                    break
        return False

    def _cancel_schedule(self, action: str, path: str) -> bool:
        """Return False if it has just ended, or is a person's that only an admin may cancel."""
        refusals = [HTTPStatus.NOT_FOUND, HTTPStatus.FORBIDDEN]
        answer = self._api.call(action, "DELETE", f"{path}/merge", accept=refusals)
        return answer is not rest.REFUSED

    def _require_head(self, path: str, commit: str) -> None:
        """Gitea ignores `head_commit_id` when it schedules a merge."""
        action = "enable auto-merge"
        for delay in (0, *rest.RETRY_DELAYS):  # it may not have seen our push yet
            time.sleep(delay)
            if self._api.call(action, "GET", path)["head"]["sha"] == commit:
                return
        raise host_error(action, "someone else has pushed to the branch")

    def disable_auto_merge(self, request: PullRequest) -> None:
        """Cancel the scheduled merge, if there is one."""
        path = f"/pulls/{request.id}/merge"
        self._api.call("withdraw auto-merge", "DELETE", path, accept=[HTTPStatus.NOT_FOUND])

    @expected_answer("read the checks")
    def read_checks(self, request: PullRequest) -> Checks:
        """Read the commit's statuses. Unlike a protection rule, a branch needs no admin to read."""
        action = "read the checks"
        # The default order is by the second, so a status could fall between two pages.
        statuses = self._pages(action, f"/commits/{request.commit}/statuses?sort=highestindex&")
        results = _last_result_of_each_run(statuses)
        return judge(results, self._required_checks(action, request.base))

    @expected_answer("read the branch")
    def requires_checks(self, branch: str) -> bool:
        """Read the branch's protection."""
        return bool(self._required_checks("read the branch", branch))

    def _required_checks(self, action: str, name: str) -> list[str]:
        branch = self._api.call(action, "GET", f"/branches/{quote(name)}")
        return (branch["status_check_contexts"] or []) if branch["enable_status_check"] else []

    @expected_answer("read the settings")
    def read_prerequisites(self) -> dict[Prerequisite, bool]:
        """Only an owner may list the secrets."""
        action = "read the settings"
        repository = self._api.call(action, "GET", "")
        checks = not repository["empty"] and self._required_checks(
            action, repository["default_branch"]
        )
        is_met = {
            Prerequisite.SCHEDULE: repository["has_actions"],
            Prerequisite.SQUASH: repository["allow_squash_merge"],
            Prerequisite.REQUIRED_CHECK: bool(checks),
            Prerequisite.ISSUES: repository["has_issues"],
        }
        with suppress(PkgUpdateError):
            names = [secret["name"] for secret in self._pages(action, "/actions/secrets?")]
            is_met[Prerequisite.TOKEN] = TOKEN_SECRET in names
        return is_met

    @expected_answer("read the run")
    def run_url(self, run_id: str) -> str:
        """Return the page of a workflow run."""
        run = self._api.call("read the run", "GET", f"/actions/runs/{quote(run_id)}")
        return str(run["html_url"])

    @expected_answer("read the dashboard")
    def dashboard_issues(self) -> list[Issue]:
        """Gitea ignores a filter for a label that does not exist, and would list all issues."""
        action = "read the dashboard"
        if DASHBOARD_LABEL not in self._label_ids(action):
            return []
        path = f"/issues?state=all&type=issues&labels={quote(DASHBOARD_LABEL)}&"
        return [
            Issue(str(d["number"]), d["html_url"], d["title"], d["body"], d["state"] == "open")
            for d in self._pages(action, path)
        ]

    @expected_answer("write the dashboard")
    def save_dashboard(self, issue: Issue | None, title: str, body: str) -> str:
        """Open an issue, or edit and reopen one."""
        action, fields = "write the dashboard", {"title": title, "body": body}
        if issue:
            self._api.call(action, "PATCH", f"/issues/{issue.id}", fields | {"state": "open"})
            return issue.url
        label = self._label_ids(action).get(DASHBOARD_LABEL)
        if label is None:
            new_label = {"name": DASHBOARD_LABEL, "color": "#ededed"}
            label = self._api.call(action, "POST", "/labels", new_label)["id"]
        created = self._api.call(action, "POST", "/issues", {**fields, "labels": [label]})
        return str(created["html_url"])

    def _label_ids(self, action: str) -> dict[str, int]:
        return {data["name"]: data["id"] for data in self._pages(action, "/labels?")}

    def _pages(self, action: str, path: str) -> Iterator[Any]:
        return self._api.pages(action, f"{path}limit=50")


def _last_result_of_each_run(statuses: Iterable[Mapping[str, Any]]) -> list[Result]:
    """The listing has every state that a run went through. Each run has its own address."""
    results: dict[tuple[str, str], Result] = {}
    for status in sorted(statuses, key=lambda status: status["id"]):
        run, result = (status["context"], status["target_url"]), _read_result(status)
        # Runs of Actions can overlap, and the later one is that which started later.
        if result.job and run in results and results[run].state == "pending":
            result = result._replace(order=results[run].order)
        results[run] = result
    return list(results.values())


def _read_result(status: Mapping[str, Any]) -> Result:
    name, state = status["context"], status["status"]
    actions_job = _ACTIONS_JOB.fullmatch(name)
    if not actions_job:
        return Result(name, state, order=status["id"])
    state = _STATES_OF_ACTIONS.get(status["description"], state)
    return Result(
        name, state, event=actions_job["event"], order=status["id"], job=actions_job["job"]
    )


@expected_answer("list pull requests")
def _own_requests(listed: Iterable[Any]) -> list[PullRequest]:
    return [_read_request(d) for d in listed if d["head"]["repo_id"] == d["base"]["repo_id"]]


def _read_request(data: Mapping[str, Any]) -> PullRequest:
    state: Literal["open", "closed", "merged"] = "merged" if data["merged"] else data["state"]
    return PullRequest(
        str(data["number"]),
        state,
        data["html_url"],
        data["title"],
        data["body"] or "",
        data["base"]["ref"],
        data["head"]["sha"],
        tuple(label["name"] for label in data["labels"] or ()),
        may_auto_merge=True,  # only the timeline says
        branch=data["head"]["label"],  # unlike `ref`, it still names a branch that was deleted
        is_draft=bool(data.get("draft")),
        merged_at=unix_time(data.get("merged_at")),
    )
