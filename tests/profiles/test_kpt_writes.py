"""The manual shows the table of what kpt writes, and none of its marks is an edit."""

from pathlib import Path

import pytest

from pkgupdate.package.comparison import diff_trees
from pkgupdate.package.tree import MemoryTree
from pkgupdate.profiles import kpt_writes

PAGE = Path(__file__).parents[2] / "docs/kpt-compat.md"


@pytest.mark.parametrize("row", kpt_writes.ALL, ids=lambda row: row.text)
def test_the_manual_has_each_row(row):
    assert f"| `{row.text}` | {row.place} | {', '.join(row.versions)} |" in PAGE.read_text()


def bucket(blueprint):
    annotations = f"  annotations:\n    {kpt_writes.BLUEPRINT_ANNOTATION}: {blueprint}\n"
    head = "apiVersion: storage.cnrm.cloud.google.com/v1beta1\nkind: StorageBucket\n"
    text = f"{head}metadata:\n  name: logs\n{annotations if blueprint else ''}"
    return MemoryTree({"bucket.yaml": text.encode()})


@pytest.mark.parametrize(
    ("original", "local", "is_edit"),
    [
        ("", "krm-pkg", False),
        ("acme/v1", "acme/v1,krm-pkg-fn-live", False),
        ("acme/v1", "acme/v1,kpt-pkg,krm-fn", False),
        ("acme/v1,kpt-fn", "acme/v1,kpt-pkg-fn,krm-pkg", False),
        ("acme/v1", "acme/v2,krm-pkg", True),
        ("acme/v1", "acme/v1,krm-team", True),
    ],
)
def test_either_versions_mark_is_no_edit(original, local, is_edit):
    assert bool(diff_trees(bucket(original), bucket(local))) is is_edit
