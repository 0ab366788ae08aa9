"""Random recipes: unusual but valid layouts, with non-colliding edits on both sides."""

from itertools import takewhile
from random import Random
from typing import Any, Final, NamedTuple

from .editor import Editor
from .recipe import (
    Anchored,
    Block,
    Document,
    Entry,
    Flow,
    Recipe,
    Scalar,
    Side,
    Text,
    TextLine,
    Versions,
)

SCALARS: Final = [
    Scalar(text, data)
    for text, data in [
        ("plain", "plain"),
        ("two words", "two words"),
        ("registry.example.org:5000/shop/web:1.2", "registry.example.org:5000/shop/web:1.2"),
        ("3", 3),
        ("3.1", 3.1),
        ("3.10", 3.1),
        ("-17", -17),
        ("0.25", 0.25),
        ("true", True),
        ("false", False),
        ("null", None),
        ("~", None),
        ("'8080'", "8080"),
        ('"true"', "true"),
        ("''", ""),
        ('""', ""),
        ("'it''s'", "it's"),
        (r'"a\tb \"c\" \\ \u00e9"', 'a\tb "c" \\ é'),
        ("'# no comment'", "# no comment"),
        ("a#b", "a#b"),
        ("http://example.org/?a=b&c=d#top", "http://example.org/?a=b&c=d#top"),
        ("'key: value'", "key: value"),
        ("---x", "---x"),
        ("a --- b ---", "a --- b ---"),
        ("'---'", "---"),
        ("größe 🚀 日本", "größe 🚀 日本"),
        ("--flag=a,b", "--flag=a,b"),
        ("100m", "100m"),
        ("1.2.3", "1.2.3"),
        ("'{{ .Values.x }}'", "{{ .Values.x }}"),
        ("$(HOME)/x", "$(HOME)/x"),
        ("'*.example.org'", "*.example.org"),
        ("<none>", "<none>"),
        ("a: b".replace(": ", ":"), "a:b"),
        ("x" * 130, "x" * 130),
        ("long " * 25 + "end", "long " * 25 + "end"),
    ]
]
FLOW_SCALARS: Final = [
    scalar
    for scalar in SCALARS
    if scalar.text[:1] in ("'", '"') or (scalar.text and not set(scalar.text) & set(",[]{}&*#?:~<"))
]
KEYS: Final = (
    "alpha", "beta", "gamma", "delta", "epsilon", "zeta", "eta", "theta", "iota", "kappa", "lambda",
    "tau", "phi", "app.kubernetes.io/part-of", "'quoted'", '"double"', "with-dash",
    "with_underscore", "camelCase", "'y'", "größe",
)  # fmt: skip
FLOW_KEYS: Final = [key for key in KEYS if key[0] not in "'\""]
"""Keys in double quotes would make it JSON, where all keys are quoted."""
REMARKS: Final = (
    " # note", "  # two: blanks", " #tight", "   # ---- x ----", " # 'quoted' \"it\"", " # a # b",
    " # kpt-set: ${x}",
)  # fmt: skip
COMMENTS: Final = (
    "# about it", "# ---- limits ----", "#", "#tight", "# key: commented out", "#- item", "# ---",
    "#   indented: text", "######", "# ... and so on ...", "# größe 🚀", "# blanks  ",
)  # fmt: skip
HEADERS: Final = (
    (), (), ("# Default values",), ("# Default values", ""), ("# Copyright", "#", "# by us", ""),
    ("# Copyright", "", "# Default values", ""),
)  # fmt: skip
"""Of files with values."""
TEXTS: Final = (
    ["-----BEGIN CERTIFICATE-----", "MIIBszCCAVmgAwIBAgIUQ2hhbmdlTWU=", "AbCd+/==",
     "-----END CERTIFICATE-----"],
    ["apiVersion: v1", "kind: List", "items:", "- a: 1", "  b: 2", "---", "kind: More", "..."],
    ["#!/bin/sh", "set -e", "if true; then", "  echo 'hi'  # no comment", "fi", "", "exit 0"],
    ["first", "", "  deeper", "", "", "back", "\ttab", "last"],
    ["trailing blanks  ", "a", "   ", "b: {{ x }}", "c"],
    ["  begins deep", "flat", "end"],
    ["[section]", "key = value", "--- a/file", "+++ b/file", "# ---- x ----", "done"],
)  # fmt: skip


