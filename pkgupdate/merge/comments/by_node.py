"""Comments: merged like values, place by place (head, line, foot), apart from the values.

So are those at the head and the end of a document that no entry owns: a licence, say.

An entry that is added brings its comments, one that is deleted takes them along; neither is a
decision of its own. Blocks that both sides edited merge by their lines. Where both edited one line,
local's stays, except a setter marker (``kpt-set:``), which upstream's functions rely on. What both
say beside a value that collided comes from the side that won. The merge comment is local's alone.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterator
from collections.abc import Sequence as Lines
from functools import partial
from itertools import takewhile
from typing import TYPE_CHECKING, Final

from pkgupdate.document.entry_comments import (
    NO_COMMENTS,
    CommentPlace,
    Comments,
    comment_span,
    opening_span,
)
from pkgupdate.document.merge_comment import MERGE_MARK
from pkgupdate.document.nodes import (
    Mapping,
    Sequence,
    is_block,
)
from pkgupdate.document.values import MISSING, MaybeValue, Missing
from pkgupdate.document.write.document_comments import (
    document_comment,
    has_room,
    is_parted,
    owns_first_comment,
)
from pkgupdate.document.write.edits import (
    DocumentCommentPlace,
    Edit,
    FromEntry,
    InsertEntry,
    SetComment,
    SetDocumentComment,
    SetValue,
)
from pkgupdate.lines import bare_lines
from pkgupdate.merge.comments.attachment import EntryId
from pkgupdate.merge.decisions import Decision, FreeValue, Kind, Rule, Subject
from pkgupdate.merge.judge import Verdict, remark
from pkgupdate.merge.policy import OnConflict
from pkgupdate.merge.record import Record
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.slots import InsertionPoint, Slot, SlotSides
from pkgupdate.merge.text.diff3 import TextMerge, merge_lines
from pkgupdate.merge.three_way import Winner, decide
from pkgupdate.paths import Path, Segment
from pkgupdate.references.image_ref import image_name
from pkgupdate.schema import Schema
from pkgupdate.schema.stated import stated_schema

if TYPE_CHECKING:
    from pkgupdate.document.document import Document


_SHOWN: Final = 60
"""Characters of a comment that a note shows."""
_MOST_SHOWN: Final = 3
_PLACES: tuple[tuple[CommentPlace, Subject], ...] = (
    ("head", Subject.COMMENT_HEAD),
    ("line", Subject.COMMENT_LINE),
    ("foot", Subject.COMMENT_FOOT),
    ("opening", Subject.COMMENT_LINE),
    ("closing", Subject.COMMENT_FOOT),
)
_DOCUMENT_COMMENTS: tuple[tuple[DocumentCommentPlace, Subject], ...] = (
    ("header", Subject.COMMENT_HEAD),
    ("end", Subject.COMMENT_FOOT),
    ("opening", Subject.COMMENT_LINE),
    ("closing", Subject.COMMENT_FOOT),
)


def merge_comments(record: Record, near: set[EntryId], sides: SlotSides, path: Path) -> None:
    """Merge the comments of an entry that upstream and local both have.

    near: what `near_changes` found; no other entry is looked at.
    """
    _, upstream, local = sides
    if isinstance(upstream, Missing) or isinstance(local, Missing) or local.collection is None:
        return
    if not any(
        isinstance(slot, Slot) and (id(slot.collection), slot.position) in near for slot in sides
    ):
        return
    comments = sides.map(comments_of)
    if not comments.original == comments.upstream == comments.local:
        _merge_own(record, sides, comments, path)


def _merge_own(record: Record, sides: SlotSides, comments: Sides[Comments], path: Path) -> None:
    """Merge the comments that an entry owns, place by place."""
    _, upstream, local = sides
    assert isinstance(upstream, Slot) and isinstance(local, Slot) and local.collection
    collection, position, beside = local.collection, local.position, comments.local.line
    if _is_replaced(record, local, path):
        # They are part of the value.
        comments = comments.map(lambda entry: entry._replace(opening="", closing=()))
    elif not all(map(_has_opening, sides)) and not _is_only_line_new(comments):
        comments = comments.map(_on_first_line)
    for place, subject in _PLACES:
        lines = Sides(*(_lines(entry, place) for entry in comments))
        if _is_arriving(lines) and not _has_room(local, place):
            _note_no_room(record, lines, path, subject)
            continue
        is_opening = place == "line" and comments.local.line != beside
        edit = partial(SetComment, collection, position, "opening" if is_opening else place)
        gap = _gap(sides) if place == "line" else ""
        merge_comment(record, lines, path, subject, partial(_with_gap, edit, gap))


def _gap(sides: SlotSides) -> str:
    """The blanks before upstream's comment beside a value; none if local has others of its own."""

    def gap(slot: Slot | Missing) -> str:
        if isinstance(slot, Missing) or slot.collection is None:
            return ""
        geometry, collection, position = slot.document.geometry, slot.collection, slot.position
        if collection.flow:
            span = comment_span(geometry, collection, position, "line")
        else:
            span = geometry.line_comment(collection, position)
        return geometry.gap_before(span[0]) if span and span[0] < span[1] else ""

    original, upstream, local = sides.map(gap)
    return upstream if local in ("", original) else ""


