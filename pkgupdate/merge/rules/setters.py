"""Values that setters own: kpt's function `apply-setters` fills them in, nobody edits them by hand.

A comment beside such a value, or beside the key of a list, is its pattern:

    image: shop/web:1.4 # kpt-set: shop/web:${tag}

Where both sides changed the value, and the local one is what the local setters give, it is filled
in again: from upstream's pattern, if that is new, and with the merged setters. Where only some
setters of a pattern have a value, the function leaves the other parts of the text as they are, and
they are merged like values. What upstream deleted goes if setters alone changed it here, and what
arrives from there is filled in, too, unless the setters are the same.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from functools import cached_property
from typing import Final, Literal, NamedTuple, TypeAlias

from pkgupdate.document import nodes
from pkgupdate.document.document import Document
from pkgupdate.document.values import (
    MISSING,
    NULL,
    MaybeValue,
    Missing,
    Typed,
    Value,
)
from pkgupdate.document.write.edits import (
    FromData,
    FromEntry,
    FromRoot,
    InsertEntry,
    SetRoot,
    SetValue,
)
from pkgupdate.errors import DocumentError
from pkgupdate.merge.decisions import Decision, Kind, Rule
from pkgupdate.merge.match.maps import Fields
from pkgupdate.merge.rules.setter_patterns import (
    MARK,
    fill_in,
    fillable,
    has_filled_in,
    names_in,
    parts_in,
    pattern_of,
)
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.slots import (
    Slot,
    SlotSides,
    child,
    collection_in,
    data_of,
    is_list,
    is_map,
    same_value,
)
from pkgupdate.merge.three_way import decide

SUBSTITUTED: Final = "filled in from the setters"
"""What reports say of such values."""
GIVEN_HERE: Final = "its setters have other values here"
"""What they say of those that upstream did not change, since it lost their setters."""

_As: TypeAlias = Literal["merged", "arriving", "alike"]
"""What setters fill in: their merged values, these in what arrives, or one value for all."""


class Setters(NamedTuple):
    """The values, by name, that one run of the functions fills in: now, after the merge, and in
    both of upstream's versions of the package."""

    local: Mapping[str, str]
    merged: Mapping[str, str]
    upstream: Mapping[str, str] = {}
    original: Mapping[str, str] = {}

    @property
    def are_upstreams(self) -> bool:
        """Do all end with upstream's values? Then what arrives is as upstream wants it."""
        return self.merged == self.upstream

    def are_upstreams_in(self, pattern: str) -> bool:
        """Do all in a pattern end with upstream's values?"""
        names = names_in(pattern)
        return all(self.merged.get(name) == self.upstream.get(name) for name in names)

    def within(self, outer: Setters) -> Setters:
        """What is filled in if the functions of a package around this one run after it."""
        return Setters(*({**a, **b} for a, b in zip(self, outer, strict=True)))

    def has_own(self, name: str) -> bool:
        """Was the setter known here before upstream had it, or did it get another value since?"""
        is_known = name in self.local
        return is_known and (name in self.original or self.local[name] != self.upstream.get(name))


def filled_again(sides: SlotSides, runs: Sequence[Setters]) -> MaybeValue:
    """What the setters make of a value that upstream changed, or its pattern.

    runs: what may have filled in the local value; the first that gives it counts.

    MISSING if the local value is not what its pattern gives, nor the original one, if a part of the
    text has no setter and both sides changed it, or if both sides changed the pattern, or upstream
    the value by hand where the pattern is new here.
    """
    original, upstream, local = sides
    if (
        not runs
        or isinstance(upstream, Missing)
        or isinstance(local, Missing)
        or isinstance(local.node, nodes.Alias)
    ):
        return MISSING
    patterns = Sides(pattern_of(original), pattern_of(upstream), pattern_of(local))
    pattern = patterns.local if patterns.upstream == patterns.original else patterns.upstream
    parts = Sides(*map(parts_in, patterns, sides.map(data_of)))
    before = like = local.node.data
    if isinstance(before, str) and isinstance(upstream.node.data, Typed):
        like = upstream.node.data  # the text stood for a number, say
    elif isinstance(upstream.node.data, str) and _are_of_one_type(data_of(original), before):
        like = upstream.node.data  # it got quotes there
    is_as_fetched = data_of(original) == before
    if is_as_fetched and runs[0].are_upstreams_in(pattern):
        return MISSING
    if patterns.local not in patterns[:2]:
        # Setters of the team's own say nothing of what upstream changed by hand.
        value, setters = upstream.node.data, (values.upstream for values in runs)
        if patterns.upstream != patterns.original or not any(
            fill_in(patterns.upstream, given, value, parts.upstream) == value for given in setters
        ):
            return MISSING
    for values in runs:
        if is_as_fetched or fill_in(patterns.local, values.local, before, parts.local) == before:
            return fill_in(pattern, values.merged, like, _merged(parts))
    return MISSING


