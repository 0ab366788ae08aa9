"""Present the history of the leaders' locks to a follower, as its list of releases.

A version is on that list if every leader has had it, and none has gone back below it since. So is
the newest patch of a minor version that they have left. The locks only decide what is offered;
whether it is clean depends on what the leaders deployed.
"""

from __future__ import annotations

import math
import time
from collections.abc import Sequence
from typing import TYPE_CHECKING, NamedTuple

from pkgupdate.advice import PKG, command
from pkgupdate.planning.versions.answers import Arrival, Promotion, StageRun, VersionChoice
from pkgupdate.planning.versions.release_age import ReleaseDates, Restart, format_time
from pkgupdate.planning.versions.steps import minor_steps
from pkgupdate.planning.versions.version_range import minor_version
from pkgupdate.secrets.printable import printable
from pkgupdate.sources.versions import VersionList
from pkgupdate.upstream.refs import ResolvedRef, is_object_id, version_order
from pkgupdate.util.durations import format_duration
from pkgupdate.util.listing import abbreviate_names
from pkgupdate.verdict.notes import NamedNote, Note

if TYPE_CHECKING:
    from pkgupdate.kptfile.kptfile import LockSection
    from pkgupdate.planning.versions.lock_history import Period
    from pkgupdate.planning.versions.stage_versions import EarlierStages
    from pkgupdate.settings.config import StageBuilds
    from pkgupdate.upstream.repository import Upstream


