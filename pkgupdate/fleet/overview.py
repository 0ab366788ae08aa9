"""Summarize a fleet's outcomes as text. Packages with the same result share a row."""

import io
from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import TYPE_CHECKING, Final

from rich.text import Text

from pkgupdate.bot.states import UpdateState
from pkgupdate.field_paths import Path as FieldPath
from pkgupdate.field_paths import format_path
from pkgupdate.fleet.outcome import PackageOutcome
from pkgupdate.merge.decisions import Kind
from pkgupdate.merge.resource_id import parse_resource_id
from pkgupdate.report.brief import Names
from pkgupdate.report.display import align_columns, count, fit_table
from pkgupdate.report.fitting import Page
from pkgupdate.report.report import NAMES, short_ref
from pkgupdate.report.text import collision_block, render_text_details, warning_lines
from pkgupdate.secrets.printable import printable
from pkgupdate.util.listing import abbreviate_names

if TYPE_CHECKING:
    from pkgupdate.report.report import Report

_COUNTED: Final = (Kind.APPLIED, Kind.COLLISION)
_HEAD: Final = (
    *("RESULT", "PACKAGES", "UPSTREAM", "FROM", "TO", "FILES"),
    *(NAMES[kind].upper() for kind in _COUNTED),
    "WHO",
)
_MORE: Final = "-v shows each package's changes and notes."
_LEGEND: Final = f"In a collision, > marks the value used. {_MORE}"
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


def text_findings(report: Report, width: int) -> dict[tuple[str, ...], str]:
    """Render each collision, warning and note that needs a review, by a key that forks share.

    The key has no resource name and no value: setters put each fork's own into both.
    """
    page, names = Page(width), Names(report.items)
    findings: dict[tuple[str, ...], list[Text]] = {}
    for item in report.items_of_kind(Kind.COLLISION):
        decision = item.decision
        place = _place_in_blueprint(decision.file, decision.resource, decision.path)
        key: tuple[str, ...] = ("collision", *place, decision.rule.value, item.winner)
        findings.setdefault(key, []).extend(collision_block([item], page, names))
    for warning in report.warnings:
        key = (warning.check, *_place_in_blueprint(warning.file, warning.resource, warning.path))
        findings.setdefault(key, []).extend(warning_lines([warning], page))
    for note in report.notes:
        if note.name.reason:
            lines = page.wrap(Text(f"  note: {printable(note)}"), 4)
            findings.setdefault((note.name.label, note.package), []).extend(lines)
    return {key: page.render([lines]).strip("\n") for key, lines in findings.items()}


def _place_in_blueprint(file: str, resource: str, path: FieldPath) -> tuple[str, str, str]:
    return file, parse_resource_id(resource).kind, format_path(path)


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
        key = (_ORDER[outcome.state], *versions, outcome.result, outcome.files, *counts)
        groups[key].append(outcome)
    rows: list[tuple[str, ...]] = [_HEAD]
    for _, members in sorted(groups.items(), key=lambda item: item[0][:2]):
        first = members[0]
        numbers = (first.files, *(first.counts.get(kind, 0) for kind in _COUNTED))
        names = sorted(package_label(outcome, short) for outcome in members)
        rows.append(
            (
                first.result,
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
    text = io.StringIO()
    blocks = _report_blocks(outcomes, short) if verbose else _finding_blocks(outcomes, short)
    text.writelines(f"{block}\n\n" for block in blocks)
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


def _report_blocks(outcomes: Sequence[PackageOutcome], short: Mapping[str, str]) -> Iterator[str]:
    """Yield each distinct report, below the names of its packages."""
    packages: dict[str, list[str]] = defaultdict(list)
    for outcome in outcomes:
        if outcome.details:
            packages[outcome.details].append(package_label(outcome, short))
    for report, names in packages.items():
        yield f"==> {abbreviate_names(sorted(names), everybody=True)} <==\n\n{report}"


def _finding_blocks(outcomes: Sequence[PackageOutcome], short: Mapping[str, str]) -> Iterator[str]:
    """Yield each distinct finding once, as the first package has it."""
    texts: dict[tuple[str, ...], dict[str, str]] = defaultdict(dict)
    for outcome in outcomes:
        for key, text in outcome.findings.items():
            texts[outcome.upstream, outcome.to_ref, *key][package_label(outcome, short)] = text
    by_packages: dict[tuple[str, ...], list[str]] = defaultdict(list)
    for by_package in texts.values():
        first, *others = names = tuple(sorted(by_package))
        block = by_package[first]
        if any(by_package[name] != block for name in others):
            block += f"\n    as in {first}; names or values differ in others"
        by_packages[names].append(block)
    for names, blocks in by_packages.items():
        yield "\n".join([f"==> {abbreviate_names(names)} <==", *blocks])
    if any(outcome.details for outcome in outcomes):
        yield _LEGEND if texts else _MORE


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


def summary_line(outcomes: Sequence[PackageOutcome]) -> str:
    """Return a line such as `20 packages: 3 failed, 17 in review.`"""
    urgent_first = sorted(outcomes, key=lambda outcome: _ORDER[outcome.state])
    numbers = Counter(outcome.result for outcome in urgent_first)
    parts = ", ".join(f"{number} {result}" for result, number in numbers.items())
    return f"{count(len(outcomes), 'package')}{': ' if parts else ''}{parts}."
