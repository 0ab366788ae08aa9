"""Apply a Kptfile's tracking annotations to the trees of a merge or comparison."""

from __future__ import annotations

from collections.abc import Mapping

from pkgupdate.kptfile import ATTRIBUTES_FILE, BASE_FILE, KPTFILE
from pkgupdate.kptfile.kptfile import (
    CUSTOMIZED,
    GIT_FILE,
    GIT_JOINED,
    Kptfile,
    LockSection,
    UpstreamSection,
    read_kptfile,
)
from pkgupdate.kptfile.rewrite import set_tracking, set_upstream
from pkgupdate.merge.sides import Sides
from pkgupdate.package.model.file_types import Route, file_type
from pkgupdate.package.model.shared_folders import files_of_neighbours
from pkgupdate.package.model.sources import FilteredTree
from pkgupdate.package.model.subpackages import find_kptfile
from pkgupdate.package.tree import EMPTY_TREE, MemoryTree, Overlay, Tree, read_file_state
from pkgupdate.package.upstream_paths import check_upstream_paths
from pkgupdate.util.package_site import split_own_file


def tracked_sides(sides: Sides[Tree], kptfile: Kptfile) -> Sides[Tree]:
    """Return the three trees as the package sees them."""
    original, upstream = (upstream_view(tree, kptfile.tracking) for tree in sides[:2])
    return Sides(original, upstream, local_view(sides.local, kptfile, original, upstream))


def with_renamed_file(sides: Sides[Tree], kptfile: Kptfile) -> Sides[Tree]:
    """Give upstream's single file the name that the local one has now. sides: the tracked ones.

    Otherwise a new resource would bring back the old file, which no kustomization lists.
    """
    name = kptfile.tracking.get("file")
    is_single_file = all(tree.entries.keys() == {name} for tree in sides[:2])
    if not is_single_file or kptfile.stores_base or name in sides.local.entries:
        return sides
    successors = _files_with_moved_resources(sides.local, tracked_files(kptfile), sides.original)
    if len(successors) != 1:
        return sides
    renamed = {"file": successors.pop()}
    original, upstream = (upstream_view(tree, renamed) for tree in sides[:2])
    return Sides(original, upstream, sides.local)


def upstream_view(tree: Tree, tracking: Mapping[str, str]) -> Tree:
    """Filter resources, rename a single file, and copy the tracking annotations into the Kptfile.

    With equal annotations on all sides, upstream cannot redirect the package.
    """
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


def local_view(tree: Tree, kptfile: Kptfile, original: Tree, upstream: Tree = EMPTY_TREE) -> Tree:
    """Hide the stored base, its attributes, and unrelated files beside an adopted file."""
    if listed := tracked_files(kptfile):
        members = {*listed, *original.entries, *upstream.entries}
        members |= _files_with_moved_resources(tree, members, original)
        return FilteredTree(tree, (members - {BASE_FILE}).__contains__)
    if not kptfile.stores_base:
        return tree
    hidden = {BASE_FILE, ATTRIBUTES_FILE} - original.entries.keys() - upstream.entries.keys()
    return FilteredTree(tree, lambda path: path not in hidden)


def tracked_files(kptfile: Kptfile) -> set[str]:
    """Return the files that the package is limited to; empty if it owns its whole folder."""
    listed = kptfile.listed_files
    return {*listed, KPTFILE, BASE_FILE} if listed else set()


def _files_with_moved_resources(tree: Tree, members: set[str], original: Tree) -> set[str]:
    """Find the files that resources were moved to after adoption, where that is unambiguous."""
    from pkgupdate.adoption.features import resource_keys as keys

    missing = keys(original, original.entries) - keys(tree, members & tree.entries.keys())
    if not missing:
        return set()
    unowned = tree.entries.keys() - files_of_neighbours(tree)
    others = {p: keys(tree, [p]) for p in unowned if file_type(p) is Route.RESOURCES}
    holders = ([path for path, held in others.items() if key in held] for key in missing)
    return {paths[0] for paths in holders if len(paths) == 1}


def record_git_upstream(
    kptfile: Kptfile, follows: UpstreamSection, lock: LockSection, tracking: Mapping[str, str]
) -> bytes:
    """Record a Git upstream: in annotations if `tracking` names local files, else as kpt does."""
    if "file" in tracking or "paths" in tracking:
        tracking = {"type": GIT_FILE, **tracking, "source": lock.repo, "path": lock.directory}
    return set_upstream(read_kptfile(set_tracking(kptfile, tracking)), follows, lock)
