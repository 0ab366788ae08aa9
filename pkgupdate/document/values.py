"""Canonical values, which define equality for scalars, maps and lists.

A string is itself; every other scalar is a `Typed` (so that ``1`` and ``"1"`` differ); maps and
lists are `dict` and `list` of these. Plain scalars are read by the YAML 1.2 core rules as Go's
yaml.v3 (and so kpt) reads them; the booleans and numbers that only YAML 1.1 knows (``yes``, ``on``;
``22:22``) get tags of their own, so that quoting one is a change of value.
"""

from math import isinf
from typing import Any, Final, NamedTuple

from pkgupdate.util.regex import regex


class Typed(NamedTuple):
    """A non-string scalar, or a collection with a custom tag.

    tag: null, bool, int, float, time, merge, bool11, number11, a custom `!tag`, or an internal
        marker for keys (`dup`, `complex`).
    value: the content.
    text: the source text of an unusually written number (3.1 and 3.10 are different versions), or
        the display text of a marker.
    """

    tag: str
    value: Any
    text: str = ""


type Value = str | Typed | dict[Value, Value] | list[Value]
"""Map keys are always `str` or `Typed` (a collection as a key becomes `Typed('complex', …)`)."""


class Missing:
    """The type of `MISSING`: a side, a key or an item that is not there at all."""

    def __repr__(self) -> str:
        return "MISSING"

    def __bool__(self) -> bool:
        return False

    def __reduce__(self) -> str:
        """Preserve the singleton across pickling, since it is compared by identity."""
        return "MISSING"


MISSING: Final = Missing()
type MaybeValue = Value | Missing

NULL: Final = Typed("null", None)

AS_WRITTEN: Final = frozenset(("bool11", "number11", "time"))
"""Tags whose value is the source text; Kubernetes reads them as strings or booleans."""

_BOOL11 = (
    *("y", "Y", "yes", "Yes", "YES", "on", "On", "ON"),
    *("n", "N", "no", "No", "NO", "off", "Off", "OFF"),
)
_WORDS: dict[str, Typed] = {
    **{word: Typed("bool11", word) for word in _BOOL11},
    "": NULL,
    "~": NULL,
    "null": NULL,
    "Null": NULL,
    "NULL": NULL,
    "true": Typed("bool", True),
    "True": Typed("bool", True),
    "TRUE": Typed("bool", True),
    "false": Typed("bool", False),
    "False": Typed("bool", False),
    "FALSE": Typed("bool", False),
    ".nan": Typed("float", "nan"),
    ".NaN": Typed("float", "nan"),
    ".NAN": Typed("float", "nan"),
    "<<": Typed("merge", "<<"),
}
_WORDS.update(
    (text, Typed("float", f"{sign}inf", "" if text == f"{sign}.inf" else text))
    for sign, texts in (
        ("", (".inf", ".Inf", ".INF", "+.inf", "+.Inf", "+.INF")),
        ("-", ("-.inf", "-.Inf", "-.INF")),
    )
    for text in texts
)
_INT = regex(r"[-+]?(?:0b[01]+|0o?[0-7]+|0x[0-9a-fA-F]+|[1-9][0-9]*|0)\Z")
_FLOAT = regex(r"[-+]?(?:\.[0-9]+|[0-9]+(?:\.[0-9]*)?)(?:[eE][-+]?[0-9]+)?\Z")
_NUMBER_11 = regex(
    r"[-+]?(?:(?:0[bx])?_+|[0-9][0-9_,]*(?:\.[0-9_]*)?(?:[eE][-+]?[0-9]+)?"
    r"|[0-9][0-9_]*(?::[0-5]?[0-9])+(?:\.[0-9_]*)?)\Z"
)
"""Numbers only in YAML 1.1, such as ``1,000`` and the base-60 ``22:22``."""
_TIME = regex(r"\d{4}-\d\d?-\d\d?(?:$|[Tt ]\d\d?:)")
_MAY_BE_NUMBER = frozenset("+-.0123456789")
_LONGEST_INT = 1_000
"""Digits; longer integers are compared as written (Python refuses to convert the longest)."""
_BASES = {"0b": 2, "0o": 8, "0x": 16}


def parse_plain_scalar(text: str) -> str | Typed:
    """Return the canonical value of an unquoted, untagged scalar."""
    if text in _WORDS:
        return _WORDS[text]
    if text[0] not in _MAY_BE_NUMBER:
        return text
    digits = text.replace("_", "")
    if _INT.match(digits):
        if len(digits) > _LONGEST_INT:
            return Typed("int", digits)
        body = digits.lstrip("+-")
        base = _BASES.get(body[:2]) or (8 if body[0] == "0" and len(body) > 1 else 10)
        size = int(body[2:] if body[:2] in _BASES else body, base)
        size = -size if digits[0] == "-" else size
        return Typed("int", size, "" if str(size) == text else text)
    if _TIME.match(text):
        return Typed("time", text)
    if _FLOAT.match(digits) and not isinf(number := float(digits)):
        is_usual = repr(number) == text and text != "-0.0"  # which equals 0.0
        return Typed("float", number, "" if is_usual else text)
    return Typed("number11", text) if _NUMBER_11.match(text) else text


