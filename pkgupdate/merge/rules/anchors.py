"""What a document shares by anchors, and what its places mean with all aliases written out."""

from __future__ import annotations

from collections.abc import Iterator, Set
from functools import cached_property
from typing import Final, TypeAlias

from pkgupdate.document.document import Document
from pkgupdate.document.nodes import Alias, Collection, Entry, Mapping, Node, Sequence, key_data
from pkgupdate.document.values import NULL, Typed, Value, key_text
from pkgupdate.document.write.anchors import places_of
from pkgupdate.document.write.apply import apply_edits
from pkgupdate.document.write.edits import (
    Content,
    DeleteEntry,
    Edit,
    FromData,
    FromEntry,
    InsertEntry,
    SetValue,
)
from pkgupdate.merge.match.inferred_keys import item_names
from pkgupdate.merge.slots import Slot, spelled, with_names
from pkgupdate.paths import Path

Way: TypeAlias = "tuple[Value | None, ...]"
"""Keys, and the names of list items (None for one without), that lead to a value."""
MERGE_KEY: Final = Typed("merge", "<<")


class Meaning:
    """What a document means, its merge keys taken over."""

    def __init__(self, value: Value) -> None:
        self.value = without_merge_keys(value)
        self._items: dict[int, dict[Value, Value]] = {}

    def at(self, way: Way) -> Value | None:
        """What stands at a place, if it can be told."""
        value = self.value
        for step in way:
            entries = self._named(value) if isinstance(value, list) else value
            if not isinstance(entries, dict) or step is None or step not in entries:
                return None
            value = entries[step]
        return value

    def _named(self, items: list[Value]) -> dict[Value, Value]:
        if id(items) not in self._items:
            self._items[id(items)] = dict(zip(item_names(items), items, strict=True))
        return self._items[id(items)]


