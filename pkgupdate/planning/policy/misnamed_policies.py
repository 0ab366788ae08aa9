"""Find policies that have no effect. The merge driver runs this per file, so it imports little.

Only a file with the right name is read as a policy, so one with a similar name gets a note:

    >>> from pkgupdate.package.tree import MemoryTree
    >>> policy = b"apiVersion: pkgupdate.dev/v1alpha1\\nkind: UpdatePolicy\\n"
    >>> names = "pkgupdate.yaml", ".pkgupdate.yaml", "pkgupdate.yaml.bak", "rules.yaml"
    >>> print(*misnamed_policies_in_package(MemoryTree(dict.fromkeys(names, policy))))
    .pkgupdate.yaml is an UpdatePolicy, but it has no effect: rename it to pkgupdate.yaml

A backup is not meant to have an effect, and `rules.yaml` is not opened.
"""

from collections.abc import Iterator, Sequence
from contextlib import suppress
from pathlib import Path
from typing import TYPE_CHECKING, Final

from pkgupdate.document.encoding import decode_lenient
from pkgupdate.errors import PkgUpdateError
from pkgupdate.kptfile import BASE_FILE
from pkgupdate.settings.policy_file import KIND, POLICY_FILE, POLICY_FILES
from pkgupdate.util.limits import read_limited
from pkgupdate.util.locks import open_file
from pkgupdate.util.package_site import plain_name
from pkgupdate.util.regex import regex
from pkgupdate.util.repository import find_repository

if TYPE_CHECKING:
    from pkgupdate.package.tree import Tree

_API_VERSION: Final = regex(r"""(?m)^["']?apiVersion["']?: *["']?pkgupdate\.dev/""")
_KIND: Final = regex(rf"""(?m)^["']?kind["']?: *["']?{KIND}\b""")
_LIKELY_NAME: Final = regex(r"(?i)update|policy|protect")
"""Heuristic: only files with such a name are read, as an update reads no unchanged file."""


def misnamed_policies_on_disk(folders: Sequence[Path]) -> Iterator[str]:
    """Search folders for a policy whose name is nearly right, such as `.pkgupdate.yaml`."""
    for folder in folders:
        if not folder.is_dir():
            yield from _misnamed_hidden_policies(folder)
        names: list[str] = []
        with suppress(OSError):
            names = sorted(filter(_is_likely_policy, (path.name for path in folder.iterdir())))
        for name in names:
            with suppress(OSError, PkgUpdateError), open_file(folder / name) as file:
                if _is_policy(read_limited(file, name)):
                    yield _misnamed_note(str(folder / name))


def _misnamed_hidden_policies(folder: Path) -> Iterator[str]:
    """Search a folder that a sparse checkout hides, by the names that people try first."""
    from pkgupdate.settings.sparse_checkout import read_hidden_files

    if repository := find_repository(folder):
        with suppress(PkgUpdateError):
            files = read_hidden_files(repository[0], folder, [f".{name}" for name in POLICY_FILES])
            yield from (_misnamed_note(str(folder / n)) for n in files if _is_policy(files[n]))


def misnamed_policies_in_package(tree: Tree) -> Iterator[str]:
    """Search the top of a package for such a policy."""
    for name in tree.entries:
        is_at_top = "/" not in name  # a policy in a subfolder is a subpackage's
        if not (is_at_top and _is_likely_policy(name) and tree.entries[name].kind.is_file):
            continue
        with suppress(OSError, PkgUpdateError):  # the merge reports such a file if it needs it
            if _is_policy(tree.read(name)):
                yield _misnamed_note(name)


def _is_likely_policy(name: str) -> bool:
    is_backup = name.endswith(("~", ".bak", ".orig", ".swp"))
    is_known = plain_name(name) in (*POLICY_FILES, BASE_FILE)
    return bool(_LIKELY_NAME.search(name)) and not is_known and not is_backup


def _is_policy(content: bytes) -> bool:
    text = decode_lenient(content)
    return KIND in text and bool(_KIND.search(text) and _API_VERSION.search(text))


def _misnamed_note(path: str) -> str:
    from pkgupdate.secrets.printable import printable

    return f"{printable(path)} is an {KIND}, but it has no effect: rename it to {POLICY_FILE}"
