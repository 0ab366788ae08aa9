"""What Git must not get, and the stand-ins by which it is followed.

To learn what depends on a value, the work is repeated with a stand-in for it. A stand-in has the
value's length, punctuation and alphabet, so that it passes most validation and takes the same
branches of a template:

    >>> stand_in("Blue-Kettle@47"), stand_in("5f1c09ab")
    ('Eqyb-Nbxwqc@90', '8e5f52df')
    >>> decode_base64_text(stand_in("Qmx1ZS1LZXR0bGU="))
    'Eqyb-Nbxwqc'
"""

import base64
import re
from collections.abc import Sequence
from enum import Enum, auto
from string import ascii_lowercase, ascii_uppercase, digits
from typing import Final, NamedTuple

from pkgupdate import profiles
from pkgupdate.sources.known_text import KnownText
from pkgupdate.sources.scalars import decode_base64_text
from pkgupdate.util.regex import regex

_ALPHABETS: Final = (
    digits,
    ascii_lowercase[:6],  # hexadecimal digits stay that
    ascii_lowercase[6:],
    ascii_uppercase[:6],
    ascii_uppercase[6:],
)
_REPLACEABLE: Final = regex(r"\\(?:[xuU][\da-fA-F]+|.)|\{\{.*?\}\}|-----[A-Z ]+-----|([^\W_])")
"""A letter or digit, outside escapes, template expressions and PEM labels."""
_SINGLE_WORD: Final = regex(r"[\w-]+")
_TIME_OR_NUMBER: Final = regex(
    r"\d{1,20}(?:(?:[T :._+-]| [+-])\d+)*Z?(?: [A-Z]{3,5})?(?: m=[\d.+]+)?"
)
_MIN_ENCODED: Final = 8


class Privacy(Enum):
    """Why Git does not store a file's content in plain text."""

    IGNORED = auto()
    FILTERED = auto()
    """A Git filter keeps values of it out of Git."""
    DECRYPTED = auto()
    """HEAD has it encrypted or filtered, but `git add` would now take plain text."""
    UNTRACKED = auto()
    EDITED = auto()
    """Git tracks it, but lacks its last changes. An update may have held those back."""
    OUTSIDE = auto()
    """It is outside the repository, or a pipe."""

    @property
    def is_meant_for_git(self) -> bool:
        """Whether the next commit would usually take the file as it is."""
        return self in (Privacy.UNTRACKED, Privacy.EDITED)

    @property
    def is_hidden_from_git(self) -> bool:
        """Whether the repository ignores or encrypts the file."""
        return self in (Privacy.IGNORED, Privacy.FILTERED, Privacy.DECRYPTED)


class PrivateFile(NamedTuple):
    """A values file that Git does not store in plain text.

    name: as the Kptfile records it. committed: what HEAD has of it in plain text.
    """

    name: str
    privacy: Privacy
    committed: bytes = b""


class PrivateText(NamedTuple):
    """A fragment that is, or depends on, something that Git does not store.

    sources: the files that it comes from; none if it was generated.
    is_secret: otherwise it may be committed after a review.
    origins: the private values in it. If Git has all of them, the fragment is public.
    generated_words: its runs of letters and digits that differ between two renders.
    is_certain: false if the dependence could not be determined, and is assumed.
    field: its path, if it is in a written file.
    """

    text: str
    sources: tuple[str, ...]
    is_secret: bool = True
    origins: tuple[str, ...] = ()
    generated_words: frozenset[str] = frozenset()
    is_certain: bool = True
    field: str = ""

    def is_in(self, known: KnownText) -> bool:
        """Return whether some texts have this one, or all private values that it is made of."""
        lines = [line.strip() for origin in self.origins for line in origin.strip().split("\n")]
        has_all_origins = bool(lines) and all(line in known for line in lines if line)
        return has_all_origins or self.text in known


def stand_in(value: str) -> str:
    """Return a different text of the same shape."""
    if value.isascii() and value.isdigit():
        return _other_number(value)
    plain = decode_base64_text(value) if len(value) >= _MIN_ENCODED else ""
    if plain:
        return base64.b64encode(stand_in(plain).encode()).decode()
    replaced = _REPLACEABLE.sub(_other_character, value)
    return replaced if replaced != value else f"x{value}"


def _other_number(number: str) -> str:
    """With a leading zero, YAML would read the stand-in as an octal number, or as a string."""
    replaced = _REPLACEABLE.sub(_other_character, number)
    return "1" + replaced[1:] if replaced.startswith("0") else replaced


def _other_character(match: re.Match[str]) -> str:
    character = match[1]
    if character is None:
        return match[0]
    alphabet = next((letters for letters in _ALPHABETS if character in letters), None)
    if alphabet is None:
        return "x"
    # With one fixed distance, the stand-in of `1111` could be the real value `4444`.
    distance = (3, 5, 4, 3, 5, 3, 3, 4)[match.start() % 8]
    return alphabet[(alphabet.index(character) + distance) % len(alphabet)]


def random_words(text: str) -> list[str]:
    """Return the parts of a text that look like keys or tokens."""
    for row in profiles.rows("privacy", "not_random"):
        text = re.sub(row["regex"], " ", text)
    patterns = (row["regex"] for row in profiles.rows("privacy", "random"))
    return [word for pattern in patterns for word in re.findall(pattern, text)]


def is_secret_name(name: str) -> bool:
    """Return whether a private file's value is a secret because of its name."""
    return any(re.fullmatch(row["regex"], name) for row in profiles.rows("privacy", "secret_name"))


def is_checksum(path: Sequence[str], value: str) -> bool:
    """Return whether a field is a label or annotation that has a checksum of other data."""
    return _is_metadata_in("checksum", path, value)


def is_restart_annotation(path: Sequence[str], value: str) -> bool:
    """Return whether a generated label or annotation only serves to restart pods."""
    is_of_pod = tuple(path[-4:-2]) == ("template", "metadata")
    if is_of_pod and (_SINGLE_WORD.fullmatch(value) or is_time_or_number(value)):
        return True
    return is_checksum(path, value) or _is_metadata_in("restart", path, value)


def is_time_or_number(text: str) -> bool:
    """Recognize `1700000000`, `2026-01-31T08:00:59Z`, and what a bare `now` prints in a chart.

    A number that does not fit into 64 bits may be a password in hexadecimal:

    >>> is_time_or_number("1700000000"), is_time_or_number(b"79eba4b8b984ee1d".hex())
    (True, False)
    """
    return bool(_TIME_OR_NUMBER.fullmatch(text))


def _is_metadata_in(table: str, path: Sequence[str], value: str) -> bool:
    if len(path) < 2 or path[-2] not in ("labels", "annotations"):
        return False
    return any(
        re.search(row["name"], path[-1]) and re.fullmatch(row["value"], value)
        for row in profiles.rows("privacy", table)
    )


def is_address(value: str) -> bool:
    """Return whether a value is only a name in DNS, an IP address or the start of a URL."""
    return any(re.fullmatch(row["regex"], value) for row in profiles.rows("privacy", "address"))


def is_reference(value: str) -> bool:
    """Return whether a value only says where a secret is, as `$CLIENT_SECRET` does."""
    return any(re.fullmatch(row["regex"], value) for row in profiles.rows("privacy", "reference"))
