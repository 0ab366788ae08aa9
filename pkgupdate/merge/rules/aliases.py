"""Aliases that not all sides have: they may not change what nobody changed.

An alias is a way to write a value, so a merge has to mean what it would if those that one side
added, took away or moved were written out. They say one thing beyond that: a new alias stands for
whatever becomes of the anchored value, if it was shared before (those who edit it know that), or
if the place had no such value.

So a document with such aliases is merged as it is, and with them written out. If both mean the
same, the first result stands. Else as few of them are written out as it takes. So it is, too, where
places with aliases came out other than the sides that changed them have them.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Hashable, Iterable, Iterator
from itertools import chain
from typing import Final, NamedTuple, TypeAlias

from pkgupdate.document.document import Document
from pkgupdate.document.nodes import Alias, Node
from pkgupdate.document.values import Value
from pkgupdate.document.write.anchors import is_same_anchor
from pkgupdate.document.write.changeset import group_edits
from pkgupdate.document.write.edits import Edit, OnCopy
from pkgupdate.document.write.intent import Intent, apply_to_data
from pkgupdate.merge.decisions import Decision, Kind, Place, Rule, Subject
from pkgupdate.merge.judge import Case, remark
from pkgupdate.merge.rules.anchors import (
    MERGE_KEY,
    Meaning,
    Shares,
    Way,
    merged_fields,
    without_merge_keys,
)
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.slots import Slot, freeze

Merge: TypeAlias = "Callable[[Sides[Document | None]], list[Decision]]"


class _Spot(NamedTuple):
    """A place whose alias is written out, in the local version or in the others."""

    way: Way
    is_local: bool


class _Merged(NamedTuple):
    """A merge with some aliases written out, and what the document means after it."""

    written_out: list[_Spot]
    decisions: list[Decision]
    meant: Meaning
    collisions: int

    def allows(self, other: _Merged) -> bool:
        """Does another result mean the same, and hide no collision?"""
        return other.meant.value == self.meant.value and other.collisions == self.collisions

    def differs(self, other: _Merged, place: Way) -> bool:
        """Does another result mean something else at a place?"""
        return self.meant.at(place) != other.meant.at(place)


_FEW: Final = 8
"""If more aliases change something, there is no look at which of them could stay after all."""


def merge_by_meaning(
    documents: Sides[Document | None], place: Place, merge: Merge, found: list[Decision]
) -> list[Decision]:
    """The decisions of a merge in which no alias changes what nobody changed.

    merge: merges three versions. found: what it decided about these ones.
    """
    assert documents.local is not None
    shares = documents.map(Shares)
    _look_ahead(shares, documents.local, _edits(found))
    ways = sorted({*_in_doubt(shares), *_astray(shares)}, key=repr)
    if not ways:
        return found
    _follow(shares)

    def merged(written_out: list[_Spot]) -> _Merged:
        here, there = (
            [spot.way for spot in written_out if spot.is_local is is_local]
            for is_local in (True, False)
        )
        copies = shares.map(
            lambda s: s.written_out(here if s is shares.local else there, shares.original)
        )
        local = copies.local
        assert local is not None
        decisions = merge(copies) if written_out else found
        collisions = sum(decision.kind is Kind.COLLISION for decision in decisions)
        meant = Meaning(apply_to_data(local, _edits(decisions)))
        if local is not documents.local:
            copy = OnCopy(local)
            decisions = [d._replace(edits=(copy, *d.edits)) if d.edits else d for d in decisions]
        return _Merged(written_out, decisions, meant, collisions)

    spots = [_Spot(way, True) for way in ways if way in shares.local.aliases]
    spots += [_Spot(way, False) for way in ways]
    wanted, as_it_is = merged(spots), merged([])
    places = {way: _certain(_place(way)) for way in ways}
    changed = [s for s in spots if as_it_is.differs(wanted, places[s.way])]
    others = [spot for spot in changed if not spot.is_local]
    results = chain([as_it_is], map(merged, (others, changed)))
    best = next(filter(wanted.allows, results), wanted)
    for spot in best.written_out if len(best.written_out) <= _FEW else ():
        less = merged([other for other in best.written_out if other is not spot])
        best = less if wanted.allows(less) else best
    return _with_notes(best.decisions, _remarks(shares, best.written_out, place))


def _with_notes(decisions: list[Decision], notes: Iterable[Decision]) -> list[Decision]:
    paths = [d.path for d in decisions if d.subject is Subject.VALUE]
    told = {path[:length] for path in paths for length in range(len(path) + 1)}
    return decisions + [note for note in notes if note.path not in told]


def _remarks(shares: Sides[Shares], written_out: list[_Spot], place: Place) -> Iterator[Decision]:
    """Tell which local aliases are written out, and which ones of upstream do not arrive."""
    original, upstream, local = shares
    for way, is_local in written_out:
        side = local if is_local else upstream
        aliases = side.aliases.get(way, {})
        names = ", ".join(f"*{alias.name}" for alias in aliases.values())
        if is_local:
            note = f"{names} is written out, as it stands for another value now"
        elif aliases.keys() - original.aliases.get(way, {}).keys():
            note = f"upstream has {names} here, which stands for another value"
        else:
            continue
        yield remark(Case(place, side.paths[way]), Rule.UPSTREAM_ONLY, note)


def _edits(decisions: list[Decision]) -> list[Edit]:
    return [edit for decision in decisions for edit in decision.edits]


def moved_values(documents: Sides[Document | None]) -> Sides[dict[int, Slot]]:
    """Values that a side shares among the same places as local, but writes at another one.

    By the identity of what local has there. Where that is the value, it is the side's own one, so
    that they are merged; where it is an alias, that very alias, since nothing changes.
    """
    shares = documents.map(Shares)

    def moved(side: Shares) -> dict[int, Slot]:
        local = shares.local
        common = {way for way in side.nodes.keys() & local.nodes.keys() if None not in way}
        there = side.groups(common)
        return {
            id(local.slot(way).node): side.slot(there[places]) if way == owner else local.slot(way)
            for places, owner in local.groups(common).items()
            if there.get(places, owner) != owner
            for way in places
        }

    return shares.map(moved)


def _in_doubt(shares: Sides[Shares]) -> Iterator[Way]:
    """The places whose aliases might change what nobody changed.

    An alias that another one takes the place of says what it stands for, unless both had one value,
    or values that were equal, of which the new one was not shared.
    Items of lists without names are paired by their aliases.
    """
    original, upstream, local = shares
    for side, other in ((upstream, local), (local, upstream)):
        known = original.shared | other.shared
        for way in side.aliases.keys() | original.aliases.keys():
            before, now = original.aliases.get(way, {}), side.aliases.get(way, {})
            new = [to for to in now if to not in before]
            if way[-1] is None:
                new = [to for to in new if to not in known]
            if new:
                brought = [now[to].data for to in new]
                replaced = [alias.data for alias in before.values() if way[-1] is not None]
                is_in_doubt = _was_there(original, other, way, brought) or any(
                    original.share(way, to) or (to not in known and now[to].data in replaced)
                    for to in new
                )
            else:
                gone = [alias.data for to, alias in before.items() if to not in now]
                is_in_doubt = bool(gone) and _is_written_out(original, side, way, gone)
            if is_in_doubt:
                yield way


def _astray(shares: Sides[Shares]) -> Iterator[Way]:
    """The places of aliases where a merge gave other values than a side that alone changed them.

    Where both did, the values in a list still have to add up if its aliases stand for items of
    another one: they may have been taken for other ones, or be left with what went away.
    """
    original, upstream, local = shares
    known: dict[Way, bool] = {}
    for way in {way for side in shares for way in side.aliases}:
        place = _certain(_place(way))
        if place not in known:
            changed = [s for s in (upstream, local) if not s.has_same(place, original)]
            if len(changed) < 2:
                known[place] = not (changed or [local])[0].has_become(place)
            elif None in way and any(side.refers_to_items(way) for side in shares):
                known[place] = not _adds_up(shares, place)
        if known.get(place):
            yield way


def _adds_up(shares: Sides[Shares], place: Way) -> bool:
    """Has a place after the merge what both sides added to it, and nothing that one took away?"""
    original, upstream, local = (
        Counter(
            leaf
            for node in side.nodes.get(place, ())
            for leaf in _leaves(without_merge_keys(node.data))
        )
        for side in shares
    )
    merged = shares.local.merged.at(place)
    upstream.update(local)
    upstream.subtract(original)
    return +upstream == Counter(() if merged is None else _leaves(merged))


def _leaves(value: Value, above: Way = ()) -> Iterator[tuple[Way, Hashable]]:
    """The single values in a value, each with the keys around it."""
    if isinstance(value, dict):
        for key, item in value.items():
            yield from _leaves(item, (*above, key))
    elif isinstance(value, list):
        for item in value:
            yield from _leaves(item, above)
    else:
        yield above, freeze(value)


def _was_there(original: Shares, other: Shares, way: Way, brought: list[Value]) -> bool:
    """Did what new aliases bring stand there in part, or did the other side edit the place?"""
    place = _place(way)
    stood = [node.data for node in original.nodes.get(place, ()) if not isinstance(node, Alias)]
    return (way[-1] is not None and original.spelled(place) != other.spelled(place)) or any(
        _have_common(old, new) for old in stood for new in brought
    )


def _is_written_out(original: Shares, side: Shares, way: Way, gone: list[Value]) -> bool:
    """Does a side have the value, fields or items of its own for which it had aliases?

    What has nothing in common with them is another value, which no change of theirs concerns.
    """
    if way[-1] == MERGE_KEY:
        before, now = (
            {key for node in s.nodes.get(_place(way), ()) for key in _keys(node.data)}
            for s in (original, side)
        )
        brought = {*merged_fields(gone)}
        return bool(now) and (brought <= now or not brought.isdisjoint(now - before))
    stood, stands = (
        [node.data for node in s.nodes.get(way, ()) if not isinstance(node, Alias)]
        for s in (original, side)
    )
    return len(stood) < len(stands) and any(
        own == value
        or (isinstance(own, list) and isinstance(value, list))
        or not {*_keys(own)}.isdisjoint(_keys(value))
        for own in stands
        for value in gone
    )


def _keys(value: Value) -> Iterable[Value]:
    return value if isinstance(value, dict) else ()


def _place(way: Way) -> Way:
    """Where the value is: with a merge key, the map that has it."""
    return way[:-1] if way[-1] == MERGE_KEY else way


def _certain(place: Way) -> Way:
    """The place, or the list around it that has an item without a name."""
    return place[: place.index(None)] if None in place else place


def _look_ahead(shares: Sides[Shares], document: Document, edits: list[Edit]) -> None:
    """Tell all sides what the local document means after a merge with its aliases."""
    intent = Intent(document, group_edits(edits))
    merged = Meaning(intent.data())
    for side in shares:
        side.merged = merged
        for aliases in side.aliases.values():
            for to, alias in aliases.items():
                if id(alias.target) not in side.becomes:
                    value = merged.at(to)
                    if value is None:  # perhaps what tells the item is what was edited
                        value = _in_its_place(alias.target, side, shares.original, intent)
                    side.becomes[id(alias.target)] = value


def _in_its_place(target: Node, side: Shares, original: Shares, intent: Intent) -> Value:
    """What becomes of an anchored value: what local made of it, or what the merge does."""
    assert side.document is not None
    before = original.document.anchored.get(target.anchor, ()) if original.document else ()
    for node in intent.document.anchored.get(target.anchor, ()):
        is_edited = all(node.data != old.data for old in before)
        if node is target or (
            is_edited and is_same_anchor(intent.document, node, side.document, target)
        ):
            return without_merge_keys(intent.of_target(node))
    return target.data


def _follow(shares: Sides[Shares]) -> None:
    """Let new aliases stand for what becomes of values that were shared before."""
    original, upstream, local = shares
    for side, other in ((upstream, local), (local, upstream)):
        known = original.shared | other.shared
        for way, aliases in side.aliases.items():
            for to, alias in aliases.items():
                if to in known and not original.share(way, to):
                    side.follow[id(alias)] = side.becomes[id(alias.target)]


def _have_common(one: Value, other: Value) -> bool:
    """Is any part of two values the same?"""
    if isinstance(one, dict) and isinstance(other, dict):
        return any(_have_common(one[key], other[key]) for key in one.keys() & other.keys())
    return one == other
