"""Merge properties, env, INI and TOML by section and key."""

import json
from collections import defaultdict
from collections.abc import Callable, Iterator
from contextlib import suppress
from typing import NamedTuple

from pkgupdate.document.config_files.parse import ConfigFile, format_value, parse_config
from pkgupdate.document.config_files.statements import Name, Statement
from pkgupdate.document.document import BOM, Document
from pkgupdate.document.values import MISSING, MaybeValue, Missing, to_plain
from pkgupdate.document.write.intent import expected_data_after_edits
from pkgupdate.errors import DocumentError
from pkgupdate.merge.decisions import Decision, FreeValue, Kind, Rule
from pkgupdate.merge.duplicates import duplicate_warning, nested_duplicate_warnings
from pkgupdate.merge.judge import Verdict
from pkgupdate.merge.policy import OnConflict, Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.text.additions import TextAdditions
from pkgupdate.merge.text.diff3 import merge_lines
from pkgupdate.merge.text.key_layout import render_config_text
from pkgupdate.merge.text.outline import in_profile_table
from pkgupdate.merge.three_way import Outcome, decide_three_way, forced_collision
from pkgupdate.util.lines import detect_newline
from pkgupdate.util.regex import regex

_VARIABLE = regex(r"\$\{?(\w+)")
type JudgeKey = Callable[[Outcome, Name, Sides[MaybeValue]], Verdict]
type MergeData = Callable[[Sides[Document | None], Policy], list[Decision]]
"""Merges three documents without a schema. Local is never None."""


class KeyMerge(NamedTuple):
    """The merged text, and a decision for each key that upstream changed differently from local."""

    text: str
    decisions: list[Decision]


class _Combination(NamedTuple):
    """A value with both sides' edits, and what to report about it."""

    statement: Statement
    note: str
    duplicates: tuple[str, ...]


def merge_keys(
    texts: Sides[str], format: str, judge: JudgeKey, merge_data: MergeData
) -> KeyMerge | None:
    """Merge three texts. Return None if one does not parse, or the result fails verification."""
    newline = detect_newline(texts.local or texts.upstream)
    incoming = (text.replace("\r\n", "\n").replace("\n", newline) for text in texts[:2])
    original, upstream, local = (parse_config(text, format) for text in (*incoming, texts.local))
    if not (original and upstream and local):
        return None
    files = Sides(original, upstream, local)
    if _adds_repeated_option(files, format):
        return None
    merged, decisions = _decide_all_keys(files, format, judge, merge_data)
    values = {path: s.value for path, s in merged.items() if s.value is not MISSING}
    for text in _candidate_texts(texts, files, merged):
        result = parse_config(text, format)
        if result and result.values == values and not _breaks_variable_order(files, result, format):
            return KeyMerge(text, decisions)
    return None


def _adds_repeated_option(files: Sides[ConfigFile], format: str) -> bool:
    """Return whether both sides added an INI option that may repeat, such as PHP's `extension`."""
    original, upstream, local = (file.values for file in files)
    return format == "ini" and any(
        upstream[path] != local[path]
        and in_profile_table("repeated_option", path[-1].replace("-", "_"))
        for path in (upstream.keys() & local.keys()) - original.keys()
    )


def _breaks_variable_order(files: Sides[ConfigFile], result: ConfigFile, format: str) -> bool:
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
    files = Sides(original, upstream, local)
    if not result:
        return not _adds_repeated_option(files, format)
    return _breaks_variable_order(files, result, format)


def _candidate_texts(
    texts: Sides[str], files: Sides[ConfigFile], merged: dict[Name, Statement]
) -> Iterator[str]:
    """Yield a clean line merge, which keeps both sides' layout exactly, then a layout by key."""
    common = files.original.named.keys() & files.local.named.keys()
    before, _, after = ([path for path in file.named if path in common] for file in files)
    if before == after:  # diffing reordered lines is slow, and separates comments from their keys
        by_lines = merge_lines(*texts)
        if not by_lines.collisions:
            yield by_lines.text
    text = BOM * texts.local.startswith(BOM) + render_config_text(files, merged)
    ends = texts.map(lambda text: not text or text.endswith("\n"))
    has_end = ends.upstream if ends.local == ends.original else ends.local
    yield text if has_end else text.removesuffix("\n").removesuffix("\r")


