"""Report files that the update leaves with a duplicate key or an unbalanced template."""

from collections import Counter
from collections.abc import Iterable, Iterator
from contextlib import suppress
from re import Match
from typing import Final, NamedTuple

from pkgupdate.document.merge_comment import is_fetched_copy
from pkgupdate.errors import DocumentError
from pkgupdate.merge.decisions import Place
from pkgupdate.package.checks.context import CheckContext, Finding
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.references.index import Manifest
from pkgupdate.util.regex import regex

_NAME: Final = r"[\"']?([\w./-]++)[\"']? *+:"
_KEY_LINE: Final = rf"\n( *+)((?:- +)*+){_NAME}(?=\s)(?: +[|>].*(?:\n\1  .*|\n(?=\n))*+)?"
_ACTION: Final = regex(
    r"(?s)\{\{-?\s*(?:/\*.*?(?:\*/|\Z)|`[^`]*|(if|range|with|define|block|end)\b)"
)
_TEMPLATE_TOKEN: Final = regex(
    rf"{_KEY_LINE}|\n---|\{{\{{-?\s*(?:/\*(?s:.*?)(?:\*/|\Z)|(if|range|with|define|block|else|end)\b)"
)
_TEMPLATES: Final = (".yaml", ".yml", ".tpl", ".tmpl", ".gotmpl", "NOTES.txt")

type _Branches = dict[int, int]
"""For the offset of each open template action, the offset of its current branch."""


def duplicate_keys(ctx: CheckContext) -> Iterator[Finding]:
    """Report the keys that the update makes a YAML file or template repeat."""
    found = [*_new_duplicates_in_documents(ctx)]
    yield from found
    yield from _new_duplicates_in_templates(ctx, {finding.place.file for finding in found})


def _new_duplicates_in_documents(ctx: CheckContext) -> Iterator[Finding]:
    """Report keys that a file repeats more often than before, once per document."""
    suspects = {
        new.file
        for new in ctx.changed_documents.after
        if new.has_duplicate_keys and not ctx.is_ignored(new.file)
    }
    if not suspects:
        return
    # Counted by kind and not by file, since upstream may move a document with its duplicate.
    known: Counter[tuple[str, str]] = Counter()
    for path in {old.file for old in ctx.before.manifests if old.has_duplicate_keys}:
        for manifest in split_manifests(path, ctx.sources.local.text(path) or ""):
            known.update((manifest.kind, key) for key, _ in _find_duplicate_keys(manifest))
    for path in sorted(suspects):
        for manifest in split_manifests(path, ctx.full_text(path)):
            new = []
            for key, line in _find_duplicate_keys(manifest):
                known[manifest.kind, key] -= 1
                if known[manifest.kind, key] < 0:
                    new.append((key, line))
            if new:
                message = _describe_duplicates(new)
                if any(key == "kind" for key, _ in new):
                    message += "; a `---` may be missing"
                yield Finding(Place(path), message)


def _describe_duplicates(duplicates: Iterable[tuple[str, int]]) -> str:
    return "duplicate key " + ", ".join(f"`{key}` (line {line})" for key, line in duplicates)


def _find_duplicate_keys(manifest: Manifest) -> list[tuple[str, int]]:
    if not manifest.is_list_item:
        with suppress(DocumentError):
            return list(manifest.part.document.duplicate_keys)
    return []


class _OpenMap(NamedTuple):
    """A block-style map around the current line, with the branches in which each key was seen."""

    column: int
    keys: dict[str, list[_Branches]]


def _keys_of_map(open_maps: list[_OpenMap], indent: str, dashes: str) -> dict[str, list[_Branches]]:
    """Close and open maps for a key at this indentation, and return the keys beside it."""
    while open_maps and open_maps[-1].column > len(indent):
        open_maps.pop()
    column = len(indent) + len(dashes)
    if not open_maps or open_maps[-1].column < column:
        open_maps.append(_OpenMap(column, {}))
    return open_maps[-1].keys


def _new_duplicates_in_templates(ctx: CheckContext, reported: set[str]) -> Iterator[Finding]:
    """Report keys that a merged template repeats in one map more often than either side does."""
    for path in _changed_templates(ctx):
        upstream = ctx.sources.upstream.text(path) or ""
        local = ctx.sources.local.text(path) or ""
        result = ctx.full_text(path)
        if path in reported or is_fetched_copy(result, upstream) or is_fetched_copy(result, local):
            continue
        known = _count_template_duplicates(upstream) | _count_template_duplicates(local)
        new = _count_template_duplicates(result) - known
        if new:
            duplicates = [(key, line) for key, line in _template_duplicates(result) if key in new]
            yield Finding(Place(path), _describe_duplicates(duplicates))


def _changed_templates(ctx: CheckContext) -> Iterator[str]:
    for path in ctx.changed_files:
        if path.endswith(_TEMPLATES) and "{{" in ctx.result.text(path):
            yield path


def may_repeat_keys(text: str) -> bool:
    """Return whether a block-style map seems to repeat a key, without parsing the text."""
    return any(_template_duplicates(text))


def _count_template_duplicates(text: str) -> Counter[str]:
    return Counter(key for key, _ in _template_duplicates(text))


def _template_duplicates(text: str) -> Iterator[tuple[str, int]]:
    """Yield the keys that repeat in a block-style map, except in the branches of one `if`."""
    open_maps: list[_OpenMap] = []
    branches: _Branches = {}
    text = f"\n{text}"
    for token in _TEMPLATE_TOKEN.finditer(text):
        indent, dashes, key, action = token.groups()
        if token[0] == "\n---" or action == "define":
            open_maps.clear()
        if action:
            action_start = token.end()
            if action in ("else", "end") and branches:
                action_start, _ = branches.popitem()
            if action != "end":
                branches[action_start] = token.end()
        elif key:
            earlier_uses = _keys_of_map(open_maps, indent, dashes).setdefault(key, [])
            if any(_can_render_together(branches, earlier) for earlier in earlier_uses):
                yield key, text.count("\n", 0, token.start() + 1)
            earlier_uses.append(branches.copy())


def _can_render_together(one: _Branches, other: _Branches) -> bool:
    """Two lines exclude each other only if they are in different branches of one action."""
    return all(one[action] == other[action] for action in one.keys() & other.keys())


def unbalanced_templates(ctx: CheckContext) -> Iterator[Finding]:
    """Report Go templates whose blocks were balanced before the update."""
    for path in _changed_templates(ctx):
        problem = _describe_unbalanced_tag(ctx.full_text(path))
        if not problem:
            continue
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
    word = unmatched[-1][1]
    line = text.count("\n", 0, unmatched[-1].start()) + 1
    problem = "closes nothing" if word == "end" else "has no `{{ end }}`"
    return f"`{{{{ {word} }}}}` at line {line} {problem}"
