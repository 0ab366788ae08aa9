"""Resolve the anchors and aliases in content copied from another document.

An alias is kept if its anchor is copied too, or if the target document has an anchor at the same
path (under any name) or with the same value. If the target has the value without an anchor, one is
added. Otherwise the alias is expanded.
"""

from collections.abc import Callable
from functools import cached_property
from typing import NamedTuple

from pkgupdate.document.document import Document
from pkgupdate.document.nodes import (
    Alias,
    Collection,
    Mapping,
    Node,
    Sequence,
    is_block,
    walk_nodes,
)
from pkgupdate.document.values import Value
from pkgupdate.document.write.changeset import ChangeSet, source_document, source_node
from pkgupdate.document.write.edits import Content

type Place = tuple[Collection, int]


class AnchorResolver:
    """The anchors of a document that receives new content.

    added: the existing values that need an anchor for an incoming alias, with its name.
    """

    def __init__(
        self,
        document: Document,
        changes: ChangeSet,
        is_removed: Callable[[Node], bool],
        is_covered: Callable[[Collection, int], bool],
    ) -> None:
        """Prepare for a set of changes.

        is_removed: tests whether an anchored value is removed.
        is_covered: tests whether an entry is deleted or its value replaced.
        """
        self.document = document
        self.added: dict[int, tuple[Place, str]] = {}
        self._is_removed = is_removed
        self._is_covered = is_covered
        self._has_new_order = any(c.is_reordered for c in changes.by_collection.values())
        self._contents = {
            id(content): (content, at) for content, at in changes.new_content_offsets()
        }

    def insertion_offset(self, content: Content) -> int:
        """Return the offset at which new content is inserted."""
        return self._contents[id(content)][1] if id(content) in self._contents else 0

    def register_content_offset(self, content: Content, position: int) -> None:
        """Register the offset of content that is not part of an edit."""
        self._contents[id(content)] = content, position

    def resolve_alias(self, alias: Alias, source: Document, position: int) -> Node | None:
        """Return the node in this document that an incoming alias resolves to, if any."""
        if self._is_anchor_copied(alias.target, position):
            return None
        node = self._node_for_anchor_name(alias.name, position)
        if source is self.document:
            return node if node is alias.target else None
        if node and (
            node.data == alias.data or have_same_path(self.document, node, source, alias.target)
        ):
            return node
        path = _path_to_node(source, alias.target)
        renamed = self._anchors_by_path.get(_path_key(path))
        if (
            renamed
            and self._node_for_anchor_name(renamed.anchor, position) is renamed
            and (renamed.data == alias.data or _is_keyed_path(path))
        ):
            return renamed
        place = None if node else self._find_unanchored_value(alias, source, position)
        return place[0].entries[place[1]].value if place else None

    def _node_for_anchor_name(self, name: str, position: int) -> Node | None:
        """Return the node that an anchor name refers to at a position."""
        known = [node for node in self._remaining_anchors.get(name, ()) if node.start < position]
        return known[-1] if known and not self.is_anchor_moved(known[-1]) else None

    def alias_name(self, alias: Alias, source: Document, position: int) -> str:
        """Return the name of a kept alias, whose anchor may be named differently here."""
        node = self.resolve_alias(alias, source, position)
        return (node and node.anchor) or alias.name

    def can_copy_node(self, node: Node, source: Document, position: int) -> bool:
        """Return whether a node can be copied with all its anchors and aliases."""
        return all(
            self.keeps_alias(inner, source, position)
            if isinstance(inner, Alias)
            else not inner.anchor or self.keeps_anchor(inner)
            for inner in walk_nodes(node)
        )

    def keeps_anchor(self, node: Node) -> bool:
        """Return whether a node is copied together with its anchor."""
        return id(node) in self._incoming_anchor_offsets

    def keeps_alias(self, alias: Alias, source: Document, position: int) -> bool:
        """Return whether an alias is kept, adding an anchor for it if necessary."""
        if self._is_anchor_copied(alias.target, position):
            return True
        node = self.resolve_alias(alias, source, position)
        if node is not None and not node.anchor:
            place = self._find_unanchored_value(alias, source, position)
            assert place
            self.added[id(node)] = place, alias.name
        return node is not None

    def _is_anchor_copied(self, node: Node, position: int) -> bool:
        return self._incoming_anchor_offsets.get(id(node), position + 1) <= position

    @cached_property
    def _incoming_anchor_offsets(self) -> dict[int, int]:
        """The offsets of incoming nodes that keep their anchor, by node id."""
        return {
            id(node): position
            for content, position in self._contents.values()
            if (source := source_document(content)) and source is not self.document
            if (root := source_node(content))
            for node in walk_nodes(root)
            if node.anchor
            and (
                self._replacement_anchors.get(node.anchor) is node
                or self._can_insert_anchor(node.anchor, source, position)
            )
        }

    def has_replacement_anchor(self, node: Node) -> bool:
        """Return whether an equal incoming value takes over a removed node's anchor."""
        return node.anchor in self._replacement_anchors and self._is_removed(node)

    @cached_property
    def _replacement_anchors(self) -> dict[str, Node]:
        """Incoming values that take over the aliases of equal removed values, by anchor name.

        This happens when the key of an anchored value is renamed.
        """
        return {
            node.anchor: node
            for content, position in self._contents.values()
            if not self._has_new_order and source_document(content) is not self.document
            if (root := source_node(content))
            for node in walk_nodes(root)
            if node.anchor and self._can_take_over_aliases(node, position)
        }

    def _can_take_over_aliases(self, node: Node, position: int) -> bool:
        """Return whether a value is inserted above all aliases of an equal removed value."""
        known = self.document.nodes_by_anchor.get(node.anchor, ())
        return (
            len(known) == 1
            and self._is_removed(known[0])
            and known[0].data == node.data
            and not any(isinstance(inner, Alias) for inner in walk_nodes(node))
            and all(
                alias.start > position or self._is_alias_replaced(alias)
                for alias in self.document.tree.aliases
                if alias.target is known[0]
            )
        )

    def _can_insert_anchor(self, name: str, source: Document, position: int) -> bool:
        """Return whether an anchor can be inserted without capturing later aliases.

        Some parsers reject duplicate anchors, so the name must also be unique unless an input
        already repeats it.
        """
        if any(
            alias.name == name and alias.start > position and not self._is_alias_replaced(alias)
            for alias in self.document.tree.aliases
        ):
            return False
        is_repeated = any(len(d.nodes_by_anchor.get(name, ())) > 1 for d in (self.document, source))
        return is_repeated or all(
            map(self._can_drop_anchor, self.document.nodes_by_anchor.get(name, ()))
        )

    def _can_drop_anchor(self, node: Node) -> bool:
        """Return whether a node can lose its anchor to an incoming node of the same name."""
        place = self._node_locations.get(id(node))
        return (
            place is not None
            and self._is_covered(*place)
            and not any(
                alias.target is node and self._alias_keeps_target(alias)
                for alias in self.document.tree.aliases
            )
        )

    def _alias_keeps_target(self, alias: Alias) -> bool:
        """Return whether an alias, or a same-named replacement, still refers to its target."""
        is_new_one = self._new_aliases.get(alias.start) == alias.name
        return not self._is_alias_replaced(alias) or (
            is_new_one and not self._is_removed(alias.target)
        )

    def is_anchor_moved(self, node: Node) -> bool:
        """Return whether a node's anchor moves elsewhere and no remaining alias needs it."""
        return node.anchor in self._new_anchor_names and self._can_drop_anchor(node)

    @cached_property
    def _new_anchor_names(self) -> frozenset[str]:
        """The names of all anchors in new content."""
        arriving = (
            root for content, _ in self._contents.values() if (root := source_node(content))
        )
        return frozenset(
            node.anchor for root in arriving for node in walk_nodes(root) if node.anchor
        )

    def _is_alias_replaced(self, alias: Alias) -> bool:
        place = self._node_locations.get(id(alias))
        return place is not None and self._is_covered(*place)

    @cached_property
    def _new_aliases(self) -> dict[int, str]:
        """The names of incoming aliases, by offset."""
        arriving = (
            (source_node(content), position) for content, position in self._contents.values()
        )
        return {position: node.name for node, position in arriving if isinstance(node, Alias)}

    @cached_property
    def _node_locations(self) -> dict[int, Place]:
        return entries_by_node_id(self.document.root)

    @cached_property
    def _remaining_anchors(self) -> dict[str, list[Node]]:
        """The anchored nodes that stay, by name."""
        return {
            name: [node for node in nodes if not self._is_removed(node)]
            for name, nodes in self.document.nodes_by_anchor.items()
        }

    @cached_property
    def _anchors_by_path(self) -> dict[str, Node]:
        """The remaining anchored nodes, by path."""
        nodes = [node for known in self._remaining_anchors.values() for node in known]
        return {_path_key(_path_to_node(self.document, node)): node for node in nodes}

    def _find_unanchored_value(self, alias: Alias, source: Document, position: int) -> Place | None:
        """Find the unanchored value in this document that corresponds to an alias's target."""
        place = (
            None
            if self._remaining_anchors.get(alias.name)
            else self._corresponding_location(alias, source)
        )
        if place is None:
            return None
        node = place[0].entries[place[1]].value
        if node.start >= position:
            return None
        can_have_one = node.end > node.start and not node.anchor and not isinstance(node, Alias)
        if is_block(node) and not self.document.geometry.is_on_own_line(node, 0):
            return None
        return place if can_have_one else None

    def node_at_alias_target(self, alias: Alias, source: Document, position: int) -> Node | None:
        """Return this document's node at the path of an alias's target."""
        place = self._corresponding_location(alias, source)
        return place[0].entries[place[1]].value if place else None

    def _corresponding_location(self, alias: Alias, source: Document) -> Place | None:
        path = source.anchor_paths.get(id(alias.target))
        if not path or source is self.document:
            return None
        node: Node | None = self.document.root
        place: Place | None = None
        for step in path:
            if isinstance(node, Mapping) and not isinstance(step, int):
                index = node.index(step)
            elif isinstance(node, Sequence) and isinstance(step, int):
                index = step if step < len(node.entries) else -1
            else:
                return None
            if index < 0 or self._is_covered(node, index):
                return None
            place = node, index
            node = node.entries[index].value
        assert place and node
        is_sure = node.data == alias.data or not any(isinstance(step, int) for step in path)
        return place if is_sure else None


