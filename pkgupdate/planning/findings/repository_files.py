"""Give the checks of builds their view of the team's repository, on every route to an update."""

from collections.abc import Callable, Collection, Iterable
from functools import cache
from pathlib import Path
from typing import Final, NamedTuple

from pkgupdate.builds.deployers.search import (
    GITOPS_APIS,
    Users,
    may_have_gitops_resources,
    with_gitops_files,
)
from pkgupdate.builds.usage import Reader, RepositoryFile, kustomizations_using_package
from pkgupdate.errors import PackageError, PkgUpdateError
from pkgupdate.package.model.file_types import is_json_without_resources, is_kustomization
from pkgupdate.package.model.ownership import Ownership
from pkgupdate.planning.tracking.team_repository import LINK_MODE, TeamRepository, WorkTree
from pkgupdate.secrets.printable import printable
from pkgupdate.util.file_names import MANIFEST_SUFFIXES
from pkgupdate.util.listing import abbreviate_names
from pkgupdate.util.repository import find_repository
from pkgupdate.verdict.notes import NamedNote, Note

_MAX_NAMED: Final = 3
_UNKNOWN_FILES: Final = "some files"


class RepositoryFiles(NamedTuple):
    """The files around a package. By default, those of a package outside any repository.

    kustomizations: its kustomizations and symlinks.
    deployer_files: lists the files that may have Flux or Argo CD resources.
    remotes: lists the repository's addresses.
    unreadable: the files that seemed absent so far, only because they could not be read.
    """

    read: Reader = lambda path: None
    paths: Collection[str] = ()
    kustomizations: Collection[str] = ()
    deployer_files: Callable[[], list[str]] = list
    remotes: Callable[[], list[str]] = list
    unreadable: Collection[str] = ()

    def users(
        self,
        owner: Ownership,
        before: Reader,
        after: Reader,
        more_paths: Collection[str] = (),
        *,
        may_build: bool,
    ) -> Users:
        """Find the kustomizations and deployers that may use a package, in two versions.

        more_paths: files that only those versions may have. may_build: see `GitOpsOverlays`.
        """
        kustomizations = {*self.kustomizations, *filter(is_kustomization, more_paths)}
        folders = kustomizations_using_package(owner.site.folder, kustomizations, (before, after))
        users, paths = Users(folders, before, after), [*self.paths, *more_paths]
        manifests = (path for path in paths if path.endswith(MANIFEST_SUFFIXES))
        if all(map(owner.owns_path, manifests)):
            return users  # this spares a search
        deployers = self.deployer_files()
        return with_gitops_files(users, owner, paths, deployers, self.remotes, may_build=may_build)

    def notes(self) -> list[NamedNote]:
        """Say which files the checks have missed. Call it after them."""
        if not self.unreadable:
            return []
        names = abbreviate_names(sorted(self.unreadable), most=_MAX_NAMED)
        text = (
            f"could not read {names} of this repository, so what deploys the package may be "
            "unchecked; check the permissions, or the connection of a partial clone"
        )
        return [NamedNote(Note.REPOSITORY_UNREADABLE, printable(text))]


def repository_files(repository: TeamRepository | None, *, goes_on: bool = True) -> RepositoryFiles:
    """goes_on: record what cannot be read locally, instead of raising PackageError or OSError."""
    if repository is None:
        return RepositoryFiles()
    reader = _Reader(repository, goes_on=goes_on)
    entries = repository.entries
    kustomizations = [
        path
        for path, (mode, _) in entries.items()
        if mode == LINK_MODE or ("ustomization" in path and is_kustomization(path))
    ]
    deployers, remotes = cache(reader.deployer_files), cache(repository.remote_urls)
    return RepositoryFiles(
        reader.read, entries.keys(), kustomizations, deployers, remotes, reader.unreadable
    )


def files_of_work_tree(folder: Path) -> RepositoryFiles:
    """Return the files of the repository that has a folder."""
    repository = find_repository(folder)
    return repository_files(WorkTree(*repository) if repository else None)


class _Reader:
    def __init__(self, repository: TeamRepository, *, goes_on: bool) -> None:
        self._repository, self._goes_on = repository, goes_on
        self.unreadable: set[str] = set()
        self.read = cache(self._read)

    def _read(self, path: str) -> RepositoryFile | None:
        try:
            return self._repository.read_file(path)
        except (OSError, ValueError, PkgUpdateError) as error:
            # A build also tries an inline patch as a path. No deployer is too large to read.
            # In both cases, a build that does need the file fails, and says so.
            is_too_large = isinstance(error, PkgUpdateError) and error.code == "too-large"
            if path in self._repository.entries and not is_too_large:
                self._record(f"`{path}`", error)
            return None

    def deployer_files(self) -> list[str]:
        candidates: Iterable[str] = ()
        try:
            candidates = self._repository.search(GITOPS_APIS)
        except PackageError as error:
            self._record(_UNKNOWN_FILES, error)
        return sorted(filter(self._may_have_deployer, candidates))

    def _may_have_deployer(self, path: str) -> bool:
        file = self.read(path) if path.endswith(MANIFEST_SUFFIXES) else None
        if file is None or is_json_without_resources(path, file.content):
            return False
        return may_have_gitops_resources(file.content)

    def _record(self, name: str, error: Exception) -> None:
        """A fleet's server that fails is no finding: the next run tries again."""
        if not (self._goes_on and isinstance(error, OSError | PackageError)):
            raise error
        self.unreadable.add(name)
