"""Find local resources in files that upstream did not touch."""

from collections import defaultdict
from collections.abc import Iterator, Set
from functools import cached_property

from pkgupdate.kptfile import KPTFILE
from pkgupdate.package.load.resource import Resource
from pkgupdate.package.model.file_types import Route
from pkgupdate.package.model.identity import Identity
from pkgupdate.package.model.krmignore import Ignore
from pkgupdate.package.model.sources import PackageVersion, PackageVersions, ancestors, path_in
from pkgupdate.package.tree import FileKind


def file_documents(source: PackageVersion, path: str) -> list[Resource]:
    """Return a file's documents, including empty ones; none if it is missing or binary."""
    stream = source.documents_without_header(path)
    return [Resource(path, i, part) for i, part in enumerate(stream.parts if stream else ())]


def unnamed_kinds(source: PackageVersion, path: str) -> set[Identity | None]:
    """Return the kinds of a file's unnamed resources, and None for non-KRM documents."""
    documents = (r for r in file_documents(source, path) if not r.part.is_empty)
    return {r.identity for r in documents if not r.identity or not r.identity.is_named}


def _enclosing_package(source: PackageVersion, path: str) -> str:
    """Return the directory of the innermost package around a file; '' for the root."""
    folders = (f for f in ancestors(path) if path_in(f, KPTFILE) in source.paths)
    return next(folders, "")


class LocalFinder:
    """Finds locally moved or added resources. Changed files are indexed lazily, by directory."""

    def __init__(self, sources: PackageVersions, ignore: Ignore) -> None:
        self._sources = sources
        self._ignore = ignore
        self._index: dict[str | None, dict[Identity, list[Resource]]] = {}
        self._resources: dict[str, list[Resource]] = {}
        self._original: dict[str, set[Identity | None]] = {}
        self._found: dict[tuple[Identity, str | None], list[Resource]] = {}
        self._left_out: Set[str] = frozenset()

    def exclude_files(self, paths: Set[str]) -> None:
        """Exclude these files from later searches."""
        self._left_out = paths
        self._found.clear()

    def find_by_identity(self, identity: Identity, directory: str | None = None) -> list[Resource]:
        """Return the resources with this identity that are new in their file.

        Repeated calls return the same objects, because matching compares them by object identity.
        """
        question = (identity, directory)
        if question not in self._found:
            self._found[question] = [
                resource
                for resource in self._directory_index(directory).get(identity, ())
                if resource.path not in self._left_out
                and identity not in self._original_identities(resource.path)
            ]
        return self._found[question]

    def original_resources(self) -> Iterator[Resource]:
        """Yield all resources of the original."""
        for path in sorted(self._sources.original.paths):
            if self.holds_resources(path):
                yield from self._original_file_resources(path)

    def local_resources(self) -> Iterator[Resource]:
        """Yield all local resources."""
        for paths in self._files_by_directory.values():
            for path in paths:
                yield from file_documents(self._sources.local, path)

    def upstream_resources(self) -> Iterator[Resource]:
        """Yield the local resources, with upstream's version of each file that it changed."""
        original, upstream, local = self._sources
        for path in sorted(upstream.paths | local.paths):
            if self.holds_resources(path):
                is_changed = upstream.entry(path) != original.entry(path)
                yield from file_documents(upstream if is_changed else local, path)

    def added_locally(self) -> list[Resource]:
        """Return the resources that local added, not merely moved, outside the excluded files."""
        return self._added_resources(self._sources.local)

    def added_upstream(self) -> list[Resource]:
        """Return the resources that upstream added, likewise."""
        return self._added_resources(self._sources.upstream)

    def are_configs_of_other_packages(
        self, old: Resource, new: Resource, *, is_local: bool = False
    ) -> bool:
        """Return whether both are function configs of different packages, upstream or locally."""
        side = self._sources.local if is_local else self._sources.upstream
        is_for_functions = old.identity is not None and not old.identity.is_cluster_object
        return is_for_functions and _enclosing_package(side, old.path) != _enclosing_package(
            side, new.path
        )

    def _added_resources(self, source: PackageVersion) -> list[Resource]:
        original = self._sources.original
        gone: set[Identity | None] = set()
        new: list[Resource] = []
        for path in sorted(original.paths | source.paths):
            if original.entry(path) == source.entry(path) or not self.holds_resources(path):
                continue
            before = {resource.identity for resource in self._original_file_resources(path)}
            now = file_documents(source, path)
            gone |= before - {resource.identity for resource in now}
            if path not in self._left_out:
                new += (resource for resource in now if resource.identity not in before)
        return [resource for resource in new if resource.identity not in gone]

    def _original_file_resources(self, path: str) -> list[Resource]:
        original, _, local = self._sources
        is_as_fetched = original.entry(path) == local.entry(path)  # cheaper to read
        return file_documents(local if is_as_fetched else original, path)

    @cached_property
    def _files_by_directory(self) -> dict[str, list[str]]:
        """The local files that may hold resources, by directory."""
        directories: dict[str, list[str]] = defaultdict(list)
        for path in sorted(self._sources.local.paths):
            if self.holds_resources(path):
                directories[path.rpartition("/")[0]].append(path)
        return directories

    def holds_resources(self, path: str) -> bool:
        """Return whether a file's name and `.krmignore` allow it to be read as resources."""
        route = self._sources.local.file_type(path)
        return route in (Route.RESOURCES, Route.JSON) and not self._ignore.is_ignored(path)

    def _directory_index(self, directory: str | None) -> dict[Identity, list[Resource]]:
        if directory not in self._index:
            index: dict[Identity, list[Resource]] = defaultdict(list)
            for each in self._files_by_directory if directory is None else [directory]:
                for resource in self._directory_resources(each):
                    for identity in {resource.fetched_identity, resource.identity} - {None}:
                        assert identity is not None
                        index[identity].append(resource)
            self._index[directory] = index
        return self._index[directory]

    def _directory_resources(self, directory: str) -> list[Resource]:
        if directory not in self._resources:
            self._resources[directory] = [
                resource
                for path in self._files_by_directory.get(directory, ())
                if self._belongs_to_this_package(path)
                for resource in file_documents(self._sources.local, path)
            ]
        return self._resources[directory]

    def _belongs_to_this_package(self, path: str) -> bool:
        entry = self._sources.local.entry(path)
        is_link = entry is None or entry.kind is FileKind.LINK
        return not is_link and entry != self._sources.original.entry(path)

    def _original_identities(self, path: str) -> set[Identity | None]:
        if path not in self._original:
            resources = file_documents(self._sources.original, path)
            self._original[path] = {resource.identity for resource in resources}
        return self._original[path]
