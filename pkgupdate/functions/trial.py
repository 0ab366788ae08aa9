"""Run the built-in functions on a copy, to find what an update leaves for the next render."""

from collections.abc import Iterable, Iterator, Mapping, Sequence, Set
from contextlib import suppress
from functools import cached_property
from typing import TYPE_CHECKING

from pkgupdate.errors import PkgUpdateError
from pkgupdate.functions.encrypted_files import SkippedEdit
from pkgupdate.functions.output import PipelineOutput, only_files, resource_files
from pkgupdate.functions.pipeline_change import PipelineChange
from pkgupdate.functions.rendering import Rendering, render
from pkgupdate.functions.resources import Resources
from pkgupdate.functions.steps import is_input
from pkgupdate.kptfile import is_kptfile
from pkgupdate.kptfile.functions import reads_package
from pkgupdate.kptfile.steps import PipelineStep
from pkgupdate.package.tree import Tree
from pkgupdate.patch.json_values import Map

if TYPE_CHECKING:
    from pkgupdate.functions.stale_output import StaleField


class Trial:
    """A package before and after an update or a merge. output: that of the files before it."""

    def __init__(self, output: PipelineOutput, after: Tree, changed: Iterable[str]) -> None:
        self._output, self._before, self._after = output, output.files, after
        self._changed = {path for path in changed if not is_kptfile(path)}
        self._skipped_edits: list[SkippedEdit] = []

    @cached_property
    def _pipeline(self) -> PipelineChange:
        return PipelineChange(self._before, self._after)

    def leftovers(self, *, is_strict: bool) -> tuple[list[str], list[str]]:
        """Return the files that a render would now change, and the functions that were not tried.

        A copy that is rendered only on its way to the cluster has neither.
        """
        output = self._output
        try:
            has_other_steps, new = bool(self._pipeline), self._pipeline.added_or_changed
            paths = self._after.entries.keys() if has_other_steps else self._changed
            run = try_steps(self._pipeline.steps, self._after, paths, output.mirrors)
            pending = run.changed_paths
            self._skipped_edits = [edit for edit in run.skipped_edits if edit.path in paths]
            untried = [s.name for s in run.skipped if s in new or self._selects_a_change(s)]
        except PkgUpdateError:
            has_other_steps = False
            pending, untried = set(), ["the pipeline"] if self._changed else []
        if not (pending or untried):
            return [], []
        if output.counts_as_rendered(is_strict=is_strict):
            # The update is not why these need a render, but it may have added a second cause.
            unrelated = output.pending - (self._changed if is_strict else set())
            if has_other_steps:  # a step that repeats itself would hide the work of a new one
                unrelated -= output.changed_by_every_render
            return sorted(pending - unrelated), list(dict.fromkeys(untried))
        if not pending or output.unrendered:
            return [], []
        # The functions had nothing to do so far, as when upstream commits their output too.
        old_functions = {step.name for step in self._pipeline.old_steps}
        has_new_function = any(step.name not in old_functions for step in self._pipeline.added)
        return [] if has_new_function else sorted(pending & self._changed), []

    def skipped_edits(self, *, is_strict: bool) -> list[SkippedEdit]:
        """Return what no render can add to the encrypted files that `leftovers` has tried."""
        if self._skipped_edits and self._output.counts_as_rendered(is_strict=is_strict):
            return self._skipped_edits
        return []

    def old_output(
        self, upstreams: Mapping[str, Tree], *, is_strict: bool
    ) -> tuple[list[PipelineStep], list[StaleField]]:
        """Return the steps whose output `update --render` removes, and the output that it leaves.

        upstreams: the new version of each merged package, by directory.
        """
        with suppress(PkgUpdateError):  # `leftovers` reports a pipeline that cannot be tried
            if self._pipeline.outdated:
                return self._find_old_output(resource_files(upstreams), is_strict=is_strict)
        return [], []

    def _find_old_output(
        self, upstream: Tree, *, is_strict: bool
    ) -> tuple[list[PipelineStep], list[StaleField]]:
        from pkgupdate.functions.stale_output import (
            StaleFields,
            added_resources,
            steps_with_stale_output,
        )

        output, change = self._output, self._pipeline
        stale = steps_with_stale_output(output, change, upstream)
        own = added_resources(self._after, [upstream, output.original])
        fields = list(StaleFields(change, output.mirrors).find(own))
        if fields and output.may_be_rendered is False:
            fields = []
        if untried := output.untried_steps:
            # A script may have worked on what a removed built-in step wrote, and so hides that.
            unknown = [s for s in change.outdated if s in untried or not change.successor(s)]
            unknown = [step for step in unknown if self._selects_a_resource(step)]
            # It may also have generated what looks like the team's resource.
            unknown += (field.step for field in fields)
            fields = []
            if unknown and output.counts_as_rendered(is_strict=is_strict):
                stale += unknown
        return [step for step in change.outdated if step in stale], fields

    def _selects_a_resource(self, step: PipelineStep) -> bool:
        return any(is_input(item, step) for item in Resources(self._before).items)

    def _selects_a_change(self, step: PipelineStep) -> bool:
        def selected(tree: Tree) -> Iterator[tuple[str, Map]]:
            for item in Resources(only_files(tree, self._changed)).items:
                if item.path in self._changed and is_input(item, step):
                    # An unknown key may select by file, so that a move is a change too.
                    yield item.path if step.unknown else "", item.read()

        return list(selected(self._before)) != list(selected(self._after))


def reads_other_resources(step: PipelineStep) -> bool:
    """Return whether a built-in step's output in one file may depend on more than its config."""
    return step.name == "apply-replacements" or reads_package(step.entry)


def try_steps(
    steps: Sequence[PipelineStep], tree: Tree, paths: Set[str], mirrors: Sequence[str]
) -> Rendering:
    """Render some files, or all if a function reads other resources than its config file."""
    if not any(map(reads_other_resources, steps)):
        tree = only_files(tree, paths | {step.config_file for step in steps})
    return render(tree, best_effort=True, steps=steps, mirrors=mirrors) if steps else Rendering()