def entries_by_node_id(root: Node | None) -> dict[int, Place]:
    """Map the id of each value node to its entry."""
    places: dict[int, Place] = {}
    pending = [] if root is None else [root]
    while pending:
        node = pending.pop()
        if isinstance(node, Mapping | Sequence):
            for index, entry in enumerate(node.entries):
                places[id(entry.value)] = (node, index)
                pending.append(entry.value)
    return places


def have_same_path(one: Document, node: Node, other: Document, other_node: Node) -> bool:
    """Return whether two anchored nodes have the same path in their documents.

    List items are compared by name. Unnamed items are compared by position, but only in lists of
    equal length, since positions may otherwise have shifted.
    """
    path, other_path = _path_to_node(one, node), _path_to_node(other, other_node)
    return len(path) == len(other_path) and all(
        a.name == b.name and (a.position == b.position or a.length != b.length or bool(a.name))
        for a, b in zip(path, other_path, strict=True)
    )


def is_same_anchor(one: Document, node: Node, other: Document, other_node: Node) -> bool:
    """Return whether two anchors have the same path and neither moved from a different item.

    An anchor counts as moved if the other document has its value under a different anchor.
    """
    if not have_same_path(one, node, other, other_node):
        return False
    return (
        node.data == other_node.data
        or _is_keyed_path(_path_to_node(one, node))
        or all(
            known.data != value.data
            for document, value in ((one, other_node), (other, node))
            for known in document.tree.anchored
        )
    )


class _Step(NamedTuple):
    """A path segment: a map key, or the `name` and position of a list item."""

    name: Value
    position: int = 0
    length: int = 0


def _path_to_node(document: Document, node: Node) -> list[_Step]:
    path = []
    here = document.root
    for step in document.anchor_paths.get(id(node), ()):
        if isinstance(here, Sequence) and isinstance(step, int):
            length, here = len(here.entries), here.entries[step].value
            name = here.get("name") if isinstance(here, Mapping) else None
            path.append(_Step("" if name is None else name.data, step, length))
        elif isinstance(here, Mapping) and not isinstance(step, int):
            path.append(_Step(step))
            here = here.get(step)
    return path


def _is_keyed_path(path: list[_Step]) -> bool:
    """Return whether the path is independent of list positions."""
    return all(step.name or not step.length for step in path)


def _path_key(path: list[_Step]) -> str:
    """Return a lookup key for a path, using positions only for unnamed items."""
    return repr([(step.name, step.length > 0) if step.name else step for step in path])
