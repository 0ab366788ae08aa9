"""Split TOML into statements with tomlkit."""

from collections.abc import Iterator
from typing import Any

import tomlkit
from tomlkit.container import Container
from tomlkit.exceptions import TOMLKitError
from tomlkit.items import AoT, Table

from pkgupdate.document.alignment import align
from pkgupdate.document.config_files.statements import Name, Statement
from pkgupdate.document.values import Typed, Value, from_plain, to_plain
from pkgupdate.util.lines import lines_of


def read_toml(text: str) -> list[Statement]:
    """Return the statements of a text. Raises ValueError."""
    try:
        return [*_body_statements(tomlkit.parse(text), (), "")]
    except (TOMLKitError, RecursionError) as error:
        raise ValueError("invalid TOML") from error


def write_toml(value: Value) -> str:
    """Format a value on one line. Raises ValueError if TOML cannot express it."""
    array = tomlkit.array()
    array.append(to_plain(value))
    return array.as_string()[1:-1]


def edit_array(raw: str, items: list[Value]) -> str:
    """Return the source text of an array with these items, keeping the layout of unchanged ones."""
    array = tomlkit.array(raw)
    kept = align(
        *([repr(item) for item in side] for side in (map(_convert_value, array.unwrap()), items))
    )
    for i in sorted({*range(len(array))} - {i for i, _ in kept}, reverse=True):
        del array[i]
    for j in sorted({*range(len(items))} - {j for _, j in kept}):
        array.insert(j, to_plain(items[j]))
    return array.as_string()


def _body_statements(body: Container, parent: Name, dotted: str) -> Iterator[Statement]:
    for key, item in body.body:
        if key is None:
            yield from map(Statement, lines_of(item.as_string()))
            continue
        path, trivia = (*parent, key.key), item.trivia
        suffix = trivia.comment_ws + trivia.comment + trivia.trail
        if isinstance(item, AoT):
            lines = [s for table in item.body for s in _table_statements(table, path)]
            end = max(i for i, statement in enumerate(lines, 1) if statement.path)
            raw = "".join(statement.text for statement in lines[:end])
            yield Statement("", raw, "", path, _convert_value(item.unwrap()), opens_section=True)
            yield from lines[end:]
        elif not isinstance(item, Table):
            prefix = trivia.indent + dotted + key.as_string() + key.sep
            yield Statement(prefix, item.as_string(), suffix, path, _convert_value(item.unwrap()))
        elif key.is_dotted():
            yield from _body_statements(item.value, path, f"{dotted}{key.as_string()}.")
        else:
            yield from _table_statements(item, path)


def _table_statements(table: Table, path: Name) -> Iterator[Statement]:
    if not table.is_super_table():
        trivia, name = table.trivia, table.display_name
        header = f"[[{name}]]" if table.is_aot_element() else f"[{name}]"
        suffix = trivia.comment_ws + trivia.comment + trivia.trail
        yield Statement(trivia.indent + header, "", suffix, path, opens_section=True)
    yield from _body_statements(table.value, path, "")


def _convert_value(data: Any) -> Value:
    if isinstance(data, dict):
        return {key: _convert_value(item) for key, item in data.items()}
    if isinstance(data, list):
        return [*map(_convert_value, data)]
    return from_plain(data) if isinstance(data, str | int | float) else Typed("time", str(data))
