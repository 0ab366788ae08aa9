"""Classify files for merging, and record why some cannot be merged as YAML."""

from collections.abc import Iterable, Mapping, Sequence
from enum import Enum, auto
from typing import NamedTuple, Self

from pkgupdate.document.document import Document
from pkgupdate.document.stream import Part
from pkgupdate.document.yaml_events import scalars_before_error
from pkgupdate.errors import DocumentError
from pkgupdate.kptfile import KPTFILE
from pkgupdate.secrets.encryption import is_encrypted
from pkgupdate.secrets.locked import readable_text
from pkgupdate.util.file_names import INSTALL_SUFFIX, YAML_SUFFIXES
from pkgupdate.util.file_names import KUSTOMIZATIONS as KUSTOMIZATIONS
from pkgupdate.util.regex import regex

KUSTOMIZE_GROUP = "kustomize.config.k8s.io"
_LFS_HEADER = b"version https://git-lfs.github.com/spec/"
_LFS_MAX_SIZE = 1024
_STATEMENT = regex(r"\n[ \t]*+\{[{%]")
"""A template statement on its own line: invalid YAML, except in a block scalar."""
_TAG_OPENINGS = ("{{", "{%", "{#")
CR_LINE_ENDS = "its lines end in CR alone; convert them to LF"
_LONE_CR = regex(r"\r(?![\r\n])")


class Route(Enum):
    """How a file is merged, judged by its name."""

    KPTFILE = auto()
    RESOURCES = auto()
    """YAML, with or without resources."""
    JSON = auto()
    """One JSON document. As in kpt, it does not count as a resource."""
    PLAIN = auto()
    """Text or binary."""


class Content(Enum):
    """The type of a plain file's content."""

    TEXT = auto()
    BINARY = auto()
    ENCRYPTED = auto()
    """Text that SOPS encrypted."""
    LFS_POINTER = auto()


def is_kustomization(path: str) -> bool:
    """Return whether a path has one of kustomize's file names."""
    return path.rpartition("/")[2] in KUSTOMIZATIONS


def is_json_without_resources(path: str, content: bytes) -> bool:
    """Most JSON is a dashboard or a tool's settings, which may be long and mention any word."""
    return path.endswith(".json") and b'"apiVersion"' not in content


def file_type(path: str) -> Route:
    """Classify a file by its name."""
    name = path.rpartition("/")[2]
    if name == KPTFILE:
        return Route.KPTFILE
    if name.endswith((*YAML_SUFFIXES, INSTALL_SUFFIX)) or name in KUSTOMIZATIONS:
        return Route.RESOURCES
    return Route.JSON if name.endswith(".json") else Route.PLAIN


def has_cr_line_ends(text: str) -> bool:
    """Return whether lines end as in classic Mac OS, which hides where a document starts."""
    if "\r" not in text:
        return False
    return "\r---" in text or len(_LONE_CR.findall(text)) > max(text.count("\n"), 1)


def is_lfs_pointer(content: bytes) -> bool:
    """Return whether a file is a pointer to content in Git LFS."""
    return content.startswith(_LFS_HEADER) and len(content) <= _LFS_MAX_SIZE


def content_type(content: bytes, path: str = "") -> Content:
    """Classify a file by its content. A Git filter's ciphertext is binary, even in ASCII."""
    if is_lfs_pointer(content):
        return Content.LFS_POINTER
    text = readable_text(path, content)
    if text is None:
        return Content.BINARY
    return Content.ENCRYPTED if is_encrypted(text) else Content.TEXT


class Reason(NamedTuple):
    """Why a file cannot be merged as YAML.

    as_text: a line merge is safe. False if the data merged but could not be written back.
    """

    note: str
    as_text: bool = True

    @classmethod
    def from_error(cls, error: DocumentError, *, as_text: bool = True) -> Self:
        """Describe a document error."""
        line = f" (line {error.where.line})" if error.where.line else ""
        return cls(f"{error.what}{line}" + (f": {error.why}" if error.why else ""), as_text)

    @classmethod
    def from_parse_error(cls, error: DocumentError, part: Part) -> Self:
        """Describe a parse error. A template is not valid YAML, but nothing is wrong with it."""
        if tag_explains_error(part, error.where.line):
            return cls("it is a template")
        return cls.from_error(error)


def tag_explains_error(part: Part, error_line: int) -> bool:
    """Return whether a template's tag explains a parse error. A tag in a string does not."""
    lines = part.text.split("\n")[: max(error_line - part.first_line, 0) + 1]
    if _count_tags(lines[-1]):
        return True
    return sum(map(_count_tags, lines)) > sum(map(_count_tags, scalars_before_error(part.text)))


def _count_tags(text: str) -> int:
    return sum(map(text.count, _TAG_OPENINGS))


def why_file_is_template(parts: Iterable[Part]) -> Reason | None:
    """Return why a file's documents are a template, or None if they are YAML.

    One unparsable document taints the file: `---` may lie between `{{ if }}` and `{{ end }}`.
    """
    for part in parts:
        if _STATEMENT.search(f"\n{part.text}"):  # `^` would be tried at every character
            try:
                _ = part.document
            except DocumentError as error:
                return None if error.code == "too-large" else Reason.from_parse_error(error, part)
    return None


def duplicates_are_unchanged(versions: Iterable[Sequence[Document]]) -> bool:
    """Return whether no side changed a map with a duplicate key, so that a merge avoids it."""
    first, *rest = ([m for d in side for m in d.maps_with_duplicates] for side in versions)
    return all(maps == first for maps in rest)


class NotMergeable(Exception):
    """Some files cannot be merged as data. `reasons` is keyed by path."""

    def __init__(self, reasons: Mapping[str, Reason]) -> None:
        super().__init__(str(reasons))
        self.reasons = reasons
