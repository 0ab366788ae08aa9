"""Update packages, push their branches and publish the pull requests."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import Final, NamedTuple

from pkgupdate.bot import branches
from pkgupdate.bot.branches import JobCheckout, RemoteBranch
from pkgupdate.bot.faults import error_without_message
from pkgupdate.bot.hosts.host import Description
from pkgupdate.bot.hosts.publish import BranchHistory, Proposal, describe, hand_over, publish
from pkgupdate.bot.runner import BODY_LIMIT, host_of_job, shorten
from pkgupdate.bot.selection import Selection
from pkgupdate.bot.summary import Outcome, State
from pkgupdate.bot.updating import update_package
from pkgupdate.errors import PkgUpdateError
from pkgupdate.planning.versions.release_age import UNKNOWN_AGE
from pkgupdate.report.markdown import render_markdown, render_verdict
from pkgupdate.report.report import Report, with_reason
from pkgupdate.report.verdict import decide_verdict
from pkgupdate.verdict.decide import UpdateVerdict, combine_verdicts
from pkgupdate.verdict.reasons import ReasonName

_MARKER_ROOM: Final = 100
_KEY_ROOM: Final = 13
"""The characters that `describe` adds to a body, once and for each package."""
_OTHER_COMMITS: Final = "the branch has other commits that are not in its target branch"


class JobOptions(NamedTuple):
    """The inputs of the action. requests: `none`, `one` or `each`. minimum_age: in seconds."""

    packages: Sequence[str] = ()
    versions: str = ""
    branch: str = ""
    requests: str = "none"
    merge_method: str = ""
    minimum_age: int = 0


class Job:
    """One step of a CI job. on_error: receives each failure, with the package or branch."""

    def __init__(self, options: JobOptions, on_error: Callable[[str, PkgUpdateError], None]):
        self._options, self._on_error = options, on_error
        self._host = host_of_job() if options.branch and options.requests != "none" else None
        self._checkout = JobCheckout(options.branch)
        self._selection = Selection(options.packages, options.versions, options.minimum_age)

    def run(self) -> list[Outcome]:
        """Return the outcome of every package. One failure does not stop the others."""
        outcomes = self._selection.choose_targets()
        wanted = [outcome for outcome in outcomes if outcome.ref is not None]
        if not self._options.branch:
            for outcome in wanted:
                self._update(outcome, BranchHistory())
        elif self._options.requests == "each":
            folders = branches.package_folders()
            for outcome in wanted:
                suffix = branches.branch_suffix(outcome.folder, folders)
                self._update_branch(f"{self._options.branch}-{suffix}", [outcome])
        else:
            self._update_branch(self._options.branch, wanted)
        _follow_parents(outcomes)
        return outcomes

    def _update_branch(self, branch: str, outcomes: Sequence[Outcome]) -> None:
        affected = outcomes
        try:
            self._checkout.start_branch(branch)
            history = BranchHistory(self._host.find(branch) if self._host else ())
            for outcome in outcomes:
                self._update(outcome, history)
            affected = [outcome for outcome in outcomes if outcome.state is State.AVAILABLE]
            if affected:
                self._submit(branch, history, affected)
        except PkgUpdateError as error:
            self._on_error(branch, error)
            for outcome in affected:
                outcome.fail(error)

    def _update(self, outcome: Outcome, history: BranchHistory) -> None:
        """Commit a package's update to the current branch, unless it fails or was declined."""
        commit = bool(self._options.branch)
        before = branches.head_commit() if commit else ""
        try:
            _, report, error, _ = update_package(
                outcome.folder, outcome.ref or "", commit=commit, for_review=bool(self._host)
            )
        except Exception as unexpected:  # a bug in one package must not stop the others
            report, error = None, error_without_message(unexpected)
        if report and report.changes:
            outcome.report = self._with_job_reasons(
                outcome.folder, history.with_revert_noted(report)
            )
        if error:
            self._on_error(outcome.folder, error)
            outcome.fail(error)
        elif outcome.report is None:
            outcome.state = State.HELD_BACK if outcome.held_back else State.CURRENT
        elif declining := history.declining_request(outcome.report):
            outcome.state, outcome.url = State.DECLINED, declining.url
            outcome.reason = "its pull request was closed"
        else:
            outcome.state = State.AVAILABLE
        if commit and outcome.state in (State.FAILED, State.DECLINED):
            branches.drop_commits_after(before)

    def _with_job_reasons(self, folder: str, report: Report) -> Report:
        if self._options.minimum_age and not self._selection.has_release_dates(folder):
            report = with_reason(report, ReasonName.NOT_CHECKED, UNKNOWN_AGE)
        if self._options.merge_method and self._checkout.has_other_commits:
            report = with_reason(report, ReasonName.OTHER_COMMITS, _OTHER_COMMITS)
        return report

    def _submit(self, branch: str, history: BranchHistory, outcomes: Sequence[Outcome]) -> None:
        remote = RemoteBranch(branch, self._checkout.start)
        # A push resets reviews and checks, so an open pull request keeps its older base.
        may_stay = history.open_request is not None and not history.must_be_rebased
        is_unchanged = remote.has_same_files or (may_stay and remote.has_same_changes)
        is_finished = history.has_finished_at(remote.commit)
        if not is_unchanged and not is_finished and remote.has_reviewer_commit:
            if self._host:
                hand_over(self._host, history)
            for outcome in outcomes:
                outcome.state = State.IN_REVIEW
                outcome.reason = f"{branch} has a reviewer's commit and is left alone"
                outcome.url = history.open_request.url if history.open_request else ""
            return
        if self._host is None:
            if not is_unchanged:
                remote.push()
            for outcome in outcomes:
                outcome.state = State.PUSHED
            return
        reports = [outcome.report for outcome in outcomes if outcome.report]
        verdict = combine_verdicts((report.directory, decide_verdict(report)) for report in reports)
        commit = remote.commit if is_unchanged else branches.head_commit()
        proposal = Proposal(branch, commit, self._describe(branch, reports, verdict), verdict)
        push = None if is_unchanged else remote.push
        published = publish(self._host, history, proposal, push, self._options.merge_method)
        state = State.MERGING if published.is_auto_merging else State.IN_REVIEW
        for outcome in outcomes:
            outcome.state = State.MERGED if published.is_merged else state
            outcome.url, outcome.reason = published.url, published.problem

    def _describe(
        self, branch: str, reports: Sequence[Report], verdict: UpdateVerdict
    ) -> Description:
        text = "\n".join(map(render_markdown, reports))
        if len(reports) > 1:
            text = f"{render_verdict(verdict)}\n\n{text}"
        text = shorten(text, BODY_LIMIT - _MARKER_ROOM - _KEY_ROOM * len(reports))
        base = "" if self._checkout.base == branch else self._checkout.base
        description = describe(base, reports, text)
        if len(reports) > 1:
            return description._replace(title=f"Update {len(reports)} packages")
        if reports[0].steps:
            return description
        return description._replace(title=branches.head_subject())  # it may follow a template


def _follow_parents(outcomes: Sequence[Outcome]) -> None:
    """Give a subpackage the state of the parent whose update also moves it."""
    by_folder = {outcome.folder: outcome for outcome in outcomes}
    for parent in outcomes:
        for line in parent.report.packages[1:] if parent.report else ():
            folder = f"{parent.folder}/{line.directory}".removeprefix("./")
            if line.from_commit != line.to_commit and folder in by_folder:
                nested = by_folder[folder]
                nested.state, nested.url, nested.held_back = parent.state, parent.url, ""
                nested.reason = f"to {line.to_ref}, with {parent.folder}"
