"""Choose the packages of a job and their versions, and say why a newer one is not chosen."""

from collections import defaultdict
from collections.abc import Callable, Iterable, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import partial
from pathlib import Path, PurePosixPath
from typing import Final

from pkgupdate.advice import PKG, command
from pkgupdate.bot.edited_inputs import locked_choice
from pkgupdate.bot.records import folder_key
from pkgupdate.bot.summary import Outcome
from pkgupdate.errors import PkgUpdateError, UpstreamError
from pkgupdate.inspect.status import PackageStatus, complete_statuses, read_statuses
from pkgupdate.kptfile import KPTFILE
from pkgupdate.operations.target import search_folders, split_at_ref_separator
from pkgupdate.package.model.ownership import package_address
from pkgupdate.package.model.sources import is_below
from pkgupdate.planning.packages import find_packages
from pkgupdate.planning.repositories import Repositories, for_each_upstream
from pkgupdate.planning.versions.addons import addon_of
from pkgupdate.planning.versions.answers import VersionChoice
from pkgupdate.planning.versions.choice import (
    VersionRequest,
    choose_version,
    has_edited_ref,
    ref_before_edit,
)
from pkgupdate.planning.versions.commit_pins import newer_commits_note
from pkgupdate.planning.versions.locks import abandoned_family_note
from pkgupdate.planning.versions.routes import route_of
from pkgupdate.planning.versions.stages import copied_source, stages_of
from pkgupdate.planning.versions.version_range import KPTFILE_REF
from pkgupdate.report.report import FORM_UNKNOWN
from pkgupdate.upstream.address import normalize_directory
from pkgupdate.upstream.refs import is_unversioned_tag
from pkgupdate.upstream.remote import same_repo
from pkgupdate.upstream.repository import Upstream
from pkgupdate.upstream.versions import LATEST
from pkgupdate.util.package_site import site_on_disk

_MOVE_THE_PIN: Final = (
    f"choose a branch or a newer commit, and run `{command('update', PKG, ref='REF')}`"
)
_NAME_A_VERSION: Final = (
    f"find upstream's newest release, and run `{command('update', PKG, ref='TAG')}`"
)


