"""Find the files of a package that an update can copy or quote, even if upstream lacks them.

The other ignored files are not read: a folder such as `.venv` can be far larger than the package.
"""

from collections.abc import Set
from posixpath import basename, dirname

from pkgupdate.document.encoding import decode_lenient
from pkgupdate.package.model.file_types import Route, file_type, is_kustomization
from pkgupdate.package.tree import Tree
from pkgupdate.references.files import referenced_files


def used_among(ignored: Set[str], files: Tree, *, has_mutators: bool) -> set[str]:
    """Return the input of functions and kustomize builds, and the env files beside manifests."""
    names = files.entries.keys()
    manifests = (name for name in names - ignored if _is_manifest(name))
    folders = set(map(dirname, manifests))
    used = {name for name in ignored if _is_env_file(name) and dirname(name) in folders}
    if has_mutators:
        used.update(filter(_is_manifest, ignored))
    # The warning about a build may quote what a patch or a generator's file sets.
    for name in filter(is_kustomization, names):
        used.add(name)
        used.update(referenced_files(name, decode_lenient(files.read(name))))
    return used & ignored


def _is_manifest(name: str) -> bool:
    return file_type(name) in (Route.RESOURCES, Route.KPTFILE)


def _is_env_file(name: str) -> bool:
    return name.endswith(".env") or basename(name).startswith(".env")
