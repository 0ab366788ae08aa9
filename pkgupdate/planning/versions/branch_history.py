"""Read the commits that the current branch has had as its tip, and their files, once in a run."""

from __future__ import annotations

import threading
from functools import cache, cached_property, lru_cache
from typing import TYPE_CHECKING, Final, NamedTuple

from pkgupdate.builds.deployers.search import Users, may_have_gitops_resources, with_gitops_files
from pkgupdate.builds.usage import RepositoryFile, kustomizations_using_package
from pkgupdate.kptfile import KPTFILE, is_kptfile
from pkgupdate.package.model.file_types import is_kustomization
from pkgupdate.package.model.ownership import Ownership
from pkgupdate.package.model.sources import is_below, path_in
from pkgupdate.package.model.subpackages import find_kptfile
from pkgupdate.package.tree import MemoryTree
from pkgupdate.planning.tracking.team_repository import Change, TeamRepository
from pkgupdate.planning.update_options import RunOptions
from pkgupdate.util.file_names import YAML_SUFFIXES
from pkgupdate.util.package_site import PackageSite, site_of_kptfile
from pkgupdate.util.regex import regex

if TYPE_CHECKING:
    from pkgupdate.builds.deployed import Deployment

_FIRST_PAGE: Final = 64
_LINK_MODE: Final = "120000"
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
        self._blobs: dict[str, bytes] = {}
        self.files = lru_cache(maxsize=16)(lambda id: CommitFiles(repository, id, self._blobs))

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
        manifests = {blob: path for path, blob in added.items() if path.endswith(YAML_SUFFIXES)}
        if missing := {blob: path for blob, path in manifests.items() if blob not in self._blobs}:
            contents = self.repository.read_blobs(commit.id, missing)
            self._blobs.update(zip(missing, contents, strict=True))
        return any(may_have_gitops_resources(self._blobs[blob]) for blob in manifests)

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
    """The files of a commit. blobs: the contents that were read so far, by id."""

    def __init__(self, repository: TeamRepository, commit: str, blobs: dict[str, bytes]) -> None:
        self._repository, self._commit, self._blobs = repository, commit, blobs
        self._entries = repository.list_files(commit)
        links = {path for path, (mode, _) in self._entries.items() if mode == _LINK_MODE}
        self._links, self._kustomizations = (
            links,
            {*filter(is_kustomization, self._entries), *links},
        )
        # Any YAML file may belong to Flux or Argo CD.
        self._manifests = [path for path in self._entries if path.endswith(YAML_SUFFIXES)]
        self._load([*self._kustomizations, *self._manifests, *filter(is_kptfile, self._entries)])

    def _load(self, paths: list[str]) -> None:
        ids = {self._entries[path][1]: path for path in paths}
        if missing := {id: path for id, path in ids.items() if id not in self._blobs}:
            contents = self._repository.read_blobs(self._commit, missing)
            self._blobs.update(zip(missing, contents, strict=True))

    def _content(self, path: str) -> bytes:
        self._load([path])
        return self._blobs[self._entries[path][1]]

    def _read(self, path: str) -> RepositoryFile | None:
        if path not in self._entries:
            return None
        return RepositoryFile(self._content(path), path in self._links)

    @cached_property
    def _deployer_files(self) -> list[str]:
        return [path for path in self._manifests if may_have_gitops_resources(self._content(path))]

    def ownership(self, site: PackageSite) -> Ownership:
        """Return the files that a package has in this commit."""
        kptfiles = (p for p in self._entries if is_below(p, site.folder) and site_of_kptfile(p))
        start = path_in(site.folder, "")
        names = {site.stored_name(p.removeprefix(start)): self._content(p) for p in kptfiles}
        tree = MemoryTree(names)
        return Ownership.of(find_kptfile(tree) if KPTFILE in names else None, site, tree)

    def deployment(self, owner: Ownership, *, may_build: bool = False) -> Deployment:
        """Find what uses a package. may_build: a deployer's parent may be built for that."""
        from pkgupdate.builds.deployed import Deployment

        read, paths = self._read, list(self._entries)
        folders = kustomizations_using_package(owner.site.folder, self._kustomizations, [read])
        users = Users(folders, read, read)
        remotes = self._repository.remote_urls
        files = self._deployer_files
        users = with_gitops_files(users, owner, paths, files, remotes, may_build=may_build)
        return Deployment(owner, paths, users)