def _decide_all_keys(
    files: Sides[ConfigFile], format: str, judge: JudgeKey, merge_data: MergeData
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
        outcome, result = disputed.get(section_of[path]) or _decide_key(values, sides), sides.local
        if outcome and outcome.kind in (Kind.APPLIED, Kind.COLLISION):
            is_edited = outcome.rule is Rule.EDIT_EDIT
            combined = _merge_multiline_value(sides, format, merge_data) if is_edited else None
            verdict = judge(
                Outcome(Kind.APPLIED, Rule.TEXT, "upstream") if combined else outcome, path, values
            )
            if combined and verdict.rule is Rule.TEXT:
                result, note, duplicates = combined
            else:
                result, note, duplicates = _winning_statement(verdict, sides, format), "", ()
            decisions.append(
                verdict.decision(result=result.value if result else MISSING, note=note)
            )
            decisions += (duplicate_warning(verdict.case, message) for message in duplicates)
        if result:
            merged[path] = _merge_formatting(result, sides)
    used = {section_of[path] for path in merged}
    headers = {
        name: s
        for name, s in _surviving_headers(files, used)
        if name in used or name not in disputed
    }
    return headers | merged, decisions


def _decide_key(values: Sides[MaybeValue], sides: Sides[Statement | None]) -> Outcome | None:
    """Decide one key. A change of only the spaces in its value yields to any other change."""
    outcome = decide_three_way(*values)
    original, upstream, local = sides
    if not (outcome and outcome.kind is Kind.COLLISION and original) or "\n" in original.raw:
        return outcome
    from pkgupdate.merge.text.spacing import is_respaced

    if upstream and is_respaced(original.raw, upstream.raw):
        return decide_three_way(*values._replace(upstream=values.original))
    if local and is_respaced(original.raw, local.raw):
        return decide_three_way(*values._replace(local=values.original))
    return outcome


def _surviving_headers(
    files: Sides[ConfigFile], used: set[Name]
) -> Iterator[tuple[Name, Statement]]:
    """Yield the headers of sections that have keys, or that neither side deleted."""
    for name in files.local.sections | files.upstream.sections:
        sides = Sides(*(file.named.get(name) for file in files))
        header = sides.local or sides.upstream
        if (
            header
            and header.value is MISSING
            and (name in used or all(sides) or not sides.original)
        ):
            yield name, _merge_formatting(header, sides)


def _deleted_and_edited_sections(files: Sides[ConfigFile]) -> Iterator[tuple[Name, Outcome]]:
    """Yield sections whose keys all collide, because part of a section is rarely valid.

    A TOML table includes its subtables, also those that one side added.
    """
    original, upstream, local = files
    for rule, deleter, editor in (
        (Rule.DELETE_EDIT, upstream, local),
        (Rule.EDIT_DELETE, local, upstream),
    ):
        deleted = _nonempty_table_paths(original).difference(*map(_path_prefixes, deleter.named))
        groups: dict[Name, list[Name]] = defaultdict(list)
        for name in editor.sections.keys() - deleter.sections.keys():
            if root := next(filter(deleted.__contains__, _path_prefixes(name)), None):
                groups[root].append(name)
            elif name in original.sections:
                groups[name].append(name)
        for names in groups.values():
            statements = (s for name in names for s in editor.sections[name])
            if any(s.value != original.values.get(s.path, MISSING) for s in statements):
                yield from ((name, forced_collision(rule, "local")) for name in names)


def _nonempty_table_paths(file: ConfigFile) -> set[Name]:
    """Return the paths that hold something. A namespace such as `tool` in `[tool.x]` is not one."""
    found = {prefix for path in file.named for prefix in _path_prefixes(path)}
    return {path for path in found if len(path) > 1 or path in file.named}


def _path_prefixes(path: Name) -> list[Name]:
    return [path[:end] for end in range(1, len(path) + 1)]


def _merge_multiline_value(
    sides: Sides[Statement | None], format: str, merge_data: MergeData
) -> _Combination | None:
    """Merge an array by item or a multi-line value by line, if that is clean."""
    original, upstream, local = sides
    if not (upstream and local):
        return None
    is_array = all(isinstance(s.value, list) and not s.opens_section for s in sides if s)
    by_lines = None
    if original and "\n" in local.raw:
        has_statements = format == "ini" or local.opens_section
        additions = TextAdditions(f".{format}")
        merge = merge_lines(
            original.raw,
            upstream.raw,
            local.raw,
            on_conflict=OnConflict.LOCAL,
            additions=additions if has_statements else None,
        )
        text = merge.text_with_winners(FreeValue(h.local + h.upstream) for h in merge.collisions)
        if (is_array or not merge.collisions) and (
            statement := _with_raw_value(local, text, format)
        ):
            by_lines = _Combination(statement, *additions.notes_and_warnings())
    if not is_array:
        return by_lines
    by_items = _combined_arrays(sides, local, merge_data)
    if by_items and by_lines and by_items.statement.value == by_lines.statement.value:
        return by_items._replace(statement=by_lines.statement)  # it has upstream's comments too
    return by_items


def _combined_arrays(
    sides: Sides[Statement | None], local: Statement, merge_data: MergeData
) -> _Combination | None:
    """Merge TOML arrays as YAML lists; None if anything in them collides."""
    from pkgupdate.document.config_files.toml import edit_array

    key = local.path[-1]
    data = sides.map(lambda s: {key: to_plain(s.value)} if s else {})
    with suppress(ValueError, DocumentError):
        documents = data.map(lambda side: Document(json.dumps(side, ensure_ascii=False)))
        if any(s and d.data != {key: s.value} for s, d in zip(sides, documents, strict=True)):
            return None  # JSON has no dates
        decisions = merge_data(Sides(*documents), Policy(matching="exact"))
        merged = expected_data_after_edits(
            documents.local, [edit for d in decisions for edit in d.edits]
        )
        items = merged[key] if isinstance(merged, dict) else None
        if isinstance(items, list) and not any(d.kind is Kind.COLLISION for d in decisions):
            statement = _with_raw_value(local, edit_array(local.raw, items), "toml")
            if statement and statement.value == items:
                return _Combination(statement, "", nested_duplicate_warnings(decisions))
    return None


def _winning_statement(
    verdict: Verdict, sides: Sides[Statement | None], format: str
) -> Statement | None:
    """Return the winning statement. A custom value that the format cannot hold keeps local's."""
    if not isinstance(verdict.winner, FreeValue):
        return sides.upstream if verdict.winner == "upstream" else sides.local
    value, template = verdict.winner.value, sides.local or sides.upstream
    if isinstance(value, Missing) or template is None:
        return None
    with suppress(ValueError):
        return _with_raw_value(template, format_value(value, format), format) or sides.local
    return sides.local


def _with_raw_value(statement: Statement, raw: str, format: str) -> Statement | None:
    parsed = parse_config(statement._replace(raw=raw).text, format)
    values = [*parsed.values.values()] if parsed else []
    return statement._replace(raw=raw, value=values[0]) if len(values) == 1 else None


def _merge_formatting(result: Statement, sides: Sides[Statement | None]) -> Statement:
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
