"""Render a fleet report as Markdown or as a single HTML page."""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import TYPE_CHECKING, NamedTuple

from pkgupdate.fleet.overview import outcome_table_rows, package_label, summary_line
from pkgupdate.fleet.status import status_rows
from pkgupdate.report.markdown import escape, escape_html, table_lines
from pkgupdate.util.listing import abbreviate_names

if TYPE_CHECKING:
    from pkgupdate.errors import PkgUpdateError
    from pkgupdate.fleet.outcome import PackageOutcome
    from pkgupdate.fleet.status import FleetVersions
    from pkgupdate.review.page import PackagePage


class SharedBlock(NamedTuple):
    """Text that applies to several packages. `page` shows the documents of one of them."""

    names: str
    text: str
    page: PackagePage | None = None


class FleetPage(NamedTuple):
    """The content of both formats. `standing` and `outcomes` are tables with header rows."""

    summary: str
    standing: Sequence[Sequence[str]]
    outcomes: Sequence[Sequence[str]]
    errors: Sequence[SharedBlock]
    details: Sequence[SharedBlock]


def fleet_page(
    standing: FleetVersions,
    outcomes: Sequence[PackageOutcome],
    failed: Iterable[tuple[str, PkgUpdateError | None]],
    short: Mapping[str, str],
    pages: Mapping[str, PackagePage],
) -> FleetPage:
    """Group the outcomes for a report. `pages` is keyed by `PackageOutcome.details`."""
    by_details: dict[str, list[str]] = defaultdict(list)
    for outcome in outcomes:
        by_details[outcome.details].append(package_label(outcome, short))
    errors: dict[str, list[str]] = defaultdict(list)
    for name, error in failed:
        if error:
            errors[str(error)].append(name)
    return FleetPage(
        summary_line(outcomes),
        status_rows(standing),
        outcome_table_rows(outcomes, short, verbose=True),
        [SharedBlock(_format_names(names), text) for text, names in errors.items()],
        [
            SharedBlock(_format_names(names), text, pages.get(text))
            for text, names in by_details.items()
            if text
        ],
    )


def _format_names(names: Iterable[str]) -> str:
    return abbreviate_names(sorted(names), everybody=False)


def fleet_markdown(page: FleetPage) -> str:
    """Render the report as GitHub-flavored Markdown."""
    return "\n".join(_markdown_lines(page)) + "\n"


def _markdown_lines(page: FleetPage) -> Iterator[str]:
    yield f"# Fleet\n\n**{escape(page.summary)}**\n"
    for title, (head, *rows) in (("Updates", page.outcomes), ("Versions", page.standing)):
        if rows:
            cells = ([escape(cell) for cell in row] for row in rows)
            yield "\n".join(
                [f"## {title}\n", *table_lines([name.lower() for name in head], cells), ""]
            )
    for title, blocks in (("Errors", page.errors), ("Changes and collisions", page.details)):
        if blocks:
            yield f"## {title}\n"
        for names, text, _ in blocks:
            fence = "`" * (3 + text.count("```"))
            yield f"<details>\n<summary>{escape_html(names)}</summary>\n"
            yield f"{fence}text\n{text}\n{fence}\n\n</details>\n"


def fleet_html(page: FleetPage) -> str:
    """Render a self-contained HTML file. Raises UsageError `review-unavailable` without Jinja."""
    from pkgupdate.review.page import render_pages, require_review_extra, template_environment

    require_review_extra()
    pages = [
        block.page._replace(folder=block.names, title=f"{block.names}: {block.page.title}")
        for block in page.details
        if block.page
    ]
    tables = template_environment().get_template("fleet.html").render(fleet=page)
    return render_pages(pages, page.summary, title="Fleet", before=tables)