def _are_of_one_type(a: MaybeValue, b: Value) -> bool:
    return isinstance(a, Typed) and isinstance(b, Typed) and a.tag == b.tag


def has_new_pattern(sides: SlotSides) -> bool:
    """Did upstream change the pattern of a value?"""
    original, upstream, _ = map(pattern_of, sides)
    return original != upstream != ""


def loses_setter(sides: SlotSides, runs: Sequence[Setters]) -> bool:
    """Did upstream exchange a setter that has another value here for one that says nothing here?

    It may be the same one under a new name: then the value would go back to upstream's. One that
    came with an earlier merge says nothing, either, as long as it has upstream's value. Nor does a
    text in place of a setter that upstream has nowhere any more.
    """
    original, upstream, local = sides
    if not runs or isinstance(upstream, Missing) or isinstance(local, Missing):
        return False
    names = sides.map(_setters_at)
    pattern, value = pattern_of(original), data_of(original)
    lost = (names.original & names.local & runs[0].local.keys()) - names.upstream
    new = names.upstream - names.original
    if new and all(map(runs[0].has_own, new)):
        return False
    if not new:
        takes_nothing = [local.node.data, NULL, [], {}, *([] if names.upstream else [value])]
        if not pattern or upstream.node.data in takes_nothing:
            return False
        lost -= runs[0].upstream.keys()
    now = {name: runs[0].local[name] for name in lost}
    if pattern and isinstance(value, list):
        return fill_in(pattern, now, value, {}) not in (MISSING, value)
    before = {**runs[0].original, **parts_in(pattern, value)}
    set_here = {name for name in lost if now[name] != runs[0].original.get(name)}
    return any(before.get(name, now[name]) != now[name] for name in set_here)


def is_setter_list(sides: SlotSides, runs: Sequence[Setters]) -> bool:
    """Return whether a setter supplies this whole list, and upstream changed it or its pattern."""
    if not runs or isinstance(sides.local, Missing):
        return False
    outcome = decide(*sides, same=same_value)
    is_changed = outcome is not None and outcome.rule in (Rule.EDIT_EDIT, Rule.UPSTREAM_ONLY)
    return (is_changed or has_new_pattern(sides)) and (
        filled_again(sides, runs) is not MISSING
        or is_substituted(sides.original, sides.local, runs)
        or (has_new_pattern(sides) and loses_setter(sides, runs))
        or would_undo(sides, data_of(sides.local), runs)
    )


def _setters_at(slot: Slot | Missing) -> set[str]:
    """The setters in the pattern of a value, or in those of its parts."""
    if isinstance(slot, Missing):
        return set()
    patterns = [pattern_of(slot)]
    if isinstance(slot.node, nodes.Collection):
        end = slot.document.geometry.line_end(slot.node.end)
        comments = slot.document.text[slot.node.start : end].split(MARK)[1:]
        patterns += (comment.partition("\n")[0] for comment in comments)
    return {name for pattern in patterns for name in names_in(pattern)}


def would_undo(sides: SlotSides, result: MaybeValue, runs: Sequence[Setters]) -> bool:
    """Would the functions undo what one side made of a value, as its pattern is new on the other?

    result: the merged value. An upstream pattern that is new takes the place of the local one.
    """
    original, upstream, local = sides
    if not runs or isinstance(result, Missing):
        return False
    patterns = sides.map(pattern_of)
    if patterns.upstream == patterns.local:
        return False
    by_upstream = patterns.upstream != patterns.original
    pattern, its, other = (
        (patterns.upstream, upstream, local) if by_upstream else (patterns.local, local, upstream)
    )
    if data_of(other) == data_of(original) or result == data_of(its):
        return False
    values = runs[0].merged
    given = fill_in(pattern, values, result, parts_in(pattern, result))
    return given not in (MISSING, result) and not has_filled_in(pattern, values, result)


def substitute_incoming(document: Document, setters: Setters) -> Document:
    """Upstream's document as it comes here: values stay whose setters end as upstream has them."""
    return _filled(document, setters.merged, setters.are_upstreams_in)


