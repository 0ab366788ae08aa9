"""One example for each rule about holds and people's pull requests that random events can miss."""

import pytest

from pkgupdate.bot.hosts.host import LABELS, Description, PullRequest
from pkgupdate.bot.reconcile import Drop, LeaveToPerson, Pause, Propose, Verb, is_held, reconcile
from pkgupdate.bot.records import Hold, Record, Status, key_of, read_record, with_record

CLEAN, REVIEW = LABELS["clean"], LABELS["review"]
OBSOLETE = Drop("it is not the newest")


def proposal(version="1.1", **fields):
    description = Description("main", f"Update to {version}", "Text")
    record = Record(versions=(key_of(version),))
    return Propose(version, False, description, record, True, "squash")._replace(**fields)


def request_with(status, holds=(), starts=(), **fields):
    record = Record(status, frozenset(holds), starts=starts, versions=(key_of("1.1"),))
    body = with_record("Text", record)
    request = PullRequest("1", title="Update to 1.1", body=body, base="main", branch="up")
    return request._replace(**{"labels": (status.label,), **fields})


def actions(goals, *requests):
    (result,) = reconcile([goals], requests)
    return [*result.withdrawals, *result.actions]


def verbs(goal, *requests):
    return [action.verb for action in actions({"up": goal}, *requests)]


def merged_branches(goals, *requests):
    return {action.branch for action in actions(goals, *requests) if action.verb is Verb.MERGE}


def test_a_pull_request_from_another_branch_is_ignored():
    assert verbs(OBSOLETE, request_with(Status.MERGING, branch="other", may_auto_merge=True)) == []


@pytest.mark.parametrize(
    ("has_update", "trace", "is_ours"),
    [
        (False, {}, False),
        (True, {}, True),
        (False, {"labels": (CLEAN,)}, True),
        (False, {"body": request_with(Status.MERGING).body}, True),
    ],
)
def test_any_trace_of_us_withdraws_auto_merge_from_a_persons_commit(has_update, trace, is_ours):
    request = PullRequest("1", branch="up", may_auto_merge=True, **trace)
    assert verbs(LeaveToPerson(has_update), request)[:1] == [Verb.WITHDRAW] * is_ours


def test_a_new_patch_waits_for_the_fix_that_a_reviewer_makes_on_another_branch():
    goals = {"minor": LeaveToPerson(), "up": proposal()}
    edited = request_with(Status.REVIEW, id="2", branch="minor")
    assert merged_branches(goals, edited) == set()
    assert merged_branches(goals, edited, request_with(Status.CLEAN)) == {"up"}


def test_a_hold_from_a_branch_that_is_no_longer_used_is_inherited():
    assert Verb.MERGE in verbs(proposal())
    assert Verb.MERGE not in verbs(proposal(inherits_hold=True))


@pytest.mark.parametrize(
    ("goal_of_held", "holds_new", "holds_open"),
    [
        (OBSOLETE, True, True),
        (proposal("2.0"), True, False),
        (Pause("held back"), True, False),
        (proposal("1.1"), False, False),
    ],
    ids=["closed", "other version", "paused", "same version"],
)
def test_a_hold_passes_to_the_pull_request_that_takes_over(goal_of_held, holds_new, holds_open):
    goals = {"held": goal_of_held, "up": proposal()}
    held = request_with(Status.CLEAN, id="2", branch="held", is_draft=True)
    assert merged_branches(goals, held) == (set() if holds_new else {"up"})
    with_open = merged_branches(goals, held, request_with(Status.CLEAN))
    assert with_open == (set() if holds_open else {"up"})


@pytest.mark.parametrize(
    ("pull_request", "expected"),
    [
        (request_with(Status.REVIEW), False),
        (request_with(Status.REVIEW, labels=(CLEAN, REVIEW)), True),
        (request_with(Status.MERGING, labels=(REVIEW,)), True),
        (request_with(Status.CLEAN, [Hold.CANCELLED]), True),
        (request_with(Status.CLEAN, [Hold.CANCELLED], may_auto_merge=True), False),
        (request_with(Status.MERGING), False),
    ],
)
def test_only_a_persons_label_or_cancellation_is_a_hold(pull_request, expected):
    assert is_held(pull_request) is expected


def test_a_held_pull_request_names_its_hold():
    (result,) = reconcile([{"up": proposal()}], [request_with(Status.CLEAN, is_draft=True)])
    assert result.targets[0].notice.endswith("because it is a draft.")


def test_a_new_hold_withdraws_auto_merge_that_a_person_enabled():
    approved = request_with(Status.REVIEW, may_auto_merge=True, is_draft=True)
    assert verbs(proposal(is_clean=False), approved)[0] is Verb.WITHDRAW


