"""For the same package and settings, every front end chooses the same version."""

import json
import os
import re
import shutil
import time
from itertools import product
from pathlib import Path

import pytest

from pkgupdate.planning.versions.release_age import ReleaseDates, first_old_enough
from pkgupdate.upstream.refs import ResolvedRef
from tests.support.command_fixtures import isolated_home, run  # noqa: F401
from tests.support.conda_programs import program
from tests.support.example import git
from tests.support.forks import POLICY, Fork, config_map
from tests.support.helm_repository import helm_repository
from tests.support.seeds import rounds

HOUR = 3600
HOURS_OLD = {
    "1.0.0": 2400,
    "1.0.1": 1200,
    "1.1.0": 960,
    "1.1.1": 80,
    "1.1.2": 62,
    "1.2.0-rc.1": 1,
    "2.0.0": 720,
    "2.1.0-rc.1": 1,
}
STAYS = "1.0.0"
IN_RANGE = {  # plain, with prereleases, with an age
    "patch": ("1.0.1", "1.0.1", "1.0.1"),
    "minor": ("1.1.2", "1.2.0-rc.1", "1.1.0"),
    "latest": ("2.0.0", "2.1.0-rc.1", "2.0.0"),
}
ALL_SETTINGS = list(product(IN_RANGE, (False, True), ("0", "3d")))
SETTINGS = ALL_SETTINGS[:: 12 // rounds(12, default=4)]  # by default, each value at least once


def expected_version(kind, versions, prereleases, age):
    if kind == "edited":
        return "1.1.0"
    if kind == "branch":
        return "2.1.0-rc.1" if age == "0" else STAYS
    return IN_RANGE[versions][2 if age != "0" else int(prereleases)]


@pytest.fixture
def fork(tmp_path, run, monkeypatch):  # noqa: F811
    for name in ("GITHUB_ACTIONS", "GITHUB_STEP_SUMMARY", "GITHUB_OUTPUT"):
        monkeypatch.delenv(name, raising=False)
    fork = Fork(tmp_path, run)
    monkeypatch.chdir(fork.local)
    return fork


def release(fork, monkeypatch, version):
    with monkeypatch.context() as clock:
        clock.setenv("GIT_COMMITTER_DATE", f"{int(time.time()) - HOURS_OLD[version] * HOUR} +0000")
        return fork.release({"a.yaml": config_map(a=f"x{version}")}, f"v{version}")


def add_cases(fork, kinds):
    """Copy the package of each kind once for every combination of settings."""
    expected = {}
    for kind, (number, settings) in product(kinds, enumerate(SETTINGS)):
        folder = fork.local / f"{kind}-{number}"
        shutil.copytree(fork.local / ("tag" if kind == "edited" else kind), folder)
        policy = "range: {}\nprereleases: {}\nminimumReleaseAge: {}\n".format(*settings)
        (folder / "pkgupdate.yaml").write_text(POLICY + policy)
        if kind == "edited":
            kptfile = (folder / "Kptfile").read_text()
            edited = re.sub(r"((?:ref|version): \W?v?)1\.0\.0", r"\g<1>1.1.0", kptfile, count=1)
            (folder / "Kptfile").write_text(edited)
        expected[folder.name] = expected_version(kind, *settings)
    for kind in set(kinds) - {"edited"}:
        shutil.rmtree(fork.local / kind)
    git(fork.local, "add", "-A")
    git(fork.local, "commit", "-qm", "Add the cases")
    return expected


def chosen_by_front_ends(fork, folders, version_at, monkeypatch):
    def name(target):
        return version_at.get(target["commit"]) or target["ref"]

    def fleet_version(name):
        """A branch that moves is shown as a commit."""
        return version_at.get(name) or name.removeprefix("v").replace("main", STAYS)

    update = json.loads(fork.ok("update", "--all", "--dry-run", "--format=json"))
    outdated = json.loads(fork.ok("outdated", "--all", "--format=json"))
    behind = {p["directory"]: name(p["newest"]) for p in outdated["packages"]}
    rows = dict(re.findall(r"^\| `(\S+)` \| \S+ → v?(\S+) \| available", fork.ok("bot"), re.M))
    git(fork.local, "clone", "-q", "--bare", ".", "../team.git")
    (fork.local.parent / "fleet").mkdir()
    monkeypatch.chdir(fork.local.parent / "fleet")
    fork.ok("fleet", "discover", f"file://{fork.local.parent}/team.git")
    fleet = json.loads(fork.ok("fleet", "plan", "--format=json"))
    return {
        "update": {p["folder"]: name(p["report"]["packages"][0]["to"]) for p in update["packages"]},
        "outdated": {folder: behind.get(folder, STAYS) for folder in folders},
        "bot": {f: rows.get(f, STAYS).replace("main", "2.1.0-rc.1") for f in folders},
        "fleet": {p["directory"]: fleet_version(p["to"]) for p in fleet["packages"]},
    }


@pytest.mark.slow
@pytest.mark.timeout(400)
@pytest.mark.parametrize("path", ["", "/a.yaml"], ids=["folder", "file"])
@pytest.mark.sweep(1)
def test_front_ends_agree_on_a_git_upstream(fork, monkeypatch, path):
    first = release(fork, monkeypatch, STAYS)
    for kind, ref in {"tag": "v1.0.0", "branch": "main", "commit": first}.items():
        fork.ok("get", f"{fork.address}{path}@{ref}", kind)
    version_at = {release(fork, monkeypatch, v): v for v in list(HOURS_OLD)[1:]} | {first: STAYS}
    expected = add_cases(fork, ["tag", "edited", "branch", "commit"])
    chosen = chosen_by_front_ends(fork, expected, version_at, monkeypatch)
    assert chosen == dict.fromkeys(chosen, expected)


@pytest.mark.slow
@pytest.mark.timeout(400)
def test_front_ends_agree_on_a_chart(fork, tmp_path, monkeypatch):
    monkeypatch.setenv("PATH", str(Path(program("helm")).parent), prepend=os.pathsep)
    with helm_repository(tmp_path) as charts:
        for version in HOURS_OLD:
            index = charts.publish(version, config_map(a=f"x{version}")).with_name("index.yaml")

        def dated(entry):
            created = time.gmtime(time.time() - HOURS_OLD[entry[2]] * HOUR)
            return f"created: {time.strftime('%Y-%m-%dT%H:%M:%SZ', created)}{entry[1]}"

        entries = re.compile(r"created: \S+(.*?version: (\S+))", re.S)
        index.write_text(entries.sub(dated, index.read_text()))
        fork.ok("get", "--chart", f"{charts.url}/app@1.0.0", "tag")
        expected = add_cases(fork, ["tag", "edited"])
        chosen = chosen_by_front_ends(fork, expected, {}, monkeypatch)
    assert chosen == dict.fromkeys(chosen, expected)


def test_a_named_version_that_is_too_young_is_refused_and_a_range_says_why_it_waits(
    fork, monkeypatch
):
    release(fork, monkeypatch, "1.0.0")
    fork.get("v1.0.0", {"pkgupdate.yaml": POLICY + "minimumReleaseAge: 1w\n"})
    release(fork, monkeypatch, "1.1.1")
    refused = fork.run("update", "p@v1.1.1")
    assert refused.code == 3 and "--minimum-release-age 0" in refused.err
    for words in (["update", "p@latest"], ["update", "p@latest", "--walk"], ["outdated"]):
        output = fork.ok(*words)
        assert "v1.1.1 reaches the minimum release age on" in output
        assert "up to date." not in output
    assert "x1.0.0" in fork.read("a.yaml")
    fork.ok("update", "p@v1.1.1", "--minimum-release-age=0")
    assert "x1.1.1" in fork.read("a.yaml")


def test_a_range_counts_from_the_release_at_a_locked_commit(fork, monkeypatch):
    fork.get(release(fork, monkeypatch, "1.0.0"))
    release(fork, monkeypatch, "1.0.1")
    release(fork, monkeypatch, "1.1.0")
    assert "to v1.0.1" in fork.ok("bot", "--range=patch")


def test_the_bot_says_that_a_range_cannot_move_a_commit_before_all_releases(fork):
    fork.get(fork.release({"a.yaml": config_map(a=0)}))
    assert "held back" not in fork.ok("bot", "--range=minor")
    fork.release({"a.yaml": config_map(a=1)}, "v1.0.1")
    output = fork.ok("bot", "--range=minor")
    assert "held back | v1.0.1 is outside the range minor, because the package is at a" in output


def test_the_bot_holds_back_a_package_whose_tag_was_deleted(fork, monkeypatch):
    release(fork, monkeypatch, "1.0.0")
    fork.get("v1.0.0")
    release(fork, monkeypatch, "1.1.0")
    git(fork.upstream, "tag", "--delete", "v1.0.0")
    assert "held back | no version tag matches" in fork.ok("bot", "--range=patch")


def test_a_subpackage_on_a_branch_waits_for_the_minimum_age(fork, monkeypatch):
    release(fork, monkeypatch, "1.0.0")
    fork.get("v1.0.0", {"pkgupdate.yaml": POLICY + "minimumReleaseAge: 1w\n"})
    fork.ok("get", f"{fork.address}@main", "p/sub")
    fork.edit({})
    release(fork, monkeypatch, "1.0.1")
    release(fork, monkeypatch, "1.1.2")
    assert "sub: main reaches the minimum release age" in fork.ok("update", "p@latest")
    assert "x1.0.1" in fork.read("a.yaml")
    assert "x1.0.0" in fork.read("sub/a.yaml")
    fork.edit({})
    fork.ok("update", "p", "--minimum-release-age=0")
    assert "x1.1.2" in fork.read("sub/a.yaml")


def test_the_age_of_an_annotated_tag_is_known_offline_after_one_run(fork, monkeypatch):
    release(fork, monkeypatch, "1.0.0")
    fork.get("v1.0.0", {"pkgupdate.yaml": POLICY + "minimumReleaseAge: 1w\n"})
    release(fork, monkeypatch, "1.0.1")
    git(fork.upstream, "tag", "--force", "--annotate", "--message=Release", "v1.0.1")
    for flags in ([], ["--offline"]):
        assert "v1.0.1 reaches the minimum release age" in fork.ok("update", "p@latest", *flags)


def test_get_names_the_policy_setting_that_refuses_a_source_without_signatures(fork):
    (fork.local / "pkgupdate.yaml").write_text(POLICY + "requireSigned: true\n")
    (fork.local / "output.yaml").write_text(config_map(a="x"))
    words = ("get", "--from", "output.yaml", "p")
    assert "requireSigned is set" in fork.run(*words).err
    fork.ok(*words, "--no-require-signed")


class Releases:
    def __init__(self, hours_old):
        self.hours_old = hours_old

    def release_time(self, version):
        return int(time.time()) - self.hours_old[version.ref] * HOUR

    def choose(self):
        candidates = [ResolvedRef(ref, ref, "tag") for ref in reversed(self.hours_old)]
        target, waiting = first_old_enough(ReleaseDates(self), candidates, 72 * HOUR)
        return target and target.ref, waiting


@pytest.mark.parametrize(
    ("hours_old", "expected"),
    [
        ({"1.4.1": 80, "1.4.2": 62}, None),
        ({"1.4.0": 9000, "1.4.1": 80, "1.4.2": 62}, "1.4.0"),
        ({"1.4.1": 100, "1.4.2": 10}, "1.4.1"),
        ({"1.4.1": 80, "1.5.0": 62}, "1.4.1"),
        ({"1.4.1": 100, "1.4.2": 90}, "1.4.2"),
        ({"2026-01-01": 80, "2026-01-02": 56}, "2026-01-01"),
    ],
)
def test_a_release_that_a_patch_replaced_during_its_wait_is_skipped(hours_old, expected):
    chosen, waiting = Releases(hours_old).choose()
    assert chosen == expected
    assert ("1.4.1 is skipped" in waiting) == (hours_old.get("1.4.2") == 62)


def test_a_project_that_releases_daily_is_updated_every_week():
    present, updates = 0, []
    for day in range(1, 32):
        hours_old = {f"1.0.{n}": (day - n) * 24 for n in range(present + 1, day + 1)}
        if chosen := Releases(hours_old).choose()[0]:
            present = int(chosen.rpartition(".")[2])
            updates.append((day, present))
    assert updates == [(10, 7), (17, 14), (24, 21), (31, 28)]
