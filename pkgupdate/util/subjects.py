"""The prefix that a repository wants before the subject of a commit, such as `chore(deps): `."""

import re
from collections.abc import Sequence
from typing import Final

from pkgupdate.util.regex import regex

_PREFIX: Final = r"[\w\[(][\w\[\]()!:/,. -]{0,39}"
"""No markup, mention or issue number: the prefix also starts the title of a pull request."""
_BEFORE_UPDATE: Final = regex(
    rf"(?!Update |Record ){_PREFIX}? (?=[Uu]pdate |[Rr]ecord the upgrade )"
)
_CONVENTIONAL: Final = regex(
    r"(?:build|chore|ci|docs|feat|fix|perf|refactor|revert|style|test)(?:\([^()]+\))?!?: "
)
CONVENTIONAL_PREFIX: Final = "chore(deps): "


def parse_prefix(text: str) -> str | None:
    """Return a prefix with one space at its end, which YAML easily loses; None if it is invalid."""
    words = text.strip()
    if not words:
        return ""
    return f"{words} " if re.fullmatch(_PREFIX, words) else None


def with_prefix(prefix: str, subject: str) -> str:
    """Start a subject with a prefix. commitlint refuses a capital after a conventional one."""
    if not prefix or _CONVENTIONAL.match(subject):
        return subject
    if _CONVENTIONAL.match(prefix) and subject[1:2].islower():
        subject = subject[0].lower() + subject[1:]
    return prefix + subject


def prefix_of(title: str) -> str:
    """Return what stands before the words of an update's title."""
    prefix = _BEFORE_UPDATE.match(title)
    return prefix[0] if prefix else ""


def without_prefix(title: str) -> str:
    """Return the title of an update as it is without any prefix: the setting may have changed."""
    rest = title.removeprefix(prefix_of(title))
    return title if rest == title else rest[0].upper() + rest[1:]


def are_conventional(subjects: Sequence[str]) -> bool:
    """Return whether most subjects follow Conventional Commits."""
    return 2 * sum(1 for subject in subjects if _CONVENTIONAL.match(subject)) > len(subjects)
