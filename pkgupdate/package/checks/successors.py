"""Warn about the resources that take over from one whose changes they do not have.

One side replaced a resource, by one of another kind or by several, while the other side edited it.
The collision is reported at the old resource; these warnings are at the new ones.

The team raised the memory of the Deployment `db`. Upstream deletes it, and adds:

    a StatefulSet `db`                                         a warning: a related kind
    a Deployment `store`, 60% of whose strings `db` had        a warning
    a Deployment `db-primary`, 25% of whose strings `db` had   a warning, as the names are related
    a Job `backup` with the same strings                       nothing: another kind and name

A successor that is found by its strings needs at least three of them. A container that upstream
replaces with one of the same image gets a warning too.
"""

from collections.abc import Iterator, Sequence, Set
from contextlib import suppress
from functools import cache, partial
from typing import TYPE_CHECKING, Final, cast

from pkgupdate.document.values import MISSING, MaybeValue
from pkgupdate.errors import DocumentError
from pkgupdate.field_paths import format_path
from pkgupdate.matching.scores import Feature
from pkgupdate.merge.decisions import Decision, Kind, Place, Rule
from pkgupdate.merge.match.same_item import shares_words
from pkgupdate.merge.resource_id import parse_resource_id
from pkgupdate.package.checks.context import CheckContext, Finding
from pkgupdate.package.checks.possible_renames import MAX_PAIRS, new_resources
from pkgupdate.package.load.normalize import without_fetch_metadata
from pkgupdate.package.load.resource import Resource
from pkgupdate.package.model.identity import document_identity
from pkgupdate.package.model.related_kinds import may_replace
from pkgupdate.package.similarity import string_features, value_features
from pkgupdate.references.fields import value_at_path
from pkgupdate.references.image_ref import base_name, parse_image
from pkgupdate.references.index import Manifest

if TYPE_CHECKING:
    from pkgupdate.package.combine.resources import Merged

MIN_SHARED: Final = 3
"""Heuristic: a successor has at least this many of the old resource's strings."""
MIN_SHARE: Final = 0.6
MIN_SHARE_IF_RELATED: Final = 0.25
"""The share of a successor's strings that the old resource had, and that for related names."""
_LOCATION: Final = ((), ("",), ("metadata",))
_KEEP_SELECTOR: Final = "Keep your selector, which is immutable, and the labels that it selects."
_CONTAINER_LISTS: Final = (("containers",), ("initContainers",))


def superseded_resources(ctx: CheckContext) -> Iterator[Finding]:
    """Name each successor of a resource, or of a part of one, that the other side edited."""
    added = cache(partial(new_resources, ctx))
    conflicts = list(_delete_edit_conflicts(ctx))
    for old, edited, decision in conflicts:
        is_local = decision.merge_rule is Rule.EDIT_DELETE  # the team replaced it, not upstream
        if len(added(is_local)) * len(conflicts) > MAX_PAIRS:  # comparing them would take too long
            continue
        candidates = [
            new
            for new in added(is_local)
            if new.is_named and new.identity != old.identity
            if not ctx.finder.are_configs_of_other_packages(old, new, is_local=is_local)
        ]
        if is_local and _differs_only_in_metadata(old, edited):  # such as a version label
            candidates = [new for new in candidates if not _is_related_successor(old, new)]
        for new in _find_successors(old, decision, candidates):
            warning = _replacement_warning(new, decision, _name_edits(old, edited, decision))
            # Whoever repeats upstream's new selector in a running workload cannot apply it.
            if is_local and _selector(old) != _selector(edited):
                warning = warning._replace(hint=f"{warning.hint} {_KEEP_SELECTOR}")
            yield warning
    for merged in ctx.merged:
        yield from _superseded_containers(merged)


def _is_related_successor(old: Resource, new: Resource) -> bool:
    return may_replace(Manifest(old.part, old.identity), Manifest(new.part, new.identity))


def _differs_only_in_metadata(old: Resource, edited: Resource) -> bool:
    try:
        before, after = (resource.part.document.data for resource in (old, edited))
    except DocumentError:
        return False
    if not (isinstance(before, dict) and isinstance(after, dict)):
        return False
    return {**before, "metadata": None} == {**after, "metadata": None}


def _selector(workload: Resource) -> MaybeValue:
    with suppress(DocumentError):
        if _has_containers(_content_features(workload)):
            return cast("MaybeValue", value_at_path(workload.part.document.data, "spec.selector"))
    return MISSING


