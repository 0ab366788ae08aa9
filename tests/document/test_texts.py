"""A changed string keeps its scalar style. PyYAML decides what each source means."""

import pytest
import yaml

from pkgupdate.document.document import Document
from pkgupdate.document.write.edits import FromData, FromEntry, SetValue

from .helpers import at, edited

CHANGES = [
    ("k: |\n  one\n \n  two\n   \nb: 1\n", "k: |\n  one\n \n  new\n   \nb: 1\n"),
    ("k:  |-   # c\n     one\n     two\n", "k:  |-   # c\n     one\n     two\n\n      three\n"),
    ("k: >-\n  one\n  more\n\n  two\n", "k: >-\n  one\n  more\n\n  two\n    deeper\n  three\n"),
    ("k: >+\n  one\n  more\n\n  two\n \n", "k: >+\n  one\n  more\n\n  new\n \n"),
    ("k: 'it''s\n\n  two'\n", "k: 'it''s\n\n  two\n\n  there''s'\n"),
    ("k: one\n\n  two\n", "k: one\n\n  new\n\n  two\n"),
    ('k: "\\u0041\\ntwo"\n', 'k: "\\u0041\\nnew\\ntwo"\n'),
    ('k: "\\u0041\\n\\\n  two"\n', 'k: "\\u0041\\n\\\n  \\ new\\n\\\n  two"\n'),
    ("k: |\n  one\n  two\n", "k: |2\n    one\n  two\n"),
    ("k: 'one'\n", "k: |-\n  one:\u00a0\n  \u200b\U0001f600\n"),
    ("k: |\n  one\n  two\n", 'k: "one\\n\\u0007\\n"\n'),
]


@pytest.mark.parametrize(("old", "new"), CHANGES)
def test_changed_string_keeps_its_scalar_style(old: str, new: str) -> None:
    document = Document(old)
    edit = SetValue(*at(document, "k"), FromData(yaml.safe_load(new)["k"]))
    assert edited(document, edit) == new


def test_lines_copied_from_another_document_keep_their_style() -> None:
    old = "k: >\n  one\n  more\n\n  two\n"
    other = Document("k: >\n    one\n    more\n\n    two\n    or\n    three\n")
    document = Document(old)
    collection, index = at(other, "k")
    content = FromData("ONE\ntwo or three\n", FromEntry(other, collection, index))
    assert edited(document, SetValue(*at(document, "k"), content)) == (
        "k: >\n  ONE\n\n  two\n  or\n  three\n"
    )
