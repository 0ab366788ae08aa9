"""Turn a job's update branches into goals, and reconcile its pull requests with them."""

from collections import defaultdict
from collections.abc import Callable, Iterable, Sequence, Set
from dataclasses import dataclass, field
from functools import cached_property
from itertools import chain
from typing import Final

from pkgupdate.bot import branches
from pkgupdate.bot.assignment import Assignment
from pkgupdate.bot.branch_names import INPUTS_SUFFIX, BranchNames, is_numbered
from pkgupdate.bot.branches import JobCheckout, Owner, RemoteBranch
from pkgupdate.bot.description import describe, is_titled_like, verdict_of, with_paragraph
from pkgupdate.bot.grouping import RELEASE, has_one_branch
from pkgupdate.bot.hosts.host import LABELS, Description, Host, PullRequest
from pkgupdate.bot.merged_branches import delete_merged_branches
from pkgupdate.bot.merging import CloneFacts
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
    merge_time,
    read_record,
    record_of,
)
from pkgupdate.bot.runner import job_url
from pkgupdate.bot.states import UpdateState
from pkgupdate.bot.summary import Outcome
from pkgupdate.errors import PkgUpdateError
from pkgupdate.planning.versions.answers import Arrival
from pkgupdate.planning.versions.version_range import minor_version
from pkgupdate.report.markdown import escape_prose
from pkgupdate.report.report import Report, short_ref
from pkgupdate.secrets.printable import printable
from pkgupdate.verdict.decide import CLEAN, REVIEW

_NOT_OUR_BRANCH: Final = ("branch-foreign", "branch-is-target")
_ONLY_INPUTS: Final = (
    "This applies your edited values or rules to the present version. "
    "Closing it does not decline a newer version."
)
_HOW_TO_LIFT: Final = {
    Hold.DRAFT: "mark it as ready",
    Hold.LABEL: f"remove the label `{LABELS[REVIEW]}`",
    Hold.CANCELLED: "enable its auto-merge",
    Hold.INHERITED: "enable its auto-merge",
}


