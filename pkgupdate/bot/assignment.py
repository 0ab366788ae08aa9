"""Give each group of updates a branch, so that it keeps its pull request where it can."""

from collections import defaultdict
from collections.abc import Sequence
from functools import cache, partial

from pkgupdate.bot.branch_names import BranchNames, is_numbered
from pkgupdate.bot.branches import JobCheckout, Owner, RemoteBranch
from pkgupdate.bot.grouping import RELEASE, group_updates, has_one_branch
from pkgupdate.bot.hosts.host import PullRequest
from pkgupdate.bot.records import folder_key, is_declined, read_record
from pkgupdate.bot.summary import Outcome
from pkgupdate.planning.versions.version_range import minor_version


class Assignment:
    """The branches of one run. mode: the value of `--requests`."""

    def __init__(self, names: BranchNames, checkout: JobCheckout, mode: str) -> None:
        self._names, self._base, self._mode = names, checkout.base, mode
        self._remote = cache(partial(RemoteBranch, checkout=checkout))
        self.updates: dict[str, list[Outcome]] = defaultdict(list)
        self.earlier: dict[str, list[Outcome]] = defaultdict(list)
        """The packages that each open pull request has now, as far as the choice depends on it."""

    def read_requests(self, outcome: Outcome) -> None:
        """Find the open pull requests of a package. Raises PkgUpdateError."""
        names = self._names
        is_release = self._mode == RELEASE
        for request in names.history(outcome) if is_release else names.release_history(outcome):
            is_open = request.state == "open" and self._base in ("", request.base)
            if is_open and self._has_package(request, outcome):
                self.earlier[request.branch].append(outcome)

    def assign(self, wanted: Sequence[Outcome]) -> None:
        """Fill `updates`. Raises PkgUpdateError."""
        for name, members in self.earlier.items():
            if self._remote(name).owner is not Owner.BOT:
                self._leave_with_reviewer(name, [o for o in members if o.is_proposed])
        groups = group_updates(self._mode, (o for o in wanted if not o.is_with_reviewer))
        if self._mode == RELEASE:
            groups = [g for g in groups if not self._keep_request(g, needs_same_minor=True)]
            groups = [g for g in groups if not self._keep_request(g, needs_same_minor=False)]
        for group in groups:
            self.updates[self._new_branch(group)] += group

    def usual_branch(self, outcome: Outcome) -> str:
        """Return the branch of a package that shares no release with another."""
        if has_one_branch(self._mode):
            return self._names.prefix
        return self._names.own(outcome.folder, is_patch=outcome.is_patch)

    def _has_package(self, request: PullRequest, outcome: Outcome) -> bool:
        if packages := read_record(request).packages:
            return folder_key(outcome.folder) in packages
        remote = self._remote(request.branch)  # someone rewrote the description
        return remote.owner is not Owner.STRANGER and remote.changes_lock(outcome.folder)

    def _leave_with_reviewer(self, name: str, members: Sequence[Outcome]) -> None:
        """An update that a person has added to is not proposed a second time."""
        with_patch = {outcome.folder for outcome in members if outcome.is_patch}
        for outcome in members:
            if is_numbered(name) or name == self._names.prefix:
                has_patch = self._minor_on(name, outcome) == minor_version(outcome.version)
                is_on_it = outcome.is_patch == (has_patch and outcome.folder in with_patch)
            else:
                is_on_it = name == self.usual_branch(outcome)
            if is_on_it and not outcome.is_with_reviewer:
                outcome.is_with_reviewer = True
                self.updates[name].append(outcome)

    def _keep_request(self, group: list[Outcome], *, needs_same_minor: bool) -> bool:
        """Continue the pull request of a release that has one of the members."""
        for name, members in self.earlier.items():
            member = next((o for o in group if o.is_proposed and o in members), None)
            is_free = is_numbered(name) and name not in (*self.updates, self._names.prefix)
            if not (member and member.choice and is_free and self._remote(name).owner is Owner.BOT):
                continue
            is_same_minor = self._minor_on(name, member) == minor_version(member.choice.target.ref)
            if is_same_minor or not needs_same_minor:
                self.updates[name] = group
                return True
        return False

    def _minor_on(self, branch: str, outcome: Outcome) -> tuple[int, ...]:
        return minor_version(self._remote(branch).locked_ref(outcome.folder))

    def _new_branch(self, group: Sequence[Outcome]) -> str:
        if self._mode != RELEASE or len(group) == 1:
            return self.usual_branch(group[0])
        return next(filter(self._is_unused, self._names.numbered(group[0])))

    def _is_unused(self, name: str) -> bool:
        history = self._names.requests_of(name)
        # Someone may reopen a declined pull request, which must not have become another stage's.
        if name in self.updates or any(r.state == "open" or is_declined(r) for r in history):
            return False
        remote = self._remote(name)
        is_merged = any(r.state == "merged" and r.commit == remote.commit for r in history)
        return is_merged or remote.owner is Owner.BOT
