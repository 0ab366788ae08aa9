"""Write values that the user typed to settle collisions, with their formatting and comments.

This runs last, so that no comment or layout rule changes them.
"""

from collections.abc import Iterable, Iterator, Mapping, MutableMapping, Sequence
from contextlib import suppress
from textwrap import indent
from typing import Final

from pkgupdate.document import nodes
from pkgupdate.document.document import Document
from pkgupdate.document.encoding import decode_lenient
from pkgupdate.document.entry_comments import CommentPlace, comment_span
from pkgupdate.document.geometry import SpliceError
from pkgupdate.document.nodes import Collection, is_block
from pkgupdate.document.stream import Stream
from pkgupdate.document.style import DEFAULT
from pkgupdate.document.values import MaybeValue
from pkgupdate.document.write.apply import apply_edits
from pkgupdate.document.write.edits import Edit, FromData, FromEntry, SetComment, SetValue
from pkgupdate.document.write.render import dedented, reads_as_json
from pkgupdate.errors import DocumentError
from pkgupdate.merge.decisions import Choice, Decision, DecisionKey, FreeValue, Subject
from pkgupdate.merge.slots import Slot
from pkgupdate.package.load.locate import slot_at_path
from pkgupdate.package.model.identity import parse_identity
from pkgupdate.package.model.sources import PackageVersion
from pkgupdate.package.tree import FileState
from pkgupdate.package.write_check import check_write
from pkgupdate.util.lines import indent_width

_WIDTH: Final = 2
_TYPED_COMMENTS: Final = (Subject.COMMENT_LINE, Subject.COMMENT_FOOT)


def value_source_text(text: str, decision: Decision, value: MaybeValue) -> str:
    """Return the source text of a decision's value in a file, or an empty string."""
    try:
        slot = _locate_in_file(text, decision)
        if slot is None:
            return ""
        written = _text_after_key(slot) if slot.node.data == value else _fields_text(slot, value)
        return written if Document(written).data == value else ""
    except DocumentError, SpliceError:
        return ""


def value_in_file(text: str, decision: Decision) -> MaybeValue:
    """Return what a file has at a decision's place; the decision's result if that is not found."""
    with suppress(DocumentError):
        if slot := _locate_in_file(text, decision):
            return slot.node.data
    return decision.result


def write_manual_values(
    results: MutableMapping[str, FileState | None],
    local: PackageVersion,
    decisions: Sequence[Decision],
    choices: Mapping[DecisionKey, Choice],
) -> list[Decision]:
    """Write the typed choices into `results`; return the decisions, noting lost comments.

    A typed text has decided the comments beside and below its value, so their decisions go.
    """
    moved = {(d.file, d.resource): d.new_path for d in decisions if d.new_path}
    found = []
    typed_comments: set[DecisionKey] = set()
    for decision in decisions:
        notes = [decision.note]
        for place in decision.places:
            choice = choices.get(place.key)
            if not isinstance(choice, FreeValue) or not choice.text or place.config_format:
                continue
            path = moved.get((place.file, place.resource)) or place.file
            path = moved.get((place.file, ""), path)
            state = results.get(path, local.file_state(path))
            if state is None:
                continue
            check_write(path, state)
            text = new = decode_lenient(state.content)
            with suppress(DocumentError, SpliceError):
                before = _locate_in_file(local.text(place.file) or "", place)
                new = _insert_typed_text(text, place, choice, before)
            if new != text:
                results[path] = FileState.whole(state.kind, new.encode())
            typed_comments.update(place._replace(subject=s).key for s in _TYPED_COMMENTS)
            lost = [c for _, c in Document(choice.text).all_comments if c not in new]
            if lost:
                named = "" if decision.is_secret else f": {', '.join(lost)}"
                notes.append(f"a comment could not be written{named}")
        found.append(decision._replace(note="; ".join(filter(None, notes))))
    return [decision for decision in found if decision.key not in typed_comments]


