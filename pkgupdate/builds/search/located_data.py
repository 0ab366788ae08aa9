"""Read YAML as plain data whose keys and scalars know their file and line.

>>> (data,) = located_documents("a.yaml", "web:\\n  port: 80\\n")
>>> data, data["web"]["port"].line
({'web': {'port': '80'}}, 2)
"""

from collections.abc import Iterator
from typing import Any, Final

from pkgupdate.document import nodes
from pkgupdate.document.document import Document
from pkgupdate.document.kubernetes_values import MERGE_KEY
from pkgupdate.document.stream import Stream
from pkgupdate.document.template import Template, is_template, read_template
from pkgupdate.document.values import NULL, to_plain
from pkgupdate.errors import DocumentError
from pkgupdate.util.regex import regex

_UNESCAPED_DOT: Final = regex(r"(?<!\\)\.")
_ONE_LINE_VALUE: Final = regex(
    r"""[\s-]*(?:["']?(?P<key>[\w./-]+)["']?:\s+)?["']?"""
    r"""(?P<value>(?:\{\{[^{}]*\}\}|[^\s"'#{])+)["']?\s*(?:#.*)?"""
)


class Located(str):
    """A key, or any scalar except null and false. is_block: its lines are those of the file."""

    file: str
    line: int
    is_block: bool

    @staticmethod
    def at(text: str, file: str, line: int, *, is_block: bool = False) -> Located:
        """Return a text with its location."""
        located = Located(text)
        located.file, located.line, located.is_block = file, line, is_block
        return located


def located_documents(file: str, text: str, first_line: int = 1) -> list[Any]:
    """Return the documents of a text. Of a template, return the YAML around its tags.

    A line that cannot be parsed becomes a document of its own, if it has the form `key: value`.
    """
    template = read_template(text) if is_template(text) else None
    documents: list[Any] = []
    if template:
        text, hidden = _separated(template)
        documents += _single_lines(file, hidden, first_line)
    for part in Stream(text, name=file, first_line=first_line).parts:
        try:
            documents.append(_Converter(part.document).convert(part.document.root))
        except DocumentError:
            documents += _single_lines(file, part.text, part.first_line)
    return documents


def embedded_documents(value: object) -> list[Any]:
    """Return the documents in a string, such as an inline patch or a ConfigMap's file."""
    if not isinstance(value, Located):
        return []
    if value.is_block:
        return located_documents(value.file, value, value.line + 1)
    return [moved_to(data, value) for data in located_documents(value.file, value)]


def moved_to(data: Any, place: Located) -> Any:
    """Give all of some data the location of the text from which it was decoded."""
    if isinstance(data, dict):
        return {moved_to(key, place): moved_to(value, place) for key, value in data.items()}
    if isinstance(data, list):
        return [moved_to(item, place) for item in data]
    return Located.at(data, place.file, place.line) if isinstance(data, str) else data


def value_at_helm_key(key: object, value: object) -> Any:
    """Return the values that `--set KEY=VALUE` gives. A list counts as one value.

    >>> value_at_helm_key(Located.at(r"a.b\\.c[0].d", "app.yaml", 7), "x")
    {'a': {'b.c': 'x'}}
    """
    if not isinstance(key, Located):
        return None
    for name in reversed(_UNESCAPED_DOT.split(key.partition("[")[0])):
        value = {Located.at(name.replace("\\.", "."), key.file, key.line): value}
    return value


def _separated(template: Template) -> tuple[str, str]:
    """Return a template's YAML and its other lines. Blank lines keep both at their numbers."""
    visible = template.yaml.split("\n")
    yaml: list[str] = []
    hidden: list[str] = []
    position = 0
    for left_out in template.hidden:
        yaml += visible[position : left_out.line]
        hidden += [""] * (left_out.line - position)
        lines = left_out.text.removesuffix("\n").split("\n")
        yaml += [""] * len(lines)
        hidden += lines
        position = left_out.line
    return "\n".join(yaml + visible[position:]), "\n".join(hidden)


def _single_lines(file: str, text: str, first_line: int) -> Iterator[Any]:
    for number, line in enumerate(text.split("\n"), first_line):
        if match := _ONE_LINE_VALUE.fullmatch(line):
            value = Located.at(match["value"], file, number)
            yield {Located.at(match["key"], file, number): value} if match["key"] else value


class _Converter:
    """An alias shares the data of its anchor, and so has the anchor's lines."""

    def __init__(self, document: Document) -> None:
        self._document = document
        self._converted: dict[int, Any] = {}

    def convert(self, node: nodes.Node | None) -> Any:
        if isinstance(node, nodes.Alias):
            return self._converted.get(id(node.target))
        data: Any = None
        if isinstance(node, nodes.Mapping):
            data = self._mapping(node)
        elif isinstance(node, nodes.Sequence):
            data = [self.convert(entry.value) for entry in node.entries]
        elif node and to_plain(node.data) is False:  # as a string, it would count as true
            data = False
        elif node and node.data != NULL:
            line = self._document.line_number(node.start)
            data = Located.at(node.text, self._document.name, line, is_block=node.style == "|")
        self._converted[id(node)] = data
        return data

    def _mapping(self, node: nodes.Mapping) -> dict[Located, Any]:
        own: dict[Located, Any] = {}
        bases: list[Any] = []
        for entry in node.entries:
            key, value = self.convert(entry.key), self.convert(entry.value)
            if nodes.key_data(entry) == MERGE_KEY:
                bases += value if isinstance(value, list) else [value]
            elif isinstance(key, Located):
                own[key] = value
        for base in bases:
            if isinstance(base, dict):
                own |= {key: value for key, value in base.items() if key not in own}
        return own
