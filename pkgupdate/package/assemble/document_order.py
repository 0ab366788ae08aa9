"""Decide the order of a merged file's documents, by the rule for lists in `merge/match/order.py`.

    original   upstream   local     result
    a b c      c a b      a b c x   c a b x   upstream's order arrives; an own last one stays last
    a b c      b c a      a x b c   x b c a   an own one stays above most of what followed it
    a b c      c a b      b a c     b a c     the local order wins
    a b        a u b      a x b     a x u b   a new one follows its predecessor, and own ones

The file may have a different name in each version. `prerequisites.py` has the last word.
"""

from collections import Counter, defaultdict
from collections.abc import Mapping, Sequence
from itertools import pairwise
from typing import Final, NamedTuple

from pkgupdate.merge.match.order import EntryOrders
from pkgupdate.merge.match.rows import LOCAL, UPSTREAM
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.package.assemble.prerequisites import order_with_prerequisites_first
from pkgupdate.package.combine.resources import Merged
from pkgupdate.package.load.resource import Resource
from pkgupdate.package.load.templates import LocalVersion
from pkgupdate.package.model.sources import PackageVersions

_TOP: Final = -1


class Arrangement(NamedTuple):
    """How to rearrange one side's file, in the terms of `Stream.render`.

    order: the indexes of its documents; None if they stay in place.
    additions: the other documents, each with the index that it follows.
    """

    order: list[int] | None
    additions: list[tuple[int, Merged]]

    @property
    def changes_nothing(self) -> bool:
        """Whether the file has the side's own documents, in the side's order."""
        return self.order is None and not self.additions

    @property
    def added_texts(self) -> list[tuple[int, str]]:
        """The additions, with their merged texts."""
        return [(after, item.text or "") for after, item in self.additions]


def arrange_local_file(
    path: str, items: Sequence[Merged], count: int, sources: PackageVersions, policy: Policy
) -> Arrangement:
    """Arrange a file that exists locally, and has `count` documents there."""
    staying = [item for item in items if item.stays_in_file and item.path == path]
    common = _common_orders(staying, LOCAL)
    order = None
    only_upstream_reorders = common.upstream != common.original and common.local == common.original
    if only_upstream_reorders and _may_reorder(staying, sources, policy):
        order = EntryOrders(common, range(count)).entries_in_upstream_order()
    arrangement = Arrangement(order, _documents_to_insert(path, items, count, order))
    if not policy.refinements.orders_items or arrangement.changes_nothing:
        return arrangement
    in_file = _by_index(staying, LOCAL)
    return _with_prerequisites_first(arrangement, in_file, count, keeps_local_order=order is None)


def arrange_new_file(
    path: str, items: Sequence[Merged], count: int, sources: PackageVersions, policy: Policy
) -> Arrangement:
    """Arrange a file that has `count` documents upstream. Local ones may move into it."""
    present = [item for item in items if item.path == path and item.text is not None]
    if not policy.refinements.orders_items:
        return Arrangement(None, _documents_that_move_in(path, present, range(count)))
    shipped = [item for item in present if item.unit.upstream and item.unit.upstream.path == path]
    common = _common_orders(shipped, UPSTREAM)
    keeps_local_order = common.local != common.original or _has_template(present, sources)
    order = None
    if keeps_local_order and common.local != common.upstream:
        # The file starts from upstream's documents, so the sides swap their roles.
        swapped = common._replace(upstream=common.local, local=common.upstream)
        order = EntryOrders(swapped, range(count)).entries_in_upstream_order()
    arrangement = Arrangement(order, _documents_that_move_in(path, present, order or range(count)))
    if arrangement.changes_nothing:
        return arrangement
    in_file = _by_index(shipped, UPSTREAM)
    return _with_prerequisites_first(
        arrangement, in_file, count, keeps_local_order=keeps_local_order
    )


def is_reordered_locally(items: Sequence[Merged]) -> bool:
    """Return whether local changed the order of these documents."""
    common = _common_orders(items, LOCAL)
    return common.local != common.original


def _common_orders(items: Sequence[Merged], side: int) -> Sides[list[int]]:
    """Return each version's order of the documents that all have, as their indexes on one side.

    If they come from several files, the file with the most counts.
    """
    units: list[Sides[Resource]] = []
    for original, upstream, local in (item.unit for item in items):
        if original and upstream and local:
            units.append(Sides(original, upstream, local))
    files = Counter(map(_paths, units))
    main_file = max(files, key=files.__getitem__, default=None)
    units = [unit for unit in units if _paths(unit) == main_file]

    def order_in(version: int) -> list[int]:
        return [unit[side].index for unit in sorted(units, key=lambda unit: unit[version].index)]

    return Sides(*map(order_in, range(len(Sides._fields))))


