"""Keep secret values out of the stored base.

Whatever reports hide as a secret is replaced by a salted digest, and so is whatever a render made
of a private value. Before a merge, a digest is replaced again by the upstream or local value that
matches it. If neither does, both sides changed the value, and the digest differs from both.
"""

import hashlib
import re
from collections.abc import Iterable, Iterator, Mapping, Set
from contextlib import suppress
from functools import lru_cache, partial
from itertools import islice
from typing import Final

from pkgupdate.document import nodes
from pkgupdate.document.document import Document
from pkgupdate.document.encoding import decode
from pkgupdate.document.stream import Part
from pkgupdate.errors import DocumentError
from pkgupdate.kptfile import BASE_FILE
from pkgupdate.package.model.secret_files import kustomizations_of, secret_files
from pkgupdate.package.tree import FileState, MemoryTree, Tree, read_file_state
from pkgupdate.secrets.credentials import BOOLEAN, find_passwords, password_name_pattern
from pkgupdate.secrets.documents import (
    credential_spans,
    hide_secrets,
    may_be_redacted,
    secret_spans,
)
from pkgupdate.secrets.encryption import is_encrypted
from pkgupdate.secrets.lines import Span
from pkgupdate.secrets.printable import replace_spans
from pkgupdate.sources.fragments import Fragment, find_fragments, lines_without, replace_fragments
from pkgupdate.sources.known_text import WORD, KnownText
from pkgupdate.sources.private_text import PrivateText
from pkgupdate.sources.scalars import (
    CRD,
    PRIVATE_KEY,
    SENSITIVE,
    decode_base64_text,
    replace_scalars,
    scalar_source,
    secret_scalars,
    split_into_documents,
    walk_scalars,
    with_document_texts,
)
from pkgupdate.sources.secret_copies import (
    candidates_for_masked_gaps,
    plain_and_base64_forms,
    secret_copy_regex,
)
from pkgupdate.sources.source import Files
from pkgupdate.util.file_names import INSTALL_SUFFIX, MANIFEST_SUFFIXES

_PLACEHOLDER_START: Final = "pkgupdate-secret-"
PRIVATE_PLACEHOLDER_START: Final = "pkgupdate-private-"
"""Marks a value that may be committed after a review. `choose` and `undo` have no render to ask."""
PLACEHOLDER: Final = re.compile(
    f"(?:{_PLACEHOLDER_START}|{PRIVATE_PLACEHOLDER_START})[0-9a-f]{{32}}"
)
_BOOLEANS: Final = ("true", "false", "True", "False", "TRUE", "FALSE")
_MAX_FRAGMENTS: Final = 200
"""Local fragments tried per file; each costs a slow hash."""


