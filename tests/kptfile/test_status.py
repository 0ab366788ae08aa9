"""The render status that tools write to a Kptfile's `status` is not a change."""

import pytest

from pkgupdate import Policy, merge_package
from pkgupdate.git.driver.branch_merge import merge_file
from pkgupdate.merge.decisions import Kind
from pkgupdate.merge.sides import Sides
from pkgupdate.package.comparison import diff_trees
from pkgupdate.package.tree import MemoryTree
from pkgupdate.planning.resource_merge import MergeSettings
from pkgupdate.planning.whole_files import fast_forward, local_changes

KPTFILE = "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: shop\ninfo:\n  site: {}\n"
RENDERED = """\
status:
  conditions:
    - type: Rendered
      status: "{}"
      reason: RenderSuccess
  renderStatus:
    mutationSteps:
      - image: ghcr.io/kptdev/krm-functions-catalog/set-labels:{}
        exitCode: 0
"""
PLAIN, TRUE, FALSE = "", RENDERED.format("True", "v1"), RENDERED.format("False", "v2")


def tree(text: str, path: str = "Kptfile") -> MemoryTree:
    return MemoryTree({path: text.encode()})


@pytest.mark.parametrize("path", ["Kptfile", "sub/Kptfile"])
@pytest.mark.parametrize(
    ("original", "upstream", "local"),
    [
        (PLAIN, PLAIN, TRUE),
        (PLAIN, FALSE, TRUE),
        (TRUE, FALSE, PLAIN),
        (TRUE, PLAIN, FALSE),
    ],
)
def test_local_status_is_kept_silently(original: str, upstream: str, local: str, path: str) -> None:
    old, new = KPTFILE.format("old"), KPTFILE.format("new")
    texts = (old + original, new + upstream, old + local)
    merged = merge_package(*({"Kptfile": b"kind: Kptfile", path: t.encode()} for t in texts))
    assert [(d.kind, d.path) for d in merged.decisions] == [(Kind.APPLIED, ("info", "site"))]
    [change] = merged.changes
    assert change.after is not None and change.after.content.decode() == new + local


READY = 'status:\n  conditions:\n    - type: Ready\n      status: "False"\n'


@pytest.mark.parametrize("local", [PLAIN, TRUE])
def test_upstream_condition_is_applied(local: str) -> None:
    old = KPTFILE.format("x")
    merged = merge_package(
        *({"Kptfile": (old + status).encode()} for status in (PLAIN, READY, local))
    )
    [change] = merged.changes
    assert change.after is not None and b"type: Ready" in change.after.content


@pytest.mark.parametrize("path", ["Kptfile", "sub/Kptfile"])
def test_status_does_not_block_fast_forward(path: str) -> None:
    original = tree(KPTFILE.format("x"), path)
    assert local_changes(Sides(original, original, tree(KPTFILE.format("x") + TRUE, path))) == []
    assert local_changes(Sides(original, original, tree(KPTFILE.format("y") + TRUE, path))) == [
        path
    ]


def test_a_package_that_was_rendered_is_deleted_with_upstream() -> None:
    root = {"Kptfile": b"kind: Kptfile"}
    before, local = (
        root | {"sub/Kptfile": (KPTFILE.format("x") + status).encode()} for status in (PLAIN, TRUE)
    )
    merged = merge_package(before, root, local)
    assert [(c.path, c.after) for c in merged.changes] == [("sub/Kptfile", None)]


def test_status_is_not_a_difference() -> None:
    assert diff_trees(tree(KPTFILE.format("x")), tree(KPTFILE.format("x") + TRUE)) == []


@pytest.mark.parametrize(
    ("original", "theirs", "ours", "result"),
    [
        (PLAIN, TRUE, PLAIN, TRUE),
        (TRUE, PLAIN, TRUE, PLAIN),
        (PLAIN, PLAIN, TRUE, TRUE),
        (PLAIN, TRUE, FALSE, FALSE),
        (TRUE, PLAIN, FALSE, FALSE),
    ],
)
def test_status_never_conflicts_between_branches(
    original: str, theirs: str, ours: str, result: str
) -> None:
    base = KPTFILE.format("x")
    merged = merge_file(Sides(base + original, base + theirs, base + ours), "Kptfile")
    assert merged.is_clean and merged.local == base + result


@pytest.mark.parametrize("path", ["Kptfile", "sub/Kptfile"])
@pytest.mark.parametrize(
    ("status", "rest"), [(TRUE, PLAIN), (TRUE.replace("status:\n  conditions:\n", READY), READY)]
)
def test_fast_forward_clears_the_render_status(status: str, rest: str, path: str) -> None:
    old, new = KPTFILE.format("old"), KPTFILE.format("new")
    sides = Sides(tree(old, path), tree(new, path), tree(old + status, path))
    [change] = fast_forward(sides, MergeSettings(Policy())).changes
    assert change.after is not None and change.after.content.decode() == new + rest
