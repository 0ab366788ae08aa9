"""The users of a package in a submodule are also in the repository that has it checked out."""

import json

import pytest

from tests.support.example import git
from tests.support.forks import config_map


@pytest.mark.parametrize("is_submodule", [True, False], ids=["submodule", "nested clone"])
def test_only_a_superproject_is_searched(fork, is_submodule):
    fork.release({"a.yaml": config_map(a="b"), "ha/b.yaml": config_map("ha", a="b")}, "v1.0.0")
    fork.release({"ha/b.yaml": None}, "v1.0.1")
    fork.get("v1.0.0", {"../own.yaml": "files: [p/ha/b.yaml]\n"})
    outer = fork.local.parent
    git(outer, "init", "-q")
    (outer / ".gitmodules").touch()
    (outer / "skaffold.yaml").write_text("files: [local/p/ha/b.yaml]\n")
    git(outer, "add", "skaffold.yaml", *(["local"] if is_submodule else []))
    report = json.loads(fork.ok("update", "p@v1.0.1", "--dry-run", "--format=json"))
    expected = ["../own.yaml", "../../skaffold.yaml"] if is_submodule else ["../own.yaml"]
    assert [warning["file"] for warning in report["warnings"]] == expected
