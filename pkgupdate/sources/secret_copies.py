"""Heuristic: find secret values inside ordinary fields and config text."""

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
    """Return the plain and base64 forms of a secret value that are distinctive enough to find.

    Lowercase words, such as `postgres`, also occur by chance. Certificates are public.
    """
    plain = decode_base64_text(value).strip() or value
    if plain.startswith("-----BEGIN CERTIFICATE") and "PRIVATE KEY" not in plain:
        return set()
    forms = {value, plain, base64.b64encode(plain.encode(errors="replace")).decode()}
    return {
        form
        for form in forms | find_passwords(plain)
        if re.fullmatch(WORD, form) and not (form.isalpha() and form.islower())
    }


def secret_copy_regex(values: Iterable[str], text: str) -> re.Pattern[str] | None:
    """Match the values that occur in `text`, except in names, which the merge needs as keys."""
    found = {value for value in values if value in text}
    names = "\n".join(_NAME.findall(text)) if found else ""
    ordered = sorted((value for value in found if value not in names), key=len, reverse=True)
    return re.compile("|".join(map(re.escape, ordered))) if ordered else None


def candidates_for_masked_gaps(pieces: list[str], text: str) -> Iterator[str]:
    """Yield the words of `text` that could fill the gaps between the pieces of a masked line."""
    first, *middle, last = map(re.escape, pieces)
    # Atomic groups keep a line with many gaps from backtracking.
    pattern = first + "".join(rf"(?>({WORD}?){piece})" for piece in middle) + f"({WORD}){last}"
    found = dict.fromkeys(m.groups() for m in re.finditer(rf"(?m)^[ \t]*{pattern}\s*?$", text))
    for values in list(found)[:MAX_GUESSES]:
        yield from values
