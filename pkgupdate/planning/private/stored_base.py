"""The stored base copies the entire render, so it must not show a private value that no file does.

the rendered resource                                     its private values in the base
is in a local file that Git stores in plain text          are readable, as in that file
is new, and goes to such a file                           the same, unless a hidden file has it
is encrypted, ignored or deleted, under any file name     are masked
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence, Set
from itertools import chain
from pathlib import Path
from typing import Final

from pkgupdate.document.stream import Part
from pkgupdate.kptfile import BASE_FILE
from pkgupdate.merge.sides import Sides
from pkgupdate.package.model.identity import document_identity, identity_when_fetched
from pkgupdate.package.tree import FileKind, FileState, MemoryTree
from pkgupdate.planning.checkout import Checkout
from pkgupdate.planning.private.storage import WorkTree, is_ciphertext_file
from pkgupdate.sources.fragments import find_fragments
from pkgupdate.sources.known_text import KnownText
from pkgupdate.sources.private_text import PrivateText
from pkgupdate.sources.scalars import split_into_documents
from pkgupdate.sources.source import Files
from pkgupdate.util.package_site import package_folder

_IDENTIFYING: Final = (("apiVersion",), ("kind",), ("metadata", "name"), ("metadata", "namespace"))


def values_of_hidden_resources(
    root: Path, versions: Sides[Files], private: Sequence[PrivateText]
) -> list[PrivateText]:
    """Return, as secrets, the private values that no plain file will have.

    versions: the stored base, the new render and the local files.
    A resource's name stays readable, since the next merge matches resources by it.
    """
    local = {name: state for name, state in versions.local.items() if name != BASE_FILE}
    hidden_files = _hidden_files(root, local, versions.upstream.keys())
    in_plain_files = _resources(state for name, state in local.items() if name not in hidden_files)
    known = _resources([*versions.original.values(), *local.values()])

    plain, new = [], []
    for name, state in versions.upstream.items():
        for part in split_into_documents(state):
            keys, document = set(_keys(part)), FileState.whole(FileKind.FILE, part.text.encode())
            if keys & in_plain_files:
                plain.append(document)
            elif keys.isdisjoint(known) and name not in hidden_files:
                new.append(document)
    visible, in_new_resources = KnownText.of_files(plain), KnownText.of_files(new)
    in_hidden_files = KnownText.of_files(local[name] for name in hidden_files & local.keys())

    def is_visible(text: str) -> bool:
        # A new resource may be a hidden one under a new name.
        return text in visible or (text in in_new_resources and text not in in_hidden_files)

    hidden = [text for text in private if not is_visible(text.text)]
    if not hidden:
        return []
    names = set()
    for name, state in versions.upstream.items():
        fragments = find_fragments(name, state, visible.lines)
        names |= {fragment.text for fragment in fragments if fragment.steps in _IDENTIFYING}
    return [text._replace(is_secret=True) for text in hidden if text.text not in names]


def _hidden_files(root: Path, local: Files, rendered: Set[str]) -> set[str]:
    """Return the local and rendered files that Git does not store in plain text."""
    storage = WorkTree(Checkout(root))
    hidden = set(storage.protected_files(rendered, ()))
    if not package_folder(root).is_dir():  # `get` has not created it yet
        return hidden
    privacy = storage.private_files(MemoryTree(local), ())
    hidden |= {name for name, kind in privacy.items() if not kind.is_meant_for_git}
    return hidden | {name for name, state in local.items() if is_ciphertext_file(state.content)}


def _resources(files: Iterable[FileState]) -> set[tuple[str, str]]:
    parts = chain.from_iterable(map(split_into_documents, files))
    return set(chain.from_iterable(map(_keys, parts)))


def _keys(part: Part) -> Iterator[tuple[str, str]]:
    """Yield a resource's kind and name, also as it was fetched. A rule may change its namespace."""
    current = document_identity(part)
    for identity in (current, identity_when_fetched(part, current)):
        if identity:
            yield identity.kind, identity.name
