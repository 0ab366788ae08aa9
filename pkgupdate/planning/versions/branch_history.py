"""Read the commits that the current branch has had as its tip, and their files, once in a run."""

import threading
from functools import cache, lru_cache
from typing import TYPE_CHECKING, Final, NamedTuple

from pkgupdate.builds.deployers.search import may_have_gitops_resources
from pkgupdate.kptfile import KPTFILE
from pkgupdate.package.model.file_types import is_kustomization
from pkgupdate.package.model.ownership import Ownership
from pkgupdate.package.model.sources import is_below, path_in
from pkgupdate.package.model.subpackages import find_kptfile
from pkgupdate.package.tree import MemoryTree
from pkgupdate.planning.findings.repository_files import repository_files
from pkgupdate.planning.tracking.team_repository import Change, PastCommit, TeamRepository
from pkgupdate.planning.update_options import RunOptions
from pkgupdate.util.file_names import MANIFEST_SUFFIXES
from pkgupdate.util.package_site import PackageSite, site_of_kptfile
from pkgupdate.util.regex import regex

if TYPE_CHECKING:
    from pkgupdate.builds.deployed import Deployment

_FIRST_PAGE: Final = 64
_PULL: Final = regex(
    r"Merge (?:branch '(?P<pulled>.+)' of \S+|remote-tracking branch '[^/]+/(?P<fetched>.+)')"
    r"(?: into (?P<target>\S+))?"
)
_UNNAMED_TARGETS: Final = ("main", "master")


class Commit(NamedTuple):
    """parent: the branch's tip before it; empty for the first. changes: by path."""

    id: str
    time: int
    parent: str
    changes: dict[str, Change]


class BranchHistory:
    """The packages of several upstreams ask concurrently."""

    def __init__(self, repository: TeamRepository, run: RunOptions) -> None:
        self.repository, self.run = repository, run
        self.read = cache(repository.read)
        self._commits: list[Commit] = []
        self._next, self._page_size = repository.head, _FIRST_PAGE
        self._reading = threading.Lock()
        self.files = lru_cache(maxsize=16)(lambda id: CommitFiles(repository, id))

    def commit(self, position: int) -> Commit | None:
        """Count back from the tip. Return None where a shallow clone ends."""
        with self._reading:
            while position >= len(self._commits) and self._next:
                self._read_page()
        return self._commits[position] if position < len(self._commits) else None

    def adds_possible_user(self, commit: Commit) -> bool:
        """Return whether a commit adds a kustomization, or a resource of Flux or Argo CD."""
        added = {path: own.blob for path, own in commit.changes.items() if own.status == "A"}
        if any(map(is_kustomization, added)):
            return True
        manifests = {blob: path for path, blob in added.items() if path.endswith(MANIFEST_SUFFIXES)}
        return any(map(may_have_gitops_resources, self.repository.contents(commit.id, manifests)))

    def _read_page(self) -> None:
        repository, start = self.repository, self._next
        page = repository.first_parent_log(start, self._page_size)
        self._page_size *= 4
        for revision, time, subject, changes in page:
            if repository.is_cut_off(revision):
                # Nothing is fetched before someone asks for this very commit.
                is_needed = revision.id == start
                if is_needed and (self.run.offline or not repository.fetch_ancestors(start)):
                    self._next = ""
                return
            is_pull = len(revision.parents) == 2 and _is_pull(subject)
            self._next = revision.parents[is_pull] if revision.parents else ""
            if is_pull:
                changes = repository.changes_between(self._next, revision.id)
            self._commits.append(Commit(revision.id, time, self._next, changes))
            if is_pull:
                self._page_size = _FIRST_PAGE
                return


def _is_pull(subject: str) -> bool:
    """Return whether a merge has the branch's own tip as its second parent, as after `git pull`.

    Only the message distinguishes it from the merge of a pull request, whose commits were not
    deployed at their dates.
    """
    merge = _PULL.fullmatch(subject)
    if merge is None:
        return False
    targets = (merge["target"],) if merge["target"] else _UNNAMED_TARGETS
    return (merge["pulled"] or merge["fetched"]) in targets


class CommitFiles:
    """A package and its users in a commit."""

    def __init__(self, repository: TeamRepository, commit: str) -> None:
        self._files = repository_files(PastCommit(repository, commit), goes_on=False)

    def ownership(self, site: PackageSite) -> Ownership:
        """Return the files that a package has in this commit."""
        start, names = path_in(site.folder, ""), {}
        for path in self._files.paths:
            is_own_kptfile = is_below(path, site.folder) and site_of_kptfile(path)
            if is_own_kptfile and (file := self._files.read(path)):
                names[site.stored_name(path.removeprefix(start))] = file.content
        tree = MemoryTree(names)
        return Ownership.of(find_kptfile(tree) if KPTFILE in names else None, site, tree)

    def deployment(self, owner: Ownership, *, may_build: bool = False) -> Deployment:
        """Find what uses a package. may_build: a deployer's parent may be built for that."""
        from pkgupdate.builds.deployed import Deployment

        files = self._files
        users = files.users(owner, files.read, files.read, may_build=may_build)
        return Deployment(owner, list(files.paths), users)
