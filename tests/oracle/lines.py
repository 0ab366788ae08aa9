"""Real manifests that both sides edit line by line, far enough apart not to collide.

PyYAML supplies the line numbers. The edits are typical ones: change a value, add an inline or head
comment, add a key, delete an entry or item, copy a list item, edit a line of a string. Merge keys
are never edited (docs/merge-rules.md, Lists), and no edit makes the owner of a comment ambiguous.
"""

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from functools import cached_property
from itertools import pairwise
from pathlib import Path
from random import Random
from typing import Any, Final, Literal, NamedTuple

import yaml

from .values import readings
from .wanted import Gap, Line, Wanted

type Side = Literal["upstream", "local"]

APART: Final = 3
"""Untouched lines between two edits."""

IDENTITY: Final = frozenset((
    "apiVersion", "kind", "name", "namespace", "generateName", "key", "ip", "port", "containerPort",
    "protocol", "mountPath", "devicePath", "hostname", "topologyKey", "whenUnsatisfiable", "type",
    "uid", "path", "value", "group", "image", "alert", "record", "id", "job_name", "role", "member",
    "host", "title", "displayName", "resources", "matchers", "matches", "match",
))  # fmt: skip
"""Keys by which something may find its partner, here or in a list of unknown kind."""

SOURCES: Final = frozenset((
    "awsElasticBlockStore", "azureDisk", "azureFile", "cephfs", "cinder", "configMap", "csi",
    "downwardAPI", "emptyDir", "ephemeral", "fc", "flexVolume", "flocker", "gcePersistentDisk",
    "gitRepo", "glusterfs", "hostPath", "image", "iscsi", "nfs", "persistentVolumeClaim",
    "photonPersistentDisk", "portworxVolume", "projected", "quobyte", "rbd", "scaleIO", "secret",
    "storageos", "vsphereVolume",
))  # fmt: skip
"""Of volumes. One has a single source, so that a new key beside it is no field of its own."""

_PLAIN: Final = re.compile(r"[A-Za-z0-9][A-Za-z0-9 ./_-]*")
_COMMENT: Final = re.compile(r"[ \t]*#")


@dataclass(frozen=True)
class LineEdit:
    """Replaces the lines `start:end` with `new`. gap: the removed blank lines above."""

    side: Side
    start: int
    end: int
    new: tuple[str, ...] = ()
    gap: int | None = None


@dataclass(frozen=True)
class LineCase:
    """A manifest with the edits of both sides."""

    lines: tuple[str, ...]
    edits: tuple[LineEdit, ...]

    def _with(self, *sides: Side) -> Wanted:
        out: list[Line] = []
        position = 0
        for edit in self.edits:
            if edit.side in sides:
                out += self.lines[position : edit.start]
                out += edit.new
                position = edit.end
                if edit.gap is not None and edit.side == "upstream":
                    out.append(Gap(edit.gap))
        return Wanted([*out, *self.lines[position:]])

    def sides(self) -> tuple[str, str, str]:
        return self._with().text, self._with("upstream").text, self._with("local").text

    def wanted(self) -> Wanted:
        return self._with("upstream", "local")

    def is_read_from(self, text: str) -> bool:
        return readings(text) == readings(self.wanted().text)

    def is_sound(self) -> bool:
        edits = self.edits
        if any(b.start - a.end < APART for a, b in pairwise(edits)):
            return False
        try:
            meanings = [list(yaml.load_all(text, Loader)) for text in self.sides()]
            return meanings[0] != [None] and bool(list(yaml.load_all(self.wanted().text, Loader)))
        except yaml.YAMLError:
            return False

    def smaller(self, start: int = 0) -> Iterator[LineCase]:
        """Yield copies without one edit, or without some unedited lines."""
        ways: list[tuple[int, int]] = []
        for size in (64, 16, 8, 4, 3, 2, 1):
            for first in range(len(self.lines) - size + 1):
                if all(e.end <= first or e.start >= first + size for e in self.edits):
                    ways.append((first, size))
        for number in range(start, len(self.edits) + len(ways)):
            if number < len(self.edits):
                others = self.edits[:number] + self.edits[number + 1 :]
                yield replace(self, edits=others)
            else:
                yield self._without(*ways[number - len(self.edits)])

    def _without(self, first: int, size: int) -> LineCase:
        edits = tuple(
            edit
            if edit.end <= first
            else replace(edit, start=edit.start - size, end=edit.end - size)
            for edit in self.edits
        )
        return LineCase(self.lines[:first] + self.lines[first + size :], edits)


class Loader(yaml.CSafeLoader):
    """PyYAML's loader, except that duplicate keys are errors."""

    def construct_mapping(self, node: yaml.MappingNode, deep: bool = False) -> dict[Any, Any]:
        keys = [key.value for key, _ in node.value if isinstance(key, yaml.ScalarNode)]
        if len({*keys}) < len(keys):
            raise yaml.YAMLError("a key repeats")
        return super().construct_mapping(node, deep)


