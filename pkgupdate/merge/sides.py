"""The three versions of one thing."""

from collections.abc import Callable
from typing import NamedTuple


class Sides[T](NamedTuple):
    """original = what was last fetched, upstream = the new ref, local = the working copy."""

    original: T
    upstream: T
    local: T

    def map[U](self, function: Callable[[T], U]) -> Sides[U]:
        """Apply a function to each version."""
        return Sides(function(self.original), function(self.upstream), function(self.local))

    @property
    def only_upstream_changed(self) -> bool:
        """Whether upstream differs from the original, and local does not."""
        return self.local == self.original and self.upstream != self.original
