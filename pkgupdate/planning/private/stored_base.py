"""The stored base copies every rendered file, so it must not show what Git hides of one."""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path

from pkgupdate.package.tree import Tree, read_file_state
from pkgupdate.planning.checkout import Checkout
from pkgupdate.planning.private.storage import WorkTree, is_ciphertext_file
from pkgupdate.sources.fragments import find_fragments
from pkgupdate.sources.known_text import KnownText
from pkgupdate.sources.private_text import Privacy, PrivateText
from pkgupdate.sources.source import Files
from pkgupdate.util.package_site import package_folder

_IDENTIFYING = (("apiVersion",), ("kind",), ("metadata", "name"), ("metadata", "namespace"))


def values_of_hidden_files(
    root: Path, local: Tree, rendered: Files, private: Sequence[PrivateText]
) -> list[PrivateText]:
    """Return, as secrets, the private values that only ignored or encrypted files have.

    A resource's name stays readable, since the next merge matches resources by it.
    """
    hidden = _hidden_files(root, local, rendered)
    if not hidden:
        return []
    visible = KnownText.of_files(state for name, state in rendered.items() if name not in hidden)
    names = set()
    for name in hidden:
        fragments = find_fragments(name, rendered[name])
        names |= {fragment.text for fragment in fragments if fragment.steps in _IDENTIFYING}
    only_hidden = (text for text in private if text.text not in visible and text.text not in names)
    return [text._replace(is_secret=True) for text in only_hidden]


def _hidden_files(root: Path, local: Tree, rendered: Files) -> set[str]:
    storage = WorkTree(Checkout(root))
    hidden = set(storage.protected_files(rendered.keys(), ()))
    if not package_folder(root).is_dir():  # `get` has not created it yet
        return hidden
    privacy = storage.private_files(local, ())
    for name in rendered:
        state = read_file_state(local, name)
        is_encrypted = state is not None and is_ciphertext_file(state.content)
        if is_encrypted or privacy.get(name) in (Privacy.DECRYPTED, Privacy.IGNORED):
            hidden.add(name)
    return hidden
