"""Find textual references: occurrences of a name in fields that no profile row describes."""

import re
from collections import defaultdict
from collections.abc import Callable, Iterable, Mapping
from typing import Final

from pkgupdate.util.regex import regex

_TOKEN: Final = regex(r"""[^\s"',\[\]{}]+""")
_VARIABLE: Final = regex(r"\$\$|\$\(([\w.-]+)\)")


def scalar_tokens(text: str) -> set[str]:
    """Return the words of a YAML text that may be whole scalars."""
    return set(_TOKEN.findall(text))


def index_by_token[T](documents: Iterable[T], text_of: Callable[[T], str]) -> Mapping[str, list[T]]:
    """Map each token to the documents that contain it, without parsing them."""
    index: dict[str, list[T]] = defaultdict(list)
    for document in documents:
        for token in scalar_tokens(text_of(document)):
            index[token].append(document)
    return index


def mentions_name(text: str, name: str) -> bool:
    """Return whether the text contains the name, other than as part of a longer name."""
    return name in text and bool(re.search(rf"(?<![\w-]){re.escape(name)}(?![\w-])", text))


def expanded_variables(text: str) -> list[str]:
    """Return each NAME in `$(NAME)`, which the kubelet expands, unless it is written `$$(NAME)`."""
    return [name for name in _VARIABLE.findall(text) if name]


def uses_name(text: str, name: str) -> bool:
    """Return whether a scalar is the name, or uses it as a host, variable or template operand."""
    if name not in text:
        return False
    word = re.escape(name)
    pattern = (
        rf"^{word}(?=:|$)|(?://|@){word}(?=[:/]|$)|\${word}(?![\w-])"
        rf"|(?:\{{\{{|\$[({{])[^)}}]*(?<![\w-]){word}(?![\w-])"
    )
    return bool(re.search(pattern, text))
