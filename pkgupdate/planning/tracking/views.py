"""Apply a Kptfile's tracking annotations to the versions of its upstream."""

from collections.abc import Mapping

from pkgupdate.kptfile import BASE_FILE, KPTFILE
from pkgupdate.kptfile.kptfile import (
    CUSTOMIZED,
    GIT_FILE,
    GIT_JOINED,
    SELECT,
    Kptfile,
    LockSection,
    UpstreamSection,
    read_kptfile,
)
from pkgupdate.kptfile.rewrite import set_tracking, set_upstream
from pkgupdate.package.model.sources import FilteredTree
from pkgupdate.package.model.subpackages import find_kptfile
from pkgupdate.package.tree import MemoryTree, Overlay, Tree, read_file_state
from pkgupdate.package.upstream_paths import check_upstream_paths
from pkgupdate.util.package_site import split_own_file


def upstream_view(tree: Tree, tracking: Mapping[str, str]) -> Tree:
    """Filter paths and resources, rename a single file, and give the Kptfile our annotations.

    With equal annotations on all sides, upstream cannot redirect the package.
    """
    if selection := tracking.get(SELECT):
        from pkgupdate.planning.tracking.path_selection import parse_selection

        tree = FilteredTree(tree, parse_selection(selection).selects)
    if where := tracking.get("where"):
        from pkgupdate.planning.tracking.resource_filter import select_resources

        tree = select_resources(tree, where).tree
    if tracking.get("type") == GIT_JOINED:
        from pkgupdate.planning.tracking.selected_files import concatenate_files, manifest_paths

        states = [state for name in manifest_paths(tree) if (state := read_file_state(tree, name))]
        tree = MemoryTree({"joined.yaml": concatenate_files(states)})
    if "file" in tracking and len(tree.entries) == 1:
        check_upstream_paths(frozenset([tracking["file"]]))
        state = read_file_state(tree, next(iter(tree.entries)))
        assert state
        return MemoryTree({tracking["file"]: state})
    if any(map(_is_never_fetched, tree.entries)):
        tree = FilteredTree(tree, lambda path: not _is_never_fetched(path))
    theirs = find_kptfile(tree)
    if theirs is None or theirs.tracking == tracking:
        return tree
    return Overlay(tree, MemoryTree({KPTFILE: set_tracking(theirs, tracking)}))


def _is_never_fetched(path: str) -> bool:
    """Upstream must not write a base, or add or steer a package that shares a folder."""
    own = split_own_file(path)
    return path == BASE_FILE or bool(own and own[0].file)


def customized_view(tree: Tree, kptfile: Kptfile) -> Tree:
    """Apply the `customize` rules that a package's files follow to a version of its upstream."""
    if CUSTOMIZED not in kptfile.tracking:
        return tree
    from pkgupdate.customize.trees import customized_tree
    from pkgupdate.planning.customizing.package_rules import applied_rules

    return customized_tree(tree, applied_rules(kptfile))


def record_git_upstream(
    kptfile: Kptfile, follows: UpstreamSection, lock: LockSection, tracking: Mapping[str, str]
) -> bytes:
    """Record a Git upstream: in annotations if `tracking` names local files, else as kpt does."""
    if "file" in tracking or "paths" in tracking:
        tracking = {"type": GIT_FILE, **tracking, "source": lock.repo, "path": lock.directory}
    return set_upstream(read_kptfile(set_tracking(kptfile, tracking)), follows, lock)
