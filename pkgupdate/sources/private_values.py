"""Find the secrets in a chart's private values files, and render the chart without them.

    the values file                        its secrets
    is untracked or has uncommitted edits  a value under a name such as `password`, there or in
                                           the render; if it has one, also what looks random
    is ignored, encrypted, outside the     those, a value that looks random, and any value
    repository, or a pipe                  that ends up in a Secret

Of the second kind of file, all other strings and long numbers are followed too. Keys, booleans and
what the chart itself has are public. `private_output.py` compares the renders.
"""

import re
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from typing import Any, Final

import yaml

from pkgupdate.document.encoding import decode_lenient
from pkgupdate.errors import UpstreamError
from pkgupdate.secrets.credentials import find_passwords, is_credential
from pkgupdate.secrets.documents import HIDDEN, hide_secrets, secret_spans
from pkgupdate.secrets.encryption import is_encrypted
from pkgupdate.secrets.numbers import is_private_number
from pkgupdate.sources.fragments import find_credential_fragments
from pkgupdate.sources.helm_chart import Chart, load_values
from pkgupdate.sources.known_text import KnownText
from pkgupdate.sources.private_text import (
    PrivateFile,
    is_reference,
    is_secret_name,
    random_words,
    stand_in,
)
from pkgupdate.sources.scalars import decode_base64_text
from pkgupdate.sources.source import Files, StandInRenders
from pkgupdate.util.regex import regex

_Render = Callable[[Mapping[str, bytes]], Files]
_MAX_HALVINGS: Final = 8
_CONTENT: Final = regex(r"(?m)^[^#\n]*\w")
_IMAGE_KEYS: Final = ("tag", "digest", "sha", "image")
"""A commit id in an image's tag looks random."""


def render_with_stand_ins(
    values: Mapping[str, bytes],
    private: Mapping[str, PrivateFile],
    chart: Chart,
    render: _Render,
    files: Files,
) -> StandInRenders | None:
    """Return None if the private files have only public values. files: the real render."""
    stored = [decode_lenient(content) for name, content in values.items() if name not in private]
    stored += (decode_lenient(file.committed) for file in private.values())
    upstream = KnownText([*chart.source_texts, *stored])
    secrets: dict[str, str] = {}
    others: dict[str, str] = {}
    for path, (name, privacy, _) in private.items():
        if is_encrypted(decode_lenient(values[path])):
            continue
        is_kept_out = not privacy.is_meant_for_git
        if not is_kept_out:
            passwords = _passwords(values[path], files)
            new = {password: name for password in passwords if password not in upstream}
            secrets |= new
            is_kept_out = bool(new)  # it is held back, and will be ignored or encrypted
        for value, parts in _strings_with_secrets(values[path], with_random=is_kept_out):
            secrets |= {part: name for part in parts if part not in upstream}
            is_public = value in upstream or is_reference(value) or value in secrets
            if not privacy.is_meant_for_git and not is_public:
                others[value] = name
    if not (secrets or others):
        return None

    def try_render(stand_ins: Collection[str], left_out: Collection[str] = ()) -> Files | None:
        replaced = {path: _replaced(values[path], stand_ins, left_out) for path in private}
        try:
            return render({**values, **replaced})
        except UpstreamError:
            return None

    def render_without(hidden: Collection[str]) -> Files | None:
        if rendered := try_render(hidden):
            return rendered
        # A chart may validate or parse a value, such as a certificate, but work without it.
        refused = _refused_values(sorted(hidden), try_render, _MAX_HALVINGS)
        return try_render(set(hidden) - set(refused), refused)

    without_secrets = render_without(secrets) if secrets else None
    without_any = render_without(secrets | others) if others else without_secrets
    return StandInRenders(secrets, others, without_secrets, without_any, upstream.texts)


def _passwords(content: bytes, files: Files) -> Iterator[str]:
    """Yield the values that have a password's name, in a values file or in the render."""
    rendered = set()
    for path, state in files.items():
        for fragment in find_credential_fragments(path, state):
            key = fragment.steps[-1] if fragment.steps else ""
            # Many charts put all their settings into a Secret, so that alone shows nothing.
            is_secret_entry = fragment.steps[:1] in (("data",), ("stringData",))
            for text in (fragment.text, decode_base64_text(fragment.text)):
                if not is_secret_entry or is_credential(key, text) or random_words(text):
                    rendered.add(text)
                rendered.update(find_passwords(text), random_words(text))
    for value, parts in _strings_with_secrets(content):
        yield from parts
        if value in rendered and not is_reference(value):
            yield value


