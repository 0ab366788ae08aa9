"""Lay out a package as kustomize passes it: resources without file names or comments.

Each resource gets a file named after its kind and name, in all three versions. Otherwise the merge
would take the missing files and comments for local deletions. The namespace and the API group are
not in the name, since the merge follows a change of those only within one file.
"""

from collections import defaultdict
from collections.abc import Iterable
from urllib.parse import quote

from pkgupdate.advice import PKG, command
from pkgupdate.document.encoding import decode_lenient
from pkgupdate.document.stream import Stream
from pkgupdate.document.values import Value
from pkgupdate.errors import Location, PackageError
from pkgupdate.kptfile import KPTFILE, is_kptfile
from pkgupdate.krm.resource_list import plain_document_text, serialize_document
from pkgupdate.package.model.file_types import is_kustomization
from pkgupdate.package.model.identity import parse_identity
from pkgupdate.package.tree import MemoryTree, Tree
from pkgupdate.settings.policy_file import POLICY_FILE

_WELL_KNOWN = {"Kptfile": KPTFILE, "UpdatePolicy": POLICY_FILE}
_MAX_NAME = 200
"""Keeps a file name within the limit that path validation enforces."""


def synthetic_file_name(resource: Value) -> str:
    """Return the made-up file name of a resource."""
    identity = parse_identity(resource)
    words = f"{identity.kind}_{identity.name}" if identity else "none"
    name = quote(words.lower(), safe="")[:_MAX_NAME]
    return _WELL_KNOWN.get(identity.kind if identity else "", f"{name}.yaml")


def is_build_input(path: str) -> bool:
    """Return whether the resources of a file can reach a transformer."""
    return path == KPTFILE or not (is_kptfile(path) or is_kustomization(path))


def one_resource_per_file(tree: Tree, paths: Iterable[str]) -> Tree:
    """Return the resources of these files, one per file. Raises PackageError `several-packages`."""
    files: dict[str, dict[str, str]] = defaultdict(dict)
    for path in paths:
        parts = Stream(decode_lenient(tree.read(path)), name=path).parts
        for part in (part for part in parts if not part.is_empty):
            data = part.document.data
            documents, name = files[synthetic_file_name(data)], str(parse_identity(data))
            if name in documents:
                raise PackageError(
                    "several-packages",
                    f"upstream has several versions of {name}, such as patches or overlays",
                    where=Location(path),
                    why="kustomize passes no file names, so they cannot be distinguished",
                    hint=f"run `{command('update', PKG)}` instead",
                )
            # Only the text can hold a duplicate key, which matters only if upstream changes it.
            has_duplicates = bool(part.document.duplicate_keys)
            documents[name] = (
                plain_document_text(part) if has_duplicates else serialize_document(data)
            )
    return MemoryTree({p: "---\n".join(texts.values()).encode() for p, texts in files.items()})
