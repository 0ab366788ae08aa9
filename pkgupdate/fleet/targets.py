"""Assign each package of a fleet its group, wave and target version."""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import ExitStack, suppress
from dataclasses import replace
from functools import cached_property, lru_cache
from itertools import groupby
from pathlib import Path
from typing import TYPE_CHECKING, NamedTuple

from pkgupdate.advice import fill_in
from pkgupdate.errors import PkgUpdateError
from pkgupdate.fleet.inventory import Fleet, PackageGroup, matches_directory
from pkgupdate.fleet.member_repository import source_at_commit
from pkgupdate.fleet.merge_times import MergeTimes
from pkgupdate.fleet.survey import Fork, Survey, open_member_repository, parent_directories
from pkgupdate.kptfile.kptfile import normalized_source
from pkgupdate.planning.package_walk import retargets_subpackage
from pkgupdate.planning.tracking.selected_files import is_earlier_commit
from pkgupdate.planning.trees import CommitTree
from pkgupdate.planning.update_options import UpdateRequest
from pkgupdate.planning.versions.answers import AS_LOCKED, Arrival, VersionChoice
from pkgupdate.planning.versions.choice import Followed, VersionRequest, choose_version
from pkgupdate.planning.versions.copy_state import disagrees_with_lock, examine_copy
from pkgupdate.planning.versions.stages import Stages
from pkgupdate.settings.config import VersionSettings, load_config
from pkgupdate.settings.policy_file import SettingsFile, followed_paths, parse_policy
from pkgupdate.upstream.address import normalize_directory
from pkgupdate.upstream.downstream import Downstream
from pkgupdate.upstream.gateway import run_concurrently
from pkgupdate.upstream.refs import ResolvedRef, is_commit_id
from pkgupdate.upstream.remote import same_repo
from pkgupdate.upstream.versions import LATEST

if TYPE_CHECKING:
    from pkgupdate.fleet.requests import Request
    from pkgupdate.kptfile.kptfile import LockSection, UpstreamSection
    from pkgupdate.planning.repositories import Repositories
    from pkgupdate.settings.config import Config
    from pkgupdate.upstream.repository import Upstream


class Package(NamedTuple):
    """A package of the fleet.

    group: None if no group selects it.
    wave: counted from 0.
    target: None if it has no upstream, or an error.
    content: the upstream tree ID, if it follows a branch.
    has_older_files: an adopted file has its own base, and that is not later than the lock.
    choice: how the target was chosen.
    """

    survey: Survey
    fork: Fork
    group: PackageGroup | None = None
    wave: int = 0
    target: ResolvedRef | None = None
    error: PkgUpdateError | None = None
    content: str = ""
    has_older_files: bool = False
    choice: VersionChoice | None = None

    @property
    def held_back(self) -> str:
        """Why the target is not the newest version."""
        if self.choice is None:
            return ""
        if self.choice.is_waiting and self.choice.copy != AS_LOCKED:
            return self.choice.held_back
        # A package that has reached its group's own target is up to date.
        return self.choice.waiting if self.group and self.group.target else self.choice.held_back

    @property
    def name(self) -> str:
        """The repository URL and the directory."""
        return f"{self.survey.member.name} {self.fork.directory or '.'}"

    @property
    def open_branches(self) -> list[Request]:
        """Its update branches that are not merged, for any version."""
        requests = self.survey.requests.get(self.fork.trailer_directory, ())
        return [request for request in requests if request.is_branch and not request.has_landed]

    @property
    def is_at_target_version(self) -> bool:
        """Whether all its files are at its target."""
        lock, follows = self.fork.lock, self.fork.follows
        return (
            lock is not None
            and follows is not None
            and self.target is not None
            and self.target.commit.startswith(lock.commit)
            and not (self.has_older_files or self.fork.pending_files)
            and same_repo(lock.repo, follows.repo)
            and normalize_directory(lock.directory) == normalize_directory(follows.directory)
        )


def group_settings(
    group: PackageGroup, flags: Mapping[str, object], nearer: Sequence[bytes] = ()
) -> Config:
    """Return a group's settings. nearer: the policies of a package, which take precedence."""
    policies = [*_readable_policies(tuple(nearer))]
    policies += [parse_policy(group.policy)] if group.policy else []
    return load_config(None, flags, policies=policies)


@lru_cache(maxsize=1024)
def _readable_policies(contents: tuple[bytes, ...]) -> Sequence[SettingsFile]:
    policies: list[SettingsFile] = []
    with suppress(PkgUpdateError):  # the update reports it
        policies += map(parse_policy, contents)
    return policies


