"""On Gitea: no version merges itself into a follower unless its leaders have kept it long enough.

Every follower catches up, or the dashboard says why not. `ROLLOUT_SEEDS=N` tries more sequences.
"""

import os
import random
import time
import urllib.error
from collections import defaultdict
from contextlib import suppress

import pytest

from pkgupdate.bot.runner import host_of_job
from tests.bot.stages.team import AGE, Team
from tests.support.copies import SOURCES
from tests.support.gitea_server import running_gitea

pytestmark = [pytest.mark.slow, pytest.mark.timeout(600)]  # each runs the bot dozens of times
SEEDS = range(int(os.environ.get("ROLLOUT_SEEDS", len(SOURCES))))
LEADERS = {"dev": [], "staging/eu": ["dev"], "staging/us": ["dev"]}
LEADERS["prod"] = ["staging/eu", "staging/us"]
EVENTS = {"merge": 6, "days": 5, "patch": 2, "by_hand": 2, "revert": 2}
EVENTS |= {"minor": 1, "decline": 1, "move": 1, "mode": 1}


@pytest.fixture(scope="module")
def server(processes, tmp_path_factory):
    with running_gitea(tmp_path_factory.mktemp("server") / "gitea") as gitea:
        yield gitea, gitea.new_token()


class Rollout(Team):
    """Keeps its own record of each stage's versions, apart from Git."""

    def connect(self):
        self.releases, self.merging_followers = ["1.0.0"], 0
        self.address = {stage: f"{stage}/gate" for stage in LEADERS}
        self.history = defaultdict(lambda: [("1.0.0", 0)])
        self.policy("staging", "follows: ../dev")

    def connect_to(self, gitea, token, name):
        self.gitea, self.name, self.origin = gitea, name, gitea.address(name)
        self.git("remote", "add", "origin", self.origin)
        self.git("push", "-q", "origin", "main")
        gitea.wait_for_first_push(name)
        gitea.require_check(name)
        rule = {"enable_push": True, "enable_force_push": True}
        gitea.ask(f"{name}/branch_protections/main", "PATCH", **rule)
        for variable, value in {
            "GITEA_ACTIONS": "true",
            "GITHUB_SERVER_URL": f"http://127.0.0.1:{gitea.port}",
            "GITHUB_REPOSITORY": f"bob/{name}",
            "GH_TOKEN": token,
            "GITEA_TOKEN": token,
        }.items():
            self.monkeypatch.setenv(variable, value)
        self.host = host_of_job()

    def check(self):
        for stage, address in self.address.items():
            if self.version(address) != self.history[stage][-1][0]:
                self.history[stage].append((self.version(address), self.day))
        requests = self.run_bot().values()
        self.open = [request for request in requests if "paused" not in request.body]
        for request in requests:
            updates = {
                address.rpartition("/")[0]: v for address, v in self.updates(request).items()
            }
            for stage, version in updates.items():
                assert updates.keys().isdisjoint(LEADERS[stage])
                for leader in LEADERS[stage] if request.may_auto_merge else ():
                    assert self.has_kept(leader, version), (stage, version, self.day, self.history)
                    self.merging_followers += 1

    def has_kept(self, leader, version):
        for had, since in reversed(self.history[leader]):
            if self.releases.index(had) <= self.releases.index(version):
                return had == version and self.day - since >= AGE
        return False

    def on_patch(self, _chance, is_minor=False):
        _, minor, patch = map(int, self.releases[-1].split("."))
        self.releases.append(f"1.{minor + 1}.0" if is_minor else f"1.{minor}.{patch + 1}")
        self.release(self.releases[-1])

    def on_minor(self, chance):
        self.on_patch(chance, is_minor=True)

    def on_days(self, chance):
        self.wait(chance.choice([1, 2, AGE, AGE]))

    def on_merge(self, chance):
        if not self.open:
            return self.wait()
        path = f"{self.name}/pulls/{chance.choice(self.open).id}"
        method = chance.choice(["merge", "squash"])
        for _ in range(100):  # Gitea refuses while it examines a pull request
            with suppress(urllib.error.HTTPError):
                self.gitea.ask(f"{path}/merge", Do=method, force_merge=True)
                break
            time.sleep(0.2)
        assert self.gitea.ask(path)["merged"]
        # Gitea's clock does not know how many days have passed.
        self.git("pull", "-q", "--ff-only", "origin", "main")
        self.git("commit", "-q", "--amend", "--no-edit")
        return self.git("push", "-qf", "origin", "main")

    def on_decline(self, chance):
        if self.open:
            self.host.close(chance.choice(self.open))

    def on_by_hand(self, chance):
        self.take(chance.choice(list(self.address.values())), chance.choice(self.releases[-2:]))

    def on_revert(self, chance):
        if updated := [stage for stage in LEADERS if self.history[stage][1:]]:
            stage = chance.choice(updated)
            self.take(self.address[stage], self.history[stage][-2][0])

    def on_move(self, chance):
        stage = chance.choice(list(LEADERS))
        self.git("mv", self.address[stage], f"{self.address[stage]}s")
        self.address[stage] += "s"
        self.copies.commit({})

    def on_mode(self, _chance):
        self.mode = "each" if self.mode == "release" else "release"


@pytest.mark.parametrize(("seed", "source"), [(s, SOURCES[s % len(SOURCES)]) for s in SEEDS])
def test_no_follower_overtakes_its_leaders(server, new_team, seed):
    team, chance = new_team(*(f"{s}/gate" for s in LEADERS), kind=Rollout), random.Random(seed)
    team.connect_to(*server, f"rollout-{seed}")
    team.on_patch(chance)
    team.take("dev/gate", "1.0.1")
    team.check()
    team.wait()
    team.check()
    for event in chance.choices(list(EVENTS), list(EVENTS.values()), k=12):
        print("event:", event)
        getattr(team, f"on_{event}")(chance)
        team.check()
    while team.open or " follows " in team.dashboard or "reaches the minimum" in team.dashboard:
        team.on_merge(chance)
        team.check()
    assert team.merging_followers
    row = next(line for line in team.dashboard.partition("### Stages")[2].split("\n")[4:])
    cells = dict(zip(("dev", "staging", "prod"), row.split(" | ")[2:], strict=True))
    for stage, address in team.address.items():
        if team.version(address) != team.releases[-1]:
            cell = cells[stage.partition("/")[0]]
            assert any(why in cell for why in ("declined", "waits for", "went back")), row
            assert "declined" in row