class Spot(NamedTuple):
    """A block-style entry and its lines.

    start: the first line of its head comments. first, column: the position of its key or dash.
    is_beside: a different entry's dash precedes it on the line.
    """

    start: int
    first: int
    end: int
    column: int
    is_beside: bool
    key: str
    value: yaml.Node
    siblings: tuple[str, ...]


class Manifest:
    """A real file, and where it can be edited."""

    def __init__(self, text: str) -> None:
        self.lines = text.split("\n")
        self.spots = [
            spot
            for document in yaml.compose_all(text, yaml.CSafeLoader)
            if document is not None
            for spot in self._spots(document)
        ]

    def _spots(self, node: yaml.Node) -> Iterator[Spot]:
        if isinstance(node, yaml.ScalarNode) or node.flow_style:
            return
        is_map = isinstance(node, yaml.MappingNode)
        for item in node.value:
            key, value = item if is_map else (None, item)
            yield from self._spot(node, key, value)
            if not isinstance(value, yaml.SequenceNode) or not key or key.value not in IDENTITY:
                yield from self._spots(value)

    def _spot(self, node: yaml.Node, key: yaml.Node | None, value: yaml.Node) -> Iterator[Spot]:
        mark = (key or value).start_mark
        line, column = mark.line, mark.column
        before = self.lines[line][:column]
        if key is None:
            if before.strip() != "-":
                return  # an item below its dash, or a list in a list
            column, before = before.index("-"), ""
        start = line
        while not before.strip() and start and self._is_comment(start - 1):
            start -= 1
        name = key.value if isinstance(key, yaml.ScalarNode) else ""
        end = self._end(value, line)
        keys = [entry[0] if isinstance(entry, tuple) else entry for entry in node.value]
        names = tuple(k.value if isinstance(k, yaml.ScalarNode) else "" for k in keys)
        yield Spot(start, line, end, column, bool(before.strip()), name, value, names)

    def _is_comment(self, line: int) -> bool:
        return _COMMENT.match(self.lines[line]) is not None

    def _end(self, node: yaml.Node, line: int) -> int:
        """Return the line after a value's last line."""
        while not isinstance(node, yaml.ScalarNode) and not node.flow_style and node.value:
            last = node.value[-1]
            key, node = last if isinstance(last, tuple) else (None, last)
            line = (key or node).start_mark.line
        if node.end_mark.index == node.start_mark.index:
            return line + 1
        end = node.end_mark.line + (node.end_mark.column > 0)
        header = self.lines[node.start_mark.line][node.start_mark.column :]
        if re.match(r"[|>]\d*\+", header):
            return end  # blank lines belong to it
        while end > line + 1 and (not self.lines[end - 1].strip() or end > len(self.lines)):
            end -= 1
        return max(end, line + 1)

    @cached_property
    def _deep_comments(self) -> list[int]:
        """Return, for each line, the column of the next content if it is a comment, or -1."""
        columns = [-1]
        for line in reversed(self.lines):
            if line.strip():
                columns.append(len(line) - len(line.lstrip()) if _COMMENT.match(line) else -1)
            else:
                columns.append(columns[-1])
        return columns[::-1]

    def case(self, rng: Random) -> LineCase | None:
        """Make one to three edits on each side; None if there is no room for one each."""
        wanted: list[Side] = ["upstream", "local"]
        wanted += ["upstream"] * rng.randint(0, 2) + ["local"] * rng.randint(0, 2)
        edits: list[LineEdit] = []
        for number, side in enumerate(wanted):
            for _ in range(10):
                edit = self._edit(rng, side, number)
                if edit and all(
                    edit.start - other.end >= APART or other.start - edit.end >= APART
                    for other in edits
                ):
                    edits.append(edit)
                    break
        edits.sort(key=lambda edit: edit.start)
        if len({edit.side for edit in edits}) < 2:
            return None
        return LineCase(tuple(self.lines), tuple(edits))

    def _edit(self, rng: Random, side: Side, number: int) -> LineEdit | None:
        spot = rng.choice(self.spots)
        make = rng.choice(
            (self._value, self._value, self._remark, self._comment, self._key, self._delete,
             self._copy, self._text, self._text)
        )  # fmt: skip
        return make(rng, side, spot, f"{side}{number}")

    def _value(self, rng: Random, side: Side, spot: Spot, mark: str) -> LineEdit | None:
        """Change a scalar."""
        node = spot.value
        if not isinstance(node, yaml.ScalarNode) or spot.key in IDENTITY:
            return None
        start, end = node.start_mark, node.end_mark
        if start.line != end.line or start.line != spot.first or not node.value:
            return None
        line = self.lines[spot.first]
        old = line[start.column : end.column]
        if node.style in ("'", '"'):
            new = f"{old[:-1]}-{mark}{old[-1]}"
        elif old.isdigit():
            new = str(int(old) + 1 + len(mark))
        elif _PLAIN.fullmatch(old):
            new = f"{old}-{mark}"
        else:
            return None
        changed = line[: start.column] + new + line[end.column :]
        return LineEdit(side, spot.first, spot.first + 1, (changed,))

    def _remark(self, rng: Random, side: Side, spot: Spot, mark: str) -> LineEdit | None:
        """Add an inline comment to an entry whose value is on the same line."""
        line = self.lines[spot.first]
        if not isinstance(spot.value, yaml.ScalarNode) or spot.end != spot.first + 1:
            return None
        if " #" in line or line.endswith(" ") or not spot.value.value:
            return None
        return LineEdit(side, spot.first, spot.first + 1, (f"{line} # {mark}",))

    def _comment(self, rng: Random, side: Side, spot: Spot, mark: str) -> LineEdit | None:
        """Add a comment above an entry."""
        if spot.is_beside or spot.start != spot.first or not spot.first:
            return None
        if self._is_comment(spot.first - 1) or not self.lines[spot.first - 1].strip():
            return None
        return LineEdit(side, spot.first, spot.first, (" " * spot.column + f"# ---- {mark} ----",))

    def _key(self, rng: Random, side: Side, spot: Spot, mark: str) -> LineEdit | None:
        """Add a key after a map entry."""
        if not spot.key or self._deep_comments[spot.end] > spot.column:
            return None
        if SOURCES.intersection(spot.siblings):
            return None
        value = rng.choice(("1", "true", "text", "'quoted'", '"double"', "[a, b]", "{a: 1}"))
        return LineEdit(side, spot.end, spot.end, (" " * spot.column + f"{mark}: {value}",))

    def _delete(self, rng: Random, side: Side, spot: Spot, mark: str) -> LineEdit | None:
        """Delete an entry with its block, its comments and the blank lines above.

        If a list loses half of its items, the enclosing item may no longer match.
        """
        if spot.is_beside or spot.key in IDENTITY | {"metadata"}:
            return None
        if len(spot.siblings) < (2 if spot.key else 3):
            return None
        if self._deep_comments[spot.end] > spot.column:
            return None
        start = spot.start
        while start and not self.lines[start - 1].strip():
            start -= 1
        if not start or self._is_comment(start - 1):
            return None
        return LineEdit(side, start, spot.end, gap=spot.start - start)

    def _copy(self, rng: Random, side: Side, spot: Spot, mark: str) -> LineEdit | None:
        """Copy a list item under a different name.

        A copy that mounts a volume would block upstream's deletion of it (rule `delete-edit`).
        """
        if spot.key or self._deep_comments[spot.end] > spot.column:
            return None
        lines = self.lines[spot.first : spot.end]
        if any("&" in line or "mountPath:" in line for line in lines):
            return None
        if isinstance(spot.value, yaml.MappingNode):
            names = [k for k, _ in spot.value.value if k.value == "name"]
            line = names[0].start_mark.line - spot.first if names else -1
            if line < 0 or not re.search(r"name: [\w-]+$", lines[line]):
                return None
            lines[line] += f"-{mark}"
        elif len(lines) > 1 or not re.fullmatch(r" *- +[A-Za-z][\w./-]*", lines[0]):
            return None
        else:
            lines[0] += f"-{mark}"
        return LineEdit(side, spot.end, spot.end, tuple(lines))

    def _text(self, rng: Random, side: Side, spot: Spot, mark: str) -> LineEdit | None:
        """Change, add or delete a line of a multi-line string."""
        node = spot.value
        if not isinstance(node, yaml.ScalarNode) or node.style != "|" or spot.end - spot.first < 4:
            return None
        line = rng.randrange(node.start_mark.line + 2, spot.end - 1)
        old = self.lines[line]
        if not old.strip():
            return None
        match rng.randrange(3):
            case 0:
                return LineEdit(side, line, line + 1, (f"{old} {mark}",))
            case 1:
                return LineEdit(side, line, line, (f"{old} {mark}",))
            case _ if self.lines[line + 1].lstrip()[:1] in ("}", "]"):
                return None  # of JSON, it would leave a comma at the end, which goes in a merge
            case _:
                return LineEdit(side, line, line + 1)


def line_case(rng: Random, choices: Sequence[Manifest]) -> LineCase:
    """Build a case from one of the manifests. Raises ValueError if too few can be edited."""
    for _ in range(1000):
        if case := rng.choice(choices).case(rng):
            return case
    raise ValueError("no manifest has room for edits by both sides")


def manifests(*folders: Path, most_lines: int = 400) -> list[Manifest]:
    """List the manifests below the folders that can be edited by line, sorted by path."""
    found: dict[str, Manifest] = {}
    for path in sorted(path for folder in folders for path in folder.rglob("*.y*ml")):
        try:
            text = path.read_text(encoding="utf-8")
            if "\r" in text or text in found or text.count("\n") > most_lines:
                continue
            if "\nsops:" in text:
                continue  # one value
            if text.rstrip("\n").rpartition("\n")[2].isspace():
                continue  # whether these blanks belong to a text above changes with what is added
            list(yaml.load_all(text, Loader))
            if any(isinstance(event, yaml.AliasEvent) for event in yaml.parse(text, Loader)):
                continue  # recipes have them
            manifest = Manifest(text)
        except OSError, ValueError, yaml.YAMLError:
            continue
        if len(manifest.spots) > 5:
            found[text] = manifest
    return list(found.values())
