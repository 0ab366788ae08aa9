"""On Gitea: no version merges itself into a stage unless earlier ones deployed it long enough.

Every later stage catches up, or the dashboard says why not.
With `--full`, `ROLLOUT_SEEDS=N` tries more sequences.
"""

import os
import random
import re
import subprocess
import time
import urllib.error
from collections import defaultdict
from contextlib import suppress
from itertools import groupby, takewhile
from pathlib import Path
from typing import NamedTuple

import pytest

from pkgupdate.bot.runner import host_of_job
from tests.bot.stages.team import AGE, Team, flux, overlay, pin
from tests.support.copies import SOURCES, deployment
from tests.support.gitea_server import running_gitea
from tests.support.seeds import rounds
from tests.support.upstream_repo import git

pytestmark = [pytest.mark.slow, pytest.mark.timeout(900)]  # each runs the bot dozens of times
SEEDS = range(int(os.environ.get("ROLLOUT_SEEDS", len(SOURCES))))
FOLLOWS = {"dev": [], "staging/eu": ["dev"], "staging/us": ["dev"]}
FOLLOWS["prod"] = ["staging/eu", "staging/us"]
EVENTS = {"merge": 6, "days": 5, "patch": 2, "by_hand": 2, "revert": 2, "retry": 2}
EVENTS |= {"minor": 1, "decline": 1, "move": 1, "mode": 1, "pull": 1}
INCIDENTS = ("restore", "pin", "flux_pin", "kept_image", "fix", "short_stay", "backport")
"""Each starts with a new release in both staging clusters. Any three seeds in a row have all."""


class Snapshot(NamedTuple):
    """A stage from some day on. built: the output of the test's own `kustomize build`."""

    day: int
    locked: str
    built: str

    @property
    def image(self):
        return numbers(re.search(r"gate:v(\S+)", self.built)[1])

    @property
    def replicas(self):
        return re.search(r"replicas: \d+", self.built)[0]


def numbers(version):
    return tuple(map(int, version.split(".")))


@pytest.fixture(scope="module")
def server(processes, tmp_path_factory):
    with running_gitea(tmp_path_factory.mktemp("server") / "gitea") as gitea:
        yield gitea, gitea.new_token()


