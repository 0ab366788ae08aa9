"""Rules for the lists at the top of a kustomization, such as `resources` and `patches`.

kustomize treats a missing, null and empty list as equal, so each entry is decided separately:

    original   upstream   local     result
    [a]        -          [a, b]    [b]
    [a]        [a, c]     -         [c]
    -          [c]        [b]       [b, c]
    [a]        -          null      null
    [a]        [c]        [a, b]    [c, b]

A patch is its file. So `path: b` is never an edit of `path: a`, however similar their targets are.
"""

from collections import Counter

from pkgupdate.document.values import MISSING, NULL, Value
from pkgupdate.matching.engine import Evidence
from pkgupdate.merge.decisions import Kind
from pkgupdate.merge.match.item_names import key_by_value
from pkgupdate.merge.match.lists import match_by_key
from pkgupdate.merge.match.rows import LOCAL, UPSTREAM, Items, ListMatching, Row, list_items
from pkgupdate.merge.rules.context import Node, Proposal
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.slots import is_list, slot_value
from pkgupdate.merge.three_way import decide_three_way
from pkgupdate.references.patch_entries import PATCH_LISTS, patch_source


def is_kustomization_list(node: Node) -> bool:
    """Return whether a node is a list at the top of a kustomization, or its absence."""
    if not node.context.options.is_kustomization or len(node.path) != 1:
        return False
    present = [slot for slot in node.sides if slot_value(slot) not in (MISSING, NULL)]
    return bool(present) and all(map(is_list, present))


def is_changed_on_both_sides(node: Node) -> bool:
    """Return whether the entries of the list have to be combined."""
    original, upstream, local = node.sides.map(list_items)
    return upstream != original and local != original and upstream != local


def match_entries(node: Node) -> ListMatching | None:
    """Match the entries of a kustomization's list. None if the list is one value."""
    items = node.sides.map(list_items)
    matching = node.match_items()
    if matching is None and not items.original:
        by_value = match_by_key(items, key_by_value)
        matching = by_value and by_value.addressed_by_position()
    if matching is None or matching.has_keys:  # the policy may declare keys
        return matching
    if node.path[0] in PATCH_LISTS:
        return _match_patches_by_file(matching, items, node.record.policy.sees_one_file)
    # A side without entries has replaced none. Nor has one that only added some.
    original, upstream, local = items
    only_adds = any(all(entry in side for entry in original) for side in (upstream, local))
    return matching if all(items) and not only_adds else matching._replace(is_replaced=False)


def _match_patches_by_file(
    matching: ListMatching, items: Items, sees_one_file: bool
) -> ListMatching:
    """Match the entries that name a file by that file, and leave the others as they are."""
    files = items.map(lambda entries: [_patch_file(entry) for entry in entries])
    # One file with two targets is two patches, which only their content distinguishes.
    unkeyed = {file for side in files for file, count in Counter(side).items() if count > 1}
    if sees_one_file:
        unkeyed |= _possible_renames(matching, files)
    positions: dict[str, list[int | None]] = {}
    rows: list[Row] = []
    evidence = dict(matching.evidence)
    for row in matching.rows:
        rest = list(row)
        for side, index in enumerate(row):
            file = None if index is None else files[side][index]
            if file and file not in unkeyed:
                positions.setdefault(file, [None, None, None])[side] = index
                rest[side] = None
                evidence.pop((side, index), None)
        if rest != [None, None, None]:
            rows.append(Sides(*rest))
    for indexes in positions.values():
        rows.append(Sides(*indexes))
        if indexes.count(None) < 2:
            for side in (UPSTREAM, LOCAL):
                evidence[side, indexes[side]] = Evidence("item-key", "exact")
    rows.sort(key=_report_order)
    return ListMatching(rows, [], evidence).addressed_by_position()


def _possible_renames(matching: ListMatching, files: Sides[list[str | None]]) -> set[str | None]:
    """Return the files of each row whose original file neither side lists any more.

    The kustomization alone cannot show that one side only renamed it, so such a row collides.
    """
    names: set[str | None] = set()
    for row in matching.rows:
        if row.original is None:
            continue
        file = files.original[row.original]
        if file not in files.upstream and file not in files.local:
            names.update(side[i] for side, i in zip(files, row, strict=True) if i is not None)
    return names - set(files.upstream).intersection(files.local)


def _report_order(row: Row) -> tuple[int, int]:
    """Local entries come first. Insertions at one place are written in the order of their rows."""
    if row.local is not None:
        return 0, row.local
    if row.upstream is not None:
        return 1, row.upstream
    return 2, row.original or 0


def _patch_file(entry: Value) -> str | None:
    source = patch_source(entry)
    return None if source is None or source.is_inline else source.normalized.text


def only_lost_entries(node: Node) -> bool:
    """Return whether one side has no list, and the other only removed entries from it."""
    original, upstream, local = node.sides.map(list_items)
    if upstream and local:
        return False
    return all(entry in original for entry in upstream or local)


def compare_as_lists(node: Node, proposal: Proposal) -> Proposal | None:
    """Decide a list that needs no merge by entry, whichever way each side writes an empty one."""
    if not is_kustomization_list(node) or proposal.outcome is None:
        return None
    if proposal.outcome.kind is not Kind.COLLISION:
        return None
    original, upstream, local = node.sides.map(list_items)
    if is_changed_on_both_sides(node):
        if not only_lost_entries(node):
            return None
        # The side without entries has made all changes of the other.
        upstream, local = (original if upstream else []), (original if local else [])
    return Proposal(decide_three_way(original, upstream, local))
