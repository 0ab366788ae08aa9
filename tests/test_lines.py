"""The whole program splits lines in one way."""

import ast
from pathlib import Path

import pytest

from pkgupdate.lines import bare_lines, lines_of, with_line_ends_of

PROGRAM = Path(__file__).parents[1] / "pkgupdate"


def test_a_line_ends_at_a_line_feed_alone() -> None:
    text = "a\fb\u2028c\x85\r\n\nd\re"
    assert lines_of(text) == ["a\fb\u2028c\x85\r\n", "\n", "d\re"]
    assert bare_lines(text) == ["a\fb\u2028c\x85", "", "d\re"]
    assert lines_of("") == bare_lines("") == []


def test_mixed_line_endings_are_kept_if_the_reference_text_is_mixed() -> None:
    mixed = "a\r\nb\n"
    assert with_line_ends_of(mixed, mixed) == mixed
    assert with_line_ends_of("x\n", mixed) == "a\nb\n"
    assert with_line_ends_of(mixed, "a\nb\n") == "a\r\nb\r\n"


@pytest.mark.slow
def test_no_module_splits_lines_differently() -> None:
    for file in PROGRAM.rglob("*.py"):
        names = {
            n.attr for n in ast.walk(ast.parse(file.read_text())) if isinstance(n, ast.Attribute)
        }
        assert "splitlines" not in names, file.relative_to(PROGRAM)
