"""Split a Markdown document into sections, each with the version and urgency that it inherits."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from enum import IntEnum
from textwrap import dedent
from typing import Final, NamedTuple

from pkgupdate.releases.notes_step import (
    LINK_TARGET,
    NotesStep,
    Numbers,
    Relation,
    starts_with_version,
)
from pkgupdate.util.regex import regex

_FRONT_MATTER = regex(r"(?s)\A(---|\+\+\+)\n.{0,2000}?\n\1\n")
_FENCE = regex(r"\s*(?:[-*>] +)?(`{3,}(?!.*`)|~{3,})")
_HEADING = regex(r"(#{1,6})\s+\S")
_HTML_HEADING = regex(r"<h([1-6])>([^<]+)</h\1>\s*$")
_UNDERLINE = regex(r"(?:={3,}|-{3,})\s*$")
_BOLD_LINE = regex(r"\W{0,4}?\*\*[^*]{1,60}\*\*:?\s*$")
_LABEL = regex(r"[A-Z][\w/]*(?: [\w/&]+){0,2}:\s*$")
_BULLET = regex(r" ?(?:[-*+]|\d{1,3}[.)])\s")
_LINE_MARKERS = regex(r"^\s*(?:(?:[-*+>]|\d{1,3}[.)])(?:\s+|$))*(?:\[!\w+\])?")
_BOLD_LEVEL: Final = 7
_LABEL_LEVEL: Final = 8
_NO_LEVEL: Final = 9
_MAX_LINE: Final = 5_000
# Dependabot's groups have names such as `github-actions-breaking`. `+incompatible` is Go's.
_BREAKING = regex(
    r"(?i)(?<![\w-])(?<!non )(?<!no )(?<!not )(?<!circuit )breaking\b"
    r"|(?<!\+)\bincompatible changes?|backwards?[ -]incompatib"
    r"|(?<!no )\bactions?[ -](?:is |are )?(?:required|needed)"
    r"|\brequired actions?|\burgent upgrade"
)
_ADVICE = regex(
    r"(?i)(?:upgrad(?:es?|ing)|migration) (?:notes?|considerations|notice)"
    r"|important (?:changes?|notes?|notice)|before (?:you )?upgrad|⚠|:warning:"
    r"|upgrad(?:e|ing) to v?\d+\.\d+\.[1-9]"  # a patch gets its own instructions only for a reason
    r"|\bmajor changes(?! since)|\bremovals\b"  # Strimzi; Gateway API lists everything as "since"
    r"|(?:upgrad|migrat)\w* from v\d+ to v\d+(?!\.?\d)"  # Zalando's postgres-operator
)


class Urgency(IntEnum):
    """What a heading announces. The most urgent sorts first."""

    BREAKING = 0
    ADVICE = 1
    NONE = 2


class Heading(NamedTuple):
    """A heading with what it says itself, or else inherits.

    is_announcing: it is itself the one that gives the version or the urgency.
    """

    level: int
    line: str
    relation: Relation
    version: Numbers = ()
    urgency: Urgency = Urgency.NONE
    is_announcing: bool = False


class Section(NamedTuple):
    """The text up to the next heading. parents: the enclosing headings, the outermost first."""

    heading: Heading
    body: str
    parents: tuple[Heading, ...] = ()


def mentions_breaking(text: str) -> bool:
    """Return whether a text speaks of breaking changes or required actions."""
    return bool(_BREAKING.search(LINK_TARGET.sub("", text)))


def split_sections(
    text: str, step: NotesStep, around: Relation, version: Numbers = ()
) -> Iterator[Section]:
    """Yield the sections. around, version: what the document as a whole is about."""
    whole = Heading(0, "", around, version)
    enclosing: list[Heading] = []
    for level, line, body in _headed_blocks(text):
        while enclosing and _ends(enclosing[-1], level, line, step):
            enclosing.pop()
        above = enclosing[-1] if enclosing else whole
        heading = _read_heading(level, line, above, step) if line else whole
        yield Section(heading, "\n".join(body).strip("\n").rstrip(), tuple(enclosing))
        if line:
            enclosing.append(heading)


def _ends(heading: Heading, level: int, line: str, step: NotesStep) -> bool:
    """Release Please writes `### Bug Fixes` below `### 0.4.2`, at the same level."""
    if heading.level == level and starts_with_version(heading.line):
        return step.relation_of(line) is not Relation.NONE or "unreleased" in line.lower()
    return heading.level >= level


def _read_heading(level: int, line: str, above: Heading, step: NotesStep) -> Heading:
    heading = above._replace(level=level, line=line, is_announcing=False)
    relation = step.relation_of(line)
    if relation is not Relation.NONE and _may_name_release(level, line, above, step):
        version = step.version_in(line)
        # The page of v1.3.2 may have the title "1.3".
        is_vaguer = version and version == above.version[: len(version)]
        if not is_vaguer:
            urgency = Urgency.NONE if starts_with_version(line) else above.urgency
            heading = Heading(level, line, relation, version, urgency, is_announcing=True)
    own = Urgency.ADVICE if _ADVICE.search(line) else Urgency.NONE
    own = Urgency.BREAKING if mentions_breaking(line) else own
    if own < heading.urgency or own is Urgency.ADVICE:
        return heading._replace(urgency=min(own, heading.urgency), is_announcing=True)
    return heading


def _may_name_release(level: int, line: str, above: Heading, step: NotesStep) -> bool:
    """Within the notes of a release, another number is usually that of a dependency."""
    if level >= _BOLD_LEVEL:
        return not above.version and starts_with_version(line)
    if above.relation is Relation.NONE or starts_with_version(line):
        return True
    is_whole_line = len(above.version) < 3
    has_own_major = step.version_in(line)[:1] in (step.old[:1], step.new[:1])
    return is_whole_line and has_own_major and (level <= 2 or not above.line)


def _headed_blocks(text: str) -> Iterator[tuple[int, str, list[str]]]:
    """Yield the level, line and body of each heading. Text before the first has no line."""
    level, heading, body = _NO_LEVEL, "", list[str]()
    lines = list(_without_comments(marked_lines(_FRONT_MATTER.sub("", text.replace("\r\n", "\n")))))
    texts = ["", *(line for line, _ in lines), ""]
    is_underline = False
    for (line, is_code), before, after in zip(lines, texts, texts[2:], strict=False):
        if is_underline:
            is_underline = False
        elif not is_code and (own := _heading_level(before, line, after)):
            yield level, heading, body
            is_underline = own <= 2 and not line.startswith("#")
            level, heading, body = own, f"{'#' * own} {line}" if is_underline else line, []
        elif not is_code and (element := _HTML_HEADING.match(line)):
            yield level, heading, body
            level = int(element[1])
            heading, body = f"{'#' * level} {element[2]}", []
        else:
            body.append(line)
    yield level, heading, body


def _heading_level(before: str, line: str, after: str) -> int:
    """Return 0 for text. Traefik writes `**Upgrade Notes**`, and HashiCorp `BREAKING CHANGES:`."""
    if marked := _HEADING.match(line):
        return len(marked[1])
    if before.strip() and not _HEADING.match(before):
        return 0
    if line[:1].isalnum() and _UNDERLINE.match(after):
        return 1 + after.startswith("-")
    if _BOLD_LINE.match(line) and not (_BULLET.match(line) or line.startswith((" ", ">"))):
        return _BOLD_LEVEL
    return _LABEL_LEVEL if _LABEL.match(line) else 0


def marked_lines(text: str) -> Iterator[tuple[str, bool]]:
    """Yield each line, and whether it belongs to a fenced code block. The fences do."""
    opened = ""
    for whole in text.split("\n"):
        line = whole[:_MAX_LINE]
        fence = _FENCE.match(line)
        yield line, bool(opened or fence)
        if fence and not opened:
            opened = fence[1]
        elif fence and fence[1].startswith(opened) and not line[fence.end() :].strip():
            opened = ""


def is_fence(line: str) -> bool:
    """Return whether a line looks like the start or end of a code block."""
    return bool(_FENCE.match(line))


def _without_comments(lines: Iterable[tuple[str, bool]]) -> Iterator[tuple[str, bool]]:
    """CloudNativePG drafts the notes of its next release in an HTML comment."""
    is_comment = False
    for line, is_code in lines:
        is_comment = is_comment or (not is_code and line.lstrip().startswith("<!--"))
        if not is_comment:
            yield line, is_code
        elif "-->" in line:
            is_comment = False
            yield line.partition("-->")[2].strip(), False


def entries(body: str) -> list[str]:
    """Split a body into paragraphs and list items, each with its nested lines and its code."""
    blocks: list[list[str]] = []
    is_after_gap = True
    for line, is_code in marked_lines(dedent(body)):
        is_flush = bool(line[:1].strip())
        is_next_item = bool(blocks) and _starts_item(line, blocks[-1][0])
        if not blocks or (not is_code and (is_next_item or (is_after_gap and is_flush))):
            blocks.append([])
        blocks[-1].append(line)
        is_after_gap = not line.strip()
    return [text for block in blocks if (text := "\n".join(block).rstrip())]


def _starts_item(line: str, first: str) -> bool:
    """Velero indents its lists, so compare with the first line of the entry before."""
    indentation = first.removesuffix(first.lstrip(" ")) if is_list_item(first) else "  "
    return bool(_BULLET.match(line.removeprefix(indentation)))


def is_list_item(entry: str) -> bool:
    """Return whether an entry starts with a bullet or a number."""
    return bool(_BULLET.match(entry.lstrip(" ")))


def first_paragraph(entry: str) -> str:
    """Return the start of an entry as one line, without its bullet and its code."""
    lines = []
    for line, is_code in marked_lines(entry):
        if is_code or not line.strip():
            break
        lines.append(_LINE_MARKERS.sub("", line).strip())
    return " ".join(filter(None, lines))
