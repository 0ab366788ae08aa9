"""The walk down three trees: which unit is the finest one, and what becomes of it.

Maps are merged by their fields, lists by their items; whatever cannot be taken apart any further is
one unit, decided by `three_way` and the policy. Nothing here changes a tree: the outcome is a list
of decisions with edits on the local one.
"""

from __future__ import annotations

import sys
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from copy import copy
from dataclasses import replace
from functools import partial
from itertools import pairwise
from typing import TYPE_CHECKING

from pkgupdate.document.values import (
    MISSING,
    MaybeValue,
    Missing,
    key_text,
)
from pkgupdate.document.write.edits import Reorder, SetValue
from pkgupdate.merge.comments.attachment import near_changes
from pkgupdate.merge.comments.by_node import (
    merge_comments,
    merge_document_comments,
    schema_beside,
)
from pkgupdate.merge.decisions import Decision, Kind, Place, Rule, Subject
from pkgupdate.merge.judge import ASKED, Allowed, Verdict
from pkgupdate.merge.match.lists import (
    KeyOf,
    Matching,
    items_of,
    keys_of,
    policy_names_of,
    positions,
    slots_of,
)
from pkgupdate.merge.match.maps import Fields
from pkgupdate.merge.match.order import insertion_points, orders
from pkgupdate.merge.match.split_join import Regrouped
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.record import EditFilter, Record
from pkgupdate.merge.rules import maps, partial_policy
from pkgupdate.merge.rules.context import Context, Node, Options
from pkgupdate.merge.rules.renamed_keys import merge_key, renamed_keys
from pkgupdate.merge.rules.secrets import shadowing_paths
from pkgupdate.merge.rules.setters import (
    Filling,
    Setters,
)
from pkgupdate.merge.rules.shapes import Shape, shape_of
from pkgupdate.merge.rules.unions import merge_exclusive
from pkgupdate.merge.rules.values import propose, record_value
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.slots import (
    InsertionPoint,
    Slot,
    SlotSides,
    as_spelled,
    collection_in,
    data_of,
    is_untouched_flow,
    root_slot,
)
from pkgupdate.merge.three_way import decide
from pkgupdate.paths import Keyed, Path
from pkgupdate.schema import Schema, SchemaSet
from pkgupdate.schema.stated import IN_COMMENT

if TYPE_CHECKING:
    from pkgupdate.document.document import Document

ListMerge = Callable[["Walk", SlotSides, Path], None]
"""Merges one list in a way of its own; upstream's and local's are lists, the original may be."""

_RESOURCE = Schema(is_known=False, is_resource=True)
"""What may be a resource of any kind."""

_RECURSION_LIMIT = 20_000
"""Enough for the deepest document (`document.limits.MAX_DEPTH`) at a dozen calls a level."""


def merge_documents(
    sides: Sides[Document | None],
    place: Place,
    schema: Schema,
    policy: Policy,
    *,
    schemas: SchemaSet | None = None,
    setters: Sequence[Setters] = (),
) -> list[Decision]:
    """Merge one document: three versions of it give decisions with edits on the local one.

    sides: local is never None; without an original, everything is an addition of both sides.
    place: where the decisions are to say they lie.
    schema: what is known of the document's root. schemas: for resources inside lists.
    setters: what may have filled in values of the local document.

    Returns the decisions, by and large in document order; their edits are on `sides.local`, or on
    a copy of it that they name.
    Raises DocumentError (`duplicate-key`) if both sides changed a map that repeats a key.
    """
    return Walk(sides, place, policy, schemas=schemas, setters=setters).run(schema)


