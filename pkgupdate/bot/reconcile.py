"""Decide what to do with our pull requests. The job and the fleet both run this.

The rule: our auto-merge is on only if this run would turn it on, and no person has objected.

Nothing here reads or writes. The actions are ordered so that a run can end after any of them, and
the next run still distinguishes what we did from what a person did:

- Auto-merge is withdrawn before anything else happens, and that is recorded at once.
- Auto-merge and the review label are recorded as ours before we add them, and until we have
  removed them. So is our last cancellation, which stays the last if enabling auto-merge fails.
- A description is replaced by a neutral one before a push outdates it.
- The clean label is removed before the push of a commit that needs a review.
"""

from collections.abc import Iterable, Iterator, Mapping, Sequence, Set
from enum import Enum, auto
from typing import Final, NamedTuple

from pkgupdate.bot.description import title_for, with_notice, without_draft_prefix
from pkgupdate.bot.hosts.host import LABELS, Description, PullRequest
from pkgupdate.bot.records import (
    RETRY,
    Hold,
    Record,
    Status,
    key_of,
    read_record,
    with_record,
    without_record,
)
from pkgupdate.util.subjects import prefix_of, with_prefix
from pkgupdate.verdict.decide import CLEAN, REVIEW

_HOLD_TEXTS: Final = {
    Hold.DRAFT: "it is a draft",
    Hold.LABEL: f"someone added the label `{LABELS[REVIEW]}`",
    Hold.CANCELLED: "its auto-merge was cancelled",
    Hold.INHERITED: "someone held the pull request that it replaces, or added a commit to that",
}
_EDITED: Final = "this branch has a reviewer's commit, so it is no longer updated or merged."
RESOLVE_CONFLICT: Final = (
    "resolve the conflict on the branch; or, to get the update again without that commit, "
    f"add `{RETRY}` to the pull request's title and delete the branch"
)
_NEUTRAL_TITLE: Final = "Update packages"
_NEUTRAL_TEXT: Final = (
    "The commits of this pull request are being replaced, so it has no report. "
    "If this text stays, see the log of the last run."
)


class Propose(NamedTuple):
    """The branch should have a pull request for an update.

    commit: the head that it should have. needs_push: the host does not have that head yet.
    description: without the hidden lines. merge_method: empty for no auto-merge.
    inherits_hold: it replaces a held pull request from a branch that this run no longer uses.
    parent_files: the files of parent charts that it changes, from the top of the repository.
    """

    commit: str
    needs_push: bool
    description: Description
    record: Record
    is_clean: bool
    merge_method: str = ""
    inherits_hold: bool = False
    parent_files: frozenset[str] = frozenset()


class Pause(NamedTuple):
    """The update is not wanted now, but may be later: it failed or is held back.

    versions: the keys of the versions on the target branch, if they are known.
    """

    why: str
    versions: Set[str] = frozenset()


class Drop(NamedTuple):
    """The update will never be wanted again."""

    why: str


class LeaveToPerson(NamedTuple):
    """The branch has a person's commit, which no verdict covers.

    has_update: one of its commits is an update. If not, it may only have the name of our branch.
    is_later_minor: it updates to a later minor version, so the commit fixes nothing in a patch.
    """

    has_update: bool = True
    has_conflicts: bool = False
    is_later_minor: bool = False


type Goal = Propose | Pause | Drop | LeaveToPerson
type Wanted = Mapping[str, Goal]
"""The goal for each branch of one package, or of packages that share a pull request."""


class Verb(Enum):
    """The kinds of action."""

    WITHDRAW = auto()
    PUSH = auto()
    CREATE = auto()
    EDIT = auto()
    LABEL = auto()
    MERGE = auto()
    CLOSE = auto()


class Action(NamedTuple):
    """One change on the host.

    request: None until the branch's pull request is created.
    value: the label or the merge method.
    may_fail: later actions do not depend on it.
    """

    verb: Verb
    branch: str
    request: PullRequest | None = None
    description: Description = Description("", "", "")
    commit: str = ""
    value: str = ""
    may_fail: bool = False


class Target(NamedTuple):
    """What one pull request should become. notice: why it is not merged, or is closed."""

    branch: str
    request: PullRequest | None
    record: Record
    notice: str = ""
    proposal: Propose | None = None


class Reconciliation(NamedTuple):
    """The result for one `Wanted`. If an action fails, the later ones must not run.

    withdrawals: run before the other actions of all packages, and even if others fail.
    """

    targets: Sequence[Target]
    withdrawals: Sequence[Action]
    actions: Sequence[Action]