def _filled(
    document: Document, values: Mapping[str, str], stays: Callable[[str], bool] = lambda _: False
) -> Document:
    """The document as the functions fill it in with these setters; the same one if that changes
    nothing.

    stays: is a value with this pattern left as it is?
    """
    from pkgupdate.document.write.apply import apply_edits

    if MARK not in document.text:
        return document
    edits = [
        SetValue(slot.collection, slot.position, FromData(value))
        for slot, value, lacking in fillable(document, values)
        if slot.collection and not lacking and not stays(pattern_of(slot))
        if not isinstance(value, Missing) and value != slot.node.data
    ]
    if not edits:
        return document
    try:
        text = apply_edits(document, edits)
    except DocumentError:
        return document
    return Document(text, name=document.name, first_line=document.first_line)


class Filling:
    """The documents of one merge as the functions fill them in after it."""

    def __init__(self, runs: Sequence[Setters], local: Document | None) -> None:
        """`runs`: what may have filled in the local document; the first one counts."""
        self._runs = runs
        self._local = local
        self._copies: dict[tuple[int, _As], _FilledCopy] = {}

    def lists(self, sides: SlotSides) -> tuple[SlotSides, SlotSides]:
        """A list, filled in: there, items have one key on all sides if that is made of setters.

        Once with the merged setters, and once with one value for all, whatever their names are.
        """
        found = [slot for slot in sides if isinstance(slot, Slot)]
        has_setters = any(_is_marked(s.document, s.node.start, s.node.end) for s in found)
        if not self._runs or not has_setters or any(map(pattern_of, sides)):
            return sides, sides

        def filled(kind: _As) -> SlotSides:
            copies = (
                slot if isinstance(slot, Missing) else self._copy(slot.document, kind).slot(slot)
                for slot in sides
            )
            return Sides(*copies)

        return filled("merged"), filled("alike")

    def arriving(self, slot: Slot) -> Slot:
        """A value of upstream as it comes here."""
        is_same = not self._runs or self._runs[0].are_upstreams
        return slot if is_same else self._copy(slot.document, "arriving").slot(slot)

    def arrival(self, decision: Decision) -> Decision:
        """The decision with other values, where setters end with others than upstream has.

        Where that is just what the local setters give here, too, nothing of upstream's arrives, and
        the value stays as it is.
        """
        if not self._runs or self._runs[0].are_upstreams or not decision.edits:
            return decision
        edits, stays = [], [decision.local]
        result = decision.result
        for edit in decision.edits:
            if (
                isinstance(edit, SetValue | SetRoot | InsertEntry)
                and not isinstance(content := edit.content, FromData)
                and _has_setters(content)
            ):
                new_content = self._copy(content.document, "arriving").content(content)
                old, new = _data_in(content), _data_in(new_content)
                result = _exchanged(result, old, new)
                if old != new and isinstance(edit, SetValue):
                    stays.append(self._filled_here(edit))
                edit = replace(edit, content=new_content)
            edits.append(edit)
        if result == decision.result:
            return decision._replace(edits=tuple(edits))
        if result in stays:
            withheld = decision._replace(kind=Kind.WITHHELD, rule=Rule.DERIVED, edits=())
            return withheld._replace(result=decision.local, note=GIVEN_HERE)
        return decision._replace(
            rule=Rule.DERIVED if decision.kind is Kind.APPLIED else decision.rule,
            upstream=result if decision.result == decision.upstream else decision.upstream,
            result=result,
            edits=tuple(edits),
            note="; ".join(filter(None, (decision.note, SUBSTITUTED))),
        )

    def _filled_here(self, edit: SetValue) -> MaybeValue:
        """What the functions make of the present value before the merge."""
        return self._local_copy.twin(edit.collection).entries[edit.index].value.data

    @cached_property
    def _local_copy(self) -> _FilledCopy:
        assert self._local
        return _FilledCopy(self._local, _filled(self._local, self._runs[0].local))

    def _copy(self, document: Document, kind: _As) -> _FilledCopy:
        key = id(document), kind
        if key not in self._copies:
            if kind == "arriving":
                new = substitute_incoming(document, self._runs[0])
            elif kind == "merged":
                new = _filled(document, self._runs[0].merged)
            else:
                new = _filled(document, dict.fromkeys(names_in(document.text), "${}"))
            self._copies[key] = _FilledCopy(document, new)
        return self._copies[key]


