"""Warn about the resources that take over from one whose changes they do not have.

One side replaced a resource, by one of another kind or by several, while the other side edited it.
The collision is reported at the old resource; these warnings are at the new ones.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence, Set
from functools import cache, partial
from typing import Final

from pkgupdate.document.values import MISSING
from pkgupdate.field_paths import format_path
from pkgupdate.matching.scores import Feature
from pkgupdate.merge.decisions import Decision, Place, Rule
from pkgupdate.merge.match.same_item import shares_words
from pkgupdate.package.checks.context import CheckContext, Finding
from pkgupdate.package.checks.possible_renames import MAX_PAIRS, new_resources
from pkgupdate.package.load.resource import Resource
from pkgupdate.package.similarity import string_features, value_features

MIN_SHARED: Final = 3
"""Heuristic: a successor has at least this many of the old resource's strings."""
MIN_SHARE: Final = 0.6
MIN_SHARE_IF_RELATED: Final = 0.25
"""The share of a successor's strings that the old resource had, and that for related names."""
_LOCATION: Final = ((), ("",), ("metadata",))


def superseded_resources(ctx: CheckContext) -> Iterator[Finding]:
    """Name each successor of a resource, or of a part of one, that the other side edited."""
    added = cache(partial(new_resources, ctx))
    conflicts = list(_delete_edit_conflicts(ctx))
    for old, decision in conflicts:
        is_local = decision.rule is Rule.EDIT_DELETE
        if len(added(is_local)) * len(conflicts) > MAX_PAIRS:
            continue
        candidates = [
            new
            for new in added(is_local)
            if new.is_named and new.identity != old.identity
            if not ctx.finder.are_configs_of_other_packages(old, new, is_local=is_local)
        ]
        for new in _find_successors(old, decision, candidates):
            yield _replacement_warning(new, decision, is_local)


def _delete_edit_conflicts(ctx: CheckContext) -> Iterator[tuple[Resource, Decision]]:
    """Yield upstream's deletions of edited resources or fields, and local ones of resources."""
    for merged in ctx.merged:
        old = merged.unit.original
        if not old or not old.is_named:
            continue
        for decision in merged.decisions:
            is_deleted_locally = decision.rule is Rule.EDIT_DELETE and not decision.path
            if decision.rule is Rule.DELETE_EDIT or is_deleted_locally:
                yield old, decision


def _find_successors(
    old: Resource, decision: Decision, candidates: Sequence[Resource]
) -> list[Resource]:
    if not decision.path:
        return [new for new in candidates if _is_successor(old, new)]
    # A part that moved keeps its field names, but not necessarily its position.
    part = _key_by_last_field(string_features(value_features(decision.original)))
    needed = max(MIN_SHARED, MIN_SHARE * len(part))
    same_kind = [new for new in candidates if _resource_kind(new) == _resource_kind(old)]
    return [n for n in same_kind if len(part & _key_by_last_field(_content_features(n))) >= needed]


def _is_successor(old: Resource, new: Resource) -> bool:
    """Heuristic: a workload of the same name, or a resource made mostly of the old one's strings.

    Another kind needs a name that contains the other name.
    """
    assert old.identity and new.identity
    old_name, new_name = old.identity.name, new.identity.name
    before, after = _content_features(old), _content_features(new)
    if old_name == new_name and _has_containers(before) and _has_containers(after):
        return True  # such as a Deployment that became a StatefulSet
    if _resource_kind(old) != _resource_kind(new) and not shares_words(old_name, new_name):
        return False
    is_related = not set(old_name.split("-")).isdisjoint(new_name.split("-"))
    share = MIN_SHARE_IF_RELATED if is_related else MIN_SHARE
    return len(before & after) >= max(MIN_SHARED, share * len(after))


def _has_containers(features: Set[Feature]) -> bool:
    return any("containers" in path for path, _ in features)


def _replacement_warning(new: Resource, decision: Decision, is_local: bool) -> Finding:
    old = decision.resource + (f" {format_path(decision.path)}" if decision.path else "")
    whose = "upstream's" if is_local else "local"
    message = f"may replace {old}, but lacks {whose} changes to it"
    hint = "If it does, repeat the changes here."
    if decision.result is not MISSING:
        message += "; the old one is kept, so both will be deployed"
        hint = "If it does, repeat the changes here and delete the old one."
    return Finding(Place(new.path, str(new.identity)), message, hint=hint)


def _content_features(resource: Resource) -> Set[Feature]:
    return {feature for feature in resource.key_strings if feature[0][:1] not in _LOCATION}


def _key_by_last_field(features: Set[Feature]) -> Set[Feature]:
    return {(path[-1:], text) for path, text in features}


def _resource_kind(resource: Resource) -> str:
    return resource.identity.kind if resource.identity else ""
