"""Find out whether an update changes what runs. Whatever is not understood counts as a change."""

from __future__ import annotations

import posixpath
from collections.abc import Iterator, Sequence
from typing import Any, Final

from pkgupdate import profiles
from pkgupdate.document.encoding import decode, decode_lenient
from pkgupdate.document.values import Value
from pkgupdate.kptfile import BASE_FILE, is_kptfile
from pkgupdate.package.changes import FileChange
from pkgupdate.package.model.file_types import is_kustomization
from pkgupdate.package.model.images import images_that_run
from pkgupdate.package.model.kustomization import path_references
from pkgupdate.package.model.manifests import abridged_manifests, split_manifests
from pkgupdate.package.tree import FileState, Tree
from pkgupdate.planning.findings.lagging_images import stays_behind_major_step
from pkgupdate.references.image_ref import ImageRef, parse_image, split_prefixed_image
from pkgupdate.references.index import Manifest
from pkgupdate.util.file_names import INSTALL_SUFFIX, MANIFEST_SUFFIXES
from pkgupdate.util.regex import regex
from pkgupdate.verdict.versions import Effect, VersionStep, is_patch_step

_NUMBERED_TAG: Final = regex(r"\d\.\d")
"""Unlike `latest`, `main` or `v1`, such a tag says which release runs."""
_COMMENT: Final = regex(r"(?<!\S)# ?(.*)")


def effect_of_changes(
    changes: Sequence[FileChange], result: Tree, steps: Sequence[VersionStep] = ()
) -> Effect:
    """Classify the changes of a package, given its files after them."""
    effect = Effect.NONE
    # A small file is the quickest proof of a change.
    for change in sorted(changes, key=lambda c: len(c.after.content) if c.after else 0):
        for part in _file_effects(change, result):
            if part is Effect.OTHER:
                return part
            effect = part
    for image in _images_that_run(result):
        # Behind `latest`, the new release may run although no manifest changes.
        if image is None or not _has_known_version(image) or stays_behind_major_step(image, steps):
            return Effect.OTHER
    return effect


def _file_effects(change: FileChange, result: Tree) -> Iterator[Effect]:
    """Yield the effect of each difference that has one."""
    path, before, after = change
    name = posixpath.basename(path)
    if name == BASE_FILE or _is_unused_documentation(name, result):
        return
    is_yaml = path.endswith((*MANIFEST_SUFFIXES, INSTALL_SUFFIX)) or is_kustomization(path)
    old, new = _documents(path, before), _documents(path, after)
    if not (is_yaml or is_kptfile(path)) or old is None or new is None or len(old) != len(new):
        yield Effect.OTHER
        return
    if _directives(before) != _directives(after):
        yield Effect.OTHER
    for old_document, new_document in zip(old, new, strict=True):
        if old_document.text == new_document.text:
            continue
        if old_document.data is None or new_document.data is None:
            yield Effect.OTHER
        else:
            yield from _effects(_significant(old_document), _significant(new_document), ())


def _is_unused_documentation(name: str, result: Tree) -> bool:
    if not name.upper().endswith(tuple(profiles.names("verdict", "documentation"))):
        return False
    # A generator can put any file into a ConfigMap.
    kustomizations = filter(is_kustomization, result.entries)
    return not any(name in decode_lenient(result.read(path)) for path in kustomizations)


def _documents(path: str, file: FileState | None) -> list[Manifest] | None:
    """Return the documents of a file in the order of their names; None unless it has text."""
    text = decode(file.content) if file and file.kind.is_file else None
    if text is None:
        return None
    documents = (m for m in split_manifests(path, text) if not (m.part.is_empty or m.is_list_item))
    return sorted(documents, key=lambda document: document.key)


def _directives(file: FileState | None) -> list[str]:
    """Return the comments that a program acts on, such as the code of a ytt template."""
    text = decode_lenient(file.content) if file else ""
    starts = tuple(profiles.names("verdict", "directive"))
    return [comment.strip() for comment in _COMMENT.findall(text) if comment.startswith(starts)]


def _significant(document: Manifest) -> Value:
    """Unlike plain data, the canonical value distinguishes `on` from `"on"`, and keeps tags."""
    if not is_kptfile(document.file) or not isinstance(document.value, dict):
        return document.value
    bookkeeping = profiles.names("verdict", "kptfile_bookkeeping")
    return {key: value for key, value in document.value.items() if key not in bookkeeping}


def _effects(old: Any, new: Any, keys: tuple[Any, ...]) -> Iterator[Effect]:
    """Yield the effect of each difference between two values. keys: those that lead to them."""
    if isinstance(old, dict) and isinstance(new, dict):
        for key in old.keys() | new.keys():
            if key in old and key in new:
                yield from _effects(old[key], new[key], (*keys, key))
            else:
                yield Effect.OTHER
    elif isinstance(old, list) and isinstance(new, list) and len(old) == len(new):
        for old_item, new_item in zip(old, new, strict=True):
            yield from _effects(old_item, new_item, keys)
    elif old != new and not _is_version_label(keys):
        yield Effect.IMAGE_PATCHES if _is_image_patch(old, new, keys) else Effect.OTHER


def _is_version_label(keys: tuple[Any, ...]) -> bool:
    is_label = keys[-3:-1] == ("metadata", "labels")
    return is_label and keys[-1] in profiles.names("verdict", "version_label")


def _is_image_patch(old: Any, new: Any, keys: tuple[Any, ...]) -> bool:
    if not (isinstance(old, str) and isinstance(new, str)):
        return False
    if keys == ("images", "newTag"):
        return is_patch_step(old, new)
    (old_prefix, before), (new_prefix, after) = (
        ("", text) if keys[-1:] == ("image",) else split_prefixed_image(text) for text in (old, new)
    )
    old_image, new_image = parse_image(before), parse_image(after)
    if not (old_image and new_image):
        return False
    is_same_image = old_prefix == new_prefix and old_image.name == new_image.name
    return is_same_image and is_patch_step(old_image.tag[1:], new_image.tag[1:])


def _images_that_run(tree: Tree) -> Iterator[ImageRef | None]:
    """Yield None for what cannot be read, such as a remote base."""
    paths = [path for path, entry in tree.entries.items() if entry.kind.is_file]
    for manifest in abridged_manifests(paths, lambda path: decode(tree.read(path)) or ""):
        references = path_references(manifest.data) if is_kustomization(manifest.file) else ()
        if any(reference.is_remote for reference in references):
            yield None
        yield from images_that_run(manifest)


def _has_known_version(image: ImageRef) -> bool:
    return bool(image.digest or _NUMBERED_TAG.search(image.tag))
