"""The files count, not only the lock: hand upgrades, raised images, moved copies and commits."""

import json
import random
import re
import shlex
import subprocess
from contextlib import chdir

import pytest

from pkgupdate.sources.url import UrlSource
from tests.support.example import git
from tests.support.forks import POLICY, config_map
from tests.support.web_server import web_server

SETUP_POLICY = POLICY + "verdict: strict\npreferNewer: true\n"
WORDS = ("--auto-merge=squash", "--dashboard")
DEPLOYMENT = """\
apiVersion: apps/v1
kind: Deployment
metadata:
  name: ledger
spec:
  replicas: {replicas}
  template:
    spec:
      containers:
        - name: ledger
          image: registry.example.com/acme/ledger:{image}
          args:
            - --store={store}
        - name: proxy
          image: registry.example.com/other/proxy:{proxy}
"""


def ledger(version, *, image=None, replicas=1, proxy="v0.9.0"):
    """Each minor version has its own flag, and a patch changes only the image."""
    store = version.rpartition(".")[0].replace(".", "-")
    return DEPLOYMENT.format(image=image or version, store=store, replicas=replicas, proxy=proxy)


class Team:
    """A repository with a copy of the ledger, and the job that `setup` writes."""

    def __init__(self, runner, host):
        self.runner, self.host = runner, host

    def release(self, *versions):
        for version in versions:
            self.runner.release({"ledger.yaml": ledger(version)}, version)

    def write(self, text):
        self.runner.push({"ledger.yaml": text})

    def job(self):
        summary = self.runner.job(*WORDS)
        git(self.runner.local, "switch", "-q", "main")
        return summary

    @property
    def requests(self):
        return [request for request in self.host.requests if request.state == "open"]

    def changed_files(self, request):
        return git(self.runner.local, "diff", "--name-only", "main", request.branch).split()

    def merge(self, request):
        git(self.runner.local, "merge", "-q", "--ff-only", request.branch)
        git(self.runner.local, "push", "-q", "origin", "main")
        self.host.change(request.id, state="merged", commit=self.runner.pushed(request.branch))

    @property
    def locked(self):
        return re.findall(r"ref: (\S+)", self.runner.read("Kptfile"))[-1]

    def reasons(self, target):
        report = json.loads(self.runner.ok("update", target, "--dry-run", "--format=json"))
        return {reason["name"] for reason in report["verdict"]["reasons"]}


@pytest.fixture
def team(runner, host):
    runner.release({"a.yaml": None, "ledger.yaml": ledger("v1.5.0")}, "v1.5.0")
    runner.ok("update", "p@v1.5.0")
    runner.push({"../pkgupdate.yaml": SETUP_POLICY})
    return Team(runner, host)


def test_a_hand_upgrade_is_recorded_and_updates_go_on_from_there(team):
    team.release("v1.5.1", "v1.6.0", "v1.6.1")
    team.write(ledger("v1.6.0", replicas=3))
    team.job()
    (request,) = team.requests
    assert request.title == "Record the upgrade of p from v1.5.0 to v1.6.0"
    assert "an upgrade by hand to confirm" in request.body and not request.may_auto_merge
    assert team.changed_files(request) == ["p/Kptfile"]

    team.merge(request)
    team.job()
    (request,) = team.requests
    assert request.may_auto_merge
    team.merge(request)
    assert team.runner.read("ledger.yaml") == ledger("v1.6.1", replicas=3)


def test_declining_to_record_a_hand_upgrade_stays_on_the_first_screen(team):
    team.release("v1.6.0", "v1.6.1")
    team.write(ledger("v1.6.0"))
    team.job()
    team.host.change(0, state="closed")
    team.job()
    unfolded = team.host.issues[0].body.partition("<details>")[0]
    assert "`pkgupdate update p@v1.6.0 --original v1.5.0`" in unfolded and not team.requests


