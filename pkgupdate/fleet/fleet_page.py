"""The report of a fleet as two files: Markdown for a host, and one page of HTML."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import TYPE_CHECKING, NamedTuple

from pkgupdate.fleet.overview import rows_of, summary, who
from pkgupdate.fleet.standing import standing_rows
from pkgupdate.report.display import some
from pkgupdate.report.markdown import escape, escape_html, table

if TYPE_CHECKING:
    from pkgupdate.errors import PkgUpdateError
    from pkgupdate.fleet.outcome import Outcome
    from pkgupdate.fleet.standing import Standing
    from pkgupdate.review.page import PackagePage


class Told(NamedTuple):
    """What happens in packages that are alike. page: with the documents of one of them."""

    names: str
    text: str
    page: PackagePage | None = None


class FleetPage(NamedTuple):
    """What both forms show. standing, outcomes: tables with their heads."""

    summary: str
    standing: Sequence[Sequence[str]]
    outcomes: Sequence[Sequence[str]]
    errors: Sequence[Told]
    details: Sequence[Told]


def fleet_page(
    standing: Standing,
    outcomes: Sequence[Outcome],
    failed: Iterable[tuple[str, PkgUpdateError | None]],
    short: Mapping[str, str],
    pages: Mapping[str, PackagePage],
) -> FleetPage:
    """The page; every package has its name in it. pages: by details of outcomes."""
    told: dict[str, list[str]] = defaultdict(list)
    for outcome in outcomes:
        told[outcome.details].append(who(outcome, short))
    errors: dict[str, list[str]] = defaultdict(list)
    for name, error in failed:
        if error:
            errors[str(error)].append(name)
    return FleetPage(
        summary(outcomes),
        standing_rows(standing),
        rows_of(outcomes, short, verbose=True),
        [Told(_names(names), text) for text, names in errors.items()],
        [Told(_names(names), text, pages.get(text)) for text, names in told.items() if text],
    )


def _names(names: Iterable[str]) -> str:
    return some(sorted(names), everybody=False)


def fleet_markdown(page: FleetPage) -> str:
    """The report as GitHub-flavoured Markdown."""
    return "\n".join(_markdown(page)) + "\n"


def _markdown(page: FleetPage) -> Iterator[str]:
    yield f"# Fleet\n\n**{escape(page.summary)}**\n"
    for title, (head, *rows) in (("Updates", page.outcomes), ("Versions", page.standing)):
        if rows:
            cells = ([escape(cell) for cell in row] for row in rows)
            yield "\n".join([f"## {title}\n", *table([name.lower() for name in head], cells), ""])
    for title, blocks in (("Errors", page.errors), ("What arrives and collides", page.details)):
        if blocks:
            yield f"## {title}\n"
        for names, text, _ in blocks:
            fence = "`" * (3 + text.count("```"))
            yield f"<details>\n<summary>{escape_html(names)}</summary>\n"
            yield f"{fence}text\n{text}\n{fence}\n\n</details>\n"


def fleet_html(page: FleetPage) -> str:
    """The report as one HTML file that needs nothing else.

    Raises UsageError `review-unavailable` if what makes pages is not installed.
    """
    from pkgupdate.review.page import check_available, render_pages, templates

    check_available()
    pages = [
        told.page._replace(folder=told.names, title=f"{told.names}: {told.page.title}")
        for told in page.details
        if told.page
    ]
    tables = templates().get_template("fleet.html").render(fleet=page)
    return render_pages(pages, page.summary, title="Fleet", before=tables)
