"""Offer a later stage the versions that earlier stages have had, as its list of releases.

Production is at v1.0.0, and the minimum release age is three days:

    staging's lock                               production is offered
    v1.0.1 since yesterday                       v1.0.1, in two days
    v1.0.1 for a week, with an edit yesterday    v1.0.1, in two days: the edit restarts the wait
    v1.0.1 for a week                            v1.0.1 now
    v1.0.1 for a week, then v1.0.0 again         nothing
    v1.0.1 for a day, then v1.1.0 for a week     v1.1.0; if it allows only v1.0.1, that, for review
    v1.2.0 for a week                            v1.2.0; if it takes steps, v1.1.0 first, for review
    v1.1.0, and upstream releases v1.0.5         v1.1.0; if it allows only v1.0.5, that, for review

The last is a backport: the newest patch of a minor version that staging has left.
The locks decide only what is offered. `stage_comparison.py` then checks what staging deployed.
"""

import math
import time
from collections.abc import Sequence
from typing import TYPE_CHECKING, Final, NamedTuple

from pkgupdate.planning.versions.answers import Arrival, Promotion, StageRun, VersionChoice
from pkgupdate.planning.versions.release_age import ReleaseDates, Restart, format_time
from pkgupdate.planning.versions.stage_waits import Wait, stage_that_went_back, wait_for
from pkgupdate.planning.versions.steps import minor_steps
from pkgupdate.planning.versions.version_range import minor_version
from pkgupdate.secrets.printable import printable
from pkgupdate.sources.versions import VersionList
from pkgupdate.upstream.refs import ResolvedRef, version_order
from pkgupdate.util.durations import format_duration
from pkgupdate.util.listing import abbreviate_names
from pkgupdate.verdict.notes import NamedNote, Note

if TYPE_CHECKING:
    from pkgupdate.kptfile.kptfile import LockSection
    from pkgupdate.planning.versions.lock_history import Period
    from pkgupdate.planning.versions.stage_versions import EarlierStages
    from pkgupdate.settings.config import StageBuilds
    from pkgupdate.upstream.repository import Upstream

_MINUTE: Final = 60
_HOUR: Final = 3600