FOLDED: Final = (
    ["one paragraph", "another one\nthat is folded\nat its words", "# ---- no comment ----"],
    ["a: 1", "--- a ---\nb", "'quoted' \"it\"", "the end  # of it"],
)  # fmt: skip
"""The paragraphs of folded texts."""

MARKERS: Final = (("---",), ("---",), ("--- # next",), ("...", "---"), ("---", ""))


class Habits(NamedTuple):
    """The layout of one document."""

    in_map: int
    list_in_map: int
    after_dash: int
    remarks: float
    comments: float
    blanks: float
    """How often there is one of these. Where there are blank lines, no text keeps them (``|+``)."""


def random_recipe(rng: Random, name: str = "shop") -> Recipe:
    """Generate a file of one to three documents with one to three edits on each side.

    name: the prefix of its resource names.
    """
    makers = [Maker(rng, name) for _ in range(rng.choice((1, 1, 1, 1, 2, 3)))]
    if len(makers) == 1 and rng.random() < 0.2:
        recipe = Recipe([makers[0].values()])
    else:
        recipe = Recipe([maker.document(number) for number, maker in enumerate(makers)])
    recipe.newline = "\r\n" if rng.random() < 0.1 else "\n"
    recipe.bom = "\ufeff" if rng.random() < 0.05 else ""
    if rng.random() < 0.1:
        entries = recipe.documents[-1].root.entries
        entries.append(_fixed("last" if entries[0].key else "", "plain"))
        recipe.last_newline = Versions(False)
    editor = Editor(rng, recipe, makers)
    sides: list[Side] = ["upstream"] * rng.randint(1, 3) + ["local"] * rng.randint(1, 3)
    rng.shuffle(sides)
    done = {side for side in sides if editor.edit(side)}
    is_clear = len(done) == 2 and not any(map(_is_open_at_top, recipe.documents))
    if not is_clear:
        return random_recipe(rng, name)
    editor.edit_ends()
    return recipe


def _is_open_at_top(document: Document) -> bool:
    """Return whether the rules leave the layout at the top of the file undefined.

    That is so if both sides deleted the first entry, or one side edited the comment above the
    entry that becomes first.
    """
    gone = [*takewhile(lambda entry: entry.deleted, document.root.entries)]
    first = document.root.entries[len(gone)]
    by = {entry.deleted for entry in gone}
    return len(by) > 1 or not by.isdisjoint(first.above.edits)


def _fixed(key: str, text: str) -> Entry:
    return Entry(key=key, value=Versions(Scalar(text, text)), is_fixed=True)


