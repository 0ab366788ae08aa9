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
from itertools import pairwise
from typing import TYPE_CHECKING

from pkgupdate.document.nodes import Alias
from pkgupdate.document.values import (
    MISSING,
    NULL,
    MaybeValue,
    Missing,
    key_text,
    with_nulls_of,
)
from pkgupdate.document.write.edits import Content, FromData, FromEntry, Reorder, SetValue
from pkgupdate.merge.comments.attachment import near_changes
from pkgupdate.merge.comments.by_node import (
    kept_out,
    left_behind,
    merge_comments,
    merge_document_comments,
    schema_beside,
    taken_along,
)
from pkgupdate.merge.decisions import Decision, FreeValue, Kind, Place, Rule, Subject
from pkgupdate.merge.judge import ASKED, Allowed, Verdict, remark, winner_of
from pkgupdate.merge.match.lists import (
    CLAIM,
    KeyOf,
    Matching,
    items_of,
    keys_of,
    match,
    match_filled,
    policy_names_of,
    positions,
    slots_of,
)
from pkgupdate.merge.match.maps import Fields, repeated_key_error, repeats_key
from pkgupdate.merge.match.order import insertion_points, orders
from pkgupdate.merge.match.split_join import Regrouped
from pkgupdate.merge.policy import OnConflict, Policy
from pkgupdate.merge.record import EditFilter, Record
from pkgupdate.merge.rules.in_use import mounts_in, why_mounted, why_port_used
from pkgupdate.merge.rules.maps import (
    bring_entries,
    has_to_restrict,
    is_gone_and_edited,
    is_gone_and_extended,
    is_gone_and_grown,
    is_gone_and_shorter,
    is_sealed_anew,
    name_rule,
)
from pkgupdate.merge.rules.partial_policy import PartOf, allowed_part, deleted, take_allowed_part
from pkgupdate.merge.rules.renamed_keys import merge_key, renamed_keys
from pkgupdate.merge.rules.scalars import look_closer, stands
from pkgupdate.merge.rules.setters import (
    Filling,
    Setters,
    filled_again,
    has_new_pattern,
    is_substituted,
    loses_setter,
    would_undo,
)
from pkgupdate.merge.rules.unions import hiding_places, merge_exclusive
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.slots import (
    InsertionPoint,
    Slot,
    SlotSides,
    as_spelled,
    as_spelled_here,
    collection_in,
    data_of,
    edits_for,
    is_list,
    is_map,
    is_untouched_flow,
    root_slot,
    same_value,
)
from pkgupdate.merge.three_way import Outcome, contested, decide
from pkgupdate.paths import Keyed, Path
from pkgupdate.schema import Schema, SchemaSet
from pkgupdate.schema.stated import IN_COMMENT

if TYPE_CHECKING:
    from pkgupdate.document.document import Document

ListMerge = Callable[["Walk", SlotSides, Path], None]
"""Merges one list in a way of its own; upstream's and local's are lists, the original may be."""

_RESOURCE = Schema(is_known=False, is_resource=True)
"""What may be a resource of any kind."""

