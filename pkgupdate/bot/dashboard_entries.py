"""Sort a job's outcomes by what they need, and say what a person should do next."""

from collections.abc import Sequence
from enum import StrEnum
from pathlib import Path
from typing import Final, NamedTuple

from pkgupdate.advice import command, update_of_several
from pkgupdate.bot.checks import Checks
from pkgupdate.bot.description import verdict_of
from pkgupdate.bot.merging import name_checks
from pkgupdate.bot.records import RETRY
from pkgupdate.bot.states import UpdateState
from pkgupdate.bot.summary import Outcome
from pkgupdate.report.reason_words import plain_words
from pkgupdate.sources.host_tokens import GITHUB_COM_TOKEN
from pkgupdate.verdict.notes import UNREAD_NOTES_CAUSE

_LISTED: Final = 4
_BROKEN: Final = {
    "build-failed": "kustomization",
    "broken-file": "file",
    "invalid-combination": "resource",
    "schema-violation": "resource",
}
"""The warnings with which a branch cannot be deployed, and what they are about."""
_UNREAD_NOTES_STEP: Final = (
    f"the next run tries again; for github.com's rate limit, give the job `{GITHUB_COM_TOKEN}`; "
    "if the notes stay unreadable, read them yourself and merge, "
    f"or waive `not-checked/{UNREAD_NOTES_CAUSE}`"
)


class Need(StrEnum):
    """What a package needs, the most urgent first. The values are stored, as parts of hashes."""

    FIX = "failure"
    MERGE = "merge"
    """The host should merge it. It needs a person only if that takes too long."""
    UPSTREAM = "upstream"
    RELEASE_HOLD = "hold"
    REVIEW = "review"
    QUIET_BRANCH = "quiet-branch"
    """It follows a branch, whose newest commit may never reach the minimum age."""
    TIME = "time"
    DECLINED = "declined"
    NOTHING = "nothing"


class Entry(NamedTuple):
    """One row of the dashboard. The texts are not escaped."""

    need: Need
    cause: str = ""
    next_step: str = ""


def entry_for(outcome: Outcome) -> Entry:
    """Describe an outcome."""
    match outcome.state:
        case UpdateState.FAILED:
            return Entry(Need.FIX, outcome.reason, outcome.hint or "read the job's log")
        case UpdateState.MERGING:
            return Entry(Need.MERGE, outcome.reason or "it merges when its checks pass")
        case UpdateState.IN_REVIEW | UpdateState.PUSHED | UpdateState.AVAILABLE:
            return entry_for_update(outcome)
        case UpdateState.DECLINED:
            return _entry_for_decline(outcome)
        case UpdateState.HELD_BACK:
            return _entry_without_update(outcome)
        case _:
            return Entry(Need.NOTHING)


def entry_for_update(outcome: Outcome, others: Sequence[Outcome] = ()) -> Entry:
    """Describe an update that waits for a person. others: those that share its pull request."""
    if outcome.report is None:  # its parent's update moves it, and has a row of its own
        return Entry(Need.TIME, outcome.reason)
    if outcome.hint:
        return Entry(Need.RELEASE_HOLD, outcome.reason, outcome.hint)
    verdict = verdict_of([o.report for o in (outcome, *others) if o.report])
    cause = (
        f"it needs a review: {plain_words(verdict.reasons)}" if verdict.reasons else "it is clean"
    )
    unread = [reason.text for reason in verdict.reasons if reason.cause == UNREAD_NOTES_CAUSE]
    cause = "; ".join(filter(None, (cause, *unread[:_LISTED], outcome.reason)))
    if unread and len(unread) == len(verdict.reasons):
        return Entry(Need.REVIEW, cause, _UNREAD_NOTES_STEP)
    broken = next((_BROKEN[r.check] for r in verdict.reasons if r.check in _BROKEN), "")
    merge = f"fix the {broken} on the branch, then merge" if broken else "merge"
    if outcome.state is UpdateState.IN_REVIEW:
        step = f"{merge} the pull request, or close it to decline"
        package = outcome.report.packages[0]
        if package.steps > 1:
            jump = update_of_several((Path(o.folder), package.newest) for o in (outcome, *others))
            step += f"; to jump, run `{jump}`"
        return Entry(Need.REVIEW, cause, step)
    if outcome.state is UpdateState.PUSHED:
        return Entry(Need.REVIEW, cause, f"{merge} the update branch")
    update = command("update", Path(outcome.folder), ref=outcome.report.packages[0].to_ref)
    return Entry(Need.REVIEW, cause, f"run `{update}`, or let the job open pull requests")


def _entry_for_decline(outcome: Outcome) -> Entry:
    # GitHub cannot reopen a pull request whose branch was deleted.
    retry = f"to take it after all, add `{RETRY}` to the pull request's title"
    root = Path(outcome.folder)
    if outcome.choice and outcome.choice.is_only_recorded:
        cause = "recording the upgrade by hand was declined, and all updates wait for that"
        merge = command("update", root, "--original", outcome.version, ref=outcome.choice.ref)
        return Entry(Need.RELEASE_HOLD, cause, f"{retry}; to merge that release, run `{merge}`")
    if outcome.choice and outcome.choice.after_step:
        cause = f"it was declined, and {outcome.choice.after_step} is proposed only after it"
        skip = command("update", root, ref=outcome.choice.after_step)
        step = f"{retry}; to skip it, run `{skip}`; to stay, set `range: patch`"
        return Entry(Need.RELEASE_HOLD, cause, step)
    return Entry(Need.DECLINED, retry)


def _entry_without_update(outcome: Outcome) -> Entry:
    if outcome.hint:
        return Entry(Need.UPSTREAM, outcome.held_back, outcome.hint)
    choice = None if outcome.depth else outcome.choice  # a later stage can take an older commit
    if choice and choice.is_waiting and choice.target.kind == "branch":
        step = "this branch changes too often for the minimum age: follow a tag, or lower the age"
        return Entry(Need.QUIET_BRANCH, outcome.held_back, step)
    return Entry(Need.TIME, outcome.held_back)


def entry_for_stuck_merge(checks: Checks) -> Entry:
    """Name what keeps the host from merging a clean update."""
    start = "run the workflow for pull requests, and use a token whose pushes start workflows"
    if checks.failed:
        cause, step = f"{name_checks(checks.failed)} failed", "fix the check, or run it again"
    elif checks.manual:
        cause = f"a person must start or approve {name_checks(checks.manual)}"
        step = "do so, or make the job optional"
    elif checks.missing:
        cause, step = f"{name_checks(checks.missing)} never started", start
    elif checks.running:
        cause = f"{name_checks(checks.running)} did not finish"
        step = "see whether a runner is online"
    elif not checks.started:
        cause, step = "no check has started", start
    else:
        cause, step = "its checks passed", "look for a missing approval or a branch rule"
    return Entry(Need.MERGE, f"it is clean, but not merged: {cause}", step)
