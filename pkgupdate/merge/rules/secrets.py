"""What SOPS encrypted together: values of two sides in one such file are of no use to anybody.

It has a code over all of its values, and the key of them, which is encrypted for the people who may
read it.
"""

from __future__ import annotations

from pkgupdate.regex import regex

_VALUE = "ENC[AES256_GCM,"
_SOPS = regex(r"""(?m)^(?:sops:|[ \t]*"sops":|sops_mac=|\[sops\])""")
"""Its own part of a file: in YAML, JSON, a file of variables or one of settings."""


def is_encrypted(text: str) -> bool:
    """Is it a text that SOPS encrypted?"""
    return _VALUE in text and _SOPS.search(text) is not None
