"""Find and remove the upstream changes that a merge keeps although its lock does not have them.

If two branches update a package, Git combines the files of both updates, but the lock can record
only one version. Whatever only the other version has would count as a local edit for ever.
"""

import os
from collections.abc import Sequence
from contextlib import suppress
from functools import partial
from pathlib import Path
from typing import TYPE_CHECKING

from pkgupdate.document.encoding import decode_lenient, file_text
from pkgupdate.errors import PkgUpdateError
from pkgupdate.git.driver.locked_versions import (
    both_branches_updated,
    changes_between_versions,
    locked_commit,
    merged_tree,
    mixed_upstream_tree,
    read_locked_trees,
)
from pkgupdate.git.repository.merge_commits import MergeCommits, merge_in_progress
from pkgupdate.git.repository.process import Git
from pkgupdate.git.resolve.chart_values import read_merged_values
from pkgupdate.git.resolve.merge_search import MergeSearch, UncheckedMerge
from pkgupdate.kptfile import BASE_FILE
from pkgupdate.kptfile.kptfile import HELM
from pkgupdate.merge.policy import OnConflict, Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.package.changes import FileChange
from pkgupdate.package.model.subpackages import find_kptfile
from pkgupdate.package.tree import DiskTree, FileKind, FileState, MemoryTree, Tree, read_file_state
from pkgupdate.planning.source_adapters import read_recorded_values
from pkgupdate.planning.tracking.package import LocalPackage
from pkgupdate.planning.trees import changed_paths, changed_tree
from pkgupdate.secrets.printable import printable
from pkgupdate.settings.config import load_config
from pkgupdate.util.package_site import package_folder
from pkgupdate.util.repository import find_repository, site_in_repository

if TYPE_CHECKING:
    from pkgupdate.git.resolve.chart_merge import ChartMerge, ReadValues
    from pkgupdate.git.resolve.chart_update import UpdatedChart


class PendingRender(Exception):
    """Both branches rendered a chart, and its stored base lacks the merged values."""


def find_leftovers(
    root: Path, commits: MergeCommits | None, staged: Tree | None = None
) -> list[FileChange]:
    """Return the changes that remove a package's leftovers. Raises UncheckedMerge, PendingRender.

    commits: the current merge. staged: a hook's files; without them, the work tree is checked, and
        earlier merges are searched too.
    """
    package = LocalPackage(root)
    files = staged or package.checkout.files
    if not (packages := _merged_updates(package, files, commits, in_history=staged is None)):
        return []
    read_values = partial(read_recorded_values, package_folder(root))
    if staged:
        read_values = partial(read_merged_values, Git(package.checkout.top), root, frozenset())
    try:
        chart = chart_merge_of(root, packages, [files], read_values)
        if chart and chart.is_rendered(files):
            return []
        if chart and chart.is_render_pending(files):
            raise PendingRender
    except PkgUpdateError as error:
        why = f"{error.what} {error.where}".strip()
        if staged:
            raise PendingRender(why) from error
        raise UncheckedMerge(f"two branches rendered the chart, and pkgupdate {why}") from error
    versions = require_versions(packages, [files])
    changes = leftover_changes(package, files, versions, packages.local, is_on_disk=not staged)
    if changes and chart and chart.loser_has_own_secrets:
        raise PendingRender
    return changes if staged else package.checkout.to_work_tree_form(changes)


def _merged_updates(
    package: LocalPackage, files: Tree, commits: MergeCommits | None, *, in_history: bool
) -> Sides[Tree] | None:
    if not ((lock := locked_commit(find_kptfile(files))) and package.checkout.repository):
        return None
    search = MergeSearch(Git(package.checkout.top), package.site, lock)
    return search.merged_updates(commits, in_history=in_history)


def chart_merge_of(
    root: Path,
    packages: Sides[Tree],
    readings: Sequence[Tree],
    read_values: ReadValues,
    *,
    has_new_values: bool = False,
) -> ChartMerge | None:
    """Return `find_chart_merge`, whose modules only a chart that both branches rendered needs.

    has_new_values: one branch has only edited the values, which counts as its render.
    """
    kptfiles = packages.map(find_kptfile)
    is_chart = all(kptfile and kptfile.source_type == HELM for kptfile in kptfiles)
    if not (is_chart and (has_new_values or both_branches_updated(kptfiles))):
        return None
    from pkgupdate.git.resolve.chart_merge import find_chart_merge

    return find_chart_merge(root, packages, readings, read_values)


def two_updates_note(package: str, packages: Sides[Tree]) -> str:
    """Name the version that a merge ends at, and the one that lost. packages: the winner last."""
    _, loser, winner = (kptfile and kptfile.lock for kptfile in packages.map(find_kptfile))
    assert loser and winner
    has_two_refs = loser.ref != winner.ref
    lost, won = (lock.ref if has_two_refs else lock.commit[:7] for lock in (loser, winner))
    result = winner.ref if lost == won else f"{won}, and not at {lost}"
    return printable(f"{package or '.'}: both branches updated it; the result is at {result}")