def test_auto_merge_is_withdrawn_before_another_attempt_to_close():
    assert verbs(OBSOLETE, request_with(Status.OBSOLETE, may_auto_merge=True))[0] is Verb.WITHDRAW


@pytest.mark.parametrize(("starts", "versions"), [((), {"bb"}), (("aa",), set())])
def test_a_paused_update_is_not_closed_on_unknown_versions(starts, versions):
    paused = request_with(Status.PAUSED, starts=starts)
    assert Verb.CLOSE not in verbs(Pause("held back", versions), paused)


def test_nothing_is_pushed_or_withdrawn_without_a_cause():
    armed = request_with(Status.MERGING, may_auto_merge=True)
    assert verbs(proposal(), armed) == []
    assert Verb.WITHDRAW not in verbs(proposal(is_clean=False), request_with(Status.MERGING))
    assert verbs(proposal(needs_push=True), armed) == [Verb.PUSH, Verb.MERGE]


def test_a_pull_request_for_a_review_is_labelled_before_its_commit_arrives():
    for_review = proposal("2.0", is_clean=False, needs_push=True)
    steps = verbs(for_review, request_with(Status.CLEAN))
    assert steps.index(Verb.LABEL) < steps.index(Verb.PUSH)
    assert Verb.LABEL in verbs(for_review)


def test_our_review_label_is_removed_before_it_could_look_like_a_persons():
    assert verbs(proposal(), request_with(Status.REVIEW)) == [Verb.LABEL, Verb.EDIT, Verb.MERGE]


@pytest.mark.parametrize(
    ("goal", "was_merging"),
    [(proposal("2.0", is_clean=False), False), (proposal("1.2", merge_method=""), True)],
)
def test_the_record_during_a_push_claims_our_label_and_our_withdrawal(goal, was_merging):
    request = request_with(Status.MERGING, may_auto_merge=was_merging)
    planned = actions({"up": goal._replace(needs_push=True)}, request)
    first_edit = next(action for action in planned if action.verb is Verb.EDIT)
    assert read_record(request._replace(body=first_edit.description.body)).status is Status.PAUSED


def test_a_new_title_keeps_the_prefix_that_makes_a_draft():
    draft = request_with(Status.CLEAN, is_draft=True, title="Draft: Update to 1.1")
    planned = actions({"up": proposal("1.2", needs_push=True)}, draft)
    titles = [action.description.title for action in planned if action.verb is Verb.EDIT]
    assert titles == ["Draft: Update packages", "Draft: Update to 1.2"]


@pytest.mark.parametrize("change", [{"base": "release"}, {"title": "Update to 1.0"}])
def test_a_wrong_target_branch_or_title_is_corrected_before_a_merge(change):
    assert verbs(proposal(), request_with(Status.MERGING, **change)) == [Verb.EDIT, Verb.MERGE]


def test_the_clean_label_is_never_on_a_commit_that_is_not_clean():
    steps = verbs(proposal("1.2", needs_push=True), request_with(Status.REVIEW, labels=()))
    assert steps.index(Verb.PUSH) < steps.index(Verb.LABEL)
    held = request_with(Status.CLEAN, labels=(CLEAN, REVIEW))
    assert Verb.LABEL in verbs(proposal(is_clean=False), held)


def test_a_withdrawal_is_recorded_before_a_push_and_the_report_returns_after_it():
    approved = request_with(Status.REVIEW, may_auto_merge=True)
    steps = verbs(proposal(is_clean=False, needs_push=True), approved)
    assert steps == [Verb.WITHDRAW, Verb.EDIT, Verb.PUSH, Verb.EDIT]


@pytest.mark.parametrize("needs_push", [True, False])
@pytest.mark.parametrize("status", [Status.CLEAN, Status.REVIEW])
def test_nothing_is_pushed_for_a_review_unless_the_clean_label_is_removed(status, needs_push):
    goal = proposal(is_clean=False, needs_push=needs_push)
    planned = actions({"up": goal}, request_with(status, labels=(CLEAN,)))
    (position,) = (n for n, action in enumerate(planned) if action.verb is Verb.LABEL)
    assert not planned[position].may_fail
    assert Verb.PUSH not in [action.verb for action in planned[:position]]


def test_a_token_that_cannot_label_still_proposes_updates():
    goal = proposal(is_clean=False, needs_push=True)
    planned = actions({"up": goal}, request_with(Status.REVIEW, labels=()))
    assert [action.may_fail for action in planned if action.verb is Verb.LABEL] == [True]