class Rollout(Team):
    """Keeps its own record of what each stage deploys, apart from Git."""

    def connect(self):
        self.releases, self.promotions = ["1.0.0"], 0
        self.address = {stage: f"{stage}/gate" for stage in FOLLOWS}
        self.history, self.tips = defaultdict(list), []
        self.pins, self.flux_pins = defaultdict(list), defaultdict(list)
        self.enable_builds()
        self.policy("staging", "follows: ../dev")
        self.write_overlays()

    def write_overlays(self):
        files = {}
        for stage, address in self.address.items():
            manifest = f"{Path(address).name}/gate.yaml"
            files[f"{stage}/kustomization.yaml"] = overlay(manifest, images=self.pins[stage])
            files[f"flux/{stage}.yaml"] = flux(stage, images=self.flux_pins[stage])
        self.copies.commit(files)
        self.record()

    def build(self, stage):
        """Flux's `images` act like those of one more overlay."""
        folder = self.copies.path.with_name("deployer")
        folder.mkdir(exist_ok=True)
        text = overlay(f"../{self.copies.path.name}/{stage}", images=self.flux_pins[stage])
        (folder / "kustomization.yaml").write_text(text)
        return subprocess.check_output(["kustomize", "build", folder], text=True)

    def record(self):
        """Follows every commit that reaches the branch."""
        if (tip := self.git("rev-parse", "HEAD")) not in self.tips:
            self.tips.append(tip)
            for stage, address in self.address.items():
                snapshot = Snapshot(self.day, self.version(address), self.build(stage))
                self.history[stage].append(snapshot)

    def version(self, package, revision="HEAD"):
        """The locked one."""
        kptfile = self.git("show", f"{revision}:{package}/Kptfile")
        words = set(re.findall(r"v?\d+\.\d+\.\d+", kptfile))
        return next(v for v in self.releases if self.copies.tag(v) in words)

    def take(self, package, version):
        super().take(package, version)
        self.record()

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
        self.record()
        requests = self.run_bot().values()
        self.open = [request for request in requests if "paused" not in request.body]
        for request in requests:
            updates = {
                address.rpartition("/")[0]: v for address, v in self.updates(request).items()
            }
            for stage, version in updates.items():
                assert updates.keys().isdisjoint(FOLLOWS[stage])
                for earlier in FOLLOWS[stage] if request.may_auto_merge else ():
                    facts = (stage, version, self.day, self.history[earlier])
                    assert self.has_deployed(earlier, numbers(version)), facts
                    assert self.fix_of(earlier, version) in ("", self.history[stage][-1].replicas)
                    self.promotions += 1

    def has_deployed(self, earlier, version):
        """Return whether a build had it for the minimum age, and none has had less since."""
        builds = [next(same) for _, same in groupby(self.history[earlier], lambda s: s.built)]
        ends = [*(build.day for build in builds[1:]), self.day]
        stays = reversed(list(zip(builds, ends, strict=True)))
        since_rollback = takewhile(lambda stay: stay[0].image >= version, stays)
        return any(b.image == version and end - b.day >= AGE for b, end in since_rollback)

    def fix_of(self, earlier, version):
        periods = groupby(self.history[earlier], lambda snapshot: snapshot.locked)
        period = [list(snapshots) for locked, snapshots in periods if locked == version][-1]
        return "" if period[0].replicas == period[-1].replicas else period[-1].replicas

    def on_patch(self, _chance, is_minor=False):
        _, minor, patch = numbers(self.releases[-1])
        self.releases.append(f"1.{minor + 1}.0" if is_minor else f"1.{minor}.{patch + 1}")
        self.release(self.releases[-1])

    def on_minor(self, chance):
        self.on_patch(chance, is_minor=True)

    def on_days(self, chance):
        self.wait(chance.choice([1, 2, AGE, AGE]))

    def on_merge(self, chance, requests=None):
        if not (requests := self.open if requests is None else requests):
            return self.wait()
        path = f"{self.name}/pulls/{chance.choice(requests).id}"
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
        locks = {
            stage: [*dict.fromkeys(s.locked for s in self.history[stage])] for stage in FOLLOWS
        }
        if updated := [stage for stage in FOLLOWS if locks[stage][1:]]:
            stage = chance.choice(updated)
            self.take(self.address[stage], locks[stage][-2])

    def on_move(self, chance):
        stage = chance.choice(list(FOLLOWS))
        self.git("mv", self.address[stage], f"{self.address[stage]}s")
        self.address[stage] += "s"
        self.write_overlays()

    def on_pull(self, chance):
        self.pull_unrelated_commit(chance.choice(self.tips[-3:]))

    def stage_patch(self, chance, except_stage=None):
        """Bring a new patch to every stage before production, and return one in staging."""
        self.on_retry(chance)
        self.take(self.address["prod"], self.releases[-1])
        self.on_patch(chance)
        for stage in ("dev", *FOLLOWS["prod"]):
            if stage != except_stage:
                self.take(self.address[stage], self.releases[-1])
        return chance.choice(FOLLOWS["prod"])

    def set_in_manifest(self, stage, pattern, value):
        manifest = Path(self.address[stage], "gate.yaml")
        manifest.write_text(re.sub(pattern, value, manifest.read_text()))

    def on_restore(self, chance):
        stage = self.stage_patch(chance)
        self.set_in_manifest(stage, r"gate:v\S+", f"gate:v{self.releases[-2]}")
        self.copies.commit({})

    def on_pin(self, chance):
        self.pins[self.stage_patch(chance)] = pin(self.releases[-2])
        self.write_overlays()

    def on_flux_pin(self, chance):
        self.flux_pins[self.stage_patch(chance)] = pin(self.releases[-2])
        self.write_overlays()

    def on_kept_image(self, chance):
        stage = chance.choice(FOLLOWS["prod"])
        self.stage_patch(chance, except_stage=stage)
        self.copies.update(self.address[stage], self.releases[-1], "--minimum-release-age=0")
        self.set_in_manifest(stage, r"gate:v\S+", f"gate:v{self.releases[-2]}")
        self.copies.commit({})

    def on_fix(self, chance):
        stage = self.stage_patch(chance)
        self.set_in_manifest(stage, r"replicas: \d+", f"replicas: {self.day}")
        self.copies.commit({})

    def on_short_stay(self, chance):
        stage, (_, minor, _) = self.stage_patch(chance), numbers(self.releases[-1])
        self.wait(1)
        self.releases.append(f"1.{minor + 1}.0")
        self.copies.release(self.releases[-1], deployment(self.releases[-1]))
        self.take(self.address[stage], self.releases[-1])

    def on_backport(self, chance):
        self.on_retry(chance)
        self.take(self.address["prod"], self.releases[-1])
        tag, (_, minor, patch) = self.copies.tag(self.releases[-1]), numbers(self.releases[-1])
        self.on_minor(chance)
        for stage in ("dev", *FOLLOWS["prod"]):
            self.take(self.address[stage], self.releases[-1])
        self.releases.insert(-1, f"1.{minor}.{patch + 1}")
        is_git, upstream = self.copies.source == "git", self.copies.upstream.path
        if is_git:
            git(upstream, "switch", "-qc", f"release-{tag}", tag)
        self.release(self.releases[-2])
        if is_git:
            git(upstream, "switch", "-q", "main")
        self.check()
        assert {self.address["prod"]: self.releases[-2]} in map(self.updates, self.open)

    def on_retry(self, _chance):
        """End every rollback."""
        self.pins.clear()
        self.flux_pins.clear()
        for stage, address in self.address.items():
            self.set_in_manifest(stage, r"gate:v\S+", f"gate:v{self.version(address)}")
        self.write_overlays()

    def on_mode(self, _chance):
        self.mode = "each" if self.mode == "release" else "release"


