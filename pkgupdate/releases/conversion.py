"""Rewrite other markups as the Markdown and HTML that the parser knows."""

import re
from html import escape
from textwrap import dedent, indent
from typing import Final

from pkgupdate.util.regex import regex

_FRONT_MATTER: Final = regex(r"(?s)\A(---|\+\+\+)\n.{0,2000}?\n\1\n")
_INDENTED_BOX: Final = regex(
    r"(?m)^( *)(?:(?:!!!|\?\?\?\+?) |\.\. (?=[\w-]+::))([\w-]+):{0,2}(.*)\n"
    r"((?:\1[ \t].*\n|[ \t]*\n)*)"
)
"""MkDocs' `!!! warning`, and reStructuredText's `.. warning::`."""
_BOX_START: Final = regex(r"(?m)^( *)(?::{3,} *\{?|\{\{[%<] *(?=\w))(\w+)(.*)$")
_BOX_END: Final = regex(r"(?m)(?:^( *):{3,} *$|\{\{[%<] */ *\w+ *[%>]\}\})")
"""The colons of Docusaurus and MyST, and Hugo's shortcodes."""
_HUGO_BOXES: Final = ("alert", "note", "notice", "hint", "callout", "warning", "caution")
_RST_HEADING: Final = regex(
    r"""(?m)^(?:([=\-~^"'`#*+])\1{2,}\n)? *(\S.*)\n(([=\-~^"'`#*+])\4{2,}) *$"""
)
_ASCIIDOC_HEADING: Final = regex(r"(?m)^(={1,6}) +(?=\S)")
_ASCIIDOC_BOX: Final = regex(r"(?m)^\[([A-Z]+)\]\n====\n((?:(?!====$).*\n){0,200})====$")
_ASCIIDOC_LISTING: Final = regex(r"(?m)^(?:\[source.*\n)?(?:----|\.\.\.\.)$")


def as_markdown(path: str, text: str) -> str:
    """Convert headings, admonitions and code. The markups write lists and paragraphs alike."""
    text = text.removeprefix("\ufeff").replace("\r\n", "\n").replace("\r", "\n") + "\n"
    text = text.replace("\xa0", " ")  # typed by accident after `##`, it would hide a heading
    text = _FRONT_MATTER.sub("", text)
    if path.lower().endswith(".rst"):
        text = _with_markdown_headings(text).replace("``", "`")
    elif path.lower().endswith((".adoc", ".asciidoc")):
        text = _ASCIIDOC_BOX.sub(lambda box: _box(box[1], box[2]), text)
        text = _ASCIIDOC_LISTING.sub("```", text)
        text = _ASCIIDOC_HEADING.sub(lambda heading: f"{'#' * len(heading[1])} ", text)
    text = _INDENTED_BOX.sub(_converted_indented_box, text)
    text = _BOX_START.sub(_converted_box_start, text)
    return _BOX_END.sub(lambda end: f"\n\n{end[1] or ''}</details>\n", text)


def _with_markdown_headings(text: str) -> str:
    """In reStructuredText, each new style of underline is the next level."""
    styles: dict[tuple[bool, str], int] = {}

    def convert(heading: re.Match[str]) -> str:
        level = styles.setdefault((bool(heading[1]), heading[4]), len(styles) + 1)
        return f"{'#' * min(level, 6)} {heading[2]}"

    return _RST_HEADING.sub(convert, text)


def _converted_indented_box(box: re.Match[str]) -> str:
    margin, kind, rest, body = box.groups()
    if kind.startswith("code"):
        return indent(f"```\n{dedent(body).strip()}\n```\n\n", margin)
    # In reStructuredText, the text may start on the first line. In MkDocs, that is a title.
    is_title = not box[0].lstrip().startswith("..")
    title, start = (rest, "") if is_title else ("", f"{rest.strip()}\n")
    return indent(_box(f"{kind} {title}", start + dedent(body)), margin)


def _converted_box_start(box: re.Match[str]) -> str:
    margin, kind, rest = box.groups()
    if box[0].lstrip().startswith(":"):
        return indent(_box_start(f"{kind} {rest.strip('[]{} ')}"), margin)
    if kind not in _HUGO_BOXES:
        return box[0]
    arguments, _, text = rest.replace("%}}", ">}}").partition(">}}")
    words = dict.fromkeys(re.findall(r"\b\w+\b(?!=)", arguments.lower()))
    return indent(_box_start(" ".join(words) or kind) + text, margin)


def _box(title: str, body: str) -> str:
    return f"{_box_start(title)}{body}\n\n</details>\n\n"


def _box_start(title: str) -> str:
    kind, _, own = title.replace('"', "").strip().partition(" ")
    words = f"{kind.capitalize()}: {own.strip()}" if own.strip() else kind.capitalize()
    return f"\n<details><summary>{escape(words, quote=False)}</summary>\n\n"
