"""Strings that both sides changed: JSON and YAML are merged as data, other texts by their lines."""

from __future__ import annotations

import json
from collections.abc import Callable, Iterator
from dataclasses import replace
from typing import Any, Final, NamedTuple, TypeAlias

from pkgupdate.document.document import Document
from pkgupdate.document.nodes import Mapping, Node, Scalar, walk
from pkgupdate.document.stream import Stream
from pkgupdate.document.values import MISSING, MaybeValue, Typed, Value, key_text, to_plain
from pkgupdate.document.write.apply import apply_edits
from pkgupdate.document.write.intent import apply_to_data
from pkgupdate.document.write.joined_check import check_text, documents_after
from pkgupdate.document.write.verify import same_value
from pkgupdate.errors import DocumentError, WriteCheckError
from pkgupdate.merge.comments.attachment import comments_in_place
from pkgupdate.merge.comments.by_line import with_comments_by_lines
from pkgupdate.merge.comments.headers import with_common_headers
from pkgupdate.merge.decisions import Choice, Decision, DecisionKey, Kind, Place, Rule, Subject
from pkgupdate.merge.judge import Case, applied_parts, judge
from pkgupdate.merge.match.lists import Row, match_resources, positions
from pkgupdate.merge.match.order import insertion_points, orders
from pkgupdate.merge.match.positional import match_items
from pkgupdate.merge.policy import OnConflict, Policy
from pkgupdate.merge.rules.secrets import is_encrypted
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.text.diff3 import merge_lines
from pkgupdate.merge.three_way import decide
from pkgupdate.paths import Foreign, Path, format_path, positions_in
from pkgupdate.regex import regex

MergeData: TypeAlias = "Callable[[Sides[Document | None], Policy], list[Decision]]"
"""Merges three documents of which nothing is known; local is never None."""

_TEMPLATE: Final = regex(r"\{\{|\$\{|\$\(")
"""In a key, this means that a program makes the YAML out of the text."""
_STATEMENT: Final = regex(r"\{[{%]")
"""So does the statement of a template that stands in a comment."""


class Combined(NamedTuple):
    """A merged value.

    collides: did both sides change the same in it?
    parts: what became of the places in it if not all of upstream's changes arrived, each with its
        path in that.
    """

    value: Value
    rule: Rule
    collides: bool
    note: str
    parts: tuple[Decision, ...] = ()

    @property
    def kind(self) -> Kind:
        """What became of the value as a whole."""
        return Kind.COLLISION if self.collides else Kind.APPLIED


def combine(values: Sides[MaybeValue], policy: Policy, merge_data: MergeData) -> Combined | None:
    """Merge three strings; None if they are neither JSON nor texts of lines.

    policy: its choices are about what collides in the texts, as `parts` name it.
    """
    tags = {value.tag if isinstance(value, Typed) else "" for value in values}
    if len(tags) == 1 and min(tags).startswith("!"):  # `!Sub |`
        inner = values.map(lambda value: value.value if isinstance(value, Typed) else value)
        merged = combine(inner, policy, merge_data)
        return merged and merged._replace(value=Typed(min(tags), merged.value))
    if not all(isinstance(value, str) for value in values):
        return None
    texts = values.map(str)
    return None if any(map(is_encrypted, texts)) else _combine_strings(texts, policy, merge_data)


def _combine_strings(texts: Sides[str], policy: Policy, merge_data: MergeData) -> Combined | None:
    refinements = policy.refinements
    is_flow = all(_looks_like_json(text) for text in texts)
    if refinements.merges_json and is_flow:
        merged = _combine_json(texts, policy, merge_data)
        if merged is not None:
            return merged
    has_lines = all("\n" in text for text in (texts.upstream, texts.local))
    # Without a blank behind a comma or colon, it may be a pattern: `[a-z]`, `{a,b}`.
    is_yaml = has_lines or (is_flow and any(", " in text or ": " in text for text in texts))
    note = ""
    if refinements.merges_yaml and is_yaml:
        try:
            merged = _combine_yaml(texts, policy, merge_data)
        except WriteCheckError:
            merged, note = None, "its documents could not be put together safely"
        if merged is not None:
            return merged
    bodies = [text.rstrip("\n") for text in texts]
    # One of them may have lost all but a line, or have another end and nothing else.
    is_long = sum("\n" in body for body in bodies) > 1 or len(set(bodies)) < len(bodies)
    if not is_long or not refinements.merges_lines:
        return None
    return _combine_lines(texts, policy)._replace(note=note)


def _combine_lines(texts: Sides[str], policy: Policy) -> Combined:
    merge = merge_lines(*texts, on_conflict=OnConflict.LOCAL)
    verdicts = []
    for hunk in merge.collisions:
        lines: Sides[MaybeValue] = Sides(*(side or MISSING for side in hunk[1:]))
        outcome = decide(*lines)
        assert outcome is not None
        case = Case(Place(""), (hunk.line,), Subject.LINES, lines)
        verdicts.append(judge(outcome._replace(rule=Rule.TEXT), policy, case))
    text = merge.with_answers(verdict.winner for verdict in verdicts)
    parts = [verdict.decision() for verdict in verdicts]
    parts += applied_parts(Place(""), texts.local, merge.text) if parts else ()
    return Combined(text, Rule.TEXT, bool(parts), "", tuple(parts))


