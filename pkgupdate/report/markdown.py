"""The Markdown report, to be decided from its first screen. Each part is a module of `sections/`.

The order is: why it asks, what to do, what changes, and then everything else, folded.
"""

from collections.abc import Sequence
from typing import Final, NamedTuple

from pkgupdate.report.effects import classify_changes
from pkgupdate.report.markup import (
    count_words,
    escape,
    escape_html,
    escape_prose,
    inline_code,
    join_blocks,
    table_lines,
)
from pkgupdate.report.posted import posted_report
from pkgupdate.report.report import Report, counts_line
from pkgupdate.report.sections.actions import own_actions, render_actions, report_actions
from pkgupdate.report.sections.all_changes import render_all_changes
from pkgupdate.report.sections.changes import render_changes
from pkgupdate.report.sections.choices import render_choices
from pkgupdate.report.sections.collisions import render_collisions, revise_collisions_hint
from pkgupdate.report.sections.commits import render_commits
from pkgupdate.report.sections.deletions import render_delete_commands
from pkgupdate.report.sections.images_line import render_images
from pkgupdate.report.sections.summary import render_heading, render_summary, render_verdict
from pkgupdate.report.sections.upstream_notes import mentions_can_wait, notable_items, render_notes
from pkgupdate.report.verdict import shows_verdict
from pkgupdate.upstream.web_pages import commit_url, comparison_url, file_url

__all__ = [
    "commit_url",
    "comparison_url",
    "escape",
    "escape_html",
    "escape_prose",
    "file_url",
    "inline_code",
    "render_choices",
    "render_details",
    "render_markdown",
    "render_verdict",
    "report_sections",
    "revise_collisions_hint",
    "table_lines",
]

_MAX_SIZE: Final = 28_000
"""The size budget of a report; Git hosts limit pull request descriptions."""
_PART_SIZE: Final = 10_000
"""The same for one of several packages."""
_UNFOLDED_WORDS: Final = 220
"""About one screen. "What changes" gets what the sections above it leave."""
_MAX_TOP_WORDS: Final = 190
"""With more above "What changes", what upstream only mentions goes below it."""
_MAX_UNFOLDED_WORDS: Final = 290
"""Upstream's first breaking changes may grow until the report has this many."""


class Sections(NamedTuple):
    """The parts of a report. actions: the items of "Before you merge"."""

    opening: str
    actions: Sequence[str]
    changes: str = ""
    folds: Sequence[str] = ()

    @property
    def text(self) -> str:
        """All of them, as Markdown."""
        return join_blocks([self.opening, render_actions(self.actions), self.changes, *self.folds])


def render_markdown(report: Report, *, has_heading: bool = True) -> str:
    """Return the report as GitHub-flavoured Markdown. A pull request has a title instead."""
    report = posted_report(report.for_pull_request())
    heading = [render_heading(report)] if has_heading else []
    # Without a verdict, as after `get`, nothing else would give the outcome.
    unfolded = [] if shows_verdict(report) else _counts_and_notes(report)
    details = report_sections(report).text
    return join_blocks([*heading, *unfolded, details, render_choices([report])]) + "\n"


def report_sections(report: Report) -> Sections:
    """Render all except the heading and the last fold."""
    folded = _counts_and_notes(report) if shows_verdict(report) else []
    return _render_sections(report, _MAX_SIZE, folded, is_part=False)


def _counts_and_notes(report: Report) -> list[str]:
    notes = "\n".join(f"> **Note:** {escape_prose(note)}" for note in report.notes)
    return [f"**{escape(counts_line(report))}**", notes]


def render_details(report: Report, most: int = _PART_SIZE) -> str:
    """Render the report without its heading, verdict and notes, in about `most` characters."""
    return _render_sections(report, most, (), is_part=True).text


def _render_sections(
    report: Report, most: int, introduction: Sequence[str], *, is_part: bool
) -> Sections:
    # The order of the merge depends on which resources were edited.
    entries = sorted(classify_changes(report), key=lambda entry: entry.name.text)
    output, with_images = None, report
    if report.renders:
        from pkgupdate.report.chart_output import ChartOutput

        output = ChartOutput(report)
        entries = output.instead_of_files(entries)
        with_images = output.as_report
    images, other_entries = render_images(with_images, entries)
    opening = "<br>".join(filter(None, ("" if is_part else render_summary(report), images)))

    def render_top(spare_words: int, *, has_mentions: bool) -> Sections:
        if is_part:
            actions = own_actions(report, spare_words)
        else:
            actions = report_actions(report, spare_words, has_mentions=has_mentions)
        return Sections(opening, actions)

    top = render_top(0, has_mentions=True)
    is_crowded = (
        not is_part and count_words(top.text) > _MAX_TOP_WORDS and mentions_can_wait(report)
    )
    late_mentions = "\n".join(notable_items(report)) if is_crowded else ""
    if late_mentions:
        top = render_top(0, has_mentions=False)
    words = _UNFOLDED_WORDS - count_words(top.text)
    changes = render_changes(report, other_entries, words, output)
    if any(package.breaking_items for package in report.packages):
        spare_words = (
            _MAX_UNFOLDED_WORDS - count_words(top.text + late_mentions) - count_words(changes)
        )
        top = render_top(spare_words, has_mentions=not late_mentions)
    changes = join_blocks([changes, late_mentions])
    collisions = render_collisions(report, most)
    commands, commits = render_delete_commands(report), render_commits(report)
    room = most - len(top.text + changes + collisions + commands + commits)
    all_changes = render_all_changes(report, room, introduction)
    folds = [collisions, commands, all_changes, render_notes(report), commits]
    return top._replace(changes=changes, folds=folds)
