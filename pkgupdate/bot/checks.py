"""Judge a commit's checks. Each host only lists its results.

A commit is green only if everything that ran for it is green. For the runs of one job:

    earlier      later                                  verdict
    failed       passed, for the same event             passed
    failed       passed, for another event or workflow  failed
    failed       skipped or cancelled                   failed
    cancelled    passed, in the same workflow           passed, in either order
    cancelled    skipped                                failed

A run can be cancelled before it lists a job. That job counts as cancelled if a different run for
the same event skipped it, as one that our label starts may do with the tests.
"""

from collections import defaultdict
from collections.abc import Hashable, Iterable, Iterator, Sequence
from enum import IntEnum, auto
from fnmatch import fnmatchcase
from typing import Final, NamedTuple


class _Verdict(IntEnum):
    """The worst comes last. Later jobs cannot finish before a manual one."""

    PASSED = auto()
    RUNNING = auto()
    MANUAL = auto()
    FAILED = auto()


SKIPPED: Final = "skipped"
CANCELLED: Final = "cancelled"
_CANCELLED_STATES: Final = (CANCELLED, "canceled")
_VERDICTS: Final = {
    **dict.fromkeys(("success", "neutral"), _Verdict.PASSED),
    **dict.fromkeys(("manual", "action_required", "waiting"), _Verdict.MANUAL),
    **dict.fromkeys(("failure", "failed", "error", "warning"), _Verdict.FAILED),
    **dict.fromkeys(("timed_out", "startup_failure", "stale"), _Verdict.FAILED),
}
"""In the words of any host. Any other state has not finished."""


class Result(NamedTuple):
    """One run of one job.

    state: in the host's words. workflow: what defines the job. event: what started the run.
    order: higher for a later run.
    is_summary: it is about a whole run, which may have jobs that the host does not list.
    job: what identifies it in its workflow, if the name also has the event.
    """

    name: str
    state: str
    workflow: Hashable = None
    event: Hashable = None
    order: int = 0
    is_summary: bool = False
    job: str = ""

    @property
    def is_cancelled(self) -> bool:
        """Whether it was stopped before it had a result."""
        return self.state in _CANCELLED_STATES


class Checks(NamedTuple):
    """The names of a commit's checks.

    required: globs, as far as the host shows them. manual: those that wait for a person.
    """

    failed: Sequence[str] = ()
    running: Sequence[str] = ()
    passed: Sequence[str] = ()
    required: Sequence[str] = ()
    manual: Sequence[str] = ()

    @property
    def unfinished_or_failed(self) -> tuple[str, ...]:
        """All that keep the commit from being green."""
        return (*self.failed, *self.manual, *self.running)

    @property
    def started(self) -> tuple[str, ...]:
        """All that the host has reported."""
        return (*self.unfinished_or_failed, *self.passed)

    @property
    def missing(self) -> list[str]:
        """The required ones that have not started."""
        return [g for g in self.required if not any(_matches(n, g) for n in self.started)]

    @property
    def need_person(self) -> bool:
        """Whether a check that the merge waits for has failed, or must be started by hand."""
        return bool(self.blocking([*self.failed, *self.manual]))

    def blocking(self, names: Sequence[str]) -> list[str]:
        """Return those that a merge waits for: the required ones, or all if none is required."""
        return [name for name in names if any(_matches(name, g) for g in self.required or ("*",))]


def judge(results: Iterable[Result], required: Sequence[str] = ()) -> Checks:
    """Sort checks by their verdict. Of several jobs with one name, the worst counts."""
    runs_of_job: dict[tuple[Hashable, str | None], list[Result]] = defaultdict(list)
    listed = list(results)
    for result in (*listed, *_jobs_cancelled_unlisted(listed)):
        # A workflow's runs may each have a different name.
        job = None if result.is_summary else result.job or result.name
        runs_of_job[result.workflow, job].append(result)
    verdicts = [pair for runs in runs_of_job.values() for pair in _verdicts_of_job(runs)]
    shown_by_jobs = {(run.workflow, verdict) for run, verdict in verdicts if not run.is_summary}
    worst: dict[str, _Verdict] = {}
    for run, verdict in verdicts:
        if not (run.is_summary and (run.workflow, verdict) in shown_by_jobs):
            worst[run.name] = max(verdict, worst.get(run.name, verdict))
    names = {verdict: sorted(n for n in worst if worst[n] is verdict) for verdict in _Verdict}
    return Checks(
        failed=names[_Verdict.FAILED],
        running=names[_Verdict.RUNNING],
        passed=names[_Verdict.PASSED],
        required=required,
        manual=names[_Verdict.MANUAL],
    )


def _jobs_cancelled_unlisted(results: Sequence[Result]) -> Iterator[Result]:
    """Yield the jobs that a cancelled run might have started, and that other runs skipped."""
    for run in results:
        if not (run.is_summary and run.is_cancelled):
            continue
        same_event = [r for r in results if (r.workflow, r.event) == (run.workflow, run.event)]
        jobs = [result for result in same_event if not result.is_summary]
        own_names = {job.name for job in jobs if job.order == run.order}
        for job in jobs:
            if job.state == SKIPPED and job.name not in own_names:
                yield job._replace(state=CANCELLED, order=run.order)


def _verdicts_of_job(runs: Sequence[Result]) -> list[tuple[Result, _Verdict]]:
    """Return the runs that count. A cancelled one shares the verdict of the job's real runs."""
    real_runs = [run for run in runs if run.state != SKIPPED and not run.is_cancelled]
    verdicts = [(run, _verdict(run)) for run in real_runs if not _is_replaced(run, real_runs)]
    if_cancelled = min((verdict for _, verdict in verdicts), default=_Verdict.FAILED)
    verdicts += [(run, if_cancelled) for run in runs if run.is_cancelled]
    # A skipped summary would add a name that other commits lack.
    skipped = [run for run in runs if run.state == SKIPPED and not (run.is_summary and verdicts)]
    return verdicts + [(run, _Verdict.PASSED) for run in skipped]


def _is_replaced(run: Result, real_runs: Sequence[Result]) -> bool:
    if run.is_summary and _verdict(run) is _Verdict.RUNNING:
        return False  # it may yet start a job that the later run has skipped
    return any(other.event == run.event and other.order > run.order for other in real_runs)


def _verdict(run: Result) -> _Verdict:
    return _VERDICTS.get(run.state, _Verdict.RUNNING)


def _matches(name: str, glob: str) -> bool:
    return name == glob or fnmatchcase(name, glob)
