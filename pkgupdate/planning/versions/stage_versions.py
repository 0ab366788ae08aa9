"""Find the versions after a follower's lock that its leaders have had, and what they deployed.

A leader has kept a version if its lock has not gone back below it since.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from functools import cache, cached_property, partial
from typing import TYPE_CHECKING, NamedTuple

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
    """stage: its stage's name. present: None if it has no committed lock."""

    address: str
    stage: str
    present: Period | None

    def periods(self) -> Iterator[Period]:
        """Yield the present period, and then those before it."""
        return self.present.and_earlier() if self.present else iter(())


@dataclass(eq=False)
class EarlierStages:
    """What some packages follow.

    places: the paths of `follows`, from the top of the repository.
    stage: the name of the followers' own stage. depth: the number of stages before it.
    indirect: the leaders of their leaders, and so on.
    """

    packages: Sequence[EarlierCopy]
    places: Sequence[str]
    stage: str
    depth: int
    indirect: Sequence[EarlierCopy]

    def __post_init__(self) -> None:
        self.versions_after = cache(partial(StageVersions, self))


class StageVersions:
    """The followers that have the same leaders and the same lock share one of these."""

    def __init__(self, leaders: EarlierStages, upstream: Upstream, lock: LockSection) -> None:
        self._leaders, self._upstream, self._lock = leaders, upstream, lock
        self.periods, self.runs = cache(self._find_periods), cache(self._find_runs)
        self.lacking, self.is_below = cache(self._find_lacking), cache(self._is_below)

    @cached_property
    def kept(self) -> dict[EarlierCopy, list[Period]]:
        """Each leader's periods after the follower's version, the newest first."""
        return {leader: list(self._kept_periods(leader)) for leader in self._leaders.packages}

    def _kept_periods(self, leader: EarlierCopy) -> Iterator[Period]:
        lowest: LockSection | None = None
        for period in leader.periods():
            lock = period.lock
            # Any higher version from before this one was reverted.
            if self.is_same(self.version(lock), self._lock) or self.is_below(lock, self._lock):
                return
            if lowest is None or not self.is_below(lowest, lock):
                lowest = lock
                yield period

    def _period(self, leader: EarlierCopy, version: ResolvedRef) -> Period | None:
        return next((p for p in self.kept[leader] if self.is_same(version, p.lock)), None)

    def _find_periods(self, version: ResolvedRef) -> list[Period]:
        """Return the latest period of a version in each leader; none unless all have one."""
        periods = [p for leader in self.kept if (p := self._period(leader, version))]
        has_one_digest = len({period.locked.digest for period in periods}) == 1
        return periods if len(periods) == len(self.kept) and has_one_digest else []

    def _find_lacking(self, version: ResolvedRef) -> list[EarlierCopy]:
        return [leader for leader in self.kept if not self._period(leader, version)]

    def present_periods(self, version: ResolvedRef) -> list[Period]:
        """Return the leaders' present periods, if all of them are of this version."""
        present = filter(None, (leader.present for leader in self.kept))
        periods = [period for period in present if self.is_same(version, period.lock)]
        return periods if len(periods) == len(self.kept) else []

    def is_backport(self, version: ResolvedRef) -> bool:
        """Return whether it patches the follower's minor version, which the leaders have left."""
        line, lacking = minor_version(self._lock.ref), self.lacking(version)
        is_patch = line == minor_version(version.ref) and version_order(version, self._lock) > 0
        if not (line and is_patch and lacking):
            return False
        have_left = all(p.present and minor_version(p.present.lock.ref) > line for p in lacking)
        return have_left and not self.is_reverted(version)

    def is_reverted(self, version: ResolvedRef) -> bool:
        """Return whether any of the leaders has reverted a version."""
        return any(self.has_reverted(leader, version) for leader in self.kept)

    def has_reverted(self, leader: EarlierCopy, version: ResolvedRef) -> bool:
        """Return whether a leader has gone back since it last had a version."""
        later: list[LockSection] = []
        for period in leader.periods():
            if self.is_same(version, period.lock):
                return any(self.is_below(lock, period.lock) for lock in later)
            later.append(period.lock)
        return False

    def _find_runs(self, version: ResolvedRef, builds: StageBuilds) -> tuple[StageRun, ...]:
        """Build the leaders. The arrivals of the version must be known."""
        pairs = zip(self.kept, self.periods(version), strict=True)
        runs = [self._run(leader, period, builds) for leader, period in pairs]
        for leader in self._leaders.indirect:
            if leader.present and version_order(version, leader.present.lock) <= 0:
                runs.append(StageRun(leader.address, None, (), (leader.present.last(builds),)))
        return tuple(runs)

    def _run(self, leader: EarlierCopy, period: Period, builds: StageBuilds) -> StageRun:
        kept = self.kept[leader]
        changes = (c for own in kept[kept.index(period) :] for c in _changes(own, builds))
        later = (state for own in period.later_ones() for state in own.states(builds))
        is_same_path = period.lock.directory == self._lock.directory
        return StageRun(
            leader.address,
            period.states(builds)[-1].deployed,
            tuple(changes),
            tuple(state.deployed for state in later),
            has_same_files=is_same_path and not is_chart(self._lock),
        )

    def version(self, lock: LockSection) -> ResolvedRef:
        """Return the version that a lock means."""
        return ResolvedRef(self._upstream.locked_commit(lock.commit), lock.ref, "tag")

    def is_same(self, version: ResolvedRef, lock: LockSection) -> bool:
        """Return whether a lock is at a version."""
        if isinstance(self._upstream, VersionList):  # the digest is compared after the download
            return version.ref == lock.ref
        if version_order(version, lock):
            return False
        return version.commit == lock.commit or version.commit.startswith(self.version(lock).commit)

    def _is_below(self, lock: LockSection, other: LockSection) -> bool:
        if order := version_order(ResolvedRef(lock.commit, lock.ref, "tag"), other):
            return order < 0
        if lock.commit == other.commit:
            return False
        return is_downgrade(self._upstream, self.version(lock), other)


def _changes(period: Period, builds: StageBuilds) -> Iterator[StageChange]:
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
