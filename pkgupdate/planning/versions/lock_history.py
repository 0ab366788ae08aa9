"""Read which versions a package has had on the current branch, and what it deployed of each.

The commits fall into a *period* for each version, and those into a *state* for each build result:

    commit    it                                     period    state
    A         updates the package to v1              v1        first
    B         updates it to v2                       v2        first
    C         edits a comment, or moves its folder   v2        first
    D         raises a limit in its overlay          v2        second
    E         edits an unrelated file                v2        second

The `arrival` of v2 is B, and its `restart` is D. The history is read from the newest commit back,
and only as far as a caller asks.
"""

from collections.abc import Iterator
from contextlib import suppress
from difflib import SequenceMatcher
from functools import cache, cached_property, lru_cache
from typing import TYPE_CHECKING, NamedTuple

from pkgupdate.errors import PkgUpdateError
from pkgupdate.kptfile import KPTFILE
from pkgupdate.kptfile.kptfile import LockSection, read_kptfile
from pkgupdate.package.model.ownership import Ownership
from pkgupdate.planning.versions.answers import Arrival
from pkgupdate.planning.versions.branch_history import BranchHistory, Commit
from pkgupdate.planning.versions.locks import fetched_lock
from pkgupdate.upstream.remote import same_repo
from pkgupdate.util.package_site import PackageSite, site_of_kptfile

if TYPE_CHECKING:
    from pkgupdate.builds.deployed import Deployed, Deployment
    from pkgupdate.settings.config import StageBuilds

# Every copy in a later stage reads all Kptfiles of the stage before it.
read_shared_kptfile = lru_cache(maxsize=1024)(read_kptfile)


class Locked(NamedTuple):
    """A package in a commit. digest: that of its download; empty for Git."""

    site: PackageSite
    lock: LockSection
    digest: str

    @property
    def release(self) -> tuple[str, str]:
        """Identifies what was fetched. A stored base also changes with a chart's values."""
        return self.lock.ref, self.digest or self.lock.commit


def read_locked(history: BranchHistory, site: PackageSite, revision: str) -> Locked | None:
    """Return None if a commit has no readable lock there. revision: empty before the first."""

    def read_file(name: str) -> bytes:
        return history.read(site.path(name), revision) or b""

    content = read_file(KPTFILE) if revision else b""
    with suppress(PkgUpdateError):
        kptfile = read_shared_kptfile(content, site.path(KPTFILE))
        if lock := fetched_lock(kptfile, kptfile.lock, read_file):
            return Locked(site, lock, kptfile.tracking.get("digest", ""))
    return None


class State(NamedTuple):
    """What a package deployed from a commit on."""

    deployed: Deployed
    since: Arrival


class _Start(NamedTuple):
    """How a period began.

    commits: those of the period, the oldest first, each with where the package was.
    is_known: False if a shallow clone lacks the first of them.
    """

    commits: list[tuple[Commit, PackageSite]]
    is_known: bool
    earlier: Period | None = None


