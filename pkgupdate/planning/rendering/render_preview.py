"""Foresee whether the last render of an update changes a package that is up to date.

Such a package is normally not fetched. But only its original shows whether a value that a step
overwrites is a hand edit, so under `--render` it is merged if `changes_data` is true:

    the package                                       changes_data
    has no mutators, nor has any package around it    False, without a render
    is rendered, and its steps are idempotent         False
    lacks a step's output, or has an edit of it       True
    differs from a render only in its Kptfile         False
    has a script that fails                           True
    needs a function that cannot start                False: the last render reports that
"""

from collections.abc import Container, Iterable, Iterator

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

    def changes_data(self, directory: str) -> bool:
        """Return whether rendering adds, changes or removes data in a package's folder."""
        if not self._has_mutators(self._kptfiles_that_reach(directory)):
            return False
        try:
            output = self._output_in(directory)
        except PackageError as error:
            # Only the original shows whether a script fails on its own output.
            return error.code in FUNCTION_FAILURES
        content = [change for change in output if not is_kptfile(change.path)]
        return any(difference.changes_data for difference in diff_changes(content))

    def _output_in(self, directory: str) -> list[FileChange]:
        local = self._workspace.tree("")
        entries = dict(local.entries)
        paths = entries.keys() | self._input.keys()
        changed = (path for path in paths if entries.get(path) != self._input.get(path))
        is_outdated = any(_may_affect(path, directory, paths) for path in changed)
        if is_outdated:
            self._output = run_pipelines(local, self._settings).changes
            self._input = entries
        return [change for change in self._output if is_below(change.path, directory)]

    def _kptfiles_that_reach(self, directory: str) -> Iterator[str]:
        """Yield the Kptfiles around a package, its own, and those of its subpackages."""
        if directory:
            yield from (path_in(folder, KPTFILE) for folder in (*ancestors(directory), ""))
        yield from (p for p in self._workspace if is_kptfile(p) and is_below(p, directory))

    def _has_mutators(self, kptfiles: Iterable[str]) -> bool:
        texts = (self._workspace.read(path) for path in kptfiles if path in self._workspace)
        return any("mutators" in decode_lenient(text) for text in texts)


def _may_affect(path: str, directory: str, paths: Container[str]) -> bool:
    """Return whether a file belongs to a package, to one in it or to one around it."""
    owner = owning_package_directory(path, paths)
    is_in_outer_package = is_below(f"{directory}/", owner)
    return is_below(path, directory) or is_in_outer_package