def _candidate_documents(stream: Stream, decision: Decision) -> Iterator[tuple[int, Document]]:
    """Yield the documents that a decision may concern, with their indexes."""
    for number, part in enumerate(stream.parts):
        if not part.is_empty:
            identity = str(parse_identity(part.document.data) or "")
            if decision.resource in ("", identity):  # decisions about a Kptfile name none
                yield number, part.document


def _locate_in_file(text: str, decision: Decision) -> Slot | None:
    """Locate a decision's value in a file."""
    documents = _candidate_documents(Stream(text, name=decision.file), decision)
    return next(filter(None, (_locate_in_document(each, decision) for _, each in documents)), None)


def _locate_in_document(document: Document, decision: Decision) -> Slot | None:
    """Locate a decision's value in a document, or in data embedded in one of its strings."""
    if decision.text is None:
        return slot_at_path(document, decision.path)
    around = slot_at_path(document, decision.text)
    if around is None or not isinstance(around.node.data, str):
        return None
    return slot_at_path(Document(around.node.data), decision.path[len(decision.text) :])


def _insert_typed_text(
    text: str, decision: Decision, answer: FreeValue, before: Slot | None
) -> str:
    """Insert the typed text where possible, indented like the local value `before`."""
    stream = Stream(text, name=decision.file)
    new: dict[int, str | None] = {}
    for number, document in _candidate_documents(stream, decision):
        slot = _locate_in_document(document, decision)
        if slot is None:
            continue
        is_whole = slot.node.data == answer.value
        edits = (
            _answer_edits(answer, slot, before or slot) if is_whole else _field_edits(answer, slot)
        )
        with suppress(DocumentError, SpliceError):
            new[number] = _apply_slot_edits(document, slot, decision, edits)
    return stream.render(new) if new else text


def _apply_slot_edits(
    document: Document, slot: Slot, decision: Decision, edits: Iterable[Edit]
) -> str:
    """Apply edits to a document, or to the embedded document that holds the slot."""
    text = apply_edits(slot.document, edits)
    around = slot_at_path(document, decision.text) if decision.text is not None else None
    if around is None or around.collection is None:
        return text
    if reads_as_json(slot.document.text) and not reads_as_json(text):  # which has no comments
        return document.text
    return apply_edits(document, [SetValue(around.collection, around.position, FromData(text))])


def _text_after_key(slot: Slot) -> str:
    """Return the text after an entry's key or dash, dedented."""
    geometry, collection, index = slot.document.geometry, slot.collection, slot.position
    assert collection is not None
    start, end = slot.node.start, slot.node.end
    if collection.flow:
        line = geometry.text[geometry.line_start(start) : start]
        column = indent_width(line)
        beside = slot.document.entry_comments(collection, index).line
        text = f"{geometry.text[start:end]} {beside}"
    else:
        column = geometry.column(geometry.entry_start(collection, index))
        end = geometry.entry_end(collection, index)
        if is_block(slot.node):
            start = geometry.entry_start(slot.node, 0)
            column = geometry.column(start)
            if geometry.is_on_own_line(slot.node, 0):
                start = geometry.line_end(geometry.first_line_end(collection, index))
        text = geometry.text[start:end]
    first, *rest = text.rstrip().replace("\r\n", "\n").split("\n")
    first = first.lstrip(" ")
    return "\n".join([first, *dedented(rest, column)]) + "\n"


def _fields_text(slot: Slot, value: MaybeValue) -> str:
    """Return the text of those fields of a block map that `value` has, with their comments."""
    node, geometry = slot.node, slot.document.geometry
    if not (isinstance(node, nodes.Mapping) and is_block(node) and isinstance(value, dict)):
        return ""
    lines: list[str] = []
    for index, entry in enumerate(node.entries):
        if nodes.key_data(entry) in value:
            start = geometry.entry_start(node, index)
            column = geometry.column(start)
            if geometry.is_on_own_line(node, index):
                start = geometry.head_comment_start(node, index)
            first, *rest = geometry.lines(start, geometry.entry_end(node, index))
            lines += [first.lstrip(" "), *dedented(rest, column)]
    return "".join(f"{line}\n" for line in lines)


