"""Present a Git merge to `check_users_of`, as a change from our branch to the index."""

from collections.abc import Set
from functools import partial
from itertools import chain
from pathlib import Path
from typing import TYPE_CHECKING, NamedTuple

from pkgupdate.builds.deployers.search import (
    Users,
    may_have_gitops_resources,
)
from pkgupdate.builds.outcome import failed_program_notes
from pkgupdate.builds.usage import (
    outermost_charts,
    reader_with_tree,
)
from pkgupdate.document.encoding import decode_lenient
from pkgupdate.git.hooks.merged_repository import MergedRepository
from pkgupdate.git.repository.merge_state import MergeState
from pkgupdate.git.repository.trees import GitTree
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.package.model.kustomization import kustomization_paths
from pkgupdate.package.model.ownership import Ownership
from pkgupdate.package.model.sources import path_in
from pkgupdate.package.model.subpackages import find_kptfile
from pkgupdate.package.tree import Tree
from pkgupdate.planning.findings.deployment import Deployment, PlannedFiles, check_users_of
from pkgupdate.planning.findings.repository_files import RepositoryFiles, repository_files
from pkgupdate.planning.tracking.package import Package
from pkgupdate.planning.trees import changes_between
from pkgupdate.planning.update_options import PackageSettings
from pkgupdate.references.files import referenced_files
from pkgupdate.settings.config import Config
from pkgupdate.util.file_names import MANIFEST_SUFFIXES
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
    """Return whether one of these files belongs to a kustomization, release or parent chart."""
    around, users, owner = _find_users(root, state, package, may_build=False)
    if not paths.isdisjoint(_inputs_of_charts(around, state, users, owner)):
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
    changed = (users.after(path) for path in paths if path.endswith(MANIFEST_SUFFIXES))
    has_deployer = any(file and may_have_gitops_resources(file.content) for file in changed)
    return not inputs.isdisjoint(paths) or (bool(users.folders) and has_deployer)


def _inputs_of_charts(
    around: RepositoryFiles, state: MergeState, users: Users, owner: Ownership
) -> set[str]:
    """Return the files that give values to the package's charts, or that pin their versions."""
    package = owner.site.folder
    files = state.index.subtree(package)
    charts = outermost_charts(path_in(package, name) for name in files.entries)
    if not charts:
        return set()
    from pkgupdate.builds.charts.user_search import find_chart_users
    from pkgupdate.builds.targets import RepositoryUpdate
    from pkgupdate.planning.forks.chart_lock import lock_of

    original = reader_with_tree(users.before, package, state.base.subtree(package))
    update = RepositoryUpdate(owner, original, users.before, users.after, files, ())
    team_files = _team_files(around, update)
    releases = (find_chart_users(team_files, chart, may_build=False).known for chart in charts)
    inputs = {path for user in chain.from_iterable(releases) for path in user.inputs}
    for parent in chain.from_iterable(map(team_files.charts.parents_of, charts)):
        if parent.listing:
            inputs |= {parent.listing, lock_of(parent.folder, around.paths)}
    return inputs


def _team_files(around: RepositoryFiles, update: RepositoryUpdate) -> TeamFiles:
    from pkgupdate.builds.search.team_files import TeamFiles

    return TeamFiles(update, around.paths, around.remotes)


def _repository(root: Path, tree: GitTree, other: GitTree) -> MergedRepository:
    repository = find_repository(root.resolve())
    assert repository is not None
    return MergedRepository(*repository, tree, other)


def _find_users(root: Path, state: MergeState, package: str, *, may_build: bool) -> _PackageUsers:
    before = repository_files(_repository(root, state.ours, state.index))
    after = repository_files(_repository(root, state.index, state.ours))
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
    """Judge the package's users in ours and in the index. Return None if nothing uses it."""
    settings = PackageSettings.from_config(config)
    # A merge has no verdict, so it need not prove that each change is routine.
    settings = settings._replace(versions=settings.versions._replace(is_strict=False))
    planned = _merged_files(state, package, known)
    with shared_runs() as runs:
        around, users, owner = _find_users(root, state, package, may_build=config["build"])
        # The merge may also have changed the files beside an adopted one, and so their builds.
        owner = owner.including(change.path for change in planned.changes)
        deployment = Deployment(owner, users, around, notes_all_rejections=notes_all_rejections)
        merged = partial(_repository, root, state.index, state.ours)
        in_index = Package(owner.site, lambda: state.index.subtree(package), merged, root.resolve())
        report = check_users_of(in_index, planned, settings, deployment)
    gaps = failed_program_notes(runs.failures, report.builds if report else ())
    if not gaps:
        return report
    from pkgupdate.builds.findings import BuildReport

    report = report or BuildReport(known)
    report.notes += gaps
    return report


def _merged_files(state: MergeState, package: str, known: list[MergeWarning]) -> PlannedFiles:
    """The merged branch stands for upstream. Without one, the result does."""
    theirs = state.theirs[0] if state.theirs else state.index
    sides = Sides[Tree](*(tree.subtree(package) for tree in (state.base, theirs, state.ours)))
    changes = changes_between(sides.local, state.index.subtree(package))
    return PlannedFiles(sides.local, changes, {"": sides}, known)