class Masker:
    """Masks and restores the files of one package."""

    def __init__(self, salt: str) -> None:
        self.salt = salt
        self._known: dict[str, str] = {}
        self._secrets: set[str] = set()
        self._restored: set[str] = set()
        self._found: set[str] = set()
        self._found_parts: set[str] = set()
        self._other_extents: set[str] = set()
        self._documents: list[Part] = []
        self._secret_files: set[str] = set()

    def mask_secrets(
        self, files: Files, inputs: Iterable[str] = (), private: Iterable[PrivateText] = ()
    ) -> Files:
        """Replace secret values by placeholders, and remember the values for `restore_secrets`.

        inputs: secrets that the files were rendered from, which may appear under any name.
        private: the fragments that depend on a private input, whatever they look like. Of two
            with the same text, the later one counts.
        """
        self._note_secret_files(files)
        masked, secrets = self._mask_values(files)
        secrets.update(*map(plain_and_base64_forms, inputs))
        texts = _decode_files(masked) if secrets or self._restored else {}
        if copies := secret_copy_regex(secrets | self._restored, "\n".join(texts.values())):
            # An existing placeholder matches first, so a hexadecimal secret cannot damage it.
            pattern = re.compile(f"{PLACEHOLDER.pattern}|{copies.pattern}")
            for path, text in texts.items():
                if (
                    new := pattern.sub(lambda match: self._raw_text_placeholder(match[0]), text)
                ) != text:
                    masked[path] = with_document_texts(masked[path], [new])
        self._secrets |= secrets
        if derived := {text.text: text for text in private}:
            mask = partial(self._mask_derived_fragment, derived)
            wanted = [*derived, _PLACEHOLDER_START]
            masked = {
                path: replace_fragments(path, state, mask, lines_without(wanted, state))
                for path, state in masked.items()
            }
        return masked

    def _note_secret_files(self, files: Files) -> None:
        self._secret_files |= secret_files(kustomizations_of(MemoryTree(files)))

    def _mask_derived_fragment(self, derived: Mapping[str, PrivateText], fragment: Fragment) -> str:
        """Mask an entire fragment. Fixed text around a masked generated word stays mergeable."""
        original = self._with_known_values(fragment.text)
        if original not in derived or PLACEHOLDER.fullmatch(fragment.text):
            return fragment.text
        generated = derived[original].generated_words
        visible_words = WORD.findall(PLACEHOLDER.sub(" ", fragment.text))
        if generated and generated.isdisjoint(visible_words):
            return fragment.text
        placeholder = self._raw_text_placeholder(original)
        is_secret = derived[original].is_secret or original != fragment.text
        return placeholder if is_secret else private_placeholder(original, self.salt)

    def _with_known_values(self, text: str) -> str:
        return PLACEHOLDER.sub(lambda match: self._known.get(match[0], match[0]), text)

    def _mask_values(self, files: Files) -> tuple[Files, set[str]]:
        """Mask entire values and files; also return the secrets to look for in the rest."""
        masked, self._found, self._found_parts = dict(files), set(), set()
        for path, state in files.items():
            parts = split_into_documents(state)
            if parts and path in self._secret_files and not path.endswith(".env"):
                masked[path] = replace_fragments(path, state, self._mask_secret_fragment)
                continue
            if path.endswith((*MANIFEST_SUFFIXES, INSTALL_SUFFIX)):
                texts = [self._mask_document(part) for part in parts]
            elif path.endswith(".md"):
                texts = [self._mask_secret_spans(part.text, is_example=True) for part in parts]
            else:
                texts = [self._mask_text(part.text, path.endswith(".env")) for part in parts]
            if texts != [part.text for part in parts]:
                masked[path] = with_document_texts(state, texts)
        secrets: set[str] = set()
        for value in self._found | self._found_parts:
            if not PLACEHOLDER.search(value):
                secrets |= plain_and_base64_forms(value, is_whole=value in self._found)
        return masked, secrets

    def _mask_secret_fragment(self, fragment: Fragment) -> str:
        """Mask each value or line on its own, so that the file still merges by field or line."""
        if not fragment.is_comment:
            self._found.add(fragment.text)
        return self._raw_text_placeholder(fragment.text)

    def restore_secrets(self, files: Files, *trees: Tree, likely: Iterable[str] = ()) -> Files:
        """Replace placeholders by remembered values, searching `trees` for the missing ones.

        likely: fragments that are tried before any other.
        """
        self._note_secret_files(files)
        texts = _decode_files(files)
        wanted = {path: set(PLACEHOLDER.findall(text)) for path, text in texts.items()}
        needed = set().union(*wanted.values())
        self._try_raw_texts(likely, needed)
        for tree in trees:
            for path in sorted(
                tree.entries.keys() - {BASE_FILE}, key=lambda p: (not wanted.get(p), p)
            ):
                if needed - self._known.keys() and (state := read_file_state(tree, path)):
                    self._collect_local_secrets(path, state, wanted.get(path, set()))
        # An earlier release may have masked less or more of a value than this one does.
        self._try_raw_texts(sorted(self._other_extents), needed)
        if needed - self._known.keys():
            self._remember_booleans()
        if needed - self._known.keys():
            for word in self._candidate_values(texts.values(), trees):
                if self._raw_text_placeholder(word) in needed:
                    self._restored.add(word)
                    if needed <= self._known.keys():
                        break
        for tree in trees:
            self._remember_local_fragments(tree, files, wanted)
        # A value restored in one place may have copies that only its Secret identified.
        self._restored |= {self._known.get(each, "") for each in needed} & self._secrets
        return files | {
            path: with_document_texts(files[path], [self._with_known_values(text)])
            for path, text in texts.items()
            if wanted[path]
        }

    def _try_raw_texts(self, texts: Iterable[str], needed: Set[str]) -> None:
        for text in texts:
            if needed <= self._known.keys():
                break
            self._raw_text_placeholder(text)

    def _remember_local_fragments(
        self, tree: Tree, base: Files, wanted: Mapping[str, Set[str]]
    ) -> None:
        """Try what a local file has and the base lacks. No detector finds a derived secret."""
        for path, placeholders in wanted.items():
            state = None if placeholders <= self._known.keys() else read_file_state(tree, path)
            if state is None or is_encrypted(decode(state.content) or ""):
                continue
            fragments = find_fragments(path, state, KnownText.of_files([base[path]]).lines)
            for fragment in islice(fragments, _MAX_FRAGMENTS):
                self._raw_text_placeholder(fragment.text)
                if placeholders <= self._known.keys():
                    break

    def _remember_booleans(self) -> None:
        """Before 0.10.0, a base had digests of `token: true` in text, and of `--token=true`."""
        for word in _BOOLEANS:
            self._raw_text_placeholder(word)
        for part in self._documents:
            with suppress(DocumentError):
                for _, scalar in walk_scalars(part.document.root):
                    is_string = isinstance(scalar.data, str)
                    if is_string and _former_secret_pattern().search(scalar.text):
                        self._make_placeholder(scalar.text, scalar_source(part.document, scalar))

    def _collect_local_secrets(self, path: str, state: FileState, wanted: set[str]) -> None:
        """Remember the secrets of a local file, whose line endings Git may have converted."""
        self._secrets |= self._mask_values({path: state})[1]
        text = (decode(state.content) or "") if wanted - self._known.keys() else ""
        if "\n" in text:
            other = text.replace("\r\n", "\n") if "\r\n" in text else text.replace("\n", "\r\n")
            self._mask_values({path: with_document_texts(state, [other])})

    def _candidate_values(self, masked: Iterable[str], trees: Iterable[Tree]) -> Iterator[str]:
        """Yield possible values of masked copies. Their Secret may be deleted or encrypted."""
        # After a password has changed, only the local version of a file has the old one.
        texts: list[str] = []
        for tree in trees:
            paths = (path for path in tree.entries if path != BASE_FILE)
            states = {path: state for path in paths if (state := read_file_state(tree, path))}
            texts += _decode_files(states).values()
        local = "\n".join(texts)
        for line in (line for text in masked for line in text.split("\n")):
            if set(PLACEHOLDER.findall(line)) - self._known.keys():
                yield from candidates_for_masked_gaps(PLACEHOLDER.split(line.strip()), local)
        yield from sorted(self._secrets)
        if copies := secret_copy_regex(self._secrets, local):  # a phrase may be folded there
            yield from sorted(set(copies.findall(local)))

    def _mask_document(self, part: Part) -> str:
        text = part.text
        if CRD not in text and any(word in text for word in _BOOLEANS):
            self._documents.append(part)
        if CRD in text:
            return self._replace_with_placeholders(text, secret_spans(text, is_crd=True) or ())
        if not may_be_redacted(text):
            return text
        try:
            document = part.document
        except DocumentError:
            return self._mask_text(text)
        found = set(secret_scalars(document.root, hide_secrets(document.data)))
        self._found.update(scalar.text for scalar in found)
        sources = {s: self._make_placeholder(s.text, scalar_source(document, s)) for s in found}
        for _, scalar in walk_scalars(document.root):
            if "\n" in scalar.text and may_be_redacted(scalar.text):
                self._found.update(find_passwords(scalar.text))
                if scalar in found:
                    self._remember_parts(scalar.text, secret_spans(scalar.text) or ())
                elif source := self._mask_config(document, scalar):
                    sources[scalar] = source
        text = replace_scalars(document, sources)
        return self._mask_secret_spans(text) if "#" in text or credential_spans(text) else text

    def _mask_config(self, document: Document, scalar: nodes.Scalar) -> str:
        """Return the source of an embedded file with its secrets masked; empty if it has none."""
        text, source = scalar.text, document.text[scalar.start : scalar.end].rstrip()
        spans = secret_spans(text)
        if spans == []:
            return ""
        values = {text[start:end] for start, end in spans or ()}
        self._remember_parts(text, spans or ())
        # Escapes or folding can keep a value from appearing literally in the source.
        if not spans or scalar.anchor or any(text.count(v) != source.count(v) for v in values):
            return self._make_placeholder(text, scalar_source(document, scalar))
        in_source = []
        for start, end in spans:
            value = text[start:end]
            position = len(source) - len(source.split(value, text.count(value, 0, start) + 1)[-1])
            in_source.append((position - len(value), position))
        return self._replace_with_placeholders(source, in_source)

    def _mask_text(self, text: str, is_secret: bool = False) -> str:
        """Mask unparsed text, entirely if it has a Secret and is not a template."""
        is_template = "{{" in text
        if is_secret or PRIVATE_KEY in text or (SENSITIVE.search(text) and not is_template):
            return self._raw_text_placeholder(text)
        return self._mask_secret_spans(text, is_example=is_template)

    def _mask_secret_spans(self, text: str, *, is_example: bool = False) -> str:
        """Mask the parts of a text that reports hide, such as comments, keys and config values."""
        spans = secret_spans(text, is_example=is_example)
        if spans:
            self._other_extents.add(text)
        if spans is None and PLACEHOLDER.search(text):  # a digest must not cover a different digest
            spans = credential_spans(text)
        return (
            self._raw_text_placeholder(text)
            if spans is None
            else self._replace_with_placeholders(text, spans)
        )

    def _replace_with_placeholders(self, text: str, spans: Iterable[Span]) -> str:
        unmasked = [
            (start, end) for start, end in spans if not PLACEHOLDER.search(text, start, end)
        ]
        self._found_parts.update(text[start:end] for start, end in unmasked)
        self._remember_parts(text, unmasked)
        return replace_spans(text, unmasked, self._raw_text_placeholder)

    def _remember_parts(self, text: str, spans: Iterable[Span]) -> None:
        """Keep secrets for `restore_secrets` that may get no placeholder of their own."""
        for start, end in spans:
            value = text[start:end]
            self._other_extents.add(value)
            self._other_extents.update(value[first:last] for first, last in credential_spans(value))

    def _raw_text_placeholder(self, text: str) -> str:
        """Return a placeholder for raw text, distinct from that of a scalar with this value."""
        return self._make_placeholder(f"\0{text}", text)

    def _make_placeholder(self, value: str, source: str) -> str:
        if PLACEHOLDER.fullmatch(source):
            return source
        digest = _hash_secret(value, self.salt)
        for start in (_PLACEHOLDER_START, PRIVATE_PLACEHOLDER_START):
            self._known.setdefault(start + digest, source)
        return _PLACEHOLDER_START + digest


