"""Find the patches of kustomizations, and report those that the update makes stale."""

from __future__ import annotations

import posixpath
from collections.abc import Iterator
from fnmatch import fnmatchcase
from typing import Any, Final

from pkgupdate import profiles
from pkgupdate.merge.decisions import Place
from pkgupdate.package.checks.context import (
    CheckContext,
    Finding,
    kustomization_index,
    split_manifests,
)
from pkgupdate.package.model.sources import ancestors, path_in
from pkgupdate.references.fields import field_values, value_at_path
from pkgupdate.references.index import Manifest, ReferenceIndex
from pkgupdate.regex import regex

_FIELDS: Final = ("patches.*", "patchesStrategicMerge.*", "patchesJson6902.*")
_NEEDS_TARGET: Final = regex(r"(?:path|from)\W{1,6}/\S*/\d|op\W{1,6}(?:remove|test)")


def find_patches(
    index: ReferenceIndex, owners: ReferenceIndex | None = None
) -> Iterator[tuple[Manifest, Any]]:
    """Yield each patch, inline or in a file, with the `target` of its entry."""
    for owner in kustomization_index(owners or index).manifests:
        for entry in field_values(owner.data, *_FIELDS) if "patches" in owner.text else ():
            text = str(value_at_path(entry, "patch") or value_at_path(entry, "path") or entry)
            if value_at_path(entry, "patch") or "\n" in text:
                patches = split_manifests(owner.file, text)
            else:
                path = posixpath.normpath(posixpath.join(posixpath.dirname(owner.file), text))
                patches = split_manifests(path, index.text(path)) if path in index.paths else ()
            yield from ((patch, value_at_path(entry, "target")) for patch in patches)


def is_patch(manifest: Manifest, index: ReferenceIndex) -> bool:
    """Return whether a kustomization in an enclosing folder uses a document's file as a patch."""
    folders, name = (*ancestors(manifest.file), ""), posixpath.basename(manifest.file)
    near = index.for_files(
        path_in(f, f"kustomization.{e}") for f in folders for e in ("yaml", "yml")
    )
    owners = near.for_files(path for path in near.paths if name in near.text(path))
    return any(patch.file == manifest.file for patch, _ in find_patches(index, owners))


def _target_selects(target: Any, manifest: Manifest) -> bool:
    """Match a patch target. Of regular expressions, only `.*` and `|` are understood."""
    return all(
        any(
            fnmatchcase(value, p)
            for p in str(value_at_path(target, key) or "*").replace(".*", "*").split("|")
        )
        for key, value in (("kind", manifest.kind), ("name", manifest.name))
    ) and not (
        value_at_path(target, "labelSelector") or value_at_path(target, "annotationSelector")
    )


def _local_only_patches(ctx: CheckContext) -> Iterator[tuple[Manifest, Any]]:
    """Yield the patches of the result that upstream does not have."""
    upstream = {(patch.text, str(target)) for patch, target in find_patches(ctx.upstream)}
    return (
        (p, target)
        for p, target in find_patches(ctx.result)
        if (p.text, str(target)) not in upstream
    )


def patches_without_target(ctx: CheckContext) -> Iterator[Finding]:
    """Report local patches whose target the update removes or renames."""
    for patch, target in _local_only_patches(ctx):
        target = target or {"kind": patch.kind, "name": patch.name}
        removed = [old for old in ctx.changed_resources.removed if _target_selects(target, old)]
        remaining = (m for m in ctx.result.manifests if m.name and _target_selects(target, m))
        if (
            removed
            and not is_patch(removed[0], ctx.local)
            and all(is_patch(m, ctx.result) for m in remaining)
        ):
            yield Finding(
                Place(patch.file),
                f"the patch targets {removed[0].kind} `{removed[0].name}`, which is removed",
            )


def dangling_replica_overrides(ctx: CheckContext) -> Iterator[Finding]:
    """Report kustomize `replicas` entries whose workload the update removes or renames."""
    kinds = profiles.names("lifecycle", "scaled")
    removed = {old.name: old.kind for old in ctx.changed_resources.removed if old.kind in kinds}
    for owner in (
        kustomization_index(ctx.result).restrict_to_files_with_words(removed.keys()).manifests
    ):
        for name in map(str, field_values(owner.data, "replicas.*.name")):
            if name in removed and not any(ctx.result.find_by_name(kind, name) for kind in kinds):
                message = f"references {removed[name]} `{name}`, which this update removes"
                yield Finding(Place(owner.file), message, ("replicas",))


def shifted_indexes(ctx: CheckContext) -> Iterator[Finding]:
    """Report local JSON patches whose path addresses a different list item, or a removed field."""
    edited = [(old, new) for old, new in ctx.restructured_resources if old]
    if not edited or not any(
        _NEEDS_TARGET.search(ctx.local.text(path)) for path in ctx.customized_files
    ):
        return
    for patch, target in _local_only_patches(ctx):
        for old, new in (pair for pair in edited if _target_selects(target, pair[1])):
            for operation in field_values(patch.data, "*"):
                for pointer in map(str, field_values(operation, "path", "from")):
                    steps = [
                        s.replace("~1", "/").replace("~0", "~") for s in pointer.split("/")[1:]
                    ]
                    if problem := _describe_index_shift(
                        old.data, new.data, steps, value_at_path(operation, "op")
                    ):
                        yield Finding(
                            Place(patch.file),
                            f"the patch of {new.kind} `{new.name}` at {pointer}: {problem}",
                        )


def _describe_index_shift(old: Any, new: Any, steps: list[str], operation: Any) -> str:
    for step in steps[:-1] if operation == "add" else steps:
        if isinstance(old, dict):
            old, new = old.get(step), new.get(step) if isinstance(new, dict) else None
        elif isinstance(old, list) and step in map(str, range(len(old))):
            index = int(step)
            now = _new_item_index(old, index, new if isinstance(new, list) else [])
            if now != index:
                return f"item {index} is " + ("removed" if now is None else f"now at index {now}")
            old, new = old[index], new[index]
        else:
            return ""
    is_removed = old is not None and new is None
    return "the field is removed" if is_removed and operation in ("remove", "test") else ""


def _new_item_index(old: list[Any], index: int, new: list[Any]) -> int | None:
    """Locate an item in the new list. Heuristic: by equality, then name, then shared scalars."""
    item, features = old[index], _item_scalars(old[index])
    scores = {
        n: (
            other == item,
            value_at_path(other, "name") == value_at_path(item, "name"),
            len(features & _item_scalars(other)),
            n == index,
        )
        for n, other in enumerate(new)
        if other == item or other not in old
    }
    best = max(scores, key=scores.__getitem__, default=None)
    return best if best is not None and (best == index or scores[best][2]) else None


def _item_scalars(item: Any) -> set[str]:
    if isinstance(item, str):
        return {item.partition("=")[0]}
    return {str(value) for value in field_values(item, "**") if not isinstance(value, dict | list)}
