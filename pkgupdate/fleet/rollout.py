"""Update a fleet wave by wave.

Progress is read from the repositories (see `requests`), so any run can resume an earlier one.
"""

import hashlib
import sys
import time
import uuid
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import TYPE_CHECKING, Any, Final, NamedTuple

from pkgupdate import __version__
from pkgupdate.bot.publish import Published
from pkgupdate.bot.seal import RequestPurpose
from pkgupdate.bot.states import UpdateState
from pkgupdate.errors import PkgUpdateError
from pkgupdate.fleet.hosted import reconcile_without_pushing
from pkgupdate.fleet.merge_times import MergeTimes
from pkgupdate.fleet.orders import Batch, Detail, Needs, Order
from pkgupdate.fleet.outcome import PackageOutcome, new_outcome
from pkgupdate.fleet.requests import (
    BRANCHES,
    PENDING,
    branch_prefix,
    gerrit_change_id,
    requests_with_purpose,
    reserve_branch_name,
    update_branch_ref,
    version_for_branch_name,
)
from pkgupdate.fleet.survey import open_member_repository
from pkgupdate.fleet.targets import packages_updated_by_parent
from pkgupdate.fleet.unwanted import unwanted_branches
from pkgupdate.fleet.updating import update_repository
from pkgupdate.kptfile import KPTFILE
from pkgupdate.planning.update_options import RunOptions
from pkgupdate.report.display import count
from pkgupdate.report.fitting import WIDTH
from pkgupdate.secrets.printable import printable, redact
from pkgupdate.upstream.address import normalize_directory
from pkgupdate.upstream.downstream import STALE, RefChange
from pkgupdate.upstream.remote import same_repo
from pkgupdate.util.listing import abbreviate_names

if TYPE_CHECKING:
    from pkgupdate.fleet.engine import Engine
    from pkgupdate.fleet.inventory import Member, PackageGroup
    from pkgupdate.fleet.survey import Survey
    from pkgupdate.fleet.targets import Package
    from pkgupdate.planning.repositories import Repositories
    from pkgupdate.review.page import PackagePage

_PLAN_LENGTH: Final = 20
_MAX_PAGES: Final = 100
"""How many packages a report shows with their documents, at about 50 KB each."""
_CONCURRENT_RUN: Final = "another run is opening pull requests for the waiting branches"
_FAILURES: Final = (UpdateState.FAILED, UpdateState.REFUSED, UpdateState.DECLINED)
_AT_TARGET: Final = (UpdateState.CURRENT, UpdateState.HELD_BACK)
_SUBMITTED: Final = (
    UpdateState.HANDED_IN,
    UpdateState.IN_REVIEW,
    UpdateState.MERGING,
    UpdateState.MERGED,
)


