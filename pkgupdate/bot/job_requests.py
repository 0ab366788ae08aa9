"""Turn a job's update branches into goals, and reconcile its pull requests with them."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Iterable, Sequence, Set
from dataclasses import dataclass, field
from itertools import chain
from typing import Final

from pkgupdate.bot import branches
from pkgupdate.bot.branches import JobCheckout, Owner, RemoteBranch
from pkgupdate.bot.description import describe, is_titled_like, verdict_of, with_paragraph
from pkgupdate.bot.hosts.host import LABELS, Description, Host, PullRequest
from pkgupdate.bot.publish import Published, publish
from pkgupdate.bot.reconcile import (
    RESOLVE_CONFLICT,
    Drop,
    Goal,
    LeaveToPerson,
    Pause,
    Propose,
    Target,
    is_held,
)
from pkgupdate.bot.records import (
    Hold,
    Record,
    Status,
    folder_key,
    key_of,
    read_record,
    record_of,
)
from pkgupdate.bot.runner import job_url
from pkgupdate.bot.states import UpdateState
from pkgupdate.bot.summary import Outcome
from pkgupdate.errors import PkgUpdateError
from pkgupdate.planning.versions.version_range import minor_version
from pkgupdate.report.markdown import escape_prose
from pkgupdate.report.report import Report, short_ref
from pkgupdate.secrets.printable import printable
from pkgupdate.verdict.decide import CLEAN, REVIEW

PATCH_SUFFIX: Final = ".patch"
"""Ends the branch of a patch while a minor step waits. No package's suffix has a dot."""
_NOT_OUR_BRANCH: Final = ("branch-foreign", "branch-is-target")
_HOW_TO_LIFT: Final = {
    Hold.DRAFT: "mark it as ready",
    Hold.LABEL: f"remove the label `{LABELS[REVIEW]}`",
    Hold.CANCELLED: "enable its auto-merge",
    Hold.INHERITED: "enable its auto-merge",
}


@dataclass
class UpdateBranch:
    """An update branch with its packages. commit, title: set if any of them has an update."""

    name: str
    outcomes: Sequence[Outcome] = ()
    commit: str = ""
    title: str = ""
    updated: list[Outcome] = field(default_factory=list)

    @property
    def reports(self) -> list[Report]:
        """The updates that it has."""
        return [outcome.report for outcome in self.updated if outcome.report]

    def leave_to_person(self, remote: RemoteBranch, url: str = "") -> None:
        """Report that it has a commit that we did not make."""
        for outcome in self.updated:
            outcome.state, outcome.url = UpdateState.IN_REVIEW, url
            outcome.reason = f"{self.name} has a reviewer's commit and is left alone"
            outcome.reason += "" if url else "; merge or delete it to get updates again"
            outcome.hint = "merge the branch, or delete it to get updates again"
            if url:  # the host closes a pull request whose branch is deleted
                outcome.hint = "merge the pull request, or delete its branch to decline its version"
            version = remote.locked_ref(outcome.folder)
            outcome.on_branch = "" if version == outcome.version else version
            wanted = outcome.report.packages[0].to_ref if outcome.report else version
            if version and wanted != version:
                outcome.reason += f"; {short_ref(wanted)} waits for it"
            if remote.has_conflicts:
                outcome.reason += "; it conflicts with its target branch"
                outcome.hint = (
                    RESOLVE_CONFLICT if url else "resolve the conflict, or delete the branch"
                )


Fail = Callable[[str, Sequence[Outcome], PkgUpdateError], None]
"""Receives an error with its branch and the packages that it affects."""


