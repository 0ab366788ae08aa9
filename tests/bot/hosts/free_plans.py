"""GitHub and GitLab without required checks, for one branch. Both merge whenever they are asked."""

import json
import random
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
    state = {"id": suite, "name": name, "status": "queued", "conclusion": conclusion}
    suite = {"check_suite": {"id": suite}, "check_suite_id": suite}
    return state | suite | {"workflow_id": workflow, "event": event}


@dataclass
class Request:
    commit: str
    title: str = ""
    body: str = ""
    is_merged: bool = False


@dataclass
class Run:
    """A workflow run or a pipeline. On GitLab, any workflow but 1 is a child pipeline.

    id: higher for a later run. jobs: each is pending, success, failed, skipped or canceled.
    """

    id: int
    jobs: dict[str, str]
    workflow: int = 1
    event: str = "push"

    @property
    def state(self):
        worst_first = ("pending", "failed", "canceled", "success", "skipped")
        return min(self.jobs.values(), key=worst_first.index)


def shuffled(items):
    return random.Random(repr(items)).sample(items, len(items))


@dataclass
class FreePlan:
    """checks: the state of each started check, by commit: pending, success or failed.

    runs: further runs, by commit. They are listed in no particular order.
    """

    head: str = ""
    requests: list[Request] = field(default_factory=list)
    checks: dict[str, dict[str, str]] = field(default_factory=dict)
    runs: dict[str, list[Run]] = field(default_factory=dict)
    refused: tuple[str, ...] = ()

    def push(self, _branch, commit):
        self.head = commit
        for request in self.requests:
            request.commit = request.commit if request.is_merged else commit

    def all_runs(self, commit):
        lint = self.checks.get(commit, {}).get("lint")
        return [*self.runs.get(commit, ()), *([Run(0, {"lint": lint})] if lint else ())]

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
        if run_id := re.search(r"runs/(\d+)/jobs|$", path)[1]:
            (run,) = (run for run in self.all_runs(self._listed_commit) if run.id == int(run_id))
            return False, json.dumps({"jobs": self._jobs(run)})
        self._listed_commit = commit
        runs, checks = self.all_runs(commit), self.checks.get(commit, {})
        answer = {
            "check_runs": shuffled([job for run in runs for job in self._jobs(run)]),
            "workflow_runs": shuffled([self._reported("ci", run.state, run) for run in runs]),
            "statuses": [{"context": n, "state": s} for n, s in checks.items() if n != "lint"],
        }
        return False, json.dumps(answer)

    def _jobs(self, run):
        return [self._reported(name, state, run) for name, state in run.jobs.items()]

    def _reported(self, name, state, run):
        conclusion = {"pending": None, "failed": "failure", "canceled": "cancelled"}.get(
            state, state
        )
        return github_run(name, conclusion, run.id, run.workflow, run.event)


class FreeGitLab(FreePlan):
    """The first check is a job, and the others are the statuses of another service."""

    def connect(self):
        host = GitLab("https://h/api/v4", "5", "token")
        host._api._send = self._answer
        return host

    def _answer(self, method, target, data):
        _, _, path, query, _ = urlsplit(target)
        parts = path.split("/")[1:]
        if not parts:
            return {"only_allow_merge_if_pipeline_succeeds": False}
        if parts == ["pipelines"]:
            self._listed_commit = parse_qs(query)["sha"][0]
            return shuffled([self._pipeline(run) for run in self._runs().values()])
        if parts[0] == "pipelines":
            return self._of_pipeline(int(parts[1]), parts[2])
        if parts[-1] == "statuses":
            checks = self.checks.get(parts[2], {})
            outside = [{"id": -1, "name": n, "status": s} for n, s in checks.items() if n != "lint"]
            return [*outside, *(job for run in self._runs().values() for job in self._jobs(run))]
        if len(parts) == 1 and method == "GET":
            state = parse_qs(query)["state"][0].replace("opened", "open")
            return [self._described(number) for number, _ in self.numbered(state)]
        if method == "POST":
            self.requests.append(Request(self.head, data["title"], data["description"]))
            return self._described(len(self.requests) - 1)
        number = int(parts[1])
        if parts[-1] in ("notes", "pipelines"):
            return []
        if parts[-1] == "merge":
            self.merge(number, data["sha"])
        elif data and "title" in data:
            request = self.requests[number]
            request.title, request.body = data["title"], data["description"]
        return self._described(number)

    def _runs(self):
        return {run.id: run for run in self.all_runs(self._listed_commit)}

    def _pipeline(self, run):
        status = run.state if run.workflow == 1 else "success"
        return {"id": run.id, "status": status, "source": f"{run.event}{run.workflow}", "ref": "up"}

    def _jobs(self, run):
        jobs = run.jobs.items()
        return [{"id": f"{run.id} {name}", "name": name, "status": state} for name, state in jobs]

    def _of_pipeline(self, number, listing):
        """A child has the negative of its parent's id."""
        run = self._runs()[abs(number)]
        if run.workflow == 1 or number < 0:
            return self._jobs(run) if listing == "jobs" else []
        child = {"id": -number, "status": run.state}
        trigger = {"id": number, "name": "child", "status": "success", "downstream_pipeline": child}
        return [] if listing == "jobs" else [trigger]

    def _described(self, number):
        request = self.requests[number]
        return {
            "iid": number,
            "state": "merged" if request.is_merged else "opened",
            "title": request.title,
            "description": request.body,
            "source_branch": "up",
            "target_branch": "main",
            "sha": request.commit,
        }
