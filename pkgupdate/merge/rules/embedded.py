"""Merge a string that both sides changed: as data if it is JSON or YAML, otherwise by line."""

import json
from collections.abc import Iterator
from dataclasses import replace
from typing import TYPE_CHECKING, Any, Final, NamedTuple

from pkgupdate.document.document import Document
from pkgupdate.document.nodes import Mapping, Node, Scalar, walk_nodes
from pkgupdate.document.stream import Stream
from pkgupdate.document.values import MISSING, MaybeValue, Typed, Value, key_text, to_plain
from pkgupdate.document.write.apply import apply_edits
from pkgupdate.document.write.intent import expected_data_after_edits
from pkgupdate.document.write.joined_check import check_joined_documents, expected_documents
from pkgupdate.document.write.verify import same_value
from pkgupdate.errors import DocumentError, WriteCheckError
from pkgupdate.field_paths import Foreign, Path, format_path, positional_segments
from pkgupdate.merge.comments.attachment import comments_with_offsets
from pkgupdate.merge.comments.headers import align_header_boundaries
from pkgupdate.merge.decisions import (
    Choice,
    Decision,
    DecisionKey,
    EnclosingText,
    Kind,
    Place,
    Rule,
    Subject,
)
from pkgupdate.merge.duplicates import nested_duplicate_warnings
from pkgupdate.merge.judge import Case, clean_change_decisions, pick_winner
from pkgupdate.merge.match.guesses import HeuristicMatches, attach_match
from pkgupdate.merge.match.lists import match_resources
from pkgupdate.merge.match.order import common_orders, insertion_points
from pkgupdate.merge.match.rows import Row, row_order_by_side
from pkgupdate.merge.policy import OnConflict, Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.text.diff3 import merge_lines
from pkgupdate.merge.three_way import decide_three_way
from pkgupdate.secrets.encryption import is_encrypted
from pkgupdate.util.regex import regex

if TYPE_CHECKING:
    from pkgupdate.merge.text.keys import MergeData

_TEMPLATE: Final = regex(r"\{\{|\$\{|\$\(")
"""Template syntax in a key."""
_STATEMENT: Final = regex(r"\{[{%]")
"""Template syntax in a comment."""


class Combined(NamedTuple):
    """A value built from both sides.

    parts: its inner decisions, if any need reporting.
    duplicates: a warning for each pair of additions that are nearly the same.
    """

    value: Value
    rule: Rule
    collides: bool
    note: str
    parts: tuple[Decision, ...] = ()
    duplicates: tuple[str, ...] = ()

    @property
    def kind(self) -> Kind:
        """The kind of decision for the entire value."""
        return Kind.COLLISION if self.collides else Kind.APPLIED


def merge_strings(
    values: Sides[MaybeValue], policy: Policy, merge_data: MergeData, name: str = ""
) -> Combined | None:
    """Merge three strings under the key `name`, or return None.

    Paths in `policy.choices` are relative to the string.
    """
    tags = {value.tag if isinstance(value, Typed) else "" for value in values}
    if len(tags) == 1 and min(tags).startswith("!"):  # `!Sub |`
        inner = values.map(lambda value: value.value if isinstance(value, Typed) else value)
        merged = merge_strings(inner, policy, merge_data, name)
        return merged and merged._replace(value=Typed(min(tags), merged.value))
    if not all(isinstance(value, str) for value in values):
        return None
    texts = values.map(str)
    if any(map(is_encrypted, texts)):
        return None
    return _combine_strings(texts, policy, merge_data, name)


def _combine_strings(
    texts: Sides[str], policy: Policy, merge_data: MergeData, name: str
) -> Combined | None:
    refinements = policy.refinements
    is_flow = all(_looks_like_json(text) for text in texts)
    if refinements.merges_json and is_flow:
        merged = _combine_json(texts, policy, merge_data)
        if merged is not None:
            return merged
    has_lines = all("\n" in text for text in (texts.upstream, texts.local))
    # Without a space after a comma or colon, it may be a glob: `[a-z]`, `{a,b}`.
    is_flow_yaml = is_flow and any(", " in text or ": " in text for text in texts)
    is_yaml = has_lines or is_flow_yaml or name.endswith((".yaml", ".yml"))
    note = ""
    if refinements.merges_yaml and is_yaml:
        try:
            merged = _combine_yaml(texts, policy, merge_data)
        except WriteCheckError:
            merged, note = None, "merged by line, because the merged YAML failed verification"
        if merged is not None:
            return merged
    bodies = [text.rstrip("\n") for text in texts]
    # One version may be a single line, or differ only in its trailing newlines.
    is_long = sum("\n" in body for body in bodies) > 1 or len(set(bodies)) < len(bodies)
    if not is_long or not refinements.merges_lines:
        return None
    merged = _combine_lines(texts, policy, name)
    return merged._replace(note=note or merged.note)


