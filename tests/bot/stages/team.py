"""A team with copies of one add-on in several stages, its Git host, and a clock."""

import json
import os
import re
import time
from contextlib import chdir
from itertools import count
from pathlib import Path

from pkgupdate.bot import job
from tests.support.bot_command import run_bot
from tests.support.conda_programs import program
from tests.support.copies import deployment
from tests.support.forks import POLICY
from tests.support.memory_host import MemoryHost
from tests.support.upstream_repo import git

DAY = 86400
AGE = 3
"""The minimum release age, in days."""
IMAGE = "registry.example.com/acme/gate"


def overlay(*resources, **fields):
    return json.dumps({"resources": resources, **fields})


def pin(version):
    return [{"name": IMAGE, "newTag": f"v{version}"}]


def flux(path, **fields):
    source = {"kind": "GitRepository", "name": "flux-system"}
    head = (
        "apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nmetadata: {name: gate}\n"
    )
    return f"{head}spec: {json.dumps({'path': f'./{path}', 'sourceRef': source, **fields})}\n"


class Team:
    """`prod` follows `staging`, if both have packages. The bot runs in a fresh shallow clone."""

    def __init__(self, copies, monkeypatch, packages):
        self.copies, self.monkeypatch, self.day = copies, monkeypatch, 0
        self.mode, self._clones = "release", count()
        self._start = int(time.time()) + 3600  # helm and Gitea keep the real time
        monkeypatch.setattr(time, "time", lambda: self._start + self.day * DAY + 1)
        self.wait(0)
        self.release("1.0.0")
        for package in packages:
            self.add(package)
        self.policy("", "verdict: strict", f"minimumReleaseAge: {AGE}d")
        if {"staging", "prod"} <= {package.split("/")[0] for package in packages}:
            self.policy("prod", "follows: ../staging")
        self.connect()

    def connect(self):
        self.origin = f"file://{self.copies.path}.git"
        self.git("init", "-q", "--bare", "-b", "main", f"{self.copies.path}.git")
        self.git("remote", "add", "origin", self.origin)
        self.host = MemoryHost()
        create = self.host.create

        def create_with_address(branch, description):
            number = create(branch, description).id
            self.host.change(number, url=f"pulls/{number}")
            return self.host.requests[-1]

        self.host.create = create_with_address
        self.monkeypatch.setattr(job, "host_of_job", lambda: self.host)

    def git(self, *words):
        return git(self.copies.path, *words)

    def wait(self, days=AGE):
        self.day += days
        self.monkeypatch.setenv("GIT_COMMITTER_DATE", f"@{self._start + self.day * DAY} +0000")

    def release(self, *versions, **fields):
        """Publish versions, and let them reach the minimum age."""
        for version in versions:
            self.copies.release(version, deployment(version, **fields))
            self.wait()

    def add(self, package, version="1.0.0"):
        self.copies.commit({f"{package}/gate.yaml": deployment(version)})
        self.copies.adopt(f"{package}/gate.yaml", version)

    def enable_builds(self):
        self.monkeypatch.setenv("PKGUPDATE_BUILD", "true")
        self.monkeypatch.setenv("PATH", str(Path(program("kustomize")).parent), prepend=os.pathsep)

    def edit(self, path, old, new):
        text = self.copies.read(path)
        assert old in text
        return self.copies.commit({path: text.replace(old, new)})

    def objection(self, package="prod/gate", ref="latest", *options):
        """Return why an update has not passed the earlier stage; empty if it has."""
        words = ("update", f"{package}@{ref}", "--dry-run", "--format=json", *options)
        report = json.loads(self.copies.ok(*words))
        assert report["packages"][0]["from"] != report["packages"][0]["to"]
        reasons = report["verdict"]["reasons"]
        return " ".join(r["message"] for r in reasons if r["name"] == "skipped-stage")

    def pull_unrelated_commit(self, start, *, subject="Merge branch 'main' of example.com:team"):
        """Someone commits on an outdated clone, runs `git pull`, and pushes the merge."""
        tip = self.git("rev-parse", "HEAD")
        self.git("reset", "-q", "--hard", start)
        self.copies.commit({f"notes/{tip}.txt": "Unrelated."})
        self.git("merge", "-q", "--no-ff", "-m", subject, tip)

    def policy(self, folder, *lines):
        text = POLICY + "".join(f"{line}\n" for line in lines)
        self.copies.commit({str(Path(folder, "pkgupdate.policy")): text})

    def take(self, package, version):
        """A person updates a package."""
        reasons = self.copies.update(package, version, "--minimum-release-age=0")
        self.copies.commit({})
        return reasons

    def version(self, package, revision="HEAD"):
        return re.search(r"gate:v(\S+)", self.git("show", f"{revision}:{package}/gate.yaml"))[1]

    def offered(self, package="prod/gate", *options):
        """Return the version that `update` takes, or else why `outdated` holds it back."""
        words = ("--format=json", *options)
        report = json.loads(self.copies.ok("update", f"{package}@latest", "--dry-run", *words))
        listed = json.loads(self.copies.ok("outdated", package, *words))
        (step,) = report["packages"]
        if step["from"] == step["to"]:
            assert not listed["packages"]
            return "".join(held["reason"] for held in listed.get("heldBack", ()))
        assert listed["packages"][0]["newest"]["ref"] == step["to"]["ref"]
        return step["to"]["ref"]

    def run_bot(self, code=0):
        """Return the open pull requests, by what they change."""
        self.git("push", "-q", "origin", "main")
        self.clone = self.copies.path.with_name(f"job-{next(self._clones)}")
        self.git("clone", "-q", "--depth=1", self.origin, str(self.clone))
        words = ["--branch=up", f"--requests={self.mode}", "--auto-merge=squash", "--dashboard"]
        with chdir(self.clone):
            assert run_bot(words) == code
        return self.requests()

    def requests(self):
        self.git("fetch", "-q", "origin")
        requests = list(map(self.host.read_auto_merge, self.host.open_requests()))
        updates = [update for request in requests for update in self.updates(request).items()]
        assert len(updates) == len(set(updates)), "an update is proposed twice"
        return {" ".join(map("@".join, self.updates(r).items())): r for r in requests}

    def updates(self, request):
        branch = f"origin/{request.branch}"
        changed = self.git("diff", "--name-only", f"main...{branch}", "--", "*/Kptfile").split()
        packages = (str(Path(name).parent) for name in changed)
        return {package: self.version(package, branch) for package in packages}

    def merge(self, request, how="--squash"):
        self.git("merge", "-q", how, f"origin/{request.branch}")
        if how == "--squash":
            self.copies.commit({})
        head = self.git("rev-parse", f"origin/{request.branch}")
        self.host.change(request.id, state="merged", commit=head, merged_at=int(time.time()) - 1)

    def add_commit(self, request):
        self.git("switch", "-q", "--detach", f"origin/{request.branch}")
        commit = self.copies.commit({"notes.txt": "A reviewer's."})
        self.git("push", "-q", "origin", f"HEAD:refs/heads/{request.branch}")
        self.git("switch", "-q", "main")
        return commit

    @property
    def dashboard(self):
        (issue,) = self.host.dashboard_issues()
        return issue.body.replace("\\", "")

    @property
    def needs_a_person(self):
        return self.dashboard.partition("### Needs a person\n\n")[2].partition("\n\n")[0]
