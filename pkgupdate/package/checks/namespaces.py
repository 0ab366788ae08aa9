"""Report upstream additions that use a namespace which the local package has left."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from typing import Final

from pkgupdate.kptfile import KPTFILE, is_kptfile
from pkgupdate.package.checks.context import CheckContext, Finding, place_of
from pkgupdate.package.model.kustomization import enclosing_kustomizations
from pkgupdate.package.model.sources import parent_folders, path_in
from pkgupdate.references.index import Manifest, ReferenceIndex
from pkgupdate.util.regex import regex

_NAMESPACE: Final = regex(
    r"namespace[\"']?: *[\"']?([\w-]+)"
    r"|--[\w.-]*namespaces?(?:[= ]|[\"']?(?:,|\r?\n *-) *)[\"']?(\w[\w,-]*)"
    r"|NAMESPACES?[\"']?(?::|,? *\r?\n? *value:) *[\"']?(\w[\w,-]*)"
    r"|\.(?<=\w\.)([\w-]+)\.svc\b"  # `re` is fast if every branch begins with a literal
)
"""A namespace in a field, a flag, an environment variable or the DNS name of a Service."""


def vacated_namespaces(ctx: CheckContext) -> Iterator[Finding]:
    """Report new resources and new `namespace` fields, such as the subject of a RoleBinding."""
    for finding, is_field in _uses_of_vacated_namespaces(ctx):
        file = finding.place.file
        # A transformer rewrites `namespace` fields, but not flags or DNS names.
        if is_field and _pipeline_sets_namespace(file, ctx.result):
            continue
        if is_field and _kustomization_sets_namespace(file, ctx.result):
            continue
        yield finding


def placeholder_namespaces(ctx: CheckContext) -> Iterator[Finding]:
    """Report additions that stay in upstream's namespace until `set-namespace` runs again."""
    if not any("set-namespace" in ctx.result.text(p) for p in filter(is_kptfile, ctx.result.paths)):
        return
    for finding, is_field in _uses_of_vacated_namespaces(ctx):
        if is_field and _pipeline_sets_namespace(finding.place.file, ctx.result):
            yield finding._replace(message=f"{finding.message}, until you render the package")


def _uses_of_vacated_namespaces(ctx: CheckContext) -> Iterator[tuple[Finding, bool]]:
    """Yield each new use of a vacated namespace, and whether it is in a `namespace` field."""
    if not ctx.original.paths:  # a first fetch
        return
    uses: list[tuple[Manifest, tuple[str, bool]]] = []
    for old, new in ctx.changed_resources.added_and_edited:
        before = count_namespace_mentions(old.text if old else "")
        uses += [(new, use) for use in count_namespace_mentions(new.text) - before]
    moves = _namespace_replacements(ctx) if uses else {}
    for new, (namespace, is_field) in uses:
        if namespace in moves:
            verb = "is added to" if is_field and new.namespace == namespace else "references"
            message = f"{verb} namespace `{namespace}`, which is `{moves[namespace]}` locally"
            yield Finding(place_of(new), message), is_field


def count_namespace_mentions(text: str) -> Counter[tuple[str, bool]]:
    """Count the namespaces in a text, each with whether it is in a `namespace` field."""
    mentions: Counter[tuple[str, bool]] = Counter()
    for in_field, *elsewhere in _NAMESPACE.findall(text):
        for name in (in_field or "".join(elsewhere)).split(","):
            mentions[name, bool(in_field)] += 1
    return mentions


def _namespace_replacements(ctx: CheckContext) -> dict[str, str]:
    """Map each vacated namespace to its local replacement.

    Heuristic: more of its resources moved to one other namespace than stayed.
    """
    before = _namespaced_keys(ctx.original.for_files(ctx.customized_files))
    after = _namespaced_keys(ctx.local.for_files(ctx.customized_files))
    new_namespace = {(kind, name): namespace for _, kind, namespace, name in sorted(after - before)}
    moved: Counter[tuple[str, str]] = Counter()
    for _, kind, namespace, name in sorted(before - after):
        if (kind, name) in new_namespace:
            moved[namespace, new_namespace[kind, name]] += 1
    if not moved:
        return {}
    stayed = Counter(namespace for _, _, namespace, _ in _namespaced_keys(ctx.local))
    replacements: dict[str, str] = {}
    for (old, new), count in moved.most_common():
        if count > stayed[old]:
            replacements.setdefault(old, new)
    return replacements


def _namespaced_keys(index: ReferenceIndex) -> set[tuple[str, str, str, str]]:
    return {manifest.key for manifest in index.manifests if manifest.namespace}


def _pipeline_sets_namespace(file: str, index: ReferenceIndex) -> bool:
    """Return whether an enclosing pipeline sets the namespace."""
    return any("set-namespace" in index.text(path_in(f, KPTFILE)) for f in parent_folders([file]))


def _kustomization_sets_namespace(file: str, index: ReferenceIndex) -> bool:
    """Return whether an enclosing kustomization sets the namespace."""
    enclosing = enclosing_kustomizations(index, file, "namespace")
    return any(kustomization.namespace for kustomization in enclosing)
