"""Show a command only what a package owns, and turn its changes into those of the folder."""

from collections import defaultdict
from collections.abc import Iterable, Mapping
from functools import cached_property
from typing import TYPE_CHECKING

from pkgupdate.errors import Location, PackageError
from pkgupdate.kptfile import KPTFILE
from pkgupdate.package.changes import FileChange
from pkgupdate.package.model.ownership import Ownership
from pkgupdate.package.model.sources import FilteredTree
from pkgupdate.package.model.subpackages import function_config_paths
from pkgupdate.package.tree import MemoryTree, Overlay, Tree, read_file_state
from pkgupdate.planning.tracking.package import Package
from pkgupdate.secrets.printable import printable
from pkgupdate.util.package_site import OWN_FILES

if TYPE_CHECKING:
    from pkgupdate.planning.tracking.definitions import Definition
    from pkgupdate.planning.tracking.shared_files import SharedFile


class OwnView:
    """A package's files, and the resources that were `moved` to other files of its folder."""

    def __init__(self, folder: Tree, owner: Ownership, moved: Iterable[Definition] = ()) -> None:
        self.folder, self._owner = folder, owner
        by_name = defaultdict(list)
        for resource in moved:
            by_name[owner.name_of(resource.file) or ""].append(resource)
        self.shared: Mapping[str, SharedFile] = _shared_files(folder, by_name) if by_name else {}

    @cached_property
    def tree(self) -> Tree:
        """What the package owns."""
        files = self._owner.select(self.folder)
        parts = {name: file.own_part for name, file in self.shared.items()}
        return Overlay(files, MemoryTree(parts)) if parts else files

    @cached_property
    def function_configs(self) -> Tree:
        """The files outside the package that its pipeline reads."""
        outside = self.folder.entries.keys() - self.tree.entries.keys()
        configs = outside and outside & function_config_paths(Overlay(self.folder, self.tree), "")
        return FilteredTree(self.folder, configs.__contains__)

    def with_function_configs(self, tree: Tree) -> Tree:
        """Add the `function_configs` to a version of the package. They are never written."""
        return Overlay(self.function_configs, tree) if self.function_configs.entries else tree

    def has(self, resource: Definition) -> bool:
        """Return whether a moved resource could be separated from the rest of its file."""
        file = self.shared.get(self._owner.name_of(resource.file) or "")
        return file is not None and resource.index in file.indexes

    def changes_in_folder(self, changes: Iterable[FileChange]) -> list[FileChange]:
        """Convert changes to `tree`. Raises PackageError `paths-clash` for someone else's file."""
        converted = []
        for change in changes:
            name = change.path
            if file := self.shared.get(name):
                change = FileChange(name, file.state, file.with_own_part(change.after))
            elif name in self.folder.entries and not self._owner.owns(name):
                if change.before and name in self.function_configs.entries:
                    continue
                raise PackageError(
                    "paths-clash",
                    "a new file would replace one that does not belong to the package",
                    where=Location(printable(name)),
                    hint="rename your file, and run the command again",
                )
            converted.append(change)
        return converted


def _shared_files(folder: Tree, moved: Mapping[str, list[Definition]]) -> dict[str, SharedFile]:
    from pkgupdate.planning.tracking.shared_files import SharedFile

    states = ((name, read_file_state(folder, name)) for name in moved)
    files = {name: SharedFile(name, state, moved[name]) for name, state in states if state}
    return {name: file for name, file in files.items() if file.indexes}


def without_ignored_files(package: Package, owner: Ownership, added: Iterable[str]) -> Ownership:
    """Take the files with the attribute `pkgupdate-ignore` out of a whole folder.

    added: the files that did not come from upstream.
    """
    names = [name for name in added if name not in OWN_FILES]
    if not (names and owner.has_whole_folder):
        return owner
    ignored = package.ignored_files([KPTFILE, *names])
    # A pattern that covers the package itself says nothing about any one of its files.
    return owner if KPTFILE in ignored else owner.excluding(ignored)


def view_without_upstream(package: Package) -> OwnView:
    """Return the view for a command that fetches nothing. The history shows what was tracked."""
    owner, folder = package.ownership, package.folder
    if owner.has_whole_folder or all(map(owner.owns, folder.entries)):
        return OwnView(folder, without_ignored_files(package, owner, folder.entries))
    from pkgupdate.planning.tracking.whereabouts import Locator

    return OwnView(folder, owner, Locator(package).moved_within_folder())
