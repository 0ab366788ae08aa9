"""The driver rejects a line merge that puts an edit into a similar resource or list item."""

from itertools import permutations, starmap

import pytest

from tests.git.test_driver_line_merge import drive, work_tree  # noqa: F401

pytestmark = pytest.mark.usefixtures("processes")
ORDERS = [*map("".join, permutations("abc")), "xabc", "axbc", "abxc", "abcx"]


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
    order, edited, level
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
def test_it_stays_if_the_other_branch_also_removes_a_field_from_each(order, edit):
    def text(names, edited=""):
        pods = {name: similar_pod(name, "1Gi") for name in names}
        return "".join(pod.replace(*edit) if name == edited else pod for name, pod in pods.items())

    def without_field(pods):
        return pods.replace("      stdin: true\n", "")

    status, merged = drive(text("abc"), without_field(text(order)), text("abc", "b"))
    assert (status, merged) == (0, without_field(text(order, "b")))
