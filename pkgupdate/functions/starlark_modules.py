"""The Starlark modules `json` and `yaml`, with the output of the catalog's Go libraries."""

import json
import re
from collections.abc import Callable, Iterator
from functools import cmp_to_key
from math import isfinite
from typing import Any, Final

import yaml

from pkgupdate.document.document import Document
from pkgupdate.document.kubernetes_values import kubernetes_data, plain_key
from pkgupdate.document.values import Typed, Value, parse_plain_scalar
from pkgupdate.functions.failures import Unsupported
from pkgupdate.util.prefixes import common_prefix_length
from pkgupdate.util.regex import regex

_JSON_TOKEN: Final = regex(r'"(?:\\.|[^"\\])*"|\[\s*\]|\{\s*\}|[][{},:]|[^][{},:\s]+')
_ALWAYS_ESCAPED: Final = regex("[<>&\u2028\u2029]")


def _float_text(number: float) -> str:
    """Go's releases spell floats differently. This spelling is one in JSON and in YAML 1.1."""
    if not isfinite(number):
        raise ValueError(f"cannot encode the float {number}")
    return re.sub(r"^(-?\d+)e", r"\1.0e", repr(number))


def _json_string(text: str) -> str:
    quoted = json.dumps(text, ensure_ascii=False)
    if text.isascii() and text.isprintable():
        return quoted
    return _ALWAYS_ESCAPED.sub(lambda match: f"\\u{ord(match[0]):04x}", quoted)


def _encode_json(value: Any, /) -> str:
    if isinstance(value, dict):
        if not all(isinstance(key, str) for key in value):
            raise ValueError("a key is not a string")
        fields = (f"{_json_string(key)}:{_encode_json(value[key])}" for key in sorted(value))
        return f"{{{','.join(fields)}}}"
    if isinstance(value, list):
        return f"[{','.join(map(_encode_json, value))}]"
    if isinstance(value, float):
        return _float_text(value)
    return _json_string(value) if isinstance(value, str) else json.dumps(value)


def _decode_json(text: str, /) -> Any:
    value = json.loads(text)
    json.dumps(value, allow_nan=False)  # only Python reads NaN and Infinity
    return value


def _indent_json(text: str, /, *, prefix: str = "", indent: str = "\t") -> str:
    _decode_json(text)
    depth, parts = 0, []
    for token in _JSON_TOKEN.findall(text):
        depth += (token in ("[", "{")) - (token in ("]", "}"))
        new_line = f"\n{prefix}{indent * depth}"
        if token in ("[", "{", ","):
            parts += [token, new_line]
        elif token in ("]", "}"):
            parts += [new_line, token]
        elif token[0] in "[{":
            parts += [token[0], token[-1]]
        else:
            parts.append(": " if token == ":" else token)
    return "".join(parts) + text[len(text.rstrip()) :]


class _Yaml:
    """`loads` and `dumps` for one script.

    A script sees the key `404` and the date `2024-05-01` as strings, as it does in a resource.
    If it has only read them without quotes, they are written without, and keep their meaning.
    """

    def __init__(self) -> None:
        self._plain: set[str] = set()
        self._plain_keys: set[str] = set()
        self._quoted: set[str] = set()
        self._quoted_keys: set[str] = set()
        self._has_read_tag = False

    def loads(self, source: str) -> Any:
        data = Document(source).data
        self._remember_styles(data)
        return kubernetes_data(data)

    def dumps(self, source: Any) -> str:
        """Go's emitter is a port of libyaml, so only the order and the scalar styles are chosen."""
        if self._has_read_tag:
            raise Unsupported("the script reads YAML with a tag, which it would write without")
        document = [yaml.DocumentStartEvent(), *self._events(source), yaml.DocumentEndEvent()]
        events = [yaml.StreamStartEvent(), *document, yaml.StreamEndEvent()]
        text: str = yaml.emit(events, Dumper=yaml.CDumper, allow_unicode=True)
        return text.removesuffix("...\n") if text.endswith("\n...\n") else text

    def _remember_styles(self, value: Value) -> None:
        if isinstance(value, dict):
            self._quoted_keys.update(key for key in value if isinstance(key, str))
            self._plain_keys.update(plain_key(key) for key in value if not isinstance(key, str))
            value = list(value.values())
        if isinstance(value, list):
            for item in value:
                self._remember_styles(item)
        elif isinstance(value, str):
            self._quoted.add(value)
        elif value.tag in ("time", "number11"):
            self._plain.add(value.value)
        elif value.tag.startswith("!"):
            self._has_read_tag = True

    def _events(self, value: Any) -> Iterator[yaml.Event]:
        if isinstance(value, dict):
            keys = {str(key): key for key in value}
            if len(keys) < len(value):
                raise Unsupported("the script writes a YAML key both as a number and as a string")
            yield yaml.MappingStartEvent(None, None, True)
            for text in sorted(keys, key=cmp_to_key(_compare_keys)):
                was_plain = text in self._plain_keys and text not in self._quoted_keys
                yield _scalar_event(keys[text], was_plain=was_plain)
                yield from self._events(value[keys[text]])
            yield yaml.MappingEndEvent()
        elif isinstance(value, list):
            yield yaml.SequenceStartEvent(None, None, True)
            for item in value:
                yield from self._events(item)
            yield yaml.SequenceEndEvent()
        else:
            yield _scalar_event(value, was_plain=value in self._plain and value not in self._quoted)


def _scalar_event(value: Any, *, was_plain: bool) -> yaml.ScalarEvent:
    style = ""
    if isinstance(value, float) and not isfinite(value):
        value = str(value).replace("inf", ".inf").replace("nan", ".nan")
    elif not isinstance(value, str):
        value = _encode_json(value)
    elif "\n" in value:
        style = "|"
    elif isinstance(parse_plain_scalar(value), Typed) and not was_plain:
        style = '"'
    return yaml.ScalarEvent(None, None, (True, True), value, style=style)


def _compare_keys(one: str, other: str) -> int:
    """Order keys as Go's YAML library does: letters last, and numbers by value."""
    common = one[: common_prefix_length([one, other])]
    digits_start = len(common.rstrip("0123456789"))

    def rank(key: str) -> tuple[bool, int, int, str]:
        character = key[len(common) :][:1]
        digits = re.split("[^0-9]", key[digits_start:])[0]
        return character.isalpha(), int(digits or 0), len(digits), character

    return -1 if rank(one) < rank(other) else 1


def module_functions() -> dict[str, Callable[..., Any]]:
    """Return the functions for one run of a script, by name."""
    yaml_module = _Yaml()
    return {
        "json.encode": _encode_json,
        "json.decode": _decode_json,
        "json.indent": _indent_json,
        "yaml.loads": yaml_module.loads,
        "yaml.dumps": yaml_module.dumps,
    }
