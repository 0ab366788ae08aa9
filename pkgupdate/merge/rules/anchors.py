"""Index the anchors and aliases of a document, and expand aliases on request."""

from collections.abc import Iterator, Set
from functools import cached_property
from typing import Final

from pkgupdate.document.document import Document
from pkgupdate.document.nodes import Alias, Collection, Entry, Mapping, Node, Sequence, key_data
from pkgupdate.document.values import NULL, Typed, Value, key_text
from pkgupdate.document.write.anchors import entries_by_node_id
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
from pkgupdate.field_paths import Path
from pkgupdate.merge.match.item_names import item_names
from pkgupdate.merge.slots import Slot, replace_aliases, value_with_alias_names

type Route = tuple[Value | None, ...]
"""A path that is stable across versions: map keys and item names (None for an unnamed item)."""
MERGE_KEY: Final = Typed("merge", "<<")


class ResolvedData:
    """The data of a document with `<<` merge keys resolved."""

    def __init__(self, value: Value) -> None:
        self.value = resolve_merge_keys(value)
        self._items: dict[int, dict[Value, Value]] = {}

    def value_at_path(self, route: Route) -> Value | None:
        """Return the value at a route; None if it is absent or ambiguous."""
        value = self.value
        for step in route:
            entries = self._items_by_name(value) if isinstance(value, list) else value
            if not isinstance(entries, dict) or step is None or step not in entries:
                return None
            value = entries[step]
        return value

    def _items_by_name(self, items: list[Value]) -> dict[Value, Value]:
        if id(items) not in self._items:
            self._items[id(items)] = dict(zip(item_names(items), items, strict=True))
        return self._items[id(items)]


