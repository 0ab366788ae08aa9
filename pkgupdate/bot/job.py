"""Update packages on branches, then reconcile the pull requests with those updates."""

from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Final, NamedTuple

from pkgupdate.bot import branches
from pkgupdate.bot.branches import JobCheckout, Owner, RemoteBranch
from pkgupdate.bot.ci_files import unreviewed_ci_error
from pkgupdate.bot.dashboard import Dashboard
from pkgupdate.bot.edited_inputs import hold_back_inputs, input_updates, moves_subpackage
from pkgupdate.bot.faults import error_without_message
from pkgupdate.bot.grouping import has_one_branch, missing_members
from pkgupdate.bot.hosts.host import PullRequest
from pkgupdate.bot.job_requests import JobRequests, UpdateBranch
from pkgupdate.bot.records import declining_request, with_revert_noted
from pkgupdate.bot.runner import host_of_job, job_url
from pkgupdate.bot.selection import Selection
from pkgupdate.bot.states import UpdateState
from pkgupdate.bot.summary import Outcome
from pkgupdate.bot.unmerged_refs import require_merged_ref
from pkgupdate.bot.updating import JobUpdates
from pkgupdate.errors import PkgUpdateError
from pkgupdate.git.repository.commit import commit_title
from pkgupdate.git.repository.host_markup import neutralize_prose
from pkgupdate.operations.adopt.scan import scan_for_copies
from pkgupdate.planning.repositories import Repositories
from pkgupdate.planning.update_options import RunOptions
from pkgupdate.planning.versions.version_range import KPTFILE_REF
from pkgupdate.report.markdown import escape_prose
from pkgupdate.report.report import Report, with_reason
from pkgupdate.report.title import release_title, with_stage
from pkgupdate.settings.config import load_config
from pkgupdate.util.listing import abbreviate_names
from pkgupdate.util.subjects import with_prefix
from pkgupdate.verdict.reasons import ReasonName

_WHOLE_JOB: Final = "the job"
_OTHER_COMMITS: Final = "the branch has other commits that are not in its target branch"
_DEFAULT_VERDICT: Final = (
    "Auto-merge is on, but the setting `verdict` is not set, so minor versions merge without a "
    "review. Set `verdict: strict` to be asked about them, or `verdict: standard` to confirm this."
)


class JobOptions(NamedTuple):
    """The inputs of the action. requests: see `GROUP_KEYS`. minimum_age: in seconds."""

    packages: Sequence[str] = ()
    versions: str = ""
    branch: str = ""
    requests: str = "none"
    merge_method: str = ""
    minimum_age: int | None = None
    dashboard: bool = False


