"""Whether SOPS encrypted a text, and what can be read of it without the key.

SOPS replaces values with ciphertext, leaves the keys readable, and adds its metadata: a map `sops`
in YAML and JSON, `sops_` variables in an env file, or a section `[sops]` in an INI file.

    >>> text = '''
    ... kind: Secret
    ... data:
    ...   password: ENC[AES256_GCM,data:c2U=,iv:aXY=,tag:dGFn,type:str]
    ... sops:
    ...   mac: ENC[AES256_GCM,data:bWFj,iv:aXY=,tag:dGFn,type:str]
    ...   encrypted_regex: ^data$
    ... '''
    >>> (secret,) = sops_documents(text)
    >>> secret.hidden_paths, secret.readable_paths, secret.is_kind_hidden
    ([('data', 'password')], [('kind',)], False)

One checksum, the MAC, covers the values of all documents in the file, in their order. That includes
the readable values, unless `mac_only_encrypted` is set. Each ciphertext is also bound to its keys.
So almost any edit makes `sops --decrypt` fail.

Git filters such as git-crypt leave plain text in the work tree; `planning/private/storage.py`
knows which files have one, and `locked.py` which of them this clone has not decrypted.
"""

import base64
import re
from collections.abc import Iterator, Mapping
from contextlib import suppress
from typing import Any, Final, NamedTuple

from pkgupdate.document.document import BOM, parse_value
from pkgupdate.document.stream import Stream
from pkgupdate.document.values import to_plain
from pkgupdate.errors import DocumentError
from pkgupdate.util.lines import plain_lines
from pkgupdate.util.regex import regex

type KeyPath = tuple[str | int, ...]
"""Map keys and list positions. In an INI file, the section comes first."""

METADATA_KEY: Final = "sops"
_CIPHERTEXT_START: Final = "ENC[AES256_GCM,"
_CIPHERTEXT: Final = regex(r"ENC\[AES256_GCM,[\w+/=:,-]*\]")
_START_IN_BASE64: Final = ("RU5DW0FFUzI1Nl9HQ00s", "VOQ1tBRVMyNTZfR0NNL", "FTkNbQUVTMjU2X0dDTS")
"""At each of the three offsets that it can have in the encoded text."""
_BASE64: Final = regex(r"[A-Za-z0-9+/]{20,}")
_ENV_PREFIX: Final = "sops_"
_ENV_MAC: Final = regex(r"(?m)^sops_mac=")
_INI_METADATA: Final = regex(r"(?m)^\[sops\]")
_YAML_OR_JSON_METADATA: Final = regex(r'(?m)^(?:sops:|[ \t]*"sops":)')
_RISKY_PATTERN: Final = regex(r"\)[*+{]|\[:|(?:[*+{?][^*+{?]*){5}")
"""Go matches in linear time and knows `[[:alpha:]]`. Python could hang on or misread these."""


class SopsDocument(NamedTuple):
    """One encrypted document, as plain data.

    content: everything but the metadata. A hidden value is its ciphertext.
    metadata: the recipients, the MAC and the rule for what is encrypted.
    """

    content: Mapping[str, Any]
    metadata: Mapping[str, Any]

    @property
    def values(self) -> dict[KeyPath, Any]:
        """Every scalar, and every empty map or list, in the file's order."""
        return dict(leaves(self.content))

    @property
    def hidden_paths(self) -> list[KeyPath]:
        """Where the values are ciphertext."""
        return [path for path, value in leaves(self.content) if is_ciphertext(value)]

    @property
    def readable_paths(self) -> list[KeyPath]:
        """Where the values are plain. SOPS never hides a null or an empty string."""
        return [path for path, value in leaves(self.content) if not is_ciphertext(value)]

    @property
    def is_kind_hidden(self) -> bool:
        """Whether `kind` is ciphertext, as it is with SOPS's default rule."""
        return is_ciphertext(self.content.get("kind"))

    @property
    def mac_only_encrypted(self) -> bool:
        """Whether the MAC leaves out the readable values."""
        return self.metadata.get("mac_only_encrypted") in (True, "true")

    def encrypts(self, path: KeyPath) -> bool | None:
        """Return whether SOPS expects ciphertext at a path, or None if that cannot be determined.

        SOPS allows a file one rule, which applies if any key of the path matches it.
        """
        keys = [key for key in path if isinstance(key, str)]
        rules = {name: str(rule) for name, rule in self.metadata.items() if rule}
        if "encrypted_comment_regex" in rules or "unencrypted_comment_regex" in rules:
            return None
        if pattern := rules.get("encrypted_regex"):
            return _matches_any(pattern, keys)
        if pattern := rules.get("unencrypted_regex"):
            is_exempt = _matches_any(pattern, keys)
            return None if is_exempt is None else not is_exempt
        if suffix := rules.get("encrypted_suffix"):
            return any(key.endswith(suffix) for key in keys)
        suffix = rules.get("unencrypted_suffix", "_unencrypted")
        return not any(key.endswith(suffix) for key in keys)

    def allows_edit(self, path: KeyPath) -> bool:
        """Return whether the file still decrypts after a value at a path is set or removed."""
        return self.mac_only_encrypted and self.encrypts(path) is False


def is_ciphertext(value: object) -> bool:
    """Return whether a value is one that SOPS encrypted."""
    return isinstance(value, str) and value.startswith(_CIPHERTEXT_START) and value.endswith("]")


