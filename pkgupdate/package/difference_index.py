"""Look up the differences between two versions of a package by their location."""

from collections import defaultdict
from collections.abc import Iterable, Iterator
from typing import NamedTuple

from pkgupdate.document.values import MISSING, MaybeValue
from pkgupdate.field_paths import Foreign, Path
from pkgupdate.merge.decisions import Decision, Kind, Subject
from pkgupdate.package.comparison import Difference

_PARTS_OF_VALUES = (Subject.VALUE, Subject.LINES, Subject.RESOURCE, Subject.FILE)


class Location(NamedTuple):
    """A place that is the same in every comparison with one version.

    aspect: `VALUE` for data, or else what changed about it, such as its order or a comment.
    """

    file: str
    resource: str
    path: Path
    aspect: Subject

    @classmethod
    def of(cls, decision: Decision, new: MaybeValue) -> Location:
        """Return where a decision applies. new: the value that it would put there."""
        # The position of an added item depends on the other version, but its value does not.
        path = tuple(f"+{new!r}" if isinstance(s, Foreign) else s for s in decision.path)
        aspect = Subject.VALUE if decision.subject in _PARTS_OF_VALUES else decision.subject
        return cls(decision.file, decision.resource, path, aspect)

    def contains(self, other: Location) -> bool:
        """Return whether the other location is this one, or inside it."""
        if (self.file, self.aspect) != (other.file, other.aspect):
            return False
        is_whole_file = not (self.resource or self.path)
        is_inside = other.path[: len(self.path)] == self.path
        return is_whole_file or (self.resource == other.resource and is_inside)


def location_of(difference: Difference) -> Location:
    """Return where a difference is in the earlier version."""
    return Location.of(difference.place, difference.after)


class DifferenceIndex:
    """Differences whose locations all refer to the same earlier version."""

    def __init__(self, differences: Iterable[Difference]) -> None:
        # A note on how a list was compared has both values too, but is no change.
        self._all = [d for d in differences if d.place.kind is not Kind.KEPT]
        self._at: dict[Location, list[Difference]] = defaultdict(list)
        self._within: dict[Location, list[Difference]] = defaultdict(list)
        for difference in self._all:
            location = location_of(difference)
            self._at[location].append(difference)
            for around in _enclosing(location):
                self._within[around].append(difference)

    def __iter__(self) -> Iterator[Difference]:
        return iter(self._all)

    def __contains__(self, difference: Difference) -> bool:
        """Whether the same change happens at the same location."""
        values = difference.before, difference.after
        return any((d.before, d.after) == values for d in self.at(location_of(difference)))

    def at(self, location: Location) -> list[Difference]:
        """Return the differences at exactly this location."""
        return self._at.get(location, [])

    def within(self, location: Location) -> list[Difference]:
        """Return the differences at or below a location."""
        return self._within.get(location, [])

    def around(self, location: Location) -> list[Difference]:
        """Return the differences at or above a location."""
        return [difference for outer in _enclosing(location) for difference in self.at(outer)]

    def touches(self, location: Location) -> bool:
        """Return whether the two versions differ at, above or below a location."""
        return bool(self.within(location) or self.around(location))

    def lacks(self, location: Location) -> bool:
        """Return whether the later version does not have what is at a location."""
        return any(difference.after is MISSING for difference in self.around(location))

    def has_no_counterpart(self, location: Location) -> bool:
        """Like `lacks`, but an item whose key changed shows as one removal and one addition."""
        removals = (
            difference for difference in self.around(location) if difference.after is MISSING
        )
        return not all(self._is_in_list_of_same_length(removal) for removal in removals)

    def _is_in_list_of_same_length(self, removal: Difference) -> bool:
        item = location_of(removal)
        if not item.path or isinstance(removal.place.path[-1], str):
            return False
        inside = self.within(item._replace(path=item.path[:-1]))
        siblings = [d.change_type for d in inside if len(d.place.path) == len(item.path)]
        return siblings.count("added") == siblings.count("deleted")


def _enclosing(location: Location) -> Iterator[Location]:
    """Yield the location, and those that contain it."""
    for length in range(len(location.path), -1, -1):
        yield location._replace(path=location.path[:length])
    if location.resource:
        yield location._replace(resource="", path=())
