"""Find the releases that ship a version of their program. A chart has numbers of its own."""

from bisect import bisect_left
from collections.abc import Sequence
from typing import TYPE_CHECKING

from pkgupdate.upstream.versions import Version, parse_version

if TYPE_CHECKING:
    from pkgupdate.upstream.repository import Upstream


def first_release_with(
    upstream: Upstream, releases: Sequence[Version], number: str
) -> Version | None:
    """Return the lowest release whose program has a number. releases: lowest first.

    In a registry each question is a download, so this relies on later charts having later programs.
    """

    def order(number: str) -> tuple[int, ...]:
        version = parse_version(number)
        return version.numbers if version else ()

    stable = [release for release in releases if not release.is_prerelease]
    start = bisect_left(stable, order(number), key=lambda r: order(upstream.program_number(r)))
    return next((r for r in stable[start:][:1] if upstream.program_number(r) == number), None)
