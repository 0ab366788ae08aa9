"""Say which numbers of an ignored or encrypted file are private, for reports and for Git.

    digits   example                      in shared outputs   on its way into Git
    1 to 4   replicas, most ports         shown               public
    5        a node port, a postal code   hidden              public, since a port needs no review
    6 up     an account or a project      hidden              private, like a host

A number under a name such as `pin` or `password` is a secret; see `profiles/credentials.toml`.

>>> [(is_hidden_number(n), is_private_number(n)) for n in ("8080", "30080", "804417290365")]
[(False, False), (True, False), (True, True)]
"""

from decimal import Decimal
from typing import Final

from pkgupdate.util.regex import regex

_NUMBER: Final = regex(r"[-+]?\d+(?:\.\d+)?")
_HIDDEN: Final = regex(r"\d{5,}")
_PRIVATE: Final = regex(r"\d{6,}")
_TIMES: Final = "\N{MULTIPLICATION SIGN}"
_SUPERSCRIPTS: Final = str.maketrans("0123456789", "⁰¹²³⁴⁵⁶⁷⁸⁹")


def is_hidden_number(text: str) -> bool:
    """Return whether reports hide a number that only private files have."""
    return bool(_HIDDEN.fullmatch(text))


def is_private_number(text: str) -> bool:
    """Return whether such a number also needs a review before Git gets it."""
    return bool(_PRIVATE.fullmatch(text))


def is_public_number(text: str) -> bool:
    """Return whether a text is a number that Git may get from a private file."""
    return bool(_NUMBER.fullmatch(text)) and not is_private_number(text)


def spellings_in_messages(number: str) -> set[str]:
    """Return how else Helm prints a number of a values file, which it reads as a float.

    A template writes `6.72e+11`. A schema's error groups the digits, or uses a power of ten.
    """
    shortest = Decimal(repr(float(number))).normalize()
    mantissa, _, exponent = f"{shortest:e}".partition("e+")
    exponent = exponent.zfill(2)
    return {
        f"{Decimal(number):,}",
        f"{mantissa}e+{exponent}",
        f"{mantissa}{_TIMES}10{exponent.translate(_SUPERSCRIPTS)}",
    }
