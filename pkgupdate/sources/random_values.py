"""Keep generated passwords and certificates stable across renders.

A value that differs between two renders is random, and gets the value that the base has at the
same location. Replacement is by value, so a new webhook receives the existing CA too.
"""

from __future__ import annotations

import base64
import json
import re
import textwrap
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from itertools import groupby
from typing import Final, NamedTuple

from pkgupdate.document import nodes
from pkgupdate.document.document import Document
from pkgupdate.errors import DocumentError
from pkgupdate.printable import printable
from pkgupdate.sources.masking import PLACEHOLDER
from pkgupdate.sources.scalars import (
    Steps,
    from_base64,
    parts_of,
    replaced,
    scalars,
    spelling,
    with_texts,
)
from pkgupdate.sources.source import Files

_TOKEN = re.compile(r"(-----BEGIN [A-Z ]+-----[^-]+-----END [A-Z ]+-----|[\w+/$-]+)")
MIN_WORD: Final = 6
"""Heuristic: shorter random values are replaced only where they are an entire value."""
_CONTEXT: Final = 3
"""Heuristic: a random word in a longer text is located by this many preceding pieces."""


class Stabilized(NamedTuple):
    """The files, and the locations of random values that were kept or are new."""

    files: Files
    kept: list[str]
    new: list[str]


class _Random(NamedTuple):
    file: str
    part: int
    document: Document
    steps: Steps
    scalar: nodes.Scalar
    other: str


def stabilize(first: Files, second: Files, base: Files) -> Stabilized:
    """Replace the random values of `first` by those of the base."""
    found = list(_random_values(first, second))
    previous = _Previous(base, found)
    values: dict[str, str] = {}
    spellings: dict[str, str] = {}
    masked: dict[nodes.Scalar, str] = {}
    for each in found:
        text, source = previous.at(each) or ("", "")
        if PLACEHOLDER.fullmatch(text):  # changed or removed locally, so it cannot be reused
            masked[each.scalar] = text
        elif text:
            spellings[text] = source
            values = _replacements(each.scalar.text, each.other, text) | values
    result = Stabilized(dict(first), [], [])
    for file, in_file in groupby(found, lambda each: each.file):
        texts = [part.text for part in parts_of(first[file])]
        for part, in_part in groupby(in_file, lambda each: each.part):
            edits = {}
            for each in in_part:
                text = masked.get(each.scalar) or _substitute(each.scalar.text, values)
                name = printable(" ".join((*_identity(each.document)[:2], *each.steps[-1:])))
                (result.new if text == each.scalar.text else result.kept).append(name)
                if text != each.scalar.text:
                    edits[each.scalar] = _respell(each, text, spellings)
            texts[part] = replaced(each.document, edits)
        result.files[file] = with_texts(first[file], texts)
    return result


def _random_values(first: Files, second: Files) -> Iterator[_Random]:
    for file in sorted(first.keys() & second.keys()):
        if first[file] == second[file]:
            continue
        for number, (one, other) in enumerate(
            zip(parts_of(first[file]), parts_of(second[file]), strict=False)
        ):
            if one.text == other.text:
                continue
            with suppress(DocumentError):
                ours, theirs = (list(scalars(part.document.root)) for part in (one, other))
                if sorted(s.text for _, s in ours) == sorted(s.text for _, s in theirs):
                    continue  # only the order varies
                twins = dict(theirs)
                for steps, scalar in dict(ours).items():
                    if steps in twins and twins[steps].text != scalar.text:
                        yield _Random(file, number, one.document, steps, scalar, twins[steps].text)


class _Previous:
    """Looks up values in the base by resource and path."""

    def __init__(self, base: Files, found: Sequence[_Random]) -> None:
        self._parts = [(file, part) for file in base if found for part in parts_of(base[file])]
        self._unnamed = {id(each.document) for each in found if each.steps == ("metadata", "name")}

    def at(self, value: _Random) -> tuple[str, str] | None:
        """Return the text and source of a value. A randomly named resource is found by its file."""
        kind, name, namespace = _identity(value.document)
        is_unnamed = id(value.document) in self._unnamed
        matches = []
        for file, part in self._parts:
            if kind in part.text and (file == value.file if is_unnamed else name in part.text):
                with suppress(DocumentError):
                    other = _identity(part.document)
                    if other[0] == kind and (is_unnamed or other[1] == name):
                        matches.append(part.document)
        matches = [each for each in matches if _identity(each)[2] == namespace] or matches
        scalar = dict(scalars(matches[0].root)).get(value.steps) if len(matches) == 1 else None
        return (scalar.text, spelling(matches[0], scalar)) if scalar and scalar.text else None


def _identity(document: Document) -> tuple[str, str, str]:
    data = document.data if isinstance(document.data, dict) else {}
    metadata = data.get("metadata")
    names = metadata if isinstance(metadata, dict) else {}
    return str(data.get("kind", "")), str(names.get("name", "")), str(names.get("namespace", ""))


def _replacements(new: str, other: str, old: str) -> dict[str, str]:
    """Map the random words of a value to the old ones, so that changes around them still apply.

    If the words cannot be located, the entire value is mapped.
    """
    decoded = [from_base64(text) for text in (new, other, old)]
    if all(decoded):
        new, other, old = decoded
    ours, theirs, before = (_TOKEN.split(text) for text in (new, other, old))
    if ours[::2] != theirs[::2]:
        return {new: old}
    found: dict[str, str] = {}
    for index in range(1, len(ours), 2):
        if ours[index] != theirs[index] and ours[index] not in found:
            context = [found.get(piece, piece) for piece in ours[max(0, index - _CONTEXT) : index]]
            words = {
                before[i]
                for i in range(1, len(before), 2)
                if before[max(0, i - _CONTEXT) : i] == context
            }
            # Short words may be fragments of one password, and could occur elsewhere by chance.
            if len(words) != 1 or len(ours[index]) < MIN_WORD or len(min(words)) < MIN_WORD:
                return {new: old}
            found[ours[index]] = words.pop()
    has_fixed_words = any(a == b for a, b in zip(ours[1::2], theirs[1::2], strict=True))
    return found if has_fixed_words else {new: old}


def _substitute(text: str, values: Mapping[str, str]) -> str:
    if text in values:
        return values[text]
    if (plain := from_base64(text)) and (kept := _substitute(plain, values)) != plain:
        if masked := PLACEHOLDER.search(kept):  # encoding would hide it from `record_snapshot`
            return masked[0]
        return base64.b64encode(kept.encode()).decode()
    for new in sorted(values, key=len, reverse=True):
        if len(new) >= MIN_WORD:
            text = text.replace(new, values[new])
    return text


def _respell(value: _Random, text: str, spellings: Mapping[str, str]) -> str:
    """Write a kept value in the style of the render, so that repeating it changes nothing."""
    source = value.document.text[value.scalar.start : value.scalar.end].rstrip()
    if PLACEHOLDER.fullmatch(text):
        return text
    endings = [len(each) - len(each.rstrip("\n")) for each in (text, value.scalar.text)]
    if (
        (block := re.match(r"(\|[+-]?\n)( +)\S", source))
        and endings[0] == endings[1]
        and text == text.lstrip()
    ):
        return block[1] + textwrap.indent(text.rstrip("\n"), block[2], lambda line: line != "\n")
    if value.scalar.style in ("", "'") and re.fullmatch(r"[A-Za-z][\w+/=.:@-]{5,}[\w+/=]", text):
        return f"{value.scalar.style}{text}{value.scalar.style}"
    quoted = json.dumps(text, ensure_ascii=False)
    return quoted if value.scalar.style == '"' else spellings.get(text, quoted)
