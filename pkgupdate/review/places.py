"""Find the lines of a document that each decision applies to."""

from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from contextlib import suppress
from functools import cache, lru_cache
from typing import Final, NamedTuple

from pkgupdate.document.config_files.parse import parse_config
from pkgupdate.document.document import Document
from pkgupdate.document.nodes import Entry, Scalar
from pkgupdate.document.values import Typed
from pkgupdate.errors import DocumentError
from pkgupdate.field_paths import Foreign, Path, positional_segments
from pkgupdate.merge.decisions import Decision
from pkgupdate.package.load.locate import entry_at_path
from pkgupdate.review.line_table import TableRow
from pkgupdate.review.package_texts import RESULT
from pkgupdate.util.lines import lines_of

_LONGEST: Final = 800_000
"""Decisions are not located in texts with more characters."""


class _Version(NamedTuple):
    """One version of the document: the row of each of its lines, and its data if it is YAML."""

    rows: Mapping[int, int]
    document: Document | None
    text: str


def table_rows_by_path(
    decisions: Iterable[Decision],
    lines: Mapping[str, Sequence[str]],
    table: Sequence[TableRow],
    *,
    is_yaml: bool,
) -> dict[Path, range]:
    """Map each decision's path to its table rows, omitting decisions that cannot be located.

    lines: of each version of the document.
    """
    decisions = [decision for decision in decisions if decision.path]
    names = [name for name in (RESULT, "local", "upstream", "original") if name in lines]
    hunks = _hunks_in_result(decisions)

    @cache
    def indexed_version(name: str) -> _Version | None:
        return _index_version(name, lines[name], table, is_yaml=is_yaml)

    found: dict[Path, range] = {}
    for decision in decisions:
        path = decision.path
        first = "local" if positional_segments(path) else RESULT  # they are those of the local list
        if path in hunks:
            wanted = [name for name in names if name == RESULT]
        else:
            wanted = sorted(names, key=lambda name: name != first)
        tries = (
            _decision_rows(known, decision, hunks.get(path), len(table))
            for known in map(indexed_version, wanted)
            if known
        )
        rows = next(filter(None, tries), None)
        if rows is None and isinstance(path[-1], Foreign) and "local" in names:
            rows = _added_item_rows(indexed_version("local"), decision, lines, table)
        if rows:
            found[path] = rows
    return found


def _index_version(
    name: str, lines: Sequence[str], table: Sequence[TableRow], *, is_yaml: bool
) -> _Version | None:
    """Index one version; return None if it is too long or is invalid YAML."""
    text = "\n".join(lines)
    if len(text) > _LONGEST:
        return None
    try:
        document = Document(text) if is_yaml else None
    except DocumentError:
        return None
    return _Version({row[name]: n for n, row in enumerate(table) if name in row}, document, text)


def _hunks_in_result(decisions: Iterable[Decision]) -> dict[Path, range]:
    """Return each hunk's line range in the merged text."""
    found: dict[Path, range] = {}
    longer: Counter[Path] = Counter()
    for decision in decisions:
        *text, number = decision.path
        is_hunk = decision.is_about_lines and tuple(text) == (decision.text or ())
        if is_hunk and isinstance(number, int):
            result, local = (
                len(lines_of(side)) if isinstance(side, str) else 0
                for side in (decision.result, decision.local)
            )
            start = number - 1 + longer[tuple(text)]
            found[decision.path] = range(start, start + result)
            longer[tuple(text)] += result - local
    return found


def _decision_rows(
    version: _Version, decision: Decision, hunk: range | None, end: int
) -> range | None:
    """Return the rows that a decision is about, if this version has them.

    hunk: a line range within a text. end: the number of all rows.
    """
    document = version.document
    if decision.config_format and decision.text is None:
        lines = _key_lines(version.text, decision.config_format).get(decision.path)
        return _hunk_rows(version, lines, end) if lines else None
    if document is None or (hunk is not None and decision.text is None):
        return None if hunk is None else _hunk_rows(version, hunk, end)
    entry = entry_at_path(document.root, decision.text or decision.path)
    if entry is None:
        return None
    first, last = _entry_line_range(document, entry)
    if decision.text is not None and document.text[entry.value.start] in "|>":
        start = document.line_number(entry.value.start)
        if hunk is not None:
            return _hunk_rows(version, range(start + hunk.start, start + hunk.stop), end)
        if inner := _line_in_embedded_document(decision, entry):
            first = last = start + inner - 1
    if first not in version.rows:
        return None
    return range(version.rows[first], version.rows.get(last, version.rows[first]) + 1)


def _hunk_rows(version: _Version, hunk: range, end: int) -> range:
    """Return the rows of some lines, and of the corresponding lines in other versions."""
    before = version.rows.get(hunk.start - 1, -1)
    return range(before + 1, max(version.rows.get(hunk.stop, end), before + 2))


def _entry_line_range(document: Document, entry: Entry) -> tuple[int, int]:
    """Return the first and the last line of an entry, from 0."""
    start = (entry.key or entry.value).start
    return document.line_number(start) - 1, document.line_number(
        max(start, entry.value.end - 1)
    ) - 1


def _line_in_embedded_document(decision: Decision, text: Entry) -> int:
    """Return the decision's line within an embedded document, or 0 if not found."""
    below = decision.path[len(decision.text or ()) :]
    if below and isinstance(text.value, Scalar):
        if decision.config_format:
            lines = _key_lines(text.value.text, decision.config_format).get(below)
            return lines.start + 1 if lines else 0
        with suppress(DocumentError):
            inner = _parse_embedded(text.value.text)
            if place := entry_at_path(inner.root, below):
                return inner.line_number((place.key or place.value).start)
    return 0


@lru_cache(4)  # one for each version
def _key_lines(text: str, format: str) -> dict[Path, range]:
    file = parse_config(text, format)
    return dict(file.line_ranges().items()) if file else {}


@lru_cache(1)
def _parse_embedded(text: str) -> Document:
    """Parse an embedded document, cached for consecutive decisions about it."""
    return Document(text)


def _added_item_rows(
    local: _Version | None,
    decision: Decision,
    lines: Mapping[str, Sequence[str]],
    table: Sequence[TableRow],
) -> range | None:
    """Return the first row of a list item that is absent locally."""
    if local is None or local.document is None:
        return None
    around = entry_at_path(local.document.root, decision.path[:-1])
    if around is None:
        return None
    first, last = _entry_line_range(local.document, around)
    rows = range(local.rows.get(first, 0), local.rows.get(last + 1, len(table)))
    added = [number for number in rows if "local" not in table[number]]
    words = _first_words(decision.result if decision.result else decision.upstream)
    for number in added:
        texts = (lines[name][index].strip(" -\"'") for name, index in table[number].items())
        if any(text.startswith(words) for text in texts):
            return range(number, number + 1)
    return range(added[0], added[0] + 1) if added else None


def _first_words(value: object) -> str:
    """Return the start of an item's YAML text."""
    while isinstance(value, Typed | dict | list) and value:
        if isinstance(value, Typed):
            value = value.value
        elif isinstance(value, list):
            value = value[0]
        else:
            key, inner = next(iter(value.items()))
            return f"{key}: {inner}" if isinstance(inner, str) else f"{key}:"
    return str(value).partition("\n")[0]
