"""Merge a package under `--render`, so that function output is never a local edit.

For the trees O (original), U (upstream) and L (local):

    O'     = O rendered with L's settings       L differs from it only by its edits
    L'     = L rendered once                    adds the output that L lacks
    fresh  = merge(O, U, L without output)      rendered: this has the merged settings
    U'     = U rendered with fresh's settings
    result = merge(O', U', L')

Settings are the pipeline, its function configs and the sources of its replacements. The result has
the right value wherever the pipeline wrote one. `last_render.py` renders the local edits. If the
pipeline changes, L' leaves them as they are, so that only the new steps reach them.

A subpackage that follows its own upstream is rendered with the steps of its parents too.

For example, a step sets the namespace, and the local setting is `prod`. Upstream ships `example`,
and adds the ConfigMap `dns` in `kube-system`, which it excludes from the step:

                O          O'      L       U            U'           result
    web         example    prod    prod    example      prod         prod
    dns         -          -       -       kube-system  kube-system  kube-system
"""

from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from functools import cached_property
from typing import Final, NamedTuple

from pkgupdate.document.encoding import decode, decode_lenient, encode_like_previous
from pkgupdate.document.merge_comment import MERGE_MARK, strip_merge_comment
from pkgupdate.errors import PackageError
from pkgupdate.functions.enclosing import Enclosing
from pkgupdate.functions.kpt_render import RenderSettings
from pkgupdate.functions.pipeline_change import PipelineChange
from pkgupdate.functions.stale_output import StaleField, StaleFields, added_resources
from pkgupdate.functions.step_edits import StepEdit
from pkgupdate.functions.steps import steps_in_order
from pkgupdate.kptfile import is_kptfile
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.warnings import rules_enabling_only
from pkgupdate.package.changes import FileChange, Stats
from pkgupdate.package.load.normalize import is_file_unchanged
from pkgupdate.package.model.identity import FetchedNames
from pkgupdate.package.model.sources import PackageVersion, texts_of
from pkgupdate.package.model.step_configs import (
    config_paths,
)
from pkgupdate.package.tree import FileState, Tree, read_file_state
from pkgupdate.package.write_check import check_write
from pkgupdate.planning.rendering.conditions import conditions_of, with_new_conditions
from pkgupdate.planning.rendering.copy_history import CopyHistory
from pkgupdate.planning.rendering.renamed_setters import without_renamed_setters
from pkgupdate.planning.rendering.render_once import (
    render_once,
    with_edits_unrendered,
    without_output,
)
from pkgupdate.planning.rendering.rendered_version import RenderedVersion, with_merge_comments
from pkgupdate.planning.resource_merge import MergeSettings
from pkgupdate.planning.strategies import Strategy
from pkgupdate.planning.trees import changed_paths, changed_tree

CHECK: Final = "render-differs"
FUNCTION_FAILURES: Final = ("function-config", "function-failed")
"""The error codes of a function that can start, but rejects its input."""


class Parents(NamedTuple):
    """The packages around a subpackage, as they last rendered it and after their merges."""

    before: Enclosing
    after: Enclosing


class LocalRender(NamedTuple):
    """The local files beside the original, both rendered with the local settings.

    may_repeat: the local edits may hold the output of a step that is not idempotent.
    fails: the pipeline does not run on the local files, which are then as they were.
    """

    original: RenderedVersion
    files: Tree
    may_repeat: bool
    fails: bool = False
    was_never_rendered: bool = False


