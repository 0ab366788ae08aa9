"""Invariants of the package merge, checked on random trees with random edits."""

import pytest
from hypothesis import HealthCheck, given, settings
from hypothesis import strategies as st

from pkgupdate.merge.policy import OnConflict, Policy
from pkgupdate.package.package_merge import PackageMerge
from tests.package.support import Files, after, collisions, merge, texts
from tests.support.random_packages import (
    Package,
    packages,
)
from tests.support.seeds import rounds

relaxed = settings(
    max_examples=rounds(60, default=15), deadline=None, suppress_health_check=[HealthCheck.too_slow]
)


def merge_is_deterministic(package: Package, on_conflict: OnConflict, merge_comments: bool) -> None:
    original, upstream, local = package
    policy = Policy(on_conflict=on_conflict)
    result = merge(original, upstream, local, policy, merge_comments=merge_comments)
    after(local, result)
    again = merge(original, upstream, local, policy, merge_comments=merge_comments)
    assert again.changes == result.changes
    assert [d.key for d in again.decisions] == [d.key for d in result.decisions]


def no_local_edit_is_lost_silently(package: Package) -> None:
    original, upstream, local = package
    result = merge(original, upstream, local)
    kept = b"\n".join(file.content for file in after(local, result).values())
    edits = sum("mine" in file for file in local.values() if isinstance(file, str))
    lost = edits - kept.count(b"mine")
    assert lost <= len(collisions(result))


@st.composite
def moved_and_edited_files(draw: st.DrawFn) -> tuple[Files, Files, Files, Files]:
    """Files without resources: as they were, moved, edited, and both."""
    names = draw(st.lists(st.sampled_from(["a.yaml", "b.yaml", "c.txt"]), min_size=1, unique=True))
    moved = draw(st.sets(st.sampled_from(names)))
    edited = draw(st.sets(st.sampled_from(names)))

    def version(*, is_moved: bool, is_edited: bool) -> Files:
        return {
            f"new/{name}" if is_moved and name in moved else name: "".join(
                f"{name[0]}{i}: {'mine' if i == 3 and is_edited and name in edited else i}\n"
                for i in range(6)
            )
            for name in names
        }

    return (
        version(is_moved=False, is_edited=False),
        version(is_moved=True, is_edited=False),
        version(is_moved=False, is_edited=True),
        version(is_moved=True, is_edited=True),
    )


@pytest.mark.integration
@relaxed
@given(moved_and_edited_files())
def test_merge_invariants_hold_for_moved_files(versions: tuple[Files, Files, Files, Files]) -> None:
    original, moved, edited, expected = versions
    for upstream, local in ((moved, edited), (edited, moved)):
        result = merge(original, upstream, local)
        merged = texts(local, result)
        assert merged == expected
        assert not collisions(result)
        assert merge(upstream, upstream, dict(merged)).changes == []
        assert merge(local, local, local).decisions == []


def nothing_changes_without_upstream(package: Package) -> None:
    original, _, local = package
    assert merge(original, original, local).changes == []


def an_untouched_package_becomes_upstreams(package: Package) -> None:
    original, upstream, _ = package
    result = merge(original, upstream, original)
    assert after(original, result) == after(upstream, PackageMerge([], []))
    assert collisions(result) == []


def agreed_packages_stay(package: Package) -> None:
    original, upstream, _ = package
    result = merge(original, upstream, upstream)
    assert result.changes == []
    assert collisions(result) == []


def a_first_merge_gives_upstream(package: Package) -> None:
    _, upstream, _ = package
    result = merge({}, upstream, {})
    assert after({}, result) == after(upstream, PackageMerge([], []))


def test_unedited_resource_moves_to_the_upstream_location() -> None:
    """YAML in a JSON file is odd, but it is upstream's."""
    text = "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: web\ndata:\n  a: one\n"
    an_untouched_package_becomes_upstreams(({"a.yaml": text}, {"data.json": text}, {}))


def test_an_unedited_file_gets_upstreams_order_and_merge_comments() -> None:
    def resource(name: str, comment: str = "") -> str:
        return f"apiVersion: v1\nkind: Secret\nmetadata:{comment}\n  name: {name}\ntype: {name}\n"

    web, marked = resource("web"), resource("web", " # kpt-merge: /web")
    api, db = resource("api"), resource("db")
    original = {"a.yaml": f"{marked}---\n{api}", "b.yaml": db}
    an_untouched_package_becomes_upstreams((original, {"a.yaml": f"{api}---\n{web}---\n{db}"}, {}))


@relaxed
@given(packages(), st.sampled_from(OnConflict), st.booleans())
@pytest.mark.slow
def test_merge_invariants_hold_for_random_packages(
    package: Package, on_conflict: OnConflict, merge_comments: bool
) -> None:
    """All at once: to make up a package takes longer than to merge it."""
    merge_is_deterministic(package, on_conflict, merge_comments)
    no_local_edit_is_lost_silently(package)
    nothing_changes_without_upstream(package)
    an_untouched_package_becomes_upstreams(package)
    agreed_packages_stay(package)
    a_first_merge_gives_upstream(package)
