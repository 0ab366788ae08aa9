"""Edits grouped by the collection that they change, with the order of the entries afterwards."""

from bisect import bisect_right
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field
from typing import TYPE_CHECKING

from pkgupdate.document.entry_comments import CommentPlace
from pkgupdate.document.nodes import Collection, Node
from pkgupdate.document.values import Value
from pkgupdate.document.write.edits import (
    Content,
    DeleteEntry,
    Edit,
    FromData,
    FromEntry,
    FromRoot,
    InsertEntry,
    OnCopy,
    Reorder,
    SetComment,
    SetDocumentComment,
    SetKey,
    SetRoot,
    SetValue,
)

if TYPE_CHECKING:
    from pkgupdate.document.document import Document

type Slot = int | InsertEntry
"""An entry after the edits: the index of a local one, or a new one."""


@dataclass(slots=True, eq=False)
class Changes:
    """The edits to one collection."""

    collection: Collection
    sets: dict[int, Content] = field(default_factory=dict)
    keys: dict[int, Value] = field(default_factory=dict)
    deletes: set[int] = field(default_factory=set)
    inserts: list[InsertEntry] = field(default_factory=list)
    order: tuple[int, ...] | None = None
    comments: dict[tuple[int, CommentPlace], tuple[str, ...]] = field(default_factory=dict)

    @property
    def surviving_indexes(self) -> list[int]:
        """The surviving entries in source order."""
        return [i for i in range(len(self.collection.entries)) if i not in self.deletes]

    @property
    def is_reordered(self) -> bool:
        """Whether the surviving entries change order."""
        return self.order is not None and self._final_order() != self.surviving_indexes

    def _final_order(self) -> list[int]:
        live = self.surviving_indexes
        if not self.order:
            return live
        alive = set(live)
        order = [i for i in dict.fromkeys(self.order) if i in alive]
        unnamed = alive.difference(order)
        return order + [i for i in live if i in unnamed]

    def insertions_by_predecessor(self) -> list[tuple[int, list[InsertEntry]]]:
        """Return the surviving entries in their new order, each with the new entries that follow
        it.

        The first group has index -1: what comes before all surviving entries.
        """
        live = self.surviving_indexes
        followers: dict[int, list[InsertEntry]] = {}
        for insert in sorted(self.inserts, key=lambda insert: insert.after):
            position = bisect_right(live, insert.after)
            anchor = live[position - 1] if position else -1
            followers.setdefault(anchor, []).append(insert)
        return [(i, followers.get(i, [])) for i in (-1, *self._final_order())]

    def final_entries(self) -> list[Slot]:
        """Return all entries after the edits."""
        slots: list[Slot] = []
        for index, inserts in self.insertions_by_predecessor():
            if index >= 0:
                slots.append(index)
            slots += inserts
        return slots


@dataclass(slots=True, eq=False)
class ChangeSet:
    """All edits of one document. `root`: new content of the whole document."""

    by_collection: dict[int, Changes] = field(default_factory=dict)
    root: Content | None = None

    def new_content_offsets(self) -> Iterator[tuple[Content, int]]:
        """Yield all new content with its insertion offset."""
        if self.root is not None:
            yield self.root, 0
        for changes in self.by_collection.values():
            collection = changes.collection
            for index, content in changes.sets.items():
                yield content, collection.entries[index].value.start
            for insert in changes.inserts:
                before = collection.entries[insert.after].value.end if insert.after >= 0 else None
                yield insert.content, collection.start if before is None else before

    def find_changes(self, node: Node) -> Changes | None:
        """Return the changes of a collection, None if it has none of its own."""
        return self.by_collection.get(id(node))

    def get_or_add_changes(self, collection: Collection) -> Changes:
        """Return the changes of a collection, to add to."""
        return self.by_collection.setdefault(id(collection), Changes(collection))


def group_edits(edits: Iterable[Edit]) -> ChangeSet:
    """Group edits by collection. The last edit of an entry wins, but a delete always wins.

    Edits of the document's own comments are not among them (see `document_comments`).
    """
    result = ChangeSet()
    for edit in edits:
        if isinstance(edit, SetDocumentComment | OnCopy):
            continue
        if isinstance(edit, SetRoot):
            result.root = edit.content
            continue
        changes = result.get_or_add_changes(edit.collection)
        match edit:
            case SetValue():
                changes.sets[edit.index] = edit.content
            case SetKey():
                changes.keys[edit.index] = edit.key
            case DeleteEntry():
                changes.deletes.add(edit.index)
            case InsertEntry():
                changes.inserts.append(edit)
            case Reorder():
                changes.order = edit.order
            case SetComment():
                changes.comments[edit.index, edit.place] = edit.lines
    for changes in result.by_collection.values():
        _drop_overridden_edits(changes)
    return result


def _drop_overridden_edits(changes: Changes) -> None:
    """Drop the edits of deleted entries, and of the comments inside replaced values."""
    for index in changes.deletes:
        changes.sets.pop(index, None)
        changes.keys.pop(index, None)
    for index, place in [*changes.comments]:
        if index in changes.deletes or (place in ("opening", "closing") and index in changes.sets):
            del changes.comments[index, place]


def source_document(content: Content) -> Document | None:
    """Return the source document of new content; None for plain data."""
    return None if isinstance(content, FromData) else content.document


def source_node(content: Content) -> Node | None:
    """Return the source node of new content; None for plain data or an empty document."""
    match content:
        case FromEntry():
            return content.collection.entries[content.index].value
        case FromRoot():
            return content.document.root
        case FromData():
            return None
