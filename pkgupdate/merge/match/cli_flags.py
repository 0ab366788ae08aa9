"""Options in `args` and `command`: what they are called, and the values that they take along."""

from __future__ import annotations

from itertools import pairwise
from typing import Final, TypeGuard

from pkgupdate.document.values import Value
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.slots import freeze
from pkgupdate.regex import regex

_OPTION: Final = regex("--?[A-Za-z]")
_SHELL: Final = regex("(.*/)?[a-z]*sh")
_RUNS: Final = regex("-[a-z]*c")
"""The option of a shell before what it shall run: `-c`, or `-ec`."""


def is_option(item: Value) -> TypeGuard[str]:
    """Is it ``-x`` or ``--name``, perhaps with a value? No ``-1`` is, nor ``---``."""
    return isinstance(item, str) and _OPTION.match(item) is not None


def are_two_options(a: Value, b: Value) -> bool:
    """Do both give a value, but to different keys?"""
    texts = [text for text in (a, b) if is_option(text)]
    keys = {text.partition("=")[0] for text in texts if "=" in text}
    return len(keys) == 2


def is_option_of(a: str, b: str) -> bool:
    """Do both give a value to one key, as in ``--port=80`` and ``--port=81``?"""
    option, separator, _ = a.partition("=")
    return bool(separator) and b.startswith(option + separator)


def has_script(items: list[Value]) -> bool:
    """Does it give a shell something to run, as in ``sh -c "a && b"``?

    The shell itself may stand elsewhere (in `command`, not in `args`): then blanks tell a script.
    """
    return any(
        isinstance(option, str)
        and isinstance(script, str)
        and _RUNS.fullmatch(option) is not None
        and (len(script.split()) > 1 or (isinstance(shell, str) and _SHELL.fullmatch(shell)))
        for shell, option, script in zip(["", *items], items, items[1:], strict=False)
    )


def option_name(item: Value) -> str:
    """`--port` of `--port=80`; nothing of `--set=a=b`, which may well come again."""
    name, _, value = item.partition("=") if isinstance(item, str) else ("", "", "")
    return name if is_option(name) and value and "=" not in value else ""


def may_take_next(items: list[Value], place: int) -> bool:
    """Is it an option such as ``--set``, which may come again with another argument behind it?"""
    item, behind = items[place], items[place + 1 : place + 2]
    return (
        is_option(item)
        and "=" not in item
        and any(not is_option(b) and not isinstance(b, dict | list) for b in behind)
    )


def options_with_values(items: Sides[list[Value]]) -> set[Value]:
    """The options that have a word of their own behind them wherever they stand.

    A word that stands without any option on another side is not its own.
    """
    if not any(is_option(item) for side in items for item in side):
        return set()
    alone = [
        {
            freeze(item)
            for place, item in enumerate(s)
            if not place or not may_take_next(s, place - 1)
        }
        for s in items
    ]
    found: dict[bool, set[Value]] = {True: set(), False: set()}
    for side in items:
        for place, item in enumerate(side):
            if is_option(item) and "=" not in item:
                is_valued = may_take_next(side, place) and not any(
                    freeze(side[place + 1]) in words and item not in other
                    for words, other in zip(alone, items, strict=True)
                )
                found[is_valued].add(item)
    return found[True] - found[False]


def with_their_values(valued: set[Value], items: list[Value]) -> list[tuple[int, ...]]:
    """The positions of items, those of an option and its value together."""
    units: list[tuple[int, ...]] = []
    place = 0
    while place < len(items):
        item = items[place]
        length = 2 if isinstance(item, str) and item in valued else 1
        units.append(tuple(range(place, place + length)))
        place += length
    return units


def edited_options(items: Sides[list[Value]], rows: list[Sides[int | None]]) -> list[int]:
    """The rows of options that one side deleted, while the other one gave them another value."""
    found = []
    for number, (row, behind) in enumerate(pairwise(rows)):
        left = [
            (side, i, k)
            for side, i, k in zip(items[1:], row[1:], behind[1:], strict=True)
            if i is not None and k is not None
        ]
        if row.count(None) == behind.count(None) == 1 == len(left):
            (side, i, k), old = left[0], items.original
            if row.original is not None and behind.original == row.original + 1:
                is_same = may_take_next(old, row.original) and old[row.original] == side[i]
                if is_same and old[behind.original] != side[k]:
                    found.append(number)
    return found
