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

from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import dataclass
from functools import partial

from pkgupdate.errors import PackageError
from pkgupdate.functions.kpt_render import RenderSettings, run_pipelines
from pkgupdate.functions.rendering import Rendering
from pkgupdate.kptfile import KPTFILE, is_kptfile
from pkgupdate.merge.decisions import Kind
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.package.changes import FileChange, PackageMerge, Stats
from pkgupdate.package.load.normalize import is_file_unchanged
from pkgupdate.package.model.identity import Identity
from pkgupdate.package.model.sources import PackageVersion
from pkgupdate.package.tree import Tree, read_file_state
from pkgupdate.planning.rendering.render_losses import (
    CHECK,
    Evidence,
    lost_settings,
    overwrite_warning,
    overwritten_edits,
    overwritten_protections,
    reset_hand_edits,
)
from pkgupdate.planning.rendering.rendered import renamed_identities
from pkgupdate.planning.resource_merge import MergeSettings
from pkgupdate.planning.strategies import Strategy
from pkgupdate.planning.trees import changed_tree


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
    # Catch up on files that were not rendered. A second run could spoil those that were.
    is_rendered = _SameData(original, sides.local)
    local = changed_tree(sides.local, [c for c in local_run.changes if not is_rendered(c.path)])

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
    rendered: RenderedSides,
    merged: PackageMerge,
    render: RenderSettings,
    policy: Policy,
    history: Callable[[], Iterable[Tree]] = tuple,
) -> Iterator[MergeWarning]:
    """Warn where rendering gives something else than a fresh render, or than the report says.

    history: see `Evidence`.
    """
    for doubt in rendered.doubts:
        yield MergeWarning(CHECK, KPTFILE, "", (), doubt)
    original, upstream, local = rendered.sides
    as_merged = changed_tree(local, merged.changes)
    last_run = run_pipelines(as_merged, render)
    result = changed_tree(as_merged, last_run.changes)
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
    has_no_hand_edits = _SameData(original, local)
    edited = [change.path for change in last_run.changes if not has_no_hand_edits(change.path)]
    output_with = partial(rendered_if_possible, rendered.unrendered.original, render)
    evidence = Evidence(map(output_with, [None]), history, output_with)
    overwritten = [
        *reset_hand_edits(rendered.unrendered, rendered.sides, result, evidence),
        *overwritten_edits(as_merged, result, edited),
        *overwritten_protections(rendered.unrendered.local, local, policy.protected),
    ]
    yield from map(overwrite_warning, dict(overwritten).items())
    for place, message in lost_settings(rendered.unrendered, rendered.sides, result, decided):
        yield MergeWarning(CHECK, *place, message)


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
