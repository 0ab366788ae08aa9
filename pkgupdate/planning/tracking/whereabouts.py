"""Decide what became of a tracked resource that is not where it was.

The package lacks the ConfigMap `web`, and another file of the repository has one of that name:

    that other definition                                              its fate
    one commit took it out of the package's file, and put it there     MOVED
    the same, but that file has the attribute `pkgupdate-ignore`       GIVEN_AWAY
    the same, but another package owns that file                       GIVEN_AWAY
    one commit put it there and into a second file                     UNKNOWN
    belongs to a twin: another copy of the same upstream               OTHER_COPY
    was not moved, and is in another namespace or package              OTHER_COPY
    was not moved, and is beside more of the package's resources       OTHER_COPY
    was not moved, and nothing ties it to anything else                SUBSTITUTE
    cannot be traced, as in a shallow clone                            UNKNOWN

Updates follow only what is MOVED. `resource_history.py` reads the commits.
"""

import posixpath
from collections import Counter, defaultdict
from collections.abc import Collection, Iterable, Mapping, Sequence, Set
from contextlib import suppress
from enum import Enum, auto
from functools import cache
from itertools import product
from typing import Final, NamedTuple

from pkgupdate.document.merge_comment import read_merge_comment
from pkgupdate.errors import PkgUpdateError
from pkgupdate.package.model.ownership import Ownership
from pkgupdate.planning.tracking.definitions import Definition, Key, may_define_resources
from pkgupdate.planning.tracking.package import Package
from pkgupdate.planning.tracking.resource_history import SHALLOW, ResourceHistory, Trace
from pkgupdate.planning.tracking.surroundings import Surroundings
from pkgupdate.util.lines import plain_lines

_NO_HISTORY: Final = "there is no Git history"
_SEVERAL_PLACES: Final = "one commit put it into several places"
_NO_MOVE: Final = "no commit moved it there"
_MIN_SHARE: Final = 0.8
"""Heuristic: a renamed resource keeps this share of its lines. It only leads to a review."""


class Fate(Enum):
    """What a definition outside the package's files is. Without any, the resource was deleted."""

    MOVED = auto()
    """The team moved the package's resource there."""
    GIVEN_AWAY = auto()
    """The same, but into a file that is ignored or belongs to an unrelated package."""
    SUBSTITUTE = auto()
    """It is someone else's, but the copy probably runs with it, as with a shared Namespace."""
    OTHER_COPY = auto()
    """It is someone else's, and does not concern this package."""
    UNKNOWN = auto()


class Place(NamedTuple):
    """A definition, by its path in the repository. uncertainty: why it does not count as moved."""

    definition: Definition
    fate: Fate
    uncertainty: str | None = None


