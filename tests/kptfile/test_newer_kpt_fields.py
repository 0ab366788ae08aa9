"""The fields of `upstream` that only kpt's newest source has."""

import pytest

from pkgupdate.kptfile.validation import kptfile_problems
from tests.support.command_fixtures import isolated_home, run  # noqa: F401
from tests.support.forks import Fork, config_map

FIELDS = "  ref:\n    name: catalog.app.v1\n  preserveNulls: true\n"


def test_porchs_revision_goes_when_the_lock_moves(tmp_path, run, monkeypatch, processes):  # noqa: F811
    fork = Fork(tmp_path, run)
    monkeypatch.chdir(fork.local)
    fork.release({"cm.yaml": config_map(a=1)}, "v1")
    fork.get("v1")
    fork.edit({"Kptfile": fork.read("Kptfile").replace("upstream:\n", f"upstream:\n{FIELDS}")})
    fork.ok("update", "p@main", "--commit")  # the same commit
    assert FIELDS in fork.read("Kptfile") and "ref: main" in fork.read("Kptfile")
    fork.ok("check", "p")
    fork.release({"cm.yaml": config_map(a=2)}, "v2")
    fork.ok("update", "p@v2")
    assert "upstream:\n  preserveNulls: true\n" in fork.read("Kptfile")
    assert "catalog.app.v1" not in fork.read("Kptfile") and "a: 2" in fork.read("cm.yaml")
    fork.ok("check", "p")


@pytest.mark.parametrize(("ref", "may_be_new"), [({"name": "a"}, True), ("v1", False)])
def test_a_git_ref_outside_git_is_still_misplaced(ref, may_be_new):
    kptfile = {"apiVersion": "kpt.dev/v1", "upstream": {"ref": ref}}
    (problem,) = kptfile_problems(kptfile, lambda _: True)
    assert problem.may_be_new is may_be_new
