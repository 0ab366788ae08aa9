"""Relate a commit without a tag to upstream's releases.

v1.9.0 ── c ── v1.10.0 ── v2.0.0
     └── v1.9.1

update          compared with    because
c → v1.10.0     v1.9.0           c descends from it, and v1.10.0 contains c
c → v2.0.0      v1.9.0           the same; this step is a major one
c → v1.9.1      nothing          v1.9.1 lacks c, so the update takes something away
"""

from collections.abc import Sequence

from pkgupdate.errors import UpstreamError
from pkgupdate.kptfile.kptfile import LockSection
from pkgupdate.planning.record import PackageRecord
from pkgupdate.planning.versions.locks import version_of_locked_commit, version_of_target_commit
from pkgupdate.upstream.refs import ResolvedRef, package_versions
from pkgupdate.upstream.remote import same_repo
from pkgupdate.upstream.repository import Upstream
from pkgupdate.upstream.versions import Version
from pkgupdate.verdict.versions import version_of


def with_releases(
    record: PackageRecord,
    upstream: Upstream,
    lock: LockSection,
    target: ResolvedRef,
    walk_start: str = "",
) -> PackageRecord:
    """Add the releases that the refs of an update do not name. walk_start: see `UpdateRequest`."""
    record = record._replace(
        from_version=version_of_locked_commit(upstream, lock, target),
        to_version=version_of_target_commit(upstream, lock, target),
    )
    # A walk may have passed a major release without a step at its tag, so it counts from its
    # start. Where a subpackage started is unknown.
    if walk_start and record.directory:
        return record
    if not walk_start and version_of(record.from_version or lock.ref):
        return record
    start = lock._replace(commit=walk_start or lock.commit)
    return record._replace(earlier_release=_earlier_release(upstream, start, target))


def _earlier_release(upstream: Upstream, lock: LockSection, target: ResolvedRef) -> str:
    """Return the release that a step from the locked commit is compared with; empty if none."""
    new = version_of(target.ref)
    if new is None or not same_repo(lock.repo, upstream.repo):
        return ""
    try:
        commit = upstream.locked_commit(lock.commit)
        releases = package_versions(upstream.refs(), lock.directory, new.tag)
        if not upstream.descends_from(target.commit, commit):
            return ""
        return highest_release_in(upstream, commit, releases)
    except UpstreamError:  # offline, the history may be unknown
        return ""


def highest_release_in(upstream: Upstream, commit: str, releases: Sequence[Version]) -> str:
    """Return the highest release at or before a commit; empty if there is none.

    releases: the lowest first. Raises UpstreamError if the history cannot be fetched.
    """
    tags = upstream.refs().tags
    if tagged := [release.tag for release in releases if tags[release.tag] == commit]:
        return tagged[-1]
    upstream.cache_history([commit])
    ancestors = set(upstream.run_query("rev-list", commit).split())
    return next((r.tag for r in reversed(releases) if tags[r.tag] in ancestors), "")
