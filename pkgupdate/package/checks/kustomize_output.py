"""Report kustomization edits that change what is deployed, although no manifest changes."""

from __future__ import annotations

from collections.abc import Iterator, Set

from pkgupdate import profiles
from pkgupdate.merge.decisions import Place
from pkgupdate.package.checks.context import CheckContext, Finding, kustomization_index, place_of
from pkgupdate.package.checks.patches import is_patch
from pkgupdate.package.checks.unlisted import newly_unlisted_paths
from pkgupdate.package.model.kustomization import included_resources, kustomizations_in
from pkgupdate.references.index import ReferenceIndex, labels_at_path


def changed_selector_labels(ctx: CheckContext) -> Iterator[Finding]:
    """Report changes to the labels that kustomize writes into the selectors of workloads."""
    kinds = _kinds_with_immutable_selector()
    edited = kustomization_index(ctx.local.for_files(ctx.changed_files)).paths & ctx.result.paths
    for path in sorted(edited):
        if _selector_labels(ctx.local, path) == _selector_labels(ctx.result, path):
            continue
        before = _selectors(ctx.local, path, kinds)
        after = _selectors(ctx.result, path, kinds)
        changed = [name for name in before.keys() & after.keys() if before[name] != after[name]]
        if changed:
            names = ", ".join(sorted(changed))
            yield Finding(Place(path), f"its labels change the immutable selector of {names}")


def _kinds_with_immutable_selector() -> set[str]:
    kinds = set()
    for row in profiles.rows("lifecycle", "immutable"):
        if "spec.selector" in row.get("settable", ()):
            kinds.update(row["kinds"])
    return kinds


def _selector_labels(index: ReferenceIndex, path: str) -> list[dict[str, str]]:
    kustomizations = kustomizations_in(index.for_files([path]))
    return [kustomization.selector_labels for kustomization in kustomizations]


def _selectors(index: ReferenceIndex, path: str, kinds: Set[str]) -> dict[str, dict[str, str]]:
    selectors = {}
    for workload, added_labels in included_resources(index, [path]):
        if workload.kind in kinds:
            own_labels = dict(labels_at_path(workload.data, "spec.selector.matchLabels"))
            selectors[f"{workload.kind} `{workload.name}`"] = own_labels | added_labels
    return selectors


def unlisted_resources(ctx: CheckContext) -> Iterator[Finding]:
    """Report resources that hold data, and whose file remains but is no longer built."""
    effects = profiles.rows("lifecycle", "destructive")[0]["effects"]
    for old, _ in included_resources(ctx.local, sorted(newly_unlisted_paths(ctx))):
        if old.kind not in effects or not old.is_built_in or is_patch(old, ctx.local):
            continue
        namesakes = ctx.result.find_by_name(old.kind, old.name, old.namespace)
        if {resource.file for resource in namesakes} != {old.file}:
            continue  # it is deleted, which another check reports, or it has moved
        edited = kustomization_index(ctx.result.for_files(ctx.changed_files)).paths
        built_files = {resource.file for resource, _ in included_resources(ctx.result, edited)}
        if old.file not in built_files:
            message = f"is no longer built by kustomize; pruning it {effects[old.kind]}"
            yield Finding(place_of(old), message)
