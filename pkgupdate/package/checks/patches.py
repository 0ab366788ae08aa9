"""Find the patches of kustomizations, and report those that the update makes stale."""

from collections.abc import Iterator, Sequence
from fnmatch import fnmatchcase
from typing import Any, NamedTuple

from pkgupdate import profiles
from pkgupdate.field_paths import pointer_path
from pkgupdate.merge.decisions import Place
from pkgupdate.package.checks.context import CheckContext, Finding, kustomization_index
from pkgupdate.package.model.kustomization import (
    Kustomization,
    included_documents,
    kustomizations_in,
)
from pkgupdate.package.model.local_config import says_local_config
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.package.model.patches import is_patch
from pkgupdate.references.fields import field_values, value_at_path
from pkgupdate.references.index import Manifest, ReferenceIndex
from pkgupdate.schema import Schema, schema_of_data


class Patch(NamedTuple):
    """One document of a patch, with the `target` of its entry in the kustomization."""

    document: Manifest
    target: Any

    @property
    def effective_target(self) -> Any:
        """A strategic merge patch without a `target` names its own."""
        return self.target or {"kind": self.document.kind, "name": self.document.name}


def find_patches(index: ReferenceIndex) -> Iterator[Patch]:
    """Yield each patch, inline or in a file."""
    for kustomization in kustomizations_in(index, "patches"):
        yield from _patches_of(kustomization, index)


def patches_applied_to(manifest: Manifest, index: ReferenceIndex) -> Iterator[Patch]:
    """Yield the patches that name a resource, in the kustomizations that are built with it."""
    built_with: set[str] = set()
    for root in index.kustomization_files:
        files = {document.file for document, _ in included_documents(index, [root])}
        if manifest.file in files:
            built_with |= files
    for kustomization in kustomizations_in(index, "patches"):
        if kustomization.path in built_with:
            patches = _patches_of(kustomization, index)
            yield from (p for p in patches if _target_selects(p.effective_target, manifest))


def _patches_of(kustomization: Kustomization, index: ReferenceIndex) -> Iterator[Patch]:
    for entry in kustomization.patches():
        if entry.text:
            documents = split_manifests(kustomization.path, entry.text)
        elif entry.path in index.paths:
            documents = split_manifests(entry.path, index.text(entry.path))
        else:
            continue
        for document in documents:
            yield Patch(document, entry.target)


def _target_selects(target: Any, manifest: Manifest) -> bool:
    if value_at_path(target, "labelSelector") or value_at_path(target, "annotationSelector"):
        return False  # transformers may add what they select, so only a build knows
    return target_names(target, manifest)


def target_names(target: Any, manifest: Manifest) -> bool:
    """Match a target's kind and name. Of regular expressions, only `.*` and `|` are understood."""
    for key, value in (("kind", manifest.kind), ("name", manifest.name)):
        expression = str(value_at_path(target, key) or "*")
        globs = expression.replace(".*", "*").split("|")
        if not any(fnmatchcase(value, glob) for glob in globs):
            return False
    return True


def _local_only_patches(ctx: CheckContext) -> Iterator[Patch]:
    """Yield the patches of the result that upstream does not have."""
    upstreams = [(patch.document.data, patch.target) for patch in find_patches(ctx.upstream)]
    for patch in find_patches(ctx.result):
        if (patch.document.data, patch.target) not in upstreams:
            yield patch


def patches_without_target(ctx: CheckContext) -> Iterator[Finding]:
    """Report local patches whose target the update removes or renames."""
    for patch in _local_only_patches(ctx):
        target = patch.effective_target
        removed = [old for old in ctx.changed_resources.removed if _target_selects(target, old)]
        if not removed or is_patch(removed[0], ctx.local):
            continue
        remaining = (m for m in ctx.result.manifests if m.name and _target_selects(target, m))
        if all(is_patch(manifest, ctx.result) for manifest in remaining):
            message = f"the patch targets {removed[0].kind} `{removed[0].name}`, which is removed"
            yield Finding(Place(patch.document.file), message)


