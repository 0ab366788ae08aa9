"""Apply the `range` setting, which selects a version when no ref is given."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from pkgupdate.errors import UpstreamError
from pkgupdate.upstream.address import check_ref, normalize_directory
from pkgupdate.upstream.refs import may_resolve_to_lock
from pkgupdate.upstream.versions import LATEST, parse_version

if TYPE_CHECKING:
    from pkgupdate.kptfile.kptfile import LockSection, UpstreamSection
    from pkgupdate.planning.repositories import Repositories

KPTFILE_REF: Final = "kptfile"
"""The range that keeps the ref in the Kptfile."""


def range_to_constraint(versions: str, present: str) -> str:
    """Convert a range to a constraint that allows no downgrade; empty if the ref must stay."""
    if versions == LATEST:
        return LATEST
    version = parse_version(present)
    if versions == KPTFILE_REF or version is None:
        return ""
    number = version.text if version.is_prerelease else ".".join(map(str, version.numbers))
    if versions in ("minor", "patch"):
        return f"{'^' if versions == 'minor' else '~'}{number}"
    return "||".join(f"{choice.strip()},>={number}" for choice in versions.split("||"))


def newer_in_range(
    versions: str | None,
    follows: UpstreamSection | None,
    lock: LockSection | None,
    repositories: Repositories,
    *,
    prereleases: bool,
) -> str | None:
    """Return the highest newer version in a range; None if the Kptfile's ref applies.

    That ref also applies if it is a branch or a moving tag, or was edited since the last update.
    """
    if not (versions and follows and lock and (wanted := range_to_constraint(versions, lock.ref))):
        return None
    ref, directory = check_ref(follows.ref), normalize_directory(follows.directory)
    upstream = repositories.open(follows.repo)
    if not (
        may_resolve_to_lock(ref, lock.ref, directory) and upstream.is_pinned_ref(ref, directory)
    ):
        return None
    try:
        found = upstream.resolve(wanted, directory, fetched=lock, prereleases=prereleases)
    except UpstreamError as error:
        if error.code not in ("version-unknown", "tag-form-unknown"):
            raise
        return None
    return None if found.ref == lock.ref else found.ref