def _looks_like_json(text: str) -> bool:
    ends = text.strip()[:1] + text.strip()[-1:]
    return ends in ("{}", "[]")


def _combine_json(texts: Sides[str], policy: Policy, merge_data: MergeData) -> Combined | None:
    """Merge as YAML flow documents, which JSON texts are; the local layout stays."""
    try:
        for text in texts:
            _load(text)
        documents = texts.map(Document)
        decisions = merge_data(Sides(*documents), policy)
        edits = [edit for decision in decisions for edit in decision.edits]
        intended = to_plain(apply_to_data(documents.local, edits))
    except (ValueError, DocumentError):
        return None
    try:
        merged = apply_edits(documents.local, edits)
        _load(merged)
        return _combined(_ended(merged, texts), Rule.JSON, decisions)
    except (ValueError, DocumentError):
        pass
    if any(_load(d.text) != to_plain(d.data) for d in documents):
        return None  # to YAML, NaN and 1e400 are strings
    return _combined(_ended(_dump_like(texts.local, intended), texts), Rule.JSON, decisions)


def _ended(merged: str, texts: Sides[str]) -> str:
    """The merged text, whose line ends at the end are merged by themselves."""
    ends = texts.map(_end_of)
    end = ends.upstream if ends.local == ends.original else ends.local
    return merged.rstrip("\n") + end


def _end_of(text: str) -> str:
    return text[len(text.rstrip("\n")) :]


def _combine_yaml(texts: Sides[str], policy: Policy, merge_data: MergeData) -> Combined | None:
    """Merge by fields, document by document; every other byte of the local text stays.

    None if a text is anything but maps and lists, may be the template of some, or if its documents
    were reordered, or one deleted that the other side changed.
    Raises WriteCheckError if the text would not be made of what was merged.
    """
    if len(set(map(_end_of, texts))) == len(texts):
        return None
    try:
        streams = texts.map(lambda text: Stream(text.rstrip("\n") + "\n"))
        documents = streams.map(lambda stream: [part.document for part in stream.parts])
        if not all(_is_plain_data(document) for side in documents for document in side):
            return None
        rows = _paired(documents)
        if rows is None:
            return None
        decisions, changed = _merge_rows(rows, documents, policy, merge_data)
        added = [*_added(rows, streams.upstream)]
        merged = streams.local.render(changed, added)
        parts = [part.text for part in streams.local.parts]
        check_text("", merged, documents_after(parts, changed, added))
        merged = _ended(merged, texts)
        lines = merge_lines(*texts)  # they keep the layout of both sides
        if not lines.collisions and _mean_the_same(lines.text, merged):
            merged = lines.text
        elif by_lines := with_comments_by_lines(texts, merged, decisions, policy):
            merged = "".join(by_lines)
        return _combined(merged, Rule.YAML, decisions)
    except DocumentError:
        return None


def _merge_rows(
    rows: list[Row], documents: Sides[list[Document]], policy: Policy, merge_data: MergeData
) -> tuple[list[Decision], dict[int, str | None]]:
    """Return the decisions, and the new text of each changed local document (None: deleted)."""
    decisions: list[Decision] = []
    changed: dict[int, str | None] = {}
    are_several = len(documents.local) > 1
    for original, upstream, local in rows:
        if original is None and upstream is not None and local is None:
            new = documents.upstream[upstream].data
            decisions += applied_parts(Place(""), MISSING, new, (Foreign("+", upstream),))
        if local is None or (original is None and upstream is None):
            continue
        here, start = documents.local[local], (local,) if are_several else ()
        if upstream is None:
            changed[local] = None
            decisions += applied_parts(Place(""), here.data, MISSING, start)
            continue
        before = None if original is None else documents.original[original]
        versions = with_common_headers(Sides(before, documents.upstream[upstream], here))
        found = merge_data(versions, choices_within(policy, Place(""), start))
        if edits := [edit for decision in found for edit in decision.edits]:
            assert versions.local is not None
            changed[local] = apply_edits(versions.local, edits)
        decisions += (below(decision, start) for decision in found)
    return decisions, changed


def _mean_the_same(a: str, b: str) -> bool:
    """Do two texts hold the same documents, with keys and comments at the same places?"""
    try:
        one, other = ([part.document for part in Stream(text).parts] for text in (a, b))
        marks = [[[m for _, m in comments_in_place(d)] for d in side] for side in (one, other)]
        return marks[0] == marks[1] and same_value([d.data for d in one], [d.data for d in other])
    except DocumentError:
        return False


