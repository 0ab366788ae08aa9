"""Decide whether a kept bcrypt hash still belongs to its password.

A salted hash differs between renders like a random value, but must follow a changed password.
"""

import re
from collections.abc import Callable, Iterable
from itertools import islice
from typing import Final

_BCRYPT = re.compile(r"\$2[aby]\$(?:0[4-9]|1[0-2])\$[./A-Za-z0-9]{53}")
MAX_PASSWORDS: Final = 40
"""Candidates tried per hash. At Helm's cost of 10, each takes about a twentieth of a second."""
_MAX_BYTES: Final = 72


def hash_of_current_password(
    new: str, old: str, passwords: Iterable[str], kept: Callable[[str], str]
) -> str:
    """Return a hash of the current password, preferably `old`; empty if that cannot be verified.

    kept: maps a newly generated password to the one that the package keeps.
    """
    import bcrypt

    if not (_BCRYPT.fullmatch(new) and _BCRYPT.fullmatch(old)):
        return ""

    def encode_password(password: str) -> bytes:
        return password.encode(errors="replace")[:_MAX_BYTES]

    for password in islice(dict.fromkeys(passwords), MAX_PASSWORDS):
        if bcrypt.checkpw(encode_password(password), new.encode()):
            current = encode_password(kept(password))
            if bcrypt.checkpw(current, old.encode()):
                return old
            return bcrypt.hashpw(current, new.encode()).decode()  # with the salt of `new`
    return ""
