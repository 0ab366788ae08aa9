"""Report possible renames that were too uncertain for the merge to follow."""

from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator
from functools import cache, partial
from typing import Final

from pkgupdate.matching.engine import Matcher
from pkgupdate.matching.in_place import similarity_after_rename
from pkgupdate.matching.scores import Features, match_by_score, similarity
from pkgupdate.matching.thresholds import SIMILAR_CONTENT
from pkgupdate.merge.decisions import Place, Rule
from pkgupdate.merge.match.same_item import shares_words
from pkgupdate.package.checks.context import CheckContext, Finding
from pkgupdate.package.load.resource import Resource
from pkgupdate.package.match.surroundings import group_and_kind
from pkgupdate.package.similarity import line_features
from pkgupdate.references.index import Manifest, is_built_in_group

MAX_NEW_IN_FILE: Final = 3
"""A shared file is no evidence of a rename if it gained more resources of the kind than this."""
MAX_PAIRS: Final = 10_000
"""Skip a kind if its deleted resources times its added ones exceed this."""

_Groups = dict[tuple[str, ...] | str, list[Resource]]


def possible_successors(ctx: CheckContext) -> Iterator[Finding]:
    """Name the likely replacement of a resource that one side deleted and the other edited."""
    added = cache(partial(_group_new_resources, ctx))
    for merged in ctx.merged:
        for decision in merged.decisions:
            old = merged.unit.original
            if (
                not old
                or decision.path
                or decision.merge_rule not in (Rule.EDIT_DELETE, Rule.DELETE_EDIT)
            ):
                continue
            is_local = decision.merge_rule is Rule.EDIT_DELETE  # the side that deleted it
            where = "locally, without upstream's" if is_local else "upstream, without local"
            unrelated = partial(ctx.finder.are_configs_of_other_packages, is_local=is_local)
            message = _describe_successors(old, added(is_local), f"{where} changes", unrelated)
            if message:
                yield Finding(Place(decision.file, decision.resource), message, (), decision)


def readded_deleted_files(ctx: CheckContext) -> Iterator[Finding]:
    """Report non-KRM YAML that was deleted locally and that upstream may have renamed."""
    unmatched = _unmatched_resources(ctx, "original")
    deleted = [old for old in unmatched if not old.identity and not old.part.is_empty]
    if not deleted:
        return
    new = _group_new_resources(ctx, is_local=False)
    for old in deleted:
        if path := _similar_file(old, new):
            message = f"{path} may be upstream's new name for this locally deleted file"
            yield Finding(Place(old.path), message)


def readded_deleted_resources(ctx: CheckContext) -> Iterator[Finding]:
    """Report new resources that resemble one that was deleted locally and removed upstream.

    Heuristic: the same kind and similar content, and a related name or the same file.
    """
    deleted = _group_by_kind(_unmatched_resources(ctx, "original"))
    if not deleted or not ctx.changed_resources.added:
        return
    written = {(new.file, new.id) for new in ctx.changed_resources.added}
    additions = [
        r for r in new_resources(ctx, is_local=False) if (r.path, str(r.identity)) in written
    ]
    reported = cache(lambda: {finding.place.file for finding in renamed_on_both_sides(ctx)})
    for kind, of_kind in _group_by_kind(additions).items():
        if len(of_kind) * len(deleted[kind]) > MAX_PAIRS:
            continue
        for new in of_kind:
            old = _resembled_resource(ctx, new, deleted[kind], len(of_kind))
            if old and new.path not in reported():
                name = _resource_name(old)
                message = f"is added, and resembles `{name}`, which was deleted locally"
                place = Place(new.path, str(new.identity))
                yield Finding(place, message, related=str(old.identity))


def _resembled_resource(
    ctx: CheckContext, new: Resource, deleted: Iterable[Resource], additions: int
) -> Resource | None:
    """Return the first deleted resource that `new` resembles. additions: of its kind."""
    for old in deleted:
        assert old.identity
        if ctx.local.template_may_define(old.identity.kind, old.identity.name):
            continue
        has_related_name = shares_words(old.identity.name, _resource_name(new))
        has_same_file = old.path == new.path and additions <= MAX_NEW_IN_FILE
        if (has_related_name or has_same_file) and _has_similar_content(old, new):
            return old
    return None


def partly_restored_files(ctx: CheckContext) -> Iterator[Finding]:
    """Report a locally deleted file that returns with only what upstream added to it.

    If local moved any of its resources elsewhere, the file was split, and additions are wanted.
    """
    returning = (ctx.result.paths - ctx.local.paths) & ctx.original.paths
    has_additions = set()
    for original, upstream, _ in (merged.unit for merged in ctx.merged if merged.text is not None):
        if original:
            returning = returning - {original.path}
        elif upstream:
            has_additions.add(upstream.path)
    reported = {file for detector, file in ctx.reported if detector is readded_deleted_resources}
    for path in sorted((returning & has_additions) - reported):
        if not any(_exists_locally(ctx, old) for old in ctx.original.documents(path)):
            yield Finding(Place(path), "was deleted locally, and returns with upstream's additions")


def _exists_locally(ctx: CheckContext, old: Manifest) -> bool:
    """Return whether local has a resource in a file that the original did not have it in."""
    found = ctx.local.find_by_name(old.kind, old.name) if old.name else ()
    before = {manifest.file for manifest in ctx.original.find_by_name(old.kind, old.name)}
    return any(manifest.file not in before for manifest in found)


def _unmatched_resources(ctx: CheckContext, side: str) -> list[Resource]:
    """Return the resources of one version that have no match in the other two."""
    unmatched = (
        getattr(merged.unit, side) for merged in ctx.merged if merged.unit.count(None) == 2
    )
    return [resource for resource in unmatched if resource]