class AnchorIndex:
    """The anchors and aliases of one document.

    nodes: the nodes at each route.
    aliases: the aliases at each route, by the route of their anchor.
    overrides: values to use when expanding certain aliases.
    paths: the report path of each alias.
    merged, merged_values: the document and each anchored value after a merge without expansion.
    """

    def __init__(self, document: Document | None) -> None:
        self.document = document
        self.nodes: dict[Route, list[Node]] = {}
        self.aliases: dict[Route, dict[Route, Alias]] = {}
        self.overrides: dict[int, Value] = {}
        self.paths: dict[Route, Path] = {}
        self.merged = ResolvedData(NULL)
        self.merged_values: dict[int, Value] = {}
        self._places: dict[Route, list[tuple[Collection, int]]] = {}
        self._names: dict[int, Route] = {}
        if document is not None and document.root is not None:
            self._index_node(document.root, (), ())

    @property
    def anchor_and_alias_paths(self) -> set[Route]:
        """The routes that have an anchor or an alias."""
        return {*self._names.values(), *self.aliases}

    def share_anchor(self, route: Route, other: Route) -> bool:
        """Return whether two routes share one anchored value."""
        one, two = ({place, *self.aliases.get(place, ())} for place in (route, other))
        return not one.isdisjoint(two)

    def paths_by_anchor(self, common: Set[Route]) -> dict[frozenset[Route], Route]:
        """Map each set of routes that share a value to the route of its anchor."""
        groups = {route: {route} for route in self._names.values()}
        for user, aliases in self.aliases.items():
            if user[-1] != MERGE_KEY:
                for owner in aliases:
                    groups[owner].add(user)
        return {
            frozenset(common & places): owner for owner, places in groups.items() if owner in common
        }

    def is_unchanged_at_path(self, place: Route, original: AnchorIndex) -> bool:
        """Return whether a route has the same value and aliases as in the original."""
        after, before = (side.nodes.get(place, ()) for side in (self, original))
        return [(n.data, value_with_alias_names(n)) for n in after] == [
            (n.data, value_with_alias_names(n)) for n in before
        ]

    def alias_points_into_list(self, route: Route) -> bool:
        """Return whether an alias at the route points into a list."""
        paths = self.document.anchor_paths if self.document else {}
        return any(
            isinstance(step, int)
            for alias in self.aliases.get(route, {}).values()
            for step in paths[id(alias.target)]
        )

    def equals_merged_value(self, place: Route) -> bool:
        """Return whether the merged value equals this version's, allowing for merged anchors."""
        merged = self.merged.value_at_path(place)
        nodes = self.nodes.get(place)
        if merged is None or not nodes:
            return merged is None and not nodes
        # Of several aliases in items without names, only the last one is known.
        followed = replace_aliases(
            nodes[0], lambda a: self.merged_values.get(id(a.target), a.target.data)
        )
        return merged in (resolve_merge_keys(nodes[0].data), resolve_merge_keys(followed))

    def slot_at_path(self, route: Route) -> Slot:
        """Return the first slot at a route."""
        assert self.document is not None
        node = self.nodes[route][0]
        return Slot(self.document, *self._parent_locations[id(node)], node)

    def values_with_alias_targets(self, route: Route) -> list[Value]:
        """Return the values at a route, with each alias replaced by its anchor's route."""

        def alias_placeholder(alias: Alias) -> Value:
            return Typed("alias", self._names.get(id(alias.target)))

        return [replace_aliases(node, alias_placeholder) for node in self.nodes.get(route, ())]

    def _index_node(self, node: Node, route: Route, path: Path) -> None:
        self.nodes.setdefault(route, []).append(node)
        if node.anchor:
            self._names[id(node)] = (*route, f"&{node.anchor}") if None in route else route
        if not isinstance(node, Mapping | Sequence):
            return
        for index, (entry, step) in enumerate(zip(node.entries, _path_segments(node), strict=True)):
            inner = (*route, step)
            entry_path = (*path, index if entry.key is None else key_text(key_data(entry)))
            aliases = [n for n in _inherited_maps(entry) if isinstance(n, Alias)]
            for alias in aliases:
                if id(alias.target) in self._names:  # anchors on keys are not indexed
                    self.aliases.setdefault(inner, {})[self._names[id(alias.target)]] = alias
            if inner in self.aliases or _is_merge_key_entry(entry):
                self._places.setdefault(inner, []).append((node, index))
                self.paths.setdefault(inner, entry_path)
            if not _is_merge_key_entry(entry):
                self._index_node(entry.value, inner, entry_path)

    def expand_aliases(self, routes: list[Route], original: AnchorIndex) -> Document | None:
        """Expand the aliases at these routes recursively, reusing the original's formatting."""
        document = self.document
        routes = [route for route in routes if route in self._places]
        if document is None or not routes:
            return document
        edits = [edit for route in routes for edit in self._expansion_edits(route, original)]
        text = apply_edits(document, edits)
        copy = AnchorIndex(Document(text, name=document.name, first_line=document.first_line))
        inner = (
            w for w in copy._places if any(len(w) > len(o) and w[: len(o)] == o for o in routes)
        )
        return copy.expand_aliases([*inner], original)

    def _expansion_edits(self, route: Route, original: AnchorIndex) -> Iterator[Edit]:
        for collection, index in self._places.get(route, ()):
            entry = collection.entries[index]
            values = [self.overrides.get(id(node), node.data) for node in _inherited_maps(entry)]
            if isinstance(collection, Mapping) and _is_merge_key_entry(entry):
                yield DeleteEntry(collection, index)
                for key, value in inherited_fields(values).items():
                    if collection.index(key) < 0:
                        yield InsertEntry(collection, index, key, FromData(value))
            elif isinstance(alias := entry.value, Alias):
                same = [n for n in original.nodes.get(route, ()) if n.data == values[0]]
                content: Content = FromData(values[0])
                if same and not isinstance(same[0], Alias):
                    content = original.as_edit_content(same[0])
                elif values[0] == alias.data:
                    content = self.as_edit_content(alias.target)
                yield SetValue(collection, index, content)

    def as_edit_content(self, node: Node) -> FromEntry:
        """Return a node as content for an edit."""
        assert self.document is not None
        return FromEntry(self.document, *self._parent_locations[id(node)])

    @cached_property
    def _parent_locations(self) -> dict[int, tuple[Collection, int]]:
        return entries_by_node_id(self.document.root if self.document else None)


def _is_merge_key_entry(entry: Entry) -> bool:
    return entry.key is not None and entry.key.data == MERGE_KEY


def _inherited_maps(entry: Entry) -> list[Node]:
    """Return the maps that a `<<` entry inherits from, or any other entry's value."""
    if _is_merge_key_entry(entry) and isinstance(entry.value, Sequence):
        return [item.value for item in entry.value.entries]
    return [entry.value]


def _path_segments(node: Mapping | Sequence) -> list[Value | None]:
    """Return the route segment of each entry. Alias items are unnamed."""
    if isinstance(node, Mapping):
        return [key_data(entry) for entry in node.entries]
    names = item_names([entry.value.data for entry in node.entries])
    return [
        None if isinstance(entry.value, Alias) else name or None
        for entry, name in zip(node.entries, names, strict=True)
    ]


def inherited_fields(bases: list[Value]) -> dict[Value, Value]:
    """Return the fields inherited through `<<`. Earlier maps take precedence."""
    fields: dict[Value, Value] = {}
    for base in reversed(bases):
        own = resolve_merge_keys(base)
        fields |= own if isinstance(own, dict) else {}
    return fields


def resolve_merge_keys(value: Value) -> Value:
    """Resolve all `<<` keys in a value."""
    if isinstance(value, list):
        return [resolve_merge_keys(item) for item in value]
    if not isinstance(value, dict):
        return value
    own = {key: resolve_merge_keys(v) for key, v in value.items() if key != MERGE_KEY}
    bases = value.get(MERGE_KEY, [])
    return inherited_fields(bases if isinstance(bases, list) else [bases]) | own