class Locator:
    """Finds the resources that a package lacks."""

    def __init__(self, package: Package) -> None:
        self._package = package
        self.surroundings = Surroundings(package)
        repository = package.repository
        self.history = ResourceHistory(repository, self.surroundings) if repository else None

    def whereabouts(
        self,
        missing: Collection[Definition],
        present: Collection[Definition],
        owner: Ownership,
        *,
        only_in_folder: bool = False,
    ) -> Mapping[Definition, list[Place]]:
        """Return the places that have each missing resource; none if it was deleted.

        present: the resources that the package still has.
        """
        repository, paths = self._package.repository, set(self.surroundings.in_folder)
        if repository and missing and not only_in_folder:
            paths.update(repository.search({name for r in missing for _, _, name in r.keys}))
        namesakes = self.surroundings.namesakes(missing, sorted(paths))
        files = {other.file for others in namesakes.values() for other in others}
        ignored = repository.ignored(files) if repository else set()
        identities = Counter(resource.identity for resource in missing)
        keys = Counter(resource.key for resource in missing)
        places = {}
        for resource, others in namesakes.items():
            # Upstream may have a Role of one name in several namespaces.
            reserved = identities.keys() - {resource.identity}
            candidates = [
                self._judge(other, resource, present, owner, is_ignored=other.file in ignored)
                for other in others
                if other.identity not in reserved
                if other.problem or not owner.owns_path(other.file)
            ]
            # More moved definitions than missing ones mean that one was duplicated.
            expected = keys[resource.key]
            if any(place.definition.identity == resource.identity for place in candidates):
                expected = identities[resource.identity]
            places[resource] = _without_forks(candidates, expected)
        return places

    def _judge(
        self,
        other: Definition,
        resource: Definition,
        present: Collection[Definition],
        owner: Ownership,
        *,
        is_ignored: bool,
    ) -> Place:
        other_package = self.surroundings.other_package_of(other.file)
        if other_package and other_package.is_twin:
            return Place(other, Fate.OTHER_COPY)
        if other.problem:  # the file cannot be read
            trace = Trace((other.file,), uncertainty=other.problem)
        else:
            trace = self._trace_to_copy(other, resource, present, owner)
        is_foreign = is_ignored or other_package is not None
        if trace.is_from_package:
            return Place(other, Fate.GIVEN_AWAY if is_foreign else Fate.MOVED)

        # It is surely someone else's if two of these hold: foreign, not moved, separate.
        was_not_moved = not trace.uncertainty
        if is_foreign and was_not_moved:
            return Place(other, Fate.OTHER_COPY)
        is_separate = (
            self._is_claimed_by_twin(trace)
            or _is_in_other_namespace(other, [resource, *present])
            or self._is_part_of_a_copy(other, present)
        )
        if is_separate and (is_foreign or was_not_moved):
            return Place(other, Fate.OTHER_COPY)

        # Even if its origin is unknown, it cannot be the package's if both existed at once.
        if self._held_it_before(trace, resource):
            return Place(other, Fate.OTHER_COPY if is_separate or is_foreign else Fate.SUBSTITUTE)
        if trace.uncertainty:
            return Place(other, Fate.UNKNOWN, trace.uncertainty)
        return Place(other, Fate.SUBSTITUTE, _NO_MOVE)

    def _is_claimed_by_twin(self, trace: Trace) -> bool:
        """Another copy updates what it has moved within its own folder."""
        now, *before = trace.files
        formers = filter(None, map(self.surroundings.other_package_of, before))
        return any(former.is_twin and former.ownership.name_of(now) for former in formers)

    def under_other_names(
        self, missing: Collection[Definition], known: Set[Key], owner: Ownership
    ) -> Mapping[Definition, list[Place]]:
        """Find the resources that the team has both renamed and moved. known: upstream's names."""
        repository, surroundings = self._package.repository, self.surroundings
        if not (missing and repository):
            return {}
        history = ResourceHistory(repository, surroundings, follows_renames=True)
        of_kinds = surroundings.of_kinds({resource.identity.kind for resource in missing})
        others = [r for r in of_kinds if r.key not in known and not owner.owns_path(r.file)]
        places = defaultdict(list)
        lines = cache(_distinct_lines)
        for resource, other in product(missing, others):
            shared = len(lines(resource) & lines(other))
            has_same_kind = resource.key[:2] == other.key[:2]
            if has_same_kind and shared >= _MIN_SHARE * len(lines(resource)):
                trace = history.trace(other, owner)
                if trace.is_from_package and not trace.is_addition:
                    uncertainty = f"its name there is `{other.identity.name}`"
                    places[resource].append(Place(other, Fate.UNKNOWN, uncertainty))
        return places

    def _trace_to_copy(
        self,
        other: Definition,
        resource: Definition,
        present: Collection[Definition],
        owner: Ownership,
    ) -> Trace:
        """What came from a whole folder may have come from a second copy in it."""
        if not owner.has_whole_folder:
            return self._trace(other, owner)
        copy = Ownership(owner.site, frozenset(own.file for own in (resource, *present)))
        trace = self._trace(other, copy)
        is_in_folder = owner.name_of(other.file) is not None
        if trace.is_from_package or is_in_folder or self._held_it_before(trace, resource):
            return trace
        return self._trace(other, owner)

    def _trace(self, resource: Definition, owner: Ownership) -> Trace:
        if self.history is None:
            return Trace((resource.file,), uncertainty=_NO_HISTORY)
        return self.history.trace(resource, owner)

    def moved_within_folder(self) -> list[Definition]:
        """Return the resources that left the package's listed files, without its merge base."""
        owner, surroundings = self._package.ownership, self.surroundings
        paths = sorted(map(owner.site.path, owner.listed))
        present = [resource for path in paths for resource in surroundings.definitions(path)]
        former = self.history.former_definitions(paths) if self.history else ()
        gone = {resource.identity: resource for _, resource in former}
        for resource in present:
            gone.pop(resource.identity, None)

        def moved(wanted: Collection[Definition]) -> list[Definition]:
            places = self.whereabouts(wanted, (), owner, only_in_folder=True).values()
            return [p.definition for found in places for p in found if p.fate is Fate.MOVED]

        def is_from_upstream(resource: Definition) -> bool:
            is_addition = self._trace(resource, owner).is_addition
            return not is_addition or read_merge_comment(resource.text) is not None

        if not gone:  # spares the search
            return []
        # Updates may have added further resources to the same files, and so may the team.
        files = {resource.file for resource in moved(list(gone.values()))}
        beside = [resource for path in files for resource in surroundings.definitions(path)]
        if not beside:
            return []
        return list(filter(is_from_upstream, moved(beside)))

    def second_copies(
        self,
        missing: Collection[Definition],
        present: Collection[Definition],
        added_files: Iterable[str],
        owner: Ownership,
    ) -> set[str]:
        """Return the files that the team added to a package's folder, but may be another copy.

        The package has the folder, so a file is its own unless the history speaks against that,
        or is cut off.
        owner: limited to the files that came from upstream.
        """
        namesakes = self.surroundings.namesakes(missing, added_files)
        missing_keys = {resource.key for resource in missing}
        unique = [resource for resource in present if resource.key not in missing_keys]
        return {
            other.file
            for resource, others in namesakes.items()
            for other in others
            if not other.problem
            if self._repeats([other.file], unique) or self._may_be_older(other, resource, owner)
        }

    def _may_be_older(self, other: Definition, resource: Definition, owner: Ownership) -> bool:
        repository = self._package.repository
        if repository is None:
            return False
        was_never_committed = not repository.is_shallow and not self._last_commit_with(resource)
        if was_never_committed:
            return False
        trace = self._trace(other, owner)
        if trace.is_from_package:
            return False
        return trace.uncertainty == SHALLOW or self._held_it_before(trace, resource)

    def _held_it_before(self, trace: Trace, resource: Definition) -> bool:
        """Return whether a namesake existed while the package still had its own."""
        commit = self._last_commit_with(resource)
        with suppress(PkgUpdateError):
            return bool(commit and self.history and self.history.had(commit, trace.files, resource))
        return False

    def _last_commit_with(self, resource: Definition) -> str | None:
        if self.history is None:
            return None
        names = sorted(self._package.ownership.listed) or [resource.file]
        paths = list(map(self._package.site.path, names))
        with suppress(PkgUpdateError):
            return self.history.last_commit_with(resource, paths)
        return None

    def _is_part_of_a_copy(self, other: Definition, present: Collection[Definition]) -> bool:
        """Another cluster's copy also has resources that the package still has."""
        if self._repeats([other.file], present):
            return True
        folder = posixpath.dirname(other.file)
        own_paths = {self._package.site.path(resource.file) for resource in present}
        if folder in map(posixpath.dirname, own_paths):  # its siblings are the package's own files
            return False
        siblings = [path for path in self.surroundings.beside(other.file) if path != other.file]
        return self._repeats(siblings, present) and not self._repeats(siblings, [other])

    def _repeats(self, paths: Iterable[str], resources: Collection[Definition]) -> bool:
        # Any file may declare the Namespace of its resources.
        keys = {resource.key for resource in resources if resource.identity.kind != "Namespace"}
        files = filter(may_define_resources, paths)
        others = (other for path in files for other in self.surroundings.definitions(path))
        return any(other.key in keys and not self.surroundings.is_patch(other) for other in others)


def _distinct_lines(resource: Definition) -> set[str]:
    lines = plain_lines(resource.text)
    return {line.partition("#")[0].strip(" -") for line in lines} - {""}


def _is_in_other_namespace(other: Definition, own: Sequence[Definition]) -> bool:
    namespaces = {resource.identity.namespace for resource in own} - {""}
    return bool(namespaces) and other.identity.namespace not in {"", *namespaces}


def _without_forks(places: list[Place], expected: int) -> list[Place]:
    """If a file became one for staging and one for production, neither is known to be ours."""
    moved = [place for place in places if place.fate is Fate.MOVED]
    if len(moved) <= expected:
        return places
    return [
        Place(place.definition, Fate.UNKNOWN, _SEVERAL_PLACES) if place in moved else place
        for place in places
    ]
