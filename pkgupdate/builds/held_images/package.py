"""The versions of one merged package, as the check of held images reads them."""

from collections.abc import Callable, Iterable, Sequence
from functools import cache, cached_property
from itertools import filterfalse
from posixpath import basename, dirname
from typing import Final, NamedTuple

from pkgupdate.builds.held_images.scan import ImageScan, sets_versions
from pkgupdate.builds.release_numbers import ReleaseNumbers
from pkgupdate.builds.usage import Reader, RepositoryFile, reader_of_tree, reader_with_tree
from pkgupdate.document.encoding import file_text
from pkgupdate.errors import PkgUpdateError
from pkgupdate.kptfile import KPTFILE
from pkgupdate.merge.sides import Sides
from pkgupdate.package.model.file_types import is_kustomization
from pkgupdate.package.model.sources import ancestors, is_below, path_in
from pkgupdate.package.tree import Tree
from pkgupdate.util.file_names import KUSTOMIZATIONS, MANIFEST_SUFFIXES

_KUSTOMIZATION: Final = KUSTOMIZATIONS[0]


class Neighbour(NamedTuple):
    """An upstream kustomization that the package does not track.

    path, text: in upstream. sources: the upstream path and local name of each file beside it.
    """

    path: str
    text: str
    sources: Sequence[tuple[str, str]]


class Neighbours(NamedTuple):
    """The untracked kustomizations of upstream's two releases.

    read: may fetch them, and returns None if that fails.
    """

    have_changed: bool = False
    read: Callable[[], tuple[Sequence[Neighbour], Sequence[Neighbour]] | None] = lambda: ((), ())


class MergedPackage(NamedTuple):
    """directory: from the root package. sides: the trees of its merge.

    numbers: those of its releases; None if they have none, or no pin can have the old one.
    """

    directory: str
    sides: Sides[Tree]
    neighbours: Neighbours = Neighbours()
    numbers: ReleaseNumbers | None = None

    def changed_files(self) -> list[str]:
        """Return the files of the previous release that may have images, and that have changed."""
        original, upstream = self.sides.original.entries, self.sides.upstream.entries
        paths = filter(may_have_images, original)
        return [p for p in paths if original[p].kind.is_file and original[p] != upstream.get(p)]

    def scan(self) -> ImageScan:
        """Scan upstream's changes."""
        scan = ImageScan()
        original, upstream = self.sides.original, self.sides.upstream
        read_old, read_new = tree_reader(original), tree_reader(upstream)
        changed = self.changed_files()
        for path in filter(upstream.entries.__contains__, changed):
            old_text = file_text(read_old(path))
            if "image" in old_text or sets_versions(path):
                scan.add_change(path, old_text, file_text(read_new(path)))
        # Removed and added files count as one, so that a move is no change.
        removed = [path for path in changed if path not in upstream.entries]
        added = list(filter(may_have_images, upstream.entries.keys() - original.entries.keys()))
        old_manifests = _joined(filterfalse(sets_versions, removed), read_old)
        if scan.left or "image" in old_manifests:
            scan.add_change("", old_manifests, _joined(filterfalse(sets_versions, added), read_new))
        if original.entries:
            old_lists = _joined(filter(is_kustomization, removed), read_old)
            new_lists = _joined(filter(is_kustomization, added), read_new)
            scan.add_change(_KUSTOMIZATION, old_lists, new_lists)
        if self.neighbours.have_changed and (versions := self.neighbours.read()):
            old, new = ("\n".join(n.text for n in side) for side in versions)
            scan.add_change(_KUSTOMIZATION, old, new)
        return scan


class PackageFiles:
    """Reads a merged package and the files around it. All paths start at the same top.

    root: the folder of the root package. before, after: the team's files.
    result: the root package after the update.
    """

    def __init__(
        self, merged: MergedPackage, root: str, before: Reader, after: Reader, result: Tree
    ) -> None:
        self.merged, self.root = merged, root
        self.folder = path_in(root, merged.directory).rstrip("/")
        self.before, self.after, self._result = before, after, result
        self.original = self._release_reader(merged.sides.original, before)
        self.upstream = self._release_reader(merged.sides.upstream, after)

    def from_top(self, names: Iterable[str]) -> set[str]:
        """Return the paths of some of the package's files."""
        return {path_in(self.folder, name) for name in names}

    def is_own(self, path: str) -> bool:
        """Return whether a file belongs to this package, and not to an independent one in it."""
        if not is_below(path, self.folder):
            return False
        name = path.removeprefix(path_in(self.folder, ""))
        original, upstream, local = (side.entries for side in self.merged.sides)
        if name in original or name in upstream:
            return True
        kptfiles = (path_in(folder, KPTFILE) for folder in ancestors(name))
        return name in local and not any(k in local and k not in upstream for k in kptfiles)

    @cached_property
    def own_files(self) -> set[str]:
        """The files that may have images, before or after the update."""
        in_result = (path_in(self.root, name) for name in self._result.entries)
        paths = {*self.from_top(self.merged.sides.local.entries), *in_result}
        return {path for path in paths if may_have_images(path) and self.is_own(path)}

    def released_files(self) -> set[str]:
        """Return the files of upstream's two releases that may have images."""
        original, upstream, _ = self.merged.sides
        return self.from_top(filter(may_have_images, {*original.entries, *upstream.entries}))

    def _release_reader(self, release: Tree, outer: Reader) -> Reader:
        """Upstream's kustomizations may include other packages, which are as the team has them.

        But beside a released file, a kustomization that the release lacks is the team's overlay.
        """
        inner = reader_with_tree(outer, self.folder, release)
        folders = cache(lambda: set(map(dirname, self.from_top(release.entries))))

        def read(path: str) -> RepositoryFile | None:
            is_beside = is_kustomization(path) and dirname(path) in folders()
            return _readable(inner, path) if is_beside or self.is_own(path) else outer(path)

        return read


def may_have_images(path: str) -> bool:
    """Return whether a file may be a manifest, a kustomization or a part of a chart."""
    return path.endswith(MANIFEST_SUFFIXES) or is_kustomization(path)


def tree_reader(tree: Tree, folder: str = "") -> Reader:
    """Read each file of a tree only once. One that is too large counts as absent."""
    read = reader_of_tree(tree, folder)
    return cache(lambda path: _readable(read, path))


def _joined(paths: Iterable[str], read: Reader) -> str:
    by_name = sorted(paths, key=lambda path: (basename(path), path))
    return "\n".join(file_text(read(path)) for path in by_name)


def _readable(read: Reader, path: str) -> RepositoryFile | None:
    try:
        return read(path)
    except PkgUpdateError:  # the merge has reported a changed file that is too large
        return None
