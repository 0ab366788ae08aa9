"""Compute the value that a document should have after edits, without touching its text.

An alias follows its anchor: editing below an anchored node, or setting its value (the anchor
stays), changes every alias of it. Deleting an anchored node leaves its aliases with the value it
had.
"""

from collections.abc import Iterable
from functools import cached_property

from pkgupdate.document.document import Document
from pkgupdate.document.nodes import (
    Alias,
    Collection,
    Entry,
    Mapping,
    Node,
    Scalar,
    Sequence,
    canonical_key,
    key_data,
    map_data,
    tagged_value,
    walk_nodes,
)
from pkgupdate.document.values import NULL, Value
from pkgupdate.document.write.anchors import AnchorResolver
from pkgupdate.document.write.changeset import ChangeSet, group_edits, source_node
from pkgupdate.document.write.edits import (
    Content,
    Edit,
    FromData,
    FromEntry,
    InsertEntry,
    resolve_edits_on_copy,
)


def expected_data_after_edits(document: Document, edits: Iterable[Edit]) -> Value:
    """Return the canonical value that the edits of this document intend."""
    document, edits = resolve_edits_on_copy(document, edits)
    return Intent(document, group_edits(edits)).document_value()


class Intent:
    """Intended values of the nodes of one document under one set of changes."""

    def __init__(self, document: Document, changes: ChangeSet) -> None:
        self.document = document
        self.changes = changes
        self.parents = document.collection_parents if changes.by_collection else {}
        self.touched = self._affected_collections()
        self.anchors = AnchorResolver(
            document, changes, self.is_anchor_removed, self.is_entry_overwritten
        )
        self._aliases: dict[int, Value] = {}
        self._replaced = {
            id(c.collection.entries[i].value): content
            for c in changes.by_collection.values()
            for i, content in c.sets.items()
        }

    def _affected_collections(self) -> set[int]:
        """Return the changed collections and all collections around them, through aliases too."""
        pending: list[Node] = [c.collection for c in self.changes.by_collection.values()]
        touched: set[int] = set()
        while pending:
            node = pending.pop()
            while id(node) not in touched:
                touched.add(id(node))
                if id(node) not in self.parents:
                    break
                node = self.parents[id(node)][0]
        return touched

    def document_value(self) -> Value:
        """Return the value of the whole document."""
        if self.changes.root is not None:
            return self.content_value(self.changes.root)
        if self.document.root is None:
            return NULL
        return self.node_value(self.document.root)

    def node_value(self, node: Node) -> Value:
        """Return the value of one node of the tree after the edits."""
        if isinstance(node, Scalar):
            return node.data
        if isinstance(node, Alias):
            return self._alias_value(node)
        if id(node) not in self.touched and not self.document.tree.aliases:
            return node.data
        changes = self.changes.find_changes(node)
        slots = changes.final_entries() if changes else range(len(node.entries))
        sets = changes.sets if changes else {}
        keys = changes.keys if changes else {}
        if isinstance(node, Sequence):
            items = []
            for slot in slots:
                if isinstance(slot, InsertEntry):
                    items.append(self.content_value(slot.content))
                elif slot in sets:
                    items.append(self.content_value(sets[slot]))
                else:
                    items.append(self.node_value(node.entries[slot].value))
            return tagged_value(node.tag, items)
        pairs = []
        for slot in slots:
            if isinstance(slot, InsertEntry):
                pairs.append((self._new_key(slot), self.content_value(slot.content)))
            else:
                entry = node.entries[slot]
                value = (
                    self.content_value(sets[slot]) if slot in sets else self.node_value(entry.value)
                )
                pairs.append((keys[slot] if slot in keys else self._entry_key(entry), value))
        return tagged_value(node.tag, map_data(pairs))

    def _entry_key(self, entry: Entry) -> Value:
        return (
            canonical_key(self.node_value(entry.key))
            if isinstance(entry.key, Alias)
            else key_data(entry)
        )

    def _new_key(self, insert: InsertEntry) -> Value:
        """Return a new entry's key, resolving an alias in this document."""
        content, key = insert.content, insert.key
        assert key is not None
        if isinstance(content, FromEntry):
            entry = content.collection.entries[content.index]
            if isinstance(entry.key, Alias) and key_data(entry) == key:
                landing = self.anchors.insertion_offset(content)
                return canonical_key(
                    self.value_of_copied_node(entry.key, content.document, landing, {})
                )
        return key

    def content_value(self, content: Content) -> Value:
        """Return the value that new content has in this document."""
        if isinstance(content, FromData):
            return content.data
        node = source_node(content)
        if node is None:
            return NULL
        if not content.document.tree.aliases:
            return node.data
        return self.value_of_copied_node(
            node, content.document, self.anchors.insertion_offset(content), {}
        )

    def value_of_copied_node(
        self, node: Node, source: Document, position: int, known: dict[int, Value]
    ) -> Value:
        """Return the value of a node of another document at a position in this one.

        known: the values that were found so far, by the identity of their nodes.
        """
        if isinstance(node, Scalar):
            return node.data
        if id(node) not in known:
            known[id(node)] = self._compute_copied_value(node, source, position, known)
        return known[id(node)]

    def _compute_copied_value(
        self, node: Alias | Collection, source: Document, position: int, known: dict[int, Value]
    ) -> Value:
        if isinstance(node, Alias):
            target = self.anchors.resolve_alias(node, source, position)
            if target is None and not self.anchors.keeps_alias(node, source, position):
                target = self.anchors.node_at_alias_target(node, source, position)
                target = (
                    None if target and self._may_need_later_anchor(target, position) else target
                )
            if target is not None:
                return self.anchor_value(target)
            return self.value_of_copied_node(node.target, source, position, known)
        values = [
            self.value_of_copied_node(entry.value, source, position, known)
            for entry in node.entries
        ]
        if isinstance(node, Sequence):
            return tagged_value(node.tag, values)
        keys = [
            canonical_key(self.value_of_copied_node(entry.key, source, position, known))
            if isinstance(entry.key, Alias)
            else key_data(entry)
            for entry in node.entries
        ]
        return tagged_value(node.tag, map_data(zip(keys, values, strict=True)))

    def _may_need_later_anchor(self, node: Node, position: int) -> bool:
        """Return whether a node may refer to an anchor that encloses or follows `position`."""
        return node.start >= position and any(
            inner.target.end >= position + (id(inner.target) not in self.touched)
            for inner in walk_nodes(node)
            if isinstance(inner, Alias)
        )

    def _alias_value(self, alias: Alias) -> Value:
        target = alias.target
        if id(target) not in self._aliases:
            self._aliases[id(target)] = self.anchor_value(target)
        return self._aliases[id(target)]

    def anchor_value(self, target: Node) -> Value:
        """Return the value of an anchored node's aliases after the edits."""
        if id(target) in self._replaced:
            return self.content_value(self._replaced[id(target)])
        if self.is_anchor_removed(target):
            return target.data
        return self.node_value(target)

    def is_entry_overwritten(self, collection: Collection, index: int) -> bool:
        """Return whether this entry or an ancestor is deleted or replaced."""
        changes = self.changes.find_changes(collection)
        if changes and (index in changes.deletes or index in changes.sets):
            return True
        return self.is_overwritten(collection)

    def is_anchor_removed(self, node: Node) -> bool:
        """Return whether an anchored node is inside a deleted or replaced entry."""
        return id(node) in self._removed_anchors

    @cached_property
    def _removed_anchors(self) -> set[int]:
        if not self.document.tree.anchored:
            return set()
        return {
            id(node)
            for entry, whole in self._deleted_or_replaced_entries()
            for node in anchored_nodes(entry, whole)
        }

    def _deleted_or_replaced_entries(self) -> list[tuple[Entry, bool]]:
        """Return the deleted entries (True) and entries whose value is replaced (False)."""
        lost = []
        for changes in self.changes.by_collection.values():
            entries = changes.collection.entries
            lost += [(entries[i], True) for i in changes.deletes]
            lost += [(entries[i], False) for i in changes.sets]
        return lost

    def is_overwritten(self, collection: Collection) -> bool:
        """Return whether the collection is inside a deleted or replaced entry."""
        node = collection
        while id(node) in self.parents:
            node, index = self.parents[id(node)]
            changes = self.changes.find_changes(node)
            if changes and (index in changes.deletes or index in changes.sets):
                return True
        return False


def anchored_nodes(entry: Entry, whole: bool) -> list[Node]:
    """Return the nodes with an anchor in an entry; without `whole`, the value node itself does not
    count.
    """
    pending: list[Node] = [entry.value]
    if whole and entry.key is not None:
        pending.append(entry.key)
    found: list[Node] = []
    while pending:
        node = pending.pop()
        if node.anchor and (whole or node is not entry.value):
            found.append(node)
        if isinstance(node, Mapping | Sequence):
            for inner in node.entries:
                pending.append(inner.value)
                if inner.key is not None:
                    pending.append(inner.key)
    return found
