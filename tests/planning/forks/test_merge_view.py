"""What the merge of a fork's version and lock gives."""

import random

import pytest

from pkgupdate.merge.policy import Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.package.tree import MemoryTree
from pkgupdate.planning.forks.merge_view import (
    edited_readme,
    with_fork_version,
    with_one_sided_locks,
)
from pkgupdate.planning.resource_merge import MergeSettings, resource_merge
from pkgupdate.planning.trees import changed_tree
from tests.package.support import link, tree


def chart(version, app="1.0.0", wanted="1.x", locked="1.0.0"):
    dependency = "dependencies:\n- name: db\n  version: {}\n".format
    files = {
        "Chart.yaml": f"name: web\nversion: {version}\nappVersion: {app}\n{dependency(wanted)}",
        "Chart.lock": f"{dependency(locked)}digest: sha256:{version}{wanted}\n",
        "README.md": f"Version: {version}, AppVersion: {app}\n",
    }
    return MemoryTree({name: text.encode() for name, text in files.items()})


def merged(*sides, updates_root=True, **policy):
    settings = MergeSettings(Policy(**policy), updates_root=updates_root)
    merge = resource_merge(Sides(*sides), settings)
    collisions = {d.file for d in merge.decisions if d.kind == "collision"}
    return changed_tree(sides[2], merge.changes), collisions


@pytest.mark.integration
@pytest.mark.parametrize("seed", range(10))
def test_a_forks_version_never_collides(seed):
    rng = random.Random(seed)
    old, new = f"1.{rng.randrange(9)}.0", f"{rng.randrange(1, 3)}.9.{rng.randrange(9)}"
    own, result = rng.choice([(f"{old}-acme.1", f"{new}-acme.1"), ("0.3.0",) * 2, ("7.0.0",) * 2])
    sides = chart(old), chart(new, "1.0.1"), chart(own)
    files, collisions = merged(*sides, prefer_newer=rng.random() < 0.5)
    assert not collisions
    for name in ("Chart.yaml", "README.md"):
        assert files.read(name) == chart(result, "1.0.1").read(name)


def test_the_version_of_a_subpackage_collides():
    sides = chart("1.0.0"), chart("1.0.1"), chart("7.0.0")
    assert "Chart.yaml" in merged(*sides, updates_root=False)[1]


@pytest.mark.parametrize(
    ("upstream", "local", "winner"),
    [
        pytest.param({"wanted": "2.x"}, {"locked": "1.1.0"}, 1, id="upstream's dependencies"),
        pytest.param({"locked": "1.1.0"}, {"wanted": "2.x"}, 2, id="the fork's dependencies"),
        pytest.param({"locked": "1.1.0"}, {"locked": "1.2.0"}, 2, id="both only refresh it"),
        pytest.param({"locked": "1.1.0"}, {}, 1, id="the fork only has a new digest"),
        pytest.param({"wanted": "1.x"}, {"wanted": "2.x"}, 2, id="upstream only has a new digest"),
    ],
)
def test_a_lock_comes_whole_from_one_side(upstream, local, winner):
    sides = chart("1.0.0"), chart("1.0.1", **upstream), chart("7.0.0", **local)
    files, collisions = merged(*sides)
    assert not collisions
    assert files.read("Chart.lock") == sides[winner].read("Chart.lock")


@pytest.mark.parametrize(
    ("own", "collides"),
    [
        pytest.param(chart("2.13.0", "1.9.2"), True, id="both numbers are lower"),
        pytest.param(chart("2.13.0", "1.11.0"), False, id="only the version is lower"),
        pytest.param(chart("7.0.0", "1.9.2"), False, id="only appVersion is lower"),
    ],
)
def test_a_copy_that_may_be_older_than_its_base_gets_a_review(own, collides):
    _, collisions = merged(chart("4.0.1", "1.11.0"), chart("4.0.2", "1.11.0"), own)
    assert ("Chart.yaml" in collisions) is collides


def versioned(version, readme=None):
    files = {"Chart.yaml": f"name: web\nversion: {version}\n"}
    return tree(files | ({"README.md": readme} if readme else {}))


def test_a_raised_patch_number_is_left_to_the_merge():
    sides = Sides(versioned("1.0.0"), versioned("1.1.0"), versioned("1.0.7"))
    assert with_fork_version(sides) == sides


@pytest.mark.parametrize(
    "readme",
    [
        pytest.param("Version: 1.0.0\n", id="it has upstream's version"),
        pytest.param(None, id="it is deleted"),
        pytest.param(link("docs/version-7.0.0"), id="it is a symlink"),
    ],
)
def test_upstreams_readme_stays_unless_the_forks_repeats_its_own_version(readme):
    old, new = (versioned(version, f"Version: {version}\n") for version in ("1.0.0", "1.0.1"))
    view = with_fork_version(Sides(old, new, versioned("7.0.0", readme)))
    assert view.upstream.read("README.md") == b"Version: 1.0.1\n"


def test_a_binary_readme_is_not_edited():
    content = b"\xff\x00\xfeVersion: 1.0.0"
    assert edited_readme(content, "1.0.0", "2.0.0") == content


def test_a_lock_that_the_fork_deleted_is_left_to_the_merge():
    sides = Sides(chart("1.0.0"), chart("1.0.1"), versioned("1.0.0"))
    assert with_one_sided_locks(sides) == sides


def test_upstreams_lock_arrives_if_the_fork_never_touched_its_own():
    local = chart("1.0.0")
    edited = tree({"Chart.yaml": "name: web\n", "Chart.lock": local.read("Chart.lock")})
    upstream = chart("1.0.1", locked="1.1.0")
    view = with_one_sided_locks(Sides(local, upstream, edited))
    assert view.upstream.read("Chart.lock") == upstream.read("Chart.lock")


@pytest.mark.parametrize("mode", ["kpt_compat", "merges_branches"])
def test_a_plain_merge_does_not_know_forks(mode):
    sides = chart("1.0.0"), chart("1.0.1"), chart("7.0.0")
    assert "Chart.yaml" in merged(*sides, **{mode: True})[1]


def test_a_chart_that_upstream_removed_is_left_to_the_merge():
    sides = Sides(versioned("1.0.0"), tree({"README.md": "Moved.\n"}), versioned("7.0.0"))
    assert with_fork_version(sides) == sides
