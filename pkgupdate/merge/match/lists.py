"""Lists: how the items of the three sides find their partners.

The first of these that fits:

1. a schema (Kubernetes, CRD, policy) calls the list atomic: it is one value;
2. it is a set by schema: items are their own keys;
3. it has merge keys by schema: associative by these; an item that has another key on one side is
   known by its `name`, if it has one (a port whose number changed), or by all its other contents;
4. its items are resources: associative by group, kind, namespace and name;
5. nothing is known, and every item on all sides has a distinct scalar `name`: associative by it,
   and an item that has another name on one side is known by all its other contents;
6. otherwise positional: items pair by value, by what tells them apart, by similarity and by
   place (see `sequence`).

Keys that repeat (2, 3, 4) make the list positional; a note says so. A positional list is one value
if both sides changed it and one of them replaced all of its items: two commands make no third. So
is one that both sides created, unless it holds nothing but maps.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Callable, Collection, Hashable, Sequence
from functools import partial
from itertools import product
from typing import TYPE_CHECKING, Final, NamedTuple, TypeAlias

from pkgupdate.document.nodes import Alias, walk
from pkgupdate.document.values import MISSING, NULL, MaybeValue, Missing, Typed, Value, key_text
from pkgupdate.document.write.anchors import is_same_anchor
from pkgupdate.merge.match.cli_flags import edited_options
from pkgupdate.merge.match.inferred_keys import (
    fields_of,
    image_name,
    overrides_image,
    tells_it,
    texts_in,
)
from pkgupdate.merge.match.item_references import is_named_anew
from pkgupdate.merge.match.listed_resources import by_former_identity, by_identity
from pkgupdate.merge.match.positional import match_items, replaces_all
from pkgupdate.merge.match.same_item import without_keys
from pkgupdate.merge.policy import Refinements
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.slots import Slot, SlotSides, child, collection_in, freeze, is_list, with_names
from pkgupdate.paths import Foreign, Keyed, Path, Segment, format_path
from pkgupdate.regex import regex
from pkgupdate.schema import ListRule, Schema

if TYPE_CHECKING:
    from pkgupdate.document.document import Document

KeyOf: TypeAlias = "Callable[[Value], Keyed | None]"
"""What tells an item of a list apart from the others: its merge key."""

Row = Sides[int | None]
"""Which items of the three sides are the same one, by position."""


_REFERENCES: Final = regex(r"\w*[rR]efs|services")
"""Lists that name where requests go or whom to trust: what was replaced counts no more beside the
new ones, though each of these has a name."""
CLAIM: Final = "PersistentVolumeClaim"
"""The type of what a StatefulSet makes a volume of for each pod."""


class Matching(NamedTuple):
    """The items of a list, one row for each; `segments` name them in paths.

    new_keys: the items that were renamed, with the fields that they were known by.
    """

    rows: list[Row]
    segments: list[Segment]
    has_repeats: bool = False
    is_replaced: bool = False
    """Is the list one value after all, since a side put another one in its place?"""
    new_keys: frozenset[tuple[Segment, str]] = frozenset()
    edited_options: frozenset[Segment] = frozenset()
    """Options that one side deleted, while the other one gave them another value."""

    def replaces_references(self, path: Path) -> bool:
        """Did one side put others in the place of all old references, and the other add some?"""
        if not path or not _REFERENCES.fullmatch(str(path[-1])):
            return False
        old = [row for row in self.rows if row.original is not None]
        new = [row for row in self.rows if row.original is None]
        return bool(old) and any(
            all(row[here] is None for row in old)
            and any(row[here] is not None for row in new)
            and any(row[here] is None for row in new)
            for here in (1, 2)
        )

    def names(self, numbers: Sequence[int]) -> MaybeValue:
        """How rows are called in paths."""
        return [format_path((self.segments[number],)) for number in numbers]

    @property
    def has_keys(self) -> bool:
        """Are the items known by keys, not by their positions?"""
        return any(isinstance(segment, Keyed) for segment in self.segments)

    def local_index(self, number: int | None) -> int:
        """Where the item of a row is in the local list; -1: nowhere."""
        index = None if number is None else self.rows[number].local
        return -1 if index is None else index


def match(
    sides: SlotSides,
    schema: Schema,
    refinements: Refinements,
    in_use: Collection[Keyed] = frozenset(),
) -> Matching | None:
    """Pair the items by the first rule that fits; None: the list is one value.

    in_use: names that items have to keep.
    """
    items = sides.map(items_of)
    rule = schema.list_rule
    if rule is not None and rule.kind == "atomic":
        return None
    key_of: KeyOf | None = None
    if rule is not None:
        key_of = by_value if rule.kind == "set" else by_rule(rule)
    elif not refinements.pairs_items:
        return None
    elif schema.type_name == CLAIM and refinements.follows_contents:
        named = items.map(lambda side: [_named_claim(item) for item in side])
        if matching := match_by_key(named, by_name):
            return by_position(join_renamed(matching, named, sides, ["name"], in_use).rows)
    elif schema.items().is_resource:
        key_of = by_identity
    has_repeats = False
    if key_of is not None:
        matching = match_resources(items) if key_of is by_identity else match_by_key(items, key_of)
        if matching is not None and rule is not None and rule.kind == "set":
            return by_position(matching.rows)
        if matching is not None and rule is not None:
            if refinements.follows_names:
                is_port = "protocol" in rule.keys
                is_only_one = is_port and all(len(side) == 1 for side in items)
                matching = join_rows(matching, items, _name_or_none if is_only_one else by_name)
                if is_port:
                    matching = _join_added(matching, items, by_name)
            if refinements.follows_contents:
                matching = join_renamed(matching, items, sides, rule.keys, in_use)
        if matching is not None:
            return matching
        has_repeats = all(keys_of(side, key_of) is not None for side in items)
    elif not schema.is_known:
        matching = match_by_key(items, by_name)
        if matching is not None:
            return join_renamed(matching, items, sides, ["name"])
    if not refinements.pairs_items:
        return None
    has_only_maps = all(isinstance(item, dict) for side in items for item in side)
    if not is_list(sides.original) and not has_only_maps:
        return None
    names = sides.map(lambda slot: _names_in(slot, sides.local))
    matching = by_position(match_items(items, names=names))
    if {str, Typed} <= {type(item) for side in items for item in side}:
        # one side may have put quotes around it
        matching = _join_added(join_rows(matching, items, by_value), items, by_value)
    rows = matching.rows
    if refinements.follows_names and has_only_maps:
        counts = [Counter(map(by_name, side)) for side in items]
        repeated = {name for side in counts for name, count in side.items() if count > 1}
        matching = join_rows(matching, items, partial(_only_name, repeated=repeated))
    options = frozenset(matching.segments[number] for number in edited_options(items, rows))
    return matching._replace(
        has_repeats=has_repeats,
        is_replaced=replaces_all(items, rows, names),
        edited_options=options,
    )


def match_by_key(items: Sides[list[Value]], key_of: KeyOf) -> Matching | None:
    """Pair items by key; None if an item has none or a side has one twice."""
    keys = [keys_of(side, key_of) for side in items]
    found: list[dict[Segment, int]] = []
    for side in keys:
        if side is None or len(set(side)) < len(side):
            return None
        found.append({key: i for i, key in enumerate(side)})
    original, upstream, local = found
    segments = list({**local, **upstream, **original})
    rows = [Sides(original.get(s), upstream.get(s), local.get(s)) for s in segments]
    return Matching(rows, segments)


def match_resources(items: Sides[list[Value]]) -> Matching | None:
    """The same for resources, which are no others because all went into another namespace."""
    matching = match_by_key(items, by_identity)
    return matching and join_rows(matching, items, by_former_identity(items))


def join_rows(
    matching: Matching,
    items: Sides[list[Value]],
    mark_of: Callable[[Value], Hashable | None],
    *,
    is_wanted: Callable[[Row, Row], bool] = lambda old, new: True,
) -> Matching:
    """Make one row of an item that has another key on one side: it goes by two rows so far.

    It keeps the name that it has here, else the old one.

    mark_of: what tells that item by (None: nothing does). Items that share a mark stay apart.
    is_wanted: may the row of an item, as it was, be joined with the row of a new one?
    """
    rows = dict(zip(matching.segments, matching.rows, strict=True))
    for pick in (1, 2):
        side = tuple(items)[pick]
        gone, new = defaultdict(list), defaultdict(list)
        for segment, row in rows.items():
            index = tuple(row)[pick]
            if row.original is not None and index is None:
                gone[mark_of(items.original[row.original])].append(segment)
            elif row.original is None and index is not None:
                new[mark_of(side[index])].append(segment)
        for mark in gone.keys() & new.keys() - {None}:
            if len(gone[mark]) == len(new[mark]) == 1:
                old_segment, new_segment = gone[mark][0], new[mark][0]
                if is_wanted(rows[old_segment], rows[new_segment]):
                    segments = (
                        (new_segment, old_segment) if pick == 2 else (old_segment, new_segment)
                    )
                    _join(rows, *segments)
    return matching._replace(rows=list(rows.values()), segments=list(rows))


def _join_added(matching: Matching, items: Sides[list[Value]], key_of: KeyOf) -> Matching:
    """Make one row of an item that both sides added, though not alike, such as a port of one name.

    Kubernetes lets no two ports of a service or container have the same name.
    """
    rows = dict(zip(matching.segments, matching.rows, strict=True))
    added: list[dict[Keyed | None, Segment]] = [
        {
            key_of(side[index]): segment
            for segment, row in rows.items()
            if (index := row[pick]) is not None and row.count(None) == 2
        }
        for pick, side in enumerate(items)
    ]
    _, upstream, local = added
    for name in local.keys() & upstream.keys() - {None}:
        _join(rows, local[name], upstream[name])
    return matching._replace(rows=list(rows.values()), segments=list(rows))


def _join(rows: dict[Segment, Row], kept: Segment, other: Segment) -> None:
    pairs = list(zip(rows[kept], rows[other], strict=True))
    if not any(a is not None and b is not None for a, b in pairs):
        del rows[other]
        rows[kept] = Sides(*(b if a is None else a for a, b in pairs))


def match_filled(matching: Matching, merged: Matching | None, alike: Matching | None) -> Matching:
    """Pair the items of a list in which setters fill in values.

    matching: the items as they are. merged: with the merged values of the setters, which tell best
        what is one item. alike: with one value for all setters. The first and the last one know an
        item, too, that has another setter on one side.
    """
    found = [matching, *(m for m in (merged, alike) if m and m.has_keys == matching.has_keys)]
    best = found[1] if merged in found and len(found[1].rows) <= len(matching.rows) else matching
    rows = dict(zip(best.segments, best.rows, strict=True))
    for pairs, pick in product(found, (1, 2)):
        gone = {row.original: segment for segment, row in rows.items() if row[pick] is None}
        new = {row[pick]: segment for segment, row in rows.items() if row.original is None}
        for pair in pairs.rows:
            if pair.original in gone and pair[pick] in new and None not in (pair[0], pair[pick]):
                segments = gone[pair.original], new[pair[pick]]
                _join(rows, *(segments if pick == 1 else reversed(segments)))
    return best._replace(
        rows=[*rows.values()],
        segments=[*rows],
        is_replaced=all(matching.is_replaced for matching in found),
    )


def join_renamed(
    matching: Matching,
    items: Sides[list[Value]],
    sides: SlotSides,
    keys: Collection[str],
    in_use: Collection[Keyed] = frozenset(),
) -> Matching:
    """Make one row of an item that got another key on one side.

    So the edits of the other side follow it, comments too, and what comes before it stays there.
    Such an item is told by its contents, if they say enough: all its fields but the `keys`. Where
    they say more than an image, that may have another tag. One that overrides an image is told by
    the end of its name, the longest one that fits. The other side may have taken the new
    key over already, in an earlier merge. It may also have added something that names the item by
    the old key: that would name nothing any more, so that the two rows stay apart. So they do where
    the old name is `in_use`.

    sides: where the list is, in the documents that may name an item.
    """

    def is_free(old: Row, new: Row) -> bool:
        was, now = (
            next(side[i] for side, i in zip(items, row, strict=True) if i is not None)
            for row in (old, new)
        )
        assert isinstance(was, dict) and isinstance(now, dict)
        if by_name(was) in in_use:
            return False
        names = [key_text(was[key]) for key in keys if key in was and was[key] != now.get(key)]
        return not any(
            i is not None and is_named_anew(name, side, sides.original)
            for side, i in zip(sides[1:], old[1:], strict=True)
            for name in names
        )

    def contents(item: Value) -> Hashable | None:
        rest = without_keys(item, keys)
        return freeze(rest) if tells_it(rest) else None

    def contents_but_tag(item: Value) -> Hashable | None:
        image = item.get("image") if isinstance(item, dict) else None
        if not isinstance(item, dict) or not isinstance(image, str):
            return None
        rest = {k: v for k, v in item.items() if k != "image" and k not in keys}
        return freeze({**rest, "image": image_name(image)}) if any(texts_in(rest)) else None

    joined = matching
    for mark_of in (contents, contents_but_tag):
        joined = join_rows(joined, items, mark_of, is_wanted=is_free)
    longest = max((len(_overridden_image(item)) for side in items for item in side), default=0)
    for length in range(longest, 0, -1):
        joined = join_rows(joined, items, partial(_end_of_image, length), is_wanted=is_free)
    before = dict(zip(matching.segments, matching.rows, strict=True))
    renamed = [s for s, row in zip(joined.segments, joined.rows, strict=True) if row != before[s]]
    return joined._replace(new_keys=frozenset(product(renamed, keys)))


def _overridden_image(item: Value) -> tuple[str, ...]:
    """The parts of the name of an image that an item of a kustomization's `images` is about."""
    name = item.get("name") if overrides_image(item) else None
    return tuple(image_name(name).split("/")) if isinstance(name, str) else ()