class StageReleases(ReleaseDates):
    """The versions after a package's `lock` that its earlier stages have had, with their dates."""

    def __init__(
        self,
        upstream: Upstream,
        earlier: EarlierStages,
        lock: LockSection,
        builds: StageBuilds,
        *,
        is_judged: bool,
    ) -> None:
        """is_judged: an update follows, whose verdict needs what the earlier stages deployed."""
        super().__init__(upstream)
        self._earlier, self._copies, self._lock = earlier, earlier.packages, lock
        self._builds, self._is_judged = builds, is_judged
        self._history = earlier.versions_after(upstream, lock)
        self._stages = abbreviate_names(list(dict.fromkeys(c.stage for c in self._copies)), most=3)
        self._step_targets: dict[ResolvedRef, ResolvedRef] = {}
        self._backport: ResolvedRef | None = None

    def listing_upstream(self) -> Upstream:
        """Return the upstream, or a substitute if it cannot list its versions, like a plain URL."""
        upstream = self._upstream
        lists_nothing = isinstance(upstream, VersionList) and not upstream.refs().tags
        if not (lists_nothing and self._copies):
            return upstream
        names = [lock.ref for lock in self._kept_locks()]
        return VersionList(upstream.repo, lambda: [*names, self._lock.ref])

    def select(self, allowed: Sequence[ResolvedRef], *, is_moving_ref: bool) -> list[ResolvedRef]:
        """Keep the versions that are on the list. allowed: the highest first."""
        if is_moving_ref:  # the versions of a branch are the commits that staging has had of it
            branch = allowed[0]
            locks = (lock for lock in self._kept_locks() if lock.ref == branch.ref)
            allowed = [branch._replace(commit=self._history.version(lock).commit) for lock in locks]
        own_minor = minor_version(self._lock.ref)
        patch = next((v for v in allowed if minor_version(v.ref) == own_minor), None)
        self._backport = patch if patch and self._history.is_backport(patch) else None
        return list(filter(self._is_listed, allowed))

    def _kept_locks(self) -> list[LockSection]:
        """Every copy must have had a listed version, so the first copy's locks are enough."""
        return [period.lock for period in self._history.kept[self._copies[0]]]

    def _is_listed(self, version: ResolvedRef) -> bool:
        return version == self._backport or bool(self._history.periods(version))

    def with_steps(
        self, listed: Sequence[ResolvedRef], allowed: Sequence[ResolvedRef], present: str
    ) -> list[ResolvedRef]:
        """Add a step for each minor version that staging skipped. It waits for its target."""
        covered = {minor_version(present), *(minor_version(version.ref) for version in listed)}
        up_to_highest = allowed[allowed.index(listed[0]) :]
        skipped = [v for v in up_to_highest if minor_version(v.ref) not in covered]
        for step in minor_steps([v for v in skipped if not self._history.is_reverted(v)], present):
            higher = [version for version in listed if version_order(version, step) > 0]
            self._step_targets[step] = higher[-1]
        return [v for v in up_to_highest if v in listed or v in self._step_targets]

    def has_date(self, version: ResolvedRef) -> bool:
        """An unknown date must not lift the wait, so it counts as one that is never reached."""
        return True

    def time_of(self, version: ResolvedRef) -> float:
        """Return when the last copy took a version, or when upstream released a backport."""
        if version == self._backport:
            return super().time_of(version)
        arrivals = (period.arrival for period in self._awaited_periods(version))
        return max(arrival.time if arrival else math.inf for arrival in arrivals)

    def restart_of(self, version: ResolvedRef) -> Restart | None:
        """Waiting helps only while a copy has the version. Later, a short stay needs a review."""
        present = (period for period in self._awaited_periods(version) if period.later is None)
        restarts = filter(None, (period.restart(self._builds) for period in present))
        last = max(restarts, key=lambda change: change.time, default=None)
        return last and Restart(last.time, f"{last.address} changed in {last.commit[:12]}")

    def _awaited_periods(self, version: ResolvedRef) -> list[Period]:
        return self._history.periods(self._step_targets.get(version, version))

    def describe_wait(self, version: ResolvedRef, ready: float) -> str:
        """Say for whom a version waits, and until when."""
        if version == self._backport:
            return super().describe_wait(version, ready)
        if math.isinf(ready):
            return self._unknown_arrival(version)
        return f"{version.ref} follows {self._stages} on {format_time(ready)}"

    def _unknown_arrival(self, version: ResolvedRef) -> str:
        return f"this shallow clone does not show when {self._stages} took {version.ref}"

    def explain(self, choice: VersionChoice, highest: ResolvedRef, age: int) -> VersionChoice:
        """Add what the earlier stages did with the chosen versions, and with the `highest`."""
        chosen = filter(None, (choice.target, choice.patch))
        updates = [version for version in chosen if not self._history.is_same(version, self._lock)]
        choice = choice._replace(promotions=tuple(self._promotion(v, age) for v in updates))
        if choice.is_named and updates:  # a version that a person has named waits for nothing
            return choice
        reasons, remedy = [choice.waiting], None
        if wait := stage_that_went_back(self._history) or self._wait_for(highest):
            reasons.append(wait.why)
            if not choice.waiting:  # otherwise time brings an update, and nobody has to act yet
                remedy = wait.remedy
        if updates and self._backport and self._backport not in updates:
            patch = self._backport.ref
            reasons.append(
                f"the patch {patch} is available too, but {self._stages} will not run it"
            )
        waiting = "; ".join(filter(None, reasons))
        return choice._replace(waiting=printable(waiting), remedy=printable(remedy or ""))

    def _wait_for(self, version: ResolvedRef) -> Wait | None:
        is_present = self._history.is_same(version, self._lock)
        if not self._copies or is_present or self._is_listed(version):
            return None
        return wait_for(version, self._history)

    def _promotion(self, version: ResolvedRef, age: int) -> Promotion:
        """Record what the earlier stages did with a version. Most results ask for a review."""
        if not self._copies:
            text = (
                f"{abbreviate_names(self._earlier.places)} has no package of this upstream, so it "
                f"has not run {version.ref}; to accept that, set `follows: []` for this package"
            )
            return Promotion(version.ref, NamedNote(Note.NO_EARLIER_STAGE, printable(text)))
        listed_periods = self._history.periods(version)
        # A downgrade is not on the list, which starts at the package's lock.
        periods = listed_periods or self._history.present_periods(version)
        if not periods:
            return Promotion(version.ref, _review(self._why_not_run(version)))
        digest = periods[0].locked.digest
        if not all(period.arrival for period in periods):
            return Promotion(version.ref, _review(self._unknown_arrival(version)), digest)
        if not self._is_judged:
            return Promotion(version.ref, _review(f"what {self._stages} deploys was not examined"))
        runs = self._history.runs(version, self._builds) if listed_periods else ()
        for run in runs:
            if problem := _why_unknown(run):
                text = f"cannot determine what {run.address} deployed: {problem}"
                return Promotion(version.ref, _review(text), digest)
        note = self._note_on_stay(version, periods, age)
        return Promotion(version.ref, note, digest, runs, self._builds)

    def _note_on_stay(self, version: ResolvedRef, periods: Sequence[Period], age: int) -> NamedNote:
        stays = (_Stay.of(period, self._builds) for period in periods)
        shortest = min(stays, key=lambda stay: stay.seconds)
        if age and shortest.seconds < age:
            stay = shortest.describe(self._stages)
            return _review(f"{version.ref} {stay}, which is less than the minimum release age")
        where = f"in {self._stages} {shortest.dates}"
        for copy in self._earlier.indirect:  # dev may have found a bug after staging took it
            if self._history.has_reverted(copy, version):
                return _review(f"{version.ref} is {where}, but {copy.address} has reverted it")
        return NamedNote(Note.IN_EARLIER_STAGE, printable(where))

    def _why_not_run(self, version: ResolvedRef) -> str:
        verb = "reverted" if self._history.is_reverted(version) else "has not run"
        text = f"{self._stages} {verb} {version.ref}"
        if target := self._step_targets.get(version):
            return f"{text}, which is a step on the way to {target.ref}"
        if self._history.is_backport(version):
            return f"{text}, because it is on a later minor version"
        return text


