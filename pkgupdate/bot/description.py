"""The title and the text of a pull request."""

import re
from collections.abc import Callable, Sequence
from typing import Final

from pkgupdate.bot.hosts.host import PullRequest
from pkgupdate.git.repository.commit import known_titles
from pkgupdate.report.markdown import escape_prose, render_markdown, render_verdict
from pkgupdate.report.posted import posted_report
from pkgupdate.report.release import render_release
from pkgupdate.report.report import Report
from pkgupdate.report.title import without_stage
from pkgupdate.report.verdict import decide_verdict
from pkgupdate.util.subjects import without_prefix
from pkgupdate.verdict.decide import UpdateVerdict, combine_verdicts

BODY_LIMIT: Final = 65_536
"""The characters of a pull request's body on GitHub."""
_MAX_NOTICE: Final = 300
_RESERVED: Final = 4000
"""Room for the hidden lines and an escaped notice."""
_KEY_ROOM: Final = 40
"""What each package adds to the hidden lines."""
_NOTICE: Final = re.compile(r"\A> \*\*pkgupdate:\*\* .*\s*")
_DRAFT_PREFIX: Final = re.compile(r"(?i)\s*(?:(?:draft|wip):|\[(?:draft|wip)\]|\(draft\))\s*")
"""How GitLab and Gitea mark a draft."""
_FOLDERS: Final = re.compile(r"(?<=\AUpdate )\S*/")


def verdict_of(reports: Sequence[Report]) -> UpdateVerdict:
    """Return the verdict of a pull request."""
    reports = [posted_report(report) for report in reports]
    if len(reports) == 1:
        return decide_verdict(reports[0])
    return combine_verdicts((report.directory, decide_verdict(report)) for report in reports)


def describe(
    reports: Sequence[Report], full_report_url: str = "", *, is_release: bool = False
) -> str:
    """Return the reports as Markdown that fits into a pull request."""
    limit = BODY_LIMIT - _RESERVED - _KEY_ROOM * sum(len(report.packages) for report in reports)
    if len(reports) == 1:  # the title says what the heading would
        text = render_markdown(reports[0], has_heading=False)
    elif is_release:
        text = render_release(reports, limit)
    else:
        text = f"{render_verdict(verdict_of(reports))}\n\n" + "\n".join(
            map(render_markdown, reports)
        )
    return shorten(text, limit, full_report_url)


def with_paragraph(text: str, paragraph: str) -> str:
    """Insert a paragraph of Markdown after the verdict and the versions."""
    head, _, rest = text.partition("\n\n")
    return f"{head}\n\n{paragraph}\n\n{rest}" if paragraph else text


def shorten(
    text: str, limit: int, full_report_url: str = "", size: Callable[[str], int] = len
) -> str:
    """Keep the first lines that fit into `limit`, and say so. size: how the host measures."""
    if size(text) < limit:
        return text
    link = f" The full report is in [the job]({full_report_url})." if full_report_url else ""
    kept = [f"> Truncated.{link}\n\n"]
    room = limit - size(kept[0])
    for line in text.split("\n"):
        room -= size(line) + 1
        if room <= 0:
            break
        kept.append(f"{line}\n")
    return "".join(kept)


def with_notice(text: str, notice: str, *, is_outdated: bool = False) -> str:
    """Replace the first line, which says why a pull request is not merged or is closed."""
    text = _NOTICE.sub("", text)
    line = escape_prose(notice[:_MAX_NOTICE])
    if is_outdated:
        line += "<br>**Do not rely on the report below: it may be out of date.**"
    return f"> **pkgupdate:** {line}\n\n{text}" if notice else text


def is_titled_like(request: PullRequest, title: str, reports: Sequence[Report]) -> bool:
    """Return whether a title names the same update, also if the package has moved since."""
    earlier = known_titles(reports[0]) if len(reports) == 1 else ()
    titles = map(without_stage, (request.title, title, *earlier))
    own, *known = (_FOLDERS.sub("", without_prefix(text)) for text in titles)
    return own in known


def without_draft_prefix(title: str) -> str:
    """Return a title without the host's mark of a draft."""
    mark = _DRAFT_PREFIX.match(title)
    return title[mark.end() :] if mark else title


def title_for(request: PullRequest, title: str) -> str:
    """Return a new title for a pull request that does not end its draft state."""
    if prefix := _DRAFT_PREFIX.match(request.title):
        return prefix[0] + title
    # A Gitea server can define prefixes of its own.
    return request.title if request.is_draft else title