def test_a_fleet_records_a_hand_upgrade_and_holds_back_a_moved_copy(team, tmp_path):
    runner = team.runner
    runner.ok("get", f"{runner.address}@v1.5.0", "moved")
    team.release("v1.5.1", "v1.6.0", "v1.7.0")
    runner.push({"ledger.yaml": ledger("v1.6.0"), "../moved/ledger.yaml": None})
    git(tmp_path / "origin", "symbolic-ref", "HEAD", "refs/heads/main")
    (tmp_path / "fleet.yaml").write_text(
        "apiVersion: pkgupdate.dev/v1alpha1\nkind: Fleet\n"
        f"repositories: [{{url: 'file://{tmp_path}/origin'}}]\n"
    )
    with chdir(tmp_path):
        output = runner.ok("fleet", "update", "--yes", "--workers=1")
    assert "nothing of the copy is left" in " ".join(output.split())
    (branch,) = git(
        tmp_path / "origin", "for-each-ref", "--format=%(refname)", "refs/heads/pkgupdate"
    ).split()
    assert "v1.6.0" in git(tmp_path / "origin", "log", "-1", "--format=%s", branch)
    assert git(tmp_path / "origin", "diff", "--name-only", "main", branch).split() == ["p/Kptfile"]


def test_a_download_that_was_overwritten_gets_a_new_stored_base(team, tmp_path, monkeypatch):
    runner, versions = team.runner, ["v1.5.0", "v1.5.1", "v1.6.0", "v1.6.1"]
    monkeypatch.setattr(UrlSource, "versions", lambda _: versions)  # as GitHub's tags list them
    with web_server(tmp_path / "site") as server:
        for version in versions:
            (server.folder / f"{version}.yaml").write_text(ledger(version))
        runner.ok("get", f"{server.url}/{{version}}.yaml@v1.5.0", "asset")
        (copy,) = (runner.local / "asset").glob("*.yaml")
        copy.write_text(ledger("v1.6.0", replicas=3))
        runner.push({})
        assert "error[upgraded-by-hand]" in runner.run("update", "asset@v1.5.1").err
        runner.ok("update", "asset@v1.6.0", "--original", "v1.5.0", "--dry-run")
        assert team.reasons("asset@v1.6.0") == {"hand-upgrade"}
        runner.ok("update", "asset@v1.6.0", "--commit")
        assert team.reasons("asset@v1.6.1") == set()
        runner.ok("update", "asset@v1.6.1")
    assert copy.read_text() == ledger("v1.6.1", replicas=3)


def test_every_command_says_how_to_record_a_hand_upgrade(team):
    team.release("v1.5.1", "v1.6.0", "v1.7.0")
    team.write(ledger("v1.6.0"))
    for words in ("status", "outdated", "update p", "update p@v1.5.1", "update p@latest --walk"):
        done = team.runner.run(*words.split())
        assert "pkgupdate update p@v1.6.0" in " ".join((done.out + done.err).split()), words
    assert "next: pkgupdate update p@v1.6.0" in team.runner.run("outdated").err
    (status,) = json.loads(team.runner.run("status", "--format=json").out)["packages"]
    assert status["copy"] == {"running": "v1.6.0", "overwrittenWith": "v1.6.0", "movedTo": None}
    assert team.locked == "v1.5.0"

    team.runner.ok("update", "p@v1.6.0")
    assert git(team.runner.local, "diff", "--name-only").split() == ["p/Kptfile"]


def test_an_image_that_was_raised_after_a_hand_upgrade_does_not_hide_it(team):
    team.release("v1.6.0", "v1.7.0")
    team.write(ledger("v1.6.0", image="v1.7.0"))
    team.job()
    assert [r.title for r in team.requests] == ["Record the upgrade of p from v1.5.0 to v1.6.0"]


def test_a_file_that_a_hand_upgrade_left_out_is_merged(team):
    team.runner.release({"ledger.yaml": ledger("v1.6.0"), "new.yaml": config_map(a=1)}, "v1.6.0")
    team.write(ledger("v1.6.0"))
    team.job()
    (request,) = team.requests
    assert team.changed_files(request) == ["p/Kptfile", "p/new.yaml"]


