"""Merge properties, env, INI and TOML by section and key."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import suppress
from typing import NamedTuple, TypeAlias

from pkgupdate.document.config_files.parse import ConfigFile, format_value, parse_config
from pkgupdate.document.config_files.statements import Name, Statement
from pkgupdate.document.document import BOM
from pkgupdate.document.values import MISSING, MaybeValue, Missing
from pkgupdate.lines import newline_of
from pkgupdate.merge.decisions import Decision, FreeValue, Kind, Rule
from pkgupdate.merge.judge import Verdict
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.text.diff3 import merge_lines
from pkgupdate.merge.text.key_layout import lay_out
from pkgupdate.merge.three_way import Outcome, contested, decide
from pkgupdate.regex import regex

_VARIABLE = regex(r"\$\{?(\w+)")
JudgeKey: TypeAlias = Callable[[Outcome, Name, Sides[MaybeValue]], Verdict]


class KeyMerge(NamedTuple):
    """The merged text, and a decision for each key that upstream changed differently from local."""

    text: str
    decisions: list[Decision]


def merge_keys(texts: Sides[str], format: str, judge: JudgeKey) -> KeyMerge | None:
    """Merge three texts. Return None if one does not parse, or the result fails verification."""
    newline = newline_of(texts.local or texts.upstream)
    incoming = (text.replace("\r\n", "\n").replace("\n", newline) for text in texts[:2])
    original, upstream, local = (parse_config(text, format) for text in (*incoming, texts.local))
    if not (original and upstream and local):
        return None
    files = Sides(original, upstream, local)
    merged, decisions = _decide_all(files, format, judge)
    values = {path: s.value for path, s in merged.items() if s.value is not MISSING}
    for text in _candidates(texts, files, merged):
        result = parse_config(text, format)
        if result and result.values == values and not _breaks_order(files, result, format):
            return KeyMerge(text, decisions)
    return None


def _breaks_order(files: Sides[ConfigFile], result: ConfigFile, format: str) -> bool:
    """Return whether an env file newly uses a variable above its definition, where it is empty."""
    if format != "env" or not (found := _forward_references(result)):
        return False
    return bool(found.difference(*map(_forward_references, files[1:])))


def _forward_references(file: ConfigFile) -> set[tuple[Name, str]]:
    position = {path: i for i, path in enumerate(file.named)}
    return {
        (path, name)
        for path, statement in file.named.items()
        for name in _VARIABLE.findall(statement.raw)
        if position.get((name,), -1) > position[path]
    }


def breaks_format(texts: Sides[str], merged: str, format: str) -> bool:
    """Return whether a line merge of valid texts is invalid, or repeats or misorders keys."""
    original, upstream, local, result = (parse_config(text, format) for text in (*texts, merged))
    if not (original and upstream and local):
        return False
    return not result or _breaks_order(Sides(original, upstream, local), result, format)


def _candidates(
    texts: Sides[str], files: Sides[ConfigFile], merged: dict[Name, Statement]
) -> Iterator[str]:
    """Yield a clean line merge, which keeps both sides' layout exactly, then a layout by key."""
    common = files.original.named.keys() & files.local.named.keys()
    before, _, after = ([path for path in file.named if path in common] for file in files)
    if before == after:  # diffing reordered lines is slow, and separates comments from their keys
        by_lines = merge_lines(*texts)
        if not by_lines.collisions:
            yield by_lines.text
    text = BOM * texts.local.startswith(BOM) + lay_out(files, merged)
    ends = texts.map(lambda text: not text or text.endswith("\n"))
    has_end = ends.upstream if ends.local == ends.original else ends.local
    yield text if has_end else text.removesuffix("\n").removesuffix("\r")


