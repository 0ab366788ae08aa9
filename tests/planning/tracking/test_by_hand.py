"""The cases of docs/troubleshooting.md have the same outcome for Git, a download and a chart."""

import re
import shlex

import pytest

from tests.support.copies import SOURCES, deployment, settings, stream
from tests.support.upstream_repo import git

pytestmark = [pytest.mark.parametrize("source", SOURCES), pytest.mark.routes("source")]
FILE = "sys/gate.yaml"
FLAGS = ("--one=1", "--two=2", "--verify=true")
RELEASES = {
    "1.0.0": stream(settings(1), deployment("1.0.0")),
    "1.0.1": stream(settings(2), deployment("1.0.1")),
    "1.1.0": stream(settings(2), deployment("1.1.0", *FLAGS)),
    "1.1.1": stream(settings(2), settings(1, "new"), deployment("1.1.1", *FLAGS)),
}


@pytest.fixture
def team(copies):
    for version, text in RELEASES.items():
        copies.release(version, text)
    copies.commit({FILE: RELEASES["1.0.0"]})
    copies.adopt(FILE)
    return copies


def test_overwritten_files_are_recorded_and_updates_go_on(team):
    team.tags.clear()  # a plain URL lists no releases
    team.commit({FILE: RELEASES["1.1.0"].replace("replicas: 1", "replicas: 3")})
    assert f"pkgupdate update sys@{team.tag('1.1.0')}" in team.output("status")
    assert "error[upgraded-by-hand]" in team.output("update", f"sys@{team.tag('1.0.1')}")
    assert team.update("sys", "1.1.0").keys() == {"hand-upgrade"} and not team.changed
    team.commit({})
    assert not team.update("sys", "1.1.1")
    assert deployment("1.1.1", *FLAGS, replicas=3) in team.read(FILE)


@pytest.mark.parametrize("left_out", [("- --verify=true", ""), ("level: l2", "level: l1")])
def test_a_partial_upgrade_is_merged(team, left_out):
    team.commit({FILE: RELEASES["1.1.0"].replace(*left_out).rstrip() + "\n"})
    assert "lack some of its changes" in team.output("status")
    assert "hand-upgrade" not in team.update("sys", "1.1.0")
    assert team.read(FILE) == RELEASES["1.1.0"]


def test_naming_the_locked_version_merges_in_any_case(team):
    team.commit({FILE: RELEASES["1.1.0"]})
    assert "hand-upgrade" not in team.update("sys", "1.1.0", "--original", team.tag("1.0.0"))


def test_an_upgrade_that_no_image_shows_is_recorded_by_adopt(team):
    team.commit({FILE: RELEASES["1.1.0"].replace(":v1.1.0", ":latest")})
    team.commit({"sys/a-twin.yaml": RELEASES["1.1.0"]})
    team.ok("adopt", "sys", "--original", team.tag("1.1.0"))
    assert "twin" not in team.read("sys/Kptfile")
    differences = team.output("diff", "sys")
    assert "latest" in differences and "verify" not in differences


def test_the_printed_command_repairs_a_rollback(team):
    team.update("sys", "1.1.0", "--commit")
    team.commit({FILE: RELEASES["1.0.0"]})
    team.run_printed_command(team.update("sys", "1.1.1", "--dry-run")["not-checked"])
    assert deployment("1.1.1", *FLAGS) in team.read(FILE) and settings(2) in team.read(FILE)


def test_a_raised_image_gets_its_manifests_and_no_lower_ones(team):
    team.commit({FILE: stream(settings(1), deployment("1.1.0"))})
    assert "the manifests are still those of" in team.output("status")
    assert "downgrade" in team.update("sys", "1.0.1", "--dry-run")
    assert not team.update("sys", "1.1.0")
    assert team.read(FILE) == RELEASES["1.1.0"]


def test_prefer_newer_does_not_keep_an_unreleased_image_without_a_review(team):
    team.commit({FILE: stream(settings(1), deployment("1.9.9"))})
    assert "downgrade" in team.update("sys", "1.0.1", "--prefer-newer")


def test_the_printed_command_repairs_a_copy_that_moved_without_its_kptfile(team):
    team.commit({FILE: None, "infra/gate.yaml": RELEASES["1.0.0"]})
    error = team.run("update", f"sys@{team.tag('1.0.1')}").err
    assert "error[copy-moved]" in error
    git(team.path, *shlex.split(re.search("git (mv .*)", error)[1]))
    team.commit({})
    assert not team.update("infra", "1.0.1")
    assert team.read("infra/gate.yaml") == RELEASES["1.0.1"]


def test_a_renamed_file_gets_new_resources_and_their_later_changes(team):
    team.release("1.1.2", RELEASES["1.1.1"].replace("level: l1", "level: l7"))
    team.commit({FILE: None, "sys/renamed.yaml": RELEASES["1.0.0"]})
    for version in ("1.0.1", "1.1.1", "1.1.2"):
        assert not team.update("sys", version)
        assert team.changed == {"sys/renamed.yaml"}
        team.commit({})
    assert "level: l7" in team.read("sys/renamed.yaml")


def test_a_resource_in_another_folder_is_named(team):
    team.commit({FILE: deployment("1.0.0"), "access/rules.yaml": settings(1)})
    assert "`access/rules.yaml`" in team.update("sys", "1.0.1")["not-applied"]
    assert team.changed == {FILE}


def test_a_deleted_copy_needs_a_review_and_spares_its_twin(team):
    team.commit({"sys/prod.yaml": RELEASES["1.0.0"]})
    team.commit({FILE: None})
    assert "nothing of the copy is left" in team.update("sys", "1.0.1")["not-applied"]
    assert not team.changed


def test_an_overwritten_file_that_was_renamed_gets_no_resource_twice(team):
    team.commit({FILE: None, "sys/renamed.yaml": RELEASES["1.0.0"]})
    team.commit({"sys/renamed.yaml": RELEASES["1.1.1"]})
    assert team.update("sys", "1.1.1").keys() == {"hand-upgrade"} and not team.changed
    team.commit({})
    team.release("1.1.2", RELEASES["1.1.1"].replace("level: l1", "level: l7"))
    assert not team.update("sys", "1.1.2")
    assert "level: l7" in team.read("sys/renamed.yaml")


def test_an_image_is_raised_in_a_workload_that_was_split_off(team):
    team.commit({FILE: settings(1), "sys/workload.yaml": deployment("1.1.0")})
    assert "downgrade" in team.update("sys", "1.0.1")
