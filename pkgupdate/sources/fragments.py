"""Split a file into the smallest texts that a merge can move: its fragments.

A fragment is one line of a value or one comment, as the file spells it, without quotes and
indentation. Keys and punctuation belong to no fragment. In a file that is not valid YAML, each line
is one, and a binary file is a single one.

    >>> from pkgupdate.package.tree import FileKind
    >>> text = b'kind: Secret\\nstringData:\\n  user: "app" # ours\\n'
    >>> file = FileState.whole(FileKind.FILE, text)
    >>> [(f.text, f.is_credential) for f in find_fragments("db.yaml", file)]
    [('Secret', False), ('app', True), ('ours', False)]
    >>> replace_fragments("db.yaml", file, lambda f: f.text.upper()).content
    b'kind: SECRET\\nstringData:\\n  user: "APP" # OURS\\n'
"""

from bisect import bisect_right
from collections.abc import Callable, Container, Iterable, Iterator, Sequence
from typing import Final, NamedTuple

from pkgupdate.document import nodes
from pkgupdate.document.document import BOM, Document
from pkgupdate.document.encoding import decode
from pkgupdate.document.stream import Part
from pkgupdate.errors import DocumentError
from pkgupdate.kptfile import is_kptfile
from pkgupdate.package.tree import FileState, blob_id
from pkgupdate.secrets.documents import (
    credential_spans,
    hide_secrets,
    may_be_redacted,
    secret_spans,
)
from pkgupdate.sources.scalars import (
    CRD,
    Steps,
    secret_scalars,
    split_into_documents,
    walk_scalars,
    with_document_texts,
)
from pkgupdate.util.file_names import INSTALL_SUFFIX, MANIFEST_SUFFIXES
from pkgupdate.util.regex import regex

_LINE: Final = regex(r"\S(?:[^\n]*\S)?")
_COMMENT: Final = regex(r"(?<!\S)#+[ \t]*(\S(?:[^\n]*\S)?)")
_ANCHOR_AND_TAG: Final = regex(r"(?:[&!]\S*\s+)*")
_BLOCK_HEADER: Final = regex(r"[|>][\d+-]*")


class Fragment(NamedTuple):
    """One line of a value, or a comment.

    start: its offset in the document's text. steps, value: the path and text of its scalar, if any.
    is_credential: reports hide it, or a part of it. That includes all data of a Secret.
    """

    text: str
    start: int = 0
    steps: Steps = ()
    value: str = ""
    is_credential: bool = False
    is_comment: bool = False


def find_fragments(
    path: str, state: FileState, known_lines: Container[str] = ()
) -> Iterator[Fragment]:
    """Yield a file's fragments, except those on known lines, which are given without indentation.

    A document that has only known lines is not parsed.
    """
    if is_binary(state):
        yield Fragment(blob_id(state.content), is_credential=True)
    for part in split_into_documents(state):
        yield from _fragments_of_part(path, part, known_lines)


def find_credential_fragments(path: str, state: FileState) -> Iterator[Fragment]:
    """Yield the fragments that reports hide. A CRD's `password` keys are only schemas."""
    for part in split_into_documents(state):
        if CRD not in part.text and may_be_redacted(part.text):
            yield from (f for f in _fragments_of_part(path, part, ()) if f.is_credential)


def replace_fragments(
    path: str,
    state: FileState,
    replacement: Callable[[Fragment], str],
    known_lines: Container[str] = (),
) -> FileState:
    """Return a file with other text for the fragments that `find_fragments` yields."""
    if is_binary(state):
        (whole,) = find_fragments(path, state)
        text = replacement(whole)
        return state if text == whole.text else FileState.whole(state.kind, f"\0{text}".encode())
    texts: list[str] = []
    for part in split_into_documents(state):
        position = 0
        for fragment in _fragments_of_part(path, part, known_lines):
            texts += (part.text[position : fragment.start], replacement(fragment))
            position = fragment.start + len(fragment.text)
        texts.append(part.text[position:])
    return with_document_texts(state, texts) if texts else state


def lines_without(texts: Iterable[str], state: FileState) -> set[str]:
    """Return a file's lines that have none of these texts, to be passed as its known lines."""
    content = decode(state.content) or ""
    present = [text for text in texts if text in content]
    lines = set(_LINE.findall(content))
    return {line for line in lines if not any(text in line for text in present)}


def is_binary(state: FileState) -> bool:
    """Return whether a file is no text. A link is neither."""
    return state.kind.is_file and decode(state.content) is None


def _fragments_of_part(path: str, part: Part, known_lines: Container[str]) -> list[Fragment]:
    text = part.text
    new_lines = [line for line in _LINE.finditer(text) if line[0] not in known_lines]
    if not new_lines:
        return []
    document = _parse(path, part)
    if document is None:
        is_secret_file = path.endswith(".env") or secret_spans(text) is None
        return [
            Fragment(line[0], line.start(), is_credential=is_secret_file or _has_secret(line[0]))
            for line in new_lines
        ]
    offset = len(BOM) if document.bom else 0
    starts = [line.start() for line in new_lines]
    fragments = []
    for fragment in sorted(_fragments_of_document(document), key=lambda f: f.start):
        start = fragment.start + offset
        line = bisect_right(starts, start) - 1
        if line >= 0 and start < new_lines[line].end():
            fragments.append(fragment._replace(start=start))
    return fragments


def _parse(path: str, part: Part) -> Document | None:
    if not (path.endswith((*MANIFEST_SUFFIXES, INSTALL_SUFFIX)) or is_kptfile(path)):
        return None
    try:
        return part.document
    except DocumentError:
        return None


def _fragments_of_document(document: Document) -> Iterator[Fragment]:
    text = document.text
    hidden = set(secret_scalars(document.root, hide_secrets(document.data)))
    values: list[tuple[int, int]] = []
    for steps, scalar in walk_scalars(document.root):
        start, end = _content_span(text, scalar)
        values.append((start, end))
        is_config_text = "\n" in scalar.text
        for line in _LINE.finditer(text, start, end):
            is_credential = scalar in hidden or (is_config_text and _has_secret(line[0]))
            yield Fragment(line[0], line.start(), steps, scalar.text, is_credential)
    yield from _comments(text, sorted(values))


def _content_span(text: str, scalar: nodes.Scalar) -> tuple[int, int]:
    """Return a scalar's range without its anchor, tag, quotes and block header."""
    properties = _ANCHOR_AND_TAG.match(text, scalar.start, scalar.end)
    start = properties.end() if properties else scalar.start
    source = text[start : scalar.end].rstrip()
    if source.startswith(("'", '"')):
        return start + 1, start + len(source) - 1
    if _BLOCK_HEADER.match(source):
        header, _, _ = source.partition("\n")
        return start + len(header), scalar.end
    return start, scalar.end


def _comments(text: str, values: Sequence[tuple[int, int]]) -> Iterator[Fragment]:
    """Yield the comments, which stand between the values."""
    position = 0
    for start, end in (*values, (len(text), len(text))):
        for comment in _COMMENT.finditer(text, position, start):
            is_credential = _has_secret(comment[1])
            yield Fragment(comment[1], comment.start(1), (), "", is_credential, is_comment=True)
        position = end


def _has_secret(line: str) -> bool:
    return bool(credential_spans(line)) or secret_spans(line) != []
