"""Find the kustomizations that may use a package, without parsing any of them.

Every update runs this module, so it imports little.
"""

from __future__ import annotations

import os
import posixpath
import re
from collections.abc import Callable, Iterable, Mapping, Sequence
from functools import cache
from pathlib import Path
from typing import Final, NamedTuple

from pkgupdate.errors import PkgUpdateError
from pkgupdate.file_names import YAML_SUFFIXES
from pkgupdate.package.model.file_types import is_kustomization
from pkgupdate.package.model.sources import is_below, path_in
from pkgupdate.package.tree import DiskTree, FileKind, Tree
from pkgupdate.references.files import join_path
from pkgupdate.regex import regex

_LINK: Final = regex(r"\x00. 120000 \w+ \d\t([^\x00]+)")
_KUSTOMIZATION: Final = regex(r"ustomization(?:\.ya?ml)?\x00")
_PATH: Final = regex(r"\x00(?:\? |[^\t\x00]*\t)([^\x00]+)")
_UNTRACKED: Final = regex(r"\x00\? ([^\x00]+)")
_GITOPS_API: Final = r"(kustomize|source)\.toolkit\.fluxcd\.io/v|argoproj\.io/v1alpha1"
GITOPS_SEARCH: Final = (
    *("grep", "--files-with-matches", "--null", "--full-name", "--no-color", "--untracked"),
    *("--no-recurse-submodules", "--extended-regexp", "-e", _GITOPS_API),
    *("--", *(f":(top)*{suffix}" for suffix in YAML_SUFFIXES)),
)
"""The Git command that finds the files with Flux or Argo CD resources. It exits 1 if none has."""


class RepositoryFile(NamedTuple):
    """A file's content, or a symlink's target.

    generated_from: for the kustomization of a Flux or Argo CD resource, that resource's file.
    """

    content: bytes
    is_link: bool = False
    generated_from: str = ""


Reader = Callable[[str], RepositoryFile | None]
"""One version of a repository. Returns the file at a path from the top, or None."""


def disk_reader(top: Path) -> Reader:
    """Read a work tree, including ignored files such as the input of a `secretGenerator`."""
    disk = DiskTree(top)

    @cache
    def read_from_disk(path: str) -> RepositoryFile | None:
        try:
            return RepositoryFile(disk.read(path), Path(disk.full_path(path)).is_symlink())
        except (OSError, ValueError, PkgUpdateError):
            return None

    return read_from_disk


def reader_with_tree(outer: Reader, directory: str, tree: Tree) -> Reader:
    """Replace a directory of a repository with a tree."""

    @cache
    def read_from_tree(path: str) -> RepositoryFile | None:
        if not is_below(path, directory):
            return outer(path)
        inner = path.removeprefix(path_in(directory, ""))
        entry = tree.entries.get(inner)
        if entry is None or entry.kind is FileKind.SUBMODULE:
            return None
        return RepositoryFile(tree.read(inner), entry.kind is FileKind.LINK)

    return read_from_tree


def parse_ls_files(listing: str) -> list[str]:
    """Return the kustomizations and symlinks in `Checkout.ls_files_output`."""
    paths = []
    for name in _KUSTOMIZATION.finditer(listing):  # faster than splitting a large listing
        end = name.end() - 1
        record = listing[listing.rfind("\0", 0, end) + 1 : end]
        is_untracked = record.startswith("?")
        paths.append(record[2:] if is_untracked else record.partition("\t")[2])
    return [*filter(is_kustomization, paths), *_LINK.findall(listing)]


def untracked_links(listing: str, top: Path) -> list[str]:
    """Return the symlinks that Git does not know yet, and so lists without their mode."""
    return [path for path in _UNTRACKED.findall(listing) if (top / path).is_symlink()]


def all_listed_paths(listing: str) -> list[str]:
    """Return every path in `Checkout.ls_files_output`."""
    return _PATH.findall(listing)


class Users(NamedTuple):
    """The folders to build, and the two versions of the repository that have them."""

    folders: list[str]
    before: Reader
    after: Reader


def with_gitops_users(
    users: Users,
    package: str,
    paths: Iterable[str],
    run_git: Callable[..., bytes],
) -> Users:
    """Add the Flux and Argo CD resources outside the package that may deploy it.

    paths: all files of both versions. run_git: returns the output of a command, even if it fails.
    """
    paths = list(paths)
    if not any(path.endswith(YAML_SUFFIXES) and not is_below(path, package) for path in paths):
        return users
    matches = os.fsdecode(run_git(*GITOPS_SEARCH)).split("\0")

    def remote_urls() -> list[str]:
        settings = os.fsdecode(run_git("config", "--get-regexp", r"^remote\..*\.url$"))
        return [line.partition(" ")[2] for line in settings.splitlines()]

    return with_gitops_files(users, package, paths, matches, remote_urls)


def may_have_gitops_resources(content: bytes) -> bool:
    """Apply the test of `GITOPS_SEARCH` to one file."""
    return re.search(_GITOPS_API.encode(), content) is not None


def with_gitops_files(
    users: Users,
    package: str,
    paths: list[str],
    matches: Iterable[str],
    remote_urls: Callable[[], list[str]],
) -> Users:
    """Like `with_gitops_users`, given the files that may have such resources."""
    files = [path for path in matches if path and not is_below(path, package)]
    if not files:
        return users
    from pkgupdate.builds.gitops import GitOpsOverlays

    overlays = GitOpsOverlays(files, paths, remote_urls)
    folders = users.folders + overlays.folders_using(package, users.folders, users.after)
    return Users(folders, overlays.reader(users.before), overlays.reader(users.after))


def kustomizations_using_package(
    package: str, paths: Iterable[str], versions: Sequence[Reader]
) -> list[str]:
    """Return the folders of the kustomizations in the package, and of those that may reach it.

    paths: the repository's kustomizations and symlinks.
    """
    texts: dict[str, bytes] = {}
    links: dict[str, str] = {}
    for path in paths:
        folder = posixpath.dirname(path)
        for file in filter(None, (read(path) for read in versions)):
            if file.is_link:
                links[path] = join_path(folder, os.fsdecode(file.content))
            if is_kustomization(path):
                texts[folder] = texts.get(folder, b"") + file.content.replace(b"\0", b"")  # UTF-16
    all_users: set[str] = set()
    pending = [package]
    while pending:
        target = pending.pop()
        users = _folders_mentioning(target, texts)
        aliases = [
            p for p, to in links.items() if is_below(f"{to}/", target) or is_below(target, to)
        ]
        texts = {folder: text for folder, text in texts.items() if folder not in users}
        links = {path: to for path, to in links.items() if path not in aliases}
        all_users |= users
        pending += (*users, *aliases)
    return sorted(all_users)


def _folders_mentioning(target: str, texts: Mapping[str, bytes]) -> set[str]:
    """Return the folders whose kustomization has every name that a path to `target` needs."""
    steps = target.split("/") if target else []
    needed = [("/".join(steps[: n + 1]) + "/", os.fsencode(step)) for n, step in enumerate(steps)]
    return {
        folder
        for folder, text in texts.items()
        if all(name in text or f"{folder}/".startswith(prefix) for prefix, name in needed)
    }
