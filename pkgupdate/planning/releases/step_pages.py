"""Choose the release pages to read for a step between two versions."""

from collections.abc import Iterable
from typing import Final, NamedTuple

from pkgupdate.releases.project_tags import tags_of_step
from pkgupdate.upstream.versions import parse_version

_MAX_PAGES: Final = 20
_MAX_PAGES_OF_PATCHES: Final = 100
"""A patch needs all of its pages to be clean. A larger step must not use up the rate limit."""


class StepPages(NamedTuple):
    """The tags of a step, the most important first.

    releases: all of them but the release candidates, whose pages nobody misses.
    """

    to_read: list[str]
    releases: list[str]
    limit: int


def pages_of_step(old: str, new: str, tags: Iterable[str]) -> StepPages:
    """Put the page of every release first, and then those of the release candidates."""
    versions = tags_of_step(old, new, tags)
    is_extra = {v.tag: v.is_candidate and v.tag != new for v in versions}
    # If there are too many, those of a minor release matter more than those of a patch.
    versions.sort(key=lambda v: (is_extra[v.tag], v.tag != new and any(v.numbers[2:])))
    releases = [version for version in versions if not is_extra[version.tag]]
    limit = _MAX_PAGES
    if len({version.numbers[:2] for version in releases}) == 1:
        limit = max(limit, min(len(releases), _MAX_PAGES_OF_PATCHES))
    return StepPages([v.tag for v in versions[:limit]], [v.tag for v in releases], limit)


def may_skip_releases(old: str, new: str) -> bool:
    """Listing the versions takes time, which the step to the next patch can save."""
    first, last = parse_version(old), parse_version(new)
    if not (first and last):
        return False
    return last.numbers != (*first.numbers[:-1], first.numbers[-1] + 1)
