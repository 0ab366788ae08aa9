"""Report files that the update leaves with a duplicate key or an unbalanced template."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from contextlib import suppress
from re import Match
from typing import Final

from pkgupdate.document.merge_comment import is_fetched_copy
from pkgupdate.errors import DocumentError
from pkgupdate.merge.decisions import Place
from pkgupdate.package.checks.context import CheckContext, Finding, split_manifests
from pkgupdate.references.index import Manifest
from pkgupdate.regex import regex

_NAME: Final = r"[\"']?([\w./-]++)[\"']? *+:"
_KEY_LINE: Final = rf"\n( *+)((?:- +)*+){_NAME}(?=\s)(?: +[|>].*(?:\n\1  .*|\n(?=\n))*+)?"
_KEY: Final = regex(_KEY_LINE)
_FLOW_KEY: Final = rf"\s*+(?:#.{{0,200}}+\s++)?{_NAME}"
_FLOW_MAP: Final = regex(rf"\{{{_FLOW_KEY}")
_FLOW_TOKEN: Final = regex(rf"""([{{,}}])(?:{_FLOW_KEY}(?: *+(?:"(?:[^"\\]|\\.)*+"|'[^']*+'))?)?""")
_ACTION: Final = regex(
    r"(?s)\{\{-?\s*(?:/\*.*?(?:\*/|\Z)|`[^`]*|(if|range|with|define|block|end)\b)"
)
_TEMPLATE_TOKEN: Final = regex(
    rf"{_KEY_LINE}|\n---|\{{\{{-?\s*(?:/\*(?s:.*?)(?:\*/|\Z)|(if|range|with|define|block|else|end)\b)"
)
_TEMPLATES: Final = (".yaml", ".yml", ".tpl", ".tmpl", ".gotmpl", "NOTES.txt")


def duplicate_keys(ctx: CheckContext) -> Iterator[Finding]:
    """Report the keys that the update makes a YAML file or template repeat."""
    found = [*_new_duplicates_in_documents(ctx)]
    yield from found
    yield from _new_duplicates_in_templates(ctx, {finding.place.file for finding in found})


def _new_duplicates_in_documents(ctx: CheckContext) -> Iterator[Finding]:
    """Report keys that a file repeats more often than before, once per document."""
    suspects = {
        m.file
        for m in ctx.result.for_files(ctx.changed_files).manifests
        if _may_repeat_key(m.text) and not ctx.is_ignored(m.file)
    }
    if not suspects:
        return
    before = (
        m
        for p in ctx.before.paths
        if ctx.before.documents(p)
        for m in split_manifests(p, ctx.sources.local.text(p) or "")
    )
    known = Counter((m.kind, key) for m in before for key, _ in _find_duplicate_keys(m))
    for manifest in (
        m for path in sorted(suspects) for m in split_manifests(path, ctx.full_text(path))
    ):
        new = []
        for key, line in _find_duplicate_keys(manifest):
            known[manifest.kind, key] -= 1
            if known[manifest.kind, key] < 0:
                new.append((key, line))
        if new:
            message = "duplicate key " + ", ".join(f"`{key}` (line {line})" for key, line in new)
            yield Finding(
                Place(manifest.file), message + "; a `---` may be missing" * ("kind" in dict(new))
            )


def _find_duplicate_keys(manifest: Manifest) -> list[tuple[str, int]]:
    if not manifest.is_list_item and _may_repeat_key(manifest.text):
        with suppress(DocumentError):
            return list(manifest.part.document.duplicate_keys)
    return []


def _may_repeat_key(text: str) -> bool:
    """Scan a document without parsing it. The parser confirms each hit."""
    return _may_repeat_flow_key(text) or (text[:1] != "{" and _may_repeat_block_key(text))


