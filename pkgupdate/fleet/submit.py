"""Handing updates in: the branches of a repository in one push, then what opens the requests."""

from __future__ import annotations

import time
from base64 import b64encode
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Final

from pkgupdate.errors import PkgUpdateError
from pkgupdate.fleet.orders import Batch, Made, Order
from pkgupdate.fleet.outcome import Outcome, State
from pkgupdate.fleet.request_command import (
    TIMEOUT,
    RequestCommand,
    fill_placeholders,
    request_failed,
)
from pkgupdate.fleet.requests import BRANCHES, PENDING, read_requests, sealed
from pkgupdate.git.commit import commit_title
from pkgupdate.report.markdown import render_markdown
from pkgupdate.report.report import Report
from pkgupdate.upstream.downstream import (
    IN_THE_WAY,
    NOT_ASKED,
    STALE,
    Downstream,
    Draft,
    RefChange,
)

_LONGEST_BODY: Final = 48_000
"""Bytes of a body: hosts take 65,536, and so does a push option, in base64 if need be."""
_ENCODED: Final = "{base64}"
"""What follows in a push option is to be encoded, as Gitea wants it for several lines."""
_MOST_BRANCHES: Final = 10
"""So many at a time GitLab opens requests for."""
_USUAL: Final = 10
"""Seconds that most commands take at most."""
_REFRESH: Final = "Refresh: "
"""Starts the message of a marker whose pull request exists and only needs a new description."""
_THERE_ALREADY: Final = ("no new changes", "new commit is same with old commit")
"""What Gerrit and Gitea say of a commit that they have: a worker was lost after it had pushed."""
_CLOSED: Final = " closed"
"""How Gerrit's answer ends for a change that somebody has abandoned: it stays so."""


def hand_in(batch: Batch, repository: Downstream, made: list[Made]) -> list[Outcome]:
    """Push what was made, all branches of the repository in one step, and open the requests.

    A branch that has changed since it was looked at is refused by the server and left alone. A dry
    run only says what is there already.
    """
    drafts: list[Draft] = []
    ends: dict[int, int] = {}
    for number, update in enumerate(made):
        for step, draft in enumerate(update.drafts):
            draft = draft._replace(edits=repository.as_stored(batch.tip, draft.edits))
            drafts.append(draft._replace(parent=f":{len(drafts)}") if step else draft)
        if update.drafts:
            ends[number] = len(drafts) - 1
    tips = _make_commits(repository, drafts, ends)
    outcomes = [update.outcome for update in made]
    for number, order in [(number, made[number].order) for number in tips]:
        if not order.present or not order.is_open:
            continue
        if _is_there(batch, repository, order, tips[number]):
            tips[number] = order.present.commit
            if not _needs_request(order):
                outcomes[number] = replace(outcomes[number], state=State.IN_REVIEW)
                del tips[number]
                continue
        refreshes = _needs_refresh(repository, order)
        made[number] = replace(made[number], order=order._replace(refreshes=refreshes))
    if batch.dry_run:
        return outcomes
    for number, state in _made_by_others(batch, repository, made, tips).items():
        outcomes[number] = replace(outcomes[number], state=state)
        del tips[number]
    return _push(batch, repository, made, outcomes, tips)


def _push(
    batch: Batch,
    repository: Downstream,
    made: list[Made],
    outcomes: list[Outcome],
    tips: Mapping[int, str],
) -> list[Outcome]:
    """Push the branches with their markers, then open or refresh the pull requests."""
    marks = _marks(batch, repository, made, tips)
    unasked: dict[int, str] = {}
    for options, numbers in _pushes(batch, made, tips):
        changes = [c for n in numbers for c in _changes(batch, made[n], tips[n], marks.get(n))]
        try:
            refused = repository.push(changes, options)
        except PkgUpdateError as error:
            for number in numbers:
                outcomes[number] = replace(outcomes[number], state=State.FAILED, error=error)
                marks.pop(number, None)  # who knows what the server has taken
            continue
        for number in numbers:
            outcomes[number] = _result(batch, repository, made[number], refused)
            told = refused.get(made[number].order.branch, "")
            if told.startswith(NOT_ASKED) and not made[number].order.is_open:
                marks[number], unasked[number] = "", told.removeprefix(NOT_ASKED)
            if why := refused.get(_pending(made[number].order)):
                marks[number] = ""
                if why == STALE and outcomes[number].state is State.HANDED_IN:  # by another run
                    outcomes[number] = replace(outcomes[number], state=State.WAITING)
    _open_requests(batch, repository, made, outcomes, tips, marks, unasked)
    return outcomes


