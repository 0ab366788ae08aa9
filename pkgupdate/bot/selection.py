"""Choose the packages of a job and their versions, and say why a newer one is not chosen."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace
from pathlib import Path, PurePosixPath

from pkgupdate.bot.records import folder_key
from pkgupdate.bot.summary import Outcome
from pkgupdate.bot.versions import VersionRules, choose_version
from pkgupdate.errors import PkgUpdateError, UpstreamError
from pkgupdate.inspect.status import PackageStatus, package_statuses
from pkgupdate.kptfile import BASE_FILE
from pkgupdate.operations.target import search_folders, split_at_ref_separator
from pkgupdate.package.model.sources import is_below
from pkgupdate.planning.packages import find_packages
from pkgupdate.planning.repositories import Repositories
from pkgupdate.planning.update_options import UpdateOptions
from pkgupdate.planning.versions.version_range import KPTFILE_REF, range_to_constraint
from pkgupdate.report.report import FORM_UNKNOWN
from pkgupdate.settings.config import load_config
from pkgupdate.sources.base_file import parse_base
from pkgupdate.upstream.address import check_ref, normalize_directory
from pkgupdate.upstream.refs import may_resolve_to_lock
from pkgupdate.upstream.versions import LATEST, parse_version


class Selection:
    """The packages in some folders.

    wanted: `FOLDER`, or `FOLDER@REF` to set the ref of every package in it; empty for all.
    versions: the range; empty for each package's `range` setting.
    minimum_age: in seconds.
    may_step: each package has its own pull request, so a strict one can take small steps.
    """

    def __init__(
        self, wanted: Sequence[str], versions: str, minimum_age: int, *, may_step: bool = False
    ) -> None:
        self._may_step = may_step
        self._versions, self._minimum_age = versions, minimum_age
        self._refs: dict[str, str] = {}
        for folder, ref in map(split_at_ref_separator, wanted):
            self._refs[str(PurePosixPath(folder))] = ref or ""
        self._options = UpdateOptions.from_config(load_config(None))
        roots = find_packages(search_folders([Path(f) for f in self._refs], everywhere=False))
        self._statuses: dict[str, PackageStatus] = {}
        for status in package_statuses(roots, self._options, local=False):
            folder = str(status.root)
            if status.upstream_section or status.error or folder in self._refs:
                self._statuses[folder] = status

    def choose_targets(self) -> list[Outcome]:
        """Return an outcome for each package. Those to update have a `ref`."""
        outcomes: list[Outcome] = []
        with Repositories(self._options) as repositories:
            for folder, status in self._statuses.items():
                outcome = Outcome(folder, status.lock.ref if status.lock else "")
                is_nested = any(o.ref is not None and _is_in(folder, o.folder) for o in outcomes)
                outcomes.append(outcome)
                try:
                    if is_nested:
                        _describe_subpackage(outcome, status)
                    elif patch := self._choose_target(outcome, status, repositories):
                        outcomes.append(patch)
                except PkgUpdateError as error:
                    outcome.fail(error)
        return outcomes

    def version_keys(self) -> frozenset[str]:
        """Return the keys of the packages' present versions; none if any of them is unknown."""
        keys: set[str] = set()
        for folder, status in self._statuses.items():
            if status.lock is None:
                return frozenset()
            keys |= {folder_key(folder, status.lock.ref), folder_key(folder, status.lock.commit)}
        return frozenset(keys)

    def _choose_target(
        self, outcome: Outcome, status: PackageStatus, repositories: Repositories
    ) -> Outcome | None:
        """Complete an outcome. Return a second one if a patch gets a pull request of its own."""
        folder, newest, lock = outcome.folder, status.newest, status.lock
        if status.error and not status.package:
            raise status.error
        config = load_config(status.root)
        allowed = self._versions or str(config["range"] or LATEST)
        if allowed == KPTFILE_REF and folder not in self._refs and not _has_new_ref(status):
            if status.is_behind and newest:
                outcome.hold_back(f"{newest.ref} has changes, but the range is {allowed}")
            elif status.error:
                outcome.hold_back(f"newer versions may exist: {status.error.what}")
            return None
        outcome.ref = explicit = _nearest_ref(folder, self._refs)
        if not (lock and status.upstream_section):
            return None  # the update fetches it, or reports why it cannot
        has_newer_tag = newest is not None and newest.kind == "tag" and newest.ref != lock.ref
        if has_newer_tag and not explicit:
            outcome.ref = range_to_constraint(allowed, lock.ref)
        if status.error:
            if self._minimum_age:  # an update must not slip past the check
                raise status.error
            outcome.held_back = f"newer versions may exist: {status.error.what}"
            return None
        limit = f"the ref {explicit}" if explicit else f"the range {allowed}"
        steps = self._may_step and config["verdict"] == "strict"
        ref = outcome.ref or check_ref(status.upstream_section.ref)
        rules = VersionRules(ref, limit, self._minimum_age, steps_by_minor=steps)
        return self._apply_rules(outcome, status, repositories, rules)

    def _apply_rules(
        self,
        outcome: Outcome,
        status: PackageStatus,
        repositories: Repositories,
        rules: VersionRules,
    ) -> Outcome | None:
        newest, lock = status.newest, status.lock
        assert lock and status.upstream_section
        upstream = repositories.open(status.upstream_section.repo)
        directory = normalize_directory(status.upstream_section.directory)
        try:
            target = upstream.resolve(
                rules.wanted, directory, fetched=lock, prereleases=self._options.prereleases
            )
        except UpstreamError as error:
            if error.code != "version-unknown":
                raise
            outcome.hold_back(f"{error.what}; {error.hint}")
            return None
        newest_tag = newest.ref if newest and newest.kind == "tag" else ""
        choice = choose_version(upstream, lock, target, newest_tag, rules)
        if choice.target is None:
            outcome.hold_back(choice.held_back)
            return None
        outcome.held_back = choice.held_back or (FORM_UNKNOWN if newest is None else "")
        outcome.has_unknown_age = choice.has_unknown_age
        is_new_tag = choice.target.kind == "tag" and choice.target.ref != lock.ref
        if is_new_tag and (rules.minimum_age or rules.steps_by_minor):
            # A constraint would be resolved again, perhaps to a release of this minute.
            outcome.ref = choice.target.ref
        if choice.patch is None:
            return None
        return replace(outcome, ref=choice.patch.ref, held_back="", is_patch=True)