def _refused_values(
    values: list[str], try_render: Callable[[Collection[str]], Files | None], halvings: int
) -> list[str]:
    """Find the values whose stand-ins make a render fail, given that some of these do."""
    if len(values) == 1 or not halvings:
        return values
    middle = len(values) // 2
    failing = (half for half in (values[:middle], values[middle:]) if not try_render(half))
    refused = [v for half in failing for v in _refused_values(half, try_render, halvings - 1)]
    return refused or values  # they may fail only together


def _strings_with_secrets(
    content: bytes, *, with_random: bool = False
) -> Iterator[tuple[str, list[str]]]:
    """Yield each string, long number and password of a values file, with the secrets in it."""
    data, text = load_values(content), decode_lenient(content)
    if not data and _CONTENT.search(text):  # Helm may read what this parser refuses
        yield text, [text]
    for key, value, shown in _leaves("", data, hide_secrets(data)):
        is_password = shown == HIDDEN and not isinstance(value, bool)
        text = str(value)
        is_followed = is_password or isinstance(value, str) or is_private_number(text)
        if not (is_followed and text.strip()):
            continue
        if is_password:
            yield text, [] if is_reference(text) else [text]
            continue
        spans = secret_spans(text)
        parts = [text] if spans is None else [text[start:end] for start, end in spans]
        if with_random and key not in _IMAGE_KEYS:
            parts += [text] if is_secret_name(key) else random_words(text)
        yield text, [part for part in parts if not is_reference(part.strip("'\""))]


def _leaves(key: str, value: Any, shown: Any) -> Iterator[tuple[str, Any, Any]]:
    """Yield each scalar with its key, and with what a report shows in its place."""
    if isinstance(value, dict):
        is_open = isinstance(shown, dict) and len(shown) == len(value)
        shown_values = shown.values() if is_open else [HIDDEN] * len(value)
        for (inner_key, inner), inner_shown in zip(value.items(), shown_values, strict=True):
            # In `password: {value: …, existingSecret: …}`, the outer key is the value's name.
            if inner_key == "value" and hide_secrets({key: inner}) == {key: HIDDEN}:
                inner_shown = HIDDEN
            # The value of an environment variable is named by its neighbour.
            name = value.get("name", inner_key) if inner_key == "value" else inner_key
            yield from _leaves(str(name), inner, inner_shown)
    elif isinstance(value, list):
        shown_items = shown if isinstance(shown, list) else [HIDDEN] * len(value)
        for item, item_shown in zip(value, shown_items, strict=True):
            yield from _leaves(key, item, item_shown)
    elif value is not None:
        yield key, value, shown


def _replaced(content: bytes, stand_ins: Collection[str], left_out: Collection[str]) -> bytes:
    """Return a values file without these values.

    Its nodes are edited, not its data: Helm and PyYAML read `12:30` or `1e6` differently.
    """
    longest_first = sorted(stand_ins, key=len, reverse=True)
    visited: set[int] = set()  # an alias leads to a node again

    def parts_of(node: yaml.Node, hidden: Iterable[str]) -> list[str]:
        if not isinstance(node, yaml.ScalarNode):
            return []
        in_value = KnownText([node.value])
        return [part for part in hidden if part in node.value and part in in_value]

    def replace_in(node: yaml.Node) -> None:
        if id(node) in visited:
            return
        visited.add(id(node))
        if isinstance(node, yaml.MappingNode):
            node.value = [entry for entry in node.value if not parts_of(entry[1], left_out)]
            for _, value in node.value:
                replace_in(value)
        elif isinstance(node, yaml.SequenceNode):
            node.value = [item for item in node.value if not parts_of(item, left_out)]
            for item in node.value:
                replace_in(item)
        elif parts := parts_of(node, longest_first):
            pattern = "|".join(map(re.escape, parts))
            node.value = re.sub(pattern, lambda match: stand_in(match[0]), node.value)

    try:
        documents = list(yaml.compose_all(content, yaml.CSafeLoader))
    except yaml.YAMLError, RecursionError:
        return b""
    for document in documents:
        replace_in(document)
    return str(yaml.serialize_all(documents, allow_unicode=True)).encode()