class Walk:
    """The merge of one document.

    ignored: places that are not merged.
    emptied: maps and lists that mean the same absent as empty: where local changed a part of one
        that upstream deleted, the other parts go.
    as_fetched: places where the local value counts as the original one.
    lacks_nulls: is a null that local has not any more no change?
    ignoring: see `Record`.
    """

    def __init__(
        self,
        documents: Sides[Document | None],
        place: Place,
        policy: Policy,
        *,
        schemas: SchemaSet | None = None,
        list_merges: Mapping[Path, ListMerge] | None = None,
        ignored: frozenset[Path] = frozenset(),
        emptied: frozenset[Path] = frozenset(),
        setters: Sequence[Setters] = (),
        as_fetched: frozenset[Path] = frozenset(),
        lacks_nulls: bool = False,
        ignoring: EditFilter = lambda _, local: local,
    ) -> None:
        self.policy = policy
        self._refinements = policy.refinements
        self._schemas = schemas or SchemaSet()
        self._list_merges = list_merges or {}
        self._ignored = ignored
        self._ignoring = ignoring
        custom = self._list_merges.keys()
        merge_data = partial(_merge_embedded, self._schemas, policy.keep_secrets)
        self._options = Options(setters, custom, emptied, as_fetched, lacks_nulls, merge_data)
        self._begin(documents, place)

    def _begin(self, documents: Sides[Document | None], place: Place) -> None:
        self._documents = documents
        shadowing = shadowing_paths(documents, self.policy)
        self.record = record = Record(place, self.policy, documents, shadowing, self._ignoring)
        self._commented = near_changes(documents)
        substitution = Filling(self._options.setters, documents.local)
        self._context = Context(record, self._options, substitution, self._commented, set(), set())
        self._regrouped = Regrouped()
        anchors = documents.map(_anchors_in)
        self._upstream_anchors = anchors.upstream
        self._new_anchors = anchors.upstream - anchors.original
        # Look at parts whose values are equal on all sides, too, for their comments and aliases.
        self._is_thorough = bool(self._commented or self._new_anchors) or any(
            d.tree.aliases for d in self.record.present
        )
        self._moved_values: Sides[dict[int, Slot]] | None = None
        if documents.local and documents.local.tree.aliases:
            from pkgupdate.merge.rules.aliases import moved_values

            self._moved_values = moved_values(documents)
        self._states_schemas = any(IN_COMMENT.search(d.text) for d in self.record.present)

    def run(self, schema: Schema) -> list[Decision]:
        """Merge from the root down."""
        before = list(self.record.decisions)
        with _deep_recursion():
            found = self._run(schema)
            if not any(document.tree.aliases for document in self.record.present):
                return found
            from pkgupdate.merge.rules.aliases import merge_by_meaning

            def merge(documents: Sides[Document | None]) -> list[Decision]:
                walk = copy(self)
                walk._begin(documents, self.record.place)
                walk.record.decisions += before
                return walk._run(schema)

            return merge_by_meaning(self._documents, self.record.place, merge, found)

    def _run(self, schema: Schema) -> list[Decision]:
        if self.merge(self._documents.map(root_slot), (), schema) and self._commented:
            merge_document_comments(self.record, self._documents)
        found = self.record.finished()
        return [self._context.substitution.arrival(decision) for decision in found]

    def merge(
        self,
        sides: SlotSides,
        path: Path,
        schema: Schema,
        insertion_point: InsertionPoint | None = None,
    ) -> bool:
        """Merge one value; `insertion_point`: where it belongs if local has none (None: the root).

        Returns False if the local value is deleted. Raises DocumentError (`duplicate-key`) if both
        sides changed a map that repeats a key.
        """
        if path in self._ignored:
            return True
        entries = sides
        if self._moved_values and isinstance(sides.local, Slot):
            here = id(sides.local.node)
            moved = (
                values.get(here, slot)
                for values, slot in zip(self._moved_values, sides, strict=True)
            )
            sides = Sides(*moved)
        if self._states_schemas:
            schema = schema_beside(sides) or schema
        node = Node(self._context, sides, sides.map(data_of), path, schema, insertion_point)
        first, shape = len(self.record.decisions), shape_of(node)
        stays = self._merge_as(node, shape)
        if shape.is_open:
            maps.report_as_open(self.record, first)
        if len(self.record.decisions) > first and is_untouched_flow(sides):
            self._take_text(first, sides)
        if stays and self._commented:
            merge_comments(self.record, self._commented, entries, path)
        if stays and self._new_anchors:
            self._note_new_name(sides, path)
        return stays

    def _merge_as(self, node: Node, shape: Shape) -> bool:
        _, sides, _, path, schema, _ = node
        if shape.by == "atomic":
            return self._merge_atomic(node, shape.collision)
        if shape.by == "remnant" and path and isinstance(path[-1], Keyed):
            self._ignored |= {(*path, key) for key, _ in path[-1].pairs}
        if shape.by in ("fields", "remnant"):
            self._merge_fields(sides, path, schema)
        elif shape.by == "custom":
            self._list_merges[path](self, sides, path)
        elif shape.by == "restore":
            maps.restore_entries(node, shape.matching)
        elif shape.matching is not None:
            self.merge_items(sides, path, schema, shape.matching)
        return True

    def _merge_atomic(self, node: Node, collision: Rule) -> bool:
        """Decide one value, splitting it only if the policy withholds part of it."""
        proposal = propose(node, collision)
        if (outcome := proposal.outcome) is None:
            return True
        restriction = self.record.restriction_at(node.path, is_leaf=not node.has_parts)
        if restriction.allowed is Allowed.PART and partial_policy.takes_upstream(node, outcome):
            if partial_policy.deletes_withheld_field(node, outcome):
                self._merge_fields(node.sides, node.path, node.schema)
                return True
            if partial_policy.take_allowed_part(node, outcome):
                return True
            restriction = ASKED
        return record_value(node, proposal, restriction)

    def _take_text(self, first: int, sides: SlotSides) -> None:
        """Take upstream's own text for a collection, if all that changed in it arrives.

        It has room for comments that the local text has no line for.
        """
        _, upstream, local = sides
        assert isinstance(upstream, Slot) and isinstance(local, Slot) and local.collection
        edits = (SetValue(local.collection, local.position, upstream.content()),)
        taken = []
        for d in self.record.decisions[first:]:
            if d.kind is Kind.KEPT and d.rule is Rule.COMMENT and d.original == d.local:
                d = d._replace(kind=Kind.APPLIED, result=d.upstream)
            if d.kind is not Kind.APPLIED or d.result != d.upstream:
                return
            taken.append(d._replace(edits=edits, note=""))
        self.record.decisions[first:] = taken

    def _note_new_name(self, sides: SlotSides, path: Path) -> None:
        """Say so if upstream gave an anchor another name: the one that aliases here use stays.

        Where the old name is on another value now, it went there, and may do so here.
        """
        names = Sides(*("" if isinstance(slot, Missing) else slot.node.anchor for slot in sides))
        if (
            all(names)
            and names.upstream != names.original == names.local
            and names.local not in self._upstream_anchors
        ):
            note = f"the anchor stays &{names.local}; upstream calls it &{names.upstream} now"
            self.record.note(path, sides.map(as_spelled), Rule.UPSTREAM_ONLY, note)

    def _merge_fields(self, sides: SlotSides, path: Path, schema: Schema) -> None:
        """Merge a map field by field; a field that only one side has is added or deleted whole."""
        renamed = renamed_keys(sides, schema) if self._refinements.follows_contents else []
        for names in renamed:
            merge_key(self.record, sides, path, names)
        fields = Fields(sides, appends=not self._refinements.keeps_neighbours, renamed=renamed)
        original, upstream, local = fields.data
        decided = merge_exclusive(self.record, fields, path, schema, self._options.as_fetched)
        keys = fields.keys
        for key in (key for key in keys if key in decided and self._commented):
            place = (*path, key_text(key))
            merge_comments(self.record, self._commented, fields.slots(key), place)
        if last := maps.merged_last(schema.type_name):
            keys.sort(key=lambda key: key in local and key in last)
        for key in keys:
            if not self._is_thorough and (
                original.get(key, MISSING) == upstream.get(key, MISSING) == local.get(key, MISSING)
            ):
                continue
            if key in decided:
                continue
            name = key_text(key)
            insertion_point = fields.insertion_point(key) if key in upstream else None
            self.merge(fields.slots(key), (*path, name), schema.field(name), insertion_point)
        for key in fields.requoted:
            note = "the key stays as it is here; upstream changed its quotes"
            self.record.note((*path, key_text(key)), fields.values(key), Rule.UPSTREAM_ONLY, note)

    def merge_items(
        self,
        sides: SlotSides,
        path: Path,
        schema: Schema,
        matching: Matching,
        name_of: KeyOf | None = None,
    ) -> None:
        """Merge the items row by row, place what is new and merge the order.

        name_of: what policies call an item, where the schema does not tell.
        """
        local = sides.local
        assert isinstance(local, Slot)
        self._note_matching(sides, path, matching)
        places = positions(matching.rows)
        merged, verdict = self._merge_order(matching, places, path)
        after = insertion_points(places, merged)
        items = sides.map(items_of)
        self.record.lists[path] = items
        if self.record.is_restricted:
            names = items.map(
                lambda side: (name_of and keys_of(side, name_of)) or policy_names_of(side, schema)
            )
            self.record.name_items(path, matching.rows, matching.segments, names)
        rows = dict(zip(matching.segments, matching.rows, strict=True))
        for place, note in self._regrouped.search(path, items, rows):
            self.record.note(place, Sides(MISSING, MISSING, MISSING), Rule.UPSTREAM_ONLY, note)
        gone: set[int] = set()
        for number, (segment, row) in enumerate(rows.items()):
            slots = self._regrouped.with_original(path, slots_of(sides, row))
            values = slots.map(data_of)
            if not self._is_thorough and values.original == values.upstream == values.local:
                continue
            insertion_point = None
            if number in after:
                neighbour = after[number]
                point = matching.local_index(neighbour)
                if not self._refinements.keeps_neighbours:
                    point = len(items.local) - 1
                insertion_point = InsertionPoint(collection_in(local), point, None)
            item_schema = _resolve(self._schemas, schema.items(), values)
            if not self.merge(slots, (*path, segment), item_schema, insertion_point):
                gone.add(number)
        if verdict is not None:
            order = tuple(matching.local_index(number) for number in merged if number not in gone)
            moved = any(a > b for a, b in pairwise(order))
            edits = (Reorder(collection_in(local), order),) if moved else ()
            self.record.add(verdict, edits, result=matching.names(merged))

    def _note_matching(self, sides: SlotSides, path: Path, matching: Matching) -> None:
        """Record what matching found out, for the report and for the value rules."""
        if matching.has_repeats:
            note = "merge keys repeat in this list, so its items were merged by position"
            self.record.note(
                path, sides.map(lambda s: items_of(s) or MISSING), Rule.REPEATED_KEYS, note
            )
        self._context.renamed_keys.update((*path, *key) for key in matching.new_keys)
        self._context.edited_flags.update((*path, segment) for segment in matching.edited_options)

    def _merge_order(
        self, matching: Matching, places: Sides[list[int]], path: Path
    ) -> tuple[Sequence[int], Verdict | None]:
        """The local rows in their final order, and the verdict on it if it is worth one."""
        if not self._refinements.orders_items:
            return places.local, None
        found = orders(places)
        outcome = decide(*found.common)
        if outcome is None:
            return places.local, None
        if outcome.kind is Kind.COLLISION:
            outcome = outcome._replace(winner="local")
        if outcome.kind is not Kind.AGREED:
            outcome = outcome._replace(rule=Rule.ORDER)
        names = places.map(matching.names)
        verdict = self.record.judge(outcome, self.record.case(path, names, Subject.ORDER))
        merged = found.upstream_first() if verdict.winner == "upstream" else places.local
        return merged, verdict