def _is_in(folder: str, parent: str) -> bool:
    return folder == parent or is_below(folder, "" if parent == "." else parent)


def _nearest_ref(folder: str, refs: Mapping[str, str]) -> str:
    parents = [parent for parent in refs if _is_in(folder, parent)]
    return refs[max(parents, key=len)] if parents else ""


def _describe_subpackage(outcome: Outcome, status: PackageStatus) -> None:
    if status.error:
        outcome.hold_back(f"newer versions may exist: {status.error.what}")
    elif status.is_behind and status.newest:
        outcome.hold_back(f"{status.newest.ref} has changes, but it follows its parent package")


def _has_new_ref(status: PackageStatus) -> bool:
    """Return whether someone, such as Renovate, changed the Kptfile's ref since the last update."""
    follows, lock = status.upstream_section, status.lock
    if not (follows and lock and status.package):
        return follows is not None
    # Outside `upstream`, one annotation is both the ref and the lock's ref.
    if "commit" in status.package.kptfile.tracking:
        return parse_version(follows.ref) is not None  # at the locked commit, nothing is done
    base = status.root / BASE_FILE
    if base.is_file():
        return follows.ref != parse_base(base.read_text(encoding="utf-8")).version
    return bool(follows.ref) and not may_resolve_to_lock(follows.ref, lock.ref, follows.directory)