def reconcile(wanted: Iterable[Wanted], requests: Sequence[PullRequest]) -> list[Reconciliation]:
    """Compare the goals with the open pull requests. Those from other branches are ignored."""
    results = []
    for goals in wanted:
        own = [r for r in requests if r.branch in goals and not _is_strangers(r, goals[r.branch])]
        targets = _targets(goals, own)
        withdrawn = list(filter(_must_withdraw, targets))
        withdrawals = [Action(Verb.WITHDRAW, t.branch, t.request) for t in withdrawn]
        actions = [action for t in targets for action in _actions(t, t in withdrawn)]
        results.append(Reconciliation(targets, withdrawals, actions))
    return results


def _is_strangers(request: PullRequest, goal: Goal) -> bool:
    """Return whether neither its commits nor the pull request itself show a trace of us."""
    if not isinstance(goal, LeaveToPerson) or goal.has_update:
        return False
    return not read_record(request).versions and LABELS[CLEAN] not in request.labels


def _targets(goals: Wanted, requests: Sequence[PullRequest]) -> list[Target]:
    """Return new pull requests first, so that they take over a hold before its owner changes."""
    oldest = {request.branch: request for request in sorted(requests, key=_age, reverse=True)}
    others = []
    for request in requests:
        goal = goals[request.branch]
        is_duplicate = request is not oldest[request.branch]
        if is_duplicate and isinstance(goal, Propose):
            goal = Drop("an earlier pull request has the same branch")
        if not isinstance(goal, Propose):
            others.append(_target_without_update(request, goal))
    dropped = [t.request for t in others if t.request and t.record.status is Status.OBSOLETE]
    replaced = [r for r in requests if not _keeps_versions(r, goals[r.branch])]
    # A patch must not arrive without the fix that a reviewer is making to it on another branch.
    is_edited = any(_may_fix_patch(goals[request.branch]) for request in requests)
    proposed = []
    for branch, goal in goals.items():
        if isinstance(goal, Propose):
            present = oldest.get(branch)
            predecessors = dropped if present else replaced
            inherits_hold = (
                goal.inherits_hold or (is_edited and not present) or any(map(_holds, predecessors))
            )
            proposed.append(_target_of_update(branch, present, goal, inherits_hold))
    return [*sorted(proposed, key=lambda target: target.request is not None), *others]


def _may_fix_patch(goal: Goal) -> bool:
    return isinstance(goal, LeaveToPerson) and not goal.is_later_minor


def _age(request: PullRequest) -> tuple[int, str]:
    return len(request.id), request.id  # hosts count upwards


def _keeps_versions(request: PullRequest, goal: Goal) -> bool:
    if isinstance(goal, LeaveToPerson):
        return goal.is_later_minor
    return isinstance(goal, Propose) and goal.record.versions == read_record(request).versions


def is_held(request: PullRequest) -> bool:
    """Return whether a person objects to merging a pull request."""
    return bool(_holds(request))


def _holds(request: PullRequest) -> frozenset[Hold]:
    """Return the ways in which people object to merging a pull request."""
    record, holds = read_record(request), set()
    if request.is_draft:
        holds.add(Hold.DRAFT)
    label_is_ours = record.status.label == LABELS[REVIEW] and Hold.LABEL not in record.holds
    # We replace the clean label, whereas a person adds the review label beside it.
    if LABELS[REVIEW] in request.labels and (LABELS[CLEAN] in request.labels or not label_is_ours):
        holds.add(Hold.LABEL)
    if not request.may_auto_merge:  # enabling it again lifts these
        holds |= record.holds & {Hold.CANCELLED, Hold.INHERITED}
        is_new_stop = request.was_cancelled and key_of(request.cancellation) != record.own_stop
        if is_new_stop and record.status.may_be_merging:
            holds.add(Hold.CANCELLED)
    return frozenset(holds)


def _target_of_update(
    branch: str, request: PullRequest | None, proposal: Propose, inherits_hold: bool
) -> Target:
    holds = _holds(request) if request else frozenset()
    if inherits_hold:
        holds |= {Hold.INHERITED}
    notice = ""
    if not proposal.is_clean:
        status = Status.REVIEW
    elif not proposal.merge_method:
        status = Status.CLEAN
    elif holds:
        status = Status.CLEAN
        why = " and ".join(text for hold, text in _HOLD_TEXTS.items() if hold in holds)
        notice = f"this is not merged automatically, because {why}."
    else:
        status = Status.MERGING
    record = proposal.record._replace(status=status, holds=holds)
    if request and status is Status.MERGING:
        record = record._replace(own_stop=_own_stop(request))
    return Target(branch, request, record, notice, proposal)


def _own_stop(request: PullRequest) -> str:
    """Return the key of the last cancellation of a pull request that nobody holds."""
    return key_of(request.cancellation) if request.was_cancelled else read_record(request).own_stop


