"""Heuristic: find secret values inside ordinary fields and config text.

A chart puts a password into a Secret, in base64, and also into a ConfigMap's connection string:

    >>> forms = plain_and_base64_forms("aHVudGVyMi14OQ==")
    >>> sorted(forms)
    ['aHVudGVyMi14OQ==', 'hunter2-x9']
    >>> text = "url: postgres://app:hunter2-x9@db"
    >>> secret_copy_regex(forms, text).sub("***", text)
    'url: postgres://app:***@db'
"""

import base64
import re
from collections.abc import Iterable, Iterator
from typing import Final

from pkgupdate.secrets.credentials import WORD, find_passwords
from pkgupdate.sources.scalars import decode_base64_text

_NAME = re.compile(r"""\bname(?:space)?"?: *["']?([\w.-]+)""")
_PHRASE: Final = r"""[^\n\r'"\\]{8,}"""
"""Like `WORD`, but with spaces."""
MAX_GUESSES: Final = 8
"""Distinct values tried per masked line; each costs a slow hash."""


def plain_and_base64_forms(value: str, *, is_whole: bool = True) -> set[str]:
    """Return the plain and base64 forms of a secret value that are distinctive enough to find.

    is_whole: it is an entire value. A hidden comment or line with spaces is no passphrase.
    """
    plain = decode_base64_text(value).strip() or value
    is_public = plain.startswith("-----BEGIN CERTIFICATE") and "PRIVATE KEY" not in plain
    if is_public:
        return set()
    encoded = base64.b64encode(plain.encode(errors="replace")).decode()
    forms = set(filter(_is_distinctive, {value, plain, encoded, *find_passwords(plain)}))
    if is_whole and " " in plain.strip() and re.fullmatch(_PHRASE, plain.strip()):
        forms.add(plain.strip())
    return forms


def _is_distinctive(form: str) -> bool:
    may_occur_by_chance = form.isalpha() and form.islower()  # such as `postgres`
    return re.fullmatch(WORD, form) is not None and not may_occur_by_chance


def secret_copy_regex(values: Iterable[str], text: str) -> re.Pattern[str] | None:
    """Match the values that occur in `text`, except in names, which the merge needs as keys."""
    copied = {value for value in values if all(word in text for word in value.split(" "))}
    if copied:  # most texts have none, and need not be searched for names
        names = "\n".join(_NAME.findall(text))
        copied = {value for value in copied if value not in names}
    if not copied:
        return None
    longest_first = sorted(copied, key=len, reverse=True)  # one value may begin with another
    return re.compile("|".join(map(_pattern_of, longest_first)))


def _pattern_of(value: str) -> str:
    """YAML may fold a long value at any of its spaces."""
    return r"(?: |\r?\n[ \t]*)".join(map(re.escape, value.split(" ")))


def candidates_for_masked_gaps(pieces: list[str], text: str) -> Iterator[str]:
    """Yield the parts of `text` that could fill the gaps between the pieces of a masked line."""
    first, *middle, last = map(re.escape, pieces)
    for gap in (WORD, _PHRASE):  # many more lines fit a phrase, and would crowd the words out
        # Atomic groups keep a line with many gaps from backtracking.
        inner = "".join(rf"(?>({gap}?){piece})" for piece in middle)
        lines = re.finditer(rf"(?m)^[ \t]*+{first}{inner}({gap}){last}\s*?$", text)
        guesses = dict.fromkeys(line.groups() for line in lines)
        if gap is _PHRASE:
            guesses = {values: None for values in guesses if " " in "".join(values)}
        for values in list(guesses)[:MAX_GUESSES]:
            yield from values
