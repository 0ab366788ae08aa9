"""Find the words of a value that could be a password, whichever program takes it.

A password can be passed in endless ways, but upstream has never published it. So a word that the
team wrote is posted only if upstream has it too, or if its shape or field makes it harmless:

    >>> hide_words("redis-cli -a Blue-Kettle --timeout=30s", lambda word: word != "redis-cli")
    'redis-cli -a (hidden) --timeout=30s'
    >>> hide_words("name: my-cache\\nlogin: Blue-Kettle\\nPIN=83749261", lambda word: True)
    'name: my-cache\\nlogin: (hidden)\\nPIN=(hidden)'
"""

import re
from base64 import b64decode
from collections.abc import Callable, Iterable, Iterator
from contextlib import suppress
from typing import Any, Final
from urllib.parse import unquote_plus

from pkgupdate.document.values import Typed, key_text
from pkgupdate.field_paths import Path
from pkgupdate.secrets.documents import HIDDEN
from pkgupdate.util.regex import regex

type IsOwn = Callable[[str], bool]

_WORD: Final = regex(r"""[^\s"'`=,;|()\[\]{}\\]+""")
_NUMBER: Final = r"\d{1,5}(?:\.\d{1,3})?"
_VERSION: Final = r"v?\d{1,4}(?:\.\d{1,4}){1,2}(?:[-+][a-z]{1,12}(?:[.-]?\d{1,4}){0,2}|-\d{1,4})?"
_REGISTRY: Final = r"(?:localhost|[a-z\d-]+(?:\.[a-z\d-]+)+)(?::\d+)?"
_HARMLESS_SHAPE: Final = regex(
    rf"[-+]?{_NUMBER}(?:[kKMGTPE]i?[Bb]?|[mun%]|[mun]?s|[hd])?"  # a quantity
    r"|(?:\d{1,4}[hms]){2,3}"
    rf"|[<>~^]?{_VERSION}\.?"
    rf"|{_REGISTRY}(?:/[a-z\d._-]+)+:\w[\w.-]*"  # an image; `user:password` is none
    rf"|[a-z\d._/-]*:(?:{_VERSION}|latest)"
    r"|(?:[\w./:-]+@)?sha256:[\da-f]{64}"
    r"|-?[a-zA-Z]|--[a-z][a-z.-]*"  # a flag
    r"|\$[A-Z_]+|\$?(?:\.[A-Z][A-Za-z]*)(?:\.\w+)+"  # a variable, or a value in a template
    r"|(?i:true|false|null)|hidden|[a-z]{2,3}|[\W_]{1,3}"
)
_HARMLESS_FIELD: Final = regex(
    r"(?i)(?!.*(?:user|login))"
    r"(?:.*(?:name|namespace|image|repository|registry|tag|version|kind|type|policy|mountPath)"
    r"|verbs|apiGroups|resources|op|operator|effect|protocol|scheme)"
)
_NAME: Final = regex(r"[\w./:+-]+(?:@sha256:\w+)?")
_KEY: Final = regex(r"[A-Za-z_./-]+\d?[A-Za-z_./-]*:?")
_BEFORE_KEY: Final = regex(r"""(?:\A[\s#-]*|[{,]\s*)["']?\Z""")
_AFTER_KEY: Final = regex(r"""["']:""")
_VARIABLE: Final = regex(r"(?:[A-Z_]+|[a-z_.-]+)=[^=]")
_FIELD_BEFORE: Final = regex(r"""([\w.-]+)["']?:\s+["']?\Z""")
_OPEN_TEMPLATE: Final = regex(r"""\{\{(?:[^"`}]|"[^"]*")*\Z""")
_TEMPLATE_CODE: Final = regex(r"[$.]?[A-Za-z][\w.]*")
_HIDDEN_RUN: Final = regex(rf"{re.escape(HIDDEN)}(?: {re.escape(HIDDEN)})+")
_LOCATION: Final = regex(
    r"[a-z\d_.-]+(?:/[a-z\d_.-]+)+/?|\S+\.(?:ya?ml|json)"  # a file
    r"|/?(?:spec|metadata)[./]\S+"  # a field
)
_CONTEXT: Final = 200
"""How far back in a line the key or the start of a template action is looked for."""
_MIN_PART: Final = 6
"""A shorter word is often a part of another one by chance."""


def hide_words(
    text: str, is_own: IsOwn, field: str = "", label: Callable[[str], str] | None = None
) -> str:
    """Hide each word that is the team's own and not harmless. field: the one that has the text."""
    if _is_harmless_in(field, text):
        return text

    def shown(word: re.Match[str]) -> str:
        if _is_harmless(word) or not is_own(word[0]):
            return word[0]
        return label(word[0]) if label else HIDDEN

    masked = _WORD.sub(shown, text)
    return text if masked == text else _HIDDEN_RUN.sub(HIDDEN, masked)


def hide_in_value(value: Any, is_own: IsOwn, field: str = "") -> Any:
    """Apply `hide_words` to each scalar of a value. Its keys stay."""
    if isinstance(value, dict):
        return {key: hide_in_value(item, is_own, key_text(key)) for key, item in value.items()}
    if isinstance(value, list):
        return [hide_in_value(item, is_own, field) for item in value]
    if not isinstance(value, str | Typed | int | float):
        return value
    text = key_text(value) if isinstance(value, Typed) else str(value)
    masked = hide_words(text, is_own, field)
    return value if masked == text else masked


