"""Report possible renames that were too uncertain for the merge to follow."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator
from functools import cache, partial
from typing import Final

from pkgupdate.matching.engine import Matcher
from pkgupdate.matching.scores import Features, match_by_score, similarity
from pkgupdate.matching.thresholds import SIMILAR_CONTENT
from pkgupdate.merge.decisions import Place, Rule
from pkgupdate.merge.match.same_item import shares_words
from pkgupdate.package.checks.context import CheckContext, Finding
from pkgupdate.package.load.resource import Resource
from pkgupdate.package.similarity import line_features, similarity_after_rename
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
            old, is_local = merged.unit.original, decision.rule is Rule.EDIT_DELETE
            if old and not decision.path and (is_local or decision.rule is Rule.DELETE_EDIT):
                where = "locally, without upstream's" if is_local else "upstream, without local"
                unrelated = partial(ctx.finder.are_configs_of_other_packages, is_local=is_local)
                if message := _describe_successors(
                    old, added(is_local), f"{where} changes", unrelated
                ):
                    yield Finding(Place(decision.file, decision.resource), message, (), decision)


def readded_deleted_files(ctx: CheckContext) -> Iterator[Finding]:
    """Report non-KRM YAML that was deleted locally and that upstream may have renamed."""
    deleted = [
        r for r in _unmatched_resources(ctx, "original") if not r.identity and not r.part.is_empty
    ]
    new = _group_new_resources(ctx, False) if deleted else {}
    for old in deleted:
        if path := _similar_file(old, new):
            yield Finding(
                Place(old.path), f"{path} may be upstream's new name for this locally deleted file"
            )


def readded_deleted_resources(ctx: CheckContext) -> Iterator[Finding]:
    """Report new resources that resemble one that was deleted locally and removed upstream.

    Heuristic: the same kind and similar content, and a related name or the same file.
    """
    deleted = _group_by_kind(_unmatched_resources(ctx, "original"))
    added = {(new.file, new.id) for new in ctx.changed_resources.added} if deleted else set()
    upstream = (
        [*_unmatched_resources(ctx, "upstream"), *ctx.finder.added_upstream()] if added else []
    )
    renamed = cache(lambda: {finding.place.file for finding in renamed_on_both_sides(ctx)})
    for kind, new in _group_by_kind(
        r for r in upstream if (r.path, str(r.identity)) in added
    ).items():
        for resource in new if len(new) * len(deleted[kind]) <= MAX_PAIRS else ():
            related = (
                old
                for old in deleted[kind]
                if not ctx.local.template_may_define(kind[1], _resource_name(old))
                if shares_words(_resource_name(old), _resource_name(resource))
                or (old.path == resource.path and len(new) <= MAX_NEW_IN_FILE)
                if _has_similar_content(old, resource)
            )
            if (old := next(related, None)) and resource.path not in renamed():
                yield Finding(
                    Place(resource.path, str(resource.identity)),
                    f"is added, and resembles `{_resource_name(old)}`, which was deleted locally",
                )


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
    return [r for m in ctx.merged if m.unit.count(None) == 2 and (r := getattr(m.unit, side))]


def new_resources(ctx: CheckContext, is_local: bool) -> list[Resource]:
    """Return the resources that one side added."""
    new = _unmatched_resources(ctx, "local" if is_local else "upstream")
    return [*new, *(ctx.finder.added_locally() if is_local else ctx.finder.added_upstream())]


def _group_new_resources(ctx: CheckContext, is_local: bool) -> _Groups:
    """Group one side's new resources by name and by file; non-KRM YAML goes under `()`."""
    found: _Groups = defaultdict(list)
    for resource in new_resources(ctx, is_local):
        if resource.identity:
            found[resource.identity[2:]].append(resource)
            found[resource.path].append(resource)
        elif not resource.part.is_empty:
            found[()].append(resource)
    return found


def _describe_successors(
    old: Resource, new: _Groups, where: str, unrelated: Callable[[Resource, Resource], bool]
) -> str:
    """Describe the new resources that may replace `old`; empty if there are none.

    Heuristic: a candidate has the same identity, or is similar and shares its name or its file.
    """
    if old.identity is None:
        path = _similar_file(old, new)
        return path and f"{path} may have replaced it {where}"
    same_name = [r for r in new.get(old.identity[2:], ()) if not unrelated(old, r)]
    same_identity = [r for r in same_name if old.identity.is_named and r.identity == old.identity]
    if same_identity:
        closest = max(same_identity, key=lambda r: similarity(old.features, r.features))
        is_other = similarity(old.features, closest.features) < SIMILAR_CONTENT
        why = "is too different to be merged with it" if is_other else "may be a different resource"
        return f"the new one in {closest.path} {why}"
    names = _similar_resources(old, same_name, new)
    return names and f"{names} may have replaced it {where}"


def _similar_resources(old: Resource, same_name: list[Resource], new: _Groups) -> str:
    assert old.identity
    kind = old.identity[:2]
    of_other_kind = [
        r
        for r in same_name
        if r.identity and r.identity[:2] != kind
        if old.identity.is_named or r.directory == old.directory
    ]
    in_same_file = [r for r in new.get(old.path, ()) if r.identity and r.identity[:2] == kind]
    successors = [
        str(resource.identity)
        for resource in [
            *of_other_kind,
            *(in_same_file if len(in_same_file) <= MAX_NEW_IN_FILE else ()),
        ]
        if _has_similar_content(old, resource)
    ]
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
    gone, new = (
        _group_by_kind(_unmatched_resources(ctx, side)) for side in ("original", "upstream")
    )
    if gone.keys().isdisjoint(new):
        return
    known = {resource.identity for resource in ctx.finder.original_resources()}
    local = _group_by_kind(ctx.finder.local_resources())
    for kind in gone.keys() & new.keys() & local.keys():
        own = [resource for resource in local[kind] if resource.identity not in known]
        others = [resource.features for resource in local[kind] if resource.identity in known]
        ours, theirs = (
            dict(
                match_by_score(
                    Matcher(gone[kind], side), gone[kind], side, _resource_features, others
                )
            )
            for side in (own, new[kind])
        )
        for old in gone[kind]:
            if old in ours and old in theirs:
                mine, other = ours[old], theirs[old]
                place = Place(other.path, str(other.identity))
                note = (
                    f"may be the same as {_resource_name(mine)} in {mine.path}: "
                    f"both were named {_resource_name(old)}"
                )
                yield Finding(place, note)


def _group_by_kind(resources: Iterable[Resource | None]) -> _Groups:
    found: _Groups = defaultdict(list)
    for resource in resources:
        if resource and resource.identity and resource.identity.is_named:
            group, kind = resource.identity[:2]
            found["" if is_built_in_group(group) else group, kind].append(resource)
    return found


def _resource_features(resource: Resource) -> Features:
    return resource.features


def _resource_name(resource: Resource) -> str:
    return resource.identity.name if resource.identity else ""
