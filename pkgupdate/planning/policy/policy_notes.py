"""Warn when a policy does not do what it says. Every kind of merge calls this.

Only a file with the right name is read as a policy, so one with a similar name gets a note:

    >>> from pkgupdate.package.tree import MemoryTree
    >>> policy = b"apiVersion: pkgupdate.dev/v1alpha1\\nkind: UpdatePolicy\\n"
    >>> names = "pkgupdate.yaml", ".pkgupdate.yaml", "pkgupdate.yaml.bak", "rules.yaml"
    >>> print(*_misnamed_policies_in_package(MemoryTree(dict.fromkeys(names, policy))))
    .pkgupdate.yaml is an UpdatePolicy, but it has no effect: rename it to pkgupdate.yaml

A backup is not meant to have an effect, and `rules.yaml` is not opened. `unused_protections.py`
and `list_protections.py` find the protections that match nothing.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from contextlib import suppress
from pathlib import Path
from typing import TYPE_CHECKING, Final

from pkgupdate.document.encoding import decode_lenient
from pkgupdate.errors import PkgUpdateError
from pkgupdate.kptfile import BASE_FILE
from pkgupdate.secrets.printable import printable
from pkgupdate.settings.policy_file import KIND, POLICY_FILE, POLICY_FILES, folder_and_parents
from pkgupdate.util.limits import read_limited
from pkgupdate.util.locks import open_file
from pkgupdate.util.package_site import plain_name
from pkgupdate.util.regex import regex
from pkgupdate.util.repository import find_repository
from pkgupdate.verdict.notes import NamedNote, Note

if TYPE_CHECKING:
    from pkgupdate.merge.decisions import Decision
    from pkgupdate.package.changes import FileChange, PackageMerge
    from pkgupdate.package.tree import Tree
    from pkgupdate.planning.update_options import PackageSettings, UpdateRequest
    from pkgupdate.settings.config import Config

_API_VERSION: Final = regex(r"""(?m)^["']?apiVersion["']?: *["']?pkgupdate\.dev/""")
_KIND: Final = regex(rf"""(?m)^["']?kind["']?: *["']?{KIND}\b""")
_LIKELY_NAME: Final = regex(r"(?i)update|policy|protect")
"""Heuristic: only files with such a name are read, as an update reads no unchanged file."""


def ineffective_policy_notes(
    local: Tree,
    changes: Sequence[FileChange],
    decisions: Sequence[Decision],
    settings: PackageSettings,
    request: UpdateRequest,
) -> Iterator[NamedNote]:
    """Yield a note for each policy that is not read, and each protection that matches nothing."""
    misnamed = list(_misnamed_policies_in_package(local))
    if request.root:
        _, *parents = (folder for folder, _ in folder_and_parents(request.root))
        misnamed += misnamed_policies_on_disk(parents)
    yield from (NamedNote(Note.POLICY_HAS_NO_EFFECT, text) for text in misnamed)
    if not settings.policy.protected:
        return
    from pkgupdate.planning.policy.list_protections import broken_protection_notes
    from pkgupdate.planning.policy.unused_protections import unused_protection_notes
    from pkgupdate.planning.trees import changed_tree

    yield from broken_protection_notes(settings.policy, changes, decisions)
    yield from unused_protection_notes(
        settings.policy.protected,
        settings.policy_files,
        changed_tree(local, changes),
        decisions,
        is_on_disk=request.root is not None,
        is_one_of_several=request.is_one_of_several,
    )


def merge_policy_notes(local: Tree, merge: PackageMerge, config: Config) -> list[NamedNote]:
    """Return the `ineffective_policy_notes` of a merge of three given trees."""
    if not merge.changes:
        return []
    # The merge driver imports this module for each file, and needs none of the planner.
    from pkgupdate.planning.update_options import PackageSettings, UpdateRequest

    settings = PackageSettings(policy=config.policy(), policy_files=config.policies)
    return list(
        ineffective_policy_notes(local, merge.changes, merge.decisions, settings, UpdateRequest())
    )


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


def _misnamed_policies_in_package(tree: Tree) -> Iterator[str]:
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
    return f"{printable(path)} is an {KIND}, but it has no effect: rename it to {POLICY_FILE}"