class _FilledCopy:
    """A document beside the same one as the functions fill it in."""

    def __init__(self, document: Document, filled: Document) -> None:
        self._filled = filled
        self._collections: dict[int, nodes.Collection] = {}
        pending = [(document.root, filled.root)]
        while pending and filled is not document:
            one, other = pending.pop()
            if isinstance(one, nodes.Collection) and isinstance(other, nodes.Collection):
                self._collections[id(one)] = other
                pairs = zip(one.entries, other.entries, strict=False)  # a list may have grown
                pending += ((entry.value, twin.value) for entry, twin in pairs)

    def twin(self, collection: nodes.Collection) -> nodes.Collection:
        """The same collection, filled in."""
        return self._collections.get(id(collection), collection)

    def slot(self, slot: Slot) -> Slot:
        """The same place, filled in."""
        if slot.collection is None:
            return Slot(self._filled, None, 0, self._filled.root or slot.node)
        collection = self._collections.get(id(slot.collection))
        if collection is None:
            return slot
        node = collection.entries[slot.position].value
        return Slot(self._filled, collection, slot.position, node)

    def content(self, content: FromEntry | FromRoot) -> FromEntry | FromRoot:
        """The same content, filled in."""
        if isinstance(content, FromRoot):
            return FromRoot(self._filled)
        collection = self._collections.get(id(content.collection))
        if collection is None:
            return content
        return replace(content, document=self._filled, collection=collection)


def _has_setters(content: FromEntry | FromRoot) -> bool:
    if isinstance(content, FromRoot):
        return MARK in content.document.text
    entry = content.collection.entries[content.index]
    return _is_marked(content.document, (entry.key or entry.value).start, entry.value.end)


def _is_marked(document: Document, start: int, end: int) -> bool:
    """Is there the comment of a setter in a part of the text, or beside its end?"""
    return document.text.find(MARK, start, document.geometry.line_end(end)) >= 0


def _data_in(content: FromEntry | FromRoot) -> Value:
    if isinstance(content, FromRoot):
        return content.document.data
    return content.collection.entries[content.index].value.data


def _exchanged(result: MaybeValue, old: Value, new: Value) -> MaybeValue:
    """The result with a value exchanged: as a whole, or of several fields that are one unit."""
    if result == old:
        return new
    if isinstance(result, dict):
        return {key: new if value == old else value for key, value in result.items()}
    return result


def is_substituted(original: Slot | Missing, local: Slot, runs: Sequence[Setters]) -> bool:
    """Is the local value just what its pattern gives with the local setters?"""
    pattern, data = pattern_of(local), local.node.data
    parts = parts_in(pattern, data_of(original))
    return any(fill_in(pattern, values.local, data, parts) == data for values in runs)


def unsubstituted(original: Slot | Missing, local: Slot, runs: Sequence[Setters]) -> Value:
    """The local value, in which all that setters filled in is as the original has it.

    Where the pattern is another one, somebody edited it here.
    """
    data = local.node.data
    if isinstance(original, Missing) or original.node.data == data or not runs:
        return data
    if pattern_of(original) == pattern_of(local) and is_substituted(original, local, runs):
        return original.node.data
    if is_map(original) and is_map(local):
        fields = Fields(Sides(original, MISSING, local))
        places = [(key, fields.slots(key)) for key in fields.data.local]
        return {
            key: unsubstituted(one, other, runs)
            for key, (one, _, other) in places
            if isinstance(other, Slot)
        }
    if is_list(original) and is_list(local):
        count = len(collection_in(local).entries)
        if count == len(collection_in(original).entries):
            return [unsubstituted(child(original, i), child(local, i), runs) for i in range(count)]
    return data


def edited_by_upstream(original: Slot | Missing, upstream: Slot, runs: Sequence[Setters]) -> Value:
    """Upstream's value, in which all that its own setters filled in is as the original has it."""
    return unsubstituted(original, upstream, upstream_setters(runs))


def upstream_setters(runs: Sequence[Setters]) -> list[Setters]:
    """Return the setter values that may have been substituted into upstream's version."""
    return [Setters(values.upstream, {}) for values in runs]


def _merged(sides: Sides[dict[str, str]]) -> dict[str, str]:
    """The parts of upstream's text, each as it is merged; without those that collide."""
    merged: dict[str, str] = {}
    for name in sides.upstream:
        part = Sides(*(parts.get(name, MISSING) for parts in sides))
        outcome = decide(*part)
        result = part.upstream if outcome and outcome.winner == "upstream" else part.local
        if isinstance(result, str) and not (outcome and outcome.kind is Kind.COLLISION):
            merged[name] = result
    return merged