def remove_leftovers(root: Path, charts: list[UpdatedChart], notes: list[str]) -> list[str]:
    """Make the files and the stored base on disk match the lock; return the changed files.

    charts: gets the package's update, if it is a chart that had to be rendered.
    notes: gets the two versions, if the files lose the changes of one.
    """
    from pkgupdate.journal.journal import apply_changes
    from pkgupdate.planning.on_disk import lock_and_recover

    if not (repository := find_repository(root)):
        return []
    git = Git(repository[0])
    commits = merge_in_progress(git)
    changes = _restore_stored_base(root, git, commits)
    is_in_merge = bool(commits and commits.theirs)
    with suppress(UncheckedMerge, PendingRender):  # the check that follows reports them
        if is_in_merge:  # `resolve_without_questions` has tried to render
            changes += find_leftovers(root, commits)
        else:
            changes = _rendered_chart(root, changes, charts) or changes + find_leftovers(root, None)
        if any(change.path != BASE_FILE for change in changes):
            package = LocalPackage(root)
            files, merge = package.checkout.files, commits if is_in_merge else None
            if packages := _merged_updates(package, files, merge, in_history=True):
                notes.append(two_updates_note(os.path.relpath(root), packages))
    if changes:
        with lock_and_recover(root):
            apply_changes(root, changes)
    return [change.path for change in changes]


def _rendered_chart(
    root: Path, repairs: list[FileChange], charts: list[UpdatedChart]
) -> list[FileChange]:
    """Return the changes that render a committed merge of a chart. They include `repairs`."""
    package = LocalPackage(root)
    on_disk = package.checkout.files
    files = changed_tree(on_disk, repairs)
    if not (packages := _merged_updates(package, files, None, in_history=True)):
        return []
    read_values = partial(read_recorded_values, package_folder(root))
    chart = chart_merge_of(root, packages, [files], read_values)
    if chart is None or chart.is_rendered(files):
        return []
    if not (chart.is_render_pending(files) or chart.loser_has_own_secrets):
        return []
    from pkgupdate.git.resolve.chart_update import update_merged_chart

    locked = MemoryTree(chart.winner.base.files)
    stored = package.checkout.tree_in_stored_form(files, locked, locked)
    updated = update_merged_chart(chart, stored, stored, branches=None)
    charts.append(updated)
    result = updated.ours
    paths = {*changed_paths(stored, result), *(change.path for change in repairs)}
    changes = (
        FileChange(p, read_file_state(on_disk, p), read_file_state(result, p)) for p in paths
    )
    return package.checkout.to_work_tree_form(sorted(changes))


def require_versions(packages: Sides[Tree], results: Sequence[Tree]) -> Sides[Tree]:
    """Fetch the upstream files that each side locks. Raises UncheckedMerge.

    results: further trees from which masked values are restored.
    """
    problem = "two branches updated the package, and one version is unavailable"
    try:
        versions = read_locked_trees(packages, [*results, *packages], offline=False)
    except PkgUpdateError as error:
        raise UncheckedMerge(f"{problem} ({error.what})") from error
    if versions is None:
        raise UncheckedMerge(problem)
    return versions


def leftover_changes(
    package: LocalPackage,
    files: Tree,
    versions: Sides[Tree],
    winner: Tree,
    *,
    is_on_disk: bool = False,
) -> list[FileChange]:
    """Return the changes that take the losing version's values out of a merge's files.

    versions: upstream's at the merge base, the one that lost, and the locked one.
    winner: the package on the branch whose lock won.
    """
    # The dropped version wins, because a conflict that was resolved its way is a leftover too.
    if not (mixed := mixed_upstream_tree(*versions, OnConflict.UPSTREAM)):
        return []
    policy = Policy()
    with suppress(PkgUpdateError):  # a half-merged policy file has a finding of its own
        policy = load_config(package.root).policy()

    def changes_to(target: Tree) -> list[FileChange]:
        checkout = package.checkout if is_on_disk else None
        owner = package.with_files(files)
        return changes_between_versions(owner, mixed, target, OnConflict.LOCAL, policy, checkout)

    if not (changes := changes_to(versions.local)):
        return []
    # If the winning branch has such a value too, the team chose it: it is an edit.
    owner = package.with_files(winner)
    if edits := changes_between_versions(owner, mixed, versions.local, OnConflict.LOCAL):
        unedited = changed_tree(winner, edits)
        return changes_to(merged_tree(Sides(unedited, winner, versions.local), OnConflict.UPSTREAM))
    return changes


def _restore_stored_base(root: Path, git: Git, commits: MergeCommits | None) -> list[FileChange]:
    """Return the change that replaces a damaged base by the committed one that the lock names."""
    from pkgupdate.sources.base_file import parse_base, require_known_format

    local = DiskTree(root)
    kptfile = find_kptfile(local)
    if not (kptfile and kptfile.stores_base):
        return []

    def matches_lock(content: bytes) -> bool:
        with suppress(PkgUpdateError):
            return parse_base(decode_lenient(content)).content_hash == locked_commit(kptfile)
        return False

    before = read_file_state(local, BASE_FILE)
    require_known_format(file_text(before))  # it is not damaged, so it must not be replaced
    if before and matches_lock(before.content):
        return []
    path = site_in_repository(root).path(BASE_FILE)
    heads = ["HEAD", *(commits.theirs if commits else ())]
    listing = git.run("--literal-pathspecs", "rev-list", "--full-history", *heads, "--", path)
    for commit in listing.text.split():
        if matches_lock(content := git.run("cat-file", "blob", f"{commit}:{path}").stdout):
            return [FileChange(BASE_FILE, before, FileState.whole(FileKind.FILE, content))]
    return []
