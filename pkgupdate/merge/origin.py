"""The provenance of a value, as shown by `blame` and exposed to policy rules."""

from enum import StrEnum
from typing import NamedTuple


class ValueSource(StrEnum):
    """Where a value comes from."""

    UPSTREAM = "upstream"
    """Set by a fetch or an update."""
    LOCAL = "local"
    """Set by a local commit."""
    DERIVED = "derived"
    """A setter, a function or pkgupdate itself wrote it."""
    UNCOMMITTED = "uncommitted"
    """It is not committed yet."""


class Origin(NamedTuple):
    """The last change to a value.

    commit, author, email, time, subject: the local commit; empty if uncommitted. Author, email and
        subject are untrusted text and must be escaped.
    ref, upstream_commit: the fetched version, if the value came from upstream.
    is_oldest: the history of a shallow clone ends here, so the value may be older.
    """

    source: ValueSource
    commit: str = ""
    author: str = ""
    email: str = ""
    time: str = ""
    subject: str = ""
    ref: str = ""
    upstream_commit: str = ""
    is_oldest: bool = False
