"""Random edits on all test manifests, in their original and in varied formatting.

The result must have the intended value, and every character outside the edit must stay,
including comments. The tests also measure how often a fallback writer is needed.
"""

from functools import cache
from pathlib import Path
from random import Random

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from pkgupdate.document.document import Document
from pkgupdate.document.encoding import decode
from pkgupdate.document.nodes import Collection
from pkgupdate.document.stream import Stream
from pkgupdate.document.values import Typed
from pkgupdate.document.write import fallback
from pkgupdate.document.write.apply import apply_edits
from pkgupdate.document.write.edits import (
    DeleteEntry,
    Edit,
    FromData,
    InsertEntry,
    Reorder,
    SetComment,
    SetKey,
    SetRoot,
    SetValue,
)
from pkgupdate.document.write.intent import expected_data_after_edits
from pkgupdate.document.write.json_style import convert_edits_to_json
from pkgupdate.document.write.verify import same_value
from pkgupdate.errors import DocumentError
from tests.support.seeds import rounds

from .random_edits import KINDS, has_unwritable_keys, mutations, several

TESTDATA = Path(__file__).parents[2] / "testdata"


@cache
def documents() -> tuple[str, ...]:
    """The text of every document in the test data that parses."""
    paths = [*TESTDATA.glob("manifests/*"), *TESTDATA.glob("cases/merges/*/[A-Z]*/*.yaml")]
    texts: dict[str, None] = {}
    for path in sorted(paths):
        content = decode(path.read_bytes())
        for part in Stream(content).parts if content is not None else ():
            try:
                Document(part.text)
            except DocumentError:
                continue
            texts[part.text] = None
    return tuple(texts)


@cache
def donors() -> list[Document]:
    return [Document(text) for text in documents()]


def reformatted(text: str, choice: int) -> Document | None:
    """Return a reformatted copy of a text, or None if that is not valid YAML."""
    variants = mutations(text)
    try:
        return Document(variants[choice % len(variants)])
    except DocumentError:
        return None


def touched_range(document: Document, edit: Edit) -> tuple[int, int]:
    """The range of the text outside of which a single edit may change nothing."""
    assert isinstance(edit, SetValue | SetKey | DeleteEntry | InsertEntry | Reorder | SetComment)
    geometry, collection = document.geometry, edit.collection
    while True:
        place = document.collection_parents.get(id(collection))
        if place is None:
            return 0, len(geometry.text)
        outer, index = place
        if not outer.flow:
            break
        collection = outer
    start = geometry.line_start(geometry.entry_start(outer, index))
    if geometry.is_on_own_line(outer, index):
        start = geometry.head_comment_start(outer, index)
    return (
        geometry.blank_lines_start(start, 0),
        geometry.blank_lines_end(geometry.entry_end(outer, index)),
    )


def entry_range(document: Document, edit: Edit) -> tuple[int, int]:
    """Tighter than `touched_range` for edits of one entry of a block collection of several."""
    if isinstance(edit, SetValue | SetKey | DeleteEntry | SetComment):
        collection: Collection = edit.collection
        geometry = document.geometry
        own = not collection.flow and len(collection.entries) > 1
        if own and geometry.is_on_own_line(collection, 0):
            start = geometry.head_comment_start(collection, edit.index)
            end = geometry.entry_end(collection, edit.index)
            return geometry.blank_lines_start(start, 0), geometry.blank_lines_end(end)
    return touched_range(document, edit)


@settings(max_examples=rounds(400, default=100), deadline=None)
@given(st.data())
@pytest.mark.slow
def test_single_edit_changes_only_its_own_range(data: st.DataObject) -> None:
    text = data.draw(st.sampled_from(documents()))
    document = reformatted(text, data.draw(st.integers(0, 5)))
    kind = data.draw(st.sampled_from(sorted(KINDS)))
    rng = Random(data.draw(st.integers(0, 2**32)))
    if document is None:
        return
    edits = [*convert_edits_to_json(document, KINDS[kind](rng, document, donors()))]
    if not edits or has_unwritable_keys(expected_data_after_edits(document, edits)):
        return
    result = apply_edits(document, edits).removeprefix("\ufeff")
    new = Document(result)
    assert same_value(new.data, expected_data_after_edits(document, edits))
    if new.tree.aliases or document.tree.aliases or not document.text.endswith("\n"):
        return  # an alias that arrives may give its anchor to a value elsewhere
    start, end = entry_range(document, edits[0])
    for edit in edits[1:]:
        first, last = touched_range(document, edit)
        start, end = min(start, first), max(end, last)
    before, after = document.text[:start], document.text[end:]
    assert result.startswith(before)
    assert result.endswith(after)


@settings(max_examples=rounds(200, default=50), deadline=None)
@given(st.data())
@pytest.mark.slow
def test_several_edits_at_once_give_the_intended_value(data: st.DataObject) -> None:
    text = data.draw(st.sampled_from(documents()))
    document = reformatted(text, data.draw(st.integers(0, 5)))
    rng = Random(data.draw(st.integers(0, 2**32)))
    if document is None:
        return
    edits = [*convert_edits_to_json(document, several(rng, document, donors(), 5))]
    if not edits or has_unwritable_keys(expected_data_after_edits(document, edits)):
        return
    try:
        result = apply_edits(document, edits)
    except DocumentError as e:
        assert e.code == "edit-failed"  # rare, measured below; nothing was written
        return
    assert same_value(Document(result).data, expected_data_after_edits(document, edits))
    assert result.startswith("\ufeff") == document.bom


@pytest.mark.slow
def test_few_edits_need_a_fallback_writer(monkeypatch: pytest.MonkeyPatch) -> None:
    """Of thousands of single edits fewer than 0.3% need a fallback, and none fails."""
    needed = 0
    original = fallback.write_with_fallback

    def counted(*arguments: object) -> str:
        nonlocal needed
        needed += 1
        return original(*arguments)  # type: ignore[arg-type]

    monkeypatch.setattr(fallback, "write_with_fallback", counted)
    rng = Random(20240131)
    total = 0
    for number, text in enumerate(documents()):
        for choice in range(number % 2, 6, 2):
            document = reformatted(text, choice)
            for kind in sorted(KINDS) if document else ():
                assert document is not None
                edits = KINDS[kind](rng, document, donors())
                if edits and not has_unwritable_keys(expected_data_after_edits(document, edits)):
                    apply_edits(document, edits)
                    total += 1
    assert total > 3000
    assert needed / total < 0.003, f"{needed} of {total}"


@pytest.mark.integration
def test_typed_values_survive_a_round_trip_through_text() -> None:
    """What is rendered from data reads back as the same data."""
    document = Document("a: 1\n")
    for donor in donors():
        if has_unwritable_keys(donor.data) or _has_tags(donor.data):
            continue
        edits = [SetRoot(FromData(donor.data))]
        assert same_value(Document(apply_edits(document, edits)).data, donor.data)


def _has_tags(value: object) -> bool:
    if isinstance(value, Typed):
        return value.tag.startswith(("tag:", "!"))
    if isinstance(value, dict):
        return any(_has_tags(v) or _has_tags(k) for k, v in value.items())
    return isinstance(value, list) and any(map(_has_tags, value))
