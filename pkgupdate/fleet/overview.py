"""Summarize a fleet's outcomes as text. Packages with the same result share a row."""

from __future__ import annotations

import io
from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from typing import TYPE_CHECKING, Final, TypeAlias

from pkgupdate.bot.states import UpdateState
from pkgupdate.fleet.outcome import PackageOutcome, count_states
from pkgupdate.merge.decisions import Kind
from pkgupdate.report.display import align_columns, count, fit_table
from pkgupdate.report.fitting import Page
from pkgupdate.report.report import NAMES, short_ref
from pkgupdate.report.text import render_text_details
from pkgupdate.secrets.printable import printable
from pkgupdate.util.listing import abbreviate_names
from pkgupdate.util.regex import regex

if TYPE_CHECKING:
    from pkgupdate.report.report import Report

_COUNTED: Final = (Kind.APPLIED, Kind.COLLISION)
_HEAD: Final = (
    *("RESULT", "PACKAGES", "UPSTREAM", "FROM", "TO", "FILES"),
    *(NAMES[kind].upper() for kind in _COUNTED),
    "WHO",
)
_APPLIED_HEADING: Final = regex(r"(?:Would apply|Applied) \(")
_ROW: Final = regex(r"\n  (?! )")
"""Starts the changes of a resource in a report."""
_Known: TypeAlias = "dict[tuple[str, ...], tuple[str, set[str]]]"
"""Maps a set of changed resources to the first package with that set, and its report rows."""
_ORDER: Final = {state: number for number, state in enumerate(UpdateState)}


def short_names(addresses: Iterable[str]) -> dict[str, str]:
    """Strip the common prefix from addresses."""
    names = sorted(set(addresses))
    folders = [name.split("/")[:-1] for name in names]
    shared = 0
    while folders and all(len(f) > shared and f[shared] == folders[0][shared] for f in folders):
        shared += 1
    return {name: "/".join(name.split("/")[shared:]).removesuffix(".git") for name in names}


def format_location(
    repository: str, directory: str, short: Mapping[str, str], branch: str = ""
) -> str:
    """Format `team-a/config:apps/shop`, or `team-a/config@v1:apps/shop` with a branch."""
    suffix = f"@{branch}" if branch else ""
    return printable(f"{short.get(repository, repository)}{suffix}:{directory or '.'}")


def package_label(outcome: PackageOutcome, short: Mapping[str, str]) -> str:
    """Format the location of an outcome's package."""
    branch = "" if outcome.is_default else outcome.base
    return format_location(outcome.repository, outcome.directory, short, branch)


def text_details(report: Report, width: int) -> str:
    """Render a report's changes, collisions and notes."""
    page = Page(width)
    rendered = page.render(render_text_details(report, page, verbose=False)).strip()
    return "\n\n".join(filter(None, (rendered, *(f"note: {printable(n)}" for n in report.notes))))


def render_name_table(width: int | None, rows: Sequence[Sequence[str]]) -> str:
    """Render a table whose last column holds names. They wrap below the rows if it is too wide."""
    from textwrap import wrap

    lines = align_columns(rows)
    if width is None or max(map(len, lines)) <= width:
        return "\n".join(lines)
    head, *others = rows
    first, rendered = fit_table(width, head[:-1], [row[:-1] for row in others])
    lines = [first] if first else []
    for line, row in zip(rendered, others, strict=True):
        names = wrap(row[-1], width - 2, break_on_hyphens=False, break_long_words=False)
        lines += [line, *(f"  {part}" for part in names)]
    return "\n".join(lines)


def version_text(ref: str) -> str:
    """Shorten a ref, dropping a tag's directory prefix."""
    return printable(short_ref(ref).rpartition("/")[2]) or "-"