class Shares:
    """What a document shares by anchors.

    nodes: what stands at each place. aliases: the aliases there, by the place that they refer to;
    those of a merge key are one place. follow: aliases that stand for another value than here.
    paths: what reports call the places of aliases. merged: what the local document means after a
    merge with its aliases; becomes: and what an anchored value does, by the identity of its node.
    """

    def __init__(self, document: Document | None) -> None:
        self.document = document
        self.nodes: dict[Way, list[Node]] = {}
        self.aliases: dict[Way, dict[Way, Alias]] = {}
        self.follow: dict[int, Value] = {}
        self.paths: dict[Way, Path] = {}
        self.merged = Meaning(NULL)
        self.becomes: dict[int, Value] = {}
        self._places: dict[Way, list[tuple[Collection, int]]] = {}
        self._names: dict[int, Way] = {}
        if document is not None and document.root is not None:
            self._visit(document.root, (), ())

    @property
    def shared(self) -> set[Way]:
        """The places whose values stand elsewhere, too, or may."""
        return {*self._names.values(), *self.aliases}

    def share(self, way: Way, other: Way) -> bool:
        """Do two places share a value?"""
        one, two = ({place, *self.aliases.get(place, ())} for place in (way, other))
        return not one.isdisjoint(two)

    def groups(self, common: Set[Way]) -> dict[frozenset[Way], Way]:
        """Which of these places have one value, and at which of them it is written."""
        groups = {way: {way} for way in self._names.values()}
        for user, aliases in self.aliases.items():
            for owner in aliases if user[-1] != MERGE_KEY else ():
                groups[owner].add(user)
        return {
            frozenset(common & places): owner for owner, places in groups.items() if owner in common
        }

    def has_same(self, place: Way, original: Shares) -> bool:
        """Does a place mean the same as in the original version, and by the same aliases?"""
        here, before = (side.nodes.get(place, ()) for side in (self, original))
        return [(n.data, with_names(n)) for n in here] == [(n.data, with_names(n)) for n in before]

    def refers_to_items(self, way: Way) -> bool:
        """Does an alias here stand for a value in a list?"""
        paths = self.document.anchor_paths if self.document else {}
        return any(
            isinstance(step, int)
            for alias in self.aliases.get(way, {}).values()
            for step in paths[id(alias.target)]
        )

    def has_become(self, place: Way) -> bool:
        """Does a place mean after the merge what it does here, or what became of its aliases?"""
        merged = self.merged.at(place)
        nodes = self.nodes.get(place)
        if merged is None or not nodes:
            return merged is None and not nodes
        # Of several aliases in items without names, only the last one is known.
        followed = spelled(nodes[0], lambda a: self.becomes.get(id(a.target), a.target.data))
        return merged in (without_merge_keys(nodes[0].data), without_merge_keys(followed))

    def slot(self, way: Way) -> Slot:
        """What stands at a place."""
        assert self.document is not None
        node = self.nodes[way][0]
        return Slot(self.document, *self._holders[id(node)], node)

    def spelled(self, way: Way) -> list[Value]:
        """What stands at a place, with each alias by the place that it refers to."""

        def of_alias(alias: Alias) -> Value:
            return Typed("alias", self._names.get(id(alias.target)))

        return [spelled(node, of_alias) for node in self.nodes.get(way, ())]

    def _visit(self, node: Node, way: Way, path: Path) -> None:
        self.nodes.setdefault(way, []).append(node)
        if node.anchor:
            self._names[id(node)] = (*way, f"&{node.anchor}") if None in way else way
        if not isinstance(node, Mapping | Sequence):
            return
        for index, (entry, step) in enumerate(zip(node.entries, _steps(node), strict=True)):
            inner = (*way, step)
            here = (*path, index if entry.key is None else key_text(key_data(entry)))
            aliases = [n for n in _bases(entry) if isinstance(n, Alias)]
            for alias in aliases:
                if id(alias.target) in self._names:  # it is no key
                    self.aliases.setdefault(inner, {})[self._names[id(alias.target)]] = alias
            if inner in self.aliases or _is_merge(entry):
                self._places.setdefault(inner, []).append((node, index))
                self.paths.setdefault(inner, here)
            if not _is_merge(entry):
                self._visit(entry.value, inner, here)

    def written_out(self, ways: list[Way], original: Shares) -> Document | None:
        """The document with the aliases at these places written out, and what is in them, too.

        original: how values are spelled that stand there already.
        """
        document = self.document
        ways = [way for way in ways if way in self._places]
        if document is None or not ways:
            return document
        edits = [edit for way in ways for edit in self._written_out(way, original)]
        text = apply_edits(document, edits)
        copy = Shares(Document(text, name=document.name, first_line=document.first_line))
        inner = (w for w in copy._places if any(len(w) > len(o) and w[: len(o)] == o for o in ways))
        return copy.written_out([*inner], original)

    def _written_out(self, way: Way, original: Shares) -> Iterator[Edit]:
        for collection, index in self._places.get(way, ()):
            entry = collection.entries[index]
            values = [self.follow.get(id(node), node.data) for node in _bases(entry)]
            if isinstance(collection, Mapping) and _is_merge(entry):
                yield DeleteEntry(collection, index)
                for key, value in merged_fields(values).items():
                    if collection.index(key) < 0:
                        yield InsertEntry(collection, index, key, FromData(value))
            elif isinstance(alias := entry.value, Alias):
                same = [n for n in original.nodes.get(way, ()) if n.data == values[0]]
                content: Content = FromData(values[0])
                if same and not isinstance(same[0], Alias):
                    content = original.content(same[0])
                elif values[0] == alias.data:
                    content = self.content(alias.target)
                yield SetValue(collection, index, content)

    def content(self, node: Node) -> FromEntry:
        """A value as content for a document."""
        assert self.document is not None
        return FromEntry(self.document, *self._holders[id(node)])

    @cached_property
    def _holders(self) -> dict[int, tuple[Collection, int]]:
        return places_of(self.document.root if self.document else None)


def _is_merge(entry: Entry) -> bool:
    return entry.key is not None and entry.key.data == MERGE_KEY


def _bases(entry: Entry) -> list[Node]:
    """The maps that a merge key takes over, else the value."""
    if _is_merge(entry) and isinstance(entry.value, Sequence):
        return [item.value for item in entry.value.entries]
    return [entry.value]


def _steps(node: Mapping | Sequence) -> list[Value | None]:
    """What tells each entry from the others; items that are aliases are known by these."""
    if isinstance(node, Mapping):
        return [key_data(entry) for entry in node.entries]
    names = item_names([entry.value.data for entry in node.entries])
    return [
        None if isinstance(entry.value, Alias) else name or None
        for entry, name in zip(node.entries, names, strict=True)
    ]


def merged_fields(bases: list[Value]) -> dict[Value, Value]:
    """What a merge key stands for: of several maps, the first one counts most."""
    fields: dict[Value, Value] = {}
    for base in reversed(bases):
        own = without_merge_keys(base)
        fields |= own if isinstance(own, dict) else {}
    return fields


def without_merge_keys(value: Value) -> Value:
    """A value with the fields that its merge keys stand for."""
    if isinstance(value, list):
        return [without_merge_keys(item) for item in value]
    if not isinstance(value, dict):
        return value
    own = {key: without_merge_keys(v) for key, v in value.items() if key != MERGE_KEY}
    bases = value.get(MERGE_KEY, [])
    return merged_fields(bases if isinstance(bases, list) else [bases]) | own
