"""Present the history of the leaders' locks to a follower, as its list of releases.

A version is on that list if every leader has had it, and none has gone back below it since.
"""

from __future__ import annotations

import math
import time
from collections.abc import Iterator, Sequence
from functools import cached_property
from typing import TYPE_CHECKING

from pkgupdate.planning.versions.answers import Promotion, VersionChoice
from pkgupdate.planning.versions.locks import is_downgrade
from pkgupdate.planning.versions.release_age import ReleaseDates, format_time
from pkgupdate.planning.versions.steps import minor_steps
from pkgupdate.planning.versions.version_range import minor_version
from pkgupdate.secrets.printable import printable
from pkgupdate.sources.versions import VersionList
from pkgupdate.upstream.refs import ResolvedRef, is_object_id, version_order
from pkgupdate.util.listing import abbreviate_names
from pkgupdate.verdict.notes import NamedNote, Note

if TYPE_CHECKING:
    from pkgupdate.kptfile.kptfile import LockSection
    from pkgupdate.planning.versions.leaders import Leader, Leaders
    from pkgupdate.planning.versions.lock_history import Period
    from pkgupdate.upstream.repository import Upstream


class LeaderReleases(ReleaseDates):
    """The versions after a follower's `lock` that its leaders have had, with their dates."""

    def __init__(self, upstream: Upstream, leaders: Leaders, lock: LockSection) -> None:
        super().__init__(upstream)
        self._leaders, self._places, self._lock = leaders.packages, leaders.places, lock
        self._indirect = leaders.indirect
        self._stages = abbreviate_names(list(dict.fromkeys(p.stage for p in self._leaders)), most=3)
        self._step_targets: dict[ResolvedRef, ResolvedRef] = {}

    def listing_upstream(self) -> Upstream:
        """Return the upstream, or a substitute if it cannot list its versions."""
        upstream = self._upstream
        if not isinstance(upstream, VersionList) or upstream.refs().tags or not self._leaders:
            return upstream
        names = [period.lock.ref for period in self._kept[self._leaders[0]]]
        return VersionList(upstream.repo, lambda: [*names, self._lock.ref])

    def select(self, allowed: Sequence[ResolvedRef], *, is_moving_ref: bool) -> list[ResolvedRef]:
        """Keep the versions that are on the list. allowed: the highest first."""
        if is_moving_ref:
            periods = self._kept[self._leaders[0]]
            commits = (
                self._version(p.lock).commit for p in periods if p.lock.ref == allowed[0].ref
            )
            allowed = [allowed[0]._replace(commit=commit) for commit in commits]
        return [version for version in allowed if self._periods(version)]

    def with_steps(
        self, listed: Sequence[ResolvedRef], allowed: Sequence[ResolvedRef], present: str
    ) -> list[ResolvedRef]:
        """Add a step for each minor version that the leaders skipped. It waits for its target."""
        lines = {minor_version(version.ref) for version in listed}
        below = allowed[allowed.index(listed[0]) :]
        skipped = [v for v in below if minor_version(v.ref) not in {*lines, minor_version(present)}]
        for step in minor_steps([v for v in skipped if not self._is_reverted(v)], present):
            self._step_targets[step] = [v for v in listed if version_order(v, step) > 0][-1]
        return [version for version in below if version in listed or version in self._step_targets]

    def has_date(self, version: ResolvedRef) -> bool:
        """An unknown date must not lift the wait, so it counts as one that is never reached."""
        return True

    def time_of(self, version: ResolvedRef) -> float:
        """Return when the last leader took a version."""
        return max(map(_start_time, self._periods(self._step_targets.get(version, version))))

    def describe_wait(self, version: ResolvedRef, ready: float) -> str:
        """Say for whom a version waits, and until when."""
        if math.isinf(ready):
            return f"this shallow clone does not show when {self._stages} took {version.ref}"
        return f"{version.ref} follows {self._stages} on {format_time(ready)}"

    def explain(self, choice: VersionChoice, highest: ResolvedRef, age: int) -> VersionChoice:
        """Add what the leaders did with the chosen versions, and with upstream's `highest`."""
        chosen = filter(None, (choice.target, choice.patch))
        updates = [version for version in chosen if not self._is_same(version, self._lock)]
        promotions = tuple(self._promotion(version, age) for version in updates)
        choice = choice._replace(promotions=promotions)
        if choice.is_named and updates:
            return choice
        why, remedy = self._why_ahead() or self._why_waiting(highest)
        if choice.waiting:
            remedy = ""  # time brings an update
        waiting = printable("; ".join(filter(None, (choice.waiting, why))))
        return choice._replace(waiting=waiting, remedy=printable(remedy))

    def _promotion(self, version: ResolvedRef, age: int) -> Promotion:
        def promotion(name: Note, text: str, digest: str = "") -> Promotion:
            return Promotion(version.ref, NamedNote(name, printable(text)), digest)

        if not self._leaders:
            return promotion(
                Note.NO_LEADER,
                f"{abbreviate_names(self._places)} has no package of this upstream, so it has not "
                f"run {version.ref}; to accept that, set `follows: []` for this package",
            )
        # A downgrade is not on the list, which starts at the follower's lock.
        periods = self._periods(version) or self._present_periods(version)
        if not periods:
            did = "reverted" if self._is_reverted(version) else "has not run"
            target = self._step_targets.get(version)
            purpose = f", which is a step on the way to {target.ref}" if target else ""
            return promotion(Note.NOT_IN_LEADER, f"{self._stages} {did} {version.ref}{purpose}")
        last = max(periods, key=_start_time)
        since = "an unknown date"
        if arrival := last.arrival:  # hosts turn a commit's id into a link
            since = f"{format_time(arrival.time).split()[0]} ({arrival.commit[:12]})"
        text = f"in {self._stages} since {since}"
        if age and _start_time(last) + age > time.time():
            text = f"{version.ref} is {text}, which is less than the minimum release age"
            return promotion(Note.NOT_IN_LEADER, text, last.locked.digest)
        if doubt := self._doubt(version, periods):
            text = f"{version.ref} is {text}, but {doubt}"
            return promotion(Note.NOT_IN_LEADER, text, last.locked.digest)
        return promotion(Note.IN_LEADER, text, last.locked.digest)

    def _doubt(self, version: ResolvedRef, periods: Sequence[Period]) -> str:
        """Name a sign that a version failed, although the leaders' locks have kept it."""
        for period in periods:
            if period.rollback:
                return f"{period.locked.site.address} has {period.rollback}"
        for leader in self._indirect:
            if self._has_reverted(leader, version):
                return f"{leader.address} has reverted it"
        return ""

    def _why_ahead(self) -> tuple[str, str] | None:
        """Name a leader that has gone back below the follower, and the remedy."""
        own = self._version(self._lock)
        for leader in self._leaders:
            if leader.present and self._is_below(leader.present.lock, self._lock):
                locks = (period.lock for period in leader.present.and_earlier())
                if not all(self._is_below(lock, self._lock) for lock in locks):
                    return (
                        f"{leader.address} went back to {leader.present.lock.ref}, below {own.ref}",
                        f"revert this package too, or update {leader.address} again",
                    )
        return None

    def _why_waiting(self, version: ResolvedRef) -> tuple[str, str]:
        """Say why a version is not on the list, with a remedy if waiting will not change that."""
        if not self._leaders or self._is_same(version, self._lock) or self._periods(version):
            return "", ""
        lacking = [leader for leader in self._leaders if not self._period(leader, version)]
        for leader in lacking or self._leaders:
            if leader.present is None:
                continue
            lock, name = leader.present.lock, leader.address
            if is_object_id(lock.ref):
                if version.kind == "tag":
                    why = f"{name} is at a commit, and has not run {version.ref}"
                    return why, f"update {name} to a release"
                continue
            order = version_order(version, lock)
            if order < 0:
                remedy = f"allow {lock.ref} here too, or run `pkgupdate update PKG@{version.ref}`"
                return f"{name} is at {lock.ref}, and has not run {version.ref}", remedy
            if order == 0 and lock.ref != version.ref:
                return f"{name} follows {lock.ref}, not {version.ref}", "give both the same ref"
            if order == 0 and version.kind == "tag":
                why = f"{version.ref} has changed upstream since {name} took it"
                return why, f"update {name} to it again"
            # An urgent patch may overtake a leader; a minor version suggests that it is abandoned.
            is_same_minor = minor_version(lock.ref) == minor_version(self._lock.ref)
            if not is_same_minor and self._is_below(lock, self._lock):
                why = f"{version.ref} waits for {name}, which is still at {lock.ref}"
                return why, f"update {name}, or remove it from `follows` if it is no longer in use"
        names = abbreviate_names([leader.address for leader in lacking])
        return f"{version.ref} waits for {names}", ""

    @cached_property
    def _kept(self) -> dict[Leader, list[Period]]:
        return {leader: list(self._kept_periods(leader)) for leader in self._leaders}

    def _kept_periods(self, leader: Leader) -> Iterator[Period]:
        """Yield the periods after the follower's version, except reverted ones, newest first."""
        lowest: LockSection | None = None
        for period in leader.present.and_earlier() if leader.present else ():
            lock = period.lock
            # Any higher version from before this one was reverted.
            if self._is_same(self._version(lock), self._lock) or self._is_below(lock, self._lock):
                return
            if lowest is None or not self._is_below(lowest, lock):
                lowest = lock
                yield period

    def _period(self, leader: Leader, version: ResolvedRef) -> Period | None:
        return next((p for p in self._kept[leader] if self._is_same(version, p.lock)), None)

    def _periods(self, version: ResolvedRef) -> list[Period]:
        """Return the latest period of a version in each leader; none unless all have one."""
        periods = [p for leader in self._leaders if (p := self._period(leader, version))]
        has_one_digest = len({period.locked.digest for period in periods}) == 1
        return periods if len(periods) == len(self._leaders) and has_one_digest else []

    def _present_periods(self, version: ResolvedRef) -> list[Period]:
        present = filter(None, (leader.present for leader in self._leaders))
        periods = [period for period in present if self._is_same(version, period.lock)]
        return periods if len(periods) == len(self._leaders) else []

    def _is_reverted(self, version: ResolvedRef) -> bool:
        return any(self._has_reverted(leader, version) for leader in self._leaders)

    def _has_reverted(self, leader: Leader, version: ResolvedRef) -> bool:
        """Return whether a leader has gone back since it last had a version."""
        later: list[LockSection] = []
        for period in leader.present.and_earlier() if leader.present else ():
            if self._is_same(version, period.lock):
                return any(self._is_below(lock, period.lock) for lock in later)
            later.append(period.lock)
        return False

    def _version(self, lock: LockSection) -> ResolvedRef:
        return ResolvedRef(self._upstream.locked_commit(lock.commit), lock.ref, "tag")

    def _is_same(self, version: ResolvedRef, lock: LockSection) -> bool:
        if isinstance(self._upstream, VersionList):  # the digest is compared after the download
            return version.ref == lock.ref
        if version_order(version, lock):
            return False
        return version.commit == lock.commit or version.commit.startswith(
            self._version(lock).commit
        )

    def _is_below(self, lock: LockSection, other: LockSection) -> bool:
        if order := version_order(ResolvedRef(lock.commit, lock.ref, "tag"), other):
            return order < 0
        if lock.commit == other.commit:
            return False
        return is_downgrade(self._upstream, self._version(lock), other)


def _start_time(period: Period) -> float:
    return period.arrival.time if period.arrival else math.inf