def to_plain(value: MaybeValue, *, as_written: bool = False) -> Any:
    """Return the value as plain Python data for JSON and schemas (`MISSING` becomes None).

    Tagged scalars lose their tag, infinities and not-a-number become strings. as_written: so do
    numbers that are written in an unusual way, as 3.10 and 0644, and aliases.
    """
    if isinstance(value, str):
        return value
    if isinstance(value, Typed):
        if as_written and value.text:
            return value.text
        is_plain = not isinstance(value.value, dict | list | Typed)
        return value.value if is_plain else to_plain(value.value, as_written=as_written)
    if isinstance(value, dict):
        return {key_text(k): to_plain(v, as_written=as_written) for k, v in value.items()}
    if isinstance(value, list):
        return [to_plain(v, as_written=as_written) for v in value]
    return None


def key_text(key: Value) -> str:
    """Return a key as a string, preferring its source text."""
    if isinstance(key, str):
        return key
    if isinstance(key, Typed) and key.tag == "dup":
        return key_text(key.value[0])
    if isinstance(key, Typed) and key.text:
        return key.text
    plain = to_plain(key)
    if isinstance(plain, bool):
        return "true" if plain else "false"
    return "null" if plain is None else str(plain)


class WrittenInt(int):
    """An integer that keeps its source text if that is unusual."""

    text = ""


class WrittenFloat(float):
    """A float that keeps its source text if that is unusual."""

    text = ""


class WrittenWord(str):
    """An unquoted `yes` or `off`: a string to kpt's functions, but a boolean to Kubernetes."""

    @property
    def boolean(self) -> bool:
        """The value that Kubernetes reads."""
        return self.lower() in ("y", "yes", "on")


def number_as_written(value: Typed) -> int | float:
    """Return the number as plain data that `from_plain` turns back into the same value."""
    number = WrittenInt(value.value) if value.tag == "int" else WrittenFloat(value.value)
    number.text = value.text
    return number


def from_plain(data: Any) -> Value:
    """Return the canonical value of plain Python data (str, int, float, bool, None, dict, list)."""
    if isinstance(data, str):
        return _WORDS[data] if isinstance(data, WrittenWord) else data
    if data is None:
        return NULL
    if isinstance(data, bool):
        return Typed("bool", data)
    if isinstance(data, WrittenInt | WrittenFloat) and data.text:
        return parse_plain_scalar(data.text)
    if isinstance(data, int):
        return Typed("int", data)
    if isinstance(data, float):
        if data != data:
            return Typed("float", "nan")
        if data in (float("inf"), float("-inf")):
            return Typed("float", "inf" if data > 0 else "-inf")
        return Typed("float", data)
    if isinstance(data, dict):
        return {from_plain(k): from_plain(v) for k, v in data.items()}
    return [from_plain(v) for v in data]


def restore_number_formatting(original: MaybeValue, value: Value) -> Value:
    """Return `value` with the original's `0644` where a function wrote the same number as `420`."""
    if isinstance(original, Typed) and isinstance(value, Typed):
        are_numbers = {original.tag, value.tag} <= {"int", "float"}
        is_same_number = are_numbers and original.value == value.value
        # 1.1 may be a different version than 1.10, and no function writes 1.0 for 1.
        may_be_edit = value.tag == "float" and (original.text.endswith("0") or not original.text)
        return original if is_same_number and not value.text and not may_be_edit else value
    if isinstance(original, dict) and isinstance(value, dict):
        pairs = ((key, original.get(key, MISSING), item) for key, item in value.items())
        return {key: restore_number_formatting(old, item) for key, old, item in pairs}
    if isinstance(original, list) and isinstance(value, list) and len(original) == len(value):
        return list(map(restore_number_formatting, original, value))
    return value


def restore_null_fields(original: MaybeValue, value: MaybeValue) -> MaybeValue:
    """Return `value` with the original's null fields restored where they are missing."""
    if isinstance(value, Missing):
        return NULL if original == NULL else value
    if isinstance(original, dict) and isinstance(value, dict):
        both = {
            key: restore_null_fields(old, value.get(key, MISSING)) for key, old in original.items()
        }
        return value | {key: item for key, item in both.items() if not isinstance(item, Missing)}
    if isinstance(original, list) and isinstance(value, list) and len(original) == len(value):
        items = (restore_null_fields(*pair) for pair in zip(original, value, strict=True))
        return [item for item in items if not isinstance(item, Missing)]
    return value
