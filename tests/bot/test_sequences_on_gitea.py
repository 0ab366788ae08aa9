"""Replay seeded sequences with the real job and a real fleet, on Gitea."""

import re
import time
import urllib.error
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, suppress
from itertools import cycle, product

import pytest

from pkgupdate.bot.hosts import rest
from pkgupdate.fleet import engine
from tests.bot.sequences import REVIEW_LABEL, Seen, World, events
from tests.support.bot_command import run_bot
from tests.support.example import git
from tests.support.forks import POLICY
from tests.support.gitea_server import running_gitea
from tests.support.seeds import full_only, rounds

pytestmark = pytest.mark.slow
SEEDS = (4, 7, 36, 127, 228)
"""Together, these short sequences have every event that a real host allows."""


@pytest.fixture(scope="module")
def server(processes, tmp_path_factory):
    with running_gitea(tmp_path_factory.mktemp("server") / "gitea") as gitea:
        yield gitea, gitea.new_token()


class OnGitea(World):
    def __init__(self, runner, gitea, name, start_bot, monkeypatch):
        super().__init__()
        self.runner, self.gitea, self.name = runner, gitea, name
        self._start_bot, self._monkeypatch = start_bot, monkeypatch
        self.mode = "each"

    def change_mode(self, pick, request):
        self.mode = "each" if self.mode == "release" else "release"
        self.run(pick, request)

    def ask(self, path, method=None, **data):
        return self.gitea.ask(f"{self.name}/{path}", method, **data)

    def git(self, *words):
        return git(self.runner.local, *words).strip()

    def checkout(self, branch):
        self.git("fetch", "-q", "origin")
        self.git("checkout", "-qfB", branch, f"origin/{branch}")

    def open_requests(self):
        self.git("fetch", "-q", "origin")
        listed = self.ask("pulls?state=open&sort=oldest")
        return [self._seen(data) for data in listed if self._updates_p(data["head"]["label"])]

    def _updates_p(self, branch):
        """The rule is about one package, although a release has a second copy."""
        return bool(self.git("diff", "--name-only", f"origin/main...origin/{branch}", "p/Kptfile"))

    @contextmanager
    def strangers_request(self):
        names = ["up-up.1", "up-up.2"] if self.mode == "release" else ["up-p", "up-p.patch"]
        if self.name.startswith("fleet"):
            names = ["pkgupdate/p-v{}.{}.0".format(*self.newest), "pkgupdate/p-mine"]
        in_use = {data["head"]["label"] for data in self.ask("pulls?state=open")}
        self.strangers_branch = branch = next(name for name in names if name not in in_use)
        self.checkout("main")
        self.runner.edit({"../mine.txt": "mine"})
        self.git("push", "-qf", "origin", f"HEAD:refs/heads/{branch}")
        for _ in range(50):  # Gitea may not know the branch right after its push
            with suppress(urllib.error.HTTPError):
                created = self.ask("pulls", head=branch, base="main", title="Mine", body="Text")
                break
            time.sleep(0.2)
        path = f"pulls/{created['number']}"

        def read():
            data = self.ask(path)
            shown = [data[field] for field in ("title", "body", "labels", "state")]
            return shown, self.git("ls-remote", "origin", branch)

        yield read
        # The bot is about to use this branch's name, so Gitea must have finished deleting it.
        self.gitea.decline(self.name, created["number"])

    def _seen(self, data):
        number, branch = data["number"], data["head"]["label"]
        timeline = [event["type"] for event in self.ask(f"issues/{number}/timeline") or ()]
        scheduled = timeline.count("pull_scheduled_merge")
        is_merging = scheduled > timeline.count("pull_cancel_scheduled_merge")
        numbers = self.git("show", f"origin/{branch}:p/a.yaml").rpartition(" v")[2].split(".")
        labels = tuple(label["name"] for label in data["labels"])
        version = int(numbers[0]), int(numbers[1])
        return Seen(number, branch, version, is_merging, data["draft"], labels)

    def snapshot(self):
        listed = self.ask("issues?state=all")  # and pull requests
        # The dashboard's notes name a closed pull request only in the run that closes it.
        notes = re.compile(r"(?s)<details><summary>Notes .*?</details>\s*")
        texts = [(data["title"], notes.sub("", data["body"]), data["state"]) for data in listed]
        return texts, self.open_requests(), self.git("ls-remote", "--heads", "origin")

    def check_dashboard(self, requests):
        if self.name.startswith("fleet"):
            return
        (issue,) = self.ask("issues?type=issues")
        first, _, folded = issue["body"].replace("\\", "").partition("<details>")
        if self.is_broken:
            assert "error[" in first and "strategy" in first
        elif self.present == self.newest:
            assert "`p`" in folded.partition("Up to date (")[2]
        elif self.is_held:
            assert "is outside the range patch" in folded
        elif self.strangers_branch == "up-p":
            assert "has commits that pkgupdate did not make" in first or "Declined (" in folded
        elif not requests:
            assert "Declined (" in folded or "reviewer's commit" in first
        elif requests[0].number in self.edited:
            assert "has a reviewer's commit" in first
        elif not self.is_clean:
            assert "needs a review: a major release" in first
        elif self.is_objected(requests[0]):
            assert "not merged automatically, because" in first
        else:
            assert requests[0].is_merging and "merges when its checks pass" in folded

    def has_commit(self, branch, commit):
        return commit in self.git("rev-list", f"origin/{branch}")

    def run_bot(self, fault=None):
        left, error = fault or (-1, None)
        send = rest.Api._send

        def faulty(api, *arguments):
            nonlocal left
            left -= 1
            if left == -1:
                raise error
            return send(api, *arguments)

        self.checkout("main")
        with self._monkeypatch.context() as patch, suppress(KeyboardInterrupt):
            patch.setattr(rest.Api, "_send", faulty)
            status = self._start_bot()
            assert fault or self.is_broken or self.edited or self.strangers_branch or status == 0

    def on_release(self):
        self.runner.publish("v{}.{}.0".format(*self.newest))

    def on_policy(self):
        policy = POLICY + "range: patch\n" * self.is_held + "strategy: nonsense\n" * self.is_broken
        policy += "warnings: [{check: major-version, then: ignore}]\n" * self.is_waived
        self.checkout("main")
        self.runner.push({"../pkgupdate.yaml": policy})

    def on_pass_checks(self, request):
        # Gitea ignores a status that arrives while it examines the pull request.
        for _ in range(10):
            self.gitea.pass_check(self.name, request.number)
            if self.gitea.is_merged_within(6, self.name, request.number):
                return
        pytest.fail("Gitea did not merge it")

    def on_draft(self, request):
        title = self.ask(f"pulls/{request.number}")["title"]
        title = title.removeprefix("WIP: ") if request.is_draft else f"WIP: {title}"
        self.ask(f"pulls/{request.number}", "PATCH", title=title)

    def on_label(self, request, is_added):
        ids = {label["name"]: label["id"] for label in self.ask("labels")}
        label = (
            ids.get(REVIEW_LABEL) or self.ask("labels", name=REVIEW_LABEL, color="#ffffff")["id"]
        )
        if is_added:
            self.ask(f"issues/{request.number}/labels", labels=[label])
        else:
            self.ask(f"issues/{request.number}/labels/{label}", "DELETE")

    def on_cancel(self, request):
        self.ask(f"pulls/{request.number}/merge", "DELETE")

    def on_push_commit(self, request):
        self.checkout(request.branch)
        self.runner.edit({"notes.txt": self.git("rev-parse", "HEAD")})
        self.git("push", "-q", "origin", request.branch)
        return self.git("rev-parse", "HEAD")

    def on_update_branch(self, request):
        self.checkout("main")
        self.runner.push({"../README.md": str(time.time_ns())})
        with suppress(urllib.error.HTTPError):  # a conflict with another update
            self.ask(f"pulls/{request.number}/update", "POST")

    def on_close(self, request):
        self.ask(f"pulls/{request.number}", "PATCH", state="closed")


