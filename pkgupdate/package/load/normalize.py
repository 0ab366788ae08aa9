"""Is a local file or document still as it was fetched?

Layout does not count, nor does what `kpt pkg get` writes into every resource that it fetches: the
merge comment and its own annotations. Values and all other comments do.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterable, Sequence
from contextlib import suppress
from functools import partial
from typing import TYPE_CHECKING, Final, NamedTuple

from pkgupdate.document.document import Document
from pkgupdate.document.merge_comment import MERGE_MARK
from pkgupdate.document.stream import Stream, cut_header, has_marker
from pkgupdate.document.values import (
    MISSING,
    NULL,
    MaybeValue,
    Missing,
    Value,
    with_nulls_of,
)
from pkgupdate.errors import DocumentError
from pkgupdate.kptfile.kptfile import STATUS, without_fields
from pkgupdate.merge.comments.by_node import removed_comments_note
from pkgupdate.merge.decisions import Decision, Kind
from pkgupdate.merge.record import EditFilter
from pkgupdate.merge.rules.setters import Setters, unsubstituted
from pkgupdate.merge.slots import Slot, root_slot
from pkgupdate.package.load.document_text import core_text
from pkgupdate.package.load.file_types import Route, route_of
from pkgupdate.paths import Path
from pkgupdate.regex import regex
from pkgupdate.secrets import may_hold_secret

if TYPE_CHECKING:
    from pkgupdate.document.stream import Part
    from pkgupdate.package.load.identity import Identity
    from pkgupdate.package.load.sources import Sources

IDENTIFIER: Final = "internal.kpt.dev/upstream-identifier"
"""The annotation that only kpt adds, to every resource that it fetches."""
_BLUEPRINT: Final = "cnrm.cloud.google.com/blueprint"
FETCH_ANNOTATIONS: Final = (IDENTIFIER, _BLUEPRINT)
_KPT: Final = regex(r"(?:\A|,)kpt(?=-)(?:-pkg)?(?:-fn)?(?:-live)?\Z")
"""What kpt adds to the blueprint annotation: the groups of its commands that wrote the resource."""
_ANNOTATIONS: Final = ("metadata", "annotations")


class FetchMarks(NamedTuple):
    """Where a local resource has what `kpt pkg get` wrote into it, and nobody else.

    ignored: places that upstream has no say in. as_fetched: places that count as they were before.
    emptied: maps that are there for such marks alone, maybe. lacks_nulls: may kpt have dropped what
    is null? It does so when it updates a resource.
    """

    ignored: frozenset[Path] = frozenset()
    as_fetched: frozenset[Path] = frozenset()
    emptied: frozenset[Path] = frozenset()
    lacks_nulls: bool = False


def fetch_marks(original: MaybeValue, local: MaybeValue) -> FetchMarks:
    """The marks of fetching by which a local resource differs from the original."""
    before, now = _annotations(original), _annotations(local)
    marks = {key for key in FETCH_ANNOTATIONS if key in now and now[key] != before.get(key)}
    if not marks:
        return FetchMarks(lacks_nulls=IDENTIFIER in now)
    is_blueprint = _before_fetch(now.get(_BLUEPRINT)) == _before_fetch(before.get(_BLUEPRINT))
    return FetchMarks(
        frozenset({(*_ANNOTATIONS, IDENTIFIER)} if IDENTIFIER in marks else ()),
        frozenset({(*_ANNOTATIONS, _BLUEPRINT)} if is_blueprint else ()),
        frozenset({_ANNOTATIONS}),
        IDENTIFIER in now,
    )


def follow_identifier(text: str, before: Identity, after: Identity) -> str:
    """The text of a resource with kpt's identifier of what it is called upstream now."""
    key, value = re.escape(IDENTIFIER), re.escape(before.identifier)
    pattern = rf"""({key}["']?:[ ]*["']?){value}(?=["'\s,}}]|\Z)"""
    return re.sub(pattern, lambda match: match[1] + after.identifier, text, count=1)


def is_marked(text: str) -> bool:
    """Did `kpt pkg get` write into this file?"""
    return any(mark in text for mark in (MERGE_MARK, *FETCH_ANNOTATIONS))


def as_kpt_writes(text: str) -> str:
    """A file without the comments that `kpt pkg get` does not write back.

    These are the ones above a ``---`` line, and documents without anything else.
    """
    stream = Stream(text)
    notes = [i for i, part in enumerate(stream.parts) if part.is_empty]
    if len(notes) == len(stream.parts):
        return text
    text = stream.render(dict.fromkeys(notes)) if notes else text
    header, rest = cut_header(text)
    return rest if has_marker(rest) else header + rest


def is_unchanged(original: Part, local: Part) -> bool:
    """Is the local document the original one, layout and marks of fetching aside?"""
    if core_text(original.text) == core_text(local.text):
        return True
    try:
        one, other = original.document, local.document
    except DocumentError:
        return False
    return _is_same(one.data, other.data) and _comments(one) == _comments(other)


