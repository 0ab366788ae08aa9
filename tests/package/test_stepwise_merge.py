"""Many small merges equal one large merge, which is the basis of `update --walk`."""

from collections.abc import Sequence
from itertools import pairwise

import pytest
from hypothesis import HealthCheck, example, given, settings
from hypothesis import strategies as st

from pkgupdate.history.stepwise import differing_locations
from pkgupdate.merge.decisions import Kind
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.package.package_merge import PackageMerge, merge_trees
from pkgupdate.package.tree import MemoryTree, Tree
from pkgupdate.planning.trees import changed_tree
from tests.support.seeds import rounds

Resources = dict[str, dict[str, str]]
"""The data of ConfigMaps, by their names."""

KEYS = "abcdef"
NAMES = ("one", "two", "three")


def package(resources: Resources) -> Tree:
    return MemoryTree(
        {
            f"{name}.yaml": (
                f"apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: {name}\ndata:\n"
                + "".join(f"  {key}: {data[key]}\n" for key in sorted(data))
            ).encode()
            for name, data in resources.items()
            if data
        }
    )


def files(tree: Tree) -> dict[str, bytes]:
    return {path: tree.read(path) for path in tree.entries}


def merged(original: Tree, upstream: Tree, here: Tree) -> tuple[Tree, bool]:
    """The package after an update, and whether both sides changed the same."""
    merge: PackageMerge = merge_trees(Sides(original, upstream, here), policy=Policy())
    has_collided = any(decision.kind is Kind.COLLISION for decision in merge.decisions)
    return changed_tree(here, merge.changes), has_collided


Change = tuple[str, str, bool]
changes = st.lists(
    st.tuples(st.sampled_from(NAMES), st.sampled_from(KEYS), st.booleans()), min_size=1, max_size=4
)


def changed(resources: Resources, wanted: Sequence[Change], value: str) -> Resources:
    """Give each key a value that it never had, or delete it permanently."""
    new = {name: dict(data) for name, data in resources.items()}
    for name, key, stays in wanted:
        if key in new[name]:
            new[name][key] = value
            if not stays and len(new[name]) > 1:
                del new[name][key]
    return new


@pytest.mark.integration
@settings(
    max_examples=rounds(30, default=10), deadline=None, suppress_health_check=[HealthCheck.too_slow]
)
@given(history=st.lists(changes, min_size=2, max_size=6), ours=changes)
def test_stepwise_merge_equals_a_single_merge(
    history: list[list[Change]], ours: list[Change]
) -> None:
    first: Resources = {name: dict.fromkeys(KEYS, "v0") for name in NAMES}
    versions = [first]
    for number, wanted in enumerate(history, 1):
        versions.append(changed(versions[-1], wanted, f"v{number}"))
    trees = [package(version) for version in versions]
    local = package(changed(first, ours, "ours"))

    jump, _ = merged(trees[0], trees[-1], local)
    walked = local
    for before, after in pairwise(trees):
        walked, has_collided = merged(before, after, walked)
        if has_collided:
            return
    assert files(walked) == files(jump)


values = st.sampled_from(("a", "b", '"a"', "'b'", "b # why"))
anything = st.dictionaries(
    st.sampled_from(NAMES), st.dictionaries(st.sampled_from("xy"), values, max_size=2), max_size=3
).map(package)


@pytest.mark.integration
@settings(
    max_examples=rounds(60, default=15), deadline=None, suppress_health_check=[HealthCheck.too_slow]
)
@example(
    versions=[package({"one": {**x, "y": "b"}}) for x in ({"x": "a"}, {}, {"x": '"a"'})],
    local=package({"one": {"x": "a", "y": "ours"}}),
)
@given(versions=st.lists(anything, min_size=2, max_size=4), local=anything)
def test_files_that_differ_between_stepwise_and_single_merge_are_listed(
    versions: list[Tree], local: Tree
) -> None:
    """Where values, comments, quotes and whole files go and come back."""
    jump, _ = merged(versions[0], versions[-1], local)
    walked = local
    for before, after in pairwise(versions):
        walked, _ = merged(before, after, walked)
    named = {place.rpartition(" in ")[2] for place in differing_locations(jump, walked)}
    paths = files(jump).keys() | files(walked).keys()
    assert named == {path for path in paths if files(jump).get(path) != files(walked).get(path)}
