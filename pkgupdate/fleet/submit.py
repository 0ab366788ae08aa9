"""Push a repository's update branches together, then open their pull requests."""

import time
from base64 import b64encode
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Final

from pkgupdate.bot.hosts.commands import TIMEOUT
from pkgupdate.bot.seal import makes_same_changes, with_seal
from pkgupdate.bot.states import UpdateState
from pkgupdate.errors import PkgUpdateError
from pkgupdate.fleet.hosted import publish_updates, pull_request_body
from pkgupdate.fleet.orders import Batch, Order, Prepared
from pkgupdate.fleet.outcome import PackageOutcome
from pkgupdate.fleet.request_command import RequestCommand, fill_placeholders, request_failed_error
from pkgupdate.fleet.requests import BRANCHES, PENDING, read_requests
from pkgupdate.git.repository.commit import commit_title
from pkgupdate.report.verdict import decide_verdict
from pkgupdate.upstream.downstream import (
    IN_THE_WAY,
    NOT_ASKED,
    STALE,
    CommitDraft,
    Downstream,
    RefChange,
)

_ENCODED: Final = "{base64}"
"""Requests base64 for the rest of a push option, as Gitea needs for multi-line text."""
_MAX_BRANCHES: Final = 10
"""GitLab opens at most this many merge requests per push."""
_COMMAND_SECONDS: Final = 10
"""The seconds that a marker reserves for each command."""
_REFRESH: Final = "Refresh: "
"""Starts the message of a marker whose pull request exists and only needs a new description."""
_ALREADY_PUSHED: Final = ("no new changes", "new commit is same with old commit")
"""The replies of Gerrit and Gitea to a commit that a lost worker has already pushed."""
_CLOSED: Final = " closed"
"""Ends Gerrit's reply for an abandoned change, which is not reopened."""


def submit_updates(
    batch: Batch, repository: Downstream, prepared: list[Prepared]
) -> list[PackageOutcome]:
    """Commit and push the updates, and open their pull requests.

    A branch that changed since the survey is left alone. A dry run only detects updates that are
    already submitted.
    """
    tips = _commit_updates(batch, repository, prepared)
    outcomes = [update.outcome for update in prepared]
    unchanged = {
        number
        for number, tip in tips.items()
        if _is_request_unchanged(batch, repository, prepared[number].order, tip)
    }

    # A known host has its own way to open pull requests. The others need commands or push options.
    if not batch.dry_run:
        hosted = {n: tips.pop(n) for n in list(tips) if prepared[n].order.hand_in.host}
        for number, outcome in publish_updates(batch, repository, prepared, hosted, unchanged):
            outcomes[number] = outcome

    # An open request that makes the same change keeps its commit, and with it its approvals.
    for number in unchanged & tips.keys():
        order = prepared[number].order
        assert order.present
        if _needs_request_command(order):
            tips[number] = order.present.commit
        else:
            outcomes[number] = replace(outcomes[number], state=UpdateState.IN_REVIEW)
            del tips[number]
    if batch.dry_run:
        return outcomes

    for number in tips:
        prepared[number] = _with_refresh_decided(repository, prepared[number])
    for number, state in _concurrently_pushed_updates(batch, repository, prepared, tips).items():
        outcomes[number] = replace(outcomes[number], state=state)
        del tips[number]
    return _push_and_open_requests(batch, repository, prepared, outcomes, tips)


def _commit_updates(
    batch: Batch, repository: Downstream, prepared: Sequence[Prepared]
) -> dict[int, str]:
    """Commit all updates together, and return the tip of each one that has commits."""
    drafts: list[CommitDraft] = []
    last_drafts: dict[int, int] = {}
    for number, update in enumerate(prepared):
        for draft in update.drafts:
            edits = repository.normalize_line_endings(batch.tip, draft.edits)
            follows_a_step = number in last_drafts
            parent = f":{len(drafts)}" if follows_a_step else draft.parent
            last_drafts[number] = len(drafts)
            drafts.append(draft._replace(parent=parent, edits=edits))
    return _make_commits(repository, drafts, last_drafts)