def test_an_edited_file_that_a_hand_upgrade_spared_is_merged(team):
    def role(version, verbs):
        labels = f"{{app.kubernetes.io/version: {version}}}"
        return f"kind: Role\napiVersion: v1\nmetadata: {{name: r, labels: {labels}}}\nx: {verbs}\n"

    team.runner.release({"ledger.yaml": ledger("v1.5.1"), "r.yaml": role("v1.5.1", "a")}, "v1.5.1")
    team.runner.ok("update", "p@v1.5.1", "--commit")
    team.runner.release({"ledger.yaml": ledger("v1.5.2"), "r.yaml": role("v1.5.2", "b")}, "v1.5.2")
    team.runner.push({"ledger.yaml": ledger("v1.5.1", replicas=3), "r.yaml": role("v1.5.2", "b")})
    team.runner.ok("update", "p@v1.5.2")
    assert team.runner.read("ledger.yaml") == ledger("v1.5.2", replicas=3)


def test_replacing_the_version_everywhere_is_no_upgrade_to_a_release_in_between(team):
    def labelled(version, shown):
        label = f"metadata:\n  labels: {{app.kubernetes.io/version: {shown}}}\n"
        return ledger(version, image=shown).replace("metadata:\n", label)

    for version in ("v1.5.1", "v1.5.2", "v1.6.0"):
        team.runner.release({"ledger.yaml": labelled(version, version)}, version)
    team.runner.ok("update", "p@v1.5.1", "--commit")
    team.write(labelled("v1.5.1", "v1.6.0"))
    team.runner.ok("update", "p@v1.6.0")
    assert team.runner.read("ledger.yaml") == labelled("v1.6.0", "v1.6.0")


@pytest.mark.parametrize("is_adopted", [False, True])
def test_new_resources_go_into_a_tracked_file_that_was_renamed(team, is_adopted):
    runner, folder = team.runner, team.runner.local / "single"
    if is_adopted:
        runner.push({"../single/ledger.yaml": ledger("v1.5.0")})
        runner.ok("adopt", "single/ledger.yaml", f"{runner.address}/ledger.yaml")
    else:
        runner.ok("get", f"{runner.address}/ledger.yaml@v1.5.0", "single")
    edited = ledger("v1.5.0", replicas=3)
    runner.push({"../single/ledger.yaml": None, "../single/renamed.yaml": edited})
    for version in ("v1.5.1", "v1.5.2"):
        runner.release({"ledger.yaml": f"{ledger(version)}---\n{config_map(a=version)}"}, version)
        runner.ok("update", f"single@{version}", "--commit")
        assert not (folder / "ledger.yaml").exists()
        merged = (folder / "renamed.yaml").read_text()
        assert ledger(version, replicas=3) in merged and "kind: ConfigMap" in merged


def test_a_hand_upgrade_is_noticed_in_a_tracked_file_that_was_renamed(team):
    runner = team.runner
    runner.ok("get", f"{runner.address}/ledger.yaml@v1.5.0", "single")
    team.release("v1.5.1", "v1.6.0")
    runner.push({"../single/ledger.yaml": None, "../single/renamed.yaml": ledger("v1.6.0")})
    assert "pkgupdate update single@v1.6.0" in runner.run("update", "single@v1.5.1").err


@pytest.mark.parametrize(
    "files",
    [
        {"ledger.yaml": ledger("v1.5.0", image="v1.7.0")},
        {"ledger.yaml": ledger("v1.5.0", image="v1.7.0-arm64").replace("registry.", "mirror.")},
        {"ledger.yaml": ledger("v1.5.0", image="v1.7")},
        {"kustomization.yaml": "images: [{name: acme/ledger, newTag: v1.7.0}]\n"},
    ],
)
def test_nothing_below_a_raised_image_is_proposed(team, files):
    team.release("v1.5.1", "v1.6.0", "v1.7.0", "v1.8.0")
    team.runner.push(files)
    team.job()
    (request,) = team.requests
    assert request.title == "Update p from v1.5.0 to v1.7.0"
    assert "this brings the manifests up from v1.5.0" in request.body
    assert "downgrade" in team.reasons("p@v1.5.1")


def test_a_range_counts_from_the_raised_image_or_holds_the_package_back(team):
    team.release("v1.5.1", "v1.6.0", "v1.6.1", "v1.7.0")
    team.write(ledger("v1.5.0", image="v1.6.0"))
    assert "the manifests are still those of v1.5.0" in team.runner.job("p@~1.5")
    assert not team.requests
    assert "v1.5.0 → v1.6.0" in team.runner.job("--range=patch")


