"""The merge comment ``metadata: # kpt-merge: NAMESPACE/NAME`` of a resource.

It holds the identity that the resource had when it was fetched, so that a local rename does not
lose the match with upstream. kpt writes it beside the `metadata` key and reads it from there. The
name is empty if it is generated, and there is no comment if the namespace is, too.
The functions work on the text of one document, because they run for every new resource.
"""

import re
from typing import Final

from pkgupdate.util.regex import regex

MERGE_MARK: Final = "kpt-merge:"
"""The prefix of a merge comment."""
_LINE = regex(r"^metadata:(?P<gap>[ \t]*)(?P<comment>#[^\r\n]*)?(?=\r?$)", re.MULTILINE)
_ANY = regex(r"(metadata:)(?<!.metadata:)[ \t]*#[ \t]*kpt-merge:[^\r\n]*")  # faster than `^`
_MERGE_COMMENT = regex(r"#\s*kpt-merge:\s*(?!/\s*\Z)([^\s/]*)/([^\s/]*)\s*\Z")


def read_merge_comment(text: str) -> tuple[str, str] | None:
    """Return the namespace ('' for none) and name in the merge comment, None if there is none."""
    if MERGE_MARK not in text:
        return None
    line = _LINE.search(text)
    match = _MERGE_COMMENT.match(line["comment"] or "") if line else None
    return (match[1], match[2]) if match else None


def add_merge_comment(text: str, namespace: str, name: str) -> str:
    """Add or replace the merge comment, leaving all other bytes unchanged.

    Another comment beside `metadata:` moves to a line above. A document without a `metadata:` line
    (flow style) has no place for a merge comment and comes back unchanged, as it does without both.
    """
    line = _LINE.search(text)
    if line is None or not (namespace or name):
        return text
    comment = line["comment"] or ""
    above = ""
    if comment and not _MERGE_COMMENT.match(comment):
        newline = "\r\n" if text.startswith("\r\n", line.end()) else "\n"
        above = comment.rstrip() + newline
    new = f"{above}metadata: # kpt-merge: {namespace}/{name}"
    return text[: line.start()] + new + text[line.end() :]


def drop_merge_comment(text: str) -> str:
    """Remove the merge comment, leaving all other bytes unchanged."""
    if read_merge_comment(text) is None:
        return text
    line = _LINE.search(text)
    assert line is not None
    return text[: line.start()] + "metadata:" + text[line.end() :]


def strip_merge_comment(text: str, *, count: int = 1) -> str:
    """Remove the merge comment, even if it is malformed. count: 0 for every document of a file."""
    return _ANY.sub(r"\1", text, count=count) if MERGE_MARK in text else text


def is_fetched_copy(text: str, upstream: str) -> bool:
    """Return whether a file equals upstream's, except for the merge comments that `get` adds."""
    return text == upstream or strip_merge_comment(text, count=0) == upstream
