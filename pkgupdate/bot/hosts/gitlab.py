"""GitLab, through its REST API."""

from collections.abc import Iterable, Mapping
from contextlib import suppress
from functools import partial
from itertools import islice
from typing import Any, Final, Literal
from urllib.parse import quote, urlencode

from pkgupdate.bot.checks import Checks, judge
from pkgupdate.bot.hosts import gitlab_pipelines
from pkgupdate.bot.hosts.host import (
    DASHBOARD_LABEL,
    Description,
    Issue,
    PullRequest,
    expected_answer,
    host_error,
    outdated_labels,
)
from pkgupdate.bot.hosts.rest import Api
from pkgupdate.errors import PkgUpdateError
from pkgupdate.upstream.hosts import SCHEDULE_DESCRIPTION, SCHEDULE_VARIABLE, Prerequisite
from pkgupdate.util.durations import unix_time

_STATES: Final[dict[str, Literal["closed", "merged"]]] = {"closed": "closed", "merged": "merged"}
_NOT_READY: Final = (405, 406, 409, 422)
"""GitLab refuses to merge until it has seen the push and checked for conflicts."""
_MUST_SUCCEED: Final = "only_allow_merge_if_pipeline_succeeds"
_PAGE: Final = 100
_MAX_MERGED: Final = 1000
_CANCELLED: Final = (
    "canceled the automatic merge",
    "canceled automatic add to merge train",
    "removed this merge request from the merge train",
)
"""How the system notes start. When GitLab ends auto-merge itself, it adds "because …"."""
_ENABLED: Final = ("enabled an automatic merge", "enabled automatic add to merge train")