def _delete_edit_conflicts(ctx: CheckContext) -> Iterator[tuple[Resource, Resource, Decision]]:
    """Yield upstream's deletions of edited resources or fields, and local ones of resources.

    Each comes after the original resource and the edited one.
    """
    for merged in ctx.merged:
        old = merged.unit.original
        if not old or not old.is_named:
            continue
        for decision in merged.decisions:
            is_deleted_locally = decision.merge_rule is Rule.EDIT_DELETE and not decision.path
            edited = merged.unit.upstream if is_deleted_locally else merged.unit.local
            if edited and (decision.merge_rule is Rule.DELETE_EDIT or is_deleted_locally):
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
    """Heuristic: a successor of a related kind, or a resource mostly of the old one's strings.

    Another kind needs a name that contains the other name.
    """
    assert old.identity and new.identity
    if _is_related_successor(old, new):
        return True
    old_name, new_name = old.identity.name, new.identity.name
    before, after = _content_features(old), _content_features(new)
    if _resource_kind(old) != _resource_kind(new) and not shares_words(old_name, new_name):
        return False
    is_related = not set(old_name.split("-")).isdisjoint(new_name.split("-"))
    share = MIN_SHARE_IF_RELATED if is_related else MIN_SHARE
    return len(before & after) >= max(MIN_SHARED, share * len(after))


def _has_containers(features: Set[Feature]) -> bool:
    return any("containers" in path for path, _ in features)


def _replacement_warning(new: Resource, decision: Decision, edits: str | None) -> Finding:
    whose, whose_in_brief = "local", "your edits"
    if decision.merge_rule is Rule.EDIT_DELETE:
        whose, whose_in_brief = "upstream's", "upstream's changes"
    part, related = "", decision.resource
    if decision.path:  # the new resource took over only a part, so it is no rename
        part, related = f" {format_path(decision.path)}", ""
    message = f"may replace {decision.resource}{part}, but lacks {whose} changes to it"
    if edits:
        message += f" ({edits})"
    old = parse_resource_id(decision.resource)
    replaced = f"{old.kind} `{old.name}`{part}"
    brief = f"may replace {replaced}, but lacks {whose_in_brief} to {edits or 'it'}"
    hint = "If it does, repeat them here."
    is_old_one_kept = decision.result is not MISSING
    if is_old_one_kept:
        both = "; the old one is kept, so both will be deployed"
        message, brief = message + both, brief + both
        hint = "If it does, repeat them here and delete the old one."
    place = Place(new.path, str(new.identity))
    return Finding(place, message, hint=hint, brief=brief, related=related)


def _name_edits(old: Resource, edited: Resource, decision: Decision) -> str | None:
    """Name the edited fields, and upstream's values, which appear nowhere in the diff."""
    from pkgupdate.package.checks.edit_names import name_edits

    if decision.path:
        return name_edits(decision.original, decision.local)
    try:
        before, after = (without_fetch_metadata(r.part.document.data) for r in (old, edited))
    except DocumentError:
        return None
    if decision.merge_rule is not Rule.EDIT_DELETE:
        return name_edits(before, after)
    key = document_identity(old.part)
    return name_edits(before, after, (Manifest(old.part, key), Manifest(edited.part, key)))


def _superseded_containers(merged: Merged) -> Iterator[Finding]:
    """Name the container that upstream adds in place of one that was edited locally."""
    from pkgupdate.package.checks.edit_names import name_edits

    containers = [d for d in merged.decisions if d.path[-2:-1] in _CONTAINER_LISTS]
    additions = (d for d in containers if d.original is MISSING and d.local is MISSING)
    added = [d.upstream for d in additions if d.result is not MISSING]
    for decision in containers:
        if decision.merge_rule is not Rule.DELETE_EDIT:
            continue
        old = decision.original
        # A withheld deletion is no collision, so nothing else would ask for a review.
        is_next = _has_same_image if decision.kind is Kind.WITHHELD else _is_next_container
        for new in (new for new in added if is_next(old, new)):
            old_name, new_name = (value_at_path(container, "name") for container in (old, new))
            message = (
                f"the added container `{new_name}` may replace `{old_name}`, "
                f"but lacks your edits to {name_edits(old, decision.local) or 'it'}"
            )
            hint = "If it does, repeat them there."
            if decision.result is not MISSING:
                message += "; both will run"
                hint = f"If it does, repeat them there and delete `{old_name}`."
            yield Finding(Place(decision.file, decision.resource), message, hint=hint)


def _is_next_container(old: MaybeValue, new: MaybeValue) -> bool:
    """Heuristic: the same image, in any registry, and mostly the same command and settings.

    Calico renamed `mount-bpffs` to `ebpf-bootstrap`, and moved its image in the same release.
    """
    if not _has_same_image(old, new):
        return False
    before, after = (
        {f for f in string_features(value_features(c)) if f[0] not in (("name",), ("image",))}
        for c in (old, new)
    )
    return len(before & after) >= MIN_SHARE * min(len(before), len(after))


def _has_same_image(old: MaybeValue, new: MaybeValue) -> bool:
    old_image, new_image = (parse_image(value_at_path(c, "image")) for c in (old, new))
    return bool(old_image and new_image and base_name(old_image.name) == base_name(new_image.name))


def _content_features(resource: Resource) -> Set[Feature]:
    return {feature for feature in resource.key_strings if feature[0][:1] not in _LOCATION}


def _key_by_last_field(features: Set[Feature]) -> Set[Feature]:
    return {(path[-1:], text) for path, text in features}


def _resource_kind(resource: Resource) -> str:
    return resource.identity.kind if resource.identity else ""