def _combine_lines(texts: Sides[str], policy: Policy, name: str) -> Combined:
    from pkgupdate.merge.text.additions import TextAdditions

    additions = TextAdditions(
        name, "local" if policy.on_conflict is OnConflict.LOCAL else "upstream"
    )
    merge = merge_lines(*texts, on_conflict=OnConflict.LOCAL, additions=additions)
    note, duplicates = additions.notes_and_warnings()
    verdicts = []
    for hunk in merge.collisions:
        lines: Sides[MaybeValue] = Sides(*(side or MISSING for side in hunk[1:]))
        outcome = decide_three_way(*lines)
        assert outcome is not None
        case = Case(Place(""), (hunk.line,), Subject.LINES, lines)
        verdicts.append(pick_winner(outcome._replace(rule=Rule.TEXT), policy, case))
    text = merge.text_with_winners(verdict.winner for verdict in verdicts)
    parts = [
        verdict.decision()._replace(enclosing_text=EnclosingText(name, merge.text, hunk.line - 1))
        for verdict, hunk in zip(verdicts, merge.collisions, strict=True)
    ]
    parts += clean_change_decisions(Place(""), texts.local, merge.text) if parts else ()
    return Combined(text, Rule.TEXT, bool(parts), note, tuple(parts), duplicates)


def _looks_like_json(text: str) -> bool:
    ends = text.strip()[:1] + text.strip()[-1:]
    return ends in ("{}", "[]")


def _combine_json(texts: Sides[str], policy: Policy, merge_data: MergeData) -> Combined | None:
    """Merge JSON as YAML flow documents, keeping the local layout."""
    try:
        for text in texts:
            _parse_json(text)
        documents = texts.map(Document)
        decisions = merge_data(Sides(*documents), policy)
        edits = [edit for decision in decisions for edit in decision.edits]
        intended = to_plain(expected_data_after_edits(documents.local, edits))
    except ValueError, DocumentError:
        return None
    try:
        merged = apply_edits(documents.local, edits)
        _parse_json(merged)
        return _wrap_merged_string(_merge_trailing_newlines(merged, texts), Rule.JSON, decisions)
    except ValueError, DocumentError:
        pass
    if any(_parse_json(d.text) != to_plain(d.data) for d in documents):
        return None  # to YAML, NaN and 1e400 are strings
    return _wrap_merged_string(
        _merge_trailing_newlines(_dump_json_in_style(texts.local, intended), texts),
        Rule.JSON,
        decisions,
    )


def _merge_trailing_newlines(merged: str, texts: Sides[str]) -> str:
    """Merge the trailing newlines separately from the text."""
    ends = texts.map(_trailing_newlines)
    end = ends.upstream if ends.local == ends.original else ends.local
    return merged.rstrip("\n") + end


def _trailing_newlines(text: str) -> str:
    return text[len(text.rstrip("\n")) :]


def _combine_yaml(texts: Sides[str], policy: Policy, merge_data: MergeData) -> Combined | None:
    """Merge YAML by document and field, keeping the local layout.

    Return None for scalars, templates, reordered documents, or a document deleted on one side and
    edited on the other. Raises WriteCheckError if the output fails verification.
    """
    from pkgupdate.merge.comments.by_line import merge_comments_by_line

    if len(set(map(_trailing_newlines, texts))) == len(texts):
        return None
    try:
        streams = texts.map(lambda text: Stream(text.rstrip("\n") + "\n"))
        documents = streams.map(lambda stream: [part.document for part in stream.parts])
        if not texts.original.strip():
            documents = documents._replace(original=[])
        if not all(_is_plain_data(document) for side in documents for document in side):
            return None
        guesses = HeuristicMatches(policy.guesses, {}, set())
        rows = _match_documents(documents, guesses)
        if rows is None:
            return None
        decisions, changed = _merge_matched_documents(rows, documents, policy, merge_data)
        only = guesses.followed.get((0,)) if len(documents.local) == 1 else None  # has no index
        decisions = (
            attach_match(decisions, only)
            if only
            else [*map(guesses.attach_followed_match, decisions)]
        )
        added = [*_added_documents(rows, streams.upstream)]
        merged = streams.local.render(changed, added)
        parts = [part.text for part in streams.local.parts]
        check_joined_documents("", merged, expected_documents(parts, changed, added))
        merged = _merge_trailing_newlines(merged, texts)
        lines = merge_lines(*texts)  # preserves both sides' formatting
        if not lines.collisions and _are_equivalent(lines.text, merged):
            merged = lines.text
        elif by_lines := merge_comments_by_line(texts, merged, decisions, policy):
            merged = "".join(by_lines)
        return _wrap_merged_string(merged, Rule.YAML, decisions)
    except DocumentError:
        return None