class Selection:
    """The packages in some folders.

    wanted: `FOLDER`, or `FOLDER@REF` to set the ref of every package in it; empty for all.
    flags: the settings that the job's options give, as for `load_config`.
    may_step: each release has its own pull request, so a strict one can take small steps.
    fetch_history: see `RunOptions`.
    """

    def __init__(
        self,
        wanted: Sequence[str],
        flags: Mapping[str, object],
        *,
        may_step: bool = False,
        fetch_history: Callable[[], object] | None = None,
    ) -> None:
        self._may_step = may_step
        self._stage_names: dict[str, str] = {}
        self._refs: dict[str, str] = {}
        paths = []
        for path, ref in map(split_at_ref_separator, wanted):
            paths.append(Path(path))
            self._refs[package_address(Path(path)).as_posix()] = ref or ""
        roots = find_packages(search_folders(paths, everywhere=False))
        self._statuses: dict[str, PackageStatus] = {}
        for status in read_statuses(roots, flags, fetch_history):
            folder = str(status.root)
            if status.upstream_section or status.error or folder in self._refs:
                self._statuses[folder] = status

    def choose_targets(self, repositories: Repositories) -> list[Outcome]:
        """Return an outcome for each package, and one more for each patch beside a minor step."""
        outcomes: list[Outcome] = []
        for outcome in self._choose_versions(repositories):
            parents = (o for o in outcomes if o.is_wanted and _is_in(outcome.folder, o.folder))
            if any(self._may_move_with(parent, outcome, repositories) for parent in parents):
                outcome = Outcome(outcome.folder, outcome.version)
                self._describe_newer(repositories, outcome, "it follows its parent package")
            elif outcome.is_left_to_kptfile:
                self._describe_newer(repositories, outcome, f"the range is {KPTFILE_REF}")
            outcomes.append(outcome)
            if outcome.is_wanted and outcome.choice and (patch := outcome.choice.of_patch()):
                outcomes.append(
                    replace(outcome, choice=patch, held_back="", is_patch=True, locked=None)
                )
        return outcomes

    def add_routes(self, outcomes: Iterable[Outcome], repositories: Repositories) -> None:
        """Say how each package reaches production."""
        for outcome in outcomes:
            status = self._statuses[outcome.folder]
            with suppress(PkgUpdateError):  # its update reports that
                if status.package and (stages := stages_of(status.package, repositories)):
                    outcome.route = route_of(status.package, stages)

    def version_keys(self) -> frozenset[str]:
        """Return the keys of the packages' present versions; none if any of them is unknown."""
        keys: set[str] = set()
        for folder, status in self._statuses.items():
            if status.lock is None:
                return frozenset()
            keys |= {folder_key(folder, status.lock.ref), folder_key(folder, status.lock.commit)}
        return frozenset(keys)

    def _may_move_with(self, parent: Outcome, inner: Outcome, repositories: Repositories) -> bool:
        """Return whether a parent's update may change a package below it.

        If not, the package needs its own pull request, or it would never be updated.
        """
        outer, own = self._statuses[parent.folder], self._statuses[inner.folder]
        if site_on_disk(own.root).file:
            return False
        if outer.package and not outer.package.ownership.has_whole_folder:
            return False
        lock, follows = outer.lock, own.upstream_section
        if not (lock and follows and inner.choice) or outer.stores_base:
            return True
        if inner.choice.target.kind == "branch" or same_repo(follows.repo, lock.repo):
            return True
        # Upstream decides the version of a subpackage that it ships.
        kptfile = PurePosixPath(inner.folder, KPTFILE).relative_to(parent.folder)
        directory = normalize_directory(lock.directory)
        with suppress(PkgUpdateError):  # the parent's update reports it
            upstream = repositories.open(lock.repo)
            upstream.cache_commits([lock.commit], directory)
            return bool(upstream.content_id(lock.commit, str(directory / kptfile)))
        return True

    def _choose_versions(self, repositories: Repositories) -> list[Outcome]:
        """Ask the upstreams concurrently. The packages of one upstream share its refs."""
        outcomes = []
        groups: dict[Upstream, list[Outcome]] = defaultdict(list)
        for folder, status in self._statuses.items():
            version = status.lock.ref if status.lock else ""
            outcome = Outcome(folder, version, _nearest_ref(folder, self._refs), is_wanted=True)
            outcomes.append(outcome)
            if status.package and not status.lock:
                continue  # the update fetches it, or reports why it cannot
            try:
                if status.upstream_section:
                    outcome.addon = addon_of(status.upstream_section.repo, version)
                    outcome.source = copied_source(status.upstream_section)
                if status.error:
                    raise status.error
                if status.upstream_section:
                    groups[repositories.open(status.upstream_section.repo)].append(outcome)
            except PkgUpdateError as error:
                outcome.fail(error)
        for_each_upstream(groups, partial(self._choose_in_upstream, repositories))
        for outcome in outcomes:
            if not outcome.stage and (package := self._statuses[outcome.folder].package):
                outcome.stage = self._stage_names.get(package.site.address, "")
        return outcomes

    def _choose_in_upstream(
        self, repositories: Repositories, upstream: Upstream, outcomes: list[Outcome]
    ) -> None:
        for outcome in outcomes:
            try:
                self._choose_version(outcome, upstream, repositories)
            except PkgUpdateError as error:
                if isinstance(error, UpstreamError) and error.code == "version-unknown":
                    outcome.hold_back(f"{error.what}; {error.hint}", "correct the ref in the job")
                else:
                    outcome.fail(error)

    def _choose_version(
        self, outcome: Outcome, upstream: Upstream, repositories: Repositories
    ) -> None:
        status = self._statuses[outcome.folder]
        assert status.package
        status.package.locate_upstream(repositories.open)
        package = status.followed.for_update(status.package, status.settings, repositories)
        outcome.depth = 0
        if earlier := package.earlier_stages:
            outcome.stage, outcome.depth = earlier.stage, earlier.depth
            self._stage_names |= {copy.address: copy.stage for copy in earlier.packages}
        status.examine_copy(repositories)
        package = package._replace(copy=status.copy)
        outcome.version = ref_before_edit(upstream, package) or outcome.version
        is_named = outcome.folder in self._refs
        follows_only_edits = status.settings.range == KPTFILE_REF and not is_named
        if follows_only_edits and not has_edited_ref(upstream, package):
            outcome.is_wanted, outcome.is_left_to_kptfile = False, True
            return
        request = VersionRequest(outcome.ref, LATEST, is_unattended=True, may_step=self._may_step)
        choice = choose_version(upstream, package, status.settings, request)
        outcome.choice, outcome.held_back = choice, choice.held_back
        is_at_target = bool(package.lock and choice.target.commit.startswith(package.lock.commit))
        outcome.is_moving = not is_at_target
        # A later stage may wait for weeks. That must not delay its new values or `customize` rules.
        keeps_own_work = earlier and choice.waiting and choice.ref == package.follows.ref
        is_too_young = choice.is_waiting and choice.waiting and not keeps_own_work
        if (outcome.is_moving or is_too_young) and not status.mismatch:
            outcome.locked = locked_choice(upstream, package, choice)
        if choice.is_waiting and not choice.waiting and (mismatch := status.mismatch):
            outcome.hold_back(mismatch.problem, mismatch.remedy)
        elif choice.is_waiting and not keeps_own_work:
            outcome.hold_back(
                choice.held_back, choice.remedy if choice.waiting else _NAME_A_VERSION
            )
        elif is_at_target and status.copy.restored and (mismatch := status.mismatch):
            outcome.held_back, outcome.hint = mismatch.problem, mismatch.remedy
        elif is_at_target and choice.held_back:
            outcome.advise(_NAME_A_VERSION if choice.target.kind == "commit" else choice.remedy)
        elif is_at_target and (why := _why_newer_may_exist(upstream, status, choice)):
            outcome.held_back = why
            outcome.advise(_MOVE_THE_PIN if choice.target.kind == "commit" else _NAME_A_VERSION)

    def _describe_newer(self, repositories: Repositories, outcome: Outcome, why: str) -> None:
        """Say if a package that this job does not move is behind."""
        (status,) = read_statuses([Path(outcome.folder)], None)
        complete_statuses([status], repositories, local=False)
        if status.error:
            cause = f"newer versions may exist: {status.error.what}"
            outcome.hold_back(cause, status.error.hint or _NAME_A_VERSION)
        elif status.is_behind and status.newest:
            outcome.hold_back(f"{status.newest.ref} has changes, but {why}")


def _why_newer_may_exist(upstream: Upstream, status: PackageStatus, choice: VersionChoice) -> str:
    """The package is at its target, but there may be releases that the bot cannot see."""
    target, directory = choice.target, status.followed.directory
    if target.kind == "commit" and status.package:
        return newer_commits_note(upstream, status.package.kptfile, target, status.root)
    if target.kind != "tag" or not upstream.is_pinned_ref(target.ref, directory):
        return ""
    if is_unversioned_tag(target.ref):
        return FORM_UNKNOWN
    if status.stores_base:
        return "" if upstream.refs().tags else "its source does not list its versions"
    return abandoned_family_note(upstream, directory, target)


def _is_in(folder: str, parent: str) -> bool:
    return folder == parent or is_below(folder, "" if parent == "." else parent)


def _nearest_ref(folder: str, refs: Mapping[str, str]) -> str | None:
    parents = [parent for parent in refs if _is_in(folder, parent)]
    return (refs[max(parents, key=len)] or None) if parents else None
