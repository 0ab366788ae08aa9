"""The driver rejects a line merge that puts an edit into a similar resource or list item."""

from itertools import permutations, starmap

import pytest

from pkgupdate.git.driver.line_merge import parse_documents
from pkgupdate.git.driver.misplaced_edits import count_misplaced
from pkgupdate.git.driver.run import main
from pkgupdate.merge.sides import Sides

ORDERS = [*map("".join, permutations("abc")), "xabc", "axbc", "abxc", "abcx"]


@pytest.fixture
def drive(tmp_path, monkeypatch, processes):
    monkeypatch.chdir(tmp_path)

    def merge(base, theirs, ours):
        for name, text in (("O", base), ("A", ours), ("B", theirs)):
            (tmp_path / name).write_text(text)
        return main(["O", "A", "B", "web.yaml"]), (tmp_path / "A").read_text()

    return merge


def similar_pod(name: str, memory: str) -> str:
    head = f"---\napiVersion: v1\nkind: Pod\nmetadata:\n  name: {name}\nspec:\n  containers:\n"
    return head + similar_container("main", memory)


def similar_container(name: str, memory: str) -> str:
    return (
        f"    - name: {name}\n      stdin: true\n      tty: true\n      resources:\n"
        f"        limits:\n          memory: {memory}\n          cpu: 1\n      workingDir: /app\n"
    )


@pytest.mark.parametrize("order", ORDERS[1:])
@pytest.mark.parametrize("edited", "abc")
@pytest.mark.parametrize("level", ["documents", "containers"])
def test_an_edit_stays_with_its_owner_if_the_other_branch_reorders_or_adds_one(
    drive, order, edited, level
):
    def text(names, larger=""):
        sizes = [(name, "2Gi" if name == larger else "1Gi") for name in names]
        if level == "documents":
            return "".join(starmap(similar_pod, sizes))
        head = "apiVersion: v1\nkind: Pod\nmetadata:\n  name: web\nspec:\n  containers:\n"
        return head + "".join(starmap(similar_container, sizes))

    status, merged = drive(text("abc"), text(order), text("abc", edited))
    assert (status, merged) == (0, text(order, edited))


EDITS = {
    "a value": ("memory: 1Gi", "memory: 2Gi"),
    "a new field": ("          cpu: 1\n", "          cpu: 1\n          ephemeral-storage: 1Gi\n"),
    "a new map": ("        limits:\n", "        requests:\n          cpu: 1\n        limits:\n"),
    "a deletion": ("          cpu: 1\n", ""),
}


@pytest.mark.parametrize("order", ["bac", "acb", "cab"])
@pytest.mark.parametrize("edit", EDITS.values(), ids=EDITS)
def test_it_stays_if_the_other_branch_also_removes_a_field_from_each(drive, order, edit):
    def text(names, edited=""):
        pods = {name: similar_pod(name, "1Gi") for name in names}
        return "".join(pod.replace(*edit) if name == edited else pod for name, pod in pods.items())

    def without_field(pods):
        return pods.replace("      stdin: true\n", "")

    status, merged = drive(text("abc"), without_field(text(order)), text("abc", "b"))
    assert (status, merged) == (0, without_field(text(order, "b")))


BASE = "{a: {x: 1, y: 1}, b: {x: 1}}"
CASES = {
    "a value in the wrong map": ("{a: {x: 2, y: 1}, b: {x: 1}}", "{a: {x: 1, y: 1}, b: {x: 2}}", 1),
    "an addition that is lost": ("{a: {x: 1, y: 1, z: 1}, b: {x: 1}}", BASE, 1),
    "an addition that moved with the rest": (
        "{a: {z: 1}, b: {x: 1}, c: {x: 1, y: 1}}",
        "{b: {x: 1}, c: {x: 1, y: 1, z: 1}}",
        0,
    ),
    "an addition in a new sibling, beside a changed value": (
        "{a: {x: 2, y: 1, z: 1}, c: {x: 2, y: 2}, b: {x: 1}}",
        "{a: {x: 2, y: 1}, c: {x: 2, y: 2, z: 1}, b: {x: 1}}",
        1,
    ),
    "a different order": ("{a: {x: [1, 2]}, b: {x: 1}}", "{b: {x: 1}, a: {x: [2, 1]}}", 0),
}


@pytest.mark.parametrize(("by_fields", "by_lines", "count"), CASES.values(), ids=CASES)
def test_only_a_difference_that_no_move_explains_counts(by_fields, by_lines, count):
    structural = Sides(BASE, by_fields, by_fields).map(parse_documents)
    assert count_misplaced(parse_documents(by_lines), structural) == count


def test_a_resource_with_a_collision_does_not_count():
    structural = Sides("{a: 1}", "{a: 2}", "{a: 3}").map(parse_documents)
    assert count_misplaced(parse_documents("{a: 4}"), structural) == 0
