"""What Git history and the last update show about the output in a package's files."""

from collections.abc import Mapping, Sequence, Set
from contextlib import suppress
from functools import cache, cached_property, partial
from pathlib import Path
from typing import Final

from pkgupdate.errors import PkgUpdateError
from pkgupdate.functions.missing_setters import SetterContext
from pkgupdate.kptfile import KPTFILE, is_kptfile
from pkgupdate.package.model.sources import LazyTexts, PackageTexts, texts_of
from pkgupdate.package.model.subpackages import all_function_config_paths
from pkgupdate.package.tree import Tree
from pkgupdate.planning.checkout import Checkout
from pkgupdate.planning.resource_merge import parent_setter_values
from pkgupdate.planning.trees import Workspace, changed_tree

_MAX_CHANGES: Final = 10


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

    @cached_property
    def versions_by_settings(self) -> list[PackageTexts]:
        """The last committed version with each of the recent settings, newest first."""
        if self._root is None:
            return []
        checkout = Checkout(self._root)
        with suppress(PkgUpdateError):
            files = checkout.files
            settings = [*filter(is_kptfile, files.entries), *all_function_config_paths(files)]
            changes = checkout.commits_changing(settings)[:_MAX_CHANGES]
            revisions = ["HEAD", *(f"{commit}^" for commit in changes)]
            readers = (cache(partial(checkout.committed_content, name)) for name in revisions)
            return [LazyTexts(read, lambda: files.entries) for read in readers]
        return []

    @cached_property
    def parent_setters(self) -> Mapping[str, str]:
        """The setter values of the packages around this one on disk."""
        return parent_setter_values(self._root)


def setter_context(history: CopyHistory, shipped: Sequence[Tree] = ()) -> SetterContext:
    """shipped: upstream's versions of the package, newest first."""

    def earlier() -> list[PackageTexts]:
        return [*history.versions_by_settings, *map(texts_of, shipped)]

    return SetterContext(earlier, lambda: history.parent_setters)
