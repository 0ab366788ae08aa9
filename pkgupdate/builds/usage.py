"""Find the kustomizations that may use a package, without parsing any of them.

Every update runs this module, so it imports little.
"""

import os
import posixpath
from collections.abc import Callable, Collection, Iterable, Sequence
from functools import cache
from typing import TYPE_CHECKING, Final, NamedTuple

from pkgupdate.package.model.file_types import is_kustomization
from pkgupdate.package.model.sources import is_below, path_in
from pkgupdate.package.tree import FileKind, Tree
from pkgupdate.references.files import join_path
from pkgupdate.util.file_names import CHART_FILE
from pkgupdate.util.regex import regex

if TYPE_CHECKING:
    from pkgupdate.builds.flux_artifact import Artifact
    from pkgupdate.builds.post_build import PostBuild

_ENDS_AT_PARENT: Final = regex(r"\.\.[/.]*(?![\w/.-])")
"""The end of a path such as `../..`, which leads to a folder without its name."""


class DeployerBuild(NamedTuple):
    """How the build of a Flux or Argo CD resource differs from that of its generated overlay.

    refusal: why the tool would fail. obstacle: why we cannot build it.
    edited_path, edited_content: the kustomization that it edits, and builds instead.
    known_content: that kustomization without the unknown keys that Flux drops, if it has any.
    The other fields are those of `Deployer` and `Listing`.
    """

    refusal: str = ""
    obstacle: str = ""
    edited_path: str = ""
    edited_content: bytes = b""
    known_content: bytes = b""
    artifact: Artifact | None = None
    left_out: tuple[str, ...] = ()
    post_build: PostBuild | None = None
    edited_by: tuple[str, ...] = ()
    is_directory_source: bool = False


class RepositoryFile(NamedTuple):
    """A file's content, or a symlink's target.

    generated_from: for the kustomization of a Flux or Argo CD resource, that resource's file.
    """

    content: bytes
    is_link: bool = False
    generated_from: str = ""
    deployer: DeployerBuild = DeployerBuild()


Reader = Callable[[str], RepositoryFile | None]
"""One version of a repository. Returns the file at a path from the top, or None."""


FindPrivate = Callable[[Collection[str]], Collection[str]]
"""Returns those of some paths from the top whose files Git ignores or encrypts."""


def no_private_files(_: Collection[str]) -> Collection[str]:
    """A commit has no plain text of such a file."""
    return ()


def reader_of_tree(tree: Tree, folder: str = "") -> Reader:
    """Read a repository that has only this tree, in a folder."""
    return reader_with_tree(lambda path: None, folder, tree)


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


def outermost_charts(paths: Iterable[str]) -> list[str]:
    """Return the folders of the charts among some files, without their subcharts.

    >>> outermost_charts(["web/Chart.yaml", "web/charts/db/Chart.yaml", "web/values.yaml"])
    ['web']
    """
    charts = {path[: -len(CHART_FILE)] for path in paths if f"/{path}".endswith(f"/{CHART_FILE}")}
    subcharts = {
        chart for chart in charts for other in charts if chart.startswith(f"{other}charts/")
    }
    return sorted(chart.rstrip("/") for chart in charts - subcharts)


def kustomizations_using_package(
    package: str, paths: Iterable[str], versions: Sequence[Reader]
) -> list[str]:
    """Return the folders of the kustomizations in the package, and of those that may reach it.

    paths: the repository's kustomizations and symlinks.
    """
    return KustomizationTexts(paths, versions).folders_using(package)


class KustomizationTexts:
    """Answers `kustomizations_using_package` for several files or folders of one repository."""

    def __init__(self, paths: Iterable[str], versions: Sequence[Reader]) -> None:
        self._texts: dict[str, str] = {}
        self._links: dict[str, str] = {}
        for path in paths:
            folder = posixpath.dirname(path)
            for file in dict.fromkeys(filter(None, (read(path) for read in versions))):
                if file.is_link:
                    self._links[path] = join_path(folder, os.fsdecode(file.content))
                if is_kustomization(path):
                    text = os.fsdecode(file.content.replace(b"\0", b""))  # UTF-16
                    self._texts[folder] = f"{self._texts.get(folder, '')}{text}\n"
        self._linked_folders = set(map(posixpath.dirname, filter(is_kustomization, self._links)))
        self._direct_users = cache(self._folders_mentioning)

    def folders_using(self, package: str) -> list[str]:
        """Return the folders of the kustomizations that are in a folder, or may reach a path."""
        users = {folder for folder in self._texts if is_below(f"{folder}/", package)}
        pending = [package, *users]
        seen = set(pending)
        while pending:
            target = pending.pop()
            users |= self._direct_users(target)
            new = {*self._direct_users(target), *self._aliases(target)} - seen
            seen |= new
            pending += new
        return sorted(users)

    def _aliases(self, target: str) -> list[str]:
        links = self._links.items()
        return [path for path, to in links if is_below(f"{to}/", target) or is_below(target, to)]

    def _folders_mentioning(self, target: str) -> set[str]:
        """Return the folders whose kustomization has every name that a path to `target` needs."""
        steps = target.split("/") if target else []
        needed = [("/".join(steps[: n + 1]) + "/", step) for n, step in enumerate(steps)]
        folders = set()
        for folder, text in self._texts.items():
            if "helmCharts" in text and is_below(target, path_in(folder, "charts")):
                folders.add(folder)  # the default `chartHome` is not written
            elif steps and steps[-1] in text:
                if all(name in text or f"{folder}/".startswith(above) for above, name in needed):
                    folders.add(folder)
            elif is_below(folder, target) and self._may_list_parent(folder):
                folders.add(folder)
        return folders

    def _may_list_parent(self, folder: str) -> bool:
        return folder in self._linked_folders or bool(_ENDS_AT_PARENT.search(self._texts[folder]))
