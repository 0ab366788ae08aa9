"""Convert the `range` setting to a constraint, and list the versions that it allows."""

from typing import TYPE_CHECKING, Final

from pkgupdate.errors import PkgUpdateError
from pkgupdate.secrets.printable import printable
from pkgupdate.upstream.chart_tags import precedes
from pkgupdate.upstream.refs import ResolvedRef, package_versions
from pkgupdate.upstream.versions import (
    LATEST,
    compare_versions,
    is_constraint,
    parse_constraint,
    parse_version,
)
from pkgupdate.util.listing import abbreviate_names
from pkgupdate.verdict.notes import NamedNote, Note
from pkgupdate.verdict.versions import VersionStep

if TYPE_CHECKING:
    from pkgupdate.kptfile.kptfile import LockSection
    from pkgupdate.upstream.repository import Upstream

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
        # `^0.0.3` would allow no other version, not even the patches that `patch` allows.
        is_caret = versions == "minor" and version.numbers[:2] != (0, 0)
        return f"^{number}" if is_caret else f"~{number}"
    return "||".join(f"{choice.strip()},>={number}" for choice in versions.split("||"))


def minor_version(ref: str) -> tuple[int, ...]:
    """Return the first two numbers; empty for a date or anything else that has no such steps."""
    version = parse_version(ref)
    return version.numbers[:2] if version and not version.is_date else ()


def skipped_minor_versions(upstream: Upstream, old: str, new: str) -> list[str]:
    """Return the last patch of each minor version between two releases, the oldest first."""
    first, last = minor_version(old), minor_version(new)
    # Most steps show by their numbers that nothing is between them, which spares a request.
    if len(first) < 2 or len(last) < 2 or last <= (first[0], first[1] + 1):
        return []
    try:
        versions = package_versions(upstream.refs(), "/", new)
    except PkgUpdateError:
        return []
    patches = {minor_version(v.tag): v.tag for v in versions if not v.is_prerelease}
    return [tag for minor, tag in patches.items() if first < minor < last]


def skipped_minor_notes(upstream: Upstream, step: VersionStep | None) -> list[NamedNote]:
    """Many projects support an upgrade only from the minor version before."""
    skipped = skipped_minor_versions(upstream, step.old, step.new) if step else []
    if not skipped:
        return []
    minors = [".".join(map(str, minor_version(tag))) for tag in skipped]
    text = (
        f"this update skips {abbreviate_names(minors, most=3)}; "
        f"if upstream supports only one minor version at a time, take {skipped[0]} first"
    )
    return [NamedNote(Note.SKIPS_MINOR_VERSIONS, printable(text))]


def versions_up_to(
    upstream: Upstream, lock: LockSection, highest: ResolvedRef, wanted: str, prereleases: bool
) -> list[ResolvedRef]:
    """Return `highest`, then the versions down to the lock that also match what was `wanted`."""
    first, last = parse_version(lock.ref), parse_version(highest.ref)
    is_range = is_constraint(wanted) and wanted != highest.ref
    if not (is_range and first and last and highest.kind == "tag"):
        return [highest]
    allowed = parse_constraint(wanted, prereleases=prereleases, locked=first)
    refs = upstream.refs()
    versions = [highest]
    for version in reversed(package_versions(refs, "/", highest.ref)):
        is_after_lock = compare_versions(version, first) > 0
        if is_after_lock and compare_versions(version, last) < 0 and allowed.allows(version):
            commit = refs.tags[version.tag]
            # The numbers of a different family do not show which tags came after the lock.
            if first.family != last.family and not precedes(upstream, lock.commit, commit):
                break
            versions.append(ResolvedRef(commit, version.tag, "tag"))
    return versions


def newest_outside(upstream: Upstream, lock: LockSection, highest: ResolvedRef, wanted: str) -> str:
    """Return the newest release, if what was `wanted` excludes it. This fetches nothing."""
    last = parse_version(highest.ref)
    if wanted == LATEST or last is None or not upstream.is_pinned_ref(highest.ref, lock.directory):
        return ""
    versions = package_versions(upstream.refs(), "/", highest.ref)
    newer = [v.tag for v in versions if not v.is_prerelease and compare_versions(v, last) > 0]
    return newer[-1] if newer and newer[-1] not in (lock.ref, highest.passed_over) else ""