_VOLUMES = ("Volume", CLAIM)
"""The types of what containers mount."""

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
        self._keeps_additions = (  # with kpt, what was added to a map that upstream deleted stays
            not policy.refinements.spares_edits and policy.on_conflict is OnConflict.RULES
        )
        self._schemas = schemas or SchemaSet()
        self._list_merges = list_merges or {}
        self._ignored = ignored
        self._emptied = emptied
        self._setters = setters
        self._as_fetched = as_fetched
        self._lacks_nulls = lacks_nulls
        self._ignoring = ignoring
        self._begin(documents, place)

    def _begin(self, documents: Sides[Document | None], place: Place) -> None:
        self._documents = documents
        self._present = [document for document in documents if document is not None]
        hiding = hiding_places(documents, self.policy)
        self.record = Record(place, self.policy, documents, hiding, self._ignoring)
        self._filling = Filling(self._setters, documents.local)
        self._new_keys: set[Path] = set()
        self._edited_options: set[Path] = set()
        self._regrouped = Regrouped()
        self._near_comments = near_changes(documents)
        anchors = documents.map(_anchors_in)
        self._upstream_anchors = anchors.upstream
        self._new_anchors = anchors.upstream - anchors.original
        # Look at parts whose values are equal on all sides, too, for their comments and aliases.
        self._is_thorough = bool(self._near_comments or self._new_anchors) or any(
            d.tree.aliases for d in self._present
        )
        self._moved_values: Sides[dict[int, Slot]] | None = None
        if documents.local and documents.local.tree.aliases:
            from pkgupdate.merge.rules.aliases import moved_values

            self._moved_values = moved_values(documents)
        self._repeats_keys = any(d.tree.repeated for d in self._present)
        self._states_schemas = any(IN_COMMENT.search(d.text) for d in self._present)

    def run(self, schema: Schema) -> list[Decision]:
        """Merge from the root down."""
        before = list(self.record.decisions)
        with _deep_recursion():
            found = self._run(schema)
            if not any(document.tree.aliases for document in self._present):
                return found
            from pkgupdate.merge.rules.aliases import merge_by_meaning

            def merge(documents: Sides[Document | None]) -> list[Decision]:
                walk = copy(self)
                walk._begin(documents, self.record.place)
                walk.record.decisions += before
                return walk._run(schema)

            return merge_by_meaning(self._documents, self.record.place, merge, found)

    def _run(self, schema: Schema) -> list[Decision]:
        if self.merge(self._documents.map(root_slot), (), schema) and self._near_comments:
            merge_document_comments(self.record, self._documents)
        found = self.record.finished()
        return [self._filling.arrival(decision) for decision in found]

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
        _, upstream, local = sides
        if self._states_schemas:
            schema = schema_beside(sides) or schema
        stays = True
        first = len(self.record.decisions)
        if self._is_shared_alias(sides):
            pass
        elif is_sealed_anew(sides, path) or (
            self._refinements.frees_keys and has_to_restrict(sides, path)
        ):
            stays = self._merge_unit(sides, path, schema, insertion_point)
        elif is_map(upstream) and is_map(local) and not self._repeats_key(sides, path):
            self._merge_fields(sides, path, schema)
        elif self._is_list_of_setter(sides):
            self._merge_unit(sides, path, schema, insertion_point)
        elif is_list(upstream) and is_list(local) and self._merge_list(sides, path, schema):
            pass
        elif path in self._emptied and is_gone_and_edited(sides):
            self._merge_entries(sides, path, schema)
        elif (
            self._refinements.frees_keys
            and is_gone_and_grown(sides, path, schema, lambda: self._match(sides, schema))
            and (is_map(upstream) or is_list(local) or self._may_all_arrive(path))
        ):
            if is_map(local) or is_list(local):
                first = len(self.record.decisions)
                self._merge_entries(sides, path, schema)
                name_rule(self.record, first)
            else:
                matching = self._match(sides, schema) if is_list(upstream) else None
                bring_entries(self.record, sides, path, insertion_point, matching, self._filling)
        elif self._keeps_additions and is_gone_and_extended(sides):
            if path and isinstance(path[-1], Keyed):  # what is left of an item keeps its name
                self._ignored |= {(*path, key) for key, _ in path[-1].pairs}
            self._merge_fields(sides, path, schema)
        else:
            stays = self._merge_unit(sides, path, schema, insertion_point)
        if len(self.record.decisions) > first and is_untouched_flow(sides):
            self._take_text(first, sides)
        if stays and self._near_comments:
            merge_comments(self.record, self._near_comments, entries, path)
        if stays and self._new_anchors:
            self._note_new_name(sides, path)
        return stays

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
            case = self.record.case(path, sides.map(as_spelled))
            self.record.decisions.append(remark(case, Rule.UPSTREAM_ONLY, note))

    def _merge_fields(self, sides: SlotSides, path: Path, schema: Schema) -> None:
        """Merge a map field by field; a field that only one side has is added or deleted whole."""
        renamed = renamed_keys(sides, schema) if self._refinements.follows_contents else []
        for names in renamed:
            merge_key(self.record, sides, path, names)
        fields = Fields(sides, appends=not self._refinements.keeps_neighbours, renamed=renamed)
        original, upstream, local = fields.data
        decided = merge_exclusive(self.record, fields, path, schema, self._as_fetched)
        keys = fields.keys
        for key in (key for key in keys if key in decided and self._near_comments):
            place = (*path, key_text(key))
            merge_comments(self.record, self._near_comments, fields.slots(key), place)
        if schema.type_name in ("PodSpec", "StatefulSetSpec"):  # see `_mounted`
            keys.sort(key=lambda key: key in local and key in ("volumes", "volumeClaimTemplates"))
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
            case = self.record.case((*path, key_text(key)), fields.values(key))
            note = "the key stays as it is here; upstream changed its quotes"
            self.record.decisions.append(remark(case, Rule.UPSTREAM_ONLY, note))

    def _merge_entries(self, sides: SlotSides, path: Path, schema: Schema) -> None:
        """Merge a map or list that upstream deleted with what was added to it here."""
        if is_map(sides.local):
            self._merge_fields(sides, path, schema)
        else:
            self._merge_list(sides, path, schema)

    def _merge_list(self, sides: SlotSides, path: Path, schema: Schema) -> bool:
        """Merge a list by its items, if it is one whose items can be told apart."""
        own_way = self._list_merges.get(path)
        if own_way is not None:
            own_way(self, sides, path)
            return True
        matching = self._match(sides, schema)
        if matching is None:
            return False
        if matching.is_replaced or matching.replaces_references(path):
            self._merge_unit(sides, path, schema, None, rule=Rule.LIST_REPLACED)
        else:
            self.merge_items(sides, path, schema, matching)
        return True

    def _match(self, sides: SlotSides, schema: Schema) -> Matching | None:
        """Pair the items of a list; those with a key from setters under what this ends as."""
        in_use = self._mounted(schema)
        matching = match(sides, schema, self._refinements, in_use)
        if not matching or not (matching.is_replaced or any(None in row for row in matching.rows)):
            return matching
        filled = self._filling.lists(sides)
        if filled == (sides, sides):
            return matching
        return match_filled(
            matching, *(match(lists, schema, self._refinements, in_use) for lists in filled)
        )

    def _mounted(self, schema: Schema) -> frozenset[Keyed]:
        """The volumes that are mounted by what one side deleted, if it stays all the same."""
        if schema.type_name not in _VOLUMES:
            return frozenset()
        stay = (
            decision.result
            for decision in self.record.decisions
            if decision.original is not MISSING
            and MISSING in (decision.upstream, decision.local)
            and decision.subject is Subject.VALUE
        )
        return frozenset(name for value in stay for name in mounts_in(value))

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
        if matching.has_repeats:
            self._note_repeats(sides, path)
        self._new_keys |= {(*path, segment, key) for segment, key in matching.new_keys}
        self._edited_options |= {(*path, segment) for segment in matching.edited_options}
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
            case = self.record.case(place, Sides(MISSING, MISSING, MISSING))
            self.record.decisions.append(remark(case, Rule.UPSTREAM_ONLY, note))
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
            item_schema = self._schema_of(schema.items(), values)
            if not self.merge(slots, (*path, segment), item_schema, insertion_point):
                gone.add(number)
        if verdict is not None:
            order = tuple(matching.local_index(number) for number in merged if number not in gone)
            moved = any(a > b for a, b in pairwise(order))
            edits = (Reorder(collection_in(local), order),) if moved else ()
            self.record.add(verdict, edits, result=matching.names(merged))

    def _schema_of(self, schema: Schema, values: Sides[MaybeValue]) -> Schema:
        """The schema of an item; a resource in a list says itself what it is."""
        if schema.is_resource:
            for value in (values.local, values.upstream):
                if isinstance(value, dict):
                    api_version, kind = (key_text(value.get(k, "")) for k in ("apiVersion", "kind"))
                    return self._schemas.resolve(schema, api_version, kind)
        return schema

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

    def _note_repeats(self, sides: SlotSides, path: Path) -> None:
        values: Sides[MaybeValue] = sides.map(lambda slot: items_of(slot) or MISSING)
        note = "merge keys repeat in this list, so its items were merged by position"
        case = self.record.case(path, values)
        self.record.decisions.append(remark(case, Rule.REPEATED_KEYS, note))

    def _merge_unit(
        self,
        sides: SlotSides,
        path: Path,
        schema: Schema,
        insertion_point: InsertionPoint | None,
        *,
        rule: Rule = Rule.EDIT_EDIT,
    ) -> bool:
        """Decide one value as a whole. Returns False if the local value is deleted.

        rule: why the sides collide if both edited it.
        """
        values = sides.map(data_of)
        lacks_nulls = self._lacks_nulls and values.original != values.local
        if path in self._as_fetched or (
            lacks_nulls and with_nulls_of(values.original, values.local) == values.original
        ):
            outcome = decide(values.original, values.upstream, values.original)
        elif self._refinements.frees_keys and is_gone_and_shorter(values, path, schema):
            before = values.original
            outcome = decide(before, *(MISSING if v is MISSING else before for v in values[1:]))
            outcome = outcome and outcome._replace(rule=Rule.FREE_KEYS)
        else:
            outcome = _decide_unit(sides, values)
        has_parts = any(isinstance(value, dict | list) for value in values[1:])
        if outcome and outcome.rule is Rule.EDIT_EDIT:
            outcome = outcome._replace(rule=rule)
            is_emptied = [] in values or {} in values or (has_parts and NULL in values[1:])
            if is_emptied:  # that is as good as deleted
                outcome = outcome._replace(winner="local")
        if outcome and path in self._new_keys and outcome.kind in (Kind.APPLIED, Kind.KEPT):
            outcome = outcome._replace(rule=Rule.ITEM_RENAMED)
        outcome, combined = look_closer(
            outcome, sides, path, self.record, self._setters, self._merge_data
        )
        if outcome is None:
            return True
        note = combined.note if combined else ""
        reason = self._why_in_use(sides, path, schema)
        if reason or path in self._edited_options:
            note = reason or "the other side changed its value"
            if MISSING in values:
                rule = Rule.DELETE_EDIT if values.upstream is MISSING else Rule.EDIT_DELETE
                outcome = contested(rule, "local")
            else:
                outcome = contested(Rule.EDIT_EDIT, outcome.winner)
        present = values.upstream if outcome.winner == "upstream" else values.local
        if would_undo(sides, combined.value if combined else present, self._setters):
            note, combined = "its new setter has another value", None
            outcome = contested(Rule.EDIT_EDIT, "local")
        restriction = self.record.restriction_at(path, is_leaf=not has_parts)
        if (
            restriction.allowed is Allowed.PART
            and outcome.kind in (Kind.APPLIED, Kind.COLLISION)
            and self.record.choice(path) is None
            and winner_of(outcome, self.policy, self.record.case(path, values)) == "upstream"
        ):
            part_of = deleted if outcome.kind is Kind.APPLIED else lambda _: values
            if self._deletes_around_closed(sides, path, schema, part_of):
                self._merge_fields(sides, path, schema)
                return True
            if take_allowed_part(self.record, sides, path, schema, insertion_point, outcome):
                return True
            restriction = ASKED
        verdict = self.record.judge(
            outcome, self.record.case(path, sides.map(as_spelled)), restriction
        )
        parts: tuple[Decision, ...] = ()
        if combined is not None and stands(verdict, combined):
            verdict = verdict._replace(rule=combined.rule, winner=FreeValue(combined.value))
            parts = combined.parts
        content = as_spelled_here(content_of(verdict, sides.upstream), sides)
        result = verdict.result
        stays = verdict.winner == "local" or (
            isinstance(verdict.winner, FreeValue) and result == values.local
        )
        is_by_hand = isinstance(verdict.winner, FreeValue) and bool(verdict.winner.text)
        is_replaced = not (stays or is_by_hand) and (content is None or has_parts)
        if is_replaced and self._near_comments and isinstance(sides.local, Slot):
            note = note or taken_along(sides.original, sides.local, is_deleted=content is None)
        if stays and self._near_comments:
            note = note or kept_out(sides)
        if insertion_point is not None and isinstance(content, FromEntry):
            note = note or left_behind(content, self._documents.local, insertion_point)
        edits = () if stays else edits_for(content, sides.local, insertion_point)
        self.record.add(verdict, edits, note=note, parts=parts)
        return result is not MISSING or values.local is MISSING

    def _why_in_use(self, sides: SlotSides, path: Path, schema: Schema) -> str:
        """What needs a volume or a port that one side took away; empty: nothing."""
        if not self._refinements.follows_contents:
            return ""
        if schema.type_name in _VOLUMES:
            return why_mounted(sides, self._mounted(schema))
        return why_port_used(sides, path)

    def _merge_data(self, documents: Sides[Document | None], policy: Policy) -> list[Decision]:
        """Merge data held in a string; a resource there says itself what it is."""
        policy = replace(policy, keep_secrets=self.policy.keep_secrets)
        values: Sides[MaybeValue] = documents.map(lambda d: d.data if d else MISSING)
        schema = self._schema_of(_RESOURCE, values)
        return merge_documents(documents, Place(""), schema, policy, schemas=self._schemas)

    def _is_list_of_setter(self, sides: SlotSides) -> bool:
        """Is this a list that is filled in as a whole, and that upstream changed, or its setter?"""
        if not self._setters or not is_list(sides.upstream) or not is_list(sides.local):
            return False
        outcome = decide(*sides, same=same_value)
        is_changed = outcome is not None and outcome.rule in (Rule.EDIT_EDIT, Rule.UPSTREAM_ONLY)
        is_filled_otherwise = has_new_pattern(sides)
        return (is_changed or is_filled_otherwise) and (
            filled_again(sides, self._setters) is not MISSING
            or is_substituted(sides.original, sides.local, self._setters)
            or (is_filled_otherwise and loses_setter(sides, self._setters))
            or would_undo(sides, data_of(sides.local), self._setters)
        )

    def _deletes_around_closed(
        self, sides: SlotSides, path: Path, schema: Schema, part_of: PartOf
    ) -> bool:
        """Did upstream delete a map of which it may not change a part? Then only the rest goes."""
        if not isinstance(sides.upstream, Missing) or not is_map(sides.local):
            return False
        _, withheld = allowed_part(self.record, data_of(sides.local), path, schema, part_of)
        return bool(withheld)

    def _may_all_arrive(self, path: Path) -> bool:
        return self.record.restriction_at(path, is_leaf=False).allowed is Allowed.ALL

    def _is_shared_alias(self, sides: SlotSides) -> bool:
        local = sides.local
        return (
            isinstance(local, Slot)
            and self._is_thorough
            and all(
                isinstance(slot, Slot) and isinstance(slot.node, Alias) and same_value(slot, local)
                for slot in sides
            )
        )

    def _repeats_key(self, sides: SlotSides, path: Path) -> bool:
        """Does a side repeat a key here? That is an error if the map has to be merged."""
        if not self._repeats_keys or not any(is_map(s) and repeats_key(s) for s in sides):
            return False
        outcome = decide(*sides, same=same_value)
        if outcome is not None and outcome.kind is Kind.COLLISION:
            raise repeated_key_error(self._present, self.record.place, path)
        return True


