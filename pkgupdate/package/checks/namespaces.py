"""Report upstream additions that use a namespace which the local package has left."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from typing import Final

from pkgupdate.kptfile import KPTFILE
from pkgupdate.package.checks.context import CheckContext, Finding, place_of
from pkgupdate.package.model.sources import folders_of, path_in
from pkgupdate.references.index import ReferenceIndex
from pkgupdate.regex import regex

_NAMESPACE: Final = regex(r"namespace[\"']?: *[\"']?([\w-]+)")


def vacated_namespaces(ctx: CheckContext) -> Iterator[Finding]:
    """Report new resources and new `namespace` fields, such as the subject of a RoleBinding."""
    uses = [
        (new, namespace)
        for old, new in ctx.resources.written
        for namespace in _mentions(new.text) - _mentions(old.text if old else "")
    ]
    moves = _moves(ctx) if uses and ctx.original.paths else {}
    for new, namespace in uses:
        if namespace in moves and not _is_overridden(new.file, ctx.result):
            verb = "is added to" if new.namespace == namespace else "references"
            message = f"{verb} namespace `{namespace}`, which is `{moves[namespace]}` locally"
            yield Finding(place_of(new), message)


def _mentions(text: str) -> Counter[str]:
    return Counter(_NAMESPACE.findall(text))


def _moves(ctx: CheckContext) -> dict[str, str]:
    """Map each vacated namespace to its local replacement.

    Heuristic: more of its resources moved to one other namespace than stayed.
    """
    before, after = (
        {m.key for m in side.only(ctx.customized).manifests if m.namespace}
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


def _is_overridden(file: str, index: ReferenceIndex) -> bool:
    """Return whether an enclosing kustomization or pipeline sets the namespace."""
    return any(
        "set-namespace" in index.text(path_in(folder, KPTFILE))
        or "\nnamespace:" in "\n" + index.text(path_in(folder, "kustomization.yaml"))
        for folder in folders_of([file])
    )