def _paths(unit: Sides[Resource]) -> Sides[str]:
    return unit.map(lambda resource: resource.path)


def _by_index(items: Sequence[Merged], side: int) -> dict[int, Merged]:
    return {resource.index: item for item in items if (resource := item.unit[side])}


def _may_reorder(items: Sequence[Merged], sources: PackageVersions, policy: Policy) -> bool:
    if not policy.refinements.orders_items or policy.scope or _has_template(items, sources):
        return False
    shared = (item.unit.local for item in items if item.unit.upstream)
    return not any(r and policy.is_protected(str(r.identity or ""), r.path, ()) for r in shared)


def _has_template(items: Sequence[Merged], sources: PackageVersions) -> bool:
    """A template's statements cannot move with its documents."""
    templates = sources.local.templates if isinstance(sources.local, LocalVersion) else {}
    return any(item.unit.local and item.unit.local.path in templates for item in items)


def _documents_to_insert(
    path: str, items: Sequence[Merged], count: int, order: Sequence[int] | None
) -> list[tuple[int, Merged]]:
    """List the documents that a local file gains, each with the index of its predecessor."""
    new = [item for item in items if item.path == path and item.text and not item.stays_in_file]
    if not new:
        return []
    own = {
        item.unit.local.index
        for item in items
        if item.unit.local and item.unit.original is None and item.unit.upstream is None
    }
    for index in reversed(order or ()):  # these stay last
        if index not in own:
            break
        own.remove(index)
    following = dict(pairwise(order or range(count)))
    upstream_files = {item.unit.upstream.path for item in new if item.unit.upstream}
    additions = []
    after = dict.fromkeys(upstream_files, _TOP)  # several, if local joined files
    for item in sorted(items, key=_upstream_index):
        upstream, local = item.unit.upstream, item.unit.local
        if not upstream or upstream.path not in upstream_files:
            continue
        if item.stays_in_file and local and local.path == path:
            after[upstream.path] = local.index
            while following.get(after[upstream.path]) in own:
                after[upstream.path] = following[after[upstream.path]]
        elif item.text is not None and item.path == path:
            additions.append((after[upstream.path], item))
    return additions


def _upstream_index(item: Merged) -> int:
    return item.unit.upstream.index if item.unit.upstream else _TOP


def _documents_that_move_in(
    path: str, items: Sequence[Merged], order: Sequence[int]
) -> list[tuple[int, Merged]]:
    """List the local documents that upstream's new file lacks, each after its predecessor."""
    by_place = {(r.path, r.index): item for item in items if item.text and (r := item.unit.local)}
    places = sorted(by_place)
    indexes = {}
    for place in places:
        upstream = by_place[place].unit.upstream
        if upstream and upstream.path == path:
            indexes[place] = upstream.index
    rank = {index: position for position, index in enumerate(order)}
    in_new_order = sorted(indexes, key=lambda place: rank[indexes[place]])
    if indexes:
        common = Sides([*indexes], in_new_order, [*indexes])
        places = EntryOrders(common, places).entries_in_upstream_order()
    additions = []
    after = _TOP
    for place in places:
        if place in indexes:
            after = indexes[place]
        else:
            additions.append((after, by_place[place]))
    return additions


def _with_prerequisites_first(
    arrangement: Arrangement, in_file: Mapping[int, Merged], count: int, *, keeps_local_order: bool
) -> Arrangement:
    """in_file: the documents that the arranged side has in this file, by their index."""
    following: dict[int, list[Merged]] = defaultdict(list)
    for after, item in arrangement.additions:
        following[after].append(item)
    no_resource = Merged(Sides(None, None, None), None, "")
    indexes: list[int | None] = []
    documents: list[Merged] = []
    for index in (_TOP, *(arrangement.order or range(count))):
        if index != _TOP:
            indexes.append(index)
            documents.append(in_file.get(index, no_resource))
        indexes += [None] * len(following[index])
        documents += following[index]
    positions = order_with_prerequisites_first(documents, keeps_local_order=keeps_local_order)
    if positions == sorted(positions):
        return arrangement
    order, additions, after = [], [], _TOP
    for position in positions:
        if (moved := indexes[position]) is None:
            additions.append((after, documents[position]))
            continue
        order.append(moved)
        if moved in in_file:  # the others are deleted
            after = moved
    return Arrangement(order, additions)
