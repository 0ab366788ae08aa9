"""A protection by list index is reported when an update moves a different item there."""

import pytest

from pkgupdate.field_paths import parse_pattern
from pkgupdate.merge.policy import Target
from pkgupdate.package.changes import FileChange
from pkgupdate.package.tree import FileKind, FileState
from pkgupdate.planning.policy.protected_positions import displaced_protection_notes

HEAD = "apiVersion: a.org/v1\nkind: PrometheusRule\nmetadata: {name: r}\nspec:\n  rules:\n"


def rules(*names: str) -> FileState:
    text = HEAD + "".join(f"  - alert: {name}\n    for: 5m\n" for name in names)
    return FileState.whole(FileKind.FILE, text.encode())


@pytest.mark.parametrize(
    ("path", "after", "lasting"),
    [
        ("spec.rules[1].for", ("New", "A", "B"), "spec.rules[alert=B].for"),
        ("spec.rules[1]", ("A", "C"), "spec.rules[alert=B]"),
        ("spec.rules[1].for", ("B",), "spec.rules[alert=B].for"),
        ("spec.rules[0].for", ("A", "New", "B"), ""),
        ("spec.rules[1].for", ("A",), ""),
        ("spec.rules[alert=B].for", ("New", "A", "B"), ""),
        ("spec.rules[7].for", ("New", "A", "B"), ""),
        ("spec.rules", ("New", "A", "B"), ""),
    ],
)
def test_different_item_at_a_protected_index_is_reported(
    path: str, after: tuple[str, ...], lasting: str
) -> None:
    change = FileChange("a.yaml", rules("A", "B"), rules(*after))
    notes = list(
        displaced_protection_notes([Target("PrometheusRule/r", parse_pattern(path))], [change])
    )
    assert [note.rpartition(" ")[2] for note in notes] == [lasting] * bool(lasting)
    assert not list(
        displaced_protection_notes([Target("PrometheusRule/other", parse_pattern(path))], [change])
    )
