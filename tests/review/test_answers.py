"""Custom values that a user may enter instead of choosing a side."""

import pytest

from pkgupdate.document.document import Document
from pkgupdate.field_paths import Path
from pkgupdate.merge.decisions import Decision, FreeValue, Kind, Rule
from pkgupdate.review.answers import read_value


@pytest.mark.parametrize(
    ("path", "side", "written", "is_taken"),
    [
        (("metadata", "annotations", "port"), '"80"', "82", False),
        (("metadata", "annotations", "port"), '"80"', '"82"', True),
        (("data", "debug"), '"no"', "true", False),
        (("spec", "ports", 0, "targetPort"), "http", "82", True),
        (("spec", "replicas"), "1", "3", True),
        (("spec", "limits", "cpu"), "1", "500m", True),
    ],
)
def test_string_answer_stays_a_string(path: Path, side: str, written: str, is_taken: bool) -> None:
    here = Document(side).data
    value = read_value(
        written, Decision(Kind.COLLISION, Rule.EDIT_EDIT, path=path, upstream=here, local=here)
    )
    assert isinstance(value, FreeValue) if is_taken else "put it in quotes" in str(value)


def test_line_comment_is_removed_only_if_it_was_shown() -> None:
    here = Document("80").data
    decision = Decision(Kind.COLLISION, Rule.EDIT_EDIT, path=("a",), upstream=here, local=here)
    assert read_value("77 # mine", decision) == FreeValue(Document("77").data, "77 # mine")
    assert read_value("77", decision) == FreeValue(Document("77").data)
    assert read_value("77", decision, known="80 # mine") == FreeValue(Document("77").data, "77")