def _anchors_in(document: Document | None) -> frozenset[str]:
    return frozenset(node.anchor for node in document.tree.anchored) if document else frozenset()


def _resolve(schemas: SchemaSet, schema: Schema, values: Sides[MaybeValue]) -> Schema:
    """Look up the schema of a nested resource by its `apiVersion` and `kind`."""
    for value in (values.local, values.upstream) if schema.is_resource else ():
        if isinstance(value, dict):
            api_version, kind = (key_text(value.get(k, "")) for k in ("apiVersion", "kind"))
            return schemas.resolve(schema, api_version, kind)
    return schema


def _merge_embedded(
    schemas: SchemaSet, keep_secrets: bool | None, documents: Sides[Document | None], policy: Policy
) -> list[Decision]:
    """Merge documents that are embedded in a string."""
    schema = _resolve(schemas, _RESOURCE, documents.map(lambda d: d.data if d else MISSING))
    policy = replace(policy, keep_secrets=keep_secrets)
    return merge_documents(documents, Place(""), schema, policy, schemas=schemas)


@contextmanager
def _deep_recursion() -> Iterator[None]:
    before = sys.getrecursionlimit()
    sys.setrecursionlimit(max(before, _RECURSION_LIMIT))
    try:
        yield
    finally:
        sys.setrecursionlimit(before)