class Maker:
    """Generates a document, and additions in the same layout."""

    def __init__(self, rng: Random, name: str) -> None:
        self.rng = rng
        self.name = name
        self.habits = Habits(
            in_map=rng.choice((1, 2, 2, 2, 3, 4)),
            list_in_map=rng.choice((0, 0, 1, 2, 2, 3, 4)),
            after_dash=rng.choice((1, 1, 1, 1, 2, 3)),
            remarks=rng.choice((0, 0.1, 0.4)),
            comments=rng.choice((0, 0.1, 0.4)),
            blanks=rng.choice((0, 0, 0.15, 0.4)),
        )
        others = {rng.choice(("null", "~")), rng.choice(("''", '""'))}
        self.scalars = [scalar for scalar in SCALARS if scalar.text not in others]
        """One spelling of each value, as an item that comes is taken for an equal one that goes."""
        self.flow_scalars = [scalar for scalar in FLOW_SCALARS if scalar.text not in others]
        self.aliases: list[Scalar] = []
        """Of anchored scalars: any value may be one of them."""
        self.bases: list[Scalar] = []
        """Of anchored maps: what merge keys may stand for."""
        self.is_above_base = False
        """Is it made for a place in or above such a map, where an alias would name nothing?"""
        self.budget = rng.randint(1, 5)
        """How many values may still be made that take several lines."""

    def document(self, number: int) -> Document:
        """Generate a resource, with its anchors first."""
        rng = self.rng
        metadata = Block(self.habits.in_map, [_fixed("name", f"{self.name}-{number}")])
        entries = [
            _fixed("apiVersion", "example.org/v1"),
            _fixed("kind", "Shop"),
            Entry(key="metadata", value=Versions(metadata), is_fixed=True),
        ]
        if rng.random() < 0.15:
            entries.insert(0, self.anchored("anchor", "shared", Scalar("for all", "for all")))
            self.aliases.append(_alias("*shared", entries[0]))
        if rng.random() < 0.1:
            bases = [self.anchored(name, name, self.map(0)) for name in ("base", "extra")]
            entries += bases
            self.bases = [_alias(f"*{base.key}", base) for base in bases]
            self.bases.append(_alias("[*base, *extra]", *bases))
        entries += self.entries(self.keys(rng.randint(1, 3)), depth=0)
        header = Versions(())
        if rng.random() < 0.15:
            header.first = (rng.choice(COMMENTS), *[""] * rng.randint(0, 1))
        markers = MARKERS if number else ((), (), ("---",))
        return Document(root=Block(0, entries), markers=rng.choice(markers), header=header)

    def values(self) -> Document:
        """Generate non-KRM YAML, in which any entry may be first or be deleted."""
        root = self.list(0) if self.rng.random() < 0.2 else self.map(0)
        root.indent = 0
        return Document(root=root, header=Versions(self.rng.choice(HEADERS)))

    def another(self) -> Maker:
        """Return a generator for an added document, with a different layout."""
        return Maker(self.rng, self.name)

    def anchored(self, key: str, name: str, value: Any) -> Entry:
        return Entry(key=key, anchor=f"&{name}", value=Versions(value), is_fixed=True)

    def keys(self, count: int) -> list[str]:
        return self.rng.sample(KEYS, count)

    def entries(self, keys: list[str], depth: int) -> list[Entry]:
        return [self.entry(key, depth) for key in keys]

    def entry(self, key: str, depth: int) -> Entry:
        """Generate a map entry or list item, with comments and blank lines above it."""
        entry = Entry(key=key, value=Versions(self.value(depth, in_list=not key)))
        self.decorate(entry)
        return entry

    def decorate(self, entry: Entry) -> None:
        rng, habits = self.rng, self.habits
        if rng.random() < habits.blanks:
            entry.blanks = rng.choice((1, 1, 1, 2))
        if rng.random() < habits.comments:
            entry.above.first = tuple(rng.choices(COMMENTS, k=rng.randint(1, 2)))
        if rng.random() < habits.remarks:
            entry.remark.first = rng.choice(REMARKS)

    def value(self, depth: int, *, in_list: bool = False) -> Any:
        rng = self.rng
        self.budget -= 1
        kind = rng.random() if self.budget > 0 else 1
        if not in_list and rng.random() < 0.03:
            return Scalar("", None)
        if depth < 3 and kind < 0.4:
            is_map = in_list or rng.random() < 0.5
            return self.map(depth + 1) if is_map else self.list(depth + 1)
        if kind < 0.55:
            return self.text()
        if kind < 0.7 or rng.random() < 0.05:
            return self.flow(in_list=in_list)
        return self.scalar()

    def map(self, depth: int, name: str = "") -> Block:
        entries = self.entries(self.keys(self.rng.randint(1, 3)), depth)
        entries[0].blanks = 0
        if self.bases and not self.is_above_base and self.rng.random() < 0.5:
            merged = Versions(self.rng.choice(self.bases))
            entries.insert(0, Entry(key="<<", value=merged, is_fixed=True))
        if name:
            entries.insert(0, _fixed("name", name))
        return Block(self.habits.in_map, entries)

    def list(self, depth: int) -> Block:
        """Generate a list of named maps, unnamed maps or scalars."""
        rng = self.rng
        count = rng.randint(1, 3)
        match rng.choice(("named", "named", "maps", "scalars")):
            case "named":
                values = [self.map(depth, name=f"item-{i}") for i in range(count)]
            case "maps":
                values = [self.map(depth) for _ in range(count)]
            case _:
                values = rng.sample(self.scalars, count)
        entries = [self.item(value) for value in values]
        entries[0].blanks = 0
        return Block(self.habits.list_in_map, entries, self.habits.after_dash)

    def item(self, value: Any) -> Entry:
        entry = Entry(value=Versions(value))
        self.decorate(entry)
        if isinstance(value, Block):
            entry.remark.first = ""
            first = value.entries[0]
            first.is_fixed = True
            first.above.first, first.blanks = (), 0
        return entry

    def like(self, collection: Block | Flow | Text, depth: int) -> Any:
        """Generate a new item for a collection."""
        if isinstance(collection, Text):
            return TextLine(text=Versions(self.text_line(collection)))
        first = collection.entries[0]
        if first.key:
            taken = {entry.key for entry in collection.entries}
            key = self.rng.choice([key for key in KEYS if key not in taken])
            if isinstance(collection, Flow):
                key = self.rng.choice([key for key in FLOW_KEYS if key not in taken])
                return self.flow_entry(self.scalar(in_flow=True), key, collection)
            return self.entry(key, depth)
        if isinstance(collection, Flow):
            return self.flow_entry(self.scalar(in_flow=True), "", collection)
        model = first.value.first
        if not isinstance(model, Block):
            return self.item(self.scalar())
        has_name = model.entries[0].key == "name"
        return self.item(self.map(depth, name=f"new-{len(collection.entries)}" if has_name else ""))

    def scalar(self, *, in_flow: bool = False) -> Scalar:
        if self.aliases and self.rng.random() < 0.3:
            return self.rng.choice(self.aliases)
        return self.rng.choice(self.flow_scalars if in_flow else self.scalars)

    def remark(self) -> str:
        return self.rng.choice(("", *REMARKS))

    def comment(self) -> tuple[str, ...]:
        return tuple(self.rng.choices(COMMENTS, k=self.rng.randint(0, 2)))

    def text_line(self, text: Text) -> str:
        texts = FOLDED if text.style == ">" else TEXTS
        return self.rng.choice(self.rng.choice(texts)) or "new"

    def text(self) -> Text:
        rng = self.rng
        style = rng.choice("|||>")
        texts = rng.choice(FOLDED if style == ">" else TEXTS)
        start = rng.randrange(len(texts) - 1)
        parts = [TextLine(text=Versions(line)) for line in texts[start : start + 4]]
        while not parts[-1].text.first:
            parts.pop()
        if style == "|" and rng.random() < 0.1:
            parts.append(TextLine(text=Versions("   ")))
        parts[-1].is_fixed = True  # blank lines at the end could be layout
        indent = rng.choice((1, 2, 2, 4))
        for part in parts[1:]:
            part.is_padded = rng.random() < 0.3
        return Text(style, Versions(self.chomping()), Versions(indent), parts)

    def chomping(self) -> str:
        return self.rng.choice(("", "", "-", "-" if self.habits.blanks else "+"))

    def flow_entry(self, value: Scalar, key: str, flow: Flow) -> Entry:
        """Generate a flow collection's entry, with comments if it is on its own line."""
        entry = Entry(key=key, value=Versions(value))
        if flow.indent and self.rng.random() < self.habits.remarks:
            entry.remark.first = self.remark()
        if flow.indent and self.rng.random() < self.habits.comments:
            entry.above.first = self.comment()
        return entry

    def flow(self, *, in_list: bool = False) -> Flow:
        """Generate a single-line or multi-line flow collection."""
        rng = self.rng
        scalars = rng.sample(self.flow_scalars, rng.randint(0, 3))
        pad = rng.choice(("", "", " "))
        between = rng.choice((", ", ",", ",  ")) if len(scalars) > 2 else ", "
        flow = Flow("[" + pad, between, pad + "]", [])
        keys = [""] * len(scalars)
        if rng.random() < 0.5:
            flow.opening, flow.closing = "{" + pad, pad + "}"
            keys = rng.sample(FLOW_KEYS, len(scalars))
        if rng.random() < 0.3:
            flow.indent, flow.last_comma = rng.choice((2, 4)), rng.random() < 0.3
            flow.close = 2 if in_list else 0
            flow.note.first = self.remark() if rng.random() < self.habits.remarks else ""
        flow.entries = [
            self.flow_entry(scalar, key, flow) for scalar, key in zip(scalars, keys, strict=True)
        ]
        return flow


def _alias(text: str, *entries: Entry) -> Scalar:
    return Scalar(text, Anchored(entries))
