"""Report kustomization edits that change what is deployed, although no manifest changes."""

from collections.abc import Iterator, Set

from pkgupdate import profiles
from pkgupdate.merge.decisions import Place
from pkgupdate.package.checks.context import CheckContext, Finding, kustomization_index, place_of
from pkgupdate.package.model.kustomization import included_resources, kustomizations_in
from pkgupdate.package.model.patches import is_patch
from pkgupdate.references.fields import field_values, value_at_path
from pkgupdate.references.index import Manifest, ReferenceIndex, labels_at_path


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


def lost_selectors(ctx: CheckContext) -> Iterator[Finding]:
    """Report a workload or Service that loses its selector, unless a kustomization supplies one.

    Upstream may move it into a kustomization that was deleted locally.
    """
    yield from _lost_service_selectors(ctx)
    kinds = _kinds_with_immutable_selector()
    for old, new in ctx.changed_resources.edited:
        if new.kind not in kinds or new.group != "apps":
            continue
        # This version derives the selector from the template.
        if value_at_path(new.data, "apiVersion") == "apps/v1beta1":
            continue
        if not new.data or not _has_selector(old) or _has_selector(new):
            continue
        if is_patch(new, ctx.result):
            continue
        if not _gets_selector_labels(new, ctx.result):
            message = "the update removes this required field, and no kustomization supplies it"
            hint = "Restore the selector, or add its labels with kustomize's `includeSelectors`."
            yield Finding(place_of(new), message, ("spec", "selector"), hint=hint)


def _lost_service_selectors(ctx: CheckContext) -> Iterator[Finding]:
    """Report a Service that loses its selector. The API accepts that, and stops its endpoints."""
    for old, new in ctx.changed_resources.edited:
        if new.kind != "Service" or new.group or "selector" not in old.text:
            continue
        had, has = (field_values(service.data, "spec.selector.*") for service in (old, new))
        if not new.data or not had or has or field_values(new.data, "spec.externalName"):
            continue
        if not is_patch(new, ctx.result) and not _gets_selector_labels(new, ctx.result):
            message = "the update removes it, so this Service no longer gets endpoints for its pods"
            hint = "Restore the selector, or add its labels with kustomize's `includeSelectors`."
            yield Finding(place_of(new), message, ("spec", "selector"), hint=hint)


def _has_selector(workload: Manifest) -> bool:
    terms = ("spec.selector.matchLabels.*", "spec.selector.matchExpressions.*")
    return bool(field_values(workload.data, *terms))


def _gets_selector_labels(workload: Manifest, index: ReferenceIndex) -> bool:
    for path in kustomization_index(index).paths:
        for resource, labels in included_resources(index, [path]):
            if labels and resource.file == workload.file:
                return True
    return False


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
    from pkgupdate.package.checks.unlisted import newly_unlisted_paths

    effects = profiles.rows("lifecycle", "destructive")[0]["effects"]
    for old, _ in included_resources(ctx.local, sorted(newly_unlisted_paths(ctx))):
        from pkgupdate.package.checks.cloud_resources import pruning_finding

        cause = "is no longer built by kustomize"
        finding = pruning_finding(old, ctx.local, cause)
        if old.kind in effects and old.is_built_in and not is_patch(old, ctx.local):
            finding = Finding(place_of(old), f"{cause}; pruning it {effects[old.kind]}")
        if finding is None:
            continue
        namesakes = ctx.result.find_by_name(old.kind, old.name, old.namespace)
        if {resource.file for resource in namesakes} != {old.file}:
            continue  # it is deleted, which another check reports, or it has moved
        edited = kustomization_index(ctx.result.for_files(ctx.changed_files)).paths
        built_files = {resource.file for resource, _ in included_resources(ctx.result, edited)}
        if old.file not in built_files:
            yield finding