def _with_refresh_decided(repository: Downstream, update: Prepared) -> Prepared:
    if not update.order.is_open:
        return update
    refreshes = _needs_description_update(repository, update.order)
    return replace(update, order=update.order._replace(refreshes=refreshes))


def _push_and_open_requests(
    batch: Batch,
    repository: Downstream,
    prepared: list[Prepared],
    outcomes: list[PackageOutcome],
    tips: Mapping[int, str],
) -> list[PackageOutcome]:
    """Push the branches with their markers, then open or refresh the pull requests."""
    markers = _make_pending_markers(batch, repository, prepared, tips)
    unopened: dict[int, str] = {}
    for options, numbers in _group_by_push_options(batch, prepared, tips):
        changes = [
            c for n in numbers for c in _ref_changes(batch, prepared[n], tips[n], markers.get(n))
        ]
        try:
            refused = repository.push(changes, options)
        except PkgUpdateError as error:
            for number in numbers:
                outcomes[number] = replace(outcomes[number], state=UpdateState.FAILED, error=error)
                markers.pop(number, None)  # the state of the server is unknown
            continue
        for number in numbers:
            outcomes[number] = _push_outcome(batch, repository, prepared[number], refused)
            reply = refused.get(prepared[number].order.branch, "")
            if reply.startswith(NOT_ASKED) and not prepared[number].order.is_open:
                markers[number], unopened[number] = "", reply.removeprefix(NOT_ASKED)
            if why := refused.get(_pending_ref(prepared[number].order)):
                markers[number] = ""
                if (
                    why == STALE and outcomes[number].state is UpdateState.HANDED_IN
                ):  # by another run
                    outcomes[number] = replace(outcomes[number], state=UpdateState.WAITING)
    _open_pull_requests(batch, repository, prepared, outcomes, tips, markers, unopened)
    return outcomes


def _concurrently_pushed_updates(
    batch: Batch, repository: Downstream, prepared: list[Prepared], tips: Mapping[int, str]
) -> dict[int, UpdateState]:
    """Return the updates that a concurrent run has pushed; it opens their pull requests.

    Runs that start in the same second make identical commits, so a push cannot detect this. Markers
    left by a lost worker of this run are adopted into `prepared`.
    """
    orders = {n: prepared[n].order for n in tips if _needs_request_command(prepared[n].order)}
    if not orders:
        return {}
    names = [name for order in orders.values() for name in (order.branch, _pending_ref(order))]
    _, refs = repository.all_refs(names)
    found = {}
    for number, order in orders.items():
        marker = refs.get(_pending_ref(order), "")
        is_new = marker not in ("", order.pending)
        if is_new and _read_pending_marker(repository, marker) == _pending_marker_subject(
            batch, order
        ):
            prepared[number] = replace(prepared[number], order=order._replace(pending=marker))
        elif not order.is_open and refs.get(order.branch) == tips[number]:
            found[number] = UpdateState.WAITING if marker else UpdateState.IN_REVIEW
    return found


def _read_pending_marker(repository: Downstream, marker: str) -> str:
    try:
        repository.fetch_trees([marker])
        return repository.read_commit_message(marker)[1]
    except PkgUpdateError:  # the run that made it has just deleted it
        return ""


def _needs_description_update(repository: Downstream, order: Order) -> bool:
    """Return whether an existing branch needs `updateCommand` instead of `command`."""
    if order.pending:
        return _read_pending_marker(repository, order.pending).startswith(_REFRESH)
    return bool(order.hand_in.update_command)


def _pending_marker_subject(batch: Batch, order: Order) -> str:
    """Return the commit message of a marker."""
    return f"{_REFRESH if order.refreshes else 'Hand in: '}run {batch.run}\n"


def _ref_change_for_retry(
    repository: Downstream, order: Order, tip: str, marker: str
) -> RefChange | None:
    """Return the ref change that makes the next run retry a failed command."""
    if not marker:  # deleting the branch of an existing pull request would close it
        return None if order.refreshes else RefChange(order.branch, "", tip)
    if order.refreshes:
        expired = "pkgupdate <> 1 +0000"
        (tip,) = repository.make_commits(
            [CommitDraft(tip, expired, expired, f"{_REFRESH}failed\n", ())]
        )
    return RefChange(_pending_ref(order), tip, marker)


