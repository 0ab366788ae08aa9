"""GitHub and GitLab without required checks, for one branch. Both merge whenever they are asked."""

import json
import re
from dataclasses import dataclass, field
from itertools import pairwise
from urllib.parse import parse_qs, urlsplit

from pkgupdate.bot.hosts.github import GitHub
from pkgupdate.bot.hosts.gitlab import GitLab

FORBIDDEN = True, "gh: Resource not accessible by personal access token (HTTP 403)"
UPGRADE = True, "gh: Upgrade to GitHub Pro or make this repository public. (HTTP 403)"


def github_run(name, conclusion, suite=1, workflow=1, event="pull_request"):
    """Has the fields of both a check run and a workflow run."""
    state = {"name": name, "status": "queued", "conclusion": conclusion}
    suite = {"check_suite": {"id": suite}, "check_suite_id": suite}
    return state | suite | {"workflow_id": workflow, "event": event}


@dataclass
class Request:
    commit: str
    title: str = ""
    body: str = ""
    is_merged: bool = False


@dataclass
class FreePlan:
    """checks: the state of each started check, by commit: pending, success or failed."""

    head: str = ""
    requests: list[Request] = field(default_factory=list)
    checks: dict[str, dict[str, str]] = field(default_factory=dict)
    refused: tuple[str, ...] = ()

    def push(self, _branch, commit):
        self.head = commit
        for request in self.requests:
            request.commit = request.commit if request.is_merged else commit

    def numbered(self, state):
        rows = reversed(list(enumerate(self.requests)))
        return [(n, r) for n, r in rows if state in ("all", "merged" if r.is_merged else "open")]

    def merge(self, number, commit):
        assert self.requests[number].commit == commit
        self.requests[number].is_merged = True


class FreeGitHub(FreePlan):
    """The first check is a workflow, and the others are statuses."""

    def connect(self):
        return GitHub("h/o/r", self._run)

    def _run(self, command, stdin):
        words = command[1:]
        flags = dict(pairwise(words))
        if words[0] == "api":
            return self._rest(words[2], words[3], stdin)
        if words[0] == "label":
            return False, ""
        if words[1] == "list":
            return False, json.dumps(
                [self._listed(*row) for row in self.numbered(flags["--state"])]
            )
        if words[1] == "create":
            self.requests.append(Request(self.head, flags["--title"], stdin))
            return False, f"https://h/o/r/pull/{len(self.requests) - 1}"
        number = int(words[2].rpartition("/")[2])
        if words[1] == "merge":
            self.merge(number, flags["--match-head-commit"])
        is_unstable = set(self.checks.get(self.head, {}).values()) - {"success"}
        status = "UNSTABLE" if is_unstable else "CLEAN"
        state = "MERGED" if self.requests[number].is_merged else "OPEN"
        return False, state if flags.get("--json") == "state" else status

    def _listed(self, number, request):
        return {
            "number": number,
            "state": "MERGED" if request.is_merged else "OPEN",
            "url": f"https://h/o/r/pull/{number}",
            "title": request.title,
            "body": request.body,
            "baseRefName": "main",
            "headRefName": "up",
            "headRefOid": request.commit,
        }

    def _rest(self, method, path, stdin):
        if method == "PATCH":
            request, fields = self.requests[int(path.rpartition("/")[2])], json.loads(stdin)
            request.title, request.body = fields["title"], fields["body"]
        if "/rules/" in path:
            return UPGRADE
        if any(part in path for part in self.refused):
            return FORBIDDEN
        commit = re.search(r"(?:commits/|head_sha=)(\w+)|$", path)[1]
        checks = self.checks.get(commit, {})
        states = {name: state.replace("failed", "failure") for name, state in checks.items()}
        runs = [
            github_run(name, None if s == "pending" else s)
            for name, s in states.items()
            if name == "lint"
        ]
        statuses = [{"context": name, "state": s} for name, s in states.items() if name != "lint"]
        return False, json.dumps({"check_runs": runs, "workflow_runs": runs, "statuses": statuses})


class FreeGitLab(FreePlan):
    """Until a pipeline starts for a new commit, the head pipeline is the previous commit's."""

    def connect(self):
        host = GitLab("https://h/api/v4", "5", "token")
        host._api._send = self._answer
        return host

    def _answer(self, method, target, data):
        _, _, path, query, _ = urlsplit(target)
        parts = path.split("/")[1:]
        if not parts:
            return {"only_allow_merge_if_pipeline_succeeds": False}
        if parts[0] == "pipelines":
            return [{"name": name, "status": s} for name, s in self.checks[parts[1]].items()]
        if len(parts) == 1 and method == "GET":
            state = parse_qs(query)["state"][0].replace("opened", "open")
            return [self._described(number) for number, _ in self.numbered(state)]
        if method == "POST":
            self.requests.append(Request(self.head, data["title"], data["description"]))
            return self._described(len(self.requests) - 1)
        number = int(parts[1])
        if parts[-1] == "notes":
            return []
        if parts[-1] == "merge":
            self.merge(number, data["sha"])
        elif data and "title" in data:
            request = self.requests[number]
            request.title, request.body = data["title"], data["description"]
        return self._described(number)

    def _described(self, number):
        request = self.requests[number]
        started = [commit for commit, checks in self.checks.items() if checks]
        built = request.commit if request.commit in started else next(reversed(started), None)
        states = set(self.checks.get(built, {}).values())
        status = next((state for state in ("pending", "failed") if state in states), "success")
        return {
            "iid": number,
            "state": "merged" if request.is_merged else "opened",
            "title": request.title,
            "description": request.body,
            "source_branch": "up",
            "target_branch": "main",
            "sha": request.commit,
            "head_pipeline": built and {"id": built, "sha": built, "status": status},
        }
