"""Report upstream additions that use a namespace which the local package has left."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from typing import Final

from pkgupdate.kptfile import KPTFILE, is_kptfile
from pkgupdate.package.checks.context import CheckContext, Finding, place_of
from pkgupdate.package.model.kustomization import enclosing_kustomizations
from pkgupdate.package.model.sources import parent_folders, path_in
from pkgupdate.references.index import ReferenceIndex
from pkgupdate.regex import regex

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
        if not is_field or not (
            _pipeline_sets_namespace(file, ctx.result)
            or _kustomization_sets_namespace(file, ctx.result)
        ):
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
    uses = [
        (new, use)
        for old, new in ctx.changed_resources.added_and_edited
        for use in count_namespace_mentions(new.text)
        - count_namespace_mentions(old.text if old else "")
    ]
    moves = _namespace_replacements(ctx) if uses and ctx.original.paths else {}
    for new, (namespace, is_field) in uses:
        if namespace in moves:
            verb = "is added to" if is_field and new.namespace == namespace else "references"
            message = f"{verb} namespace `{namespace}`, which is `{moves[namespace]}` locally"
            yield Finding(place_of(new), message), is_field


def count_namespace_mentions(text: str) -> Counter[tuple[str, bool]]:
    """Count the namespaces in a text, each with whether it is in a `namespace` field."""
    return Counter(
        (name, bool(groups[0]))
        for groups in _NAMESPACE.findall(text)
        for name in "".join(groups).split(",")
    )


def _namespace_replacements(ctx: CheckContext) -> dict[str, str]:
    """Map each vacated namespace to its local replacement.

    Heuristic: more of its resources moved to one other namespace than stayed.
    """
    before, after = (
        {m.key for m in side.for_files(ctx.customized_files).manifests if m.namespace}
        for side in (ctx.original, ctx.local)
    )
    added = {(kind, name): namespace for _, kind, namespace, name in sorted(after - before)}
    moved = Counter(
        (namespace, added[kind, name])
        for _, kind, namespace, name in sorted(before - after)
        if (kind, name) in added
    )
    stayed = (
        Counter(namespace for _, _, namespace, _ in {m.key for m in ctx.local.manifests})
        if moved
        else Counter()
    )
    return {old: new for (old, new), count in reversed(moved.most_common()) if count > stayed[old]}


def _pipeline_sets_namespace(file: str, index: ReferenceIndex) -> bool:
    """Return whether an enclosing pipeline sets the namespace."""
    return any("set-namespace" in index.text(path_in(f, KPTFILE)) for f in parent_folders([file]))


def _kustomization_sets_namespace(file: str, index: ReferenceIndex) -> bool:
    """Return whether an enclosing kustomization sets the namespace."""
    enclosing = enclosing_kustomizations(index, file, "namespace")
    return any(kustomization.namespace for kustomization in enclosing)
