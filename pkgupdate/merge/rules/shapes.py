"""Shape rules: choose whether a node is merged by field, by item or as one atomic value."""

from collections.abc import Callable
from typing import Final, Literal, NamedTuple

from pkgupdate.merge.decisions import Kind, Rule
from pkgupdate.merge.judge import Allowed
from pkgupdate.merge.match.maps import has_duplicate_key, repeated_key_error
from pkgupdate.merge.match.rows import ListMatching, list_items
from pkgupdate.merge.policy import OnConflict
from pkgupdate.merge.rules import kustomization_lists, maps
from pkgupdate.merge.rules.additions import both_added_atomic_list
from pkgupdate.merge.rules.context import Node
from pkgupdate.merge.rules.secrets import is_resealed, is_sealed_for_other_target
from pkgupdate.merge.rules.setters import is_setter_list
from pkgupdate.merge.slots import is_alias, is_list, is_map, same_value
from pkgupdate.merge.three_way import decide_three_way


class Shape(NamedTuple):
    """How the walk merges a node.

    by: `restore` recreates a locally deleted collection from upstream's additions. `remnant` is
        `fields` for an item that upstream deleted, except that its merge keys stay.
    collision: the rule to report if both sides edited an atomic value.
    is_open: report upstream's deletions under the rule `free-keys`.
    """

    by: Literal["skip", "atomic", "fields", "remnant", "items", "custom", "restore"]
    matching: ListMatching | None = None
    collision: Rule = Rule.EDIT_EDIT
    is_open: bool = False


_SKIP, _ATOMIC, _FIELDS = Shape("skip"), Shape("atomic"), Shape("fields")


def _skip_alias_on_all_sides(node: Node) -> Shape | None:
    """Skip an alias that all sides have; its value is merged at the anchor."""
    local = node.sides.local
    is_shared = is_alias(local) and all(is_alias(s) and same_value(s, local) for s in node.sides)
    return _SKIP if is_shared else None


def _merge_resealed_atomically(node: Node) -> Shape | None:
    is_stale = is_sealed_for_other_target(node.record.documents, node.values, node.path)
    return _ATOMIC if is_stale or is_resealed(node.values, node.path) else None


def _merge_selector_atomically(node: Node) -> Shape | None:
    return _ATOMIC if maps.is_unsafe_selector_merge(node.sides, node.path) else None


def _merge_kustomization_list(node: Node) -> Shape | None:
    """Merge a kustomization's list by entry, also if a side has none."""
    if not kustomization_lists.is_kustomization_list(node):
        return None
    _, upstream, local = node.sides
    both_have_list = is_list(upstream) and is_list(local)
    if not both_have_list:
        is_contested = kustomization_lists.is_changed_on_both_sides(node)
        if not is_contested or kustomization_lists.only_lost_entries(node):
            return _ATOMIC
    matching = kustomization_lists.match_entries(node)
    if matching is None or is_setter_list(node.sides, node.setters):
        return _ATOMIC
    if matching.is_replaced:
        return Shape("atomic", collision=Rule.LIST_REPLACED)
    if is_list(local):
        return Shape("items", matching, is_open=not both_have_list)
    return (
        _ATOMIC if node.record.may_restrict_paths_below(node.path) else Shape("restore", matching)
    )


def _choose_merge_by_field(node: Node) -> Shape | None:
    """Merge two maps by field. A duplicate key is an error only if both sides changed the map."""
    sides, documents = node.sides, node.record.present
    if not (is_map(sides.upstream) and is_map(sides.local)):
        return None
    if not any(is_map(s) and s.document.tree.repeated and has_duplicate_key(s) for s in sides):
        return _FIELDS
    outcome = decide_three_way(*sides, same=same_value)
    if outcome and outcome.kind is Kind.COLLISION:
        raise repeated_key_error(documents, node.record.place, node.path)
    return None


def _choose_merge_by_item(node: Node) -> Shape | None:
    """Merge two lists by item, unless a setter supplies the whole list."""
    if not (is_list(node.sides.upstream) and is_list(node.sides.local)):
        return None
    return _ATOMIC if is_setter_list(node.sides, node.setters) else _choose_merge_by_entry(node)


def _keep_edited_entries(node: Node) -> Shape | None:
    """Keep only the locally edited entries of a deleted collection, where the caller asks to."""
    applies = node.path in node.context.options.emptied and maps.is_deleted_and_edited(node.sides)
    return (_choose_merge_by_entry(node) or _SKIP) if applies else None


def _treat_deleted_as_empty(node: Node) -> Shape | None:
    """Treat a deleted open map or keyed list as empty if the other side added entries."""
    _, upstream, local = node.sides
    if not maps.is_deleted_and_gained_entries(node):
        return None
    is_allowed = node.record.restriction_at(node.path, is_leaf=False).allowed is Allowed.ALL
    if not (is_map(upstream) or is_list(local) or is_allowed):
        return None
    if is_map(local) or is_list(local):
        return (_choose_merge_by_entry(node) or _SKIP)._replace(is_open=True)
    return Shape("restore", node.match_items() if is_list(upstream) else None)


def _keep_additions_like_kpt(node: Node) -> Shape | None:
    """Like kpt, keep only the local additions to a map that upstream deleted."""
    policy = node.record.policy
    like_kpt = not policy.refinements.spares_edits and policy.on_conflict is OnConflict.RULES
    return Shape("remnant") if like_kpt and maps.is_deleted_and_extended(node.sides) else None


def _choose_merge_by_entry(node: Node) -> Shape | None:
    if is_map(node.sides.local):
        return _FIELDS
    if node.path in node.context.options.custom_lists:
        return Shape("custom")
    matching = node.match_items()
    if matching is None or both_added_atomic_list(node):
        return None
    if matching.is_replaced or matching.one_side_replaced_backends(node.path):
        return Shape("atomic", collision=Rule.LIST_REPLACED)
    if _removals_empty_access_list(node, matching):
        return _ATOMIC
    return Shape("items", matching)


def _removals_empty_access_list(node: Node, matching: ListMatching) -> bool:
    """Return whether only the removals of both sides together empty a list that limits access."""
    is_emptied = all(row.original is not None and None in row for row in matching.rows)
    if not (is_emptied and all(map(list_items, node.sides))):
        return False
    from pkgupdate.merge.rules.access_lists import limits_access

    return limits_access(node)


SHAPE_RULES: Final[tuple[tuple[Callable[[Node], Shape | None], str | None], ...]] = (
    (_skip_alias_on_all_sides, None),
    (_merge_resealed_atomically, None),
    (_merge_kustomization_list, None),
    (_merge_selector_atomically, "frees_keys"),
    (_choose_merge_by_field, None),
    (_choose_merge_by_item, None),
    (_keep_edited_entries, None),
    (_treat_deleted_as_empty, "frees_keys"),
    (_keep_additions_like_kpt, None),
)
"""Each rule, with the field of `Refinements` that enables it. The first answer wins."""


def choose_merge_shape(node: Node) -> Shape:
    """Return how to merge the node; atomic if no rule applies."""
    refinements = node.record.policy.refinements
    for rule, feature in SHAPE_RULES:
        if (feature is None or getattr(refinements, feature)) and (shape := rule(node)):
            return shape
    return _ATOMIC
