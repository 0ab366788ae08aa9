"""The fleet inventory, `fleet discover` and `fleet status`."""

import pytest

from pkgupdate.cli import output
from tests.fleet.small_fleet import BASE, Fleet, validated_json
from tests.support.program import Run

PLAIN = "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: plain\n"


def test_discover_adds_missing_repositories_to_the_inventory(fleet: Fleet, run: Run) -> None:
    text = fleet.file.read_text().partition("repositories:")[0]
    fleet.file.write_text(
        f"{text}repositories:\n# the first\n- url: {BASE}/team-0\n  packages: [apps/shop]\n"
    )
    addresses = (f"{BASE}/team-0.git", f"{BASE}/team-1.git", f"{BASE}/team-1/")
    outcome = run("discover", *addresses)
    assert outcome.out == "4 packages in 2 repositories, written to fleet.yaml\n"
    assert fleet.file.read_text() == (
        f"{text}repositories:\n# the first\n- url: {BASE}/team-0\n"
        f"  packages: [apps/shop, apps/shop-1]\n- url: {BASE}/team-1.git\n"
        "  packages:\n  - apps/shop\n  - apps/shop-1\n"
    )
    fleet.file.unlink()
    assert run("discover", f"{BASE}/team-2.git").code == 0
    assert "1 commit" in run("status").out


def test_status_counts_forks_by_upstream_and_version(fleet: Fleet, run: Run) -> None:
    fleet.commit("team-0", "main", "own/Kptfile", PLAIN)
    fleet.commit("team-0", "main", "apps/shop/inner/Kptfile", PLAIN)
    fleet.commit("team-1", "main", "broken/Kptfile", "[")
    fleet.file.write_text(f"{fleet.file.read_text()}- url: {BASE}/team-0/\n")
    outcome = run("status")
    assert outcome.code == 3
    head, shop, other, plain, blank, end = outcome.out.splitlines()
    assert head.split() == ["UPSTREAM", "VERSION", "FORKS", "BEHIND", "WHO"]
    assert shop.split()[:5] == [f"{BASE}/catalog.git/shop", "v1.0.0", "3", "1", "commit"]
    assert other.split()[:3] == [f"{BASE}/catalog.git/shop-1", "v1.0.0", "3"]
    assert plain.split() == ["no", "upstream", "-", "1", "-", "team-0:own"] and not blank
    assert end == "6 forks, 6 behind, 1 error."
    assert "error[kptfile-broken]" in outcome.err and "in: team-1:broken" in outcome.err
    data = validated_json(run("status", "--format", "json").out)
    assert [version["commitsBehind"] for version in data["versions"]] == [1, 1]


@pytest.mark.slow
def test_nested_forks_are_counted_and_updated_with_the_parent_or_separately(
    fleet: Fleet, run: Run
) -> None:
    for inner, source in (("own", "shop-1"), ("alike", "shop")):
        kptfile = fleet.git("team-0", "show", f"main:apps/{source}/Kptfile")
        fleet.add_package("team-0", f"apps/shop/{inner}", kptfile)
    following = kptfile.replace("ref: shop/v1.0.0", "ref: main")
    fleet.add_package("team-0", "apps/shop/moving", following)
    fleet.file.unlink()
    assert run("discover", f"{BASE}/team-0.git").out.startswith("5 packages")
    assert "\n5 forks, 5 behind.\n" in run("status").out
    outcome = run("update")
    assert "5 packages: 3 handed in, 2 waiting.\n" in outcome.out
    assert outcome.err == "note: subpackages wait if their parent's update also changes them\n"
    assert "apps/shop/own-v1.1.0" in fleet.branches("team-0")
    changed = fleet.git("team-0", "diff", "--name-only", "main", "pkgupdate/apps/shop-v1.1.0")
    assert "apps/shop/moving/Kptfile" in changed
    assert "apps/shop/alike/Kptfile" in changed and "apps/shop/own/" not in changed
    fleet.git("team-0", "update-ref", "refs/heads/main", "pkgupdate/apps/shop-v1.1.0")
    assert "2 in review, 3 up to date.\n" in run("update").out


