"""Report kustomization edits that change what is deployed, although no manifest changes."""

from __future__ import annotations

import posixpath
from collections.abc import Iterable, Iterator

from pkgupdate import profiles
from pkgupdate.merge.decisions import Place
from pkgupdate.package.checks.context import CheckContext, Finding, kustomization_index, place_of
from pkgupdate.package.checks.patches import is_patch
from pkgupdate.package.checks.unlisted import newly_unlisted_paths
from pkgupdate.package.model.file_types import is_kustomization
from pkgupdate.package.model.sources import path_in
from pkgupdate.references.fields import field_values, value_at_path
from pkgupdate.references.index import Labels, Manifest, ReferenceIndex, labels_at_path


def changed_selector_labels(ctx: CheckContext) -> Iterator[Finding]:
    """Report changes to the labels that kustomize writes into the selectors of workloads."""
    rows = profiles.rows("lifecycle", "immutable")
    kinds = {
        kind for row in rows if "spec.selector" in row.get("settable", ()) for kind in row["kinds"]
    }
    for path in sorted(
        kustomization_index(ctx.local.for_files(ctx.changed_files)).paths & ctx.result.paths
    ):
        if _common_labels(ctx.local, path) == _common_labels(ctx.result, path):
            continue
        before, after = (
            {
                f"{m.kind} `{m.name}`": dict(labels_at_path(m.data, "spec.selector.matchLabels"))
                | labels
                for m, labels in _included_resources(side, [path])
                if m.kind in kinds
            }
            for side in (ctx.local, ctx.result)
        )
        if changed := sorted(
            name for name in before.keys() & after.keys() if before[name] != after[name]
        ):
            yield Finding(
                Place(path), f"its labels change the immutable selector of {', '.join(changed)}"
            )


def unlisted_resources(ctx: CheckContext) -> Iterator[Finding]:
    """Report resources that hold data, and whose file remains but is no longer built."""
    effects = profiles.rows("lifecycle", "destructive")[0]["effects"]
    for old, _ in _included_resources(ctx.local, sorted(newly_unlisted_paths(ctx))):
        if old.kind in effects and old.is_built_in and not is_patch(old, ctx.local):
            files = {m.file for m in ctx.result.find_by_name(old.kind, old.name, old.namespace)}
            edited = kustomization_index(ctx.result.for_files(ctx.changed_files)).paths
            if files == {old.file} and all(
                m.file != old.file for m, _ in _included_resources(ctx.result, edited)
            ):
                yield Finding(
                    place_of(old),
                    f"is no longer built by kustomize; pruning it {effects[old.kind]}",
                )


def _common_labels(index: ReferenceIndex, path: str) -> Labels:
    found: Labels = frozenset()
    for kustomization in index.documents(path):
        entries = (
            e
            for e in field_values(kustomization.data, "labels.*")
            if value_at_path(e, "includeSelectors")
        )
        found = found.union(
            labels_at_path(kustomization.data, "commonLabels"),
            *(labels_at_path(e, "pairs") for e in entries),
        )
    return found


def _included_resources(
    index: ReferenceIndex, roots: Iterable[str]
) -> Iterator[tuple[Manifest, dict[str, str]]]:
    """Yield the resources that files or folders include, with the selector labels that they get."""
    owners = {posixpath.dirname(path) or ".": path for path in kustomization_index(index).paths}
    pending: list[tuple[str, dict[str, str]]] = [(root, {}) for root in roots]
    seen = set()
    while pending:
        path, labels = pending.pop()
        if (path := owners.get(path, path)) in seen:
            continue
        seen.add(path)
        for manifest in index.documents(path):
            if not is_kustomization(path):
                yield manifest, labels
                continue
            labels = dict(_common_labels(index, path)) | labels
            for entry in field_values(manifest.data, "resources.*", "bases.*", "components.*"):
                pending.append(
                    (posixpath.normpath(path_in(posixpath.dirname(path), str(entry))), labels)
                )
