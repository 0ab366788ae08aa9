"""What happened to a fleet, on one page: packages in which the same happened share a line."""

from __future__ import annotations

import io
from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from typing import TYPE_CHECKING, Final, TypeAlias

from pkgupdate.fleet.outcome import Outcome, State, total
from pkgupdate.merge.decisions import Kind
from pkgupdate.printable import printable
from pkgupdate.regex import regex
from pkgupdate.report.display import columns, count, some, table_in
from pkgupdate.report.fitting import Page
from pkgupdate.report.report import NAMES, short_ref
from pkgupdate.report.text import details

if TYPE_CHECKING:
    from pkgupdate.report.report import Report

_COUNTED: Final = (Kind.APPLIED, Kind.COLLISION)
_HEAD: Final = (
    *("RESULT", "PACKAGES", "UPSTREAM", "FROM", "TO", "FILES"),
    *(NAMES[kind].upper() for kind in _COUNTED),
    "WHO",
)
_ARRIVES: Final = regex(r"(?:Would apply|Applied) \(")
_ROW: Final = regex(r"\n  (?! )")
"""What begins what is told of a resource."""
_Known: TypeAlias = "dict[tuple[str, ...], tuple[str, set[str]]]"
"""By the names of resources: the first package in which these changed, and what is told of each."""
_ORDER: Final = {state: number for number, state in enumerate(State)}


def short_names(addresses: Iterable[str]) -> dict[str, str]:
    """Addresses, each without the part that all of them have in common."""
    names = sorted(set(addresses))
    folders = [name.split("/")[:-1] for name in names]
    shared = 0
    while folders and all(len(f) > shared and f[shared] == folders[0][shared] for f in folders):
        shared += 1
    return {name: "/".join(name.split("/")[shared:]).removesuffix(".git") for name in names}


def place(repository: str, directory: str, short: Mapping[str, str], branch: str = "") -> str:
    """``team-a/config:apps/shop``. branch: if not the default one; ``team-a/config@v1:…``."""
    beside = f"@{branch}" if branch else ""
    return printable(f"{short.get(repository, repository)}{beside}:{directory or '.'}")


def who(outcome: Outcome, short: Mapping[str, str]) -> str:
    """The place of the package."""
    branch = "" if outcome.is_default else outcome.base
    return place(outcome.repository, outcome.directory, short, branch)


def text_details(report: Report, width: int) -> str:
    """What arrives and collides, as a report tells it."""
    page = Page(width)
    told = page.render(details(report, page, verbose=False)).strip()
    return "\n\n".join(filter(None, (told, *(f"note: {printable(n)}" for n in report.notes))))


def names_table(width: int | None, rows: Sequence[Sequence[str]]) -> str:
    """A table with its head, in whose last column are names.

    width: as `table_in` takes it. Where the table is wider, names stand below their rows.
    """
    from textwrap import wrap

    lines = columns(rows)
    if width is None or max(map(len, lines)) <= width:
        return "\n".join(lines)
    head, *others = rows
    first, told = table_in(width, head[:-1], [row[:-1] for row in others])
    lines = [first] if first else []
    for line, row in zip(told, others, strict=True):
        names = wrap(row[-1], width - 2, break_on_hyphens=False, break_long_words=False)
        lines += [line, *(f"  {part}" for part in names)]
    return "\n".join(lines)


def version_text(ref: str) -> str:
    """The ref without the directory that tags may begin with, as the table names that."""
    return printable(short_ref(ref).rpartition("/")[2]) or "-"


def rows_of(
    outcomes: Iterable[Outcome], short: Mapping[str, str], *, verbose: bool = False
) -> list[tuple[str, ...]]:
    """A table with its head: a row for all packages in which the same happened."""
    alike: dict[tuple[object, ...], list[Outcome]] = defaultdict(list)
    outcomes = list(outcomes)
    upstreams = short_names(o.upstream for o in outcomes if o.upstream)
    for outcome in outcomes:
        counts = tuple(outcome.counts.get(kind, 0) for kind in _COUNTED)
        versions = (outcome.upstream, outcome.from_ref, outcome.to_ref)
        alike[_ORDER[outcome.state], *versions, outcome.files, *counts].append(outcome)
    rows: list[tuple[str, ...]] = [_HEAD]
    for _, members in sorted(alike.items(), key=lambda item: item[0][:2]):
        first = members[0]
        numbers = (first.files, *(first.counts.get(kind, 0) for kind in _COUNTED))
        names = sorted(who(outcome, short) for outcome in members)
        rows.append(
            (
                first.state.value,
                str(len(members)),
                printable(upstreams.get(first.upstream, "-")),
                version_text(first.from_ref),
                version_text(first.to_ref),
                *(str(number or "-") for number in numbers),
                some(names, everybody=verbose),
            )
        )
    return rows


def render_outcomes(
    outcomes: Sequence[Outcome], short: Mapping[str, str], width: int | None, *, verbose: bool
) -> str:
    """For people: what arrives, if the outcomes tell it; the table; the whole in one line.

    width: of the terminal, if there is one.
    """
    alike: dict[str, list[str]] = defaultdict(list)
    for outcome in outcomes:
        if outcome.details:
            alike[outcome.details].append(who(outcome, short))
    text = io.StringIO()
    known: _Known = {}
    for told, names in alike.items():
        told = told if verbose else _without_known(told, min(names), known)
        text.write(f"==> {some(sorted(names), everybody=verbose)} <==\n\n{told}\n\n")
    if outcomes:
        text.write(f"{names_table(width, rows_of(outcomes, short, verbose=verbose))}\n\n")
    for outcome in outcomes:
        for name in map(printable, outcome.taken_over):
            text.write(f"{who(outcome, short)}: {name} has commits of others; left alone\n")
    text.write(f"{summary(outcomes)}\n")
    return text.getvalue()


def _without_known(told: str, name: str, known: _Known) -> str:
    """What happened in a package, without most of what arrives there as it does in another one.

    known: what was told of others, and takes this, too.
    """
    blocks = told.split("\n\n")
    for place, block in enumerate(blocks):
        if not _ARRIVES.match(block):
            continue
        head, *rows = _ROW.split(block)
        names = tuple(row.partition("\n")[0].partition("  ")[0].partition(" (")[0] for row in rows)
        texts = [" ".join(row.split()) for row in rows]
        first, theirs = known.setdefault(names, (name, {*texts}))
        others = [row for row, text in zip(rows, texts, strict=True) if text not in theirs]
        if first != name and 2 * len(others) <= len(rows):
            rest = " but for these" if others else ""
            blocks[place] = "\n  ".join([f"{head}; as in {first}{rest}", *others])
    return "\n\n".join(blocks)


def summary(outcomes: Sequence[Outcome]) -> str:
    """``2,000 packages: 3 failed, 1997 handed in.``"""
    parts = ", ".join(f"{number} {state}" for state, number in total(outcomes).items())
    return f"{count(len(outcomes), 'package')}{': ' if parts else ''}{parts}."
