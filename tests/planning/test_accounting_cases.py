"""Each case in which the files differ from what the merge decided."""

from pathlib import Path

import pytest

from pkgupdate.document.values import MISSING
from pkgupdate.merge.policy import Policy, Target
from pkgupdate.planning.accounting import account_for_changes
from pkgupdate.planning.merging import MergeLog
from pkgupdate.planning.plan import PackagePlan, Plan
from pkgupdate.planning.record import PackageRecord
from pkgupdate.planning.trees import changes_between
from tests.package.support import merge, resource, tree


def files(image):
    text = resource("other")
    if image:
        text += "---\n" + resource("web", f"data:\n  image: {image}\n")
    return {"web.yaml": text}


def accounted(original, upstream, local, written, **policy):
    """Return the decisions, if a later step replaces the merge's result by `written`."""
    merged = merge(*map(files, (original, upstream, local)), Policy(**policy))
    on_disk = tree(files(local))
    package = PackagePlan(PackageRecord(*[""] * 9), merged.decisions)
    plan = Plan(Path(), [package], changes_between(on_disk, tree(files(written))))
    account_for_changes(plan, on_disk, MergeLog(merged=merged.changes), {"web.yaml"})
    return package.decisions


@pytest.mark.parametrize(
    ("versions", "expected"),
    [
        ("a b a b", [("applied", "upstream-only", "b", False)]),
        ("a b a x", [("applied", "upstream-only", "x", True)]),
        ("a b a a", []),
        ("a b c c", [("collision", "edit-edit", "c", True)]),
        ("a b c x", [("collision", "edit-edit", "x", True)]),
        ("a a a x", [("applied", "rendered", "x", False)]),
    ],
)
def test_a_decision_has_the_value_of_the_file(versions, expected):
    decisions = accounted(*versions.split(), in_detail=True)
    assert [(d.kind, d.rule, d.result, "pipeline" in d.note) for d in decisions] == expected


def test_a_collision_keeps_its_original():
    (collision,) = accounted("a", "b", "c", "x")
    assert (collision.original, collision.upstream, collision.local) == ("a", "b", "c")


def test_a_resource_that_a_step_deletes_does_not_count_as_replaced():
    (deletion,) = accounted("a", "b", "a", None)
    assert deletion.upstream is deletion.result is MISSING


def test_a_replaced_resource_that_a_step_restores_is_not_reported():
    assert accounted("a", "b", "a", "a") == []


def test_a_withheld_change_stays_in_the_report():
    decisions = accounted("a", "b", "a", "a", protected=[Target("ConfigMap/web", "data.image")])
    assert [(d.kind, d.result) for d in decisions] == [("withheld", "a")]


def test_a_collision_about_a_whole_resource_keeps_its_values():
    (collision,) = accounted("a", None, "c", None)
    assert (collision.kind, collision.result) == ("collision", MISSING)


def test_a_collision_about_a_whole_resource_is_not_read_as_a_field():
    (collision,) = accounted("a", "b", None, None, on_conflict="upstream")
    assert (collision.kind, collision.result) == ("collision", MISSING)
