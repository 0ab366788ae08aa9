"""What a file is, as far as merging goes, and why some cannot be merged as YAML."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from enum import Enum, auto
from typing import NamedTuple, Self

from pkgupdate.document.encoding import decode
from pkgupdate.document.stream import Part
from pkgupdate.errors import DocumentError
from pkgupdate.kptfile import KPTFILE
from pkgupdate.merge.rules.secrets import is_encrypted
from pkgupdate.regex import regex

MERE_DATA = frozenset(("ConfigMap", "ConfigMapList", "Secret", "CustomResourceDefinition"))
"""Kinds of resources that name nothing in the package, whatever words are in them."""
_YAML_ENDINGS = (".yaml", ".yml")
_KUSTOMIZATIONS = ("kustomization.yaml", "kustomization.yml", "Kustomization")
_LFS_HEADER = b"version https://git-lfs.github.com/spec/"
_LFS_MAX_SIZE = 1024
_STATEMENT = regex(r"(?m)^[ \t]*(?:\{\{|\{%)")
"""A line of a template that is no text of YAML, unless it is in a block scalar."""


class Route(Enum):
    """Which merger a file goes to, as far as its name tells."""

    KPTFILE = auto()
    RESOURCES = auto()
    """YAML: resources, or data without identity."""
    JSON = auto()
    """One document of data; what is in it has no identity, as in kpt."""
    PLAIN = auto()
    """Text or binary."""


class Content(Enum):
    """What the bytes of a plain file are."""

    TEXT = auto()
    BINARY = auto()
    ENCRYPTED = auto()
    """Text that SOPS encrypted."""
    LFS_POINTER = auto()


def is_kustomization(path: str) -> bool:
    """Does kustomize read the file first in its folder?"""
    return path.rpartition("/")[2] in _KUSTOMIZATIONS


def route_of(path: str) -> Route:
    """The merger for files of this name."""
    name = path.rpartition("/")[2]
    if name == KPTFILE:
        return Route.KPTFILE
    if name.endswith(_YAML_ENDINGS):
        return Route.RESOURCES
    return Route.JSON if name.endswith(".json") else Route.PLAIN


def content_of(content: bytes) -> Content:
    """Text, encrypted or not, binary, or the pointer that Git LFS keeps for a large file."""
    if content.startswith(_LFS_HEADER) and len(content) <= _LFS_MAX_SIZE:
        return Content.LFS_POINTER
    text = decode(content)
    if text is None:
        return Content.BINARY
    return Content.ENCRYPTED if is_encrypted(text) else Content.TEXT


class Reason(NamedTuple):
    """Why a file cannot be merged as YAML.

    as_text: whether merging lines is sound (it is not, where the data are fine but could not be
    written back).
    """

    note: str
    as_text: bool = True

    @classmethod
    def of(cls, error: DocumentError, *, as_text: bool = True) -> Self:
        """What an error about a document says."""
        line = f" (line {error.where.line})" if error.where.line else ""
        return cls(f"{error.what}{line}" + (f": {error.why}" if error.why else ""), as_text)


def why_template(parts: Iterable[Part]) -> Reason | None:
    """Why these documents of a file are a template of YAML; None if they are YAML.

    Some of a template may read as such, but the file is not made of them: `---` may stand between
    `{{ if }}` and its `{{ end }}`.
    """
    for part in parts:
        if _STATEMENT.search(part.text):
            try:
                _ = part.document
            except DocumentError as error:
                return None if error.code == "too-large" else Reason.of(error)
    return None


class NotMergeable(Exception):
    """Documents cannot be merged as data; their files have to be merged in another way."""

    def __init__(self, reasons: Mapping[str, Reason]) -> None:
        """`reasons` by file."""
        super().__init__(str(reasons))
        self.reasons = reasons