def _decide_all(
    files: Sides[ConfigFile], format: str, judge: JudgeKey
) -> tuple[dict[Name, Statement], list[Decision]]:
    """Return the resulting assignments and headers by path, and the decisions."""
    merged: dict[Name, Statement] = {}
    decisions = []
    section_of = {
        s.path: name for file in files for name, body in file.sections.items() for s in body
    }
    disputed = dict(_deleted_and_edited_sections(files))
    for path in files.local.values | files.upstream.values:
        values = Sides(*(file.values.get(path, MISSING) for file in files))
        sides = Sides(*(f.named[path] if path in f.values else None for f in files))
        outcome, result = disputed.get(section_of[path]) or decide(*values), sides.local
        if outcome and outcome.kind in (Kind.APPLIED, Kind.COLLISION):
            combined = _combined(sides, format) if outcome.rule is Rule.EDIT_EDIT else None
            verdict = judge(
                Outcome(Kind.APPLIED, Rule.TEXT, "upstream") if combined else outcome, path, values
            )
            result = combined if verdict.rule is Rule.TEXT else _winner(verdict, sides, format)
            decisions.append(verdict.decision(result=result.value if result else MISSING))
        if result:
            merged[path] = _with_formatting(result, sides)
    return dict(_headers(files, {section_of[path] for path in merged})) | merged, decisions


def _headers(files: Sides[ConfigFile], used: set[Name]) -> Iterator[tuple[Name, Statement]]:
    """Yield the headers of sections that have keys, or that neither side deleted."""
    for name in files.local.sections | files.upstream.sections:
        sides = Sides(*(file.named.get(name) for file in files))
        header = sides.local or sides.upstream
        if (
            header
            and header.value is MISSING
            and (name in used or all(sides) or not sides.original)
        ):
            yield name, _with_formatting(header, sides)


def _deleted_and_edited_sections(files: Sides[ConfigFile]) -> Iterator[tuple[Name, Outcome]]:
    """Yield sections whose keys all collide, because part of a section is rarely valid."""
    original, upstream, local = files
    for rule, deleter, editor in (
        (Rule.DELETE_EDIT, upstream, local),
        (Rule.EDIT_DELETE, local, upstream),
    ):
        for name in (original.sections.keys() & editor.sections.keys()) - deleter.sections.keys():
            if any(s.value != original.values.get(s.path, MISSING) for s in editor.sections[name]):
                yield name, contested(rule, "local")


def _combined(sides: Sides[Statement | None], format: str) -> Statement | None:
    """Merge a multi-line value by line, if that is clean."""
    original, upstream, local = sides
    if not (original and upstream and local and "\n" in local.raw):
        return None
    merge = merge_lines(original.raw, upstream.raw, local.raw)
    return None if merge.collisions else _with_raw(local, merge.text, format)


def _winner(verdict: Verdict, sides: Sides[Statement | None], format: str) -> Statement | None:
    """Return the winning statement. A custom value that the format cannot hold keeps local's."""
    if not isinstance(verdict.winner, FreeValue):
        return sides.upstream if verdict.winner == "upstream" else sides.local
    value, template = verdict.winner.value, sides.local or sides.upstream
    if isinstance(value, Missing) or template is None:
        return None
    with suppress(ValueError):
        return _with_raw(template, format_value(value, format), format) or sides.local
    return sides.local


def _with_raw(statement: Statement, raw: str, format: str) -> Statement | None:
    parsed = parse_config(statement._replace(raw=raw).text, format)
    values = [*parsed.values.values()] if parsed else []
    return statement._replace(raw=raw, value=values[0]) if len(values) == 1 else None


def _with_formatting(result: Statement, sides: Sides[Statement | None]) -> Statement:
    """Merge the text around the value: spacing, `export` and a trailing comment."""
    original, upstream, local = sides
    if not (original and upstream and local) or bool(upstream.raw) != bool(local.raw):
        return result  # an empty value may lack its separator
    return result._replace(
        prefix=(upstream if local.prefix == original.prefix else local).prefix,
        raw=upstream.raw
        if result.raw == original.raw and upstream.value == result.value
        else result.raw,
        suffix=(upstream if local.suffix == original.suffix else local).suffix,
    )