def _field_edits(answer: FreeValue, slot: Slot) -> Iterator[Edit]:
    """Yield the edits for an answer that covers only some fields of a map."""
    document, into = Document(answer.text), slot.node
    root = document.root
    if not (isinstance(root, nodes.Mapping) and isinstance(into, nodes.Mapping)):
        return
    if not (is_block(root) and is_block(into)):
        return
    places = {nodes.key_data(entry): place for place, entry in enumerate(into.entries)}
    for index, entry in enumerate(root.entries):
        place = places.get(nodes.key_data(entry), -1)
        if place < 0 or into.entries[place].value.data != entry.value.data:
            continue
        written = _text_after_key(Slot(document, root, index, entry.value))
        target = Slot(slot.document, into, place, into.entries[place].value)
        yield from _answer_edits(FreeValue(entry.value.data, written), target, target)
        comments = document.entry_comments(root, index)
        yield SetComment(into, place, "head", comments.head)
        if is_block(entry.value):
            yield SetComment(into, place, "line", (comments.line,) if comments.line else ())


def _answer_edits(answer: FreeValue, slot: Slot, before: Slot) -> Iterator[Edit]:
    """Yield the edits that insert an answer. Comments above a scalar move above its key."""
    collection, index = slot.collection, slot.position
    assert collection is not None
    root = Document(answer.text).root
    assert root is not None
    content = _parse_as_entry(answer, root, before)
    if content is None:
        return
    yield SetValue(collection, index, content)
    new, source = content.document.entry_comments(content.collection, 0), content.document.geometry
    below = source.lines(
        source.entry_content_end(content.collection, 0), source.entry_end(content.collection, 0)
    )
    comments: dict[CommentPlace, tuple[str, ...]] = {"foot": tuple(map(str.strip, below))}
    if new.head:
        comments["head"] = (*slot.document.entry_comments(collection, index).head, *new.head)
    if not is_block(root):
        comments["line"] = (new.line,) if new.line else ()
    geometry = slot.document.geometry
    for place, lines in comments.items():
        if not collection.flow or comment_span(geometry, collection, index, place):
            yield SetComment(collection, index, place, lines)


def _parse_as_entry(answer: FreeValue, root: nodes.Node, before: Slot) -> FromEntry | None:
    """Parse the answer as a single entry, indented like the local value."""
    text = answer.text.rstrip() + "\n"
    is_item = isinstance(before.collection, nodes.Sequence)
    lead = "-" if is_item else "key:"
    if is_block(root) and not is_item:
        entries = [f"{lead}\n{indent(text, ' ' * _block_indent(root, before))}"]
    else:
        start = text.rfind("\n", 0, root.start) + 1
        end = text.find("\n", root.end) + 1
        above, body, below = text[:start], text[start:end].lstrip(" "), text[end:]
        below = "".join(f"{line.strip()}\n" for line in below.split("\n") if line.strip())
        entries = [
            f"{above}{lead} {indent(body, ' ' * width)[width:]}{indent(below, ' ' * depth)}"
            for width in ((_WIDTH,) if is_block(root) else (0, _WIDTH))
            for depth in (_WIDTH, 1)
        ]
    for entry in entries:
        try:
            document = Document(entry)
        except DocumentError:
            continue
        document.style = before.document.style  # so that it keeps its own indents
        found = document.root
        if isinstance(found, Collection) and found.entries[0].value.data == answer.value:
            return FromEntry(document, found, 0)
    return None


def _block_indent(value: Collection, before: Slot) -> int:
    """Return a block value's indentation: the local value's, else the document's."""
    if is_block(before.node) and isinstance(before.node, type(value)) and before.collection:
        geometry = before.document.geometry
        outer = geometry.entry_start(before.collection, before.position)
        return geometry.column(geometry.entry_start(before.node, 0)) - geometry.column(outer)
    style = before.document.style.with_fallback(DEFAULT)
    return (style.map_in_map if isinstance(value, nodes.Mapping) else style.list_in_map) or 0
