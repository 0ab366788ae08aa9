"""Add the checks that need more than the merged files to a plan: builds and a trial render."""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import replace
from functools import cache, partial
from pathlib import Path
from typing import TYPE_CHECKING, NamedTuple

from pkgupdate.builds.deployers.search import (
    Users,
)
from pkgupdate.builds.usage import (
    FindPrivate,
    no_private_files,
    outermost_charts,
    reader_with_tree,
)
from pkgupdate.merge.warnings import MergeWarning, apply_warning_rules
from pkgupdate.package.model.ownership import Ownership
from pkgupdate.package.model.sources import path_in
from pkgupdate.package.model.subpackages import find_kptfile
from pkgupdate.package.tree import DiskTree, translated_tree
from pkgupdate.planning.checkout import Checkout
from pkgupdate.planning.findings.repository_files import (
    RepositoryFiles,
    files_of_work_tree,
    repository_files,
)
from pkgupdate.planning.findings.unbuilt_users import PackageChange, search_unbuilt_users
from pkgupdate.planning.trees import changed_tree
from pkgupdate.references.files import relative_path
from pkgupdate.util.file_names import MANIFEST_SUFFIXES
from pkgupdate.util.package_site import PackageSite
from pkgupdate.util.repository import find_repository, site_in_repository
from pkgupdate.verdict.versions import VersionStep

if TYPE_CHECKING:
    from pkgupdate.builds.chart_check import ChartCheck
    from pkgupdate.builds.findings import BuildReport
    from pkgupdate.builds.search.team_files import TeamFiles
    from pkgupdate.builds.targets import RepositoryUpdate
    from pkgupdate.merge.sides import Sides
    from pkgupdate.package.changes import FileChange
    from pkgupdate.package.tree import Tree
    from pkgupdate.planning.tracking.team_repository import TeamRepository
    from pkgupdate.planning.update_options import PackageSettings


class PlannedFiles(NamedTuple):
    """A package before an update, the changes to it, and the warnings about them so far.

    sides: the versions of each merged package, by directory, parents first.
    progress: receives the count of the builds.
    """

    before: Tree
    changes: list[FileChange]
    sides: Mapping[str, Sides[Tree]]
    warnings: list[MergeWarning]
    steps: Sequence[VersionStep] = ()
    progress: Callable[[str], None] | None = None

    def ownership(self, site: PackageSite) -> Ownership:
        """Return the package's files before and after the update."""
        owner = Ownership.of(find_kptfile(self.before), site, self.before)
        return owner.including(change.path for change in self.changes)


type CheckBuilds = Callable[[PlannedFiles], BuildReport | None]
"""Builds and searches what uses a package, and returns None if nothing does."""


def check_deployment(
    checkout: Checkout,
    around: TeamRepository | None,
    planned: PlannedFiles,
    settings: PackageSettings,
    others: Mapping[Path, Sequence[FileChange]],
    pending: Sequence[str] = (),
) -> BuildReport | None:
    """Build and search what uses the package. Return None if nothing does.

    around: the checkout's repository. pending: see `UpdateRequest`.
    others: the unwritten changes to other packages, by folder.
    """
    repository, files = checkout.repository, repository_files(around)
    disk = files.read
    for other, changes in others.items():
        if repository and find_repository(other) == repository:
            other_site = site_in_repository(other)
            tree = translated_tree(changed_tree(DiskTree(other), changes), other_site)
            disk = reader_with_tree(disk, other_site.folder, tree)
    find_private = partial(_private_files, checkout)
    files = files._replace(read=disk)
    return check_in_repository(checkout.site, files, settings, planned, pending, find_private)


def _private_files(checkout: Checkout, paths: Collection[str]) -> list[str]:
    from pkgupdate.planning.private.storage import privacy_of_files

    by_file = {checkout.top / path: path for path in paths}
    on_disk = [file for file in by_file if checkout.repository and file.is_file()]
    privacy = privacy_of_files(checkout, on_disk).items()
    return [by_file[file] for file, kind in privacy if kind.is_hidden_from_git]


