"""Aligning the versions of a text line by line."""

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from pkgupdate.review.line_table import line_table
from tests.support.seeds import rounds

CASES = {
    "equal lines share a row": (("a", "b"), ("a", "b"), [("a", "a"), ("b", "b")]),
    "a new value appears beside the old one": (("x: 1",), ("x: 2",), [("x: 1", "x: 2")]),
    "a new field has a row of its own": (
        ("x: 1", "z: 1"),
        ("x: 1", "y: 1", "z: 2"),
        [("x: 1", "x: 1"), (None, "y: 1"), ("z: 1", "z: 2")],
    ),
    "a removed field": (("x: 1", "y: 1"), ("y: 1",), [("x: 1", None), ("y: 1", "y: 1")]),
}


@pytest.mark.parametrize("name", CASES)
def test_versions_are_aligned_row_by_row(name: str) -> None:
    one, other, expected = CASES[name]
    sides = {"one": one, "other": other}
    rows = line_table(sides)
    assert [tuple(sides[s][r[s]] if s in r else None for s in sides) for r in rows] == expected


TEXTS = st.lists(st.sampled_from(["a: 1", "a: 2", "b: 1", "  c", "  d", "- e: 1"]), max_size=9)


@settings(max_examples=rounds(50, default=12))
@given(st.fixed_dictionaries(dict.fromkeys(("original", "upstream", "local", "result"), TEXTS)))
def test_every_line_appears_once_and_in_order(
    sides: dict[str, list[str]],
) -> None:
    rows = line_table(sides)
    for name, lines in sides.items():
        assert [row[name] for row in rows if name in row] == list(range(len(lines)))
    assert all(rows)