def _made_by_others(
    batch: Batch, repository: Downstream, made: list[Made], tips: Mapping[int, str]
) -> dict[int, State]:
    """Updates that a run which began in the same second has pushed: it asks for their requests.

    Its commits are the same ones, so that no push would tell. What a lost worker of this run was
    at is done again: the marks that it left are taken over, in `made`.
    """
    orders = {n: made[n].order for n in tips if _needs_request(made[n].order)}
    if not orders:
        return {}
    names = [name for order in orders.values() for name in (order.branch, _pending(order))]
    _, refs = repository.all_refs(names)
    found = {}
    for number, order in orders.items():
        mark = refs.get(_pending(order), "")
        is_new = mark not in ("", order.pending)
        if is_new and _marker_message(repository, mark) == _note(batch, order):
            made[number] = replace(made[number], order=order._replace(pending=mark))
        elif not order.is_open and refs.get(order.branch) == tips[number]:
            found[number] = State.WAITING if mark else State.IN_REVIEW
    return found


def _marker_message(repository: Downstream, mark: str) -> str:
    try:
        repository.ensure_trees([mark])
        return repository.message(mark)[1]
    except PkgUpdateError:  # the run that made it has just deleted it
        return ""


def _needs_refresh(repository: Downstream, order: Order) -> bool:
    """Return whether an existing branch needs `updateCommand` instead of `command`."""
    if order.pending:
        return _marker_message(repository, order.pending).startswith(_REFRESH)
    return bool(order.hand_in.update_command)


def _note(batch: Batch, order: Order) -> str:
    """Return the commit message of a marker."""
    return f"{_REFRESH if order.refreshes else 'Hand in: '}run {batch.run}\n"


def _released(repository: Downstream, order: Order, tip: str, mark: str) -> RefChange | None:
    """Return the ref change that makes the next run retry a failed command."""
    if not mark:  # deleting the branch of an existing pull request would close it
        return None if order.refreshes else RefChange(order.branch, "", tip)
    if order.refreshes:
        expired = "pkgupdate <> 1 +0000"
        (tip,) = repository.make_commits([Draft(tip, expired, expired, f"{_REFRESH}failed\n", ())])
    return RefChange(_pending(order), tip, mark)


def _marks(
    batch: Batch, repository: Downstream, made: Sequence[Made], tips: Mapping[int, str]
) -> dict[int, str]:
    """Commits for the refs that say that a command has to be run; see `PENDING`.

    By their dates, no other run begins before the commands of this one have ended, as a rule.
    """
    numbers = [number for number in tips if _needs_request(made[number].order)]
    if not numbers:
        return {}
    who = f"pkgupdate <> {int(time.time()) + TIMEOUT + _USUAL * len(numbers)} +0000"
    notes = [Draft(tips[n], who, who, _note(batch, made[n].order), ()) for n in numbers]
    return dict(zip(numbers, repository.make_commits(notes), strict=True))


def _make_commits(
    repository: Downstream, drafts: list[Draft], ends: Mapping[int, int]
) -> dict[int, str]:
    """Make the commits, and give the last one of each update, with its seal.

    They are made twice: a seal holds for files and parents, whose ids the first ones tell.
    """
    if not drafts:
        return {}
    plain = repository.make_commits(drafts)
    for end in ends.values():
        drafts[end] = drafts[end]._replace(message=sealed(repository, plain[end]))
    commits = repository.make_commits(drafts)
    return {number: commits[end] for number, end in ends.items()}


def _is_there(batch: Batch, repository: Downstream, order: Order, tip: str) -> bool:
    """Is the change of the package the one that is open?

    So it is if only the command has to be run again. Another policy or version of pkgupdate may
    come to the same, too. Nobody has to approve that again.
    """
    if not order.is_replacing or order.present is None:
        return True
    present, place = order.present.commit, order.fork.directory
    start = repository.merge_base(batch.tip, present)
    repository.ensure_trees(filter(None, [start]))
    return bool(start) and all(
        repository.tree_id(one, place) == repository.tree_id(other, place)
        for one, other in ((tip, present), (batch.tip, start))
    )


def _pushes(
    batch: Batch, made: Sequence[Made], tips: Mapping[int, str]
) -> Iterator[tuple[tuple[str, ...], list[int]]]:
    """The updates by the options that their push needs; without any, it is one for all."""
    found: dict[tuple[str, ...], list[int]] = {}
    for number in tips:
        order = made[number].order
        words = _words(batch, made[number])
        options = tuple(_option(text, words) for text in order.hand_in.push_options)
        if order.hand_in.for_review:
            options += (f"topic={words['branch']}",)
            options += ("force-push=true",) if _is_pull(order) else ()
        found.setdefault(options, []).append(number)
    for options, numbers in found.items():
        size = _MOST_BRANCHES if options else len(numbers)
        for start in range(0, len(numbers), size):
            yield options, numbers[start : start + size]


def _changes(batch: Batch, made: Made, tip: str, mark: str | None) -> Iterable[RefChange]:
    order = made.order
    present = order.present
    if order.hand_in.for_review:
        beside = (present.ref, present.commit) if present and _is_pull(order) else None
        yield RefChange(f"refs/for/{batch.base}", tip, None, beside)
        return
    yield RefChange(order.branch, tip, present.commit if present else "")
    if mark:
        yield RefChange(_pending(order), mark, order.pending)