def test_a_range_that_ends_below_the_raised_image_needs_a_person(team):
    team.release("v1.5.1", "v1.6.0")
    team.write(ledger("v1.5.0", image="v1.6.0"))
    team.runner.job("--range=<1.6", *WORDS)
    first_screen = team.host.issues[0].body.partition("<details>")[0]
    assert not team.requests and "pkgupdate update p@v1.6.0" in first_screen


def test_a_newer_sidecar_needs_no_review_even_with_the_number_of_a_release(team):
    team.runner.release({"ledger.yaml": ledger("v1.5.1", proxy="v0.9.1")}, "v1.5.1")
    team.release("v1.6.0")
    team.write(ledger("v1.5.0", proxy="v1.6.0"))
    assert team.reasons("p@v1.5.1") == set()


def test_prefer_newer_does_not_keep_the_own_program_without_a_review(team):
    team.release("v1.5.1")
    team.write(ledger("v1.5.0", image="v1.9.9"))  # no release has that number
    assert team.reasons("p@v1.5.1") == {"downgrade"}


@pytest.mark.parametrize("new_path", ["infra/ledger.yaml", "infra/renamed.yaml"])
def test_a_moved_copy_is_named_with_a_command_that_repairs_it(team, new_path):
    team.release("v1.5.1")
    team.runner.push({"ledger.yaml": None, f"../{new_path}": ledger("v1.5.0")})
    assert f"p/ledger.yaml is now at {new_path}" in team.job()
    assert not team.requests and "git mv" in team.host.issues[0].body

    done = team.runner.run("update", "p@v1.5.1")
    assert "error[copy-moved]" in done.err
    git(team.runner.local, *shlex.split(re.search(r"git (mv .*)", done.err)[1]))
    team.runner.push({})
    team.job()
    assert [request.may_auto_merge for request in team.requests] == [True]


@pytest.mark.parametrize("left", [None, "---\n# See the platform repository.\n"])
def test_the_copy_of_another_cluster_is_not_where_a_deleted_one_went(team, left):
    team.runner.ok("get", f"{team.runner.address}@v1.5.0", "staging")
    team.release("v1.5.1")
    team.write(left)
    assert "nothing of the copy is left" in team.job()
    assert [request.branch for request in team.requests] == ["up-staging"]
    assert team.reasons("p@v1.5.1") == {"not-applied"}


def test_a_moved_workload_is_noticed_although_other_files_stay(team):
    team.release("v1.5.1")
    moved = {"ledger.yaml": None, "../infra/ledger.yaml": ledger("v1.5.0")}
    team.runner.push(moved | {"own.yaml": config_map(a=1)})
    assert "is now at infra/ledger.yaml" in team.runner.job(*WORDS, code=1)


def test_a_patch_that_stays_behind_does_not_hide_a_moved_workload(team):
    team.release("v1.5.1")
    patch = "apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: ledger\n"
    proxy = (
        "spec:\n  template:\n    spec:\n      containers:\n      - name: a\n        image: a:1\n"
    )
    left = {"unused.yaml": patch, "proxy.yaml": patch + proxy, "own.yaml": config_map(a=1)}
    left["kustomization.yaml"] = "resources: [own.yaml]\npatches:\n- path: proxy.yaml\n"
    team.runner.push({"ledger.yaml": None, "../infra/ledger.yaml": ledger("v1.5.0")} | left)
    assert "is now at infra/ledger.yaml" in team.runner.job(*WORDS, code=1)


@pytest.mark.parametrize(("image", "first"), [("main", "v1.6.0"), ("v1.6.0", "v1.7.0")])
def test_a_commit_steps_from_its_image_or_else_from_the_nearest_tag(team, image, first):
    commit = team.runner.release({"ledger.yaml": ledger("v1.5.0", image="main")})
    team.runner.ok("update", f"p@{commit}")
    team.write(ledger("v1.5.0", image=image))
    team.release("v1.6.0", "v1.7.0", "v1.8.0")
    team.job()
    (request,) = team.requests
    assert request.title.endswith(f" to {first}") and not request.may_auto_merge