BY_DEFAULT = [("each-release", 4)]
CASES = [
    *product(["each", "release", "fleet"], SEEDS),
    *zip(cycle(["each-release", "release-each"]), SEEDS),
]


@pytest.mark.parametrize(
    ("bot", "seed"), [*BY_DEFAULT, *full_only(*(c for c in CASES if c not in BY_DEFAULT))]
)
def test_the_rule_holds_on_a_real_host(server, runner, tmp_path, monkeypatch, bot, seed):
    (gitea, token), name = server, f"{bot}-{seed}"
    if "release" in bot:
        runner.ok("get", f"{runner.address}@v1.0.0", "q")
        runner.edit({})
    git(runner.local, "remote", "set-url", "origin", gitea.address(name))
    git(runner.local, "push", "-q", "origin", "main")
    gitea.wait_for_first_push(name)
    gitea.require_check(name)
    for variable, value in {
        "GITEA_ACTIONS": "true",
        "GITHUB_SERVER_URL": f"http://127.0.0.1:{gitea.port}",
        "GITHUB_REPOSITORY": f"bob/{name}",
        "GH_TOKEN": token,
        "GITEA_TOKEN": token,
    }.items():
        monkeypatch.setenv(variable, value)
    inventory = tmp_path / "fleet.yaml"
    inventory.write_text(
        "apiVersion: pkgupdate.dev/v1alpha1\nkind: Fleet\n"
        f"repositories: [{{url: '{gitea.address(name)}'}}]\n"
        "groups: [{handIn: {host: gitea, autoMerge: squash}}]\n"
    )
    monkeypatch.setattr(engine, "_start_local_pool", lambda *_: (ThreadPoolExecutor(1), lambda: 1))

    def start_bot():
        if bot != "fleet":
            mode = f"--requests={world.mode}"
            return run_bot(["--branch=up", mode, "--auto-merge=squash", "--dashboard"])
        result = runner.run("fleet", "update", "--fleet", inventory)
        print(result)  # pytest shows it if the status is wrong
        return result.code

    world = OnGitea(runner, gitea, name, start_bot, monkeypatch)
    world.mode, _, later_mode = bot.partition("-")
    sequence = events(seed, rounds(12, default=8))
    if later_mode:
        sequence.insert(len(sequence) // 2, ("change_mode", 0))
    world.play(sequence)
    assert world.merging_runs
