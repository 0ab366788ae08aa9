"""Merge a package under `--render`, so that function output is never a local edit.

For the trees O (original), U (upstream) and L (local):

    O'     = O rendered with L's settings       L differs from it only by its edits
    L'     = L rendered once                    adds the output that L lacks
    fresh  = merge(O, U, L without output)      rendered: this has the merged settings
    U'     = U rendered with fresh's settings
    result = merge(O', U', L')

Settings are the pipeline, its function configs and the sources of its replacements. The result has
the right value wherever the pipeline wrote one. `last_render.py` renders the team's edits.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import dataclass, replace
from functools import cached_property
from typing import Final, NamedTuple

from pkgupdate.document.encoding import decode, decode_lenient, encode_like_previous
from pkgupdate.document.merge_comment import MERGE_MARK, strip_merge_comment
from pkgupdate.errors import PackageError
from pkgupdate.functions.kpt_render import RenderSettings
from pkgupdate.functions.steps import steps_in_order
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.warnings import rules_enabling_only
from pkgupdate.package.changes import FileChange, Stats
from pkgupdate.package.load.normalize import is_file_unchanged
from pkgupdate.package.model.sources import PackageVersion
from pkgupdate.package.tree import FileState, Tree, read_file_state
from pkgupdate.package.write_check import check_write
from pkgupdate.planning.rendering.render_once import render_once, without_output
from pkgupdate.planning.rendering.rendered_version import RenderedVersion, with_merge_comments
from pkgupdate.planning.resource_merge import MergeSettings
from pkgupdate.planning.strategies import Strategy
from pkgupdate.planning.trees import changed_paths, changed_tree

CHECK: Final = "render-differs"
FUNCTION_FAILURES: Final = ("function-config", "function-failed")
"""The error codes of a function that can start, but rejects its input."""


class LocalRender(NamedTuple):
    """The local files beside the original, both rendered with the local settings.

    may_repeat: the local edits may hold the output of a step that is not idempotent.
    fails: the pipeline does not run on the local files, which are then as they were.
    """

    original: RenderedVersion
    files: Tree
    may_repeat: bool
    fails: bool = False


@dataclass
class RenderedMerge:
    """The trees of one package's merge.

    fetched: as they were given.
    fresh: the new version with the team's settings and edits, rendered; None if that fails.
    """

    fetched: Sides[Tree]
    local: LocalRender
    upstream: RenderedVersion
    fresh: RenderedVersion | None

    @cached_property
    def sides(self) -> Sides[Tree]:
        """The trees to merge."""
        original = self.local.original
        # Upstream's text replaces an unedited resource, and must not take its comment away.
        no_longer_renamed = {fetched: fetched for fetched in original.renames.values()}
        upstream = with_merge_comments(
            self.upstream.tree, no_longer_renamed | {**self.upstream.renames}
        )
        return Sides(original.named_tree, upstream, self.local.files)

    def without_added_comments(self, change: FileChange) -> FileChange:
        """Take the merge comments of `sides` out again, for a team that has turned them off."""
        fetched = (read_file_state(tree, change.path) for tree in self.fetched)
        had_comments = any(state and MERGE_MARK.encode() in state.content for state in fetched)
        text = decode(change.after.content) if change.after else None
        if had_comments or not (change.after and text and MERGE_MARK in text):
            return change
        check_write(change.path, change.after)
        content = encode_like_previous(
            change.after.content, strip_merge_comment(text, count=0).encode()
        )
        return change._replace(after=FileState.whole(change.after.kind, content))

    def doubts(self) -> Iterator[str]:
        """Say why some output of the local pipeline may have been taken for edits."""
        if self.local.fails and not self.local.original.run.ran:
            yield "the local pipeline fails, so its earlier output counts as local edits"
        for name in sorted({*self.local.original.run.left_out} - {*self.upstream.run.left_out}):
            yield f"{name} cannot run on this machine, so its earlier output may remain"

    def is_fresh(self, result: Tree) -> bool:
        """Return whether the merged files have the data of one render, and so need no other."""
        if self.fresh is None or _may_read_lock(result):
            return False
        return _have_same_data(self.fresh.tree, result, changed_paths(self.fresh.tree, result))

    def may_repeat_steps(self, result: Tree) -> bool:
        """Return whether the merged pipeline may act again on its output in the team's edits.

        A new step has no output yet. The others have shown what they do to the local files.
        """
        if self.local.may_repeat:
            return True
        old_steps, steps = steps_in_order(self.local.files), steps_in_order(result)
        entries = [(step.kptfile, step.entry) for step in steps]
        changed_files = set(changed_paths(self.local.files, result))
        return any(
            (step.kptfile, step.entry) not in entries or step.config_file in changed_files
            for step in old_steps
        )


def render_sides(
    sides: Sides[Tree], render: RenderSettings, merge: Strategy, settings: MergeSettings
) -> RenderedMerge:
    """Render the three trees. Raises what `run_pipelines` and the strategy raise."""
    local = render_local(sides.original, sides.local, render)
    edited = without_output(local.files, local.original)
    unchecked = replace(settings.policy, warning_rules=rules_enabling_only())
    merged = merge(
        sides._replace(local=edited), settings._replace(policy=unchecked, merge_comments=False)
    )
    unrendered = changed_tree(edited, merged.changes)
    try:
        fresh = RenderedVersion.render(unrendered, render)
    except PackageError as error:
        # A script that already failed on the team's files may only be meeting its own output.
        if not (local.fails and error.code in FUNCTION_FAILURES):
            raise
        fresh = None
    upstream = RenderedVersion.render(sides.upstream, render, fresh.tree if fresh else unrendered)
    return RenderedMerge(sides, local, upstream, fresh)


def render_local(fetched: Tree, files: Tree, render: RenderSettings) -> LocalRender:
    """Render the original and the local files. Raises PackageError if a function cannot start."""
    original = RenderedVersion.render_if_possible(fetched, render, files)
    may_have_output = not _was_never_rendered(files, original)
    try:
        once = render_once(files, original, render, may_repeat=may_have_output)
    except PackageError as error:
        if error.code not in FUNCTION_FAILURES:
            raise
        # The update may be what repairs the pipeline.
        return LocalRender(original, files, may_repeat=True, fails=True)
    if once.tree is not files:  # a step may have written to the config of a later one
        original = RenderedVersion.render_if_possible(fetched, render, once.tree)
    return LocalRender(original, once.tree, may_repeat=bool(once.unsafe))


def _may_read_lock(files: Tree) -> bool:
    """A step may copy the version from `upstream` or `upstreamLock`, which change after a merge."""
    steps = steps_in_order(files)
    configs = (files.read(step.config_file) for step in steps if step.config_file in files.entries)
    texts = [*(str(step.entry) for step in steps), *map(decode_lenient, configs)]
    return any("upstream" in text or "configRef" in text for text in texts)


def _was_never_rendered(files: Tree, original: RenderedVersion) -> bool:
    """Return whether a file that the pipeline changes is as fetched, and none has its output."""
    to_render = (change.path for change in original.run.changes if change.before)
    if not any(_have_same_data(original.source, files, [path]) for path in to_render):
        return False
    return not changed_paths(files, without_output(files, original))


def _have_same_data(one: Tree, other: Tree, paths: Iterable[str]) -> bool:
    first, second = (PackageVersion(tree, Stats()) for tree in (one, other))
    versions = Sides(first, first, second)
    return all(is_file_unchanged(path, versions, with_comments=False) for path in paths)