def check_in_repository(
    site: PackageSite,
    files: RepositoryFiles,
    settings: PackageSettings,
    planned: PlannedFiles,
    pending: Sequence[str] = (),
    find_private: FindPrivate = no_private_files,
) -> BuildReport | None:
    """Like `check_deployment`, for the package in a folder of any repository.

    pending: see `check_builds`. find_private: answers for any file, also for the package's.
    """
    owner, package = planned.ownership(site), site.folder
    planned = planned._replace(
        before=translated_tree(planned.before, site),
        changes=[c._replace(path=site.stored_name(c.path)) for c in planned.changes],
    )
    changed = [change.path for change in planned.changes]
    in_package = [path_in(package, path) for path in (*planned.before.entries, *changed)]
    before = reader_with_tree(files.read, package, planned.before)
    result = changed_tree(planned.before, planned.changes)
    after = reader_with_tree(files.read, package, result)
    users = files.users(owner, before, after, in_package, may_build=bool(settings.build))

    def find_private_outside(paths: Collection[str]) -> Collection[str]:
        """The package's own private values are hidden in the whole report, with more knowledge."""
        return find_private([path for path in paths if not owner.owns_path(path)])

    @cache
    def open_files() -> TeamFiles:
        from pkgupdate.builds.search.team_files import TeamFiles

        paths = [*files.paths, *(path_in(package, name) for name in changed)]
        return TeamFiles(_repository_update(owner, users, planned), paths, files.remotes)

    report = charts = None
    if outermost_charts(result.entries):
        from pkgupdate.builds.chart_check import ChartCheck

        is_enabled = bool(settings.build)
        charts = ChartCheck(open_files(), find_private, settings.policy, is_enabled=is_enabled)
    if charts or users.need_checking(package, changed, planned.warnings):
        update = _repository_update(owner, users, planned)
        update = update._replace(find_private=find_private_outside)
        report = _build(update, users, pending, planned, settings, charts)
        report.review_reasons += _forbidden_by_projects(report, open_files, package, settings)

    followed = report.followed_paths if report else set
    change = PackageChange(planned.before, result, planned.changes, planned.sides)
    searched = search_unbuilt_users(change, planned.warnings, open_files, followed)
    warnings = apply_warning_rules(searched.warnings, settings.policy)
    notes = [*searched.notes, *files.notes()]
    if not (warnings or notes):
        return report
    from pkgupdate.builds.findings import BuildReport

    report = report or BuildReport(planned.warnings)
    return replace(report, warnings=[*report.warnings, *warnings], notes=[*report.notes, *notes])


def _forbidden_by_projects(
    report: BuildReport,
    open_files: Callable[[], TeamFiles],
    package: str,
    settings: PackageSettings,
) -> Sequence[MergeWarning]:
    has_deployers = report.users is not None and report.users.post_builds is not None
    if not (has_deployers or report.renders):
        return ()
    from pkgupdate.builds.app_projects import forbidden_resources

    reasons = dict.fromkeys(forbidden_resources(report, open_files))
    placed = [reason._replace(file=relative_path(reason.file, package)) for reason in reasons]
    return settings.verdict_rules.without_waived(placed)


def _repository_update(owner: Ownership, users: Users, planned: PlannedFiles) -> RepositoryUpdate:
    from pkgupdate.builds.targets import RepositoryUpdate

    original = upstream = users.before
    for directory, sides in planned.sides.items():
        folder = path_in(owner.site.folder, directory).rstrip("/")
        original = reader_with_tree(original, folder, sides.original)
        upstream = reader_with_tree(upstream, folder, sides.upstream)
    changed = [change.path for change in planned.changes]
    update = RepositoryUpdate(owner, original, users.before, users.after, planned.before, changed)
    return update._replace(upstream=upstream)


def _build(
    update: RepositoryUpdate,
    users: Users,
    pending: Sequence[str],
    planned: PlannedFiles,
    settings: PackageSettings,
    charts: ChartCheck | None,
) -> BuildReport:
    from pkgupdate.builds.check import check_builds

    return check_builds(
        update,
        users,
        settings.policy,
        planned.warnings,
        is_enabled=bool(settings.build),
        builds_all=settings.build_all,
        is_strict=settings.is_strict,
        steps=planned.steps,
        pending=pending,
        progress=planned.progress,
        charts=charts,
    )


def notes_on_stopped_builds(written: Mapping[Path, Sequence[FileChange]]) -> list[str]:
    """Describe the Flux and Argo CD builds that new files stop. written: by package or folder."""
    changes: dict[str, FileChange] = {}
    for root, in_package in written.items():
        site = Checkout(root).site
        changes |= {path_in(site.folder, site.stored_name(c.path)): c for c in in_package}
    if not any(path.endswith(MANIFEST_SUFFIXES) for path in changes):
        return []
    files = files_of_work_tree(Checkout(next(iter(written))).top)
    deployer_files = [path for path in files.deployer_files() if path not in changes]
    if not deployer_files:
        return []
    from pkgupdate.builds.deployers.deployer import Repository
    from pkgupdate.builds.deployers.new_files import stopped_build_notes

    repository = Repository(list(files.paths), files.read)
    return list(stopped_build_notes(repository, changes, deployer_files, files.remotes))
