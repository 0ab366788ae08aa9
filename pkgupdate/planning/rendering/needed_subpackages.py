"""Explain the failure of a step that reads a subpackage with its own upstream.

`update --render` renders each package's versions without such subpackages, since those are merged
separately. `render` sees the entire folder, so there the same step works.
"""

from collections.abc import Iterator
from contextlib import contextmanager

from pkgupdate.advice import PKG, command
from pkgupdate.errors import PackageError
from pkgupdate.functions.kpt_render import RenderSettings
from pkgupdate.package.model.subpackages import kptfile_dirs
from pkgupdate.package.tree import Tree
from pkgupdate.planning.rendering.rendered_merge import FUNCTION_FAILURES
from pkgupdate.planning.rendering.rendered_version import RenderedVersion


@contextmanager
def explaining_needed_subpackages(
    folder: Tree, own_files: Tree, render: RenderSettings
) -> Iterator[None]:
    """Reword a step's failure if the pipeline works on the folder, but not on its own files."""
    try:
        yield
    except PackageError as error:
        has_subpackages = bool(kptfile_dirs(folder.entries) - kptfile_dirs(own_files.entries))
        if error.code not in FUNCTION_FAILURES or not has_subpackages:
            raise
        if _renders(own_files, render) or not _renders(folder, render):
            raise
        raise PackageError(
            error.code,
            "a step needs a subpackage with its own upstream, which --render merges separately",
            where=error.where,
            why=error.why,
            hint=f"update without --render, then run `{command('render', PKG)}`",
        ) from error


def _renders(files: Tree, render: RenderSettings) -> bool:
    try:
        RenderedVersion.render(files, render)
    except PackageError:
        return False
    return True
