"""Upstream's commits: a fold with all, and a line for those that change a default."""

from collections.abc import Iterator
from typing import Final

from pkgupdate.releases.vocabulary import says
from pkgupdate.report.display import count, shorten_middle
from pkgupdate.report.markup import (
    escape,
    escape_html,
    omitted_count_line,
)
from pkgupdate.report.report import (
    Report,
)
from pkgupdate.upstream.web_pages import commit_url, comparison_url
from pkgupdate.util.listing import abbreviate_names

_MAX_COMMITS: Final = 30
_MAX_DEFAULTS: Final = 4
_SUBJECT_WIDTH: Final = 100


def render_commits(report: Report) -> str:
    """Render a fold for each package whose history was read."""
    return "\n".join(_render_changelog(report))


def new_default_items(report: Report) -> Iterator[str]:
    """Yield a list item for the commits to the package's own files that say so.

    Rook turned its CSI metrics off in a patch, and only the commit's subject says what that does.
    """
    for package in report.packages:
        items = (*package.breaking_items, *package.notable_items)
        quoted = " ".join(item.text for item in items).casefold()
        commits = report.changelog.get(package.directory, ())
        subjects = {c.subject: c.commit for c in commits if says("new_default", c.subject)}
        links = [
            _link(escape(shorten_middle(subject, _SUBJECT_WIDTH)), commit_url(package.repo, commit))
            for subject, commit in subjects.items()
            if subject.rpartition(": ")[2].casefold() not in quoted
        ]
        if links:
            listed = abbreviate_names(links, most=_MAX_DEFAULTS)
            yield f"- **New defaults,** by upstream's commits to these files: {listed}."


def _link(text: str, page: str) -> str:
    return f"[{text}]({page})" if page else text


def _render_changelog(report: Report) -> Iterator[str]:
    """List each package's upstream commits, with links if the host is known."""
    for package in report.packages:
        commits = report.changelog.get(package.directory, ())
        if not commits:
            continue
        old, new = package.from_commit, package.to_commit
        name = escape_html(package.directory or package.name)
        span = f"{escape(package.from_ref)}…{escape(package.to_ref)}"
        yield "<details>"
        yield f"<summary>Upstream's changes to {name} ({count(len(commits), 'commit')})</summary>"
        yield ""
        if page := comparison_url(package.repo, old, new):
            yield f"[{span}]({page})"
            yield ""
        for commit in commits[:_MAX_COMMITS]:
            link = _link(f"`{commit.commit[:7]}`", commit_url(package.repo, commit.commit))
            yield f"- {link} {escape(commit.subject)} ({escape(commit.author)}, {commit.date[:10]})"
        yield from omitted_count_line(len(commits) - _MAX_COMMITS)
        yield ""
        yield "</details>"