def private_placeholder(text: str, salt: str) -> str:
    """Return what a base has in place of a private fragment that is no secret."""
    return PRIVATE_PLACEHOLDER_START + _hash_secret(f"\0{text}", salt)


def has_digest(text: str, salt: str, placeholders: Set[str]) -> bool:
    """Return whether one of some placeholders stands for a secret, as raw text or as a scalar."""
    digests = (_hash_secret(value, salt) for value in (f"\0{text}", text))
    return any(_PLACEHOLDER_START + digest in placeholders for digest in digests)


def _former_secret_pattern() -> re.Pattern[str]:
    return re.compile(rf"(?i)(?:\A|{password_name_pattern()}['\"]?\s*[=:]\s*['\"]?){BOOLEAN}")


def find_placeholders(files: Files) -> set[str]:
    """Collect the placeholders in masked files."""
    return {
        found
        for state in files.values()
        for found in PLACEHOLDER.findall(decode(state.content) or "")
    }


def _decode_files(files: Files) -> dict[str, str]:
    return {path: decode(s.content) or "" for path, s in files.items() if s.kind.is_file}


@lru_cache(1 << 12)
def _hash_secret(value: str, salt: str) -> str:
    """Hash slowly against guessing; keys and certificates cannot be guessed, so hash them fast."""
    data = value.encode(errors="surrogatepass")
    if (decode_base64_text(value) or value).startswith("-----BEGIN "):
        return hashlib.sha256(salt.encode() + data).hexdigest()[:32]
    return hashlib.scrypt(data, salt=salt.encode(), n=1 << 12, r=8, p=1, dklen=16).hex()
