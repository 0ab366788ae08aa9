"""Stop if one side replaced a resource by a related kind, and the other side had decided about it.

    one side                      the other side                     the warning
    upstream: Ingress → Route     deleted or unlisted the Ingress    deleted-returns
    upstream: Ingress → Route     protects the Ingress               possible-rename: both run
    local: ConfigMap → Secret     removed the ConfigMap              possible-rename: it outlives it

`model/related_kinds.py` says what a replacement is. `successors.py` reports the edits that one
lacks, and `builds/comparison.py` a deletion by an overlay's patch.
"""

from collections.abc import Iterable, Iterator

from pkgupdate.merge.decisions import Place, Rule
from pkgupdate.package.checks.context import CheckContext, Finding
from pkgupdate.package.checks.possible_renames import new_resources
from pkgupdate.package.load.resource import Resource
from pkgupdate.package.model.kustomization import kustomizations_in
from pkgupdate.package.model.patches import is_patch
from pkgupdate.package.model.related_kinds import replacements
from pkgupdate.references.index import Manifest, ReferenceIndex


def successors_of_deleted_resources(ctx: CheckContext) -> Iterator[Finding]:
    """Report upstream's successor of a resource that was deleted locally."""
    who = "one branch" if ctx.policy.merges_branches else "you"
    for old, new in _replaced(ctx, _removed_by_both(ctx), is_local=False):
        yield _finding(old, new, f"is added in place of {_name(old)}, which {who} deleted")


def successors_of_unlisted_resources(ctx: CheckContext) -> Iterator[Finding]:
    """Report upstream's successor of a resource whose file was taken out of a kustomization."""
    changes = ctx.changed_resources
    who = "one branch no longer lists" if ctx.policy.merges_branches else "you no longer list"
    for old, new in replacements(changes.removed, changes.added, lambda resource: resource):
        was_unlisted = _is_listed(old.file, ctx.original) and not _is_listed(old.file, ctx.local)
        if was_unlisted and _is_listed(new.file, ctx.result):
            message = f"is added in place of {old.kind} `{old.name}`, which {who}"
            yield Finding(Place(new.file, new.id), message, related=old.id)


def successors_of_kept_resources(ctx: CheckContext) -> Iterator[Finding]:
    """Report upstream's successor of a resource that stays only because of the policy."""
    kept = []
    for merged in ctx.merged:
        original, upstream, local = merged.unit
        is_edited = any(decision.merge_rule is Rule.DELETE_EDIT for decision in merged.decisions)
        if original and local and not upstream and merged.text is not None and not is_edited:
            kept.append(original)
    for old, new in _replaced(ctx, kept, is_local=False):
        message = f"may replace {_name(old)}, which your policy keeps, so both will be deployed"
        hint = "If it does, move the protection and its values here, and delete the old one."
        yield _finding(old, new, message)._replace(hint=hint)


def successors_of_dropped_resources(ctx: CheckContext) -> Iterator[Finding]:
    """Report the local successor of a resource that upstream no longer has."""
    who = "one branch" if ctx.policy.merges_branches else "upstream"
    for old, new in _replaced(ctx, _removed_by_both(ctx), is_local=True):
        message = f"took the place of {_name(old)}, which {who} removed"
        yield _finding(old, new, message)._replace(hint="Delete it too, unless you still need it.")


def _removed_by_both(ctx: CheckContext) -> list[Resource]:
    """Leave out what both replaced in the same way."""
    units = [merged.unit for merged in ctx.merged]
    removed = [unit.original for unit in units if unit.original and not any(unit[1:])]
    added_by_both = [u.upstream for u in units if u.upstream and u.local and not u.original]
    agreed = {old for old, _ in replacements(removed, added_by_both, _manifest)}
    return [old for old in removed if old not in agreed]


def _replaced(
    ctx: CheckContext, removed: Iterable[Resource], *, is_local: bool
) -> Iterator[tuple[Resource, Resource]]:
    """Yield the objects that one side replaced. A patch only has the name of one."""
    named = [old for old in removed if old.is_named]
    if not named:  # spares reading the side's new files
        return
    side = ctx.local if is_local else ctx.upstream
    for old, new in replacements(named, new_resources(ctx, is_local), _manifest):
        if ctx.finder.are_configs_of_other_packages(old, new, is_local=is_local):
            continue
        if not _is_patch(old, ctx.original) and not _is_patch(new, side):
            yield old, new


def _is_patch(resource: Resource, index: ReferenceIndex) -> bool:
    return is_patch(_manifest(resource), index)


def _is_listed(path: str, index: ReferenceIndex) -> bool:
    kustomizations = kustomizations_in(index, path.rpartition("/")[2])
    return any(path in kustomization.included_paths() for kustomization in kustomizations)


def _manifest(resource: Resource) -> Manifest:
    return Manifest(resource.part, resource.identity)


def _name(resource: Resource) -> str:
    assert resource.identity
    return f"{resource.identity.kind} `{resource.identity.name}`"


def _finding(old: Resource, new: Resource, message: str) -> Finding:
    return Finding(Place(new.path, str(new.identity)), message, related=str(old.identity))