def _with_gap(edit: Callable[[tuple[str, ...]], Edit], gap: str, lines: tuple[str, ...]) -> Edit:
    return edit(tuple(gap + line for line in lines))


def _is_arriving(lines: Sides[tuple[str, ...]]) -> bool:
    return lines.original == lines.local != lines.upstream


def _note_no_room(
    record: Record, lines: Sides[tuple[str, ...]], path: Path, subject: Subject
) -> None:
    case = record.case(path, lines.map(_value), subject)
    note = "there is no line here on which upstream's comment could stand"
    record.decisions.append(remark(case, Rule.COMMENT, note))


def _is_replaced(record: Record, local: Slot, path: Path) -> bool:
    """Does upstream's text take the place of the local value, by the last decision?"""
    last = _last_of_value(record, path)
    edits = last.edits if last else ()
    was_empty = isinstance(local.node, Mapping | Sequence) and not local.node.entries
    return any(
        (
            isinstance(edit, SetValue)
            and edit.collection is local.collection
            and edit.index == local.position
        )
        or (was_empty and isinstance(edit, InsertEntry) and edit.collection is local.node)
        for edit in edits
    )


def _has_room(slot: Slot, place: CommentPlace) -> bool:
    """Is there a line for a comment? Entries of a flow collection may stand on one line."""
    if slot.collection is None or not (slot.collection.flow or place == "closing"):
        return True
    geometry = slot.document.geometry
    return comment_span(geometry, slot.collection, slot.position, place) is not None


def comments_of(slot: Slot | Missing) -> Comments:
    """The comments of an entry, without those at the top that belong to the document."""
    if isinstance(slot, Missing) or slot.collection is None:
        return NO_COMMENTS
    comments = slot.document.comments(slot.collection, slot.position)
    if slot.position == 0 and slot.collection is slot.document.root:
        return comments._replace(head=()) if owns_first_comment(slot.document) else comments
    return comments


def _has_opening(slot: Slot | Missing) -> bool:
    """Is there room for a comment behind the opening bracket of the value?"""
    if isinstance(slot, Missing) or slot.collection is None:
        return False
    return opening_span(slot.document.geometry, slot.node) is not None


def _is_only_line_new(comments: Sides[Comments]) -> bool:
    """Did upstream change the comment beside a value, and none behind its opening bracket?"""
    original, upstream, _ = comments
    return original.opening == upstream.opening and original.line != upstream.line


def _on_first_line(comments: Comments) -> Comments:
    """The same, with the one behind an opening bracket as beside a value in another style."""
    return comments if comments.line else comments._replace(line=comments.opening, opening="")


def schema_beside(sides: SlotSides) -> Schema | None:
    """What a comment of the entry says about its type, on the first side that has one."""
    for slot in (sides.local, sides.original, sides.upstream):
        comments = comments_of(slot)
        for line in (comments.line, *comments.head):
            if found := stated_schema(line):
                return found
    return None


def merge_document_comments(record: Record, documents: Sides[Document | None]) -> None:
    """Merge the comments at the head and at the end of a document, which no entry owns."""
    _, upstream, local = documents
    if upstream is None or local is None or local.root is None:
        return
    for place, subject in _DOCUMENT_COMMENTS:
        lines = Sides(*(document_comment(d, place) if d is not None else () for d in documents))
        if _is_arriving(lines) and not has_room(local, place):
            _note_no_room(record, lines, (), subject)
            continue
        parted = place in ("header", "end") and _is_parted(place, lines, documents)
        edit: Callable[[Lines[str]], Edit] = partial(SetDocumentComment, place, is_parted=parted)
        merge_comment(record, lines, (), subject, edit)


