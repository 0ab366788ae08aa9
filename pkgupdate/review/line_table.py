"""Align several versions of a text, so that each row has the same line or field."""

from collections.abc import Mapping, Sequence

from pkgupdate.document.alignment import align

type TableRow = dict[str, int]
"""The index of a line in each version that has it."""


def line_table(versions: Mapping[str, Sequence[str]]) -> list[TableRow]:
    """Return the rows of the table, in the order of the lines of every version.

    All versions are aligned to the first, which should be the most important.
    """
    sides = {name: lines for name, lines in versions.items() if lines}
    if not sides:
        return []
    (first, base), *others = sides.items()
    rows: list[TableRow] = [{first: index} for index in range(len(base))]
    added: dict[int, dict[str, list[int]]] = {}
    for name, lines in others:
        matches = {j: i for i, j in _match_lines(base, lines)}
        place = 0
        for index in range(len(lines)):
            if index in matches:
                place = matches[index] + 1
                rows[place - 1][name] = index
            else:
                added.setdefault(place, {}).setdefault(name, []).append(index)
    table: list[TableRow] = []
    for place in range(len(base) + 1):
        if new := added.get(place):
            texts = {name: [sides[name][i] for i in places] for name, places in new.items()}
            table += ({n: new[n][i] for n, i in row.items()} for row in line_table(texts))
        table += rows[place : place + 1]
    return table


def _match_lines(base: Sequence[str], lines: Sequence[str]) -> list[tuple[int, int]]:
    """Match equal lines, then the lines between them that have the same key."""
    pairs = align(base, lines)
    found = list(pairs)
    i = j = 0
    for a, b in [*pairs, (len(base), len(lines))]:
        if i < a and j < b:
            left, right = (
                [_key_or_indent(line) for line in part] for part in (base[i:a], lines[j:b])
            )
            found += ((i + x, j + y) for x, y in align(left, right))
        i, j = a + 1, b + 1
    return sorted(found)


def _key_or_indent(line: str) -> str:
    """Return a line's key, or its indentation if it has none."""
    key, colon, _ = line.partition(":")
    return key if colon else line[: len(line) - len(line.lstrip(" -"))]
