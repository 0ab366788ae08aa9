"""The default report of an update in a terminal, which is to fit on one screen.

The order is: what needs a decision, the local edits, upstream's changes, and the verdict.
`text.py` has the full listing, and the sections that both have.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator
from typing import Final

from pkgupdate.merge.decisions import Kind, Rule
from pkgupdate.report import text
from pkgupdate.report.applied import applied_sections, applied_title
from pkgupdate.report.brief import Names
from pkgupdate.report.build_lines import build_lines
from pkgupdate.report.effects import classify_changes
from pkgupdate.report.entries import Entry
from pkgupdate.report.fitting import COPIED, WIDTH, Page
from pkgupdate.report.kept_edits import describe_edit, kept_edits
from pkgupdate.report.report import Report, package_lines, release_notes_lines
from pkgupdate.report.styled import Text, cell_len
from pkgupdate.report.verdict import (
    has_verdict,
    needs_action,
    review_lines,
    unchecked_builds,
    unexplained_reason_lines,
)
from pkgupdate.secrets.printable import printable

_WHOLE_LINES: Final = 15
"""A listing of up to this many lines is shown instead of a summary."""
_SUMMARY_LINES: Final = 19
_NOT_FROM_UPSTREAM: Final = (Rule.RENDERED, Rule.CUSTOMIZED, Rule.CHOICE)


def render_short_text(
    report: Report, *, color: bool = False, width: int = WIDTH, elsewhere: str = ""
) -> str:
    """Render the report. A command that is no update gets the listing.

    elsewhere: says where to find omitted changes, instead of `where_to_find_more`.
    """
    if not has_verdict(report):
        elsewhere = elsewhere or text.BY_VERBOSE
        return text.render_text(report, color=color, width=width, elsewhere=elsewhere)
    page = Page(width, color)
    elsewhere = elsewhere or where_to_find_more(report, report.next_steps)
    to_act_on = [note for note in report.notes if needs_action(note)]
    other_notes = [note for note in report.notes if not needs_action(note)]
    unchecked = unchecked_builds(report)
    builds = [build for build in report.builds if build not in unchecked]
    blocks: list[Iterable[Text]] = [
        text.wrap_lines(package_lines(report), "bold", page),
        text.render_steps(report, page),
        *text.leading_sections(report, page).values(),
        _render_notes(to_act_on, page),
        *_render_edits_and_changes(report, page, elsewhere),
        text.wrap_lines(build_lines(builds), "", page),
        _render_notes(other_notes, page),
        text.wrap_lines(release_notes_lines(report), "", page),
        _render_verdict(report, page),
        [Text(f"next: {step}") for step in report.next_steps],
    ]
    return page.render(blocks)


def render_short_body(report: Report, page: Page, elsewhere: str) -> Iterator[Iterable[Text]]:
    """Yield the blocks of one package among several."""
    yield from text.leading_sections(report, page).values()
    yield from _render_edits_and_changes(report, page, elsewhere)


def where_to_find_more(report: Report, next_steps: Iterable[str]) -> str:
    """An update that was written cannot be repeated to see more of it."""
    if report.dry_run:
        return "--format details lists more"
    if any(step.startswith("git ") for step in next_steps):
        return "the git command below shows all"
    return "for more, undo it and update with --format details"


def _render_notes(notes: Iterable[str], page: Page) -> Iterator[Text]:
    return text.wrap_lines((f"note: {printable(note)}" for note in notes), "yellow", page)


def _render_edits_and_changes(
    report: Report, page: Page, elsewhere: str
) -> Iterator[Iterable[Text]]:
    yield _render_edits(report, page)
    yield _render_changes(report, page, elsewhere)
    yield from text.render_withheld_and_notes(report, page, elsewhere)
    yield () if report.items else text.render_files(report)


def _render_edits(report: Report, page: Page) -> Iterator[Text]:
    named, counted = kept_edits(report)
    if not (named or counted):
        return
    title = Text(f"Your edits, kept ({report.shown_counts[Kind.KEPT]})", "bold")
    if not named:
        yield from page.wrap(Text.assemble(title, ": ", ", ".join(counted)), 2)
        return
    yield title
    names = Names(report.items)
    edits: dict[str, list[str]] = defaultdict(list)
    for item in named:
        edits[names.display_name(item.decision)].append(describe_edit(item))
    column = min(max(map(cell_len, edits)), page.width * 2 // 5)
    for name, its_edits in edits.items():
        padding = " " * (max(column - cell_len(name), 0) + 2)
        row = Text.assemble("  ", (name, "bold"), padding, ("; ".join(its_edits), text.KEPT_STYLE))
        yield from page.wrap(row, column + 6)
    if counted:
        yield from page.wrap(Text(f"  and {', '.join(counted)}", "dim"), 4)


def _render_changes(report: Report, page: Page, elsewhere: str) -> Iterator[Text]:
    entries = classify_changes(report)
    if not entries:
        return
    if report.renders:
        yield from render_chart_output(report, entries, page)
        return
    title = Text(_changes_title(report), "bold")
    if listing := _short_listing(entries, page):
        yield from (title, *listing)
        return
    from pkgupdate.report.notation import PLAIN
    from pkgupdate.report.topic_lines import render_topics
    from pkgupdate.report.topics import summarize_by_topic

    # The order of the merge depends on which resources were edited.
    entries.sort(key=lambda entry: entry.name.text)
    summary = summarize_by_topic(entries, PLAIN, report.packages[0].to_ref)
    yield from page.wrap(Text.assemble(title, (f", in brief: {elsewhere}", "dim")), 2)
    yield from render_topics(summary, page, _SUMMARY_LINES)


def _short_listing(entries: list[Entry], page: Page) -> list[Text]:
    """Return the listing if it is short and has no topics, and so leaves nothing out."""
    section, *_ = applied_sections(entries)
    lines = [] if section.title else list(text.render_table(section, page, ""))
    return lines if len(lines) <= _WHOLE_LINES else []


def render_chart_output(report: Report, of_files: list[Entry], page: Page) -> Iterator[Text]:
    """Summarize what a forked chart renders differently. of_files: the changes to its files."""
    from pkgupdate.report.chart_output import ChartOutput
    from pkgupdate.report.notation import PLAIN
    from pkgupdate.report.topic_lines import render_topics
    from pkgupdate.report.topics import summarize_by_topic

    output = ChartOutput(report)
    entries = output.instead_of_files(of_files)
    summary = summarize_by_topic(entries, PLAIN, report.packages[0].to_ref)
    summary = output.with_files(output.with_new_images(summary, PLAIN), PLAIN)
    given = f", rendered with {printable(output.given)}"
    outcome = "" if output.entries else ": the output stays the same"
    yield from page.wrap(Text.assemble(("Upstream's changes", "bold"), given, outcome), 2)
    yield from render_topics(summary, page, _SUMMARY_LINES)


def _changes_title(report: Report) -> str:
    applied = report.items_of_kind(Kind.APPLIED)
    if any(item.decision.rule in _NOT_FROM_UPSTREAM for item in applied):
        return applied_title(report)
    return f"Upstream's changes ({report.counts[Kind.APPLIED]})"


def _render_verdict(report: Report, page: Page) -> Iterator[Text]:
    yield from text.render_summary(report, page)
    builds = (f"not checked: {line}" for line in build_lines(unchecked_builds(report)))
    for line in (*review_lines(report), *unexplained_reason_lines(report), *builds):
        yield from page.wrap(Text(f"  {line}", "yellow"), 4, COPIED)
