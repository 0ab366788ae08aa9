"""The node tree of one YAML document: every node knows its exact span in the text.

Spans are half-open ranges of code points in `Document.text` (which has no byte order mark).
`start` includes an anchor or tag, `end` is just after the last character of content. `data` is the
node's canonical value (see `values`), aliases resolved.
"""

import hashlib
import json
from collections import Counter
from collections.abc import Iterable, Iterator
from typing import TypeGuard

from pkgupdate.document.values import NULL, Typed, Value, key_text, to_plain


class Scalar:
    """A scalar. `text`: decoded content; `style`: '' (plain), ``'``, ``"``, ``|`` or ``>``."""

    __slots__ = ("anchor", "data", "end", "start", "style", "tag", "text")

    def __init__(
        self, start: int, end: int, text: str, style: str, tag: str, anchor: str, data: str | Typed
    ) -> None:
        self.start, self.end, self.text, self.style = start, end, text, style
        self.tag, self.anchor, self.data = tag, anchor, data


class Alias:
    """``*name`` for the anchored node `target`, whose value is `data`."""

    __slots__ = ("data", "end", "name", "start", "target")

    anchor = ""
    tag = ""

    def __init__(self, start: int, end: int, name: str, target: Node) -> None:
        self.start, self.end, self.name, self.target = start, end, name, target
        self.data: Value = target.data


class Entry:
    """One `key: value` of a map, or one item of a list (`key` is None)."""

    __slots__ = ("key", "value")

    def __init__(self, key: Node | None, value: Node) -> None:
        self.key, self.value = key, value


class _Collection:
    __slots__ = ("anchor", "end", "entries", "flow", "start", "tag")

    def __init__(self, start: int, end: int, flow: bool, tag: str, anchor: str) -> None:
        self.start, self.end, self.flow, self.tag, self.anchor = start, end, flow, tag, anchor
        self.entries: list[Entry] = []


class Mapping(_Collection):
    """A map; `entries` in source order, duplicate keys included. `flow`: written as ``{…}``."""

    __slots__ = ("_indices", "data")

    data: Value

    def __init__(self, start: int, end: int, flow: bool, tag: str, anchor: str) -> None:
        super().__init__(start, end, flow, tag, anchor)
        self._indices: dict[Value, int] | None = None

    def index(self, key: Value) -> int:
        """Return the position of the first entry with this canonical key, -1 if there is none.

        Only for a tree that is complete: the positions are remembered.
        """
        if self._indices is None:
            self._indices = {}
            for i, entry in enumerate(self.entries):
                self._indices.setdefault(key_data(entry), i)
        return self._indices.get(key, -1)

    def get(self, key: Value) -> Node | None:
        """Return the value node of `key`, or None."""
        i = self.index(key)
        return self.entries[i].value if i >= 0 else None


class Sequence(_Collection):
    """A list; `flow`: written as ``[…]``."""

    __slots__ = ("data",)

    data: Value


type Node = Scalar | Alias | Mapping | Sequence
Collection = Mapping | Sequence  # not a `type` statement, which `isinstance` refuses


def key_data(entry: Entry) -> Value:
    """Return the canonical key of a map entry, as it is used in `Mapping.data`."""
    assert entry.key is not None
    data = entry.key.data
    return data if type(data) is str else canonical_key(data)  # a string is by far the most common


def canonical_key(data: Value) -> Value:
    """Convert a value to a canonical map key."""
    value = data.value if isinstance(data, Typed) else data
    return _complex_key(data) if isinstance(value, dict | list) else data


def map_data(items: Iterable[tuple[Value, Value]]) -> dict[Value, Value]:
    """Return the canonical map of these pairs; a repeated key becomes ``Typed('dup', (key,
    number))``.
    """
    data: dict[Value, Value] = {}
    repeated: Counter[Value] = Counter()
    for key, value in items:
        if key in data:
            repeated[key] += 1
            key = Typed("dup", (key, repeated[key]))
        data[key] = value
    return data


_LONGEST_TEXT = 1_000
_PLAIN_TAGS = frozenset({"", "!", "tag:yaml.org,2002:map", "tag:yaml.org,2002:seq"})


def tagged_value(tag: str, data: Value) -> Value:
    """Return the canonical value of a collection with this tag and content."""
    return data if tag in _PLAIN_TAGS else Typed(tag, data)


def _complex_key(data: Value) -> Typed:
    """Return a hashable stand-in for a collection that is used as a key.

    Long keys are hashed, because nested reprs double their quoting at each level. Short keys are
    displayed as JSON, except that the ``{x}`` in a template's ``{{x}}`` is shown as written.
    """
    text = repr(data)
    if len(text) <= _LONGEST_TEXT:
        if isinstance(data, dict) and data and all(value == NULL for value in data.values()):
            return Typed("complex", text, "{" + ", ".join(map(key_text, data)) + "}")
        return Typed("complex", text, json.dumps(to_plain(data), ensure_ascii=False))
    digest = hashlib.sha256(text.encode("utf-8", "surrogatepass")).hexdigest()
    return Typed("complex", f"sha256:{digest}")


def is_block(node: Node) -> TypeGuard[Collection]:
    """Return whether the node is a non-empty block collection."""
    return isinstance(node, Mapping | Sequence) and not node.flow and bool(node.entries)


def walk_nodes(node: Node) -> Iterator[Node]:
    """Yield the node and all nodes below it (keys included), in source order. Aliases are not
    entered.
    """
    yield node
    if isinstance(node, Mapping | Sequence):
        for entry in node.entries:
            if entry.key is not None:
                yield from walk_nodes(entry.key)
            yield from walk_nodes(entry.value)
