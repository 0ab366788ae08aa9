"""Merges between two branches, where neither side is upstream."""

import pytest

from pkgupdate.git.driver.branch_merge import merge_file
from pkgupdate.merge.sides import Sides

HEAD = "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: a\ndata:\n"


@pytest.mark.integration
@pytest.mark.parametrize(
    ("original", "theirs", "ours"),
    [
        pytest.param("  a: 1 # one\n", "  a: 1 # two\n", "  a: 1 # mine\n", id="comment"),
        pytest.param("  # one\n  a: 1\n", "  # two\n  a: 1\n", "  # l\n  a: 1\n", id="head"),
        pytest.param("  a: 1\n", "  a: 2\n", "  a: 3\n", id="value"),
        pytest.param(
            "  a: 1\n", "  a: 2 # busy\n", "  a: 3\n", id="value, inline comment upstream"
        ),
        pytest.param("  a: 1\n", "  a: 2\n", "  a: 3 # busy\n", id="value, inline comment locally"),
        pytest.param(
            "  a: 1 # x\n", "  a: 2 # y\n", "  a: 3 # x\n", id="value, new inline comment upstream"
        ),
        pytest.param(
            "  a: 1 # x\n", "  a: 2 # x\n", "  a: 3\n", id="value, no inline comment locally"
        ),
        pytest.param("  a: 1\n  b: 1\n", "  a: 2\n  b: 1\n", "  b: 1\n", id="deletion"),
        pytest.param(
            "  l: [{name: p}, {name: q}, {name: r}]\n",
            "  l: [{name: q}, {name: p}, {name: r}]\n",
            "  l: [{name: p}, {name: r}, {name: q}]\n",
            id="order",
        ),
    ],
)
def test_change_on_both_branches_is_a_conflict(original: str, theirs: str, ours: str) -> None:
    merged = merge_file(Sides(HEAD + original, HEAD + theirs, HEAD + ours), "a.yaml")
    assert not merged.is_clean
    assert (merged.upstream, merged.local) == (HEAD + theirs, HEAD + ours)
    assert merged.collisions


def test_one_sided_changes_are_clean() -> None:
    sides = ("  a: 1 # one\n  b: 1\n", "  a: 1 # two\n  b: 1\n", "  a: 1 # one\n  b: 2\n")
    merged = merge_file(Sides(*(HEAD + side for side in sides)), "a.yaml")
    assert merged.is_clean
    assert merged.local == HEAD + "  a: 1 # two\n  b: 2\n"


@pytest.mark.parametrize(
    "fetched_as",
    [
        pytest.param("a", id="the colleague renamed it"),
        pytest.param("b", id="upstream renamed it"),
        pytest.param("c", id="both renamed it"),
    ],
)
def test_merge_comment_keeps_upstreams_name(fetched_as: str) -> None:
    def resource(comment: str, name: str, size: int) -> str:
        metadata = f"metadata: # kpt-merge: /{comment}\n  name: {name}\n"
        return f"apiVersion: v1\nkind: ConfigMap\n{metadata}data:\n  size: s{size}\n  zone: east\n"

    sides = Sides(resource("a", "a", 1), resource(fetched_as, "b", 1), resource("a", "a", 2))
    merged = merge_file(sides, "a.yaml")
    assert merged.upstream == merged.local == resource(fetched_as, "b", 2)
