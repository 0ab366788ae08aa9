"""The Starlark modules `json` and `yaml`, with the output of the catalog's Go libraries."""

from __future__ import annotations

import json
import re
from collections.abc import Callable, Iterator
from functools import cmp_to_key
from os.path import commonprefix
from typing import Any, Final

import yaml

from pkgupdate.document.document import Document
from pkgupdate.document.kubernetes_values import MERGE_KEY, kubernetes_data
from pkgupdate.document.values import Typed, Value, parse_plain_scalar
from pkgupdate.functions.failures import Unsupported
from pkgupdate.util.regex import regex

_JSON_TOKEN: Final = regex(r'"(?:\\.|[^"\\])*"|\[\s*\]|\{\s*\}|[][{},:]|[^][{},:\s]+')
_ALWAYS_ESCAPED: Final = regex("[<>&\u2028\u2029]")


def _float_text(number: float) -> str:
    """Go's releases agree with each other, and with Python, only on these numbers."""
    if not 1e-4 <= abs(number) < 1e6 or number.is_integer():
        raise Unsupported(f"the script encodes the float {number}")
    return repr(number)


def _json_string(text: str) -> str:
    if re.search("[\b\f\x7f]", text):
        raise Unsupported("the script encodes a control character")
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


def _load_yaml(source: str) -> Any:
    data = Document(source).data
    _require_common_yaml(data)
    return kubernetes_data(data)


def _require_common_yaml(value: Value) -> None:
    if isinstance(value, dict):
        if not all(isinstance(key, str) or key == MERGE_KEY for key in value):
            raise Unsupported("the script reads YAML with a key that is not a string")
        value = list(value.values())
    if isinstance(value, Typed) and value.tag.startswith("!"):
        raise Unsupported("the script reads YAML with a tag")
    for item in value if isinstance(value, list) else ():
        _require_common_yaml(item)


def _dump_yaml(source: Any) -> str:
    """Go's emitter is a port of libyaml, so only the order and the scalar styles are chosen."""
    document = [yaml.DocumentStartEvent(), *_yaml_events(source), yaml.DocumentEndEvent()]
    events = [yaml.StreamStartEvent(), *document, yaml.StreamEndEvent()]
    text: str = yaml.emit(events, Dumper=yaml.CDumper, allow_unicode=True)
    return text.removesuffix("...\n") if text.endswith("\n...\n") else text


def _yaml_events(value: Any) -> Iterator[yaml.Event]:
    if isinstance(value, dict):
        if not all(isinstance(key, str) for key in value):
            raise Unsupported("the script writes YAML with a key that is not a string")
        yield yaml.MappingStartEvent(None, None, True)
        for key in sorted(value, key=cmp_to_key(_compare_keys)):
            yield from _yaml_events(key)
            yield from _yaml_events(value[key])
        yield yaml.MappingEndEvent()
    elif isinstance(value, list):
        yield yaml.SequenceStartEvent(None, None, True)
        for item in value:
            yield from _yaml_events(item)
        yield yaml.SequenceEndEvent()
    elif isinstance(value, str):
        yield yaml.ScalarEvent(None, None, (True, True), value, style=_string_style(value))
    else:
        yield yaml.ScalarEvent(None, None, (True, True), _encode_json(value))


def _string_style(text: str) -> str:
    if "\n" in text:
        return "|"
    parsed = parse_plain_scalar(text)
    if isinstance(parsed, Typed) and parsed.tag in ("number11", "time", "merge"):
        raise Unsupported("the script writes YAML with a string that may need quotes")
    return '"' if isinstance(parsed, Typed) else ""


def _compare_keys(one: str, other: str) -> int:
    """Order keys as Go's YAML library does: letters last, and numbers by value."""
    common = commonprefix([one, other])  # noqa: RUF071 (these are not paths)
    digits_start = len(common.rstrip("0123456789"))

    def rank(key: str) -> tuple[bool, int, int, str]:
        character = key[len(common) :][:1]
        digits = re.split("[^0-9]", key[digits_start:])[0]
        return character.isalpha(), int(digits or 0), len(digits), character

    return -1 if rank(one) < rank(other) else 1


FUNCTIONS: Final[dict[str, Callable[..., Any]]] = {
    "json.encode": _encode_json,
    "json.decode": _decode_json,
    "json.indent": _indent_json,
    "yaml.loads": _load_yaml,
    "yaml.dumps": _dump_yaml,
}
