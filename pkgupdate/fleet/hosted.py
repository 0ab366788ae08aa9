"""Publish a fleet's updates on a known host, by the rules that the CI job follows."""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence, Set
from dataclasses import replace
from functools import cached_property
from typing import Final

from pkgupdate.bot.configured_ci import has_checks
from pkgupdate.bot.description import describe, shorten
from pkgupdate.bot.hosts.connect import CONNECTORS, Repository
from pkgupdate.bot.hosts.host import Description, Host, PullRequest
from pkgupdate.bot.hosts.rate_limit import RateLimit
from pkgupdate.bot.merging import CloneFacts
from pkgupdate.bot.publish import Published, publish
from pkgupdate.bot.reconcile import Drop, Goal, LeaveToPerson, Pause, Propose, Wanted
from pkgupdate.bot.records import (
    declining_request,
    record_of,
    with_revert_noted,
)
from pkgupdate.bot.states import UpdateState
from pkgupdate.errors import PkgUpdateError
from pkgupdate.fleet.inventory import HandIn
from pkgupdate.fleet.orders import Batch, Prepared
from pkgupdate.fleet.outcome import PackageOutcome
from pkgupdate.fleet.requests import BRANCHES, Request
from pkgupdate.git.repository.commit import commit_title
from pkgupdate.report.markdown import render_markdown
from pkgupdate.report.report import Report
from pkgupdate.report.verdict import decide_verdict
from pkgupdate.upstream.downstream import Downstream, RefChange
from pkgupdate.verdict.decide import CLEAN

_MAX_BODY: Final = 48_000
"""In bytes. Hosts and push options allow 65,536, which must also hold after base64."""


def pull_request_body(report: Report) -> str:
    """Return the Markdown report, cut to what a command or a push option can carry."""
    body = render_markdown(report, has_heading=False)
    return shorten(body, _MAX_BODY, size=lambda text: len(text.encode()))


def goals_for_branches(requests: Iterable[Request], goal: Goal) -> dict[str, Goal]:
    """Give branches a goal, except those that people have pushed to."""
    return {r.name: LeaveToPerson(r.has_update) if r.has_manual_commits else goal for r in requests}


def publish_updates(
    batch: Batch,
    repository: Downstream,
    prepared: Sequence[Prepared],
    tips: Mapping[int, str],
    unchanged: Set[int],
) -> Iterator[tuple[int, PackageOutcome]]:
    """Push updates and reconcile the pull requests of their packages.

    tips, unchanged: by index in `prepared`. An unchanged update is on its branch already.
    """
    by_settings: dict[HandIn, list[int]] = defaultdict(list)
    for number in tips:
        by_settings[prepared[number].order.hand_in].append(number)
    for settings, numbers in by_settings.items():
        updates = [(prepared[number], tips[number], number in unchanged) for number in numbers]
        try:
            outcomes = _HostedRepository(batch, repository, settings).publish_all(updates)
        except PkgUpdateError as error:
            outcomes = [_failed(prepared[number].outcome, error) for number in numbers]
        yield from zip(numbers, outcomes, strict=True)


def reconcile_without_pushing(
    batch: Batch, settings: HandIn, wanted: Sequence[Wanted]
) -> list[Published]:
    """Reconcile packages that propose nothing. Raises PkgUpdateError."""
    host = _open_host(batch, settings)
    return publish(host, wanted, host.open_requests(), lambda _branch, _commit: None)


class _HostedRepository:
    def __init__(self, batch: Batch, repository: Downstream, settings: HandIn) -> None:
        self._batch, self._repository = batch, repository
        self._host = _open_host(batch, settings)
        self._pushed: dict[str, str] = {}
        """The commit that the survey saw on each branch."""

    @cached_property
    def _merged(self) -> list[PullRequest]:
        """Each version has its own branch, so a revert shows only in the history of all."""
        merged = self._host.merged_requests(BRANCHES.removeprefix("refs/heads/"))
        return [request for request in merged if request.base == self._batch.base]

    def publish_all(self, updates: Sequence[tuple[Prepared, str, bool]]) -> list[PackageOutcome]:
        """Return an outcome for each update, given with its tip and whether it is unchanged."""
        requests = self._host.open_requests()
        planned = [self._plan(*update) for update in updates]
        wanted = [goals for goals, _ in planned]
        clone = CloneFacts(self._has_ci, self._repository.commit_timestamp)
        results = publish(self._host, wanted, requests, self._push, clone)
        return [
            _with_result(outcome, goals[outcome.branch], result, self._host)
            for (goals, outcome), result in zip(planned, results, strict=True)
        ]

    def _plan(
        self, update: Prepared, tip: str, is_unchanged: bool
    ) -> tuple[Wanted, PackageOutcome]:
        order, branch = update.order, update.order.branch_name
        history = self._host.find(branch)
        if declining := declining_request(history, update.report):
            pause = Pause(f"{order.target.ref} was declined")
            outcome = replace(update.outcome, state=UpdateState.DECLINED, answer=declining.url)
            return goals_for_branches(order.others, pause) | {branch: pause}, outcome
        report = with_revert_noted([*history, *self._merged], update.report)
        verdict = decide_verdict(report)
        self._pushed[branch] = order.present.commit if order.present else ""
        stays = is_unchanged and not any(r.must_be_rebased for r in history if r.state == "open")
        proposal = Propose(
            self._pushed[branch] if stays else tip,
            not stays,
            Description(self._batch.base, commit_title([report]), describe([report])),
            record_of([report]),
            verdict.status == CLEAN,
            order.hand_in.merge_method,
        )
        replaced = goals_for_branches(order.others, Drop(f"{order.target.ref} replaces it"))
        return replaced | {branch: proposal}, replace(update.outcome, verdict=verdict)

    def _has_ci(self) -> bool:
        files = self._repository.tree(self._batch.tip, "/")

        def read(path: str) -> bytes:
            return self._repository.read_one(files[path].oid)

        return has_checks(files, read, self._batch.base)

    def _push(self, branch: str, commit: str) -> None:
        change = RefChange(f"refs/heads/{branch}", commit, self._pushed[branch])
        if why := self._repository.push([change]).get(change.name):
            raise PkgUpdateError(
                "push-refused",
                f"{self._batch.member.name} refused {branch}",
                why=why,
                hint="run again if someone else pushed; else check the branch protection rules",
            )


def _with_result(
    outcome: PackageOutcome, goal: Goal, result: Published, host: Host
) -> PackageOutcome:
    if result.error:
        return _failed(outcome, result.error)
    if not isinstance(goal, Propose):
        return outcome
    branch = outcome.branch
    state = result.state_of(branch)
    if state is UpdateState.IN_REVIEW and (goal.needs_push or branch in result.created):
        state = UpdateState.HANDED_IN
    blocked_by = result.why_blocked(branch, host)
    note = result.note_of(branch) or blocked_by
    return replace(
        outcome, state=state, answer=result.url_of(branch), note=note, is_blocked=bool(blocked_by)
    )


def _failed(outcome: PackageOutcome, error: PkgUpdateError) -> PackageOutcome:
    return replace(outcome, state=UpdateState.FAILED, error=error)


def _open_host(batch: Batch, settings: HandIn) -> Host:
    limit = RateLimit(batch.member.key[0], batch.run, settings.interval, settings.max_wait)
    repository = Repository(batch.member.url, settings.api_url, limit)
    return CONNECTORS[settings.host].for_repository(repository)
