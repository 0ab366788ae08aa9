"""Whatever upstream does to a List, the protection of an item holds or the update is not clean."""

from pathlib import Path

import pytest
import yaml

from pkgupdate.schema.lists import expand_list
from tests.support.command_fixtures import fork, isolated_home, run
from tests.support.forks import POLICY

__all__ = ["fork", "isolated_home", "run"]


def item(name, value):
    metadata = {"name": name}
    return {"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": {"k": value}}


def as_list(value, names="ab"):
    items = [item(name, value) for name in names]
    return yaml.dump({"apiVersion": "v1", "kind": "ConfigMapList", "items": items})


def as_documents(value):
    return yaml.dump_all([item("a", value), item("b", value)])


def update(fork, old, new, *options, target="{resource: ConfigMap/a, path: data.k}"):
    fork.release(old, "v1.0.0")
    fork.release(new, "v1.0.1")
    fork.get("v1.0.0", {"pkgupdate.yaml": f"{POLICY}protect:\n- {target}\n"})
    output = " ".join(fork.ok("update", "p@v1.0.1", *options).split())
    documents = (d for f in Path("p").glob("list*") for d in yaml.safe_load_all(f.read_text()))
    items = (item for document in documents for item in expand_list(document))
    return output, sorted((item["metadata"]["name"], item["data"]["k"]) for item in items)


@pytest.mark.parametrize(
    ("old", "new", "strategy"),
    [
        (as_list, as_list, "resource-merge"),
        (as_list, as_list, "force-delete-replace"),
        (as_list, as_documents, "resource-merge"),
        (as_documents, as_list, "resource-merge"),
    ],
)
def test_the_protection_holds(fork, old, new, strategy):
    files = {"list.yaml": old("old")}, {"list.yaml": new("new")}
    output, values = update(fork, *files, "--strategy", strategy)
    assert values == [("a", "old"), ("b", "new")]
    assert "Verdict: clean" in output


def test_an_item_that_moves_to_another_list_is_reported(fork):
    old = {"list1.yaml": as_list("old"), "list2.yaml": as_list("old", "c")}
    new = {"list1.yaml": None, "list2.yaml": as_list("new", "abc")}
    output, values = update(fork, old, new)
    assert [name for name, _ in values] == ["a", "b", "c"]
    assert "did not hold for ConfigMap/a" in output
    assert "Verdict: review (not-checked" in output


def test_a_protection_that_keeps_a_new_item_out_has_an_effect(fork):
    files = {"list.yaml": as_list("old", "b")}, {"list.yaml": as_list("new")}
    output, values = update(fork, *files, target="{resource: ConfigMap/a}")
    assert values == [("b", "new")]
    assert "Verdict: clean" in output


def test_a_path_into_items_protects_only_that_item(fork):
    files = {"list.yaml": as_list("old")}, {"list.yaml": as_list("new", "a")}
    output, values = update(fork, *files, target="{resource: list.yaml, path: 'items[name=a]'}")
    assert values == [("a", "old")]
    assert "Verdict: clean" in output


def test_unprotect_finds_a_protection_that_names_the_list(fork):
    fork.release({"list.yaml": as_list("old")}, "v1")
    target = "{resource: ConfigMapList, path: 'items[kind=ConfigMap,name=a].data.k'}"
    fork.get("v1", {"pkgupdate.yaml": f"{POLICY}protect:\n- {target}\n"})
    fork.ok("unprotect", "-p", "p", "ConfigMap", "a", "data.k")
    assert fork.ok("protect", "-p", "p", "--list") == ""


@pytest.mark.parametrize(
    "new",
    [
        {"list1.yaml": as_list("old", "bz")},
        {"list1.yaml": as_list("old", "b"), "list2.yaml": as_list("new", "ac")},
    ],
    ids=["renamed", "moved"],
)
def test_a_kept_item_beside_its_possible_successor_is_reported(fork, new):
    old = {"list1.yaml": as_list("old"), "list2.yaml": as_list("old", "c")}
    output, _ = update(fork, old, new)
    assert "it is now deployed twice" in output
    assert "Verdict: review (not-checked" in output


def test_a_kept_item_without_a_successor_is_clean(fork):
    output, _ = update(fork, {"list.yaml": as_list("old")}, {"list.yaml": as_list("old", "b")})
    assert "Verdict: clean" in output


def test_an_item_that_moves_between_lists_in_utf16_is_reported(fork):
    old = {
        "a.yaml": as_list("old").encode("utf-16"),
        "b.yaml": as_list("old", "c").encode("utf-16"),
    }
    output, _ = update(
        fork, old, {"a.yaml": None, "b.yaml": as_list("new", "abc").encode("utf-16")}
    )
    assert "did not hold for ConfigMap/a" in output