def find_fleet_packages(
    fleet: Fleet,
    surveys: Iterable[Survey],
    repositories: Repositories,
    flags: Mapping[str, object],
    *,
    holds_back: bool = True,
    is_dry_run: bool = True,
) -> list[Package]:
    """Return each package once, in inventory order, with group, wave and target.

    Failures are recorded in `Package.error`. An unreadable repository contributes the packages that
    the inventory lists. holds_back: apply the minimum age and `follows`, which `status` must not.
    """
    packages: dict[tuple[object, ...], Package] = {}
    for survey in surveys:
        for fork in survey.forks or _unreadable_forks(survey):
            place = (survey.member.key, survey.branch, fork.directory)
            packages.setdefault(place, Package(survey, fork))
    chosen = [_assign_group(package, fleet.groups) for package in packages.values()]
    follows = {p.fork.follows.repo: None for p in chosen if p.fork.follows}
    _prefetch_refs(repositories, follows)
    chosen = [_with_whole_directory(package, fleet, repositories) for package in chosen]
    choices: dict[tuple[object, ...], VersionChoice | PkgUpdateError] = {}
    merge_times = MergeTimes(may_record=not is_dry_run)
    targeted = []
    for _, of_member in groupby(chosen, key=lambda package: id(package.survey)):
        own = [_with_copy_state(package, repositories) for package in of_member]
        with ExitStack() as stack:
            stages = _MemberStages(own[0].survey, repositories, merge_times, stack)
            for package in own:
                fork = package.fork
                if fork.followed and not package.error:
                    # Equal packages get the same version, unless that depends on where they are.
                    own_place = (package.name, package.survey.tip) if stages.exist else None
                    key = (fork.followed, package.group, fork.policies, own_place)
                    if key not in choices:
                        choices[key] = _choose_version(
                            package, repositories, flags, stages, holds_back=holds_back
                        )
                    package = _with_choice(package, choices[key], repositories)
                targeted.append(package)
    return _assign_waves(_ignore_unrelated_commits(targeted, repositories))


class _MemberStages:
    """The stages in one repository, which is opened once, and only if a package has `follows`."""

    def __init__(
        self, survey: Survey, upstreams: Repositories, merge_times: MergeTimes, stack: ExitStack
    ) -> None:
        self._survey, self._upstreams = survey, upstreams
        self._merge_times, self._stack = merge_times, stack
        self._stages: Stages | None = None
        self.exist = any(followed_paths(_readable_policies(f.policies)) for f in survey.forks)

    @cached_property
    def _repository(self) -> Downstream:
        repository = open_member_repository(self._survey.member, self._upstreams.run)
        return self._stack.enter_context(repository)

    def apply(self, fork: Fork, followed: Followed, settings: VersionSettings) -> Followed:
        self._repository.cache_commits([self._survey.tip], f"/{fork.site.folder}")
        copy = fork.package(self._repository, self._survey.tip)
        run = self._upstreams.run._replace(merge_time=self._merge_time)
        self._stages = self._stages or Stages(copy, run)
        return followed.for_update(copy, settings, self._upstreams, self._stages)

    def _merge_time(self, arrival: Arrival) -> int:
        return self._merge_times.of(self._repository, self._survey, arrival.commit, arrival.time)


def _with_whole_directory(package: Package, fleet: Fleet, repositories: Repositories) -> Package:
    """Complete Porch's short directory. A different group may then select the package."""
    fork = package.fork
    if package.error or not fork.followed:
        return package
    try:
        followed = fork.followed.located(repositories.open(fork.followed.follows.repo))
    except PkgUpdateError as error:
        fill_in(error, Path(fork.directory))  # its hint is for someone in a clone
        return package._replace(error=error)
    if followed is fork.followed:
        return package
    fork = replace(fork, followed=followed, follows=followed.follows, lock=followed.lock)
    return _assign_group(package._replace(fork=fork), fleet.groups)


def _with_copy_state(package: Package, repositories: Repositories) -> Package:
    """Open the package's repository again only if the survey has found a sign."""
    fork, survey = package.fork, package.survey
    if package.error or not (fork.followed and fork.followed.lock):
        return package
    followed, lock = fork.followed, fork.followed.lock
    try:
        if not disagrees_with_lock(repositories.open(followed.follows.repo), lock, fork.scanned):
            return package
        with open_member_repository(survey.member, repositories.run) as repository:
            repository.cache_commits([survey.tip], f"/{fork.site.folder}")
            request = UpdateRequest(source=source_at_commit(repository, survey.tip, fork.site))
            copy = fork.package(repository, survey.tip)
            state = examine_copy(copy, lock, repositories, request, looks_back=True)
    except PkgUpdateError as error:
        return package._replace(error=error)
    return package._replace(fork=replace(fork, followed=followed._replace(copy=state)))


def _unreadable_forks(survey: Survey) -> Iterator[Fork]:
    if survey.error:
        for glob in survey.member.packages or ("*",):
            yield Fork(normalize_directory(glob).strip("/"), error=survey.error)