def new_resources(ctx: CheckContext, is_local: bool) -> list[Resource]:
    """Return the resources that one side added, except those that the policy or user left out."""
    if is_local:
        return [*_unmatched_resources(ctx, "local"), *ctx.finder.added_locally()]
    absent = (merged for merged in ctx.merged if merged.text is None)
    left_out = {m.unit.upstream for m in absent if any(d.overruled for d in m.decisions)}
    new = (*_unmatched_resources(ctx, "upstream"), *ctx.finder.added_upstream())
    return [resource for resource in new if resource not in left_out]


def _group_new_resources(ctx: CheckContext, is_local: bool) -> _Groups:
    """Group one side's new resources by name and by file; non-KRM YAML goes under `()`."""
    groups: _Groups = defaultdict(list)
    for resource in new_resources(ctx, is_local):
        if resource.identity:
            groups[resource.identity.namespace, resource.identity.name].append(resource)
            groups[resource.path].append(resource)
        elif not resource.part.is_empty:
            groups[()].append(resource)
    return groups


def _describe_successors(
    old: Resource, new: _Groups, where: str, unrelated: Callable[[Resource, Resource], bool]
) -> str:
    """Describe the new resources that may replace `old`; empty if there are none.

    Heuristic: a candidate has the same identity, or is similar and shares its name or its file.
    """
    if old.identity is None:
        path = _similar_file(old, new)
        return f"{path} may have replaced it {where}" if path else ""
    namesakes = new.get((old.identity.namespace, old.identity.name), ())
    same_name = [resource for resource in namesakes if not unrelated(old, resource)]
    same_identity = [r for r in same_name if old.identity.is_named and r.identity == old.identity]
    if same_identity:
        closest = max(same_identity, key=lambda r: similarity(old.features, r.features))
        is_other = similarity(old.features, closest.features) < SIMILAR_CONTENT
        why = "is too different to be merged with it" if is_other else "may be a different resource"
        return f"the new one in {closest.path} {why}"
    names = _similar_resources(old, same_name, new)
    return f"{names} may have replaced it {where}" if names else ""


def _similar_resources(old: Resource, same_name: list[Resource], new: _Groups) -> str:
    """Name the similar resources that got another kind, or another name in the same file."""
    kind = group_and_kind(old)
    candidates = []
    for resource in same_name:
        # All kustomizations have the same empty name, so only one in the same folder counts.
        is_near = old.is_named or resource.directory == old.directory
        if is_near and group_and_kind(resource) != kind:
            candidates.append(resource)
    in_same_file = [r for r in new.get(old.path, ()) if group_and_kind(r) == kind]
    if len(in_same_file) <= MAX_NEW_IN_FILE:
        candidates += in_same_file
    successors = [str(r.identity) for r in candidates if _has_similar_content(old, r)]
    return " or ".join(dict.fromkeys(successors))


def _has_similar_content(old: Resource, new: Resource) -> bool:
    score = similarity_after_rename(
        old.features, new.features, _resource_name(old), _resource_name(new)
    )
    return score >= SIMILAR_CONTENT


def _similar_file(old: Resource, new: _Groups) -> str:
    score, path = max(
        ((_file_similarity(old, r), r.path) for r in new.get((), ())), default=(0, "")
    )
    return path if score >= SIMILAR_CONTENT else ""


def _file_similarity(old: Resource, new: Resource) -> float:
    """Compare by values and by lines, which tolerates a renamed top-level key."""
    lines = (line_features(resource.part.text) for resource in (old, new))
    return max(similarity(old.features, new.features), similarity(*lines))


def renamed_on_both_sides(ctx: CheckContext) -> Iterator[Finding]:
    """Report a new upstream resource and a new local one that resemble the same removed one."""
    gone = _group_by_kind(_unmatched_resources(ctx, "original"))
    new = _group_by_kind(_unmatched_resources(ctx, "upstream"))
    if gone.keys().isdisjoint(new):
        return
    known = {resource.identity for resource in ctx.finder.original_resources()}
    local = _group_by_kind(ctx.finder.local_resources())
    for kind in gone.keys() & new.keys() & local.keys():
        own = [resource for resource in local[kind] if resource.identity not in known]
        others = [resource.features for resource in local[kind] if resource.identity in known]
        local_renames = _closest_resources(gone[kind], own, others)
        upstream_renames = _closest_resources(gone[kind], new[kind], others)
        for old in gone[kind]:
            if old in local_renames and old in upstream_renames:
                ours, theirs = local_renames[old], upstream_renames[old]
                note = (
                    f"may be the same as {_resource_name(ours)} in {ours.path}: "
                    f"both were named {_resource_name(old)}"
                )
                yield Finding(Place(theirs.path, str(theirs.identity)), note)


def _closest_resources(
    old: list[Resource], new: list[Resource], others: list[Features]
) -> dict[Resource, Resource]:
    """Match by similarity. others: the kind's unchanged resources, which show its boilerplate."""
    return dict(match_by_score(Matcher(old, new), old, new, _resource_features, others))


def _group_by_kind(resources: Iterable[Resource | None]) -> _Groups:
    groups: _Groups = defaultdict(list)
    for resource in resources:
        if resource and resource.identity and resource.identity.is_named:
            group = resource.identity.group
            # Kubernetes moves kinds between its own groups, as from `extensions` to `apps`.
            groups["" if is_built_in_group(group) else group, resource.identity.kind].append(
                resource
            )
    return groups


def _resource_features(resource: Resource) -> Features:
    return resource.features


def _resource_name(resource: Resource) -> str:
    return resource.identity.name if resource.identity else ""
