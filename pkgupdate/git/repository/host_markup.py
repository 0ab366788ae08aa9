"""Keep text in a commit message from acting on a Git host.

Hosts link issues, notify users and skip CI because of what a message says. Upstream's prose is
altered just enough to stop that. Values are never altered: an unsafe one is omitted.
"""

from pkgupdate.util.regex import regex

_MENTION = regex(r"(?<![\w\]])@(?=\w)")
_ISSUE_URL = r"https?://\S+/(?:issues|pulls?|merge_requests|work_items)/"
_ISSUE = regex(rf"[#!](?=\d+\b)|\b(?i:GH)-(?=\d)|{_ISSUE_URL}(?=\d)")
_CLOSING = regex(
    r"(?i)\b(?:clos(?:e[sd]?|ing)|fix(?:e[sd]|ing)?|resolv(?:e[sd]?|ing)|implement(?:s|ed|ing)?)"
    rf"(?::\s*|\s+)(?:issues?\s+)?(?:(?:[\w./-]*[#!]|GH-|{_ISSUE_URL})\d+(?:[\s,]+(?:and\s+)?)?)+"
)
# GitHub's five markers and its trailer. GitLab has two of the markers, also with `_` or `-`.
_SKIP = regex(
    r"(?i)\[(skip[ _-](?:ci|actions)|(?:ci|actions)[ _-]skip|no ci)\]|(skip-checks):\s*true"
)
_VALUE = regex(r"""(?:"[^"\n]*"|\[[^\[\]\n]*\]|\S)+""")
_OMITTED = "(omitted)"


def has_skip_marker(text: str) -> bool:
    """Return whether the text would switch CI off."""
    return _SKIP.search(text) is not None


def neutralize_prose(text: str) -> str:
    """Break up issue numbers, mentions and skip markers."""
    return neutralize_subject(_ISSUE.sub(r"\g<0> ", text))


def acts_on_host(text: str) -> bool:
    """Return whether the text would reference an issue, mention someone or switch CI off."""
    return neutralize_prose(text) != text


def break_up_references(text: str, filler: str) -> str:
    """Put a filler inside each issue number and mention."""
    return _MENTION.sub(rf"@{filler}", _ISSUE.sub(rf"\g<0>{filler}", text))


def neutralize_subject(text: str) -> str:
    """Break up mentions, skip markers and those issue numbers that would close an issue."""
    text = _CLOSING.sub(lambda found: _ISSUE.sub(r"\g<0> ", found[0]), text)
    return _SKIP.sub(r"(\1\2)", _MENTION.sub("@ ", text))


def omit_mentions_and_references(report: str) -> str:
    """Omit each word or quoted value of a report that a host would act on."""
    safe = _VALUE.sub(lambda v: _OMITTED if acts_on_host(v[0]) else v[0], report)
    return _SKIP.sub(_OMITTED, safe)
