"""Parse Markdown, with its HTML, into a flat sequence of titles and entries."""

from collections.abc import Iterator, Sequence
from functools import cache
from html.parser import HTMLParser
from textwrap import dedent
from typing import TYPE_CHECKING, Final, NamedTuple

from pkgupdate.util.regex import regex

if TYPE_CHECKING:
    from markdown_it import MarkdownIt
    from markdown_it.tree import SyntaxTreeNode

EMPHASIS_LEVEL: Final = 7
_LABEL_LEVEL: Final = 8
_MAX_DEPTH: Final = 9
_MAX_NESTING: Final = 60
"""Each level of a list takes two. At its limit, the parser silently skips the rest of the text."""
_MAX_PARAGRAPH: Final = 5_000
_EMPHASIS: Final = regex(r"[^\w\s*]{0,4}? ?(\*{1,3}|_{1,3})([^*\s][^*]{0,80}?(?<![.!)]))\1:?")
_LABEL: Final = regex(r"[A-Z][\w/]*(?: [\w/&]+){0,2}:")
_ALERT: Final = regex(r"\[!(\w+)\]")
_INLINE_TAGS: Final = {"b": "**", "strong": "**", "i": "*", "em": "*", "code": "`", "tt": "`"}
_TAG: Final = regex(
    r"(?i)</?(b|strong|i|em|code|tt|a|br|span|img|sup|u)\b[^<>]{0,500}>|<!--.{0,500}?-->"
)
_QUOTE_MARK: Final = regex(r"(?m)^ {0,3}> ?")


class UnfinishedParse(Exception):
    """A part of the text was not read. The message says why."""


class Title(NamedTuple):
    """A heading, or what serves as one. Without text, it ends a box.

    level: 1 to 6, and higher for a bold line or a label. A box's own title has 0.
    depth: how many boxes enclose it. A heading in a box does not end the section around that.
    """

    depth: int
    level: int
    text: str


class Entry(NamedTuple):
    """A paragraph or a list item, with the code that follows it.

    paragraphs: its prose, including nested items, each on one line.
    """

    markdown: str
    paragraphs: tuple[str, ...]
    is_list_item: bool = False


@cache
def _parser() -> MarkdownIt:
    from markdown_it import MarkdownIt  # most commands read no notes

    return MarkdownIt("commonmark", {"maxNesting": _MAX_NESTING}).disable("inline")


def code_blocks(text: str) -> Iterator[tuple[range, str]]:
    """Yield the lines that each block of code takes, and its content."""
    for token in _parser().parse(text):
        if token.type in ("fence", "code_block") and token.map:
            yield range(*token.map), token.content


def parse_blocks(markdown: str) -> list[Title | Entry]:
    """Return the titles and entries of a text, in their order. Raises UnfinishedParse."""
    reader = _Reader()
    reader.read(markdown)
    if reader.rawdata.strip():
        raise UnfinishedParse("an HTML tag or comment is not closed")
    return reader.blocks


