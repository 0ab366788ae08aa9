"""GitHub, through `gh`."""

import json
import re
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import suppress
from functools import partial
from itertools import count
from typing import Any, Final
from urllib.parse import quote, urlsplit

from pkgupdate.bot.checks import Checks, Result, judge
from pkgupdate.bot.hosts import rest
from pkgupdate.bot.hosts.commands import last_lines, run_command
from pkgupdate.bot.hosts.host import (
    DASHBOARD_LABEL,
    LABEL_COLORS,
    TOKEN_SECRET,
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

_FIELDS: Final = (
    "id,number,state,url,title,body,baseRefName,headRefName,headRefOid,labels,"
    "isCrossRepository,isDraft,autoMergeRequest,mergedAt"
)
_MAX_LISTED: Final = "1000"
_READ_AUTO_MERGE: Final = """query($id: ID!) { node(id: $id) { ... on PullRequest {
  mergeQueueEntry { id }
  timelineItems(last: 1, itemTypes: [AUTO_MERGE_DISABLED_EVENT, REMOVED_FROM_MERGE_QUEUE_EVENT]) {
    nodes {
      ... on AutoMergeDisabledEvent { id reason reasonCode }
      ... on RemovedFromMergeQueueEvent { id reason }
    }
  }
} } }"""
_DEQUEUE: Final = "mutation($id: ID!) { dequeuePullRequest(input: {id: $id}) { clientMutationId } }"
_NOT_READY: Final = regex(r"(?i)is in \w+ status|branch was modified|pull request is not mergeable")
"""GitHub's refusals while it has not yet examined a new pull request or commit."""
_NO_AUTO_MERGE: Final = regex(r"(?i)auto.merge is not allowed|branch rules not configured")
"""`gh` asks for auto-merge until GitHub has found that a pull request can be merged."""
_EXPRESSION: Final = regex(r"\$\{\{.*?\}\}")
_PAGE: Final = 100
_CHECKS_HINT: Final = "give the token read access to Actions and Commit statuses"
_APPS_HINT: Final = (
    "run the cancelled job again; or use a token that can read check runs, "
    "such as an app's or a classic one"
)


class GitHub:
    """repository: `HOST/OWNER/NAME`; empty for that of the working directory."""

    def __init__(
        self,
        repository: str = "",
        run: Callable[[Sequence[str], str], tuple[bool, str]] = run_command,
    ) -> None:
        self._repository = ["--repo", repository] if repository else []
        self._name, self._run = repository, run

    def find(self, branch: str) -> list[PullRequest]:
        """Return the newest 30 pull requests from a branch."""
        listed = self._list(
            "--head", branch, "--state", "all", "--json", f"{_FIELDS},mergeStateStatus"
        )
        return [request._replace(branch=branch) for request in listed]

    def open_requests(self) -> list[PullRequest]:
        """Return the open pull requests, without `must_be_rebased`, which is slow to find."""
        return self._list("--state", "open", "--limit", _MAX_LISTED, "--json", _FIELDS)

    def merged_requests(self, prefix: str) -> list[PullRequest]:
        """Search for merged pull requests. `head:` matches the start of a branch name."""
        search = ("--search", f"head:{prefix}", "--limit", _MAX_LISTED)
        return self._list("--state", "merged", *search, "--json", _FIELDS)

    def latest_merged(self, most: int) -> list[PullRequest]:
        """Return the newest merged pull requests."""
        return self._list("--state", "merged", "--limit", str(most), "--json", _FIELDS)

    @expected_answer("list pull requests")
    def _list(self, *flags: str) -> list[PullRequest]:
        listed = json.loads(self._gh("list pull requests", "pr", "list", *flags))
        # `--head` also matches a stranger's fork that has a branch of this name.
        return [_read_request(data) for data in listed if not data.get("isCrossRepository")]

    @expected_answer("read the pull request")
    def read_auto_merge(self, request: PullRequest) -> PullRequest:
        """Ask about the merge queue and cancellations, which `gh pr` does not show."""
        if not request.node_id:
            return request
        answer = self._graphql("read the pull request", _READ_AUTO_MERGE, request)
        node = json.loads(answer)["data"]["node"]
        if node["mergeQueueEntry"]:
            return request._replace(may_auto_merge=True, is_queued=True)
        stops = list(filter(_is_persons_stop, node["timelineItems"]["nodes"]))
        if request.may_auto_merge or not stops:
            return request
        return request._replace(was_cancelled=True, cancellation=stops[-1].get("id") or "")

    def close(self, request: PullRequest) -> None:
        """Close a pull request."""
        self._gh("close the pull request", "pr", "close", request.id)

    def create(self, branch: str, description: Description) -> PullRequest:
        """Open a pull request."""
        words = ("pr", "create", "--head", branch, *_description_flags(description))
        url = self._gh("open the pull request", *words, stdin=description.body).strip()
        return PullRequest(url or branch, url=url)

    def edit(self, request: PullRequest, description: Description) -> None:
        """Replace the title, the body and the target branch."""
        fields = {name: value for name, value in description._asdict().items() if value}
        self._rest("refresh the pull request", request, "PATCH", "pulls/{}", fields)

    def set_label(self, request: PullRequest, label: str) -> None:
        """Replace the verdict's label, and create it on first use."""
        action = "label the pull request"
        for old in outdated_labels(request, label):
            self._rest(action, request, "DELETE", f"issues/{{}}/labels/{quote(old)}", {})
        with suppress(PkgUpdateError):  # it exists, or adding it reports the problem
            self._gh(action, "label", "create", label, "--color", LABEL_COLORS[label])
        self._rest(action, request, "POST", "issues/{}/labels", {"labels": [label]})

    def _rest(
        self, action: str, request: PullRequest, method: str, path: str, data: Mapping[str, Any]
    ) -> None:
        """`gh pr edit` also reads the reviewers, which a token may not do if one is a team.

        path: below the repository, with `{}` for the pull request's number.
        """
        address = urlsplit(request.url)
        repository = address.path.rpartition("/pull/")[0]
        number = request.id.rpartition("/")[2]
        command = ["gh", "api", "--method", method, f"repos{repository}/{path.format(number)}"]
        command += ["--hostname", address.netloc, "--input", "-"]
        self._output(action, command, json.dumps(data))

    def enable_auto_merge(self, request: PullRequest, commit: str, method: str) -> bool:
        """Enable auto-merge. `gh` merges at once if nothing is required, even without it."""
        action = "enable auto-merge"
        flags = ("--auto", f"--{method}", "--match-head-commit", commit)
        for delay in (*rest.RETRY_DELAYS, None):
            try:
                self._gh(action, "pr", "merge", request.id, *flags)
                break
            except PkgUpdateError as error:
                lacks_auto_merge = _NO_AUTO_MERGE.search(error.why)
                if lacks_auto_merge and delay is None:  # a rule blocks it; the next run asks again
                    return False
                if delay is None or not (lacks_auto_merge or _NOT_READY.search(error.why)):
                    raise
                time.sleep(delay)
        state = self._gh(action, "pr", "view", request.id, "--json", "state", "--jq", ".state")
        return state.strip() == "MERGED"

    def disable_auto_merge(self, request: PullRequest) -> None:
        """Withdraw auto-merge. `--disable-auto` does nothing in a merge queue."""
        action = "withdraw auto-merge"
        if request.is_queued:
            self._graphql(action, _DEQUEUE, request)
        else:
            self._gh(action, "pr", "merge", request.id, "--disable-auto")

    @expected_answer("read the checks")
    def read_checks(self, request: PullRequest) -> Checks:
        """Read check runs and statuses. A token that may not read check runs may read workflows."""
        commit = f"commits/{request.commit}"
        listed = self._listing(f"{commit}/status?", "statuses")
        results = [Result(status["context"], status["state"]) for status in listed]
        try:
            check_runs = self._listing(f"{commit}/check-runs?", "check_runs")
        except PkgUpdateError:
            results += self._results_of_actions(request)
            results += self._results_of_apps(request, results)
        else:
            workflows = []
            with suppress(PkgUpdateError):  # an app may read checks, but not Actions
                workflows = self._workflow_runs(request)
            results += _results_of_check_runs(check_runs, _summaries_by_suite(workflows))
        return judge(results, self._required_checks(request.base))

    def _workflow_runs(self, request: PullRequest) -> list[Any]:
        return self._listing(f"actions/runs?head_sha={request.commit}&", "workflow_runs")

    def _results_of_actions(self, request: PullRequest) -> list[Result]:
        runs = self._workflow_runs(request)
        summaries = _summaries_by_suite(runs)
        results = list(summaries.values())
        for run in runs:
            for job in self._listing(f"actions/runs/{run['id']}/jobs?", "jobs"):
                results.append(_result_of_job(job, summaries[run["check_suite_id"]]))
        return list(_with_expanded_names(results))

    def _results_of_apps(self, request: PullRequest, known: Sequence[Result]) -> list[Result]:
        """A token that cannot read check runs sees only whether all checks have passed."""
        if request.state != "open" or judge(known).unfinished_or_failed:
            return []
        action, field = "read the checks", "mergeStateStatus"
        words = ("pr", "view", request.id, "--json", field, "--jq", f".{field}")
        status = self._gh(action, *words).strip()
        if status == "UNSTABLE" and any(result.is_cancelled for result in known):
            why = "a cancelled job hides whether the checks of apps have passed"
            raise host_error(action, why, _APPS_HINT)
        is_pending = status == "UNSTABLE" or (status == "UNKNOWN" and known)
        return [Result("of an app", "pending")] if is_pending else []

    def _listing(self, path: str, key: str) -> list[Any]:
        """Read all pages of checks. path: ends where a parameter can be added."""
        items: list[Any] = []
        for page in count(1):
            try:
                answer = self._call("read the checks", "GET", f"{path}per_page={_PAGE}&page={page}")
            except PkgUpdateError as error:
                raise host_error("read the checks", error.why, _CHECKS_HINT) from error
            items += answer[key]
            if len(answer[key]) < _PAGE:
                break
        return items

    @expected_answer("read the branch")
    def requires_checks(self, branch: str) -> bool:
        """Read the branch's protection and rulesets."""
        return bool(self._required_checks(branch))

    def _required_checks(self, branch: str) -> list[str]:
        """The free plan refuses to list the rules of a private repository, and has none."""
        read, name = partial(self._call, "read the branch", "GET"), quote(branch, safe="")
        names: list[str] = []
        with suppress(PkgUpdateError):
            protection = read(f"branches/{name}").get("protection") or {}
            checks = protection.get("required_status_checks") or {}
            if checks.get("enforcement_level") != "off":
                names += checks.get("contexts", ())
        with suppress(PkgUpdateError):
            for rule in read(f"rules/branches/{name}"):
                if rule["type"] == "required_status_checks":
                    checks = rule["parameters"]["required_status_checks"]
                    names += (check["context"] for check in checks)
        return list(dict.fromkeys(names))

    @expected_answer("read the settings")
    def read_prerequisites(self) -> dict[Prerequisite, bool]:
        """GitHub omits the merge settings for a token that may not write."""
        read = partial(self._call, "read the settings", "GET")
        repository = read("")
        is_met = {Prerequisite.ISSUES: repository["has_issues"]}
        is_met[Prerequisite.SQUASH] = repository.get("allow_squash_merge") is not False
        is_met[Prerequisite.REQUIRED_CHECK] = self.requires_checks(repository["default_branch"])
        for kind in ("secrets", "organization-secrets"):
            with suppress(PkgUpdateError):
                names = [s["name"] for s in read(f"actions/{kind}?per_page=100")["secrets"]]
                is_met |= {Prerequisite.TOKEN: True} if TOKEN_SECRET in names else {}
        return is_met

    @expected_answer("read the dashboard")
    def dashboard_issues(self) -> list[Issue]:
        """Return the labelled issues. The listing also has pull requests."""
        path = f"issues?state=all&labels={quote(DASHBOARD_LABEL)}&per_page=100"
        listed = self._call("read the dashboard", "GET", path)
        return [_read_issue(data) for data in listed if "pull_request" not in data]

    @expected_answer("write the dashboard")
    def save_dashboard(self, issue: Issue | None, title: str, body: str) -> str:
        """Open an issue, or edit and reopen one. GitHub creates the label on first use."""
        write = partial(self._call, "write the dashboard")
        if issue:
            write("PATCH", f"issues/{issue.id}", title=title, body=body, state="open")
            return issue.url
        created = write("POST", "issues", title=title, body=body, labels=[DASHBOARD_LABEL])
        return str(created["html_url"])

    def _call(self, action: str, method: str, path: str, **data: Any) -> Any:
        """Call the REST API. `gh` fills in the working directory's repository."""
        server, _, name = self._name.partition("/")
        address = f"repos/{name or '{owner}/{repo}'}/{path}".removesuffix("/")
        command = ["gh", "api", "--method", method, address]
        command += ["--hostname", server] if server else []
        if not data:
            return json.loads(self._output(action, command))
        return json.loads(self._output(action, [*command, "--input", "-"], json.dumps(data)))

    def _graphql(self, action: str, query: str, request: PullRequest) -> str:
        server = ("--hostname", urlsplit(request.url).netloc)
        fields = ("-f", f"query={query}", "-f", f"id={request.node_id}")
        return self._output(action, ["gh", "api", "graphql", *server, *fields])

    def _gh(self, action: str, *words: str, stdin: str = "") -> str:
        return self._output(action, ["gh", *words, *self._repository], stdin)

    def _output(self, action: str, command: Sequence[str], stdin: str = "") -> str:
        failed, output = self._run(command, stdin)
        if failed:
            raise host_error(action, f"gh: {last_lines(output)}")
        return output


def _is_persons_stop(event: Mapping[str, str | None]) -> bool:
    """GitHub gives a reason when it stops a merge itself, such as "Base branch was modified"."""
    reason = f"{event.get('reasonCode') or ''}{event.get('reason') or ''}".lower()
    return not reason or "manual" in reason or "dequeued" in reason


def _summaries_by_suite(workflow_runs: Sequence[Any]) -> dict[int, Result]:
    """A workflow has no jobs that it has yet to start, and none if its file is invalid."""
    # A run that is repeated keeps its id, and gets a new start time.
    in_order = sorted(workflow_runs, key=lambda run: (run.get("run_started_at") or "", run["id"]))
    return {
        run["check_suite_id"]: Result(
            run["name"],
            run["conclusion"] or run["status"],
            workflow=run["workflow_id"],
            event=(run["event"], run.get("head_branch")),
            order=order,
            is_summary=True,
        )
        for order, run in enumerate(in_order)
    }


def _results_of_check_runs(
    check_runs: Sequence[Any], summaries: Mapping[int, Result]
) -> list[Result]:
    results = list(summaries.values())
    for job in check_runs:
        suite = job["check_suite"]["id"]
        run = summaries.get(suite) or Result("", "", workflow=("suite", suite))
        results.append(_result_of_job(job, run))
    return list(_with_expanded_names(results))


def _with_expanded_names(results: Sequence[Result]) -> Iterator[Result]:
    """Replace a job that was cancelled before it started by those that it became in other runs."""
    jobs = [result for result in results if not result.is_summary]
    for result in results:
        if result.is_summary or not result.is_cancelled:
            yield result
            continue
        in_workflow = [job for job in jobs if job.workflow == result.workflow]
        # Two names in one run are different jobs, such as `test` and `test (slow)`.
        siblings = {job.name for job in in_workflow if job.order == result.order}
        others = {job.name for job in in_workflow} - siblings
        names = {name for name in others if _expands_to(result.name, name)}
        is_final = any(job.name == result.name and not job.is_cancelled for job in in_workflow)
        if is_final or not names:
            yield result
        else:
            yield from (result._replace(name=name) for name in names)


def _expands_to(template: str, name: str) -> bool:
    """A job gets its final name when it starts: with its matrix values, or the job that it calls.

    >>> [_expands_to("test", name) for name in ("test (arm)", "test / unit", "tests")]
    [True, True, False]
    >>> _expands_to("test on ${{ matrix.os }}", "test on arm")
    True
    """
    literals = _EXPRESSION.split(template)
    if not any(map(str.strip, literals)):
        return False  # it would match every job
    pattern = ".*".join(map(re.escape, literals))
    return bool(re.fullmatch(rf"{pattern}( \(.*\))?( / .*)?", name))


def _result_of_job(job: Mapping[str, Any], run: Result) -> Result:
    state = job["conclusion"] or job["status"]
    return run._replace(name=job["name"], state=state, is_summary=False)


def _read_issue(data: Mapping[str, Any]) -> Issue:
    body, is_open = data["body"] or "", data["state"] == "open"
    return Issue(str(data["number"]), data["html_url"], data["title"], body, is_open)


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
        branch=data.get("headRefName", ""),
        is_draft=bool(data.get("isDraft")),
        merged_at=unix_time(data.get("mergedAt")),
        node_id=data.get("id", ""),
    )