def _make_pending_markers(
    batch: Batch, repository: Downstream, prepared: Sequence[Prepared], tips: Mapping[int, str]
) -> dict[int, str]:
    """Create the commits of `PENDING` markers, dated after the expected end of the commands."""
    numbers = [number for number in tips if _needs_request_command(prepared[number].order)]
    if not numbers:
        return {}
    author = f"pkgupdate <> {int(time.time()) + TIMEOUT + _COMMAND_SECONDS * len(numbers)} +0000"
    notes = [
        CommitDraft(tips[n], author, author, _pending_marker_subject(batch, prepared[n].order), ())
        for n in numbers
    ]
    return dict(zip(numbers, repository.make_commits(notes), strict=True))


def _make_commits(
    repository: Downstream, drafts: list[CommitDraft], ends: Mapping[int, int]
) -> dict[int, str]:
    """Create the commits and return each update's sealed tip.

    This takes two passes, because a seal covers tree and parent IDs.
    """
    if not drafts:
        return {}
    plain = repository.make_commits(drafts)
    for end in ends.values():
        sealed = with_seal(*repository.read_commit_message(plain[end]))
        drafts[end] = drafts[end]._replace(message=sealed)
    commits = repository.make_commits(drafts)
    return {number: commits[end] for number, end in ends.items()}


def _is_request_unchanged(batch: Batch, repository: Downstream, order: Order, tip: str) -> bool:
    """Return whether the open request makes the same change, so that its approvals can stay."""
    if order.present is None or not order.is_open:
        return False
    if not order.replaces_open_request:  # it was built from the same inputs
        return True
    return makes_same_changes(repository, order.present.commit, tip, batch.tip, order.fork.inputs)


def _group_by_push_options(
    batch: Batch, prepared: Sequence[Prepared], tips: Mapping[int, str]
) -> Iterator[tuple[tuple[str, ...], list[int]]]:
    """Group the updates by push options."""
    found: dict[tuple[str, ...], list[int]] = {}
    for number in tips:
        order = prepared[number].order
        options: tuple[str, ...] = ()
        if templates := order.hand_in.push_options:  # the body takes a tenth of an update's time
            values = _placeholder_values(batch, prepared[number])
            options = tuple(_substitute_push_option(text, values) for text in templates)
        if order.hand_in.for_review:
            options += (f"topic={prepared[number].outcome.branch}",)
            options += ("force-push=true",) if _replaces_pull_request(order) else ()
        found.setdefault(options, []).append(number)
    for options, numbers in found.items():
        size = _MAX_BRANCHES if options else len(numbers)
        for start in range(0, len(numbers), size):
            yield options, numbers[start : start + size]


def _ref_changes(
    batch: Batch, prepared: Prepared, tip: str, marker: str | None
) -> Iterable[RefChange]:
    order = prepared.order
    present = order.present
    if order.hand_in.for_review:
        beside = (
            (present.ref, present.commit) if present and _replaces_pull_request(order) else None
        )
        yield RefChange(f"refs/for/{batch.base}", tip, None, beside)
        return
    yield RefChange(order.branch, tip, present.commit if present else "")
    if marker:
        yield RefChange(_pending_ref(order), marker, order.pending)


def _replaces_pull_request(order: Order) -> bool:
    """Return whether the push replaces a pull request's commits. Gerrit needs no force."""
    return order.is_open and order.present is not None and "/pull/" in order.present.ref


def _needs_request_command(order: Order) -> bool:
    """Return whether a pull request has to be opened or refreshed."""
    return bool(order.hand_in.command) and (
        not order.is_open or bool(order.pending) or order.refreshes
    )


def _pending_ref(order: Order) -> str:
    return PENDING + order.branch.removeprefix(BRANCHES)