class JobRequests:
    """The pull requests of one step. name: its `branch` option. notes: Markdown for the summary."""

    def __init__(
        self, host: Host, checkout: JobCheckout, name: str, merge_method: str, fail: Fail
    ) -> None:
        self._host, self._checkout, self._fail = host, checkout, fail
        self._name, self._merge_method = name, merge_method
        self._remotes: dict[str, RemoteBranch] = {}
        self._finished: dict[str, list[PullRequest]] = {}
        self.notes: list[str] = []

    def history(self, name: str) -> list[PullRequest]:
        """Return the pull requests of a branch. A version can move to or from its patch branch."""
        names = [name] if name == self._name else [name, name + PATCH_SUFFIX]
        return [request for branch in names for request in self._host.find(branch)]

    def finished_requests(self, name: str) -> list[PullRequest]:
        """Return the closed and merged pull requests of a branch that this run does not use."""
        if name not in self._finished:
            self._finished[name] = [r for r in self._host.find(name) if r.state != "open"]
        return self._finished[name]

    def pause_all(self, cause: PkgUpdateError) -> None:
        """Pause all, since a run that cannot read its settings would enable no auto-merge."""
        pause = Pause(f"the job failed: {cause.what}")
        try:
            requests = list(filter(self._is_from_this_job, self._host.open_requests()))
            names = dict.fromkeys(request.branch for request in requests)
            results = publish(self._host, [{name: pause} for name in names], requests, self._push)
        except PkgUpdateError as error:
            results = [Published(error=error)]
        for result in results:
            if result.error:
                self._fail(self._name, (), result.error)

    def reconcile(self, groups: list[list[UpdateBranch]], versions: Set[str]) -> None:
        """Push the branches, bring the host in line with them, and complete their outcomes.

        groups: the branches of each package. versions: as in `Pause`.
        """
        # The updates took time, so this reads again what people have done.
        by_branch: dict[str, list[PullRequest]] = defaultdict(list)
        for request in self._open_requests(groups):
            by_branch[request.branch].append(request)
        selected = {folder_key(o.folder) for group in groups for o in group[0].outcomes}
        existing = set(map(folder_key, branches.package_folders(self._checkout.start)))
        ours = [
            r for own in by_branch.values() for r in own if self._is_ours(r, existing - selected)
        ]
        _add_leftover_branches(groups, filter(self._is_from_this_job, ours))
        our_branches = {request.branch for request in ours}
        in_use = {branch.name for group in groups if group[0].outcomes for branch in group}
        leftovers = [r for r in ours if r.branch not in in_use and self._is_from_this_job(r)]

        wanted = []
        for group in groups:
            goals: dict[str, Goal] = {}
            for branch in group:
                try:
                    if branch.commit:
                        by_branch[branch.name] = self._host.find(branch.name)
                        self._require_update_branch(branch.name, by_branch[branch.name])
                        goals[branch.name] = self._goal(
                            branch, by_branch[branch.name], leftovers, _sibling_note(branch, group)
                        )
                    elif branch.name in our_branches:
                        outcomes = branch.outcomes or group[0].outcomes
                        if self._is_update_branch(branch.name, by_branch[branch.name]):
                            goals[branch.name] = self._goal_without_update(
                                branch, outcomes, versions
                            )
                except PkgUpdateError as error:
                    self._fail(branch.name, branch.updated, error)
                    if error.code not in _NOT_OUR_BRANCH:  # else its pull requests are not ours
                        goals[branch.name] = Pause(f"the job failed: {error.what}")
            wanted.append(goals)
        results = publish(self._host, wanted, chain(*by_branch.values()), self._push)
        for group, goals, result in zip(groups, wanted, results, strict=True):
            self._report(group, goals, result)

    def _open_requests(self, groups: Sequence[Sequence[UpdateBranch]]) -> list[PullRequest]:
        try:
            return self._host.open_requests()
        except PkgUpdateError as error:  # a long listing can time out where short ones do not
            problem = (
                f"Pull requests of deleted packages were not checked: {error.what}: {error.why}"
            )
            self.notes.append(escape_prose(problem))
        return [r for group in groups for r in self.history(group[0].name) if r.state == "open"]

    def _is_ours(self, request: PullRequest, unselected: Set[str]) -> bool:
        """Return whether this step may pause or close a pull request from one of its branches."""
        record = read_record(request)
        is_of_another_job = record.job not in ("", key_of(self._name))
        is_of_another_step = not unselected.isdisjoint(record.packages)
        is_for_another_branch = self._checkout.base not in ("", request.base)
        is_foreign = is_of_another_job or is_of_another_step or is_for_another_branch
        # A step that runs on the update branch itself sees no update, since the branch has it.
        return not (is_foreign or self._checkout.continues)

    def _is_from_this_job(self, request: PullRequest) -> bool:
        has_our_base = self._checkout.base in ("", request.base)
        record = read_record(request)
        # Earlier releases did not record the job. `--branch` itself can only have been ours.
        is_from_earlier_release = bool(record.versions) and not record.packages
        is_on_our_branch = is_from_earlier_release and request.branch == self._name
        return has_our_base and (record.job == key_of(self._name) or is_on_our_branch)

    def _owner(self, name: str, history: Sequence[PullRequest]) -> Owner:
        """Add what the host knows: that a head was merged, or that we proposed an update on it."""
        remote = self._remote(name)
        if any(r.state == "merged" and r.commit == remote.commit for r in history):
            return Owner.BOT
        if remote.owner is Owner.STRANGER and any(map(_has_record, history)):
            return Owner.REVIEWER
        return remote.owner

    def _is_update_branch(self, name: str, history: Sequence[PullRequest]) -> bool:
        return self._owner(name, history) is not Owner.STRANGER

    def _require_update_branch(self, name: str, history: Sequence[PullRequest]) -> None:
        """Refuse a head that would take an update without a review, or that belongs to people."""
        # A workflow that every push starts also runs on our own branch.
        is_proposed = any(r.state == "open" and _has_record(r) for r in history)
        is_target = name == self._checkout.base and not is_proposed
        if is_target or name == self._checkout.default_branch:
            raise PkgUpdateError(
                "branch-is-target",
                f"pull requests cannot come from {printable(name)}, which they would target",
                why="the update would be pushed to it without a review",
                hint=branches.BRANCH_HINT,
            )
        if not self._is_update_branch(name, history):
            raise branches.foreign_branch_error(name)

    def _goal(
        self,
        branch: UpdateBranch,
        history: Sequence[PullRequest],
        leftovers: Sequence[PullRequest],
        note: str,
    ) -> Propose | LeaveToPerson:
        still_open = [request for request in history if request.state == "open"]
        remote = self._remote(branch.name)
        is_finished = not still_open and any(r.commit == remote.commit for r in history)
        if self._owner(branch.name, history) is not Owner.BOT:
            return self._leave_to_person(branch.name, branch.outcomes)
        # A push resets reviews and checks, so an open pull request keeps its older base.
        may_stay = bool(still_open) and not any(r.must_be_rebased for r in still_open)
        stays = may_stay and remote.has_changes_of(branch.commit)
        stays = stays or (remote.is_equivalent_to(branch.commit) and not is_finished)
        reports = branch.reports
        base = "" if self._checkout.base == branch.name else self._checkout.base
        record = record_of(reports, key_of(self._name))
        # `--requests` has changed, or the package has moved, in which case only its title remains.
        replaced = [
            request
            for request in leftovers
            if is_titled_like(request, branch.title, reports)
            or set(read_record(request).packages) & set(record.packages)
        ]
        is_replaced_held = any(is_held(self._host.read_auto_merge(r)) for r in replaced)
        was_held = not still_open and any(_was_closed_while_held(r, record) for r in history)
        return Propose(
            remote.commit if stays else branch.commit,
            not stays,
            Description(base, branch.title, with_paragraph(describe(reports, job_url()), note)),
            record,
            verdict_of(reports).status == CLEAN,
            self._merge_method,
            is_replaced_held or was_held,
        )

    def _leave_to_person(self, name: str, outcomes: Sequence[Outcome]) -> LeaveToPerson:
        remote = self._remote(name)
        steps = [
            (minor_version(o.version), minor_version(remote.locked_ref(o.folder))) for o in outcomes
        ]
        return LeaveToPerson(
            has_update=remote.owner is not Owner.STRANGER,
            has_conflicts=remote.has_conflicts,
            is_later_minor=bool(steps) and all(present and own > present for present, own in steps),
        )

    def _goal_without_update(
        self, branch: UpdateBranch, outcomes: Sequence[Outcome], versions: Set[str]
    ) -> Goal:
        if self._remote(branch.name).owner is not Owner.BOT:
            return self._leave_to_person(branch.name, outcomes)
        if not outcomes:
            return Drop("its package no longer exists, or now uses a different branch")
        for outcome in outcomes:
            if outcome.state not in (UpdateState.CURRENT, UpdateState.AVAILABLE):
                why = outcome.reason or outcome.held_back
                return Pause(f"{outcome.folder}: {outcome.state}: {why}", versions)
        is_replaced = any(outcome.state is UpdateState.AVAILABLE for outcome in outcomes)
        return Drop(
            "a different pull request replaces it" if is_replaced else "the package is up to date"
        )

    def _report(
        self, group: Sequence[UpdateBranch], goals: dict[str, Goal], result: Published
    ) -> None:
        if result.error:
            self._fail(group[0].name, [o for branch in group for o in branch.updated], result.error)
            if not any(branch.updated for branch in group):
                problem = f"{group[0].name} may still be merged: {result.error.what}"
                self.notes.append(escape_prose(problem))
            return
        for branch in group:
            if isinstance(goals.get(branch.name), LeaveToPerson):
                branch.leave_to_person(self._remote(branch.name), result.url_of(branch.name))
            elif isinstance(goals.get(branch.name), Propose):
                for outcome in branch.updated:
                    outcome.state, outcome.url = (
                        result.state_of(branch.name),
                        result.url_of(branch.name),
                    )
                    outcome.reason = result.note_of(branch.name)
                    outcome.hint = _hint_for_hold(result.target_of(branch.name))
        self.notes += (f"<{url}>: {escape_prose(notice)}" for url, notice in result.unwanted)

    def _remote(self, name: str) -> RemoteBranch:
        if name not in self._remotes:
            self._remotes[name] = RemoteBranch(name, self._checkout)
        return self._remotes[name]

    def _push(self, name: str, commit: str) -> None:
        self._remotes[name].push(commit)


