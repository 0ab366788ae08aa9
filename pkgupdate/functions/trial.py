"""Run the built-in functions on a copy, to find what an update leaves for the next render."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence, Set
from contextlib import suppress
from functools import cached_property

from pkgupdate.errors import PkgUpdateError
from pkgupdate.functions.encrypted_files import SkippedEdit
from pkgupdate.functions.rendering import Rendering, render
from pkgupdate.functions.resources import FileResource, Resources, written_over
from pkgupdate.functions.selection import is_selected, map_at_path
from pkgupdate.functions.steps import PipelineStep, read_items, steps_in_order
from pkgupdate.kptfile import KPTFILE, PACKAGE_CONTEXT, RENDERED, is_kptfile
from pkgupdate.kptfile.functions import reads_package
from pkgupdate.package.changes import FileChange
from pkgupdate.package.model.file_types import Route, file_type
from pkgupdate.package.model.sources import FilteredTree, is_below, path_in
from pkgupdate.package.tree import MemoryTree, Tree
from pkgupdate.patch.json_values import Map
from pkgupdate.references.fields import evaluate_condition


class Trial:
    """The mutators of a package, tried before and after an update.

    originals: the merge base of each merged package, by directory.
    first_files: returns the files that the copy had from the start, if that is known.
    """

    def __init__(
        self,
        originals: Mapping[str, Tree],
        before: Tree,
        after: Tree,
        changes: Sequence[FileChange],
        mirrors: Sequence[str],
        *,
        first_files: Callable[[], Set[str] | None] = lambda: None,
    ) -> None:
        self._originals, self._before, self._after = originals, before, after
        self._changes = {change.path: change for change in changes if not is_kptfile(change.path)}
        self._mirrors, self._first_files = mirrors, first_files
        self._skipped_edits: list[SkippedEdit] = []

    def leftovers(self, *, is_strict: bool) -> tuple[list[str], list[str]]:
        """Return the files that a render would now change, and the functions that were not tried.

        A copy that is rendered only on its way to the cluster has neither.
        """
        try:
            old_steps, steps = steps_in_order(self._before), steps_in_order(self._after)
            entries = [(step.kptfile, step.entry) for step in old_steps]
            new = [step for step in steps if (step.kptfile, step.entry) not in entries]
            new += (step for step in steps if step.config_file in self._changes)
            # Without a step, or in another order, a different one may have the last word.
            has_other_steps = bool(new) or entries != [(step.kptfile, step.entry) for step in steps]
            paths = self._after.entries.keys() if has_other_steps else self._changes.keys()
            run = try_steps(steps, self._after, paths, self._mirrors)
            pending = run.changed_paths
            self._skipped_edits = [edit for edit in run.skipped_edits if edit.path in paths]
            untried = [s.name for s in run.skipped if s in new or self._selects_a_change(s)]
        except PkgUpdateError:
            has_other_steps = False
            pending, untried = set(), ["the pipeline"] if self._changes else []
        if not (pending or untried):
            return [], []
        is_rendered = self._may_be_rendered
        if is_rendered or (is_strict and is_rendered is None):
            # The update is not why these need a render, but it may have added a second cause.
            unrelated = self._pending_before - (self._changes.keys() if is_strict else set())
            if has_other_steps:  # a step that repeats itself would hide the work of a new one
                unrelated -= self._changed_by_every_render
            return sorted(pending - unrelated), list(dict.fromkeys(untried))
        if not pending or self._pending_before:
            return [], []
        # The functions had nothing to do so far, as when upstream commits their output too.
        has_new_function = {step.name for step in steps} - {step.name for step in old_steps}
        return [] if has_new_function else sorted(pending & self._changes.keys()), []

    def skipped_edits(self, *, is_strict: bool) -> list[SkippedEdit]:
        """Return what no render can add to the encrypted files that `leftovers` has tried."""
        if not self._skipped_edits:
            return []
        is_rendered = self._may_be_rendered
        return self._skipped_edits if is_rendered or (is_strict and is_rendered is None) else []

    def steps_with_old_output(
        self, upstreams: Mapping[str, Tree], *, is_strict: bool
    ) -> list[PipelineStep]:
        """Return the steps that the update removes, changes or reorders, if their output may stay.

        Built-in steps are tried on both versions. Beside any other, only the pipeline can show it.
        upstreams: the new version of each merged package, by directory.
        """
        try:
            old_steps, steps = steps_in_order(self._before), steps_in_order(self._after)
            outdated = outdated_steps(old_steps, steps, self._changed_data)
            if not outdated:
                return []
            untried = self._run_before.skipped
            stale = self._writers_of_stale_output(_resource_files(upstreams), outdated)
            # A script may have worked on what a removed built-in step wrote, and so hides that.
            names = {step.name for step in steps}
            unknown = [s for s in outdated if s in untried or (untried and s.name not in names)]
            unknown = [step for step in unknown if self._selects_a_resource(step)]
        except PkgUpdateError:  # `leftovers` reports a pipeline that cannot be tried
            return []
        if unknown and (self._may_be_rendered or (is_strict and self._may_be_rendered is None)):
            stale += unknown
        return [step for step in outdated if step in stale]

    def _writers_of_stale_output(
        self, upstream: Tree, steps: Sequence[PipelineStep]
    ) -> list[PipelineStep]:
        """Return the steps that wrote a value which no render replaces, and a fresh one lacks."""
        from pkgupdate.package.comparison import diff_trees
        from pkgupdate.package.difference_index import DifferenceIndex, location_of

        old_run = self._run_on_original
        paths = {edit.after.path for edit in old_run.edits if edit.step in steps}
        paths = {path for path in paths if not is_kptfile(path)}
        if not paths:
            return []
        fresh, rendered_again = (
            render(tree, self._after, best_effort=True, mirrors=self._mirrors).applied_to(tree)
            for tree in (upstream, self._after)
        )
        old_output = FilteredTree(old_run.applied_to(self._original), paths.__contains__)
        written, different, replaced = (
            DifferenceIndex(diff_trees(old_output, FilteredTree(tree, paths.__contains__)))
            for tree in (self._original, fresh, rendered_again)
        )
        stale = [
            difference.place
            for difference in different
            if difference.changes_data and not difference.place.is_whole
            if written.around(location_of(difference))
            if not replaced.touches(location_of(difference))
        ]
        edits = (edit for edit in old_run.edits if edit.step in steps)
        return [
            edit.step
            for edit in edits
            if any(place.file == edit.after.path and edit.writes(place.path) for place in stale)
        ]

    @cached_property
    def _changed_data(self) -> set[str]:
        """The config files of the old steps whose data the update changes."""
        configs = {step.config_file for step in steps_in_order(self._before)} & self._changes.keys()

        def data(tree: Tree, path: str) -> list[Map]:
            return [item.read() for item in read_items(tree, path)]

        return {path for path in configs if data(self._before, path) != data(self._after, path)}

    def _selects_a_resource(self, step: PipelineStep) -> bool:
        return any(selects(step, item) for item in Resources(self._before).items)

    @cached_property
    def _may_be_rendered(self) -> bool | None:
        is_rendered = None
        with suppress(PkgUpdateError):
            is_rendered = self._is_rendered()
            if is_rendered is None and self._may_hold_untried_output():
                is_rendered = True
        return is_rendered

    @property
    def has_output(self) -> bool:
        """Whether the functions change the original version of some file, but not the copy's."""
        return bool(self._files_to_render - self._pending_before)

    @property
    def _files_to_render(self) -> set[str]:
        """The copy's files whose original the functions change, and that can take their output."""
        encrypted = {edit.path for edit in self._run_before.skipped_edits}
        return (self._run_on_original.changed_paths & self._before.entries.keys()) - encrypted

    @property
    def may_repeat_steps(self) -> bool:
        """Whether a render of the files as they are may apply a step to its own output."""
        return bool(self._run_before.skipped or self._changed_by_every_render)

    def _is_rendered(self) -> bool | None:
        """Return whether the copy holds the functions' output; None if nothing shows it.

        Heuristic: a file is rendered if the functions change upstream's version of it, but not the
        local one. Most must be, since one may have a hand edit or the output of a skipped function.
        """
        pending = self._pending_before - self._changed_by_every_render
        rendered = self._files_to_render - pending
        if pending and (first_files := self._first_files()) is not None:
            pending &= first_files  # a plain update adds files as they are, also to a rendered copy
        if rendered:
            return True if len(rendered) >= len(pending) else None
        if self._has_render_record():
            return None if pending else True
        if pending and self._run_before.skipped:
            from pkgupdate.package.comparison import diff_trees

            # A skipped function may have generated these files, or overwritten another's output.
            original, local = (_only_files(t, pending) for t in (self._original, self._before))
            pending = pending - {change.place.file for change in diff_trees(original, local)}
        return False if pending else None

    def _may_hold_untried_output(self) -> bool:
        """Return whether a resource that an untried step selects differs from upstream's.

        That is either the step's output or a hand edit, and only running the step could show which.
        """
        skipped = self._run_before.skipped
        if not skipped:
            return False
        from pkgupdate.package.comparison import diff_trees

        configs = {step.config_file for step in steps_in_order(self._before)} | {PACKAGE_CONTEXT}
        selected = {
            item.path
            for item in Resources(self._before).items
            if any(selects(step, item) for step in skipped)
        }
        paths = {path for path in selected - configs if not is_kptfile(path)}
        original, local = (
            FilteredTree(t, paths.__contains__) for t in (self._original, self._before)
        )
        return any(difference.changes_data for difference in diff_trees(original, local))

    def _has_render_record(self) -> bool:
        """kpt sets a condition. Porch, which renders every revision, writes `package-path`."""
        contexts = read_items(self._before, PACKAGE_CONTEXT)
        if any("package-path" in map_at_path(item.document.data, "data") for item in contexts):
            return True
        condition = f"status.conditions.*.type={RENDERED}"
        kptfiles = read_items(self._before, KPTFILE)
        return any(evaluate_condition(k.document.data, condition) for k in kptfiles)

    @cached_property
    def _run_before(self) -> Rendering:
        with suppress(PkgUpdateError):  # a pipeline that fails shows nothing either way
            return render(self._before, best_effort=True, mirrors=self._mirrors)
        return Rendering()

    @property
    def _pending_before(self) -> set[str]:
        return self._run_before.changed_paths

    @cached_property
    def _original(self) -> Tree:
        return _resource_files(self._originals)

    @cached_property
    def _run_on_original(self) -> Rendering:
        with suppress(PkgUpdateError):
            return render(self._original, self._before, best_effort=True, mirrors=self._mirrors)
        return Rendering()

    @cached_property
    def _changed_by_every_render(self) -> set[str]:
        """The files that have the functions' output, but which a render changes again.

        A replacement turns `example-web` into `edge-01-web`, and that into `edge-01-01-web`.
        """
        changed = {item.origin for item in self._run_before.outputs if item.is_changed}
        inputs = (item for item in self._run_before.inputs if item.position in changed)
        local = {(item.path, item.identity): item.read() for item in inputs}
        if not local:
            return set()
        fetched = {item.position: item for item in self._run_on_original.inputs}
        paths = set()
        for output in self._run_on_original.outputs:
            data = local.get((output.path, output.identity))
            if not (data and output.is_changed and output.origin):
                continue
            if written_over(data, fetched[output.origin].read(), output.read()) == data:
                paths.add(output.path)
        return paths

    def _selects_a_change(self, step: PipelineStep) -> bool:
        def selected(tree: Tree) -> Iterator[Map]:
            for item in Resources(_only_files(tree, self._changes.keys())).items:
                if item.path in self._changes and selects(step, item):
                    yield item.read()

        return list(selected(self._before)) != list(selected(self._after))


