"""Report a reference that resolved before the update, and now looks in a different namespace.

Upstream moves its pod from `kube-system` to `agent`. The pod reads the ConfigMap `site`:

    the ConfigMap                                    result
    is the team's, and stays in `kube-system`        a warning
    moves along, or has no namespace                 nothing
    is not in the package                            nothing, since it never resolved
    is under a kustomization that sets `namespace`   nothing here; the build is checked

If the target moves and the reference stays, `references_to_removed_resources` reports it.
"""

from collections import Counter
from collections.abc import Iterator
from typing import Final, NamedTuple

from pkgupdate.package.checks.context import CheckContext, Finding, place_of
from pkgupdate.package.checks.dangling_names import (
    new_dangling_references,
    outgoing_references,
    target_exists,
)
from pkgupdate.package.checks.namespaces import transformer_sets_namespace
from pkgupdate.package.model.patches import is_patch
from pkgupdate.references.fields import field_values
from pkgupdate.references.index import Manifest, Reference, ReferenceIndex

_NAMESPACES: Final = "**.namespace"


class _Use(NamedTuple):
    """A reference, and the resource that has it."""

    owner: Manifest
    ref: Reference

    @property
    def target(self) -> tuple[str, str, str]:
        return self.ref.kind, self.ref.namespace, self.ref.name


def references_in_new_namespaces(ctx: CheckContext) -> Iterator[Finding]:
    """Report each reference whose target does not follow it to a new namespace."""
    for old, new in _moved_uses(ctx):
        file = new.owner.file
        if transformer_sets_namespace(file, ctx.result):
            continue
        if is_patch(new.owner, ctx.result):  # its namespace only selects what it patches
            continue
        if target_exists(new.ref, ctx.before) and not target_exists(new.ref, ctx.result):
            continue  # it is reported as removed
        if old.ref.name != new.ref.name and (new_dangling_references, file) in ctx.reported:
            continue  # it is reported as renamed
        if _resolves(old.ref, ctx.local) and not _resolves(new.ref, ctx.result):
            yield _finding(old.ref, new, ctx.result)


def _moved_uses(ctx: CheckContext) -> Iterator[tuple[_Use, _Use]]:
    """Yield the old and new version of each reference whose namespace changes.

    The owners are not matched, since a release often renames what it moves.
    """
    old_owners = list(ctx.changed_resources.removed)
    new_owners = list(ctx.changed_resources.added) if old_owners else []
    for earlier, edited in ctx.restructured_resources:
        # A binding stays where it is, and its subject moves.
        if earlier and _namespaces(earlier) != _namespaces(edited):
            old_owners.append(earlier)
            new_owners.append(edited)
    if not new_owners:
        return
    before, after = _uses(ctx, old_owners), _uses(ctx, new_owners)
    counts_before = Counter(use.target for use in before)
    counts_after = Counter(use.target for use in after)
    left = [use for use in before if counts_after[use.target] < counts_before[use.target]]
    for new in after:
        if counts_after[new.target] > counts_before[new.target]:
            yield from ((old, new) for old in left if _is_move(old.ref, new.ref))


def _namespaces(resource: Manifest) -> list[object]:
    return [] if resource.holds_arbitrary_data else field_values(resource.data, _NAMESPACES)


def _uses(ctx: CheckContext, owners: list[Manifest]) -> list[_Use]:
    uses: list[_Use] = []
    for owner in owners:
        uses += (_Use(owner, ref) for ref in outgoing_references(ctx, owner) if not ref.key)
    return uses


def _is_move(old: Reference, new: Reference) -> bool:
    if old.kind != new.kind or new.namespace in ("", old.namespace):
        return False
    # kustomize adds a prefix or hash to a reference only while it finds the target.
    lost_affix = old.path == new.path and f"-{new.name}-" in f"-{old.name}-"
    return old.name == new.name or lost_affix


def _resolves(ref: Reference, index: ReferenceIndex) -> bool:
    """Unlike for `target_exists`, a SealedSecret provides its Secret only in its own namespace."""
    visible = []
    for manifest in index.restrict_to_files_with_words({ref.name}).manifests:
        is_in_namespace = not ref.namespace or manifest.namespace in ("", ref.namespace)
        if ref.name not in manifest.text or is_patch(manifest, index):
            continue
        if is_in_namespace or _has_any_namespace(manifest, index):
            visible.append(manifest)
    return target_exists(ref._replace(namespace=""), ReferenceIndex.of(visible))


def _has_any_namespace(manifest: Manifest, index: ReferenceIndex) -> bool:
    return manifest.is_cluster_scoped or transformer_sets_namespace(manifest.file, index)


def _finding(old: Reference, new: _Use, result: ReferenceIndex) -> Finding:
    kind, namespace, name = new.target
    message = f"now references {kind} `{name}` in namespace `{namespace}`"
    if not _resolves(old, result):
        message += ", but this update removes it"
        return Finding(place_of(new.owner), message, new.ref.path, related=f"{kind}/{name}")
    homes = [old.namespace, *(target.namespace for target in result.find_by_name(kind, name))]
    home = next(filter(None, homes), "")
    message += f", but it stays in `{home}`" if home else ", but it is not there"
    hint = f"Create the {kind} in `{namespace}` too, or keep the previous namespace."
    related = "/".join(filter(None, (kind, home, name)))
    return Finding(place_of(new.owner), message, new.ref.path, hint=hint, related=related)