def _is_pull(order: Order) -> bool:
    """Does the push replace commits of a pull request? Gerrit keeps all, and asks for nothing."""
    return order.is_open and order.present is not None and "/pull/" in order.present.ref


def _needs_request(order: Order) -> bool:
    """Has the command to be run? Where the branch was there before, so is its request.

    Unless that has landed, and was taken back since.
    """
    return bool(order.hand_in.command) and (
        not order.is_open or bool(order.pending) or order.refreshes
    )


def _pending(order: Order) -> str:
    return PENDING + order.branch.removeprefix(BRANCHES)


def _result(
    batch: Batch, repository: Downstream, made: Made, refused: Mapping[str, str]
) -> Outcome:
    ref = f"refs/for/{batch.base}" if made.order.hand_in.for_review else made.order.branch
    why = refused.get(ref)
    if why is None or why in _THERE_ALREADY or why.startswith(NOT_ASKED):
        return replace(made.outcome, state=State.HANDED_IN)
    if why.endswith(_CLOSED):
        return replace(made.outcome, state=State.IN_REVIEW)
    if why == STALE:
        return _changed_meanwhile(batch, repository, made)
    error = PkgUpdateError(
        "push-refused",
        f"{batch.member.name} refused {made.outcome.branch}",
        why=why,
        hint="rename or delete that; `--prune` deletes branches whose updates have landed"
        if why.endswith(IN_THE_WAY)
        else "the rules of its server say which branches may be pushed, and by whom",
    )
    return replace(made.outcome, state=State.FAILED, error=error)


def _changed_meanwhile(batch: Batch, repository: Downstream, made: Made) -> Outcome:
    """Somebody was faster: a person, or another run, whose work is as good as ours."""
    order = made.order
    ref = order.present.ref if order.present else order.branch
    _, refs = repository.all_refs([ref])
    now = [(name, commit) for name, commit in refs.items() if name == ref]
    repository.ensure_trees(commit for _, commit in now)
    if all(request.is_ours for request in read_requests(repository, now, batch.tip)):
        return replace(made.outcome, state=State.IN_REVIEW)
    name = ref.removeprefix("refs/heads/")
    return replace(made.outcome, state=State.TAKEN_OVER, taken_over=(name,))


def _open_requests(
    batch: Batch,
    repository: Downstream,
    made: Sequence[Made],
    outcomes: list[Outcome],
    tips: Mapping[int, str],
    marks: Mapping[int, str],
    unasked: Mapping[int, str],
) -> None:
    """Run the command for each branch that has no request, and forget that it had to be run.

    One that fails is run again next time: its mark says that no run is at it. Where there is no
    mark, the branch goes instead, and is made again: the server took none, or it did not do itself
    what push options ask for (unasked: why).
    """
    done = []
    for number, mark in marks.items():
        order, tip = made[number].order, tips[number]
        end = RefChange(_pending(order), "", mark) if mark else None
        if outcomes[number].state is State.HANDED_IN:
            try:
                if why := unasked.get(number):
                    raise request_failed(batch.member.name, why)
                words = _words(batch, made[number])
                command = RequestCommand(order.hand_in, batch.member.key[0], batch.run, words)
                answer = command.refresh() if order.refreshes else command.open()
                outcomes[number] = replace(outcomes[number], answer=answer)
            except PkgUpdateError as error:
                outcomes[number] = replace(outcomes[number], state=State.FAILED, error=error)
                end = _released(repository, order, tip, mark)
        if end:
            done.append(end)
    if done:
        try:
            kept: Iterable[str] = repository.push(done)
        except PkgUpdateError:
            kept = [change.name for change in done]
        for number in marks:  # the next run sees marks that are left, but takes a branch for done
            failure = outcomes[number].error
            if failure and made[number].order.branch in kept:
                failure.hint = f"the server keeps the branch: delete it, {failure.hint}"


def _words(batch: Batch, made: Made) -> dict[str, str]:
    """What can stand in braces."""
    return {
        "branch": made.outcome.branch,
        "base": batch.base,
        "repository": batch.member.name,
        "package": made.order.fork.place,
        "version": made.order.target.ref,
        "title": commit_title([made.report]),
        "body": _body(made.report),
    }


def _body(report: Report) -> str:
    text = render_markdown(report)
    whole = text.encode()
    if len(whole) <= _LONGEST_BODY:
        return text
    return f"{whole[:_LONGEST_BODY].decode('utf-8', 'ignore')}\n\n…\n"


def _option(text: str, words: Mapping[str, str]) -> str:
    """A push option, which has to be one line."""
    name, mark, value = text.partition(_ENCODED)
    if mark:
        return name + mark + b64encode(fill_placeholders(value, words).encode()).decode()
    return fill_placeholders(text, words, newline="\\n")
