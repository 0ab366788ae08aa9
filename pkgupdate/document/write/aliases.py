"""Find aliases whose anchor an edit removes or moves after them."""

from bisect import bisect_right
from collections.abc import Iterator

from pkgupdate.document.document import Document
from pkgupdate.document.nodes import Alias
from pkgupdate.document.write.anchors import Place, entries_by_node_id
from pkgupdate.document.write.changeset import Changes
from pkgupdate.document.write.edits import Content, FromData, FromEntry
from pkgupdate.document.write.intent import Intent


def aliases_to_expand(document: Document, intent: Intent) -> Iterator[tuple[Place, Content, str]]:
    """Yield the location, content and new anchor name of each alias that must be expanded.

    When an anchored node is removed, its first alias takes over the value and the anchor, unless
    they are inserted elsewhere. An alias that moves before its anchor gets only the value.
    """
    aliases = document.tree.aliases
    if not aliases:
        return
    places = entries_by_node_id(document.root)
    successors: set[int] = set()
    moved = [c for c in intent.changes.by_collection.values() if c.is_reordered]
    for alias in aliases:
        place, source = places.get(id(alias)), places.get(id(alias.target))
        if place is None or source is None or intent.is_entry_overwritten(*place):
            continue
        if intent.anchors.has_replacement_anchor(alias.target):
            continue
        if intent.is_anchor_removed(alias.target):
            if id(alias.target) not in successors or moved:
                successors.add(id(alias.target))
                name = "" if moved else alias.name
                yield place, _expanded_content(document, intent, alias, source), name
        elif any(_moves_before_anchor(changes, alias) for changes in moved):
            yield place, _expanded_content(document, intent, alias, source), ""


def _expanded_content(document: Document, intent: Intent, alias: Alias, source: Place) -> Content:
    """Return the text of the anchored node, or its value where other edits change it."""
    value = intent.node_value(alias)
    return FromEntry(document, *source) if value == alias.data else FromData(value)


def _moves_before_anchor(changes: Changes, alias: Alias) -> bool:
    """Return whether reordering moves an alias before its anchor."""
    entries = changes.collection.entries
    starts = [entry.value.start if entry.key is None else entry.key.start for entry in entries]
    users = bisect_right(starts, alias.start) - 1
    owners = bisect_right(starts, alias.target.start) - 1
    order = [slot for slot in changes.final_entries() if isinstance(slot, int)]
    if users == owners or users not in order or owners not in order:
        return False
    inside = alias.end <= entries[-1].value.end and alias.target.end <= entries[-1].value.end
    return inside and users >= 0 and owners >= 0 and order.index(users) < order.index(owners)
