"""Heuristic: find secret values inside ordinary fields and config text.

A chart puts a password into a Secret, in base64, and also into a ConfigMap's connection string:

    >>> forms = plain_and_base64_forms("aHVudGVyMi14OQ==")
    >>> sorted(forms)
    ['aHVudGVyMi14OQ==', 'hunter2-x9']
    >>> text = "url: postgres://app:hunter2-x9@db"
    >>> secret_copy_regex(forms, text).sub("***", text)
    'url: postgres://app:***@db'
"""

from __future__ import annotations

import base64
import re
from collections.abc import Iterable, Iterator
from typing import Final

from pkgupdate.secrets.credentials import WORD, find_passwords
from pkgupdate.sources.scalars import decode_base64_text

_NAME = re.compile(r"""\bname(?:space)?"?: *["']?([\w.-]+)""")
MAX_GUESSES: Final = 8
"""Distinct values tried per masked line; each costs a slow hash."""


def plain_and_base64_forms(value: str) -> set[str]:
    """Return the plain and base64 forms of a secret value that are distinctive enough to find."""
    plain = decode_base64_text(value).strip() or value
    is_public = plain.startswith("-----BEGIN CERTIFICATE") and "PRIVATE KEY" not in plain
    if is_public:
        return set()
    encoded = base64.b64encode(plain.encode(errors="replace")).decode()
    return set(filter(_is_distinctive, {value, plain, encoded, *find_passwords(plain)}))


def _is_distinctive(form: str) -> bool:
    may_occur_by_chance = form.isalpha() and form.islower()  # such as `postgres`
    return re.fullmatch(WORD, form) is not None and not may_occur_by_chance


def secret_copy_regex(values: Iterable[str], text: str) -> re.Pattern[str] | None:
    """Match the values that occur in `text`, except in names, which the merge needs as keys."""
    copied = {value for value in values if value in text}
    if copied:  # most texts have none, and need not be searched for names
        names = "\n".join(_NAME.findall(text))
        copied = {value for value in copied if value not in names}
    if not copied:
        return None
    longest_first = sorted(copied, key=len, reverse=True)  # one value may begin with another
    return re.compile("|".join(map(re.escape, longest_first)))


def candidates_for_masked_gaps(pieces: list[str], text: str) -> Iterator[str]:
    """Yield the words of `text` that could fill the gaps between the pieces of a masked line."""
    first, *middle, last = map(re.escape, pieces)
    # Atomic groups keep a line with many gaps from backtracking.
    pattern = first + "".join(rf"(?>({WORD}?){piece})" for piece in middle) + f"({WORD}){last}"
    lines = re.finditer(rf"(?m)^[ \t]*{pattern}\s*?$", text)
    guesses = dict.fromkeys(line.groups() for line in lines)
    for values in list(guesses)[:MAX_GUESSES]:
        yield from values