class Job:
    """One step of a CI job. on_error: receives each failure, with the package or branch.

    notes: Markdown for the summary. has_failed: also true for a failure outside of any package.
    """

    def __init__(self, options: JobOptions, on_error: Callable[[str, PkgUpdateError], None]):
        self._options, self._on_error = options, on_error
        has_requests = bool(options.branch) and options.requests != "none"
        self._host = host_of_job() if has_requests or options.dashboard else None
        host = self._host if has_requests else None
        self._checkout = JobCheckout(options.branch)
        self._requests = host and JobRequests(
            host, self._checkout, options.branch, options.merge_method, self._fail
        )
        self.notes: list[str] = []
        self.has_failed = False
        self._other_failures: list[Outcome] = []
        self._input_updates: list[Outcome] = []

    def run(self) -> list[Outcome]:
        """Return the outcome of every package. One failure does not stop the others."""
        try:
            with self._open_repositories() as repositories:
                outcomes = self._update_packages(repositories)
        except PkgUpdateError as error:
            self._record_failure(_WHOLE_JOB, error)
            self._publish_dashboard((), is_complete=False)
            raise
        self._publish_dashboard(outcomes)
        return outcomes

    def _publish_dashboard(self, outcomes: Sequence[Outcome], *, is_complete: bool = True) -> None:
        if not (self._options.dashboard and self._host):
            return
        name = (self._options.branch, *self._options.packages)
        dashboard = Dashboard(self._host, name, self._checkout.base, job_url())
        rows = [*self._other_failures, *outcomes]
        if not self._options.packages:  # a job for some packages does not answer for the others
            with suppress(PkgUpdateError):
                dashboard = dashboard._replace(untracked=scan_for_copies(Path()).suggestions)
        try:
            url = dashboard.publish(rows, self.notes, is_complete=is_complete)
        except PkgUpdateError as error:
            problem = f"The dashboard is not up to date: {error.what}: {error.why}."
            self.notes.append(f"{escape_prose(problem)} The token needs write access to issues.")
        else:
            self.notes.append(f"[Dashboard](<{url}>)")

    def _record_failure(self, subject: str, error: PkgUpdateError) -> None:
        """Keep a failure that belongs to no package, for the dashboard."""
        self._other_failures.append(Outcome(subject))
        self._other_failures[-1].fail(error)

    def _open_repositories(self) -> Repositories:
        with self._pausing_on_error():
            run = RunOptions.load().for_pull_requests()
        return Repositories(
            run._replace(
                spares_history=True,
                fetch_history=self._checkout.fetch_history,
                merge_time=self._requests.merge_time if self._requests else None,
            )
        )

    def _update_packages(self, repositories: Repositories) -> list[Outcome]:
        outcomes, versions = self._choose_targets(repositories)
        commit, for_review = bool(self._options.branch), bool(self._requests)
        updates = JobUpdates(repositories, commit=commit, for_review=for_review)
        updates.prepare(outcomes, self._options.requests)
        without_target = [(outcome.folder, outcome.error) for outcome in outcomes if outcome.error]
        if self._options.merge_method and any(map(_has_default_verdict, outcomes)):
            self.notes.append(_DEFAULT_VERDICT)
        if not self._options.branch:
            for outcome in outcomes:
                self._update(updates, outcome, ())
        elif self._requests:
            with self._pausing_on_error():
                assigned = self._requests.assign_branches(self._options.requests, outcomes)
            for branch in assigned:
                self._commit_updates(updates, branch)
            for branch in assigned:
                if branch.is_release and branch.updated:
                    _note_missing_members(branch.updated, outcomes)
            if not has_one_branch(self._options.requests):
                assigned += self._commit_inputs_apart(updates, self._requests, outcomes)
            self._requests.reconcile(assigned, outcomes, versions)
            self.notes += self._requests.notes
        else:
            wanted = [outcome for outcome in outcomes if outcome.is_wanted]
            branch = UpdateBranch(self._options.branch, outcomes, wanted)
            self._commit_updates(updates, branch)
            self._push_without_request(branch)
            if self._options.versions == KPTFILE_REF:
                self._require_merged_refs(outcomes, repositories)
        for folder, error in without_target:
            self._on_error(folder, error)
        _follow_parents(outcomes)
        outcomes += (o for o in self._input_updates if o.state is not UpdateState.CURRENT)
        self.has_failed |= any(outcome.state is UpdateState.FAILED for outcome in outcomes)
        return outcomes

    def _choose_targets(self, repositories: Repositories) -> tuple[list[Outcome], frozenset[str]]:
        options = self._options
        may_step = not has_one_branch(options.requests)
        flags = {"range": options.versions or None, "minimum_release_age": options.minimum_age}
        with self._pausing_on_error():
            selection = Selection(
                options.packages,
                flags,
                may_step=may_step,
                fetch_history=self._checkout.fetch_history,
            )
            outcomes = selection.choose_targets(repositories)
            if options.dashboard:
                selection.add_routes(outcomes, repositories)
            return outcomes, selection.version_keys()

    @contextmanager
    def _pausing_on_error(self) -> Iterator[None]:
        """If the job cannot even choose versions, no open pull request may merge itself."""
        try:
            yield
        except PkgUpdateError as error:
            if self._requests:
                self._requests.pause_all(error)
            raise

    def _commit_updates(self, updates: JobUpdates, branch: UpdateBranch) -> None:
        wanted = branch.wanted
        # Later steps of the job expect its only branch to be checked out.
        is_only = has_one_branch(self._options.requests) and branch.name == self._options.branch
        if not (wanted or is_only):
            return
        try:
            self._checkout.start_branch(branch.name)
            for outcome in wanted:
                self._update(updates, outcome, [o.report for o in wanted if o.report])
            if is_only and self._requests:
                # A newer version on this branch has the edited inputs already.
                left_out = [o for o in branch.outcomes if o.state is not UpdateState.AVAILABLE]
                for outcome in self._plan_input_updates(left_out):
                    self._update(updates, outcome, ())
                    wanted = [*wanted, outcome]
            if wanted := [o for o in wanted if o.state is UpdateState.AVAILABLE]:
                self._seal(branch, wanted)
        except PkgUpdateError as error:
            self._fail(branch.name, wanted, error)

    def _commit_inputs_apart(
        self, updates: JobUpdates, requests: JobRequests, outcomes: Sequence[Outcome]
    ) -> list[UpdateBranch]:
        """Give the edited inputs of each package a branch of their own."""
        own_branches = [
            UpdateBranch(requests.names.of_inputs(outcome.folder), [outcome], [outcome])
            for outcome in self._plan_input_updates(outcomes)
        ]
        if own_branches:
            with branches.returning_to_present_branch():  # for the job's later steps
                for branch in own_branches:
                    self._commit_updates(updates, branch)
        return own_branches

    def _plan_input_updates(self, outcomes: Sequence[Outcome]) -> list[Outcome]:
        planned = input_updates(outcomes, has_auto_merge=bool(self._options.merge_method))
        self._input_updates += planned
        return planned

    def _update(
        self,
        updates: JobUpdates,
        outcome: Outcome,
        earlier: Sequence[Report],
    ) -> None:
        """Commit a package's update to the current branch, unless it fails or was declined."""
        if not outcome.is_wanted:
            return
        commit = bool(self._options.branch)
        before = branches.head_commit() if commit else ""
        try:
            _, report, error, _ = updates.update(outcome, earlier)
        except Exception as unexpected:  # a bug in one package must not stop the others
            report, error = None, error_without_message(unexpected)
        if outcome.is_for_inputs and report and moves_subpackage(report):
            branches.drop_commits_after(before)
            outcome.is_wanted = False
            return
        history: Sequence[PullRequest] = ()
        if report and report.changes:
            if self._requests:
                outcome.former = self._checkout.former_addresses(outcome.folder)
                history = self._requests.names.history(outcome)
            outcome.report = self._with_job_facts(
                with_revert_noted(history, report, outcome.former)
            )
            if commit and not error:
                error = unreviewed_ci_error(report)
        if error and outcome.is_for_inputs:
            hold_back_inputs(outcome, error)
            branches.drop_commits_after(before)
        elif error:
            self._fail(outcome.folder, [outcome], error)
        elif outcome.report is None:
            outcome.state = UpdateState.HELD_BACK if outcome.held_back else UpdateState.CURRENT
        elif declining := declining_request(history, outcome.report, outcome.former):
            outcome.state, outcome.url = UpdateState.DECLINED, declining.url
            outcome.reason = "its pull request was closed"
        else:
            outcome.state = UpdateState.AVAILABLE
        if commit and outcome.state in (UpdateState.FAILED, UpdateState.DECLINED):
            branches.drop_commits_after(before)

    def _with_job_facts(self, report: Report) -> Report:
        if self._options.merge_method and self._checkout.has_other_commits:
            report = with_reason(report, ReasonName.OTHER_COMMITS, _OTHER_COMMITS)
        return report

    def _seal(self, branch: UpdateBranch, updated: list[Outcome]) -> None:
        branch.updated = updated
        reports, addon = branch.reports, updated[0].addon
        if len(reports) > 1 and branch.is_release and addon:
            stages = sorted({outcome.stage for outcome in updated})
            # A copy without a stage may be a base that production uses too.
            where = abbreviate_names(stages, most=3) if all(stages) else ""
            title = release_title(reports, addon.name, where)
            branch.title = neutralize_prose(with_prefix(reports[0].subject_prefix, title))
        elif len(reports) > 1:
            branch.title = with_prefix(reports[0].subject_prefix, f"Update {len(reports)} packages")
        else:
            subject = commit_title(reports) if reports[0].steps else branches.head_subject()
            branch.title = with_stage(subject, neutralize_prose(updated[0].stage))
        last = reports[-1]
        branch.commit = self._checkout.seal_head(last.directory or ".", last.packages[0].to_ref)

    def _push_without_request(self, branch: UpdateBranch) -> None:
        if not branch.commit:
            return
        try:
            remote = RemoteBranch(branch.name, self._checkout)
            if not remote.is_equivalent_to(branch.commit):
                if remote.owner is Owner.STRANGER:
                    raise branches.foreign_branch_error(branch.name)
                if remote.owner is Owner.REVIEWER:
                    branch.leave_to_person(remote)
                    return
                remote.push(branch.commit)
        except PkgUpdateError as error:
            self._fail(branch.name, branch.updated, error)
            return
        for outcome in branch.updated:
            outcome.state = UpdateState.PUSHED

    def _require_merged_refs(self, outcomes: Sequence[Outcome], repositories: Repositories) -> None:
        for outcome in outcomes:
            try:
                require_merged_ref(outcome, repositories)
            except PkgUpdateError as error:
                outcome.held_back = ""  # the error has it
                self._fail(outcome.folder, [outcome], error)

    def _fail(self, subject: str, outcomes: Sequence[Outcome], error: PkgUpdateError) -> None:
        self.has_failed = True
        if not outcomes:
            self._record_failure(subject, error)
        for outcome in outcomes:
            outcome.fail(error)
        self._on_error(subject, error)  # after `fail`, which completes its hint


