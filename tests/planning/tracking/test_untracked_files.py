"""Only a reference that an update adds can need an untracked file."""

import pytest

from pkgupdate.merge.sides import Sides
from pkgupdate.package.tree import MemoryTree
from pkgupdate.planning.tracking.untracked_files import untracked_files

CRD = b"""\
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: pools.example.com
spec:
  names:
    kind: Pool
"""
POOL = b"apiVersion: example.com/v1\nkind: Pool\nmetadata:\n  name: one\nspec:\n  size: 3\n"
ACCOUNT = b"apiVersion: v1\nkind: ServiceAccount\nmetadata:\n  name: one\n"


def warnings(old: bytes, new: bytes) -> list[str]:
    tracked = Sides(*(MemoryTree({"pool.yaml": text}) for text in (old, new, old)))
    folders = [MemoryTree({"pool.yaml": text, "crds.yaml": CRD}) for text in (old, new)]
    untracked = untracked_files(tracked, *folders, ["pool.yaml"], "pkgupdate adopt {}".format)
    return [warning.message for warning in untracked.warnings]


@pytest.mark.parametrize(
    "edited", [POOL + b"  safe: true\n", POOL.replace(b"3", b"4")], ids=["appended", "changed"]
)
def test_an_edited_resource_needs_no_new_crd(edited: bytes) -> None:
    assert not warnings(POOL, edited)


def test_a_resource_of_a_new_kind_needs_its_crd() -> None:
    (message,) = warnings(ACCOUNT, ACCOUNT + b"---\n" + POOL)
    assert message == "needs the CRD for Pool; upstream's crds.yaml is not tracked"
