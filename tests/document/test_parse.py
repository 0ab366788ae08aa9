"""Reading: limits, errors, duplicate keys, and the parser without libyaml."""

from pathlib import Path

import pytest

from pkgupdate.document.document import Document
from pkgupdate.document.nodes import walk_nodes
from pkgupdate.document.parse import MAX_DEPTH
from pkgupdate.errors import DocumentError
from pkgupdate.util.limits import LIMITS

TESTDATA = Path(__file__).parents[2] / "testdata"


@pytest.mark.parametrize(
    ("text", "code", "line"),
    [
        ("a: 1\nb: [\n", "yaml-syntax", 3),
        ("a: 1\n b: 2\n", "yaml-syntax", 2),
        ("a: *x\n", "yaml-alias", 1),
        ("a: &x [*x]\n", "yaml-alias", 1),
        ("a: 1\n---\nb: 2\n", "yaml-syntax", 3),
        ("[" * 10_000, "too-large", 1),
        ("{a: " * 10_000, "too-large", 1),
        ("a: \ud800\n", "yaml-syntax", 0),
        ("a: \x00\n", "yaml-syntax", 0),
    ],
)
def test_parse_errors_have_a_code_and_a_line(text: str, code: str, line: int) -> None:
    with pytest.raises(DocumentError) as caught:
        Document(text, name="f.yaml", first_line=1)
    assert caught.value.code == code
    if line:
        assert caught.value.where.line == line
        assert caught.value.where.file == "f.yaml"


def test_document_at_the_nesting_limit_can_be_compared_and_traversed() -> None:
    text = "[" * MAX_DEPTH + "]" * MAX_DEPTH
    one, other = Document(text), Document(text)
    assert one.data == other.data
    assert one.root is not None
    assert sum(1 for _ in walk_nodes(one.root)) == MAX_DEPTH


def test_block_nesting_beyond_the_limit_is_rejected() -> None:
    text = "\n".join("  " * i + "a:" for i in range(MAX_DEPTH + 1)) + " 1\n"
    with pytest.raises(DocumentError) as caught:
        Document(text)
    assert caught.value.code == "too-large"


def test_alias_bomb_is_rejected() -> None:
    lines = ["a0: &a0 [x, x, x, x, x, x, x, x, x, x]"]
    for i in range(1, 12):
        lines.append(f"a{i}: &a{i} [" + ", ".join([f"*a{i - 1}"] * 10) + "]")
    with pytest.raises(DocumentError) as caught:
        Document("\n".join(lines))
    assert caught.value.code == "too-large"


def test_oversized_document_is_rejected() -> None:
    with pytest.raises(DocumentError) as caught:
        Document("#" * (LIMITS.max_yaml_size + 1))
    assert caught.value.code == "too-large"


def test_duplicate_keys_have_their_lines() -> None:
    document = Document("a: 1\nb:\n  c: 1\n  c: 2\na: 3\n", first_line=5)
    assert document.duplicate_keys == [("c", 8), ("a", 9)]
