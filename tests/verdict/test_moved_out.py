"""A resource that left the package is not called deleted."""

import pytest

from tests.support.forks import config_map


@pytest.mark.parametrize("is_moved", [True, False])
@pytest.mark.parametrize("rest", ["", f"---\n{config_map('b', b='b')}"], ids=["file", "document"])
def test_only_a_deleted_resource_stays_deleted(fork, is_moved, rest):
    fork.release({"a.yaml": config_map(a="old") + rest, "c.yaml": config_map("c", c="c")}, "v1.0.0")
    moved = {"../apps/a.yaml": config_map(a="old")} if is_moved else {}
    fork.get("v1.0.0")
    fork.edit({"a.yaml": rest or None, **moved})
    fork.release({"a.yaml": config_map(a="new") + rest}, "v1.0.1")
    text = fork.ok("update", "p@v1.0.1", "--dry-run", "--format=json")
    assert ("not applied (moved out of the package)" in text) == is_moved
    assert ("stays deleted" in text) != is_moved