def _is_parted(
    place: DocumentCommentPlace, lines: Sides[tuple[str, ...]], documents: Sides[Document | None]
) -> bool:
    """Does a blank line part a comment from the entries, once upstream's change of it is there?"""
    original, upstream, local = (d is not None and is_parted(d, place) for d in documents)
    return local if lines.local and local != original else upstream


def left_behind(content: FromEntry, document: Document | None, point: InsertionPoint) -> str:
    """A note on the comments of a new entry that comes to a flow collection on one line."""
    into = point.collection
    if document is None or not into.flow or "\n" in document.text[into.start : into.end]:
        return ""
    outer = document.parents.get(id(into))
    if not into.entries and not (outer and outer[0].flow):
        return ""  # it grows into lines
    value = content.collection.entries[content.index].value
    entry = Slot(content.document, content.collection, content.index, value)
    lost = _listed(Counter(_comments_around(entry, is_deleted=True)))
    return f"there is no line here for its comment: {lost}" if lost else ""


def taken_along(original: Slot | Missing, local: Slot, *, is_deleted: bool) -> str:
    """A note on the comments made here that go with the local entry; empty if there are none."""
    here, before = (
        Counter(_comments_around(slot, is_deleted=is_deleted)) for slot in (local, original)
    )
    return removed_comments_note(here - before)


def kept_out(sides: SlotSides) -> str:
    """A note on new comments of upstream on what was replaced or deleted here; empty if none is."""
    is_deleted = isinstance(sides.local, Missing)
    there, before = (
        Counter(_comments_around(slot, is_deleted=is_deleted))
        for slot in (sides.upstream, sides.original)
    )
    new = there - before
    return f"upstream's comments have no place here: {_listed(new)}" if new else ""


def removed_comments_note(comments: Counter[str]) -> str:
    """A note that names the team's own comments on something that is deleted."""
    count = comments.total()
    if not count:
        return ""
    what = "a local comment goes" if count == 1 else f"{count} local comments go"
    return f"{what} with it: {_listed(comments)}"


def _listed(comments: Counter[str]) -> str:
    shown = [text if len(text) <= _SHOWN else f"{text[:_SHOWN]}…" for text in comments]
    more = ["…"] if len(shown) > _MOST_SHOWN else []
    return ", ".join(shown[:_MOST_SHOWN] + more)


def _comments_around(slot: Slot | Missing, *, is_deleted: bool) -> Iterator[str]:
    """The comments inside the value of an entry; with the entry, also its own."""
    if isinstance(slot, Missing) or slot.collection is None:
        return
    own = comments_of(slot)
    if is_deleted:
        yield from (*own.head, *_lines(own, "line"), *own.foot)
    if isinstance(slot.node, Mapping | Sequence):
        geometry = slot.document.geometry
        start, end = geometry.start(slot.collection, slot.position), slot.node.end
        if is_block(slot.node):
            end = geometry.content_end(slot.collection, slot.position)
        for at, text in slot.document.all_comments:
            is_inside = start <= at < end
            if is_inside and text != own.line and MERGE_MARK not in text:
                yield text