def may_be_equal(one: object, other: object) -> bool:
    """Compare plain data in which ciphertext can be any value. Each encryption gives a new one."""
    if is_ciphertext(one) or is_ciphertext(other):
        return True
    if isinstance(one, dict) and isinstance(other, dict):
        return one.keys() == other.keys() and all(may_be_equal(one[k], other[k]) for k in one)
    if isinstance(one, list) and isinstance(other, list):
        return len(one) == len(other) and all(map(may_be_equal, one, other, strict=True))
    return one == other


def mentions_ciphertext(text: str) -> bool:
    """Return whether ciphertext appears anywhere in a text, also inside a longer value."""
    return _CIPHERTEXT_START in text


def hidden_type(value: object) -> str:
    """Return the type of the value behind ciphertext, such as `bool`; empty for a plain value."""
    if not is_ciphertext(value):
        return ""
    return str(value).removesuffix("]").rpartition(",type:")[2]


def ciphertexts(text: str) -> set[str]:
    """Return each ciphertext in a text, also inside a longer value or in base64."""
    texts = [text] if mentions_ciphertext(text) else []
    if any(start in text for start in _START_IN_BASE64):
        texts += map(_decode_base64, _BASE64.findall(text))
    return {ciphertext for part in texts for ciphertext in _CIPHERTEXT.findall(part)}


def is_encrypted(text: str) -> bool:
    """Return whether SOPS encrypted a file or a document, which must then stay in one piece.

    A text that cannot be parsed, as with conflict markers, counts if it has SOPS's metadata.
    """
    if not mentions_ciphertext(text):
        return False
    if sops_documents(text):
        return True
    return any(_YAML_OR_JSON_METADATA.search(part) for part in _unparsable_parts(text))


def has_hidden_comments(text: str) -> bool:
    """Return whether SOPS encrypted a comment of a file."""
    return ",type:comment]" in text and is_encrypted(text)


def sops_documents(text: str) -> list[SopsDocument]:
    """Return the encrypted documents of a YAML, JSON, env or INI text that can be parsed."""
    if not mentions_ciphertext(text):
        return []
    documents = map(as_sops_document, _read_documents(text.removeprefix(BOM)))
    return [document for document in documents if document is not None]


def plain_documents(text: str) -> list[str]:
    """Return the documents of a text that are neither empty nor encrypted."""
    parts = (part for part in Stream(text).parts if not part.is_empty)
    return [part.text for part in parts if not is_encrypted(part.text)]


def as_sops_document(data: object) -> SopsDocument | None:
    """Return a parsed document as an encrypted one, if it is. The data is plain, not `Value`."""
    if not isinstance(data, dict):
        return None
    metadata = data.get(METADATA_KEY)
    if not isinstance(metadata, dict) or not is_ciphertext(metadata.get("mac")):
        return None
    content = {key: value for key, value in data.items() if key != METADATA_KEY}
    return SopsDocument(content, metadata)


def leaves(data: object, path: KeyPath = ()) -> Iterator[tuple[KeyPath, Any]]:
    """Yield the path and value of each scalar, and of each empty map or list, in plain data."""
    if isinstance(data, Mapping) and data:
        for key, value in data.items():
            yield from leaves(value, (*path, str(key)))
    elif isinstance(data, list) and data:
        for position, item in enumerate(data):
            yield from leaves(item, (*path, position))
    elif path:
        yield path, data


def _read_documents(text: str) -> Iterator[object]:
    # Neither line can stand at the start of a line in a YAML or JSON map.
    if _ENV_MAC.search(text):
        yield _read_env(text)
    elif _INI_METADATA.search(text):
        yield _read_ini(text)
    else:
        for part in Stream(text).parts:
            if mentions_ciphertext(part.text):
                with suppress(DocumentError):
                    yield to_plain(parse_value(part.text)[0])


def _unparsable_parts(text: str) -> Iterator[str]:
    for part in Stream(text).parts:
        try:
            parse_value(part.text)
        except DocumentError:
            yield part.text


def _read_env(text: str) -> dict[str, Any]:
    """Read an env file as SOPS does, for which quotes and `export` have no meaning."""
    variables: dict[str, Any] = {}
    metadata = {}
    for line in plain_lines(text):
        name, equals, value = line.partition("=")
        if not equals or line.startswith("#"):
            continue
        if name.startswith(_ENV_PREFIX):
            metadata[name.removeprefix(_ENV_PREFIX)] = value
        else:
            variables[name] = value
    return {**variables, METADATA_KEY: metadata}


def _read_ini(text: str) -> dict[str, Any]:
    """Read an INI file that SOPS wrote. Unlike `parse_config`, this accepts a repeated key."""
    sections: dict[str, dict[str, str]] = {}
    section = "DEFAULT"
    for line in map(str.strip, plain_lines(text)):
        name, equals, value = line.partition("=")
        if line.startswith("[") and line.endswith("]"):
            section = line[1:-1]
        elif equals and not line.startswith(("#", ";")):
            sections.setdefault(section, {})[name.strip()] = value.strip()
    return sections


def _decode_base64(word: str) -> str:
    try:
        return base64.b64decode(f"{word}==").decode(errors="replace")
    except ValueError:  # no encoded text has this length
        return ""


def _matches_any(pattern: str, keys: list[str]) -> bool | None:
    if _RISKY_PATTERN.search(pattern):
        return None
    try:
        return any(re.search(pattern, key) for key in keys)
    except re.error:
        return None
