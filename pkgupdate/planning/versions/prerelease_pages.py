"""Find the versions whose tag looks stable, but whose release page calls them a pre-release."""

from collections.abc import Iterable
from typing import TYPE_CHECKING

from pkgupdate.upstream.versions import parse_version

if TYPE_CHECKING:
    from pkgupdate.kptfile.kptfile import LockSection
    from pkgupdate.upstream.refs import ResolvedRef
    from pkgupdate.upstream.repository import Upstream


def first_marked_prerelease(
    upstream: Upstream,
    lock: LockSection,
    versions: Iterable[ResolvedRef | None],
    *,
    is_needed: bool,
) -> ResolvedRef | None:
    """Return the first version to pass over. is_needed: as in `is_marked_prerelease`."""
    for version in versions:
        if version is None or version.kind != "tag" or version.commit.startswith(lock.commit):
            continue
        number = parse_version(version.ref)
        if number is None or number.is_prerelease:  # the constraint has judged it by its tag
            continue
        if upstream.is_marked_prerelease(version.ref, is_needed):
            # Some projects mark every release before 1.0, and would never be updated.
            return None if upstream.is_marked_prerelease(lock.ref, is_needed) else version
    return None