def _end_of_image(length: int, item: Value) -> tuple[str, ...] | None:
    """The last parts of that name; None if it has fewer.

    Those before them are others here where all images come from a mirror.
    """
    name = _overridden_image(item)
    return name[-length:] if len(name) >= length else None


def _named_claim(claim: Value) -> Value:
    """A template of a claim, which pods mount by the name in its metadata, with that as `name`."""
    metadata = claim.get("metadata") if isinstance(claim, dict) else None
    if not isinstance(claim, dict) or not isinstance(metadata, dict) or "name" not in metadata:
        return claim
    rest: dict[Value, Value] = {key: value for key, value in metadata.items() if key != "name"}
    return {**claim, "name": metadata["name"], "metadata": rest}


def by_position(rows: list[Row]) -> Matching:
    """Name the items by their local position, and those that local lacks so that each is unique."""

    def name(row: Row) -> Segment:
        if row.local is not None:
            return row.local
        if row.upstream is not None:
            return Foreign("+", row.upstream)
        assert row.original is not None
        return Foreign("~", row.original)

    return Matching(rows, [name(row) for row in rows])


def slots_of(sides: SlotSides, row: Row) -> SlotSides:
    """Where the items of a row are."""
    return Sides(
        *(
            MISSING if index is None or isinstance(slot, Missing) else child(slot, index)
            for slot, index in zip(sides, row, strict=True)
        )
    )


