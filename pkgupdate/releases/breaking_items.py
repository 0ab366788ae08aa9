"""Heuristic: list the single breaking changes in the sections of a step."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import groupby, takewhile
from typing import NamedTuple

from pkgupdate.releases.notes_sections import (
    Heading,
    Section,
    Urgency,
    entries,
    first_paragraph,
    is_list_item,
    mentions_breaking,
)
from pkgupdate.releases.notes_step import LINK_TARGET, Numbers, version_numbers_in
from pkgupdate.util.regex import regex

_NOTHING = regex(
    r"(?i)\W*(?:$|(?:none|n/?a|nothing|no|tbd|not applicable)\W*$"
    r"|(?:none|nothing) (?:in|for|so far|yet|known|at|to)\b[^.]*\W*$"
    r"|(?:there (?:are|is|were) |this \w+ (?:has|contains|introduces) )?no "
    r"(?:known |new )?(?:breaking|changes|actions?)\b[^.,;]*(?:\.\d[^.,;]*)*\W*$)"
)
_EXCEPTION = regex(r"(?i)\b(?:except|unless|but|if|apart|other than|besides|as long as)\b")
"""As in "No action is required unless you use IPv6"."""
_POINTER = regex(r"(?i)(?:\*\*[^*]{1,40}\*\*:? )?(?:review|read) the [^;:]{0,40}release notes\b")
_MARKED = regex(r"^\W*\w+(?:\([^)]{0,60}\))?!:|⚠|:warning:|:boom:|💥|^\[CHANGE\]")
"""Conventional Commits mark a breaking change with `feat(ports)!:`, Prometheus with `[CHANGE]`."""
_ABOUT_NOTES = regex(r"(?i)\bbreaking[ -]changes? (?:note|section|label)s?\b")
"""Traefik's changelog has "Add a Breaking change note to the changelog"."""
_DISCLAIMER = regex(r"(?i)\bthis release candidate\b|\bnone of these\b[^.]{0,60}\bbreaking\b")
"""Gateway API says of each release candidate that "breaking API changes are still possible"."""
_DECORATION = regex(
    r"(?i)\W*$|\W*full changelog\b|:::|<|there are \w+ breaking changes in this release\W*$"
    r"|\W*no, really, you must read this before you upgrade\W*$"  # Kubernetes' template
    r"|\W*(?:\w+\W+)?todo\W+x+\W*$"  # KEDA's template
)


class Item(NamedTuple):
    """One change. details: its entire text, with lists and code.

    urgency: that of its section; NONE if it is marked as breaking among other changes.
    """

    summary: str
    details: str
    version: Numbers
    urgency: Urgency


def items_in(sections: Sequence[Section]) -> Iterator[Item]:
    """Yield the items of one document: a subheading, or else a list item or a paragraph."""
    # The text between "Breaking changes" and its subheadings is mostly a preface, so it comes last.
    with_topics = {parent for s in sections if _topic(s) for parent in s.parents[-1:]}
    prefaces = []
    for topic, group in groupby(sections, _topic):
        if topic is None:
            for section in group:
                if section.heading in with_topics:
                    prefaces.append(section)
                else:
                    yield from _entries_of(section)
        elif bodies := [section.body for section in group if not says_none(section.body)]:
            title = topic.line.strip("#*: ")
            start = _opening(bodies[0])
            summary = f"{title.removesuffix('.')}: {start}" if start else title
            yield Item(summary, "\n".join([title, *bodies]), topic.version, topic.urgency)
    for section in prefaces:
        yield from _entries_of(section)


def _opening(body: str) -> str:
    """Return the first paragraph, with the list that it introduces."""
    start = first_paragraph(body)
    listed = takewhile(is_list_item, entries(body)[1:]) if start.endswith(":") else ()
    return " ".join([start, *map(first_paragraph, listed)])


def _announces_breaking_change(summary: str) -> bool:
    is_mentioned = mentions_breaking(_ABOUT_NOTES.sub("", summary))
    return is_mentioned and not _DISCLAIMER.search(summary)


def says_none(text: str) -> bool:
    """Return whether a text is empty, or only says that there is nothing to report."""
    return bool(_NOTHING.match(text.replace("_", " "))) and not _EXCEPTION.search(text)


def _points_to_earlier_notes(summary: str, version: Numbers) -> bool:
    """Every patch of Kueue has "Review the release notes" of earlier versions as a required action.

    Those that belong to the step are read anyway.
    """
    text = LINK_TARGET.sub("", summary)
    named = version_numbers_in(text)
    are_earlier = all(numbers[:1] == version[:1] and numbers < version for numbers in named)
    return bool(_POINTER.match(text) and named and are_earlier)


def _topic(section: Section) -> Heading | None:
    """Return the subheading directly below "Breaking changes" that a section belongs to."""
    urgency = section.heading.urgency
    if urgency is Urgency.NONE:
        return None
    path = [
        heading for heading in (*section.parents, section.heading) if heading.urgency is urgency
    ]
    return next((heading for heading in path if not heading.is_announcing), None)


def _entries_of(section: Section) -> Iterator[Item]:
    heading = section.heading
    listed = [e for e in entries(section.body) if not _DECORATION.match(LINK_TARGET.sub("", e))]
    for entry, following in zip(listed, [*listed[1:], ""], strict=False):
        summary = first_paragraph(entry)
        introduces_list = not is_list_item(entry) and entry.endswith(":") and following
        if introduces_list or (summary and says_none(summary)):
            continue
        if _points_to_earlier_notes(summary, heading.version):
            continue
        if heading.urgency is not Urgency.NONE:
            yield Item(
                summary or heading.line.strip("#* "), entry, heading.version, heading.urgency
            )
        elif _MARKED.search(summary) or _announces_breaking_change(summary):
            yield Item(summary, entry, heading.version, Urgency.NONE)