def merge_comment(
    record: Record,
    lines: Sides[tuple[str, ...]],
    path: Path,
    subject: Subject,
    edit: Callable[[tuple[str, ...]], Edit] | None = None,
) -> tuple[str, ...]:
    """Merge one comment; gives its new lines. edit: what writes them into the local document."""
    marks = [(i, line) for i, line in enumerate(lines.local) if MERGE_MARK in line]
    if subject is Subject.COMMENT_LINE and any(MERGE_MARK in line for s in lines for line in s):
        return lines.local
    lines = lines.map(lambda side: tuple(line for line in side if MERGE_MARK not in line))
    outcome = decide(*lines)
    if outcome is None:
        return lines.local
    block, values = None, lines.map(_value)
    is_setter = any("kpt-set:" in line for line in (*lines.upstream, *lines.original))
    whose = (
        _whose_value(record, path, is_setter=is_setter) if subject is Subject.COMMENT_LINE else None
    )
    if whose == "local":
        outcome = outcome._replace(kind=Kind.KEPT, winner="local")
    elif whose == "upstream" and outcome.kind is Kind.COLLISION and lines.upstream:
        outcome = outcome._replace(kind=Kind.APPLIED, winner="upstream")
    if outcome.kind is Kind.COLLISION:
        if not is_setter and record.policy.refinements.merges_comments:
            merged = _by_lines(lines)
            if merged.text != _text(lines.local):
                block = merged
            elif merged.collisions:
                values = _in_collision(merged)
        is_taken = is_setter or block is not None
        outcome = outcome._replace(
            kind=Kind.APPLIED if is_taken else Kind.KEPT,
            winner="upstream" if is_taken else "local",
        )
    if outcome.kind is not Kind.AGREED:
        outcome = outcome._replace(rule=Rule.COMMENT_LINES if block else Rule.COMMENT)
    verdict = record.judge(outcome, record.case(path, values, subject))
    if verdict.rule is not Rule.COMMENT_LINES:  # a policy or a person decided about the whole
        block = None
    if block is not None:
        verdict = verdict._replace(winner=FreeValue(list(bare_lines(block.text))))
    result = _chosen(verdict, lines)
    is_new, shown = result != lines.local, _value(result)
    for index, mark in marks:
        result = (*result[:index], mark, *result[index:])
    edits = (edit(tuple(map(record.as_written, result))),) if edit and is_new else ()
    record.add(verdict, edits, result=shown)
    if block is not None and block.collisions:
        case = record.case(path, _in_collision(block), subject)
        record.decisions.append(remark(case, Rule.COMMENT, "both sides changed these lines"))
    return result


def _whose_value(record: Record, path: Path, *, is_setter: bool) -> Winner | None:
    """Who won the collision of a value? What is said beside it is about that value.

    None if it did not collide, or was put together from both sides; but with a new setter,
    functions would undo that, too.
    """
    last = _last_of_value(record, path)
    if last is None or last.kind is not Kind.COLLISION:
        return None
    upstream, local, result = last.upstream, last.local, last.result
    if path and last.path == path[:-1]:  # fields that are one unit
        upstream, local, result = (_field(part, path[-1]) for part in (upstream, local, result))
    if result is MISSING or last.path not in (path, path[:-1]):
        return None
    if last.rule is Rule.IMAGE_PARTS and not is_setter:  # the versions collided
        upstream, local, result = map(_image_version, (upstream, local, result))
    if result == upstream:
        return "upstream"
    return "local" if is_setter or result == local else None


def _last_of_value(record: Record, path: Path) -> Decision | None:
    """The last decision about a value, of those that lie in the same map as the path."""
    around = path[:-1]
    near = takewhile(lambda d: d.path[: len(around)] == around, reversed(record.decisions))
    return next((decision for decision in near if decision.subject is Subject.VALUE), None)


def _field(fields: MaybeValue, name: Segment) -> MaybeValue:
    if not isinstance(fields, dict) or not isinstance(name, str):
        return MISSING
    return fields.get(name, MISSING)


def _image_version(image: MaybeValue) -> MaybeValue:
    """Tag and digest of an image."""
    return image.removeprefix(image_name(image)) if isinstance(image, str) else image


def _by_lines(lines: Sides[tuple[str, ...]]) -> TextMerge:
    """A block that both sides edited, the lines that both changed as local has them."""
    return merge_lines(*lines.map(_text), on_conflict=OnConflict.LOCAL, adds_beside=True)


def _text(lines: Lines[str]) -> str:
    return "".join(f"{line}\n" for line in lines)


def _in_collision(block: TextMerge) -> Sides[MaybeValue]:
    """The lines that both sides changed."""
    hunks = zip(*((h.original, h.upstream, h.local) for h in block.collisions), strict=True)
    return Sides(*(_value(bare_lines("".join(side))) for side in hunks))


def _chosen(verdict: Verdict, lines: Sides[tuple[str, ...]]) -> tuple[str, ...]:
    if isinstance(verdict.winner, FreeValue):
        value = verdict.winner.value
        return tuple(map(str, value)) if isinstance(value, list) else ()
    return lines.upstream if verdict.winner == "upstream" else lines.local


def _lines(comments: Comments, place: CommentPlace) -> tuple[str, ...]:
    if place in ("line", "opening"):
        text = comments.line if place == "line" else comments.opening
        return (text,) if text else ()
    return {"head": comments.head, "foot": comments.foot, "closing": comments.closing}[place]


def _value(lines: Lines[str]) -> MaybeValue:
    return list(lines) if lines else MISSING