def positions(rows: Sequence[Row]) -> Sides[list[int]]:
    """The numbers of the rows in the order of each side."""

    def of_side(pick: int) -> list[int]:
        places = [(tuple(row)[pick], number) for number, row in enumerate(rows)]
        return [number for place, number in sorted((p, n) for p, n in places if p is not None)]

    return Sides(of_side(0), of_side(1), of_side(2))


def items_of(slot: Slot | Missing) -> list[Value]:
    """The canonical value of a list, else no items."""
    if is_list(slot):
        assert isinstance(slot.node.data, list)
        return slot.node.data
    return []


def _names_in(slot: Slot | Missing, local: Slot | Missing) -> dict[int, Hashable]:
    """What tells items whose data depend on an anchor, or aliases on them, by position.

    An alias is known by the name that its anchor has here.
    """
    if not is_list(slot) or not slot.document.tree.aliases:
        return {}
    names: dict[int, Hashable] = {}
    for i, entry in enumerate(collection_in(slot).entries):
        value = entry.value
        if isinstance(value, Alias):
            names[i] = f"*{_name_here(value, slot.document, local)}"
        elif value.anchor:
            names[i] = f"&{value.anchor}"
        elif any(isinstance(node, Alias) for node in walk(value)):
            names[i] = freeze(with_names(value))
    return names