def _paired(documents: Sides[list[Document]]) -> list[Row] | None:
    """Which documents are the same one; None if that cannot be merged safely."""
    if all(len(side) == 1 for side in documents):
        return [Sides(0, 0, 0)]
    data = documents.map(lambda side: [document.data for document in side])
    if len({tuple(map(type, side)) for side in data}) == len(data.local) == 1:
        return [Sides(0, 0, 0)]
    matching = match_resources(data)
    rows = matching.rows if matching else match_items(data)
    is_gone = any(row.upstream is None and row.local is None for row in rows)
    have_new = (any(r.original is None and r[side] is not None for r in rows) for side in (1, 2))
    if not matching and is_gone and all(have_new):
        return None  # both sides put something else in the place of one
    if len({tuple(side) for side in orders(positions(rows)).common}) > 1:
        return None
    return None if any(_is_deleted_and_edited(row, documents) for row in rows) else rows


def _is_deleted_and_edited(row: Row, documents: Sides[list[Document]]) -> bool:
    found = [_contents(side[i]) for side, i in zip(documents, row, strict=True) if i is not None]
    return row.original is not None and len(found) == 2 and found[0] != found[1]


def _contents(document: Document) -> tuple[Value, list[str]]:
    """The data and the comments."""
    return document.data, [comment for _, comment in document.all_comments]


def _added(rows: list[Row], upstream: Stream) -> Iterator[tuple[int, str]]:
    """The documents that upstream alone has, each with the local one that it follows (-1: none)."""
    places = positions(rows)
    for number, neighbour in insertion_points(places, places.local).items():
        row = rows[number]
        if row.original is None and row.upstream is not None:
            after = None if neighbour is None else rows[neighbour].local
            yield -1 if after is None else after, upstream.parts[row.upstream].text


def _combined(text: str, rule: Rule, decisions: list[Decision]) -> Combined:
    """The merged text, with the decisions within it if not all is as upstream or local has it."""
    collides = any(decision.kind is Kind.COLLISION for decision in decisions)
    is_told = collides or any(
        d.note or (d.kind is Kind.KEPT and d.original != d.upstream) for d in decisions
    )
    parts = tuple(p for d in decisions for p in d.places) if is_told else ()
    return Combined(text, rule, collides, "", parts)


def below(decision: Decision, path: Path) -> Decision:
    """A decision about something within the value at the path."""
    parts = tuple(below(part, path) for part in decision.parts)
    unnamed = [""] * len(positions_in(path)) if decision.names else []
    names = (*unnamed, *decision.names)
    return decision._replace(path=(*path, *decision.path), parts=parts, names=names)


def choices_within(policy: Policy, place: Place, path: Path) -> Policy:
    """The policy with the choices for what lies within a value, as its own merge calls it."""
    if not policy.choices or not path:
        return policy
    start = format_path(path)
    choices: dict[DecisionKey, Choice] = {}
    for (file, resource, where, subject), choice in policy.choices.items():
        if (file, resource) == place[:2] and where.startswith((f"{start}.", f"{start}[")):
            choices["", "", where[len(start) :].removeprefix("."), subject] = choice
    return replace(policy, choices=choices)


def _is_plain_data(document: Document) -> bool:
    """Is it a map or list, and surely no template of one?"""
    return (
        document.root is not None
        and isinstance(document.data, dict | list)
        and not document.duplicate_keys
        and not any(_is_templated(key) for key in _keys(document.data))
        and not any(map(_is_of_words, walk(document.root)))
        and not any(_STATEMENT.search(comment) for _, comment in document.all_comments)
    )


def _is_of_words(node: Node) -> bool:
    """Is it a text in braces, as `{job="shop"}`, which reads as a key without a value?"""
    return (
        isinstance(node, Mapping)
        and node.flow
        and any(
            isinstance(entry.value, Scalar) and entry.value.start == entry.value.end
            for entry in node.entries
        )
    )


def _is_templated(key: Value) -> bool:
    """Does a program fill the key in? Without quotes, ``{{x}}`` reads as a map that is a key."""
    is_map = isinstance(key, Typed) and key.tag == "complex"
    return is_map or _TEMPLATE.search(key_text(key)) is not None


def _keys(value: Value) -> Iterator[Value]:
    """The keys of all maps in a value."""
    if isinstance(value, dict):
        yield from value
    if isinstance(value, dict | list):
        for item in value.values() if isinstance(value, dict) else value:
            yield from _keys(item)


def _load(text: str) -> Any:
    """The data of a JSON text. Raises ValueError, also for a repeated key."""

    def unique(pairs: list[tuple[str, Any]]) -> dict[str, Any]:
        data = dict(pairs)
        if len(data) < len(pairs):
            raise ValueError("a key repeats")
        return data

    try:
        return json.loads(text, object_pairs_hook=unique)
    except RecursionError as error:
        raise ValueError("it is nested too deep") from error


def _dump_like(text: str, data: Any) -> str:
    """The data as JSON, laid out as the text is: compact, on one line, or indented."""
    body = text.strip()
    end = text[len(text.rstrip()) :]
    if "\n" in body:
        second = body.split("\n")[1]
        indent: int | str = second[: len(second) - len(second.lstrip())] or 2
        return json.dumps(data, indent=indent, ensure_ascii=text.isascii()) + end
    is_compact = ": " not in body and ", " not in body
    separators = (",", ":") if is_compact else (", ", ": ")
    return json.dumps(data, separators=separators, ensure_ascii=text.isascii()) + end
