"""Foresee what the last render of an update overwrites where no merge would notice.

That render covers the entire root package. A merge only knows its own package's pipeline, and a
package that is up to date is not merged at all.
"""

from __future__ import annotations

from collections.abc import Container, Iterable, Iterator
from contextlib import suppress
from functools import cache, cached_property, partial
from pathlib import Path
from typing import Final

from pkgupdate.document.encoding import decode_lenient
from pkgupdate.errors import PackageError, PkgUpdateError
from pkgupdate.functions.kpt_render import RenderSettings, run_pipelines
from pkgupdate.kptfile import KPTFILE, is_kptfile
from pkgupdate.kptfile.functions import owning_package_directory
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.package.changes import FileChange
from pkgupdate.package.model.sources import ancestors, is_below, path_in
from pkgupdate.package.tree import FileEntry, Tree, read_file_state
from pkgupdate.planning.checkout import Checkout
from pkgupdate.planning.rendering.render_losses import (
    Evidence,
    overwrite_warning,
    rendered_values,
    reset_hand_edits,
)
from pkgupdate.planning.rendering.rendered_merge import rendered_if_possible
from pkgupdate.planning.trees import Workspace, changed_tree

MAX_COMMITS: Final = 10
"""How far back the settings are searched that wrote a value."""


class FinalRender:
    """Renders the workspace when a package asks, and again once that package's input has changed.

    root: the root package's folder, if it is on disk.
    """

    def __init__(self, workspace: Workspace, settings: RenderSettings, root: Path | None) -> None:
        self._workspace = workspace
        self._settings = settings
        self._checkout = Checkout(root) if root else None
        self._committed = cache(self._read_commit)
        self._input: dict[str, FileEntry] = {}
        self._output: list[FileChange] = []

    def history(self, directory: str = "") -> Iterator[Tree]:
        """Yield the last committed versions of a package, newest first."""
        with suppress(PkgUpdateError):  # without a history, a doubtful value gets a warning
            for commit in self._commits:
                yield Workspace(self._committed(commit)).tree(directory)

    @cached_property
    def _commits(self) -> list[str]:
        return self._checkout.commits_changing([""])[:MAX_COMMITS] if self._checkout else []

    def _read_commit(self, commit: str) -> Tree:
        assert self._checkout
        return changed_tree(self._checkout.files, self._checkout.changes_to_restore(commit))

    def _rendered(self, local: Tree, directory: str) -> Tree:
        entries = dict(local.entries)
        paths = entries.keys() | self._input.keys()
        changed = (path for path in paths if entries.get(path) != self._input.get(path))
        if any(_may_affect(path, directory, paths) for path in changed):
            self._input, self._output = entries, []
            # The last render reports an error, unless the update repairs it.
            with suppress(PackageError):
                self._output = run_pipelines(local, self._settings).changes
        return changed_tree(local, [c for c in self._output if is_below(c.path, directory)])

    def changes_values(self, directory: str) -> bool:
        """Return whether rendering adds, changes or removes a value in a package's folder."""
        kptfiles = (p for p in self._workspace if is_kptfile(p) and is_below(p, directory))
        if not (self._has_pipeline_above(directory) or self._has_mutators(kptfiles)):
            return False
        local = self._workspace.tree("")
        return bool(rendered_values(local, self._rendered(local, directory)))

    def hand_edits_reset_by_parents(
        self, directory: str, sides: Sides[Tree]
    ) -> Iterator[MergeWarning]:
        """Report the hand edits of a subpackage that the pipelines around it overwrite."""
        if not (self._has_pipeline_above(directory) and self.changes_values(directory)):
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

        output_with = partial(rendered_if_possible, fetched, self._settings)

        def with_other_settings() -> Iterator[Tree]:
            yield fetched
            yield output_with(None)
            yield output_with(self._workspace.on_disk)

        losses = reset_hand_edits(
            Sides(fetched, fetched, local),
            Sides(configured, configured, rendered),
            rendered,
            Evidence(with_other_settings(), self.history, output_with),
        )
        for (file, resource, field), message in losses:
            own_file = file.removeprefix(f"{directory}/")
            if own_file in sides.local.entries:
                yield overwrite_warning(((own_file, resource, field), message))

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