def _sibling_note(branch: UpdateBranch, group: Sequence[UpdateBranch]) -> str:
    """Say how a patch and the waiting update of the same package affect each other."""
    sibling = next((other for other in group if other is not branch and other.commit), None)
    if sibling is None:
        return ""
    version = escape_prose(short_ref(sibling.reports[0].packages[0].to_ref))
    if branch.name.endswith(PATCH_SUFFIX):
        return (
            f"{version} waits in a separate pull request. "
            "Merging this patch puts that one in conflict until the next run."
        )
    return (
        f"The patch {version} has a separate pull request. "
        "Once it is merged, this one is in conflict until the next run rebuilds it."
    )


def _hint_for_hold(target: Target | None) -> str:
    """Return how a held pull request gets merged; empty if no hold is what stops it."""
    if target is None or not target.notice:
        return ""
    steps = dict.fromkeys(_HOW_TO_LIFT[hold] for hold in Hold if hold in target.record.holds)
    return f"merge the pull request, or {' and '.join(steps)}"


def _has_record(request: PullRequest) -> bool:
    return bool(read_record(request).versions)


def _was_closed_while_held(request: PullRequest, wanted: Record) -> bool:
    """We close a request if its tag is gone, and the tag can come back."""
    record = read_record(request)
    is_same_update = record.versions == wanted.versions
    return record.status is Status.OBSOLETE and bool(record.holds) and is_same_update


def _add_leftover_branches(
    groups: list[list[UpdateBranch]], requests: Iterable[PullRequest]
) -> None:
    """Add branches that this run does not use: of a deleted package, a patch, or another mode."""
    used = {branch.name: group for group in groups for branch in group}
    for request in requests:
        if request.branch not in used:
            group = used.get(request.branch.removesuffix(PATCH_SUFFIX))
            if group is None:
                group = []
                groups.append(group)
            group.append(UpdateBranch(request.branch))
            used[request.branch] = group
