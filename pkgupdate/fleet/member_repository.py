"""Read the files around a package from a commit, since a fleet has no work tree."""

import os
from collections.abc import Collection, Iterable, Iterator, Mapping, Set
from functools import cached_property, partial

from pkgupdate.kptfile import ATTRIBUTES_FILE
from pkgupdate.package.model.ownership import IGNORE_ATTRIBUTE
from pkgupdate.package.model.sources import parent_folders, path_in
from pkgupdate.package.tree import FileKind
from pkgupdate.planning.tracking.definitions import may_define_resources
from pkgupdate.planning.tracking.team_repository import (
    FILE_MODE,
    LINK_MODE,
    NOW,
    Entry,
    TeamRepository,
)
from pkgupdate.planning.update_options import SourceInput
from pkgupdate.upstream.downstream import Downstream
from pkgupdate.util.file_names import YAML_SUFFIXES
from pkgupdate.util.package_site import PackageSite


class MemberRepository(TeamRepository):
    """A repository at its commit `tip`. Files and history are fetched when they are needed."""

    def __init__(self, repository: Downstream, tip: str) -> None:
        super().__init__()
        self._repository, self._tip = repository, tip

    @property
    def head(self) -> str:
        """The commit that updates start from."""
        return self._tip

    @cached_property
    def entries(self) -> Mapping[str, Entry]:
        """The files of that commit."""
        entries = {}
        for path, entry in self._repository.tree(self._tip, "/").items():
            if entry.kind != FileKind.SUBMODULE.value:
                is_link = entry.kind == FileKind.LINK.value
                entries[path] = (LINK_MODE if is_link else FILE_MODE), entry.oid
        return entries

    @cached_property
    def paths(self) -> Set[str]:
        """A name with a control character is no address, so such a file cannot be fetched."""
        return set(filter(str.isprintable, self.entries))

    def read(self, path: str, revision: str = NOW) -> bytes | None:
        """Fetch a regular file."""
        commit, place = revision or self._tip, f"/{path}"
        if not (path.isprintable() and self._repository.is_file(commit, place)):
            return None
        self._repository.cache_commits([commit], place)
        return self._repository.read_one(self._repository.tree_id(commit, place))

    def read_blobs(self, commit: str, paths: Mapping[str, str]) -> Iterator[bytes]:
        """Fetch them at once. A name with a control character is no address."""
        places = (f"/{path}" if path.isprintable() else "/" for path in paths.values())
        self._repository.ensure_all((commit, place) for place in places)
        return (content for _, content in self._repository.read(paths))

    def remote_urls(self) -> list[str]:
        """That of the inventory."""
        return [self._repository.repo]

    def search(self, words: Collection[str]) -> Iterable[str]:
        """Fetch all manifests and kustomizations at once. A server cannot search them."""
        paths = [p for p in self.paths if may_define_resources(p) or p.endswith(YAML_SUFFIXES)]
        self._fetch(paths)
        return paths

    def _check_attribute(self, paths: Collection[str]) -> str:
        self._fetch(path_in(folder, ATTRIBUTES_FILE) for folder in parent_folders(paths))
        return self._repository.check_attribute(self._tip, IGNORE_ATTRIBUTE, paths)

    def _run_query(self, *arguments: str) -> str:
        self._repository.cache_history([self._tip])
        return self._repository.run_query(*arguments)

    def _fetch(self, paths: Iterable[str]) -> None:
        self._repository.ensure_all((self._tip, f"/{path}") for path in paths if path in self.paths)


def source_at_commit(repository: Downstream, tip: str, site: PackageSite) -> SourceInput:
    """Return the input that reads a package's Helm values from a commit."""
    return SourceInput(partial(_read_helm_values, repository, tip, site.folder))


def _read_helm_values(repository: Downstream, tip: str, package: str, name: str) -> bytes:
    from pkgupdate.planning.source_adapters import unreadable_values_error

    path = os.path.normpath(f"./{package}/{name}")
    if not repository.is_file(tip, path):
        raise unreadable_values_error(name, "it is not a file in the repository")
    repository.cache_commits([tip], path)
    return repository.read_one(repository.tree_id(tip, path))