@dataclass
class RenderedMerge:
    """The trees of one package's merge.

    fetched: O, U and L.
    local: O' and L'.
    upstream: U'.
    fresh: the new version with the local settings and edits, rendered; None if that fails.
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
        names = {**no_longer_renamed, **self.upstream.renames}
        upstream = with_merge_comments(self.upstream.tree, names)
        base = without_renamed_setters(original.named_tree, self.fetched)
        return Sides(base, upstream, self.local.files)

    @property
    def fetched_names(self) -> FetchedNames:
        """The names in `sides` are the pipeline's, but a merge comment needs upstream's."""
        return FetchedNames(self.local.original.fetched_names, self.upstream.fetched_names)

    @cached_property
    def edits_of_own_steps(self) -> list[StepEdit]:
        """What the steps that were added locally do to the original."""
        with suppress(PackageError):  # an invalid pipeline has no steps to compare
            own_steps = PipelineChange(self.fetched.original, self.fetched.local).added
            return [edit for edit in self.local.original.run.edits if edit.step in own_steps]
        return []

    def without_added_comments(self, change: FileChange) -> FileChange:
        """Take the merge comments of `sides` out again, for a user who has turned them off."""
        if change.after is None:
            return change
        text = decode(change.after.content)
        if text is None or MERGE_MARK not in text:
            return change
        fetched = (read_file_state(tree, change.path) for tree in self.fetched)
        had_comments = any(state and MERGE_MARK.encode() in state.content for state in fetched)
        if had_comments:
            return change
        check_write(change.path, change.after)
        stripped = strip_merge_comment(text, count=0).encode()
        content = encode_like_previous(change.after.content, stripped)
        return change._replace(after=FileState.whole(change.after.kind, content))

    def unrecognized_output(self) -> Iterator[str]:
        """Say why some output of the local pipeline may have been taken for edits."""
        old_run, new_run = self.local.original.run, self.upstream.run
        if self.local.fails and not old_run.ran:
            yield "the local pipeline fails, so its earlier output counts as local edits"
        # A step that is still skipped has its own note.
        skipped_and_removed = set(old_run.left_out) - set(new_run.left_out)
        for name in sorted(skipped_and_removed):
            yield f"{name} cannot run on this machine, so its earlier output may remain"

    def is_fresh(self, result: Tree) -> bool:
        """Return whether the merged files have the data of one render, and so need no other."""
        if self.fresh is None or _may_read_lock(result):
            return False
        fresh, paths = self.fresh.tree, changed_paths(self.fresh.tree, result)
        kptfiles = filter(is_kptfile, paths)
        if any(conditions_of(fresh, path) != conditions_of(result, path) for path in kptfiles):
            return False
        return _have_same_data(fresh, result, paths)

    def may_repeat_steps(self, result: Tree) -> bool:
        """Return whether the merged pipeline may act again on its output in the local edits.

        A new step has no output yet, and an unchanged one has shown what it does to the local
        files. That leaves the steps that upstream changed or removed.
        """
        return self.local.may_repeat or bool(PipelineChange(self.local.files, result).outdated)

    def stale_fields(self, result: Tree, mirrors: Sequence[str]) -> list[StaleField]:
        """Return the old output in the team's own resources, which no merge removes."""
        original, upstream = self.local.original, self.upstream
        if self.local.was_never_rendered:
            return []
        with suppress(PackageError):  # `unrecognized_output` reports an invalid local pipeline
            change = PipelineChange(self.fetched.local, result)
            if change.outdated:
                own = added_resources(result, [upstream.tree, original.tree])
                old, new = original.run.edits, upstream.run.edits
                return list(StaleFields(change, mirrors, old_edits=old, new_edits=new).find(own))
        return []


def render_sides(
    sides: Sides[Tree],
    render: RenderSettings,
    merge: Strategy,
    settings: MergeSettings,
    history: CopyHistory,
    *,
    parents: Parents | None = None,
) -> RenderedMerge:
    """Render the three trees. Raises what `run_pipelines` and the strategy raise."""
    if parents:
        # A parent's step may need more input than this subpackage. Its output then counts as edits.
        with suppress(PackageError):
            before, after = (render._replace(enclosing=enclosing) for enclosing in parents)
            local = render_local(sides.original, sides.local, before, history)
            has_run = local.original.run.ran or not parents.before.steps(sides.local)
            if has_run and not local.fails:
                return _render_new_version(sides, local, after, merge, settings)
    local = render_local(sides.original, sides.local, render, history)
    return _render_new_version(sides, local, render, merge, settings)


