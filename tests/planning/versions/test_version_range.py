"""The `range` setting selects the version when no ref is given."""

import json

import pytest

import pkgupdate
from tests.support.forks import POLICY, config_map


@pytest.fixture
def released(fork):
    for tag in ("v1.0.0", "v1.0.1", "v1.1.0", "v2.0.0"):
        fork.release({"cm.yaml": config_map(version=tag)}, tag)
    return fork


@pytest.mark.parametrize(
    ("versions", "start", "end"),
    [
        ("latest", "v1.0.0", "v2.0.0"),
        ("minor", "v1.0.0", "v1.1.0"),
        ("patch", "v1.0.0", "v1.0.1"),
        ("'<1.1'", "v1.0.0", "v1.0.1"),
        ("^1", "v2.0.0", "v2.0.0"),
        ("kptfile", "v1.0.0", "v1.0.0"),
    ],
)
def test_update_and_outdated_stay_in_the_range(released, versions, start, end):
    released.get(start, {"../pkgupdate.yaml": f"{POLICY}range: {versions}\n"})
    outdated = released.run("outdated")
    at_end = "up to date" if versions == "latest" else "p is held back: "
    assert (f"→ {end}" if start != end else at_end) in outdated.out
    assert "@latest" not in outdated.err
    assert pkgupdate.plan("p").packages[0].to_ref == end
    released.ok("update", "p")
    assert f"version: {end}" in released.read("cm.yaml")
    assert at_end in released.ok("outdated")


def test_a_package_that_is_held_back_is_named_in_every_format_but_is_not_behind(released):
    released.get("v1.0.1", {"../pkgupdate.yaml": f"{POLICY}range: patch\n"})
    why = "v2.0.0 is outside the range patch"
    assert released.ok("outdated", "--exit-code") == f"p is held back: {why}\n"
    assert released.ok("outdated", "--format=markdown") == f"- p is held back: {why}\n"
    listed = json.loads(released.ok("outdated", "--format=json"))
    assert (listed["packages"], listed["heldBack"]) == ([], [{"directory": "p", "reason": why}])


def test_given_ref_edited_ref_and_branch_override_the_range(released):
    released.get("v1.0.0", {"pkgupdate.yaml": f"{POLICY}range: latest\n"})
    assert pkgupdate.plan("p", "v1.0.1").packages[0].to_ref == "v1.0.1"
    assert pkgupdate.plan("p", range="minor").packages[0].to_ref == "v1.1.0"
    released.edit({"Kptfile": released.read("Kptfile").replace("v1.0.0", "v1.0.1", 1)})
    assert pkgupdate.plan("p").packages[0].to_ref == "v1.0.1"
    released.ok("update", "p@main", "--commit")
    assert pkgupdate.plan("p").packages[0].to_ref == "main"


def test_walk_ends_within_the_range(released):
    released.get("v1.0.0", {"pkgupdate.yaml": f"{POLICY}range: minor\n"})
    released.ok("update", "p", "--walk")
    assert "ref: v1.1.0" in released.read("Kptfile")


def test_fleet_uses_the_range_of_a_repository(released):
    released.get("v1.0.0", {"../pkgupdate.yaml": f"{POLICY}range: patch\n"})
    released.ok("fleet", "discover", f"file://{released.local}")
    out = released.ok("fleet", "plan", "-v")
    assert "data.version v1.0.0 → v1.0.1" in out
    assert "local:p: v2.0.0 is outside the range patch" in out


@pytest.mark.parametrize("text", ["minr", "v1.0.0", "'^1,'"])
def test_invalid_range_is_refused(released, text):
    released.get("v1.0.0", {"pkgupdate.yaml": f"{POLICY}range: {text}\n"})
    assert "error[bad-setting]: range cannot be" in released.run("update", "p").err


@pytest.mark.parametrize("versions", ["minor", "patch"])
def test_minor_takes_the_patches_of_version_0_0(fork, versions):
    for tag in ("v0.0.3", "v0.0.4", "v0.1.0"):
        fork.release({"cm.yaml": config_map(version=tag)}, tag)
    fork.get("v0.0.3", {"../pkgupdate.yaml": f"{POLICY}range: {versions}\n"})
    assert pkgupdate.plan("p").packages[0].to_ref == "v0.0.4"