def test_unreachable_upstream_is_reported_once(
    fleet: Fleet, run: Run, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(output, "_MAX_LISTED", 4)
    (fleet.folder / "catalog.git").rename(fleet.folder / "away")
    assert run("status", "--quiet").out == "6 forks, 0 behind, 6 errors.\n"
    outcome = run("status")
    assert outcome.code == 3 and "\n6 forks, 0 behind, 6 errors.\n" in outcome.out
    assert outcome.err.count("error[") == 1 and " and 2 more\n" in outcome.err


def test_repository_without_its_default_branch_needs_an_explicit_branch(
    fleet: Fleet, run: Run
) -> None:
    fleet.git("team-0", "symbolic-ref", "HEAD", "refs/heads/gone")
    outcome = run("discover", f"{BASE}/team-0.git")
    assert outcome.code == 3
    assert f"the default branch of {BASE}/team-0.git does not exist\n" in outcome.err
    assert "set `branch:` in the inventory; among its branches: main" in outcome.err


GROUPS = """\
groups:
- select: {repo: "git@git.example.com:catalog.git", directory: /shop-*}
  target: "@~1.0"
- select: {labels: {tier: web}}
"""


def test_groups_set_the_target_version_of_their_packages(fleet: Fleet, run: Run) -> None:
    kptfile = fleet.git("team-0", "show", "main:apps/shop/Kptfile")
    labelled = kptfile.replace("  name: shop\n", "  name: shop\n  labels: {tier: web}\n", 1)
    fleet.commit("team-0", "main", "apps/shop/Kptfile", labelled)
    fleet.add_to_inventory(GROUPS)
    outcome = run("plan", "--format", "json")
    found = {
        (package["repository"], package["directory"]): package["state"]
        for package in validated_json(outcome.out)["packages"]
    }
    assert found == {(f"{BASE}/team-{n}.git", "apps/shop-1"): "up to date" for n in range(3)} | {
        (f"{BASE}/team-0.git", "apps/shop"): "to hand in"
    }


def test_discovered_packages_join_the_fleet(fleet: Fleet, run: Run) -> None:
    """Also what an operator has to find: forks that follow nothing, and those that are broken."""
    kptfile = fleet.git("team-0", "show", "main:apps/shop/Kptfile")
    fleet.commit("team-0", "main", "apps/[old]/Kptfile", kptfile)
    for path, content in (("lost", PLAIN), ("broken", "["), ("odd\x1b", kptfile)):
        fleet.commit("team-0", "main", f"{path}/Kptfile", content)
    fleet.file.unlink()
    outcome = run("discover", f"{BASE}/team-0.git")
    assert outcome.code == 3 and outcome.out.startswith("6 packages")
    assert "error[kptfile-broken]" in outcome.err and "in: team-0:broken" in outcome.err
    outcome = run("status")
    assert " team-0:lost\n\n3 forks, 3 behind, 2 errors.\n" in outcome.out
    assert "in: team-0:broken" in outcome.err and "in: team-0:odd\\x1b" in outcome.err


def test_inventory_entry_that_matches_nothing_is_reported(fleet: Fleet, run: Run) -> None:
    text = fleet.file.read_text().partition("repositories:")[0]
    fleet.file.write_text(
        f"{text}repositories:\n- url: {BASE}/team-0\n  packages: [./apps/shop/, apps/old]\n"
        f"groups:\n- name: wrong\n  select: {{repo: {BASE}/team-0}}\n- name: right\n"
    )
    outcome = run("plan")
    assert "1 package: 1 to hand in." in outcome.out
    assert outcome.err == (
        f"note: {BASE}/team-0 has no package 'apps/old'\nnote: group 'wrong' selects no package\n"
    )


@pytest.mark.parametrize(
    ("text", "code", "line"),
    [
        ("groups: [{target: '~1'}, {targt: x}]\n", "unknown-setting", 7),
        ("groups:\n- waves: [{size: some}]\n", "policy-shape", 8),
        ("groups:\n- policy: nowhere.yaml\n", "policy-shape", 8),
        ("groups:\n- handIn: {refsFor: true, command: gh}\n", "policy-shape", 8),
    ],
)
def test_a_broken_inventory_names_the_line(
    fleet: Fleet, run: Run, text: str, code: str, line: int
) -> None:
    fleet.add_to_inventory(text)
    outcome = run("status")
    assert outcome.code == 3
    assert f"error[{code}]" in outcome.err and f"fleet.yaml:{line}" in outcome.err
