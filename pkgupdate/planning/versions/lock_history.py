"""Read which versions a package has had on the current branch, and since when."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress
from difflib import SequenceMatcher
from functools import cached_property, lru_cache
from typing import NamedTuple

from pkgupdate.errors import PkgUpdateError
from pkgupdate.kptfile import KPTFILE
from pkgupdate.kptfile.kptfile import LockSection, read_kptfile
from pkgupdate.planning.tracking.team_repository import Revision, TeamRepository
from pkgupdate.planning.update_options import RunOptions
from pkgupdate.planning.versions.answers import Arrival
from pkgupdate.planning.versions.locks import fetched_lock
from pkgupdate.planning.versions.rollbacks import describe_rollback
from pkgupdate.upstream.remote import same_repo
from pkgupdate.util.package_site import PackageSite, site_of_kptfile

# Every follower reads all Kptfiles of the stage before it.
read_shared_kptfile = lru_cache(maxsize=1024)(read_kptfile)


class Locked(NamedTuple):
    """A package in a commit. digest: that of its download; empty for Git."""

    site: PackageSite
    revision: str
    lock: LockSection
    digest: str

    @property
    def release(self) -> tuple[str, str]:
        """Identifies what was fetched. A stored base also changes with a chart's values."""
        return self.lock.ref, self.digest or self.lock.commit


def read_locked(repository: TeamRepository, site: PackageSite, revision: str) -> Locked | None:
    """Return None if a commit has no readable lock there."""

    def read_file(name: str) -> bytes:
        return repository.read(site.path(name), revision) or b""

    content = read_file(KPTFILE) if revision else b""
    with suppress(PkgUpdateError):
        kptfile = read_shared_kptfile(content, site.path(KPTFILE))
        if lock := fetched_lock(kptfile, kptfile.lock, read_file):
            return Locked(site, revision, lock, kptfile.tracking.get("digest", ""))
    return None


class Period:
    """The time in which a package had one version. The history is read only on demand."""

    def __init__(self, repository: TeamRepository, locked: Locked, run: RunOptions) -> None:
        self._repository, self._run = repository, run
        self.locked, self.lock = locked, locked.lock

    def and_earlier(self) -> Iterator[Period]:
        """Yield this period, and then those before it."""
        period: Period | None = self
        while period:
            yield period
            _, period = period._start

    @cached_property
    def arrival(self) -> Arrival | None:
        """How the version reached the branch; None if a shallow clone does not show that."""
        arrival, _ = self._start
        if arrival and self._run.merge_time:
            return arrival._replace(time=max(arrival.time, self._run.merge_time(arrival)))
        return arrival

    @cached_property
    def rollback(self) -> str:
        """What of the update people had undone by the end of the period; empty if nothing."""
        arrival, earlier = self._start
        folder, end = self.locked.site.folder, self.locked.revision
        if not (arrival and earlier) or arrival.commit == end:
            return ""
        return describe_rollback(self._repository, folder, arrival.commit, end)

    @cached_property
    def _start(self) -> tuple[Arrival | None, Period | None]:
        repository, locked = self._repository, self.locked
        while True:
            change, time = repository.last_change(locked.site.path(KPTFILE), locked.revision)
            if repository.is_cut_off(change):
                if self._run.offline or not repository.fetch_ancestors(change.id):
                    return None, None
                continue
            before = self._before(change, locked) if change.parents else None
            if before is None or before.release != locked.release:
                arrival = Arrival(locked.site.address, locked.lock.ref, change.id, time)
                return arrival, before and Period(repository, before, self._run)
            locked = before

    def _before(self, change: Revision, after: Locked) -> Locked | None:
        """Find the package in a commit's parent, also if the commit moves it."""
        repository, parent = self._repository, change.parents[0]
        if before := read_locked(repository, after.site, parent):
            return before if same_repo(before.lock.repo, after.lock.repo) else None
        sites = filter(None, map(site_of_kptfile, repository.changed_paths(change)))
        removed = (s for s in sites if repository.read(s.path(KPTFILE), change.id) is None)
        packages = filter(None, (read_locked(repository, site, parent) for site in removed))
        sources = [p for p in packages if same_repo(p.lock.repo, after.lock.repo)]

        def similarity(source: Locked) -> float:
            folders = source.site.address.split("/"), after.site.address.split("/")
            return SequenceMatcher(None, *folders).ratio()

        # The Kptfiles of all stages may be equal, so Git would pair them arbitrarily. In doubt the
        # package counts as new, which only makes its followers wait longer.
        best = max(map(similarity, sources), default=0)
        closest = [source for source in sources if similarity(source) == best]
        return closest[0] if len(closest) == 1 else None