def _anchors_in(document: Document | None) -> frozenset[str]:
    return frozenset(node.anchor for node in document.tree.anchored) if document else frozenset()


def _decide_unit(sides: SlotSides, values: Sides[MaybeValue]) -> Outcome | None:
    """The outcome for one value, which may be an alias on some sides.

    An alias and its value written out are two spellings. A new spelling from upstream is taken
    where the local value is the original one, and never stands against a local change of it.
    """
    original, _, local = sides
    if isinstance(original, Missing) and values.upstream == values.local:
        return decide(*values)
    if values.original == values.local and _is_alias(original) and not _is_alias(local):
        return decide(*values)  # local wrote its aliases out, and follows upstream all the same
    return decide(*sides, same=same_value)


def _is_alias(slot: Slot | Missing) -> bool:
    return isinstance(slot, Slot) and isinstance(slot.node, Alias)


def content_of(verdict: Verdict, upstream: Slot | Missing) -> Content | None:
    """The new content that a verdict against the local value asks for; None deletes."""
    if isinstance(verdict.winner, FreeValue):
        value = verdict.winner.value
        if isinstance(value, Missing):
            return None
        return FromData(value, None if isinstance(upstream, Missing) else upstream.content())
    return None if isinstance(upstream, Missing) else upstream.content()


@contextmanager
def _deep_recursion() -> Iterator[None]:
    before = sys.getrecursionlimit()
    sys.setrecursionlimit(max(before, _RECURSION_LIMIT))
    try:
        yield
    finally:
        sys.setrecursionlimit(before)
