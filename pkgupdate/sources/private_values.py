"""Find the secrets in a chart's private values files, and render the chart without them.

    the values file                        its secrets
    is untracked, so a commit takes it     a value under a name such as `password`
    is ignored, encrypted, outside the     those, a value that looks random, and any value
    repository, or a pipe                  that ends up in a Secret

Of the second kind of file, all other strings are followed too. Keys, numbers, booleans and what the
chart itself has are public. `private_output.py` compares the renders.
"""

from __future__ import annotations

import json
from collections.abc import Callable, Iterator, Mapping
from typing import Any, Final

from pkgupdate.document.encoding import decode_lenient
from pkgupdate.errors import UpstreamError
from pkgupdate.secrets.documents import HIDDEN, hide_secrets, secret_spans
from pkgupdate.secrets.encryption import is_encrypted
from pkgupdate.sources.helm_chart import Chart, load_values
from pkgupdate.sources.known_text import KnownText
from pkgupdate.sources.private_text import (
    Privacy,
    PrivateFile,
    is_reference,
    random_words,
    stand_in,
)
from pkgupdate.sources.source import Files, StandInRenders
from pkgupdate.util.regex import regex

_Render = Callable[[Mapping[str, bytes]], Files]
_LEFT_OUT: Final = object()
_CONTENT: Final = regex(r"(?m)^[^#\n]*\w")
_IMAGE_KEYS: Final = ("tag", "digest", "sha", "image")
"""A commit id in an image's tag looks random."""


def render_with_stand_ins(
    values: Mapping[str, bytes], private: Mapping[str, PrivateFile], chart: Chart, render: _Render
) -> StandInRenders | None:
    """Return None if the private files have only public values."""
    stored = [decode_lenient(content) for name, content in values.items() if name not in private]
    upstream = KnownText([*chart.source_texts, *stored])
    secrets: dict[str, str] = {}
    others: dict[str, str] = {}
    for path, (name, privacy) in private.items():
        if is_encrypted(decode_lenient(values[path])):
            continue
        for value, parts in _strings_with_secrets(values[path], privacy):
            secrets |= {part: name for part in parts if part not in upstream}
            is_public = value in upstream or is_reference(value) or value in secrets
            if privacy is not Privacy.UNTRACKED and not is_public:
                others[value] = name
    if not (secrets or others):
        return None

    def render_without(hidden: Mapping[str, str]) -> Files | None:
        # A chart may parse a value, such as a certificate. It may still work without it.
        for replacement in (_with_stand_ins, _left_out):
            replaced = {name: _replaced(values[name], hidden, replacement) for name in private}
            try:
                return render({**values, **replaced})
            except UpstreamError:
                continue
        return None

    without_secrets = render_without(secrets) if secrets else None
    without_any = render_without(secrets | others) if others else without_secrets
    return StandInRenders(secrets, others, without_secrets, without_any, upstream.texts)


def _strings_with_secrets(content: bytes, privacy: Privacy) -> Iterator[tuple[str, list[str]]]:
    """Yield each string and numeric password of a values file, with the secrets in it."""
    data, text = load_values(content), decode_lenient(content)
    if not data and _CONTENT.search(text):  # Helm may read what this parser refuses
        yield text, [text]
    for key, value, shown in _leaves("", data, hide_secrets(data)):
        is_password = shown == HIDDEN and not isinstance(value, bool)
        text = str(value)
        if not text.strip() or not (is_password or isinstance(value, str)):
            continue
        if is_password:
            yield text, [] if is_reference(text) else [text]
            continue
        spans = secret_spans(text)
        parts = [text] if spans is None else [text[start:end] for start, end in spans]
        if privacy is not Privacy.UNTRACKED and key not in _IMAGE_KEYS:
            parts += random_words(text)
        yield text, [part for part in parts if not is_reference(part.strip("'\""))]


def _leaves(key: str, value: Any, shown: Any) -> Iterator[tuple[str, Any, Any]]:
    """Yield each scalar with its key, and with what a report shows in its place."""
    if isinstance(value, dict):
        is_open = isinstance(shown, dict) and len(shown) == len(value)
        shown_values = shown.values() if is_open else [HIDDEN] * len(value)
        for (inner_key, inner), inner_shown in zip(value.items(), shown_values, strict=True):
            yield from _leaves(str(inner_key), inner, inner_shown)
    elif isinstance(value, list):
        shown_items = shown if isinstance(shown, list) else [HIDDEN] * len(value)
        for item, item_shown in zip(value, shown_items, strict=True):
            yield from _leaves(key, item, item_shown)
    elif value is not None:
        yield key, value, shown


def _replaced(
    content: bytes, hidden: Mapping[str, str], replacement: Callable[[Any, list[str]], Any]
) -> bytes:
    """Return a values file with a replacement for each scalar that has a hidden value."""
    longest_first = sorted(hidden, key=len, reverse=True)

    def replace_in(value: Any) -> Any:
        if isinstance(value, dict):
            entries = ((str(key), replace_in(inner)) for key, inner in value.items())
            return {key: inner for key, inner in entries if inner is not _LEFT_OUT}
        if isinstance(value, list):
            return [item for item in map(replace_in, value) if item is not _LEFT_OUT]
        if value is None or isinstance(value, bool):
            return value
        if str(value) in hidden:
            return replacement(value, [str(value)])
        if not isinstance(value, str):
            return value
        known = KnownText([value])
        parts = [part for part in longest_first if part in value and part in known]
        return replacement(value, parts) if parts else value

    return json.dumps(replace_in(load_values(content)), default=str).encode()


def _with_stand_ins(value: Any, parts: list[str]) -> Any:
    text = str(value)
    for part in parts:
        text = text.replace(part, stand_in(part))
    return int(text) if isinstance(value, int) else text


def _left_out(value: Any, parts: list[str]) -> object:
    return _LEFT_OUT