class Period:
    """The time in which a package had one version. The history is read only on demand.

    end: the position of its last commit in the history. later: the period that follows it.
    """

    def __init__(
        self, history: BranchHistory, locked: Locked, end: int = 0, later: Period | None = None
    ) -> None:
        self._history, self._end, self.later = history, end, later
        self.locked, self.lock = locked, locked.lock
        self.states, self.last = cache(self._find_states), cache(self._build_last)

    @property
    def earlier(self) -> Period | None:
        """The period before this one, if it is known."""
        return self._start.earlier

    def and_earlier(self) -> Iterator[Period]:
        """Yield this period, and then those before it."""
        period: Period | None = self
        while period:
            yield period
            period = period.earlier

    def later_ones(self) -> Iterator[Period]:
        """Yield the periods after this one, the oldest first."""
        period = self.later
        while period:
            yield period
            period = period.later

    @cached_property
    def arrival(self) -> Arrival | None:
        """How the version reached the branch; None if a shallow clone does not show that."""
        commits, is_known, _ = self._start
        return self._arrival_of(*commits[0], not_before=0) if is_known else None

    def _arrival_of(self, commit: Commit, site: PackageSite, not_before: int) -> Arrival:
        # Git has no date for a fast-forward, so the host is asked when it merged the commit.
        arrival = Arrival(site.address, self.lock.ref, commit.id, commit.time)
        merge_time = self._history.run.merge_time
        merged = merge_time(arrival) if merge_time else 0
        return arrival._replace(time=max(commit.time, merged, not_before))

    def restart(self, builds: StageBuilds) -> Arrival | None:
        """Return the last change to what the version deployed. Needs the `arrival`."""
        deployment = self._last_deployment
        # Without a commit that may have changed anything, nothing needs to be built.
        later_commits = (commit for commit, _ in self._start.commits[1:])
        if not any(self._touches(c, deployment.owner, deployment.inputs) for c in later_commits):
            return None
        _, *changes = self.states(builds)
        return changes[-1].since if changes else None

    def _find_states(self, builds: StageBuilds) -> list[State]:
        """Build the first commit, and each one that touches the inputs. Needs the `arrival`."""
        from pkgupdate.builds.deployed import Deployed, Use
        from pkgupdate.builds.kustomize import Builder

        builder = Builder()
        # An overlay that uses the package only at the end was edited to do so in between.
        final_inputs = self._last_deployment.inputs
        states: list[State] = []
        # What deployed the package before the update, or with it.
        usual_use = self.earlier._last_deployment.use if self.earlier else Use.NONE
        owner, inputs, clock = None, final_inputs, 0
        for commit, site in self._start.commits:
            clock = max(clock, commit.time)  # no commit has reached the branch before its parent
            if owner and not self._touches(commit, owner, inputs):
                continue
            files = self._history.files(commit.id)
            owner = files.ownership(site)
            deployment = files.deployment(owner, may_build=builds.is_on)
            inputs = final_inputs | deployment.inputs
            if not states:
                usual_use = max(usual_use, deployment.use)
            # Its files are not what runs after the last overlay or deployer has dropped it.
            is_dropped = deployment.use < usual_use
            deployed = Deployed() if is_dropped else deployment.deployed(builds, builder)
            if not states:
                states.append(State(deployed, self._arrival_of(commit, site, not_before=0)))
            elif not deployed.is_same_as(states[-1].deployed):
                not_before = max(clock, states[-1].since.time)
                states.append(State(deployed, self._arrival_of(commit, site, not_before)))
        return states

    def _touches(self, commit: Commit, owner: Ownership, inputs: set[str]) -> bool:
        """Return whether a commit may have changed what the package deploys."""
        if any(path in inputs or owner.owns_path(path) for path in commit.changes):
            return True
        return self._history.adds_possible_user(commit)

    def _build_last(self, builds: StageBuilds) -> Deployed:
        from pkgupdate.builds.kustomize import Builder

        return self._last_deployment.deployed(builds, Builder())

    @cached_property
    def _last_deployment(self) -> Deployment:
        """Needs no history before the period's end."""
        history = self._history
        last = history.repository.head
        if self.later:
            next_update, _ = self.later._start.commits[0]
            last = next_update.parent
        files = history.files(last)
        return files.deployment(files.ownership(self.locked.site))

    @cached_property
    def _start(self) -> _Start:
        """Go back to the commit that brought the version."""
        locked, commits = self.locked, list[tuple[Commit, PackageSite]]()
        kptfile = locked.site.path(KPTFILE)
        while commit := self._history.commit(self._end + len(commits)):
            commits.append((commit, locked.site))
            if kptfile not in commit.changes:
                continue
            before = self._before(commit, locked)
            if before is None or before.release != locked.release:
                earlier = before and Period(self._history, before, self._end + len(commits), self)
                return _Start(commits[::-1], is_known=True, earlier=earlier)
            # The commit edited or moved the Kptfile, but kept the version.
            locked, kptfile = before, before.site.path(KPTFILE)
        return _Start(commits[::-1], is_known=False)

    def _before(self, commit: Commit, after: Locked) -> Locked | None:
        """Find the package in a commit's parent, also if the commit moves it."""
        history = self._history
        if before := read_locked(history, after.site, commit.parent):
            # With a different upstream it is a new package, whose versions cannot be compared.
            return before if same_repo(before.lock.repo, after.lock.repo) else None
        removed = (path for path, change in commit.changes.items() if change.status == "D")
        sites = filter(None, map(site_of_kptfile, removed))
        packages = filter(None, (read_locked(history, site, commit.parent) for site in sites))
        sources = [p for p in packages if same_repo(p.lock.repo, after.lock.repo)]

        def similarity(source: Locked) -> float:
            folders = source.site.address.split("/"), after.site.address.split("/")
            return SequenceMatcher(None, *folders).ratio()

        # The Kptfiles of all stages may be equal, so Git would match them arbitrarily. With a tie,
        # the package counts as new, which only makes later stages wait longer.
        best = max(map(similarity, sources), default=0)
        closest = [source for source in sources if similarity(source) == best]
        return closest[0] if len(closest) == 1 else None
