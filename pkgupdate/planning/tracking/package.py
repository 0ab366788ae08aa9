"""A package as a command resolves it once: its address, its folder and what it owns."""

import os
from collections.abc import Callable, Iterable, Set
from functools import cache, cached_property
from pathlib import Path
from typing import TYPE_CHECKING

from pkgupdate.kptfile import KPTFILE
from pkgupdate.kptfile.kptfile import Kptfile, LockSection, read_kptfile, read_package_kptfile
from pkgupdate.package.model.file_types import is_kustomization
from pkgupdate.package.model.ownership import Ownership
from pkgupdate.package.model.sources import is_below, path_in
from pkgupdate.package.tree import Tree
from pkgupdate.planning.checkout import Checkout
from pkgupdate.planning.refusals import refuse_part_of_parent
from pkgupdate.planning.upstream_directory import located_kptfile
from pkgupdate.settings.policy_file import POLICY_FILES
from pkgupdate.util.file_names import YAML_SUFFIXES
from pkgupdate.util.package_site import PackageSite, split_own_file

if TYPE_CHECKING:
    from pkgupdate.planning.tracking.team_repository import TeamRepository
    from pkgupdate.upstream.repository import Upstream


class Package:
    """A package on disk, in a commit or in memory. `TrackedResources` finds its resources.

    site: from the top of its repository. top: that folder, if it is on disk.
    read_folder: returns all files of its folder, also those of others.
    """

    def __init__(
        self,
        site: PackageSite,
        read_folder: Callable[[], Tree],
        open_repository: Callable[[], TeamRepository | None] = lambda: None,
        top: Path | None = None,
    ) -> None:
        self.site, self.top = site, top
        self._read_folder, self._open_repository = read_folder, cache(open_repository)

    @staticmethod
    def in_memory(folder: Tree) -> Package:
        """Return a package that has no repository around it."""
        return Package(PackageSite(""), lambda: folder)

    @cached_property
    def folder(self) -> Tree:
        """All files of the package's folder, by their names in the package."""
        return self._read_folder()

    @cached_property
    def kptfile(self) -> Kptfile:
        """Raises PackageError `kptfile-broken`."""
        return read_kptfile(self.folder.read(KPTFILE))

    def locate_upstream(self, open_upstream: Callable[[str], Upstream]) -> None:
        """Give `kptfile` the whole upstream directory. Raises as `located_kptfile`."""
        self.kptfile = located_kptfile(self.kptfile, open_upstream)

    @cached_property
    def ownership(self) -> Ownership:
        """Which files of the folder are the package's."""
        return Ownership.of(self.kptfile, self.site, self.folder)

    @property
    def file_among_others(self) -> str:
        """Its only file, if the folder that is its address has other manifests too; else empty."""
        owner = self.ownership
        if not owner.shares_policy_file or len(owner.listed) > 1:
            return ""
        for name in self.folder.entries:
            is_manifest = name.endswith(YAML_SUFFIXES) and not is_kustomization(name)
            if is_manifest and not owner.owns(name):
                return min(owner.listed)
        return ""

    @property
    def repository(self) -> TeamRepository | None:
        """The repository around the package, if there is one."""
        return self._open_repository()

    @property
    def may_have_neighbours(self) -> bool:
        """Whether there may be manifests that it does not own."""
        return True

    @property
    def has_other_policies(self) -> bool:
        """Whether the repository has a policy that does not apply to the package."""
        own_files = (path for path in self._repository_paths() if "pkgupdate." in path)
        for site, name in filter(None, map(split_own_file, own_files)):
            is_inherited = not site.file and is_below(f"{self.site.folder}/", site.folder)
            if name in POLICY_FILES and not (site == self.site or is_inherited):
                return True
        return False

    def _repository_paths(self) -> Iterable[str]:
        return self.repository.paths if self.repository else ()

    def ignored_files(self, names: Iterable[str]) -> set[str]:
        """Return those of the folder's files that have the Git attribute `pkgupdate-ignore`."""
        by_path = {self.site.path(name): name for name in names}
        ignored = self.repository.ignored(by_path) if by_path and self.repository else ()
        return {by_path[path] for path in ignored}

    @property
    def files_outside_git(self) -> Set[str]:
        """The folder's files that `.gitignore` keeps out of Git. Only a work tree has any."""
        return frozenset()

    def with_files(self, folder: Tree, directory: str = "") -> Package:
        """Return this package with planned files, or its subpackage in a directory."""
        site = PackageSite(path_in(self.site.folder, directory)) if directory else self.site
        return Package(site, lambda: folder, self._open_repository, self.top)

    def path_for_command(self, path: str) -> str:
        """Return a path of the repository as the user would type it."""
        return os.path.relpath(self.top / path) if self.top else path


class LocalPackage(Package):
    """The package at the address `root` on disk.

    lists_all: see `Checkout`. fetch_history: see `RunOptions`.
    """

    def __init__(
        self,
        root: Path,
        *,
        lists_all: bool = False,
        fetch_history: Callable[[], object] | None = None,
    ) -> None:
        self.root = root
        self.checkout = checkout = Checkout(root, lists_all=lists_all)

        def open_repository() -> TeamRepository | None:
            from pkgupdate.planning.tracking.team_repository import WorkTree

            if checkout.repository is None:
                return None
            listing = (lambda: checkout.ls_files_output) if lists_all else None
            return WorkTree(*checkout.repository, fetch_history, listing)

        super().__init__(checkout.site, lambda: checkout.files, open_repository, checkout.top)

    @cached_property
    def kptfile(self) -> Kptfile:
        """Raises as `read_package_kptfile`, which needs neither Git nor a scan of the folder."""
        return read_package_kptfile(self.root)

    @property
    def may_have_neighbours(self) -> bool:
        """The checkout has listed the repository already, so this spares a search."""
        owner, paths = self.ownership, self._repository_paths()
        manifests = (path for path in paths if path.endswith(YAML_SUFFIXES))
        return not all(map(owner.owns_path, manifests))

    @property
    def files_outside_git(self) -> Set[str]:
        """Raises as `Checkout.git_status_codes`."""
        return self.checkout.ignored_files

    @property
    def name(self) -> str:
        """`metadata.name`, else the name of the folder."""
        return self.kptfile.name or self.root.resolve().name

    def require_lock(self) -> LockSection:
        """Return the lock. Raises PackageError `upstream-missing`, `lock-missing`."""
        if self.kptfile.upstream is None:
            refuse_part_of_parent(self.root)
        self.kptfile.require_upstream()
        return self.kptfile.require_lock()
