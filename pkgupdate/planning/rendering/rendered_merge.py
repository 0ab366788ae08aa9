"""Merge a package under `--render`, so that function output is never a local edit.

For the trees O (original), U (upstream) and L (local):

    O'     = O rendered with L's pipeline       L differs from it only by its edits
    fresh  = merge(O, U, L without output)      the new version with the local settings, rendered
    U'     = U rendered with fresh's pipeline
    result = merge(O', U', L)

A pipeline includes its function configs and the sources of its replacements. Where nobody edited a
file, rendering the result must give the file that `fresh` has. Otherwise the update warns.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import Final

from pkgupdate.errors import PackageError
from pkgupdate.functions.kpt_render import RenderSettings, run_pipelines
from pkgupdate.functions.rendering import Rendering
from pkgupdate.kptfile import KPTFILE, is_kptfile
from pkgupdate.merge.decisions import Kind
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.warnings import MergeWarning, rules_enabling_only
from pkgupdate.package.changes import FileChange, PackageMerge, Stats
from pkgupdate.package.load.normalize import is_file_unchanged
from pkgupdate.package.model.identity import Identity
from pkgupdate.package.model.sources import FilteredTree, PackageVersion
from pkgupdate.package.package_merge import merge_trees
from pkgupdate.package.tree import Tree, read_file_state
from pkgupdate.planning.rendering.rendered import renamed_identities
from pkgupdate.planning.resource_merge import MergeSettings
from pkgupdate.planning.strategies import Strategy
from pkgupdate.planning.trees import changed_tree

CHECK: Final = "render-differs"


@dataclass(slots=True)
class RenderedSides:
    """The trees to merge, and what the merge should come to.

    identities: the upstream identity of each resource that rendering renamed.
    fresh: the new version with the local settings, rendered once.
    doubts: why some output of the local pipeline may have been taken for edits.
    unrendered: the trees as they were given.
    """

    sides: Sides[Tree]
    identities: Mapping[Identity, Identity]
    fresh: Tree
    doubts: list[str]
    unrendered: Sides[Tree]


def render_sides(
    sides: Sides[Tree], render: RenderSettings, merge: Strategy, settings: MergeSettings
) -> RenderedSides:
    """Render the three trees. Raises what `run_pipelines` and the strategy raise."""
    doubts = []
    try:
        local_run = run_pipelines(sides.local, render)
        local = changed_tree(sides.local, local_run.changes)
        original_run = run_pipelines(sides.original, render, local)
    except PackageError as error:
        if error.code != "function-config":
            raise
        # The update may be what repairs the pipeline. If it is not, the next render fails.
        doubts.append("the local pipeline fails, so its earlier output counts as local edits")
        local_run = original_run = Rendering()
    original = changed_tree(sides.original, original_run.changes)
    local = _caught_up(sides.local, local_run.changes, original, render)

    edited = _without_output(sides.original, original_run.changes, original, local)
    unrendered = Sides(sides.original, sides.upstream, edited)
    merged = changed_tree(
        edited, merge(unrendered, settings._replace(merge_comments=False)).changes
    )
    fresh_run = run_pipelines(merged, render)
    fresh = changed_tree(merged, fresh_run.changes)
    upstream_run = run_pipelines(sides.upstream, render, fresh)

    for name in sorted({*original_run.left_out} - {*fresh_run.left_out}):
        doubts.append(f"{name} cannot run on this machine, so its earlier output may remain")
    upstream = changed_tree(sides.upstream, upstream_run.changes)
    identities = dict(renamed_identities(upstream_run.changes))
    return RenderedSides(Sides(original, upstream, local), identities, fresh, doubts, sides)


def _caught_up(
    local: Tree, output: list[FileChange], original: Tree, render: RenderSettings
) -> Tree:
    """Render the local files that lack output, so that the merge does not take that for an edit.

    The update's last render will run on them again, so only an idempotent result may be used.
    """
    is_rendered = _SameData(original, local)
    pending = [change for change in output if not is_rendered(change.path)]
    if not pending:
        return local
    once = changed_tree(local, output)
    is_idempotent = _SameData(once, rendered_if_possible(once, render))
    return changed_tree(local, [change for change in pending if is_idempotent(change.path)])


def without_repeated_output(
    rendered: RenderedSides, changes: list[FileChange], render: RenderSettings
) -> list[FileChange]:
    """Take output out of the merged files if the update's last render would add it once more."""
    _, upstream, local = rendered.sides
    merged = changed_tree(local, changes)
    is_stable = _SameData(merged, rendered_if_possible(merged, render))
    is_unedited = _SameData(upstream, merged)
    fetched = rendered.unrendered.upstream
    paths = fetched.entries.keys() & merged.entries.keys()
    unstable = {p for p in paths if not is_kptfile(p) and not is_stable(p) and is_unedited(p)}
    if not unstable:
        return changes
    # A merge keeps the comments and layout of the local file.
    trees = (FilteredTree(tree, unstable.__contains__) for tree in (upstream, fetched, merged))
    sides: Sides[Tree] = Sides(*trees)
    reverts = merge_trees(sides, policy=Policy(warning_rules=rules_enabling_only())).changes
    result = changed_tree(merged, reverts)
    written = {change.path for change in (*changes, *reverts)}
    return [
        FileChange(path, read_file_state(local, path), read_file_state(result, path))
        for path in sorted(written)
    ]


def _without_output(fetched: Tree, output: list[FileChange], rendered: Tree, local: Tree) -> Tree:
    """Return `local` with each file that holds nothing but function output as it was fetched."""
    is_unedited = _SameData(rendered, local)
    reverts = [
        FileChange(path, read_file_state(local, path), read_file_state(fetched, path))
        for path, _, _ in output
        if is_unedited(path) and not is_kptfile(path)
    ]
    return changed_tree(local, reverts)


def compare_with_fresh_render(
    rendered: RenderedSides, merged: PackageMerge, render: RenderSettings
) -> Iterator[MergeWarning]:
    """Warn where rendering gives something else than a fresh render."""
    for doubt in rendered.doubts:
        yield MergeWarning(CHECK, KPTFILE, "", (), doubt)
    _, upstream, local = rendered.sides
    as_merged = changed_tree(local, merged.changes)
    result = changed_tree(as_merged, run_pipelines(as_merged, render).changes)
    is_as_fresh, is_unedited = (
        _SameData(rendered.fresh, result),
        _SameData(upstream, rendered.fresh),
    )
    # The report already says why these files differ.
    decided = {d.file for d in merged.decisions if d.kind in (Kind.COLLISION, Kind.WITHHELD)}
    for path in sorted({*result.entries, *rendered.fresh.entries} - decided):
        if not is_as_fresh(path) and is_unedited(path):
            message = "differs from the new version rendered once with the same settings"
            yield MergeWarning(CHECK, path, "", (), message)


def rendered_if_possible(tree: Tree, render: RenderSettings, pipelines: Tree | None = None) -> Tree:
    """Return a tree rendered, or as it is: a blueprint may need settings before it renders."""
    try:
        return changed_tree(tree, run_pipelines(tree, render, pipelines).changes)
    except PackageError:
        return tree


class _SameData:
    """Tests whether a file has the same data in two trees, or is in neither."""

    def __init__(self, one: Tree, other: Tree) -> None:
        self._trees = one, other
        first, second = (PackageVersion(tree, Stats()) for tree in self._trees)
        self._versions = Sides(first, first, second)

    def __call__(self, path: str) -> bool:
        one, other = (tree.entries.get(path) for tree in self._trees)
        return one == other or is_file_unchanged(path, self._versions, with_comments=False)