def _render_new_version(
    sides: Sides[Tree],
    local: LocalRender,
    render: RenderSettings,
    merge: Strategy,
    settings: MergeSettings,
) -> RenderedMerge:
    unrendered = _merge_without_output(sides, local, merge, settings)
    lacked_output = local.files is not sides.local
    # In a copy that was never rendered, nothing has tested whether a step may run again.
    if lacked_output and (local.was_never_rendered or PipelineChange(sides.local, unrendered)):
        files = with_edits_unrendered(sides.local, local.files, local.original)
        if files is not local.files:
            local = local._replace(files=files)
            unrendered = _merge_without_output(sides, local, merge, settings)
    try:
        fresh = RenderedVersion.render(unrendered, render)
    except PackageError as error:
        # A script that already failed on the local files may only be meeting its own output.
        if not (local.fails and error.code in FUNCTION_FAILURES):
            raise
        fresh = None
    merged_settings = fresh.tree if fresh else unrendered
    upstream = RenderedVersion.render(sides.upstream, render, merged_settings)
    local = local._replace(files=with_new_conditions(local.files, local.original, upstream))
    return RenderedMerge(sides, local, upstream, fresh)


def _merge_without_output(
    sides: Sides[Tree], local: LocalRender, merge: Strategy, settings: MergeSettings
) -> Tree:
    """Return the new version with the local settings and edits. The user never sees this merge."""
    edited = without_output(local.files, local.original)
    without_checks = replace(settings.policy, warning_rules=rules_enabling_only())
    settings = settings._replace(policy=without_checks, merge_comments=False)
    merged = merge(sides._replace(local=edited), settings)
    return changed_tree(edited, merged.changes)


def render_local(
    fetched: Tree, files: Tree, render: RenderSettings, history: CopyHistory
) -> LocalRender:
    """Render the original and the local files, without the steps that cannot start.

    Such a step stops the render of the new version, unless the update removes it.
    """
    render = render._replace(best_effort=True)
    if history.rendered_with:  # the merge then replaces that output, as if upstream had changed it
        earlier = RenderedVersion.render_if_possible(fetched, render, history.rendered_with)
        return LocalRender(earlier, files, may_repeat=True)
    original = RenderedVersion.render_if_possible(fetched, render, files)
    may_have_output = not _was_never_rendered(files, original, history)
    try:
        once = render_once(files, original, render, may_repeat=may_have_output)
    except PackageError as error:
        if error.code not in FUNCTION_FAILURES:
            raise
        # The update may be what repairs the pipeline.
        return LocalRender(original, files, may_repeat=True, fails=True)
    lacked_output = once.tree is not files
    if lacked_output:  # a step may have written to the config of a later one
        original = RenderedVersion.render_if_possible(fetched, render, once.tree)
    return LocalRender(
        original, once.tree, may_repeat=bool(once.unsafe), was_never_rendered=not may_have_output
    )


def _may_read_lock(files: Tree) -> bool:
    """A step may copy the version from `upstream` or `upstreamLock`, which change after a merge."""
    steps = steps_in_order(files)
    configs = map(files.read, config_paths(steps, texts_of(files)) & files.entries.keys())
    texts = [*(str(step.entry) for step in steps), *map(decode_lenient, configs)]
    return any("upstream" in text for text in texts)


def _was_never_rendered(files: Tree, original: RenderedVersion, history: CopyHistory) -> bool:
    """Return whether a file that the pipeline changes is as fetched, and none has its output.

    A plain update adds files as they are, also to a rendered copy. So those prove nothing.
    """
    to_render = {change.path for change in original.run.changes if change.before}
    to_render -= original.run.self_edited_configs
    as_fetched = {path for path in to_render if _have_same_data(original.source, files, [path])}
    if not as_fetched or changed_paths(files, without_output(files, original)):
        return False
    return not as_fetched.isdisjoint(history.first_files or ())


def _have_same_data(one: Tree, other: Tree, paths: Iterable[str]) -> bool:
    first, second = (PackageVersion(tree, Stats()) for tree in (one, other))
    versions = Sides(first, first, second)
    return all(is_file_unchanged(path, versions, with_comments=False) for path in paths)
