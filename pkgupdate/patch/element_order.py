"""Order a merged list: by `$setElementOrder`, then by the patch, then by the live list.

Items are split into those that the patch mentions and those only in the live list. Each group is
sorted, and the two are interleaved by live position. Dictionaries replace Kubernetes' linear scans.
"""

from bisect import bisect_right
from collections.abc import Callable, Iterable, Mapping, Sequence
from typing import Any

from pkgupdate.field_paths import Path
from pkgupdate.patch.directives import DELETE, PATCH
from pkgupdate.patch.json_values import Data, json_type, key_string, patch_error, typed_key

type Token = tuple[type, Any]
type KeyOf = Callable[[Data], Token]
type Places = Mapping[Token, int]


def item_key_function(merge_key: str, path: Path) -> KeyOf:
    """Return a function that identifies an item by its merge key, or by its value without one.

    The function raises PatchError: `patch-merge-key` for an item without the key.
    """

    def merge_key_of_item(item: Data) -> Token:
        if not isinstance(item, dict) or merge_key not in item:
            raise patch_error(
                "patch-merge-key",
                f"an item of the list has no merge key {merge_key!r}",
                path,
                why=f"map does not contain declared merge key: {merge_key} (Kubernetes)",
                hint=f"give every item its {merge_key!r}",
            )
        return typed_key(item[merge_key], path)

    return merge_key_of_item if merge_key else lambda item: typed_key(item, path)


def item_type(path: Path, *lists: Sequence[Data]) -> type:
    """Return the type that all items share.

    Raises PatchError: `patch-list-of-lists`, `patch-mixed-list`, `patch-empty-list` (no items).
    """
    types = {json_type(item) for items in lists for item in items}
    if list in types:
        raise patch_error("patch-list-of-lists", "lists of lists cannot be merged", path)
    if len(types) > 1:
        names = ", ".join(sorted(t.__name__ for t in types))
        raise patch_error(
            "patch-mixed-list",
            "the items of the list are not of one type",
            path,
            why=f"list element types are not identical (Kubernetes): {names}",
        )
    if not types or types == {type(None)}:
        raise patch_error("patch-empty-list", "there are no items that could be ordered", path)
    return types.pop()


def first_index_by_key(items: Iterable[Data], key: KeyOf) -> dict[Token, int]:
    """Map each key to its first index."""
    found: dict[Token, int] = {}
    for place, item in enumerate(items):
        found.setdefault(key(item), place)
    return found


def order_merged_items(
    merged: Sequence[Data], mentioned: Places, live: Places, key: KeyOf
) -> list[Data]:
    """Order the merged items.

    mentioned: the indexes in the directive or the patch. live: the indexes in the live list.
    """
    patched = [item for item in merged if key(item) in mentioned]
    live_only = [item for item in merged if key(item) not in mentioned]
    return _interleave_live_items(
        _sort_items(live_only, live, key), _sort_items(patched, mentioned, key), live, key
    )


def check_order(patch: Sequence[Data], directive: Sequence[Data], key: KeyOf, path: Path) -> None:
    """Require the patch's items, except deletions, to be a subsequence of the directive.

    Raises PatchError (`patch-order`) that shows the keys of both.
    """
    if not patch or not directive:
        return
    wanted = [item for item in patch if not _is_deletion(item)]
    order = [key(item) for item in directive]
    found = at = 0
    while found < len(wanted) and at < len(order):
        if not _has_directive(wanted[found]):
            at += 1
            found += key(wanted[found]) == order[at - 1]
        else:
            found += 1
    if found < len(wanted):
        raise patch_error(
            "patch-order",
            "the order of the patch's list does not agree with its $setElementOrder",
            path,
            why=f"patch list: {_format_keys([key(i) for i in wanted if not _has_directive(i)])}\n"
            f"$setElementOrder: {_format_keys(order)}",
            hint="name every item of the list in the directive, in the same order",
        )


def sort_by_order(items: Sequence[Data], order: Places, key: KeyOf) -> list[Data]:
    """Sort items by `order`, which must include all of them."""
    return sorted(items, key=lambda item: order[key(item)])


def _sort_items(items: Sequence[Data], order: Places, key: KeyOf) -> list[Data]:
    """Sort items, leaving deletions at the end in their original order."""
    to_delete = [item for item in items if _is_deletion(item)]
    if to_delete:
        items = [item for item in items if not _is_deletion(item)]
    if all(key(item) in order for item in items):
        return [*sort_by_order(items, order, key), *to_delete]
    return [*_sort_with_partial_order(items, order, key), *to_delete]


def _sort_with_partial_order(items: Sequence[Data], order: Places, key: KeyOf) -> list[Data]:
    """Sort when `order` omits items, as an empty directive does.

    Kubernetes' insertion sort treats an unlisted item as both less and greater than any other. An
    unlisted item therefore moves to the front, and a listed one directly follows its listed
    predecessor.
    """
    named: list[Data] = []
    at_places: list[int] = []
    following: list[list[Data]] = [[]]
    for item in items:
        place = order.get(key(item))
        if place is None:
            following[0].append(item)
            continue
        at = bisect_right(at_places, place)
        at_places.insert(at, place)
        named.insert(at, item)
        following.insert(at, [])
    out = following[0][::-1]
    for item, unlisted in zip(named, following[1:], strict=True):
        out += [item, *reversed(unlisted)]
    return out


def _interleave_live_items(
    live_only: Sequence[Data], patched: Sequence[Data], live: Places, key: KeyOf
) -> list[Data]:
    """Merge sorted lists. A live-only item precedes the first patched item that followed it."""
    out: list[Data] = []
    waiting = [(live.get(key(item)), item) for item in live_only]
    at = 0
    for item in patched:
        place = live.get(key(item))
        while place is not None and at < len(waiting):
            before = waiting[at][0]
            if before is None or before >= place:
                break
            out.append(waiting[at][1])
            at += 1
        out.append(item)
    return out + [item for _, item in waiting[at:]]


def _has_directive(item: Data) -> bool:
    return isinstance(item, dict) and PATCH in item


def _is_deletion(item: Data) -> bool:
    return isinstance(item, dict) and item.get(PATCH) == DELETE


def _format_keys(keys: Sequence[Token]) -> str:
    return "[" + ", ".join(key_string(value) for _, value in keys) + "]"