class _Reader(HTMLParser):
    """Walks Markdown's tree. HTML in it may open a box that a later block closes."""

    def __init__(self) -> None:
        super().__init__()
        self.blocks: list[Title | Entry] = []
        self._depth = 0
        self._text = ""
        self._element = ""
        self._list_depth = 0

    def read(self, markdown: str) -> None:
        from markdown_it.tree import SyntaxTreeNode

        lines = markdown.split("\n")
        tokens = _parser().parse(markdown)
        if any(token.level >= _MAX_NESTING - 1 for token in tokens):
            raise UnfinishedParse("the text is nested too deeply")
        for node in SyntaxTreeNode(tokens).children:
            self._read_node(node, lines)

    def _read_node(self, node: SyntaxTreeNode, lines: Sequence[str]) -> None:
        if node.type == "heading":
            self._add_title(int(node.tag[1]), _one_line(node.children[0].content))
        elif node.type == "paragraph":
            self._add_paragraph(node.children[0].content)
        elif node.type in ("bullet_list", "ordered_list"):
            for item in node.children:
                self.blocks.append(Entry(_source(item, lines), tuple(_paragraphs(item)), True))
        elif node.type == "blockquote":
            self._read_quote(_QUOTE_MARK.sub("", _source(node, lines)))
        elif node.type == "html_block":
            # Python's parser fails an assertion at `<![see below]>`.
            self.feed(node.content.replace("<![", "&lt;!["))
            self._end_element()
        elif node.type == "code_block" and self._is_at_start_of_box():
            self.read(dedent(node.content))  # CloudNativePG indents the text of its boxes
        elif node.type in ("fence", "code_block"):
            self._add_code(_source(node, lines) if node.markup else f"```\n{node.content}```")

    def _is_at_start_of_box(self) -> bool:
        last = self.blocks[-1] if self.blocks else None
        return isinstance(last, Title) and not last.level and bool(last.text)

    def _read_quote(self, text: str) -> None:
        """GitHub's alerts start with `[!WARNING]`, and formerly with `**Warning**`."""
        if self._depth < _MAX_DEPTH:
            self._depth += 1
            self.read(_ALERT.sub(lambda alert: f"**{alert[1].capitalize()}**\n", text, count=1))
            self._end_box()
        else:
            self._add_paragraph(text)

    def _end_box(self) -> None:
        self.blocks.append(Title(self._depth, 0, ""))
        self._depth = max(self._depth - 1, 0)

    def _add_title(self, level: int, text: str) -> None:
        if text := text.strip("*_ "):
            self.blocks.append(Title(self._depth, level, text))

    def _add_paragraph(self, text: str) -> None:
        """Traefik writes `**Upgrade Notes**` for a heading, and HashiCorp `BREAKING CHANGES:`."""
        first, _, rest = text.strip().partition("\n")
        first = _one_line(first)
        if emphasis := _EMPHASIS.fullmatch(first):
            self._add_title(EMPHASIS_LEVEL, first.replace(emphasis[1], "").removesuffix(":"))
        elif _LABEL.fullmatch(first):
            self._add_title(_LABEL_LEVEL, first.removesuffix(":"))
        else:
            rest = text
        if paragraph := _one_line(rest):
            self.blocks.append(Entry(rest.strip(), (paragraph,)))

    def _add_code(self, code: str) -> None:
        last = self.blocks[-1] if self.blocks else None
        if isinstance(last, Entry):
            self.blocks[-1] = last._replace(markdown=f"{last.markdown}\n\n{code}")
        else:
            self.blocks.append(Entry(code, ()))

    def handle_starttag(self, tag: str, attrs: object) -> None:
        self._list_depth += tag in ("ul", "ol")
        if tag in _INLINE_TAGS or self._list_depth > 1 or (self._element, tag) == ("li", "p"):
            self._text += _INLINE_TAGS.get(tag, " ")
        elif tag in ("details", "summary", "p", "li", "tr", "div") or _is_heading(tag):
            self._end_element()
            self._element = tag
            self._depth += tag == "details"
        else:
            self._text += " "

    def handle_endtag(self, tag: str) -> None:
        self._list_depth = max(self._list_depth - (tag in ("ul", "ol")), 0)
        self._text += _INLINE_TAGS.get(tag, "")
        if (tag == self._element and self._list_depth <= 1) or tag == "details":
            self._end_element()
        if tag == "details" and self._depth:
            self._end_box()

    def handle_data(self, data: str) -> None:
        self._text += data

    def _end_element(self) -> None:
        text, element = _one_line(self._text), self._element
        self._text = self._element = ""
        if element == "summary":
            self._add_title(0, text)
        elif _is_heading(element):
            self._add_title(int(element[1]), text)
        elif element == "li" and text:
            self.blocks.append(Entry(f"- {text}", (text,), True))
        else:
            self._add_paragraph(text)


def _is_heading(tag: str) -> bool:
    return tag in ("h1", "h2", "h3", "h4", "h5", "h6")


def _source(node: SyntaxTreeNode, lines: Sequence[str]) -> str:
    start, end = node.map or (0, 0)
    return dedent("\n".join(lines[start:end])).rstrip()


def _paragraphs(item: SyntaxTreeNode) -> Iterator[str]:
    for node in item.walk():
        if node.type == "inline":
            yield from filter(None, [_one_line(node.content)])
        elif node.type == "html_block":
            for block in parse_blocks(node.content):
                yield from block.paragraphs if isinstance(block, Entry) else _as_label(block)


def _as_label(title: Title) -> list[str]:
    return [f"{title.text}:"] if title.text else []


def _one_line(text: str) -> str:
    line = " ".join(text[:_MAX_PARAGRAPH].split())
    return _TAG.sub(lambda tag: _INLINE_TAGS.get((tag[1] or "").lower(), ""), line).strip()
