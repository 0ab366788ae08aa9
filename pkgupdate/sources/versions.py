"""Present the versions of a source as the tags of an upstream without history."""

import threading
from collections.abc import Callable
from contextlib import suppress
from functools import cache
from typing import Any, NoReturn

from pkgupdate.advice import PKG, REF, command
from pkgupdate.errors import UpstreamError
from pkgupdate.package.tree import blob_id
from pkgupdate.secrets.printable import printable
from pkgupdate.upstream.refs import Fetched, Refs, ResolvedRef, package_versions
from pkgupdate.upstream.repository import Upstream
from pkgupdate.upstream.versions import (
    LATEST,
    Version,
    compare_versions,
    is_constraint,
    parse_constraint,
    parse_version,
)


class VersionList(Upstream):
    """Answers questions about versions for `status`, constraints and fleets.

    A version's "commit" is the id of the base if it is the locked one, else a hash of its name.
    """

    def __init__(
        self,
        repo: str,
        versions: Callable[[], list[str]],
        date_of: Callable[[str], int] = lambda version: 0,
        program_of: Callable[[str], str] = lambda version: version,
    ) -> None:
        self._program_of = cache(program_of)
        self.repo, self._versions, self._date_of = repo, versions, cache(date_of)
        self.in_use = threading.RLock()

    def release_time(self, version: ResolvedRef) -> int:
        """Return the Unix time of a version; 0 if it is unknown."""
        self.refs()
        return self._date_of(version.ref)

    def program_number(self, release: Version) -> str:
        """Return a chart's `appVersion`, if that is a version."""
        return (parse_version(self._program_of(release.tag)) or release).number

    def close(self) -> None:
        """Do nothing: no process is running."""

    def locked_commit(self, locked: str) -> str:
        """Return the id of the base unchanged."""
        return locked

    def refs(self) -> Refs:
        """List the versions, once."""
        if self._refs is None:
            self._refs = Refs({}, {name: blob_id(name.encode()) for name in self._versions()}, {})
        return self._refs

    def resolve(
        self, ref: str, directory: str, *, fetched: Fetched | None = None, prereleases: bool = False
    ) -> ResolvedRef:
        """Resolve a constraint. Any other name is taken literally, without asking the source."""
        current = fetched.ref if fetched else ""
        if ref != current and is_constraint(ref):
            ref = self._highest_matching_version(ref, current, prereleases)
        return ResolvedRef(
            fetched.commit if fetched and ref == current else blob_id(ref.encode()), ref, "tag"
        )

    def _highest_matching_version(self, constraint: str, current: str, prereleases: bool) -> str:
        if not self.refs().tags:
            raise UpstreamError(
                "version-unknown",
                "this source does not list its versions",
                hint="name one with @VERSION",
            )
        now = parse_version(current)
        is_latest = constraint == LATEST
        allowed = parse_constraint(constraint, prereleases=prereleases, locked=now)
        found = list(
            filter(allowed.allows, package_versions(self.refs(), "/", current if now else ""))
        )
        if not found:
            raise UpstreamError(
                "version-unknown",
                f"no version matches '{printable(constraint)}'",
                hint=f"among the versions: {printable(', '.join(list(self.refs().tags)[:5]))}",
            )
        return (
            current
            if is_latest and now and compare_versions(found[-1], now) <= 0
            else found[-1].tag
        )

    def newest_ref(
        self, ref: str, directory: str, *, fetched: Fetched, prereleases: bool = False
    ) -> ResolvedRef:
        """Return the latest version, or the locked one if versions cannot be compared."""
        if parse_version(ref) and self.refs().tags:
            with suppress(UpstreamError):
                return self.resolve(LATEST, directory, fetched=fetched, prereleases=prereleases)
        return ResolvedRef(fetched.commit, fetched.ref, "tag")

    def versions_between(self, old: str, new: str) -> int | None:
        """Count the releases after `old` up to `new`; None if that is unknown."""
        first, last = parse_version(old), parse_version(new)
        if not (first and last and self.refs().tags):
            return None
        known = (
            v
            for v in package_versions(self.refs(), "/", old)
            if v.tag == new or not v.is_prerelease
        )
        return sum(
            compare_versions(first, version) < 0 <= compare_versions(last, version)
            for version in known
        )

    def is_pinned_ref(self, ref: str, directory: str) -> bool:
        """Return True: there are no branches."""
        return True

    def is_downgrade(self, commit: str, other: str, directory: str, *, is_next: bool) -> bool:
        """Return False: only version numbers have an order."""
        return False

    def require_history(self, *_: Any, **__: Any) -> NoReturn:
        """Refuse whatever needs commits."""
        raise UpstreamError(
            "no-history",
            "this needs upstream's commits, but the package does not follow a Git repository",
            hint="update in one step, or compare versions with: " + command("diff", PKG, ref=REF),
        )

    # Every other method of `Upstream` reaches Git through one of these.
    _full_id = _run_online = _run_with_recovery = require_history
    fetch_ref = tree_id = ensure_all = require_history