def _note_missing_members(updated: Sequence[Outcome], outcomes: Sequence[Outcome]) -> None:
    """An operator must not merge itself without its CRDs."""
    for member in missing_members(updated, outcomes):
        why = member.reason or member.held_back or "it takes a different version"
        if member.is_with_reviewer:
            why = "it waits in a pull request that has a reviewer's commit"
        message = f"`{member.folder}` does not get this release: {why}"
        for outcome in updated:
            assert outcome.report
            outcome.report = with_reason(outcome.report, ReasonName.PARTIAL_RELEASE, message)


def _has_default_verdict(outcome: Outcome) -> bool:
    if outcome.state is UpdateState.FAILED:  # its policy may be unreadable
        return False
    return load_config(Path(outcome.folder)).values["verdict"].source == "default"


def _follow_parents(outcomes: Sequence[Outcome]) -> None:
    """Give a subpackage the state of the parent whose update also moves it."""
    by_folder = {outcome.folder: outcome for outcome in outcomes}
    for parent in outcomes:
        if not parent.report:
            continue
        for line in parent.report.packages[1:]:
            folder = f"{parent.folder}/{line.directory}".removeprefix("./")
            if line.from_commit != line.to_commit and folder in by_folder:
                nested = by_folder[folder]
                nested.state, nested.url, nested.held_back = parent.state, parent.url, ""
                nested.reason = f"to {line.to_ref}, with {parent.folder}"