def unmatched_selector_notes(
    fleet: Fleet, surveys: Iterable[Survey], packages: Iterable[Package]
) -> Iterator[str]:
    """Yield a note for each package glob or group that matches nothing."""
    for survey in surveys:
        if survey.error:
            continue
        for glob in survey.member.packages:
            if not any(matches_directory(glob, fork.directory) for fork in survey.forks):
                yield f"{survey.member.name} has no package '{glob}'"
    chosen = {package.group for package in packages if package.fork.follows}
    if chosen:
        yield from (f"group '{g.name}' selects no package" for g in fleet.groups if g not in chosen)


def _prefetch_refs(repositories: Repositories, addresses: Iterable[str]) -> None:
    """List the refs of all upstreams concurrently. Errors recur when the refs are used."""

    def list_refs(upstream: Upstream) -> None:
        with suppress(PkgUpdateError):
            upstream.refs()

    opened = []
    for address in addresses:
        with suppress(PkgUpdateError):
            opened.append(repositories.open(address))
    run_concurrently(list_refs, dict.fromkeys(opened))


def _assign_group(package: Package, groups: Iterable[PackageGroup]) -> Package:
    fork = package.fork
    package = package._replace(error=fork.error)
    if fork.follows is None:
        return package
    try:
        selected = (group for group in groups if group.select.matches(fork.follows, fork.labels))
        return package._replace(group=next(selected, None))
    except PkgUpdateError as error:  # its upstream address is invalid
        return package._replace(fork=replace(fork, follows=None), error=error)


def _choose_version(
    package: Package,
    repositories: Repositories,
    flags: Mapping[str, object],
    stages: _MemberStages,
    *,
    holds_back: bool,
) -> VersionChoice | PkgUpdateError:
    fork, group = package.fork, package.group or PackageGroup()
    assert fork.followed
    try:
        settings = VersionSettings.from_config(group_settings(group, flags, fork.policies))
        if holds_back:
            age = max(settings.minimum_age, group.minimum_release_age)
            settings = settings._replace(minimum_age=age)
        else:
            settings = settings._replace(minimum_age=0, shortened_age=None)
        request = VersionRequest(
            group.target or None, LATEST, is_unattended=True, may_step=holds_back
        )
        upstream = repositories.open(fork.followed.follows.repo)
        followed = fork.followed
        if not holds_back:  # a copy that has left its Kptfile is still behind
            followed = followed._replace(copy=followed.copy._replace(missing=None))
        if holds_back and stages.exist:
            followed = stages.apply(fork, followed, settings)
        return choose_version(upstream, followed, settings, request)
    except PkgUpdateError as error:
        return error


def _with_choice(
    package: Package, choice: VersionChoice | PkgUpdateError, repositories: Repositories
) -> Package:
    if isinstance(choice, PkgUpdateError):
        return package._replace(error=choice)
    fork = package.fork
    assert fork.follows
    if fork.lock and is_commit_id(fork.lock.commit):  # it may be the id of a tag object
        commit = repositories.open(fork.follows.repo).locked_commit(fork.lock.commit)
        fork = replace(fork, lock=fork.lock._replace(commit=commit))
    return package._replace(
        fork=fork,
        target=choice.target,
        choice=choice,
        has_older_files=_has_files_behind_lock(fork, repositories),
    )


def _has_files_behind_lock(fork: Fork, repositories: Repositories) -> bool:
    assert fork.follows and fork.lock
    upstream, locked = repositories.open(fork.follows.repo), fork.lock.commit
    bases = {file.commit for file in fork.selected} - {locked}
    try:
        return not all(is_earlier_commit(upstream, locked, base) for base in bases)
    except PkgUpdateError:  # the update reports it
        return True


def fetch_histories(packages: Iterable[Package], repositories: Repositories) -> None:
    """Fetch the needed history once per upstream, ignoring errors."""
    wanted: dict[str, set[str]] = defaultdict(set)
    for package in packages:
        fork, target = package.fork, package.target
        if fork.follows and fork.lock and target and not package.is_at_target_version:
            wanted[fork.follows.repo].update((fork.lock.commit, target.commit))
    for repo, commits in wanted.items():
        with suppress(PkgUpdateError):
            repositories.open(repo).cache_history(sorted(commits))


def _ignore_unrelated_commits(
    packages: Sequence[Package], repositories: Repositories
) -> list[Package]:
    """Make packages that follow a branch ignore commits that do not touch them."""
    following = [p for p in packages if p.target and p.target.kind == "branch"]
    fetch_histories(following, repositories)
    found: dict[tuple[object, ...], tuple[ResolvedRef, str]] = {}
    placed = list(packages)
    for number, package in enumerate(packages):
        follows, lock, target = package.fork.follows, package.fork.lock, package.target
        if (
            follows
            and lock
            and target
            and target.kind == "branch"
            and not package.is_at_target_version
        ):
            # Selected files may lie outside the package's upstream directory.
            paths = tuple(file.path for file in package.fork.selected)
            key = (follows, lock, target, paths)
            if key not in found:
                found[key] = _target_and_tree_id(follows, lock, target, paths, repositories)
            target, content = found[key]
            placed[number] = package._replace(target=target, content=content)
    return placed


