"""Reduce files to multisets of normalized lines, one per document.

The default reader compares lines and not values, so it is fast and also works on templates.
"""

import re
from collections import Counter
from collections.abc import Iterable, Iterator
from contextlib import suppress
from dataclasses import dataclass
from functools import cache, lru_cache

from pkgupdate.document.document import BOM, Document
from pkgupdate.document.encoding import decode
from pkgupdate.document.stream import Part, Stream, strip_start_marker
from pkgupdate.document.values import Value, key_text
from pkgupdate.errors import DocumentError
from pkgupdate.package.model.file_types import Route, file_type, is_kustomization
from pkgupdate.package.model.identity import identity_in_template
from pkgupdate.package.tree import Tree

_COMMENT = re.compile(r"(?:^|\s)#.*")
_VERSION = re.compile(r"(?<=image: ).*|(?<![\d.])v?\d+(?:\.\d+)+(?:-[\w.]+)?|sha256:\w+")
_FLOW = re.compile(r"(?:[^\s:]+: )?(?:\[|\{(?![{%])).*|.*[,\]]|\}")
"""A line of a flow collection, but no template action."""
_FLOW_PUNCTUATION = re.compile(r"[][{},]")
_QUOTES = str.maketrans("", "", "\"'")

Key = tuple[str, str]
"""A resource's kind and name; both are empty for other content."""


@dataclass(eq=False, slots=True)
class Features:
    """One document. masked: its lines without images and versions, which users often raise."""

    key: Key
    lines: Counter[str]
    masked: Counter[str]
    comments: set[str]


class FeatureReader:
    """Reads files, sharing equal documents. parses: normalize flow style and wrapping too."""

    def __init__(self, *, parses: bool = False) -> None:
        self._parses = parses
        self._documents: dict[int, Features] = {}
        self._normalize = cache(_normalize_line)
        self.size = 0
        """The length of the distinct documents that were read."""

    def read_features(self, content: bytes) -> list[Features]:
        """Return the non-empty documents of a file; a binary file has none."""
        documents = []
        for text in split_documents(content):
            key = hash(text)  # keeping the texts of all versions would take too much memory
            if key not in self._documents:
                self._documents[key] = self._extract_features(text)
                self.size += len(text)
            documents.append(self._documents[key])
        return [document for document in documents if document.lines]

    def _extract_features(self, text: str) -> Features:
        features = Features(kind_and_name(text), Counter(), Counter(), set())
        lines = text.split("\n")
        if self._parses:
            with suppress(DocumentError):
                data = Document(text).data
                if isinstance(data, dict):
                    comments = filter(None, (self._normalize(line)[1] for line in lines))
                    lines = [*_flatten_to_key_paths("", data), *comments]
        for raw, count in Counter(lines).items():
            items, comment = self._normalize(raw)
            if comment:
                features.comments.add(comment)
            for line, masked in items:
                # A tag identifies a version even if the image comes from a mirror.
                pieces = line.rsplit(":", 1) if line.startswith("image: ") else (line,)
                for piece in pieces:
                    features.lines[piece] = features.lines.get(piece, 0) + count
                features.masked[masked] = features.masked.get(masked, 0) + count
        return features


def split_documents(content: bytes) -> list[str]:
    """Return the texts of a file's documents, with line feeds only."""
    text = (decode(content) or "").removeprefix(BOM).replace("\r", "")
    return [strip_start_marker(part.text) for part in Stream(text).parts]


def is_invalid_yaml(document: str) -> bool:
    """Return whether a document cannot be parsed, although it is no template."""
    if "{{" in document:
        return False
    try:
        _ = Document(document).data
    except DocumentError:
        return True
    return False


def kind_and_name(document: str) -> Key:
    """Return the key of a document, which may be a template."""
    identity = identity_in_template(Part(document, "", 1))
    if identity and identity.name:
        return identity.kind, identity.name
    return "", ""


def resource_keys(tree: Tree, paths: Iterable[str]) -> set[Key]:
    """Return the kinds and names of the resources in some files."""
    return {key for path in paths for key in resource_keys_in(tree.read(path))}


def resource_keys_in(content: bytes) -> set[Key]:
    """Return the kinds and names of the resources in a file."""
    return set(filter(all, map(kind_and_name, split_documents(content))))


@lru_cache(maxsize=4096)  # each step of a scan asks, and clusters have equal files
def resource_keys_in_text(text: str) -> frozenset[Key]:
    """Return the kinds and names of the resources in a decoded file."""
    return frozenset(resource_keys_in(text.encode("utf-8", "surrogateescape")))


def deployed_resource_keys(content: bytes) -> set[Key]:
    """Leave out function configs, which unrelated kpt packages have in common."""
    from pkgupdate.package.model.local_config import says_local_config

    deployed = (text for text in split_documents(content) if not says_local_config(text))
    keys = set(filter(all, map(kind_and_name, deployed)))
    return keys - {("ConfigMap", "setters")}  # older packages do not annotate it


def is_manifest(path: str) -> bool:
    """Return whether a file is YAML that can be applied, judged by its name."""
    return file_type(path) is Route.RESOURCES and not is_kustomization(path)


def _normalize_line(raw: str) -> tuple[list[tuple[str, str]], str]:
    """Return the lines that block style has for a line, each also masked, and its comment."""
    comment = _COMMENT.search(raw) if "#" in raw else None
    line = (raw[: comment.start()] if comment else raw).translate(_QUOTES)
    line = " ".join(line.lstrip(" \t-").split())
    pieces = _FLOW_PUNCTUATION.split(line) if _FLOW.fullmatch(line) else (line,)
    lines = filter(None, map(str.strip, pieces))
    return [(each, _VERSION.sub("*", each)) for each in lines], comment[
        0
    ].strip() if comment else ""


def _flatten_to_key_paths(label: str, value: Value) -> Iterator[str]:
    if isinstance(value, dict):
        yield label
        for key, child in value.items():
            yield from _flatten_to_key_paths(f"{key_text(key)}: ", child)
    elif isinstance(value, list):
        yield label
        for child in value:
            yield from _flatten_to_key_paths("", child)
    else:
        yield from f"{label}{key_text(value)}".split("\n")