@dataclass
class UpdateBranch:
    """An update branch.

    outcomes: the packages that its pull request may be about. wanted: those to update on it.
    is_release: they take one release. commit, title: set if any of them was `updated`.
    """

    name: str
    outcomes: Sequence[Outcome] = ()
    wanted: Sequence[Outcome] = ()
    is_release: bool = False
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
        self.names = BranchNames(host, name, checkout.start)
        self.notes: list[str] = []

    def merge_time(self, arrival: Arrival) -> int:
        """See `RunOptions`."""
        return merge_time(self._merged, arrival)

    @cached_property
    def _merged(self) -> list[PullRequest]:
        merged = self._host.merged_requests(self._name)
        return [request for request in merged if self._checkout.base in ("", request.base)]

    def assign_branches(self, mode: str, outcomes: Sequence[Outcome]) -> list[UpdateBranch]:
        """Return the branches to update, and those on which a pull request may be left."""
        assignment = Assignment(self.names, self._checkout, mode)
        for outcome in outcomes:
            try:
                # Without its record, only this finds the pull request of a stopped package.
                has_stopped = mode == RELEASE and (outcome.waits_for_earlier_stage or outcome.error)
                if outcome.is_proposed or has_stopped:
                    assignment.read_requests(outcome)
            except PkgUpdateError as error:
                self._fail(outcome.folder, [outcome], error)
        assignment.assign([outcome for outcome in outcomes if outcome.is_wanted])
        members: dict[str, list[Outcome]] = defaultdict(list)
        for name, own in chain(assignment.earlier.items(), assignment.updates.items()):
            members[name] += own
        for outcome in outcomes:
            members[assignment.usual_branch(outcome)].append(outcome)
        if has_one_branch(mode):
            members[self._name] = members.pop(self._name, [])  # the last one stays checked out
        return [
            UpdateBranch(name, [*dict.fromkeys(own)], assignment.updates[name], mode == RELEASE)
            for name, own in members.items()
        ]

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

    def reconcile(
        self, assigned: Sequence[UpdateBranch], outcomes: Sequence[Outcome], versions: Set[str]
    ) -> None:
        """Push the branches, bring the host in line with them, and complete their outcomes.

        versions: as in `Pause`.
        """
        # The updates took time, so this reads again what people have done.
        by_branch: dict[str, list[PullRequest]] = defaultdict(list)
        for request in self._open_requests(outcomes):
            by_branch[request.branch].append(request)
        selected = {folder_key(outcome.folder) for outcome in outcomes}
        existing = set(map(folder_key, self.names.package_folders))
        ours = [
            r for own in by_branch.values() for r in own if self._is_ours(r, existing - selected)
        ]
        our_branches = {request.branch for request in ours}
        by_name = {branch.name: branch for branch in assigned}
        for request in filter(self._is_from_this_job, ours):
            # It may be of a deleted package, of a patch, of a release or of another mode.
            recorded = _recorded_packages(request, outcomes)
            by_name.setdefault(request.branch, UpdateBranch(request.branch, recorded))
        earlier = [(r, by_name[r.branch]) for r in ours if r.branch in by_name]
        groups = _linked_branches(b for b in by_name.values() if b.commit or b.name in our_branches)

        wanted = []
        for group in groups:
            goals: dict[str, Goal] = {}
            for branch in group:
                try:
                    if branch.commit:
                        by_branch[branch.name] = self._host.find(branch.name)
                        self._require_update_branch(branch.name, by_branch[branch.name])
                        goals[branch.name] = self._goal(
                            branch, by_branch[branch.name], earlier, _sibling_note(branch, group)
                        )
                    elif self._is_update_branch(branch.name, by_branch[branch.name]):
                        goals[branch.name] = self._goal_without_update(branch, versions)
                except PkgUpdateError as error:
                    self._fail(branch.name, branch.updated, error)
                    if error.code not in _NOT_OUR_BRANCH:  # else its pull requests are not ours
                        goals[branch.name] = Pause(f"the job failed: {error.what}")
            wanted.append(goals)
        requests = list(chain(*by_branch.values()))
        clone = CloneFacts(self._checkout.has_ci, branches.commit_time)
        results = publish(self._host, wanted, requests, self._push, clone)
        for group, goals, result in zip(groups, wanted, results, strict=True):
            self._report(group, goals, result)
        # Gitea closes a branch's pull request a while after its deletion, even a new one. So a
        # branch is deleted last, and never in order to push it again.
        in_use = {r.branch for r in requests if r.state == "open"}.union(*wanted)
        self._delete_merged_branches(in_use.difference(*(result.merged for result in results)))

    def _delete_merged_branches(self, in_use: Set[str]) -> None:
        def merged() -> list[PullRequest]:
            return list(filter(self._is_from_this_job, self._host.merged_requests(self._name)))

        if not self._checkout.continues:
            problems = delete_merged_branches(self._name, self._checkout, in_use, merged)
            self.notes += map(escape_prose, problems)

    def _open_requests(self, outcomes: Sequence[Outcome]) -> list[PullRequest]:
        try:
            return self._host.open_requests()
        except PkgUpdateError as error:  # a long listing can time out where short ones do not
            problem = (
                f"Pull requests of deleted packages were not checked: {error.what}: {error.why}"
            )
            self.notes.append(escape_prose(problem))
        self.names.requests_of.cache_clear()
        requests = dict.fromkeys(r for outcome in outcomes for r in self.names.history(outcome))
        return [request for request in requests if request.state == "open"]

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
        earlier: Sequence[tuple[PullRequest, UpdateBranch]],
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
        text = describe(reports, job_url(), is_release=branch.is_release)
        return Propose(
            remote.commit if stays else branch.commit,
            not stays,
            Description(base, branch.title, with_paragraph(text, note)),
            record,
            verdict_of(reports).status == CLEAN,
            self._merge_method,
            self._inherits_hold(branch, record, still_open, earlier),
            frozenset(r.site.path(change.path) for r in reports for change in r.follow_ups),
        )

    def _inherits_hold(
        self,
        branch: UpdateBranch,
        record: Record,
        still_open: Sequence[PullRequest],
        earlier: Sequence[tuple[PullRequest, UpdateBranch]],
    ) -> bool:
        """Return whether a package comes to a branch from a pull request that someone held."""
        # A pull request without a record is about whatever its branch is for.
        present = {key for r in still_open for key in read_record(r).packages or record.packages}
        members = zip(branch.updated, record.packages, record.versions, strict=True)
        arriving = {outcome: version for outcome, key, version in members if key not in present}
        for request, other in earlier:
            leaving = {outcome.folder for outcome in _recorded_packages(request, arriving)}
            leaving -= {outcome.folder for outcome in other.updated}
            # Of a package whose move Git does not show, only the title remains.
            has_moved = not other.outcomes and is_titled_like(request, branch.title, branch.reports)
            # A package that left a release's pull request in an earlier run is not in its record.
            is_other_release = other is not branch and is_numbered(other.name)
            may_have_left = is_other_release and _releases(arriving) & _releases(other.updated)
            if (leaving or has_moved or may_have_left) and is_held(
                self._host.read_auto_merge(request)
            ):
                return True
        return any(
            _was_closed_while_held(request, version)
            for outcome, version in arriving.items()
            for request in self.names.history(outcome)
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

    def _goal_without_update(self, branch: UpdateBranch, versions: Set[str]) -> Goal:
        outcomes = branch.outcomes
        owner = self._remote(branch.name).owner
        waiting = next((outcome for outcome in outcomes if outcome.waits_for_earlier_stage), None)
        if waiting and owner is Owner.REVIEWER:  # they may not know that staging went back
            return Pause(_why_paused(waiting))
        if owner is not Owner.BOT:
            return self._leave_to_person(branch.name, outcomes)
        if not outcomes:
            return Drop("its package no longer exists, or now uses a different branch")
        is_for_inputs = branch.name != self._name and branch.name.endswith(INPUTS_SUFFIX)
        if is_for_inputs and any(outcome.has_current_inputs for outcome in outcomes):
            return Drop("the package has no edited inputs left to apply")
        # Only the branch's own update can replace it, and not a patch beside that.
        deciding = [outcome for outcome in outcomes if not outcome.is_patch] or outcomes
        if any(outcome.state is UpdateState.AVAILABLE for outcome in branch.wanted or deciding):
            return Drop("a different pull request replaces it")
        for outcome in outcomes:
            if outcome.state not in (UpdateState.CURRENT, UpdateState.AVAILABLE):
                return Pause(_why_paused(outcome), versions)
        return Drop("the package is up to date")

    def _report(
        self, group: Sequence[UpdateBranch], goals: dict[str, Goal], result: Published
    ) -> None:
        if result.error:
            failed = [branch for branch in group if branch.name not in result.merged]
            name = (failed or group)[0].name
            self._fail(name, [o for branch in failed for o in branch.updated], result.error)
            if not any(branch.updated for branch in group):
                problem = f"{name} may still be merged: {result.error.what}"
                self.notes.append(escape_prose(problem))
            group = [branch for branch in group if branch.name in result.merged]
        for branch in group:
            if isinstance(goals.get(branch.name), LeaveToPerson):
                branch.leave_to_person(self._remote(branch.name), result.url_of(branch.name))
            elif isinstance(goals.get(branch.name), Propose):
                blocked_by = result.why_blocked(branch.name, self._host)
                for outcome in branch.updated:
                    outcome.state, outcome.url = (
                        result.state_of(branch.name),
                        result.url_of(branch.name),
                    )
                    outcome.reason = result.note_of(branch.name) or blocked_by
                    outcome.is_blocked = bool(blocked_by)
                    outcome.hint = _hint_for_hold(result.target_of(branch.name))
        if not result.error:
            self.notes += (f"<{url}>: {escape_prose(notice)}" for url, notice in result.unwanted)

    def _remote(self, name: str) -> RemoteBranch:
        if name not in self._remotes:
            self._remotes[name] = RemoteBranch(name, self._checkout)
        return self._remotes[name]

    def _push(self, name: str, commit: str) -> None:
        self._remotes[name].push(commit)


def _why_paused(outcome: Outcome) -> str:
    why = f"{outcome.folder}: {outcome.state}: {outcome.reason or outcome.held_back}"
    # To be sure of the revert, every run with level stages would have to fetch their history.
    if outcome.waits_for_earlier_stage:
        return f"do not merge, since the earlier stage may have reverted this version; {why}"
    return why


def _sibling_note(branch: UpdateBranch, group: Sequence[UpdateBranch]) -> str:
    """Say how a patch and the waiting update of the same package affect each other."""
    if all(outcome.is_for_inputs for outcome in branch.updated):
        return _ONLY_INPUTS
    folders = {outcome.folder for outcome in branch.updated}
    others = (outcome for other in group if other is not branch for outcome in other.updated)
    sibling = next(
        (outcome for outcome in others if outcome.folder in folders and not outcome.is_for_inputs),
        None,
    )
    if not (sibling and sibling.report):
        return ""
    version = escape_prose(short_ref(sibling.report.packages[0].to_ref))
    if not sibling.is_patch:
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


def _was_closed_while_held(request: PullRequest, version: str) -> bool:
    """We close a request if its tag is gone, and the tag can come back."""
    record = read_record(request)
    return record.status is Status.OBSOLETE and bool(record.holds) and version in record.versions


def _recorded_packages(request: PullRequest, outcomes: Iterable[Outcome]) -> list[Outcome]:
    recorded = set(read_record(request).packages)
    return [o for o in outcomes if not recorded.isdisjoint(map(folder_key, (o.folder, *o.former)))]


def _releases(outcomes: Iterable[Outcome]) -> set[object]:
    return {(o.addon.key, o.choice.target.ref) for o in outcomes if o.addon and o.choice}


def _linked_branches(update_branches: Iterable[UpdateBranch]) -> list[list[UpdateBranch]]:
    """Group the branches that share a package: none may close before its successor exists."""
    groups: list[tuple[set[str], list[UpdateBranch]]] = []
    for branch in update_branches:
        folders = {outcome.folder for outcome in branch.outcomes}
        linked = [group for group in groups if group[0] & folders]
        groups = [group for group in groups if not group[0] & folders]
        members = [member for _, earlier in linked for member in earlier]
        groups.append((folders.union(*(own for own, _ in linked)), [*members, branch]))
    return [members for _, members in groups]
