"""What Git history and the last update show about the output in a package's files."""

from __future__ import annotations

from collections.abc import Set
from contextlib import suppress
from functools import cached_property
from pathlib import Path

from pkgupdate.errors import PkgUpdateError
from pkgupdate.kptfile import KPTFILE
from pkgupdate.package.tree import Tree
from pkgupdate.planning.checkout import Checkout
from pkgupdate.planning.trees import Workspace, changed_tree


class CopyHistory:
    """The past of the package at `root`, which is None if it is not on disk.

    rendered_with: a tree with the settings that wrote the output, if they have changed since.
    directory: the subpackage that the paths are relative to.
    """

    def __init__(
        self, root: Path | None = None, rendered_with: Tree | None = None, directory: str = ""
    ) -> None:
        self._root, self._prefix = root, f"{directory}/" if directory else ""
        self.rendered_with = rendered_with

    def of_subpackage(self, directory: str) -> CopyHistory:
        """Return the history of the package in a directory."""
        settings = self.rendered_with and Workspace(self.rendered_with).tree(directory)
        return CopyHistory(self._root, settings, directory) if directory else self

    @cached_property
    def first_files(self) -> Set[str] | None:
        """The files of the package's first commit; None if that is unknown.

        Only these show whether a copy was ever rendered. A plain update adds its files as they are.
        """
        if self._root is None:
            return None
        checkout = Checkout(self._root)
        with suppress(PkgUpdateError):
            commits = checkout.commits_changing([KPTFILE])
            if commits and not checkout.is_shallow():
                first = changed_tree(checkout.files, checkout.changes_to_restore(commits[-1]))
                paths = first.entries
                return {p.removeprefix(self._prefix) for p in paths if p.startswith(self._prefix)}
        return None
