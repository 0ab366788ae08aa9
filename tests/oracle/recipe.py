"""Recipes: documents whose tree and text are generated together, including both sides' edits.

Each leaf records its text on each side, and each entry the side that adds or deletes it. A recipe
can be rendered with the edits of any set of sides: none gives the original, and both give the
expected merge result.

Under docs/merge-rules.md, the edits never collide: no leaf or comment is edited twice, nothing is
edited inside a value that the other side deletes, and edits of an unkeyed list are separated by two
unedited items. Where both sides add an entry at one position, local's comes first (rule `order`).
"""

import copy
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, field
from functools import partial
from itertools import chain, islice
from typing import Any, Final, Literal, NamedTuple

import yaml

from .values import meaning, readings
from .wanted import Gap, Line, Wanted

type Side = Literal["upstream", "local"]
type Seen = frozenset[Side]
"""The sides whose edits are seen."""

ORIGINAL: Final[Seen] = frozenset()
UPSTREAM: Final[Seen] = frozenset({"upstream"})
LOCAL: Final[Seen] = frozenset({"local"})
MERGED: Final[Seen] = UPSTREAM | LOCAL
VIEWS: Final = (ORIGINAL, UPSTREAM, LOCAL, MERGED)


class Scalar(NamedTuple):
    """A single-line value with its formatting."""

    text: str
    data: Any

    def lines(self, _column: int, _seen: Seen) -> list[str]:
        return [self.text]


class Anchored(NamedTuple):
    """The value of an alias: the values of the anchored entries.

    Several values represent a list of merge keys, in which the first takes precedence.
    """

    entries: tuple[Entry, ...]

    def data(self, seen: Seen) -> Any:
        first, *others = (data_of(entry.value, seen) for entry in self.entries)
        for other in others:
            first = other | first
        return first


@dataclass
class Versions:
    """A text fragment that may differ on each side."""

    first: Any
    edits: dict[Side, Any] = field(default_factory=dict)

    def seen(self, seen: Seen) -> Any:
        for side, new in self.edits.items():
            if side in seen:
                return new
        return self.first


@dataclass
class Part:
    """An element that a side can add or delete."""

    added: Side | None = None
    deleted: Side | None = None

    def is_in(self, seen: Seen) -> bool:
        return (self.added is None or self.added in seen) and self.deleted not in seen


@dataclass
class TextLine(Part):
    """A line of a literal scalar, or a paragraph of a folded scalar with its line breaks."""

    text: Versions = field(default_factory=lambda: Versions(""))
    is_fixed: bool = False
    is_padded: bool = False
    """Does the line have its indent if it is empty?"""


@dataclass
class Text:
    """A block scalar. `indent`: of its lines, from the column of its entry."""

    style: str
    chomping: Versions
    indent: Versions
    parts: list[TextLine]

    def lines(self, column: int, seen: Seen) -> list[str]:
        pad = " " * (column + self.indent.seen(seen))
        out = [self._header(seen)]
        for part in self.parts:
            if part.is_in(seen):
                if self.style == ">" and len(out) > 1:
                    out.append("")
                text = part.text.seen(seen)
                out += [pad + line if line or part.is_padded else "" for line in text.split("\n")]
        return out

    def _header(self, seen: Seen) -> str:
        """Return the scalar's header, with an indentation indicator if any side needs one."""
        firsts = (next(filter(None, self._texts(seen)), "") for seen in VIEWS)
        indicator = str(self.indent.seen(seen)) * any(x[:1].isspace() for x in firsts)
        return self.style + indicator + str(self.chomping.seen(seen))

    def data(self, seen: Seen) -> str:
        texts = self._texts(seen)
        if self.style == ">":
            texts = [text.replace("\n", " ") for text in texts]
        text = "".join(line + "\n" for line in texts)
        chomping = self.chomping.seen(seen)
        if chomping == "+":
            return text
        body = text.rstrip("\n")
        return body if chomping == "-" or not body else body + "\n"

    def _texts(self, seen: Seen) -> list[str]:
        return [part.text.seen(seen) for part in self.parts if part.is_in(seen)]


