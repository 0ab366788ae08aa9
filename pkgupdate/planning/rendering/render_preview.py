"""Foresee whether the last render of an update changes a package that is up to date."""

from __future__ import annotations

from collections.abc import Container, Iterable

from pkgupdate.document.encoding import decode_lenient
from pkgupdate.errors import PackageError
from pkgupdate.functions.kpt_render import RenderSettings, run_pipelines
from pkgupdate.kptfile import KPTFILE, is_kptfile
from pkgupdate.kptfile.functions import owning_package_directory
from pkgupdate.package.changes import FileChange
from pkgupdate.package.comparison import diff_changes
from pkgupdate.package.model.sources import ancestors, is_below, path_in
from pkgupdate.package.tree import FileEntry
from pkgupdate.planning.rendering.rendered_merge import FUNCTION_FAILURES
from pkgupdate.planning.trees import Workspace


class RenderPreview:
    """Renders the workspace when a package asks, and again if that package's input has changed."""

    def __init__(self, workspace: Workspace, settings: RenderSettings) -> None:
        self._workspace = workspace
        self._settings = settings
        self._input: dict[str, FileEntry] = {}
        self._output: list[FileChange] = []

    def _output_in(self, directory: str) -> list[FileChange]:
        local = self._workspace.tree("")
        entries = dict(local.entries)
        paths = entries.keys() | self._input.keys()
        changed = (path for path in paths if entries.get(path) != self._input.get(path))
        if any(_may_affect(path, directory, paths) for path in changed):
            self._output = run_pipelines(local, self._settings).changes
            self._input = entries
        return [change for change in self._output if is_below(change.path, directory)]

    def changes_data(self, directory: str) -> bool:
        """Return whether rendering adds, changes or removes data in a package's folder."""
        kptfiles = (p for p in self._workspace if is_kptfile(p) and is_below(p, directory))
        if not (self._has_pipeline_above(directory) or self._has_mutators(kptfiles)):
            return False
        try:
            output = [c for c in self._output_in(directory) if not is_kptfile(c.path)]
        except PackageError as error:
            # Only the original shows whether a script fails on its own output.
            return error.code in FUNCTION_FAILURES
        return any(difference.changes_data for difference in diff_changes(output))

    def _has_pipeline_above(self, directory: str) -> bool:
        folders = (*ancestors(directory), "") if directory else ()
        return self._has_mutators(path_in(folder, KPTFILE) for folder in folders)

    def _has_mutators(self, kptfiles: Iterable[str]) -> bool:
        texts = (self._workspace.read(path) for path in kptfiles if path in self._workspace)
        return any("mutators" in decode_lenient(text) for text in texts)


def _may_affect(path: str, directory: str, paths: Container[str]) -> bool:
    """Return whether a file belongs to a package, to one in it or to one around it."""
    owner = owning_package_directory(path, paths)
    return is_below(path, directory) or is_below(f"{directory}/", owner)
