"""Heuristic: find the release that a download was copied from, which may precede the named one.

Renovate raises the image of a copy and nothing else. With the image's release as the base, a
permission that upstream added meanwhile would look as if the team had removed it.

The copy has the image of 1.4:

    the rest of the copy                  the base
    equals 1.4                            1.4, after one download
    equals 1.2                            1.2, though 1.3 may fit no better than 1.4
    fits 1.3 as well as 1.4               1.3, because the earlier base hides no change,
                                          but 1.4 if the two differ only in their versions
"""

from collections.abc import Callable, Collection, Sequence
from typing import Final, NamedTuple

from pkgupdate.adoption.scoring import Documents, Scorer
from pkgupdate.errors import UpstreamError

MAX_EARLIER_RELEASES: Final = 12
PATIENCE: Final = 2
"""Stop after this many releases in a row that fit worse, or that lack the download."""


class CopiedRelease(NamedTuple):
    """The best release. untried: the next earlier one, if the search had to stop before it."""

    version: str
    untried: str | None = None


def find_copied_release(
    local: Documents,
    releases: Sequence[str],
    in_history: Collection[str],
    download: Callable[[str], Documents | None],
) -> CopiedRelease:
    """Compare a copy with the last of some releases, and with earlier ones until they fit worse.

    releases: oldest first. in_history: those that the copy's images named in earlier commits.
    download: returns None if a release lacks the file, and raises UpstreamError if it fails.
    """
    best = _BestRelease(Scorer(local), releases[-1], download(releases[-1]) or {})
    if best.is_exact:
        return CopiedRelease(best.version)
    hints = [version for version in releases[:-1] if version in in_history]
    trying: str | None = None
    try:
        for trying in reversed(hints):
            best.compare(trying, download(trying))
        earlier = releases[: releases.index(best.version)]
        misses = 0
        for number, trying in enumerate(reversed(earlier)):
            if misses == PATIENCE or best.is_exact:
                break
            if number == MAX_EARLIER_RELEASES:
                # The copy is no older than its first commit shows.
                is_bounded = any(version in in_history for version in releases)
                return CopiedRelease(best.version, None if is_bounded else trying)
            fits_as_well = best.compare(trying, download(trying))
            misses = 0 if fits_as_well else misses + 1
    except UpstreamError:
        return CopiedRelease(best.version, trying)
    return CopiedRelease(best.version)


class _BestRelease:
    """The release that fits best so far."""

    def __init__(self, scorer: Scorer, version: str, documents: Documents) -> None:
        self._scorer, self.version, self._documents = scorer, version, documents
        self._by_name = scorer.matches_by_name(documents)

    @property
    def is_exact(self) -> bool:
        *lines, _comments = self._distance(self._documents)
        return not any(lines)

    def compare(self, version: str, documents: Documents | None) -> bool:
        """Take an earlier release if it is the safer base. Returns whether it fits as well."""
        if documents is None:
            return False
        distance, best_distance = self._distance(documents)[0], self._distance(self._documents)[0]
        if distance > best_distance:
            return False
        later = self._scorer.compare_with_base(self._documents, documents)
        # If only the versions differ, and the copy has the later ones, no change can be hidden.
        if distance < best_distance or later.stale or later.differs_beyond_versions:
            self.version, self._documents = version, documents
        return True

    def _distance(self, documents: Documents) -> tuple[float, ...]:
        return self._scorer.distance_to_version(documents, by_name=self._by_name)
