"""Find the versions after a package's lock that earlier stages have had, and what they deployed.

A copy has *kept* a version if its lock has not gone below it since. Production is at v1:

    staging's locks, the oldest first    kept
    v1  v2  v3                           v2, v3
    v1  v2  v3  v2                       v2; v3 is reverted
    v1  v2  v1                           none; v2 is reverted
    v1  v3  v2  v3                       v2, and v3 from its second arrival

If there are several copies, each must have kept a version, with the same download.
"""

from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass
from functools import cache, cached_property, partial
from typing import TYPE_CHECKING, NamedTuple

from pkgupdate.errors import UpstreamError
from pkgupdate.planning.upstream_directory import whole_directory
from pkgupdate.planning.versions.answers import StageChange, StageRun
from pkgupdate.planning.versions.copy_state import is_chart
from pkgupdate.planning.versions.locks import is_downgrade
from pkgupdate.planning.versions.version_range import minor_version
from pkgupdate.sources.versions import VersionList
from pkgupdate.upstream.refs import ResolvedRef, version_order

if TYPE_CHECKING:
    from pkgupdate.kptfile.kptfile import LockSection
    from pkgupdate.planning.versions.lock_history import Period
    from pkgupdate.settings.config import StageBuilds
    from pkgupdate.upstream.repository import Upstream


class EarlierCopy(NamedTuple):
    """A package in an earlier stage. stage: its name. present: None without a committed lock."""

    address: str
    stage: str
    present: Period | None

    def periods(self) -> Iterator[Period]:
        """Yield the present period, and then those before it."""
        return self.present.and_earlier() if self.present else iter(())


@dataclass(eq=False)
class EarlierStages:
    """What some packages follow.

    packages: the copies of their upstream in those stages.
    places: the paths of `follows`, from the top of the repository.
    stage: the name of the later stage itself. depth: the number of stages before it.
    indirect: the copies in the stages before those, such as `dev` for production.
    """

    packages: Sequence[EarlierCopy]
    places: Sequence[str]
    stage: str
    depth: int
    indirect: Sequence[EarlierCopy]

    def __post_init__(self) -> None:
        self.versions_after = cache(partial(StageVersions, self))