def _may_repeat_flow_key(text: str) -> bool:
    """Scan the keys of flow-style maps by their braces."""
    first = _FLOW_MAP.search(text)
    maps: list[set[str]] = []
    for sign, key in _FLOW_TOKEN.findall(text, first.start()) if first else ():
        if sign == "{":
            maps.append({key})
        elif maps and sign == "}":
            maps.pop()
        elif maps and key:
            if key in maps[-1]:
                return True
            maps[-1].add(key)
    return False


def _may_repeat_block_key(text: str) -> bool:
    """Scan the keys of block-style maps by their indentation."""
    maps: list[tuple[int, set[str]]] = [(-1, set())]
    for indent, dashes, key in _KEY.findall(f"\n{text}"):
        while maps[-1][0] > len(indent):
            maps.pop()
        if maps[-1][0] < (column := len(indent) + len(dashes)):
            maps.append((column, set()))
        if key in maps[-1][1]:
            return True
        maps[-1][1].add(key)
    return False


def _new_duplicates_in_templates(ctx: CheckContext, reported: set[str]) -> Iterator[Finding]:
    """Report keys that a merged template repeats in one map more often than either side does."""
    for path in ctx.changed_files:
        if not path.endswith(_TEMPLATES) or "{{" not in ctx.result.text(path):
            continue
        sides = [source.text(path) or "" for source in ctx.sources[1:]]
        text = ctx.full_text(path)
        if path in reported or any(is_fetched_copy(text, side) for side in sides):
            continue
        upstream, local = (Counter(key for key, _ in _template_duplicates(side)) for side in sides)
        found = [*_template_duplicates(text)]
        new = Counter(key for key, _ in found) - (upstream | local)
        if places := [f"`{key}` (line {line})" for key, line in found if key in new]:
            yield Finding(Place(path), "duplicate key " + ", ".join(places))


def _template_duplicates(text: str) -> Iterator[tuple[str, int]]:
    """Yield the keys that repeat in a block-style map, except in the branches of one `if`."""
    maps: list[tuple[int, dict[str, list[dict[int, int]]]]] = [(-1, {})]
    branches: dict[int, int] = {}  # for the start of each open action, that of its current branch
    text = f"\n{text}"
    for token in _TEMPLATE_TOKEN.finditer(text):
        indent, dashes, key, action = token.groups()
        if token[0] == "\n---" or action == "define":
            maps = [(-1, {})]
        if action:
            start = branches.popitem()[0] if action in ("else", "end") and branches else token.end()
            branches |= {} if action == "end" else {start: token.end()}
        elif key:
            while maps[-1][0] > len(indent):
                maps.pop()
            if maps[-1][0] < (column := len(indent) + len(dashes)):
                maps.append((column, {}))
            earlier = maps[-1][1].setdefault(key, [])
            if any(all(branches.get(at, b) == b for at, b in other.items()) for other in earlier):
                yield key, text.count("\n", 0, token.start() + 1)
            earlier.append(branches.copy())


def unbalanced_templates(ctx: CheckContext) -> Iterator[Finding]:
    """Report Go templates whose blocks were balanced before the update."""
    for path in ctx.changed_files:
        if (
            path.endswith(_TEMPLATES)
            and "{{" in ctx.result.text(path)
            and (problem := _describe_unbalanced_tag(ctx.full_text(path)))
        ):
            before = ctx.sources.local.text(path) or ""
            is_template = "templates" in path.split("/") or _ACTION.search(before)
            if is_template and not _describe_unbalanced_tag(before):
                yield Finding(Place(path), problem)


def _describe_unbalanced_tag(text: str) -> str:
    unmatched: list[Match[str]] = []
    for action in _ACTION.finditer(text):
        if action[1] == "end" and unmatched:
            unmatched.pop()
        elif action[1]:
            unmatched.append(action)
            if action[1] == "end":
                break
    if not unmatched:
        return ""
    word, line = unmatched[-1][1], text.count("\n", 0, unmatched[-1].start()) + 1
    return f"`{{{{ {word} }}}}` at line {line} " + (
        "closes nothing" if word == "end" else "has no `{{ end }}`"
    )
