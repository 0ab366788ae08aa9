"""Keep secret values out of the stored base.

Each is replaced by a salted digest. Before a merge, a digest is replaced again by the upstream or
local value that matches it. If neither does, both sides changed the value, and the digest
correctly differs from both.
"""

from __future__ import annotations

import hashlib
import re
from collections.abc import Iterable, Iterator
from functools import lru_cache
from typing import Any, Final

from pkgupdate.document import nodes
from pkgupdate.document.encoding import decode
from pkgupdate.document.stream import Part
from pkgupdate.document.values import NULL
from pkgupdate.errors import DocumentError
from pkgupdate.kptfile import BASE_FILE
from pkgupdate.package.tree import Tree, state_in
from pkgupdate.printable import PASSWORDS
from pkgupdate.secrets import HIDDEN, hidden
from pkgupdate.sources.scalars import from_base64, parts_of, replaced, scalars, spelling, with_texts
from pkgupdate.sources.secret_copies import (
    copy_pattern,
    passwords_in,
    searchable_forms,
    values_between,
)
from pkgupdate.sources.source import Files

PLACEHOLDER: Final = re.compile(r"pkgupdate-secret-[0-9a-f]{32}")
_PRIVATE_KEY: Final = "PRIVATE KEY-----"
_SENSITIVE = re.compile(rf"""kind["']?:\s*["']?Secret|secretGenerator|{_PRIVATE_KEY}""")
_CRD: Final = "\nkind: CustomResourceDefinition"


class Masker:
    """Masks and restores the files of one package."""

    def __init__(self, salt: str) -> None:
        self.salt = salt
        self._known: dict[str, str] = {}
        self._secrets: set[str] = set()
        self._restored: set[str] = set()

    def mask(self, files: Files) -> Files:
        """Replace secret values by placeholders, and remember the values for `restore`."""
        masked, secrets = self._mask_values(files)
        texts = _texts(masked) if secrets or self._restored else {}
        if copies := copy_pattern(secrets | self._restored, "\n".join(texts.values())):
            # An existing placeholder matches first, so a hexadecimal secret cannot damage it.
            pattern = re.compile(f"{PLACEHOLDER.pattern}|{copies.pattern}")
            for path, text in texts.items():
                if (new := pattern.sub(lambda match: self._verbatim(match[0]), text)) != text:
                    masked[path] = with_texts(masked[path], [new])
        self._secrets |= secrets
        return masked

    def _mask_values(self, files: Files) -> tuple[Files, set[str]]:
        """Mask entire values and files; also return the secrets to look for in the rest."""
        masked, found = dict(files), set[str]()
        for path, state in files.items():
            parts = parts_of(state)
            if path.endswith((".yaml", ".yml", ".json")):
                texts = [self._mask_document(part, found) for part in parts]
            elif path.endswith(".md"):  # examples in documentation
                continue
            else:
                texts = [self._mask_text(part.text, path.endswith(".env")) for part in parts]
            if texts != [part.text for part in parts]:
                masked[path] = with_texts(state, texts)
        found = {value for value in found if not PLACEHOLDER.search(value)}
        return masked, {form for value in found for form in searchable_forms(value)}

    def restore(self, files: Files, *trees: Tree) -> Files:
        """Replace placeholders by remembered values, searching `trees` for the missing ones."""
        texts = _texts(files)
        wanted = {path: set(PLACEHOLDER.findall(text)) for path, text in texts.items()}
        needed = set().union(*wanted.values())
        for tree in trees:
            for path in sorted(tree.entries, key=lambda path: not wanted.get(path)):
                if (
                    needed - self._known.keys()
                    and path != BASE_FILE
                    and (state := state_in(tree, path))
                ):
                    self._secrets |= self._mask_values({path: state})[1]
        for word in self._guesses(texts.values(), trees) if needed - self._known.keys() else ():
            if self._verbatim(word) in needed:
                self._restored.add(word)
                if needed <= self._known.keys():
                    break
        return files | {
            path: with_texts(
                files[path], [PLACEHOLDER.sub(lambda m: self._known.get(m[0], m[0]), text)]
            )
            for path, text in texts.items()
            if wanted[path]
        }

    def _guesses(self, masked: Iterable[str], trees: Iterable[Tree]) -> Iterator[str]:
        """Yield possible values of masked copies. Their Secret may be deleted or encrypted."""
        files = {p: s for t in trees for p in t.entries if p != BASE_FILE and (s := state_in(t, p))}
        local = "\n".join(_texts(files).values())
        for line in (line for text in masked for line in text.split("\n")):
            if set(PLACEHOLDER.findall(line)) - self._known.keys():
                yield from values_between(PLACEHOLDER.split(line.strip()), local)
        yield from sorted(self._secrets)

    def _mask_document(self, part: Part, secrets: set[str]) -> str:
        text = part.text
        if _CRD in text or not (_SENSITIVE.search(text) or _names_password(text)):
            return text
        try:
            document = part.document
        except DocumentError:
            return self._mask_text(text)
        found = list(_secret_scalars(document.root, hidden(document.data)))
        secrets.update(scalar.text for scalar in found)
        secrets.update(*(passwords_in(s.text) for _, s in scalars(document.root) if "\n" in s.text))
        return replaced(
            document, {s: self._placeholder(s.text, spelling(document, s)) for s in found}
        )

    def _mask_text(self, text: str, is_secret: bool = False) -> str:
        """Mask unparsed text entirely. A template of a Secret has no values yet."""
        is_secret = (
            is_secret
            or _PRIVATE_KEY in text
            or (bool(_SENSITIVE.search(text)) and "{{" not in text)
        )
        return self._verbatim(text) if is_secret else text

    def _verbatim(self, text: str) -> str:
        """Return a placeholder for raw text, distinct from that of a scalar with this value."""
        return self._placeholder(f"\0{text}", text)

    def _placeholder(self, value: str, source: str) -> str:
        if PLACEHOLDER.fullmatch(source):
            return source
        placeholder = f"pkgupdate-secret-{_digest(value, self.salt)}"
        self._known.setdefault(placeholder, source)
        return placeholder