def _merge_matched_documents(
    rows: list[Row], documents: Sides[list[Document]], policy: Policy, merge_data: MergeData
) -> tuple[list[Decision], dict[int, str | None]]:
    """Return the decisions, and the new text of each changed local document (None: deleted)."""
    decisions: list[Decision] = []
    changed: dict[int, str | None] = {}
    are_several = len(documents.local) > 1
    for original, upstream, local in rows:
        if original is None and upstream is not None and local is None:
            new = documents.upstream[upstream].data
            decisions += clean_change_decisions(Place(""), MISSING, new, (Foreign("+", upstream),))
        if local is None or (original is None and upstream is None):
            continue
        current, start = documents.local[local], (local,) if are_several else ()
        if upstream is None:
            changed[local] = None
            decisions += clean_change_decisions(Place(""), current.data, MISSING, start)
            continue
        before = None if original is None else documents.original[original]
        versions = align_header_boundaries(Sides(before, documents.upstream[upstream], current))
        found = merge_data(versions, restrict_choices_to_path(policy, Place(""), start))
        if edits := [edit for decision in found for edit in decision.edits]:
            assert versions.local is not None
            changed[local] = apply_edits(versions.local, edits)
        decisions += (prefix_decision_path(decision, start) for decision in found)
    return decisions, changed


def _are_equivalent(a: str, b: str) -> bool:
    """Return whether two texts have the same data, key order and comment positions."""
    try:
        one, other = ([part.document for part in Stream(text).parts] for text in (a, b))
        marks = [[[m for _, m in comments_with_offsets(d)] for d in side] for side in (one, other)]
        return marks[0] == marks[1] and same_value([d.data for d in one], [d.data for d in other])
    except DocumentError:
        return False


def _match_documents(
    documents: Sides[list[Document]], guesses: HeuristicMatches
) -> list[Row] | None:
    """Match the documents of the three versions; None if they cannot be merged safely."""
    if all(len(side) == 1 for side in documents):
        return [Sides(0, 0, 0)]
    data = documents.map(lambda side: [document.data for document in side])
    if not data.original:  # both sides filled in an empty file, as with Longhorn's settings
        are_maps = all(len(side) == 1 and isinstance(side[0], dict) for side in data[1:])
        return [Sides(None, 0, 0)] if are_maps else None
    if len({tuple(map(type, side)) for side in data}) == len(data.local) == 1:
        return [Sides(0, 0, 0)]
    matching = match_resources(data)
    from pkgupdate.merge.match.positional import match_items

    found = matching or match_items(data)
    rows = guesses.review_item_matches(found.addressed_by_position(), data, ()).rows
    if guesses.atomic:
        return None
    both_deleted = any(row.upstream is None and row.local is None for row in rows)
    have_new = (any(r.original is None and r[side] is not None for r in rows) for side in (1, 2))
    if not matching and both_deleted and all(have_new):
        return None  # both sides replaced the same document
    if len({tuple(side) for side in common_orders(row_order_by_side(rows)).common}) > 1:
        return None
    return None if any(_is_deleted_and_edited(row, documents) for row in rows) else rows


def _is_deleted_and_edited(row: Row, documents: Sides[list[Document]]) -> bool:
    found = [
        _data_and_comments(side[i]) for side, i in zip(documents, row, strict=True) if i is not None
    ]
    return row.original is not None and len(found) == 2 and found[0] != found[1]


def _data_and_comments(document: Document) -> tuple[Value, list[str]]:
    return document.data, [comment for _, comment in document.all_comments]


def _added_documents(rows: list[Row], upstream: Stream) -> Iterator[tuple[int, str]]:
    """Yield each new upstream document with the index of its local predecessor, or -1."""
    places = row_order_by_side(rows)
    for number, neighbour in insertion_points(places, places.local).items():
        row = rows[number]
        if row.original is None and row.upstream is not None:
            after = None if neighbour is None else rows[neighbour].local
            yield -1 if after is None else after, upstream.parts[row.upstream].text