class StageReleases(ReleaseDates):
    """The versions after a follower's `lock` that its leaders have had, with their dates."""

    def __init__(
        self,
        upstream: Upstream,
        leaders: EarlierStages,
        lock: LockSection,
        builds: StageBuilds,
        *,
        is_judged: bool,
    ) -> None:
        """is_judged: an update follows, whose verdict needs what the leaders deployed."""
        super().__init__(upstream)
        self._leaders, self._places, self._lock = leaders.packages, leaders.places, lock
        self._indirect, self._builds, self._is_judged = leaders.indirect, builds, is_judged
        self._had = leaders.versions_after(upstream, lock)
        self._stages = abbreviate_names(list(dict.fromkeys(p.stage for p in self._leaders)), most=3)
        self._step_targets: dict[ResolvedRef, ResolvedRef] = {}
        self._backport: ResolvedRef | None = None

    def listing_upstream(self) -> Upstream:
        """Return the upstream, or a substitute if it cannot list its versions."""
        upstream = self._upstream
        if not isinstance(upstream, VersionList) or upstream.refs().tags or not self._leaders:
            return upstream
        names = [period.lock.ref for period in self._had.kept[self._leaders[0]]]
        return VersionList(upstream.repo, lambda: [*names, self._lock.ref])

    def select(self, allowed: Sequence[ResolvedRef], *, is_moving_ref: bool) -> list[ResolvedRef]:
        """Keep the versions that are on the list. allowed: the highest first."""
        if is_moving_ref:
            periods = self._had.kept[self._leaders[0]]
            commits = (
                self._had.version(p.lock).commit for p in periods if p.lock.ref == allowed[0].ref
            )
            allowed = [allowed[0]._replace(commit=commit) for commit in commits]
        line = minor_version(self._lock.ref)
        patch = next((v for v in allowed if minor_version(v.ref) == line), None)
        self._backport = patch if patch and self._had.is_backport(patch) else None
        return [v for v in allowed if v == self._backport or self._had.periods(v)]

    def with_steps(
        self, listed: Sequence[ResolvedRef], allowed: Sequence[ResolvedRef], present: str
    ) -> list[ResolvedRef]:
        """Add a step for each minor version that the leaders skipped. It waits for its target."""
        lines = {minor_version(version.ref) for version in listed}
        below = allowed[allowed.index(listed[0]) :]
        skipped = [v for v in below if minor_version(v.ref) not in {*lines, minor_version(present)}]
        for step in minor_steps([v for v in skipped if not self._had.is_reverted(v)], present):
            self._step_targets[step] = [v for v in listed if version_order(v, step) > 0][-1]
        return [version for version in below if version in listed or version in self._step_targets]

    def has_date(self, version: ResolvedRef) -> bool:
        """An unknown date must not lift the wait, so it counts as one that is never reached."""
        return True

    def time_of(self, version: ResolvedRef) -> float:
        """Return when the last leader took a version, or when upstream released a backport."""
        if version == self._backport:
            return super().time_of(version)
        return max(map(_start_time, self._had.periods(self._step_targets.get(version, version))))

    def restart_of(self, version: ResolvedRef) -> Restart | None:
        """Waiting helps only while a leader has the version. Later, a short stay needs a review."""
        periods = self._had.periods(self._step_targets.get(version, version))
        restarts = (period.restart(self._builds) for period in periods if period.later is None)
        last = max(filter(None, restarts), key=lambda change: change.time, default=None)
        return last and Restart(last.time, f"{last.address} changed in {last.commit[:12]}")

    def describe_wait(self, version: ResolvedRef, ready: float) -> str:
        """Say for whom a version waits, and until when."""
        if version == self._backport:
            return super().describe_wait(version, ready)
        if math.isinf(ready):
            return f"this shallow clone does not show when {self._stages} took {version.ref}"
        return f"{version.ref} follows {self._stages} on {format_time(ready)}"

    def explain(self, choice: VersionChoice, highest: ResolvedRef, age: int) -> VersionChoice:
        """Add what the leaders did with the chosen versions, and with upstream's `highest`."""
        chosen = filter(None, (choice.target, choice.patch))
        updates = [version for version in chosen if not self._had.is_same(version, self._lock)]
        promotions = tuple(self._promotion(version, age) for version in updates)
        choice = choice._replace(promotions=promotions)
        if choice.is_named and updates:
            return choice
        why, remedy = self._why_ahead() or self._why_waiting(highest)
        if choice.waiting:
            remedy = ""  # time brings an update
        patch = ""
        if (backport := self._backport) and updates and backport not in updates:
            patch = f"the patch {backport.ref} is available too, but {self._stages} will not run it"
        waiting = printable("; ".join(filter(None, (choice.waiting, why, patch))))
        return choice._replace(waiting=waiting, remedy=printable(remedy))

    def _promotion(self, version: ResolvedRef, age: int) -> Promotion:
        def promotion(name: Note, text: str) -> Promotion:
            return Promotion(version.ref, NamedNote(name, printable(text)))

        if not self._leaders:
            return promotion(
                Note.NO_EARLIER_STAGE,
                f"{abbreviate_names(self._places)} has no package of this upstream, so it has not "
                f"run {version.ref}; to accept that, set `follows: []` for this package",
            )
        kept = self._had.periods(version)
        # A downgrade is not on the list, which starts at the follower's lock.
        periods = kept or self._had.present_periods(version)
        if not periods:
            return promotion(Note.NOT_IN_EARLIER_STAGE, self._why_not_run(version))
        digest, stages = periods[0].locked.digest, self._stages
        if not all(period.arrival for period in periods):
            text = f"this shallow clone does not show when {stages} took {version.ref}"
            return promotion(Note.NOT_IN_EARLIER_STAGE, text)._replace(digest=digest)
        if not self._is_judged:
            return promotion(Note.NOT_IN_EARLIER_STAGE, f"what {stages} deploys was not examined")
        runs = self._had.runs(version, self._builds) if kept else ()
        stays = [_Stay.of(period, self._builds) for period in periods]
        if unknown := next(filter(None, map(_why_unknown, runs)), ""):
            return promotion(Note.NOT_IN_EARLIER_STAGE, unknown)._replace(digest=digest)
        reverting = (p for p in self._indirect if self._had.has_reverted(p, version))
        shortest = min(stays, key=lambda stay: stay.seconds)
        name, text = Note.NOT_IN_EARLIER_STAGE, f"in {stages} {shortest.dates}"
        if age and shortest.seconds < age:
            stay = shortest.describe(stages)
            text = f"{version.ref} {stay}, which is less than the minimum release age"
        elif leader := next(reverting, None):
            text = f"{version.ref} is {text}, but {leader.address} has reverted it"
        else:
            name = Note.IN_EARLIER_STAGE
        return promotion(name, text)._replace(digest=digest, runs=runs, builds=self._builds)

    def _why_not_run(self, version: ResolvedRef) -> str:
        did = "reverted" if self._had.is_reverted(version) else "has not run"
        text = f"{self._stages} {did} {version.ref}"
        if target := self._step_targets.get(version):
            return f"{text}, which is a step on the way to {target.ref}"
        if self._had.is_backport(version):
            return f"{text}, because it is on a later minor version"
        return text

    def _why_ahead(self) -> tuple[str, str] | None:
        """Name a leader that has gone back below the follower, and the remedy."""
        own = self._had.version(self._lock)
        for leader in self._leaders:
            if leader.present and self._had.is_below(leader.present.lock, self._lock):
                locks = (period.lock for period in leader.periods())
                if not all(self._had.is_below(lock, self._lock) for lock in locks):
                    return (
                        f"{leader.address} went back to {leader.present.lock.ref}, below {own.ref}",
                        f"revert this package too, or update {leader.address} again",
                    )
        return None

    def _why_waiting(self, version: ResolvedRef) -> tuple[str, str]:
        """Say why a version is not on the list, with a remedy if waiting will not change that."""
        if not self._leaders or self._had.is_same(version, self._lock):
            return "", ""
        if version == self._backport or self._had.periods(version):
            return "", ""
        lacking = self._had.lacking(version)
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
                update = command("update", PKG, ref=version.ref)
                remedy = f"allow {lock.ref} here too, or run `{update}`"
                return f"{name} is at {lock.ref}, and has not run {version.ref}", remedy
            if order == 0 and lock.ref != version.ref:
                return f"{name} follows {lock.ref}, not {version.ref}", "give both the same ref"
            if order == 0 and version.kind == "tag":
                why = f"{version.ref} has changed upstream since {name} took it"
                return why, f"update {name} to it again"
            # An urgent patch may overtake a leader; a minor version suggests that it is abandoned.
            is_same_minor = minor_version(lock.ref) == minor_version(self._lock.ref)
            if not is_same_minor and self._had.is_below(lock, self._lock):
                why = f"{version.ref} waits for {name}, which is still at {lock.ref}"
                return why, f"update {name}, or remove it from `follows` if it is no longer in use"
        names = abbreviate_names([leader.address for leader in lacking])
        return f"{version.ref} waits for {names}", ""