@dataclass(slots=True)
class Rollout:
    """One run over a fleet.

    identity: author and committer, with the date.
    again: in a dry run, also recompute updates that are already submitted.
    width: the line width of text reports.
    """

    packages: Sequence[Package]
    repositories: Repositories
    flags: Mapping[str, Any]
    identity: tuple[str, str]
    detail: Detail = Detail.NOTHING
    again: bool = False
    width: int = WIDTH
    outcomes: dict[int, PackageOutcome] = field(default_factory=dict)
    """The outcomes so far, without details, by package index."""
    notes: dict[str, str] = field(default_factory=dict)
    """Why packages of a group have to wait."""
    exit_code: int = 0
    """Not zero if a pull request that should not merge may still do so."""
    _orders: dict[int, Order] = field(default_factory=dict)
    _states: dict[int, UpdateState] = field(default_factory=dict)
    _first_with_details: dict[str, int] = field(default_factory=dict)
    """The first package with these details."""
    _names: dict[tuple[str, str], set[str]] = field(default_factory=dict)
    """The branch names in use, by repository."""
    _merge_times: MergeTimes = field(default_factory=lambda: MergeTimes(may_record=False))
    """When this run first saw each sealed commit on its target branch."""

    def __post_init__(self) -> None:
        """Give each package an outcome, or an order if it needs work."""
        with_parent = packages_updated_by_parent(self.packages, self.repositories)
        for number, package in enumerate(self.packages):
            if package.group is None and package.fork.follows:
                continue
            if package.error:
                outcome = replace(_package_outcome(package), error=package.error)
            elif package.target is None:
                continue
            elif package.is_at_target_version:
                state = UpdateState.HELD_BACK if package.held_back else UpdateState.CURRENT
                outcome = replace(_package_outcome(package), state=state)
            else:
                try:
                    order = self._make_update_task(number)
                except PkgUpdateError as error:  # from a subpackage's upstream
                    self.outcomes[number] = replace(_package_outcome(package), error=error)
                    continue
                state = _state_of_existing_request(order)
                if state is UpdateState.PLANNED and number in with_parent:
                    self.outcomes[number] = replace(
                        _package_outcome(package), state=UpdateState.WAITING
                    )
                    self.notes[""] = "subpackages wait if their parent's update also changes them"
                    continue
                # Only the host knows whether an open update was declined, or can be merged now.
                asks_host = state is UpdateState.IN_REVIEW and bool(order.hand_in.host)
                if state is UpdateState.PLANNED or self.again or asks_host:
                    self._orders[number], self._states[number] = order, state
                    continue
                outcome = replace(_package_outcome(package), state=state, branch=order.branch_name)
            self.outcomes[number] = outcome

    @property
    def update_count(self) -> int:
        """The number of updates to prepare."""
        return len(self._orders)

    def update_packages(self, engine: Engine, *, dry_run: bool) -> Iterator[PackageOutcome]:
        """Yield outcomes as updates complete. A dry run includes waves that have to wait."""
        self._merge_times = MergeTimes(may_record=not dry_run)
        if not dry_run:  # first, because the host does not wait for the updates
            self._reconcile_unwanted(self.outcomes, with_orphans=True)
        for wave in sorted({self.packages[number].wave for number in self._orders}):
            numbers = [n for n in self._orders if self.packages[n].wave == wave]
            groups = {self.packages[n].group for n in numbers}
            empty = {group: self._empty_wave_error(group, wave) for group in groups}
            blocked = {group: self._why_wave_must_wait(group, wave) for group in groups}
            for group, why in blocked.items():
                if group and (why or not empty[group]):
                    self._note_start_of_wave(group, wave, why)
            ready = []
            for number in numbers:
                package = self.packages[number]
                if not empty[package.group] and (dry_run or not blocked[package.group]):
                    ready.append(number)
                    continue
                error = empty[package.group]
                branch = self._orders[number].branch_name
                waiting = replace(
                    _package_outcome(package), state=UpdateState.WAITING, branch=branch, error=error
                )
                self.outcomes[number] = waiting
                yield waiting
            for number, outcome in self._run_package_updates(engine, ready, dry_run=dry_run):
                if outcome.state is UpdateState.WAITING:
                    self.notes.setdefault(PENDING, _CONCURRENT_RUN)
                if outcome.state is UpdateState.PLANNED:
                    state = self._states[number]
                    if state is UpdateState.PLANNED and blocked[self.packages[number].group]:
                        state = UpdateState.WAITING
                    outcome = replace(outcome, state=state)
                self.outcomes[number] = replace(outcome, details="", findings={})
                first = self._first_with_details.get(outcome.details, number)
                self._first_with_details[outcome.details] = min(first, number)
                yield replace(outcome, details=sys.intern(outcome.details))  # most are equal
        if not dry_run:
            # The workers have reconciled the packages with these states.
            done = (*_SUBMITTED, UpdateState.DECLINED)
            left = {n: self.outcomes[n] for n in self._orders if self.outcomes[n].state not in done}
            self._reconcile_unwanted(left, with_orphans=False)

    def _reconcile_unwanted(
        self, outcomes: Mapping[int, PackageOutcome], *, with_orphans: bool
    ) -> None:
        """Report in notes, because the outcomes of these packages are already reported."""
        unwanted = unwanted_branches(self.packages, outcomes, with_orphans=with_orphans)
        for survey, settings, wanted in unwanted:
            batch = self._new_batch(uuid.uuid4().hex, survey, [], {}, dry_run=False)
            try:
                results = reconcile_without_pushing(batch, settings, wanted)
            except PkgUpdateError as error:
                results = [Published(error=error)]
            for result in results:
                if result.error:
                    name, why = survey.member.name, f"{result.error.what}: {result.error.why}"
                    problem = f"{name} may merge an update that is not wanted: {why}"
                    self.notes[f"auto-merge of {name}"] = printable(redact(problem))
                    self.exit_code = result.error.exit_code
                else:
                    self.notes |= {
                        url: printable(f"{url}: {text}") for url, text in result.unwanted
                    }

    def package_pages(self, engine: Engine) -> dict[str, PackagePage]:
        """After a run, return the documents of the first package with each distinct report."""
        self.detail = Detail.DOCUMENTS
        first = {n: details for details, n in self._first_with_details.items() if details}
        done = self._run_package_updates(engine, sorted(first)[:_MAX_PAGES], dry_run=True)
        return {first[number]: outcome.page for number, outcome in done if outcome.page}

    def obsolete_refs(self, surveys: Sequence[Survey]) -> dict[Member, list[RefChange]]:
        """Return the deletions of obsolete sealed branches and their markers.

        A branch is obsolete if its package is gone, is up to date or has a newer branch.
        """
        found: dict[Member, list[RefChange]] = defaultdict(list)
        for survey in surveys:
            for request in survey.orphans:
                found[survey.member].append(RefChange(request.ref, "", request.commit))
        for number, package in enumerate(self.packages):
            outcome = self.outcomes.get(number)
            if outcome is None or outcome.state not in (*_AT_TARGET, *_SUBMITTED):
                continue
            for request in package.survey.requests.get(package.fork.trailer_directory, ()):
                is_other = request.ref.removeprefix("refs/heads/") != outcome.branch
                # Deleting its branch closes a pull request, which would decline a wanted version.
                is_wanted_later = bool(package.held_back) and not request.has_landed
                if is_wanted_later and package.group and package.group.hand_in.host:
                    continue
                if is_other and request.is_branch and request.is_managed:
                    change = RefChange(request.ref, "", request.commit)
                    found[package.survey.member].append(change)
        needed = {(s.member.key, name) for s in surveys for name in s.names}
        needed -= {(member.key, change.name) for member in found for change in found[member]}
        for number, outcome in self.outcomes.items():
            key = self.packages[number].survey.member.key
            needed.add((key, f"refs/heads/{outcome.branch}"))
        for survey in surveys:
            for name, (commit, _) in survey.pending.items():
                place = (survey.member.key, BRANCHES + name)
                if place not in needed:
                    needed.add(place)  # a repository may be listed twice
                    found[survey.member].append(RefChange(PENDING + name, "", commit))
        return found

    def _run_package_updates(
        self, engine: Engine, numbers: Iterable[int], *, dry_run: bool
    ) -> Iterator[tuple[int, PackageOutcome]]:
        groups: dict[Member, list[int]] = defaultdict(list)
        for number in numbers:
            groups[self.packages[number].survey.member].append(number)
        needs = self._required_upstream_reads()
        name = uuid.uuid4().hex
        batches = []
        for members in groups.values():
            survey = self.packages[members[0]].survey
            orders = [self._orders[number] for number in members]
            followed = {o.fork.follows.repo for o in orders if o.fork.follows}
            own_needs = {repo: needs[repo] for repo in sorted(followed)}
            batches.append(self._new_batch(name, survey, orders, own_needs, dry_run=dry_run))
        for batch, result in engine.map_unordered(update_repository, batches, only_reads=dry_run):
            for position, order in enumerate(batch.orders):
                package = self.packages[order.number]
                if isinstance(result, PkgUpdateError):
                    failed = replace(
                        _package_outcome(package), branch=order.branch_name, error=result
                    )
                    yield order.number, failed
                else:
                    outcome = result[position]
                    taken = dict.fromkeys(
                        (*_requests_with_manual_commits(package), *outcome.taken_over)
                    )
                    yield order.number, _with_branch_details(outcome, package, tuple(taken))

    def _new_batch(
        self, run: str, survey: Survey, orders: Sequence[Order], needs: Needs, *, dry_run: bool
    ) -> Batch:
        return Batch(
            run,
            survey.member,
            survey.branch,
            survey.tip,
            orders,
            needs,
            self.flags,
            *self.identity,
            dry_run,
            self.detail,
            self.width,
        )

    def _make_update_task(self, number: int) -> Order:
        package = self.packages[number]
        survey, fork, group, target = package.survey, package.fork, package.group, package.target
        assert group and target and package.choice
        inner = (str(self.repositories.open(repo).refs()) for repo in fork.inner)
        upstream_id = package.content or target.commit
        basis = (__version__, fork.content, upstream_id, target.ref, group.policy, *inner)
        purpose = RequestPurpose(
            fork.trailer_directory, survey.branch, version_for_branch_name(target.ref)
        )
        start = branch_prefix(fork.directory, fork.name)
        branch = update_branch_ref(start, purpose.version, survey.non_default_branch)
        submitted = survey.requests.get(fork.trailer_directory, ())
        requests = requests_with_purpose(
            purpose, submitted, branch, for_review=group.hand_in.for_review
        )
        present = next((r for r in requests if r.is_managed or r.has_manual_commits), None)
        if present and present.is_branch:
            branch = present.ref
        else:
            taken = self._names.setdefault(survey.member.key, set(survey.names))
            branch = reserve_branch_name(branch, taken)
        if present and not present.has_landed:
            change = present.change
        else:  # a Change-Id cannot be reused, even after a revert
            change = gerrit_change_id(survey.member.name, *purpose, *(r.commit for r in requests))
        pending, until = survey.pending.get(branch.removeprefix(BRANCHES), ("", 0))
        seconds = until - int(time.time()) if group.hand_in.command else 0
        if seconds > 0:
            minutes = count(-(-seconds // 60), "minute")
            self.notes[PENDING] = (
                f"{_CONCURRENT_RUN}; if it was killed, run the command again in {minutes}"
            )
        return Order(
            number,
            fork,
            package.choice._replace(target=target),
            hashlib.sha256("\n".join(basis).encode()).hexdigest()[:_PLAN_LENGTH],
            group.policy,
            group.hand_in,
            purpose,
            branch,
            change,
            present,
            pending if group.hand_in.command and seconds <= 0 else "",
            seconds > 0,
            others=tuple(request for request in package.open_branches if request.ref != branch),
        )

    def _required_upstream_reads(self) -> Needs:
        """Collect all reads from each upstream, so that a worker fetches only once."""
        needs: dict[str, dict[tuple[str, str], None]] = defaultdict(dict)
        for order in self._orders.values():
            follows, lock = order.fork.follows, order.fork.lock
            assert follows and lock
            directory = normalize_directory(follows.directory)
            needs[follows.repo][order.target.commit, directory] = None
            if same_repo(lock.repo, follows.repo):
                needs[follows.repo][lock.commit, normalize_directory(lock.directory)] = None
        return {repo: sorted(places) for repo, places in needs.items()}

    def _why_wave_must_wait(self, group: PackageGroup | None, wave: int) -> str:
        """Return why a wave has to wait; empty if it may start."""
        assert group
        members = [n for n, package in enumerate(self.packages) if package.group == group]
        unread = [p.fork.text for p in self.packages if p.fork.text]
        for number, earlier in enumerate(group.waves[:wave], 1):
            numbers = [n for n in members if self.packages[n].wave == number - 1]
            left = [n for n in numbers if not _has_failed(self.outcomes[n])]
            failed = len(numbers) - len(left)
            if failed > earlier.max_failures:
                return f"{count(failed, 'package')} of wave {number} could not be updated"
            if len(numbers) < earlier.max_packages(
                len(members)
            ):  # a full wave takes no more packages
                selectors = (group.select, earlier.select)
                failed += sum(all(s.may_match(text) for s in selectors) for text in unread)
            if failed > earlier.max_failures:
                return f"wave {number} may have packages that cannot be read"
            if earlier.pause is None:
                continue
            if any(self.outcomes[n].state not in _AT_TARGET for n in left):
                return f"wave {number} is not merged yet"
            landed = max((self._merge_time(self.packages[n]) for n in left), default=0)
            if time.time() - landed < earlier.pause:
                return f"wave {number} was merged too recently"
        return ""

    def _note_start_of_wave(self, group: PackageGroup, wave: int, why_it_waits: str) -> None:
        """Say why a wave waits, or that it does not wait for an earlier one to be merged."""
        name = printable(group.name)
        if why_it_waits:
            self.notes.setdefault(name, f"the rest of group '{name}' waits: {why_it_waits}")
            return
        unmerged = [
            package.wave + 1
            for number, package in enumerate(self.packages)
            if package.group == group and package.wave < wave
            if self.outcomes[number].state not in (*_AT_TARGET, *_FAILURES, UpdateState.MERGED)
        ]
        if unmerged:
            self.notes.setdefault(
                f"pause of {name}",
                f"group '{name}' does not wait until wave {min(unmerged)} is merged; "
                "to wait, give that wave a `pause`, such as `pause: 1h`",
            )

    def _empty_wave_error(self, group: PackageGroup | None, wave: int) -> PkgUpdateError | None:
        """Return an error if an earlier wave selects nothing, leaving the update untested."""
        assert group
        forks = [package.fork for package in self.packages if package.group == group]
        for number, earlier in enumerate(group.waves[:wave], 1):
            if not any(f.follows and earlier.select.matches(f.follows, f.labels) for f in forks):
                return PkgUpdateError(
                    "wave-empty",
                    f"wave {number} of '{printable(group.name)}' selects no readable package",
                    why="later waves wait for it, so that the update is tested first",
                    hint="compare its selector with the labels in the Kptfiles",
                )
        return None

    def _merge_time(self, package: Package) -> int:
        """Return when a package's update reached the target branch."""
        survey, path = package.survey, package.fork.site.path(KPTFILE)
        try:
            with open_member_repository(survey.member, self.repositories.run) as repository:
                commit, date = repository.last_change(survey.tip, path)
                return self._merge_times.of(repository, survey, commit, date)
        except PkgUpdateError:  # the time is unknown, so the next wave waits
            return sys.maxsize


def _has_failed(outcome: PackageOutcome) -> bool:
    return outcome.state in _FAILURES or outcome.is_undecided


def _state_of_existing_request(order: Order) -> UpdateState:
    """Return an order's state from its existing request."""
    present = order.present
    if present is None:
        return UpdateState.PLANNED
    if present.has_manual_commits:
        return UpdateState.TAKEN_OVER
    if present.plan != order.plan or not order.is_open or order.pending:
        return UpdateState.PLANNED
    return UpdateState.WAITING if order.is_busy else UpdateState.IN_REVIEW


def _requests_with_manual_commits(package: Package) -> tuple[str, ...]:
    """Return a package's requests that have manual commits, for any version.

    Refs do not show whether a review is open, so it counts until the package is up to date.
    """
    return tuple(
        request.ref.removeprefix("refs/heads/")
        for request in package.survey.requests.get(package.fork.trailer_directory, ())
        if request.has_manual_commits and (request.is_branch or not package.is_at_target_version)
    )


def _package_outcome(package: Package) -> PackageOutcome:
    outcome = new_outcome(package.survey.member, package.fork, package.target)
    return _with_branch_details(outcome, package, _requests_with_manual_commits(package))


def _with_branch_details(
    outcome: PackageOutcome, package: Package, taken_over: tuple[str, ...]
) -> PackageOutcome:
    survey = package.survey
    return replace(
        outcome,
        base=survey.branch,
        is_default=survey.is_default,
        taken_over=taken_over,
        note=outcome.note or package.held_back,
    )


class Deletion(NamedTuple):
    """The branches to delete in one repository."""

    member: Member
    changes: Sequence[RefChange]
    flags: Mapping[str, Any]


def delete_branches(deletion: Deletion) -> tuple[int, PkgUpdateError | None]:
    """Delete branches that are unchanged. Return their number, and the server's refusal if any."""
    with open_member_repository(deletion.member, RunOptions.load(deletion.flags)) as repository:
        refused = repository.push(deletion.changes)
    gone = {change.name for change in deletion.changes} - refused.keys()
    number = sum(name.startswith(BRANCHES) for name in gone)
    kept = {name: why for name, why in refused.items() if why != STALE}
    if not kept:
        return number, None
    names = abbreviate_names([name.removeprefix("refs/heads/") for name in kept])
    return number, PkgUpdateError(
        "push-refused",
        f"{deletion.member.name} refused to delete {names}",
        why="; ".join(dict.fromkeys(kept.values())),
        hint="check the server's branch protection rules",
    )
