"""Embedded files: a recipe as the content of a block scalar in another document."""

from collections.abc import Iterator
from dataclasses import dataclass
from random import Random
from typing import Final

import yaml

from .recipe import LOCAL, MERGED, ORIGINAL, UPSTREAM, VIEWS, Recipe, Seen, Versions
from .recipes import random_recipe
from .wanted import Line, Wanted

BEFORE: Final = ("apiVersion: v1", "kind: ConfigMap", "data:")
AFTER: Final = ("  other: text", "")


@dataclass
class Held:
    """An embedded file. header: the block scalar's header; indent: its indentation."""

    file: Recipe
    header: str
    indent: int

    def view(self, seen: Seen) -> Wanted:
        """Render the outer document with the edits of some sides."""
        pad = " " * self.indent
        lines: list[Line] = [*BEFORE, f"  shop.yaml: {self.header}"]
        for line in self.file.view(seen).lines[:-1]:
            lines.append(pad + line if isinstance(line, str) and line else line)
        return Wanted([*lines, *AFTER])

    def sides(self) -> tuple[str, str, str]:
        return self.view(ORIGINAL).text, self.view(UPSTREAM).text, self.view(LOCAL).text

    def wanted(self) -> Wanted:
        return self.view(MERGED)

    def is_read_from(self, text: str) -> bool:
        return self.file.is_read_from(_held(text))

    def is_sound(self) -> bool:
        """Return whether the file is valid and PyYAML reads its text from the string.

        With ``|-``, a string at the end of the file may lose its final newline.
        """
        return (
            self.file.is_sound()
            and self.is_read_from(self.wanted().text)
            and all(
                _held(self.view(seen).text).rstrip("\n") == self.file.view(seen).text.rstrip("\n")
                for seen in VIEWS
            )
        )

    def smaller(self, start: int = 0) -> Iterator[Held]:
        return (Held(file, self.header, self.indent) for file in self.file.smaller(start))


def _held(text: str) -> str:
    """Return the embedded string of an outer document."""
    held: str = yaml.load(text, yaml.CSafeLoader)["data"]["shop.yaml"]
    return held


def random_held(rng: Random) -> Held:
    """Generate an embedded file with non-colliding edits on both sides."""
    file = random_recipe(rng)
    file.newline, file.bom, file.last_newline = "\n", "", Versions(True)
    for document in reversed(file.documents):
        document.end = Versions(())  # in most strings, blank lines at the end are none of the text
        if not document.added and not document.deleted:
            break
    if any(file.view(seen).text.count("\n") < 2 for seen in VIEWS):
        return random_held(rng)  # one line may be any text
    return Held(file, rng.choice(("|", "|", "|-", "|+")), rng.choice((3, 4, 4, 6)))
