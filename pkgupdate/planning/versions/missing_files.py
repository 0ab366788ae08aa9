"""Find the manifests that have left their package, and where in the repository they are now."""

from __future__ import annotations

import os
import posixpath
from collections.abc import Iterable, Iterator, Mapping, Set
from contextlib import suppress
from pathlib import Path
from typing import TYPE_CHECKING

from pkgupdate.document.encoding import decode_lenient
from pkgupdate.errors import PkgUpdateError
from pkgupdate.kptfile import BASE_FILE, KPTFILE
from pkgupdate.kptfile.kptfile import read_package_kptfile
from pkgupdate.package.model.file_types import is_kustomization
from pkgupdate.package.tree import Tree
from pkgupdate.planning.tracking.views import local_view, tracked_files
from pkgupdate.planning.versions.answers import MissingFiles
from pkgupdate.planning.versions.signs import has_content
from pkgupdate.settings.policy_file import POLICY_FILES
from pkgupdate.util.file_names import MANIFEST_SUFFIXES
from pkgupdate.util.package_site import package_path, site_of_kptfile
from pkgupdate.util.repository import find_repository

if TYPE_CHECKING:
    from pkgupdate.adoption.features import Key
    from pkgupdate.planning.versions.signs import LocalCopy


def find_missing_files(base: Tree, copy: LocalCopy) -> MissingFiles | None:
    """Report a copy of which nothing is left, or whose workload is now outside of the package.

    Teams delete parts of a copy, and define its Namespace elsewhere. Neither is reported.
    """
    manifests = [p for p in base.entries if _is_manifest(p) and base.entries[p].kind.is_file]
    are_all_absent = not any(has_content(copy.tree, path) for path in manifests)
    absent = [path for path in manifests if are_all_absent or path not in copy.tree.entries]
    if not absent:
        return None
    from pkgupdate.adoption.features import resource_keys

    workloads = _workload_files(base, absent)
    suspects = absent if are_all_absent else workloads
    if not suspects:
        return None
    local = local_view(copy.tree, copy.kptfile, base)
    readable = [p for p, entry in local.entries.items() if entry.kind.is_file and _is_manifest(p)]
    present = resource_keys(local, readable)
    # A patch that stays behind has the workload's kind and name, but is not the workload.
    running = resource_keys(local, _workload_files(local, readable))
    keys = {path: resource_keys(base, [path]) for path in suspects}
    lost = {
        path: own
        for path, own in keys.items()
        if own and own.isdisjoint(running if path in workloads else present)
    }
    is_gone = are_all_absent and bool(lost) and len(lost) == sum(map(bool, keys.values()))
    places = _find_new_places(copy.root, lost) if copy.root and lost else {}
    if not (places and copy.root):
        return MissingFiles() if is_gone else None
    root = copy.root
    moves = tuple((os.path.relpath(package_path(root, old)), new) for old, new in places.items())
    new_folder = _common_new_folder(places) if is_gone else ""
    own_files = (name for name in (KPTFILE, BASE_FILE, *POLICY_FILES) if name in copy.tree.entries)
    bookkeeping = tuple(os.path.relpath(package_path(root, name)) for name in own_files)
    remains = tuple(old for old, _ in moves if os.path.lexists(old))
    return MissingFiles(moves, new_folder, bookkeeping, remains)


def _workload_files(tree: Tree, paths: Iterable[str]) -> list[str]:
    """Keep the files that have an image, and that no kustomization uses as a patch."""
    from pkgupdate.package.model.kustomization import kustomizations_in
    from pkgupdate.package.model.manifests import split_manifests
    from pkgupdate.references.image_fields import container_images
    from pkgupdate.references.index import ReferenceIndex

    files = {path for path, entry in tree.entries.items() if entry.kind.is_file}
    index = ReferenceIndex(files, lambda path: decode_lenient(tree.read(path)), split_manifests)
    with_image = [path for path in paths if container_images([index.text(path)])]
    kustomizations = kustomizations_in(index, "patches") if with_image else ()
    patches = {entry.path for kustomization in kustomizations for entry in kustomization.patches()}
    return [path for path in with_image if path not in patches]


def _is_manifest(path: str) -> bool:
    return path.endswith(MANIFEST_SUFFIXES) and not is_kustomization(path)


def _find_new_places(root: Path, lost: Mapping[str, Set[Key]]) -> dict[str, str]:
    """Map each lost file to an untracked one that has most of its resources."""
    from pkgupdate.adoption.features import resource_keys_in

    names = {name.encode() for keys in lost.values() for _, name in keys}
    repository = find_repository(root)
    if repository is None:
        return {}
    top = repository[0]
    held = {}
    for file in _files_of_no_package(top):
        with suppress(OSError):
            content = file.read_bytes()
            if any(name in content for name in names) and not _is_patch(content):
                held[file.relative_to(top).as_posix()] = resource_keys_in(content)
    places = {}
    for path, keys in lost.items():
        holders = [file for file, own in held.items() if _has_most(own, keys)]
        if holders and (commit := _last_commit_with(root, path, keys)):
            # What had these resources while the tracked file still did is a separate copy.
            holders = [file for file in holders if not _had_most(top, commit, file, keys)]
        namesakes = [f for f in holders if posixpath.basename(f) == posixpath.basename(path)]
        if holders:
            places[path] = os.path.relpath(top / (namesakes or holders)[0])
    return places


def _has_most(own: Set[Key], keys: Set[Key]) -> bool:
    return 2 * len(own & keys) > len(keys)


def _had_most(root: Path, commit: str, path: str, keys: Set[Key]) -> bool:
    from pkgupdate.adoption.features import resource_keys_in
    from pkgupdate.planning.checkout import Checkout

    content = Checkout(root).committed_content(commit, path)
    return content is not None and _has_most(resource_keys_in(content), keys)


def _last_commit_with(root: Path, path: str, keys: Set[Key]) -> str:
    """Return the last commit in which a file had its resources; empty if the history lacks one."""
    from pkgupdate.planning.checkout import Checkout

    before_changes = (f"{commit}^" for commit in Checkout(root).commits_changing([path]))
    return next((c for c in ("HEAD", *before_changes) if _had_most(root, c, path, keys)), "")


def _is_patch(content: bytes) -> bool:
    return b"$patch" in content


def _files_of_no_package(top: Path) -> Iterator[Path]:
    """Another cluster's copy has the same resources, and is not where this one went."""
    from pkgupdate.planning.checkout import Checkout

    listing = Checkout(top).search_output("ls-files", "-z", "-c", "-o", "--exclude-standard")
    paths = sorted(set(os.fsdecode(listing).split("\0")))
    owned_folders, owned_files = set(), set[Path]()
    for site in filter(None, map(site_of_kptfile, paths)):
        folder = top / site.folder
        with suppress(PkgUpdateError, OSError):
            kptfile = read_package_kptfile(top / site.address)
            if listed := tracked_files(kptfile):
                owned_files.update(folder / name for name in listed)
            elif kptfile.upstream:
                owned_folders.add(folder)
    for file in (top / path for path in filter(_is_manifest, paths)):
        is_owned = file in owned_files or not owned_folders.isdisjoint(file.parents)
        if not (is_owned or file.is_symlink()):
            yield file


def _common_new_folder(places: Mapping[str, str]) -> str:
    """Return the folder in which all files kept their names, unless it has a package already."""
    if not all(f"/{new}".endswith(f"/{old}") for old, new in places.items()):
        return ""
    folder, *others = {new.removesuffix(old) or "./" for old, new in places.items()}
    return "" if others or Path(folder, KPTFILE).exists() else folder