def _drops_change(decision: Decision) -> bool:
    return decision.merge_kind is Kind.KEPT and decision.original != decision.upstream


def _wrap_merged_string(text: str, rule: Rule, decisions: list[Decision]) -> Combined:
    """Wrap a merged string, keeping the inner decisions if any need reporting."""
    duplicates = nested_duplicate_warnings(decisions)
    decisions = [decision for decision in decisions if not decision.check]
    collides = any(decision.kind is Kind.COLLISION for decision in decisions)
    is_reported = collides or any(d.note or d.matched_by or _drops_change(d) for d in decisions)
    # Their edits are in `text`, and refer to parse trees, which a worker cannot send.
    parts = tuple(p._replace(edits=()) for d in decisions for p in d.places) if is_reported else ()
    return Combined(text, rule, collides, "", parts, duplicates)


def prefix_decision_path(decision: Decision, path: Path) -> Decision:
    """Prefix the paths of a decision and its parts."""
    parts = tuple(prefix_decision_path(part, path) for part in decision.parts)
    unnamed = [""] * len(positional_segments(path)) if decision.names else []
    names = (*unnamed, *decision.names)
    return decision._replace(path=(*path, *decision.path), parts=parts, names=names)


def restrict_choices_to_path(policy: Policy, place: Place, path: Path) -> Policy:
    """Keep only the choices inside the value at `path`, and make their paths relative."""
    if not policy.choices or not path:
        return policy
    start = format_path(path)
    choices: dict[DecisionKey, Choice] = {}
    for (file, resource, where, subject), choice in policy.choices.items():
        if (file, resource) == place[:2] and where.startswith((f"{start}.", f"{start}[")):
            choices["", "", where[len(start) :].removeprefix("."), subject] = choice
    return replace(policy, choices=choices)


def _is_plain_data(document: Document) -> bool:
    """Return whether the document is a map or list with no sign of templating."""
    return (
        document.root is not None
        and isinstance(document.data, dict | list)
        and not document.duplicate_keys
        and not any(_has_templated_key(key) for key in _nested_keys(document.data))
        and not any(map(_is_text_in_braces, walk_nodes(document.root)))
        and not any(_STATEMENT.search(comment) for _, comment in document.all_comments)
    )


def _is_text_in_braces(node: Node) -> bool:
    """Detect text such as `{job="shop"}`, which YAML parses as a key without a value."""
    return (
        isinstance(node, Mapping)
        and node.flow
        and any(
            isinstance(entry.value, Scalar) and entry.value.start == entry.value.end
            for entry in node.entries
        )
    )


def _has_templated_key(key: Value) -> bool:
    """Detect a templated key. YAML parses unquoted ``{{x}}`` as a map used as a key."""
    is_map = isinstance(key, Typed) and key.tag == "complex"
    return is_map or _TEMPLATE.search(key_text(key)) is not None


def _nested_keys(value: Value) -> Iterator[Value]:
    """Yield the keys of all nested maps."""
    if isinstance(value, dict):
        yield from value
    if isinstance(value, dict | list):
        for item in value.values() if isinstance(value, dict) else value:
            yield from _nested_keys(item)


def _parse_json(text: str) -> Any:
    """Parse JSON. Raises ValueError, also for a duplicate key."""

    def reject_duplicate_keys(pairs: list[tuple[str, Any]]) -> dict[str, Any]:
        data = dict(pairs)
        if len(data) < len(pairs):
            raise ValueError("a key repeats")
        return data

    try:
        return json.loads(text, object_pairs_hook=reject_duplicate_keys)
    except RecursionError as error:
        raise ValueError("it is nested too deep") from error


def _dump_json_in_style(text: str, data: Any) -> str:
    """Serialize JSON in the style of `text`: compact, single-line or indented."""
    body = text.strip()
    end = text[len(text.rstrip()) :]
    if "\n" in body:
        second = body.split("\n")[1]
        indent: int | str = second[: len(second) - len(second.lstrip())] or 2
        return json.dumps(data, indent=indent, ensure_ascii=text.isascii()) + end
    is_compact = ": " not in body and ", " not in body
    separators = (",", ":") if is_compact else (", ", ": ")
    return json.dumps(data, separators=separators, ensure_ascii=text.isascii()) + end
