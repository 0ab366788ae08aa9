"""The whole program splits lines in one way."""

import ast
from pathlib import Path

import pytest

from pkgupdate.util.lines import (
    is_surely_comment,
    lines_of,
    match_line_endings,
    may_be_comment,
    plain_lines,
)

PROGRAM = Path(__file__).parents[2] / "pkgupdate"


def test_a_line_ends_at_a_line_feed_alone() -> None:
    text = "a\fb\u2028c\x85\r\n\nd\re"
    assert lines_of(text) == ["a\fb\u2028c\x85\r\n", "\n", "d\re"]
    assert plain_lines(text) == ["a\fb\u2028c\x85", "", "d\re"]
    assert lines_of("") == plain_lines("") == []


def test_mixed_line_endings_are_kept_if_the_reference_text_is_mixed() -> None:
    mixed = "a\r\nb\n"
    assert match_line_endings(mixed, mixed) == mixed
    assert match_line_endings("x\n", mixed) == "a\nb\n"
    assert match_line_endings(mixed, "a\nb\n") == "a\r\nb\r\n"


@pytest.mark.slow
def test_no_module_splits_lines_differently() -> None:
    for file in PROGRAM.rglob("*.py"):
        names = {
            n.attr for n in ast.walk(ast.parse(file.read_text())) if isinstance(n, ast.Attribute)
        }
        assert "splitlines" not in names, file.relative_to(PROGRAM)


@pytest.mark.parametrize("line", ["# why", "  ## why", "#", "#\r"])
def test_hash_before_a_space_is_surely_a_comment(line):
    assert is_surely_comment(line)
    assert may_be_comment(line)


@pytest.mark.parametrize("line", ["#!/bin/sh", "#include x", "  ;;", "//server/share"])
def test_other_markers_may_have_an_effect(line):
    assert may_be_comment(line)
    assert not is_surely_comment(line)
