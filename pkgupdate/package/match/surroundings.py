"""What is around the resources of two versions of a package, and what that tells of two of them.

Others may be called the same, or say much the same: then it takes more to tell that one resource
went from one place to another.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Iterable, Mapping, Sequence, Set
from functools import cached_property
from itertools import chain
from posixpath import commonpath
from typing import Protocol

from pkgupdate.merge.match.listed_resources import renamed_namespaces
from pkgupdate.package.load.identity import Identity
from pkgupdate.package.load.resource import Resource
from pkgupdate.package.load.sources import below
from pkgupdate.package.similarity import MAX_CANDIDATES


class Finder(Protocol):
    """Looks for local resources, also in files that take no part in the merge otherwise."""

    def find(self, identity: Identity, directory: str | None = None) -> list[Resource]:
        """Those of this identity that were moved or added here, in all files or those of one
        directory."""

    def all_before(self) -> Iterable[Resource]:
        """All resources of the original."""

    def all_here(self) -> Iterable[Resource]:
        """All local resources, unchanged ones too."""

    def all_there(self) -> Iterable[Resource]:
        """The same, but as upstream has them in files that it changed."""


class NoFinder:
    """Finds nothing: for two versions with nothing around them."""

    def find(self, identity: Identity, directory: str | None = None) -> list[Resource]:
        """See `Finder`."""
        return []

    def all_here(self) -> Iterable[Resource]:
        """See `Finder`."""
        return ()

    all_before = all_there = all_here


class Surroundings:
    """The resources of two versions, and those beside them."""

    def __init__(
        self,
        ones: Sequence[Resource],
        others: Sequence[Resource],
        around_ones: Callable[[], Iterable[Resource]],
        around_others: Callable[[], Iterable[Resource]],
    ) -> None:
        """Name what changed in both versions, and what may be in all other files of each."""
        self.ones = ones
        self.others = others
        self.around_ones = around_ones
        self.around_others = around_others

    def variants(self, one: Resource, places: Set[str]) -> list[Resource]:
        """Others of the same identity, but for those in some files."""
        known = self._of_kind(one.identity)
        return [r for r in known if r.identity == one.identity and r.path not in places]

    def is_in_other_company(self, one: Resource, other: Resource) -> bool:
        """Did the objects that were beside it go, and none of them to where the other one is?"""
        if one.directory == other.directory:
            return False
        before, after = self._objects
        gone = before[one.directory] - after[one.directory]
        return bool(gone) and gone.isdisjoint(after[other.directory])

    def has_own_file_name(self, one: Resource, other: Resource) -> bool:
        """Have no files but these two their name, before and after, in the folder around both?"""
        folder = commonpath((one.directory, other.directory))
        return all(
            {path for path in paths[r.file_name] if below(path, folder)} == {r.path}
            for r, paths in zip((one, other), self._files, strict=True)
        )

    @cached_property
    def _files(self) -> list[Mapping[str, set[str]]]:
        """The paths of all files by their names, before and after."""
        sides: list[Mapping[str, set[str]]] = []
        for resources in (
            chain(self.ones, self.around_ones()),
            chain(self.others, self.around_others()),
        ):
            found: dict[str, set[str]] = defaultdict(set)
            for resource in resources:
                found[resource.file_name].add(resource.path)
            sides.append(found)
        return sides

    @cached_property
    def _objects(self) -> list[Mapping[str, set[Identity]]]:
        """The objects for a cluster in each folder, before and after."""
        sides: list[Mapping[str, set[Identity]]] = []
        for resources in (self.around_ones(), self.around_others()):
            found: dict[str, set[Identity]] = defaultdict(set)
            for resource in resources:
                if resource.identity and resource.identity.is_of_cluster:
                    found[resource.directory].add(resource.identity)
            sides.append(found)
        return sides

    @cached_property
    def renamed_namespaces(self) -> Mapping[str, str]:
        """The new names of namespaces that the whole package left, as far as they tell it."""
        before, after = (
            {r.identity.namespace for r in resources if r.identity}
            for resources in (
                chain(self.ones, self.around_ones()),
                chain(self.others, self.around_others()),
            )
        )
        return renamed_namespaces(before, after)

    def siblings(self, ones: list[Resource], others: list[Resource]) -> Iterable[Resource]:
        """Other resources of a kind, here and in both versions, each of them once."""
        known = ones[0].identity
        seen = {(r.path, r.patterns or r.identity) for r in (*ones, *others)}
        for resource in self._of_kind(known):
            place = (resource.path, resource.patterns or resource.identity)
            if place not in seen and len(seen) < MAX_CANDIDATES:
                seen.add(place)
                yield resource

    def _of_kind(self, known: Identity | None) -> Sequence[Resource]:
        return self._by_kind[known and known[:2]]

    @cached_property
    def _by_kind(self) -> Mapping[tuple[str, ...] | None, list[Resource]]:
        """All resources here and in both versions, by group and kind."""
        found: dict[tuple[str, ...] | None, list[Resource]] = defaultdict(list)
        for resource in chain(self.ones, self.others, self.around_ones()):
            found[resource.identity and resource.identity[:2]].append(resource)
        return found