@dataclass
class Flow:
    """A flow collection: `opening`, items with `between`, `closing`.

    If its items have lines of their own, they have comments, and `note` follows the opening.
    """

    opening: str
    between: str
    closing: str
    entries: list[Entry]
    indent: int = 0
    """If not 0, every item has a line of its own, so far from the column of the entry."""
    close: int = 0
    """Where the closing bracket stands then."""
    last_comma: bool = False
    note: Versions = field(default_factory=lambda: Versions(""))

    def lines(self, column: int, seen: Seen) -> list[str]:
        entries = [entry for entry in self.entries if entry.is_in(seen)]
        texts = [
            f"{entry.key}: " * bool(entry.key) + entry.value.seen(seen).lines(column, seen)[0]
            for entry in entries
        ]
        if not texts:
            return [self.opening.strip() + self.closing.strip()]
        if not self.indent:
            return [self.opening + self.between.join(texts) + self.closing]
        pad = " " * (column + self.indent)
        out = [self.opening.strip() + self.note.seen(seen)]
        for entry, text in zip(entries, texts, strict=True):
            comma = "," * (entry is not entries[-1] or self.last_comma)
            out += [pad + line for line in entry.above.seen(seen)]
            out.append(pad + text + comma + entry.remark.seen(seen))
        return [*out, " " * (column + self.close) + self.closing.strip()]

    def data(self, seen: Seen) -> Any:
        return _entries_data(self.entries, seen, is_map=self.opening[0] == "{")


@dataclass
class Block:
    """A map or list in block style. `indent`: from the entry that holds it to its own entries."""

    indent: int
    entries: list[Entry]
    after_dash: int = 0
    """In a list: blanks between the dash and what follows it."""

    def data(self, seen: Seen) -> Any:
        return _entries_data(self.entries, seen, is_map=self.entries[0].key != "")


@dataclass
class Entry(Part):
    """A map entry (with a key) or a list item.

    blanks, above: the blank lines and comments above it. remark: its inline comment.
    """

    key: str = ""
    value: Versions = field(default_factory=lambda: Versions(Scalar("", None)))
    anchor: str = ""
    blanks: int = 0
    above: Versions = field(default_factory=lambda: Versions(()))
    remark: Versions = field(default_factory=lambda: Versions(""))
    is_fixed: bool = False
    """Nobody deletes it, or puts anything before it."""
    is_below_comment: bool = False
    """Does it come between the next entry and the comments over that?"""

    @property
    def key_data(self) -> str:
        return self.key.strip("'\"")


def block_lines(block: Block, column: int, seen: Seen) -> Iterator[Line]:
    """Render a block collection whose entries begin at a column."""
    between: list[Entry] = []
    for entry in block.entries:
        if entry.is_below_comment:
            between += [entry] * entry.is_in(seen)
        elif entry.is_in(seen):
            yield from entry_lines(entry, block, column, seen, between)
            between = []
        elif entry.deleted == "upstream" and entry.deleted in seen and entry.added is None:
            yield Gap(entry.blanks)


def entry_lines(
    entry: Entry, block: Block, column: int, seen: Seen, between: Sequence[Entry] = ()
) -> Iterator[Line]:
    """Render one entry, including the indentation of its first line.

    between: other entries that are inserted below its head comments.
    """
    pad = " " * column
    yield from [""] * entry.blanks
    yield from (pad + line if line else "" for line in entry.above.seen(seen))
    for other in between:
        yield from entry_lines(other, block, column, seen)
    remark = entry.remark.seen(seen)
    gap = " " if entry.key else " " * block.after_dash
    lead = (
        pad + (f"{entry.key}:" if entry.key else "-") + f"{gap}{entry.anchor}" * bool(entry.anchor)
    )
    value = entry.value.seen(seen)
    if not isinstance(value, Block):
        first, *others = value.lines(column, seen)
        lead += gap + first if first else ""
        if others and isinstance(value, Flow):
            yield from [lead, *others[:-1], others[-1] + remark]
        else:
            yield from [lead + remark, *others]
    elif entry.key or not value.entries[0].key:
        yield lead + remark
        yield from block_lines(value, column + value.indent, seen)
    else:
        inner = column + 1 + block.after_dash
        beside, *below = block_lines(value, inner, seen)
        assert isinstance(beside, str)
        yield lead + gap + beside[inner:]
        yield from below


def data_of(value: Any, seen: Seen) -> Any:
    """Return a value as plain data."""
    if isinstance(value, Versions):
        value = value.seen(seen)
    if isinstance(value, Scalar):
        return value.data.data(seen) if isinstance(value.data, Anchored) else value.data
    return value.data(seen)