def test_at_a_commit_a_sidecar_is_not_taken_for_the_program(team):
    commit = team.runner.release({"ledger.yaml": ledger("v1.5.0", image="main", proxy="v1.7.0")})
    team.runner.ok("update", f"p@{commit}")
    team.runner.push({})
    for version in ("v1.6.0", "v1.7.0"):
        team.runner.release({"ledger.yaml": ledger(version, proxy="v1.7.0")}, version)
    assert "downgrade" not in team.reasons("p@v1.6.0")


@pytest.mark.parametrize(("tag", "is_earlier"), [("v1.5.0-alpine", False), ("v1.5.0-rc.1", True)])
def test_a_variant_of_the_locked_image_is_no_earlier_release(team, tag, is_earlier):
    team.release("v1.5.1")
    team.write(ledger("v1.5.0", image=tag))
    assert ("not-checked" in team.reasons("p@v1.5.1")) == is_earlier


def test_catching_up_counts_the_steps_and_passes_over_empty_ones(team):
    team.runner.release({}, "v1.6.0")
    team.release("v1.7.0", "v1.8.0", "v2.0.0")
    team.job()
    (request,) = team.requests
    assert request.title == "Update p from v1.5.0 to v1.7.0"
    assert "Step 1 of 3 to v2.0.0. To jump there: `pkgupdate update p@v2.0.0`" in request.body
    dashboard = team.host.issues[0].body.replace("\\", "")
    assert "(step 1 of 3 to v2.0.0)" in dashboard and "pkgupdate update p@v2.0.0" in dashboard


def numbers(version):
    return tuple(map(int, version.removeprefix("v").split(".")))


class Sequence:
    """Random releases and edits. The test reads only the files, and knows nothing of the signs."""

    def __init__(self, team, seed):
        self.team, self.random = team, random.Random(seed)
        self.releases, self.place = ["v1.5.0"], "ledger.yaml"

    @property
    def text(self):
        return self.team.runner.read(self.place)

    @property
    def running(self):
        return re.search(r"acme/ledger:(\S+)", self.text)[1]

    def later_release(self):
        later = [v for v in self.releases if numbers(v) > numbers(self.running)]
        return self.random.choice(later) if later else self.release(is_minor=True)

    def release(self, is_minor=False):
        """A patch is for the locked or the newest minor version."""
        newest = max(map(numbers, self.releases))[1]
        minor = self.random.choice([numbers(self.team.locked)[1], newest])
        minor = newest + 1 if is_minor or self.random.random() < 0.3 else minor
        version = f"v1.{minor}.{sum(numbers(v)[1] == minor for v in self.releases)}"
        self.team.release(version)
        self.releases.append(version)
        return version

    def upgrade_by_hand(self):
        self.team.runner.push({self.place: ledger(self.later_release(), replicas=3)})

    def raise_image(self):
        text = self.text.replace(f"ledger:{self.running}", f"ledger:{self.later_release()}")
        self.team.runner.push({self.place: text})

    def move(self):
        place = "../infra/ledger.yaml" if self.place == "ledger.yaml" else "ledger.yaml"
        self.team.runner.push({place: self.text, self.place: None})
        self.place = place

    def run_bot(self, *, reviews=False):
        running, summary = self.running, self.team.job()
        requests = [r for r in self.team.requests if "paused" not in r.body.partition("\n")[0]]
        if self.place != "ledger.yaml":
            assert "is now at infra/ledger.yaml" in summary and not requests
        for request in requests:
            is_record = request.title.startswith("Record")
            assert numbers(request.title.rpartition(" ")[2]) >= numbers(running) or is_record
            assert not is_record or self.team.changed_files(request) == ["p/Kptfile"]
        merging = [r for r in requests if r.may_auto_merge or reviews]
        for request in merging[:1]:
            self.team.merge(request)
            assert self.text == ledger(self.team.locked, image=self.running, replicas=3)
            assert numbers(self.running) >= max(numbers(running), numbers(self.team.locked))
            assert self.running == self.team.locked or not request.may_auto_merge
        return bool(merging)