def _target_and_tree_id(
    follows: UpstreamSection,
    lock: LockSection,
    target: ResolvedRef,
    paths: Sequence[str],
    repositories: Repositories,
) -> tuple[ResolvedRef, str]:
    """Return the target and its tree ID. The target is the lock if the tree has not changed."""
    paths, content = paths or [normalize_directory(follows.directory)], ""
    with suppress(PkgUpdateError):  # the update reports it
        upstream = repositories.open(follows.repo)
        content = " ".join(upstream.tree_id(target.commit, path) for path in paths)
        if (
            normalized_source(follows) == normalized_source(lock)
            and lock.ref == target.ref
            and " ".join(upstream.content_id(lock.commit, path) for path in paths) == content
            and upstream.merge_base(lock.commit, target.commit).startswith(lock.commit)
        ):
            target = target._replace(commit=lock.commit)
    return target, content


def _assign_waves(packages: Sequence[Package]) -> list[Package]:
    """Assign packages to waves. An implicit last wave takes the rest."""
    members: dict[PackageGroup, list[int]] = defaultdict(list)
    for number, package in enumerate(packages):
        if package.group and package.fork.follows:
            members[package.group].append(number)
    placed = list(packages)
    for group, numbers in members.items():
        left = list(numbers)
        for wave_number, wave in enumerate(group.waves):
            capacity = wave.max_packages(len(numbers))
            selected = [n for n in left if _is_in_wave(packages[n], group, wave_number)][:capacity]
            for number in selected:
                placed[number] = packages[number]._replace(wave=wave_number)
            taken = set(selected)
            left = [number for number in left if number not in taken]
        for number in left:
            placed[number] = packages[number]._replace(wave=len(group.waves))
    return placed


def _is_in_wave(package: Package, group: PackageGroup, wave: int) -> bool:
    follows = package.fork.follows
    return follows is not None and group.waves[wave].select.matches(follows, package.fork.labels)


def packages_updated_by_parent(packages: Sequence[Package], repositories: Repositories) -> set[int]:
    """Return the indexes of packages that their parent's update also updates.

    Only parents in the same group, and in the same or an earlier wave, count.
    """
    placed = {(p.survey.member.key, p.survey.branch, p.fork.directory): p for p in packages}
    pairs = [
        (number, outer)
        for number, inner in enumerate(packages)
        if inner.target and inner.group and not inner.is_at_target_version
        if not inner.fork.shares_folder
        for folder in parent_directories(inner.fork.directory)
        if (outer := placed.get((inner.survey.member.key, inner.survey.branch, folder)))
        and (outer.group == inner.group and outer.wave <= inner.wave)
        and (outer.target and not outer.is_at_target_version)
    ]
    wanted: dict[str, dict[tuple[str, str], None]] = defaultdict(dict)
    for _, outer in pairs:
        follows, versions = _locked_and_target_commits(outer)
        wanted[follows.repo] |= dict.fromkeys(versions)
    for repo, places in wanted.items():
        with suppress(PkgUpdateError):  # the update reports it
            repositories.open(repo).ensure_all(places)
    return {
        n
        for n, outer in pairs
        if _follows_branch(packages[n])
        or _updates_subpackage(outer, packages[n].fork, repositories)
    }


def _follows_branch(package: Package) -> bool:
    """Return whether the package follows a branch, so that any recursive update advances it."""
    follows, target = package.fork.follows, package.target
    return bool(follows and target and target.kind == "branch" and target.ref == follows.ref)


def _locked_and_target_commits(package: Package) -> tuple[UpstreamSection, list[tuple[str, str]]]:
    """Return the upstream, and the commit and directory of the lock and the target."""
    follows, lock, target = package.fork.follows, package.fork.lock, package.target
    assert follows and lock and target
    directory = normalize_directory(follows.directory)
    return follows, [(lock.commit, normalize_directory(lock.directory)), (target.commit, directory)]


def _updates_subpackage(outer: Package, inner: Fork, repositories: Repositories) -> bool:
    follows, versions = _locked_and_target_commits(outer)
    assert outer.target
    place = inner.directory.removeprefix(outer.fork.directory).lstrip("/")
    with suppress(PkgUpdateError):
        upstream = repositories.open(follows.repo)
        old, new = (CommitTree(upstream, *version) for version in versions)
        return retargets_subpackage(
            follows, outer.target.ref, (old, new), place, (inner.follows, inner.lock)
        )
    return False
