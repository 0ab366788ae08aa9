"""Follow nested entries when one side joins two list items or splits one, as with RBAC rules.

Such an entry looks new, but the original has it in an item with the same sibling fields. If the
other side deleted it, it stays deleted.
"""

from collections import defaultdict
from collections.abc import Collection, Hashable, Iterator, Mapping
from itertools import product
from typing import NamedTuple

from pkgupdate.document.values import Value, key_text
from pkgupdate.field_paths import Path, Segment
from pkgupdate.matching.thresholds import MAX_ITEM_PAIRS, SIMILAR_ITEM
from pkgupdate.merge.match.rows import LOCAL, UPSTREAM, Items, Row
from pkgupdate.merge.match.same_item import is_edit_of_same_value
from pkgupdate.merge.match.similarity import similarity
from pkgupdate.merge.slots import Slot, SlotSides, to_hashable

type _FieldPath = tuple[str, ...]
"""The field path of a list inside an item."""


class _Owner(NamedTuple):
    """Identifies a nested list by its field path and the other fields of its item."""

    field: _FieldPath
    siblings: Hashable


def find_joined_items(
    original: list[Value], side: list[Value], own: dict[int, int], other: dict[int, int]
) -> Iterator[tuple[int, int, int]]:
    """Find items that join two original items, of which the other side deleted one.

    own, other: the matches of both sides. Yields the positions (deleted, surviving, joined).
    """
    surviving = other.keys() - own.keys()
    new = sorted({*range(len(side))} - {*own.values()})
    deleted = [i for i in range(len(original)) if i not in other]
    if not surviving or len(deleted) * (len(new) + 1) > MAX_ITEM_PAIRS:
        return
    for i in deleted:
        for y in [own[i]] if i in own else new:
            rest = _extra_entries(side[y], original[i])
            sources = [x for x in surviving if rest and _has_entry_from_original(rest, original[x])]
            scores = [(similarity(original[x], side[y], ignore_extra=True), x) for x in sources]
            score, x = max(scores, default=(0.0, 0))
            if score >= SIMILAR_ITEM:
                surviving.remove(x)
                yield i, x, y
                break


def _extra_entries(joined: Value, part: Value) -> Value:
    """Return the entries that `joined` adds to the lists of `part`, if it contains those lists."""
    if isinstance(joined, list) and isinstance(part, list):
        contains_part = all(item in joined for item in part)
        return [item for item in joined if item not in part] if contains_part else []
    if not isinstance(joined, dict) or not isinstance(part, dict):
        return []
    found = {key: _extra_entries(joined[key], part[key]) for key in joined.keys() & part.keys()}
    return {key: value for key, value in found.items() if value}


def _has_entry_from_original(rest: Value, old: Value) -> bool:
    """Return whether any entry of `rest` comes from `old`, possibly edited."""
    if isinstance(rest, dict) and isinstance(old, dict):
        return any(
            _has_entry_from_original(value, old[key]) for key, value in rest.items() if key in old
        )
    if isinstance(rest, list) and isinstance(old, list):
        return any(_is_edited_copy(one, other) for one, other in product(old, rest))
    return False


def _is_edited_copy(old: Value, new: Value) -> bool:
    """Return whether every string in an entry resembles its old value."""
    if isinstance(old, dict) and isinstance(new, dict):
        return all(_is_edited_copy(old[key], new[key]) for key in old.keys() & new.keys())
    return not isinstance(old, str) or is_edit_of_same_value(old, new)


class MovedEntries:
    """Tracks the regrouped entries of one document. Outer lists must be searched first."""

    def __init__(self) -> None:
        self._found: dict[Path, frozenset[Hashable]] = defaultdict(frozenset)

    def record_moved_entries(
        self, path: Path, items: Items, rows: Mapping[Segment, Row]
    ) -> Iterator[tuple[Path, str]]:
        """Record entries that one side moved between items and the other side deleted.

        Yields the path and a note for each new item that restores such an entry among others.
        """
        if len(rows) < 2:
            return
        for side, other in ((UPSTREAM, LOCAL), (LOCAL, UPSTREAM)):
            deleted = _deleted_entries(items, rows.values(), side, other)
            if not deleted:
                continue
            for segment, row in rows.items():
                if (place := row[side]) is None:
                    continue
                for held, entries in _nested_lists(items, row, side):
                    restored = entries & frozenset().union(
                        *(deleted.get(each, ()) for each in held)
                    )
                    if row.count(None) < 2:
                        self._found[*path, segment, *held[0].field] |= restored
                    elif restored == entries:
                        self._found[path] |= {to_hashable(items[side][place])}
                    elif restored:
                        who = "was deleted locally" if side == UPSTREAM else "upstream deleted"
                        yield (*path, segment), f"the new item holds something that {who}"

    def add_original_version(self, path: Path, slots: SlotSides) -> SlotSides:
        """Give a regrouped entry an original version, so that its deletion applies."""
        found = [slot for slot in slots if isinstance(slot, Slot)]
        if len(found) == 1 and to_hashable(found[0].node.data) in self._found.get(path, ()):
            return slots._replace(original=found[0])
        return slots


def _deleted_entries(
    items: Items, rows: Collection[Row], side: int, other: int
) -> dict[_Owner, frozenset[Hashable]]:
    """Return the entries that side `other` purely deleted. An upstream move is not a deletion."""
    deleted: dict[_Owner, frozenset[Hashable]] = defaultdict(frozenset)
    for row in rows:
        if row.original is None or (row[side] is None) != (row[other] is None):
            continue
        place, original = row[other], items.original[row.original]
        if place is not None and items[other][place] == original:
            continue
        left = {} if place is None else _nested_list_entries(items[other][place])
        for field, before in _nested_list_entries(original).items():
            entries = left.get(field, frozenset())
            if entries < before:
                deleted[_Owner(field, _item_without_list(original, field))] |= before - entries
    if deleted and other == UPSTREAM:
        for row in rows:
            for held, entries in _nested_lists(items, row, other):
                for each in deleted.keys() & {*held}:
                    deleted[each] -= entries
    return deleted


def _nested_lists(
    items: Items, row: Row, side: int
) -> Iterator[tuple[list[_Owner], frozenset[Hashable]]]:
    """Yield the entries of each list in an item, with its current and original owner."""
    if (place := row[side]) is None:
        return
    item = items[side][place]
    before = item if row.original is None else items.original[row.original]
    for field, entries in _nested_list_entries(item).items():
        if entries:
            yield [_Owner(field, _item_without_list(of, field)) for of in (item, before)], entries


def _nested_list_entries(
    value: Value, field: _FieldPath = ()
) -> dict[_FieldPath, frozenset[Hashable]]:
    """Return the entries of an item's nested lists by field path."""
    if isinstance(value, list):
        return {field: frozenset(map(to_hashable, value))}
    found: dict[_FieldPath, frozenset[Hashable]] = {}
    if isinstance(value, dict):
        for key, held in value.items():
            found |= _nested_list_entries(held, (*field, key_text(key)))
    return found


def _item_without_list(item: Value, field: _FieldPath) -> Hashable:
    """Return an item without the list at `field`."""

    def remove_path(value: Value, path: _FieldPath) -> Value:
        if not path or not isinstance(value, dict):
            return []
        return {
            key: remove_path(held, path[1:]) if key_text(key) == path[0] else held
            for key, held in value.items()
        }

    return to_hashable(remove_path(item, field))
