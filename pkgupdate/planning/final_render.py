"""Foresee what the last render of an update overwrites where no merge would notice.

That render covers the entire root package. A merge only knows its own package's pipeline, and a
package that is up to date is not merged at all.
"""

from __future__ import annotations

from collections.abc import Iterator
from functools import cached_property

from pkgupdate.errors import PackageError
from pkgupdate.functions.kpt_render import RenderSettings, run_pipelines
from pkgupdate.kptfile import KPTFILE
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.package.changes import FileChange
from pkgupdate.package.model.sources import ancestors, is_below, path_in
from pkgupdate.package.tree import Tree, read_file_state
from pkgupdate.planning.render_losses import overwrite_warning, overwritten_values, reset_hand_edits
from pkgupdate.planning.rendered_merge import rendered_if_possible
from pkgupdate.planning.trees import Workspace, changed_tree


class FinalRender:
    """Renders the workspace once, when the first package asks."""

    def __init__(self, workspace: Workspace, settings: RenderSettings) -> None:
        self._workspace = workspace
        self._settings = settings

    @cached_property
    def _output(self) -> list[FileChange]:
        try:
            return run_pipelines(self._workspace.tree(""), self._settings).changes
        except PackageError:  # the last render reports it, unless the update repairs it
            return []

    def _rendered(self, local: Tree, directory: str) -> Tree:
        return changed_tree(local, [c for c in self._output if is_below(c.path, directory)])

    def overwrites_values(self, directory: str) -> bool:
        """Return whether rendering changes or removes a value in a package's folder."""
        local = self._workspace.tree("")
        return bool(overwritten_values(local, self._rendered(local, directory)))

    def hand_edits_reset_by_parents(
        self, directory: str, sides: Sides[Tree]
    ) -> Iterator[MergeWarning]:
        """Report the hand edits of a subpackage that the pipelines around it overwrite."""
        if not (self._has_pipeline_above(directory) and self.overwrites_values(directory)):
            return
        local = self._workspace.tree("")
        rendered = self._rendered(local, directory)
        # The original takes the subpackage's place, so that the same pipelines reach it.
        paths = sides.original.entries.keys() | sides.local.entries.keys()
        reverts = (
            FileChange(path_in(directory, path), None, read_file_state(sides.original, path))
            for path in paths
            if path in sides.original.entries or path != KPTFILE
        )
        fetched = changed_tree(local, reverts)
        configured = rendered_if_possible(fetched, self._settings, rendered)

        def with_other_settings() -> Iterator[Tree]:
            yield fetched
            yield rendered_if_possible(fetched, self._settings)
            yield rendered_if_possible(fetched, self._settings, self._workspace.on_disk)

        losses = reset_hand_edits(
            Sides(fetched, fetched, local),
            Sides(configured, configured, rendered),
            rendered,
            with_other_settings(),
        )
        for (file, resource, field), message in losses:
            own_file = file.removeprefix(f"{directory}/")
            if own_file in sides.local.entries:
                yield overwrite_warning(((own_file, resource, field), message))

    def _has_pipeline_above(self, directory: str) -> bool:
        folders = (*ancestors(directory), "") if directory else ()
        kptfiles = (path_in(folder, KPTFILE) for folder in folders)
        workspace = self._workspace
        return any(b"mutators" in workspace.read(path) for path in kptfiles if path in workspace)