class _Stay(NamedTuple):
    """The unbroken time at the end of a period, in which what a copy deployed did not change.

    end: the arrival of its next version. is_restarted: a change followed the update.
    """

    start: Arrival
    end: Arrival | None
    is_restarted: bool

    @classmethod
    def of(cls, period: Period, builds: StageBuilds) -> _Stay:
        states = period.states(builds)
        end = period.later.arrival if period.later else None
        return cls(states[-1].since, end, is_restarted=len(states) > 1)

    @property
    def seconds(self) -> float:
        return (self.end.time if self.end else time.time()) - self.start.time

    @property
    def dates(self) -> str:
        start = f"{_date(self.start)} ({self.start.commit[:12]})"  # hosts turn it into a link
        return f"from {start} to {_date(self.end)}" if self.end else f"since {start}"

    def describe(self, stages: str) -> str:
        unchanged = " unchanged" if self.is_restarted else ""
        if self.end is None:
            return f"is{unchanged} in {stages} {self.dates}"
        unit = _HOUR if self.seconds >= _HOUR else _MINUTE
        duration = format_duration(max(int(self.seconds) // unit, 1) * unit)
        return f"ran{unchanged} in {self.start.address} for only {duration} before {self.end.ref}"


def _date(arrival: Arrival) -> str:
    return format_time(arrival.time).split()[0]


def _review(why: str) -> NamedNote:
    return NamedNote(Note.NOT_IN_EARLIER_STAGE, printable(why))


def _why_unknown(run: StageRun) -> str | None:
    """A build that was broken only in between has ended the unbroken time, and is not needed."""
    compared = (side for change in run.changes for side in (change.after, change.before))
    for deployed in (*run.later[-1:], *compared):
        if deployed.problem:
            return deployed.problem
    return run.deployed.pause if run.deployed else None
