"""Build the kustomizations and charts that a Git merge affects, before and after it."""

from __future__ import annotations

from collections.abc import Set
from itertools import chain
from pathlib import Path
from typing import TYPE_CHECKING, NamedTuple

from pkgupdate.builds.deployers.search import (
    Users,
    may_have_gitops_resources,
)
from pkgupdate.builds.outcome import failed_program_notes
from pkgupdate.builds.usage import (
    no_private_files,
    outermost_charts,
    reader_with_tree,
)
from pkgupdate.document.encoding import decode_lenient
from pkgupdate.git.hooks.merged_repository import MergedRepository
from pkgupdate.git.repository.merge_state import MergeState
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.package.model.kustomization import kustomization_paths
from pkgupdate.package.model.ownership import Ownership
from pkgupdate.package.model.sources import path_in
from pkgupdate.package.model.subpackages import find_kptfile
from pkgupdate.planning.findings.repository_files import RepositoryFiles, repository_files
from pkgupdate.references.files import referenced_files
from pkgupdate.settings.config import Config
from pkgupdate.util.file_names import YAML_SUFFIXES
from pkgupdate.util.package_site import site_among
from pkgupdate.util.repository import find_repository
from pkgupdate.util.runner import shared_runs

if TYPE_CHECKING:
    from pkgupdate.builds.check import BuildReport
    from pkgupdate.builds.search.team_files import TeamFiles
    from pkgupdate.builds.targets import RepositoryUpdate


class _PackageUsers(NamedTuple):
    """around: lists the files of ours and of the index."""

    around: RepositoryFiles
    users: Users
    owner: Ownership


def has_changed_overlay(root: Path, state: MergeState, package: str, paths: Set[str]) -> bool:
    """Return whether one of these files belongs to a kustomization or release of the package."""
    around, users, owner = _find_users(root, state, package, may_build=False)
    if not paths.isdisjoint(_values_of_charts(around, state, users, owner)):
        return True
    inputs: set[str] = set()
    pending = list(users.folders)
    while pending:
        if (path := pending.pop()) in inputs:
            continue
        inputs.add(path)
        for name in kustomization_paths(path):
            if file := users.after(name):
                pending += (name, *referenced_files(name, decode_lenient(file.content)))
    # Flux and Argo CD can patch the package too.
    changed = (users.after(path) for path in paths if path.endswith(YAML_SUFFIXES))
    has_deployer = any(file and may_have_gitops_resources(file.content) for file in changed)
    return not inputs.isdisjoint(paths) or (bool(users.folders) and has_deployer)


def _values_of_charts(
    around: RepositoryFiles, state: MergeState, users: Users, owner: Ownership
) -> set[str]:
    """Return the files that give values to the package's charts."""
    package = owner.site.folder
    files = state.index.subtree(package)
    charts = outermost_charts(path_in(package, name) for name in files.entries)
    if not charts:
        return set()
    from pkgupdate.builds.charts.users import find_chart_users
    from pkgupdate.builds.targets import RepositoryUpdate

    original = reader_with_tree(users.before, package, state.base.subtree(package))
    update = RepositoryUpdate(owner, original, users.before, users.after, files, ())
    team_files = _team_files(around, update)
    releases = (find_chart_users(team_files, chart, may_build=False).known for chart in charts)
    return {path for user in chain.from_iterable(releases) for path in user.inputs}


def _team_files(around: RepositoryFiles, update: RepositoryUpdate) -> TeamFiles:
    from pkgupdate.builds.search.team_files import TeamFiles

    return TeamFiles(update, around.paths, around.remotes)


def _find_users(root: Path, state: MergeState, package: str, *, may_build: bool) -> _PackageUsers:
    repository = find_repository(root.resolve())
    assert repository is not None
    before = repository_files(MergedRepository(*repository, state.ours, state.index))
    after = repository_files(MergedRepository(*repository, state.index, state.ours))
    paths = {*before.paths, *after.paths}
    kustomizations = {*before.kustomizations, *after.kustomizations}
    around = after._replace(paths=paths, kustomizations=kustomizations)
    site = site_among(package, paths)
    owner = Ownership.of(find_kptfile(state.index.subtree(package)), site)
    users = around.users(owner, before.read, after.read, may_build=may_build)
    return _PackageUsers(around, users, owner)


def check_merged_builds(
    root: Path,
    state: MergeState,
    package: str,
    config: Config,
    known: list[MergeWarning],
    *,
    notes_all_rejections: bool = False,
) -> BuildReport | None:
    """Compare the builds of ours and of the index. Return None if nothing uses the package."""
    with shared_runs() as runs:
        users = _find_users(root, state, package, may_build=config["build"])
        report = _compare_builds(
            users, state, config, known, notes_all_rejections=notes_all_rejections
        )
    builds = report.builds if report else ()
    gaps = [*users.around.notes(), *failed_program_notes(runs.failures, builds)]
    if not gaps:
        return report
    from pkgupdate.builds.findings import BuildReport

    report = report or BuildReport(known)
    report.notes += gaps
    return report


def _compare_builds(
    package_users: _PackageUsers,
    state: MergeState,
    config: Config,
    known: list[MergeWarning],
    *,
    notes_all_rejections: bool,
) -> BuildReport | None:
    around, users, owner = package_users
    site = owner.site
    package = site.folder
    files = state.ours.subtree(package)
    merged = state.index.subtree(package).entries
    changed = [path for path, entry in merged.items() if files.entries.get(path) != entry]
    has_charts = bool(outermost_charts(merged))
    if not (has_charts or users.need_checking(package, changed, known)):
        return None
    from pkgupdate.builds.check import RepositoryUpdate, check_builds

    original = reader_with_tree(users.before, package, state.base.subtree(package))
    # The merge may also have changed the files beside an adopted one, and so their builds.
    owner = owner.including(map(site.stored_name, changed))
    update = RepositoryUpdate(owner, original, users.before, users.after, files, changed)
    if state.theirs:
        theirs = reader_with_tree(users.before, package, state.theirs[0].subtree(package))
        update = update._replace(upstream=theirs)
    charts = None
    if has_charts:
        from pkgupdate.builds.chart_check import ChartCheck

        team_files = _team_files(around, update)
        # The readers give what Git stores, which is no plain text of an encrypted file.
        charts = ChartCheck(
            team_files, no_private_files, config.policy(), is_enabled=config["build"]
        )
    return check_builds(
        update,
        users,
        config.policy(),
        known,
        is_enabled=config["build"],
        builds_all=config["build_all"],
        notes_all_rejections=notes_all_rejections,
        charts=charts,
    )