class _Stay(NamedTuple):
    """The unbroken time at the end of a period, in which what a leader deployed did not change.

    end: the arrival of its next version. is_restarted: a change followed the update.
    """

    start: Arrival
    end: Arrival | None
    is_restarted: bool

    @classmethod
    def of(cls, period: Period, builds: StageBuilds) -> _Stay:
        states, end = period.states(builds), period.later.arrival if period.later else None
        return cls(states[-1].since, end, len(states) > 1)

    @property
    def seconds(self) -> float:
        return (self.end.time if self.end else time.time()) - self.start.time

    @property
    def dates(self) -> str:
        start = f"{_date(self.start)} ({self.start.commit[:12]})"  # hosts turn it into a link
        return f"from {start} to {_date(self.end)}" if self.end else f"since {start}"

    def describe(self, stages: str) -> str:
        unchanged = " unchanged" * self.is_restarted
        if self.end is None:
            return f"is{unchanged} in {stages} {self.dates}"
        unit = 3600 if self.seconds >= 3600 else 60
        duration = format_duration(max(int(self.seconds) // unit, 1) * unit)
        return f"ran{unchanged} in {self.start.address} for only {duration} before {self.end.ref}"


def _date(arrival: Arrival) -> str:
    return format_time(arrival.time).split()[0]


def _why_unknown(run: StageRun) -> str:
    """A build that was broken only in between has ended the unbroken time, and is not needed."""
    compared = (side for change in run.changes for side in (change.after, change.before))
    problem = next(filter(None, (d.problem for d in (*run.later[-1:], *compared))), "")
    problem = problem or (run.deployed.pause if run.deployed else "")
    return problem and f"cannot determine what {run.address} deployed: {problem}"


def _start_time(period: Period) -> float:
    return period.arrival.time if period.arrival else math.inf