def try_steps(
    steps: Sequence[PipelineStep], tree: Tree, paths: Set[str], mirrors: Sequence[str]
) -> Rendering:
    """Render some files, or all if a function reads other resources than its config file."""
    if not any(s.name == "apply-replacements" or reads_package(s.entry) for s in steps):
        tree = _only_files(tree, paths | {step.config_file for step in steps})
    return render(tree, best_effort=True, steps=steps, mirrors=mirrors) if steps else Rendering()


def outdated_steps(
    old_steps: Sequence[PipelineStep], steps: Sequence[PipelineStep], changed_configs: Set[str]
) -> list[PipelineStep]:
    """Return the old steps that are gone, changed, or in another order."""
    entries = [(step.kptfile, step.entry) for step in steps]
    kept = [step for step in old_steps if (step.kptfile, step.entry) in entries]
    order = [entries.index((step.kptfile, step.entry)) for step in kept]
    if order != sorted(order):
        return list(old_steps)
    return [step for step in old_steps if step not in kept or step.config_file in changed_configs]


def _resource_files(packages: Mapping[str, Tree]) -> Tree:
    files = {
        path_in(directory, path): tree.read(path)
        for directory, tree in packages.items()
        for path, entry in tree.entries.items()
        if entry.kind.is_file and file_type(path) is Route.RESOURCES
    }
    return MemoryTree(files)


def selects(step: PipelineStep, item: FileResource) -> bool:
    """Return whether a step gets a resource as input."""
    return is_below(item.path, step.directory) and is_selected(item.read(), step.entry)


def _only_files(tree: Tree, paths: Set[str]) -> Tree:
    return FilteredTree(tree, lambda p: p in paths or is_kptfile(p) or p.endswith(".krmignore"))