def _push_outcome(
    batch: Batch, repository: Downstream, prepared: Prepared, refused: Mapping[str, str]
) -> PackageOutcome:
    ref = f"refs/for/{batch.base}" if prepared.order.hand_in.for_review else prepared.order.branch
    why = refused.get(ref)
    if why is None or why in _ALREADY_PUSHED or why.startswith(NOT_ASKED):
        return replace(prepared.outcome, state=UpdateState.HANDED_IN)
    if why.endswith(_CLOSED):
        return replace(prepared.outcome, state=UpdateState.IN_REVIEW)
    if why == STALE:
        return _concurrent_push_outcome(batch, repository, prepared)
    error = PkgUpdateError(
        "push-refused",
        f"{batch.member.name} refused {prepared.outcome.branch}",
        why=why,
        hint="rename or delete the conflicting ref; `--prune` deletes merged update branches"
        if why.endswith(IN_THE_WAY)
        else "check the server's branch protection rules and your permissions",
    )
    return replace(prepared.outcome, state=UpdateState.FAILED, error=error)


def _concurrent_push_outcome(
    batch: Batch, repository: Downstream, prepared: Prepared
) -> PackageOutcome:
    """Return the outcome for a branch that a person or another run pushed first."""
    order = prepared.order
    ref = order.present.ref if order.present else order.branch
    _, refs = repository.all_refs([ref])
    now = [(name, commit) for name, commit in refs.items() if name == ref]
    repository.fetch_trees(commit for _, commit in now)
    if all(request.is_managed for request in read_requests(repository, now, batch.tip)):
        return replace(prepared.outcome, state=UpdateState.IN_REVIEW)
    name = ref.removeprefix("refs/heads/")
    return replace(prepared.outcome, state=UpdateState.TAKEN_OVER, taken_over=(name,))


def _open_pull_requests(
    batch: Batch,
    repository: Downstream,
    prepared: Sequence[Prepared],
    outcomes: list[PackageOutcome],
    tips: Mapping[int, str],
    markers: Mapping[int, str],
    unopened: Mapping[int, str],
) -> None:
    """Run each branch's command and remove its marker, or release it for a retry.

    A new branch without a marker is deleted on failure, so that the next run recreates it.
    `unopened` holds the server's reasons for ignoring push options.
    """
    deletions = []
    for number, marker in markers.items():
        order, tip = prepared[number].order, tips[number]
        end = RefChange(_pending_ref(order), "", marker) if marker else None
        if outcomes[number].state is UpdateState.HANDED_IN:
            try:
                if why := unopened.get(number):
                    raise request_failed_error(batch.member.name, why)
                values = _placeholder_values(batch, prepared[number])
                command = RequestCommand(order.hand_in, batch.member.key[0], batch.run, values)
                answer = (
                    command.update_description() if order.refreshes else command.open_pull_request()
                )
                outcomes[number] = replace(outcomes[number], answer=answer)
            except PkgUpdateError as error:
                outcomes[number] = replace(outcomes[number], state=UpdateState.FAILED, error=error)
                end = _ref_change_for_retry(repository, order, tip, marker)
        if end and marker:
            # Record it at once: if this worker is lost, only a running command is repeated.
            _push_and_list_refused(repository, [end])
        elif end:
            deletions.append(end)
    kept = _push_and_list_refused(repository, deletions) if deletions else []
    for number in markers:  # the next run takes a branch without a marker for done
        failure = outcomes[number].error
        if failure and prepared[number].order.branch in kept:
            failure.hint = f"the server keeps the branch: delete it, {failure.hint}"


def _push_and_list_refused(repository: Downstream, changes: Sequence[RefChange]) -> list[str]:
    try:
        return list(repository.push(changes))
    except PkgUpdateError:
        return [change.name for change in changes]


def _placeholder_values(batch: Batch, prepared: Prepared) -> dict[str, str]:
    """Return the values of the placeholders."""
    return {
        "branch": prepared.outcome.branch,
        "base": batch.base,
        "repository": batch.member.name,
        "package": prepared.order.fork.trailer_directory,
        "version": prepared.order.target.ref,
        "title": commit_title([prepared.report]),
        "body": pull_request_body(prepared.report),
        "verdict": decide_verdict(prepared.report).status,
    }


def _substitute_push_option(text: str, values: Mapping[str, str]) -> str:
    """Fill in a push option, which must be a single line."""
    name, marker, value = text.partition(_ENCODED)
    if marker:
        return name + marker + b64encode(fill_placeholders(value, values).encode()).decode()
    return fill_placeholders(text, values, newline="\\n")