class StageVersions:
    """The history of the earlier `copies`, shared by all later packages with the same `lock`."""

    def __init__(self, earlier: EarlierStages, upstream: Upstream, lock: LockSection) -> None:
        self.copies, self._indirect = earlier.packages, earlier.indirect
        self._upstream, self.lock = upstream, lock
        self.periods, self.runs = cache(self._find_periods), cache(self._find_runs)
        self.lacking, self.is_below = cache(self._find_lacking), cache(self._is_below)

    @cached_property
    def kept(self) -> dict[EarlierCopy, list[Period]]:
        """Each copy's periods after the later stage's version, the newest first."""
        return {copy: list(self._kept_periods(copy)) for copy in self.copies}

    def _kept_periods(self, copy: EarlierCopy) -> Iterator[Period]:
        lowest: LockSection | None = None
        for period in copy.periods():
            lock = period.lock
            # Any higher version from before this one was reverted, so the search ends here.
            if self.is_same(self.version(lock), self.lock) or self.is_below(lock, self.lock):
                return
            is_reverted = lowest is not None and self.is_below(lowest, lock)
            if not is_reverted:
                lowest = lock
                yield period

    def _period(self, copy: EarlierCopy, version: ResolvedRef) -> Period | None:
        return next((p for p in self.kept[copy] if self.is_same(version, p.lock)), None)

    def _find_periods(self, version: ResolvedRef) -> list[Period]:
        """Return the latest period of a version in each copy; none unless all have one."""
        periods = list(filter(None, (self._period(copy, version) for copy in self.kept)))
        has_one_digest = len({period.locked.digest for period in periods}) == 1
        return periods if len(periods) == len(self.kept) and has_one_digest else []

    def _find_lacking(self, version: ResolvedRef) -> list[EarlierCopy]:
        return [copy for copy in self.kept if not self._period(copy, version)]

    def present_periods(self, version: ResolvedRef) -> list[Period]:
        """Return the copies' present periods, if all of them are of this version."""
        present = filter(None, (copy.present for copy in self.kept))
        periods = [period for period in present if self.is_same(version, period.lock)]
        return periods if len(periods) == len(self.kept) else []

    def is_backport(self, version: ResolvedRef) -> bool:
        """Return whether it patches the package's minor version, which the copies have left."""
        minor, lacking = minor_version(self.lock.ref), self.lacking(version)
        is_patch = minor == minor_version(version.ref) and version_order(version, self.lock) > 0
        if not (minor and is_patch and lacking):
            return False
        have_left = all(c.present and minor_version(c.present.lock.ref) > minor for c in lacking)
        return have_left and not self.is_reverted(version)

    def is_reverted(self, version: ResolvedRef) -> bool:
        """Return whether any of the copies has reverted a version."""
        return any(self.has_reverted(copy, version) for copy in self.kept)

    def has_reverted(self, copy: EarlierCopy, version: ResolvedRef) -> bool:
        """Return whether a copy has gone back since it last had a version."""
        later: list[LockSection] = []
        for period in copy.periods():
            if self.is_same(version, period.lock):
                return any(self.is_below(lock, period.lock) for lock in later)
            later.append(period.lock)
        return False

    def _find_runs(self, version: ResolvedRef, builds: StageBuilds) -> tuple[StageRun, ...]:
        """Build the copies. The arrivals of the version must be known."""
        pairs = zip(self.kept, self.periods(version), strict=True)
        runs = [self._run(copy, period, builds) for copy, period in pairs]
        # Of a stage before those, only its present state is needed: it may show a rollback.
        for copy in self._indirect:
            if copy.present and version_order(version, copy.present.lock) <= 0:
                runs.append(StageRun(copy.address, None, (), (copy.present.last(builds),)))
        return tuple(runs)

    def _run(self, copy: EarlierCopy, period: Period, builds: StageBuilds) -> StageRun:
        kept = self.kept[copy]
        # A fix for a version that the later stage skips is still needed with this one.
        this_and_skipped = kept[kept.index(period) :]
        changes = (change for own in this_and_skipped for change in _changes(own, builds))
        later = (state for own in period.later_ones() for state in own.states(builds))
        is_same_path = False
        with suppress(UpstreamError):  # the earlier stage reports its own lock
            is_same_path = whole_directory(self._upstream, period.lock) == self.lock.directory
        return StageRun(
            copy.address,
            period.states(builds)[-1].deployed,
            tuple(changes),
            tuple(state.deployed for state in later),
            has_same_files=is_same_path and not is_chart(self.lock),
        )

    def version(self, lock: LockSection) -> ResolvedRef:
        """Return the version that a lock means."""
        return ResolvedRef(self._upstream.locked_commit(lock.commit), lock.ref, "tag")

    def is_same(self, version: ResolvedRef, lock: LockSection) -> bool:
        """Return whether a lock is at a version."""
        if isinstance(self._upstream, VersionList):  # the digest is compared after the download
            return version.ref == lock.ref
        if version_order(version, lock):  # two releases may be tags of one commit
            return False
        # A lock may have an abbreviated commit.
        return version.commit == lock.commit or version.commit.startswith(self.version(lock).commit)

    def _is_below(self, lock: LockSection, other: LockSection) -> bool:
        if order := version_order(ResolvedRef(lock.commit, lock.ref, "tag"), other):
            return order < 0
        # The refs have no order, so only upstream's history can show it.
        if lock.commit == other.commit:
            return False
        return is_downgrade(self._upstream, self.version(lock), other)


def _changes(period: Period, builds: StageBuilds) -> Iterator[StageChange]:
    """Yield the update that began a period, and the team's changes after it."""
    if period.arrival is None:
        from pkgupdate.builds.deployed import Deployed

        unknown = Deployed(problem="this shallow clone lacks a part of its history")
        yield StageChange(unknown, unknown, "", is_update=False)
        return
    states = period.states(builds)
    first, last = states[0], states[-1]
    if period.earlier:
        before = period.earlier.last(builds)
        yield StageChange(before, first.deployed, first.since.commit, is_update=True)
    # Only the net change counts, so a rollback and its retry leave nothing to copy.
    yield StageChange(first.deployed, last.deployed, last.since.commit, is_update=False)
