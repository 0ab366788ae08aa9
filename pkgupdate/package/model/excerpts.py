"""Inspect block-style YAML as text, so that the checks can skip parsing most documents.

Each function errs towards "may differ" for any other style.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Set
from functools import lru_cache
from typing import Final

from pkgupdate.field_paths import parse_pattern
from pkgupdate.util.regex import regex

MAX_EMBEDDED_JSON: Final = 4096
_KEY_START: Final = regex(r"\n( +)[\w.-]*")
_FIRST_KEY: Final = regex(r"(?:[ \t\r]*(?:#.*)?\n(?:---)?)++( *)\w")
_ALIAS: Final = regex(r"[-:,\[] *+\*\w")
_ANCHOR: Final = regex(r"&(?<![^\s,:\[{]&)\w")
_SIGNIFICANT_METADATA: Final = regex(r"&|/ingress\.class")
"""An anchor, or an annotation that a cross-field rule reads."""
_FIRST_ENTRY: Final = regex(r"\r?\n( ++)[^\s#-]")
_FLOW_START: Final = regex(r"\s*+\{")
_NESTED_SCHEMAS: Final = ("properties", "items", "additionalProperties")
_ANY_VALUE: Final = " {x-kubernetes-preserve-unknown-fields: true}"
_INERT: Final = regex(r"(image|replicas): .*")


def _block_end(text: str, start: int, indent: int) -> int:
    end = re.compile(rf"\n(?! {{{indent}}}[ -]) *+[^\s#]").search(text, start)
    return end.start() if end else len(text)


def excerpt_at_path(text: str, path: str) -> str:
    """Return a part of the text that determines the value at a path."""
    if _has_alias(text):
        return text
    text = f"\n{text}"
    for key in parse_pattern(path):
        block = _text_below_key(text, key) if isinstance(key, str) and key.isalnum() else None
        if block is None:
            break  # the text so far still contains the value
        text = block
    return text


@lru_cache(maxsize=2)  # checks compare many fields of the same two versions
def _has_alias(text: str) -> bool:
    return "*" in text and bool(_ANCHOR.search(text) and _ALIAS.search(text))


@lru_cache(maxsize=16)
def _text_below_key(text: str, key: str) -> str | None:
    """Return the text below a key; None if finding it takes a parser."""
    if not (first := _FIRST_KEY.match(text)):
        return None
    _, found, rest = text.partition(f"\n{first[1]}{key}:")
    if found:
        return rest[: _block_end(rest, 0, len(first[1]))]
    is_odd = any(f"\n{first[1]}{start}" in text for start in (f"{key} ", f'"{key}"', f"'{key}'"))
    return None if is_odd else ""


def list_items(text: str) -> list[str] | None:
    """Return the items of a `List` as documents; None if that takes a parser."""
    block = excerpt_at_path(text, "items")
    if block is text or not (first := re.match(r"\r?\n( *)- \w", block)):
        return None
    items = block.rstrip().split(f"\n{first[1]}- ")[1:]
    return [item.replace(f"\n{first[1]}  ", "\n") + "\n" for item in items]


def abridge_manifest(text: str) -> str:
    """Drop CRD schemas and replace long embedded JSON files with a hash.

    They are most of the text of many packages, and no check looks into them.
    """
    text = _replace_blocks(text, "openAPIV3Schema:", lambda _: "")
    return _replace_blocks(text, ".json:", _hash_long_json)


def without_block_schemas(crd: str) -> str:
    """Empty a CRD's block-style schemas, unless an alias may refer to a part of them."""
    return crd if _has_alias(crd) else _replace_blocks(crd, "openAPIV3Schema:", lambda _: "")


def without_unused_schemas(crd: str, names: Set[str]) -> str:
    """Reduce a CRD to what validates resources that have only fields with these names.

    Resources use few of a CRD's fields, and descriptions are most of its text.
    """
    if _has_alias(crd):
        return crd
    return _replace_blocks(crd, "openAPIV3Schema:", lambda block: _reduce_schema(block, names))


def _reduce_schema(block: str, names: Set[str], *, has_fields: bool = False) -> str:
    """Reduce a schema, or with `has_fields` the block below `properties`. Defaults are kept."""
    if not (first := _FIRST_ENTRY.match(block)):
        return block
    kept, separator = [], f"\n{first[1]}"
    for entry in re.split(rf"{separator}(?=[^\s#-])", block):
        key, colon, value = entry.partition(":")
        name = key.strip()
        if has_fields and name.isalnum() and name not in names and not _has_default(value):
            value = _ANY_VALUE
        elif has_fields or name in _NESTED_SCHEMAS:
            value = _reduce_schema(value, names, has_fields=not has_fields and name == "properties")
        elif name == "description":
            value = " ''"
        kept.append(key + colon + value)
    return separator.join(kept)


def _has_default(schema: str) -> bool:
    """Return whether a schema may have a default. Nested ones apply only below a present field."""
    first = _FIRST_ENTRY.match(schema)
    return bool(re.search(rf"\n{first[1]}[\"']?default" if first else "default", schema))


def _hash_long_json(block: str) -> str:
    return f" {hash(block)}" if len(block) > MAX_EMBEDDED_JSON and block[:2] == " |" else block


def _replace_blocks(text: str, key_end: str, replace: Callable[[str], str]) -> str:
    kept, position = [], 0
    while (start := text.find(key_end, position)) >= 0:
        key = _KEY_START.fullmatch(text, max(text.rfind("\n", position, start), position), start)
        start += len(key_end)
        kept.append(text[position:start])
        is_flow = _FLOW_START.match(text, start)  # indentation does not say where it ends
        position = _block_end(text, start, len(key[1])) if key and not is_flow else start
        kept.append(replace(text[start:position]))
    return "".join(kept) + text[position:]


def without_routine_fields(text: str) -> str:
    """Remove what no cross-field rule depends on: top-level metadata, images and replicas."""
    head, _, rest = text.partition("\nmetadata:")
    if not _SIGNIFICANT_METADATA.search(rest, 0, end := _block_end(rest, 0, 0)):
        text = head + rest[end:]
    return _INERT.sub(lambda line: line[0] if "," in line[0] else line[1], text).strip("-\r\n")