def _target_without_update(request: PullRequest, goal: Pause | Drop | LeaveToPerson) -> Target:
    record = read_record(request)
    if isinstance(goal, Pause) and _is_overtaken(record, goal):
        goal = Drop("the package has been updated in another way")
    if isinstance(goal, Drop):
        status, notice = Status.OBSOLETE, f"closed, because {goal.why}."
    elif isinstance(goal, Pause):
        status, notice = Status.PAUSED, f"paused: {goal.why}"
    else:
        status, notice = Status.EDITED, _EDITED
        if goal.has_conflicts:
            notice += f" It conflicts with its target branch: {RESOLVE_CONFLICT}."
    record = record._replace(status=status, holds=_holds(request))
    return Target(request.branch, request, record, notice)


def _is_overtaken(record: Record, pause: Pause) -> bool:
    return bool(record.starts and pause.versions) and pause.versions.isdisjoint(record.starts)


def _must_withdraw(target: Target) -> bool:
    if not (target.request and target.request.may_auto_merge):
        return False
    if target.record.status is Status.MERGING:
        return False
    # A person's own auto-merge stays for as long as nothing about their decision has changed.
    before = read_record(target.request)
    is_unchanged = before.status is target.record.status and before.holds >= target.record.holds
    is_pushed = target.proposal is not None and target.proposal.needs_push
    return is_pushed or not is_unchanged or target.record.status is Status.OBSOLETE


def _actions(target: Target, is_withdrawn: bool) -> Iterator[Action]:
    branch, request, record, _, proposal = target
    label = record.status.label
    present = set(request.labels if request else ()) & set(LABELS.values())
    keeps_persons_label = Hold.LABEL in record.holds and label == LABELS[CLEAN]
    needs_label = present != {label} and not keeps_persons_label
    needs_label &= record.status is not Status.OBSOLETE
    if needs_label and label == LABELS[CLEAN] and LABELS[REVIEW] in present:
        # Once the record says "clean", our own review label would look like a person's.
        yield Action(Verb.LABEL, branch, request, value=label)
        needs_label = False
    # A token may be allowed to open pull requests, but not to label them. The clean label, though,
    # may be what lets another program merge.
    is_wrongly_clean = LABELS[CLEAN] in present and label != LABELS[CLEAN]
    set_label = Action(Verb.LABEL, branch, request, value=label, may_fail=not is_wrongly_clean)
    description = _description(target)
    was_edited = False
    if proposal and proposal.needs_push:
        if request and (is_withdrawn or not _has_description(request, description)):
            was_edited = True
            yield Action(Verb.EDIT, branch, request, _during_push(request, record, is_withdrawn))
        if request and needs_label and label == LABELS[REVIEW]:
            yield set_label
            needs_label = False
        yield Action(Verb.PUSH, branch, commit=proposal.commit)
    if request is None:
        yield Action(Verb.CREATE, branch, description=description)
    elif was_edited or not _has_description(request, description):
        yield Action(Verb.EDIT, branch, request, description)
    if needs_label:
        yield set_label
    if record.status is Status.OBSOLETE:
        yield Action(Verb.CLOSE, branch, request)
    # GitLab ends auto-merge at a push.
    stays_on = request and request.may_auto_merge and not (proposal and proposal.needs_push)
    if proposal and record.status is Status.MERGING and not stays_on:
        method = proposal.merge_method
        yield Action(Verb.MERGE, branch, request, commit=proposal.commit, value=method)


def _during_push(request: PullRequest, wanted: Record, is_withdrawn: bool) -> Description:
    """Return a description that is true of both commits: the push or the next edit may fail."""
    record = read_record(request)._replace(holds=wanted.holds)
    # Our withdrawal and our review label must not look like a person's then.
    if is_withdrawn or wanted.status is Status.REVIEW:
        record = record._replace(status=Status.PAUSED)
    is_same_update = record.versions == wanted.versions
    neutral = with_prefix(prefix_of(without_draft_prefix(request.title)), _NEUTRAL_TITLE)
    title = request.title if is_same_update else title_for(request, neutral)
    return Description(request.base, title, with_record(_NEUTRAL_TEXT, record))


def _description(target: Target) -> Description:
    request = target.request
    if target.proposal:
        base, title, text = target.proposal.description
        title = title_for(request, title) if request else title
    else:
        assert request
        base, title, text = request.base, request.title, without_record(request.body)
    text = with_notice(text, target.notice, is_outdated=target.record.status is Status.PAUSED)
    return Description(base, title, with_record(text, target.record))


def _has_description(request: PullRequest, wanted: Description) -> bool:
    has_body = request.body.split() == wanted.body.split()  # hosts normalize white space
    return has_body and request.title == wanted.title and wanted.base in ("", request.base)