def outcome_table_rows(
    outcomes: Iterable[PackageOutcome], short: Mapping[str, str], *, verbose: bool = False
) -> list[tuple[str, ...]]:
    """Return a header row, and one row for each group of identical outcomes."""
    groups: dict[tuple[object, ...], list[PackageOutcome]] = defaultdict(list)
    outcomes = list(outcomes)
    upstreams = short_names(o.upstream for o in outcomes if o.upstream)
    for outcome in outcomes:
        counts = tuple(outcome.counts.get(kind, 0) for kind in _COUNTED)
        versions = (outcome.upstream, outcome.from_ref, outcome.to_ref)
        groups[_ORDER[outcome.state], *versions, outcome.files, *counts].append(outcome)
    rows: list[tuple[str, ...]] = [_HEAD]
    for _, members in sorted(groups.items(), key=lambda item: item[0][:2]):
        first = members[0]
        numbers = (first.files, *(first.counts.get(kind, 0) for kind in _COUNTED))
        names = sorted(package_label(outcome, short) for outcome in members)
        rows.append(
            (
                first.state.value,
                str(len(members)),
                printable(upstreams.get(first.upstream, "-")),
                version_text(first.from_ref),
                version_text(first.to_ref),
                *(str(number or "-") for number in numbers),
                abbreviate_names(names, everybody=verbose),
            )
        )
    return rows


def render_outcomes(
    outcomes: Sequence[PackageOutcome],
    short: Mapping[str, str],
    width: int | None,
    *,
    verbose: bool,
) -> str:
    """Render the details, the table and the summary. `width` is None without a terminal."""
    groups: dict[str, list[str]] = defaultdict(list)
    for outcome in outcomes:
        if outcome.details:
            groups[outcome.details].append(package_label(outcome, short))
    text = io.StringIO()
    known: _Known = {}
    for rendered, names in groups.items():
        rendered = rendered if verbose else _omit_repeated_changes(rendered, min(names), known)
        text.write(
            f"==> {abbreviate_names(sorted(names), everybody=verbose)} <==\n\n{rendered}\n\n"
        )
    if outcomes:
        text.write(
            f"{render_name_table(width, outcome_table_rows(outcomes, short, verbose=verbose))}\n\n"
        )
    for outcome in outcomes:
        for name in map(printable, outcome.taken_over):
            text.write(f"{package_label(outcome, short)}: {name} has manual commits; left alone\n")
    for remark, names in _packages_by_remark(outcomes, short).items():
        text.write(f"{abbreviate_names(sorted(names), everybody=verbose)}: {printable(remark)}\n")
    text.write(f"{summary_line(outcomes)}\n")
    return text.getvalue()


def _packages_by_remark(
    outcomes: Sequence[PackageOutcome], short: Mapping[str, str]
) -> dict[str, list[str]]:
    """Group the packages by the reasons for a review, and by their notes."""
    packages = defaultdict(list)
    for outcome in outcomes:
        if outcome.verdict and outcome.verdict.reasons:
            packages[f"verdict: {outcome.verdict.text}"].append(package_label(outcome, short))
        if outcome.note:
            packages[outcome.note].append(package_label(outcome, short))
    return packages


def _omit_repeated_changes(rendered: str, name: str, known: _Known) -> str:
    """Omit applied changes shown for an earlier package, if at least half of them are the same.

    Records this package in `known`.
    """
    blocks = rendered.split("\n\n")
    for place, block in enumerate(blocks):
        if not _APPLIED_HEADING.match(block):
            continue
        head, *rows = _ROW.split(block)
        names = tuple(row.partition("\n")[0].partition("  ")[0].partition(" (")[0] for row in rows)
        texts = [" ".join(row.split()) for row in rows]
        first, shown = known.setdefault(names, (name, {*texts}))
        others = [row for row, text in zip(rows, texts, strict=True) if text not in shown]
        if first != name and 2 * len(others) <= len(rows):
            rest = " except for these" if others else ""
            blocks[place] = "\n  ".join([f"{head}; as in {first}{rest}", *others])
    return "\n\n".join(blocks)


def summary_line(outcomes: Sequence[PackageOutcome]) -> str:
    """Return a line such as `20 packages: 3 failed, 17 in review.`"""
    parts = ", ".join(f"{number} {state}" for state, number in count_states(outcomes).items())
    return f"{count(len(outcomes), 'package')}{': ' if parts else ''}{parts}."