def dangling_replica_overrides(ctx: CheckContext) -> Iterator[Finding]:
    """Report kustomize `replicas` entries whose workload the update removes or renames."""
    kinds = profiles.names("lifecycle", "scaled")
    removed = {old.name: old.kind for old in ctx.changed_resources.removed if old.kind in kinds}
    mentioning = kustomization_index(ctx.result).restrict_to_files_with_words(removed.keys())
    for kustomization in kustomizations_in(mentioning):
        for name in map(str, field_values(kustomization.data, "replicas.*.name")):
            if name in removed and not any(ctx.result.find_by_name(kind, name) for kind in kinds):
                message = f"references {removed[name]} `{name}`, which this update removes"
                yield Finding(Place(kustomization.path), message, ("replicas",))


def shifted_indexes(ctx: CheckContext) -> Iterator[Finding]:
    """Report local JSON patches whose path addresses a different list item, or a removed field."""
    edited = [(old, new) for old, new in ctx.restructured_resources if old]
    if not edited:
        return
    for document, target in _local_only_patches(ctx):
        for old, new in edited:
            if not _target_selects(target, new):
                continue
            for pointer, problem in _stale_pointers(document, old, new):
                message = f"the patch of {new.kind} `{new.name}` at {pointer}: {problem}"
                yield Finding(Place(document.file), message)


def _stale_pointers(patch: Manifest, old: Manifest, new: Manifest) -> Iterator[tuple[str, str]]:
    """Yield the JSON pointers of a patch that the update invalidates, each with the reason."""
    for operation in field_values(patch.data, "*"):
        verb = value_at_path(operation, "op")
        for pointer in map(str, field_values(operation, "path", "from")):
            steps = pointer_path(pointer)
            if verb == "add":
                steps = steps[:-1]  # the last step need not exist
            schema = schema_of_data(new.data)
            if problem := _describe_index_shift(old.data, new.data, schema, steps, verb):
                yield pointer, problem


def _describe_index_shift(
    old: Any, new: Any, schema: Schema, steps: Sequence[str], verb: Any
) -> str:
    from pkgupdate.merge.match.two_way import match_plain_positions

    for step in steps:
        if isinstance(old, dict):
            old = old.get(step)
            new = new.get(step) if isinstance(new, dict) else None
            schema = schema.field(step)
        elif isinstance(old, list) and step in map(str, range(len(old))):
            index = int(step)
            new_items = new if isinstance(new, list) else []
            new_index = match_plain_positions(old, new_items, schema.list_rule).get(index)
            if new_index is None:
                return f"item {index} is removed"
            if new_index != index:
                return f"item {index} is now at index {new_index}"
            old, new, schema = old[index], new[index], schema.items()
        else:
            return ""
    is_removed = old is not None and new is None
    return "the field is removed" if is_removed and verb in ("remove", "test") else ""


def removal_cause(old: Manifest, result: ReferenceIndex) -> str | None:
    """Say why a resource is no longer deployed; None if a different file still deploys it."""
    is_still_deployed = any(not says_local_config(new.text) for new in _namesakes(old, result))
    if is_still_deployed or result.template_may_define(old.kind, old.name):
        return None
    if became_local_config(old, result):
        return "the update marks it as local config"
    return "the update removes or renames it"


def became_local_config(old: Manifest, result: ReferenceIndex) -> bool:
    """Return whether a resource that is no longer deployed is still in its file."""
    in_same_file = (new for new in _namesakes(old, result) if new.file == old.file)
    return any(says_local_config(new.text) for new in in_same_file)


def _namesakes(old: Manifest, result: ReferenceIndex) -> Iterator[Manifest]:
    """Yield the documents that define the same object, and are not patches of it."""
    for namesake in result.find_by_name(old.kind, old.name, old.namespace):
        is_same_group = namesake.group == old.group or (namesake.is_built_in and old.is_built_in)
        if is_same_group and not is_patch(namesake, result):
            yield namesake