def has_same_data(
    original: Part,
    local: Part,
    setters: Sequence[Setters] = (),
    ignoring: Iterable[EditFilter] = (),
) -> bool:
    """The same, but that comments do not count, unless there is nothing else.

    setters: what these filled in here does not count, either.
    ignoring: what gives the local data without the edits that do not count, either.
    """
    if original.is_empty or local.is_empty or core_text(original.text) == core_text(local.text):
        return is_unchanged(original, local)
    try:
        one, other = original.document, local.document
    except DocumentError:
        return False
    before, after = root_slot(one), root_slot(other)
    data = unsubstituted(before, after, setters) if isinstance(after, Slot) else other.data
    for without in ignoring:
        data = without(one.data, data)
    return _is_same(one.data, data)


def _is_same(original: MaybeValue, local: MaybeValue) -> bool:
    """Is the data the original one, apart from what kpt wrote into it, or dropped?"""
    before, now = without_fetch_marks(original), without_fetch_marks(local)
    return before == (with_nulls_of(before, now) if IDENTIFIER in _annotations(local) else now)


def farewell_to(documents: Iterable[tuple[Part, Part]]) -> str:
    """A note on the team's comments in documents, original and local, that upstream deleted."""
    comments: Counter[str] = Counter()
    has_secret = False
    for original, local in documents:
        if "#" in local.text:
            with suppress(DocumentError):
                comments += _comments(local.document) - _comments(original.document)
            has_secret = has_secret or may_hold_secret(local.text)
    note = removed_comments_note(comments)
    return note.partition(":")[0] if has_secret else note


def is_file_unchanged(
    path: str,
    sources: Sources,
    *,
    with_comments: bool = True,
    ignoring: Sequence[EditFilter] = (),
) -> bool:
    """Is the local file the original one in this sense? (It is there.)

    ignoring: as in `has_same_data`, where comments do not count.
    """
    original, local = sources.original.entry(path), sources.local.entry(path)
    if original is None or local is None or original.kind is not local.kind:
        return False
    if original == local:
        return True
    route = route_of(path)
    one, other = sources.original.stream(path), sources.local.stream(path)
    if route is Route.PLAIN or one is None or other is None:
        return False
    before = [part for part in one.parts if not part.is_empty]
    after = [part for part in other.parts if not part.is_empty]
    if len(before) != len(after):
        return False
    is_same = is_unchanged if with_comments else partial(has_same_data, ignoring=ignoring)
    if route is Route.KPTFILE:
        is_same = _is_same_kptfile
    return all(map(is_same, before, after))


def _is_same_kptfile(original: Part, local: Part) -> bool:
    """Comments do not count: each fetch by kpt writes the Kptfile anew, without them."""
    try:
        one, other = original.document, local.document
    except DocumentError:
        return False
    return without_fields(one.data, [STATUS]) == without_fields(other.data, [STATUS])


def without_fetch_marks(data: MaybeValue) -> MaybeValue:
    """A resource's data without the annotations that `kpt pkg get` writes into it."""
    if not isinstance(data, dict) or not isinstance(metadata := data.get("metadata"), dict):
        return data
    annotations = metadata.get("annotations", MISSING)
    kept = unmarked(annotations, _ANNOTATIONS)
    if kept == annotations:
        return data
    rest = {key: value for key, value in metadata.items() if key != "annotations"}
    if not isinstance(kept, Missing):
        rest["annotations"] = kept
    return {**data, "metadata": rest}


def unmarked(value: MaybeValue, path: Path) -> MaybeValue:
    """What stands at a path of a resource, without the annotations that `kpt pkg get` writes.

    Without any others there are none: it puts its own into a map that is empty, too.
    """
    if path[:2] != _ANNOTATIONS:
        return value
    if len(path) > len(_ANNOTATIONS):
        return _unmarked(path[2], value)
    if value is NULL:
        return MISSING
    if not isinstance(value, dict):
        return value
    marked = ((key, _unmarked(key, item)) for key, item in value.items())
    kept: dict[Value, Value] = {k: v for k, v in marked if not isinstance(v, Missing)}
    return kept or MISSING


def _unmarked(key: object, value: MaybeValue) -> MaybeValue:
    """One annotation as it was before it was fetched."""
    if key == IDENTIFIER:
        return MISSING
    return _before_fetch(value) if key == _BLUEPRINT else value


def _before_fetch(blueprint: MaybeValue | None) -> MaybeValue:
    if isinstance(blueprint, str):
        return _KPT.sub("", blueprint) or MISSING
    return MISSING if blueprint is None else blueprint


def _annotations(data: MaybeValue) -> dict[Value, Value]:
    metadata = data.get("metadata") if isinstance(data, dict) else None
    found = metadata.get("annotations") if isinstance(metadata, dict) else None
    return found if isinstance(found, dict) else {}


def is_fetch_mark(decision: Decision) -> bool:
    """Does the decision keep nothing but a difference in annotations of `kpt pkg get`?"""
    sides = (decision.original, decision.local)
    original, local = (unmarked(value, decision.path) for value in sides)
    return decision.kind is Kind.KEPT and original == local and (original, local) != sides


def is_new_mark(decision: Decision) -> bool:
    """Does upstream's value differ from the original one in annotations of `kpt pkg get` alone?"""
    sides = (decision.original, decision.upstream)
    original, upstream = (unmarked(value, decision.path) for value in sides)
    return original == upstream and (original, upstream) != sides


def _comments(document: Document) -> Counter[str]:
    lines = (" ".join(text.lstrip("#").split()) for _, text in document.all_comments)
    return Counter(f"# {line}" for line in lines if line and not line.startswith(MERGE_MARK))
