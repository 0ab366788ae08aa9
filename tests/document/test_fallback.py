"""The fallback writers that run when splicing fails, tested one by one."""

import pytest

from pkgupdate.document.document import Document
from pkgupdate.document.values import from_plain
from pkgupdate.document.write.changeset import group_edits
from pkgupdate.document.write.edits import (
    DeleteEntry,
    Edit,
    FromData,
    FromEntry,
    InsertEntry,
    Reorder,
    SetValue,
)
from pkgupdate.document.write.fallback import dump_with_ruamel, write_with_fallback
from pkgupdate.document.write.intent import Intent, expected_data_after_edits
from pkgupdate.document.write.verify import Expectation, same_value

from .helpers import at, inside

TEXT = """\
# top
a: 1 # one
list:
  - name: x # first
    on: "yes"
  - name: y
map:
  k: v
"""


def edits_of(document: Document) -> list[Edit]:
    return [
        SetValue(*at(document, "a"), FromData(from_plain("no"))),
        Reorder(inside(document, "list"), (1, 0)),
        InsertEntry(inside(document, "map"), 0, "new", FromData(from_plain({"a": ["1", 2]}))),
        DeleteEntry(*at(document, "map", "k")),
    ]


@pytest.mark.parametrize("text", [TEXT, TEXT.replace("\n", "\r\n"), TEXT.rstrip("\n")])
def test_ruamel_fallback_round_trips(text: str) -> None:
    document = Document(text)
    edits = edits_of(document)
    written = dump_with_ruamel(Intent(document, group_edits(edits)))
    assert written is not None
    assert same_value(Document(written).data, expected_data_after_edits(document, edits))
    assert ("\r\n" in written) == ("\r\n" in text)
    assert "# top" in written


def test_ruamel_fallback_declines_unloadable_input() -> None:
    document = Document("a: !!int x\nb: 1\n")
    changes = group_edits([DeleteEntry(*at(document, "b"))])
    written = dump_with_ruamel(Intent(document, changes))
    assert written is None or "b" not in written


def test_fallback_writer_keeps_comments_and_value() -> None:
    document = Document(TEXT)
    source = Document("map:\n  n: 1 # c\n")
    edits: list[Edit] = [
        InsertEntry(inside(document, "map"), 0, "n", FromEntry(source, *at(source, "map", "n"))),
        InsertEntry(inside(document, "map"), 0, "m", FromData("x")),
    ]
    intent = Intent(document, group_edits(edits))
    written = write_with_fallback(
        document, edits, intent, Expectation(document, intent.changes, intent)
    )
    assert same_value(Document(written).data, expected_data_after_edits(document, edits))
    assert written.startswith(TEXT[: TEXT.index("map:")])


def test_verification_detects_a_lost_comment_and_a_changed_order() -> None:
    document = Document(TEXT)
    edits: list[Edit] = [DeleteEntry(*at(document, "map", "k"))]
    intent = Intent(document, group_edits(edits))
    expectation = Expectation(document, intent.changes, intent)
    good = TEXT.replace("map:\n  k: v\n", "map: {}\n")
    assert expectation.is_met_by_text(good)
    assert not expectation.is_met_by_text(good.replace(" # one", ""))
    assert not expectation.is_met_by_text(good.replace("- name: y", "- name: z"))
    assert not expectation.is_met_by_text(
        good.replace("# top\na: 1 # one\n", "# top\n") + "a: 1 # one\n"
    )
    assert not expectation.is_met_by_text(good + "]")
