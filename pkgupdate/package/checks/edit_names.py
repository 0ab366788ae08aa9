"""Name the fields that one side edited, for somebody who has to repeat the edits."""

from collections import defaultdict
from collections.abc import Iterable, Iterator
from itertools import dropwhile
from typing import Final

from pkgupdate.document.values import MaybeValue
from pkgupdate.field_paths import Keyed, Path
from pkgupdate.package.checks.routine.differences import Action, Difference, differences, entries_of
from pkgupdate.package.checks.routine.wording import shown_value
from pkgupdate.references.index import Manifest
from pkgupdate.util.listing import abbreviate_names

_WRAPPERS: Final = ("spec", "template", "jobTemplate", "metadata")
_MAX_FIELDS: Final = 6
_MAX_FIELDS_WITH_VALUES: Final = 3


def name_edits(
    before: MaybeValue, after: MaybeValue, resources: tuple[Manifest, Manifest] | None = None
) -> str:
    """For example: `image` (now `web:2`), `args` (+ `--strict`).

    resources: both versions as a whole, which show what is secret. Without them, no value is named.
    """
    values_by_field: dict[str, list[str]] = defaultdict(list)
    for difference in _by_item(differences(before, after)):
        if field := _field_name(difference.path):
            values_by_field[field] += _values(difference, field, *resources) if resources else ()
    names: list[str] = []
    # Only the first fields get their values, and the image's matters most.
    for field, values in sorted(values_by_field.items(), key=lambda pair: pair[0] != "image"):
        has_room = len(names) < _MAX_FIELDS_WITH_VALUES
        shown = abbreviate_names(list(dict.fromkeys(values))) if has_room else ""
        names.append(f"`{field}` ({shown})" if shown else f"`{field}`")
    return abbreviate_names(names, most=_MAX_FIELDS)


def _by_item(changes: Iterable[Difference]) -> Iterator[Difference]:
    """Split a new list of named items, so that a container's first variable has its name too."""
    for change in changes:
        entries = entries_of(change)
        has_names = bool(entries) and isinstance(entries[0].path[-1], Keyed)
        yield from entries if has_names else [change]


def _values(difference: Difference, field: str, old: Manifest, new: Manifest) -> Iterator[str]:
    path, key = difference.path, difference.path[-1]
    is_removed, is_item = difference.action is Action.REMOVED, isinstance(key, int)
    is_field_itself = key in (field.rpartition(" ")[2], "value") or isinstance(key, Keyed)
    if is_removed and not is_item:
        yield "removed" if is_field_itself else f"without `{key}`"
    elif is_removed:
        if value := shown_value(old, path, difference.old):
            yield f"without `{value}`"
    elif entries := entries_of(difference):
        for entry in entries:
            if entry.path[-1] != "name" or not isinstance(key, Keyed):
                yield from _values(entry, field, old, new)
    elif value := shown_value(new, path, difference.new):
        if is_item:
            yield f"+ `{value}`" if difference.action is Action.ADDED else f"now `{value}`"
        else:
            yield f"now `{value}`" if is_field_itself else f"`{key}: {value}`"


def _field_name(path: Path) -> str:
    """``image``, ``env TOKEN``, ``volumes data``: the outermost field that says something."""
    fields = list(dropwhile(_WRAPPERS.__contains__, path))
    if fields[:1] in (["containers"], ["initContainers"]) and fields[2:]:
        fields = fields[2:]
    match fields:
        case [str(field), Keyed(pairs=((_, name), *_)), *_]:
            return f"{field} {name}"
        case ["data" | "stringData" | "labels" | "annotations" as field, str(key), *_]:
            return f"{field} {key}"
        case [str(field), *_]:
            return field
    return ""