def placeholders(files: Files) -> set[str]:
    """Collect the placeholders in masked files."""
    return {
        found
        for state in files.values()
        for found in PLACEHOLDER.findall(decode(state.content) or "")
    }


def _texts(files: Files) -> dict[str, str]:
    return {path: decode(s.content) or "" for path, s in files.items() if s.kind.is_file}


def _names_password(text: str) -> bool:
    return re.search(rf"{PASSWORDS}['\"]?[:=,\r\n]|://[^/\s]+@", text.lower()) is not None


def _secret_scalars(node: nodes.Node | None, shown: Any) -> Iterator[nodes.Scalar]:
    """Yield the scalars that hold secrets. shown: the node's data as reports show it."""
    node = node.target if isinstance(node, nodes.Alias) else node
    if isinstance(node, nodes.Scalar):
        if node.text and node.data != NULL and _is_secret(node, shown):
            yield node
    elif isinstance(node, nodes.Mapping | nodes.Sequence):
        children = list(shown.values()) if isinstance(shown, dict) else shown
        if not isinstance(children, list) or len(children) != len(node.entries):
            children = [None if shown in (None, node.data) else HIDDEN] * len(node.entries)
        for entry, child in zip(node.entries, children, strict=True):
            yield from _secret_scalars(entry.value, child)


def _is_secret(scalar: nodes.Scalar, shown: Any) -> bool:
    """Return whether to mask an entire scalar. A config file must keep its lines to be merged."""
    if shown == HIDDEN or _PRIVATE_KEY in scalar.text:
        return True
    is_redacted = isinstance(shown, str) and shown != scalar.text
    return is_redacted and ("\n" not in scalar.text or bool(_SENSITIVE.search(scalar.text)))


@lru_cache(1 << 12)
def _digest(value: str, salt: str) -> str:
    """Hash slowly against guessing; keys and certificates cannot be guessed, so hash them fast."""
    data = value.encode(errors="surrogatepass")
    if (from_base64(value) or value).startswith("-----BEGIN "):
        return hashlib.sha256(salt.encode() + data).hexdigest()[:32]
    return hashlib.scrypt(data, salt=salt.encode(), n=1 << 12, r=8, p=1, dklen=16).hex()
