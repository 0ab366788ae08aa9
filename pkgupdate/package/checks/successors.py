"""Warn about the resources that take over from one whose changes they do not have.

One side replaced a resource, by one of another kind or by several, while the other side edited it.
The collision is reported at the old resource; these warnings are at the new ones.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence, Set
from functools import cache, partial
from itertools import dropwhile
from typing import Final

from pkgupdate.document.values import MISSING
from pkgupdate.errors import DocumentError
from pkgupdate.field_paths import Keyed, Path, format_path
from pkgupdate.matching.scores import Feature
from pkgupdate.merge.decisions import Decision, Place, Rule
from pkgupdate.merge.match.same_item import shares_words
from pkgupdate.merge.resource_id import parse_resource_id
from pkgupdate.package.checks.context import CheckContext, Finding
from pkgupdate.package.checks.possible_renames import MAX_PAIRS, new_resources
from pkgupdate.package.load.normalize import without_fetch_metadata
from pkgupdate.package.load.resource import Resource
from pkgupdate.package.similarity import string_features, value_features
from pkgupdate.util.listing import abbreviate_names

MIN_SHARED: Final = 3
"""Heuristic: a successor has at least this many of the old resource's strings."""
MIN_SHARE: Final = 0.6
MIN_SHARE_IF_RELATED: Final = 0.25
"""The share of a successor's strings that the old resource had, and that for related names."""
_LOCATION: Final = ((), ("",), ("metadata",))
_WRAPPERS: Final = ("spec", "template", "jobTemplate", "metadata")
_MAX_EDITS: Final = 6


def superseded_resources(ctx: CheckContext) -> Iterator[Finding]:
    """Name each successor of a resource, or of a part of one, that the other side edited."""
    added = cache(partial(new_resources, ctx))
    conflicts = list(_delete_edit_conflicts(ctx))
    for old, edited, decision in conflicts:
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
            yield _replacement_warning(new, decision, _name_edits(old, edited, decision))


def _delete_edit_conflicts(ctx: CheckContext) -> Iterator[tuple[Resource, Resource, Decision]]:
    """Yield upstream's deletions of edited resources or fields, and local ones of resources.

    Each comes after the original resource and the edited one.
    """
    for merged in ctx.merged:
        old = merged.unit.original
        if not old or not old.is_named:
            continue
        for decision in merged.decisions:
            is_deleted_locally = decision.rule is Rule.EDIT_DELETE and not decision.path
            edited = merged.unit.upstream if is_deleted_locally else merged.unit.local
            if edited and (decision.rule is Rule.DELETE_EDIT or is_deleted_locally):
                yield old, edited, decision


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


def _replacement_warning(new: Resource, decision: Decision, edits: str) -> Finding:
    is_local = decision.rule is Rule.EDIT_DELETE
    part = f" {format_path(decision.path)}" if decision.path else ""
    whose = "upstream's" if is_local else "local"
    message = f"may replace {decision.resource}{part}, but lacks {whose} changes to it"
    message += edits and f" ({edits})"
    old = parse_resource_id(decision.resource)
    whose = "upstream's changes" if is_local else "your edits"
    brief = f"may replace {old.kind} `{old.name}`{part}, but lacks {whose} to {edits or 'it'}"
    hint = "If it does, repeat them here."
    both = ""
    if decision.result is not MISSING:
        both = "; the old one is kept, so both will be deployed"
        hint = "If it does, repeat them here and delete the old one."
    place, related = Place(new.path, str(new.identity)), "" if part else decision.resource
    return Finding(place, message + both, hint=hint, brief=brief + both, related=related)


def _name_edits(old: Resource, edited: Resource, decision: Decision) -> str:
    """Name the edited fields. Their values may be secret."""
    from pkgupdate.package.checks.routine.differences import differences

    try:
        before, after = (without_fetch_metadata(r.part.document.data) for r in (old, edited))
    except DocumentError:
        return ""
    if decision.path:
        before, after = decision.original, decision.local
    names = dict.fromkeys(_field_name(found.path) for found in differences(before, after))
    return abbreviate_names([f"`{name}`" for name in names if name], most=_MAX_EDITS)


def _field_name(path: Path) -> str:
    """``image``, ``env TOKEN``, ``volumes data``: the outermost field that says something."""
    fields = list(dropwhile(_WRAPPERS.__contains__, path))
    if fields[:1] in (["containers"], ["initContainers"]) and fields[2:]:
        fields = fields[2:]
    match fields:
        case [str(field), Keyed(pairs=((_, name), *_)), *_]:
            return f"{field} {name}"
        case ["data" | "labels" | "annotations" as field, str(key), *_]:
            return f"{field} {key}"
        case [str(field), *_]:
            return field
    return ""


def _content_features(resource: Resource) -> Set[Feature]:
    return {feature for feature in resource.key_strings if feature[0][:1] not in _LOCATION}


def _key_by_last_field(features: Set[Feature]) -> Set[Feature]:
    return {(path[-1:], text) for path, text in features}


def _resource_kind(resource: Resource) -> str:
    return resource.identity.kind if resource.identity else ""