def _entries_data(entries: list[Entry], seen: Seen, *, is_map: bool) -> Any:
    found = [(e.key_data, data_of(e.value, seen)) for e in entries if e.is_in(seen)]
    if not is_map:
        return [data for _, data in found]
    own = dict(found)
    return own.pop("<<", {}) | own


@dataclass
class Document(Part):
    """One document. markers: its leading separator lines; header: its comments.

    end: the blank lines after it.
    """

    root: Block = field(default_factory=lambda: Block(0, []))
    markers: tuple[str, ...] = ()
    header: Versions = field(default_factory=lambda: Versions(()))
    end: Versions = field(default_factory=lambda: Versions(()))

    def lines(self, seen: Seen) -> list[Line]:
        entries = block_lines(self.root, 0, seen)
        return [*self.markers, *self.header.seen(seen), *entries, *self.end.seen(seen)]


@dataclass
class Recipe:
    """A file."""

    documents: list[Document]
    newline: str = "\n"
    bom: str = ""
    last_newline: Versions = field(default_factory=lambda: Versions(True))

    def view(self, seen: Seen) -> Wanted:
        """Render the file with the edits of some sides."""
        lines = [line for document in self._documents(seen) for line in document.lines(seen)]
        return Wanted(lines + [""] * self.last_newline.seen(seen), self.newline, self.bom)

    def data(self, seen: Seen) -> list[Any]:
        """Return the data of the file's documents."""
        return [document.root.data(seen) for document in self._documents(seen)]

    def _documents(self, seen: Seen) -> Iterator[Document]:
        return (document for document in self.documents if document.is_in(seen))

    def sides(self) -> tuple[str, str, str]:
        return self.view(ORIGINAL).text, self.view(UPSTREAM).text, self.view(LOCAL).text

    def wanted(self) -> Wanted:
        return self.view(MERGED)

    def is_read_from(self, text: str) -> bool:
        return readings(text) == [meaning(self.data(MERGED))] * 2

    def is_sound(self) -> bool:
        """Return whether PyYAML parses each version of the text to the intended tree."""
        try:
            return all(
                meaning(yaml.load_all(self.view(seen).text, yaml.CSafeLoader))
                == meaning(self.data(seen))
                for seen in VIEWS
            )
        except yaml.YAMLError, AssertionError, IndexError, ValueError:
            return False  # a collection without entries cannot be written

    def smaller(self, start: int = 0) -> Iterator[Recipe]:
        for number in range(start, sum(1 for _ in _reductions(self))):
            recipe = copy.deepcopy(self)
            next(islice(_reductions(recipe), number, None))()
            yield recipe


def _reductions(node: Any) -> Iterator[Callable[[], None]]:  # noqa: C901
    """Yield one removal for each removable element of a recipe."""
    plain: dict[str, Any] = {}
    match node:
        case Recipe():
            yield from _removals(node.documents)
            plain = {"newline": "\n", "bom": "", "last_newline": Versions(True)}
            yield from _reductions(node.last_newline)
        case Document():
            plain = {"added": None, "deleted": None, "header": Versions(()), "end": Versions(())}
            for part in (node.header, node.root, node.end):
                yield from _reductions(part)
        case Block() | Flow():
            yield from _removals(node.entries)
            if isinstance(node, Flow):
                plain = {"note": Versions("")}
                yield from _reductions(node.note)
        case Text():
            yield from _removals(node.parts)
            yield from chain(_reductions(node.chomping), _reductions(node.indent))
        case Versions():
            plain = {"edits": {}}
            for value in (node.first, *node.edits.values()):
                yield from _reductions(value)
        case TextLine():
            plain = {"added": None, "deleted": None}
            yield from _reductions(node.text)
        case Entry():
            plain = {"added": None, "deleted": None, "blanks": 0}
            plain |= {"above": Versions(()), "remark": Versions("")}
            for part in (node.above, node.remark, node.value):
                yield from _reductions(part)
    for name, value in plain.items():
        if getattr(node, name) != value:
            yield partial(setattr, node, name, value)


def _removals(items: list[Any]) -> Iterator[Callable[[], None]]:
    for number, item in enumerate(items):
        if len(items) > 1 and not getattr(item, "is_fixed", False):
            yield partial(items.pop, number)
        yield from _reductions(item)