@pytest.mark.parametrize(("seed", "source"), [(s, SOURCES[s % len(SOURCES)]) for s in SEEDS])
@pytest.mark.sweep(1)
def test_no_stage_overtakes_an_earlier_one(server, new_team, seed):
    team, chance = new_team(*(f"{s}/gate" for s in FOLLOWS), kind=Rollout), random.Random(seed)
    team.connect_to(*server, f"rollout-{seed}")
    team.on_patch(chance)
    team.take("dev/gate", "1.0.1")
    team.check()
    team.wait()
    team.check()
    events = chance.choices(list(EVENTS), list(EVENTS.values()), k=rounds(8, default=3))
    events += INCIDENTS[seed % 3 :: 3][: rounds(3, default=2)]
    chance.shuffle(events)
    for event in events:
        print("event:", event)
        getattr(team, f"on_{event}")(chance)
        if event in INCIDENTS:  # the locks alone would now let production merge
            team.record()
            team.wait()
            getattr(team, f"on_{chance.choice(['pull', 'move', 'days'])}")(chance)
            team.check()
            team.on_retry(chance)
        team.check()
    team.on_retry(chance)
    team.check()
    while team.open or " follows " in team.dashboard or "reaches the minimum" in team.dashboard:
        team.on_merge(chance)
        team.check()
    assert team.promotions
    row = next(line for line in team.dashboard.partition("### Stages")[2].split("\n")[4:])
    cells = dict(zip(("dev", "staging", "prod"), row.split(" | ")[2:], strict=True))
    for stage, address in team.address.items():
        if team.version(address) != team.releases[-1]:
            cell = cells[stage.partition("/")[0]]
            assert any(why in cell for why in ("declined", "waits for", "went back")), row
            assert "declined" in row


@pytest.mark.parametrize("seed", SEEDS[:: len(SOURCES)])
@pytest.mark.full
def test_later_stages_catch_up_unaided_with_whole_updates(server, new_team, seed):
    team, chance = new_team(*(f"{s}/gate" for s in FOLLOWS), kind=Rollout), random.Random(seed)
    team.connect_to(*server, f"unaided-{seed}")
    team.on_patch(chance)
    harmless = chance.sample(["move", "pull", "mode"], k=3)
    for _ in range(12):
        team.check()
        if {team.version(address) for address in team.address.values()} == {"1.0.1"}:
            return
        team.on_merge(chance, [request for request in team.open if request.may_auto_merge])
        team.record()
        if harmless:
            getattr(team, f"on_{harmless.pop()}")(chance)
    pytest.fail(team.dashboard)
