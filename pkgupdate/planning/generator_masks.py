"""Hide the files of a package that a kustomization puts into a Secret, even if Git has them."""

from collections.abc import Iterable, Iterator
from contextlib import suppress
from pathlib import Path

from pkgupdate.package.changes import FileChange
from pkgupdate.package.model.file_types import KUSTOMIZATIONS, is_kustomization
from pkgupdate.package.model.secret_files import kustomizations_of, secret_files
from pkgupdate.package.model.sources import ancestors, path_in
from pkgupdate.package.tree import Tree
from pkgupdate.secrets.masks import Masks
from pkgupdate.util.locks import open_file


def masks_of_generators(
    files: Tree, changes: Iterable[FileChange], top: Path | None, folder: str
) -> Masks:
    """Return the masks for a package before and after some changes.

    top, folder: the work tree, if there is one, and the package's place in it.
    """
    kustomizations = list(kustomizations_of(files))
    for path, _, after in changes:
        if after and is_kustomization(path):
            kustomizations.append((path, after.content))
    names = secret_files(kustomizations)
    if top and folder:
        prefix = path_in(folder, "")
        paths = secret_files(_kustomizations_above(top, folder))
        names.update(path.removeprefix(prefix) for path in paths if path.startswith(prefix))
    return Masks(files=frozenset(names), secret_files=frozenset(names))


def _kustomizations_above(top: Path, folder: str) -> Iterator[tuple[str, bytes]]:
    """By default, kustomize reads files only from below the kustomization that names them."""
    for parent in (*ancestors(folder), ""):
        for name in KUSTOMIZATIONS:
            path = path_in(parent, name)
            with suppress(OSError), open_file(top / path) as file:
                yield path, file.read()