@pytest.mark.parametrize(
    "seed", [0, *(pytest.param(seed, marks=pytest.mark.slow) for seed in range(1, 5))]
)
@pytest.mark.sweep(1)
def test_no_merge_is_below_what_runs_and_the_lock_never_leaves_the_copy_behind(team, seed):
    team.write(ledger("v1.5.0", replicas=3))
    sequence = Sequence(team, seed)
    edits = [sequence.upgrade_by_hand, sequence.raise_image] * 2 + [sequence.move, lambda: None]
    for _ in range(6):
        sequence.release()
        sequence.random.choice(edits)()
        sequence.run_bot(reviews=sequence.random.random() < 0.5)
    if sequence.place != "ledger.yaml":
        sequence.move()
    for _ in range(2 * len(sequence.releases)):
        if not sequence.run_bot(reviews=True):
            break
    newest = max(sequence.releases, key=numbers)
    assert (team.locked, sequence.text) == (newest, ledger(newest, replicas=3))


def test_a_reviewers_commit_on_a_conflicting_branch_has_a_way_on(team):
    runner, host = team.runner, team.host
    team.release("v1.5.1", "v1.6.0")
    team.job()
    minor, patch = sorted(team.requests, key=lambda request: request.branch)
    host.change(minor.id, url="pulls/0")
    git(runner.local, "switch", "-q", minor.branch)
    runner.edit({"own.yaml": config_map("own", a=1)})
    git(runner.local, "push", "-q", "origin", minor.branch)
    git(runner.local, "switch", "-q", "main")
    team.merge(patch)

    team.release("v1.5.2", "v1.6.1")
    team.job()
    dashboard = host.issues[0].body.replace("\\", "")
    assert "v1.5.1 → v1.6.0" in dashboard and "v1.6.1 waits for it; it conflicts" in dashboard
    assert "merge the pull request" not in dashboard and "`[retry]`" in dashboard
    assert [request.may_auto_merge for request in team.requests] == [False, True]

    git(runner.local, "push", "-q", "origin", f":{minor.branch}")
    host.change(minor.id, state="closed", title=f"{minor.title} [retry]")
    team.job()
    assert "Update p from v1.5.1 to v1.6.1" in [request.title for request in team.requests]


@pytest.mark.parametrize("is_committed", [True, False])
def test_a_copy_that_existed_beside_the_tracked_one_is_not_where_it_went(team, is_committed):
    team.release("v1.5.1")
    team.runner.push({"../apart/ledger.yaml": ledger("v1.4.0")})
    local = team.runner.local
    (local / "infra").mkdir()
    git(local, "mv", "p/ledger.yaml", "infra/renamed.yaml")
    if is_committed:
        team.runner.push({})
        team.runner.push({"../README.md": "A later commit.\n"})
    assert "p/ledger.yaml is now at infra/renamed.yaml" in team.runner.run("status", "p").out

    git(local, "rm", "-qf", "infra/renamed.yaml")
    assert "nothing of the copy is left" in team.runner.run("status", "p").out


def test_the_command_that_moves_a_file_back_overwrites_nothing(team):
    team.release("v1.5.1")
    comment = "# Ask the platform team before you deploy this again.\n"
    team.runner.push({"ledger.yaml": comment, "../infra/renamed.yaml": ledger("v1.5.0")})
    hint = team.runner.run("update", "p@v1.5.1").err
    assert "rename or delete what is left in p/ledger.yaml" in hint

    command = shlex.split(re.search(r"git mv .*", hint)[0])
    subprocess.run(command, cwd=team.runner.local, capture_output=True, check=False)
    assert team.runner.read("ledger.yaml") == comment


def test_files_that_are_older_than_the_lock_get_the_command_that_merges_from_them(team):
    team.release("v1.6.0", "v1.6.1")
    team.runner.ok("update", "p@v1.6.0")
    team.write(ledger("v1.5.0", replicas=3))
    report = json.loads(team.runner.ok("update", "p@v1.6.1", "--dry-run", "--format", "json"))
    reasons = report["verdict"]["reasons"]
    [message] = [r["message"] for r in reasons if r.get("cause") == "image-before-lock"]

    team.runner.ok(*shlex.split(re.search("`pkgupdate (.*)`", message)[1]))
    assert ledger("v1.6.1", replicas=3) == re.sub(
        " # kpt-merge.*", "", team.runner.read("ledger.yaml")
    )