class GitLab:
    """api_url: ends in `/api/v4`. project: its id or path."""

    def __init__(self, api_url: str, project: str, token: str) -> None:
        self._api = Api(f"{api_url}/projects/{quote(project, safe='')}", "PRIVATE-TOKEN", token)

    def find(self, branch: str) -> list[PullRequest]:
        """Return the newest 100 merge requests from a branch."""
        listed = self._list(source_branch=branch, state="all")
        requests = _own_requests(islice(listed, _PAGE))
        return [r._replace(branch=branch, must_be_rebased=self._is_behind(r)) for r in requests]

    @expected_answer("read the merge request")
    def _is_behind(self, request: PullRequest) -> bool:
        """Once the target branch has moved, a listing says `unchecked` and not `need_rebase`."""
        if request.state != "open" or request.must_be_rebased:
            return request.must_be_rebased
        action, path = "read the merge request", _path(request)
        details = self._api.call(action, "GET", f"{path}?include_diverged_commits_count=true")
        if not details.get("diverged_commits_count"):
            return False
        project = self._api.call(action, "GET", "")
        is_linear = project.get("merge_method") in ("ff", "rebase_merge")
        return is_linear and not project.get("merge_trains_enabled")  # a train rebases by itself

    def open_requests(self) -> list[PullRequest]:
        """Return all open merge requests."""
        return _own_requests(self._list(state="opened"))

    def merged_requests(self, prefix: str) -> list[PullRequest]:
        """Search for our hidden line, since the API cannot match a part of a branch name."""
        listed = self._list(state="merged", search="pkgupdate-versions")
        merged = _own_requests(islice(listed, _MAX_MERGED))
        return [request for request in merged if request.branch.startswith(prefix)]

    def latest_merged(self, most: int) -> list[PullRequest]:
        """Return the newest merged merge requests."""
        return _own_requests(islice(self._list(state="merged"), most))

    def _list(self, **filters: str) -> Iterable[Any]:
        query = urlencode({**filters, "per_page": _PAGE})
        return self._api.pages("list merge requests", f"/merge_requests?{query}", _PAGE - 1)

    @expected_answer("read the merge request")
    def read_auto_merge(self, request: PullRequest) -> PullRequest:
        """Look for a cancellation in the system notes, which are listed newest first."""
        if request.may_auto_merge:
            return request
        path = f"{_path(request)}/notes?per_page={_PAGE}"
        for note in self._api.pages("read the merge request", path, _PAGE - 1):
            if note.get("system") and note["body"].startswith(_CANCELLED + _ENABLED):
                is_aborted = " because " in note["body"]
                is_cancelled = note["body"].startswith(_CANCELLED) and not is_aborted
                event = str(note.get("id", ""))
                return request._replace(was_cancelled=is_cancelled, cancellation=event)
        return request

    def close(self, request: PullRequest) -> None:
        """Close a merge request."""
        self._api.call("close the merge request", "PUT", _path(request), {"state_event": "close"})

    @expected_answer("open the merge request")
    def create(self, branch: str, description: Description) -> PullRequest:
        """Open a merge request."""
        action = "open the merge request"
        base = description.base or self._api.call(action, "GET", "")["default_branch"]
        fields = _fields(description._replace(base=base)) | {"source_branch": branch}
        return _read_request(self._api.call(action, "POST", "/merge_requests", fields))

    def edit(self, request: PullRequest, description: Description) -> None:
        """Replace the title, the description and the target branch."""
        self._api.call("refresh the merge request", "PUT", _path(request), _fields(description))

    def set_label(self, request: PullRequest, label: str) -> None:
        """Replace the verdict's label. GitLab creates it on first use."""
        fields = {"add_labels": label, "remove_labels": ",".join(outdated_labels(request, label))}
        self._api.call("label the merge request", "PUT", _path(request), fields)

    @expected_answer("enable auto-merge")
    def enable_auto_merge(self, request: PullRequest, commit: str, method: str) -> bool:
        """Enable auto-merge. Whether to rebase is a setting of the project."""
        fields = {
            "sha": commit,
            "squash": method == "squash",
            "auto_merge": True,
            "merge_when_pipeline_succeeds": True,  # its name before GitLab 17.11
        }
        path = f"{_path(request)}/merge"
        answer = self._api.call("enable auto-merge", "PUT", path, fields, retry=_NOT_READY)
        return bool(answer.get("state") == "merged")

    @expected_answer("withdraw auto-merge")
    def disable_auto_merge(self, request: PullRequest) -> None:
        """Withdraw auto-merge."""
        action, path = "withdraw auto-merge", _path(request)
        self._api.call(action, "POST", f"{path}/cancel_merge_when_pipeline_succeeds", {})
        # That call answers 201 even if it failed.
        if _read_request(self._api.call(action, "GET", path)).may_auto_merge:
            raise host_error(action, "GitLab left it enabled")

    @expected_answer(gitlab_pipelines.ACTION)
    def read_checks(self, request: PullRequest) -> Checks:
        """Read every pipeline and status of the head."""
        return judge(gitlab_pipelines.CommitPipelines(self._api, request).results())

    @expected_answer("read the settings")
    def requires_checks(self, branch: str) -> bool:
        """Read "Pipelines must succeed", which applies to every branch."""
        return bool(self._api.call("read the settings", "GET", "")[_MUST_SUCCEED])

    @expected_answer("read the settings")
    def read_prerequisites(self) -> dict[Prerequisite, bool]:
        """Only a maintainer may read variables. That of a group is not found."""
        read = partial(self._api.call, "read the settings", "GET")
        project = read("")
        is_met = {
            Prerequisite.REQUIRED_CHECK: bool(project[_MUST_SUCCEED]),
            Prerequisite.ISSUES: project["issues_access_level"] != "disabled",
        }
        with suppress(PkgUpdateError):
            is_met |= self._read_schedules()
        with suppress(PkgUpdateError):
            is_met[Prerequisite.PROTECTED_TOKEN] = bool(read("/variables/PUSH_TOKEN")["protected"])
            is_met[Prerequisite.TOKEN] = True
        return is_met

    def _read_schedules(self) -> dict[Prerequisite, bool]:
        """Only a schedule's own page has its variables, and only for its owner or a maintainer."""
        action, path = "read the settings", "/pipeline_schedules"
        active = list(self._api.pages(action, f"{path}?scope=active&per_page={_PAGE}", _PAGE - 1))
        if not active:
            return {Prerequisite.SCHEDULE: False}
        if any(listed.get("description") == SCHEDULE_DESCRIPTION for listed in active):
            return {Prerequisite.SCHEDULE: True, Prerequisite.MARKED_SCHEDULE: True}
        are_all_readable = True
        for listed in active:
            schedule = self._api.call(action, "GET", f"{path}/{listed['id']}")
            are_all_readable &= "variables" in schedule
            values = {entry["key"]: entry["value"] for entry in schedule.get("variables", ())}
            if values.get(SCHEDULE_VARIABLE) == "true":
                return {Prerequisite.SCHEDULE: True, Prerequisite.MARKED_SCHEDULE: True}
        if not are_all_readable:
            return {}
        return {Prerequisite.SCHEDULE: True, Prerequisite.MARKED_SCHEDULE: False}

    @expected_answer("read the dashboard")
    def dashboard_issues(self) -> list[Issue]:
        """Return the labelled issues."""
        query = urlencode({"labels": DASHBOARD_LABEL, "per_page": _PAGE})
        listed = self._api.pages("read the dashboard", f"/issues?{query}", _PAGE - 1)
        return list(map(_read_issue, listed))

    @expected_answer("write the dashboard")
    def save_dashboard(self, issue: Issue | None, title: str, body: str) -> str:
        """Open an issue, or edit and reopen one. GitLab creates the label on first use."""
        action, fields = "write the dashboard", {"title": title, "description": body}
        if issue is None:
            created = self._api.call(
                action, "POST", "/issues", fields | {"labels": DASHBOARD_LABEL}
            )
            return str(created["web_url"])
        reopening = {} if issue.is_open else {"state_event": "reopen"}
        self._api.call(action, "PUT", f"/issues/{issue.id}", fields | reopening)
        return issue.url


def _read_issue(data: Mapping[str, Any]) -> Issue:
    body, is_open = data["description"] or "", data["state"] == "opened"
    return Issue(str(data["iid"]), data["web_url"], data["title"], body, is_open)


def _path(request: PullRequest) -> str:
    return f"/merge_requests/{request.id}"


def _fields(description: Description) -> dict[str, str]:
    fields = {"title": description.title, "description": description.body}
    if description.base:
        fields["target_branch"] = description.base
    return fields


@expected_answer("list merge requests")
def _own_requests(listed: Iterable[Any]) -> list[PullRequest]:
    own = [d for d in listed if d.get("source_project_id") == d.get("target_project_id")]
    return [_read_request(data) for data in own]


def _read_request(data: Mapping[str, Any]) -> PullRequest:
    return PullRequest(
        str(data["iid"]),
        _STATES.get(data.get("state", ""), "open"),
        data.get("web_url", ""),
        data.get("title", ""),
        data.get("description") or "",
        data.get("target_branch", ""),
        data.get("sha") or "",
        tuple(data.get("labels", ())),
        may_auto_merge=bool(data.get("merge_when_pipeline_succeeds")),
        must_be_rebased=data.get("detailed_merge_status") == "need_rebase",
        branch=data.get("source_branch", ""),
        is_draft=bool(data.get("draft")),
        merged_at=unix_time(data.get("merged_at")),
    )
