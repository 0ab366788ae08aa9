"""Render a subpackage as a render of the root package does: with the steps of its parents too.

The parent sets `name: blue`, and the subpackage `db` has its own setter `name: sample`:

    rendered with        db/instance.yaml has
    its own pipeline     sample, which no file on disk ever had
    all pipelines        blue

The parents' steps read their configs in their own packages, but get only the subpackage as input.
"""

from dataclasses import replace
from posixpath import dirname
from typing import NamedTuple

from pkgupdate.functions.rendering import Rendering
from pkgupdate.functions.resources import FileResource, Position
from pkgupdate.functions.step_edits import StepEdit
from pkgupdate.functions.steps import steps_in_order
from pkgupdate.kptfile import is_kptfile
from pkgupdate.kptfile.steps import PipelineStep
from pkgupdate.package.model.sources import FilteredTree, is_below, path_in
from pkgupdate.package.tree import Entries, FileEntry, Overlay, Tree


class Enclosing(NamedTuple):
    """The root package, and the directory in it of the subpackage to render."""

    root: Tree
    directory: str

    @property
    def surroundings(self) -> Tree:
        """The files outside the subpackage."""
        return FilteredTree(self.root, lambda path: not is_below(path, self.directory))

    def steps(self, package: Tree) -> list[PipelineStep]:
        """Return the mutators that reach a version of the subpackage, in their order."""
        steps = steps_in_order(Overlay(self.surroundings, InDirectory(package, self.directory)))
        return [s for s in steps if self._is_in_parent(s.kptfile) or self._is_own(s.kptfile)]

    def placed(self, package: Tree) -> Tree:
        """Return a version of the subpackage in its directory, below the parents' Kptfiles."""

        def defines_parent(path: str) -> bool:
            return (is_kptfile(path) or path.endswith(".krmignore")) and self._is_in_parent(path)

        parents = FilteredTree(self.surroundings, defines_parent)
        return Overlay(parents, InDirectory(package, self.directory))

    def own_part(self, run: Rendering) -> Rendering:
        """Return what a render of `placed` files did to the subpackage, with its own paths."""
        changes = (change for change in run.changes if self._is_own(change.path))
        edits = (edit for edit in run.edits if self._is_own(edit.step.kptfile))
        return Rendering(
            changes=[change._replace(path=self._own_path(change.path)) for change in changes],
            ran=run.ran,
            skipped=run.skipped,
            inputs=[self._own_item(item) for item in run.inputs if self._is_own(item.path)],
            outputs=[self._own_item(item) for item in run.outputs if self._is_own(item.path)],
            edits=list(map(self._own_edit, edits)),
        )

    def _is_in_parent(self, path: str) -> bool:
        return is_below(self.directory, dirname(path))

    def _is_own(self, path: str) -> bool:
        return is_below(path, self.directory)

    def _own_path(self, path: str) -> str:
        return path.removeprefix(f"{self.directory}/")

    def _own_item(self, item: FileResource) -> FileResource:
        origin = None
        if item.origin and self._is_own(item.origin.path):
            origin = Position(self._own_path(item.origin.path), item.origin.number)
        return replace(item, path=self._own_path(item.path), origin=origin)

    def _own_edit(self, edit: StepEdit) -> StepEdit:
        step = edit.step._replace(kptfile=self._own_path(edit.step.kptfile))
        before = edit.before and self._own_item(edit.before)
        return StepEdit(step, before, self._own_item(edit.after))


class InDirectory:
    """A tree's files, moved into a directory."""

    def __init__(self, tree: Tree, directory: str) -> None:
        self._tree, self._start = tree, len(path_in(directory, ""))
        paths = [path_in(directory, path) for path in tree.entries]
        self.entries = Entries(paths, self._entry)

    def _entry(self, path: str) -> FileEntry:
        return self._tree.entries[path[self._start :]]

    def read(self, path: str) -> bytes:
        """Return a file's content, given its path with the directory."""
        return self._tree.read(path[self._start :])
