"""Search texts for the phrases of `profiles/release_notes.toml`."""

import re
from functools import cache

from pkgupdate import profiles


def says(meaning: str, text: str) -> bool:
    """Return whether a text has a phrase with this meaning, once the exceptions are removed."""
    if not _pattern(meaning, "pattern").search(text):
        return False
    return bool(_pattern(meaning, "pattern").search(_pattern(meaning, "except").sub(" ", text)))


def without(meaning: str, text: str) -> str:
    """Replace each phrase with this meaning by a space."""
    return _pattern(meaning, "pattern").sub(" ", text)


def expanded(pattern: str) -> str:
    """Substitute the terms that several phrases share, such as `<kubernetes>`."""
    for row in profiles.rows("release_notes", "term"):
        pattern = pattern.replace(f"<{row['name']}>", row["pattern"])
    return pattern


@cache
def _pattern(meaning: str, key: str) -> re.Pattern[str]:
    alternatives = [
        f"(?:{expanded(row[key])})" for row in profiles.rows("release_notes", meaning) if key in row
    ]
    return re.compile("|".join(alternatives) or "(?!)", re.IGNORECASE)