def field_of(path: Path) -> str:
    """Return the key that has a value, or the list with it."""
    return next((step for step in reversed(path) if isinstance(step, str)), "")


def possible_passwords(value: Any) -> set[str]:
    """Return the words of a value or a text that are not harmless."""
    words: set[str] = set()

    def note(word: str) -> bool:
        words.add(word)
        return False

    hide_in_value(value, note)
    return words


def quoted_in(message: str, values: Any) -> set[str]:
    """Return the possible passwords of a program's input that its error repeats.

    >>> quoted_in("'Blue-Kettle' is too short", {"login": "Blue-Kettle", "mode": "mirror"})
    {'Blue-Kettle'}
    """
    message = message.lower()
    return {word for word in possible_passwords(values) if word.lower() in message}


def quoted_from_files(message: str, texts: Iterable[str]) -> set[str]:
    """Like `quoted_in`, for a program that has read whole files."""
    lines = {line for text in texts for line in without_crds(text).split("\n")}
    return quoted_in(message, [line for line in lines if not line.lstrip().startswith("#")])


def is_location(word: str) -> bool:
    """Return whether a word of a message names a file or a field, which the reader needs."""
    return bool(_LOCATION.fullmatch(word))


def words_of(value: Any) -> Iterator[str]:
    """Yield every word of a value, also those of its keys."""
    if isinstance(value, dict):
        yield from words_of([*value, *value.values()])
    elif isinstance(value, list | tuple) and not isinstance(value, Typed):
        for item in value:
            yield from words_of(item)
    elif isinstance(value, str | Typed):
        yield from _WORD.findall(key_text(value))


def unpublished(words: Iterable[str], upstream_texts: Iterable[str]) -> frozenset[str]:
    """Return the words that none of upstream's texts has, in any case."""
    left = set(words)
    for text in map(str.lower, upstream_texts):
        if not left:
            break
        left = {word for word in left if word.lower() not in text}
    return frozenset(left)


def split_documents(text: str) -> list[str]:
    """Cut a text before each separator of YAML documents, losing nothing."""
    first, *others = text.split("\n---")
    return [first, *(f"\n---{other}" for other in others)]


def without_crds(text: str) -> str:
    """Return the other documents of a text; see `is_schema`."""
    return "\n".join(part for part in split_documents(text) if not is_schema(part))


def is_schema(document: str) -> bool:
    """Return whether a document is a CRD, which is slow to search, and sets no password."""
    return "\nkind: CustomResourceDefinition" in document


def derived_from(own_words: Iterable[str]) -> IsOwn:
    """Return a test for these words, and for what a template usually makes of them.

    >>> is_own = derived_from(["Blue-Kettle"])
    >>> [is_own(word) for word in ("db:BLUE-KETTLE@db", "Qmx1ZS1LZXR0bGU", "Kettle")]
    [True, True, False]
    """
    words = {word.lower() for word in own_words}
    # Trying each word on each word of a render would take quadratic time.
    lengths_by_start: dict[str, set[int]] = {}
    for part in (word for word in words if len(word) >= _MIN_PART):
        lengths_by_start.setdefault(part[:_MIN_PART], set()).add(len(part))

    def has_part(text: str) -> bool:
        for start in range(len(text) - _MIN_PART + 1):
            lengths = lengths_by_start.get(text[start : start + _MIN_PART], ())
            if lengths and any(text[start : start + length] in words for length in lengths):
                return True
        return False

    def is_own(word: str) -> bool:
        for reading in map(str.lower, _readings(word) if words else ()):
            if not words.isdisjoint([reading, *re.split(r"[:/@]|\A-\w", reading)]):
                return True
            if has_part(reading):
                return True
        return False

    return is_own


def _readings(word: str) -> Iterator[str]:
    yield word
    yield unquote_plus(word)
    with suppress(ValueError):
        yield b64decode(word + "=" * (-len(word) % 4), validate=True).decode()
    if re.fullmatch(r"\d\.\d+e\+\d\d", word):  # Helm reads each number of its values as a float
        yield f"{float(word):.0f}"


def _is_harmless_in(field: str, text: str) -> bool:
    return bool(_HARMLESS_FIELD.fullmatch(field) and _NAME.fullmatch(text))


def _is_harmless(word: re.Match[str]) -> bool:
    """Judge a word by its shape, and by its role in a line of YAML, a script or a template."""
    text, (start, end) = word.string, word.span()
    if _HARMLESS_SHAPE.fullmatch(word[0]):
        return True
    before = text[max(start - _CONTEXT, 0) : start].rpartition("\n")[2]
    ends_like_key = word[0].endswith(":") or _AFTER_KEY.match(text, end)
    if ends_like_key and _KEY.fullmatch(word[0]) and _BEFORE_KEY.search(before):
        return True
    if _VARIABLE.match(text, start) and not before.endswith("="):
        return True
    if "{{" in before and _TEMPLATE_CODE.fullmatch(word[0]) and _OPEN_TEMPLATE.search(before):
        return True
    if before.lower().endswith("image="):
        return _is_harmless_in("image", word[0])
    field = _FIELD_BEFORE.search(before) if ":" in before else None
    return field is not None and _is_harmless_in(field[1], word[0])