def _name_here(alias: Alias, source: Document, local: Slot | Missing) -> str:
    here = None if isinstance(local, Missing) else local.document
    if here is None or alias.name in here.anchored:
        return alias.name
    targets = (target for named in here.anchored.values() for target in named)
    same = (t.anchor for t in targets if is_same_anchor(here, t, source, alias.target))
    return next(same, alias.name)


def keys_of(items: Sequence[Value], key_of: KeyOf) -> list[Keyed] | None:
    """The key of every item, None if one has none."""
    keys = []
    for item in items:
        key = key_of(item)
        if key is None:
            return None
        keys.append(key)
    return keys


def by_rule(rule: ListRule) -> KeyOf:
    """Keys as a schema states them. A key that an item leaves out has its default, if any."""

    def key_of(item: Value) -> Keyed | None:
        if not isinstance(item, dict):
            return None
        pairs: list[tuple[str, str]] = []
        for key in rule.keys:
            value = item.get(key, NULL)
            if isinstance(value, dict | list):
                return None
            if value != NULL:
                pairs.append((key, key_text(value)))
            elif key in rule.defaults:
                pairs.append((key, rule.defaults[key]))
        return Keyed(tuple(pairs)) if any(key in item for key in rule.keys) else None

    return key_of


def by_name(item: Value) -> Keyed | None:
    """The scalar `name`, where nothing is known of a list."""
    name = item.get("name", NULL) if isinstance(item, dict) else NULL
    if name == NULL or isinstance(name, dict | list):
        return None
    return Keyed((("name", key_text(name)),))


def _name_or_none(item: Value) -> Hashable:
    """The same for an only item, which needs no name to be known."""
    return by_name(item) or ()


def _only_name(item: Value, repeated: Collection[Keyed | None]) -> Keyed | None:
    """The same, unless several items of one side have it."""
    name = by_name(item)
    return None if name in repeated else name


def by_value(item: Value) -> Keyed | None:
    """A scalar in a set stands for itself."""
    return None if isinstance(item, dict | list) else Keyed((("=", key_text(item)),))


def segments_of(items: list[Value], schema: Schema) -> Sequence[Segment]:
    """How the items of one list alone are named in paths."""
    rule = schema.list_rule
    key_of = by_name if rule is None else by_rule(rule)
    keyed = (rule is not None and rule.kind == "map") or not schema.is_known
    keys = keys_of(items, key_of) if keyed else None
    return keys if keys is not None and len(set(keys)) == len(keys) else range(len(items))


def policy_names_of(items: list[Value], schema: Schema) -> Sequence[Segment]:
    """What policies call the items of one list: as paths do, else by any of their fields."""
    segments = segments_of(items, schema)
    has_positions = isinstance(segments, range)
    return [fields_of(item) for item in items] if has_positions else segments
