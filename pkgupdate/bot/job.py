"""Update packages on branches, then reconcile the pull requests with those updates."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, suppress
from functools import cached_property
from pathlib import Path
from typing import Final, NamedTuple

from pkgupdate.bot import branches
from pkgupdate.bot.branches import JobCheckout, Owner, RemoteBranch
from pkgupdate.bot.ci_files import unreviewed_ci_error
from pkgupdate.bot.dashboard import Dashboard
from pkgupdate.bot.faults import error_without_message
from pkgupdate.bot.hosts.host import PullRequest
from pkgupdate.bot.job_requests import PATCH_SUFFIX, JobRequests, UpdateBranch
from pkgupdate.bot.records import declining_request, with_revert_noted
from pkgupdate.bot.runner import host_of_job, job_url
from pkgupdate.bot.selection import Selection
from pkgupdate.bot.states import UpdateState
from pkgupdate.bot.summary import Outcome
from pkgupdate.bot.updating import JobUpdates
from pkgupdate.errors import PkgUpdateError
from pkgupdate.git.commit import commit_title
from pkgupdate.operations.adopt.scan import scan_for_copies
from pkgupdate.planning.repositories import Repositories
from pkgupdate.planning.update_options import RunOptions
from pkgupdate.report.markdown import escape_prose
from pkgupdate.report.report import Report, with_reason
from pkgupdate.settings.config import load_config
from pkgupdate.util.subjects import with_prefix
from pkgupdate.verdict.reasons import ReasonName

_WHOLE_JOB: Final = "the job"
_OTHER_COMMITS: Final = "the branch has other commits that are not in its target branch"
_DEFAULT_VERDICT: Final = (
    "Auto-merge is on, but the setting `verdict` is not set, so minor versions merge without a "
    "review. Set `verdict: strict` to be asked about them, or `verdict: standard` to confirm this."
)


class JobOptions(NamedTuple):
    """The inputs of the action. requests: `none`, `one` or `each`. minimum_age: in seconds."""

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
            run._replace(spares_history=True, fetch_history=self._checkout.fetch_history)
        )

    def _update_packages(self, repositories: Repositories) -> list[Outcome]:
        outcomes, versions = self._choose_targets(repositories)
        commit, for_review = bool(self._options.branch), bool(self._requests)
        updates = JobUpdates(repositories, commit=commit, for_review=for_review)
        updates.prepare(outcomes)
        without_target = [(outcome.folder, outcome.error) for outcome in outcomes if outcome.error]
        if self._options.merge_method and any(map(_has_default_verdict, outcomes)):
            self.notes.append(_DEFAULT_VERDICT)
        if not self._options.branch:
            for outcome in outcomes:
                self._update(updates, outcome, (), ())
        else:
            groups = self._branch_groups(outcomes)
            for group in groups:
                self._commit_updates(updates, group)
            if self._requests:
                self._requests.reconcile(groups, versions)
                self.notes += self._requests.notes
            else:
                self._push_without_request(groups[0][0])
        for folder, error in without_target:
            self._on_error(folder, error)
        _follow_parents(outcomes)
        self.has_failed |= any(outcome.state is UpdateState.FAILED for outcome in outcomes)
        return outcomes

    def _choose_targets(self, repositories: Repositories) -> tuple[list[Outcome], frozenset[str]]:
        options = self._options
        may_step = options.requests == "each"
        flags = {"range": options.versions or None, "minimum_release_age": options.minimum_age}
        with self._pausing_on_error():
            selection = Selection(
                options.packages,
                flags,
                may_step=may_step,
                fetch_history=self._checkout.fetch_history,
            )
            return selection.choose_targets(repositories), selection.version_keys()

    @contextmanager
    def _pausing_on_error(self) -> Iterator[None]:
        """If the job cannot even choose versions, no open pull request may merge itself."""
        try:
            yield
        except PkgUpdateError as error:
            if self._requests:
                self._requests.pause_all(error)
            raise

    def _branch_groups(self, outcomes: Sequence[Outcome]) -> list[list[UpdateBranch]]:
        """Return the branches, grouped by the packages that they share."""
        if self._options.requests != "each":
            return [[UpdateBranch(self._options.branch, outcomes)]]
        groups: dict[str, list[UpdateBranch]] = {}
        for outcome in outcomes:
            name = self._own_branch(outcome.folder)
            if outcome.is_patch:
                groups[name].append(UpdateBranch(name + PATCH_SUFFIX, [outcome]))
            else:
                groups[name] = [UpdateBranch(name, [outcome])]
        return list(groups.values())

    @cached_property
    def _package_folders(self) -> Sequence[str]:
        return branches.package_folders(self._checkout.start)

    def _own_branch(self, folder: str) -> str:
        suffix = branches.branch_suffix(folder, self._package_folders)
        return f"{self._options.branch}-{suffix}"

    def _history_in_other_mode(self, outcome: Outcome) -> list[PullRequest]:
        """A decline or a revert outlives a change of `--requests`."""
        if not self._requests:
            return []
        is_each = self._options.requests == "each"
        name = self._options.branch if is_each else self._own_branch(outcome.folder)
        return self._requests.finished_requests(name)

    def _history_before_moves(self, former: Sequence[str]) -> list[PullRequest]:
        """A decline or a revert also outlives a move, which gives the package a new branch."""
        if not self._requests:
            return []
        names = [self._own_branch(folder) + end for folder in former for end in ("", PATCH_SUFFIX)]
        return [request for name in names for request in self._requests.finished_requests(name)]

    def _commit_updates(self, updates: JobUpdates, group: Sequence[UpdateBranch]) -> None:
        for branch in group:
            wanted = [outcome for outcome in branch.outcomes if outcome.is_wanted]
            if not wanted and self._options.requests == "each":
                continue
            try:
                self._checkout.start_branch(branch.name)
                history = self._requests.history(group[0].name) if self._requests else []
                for outcome in wanted:
                    requests = [*history, *self._history_in_other_mode(outcome)]
                    earlier = [o.report for o in wanted if o.report]
                    self._update(updates, outcome, requests, earlier)
                wanted = [o for o in wanted if o.state is UpdateState.AVAILABLE]
                if wanted:
                    self._seal(branch, wanted)
            except PkgUpdateError as error:
                self._fail(branch.name, wanted, error)

    def _update(
        self,
        updates: JobUpdates,
        outcome: Outcome,
        history: Sequence[PullRequest],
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
        former: Sequence[str] = ()
        if report and report.changes:
            former = self._checkout.former_addresses(outcome.folder) if self._requests else ()
            history = [*history, *self._history_before_moves(former)]
            outcome.report = self._with_job_facts(with_revert_noted(history, report, former))
            if commit and not error:
                error = unreviewed_ci_error(report)
        if error:
            self._fail(outcome.folder, [outcome], error)
        elif outcome.report is None:
            outcome.state = UpdateState.HELD_BACK if outcome.held_back else UpdateState.CURRENT
        elif declining := declining_request(history, outcome.report, former):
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
        reports = branch.reports
        if len(reports) > 1:
            branch.title = with_prefix(reports[0].subject_prefix, f"Update {len(reports)} packages")
        elif reports[0].steps:
            branch.title = commit_title(reports)
        else:
            branch.title = branches.head_subject()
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

    def _fail(self, subject: str, outcomes: Sequence[Outcome], error: PkgUpdateError) -> None:
        self._on_error(subject, error)
        self.has_failed = True
        if not outcomes:
            self._record_failure(subject, error)
        for outcome in outcomes:
            outcome.fail(error)


def _has_default_verdict(outcome: Outcome) -> bool:
    if outcome.state is UpdateState.FAILED:  # its policy may be unreadable
        return False
    return load_config(Path(outcome.folder)).values["verdict"].source == "default"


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
