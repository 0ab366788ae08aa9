"""Write a record as JSON and read it back, guided by the types and the `Fact`s of its fields.

A fact may be a string, a number, a boolean, None, or a tuple or `NamedTuple` of such values.
"""

from collections.abc import Mapping
from types import NoneType, UnionType
from typing import Any, Final, TypeAliasType, get_args, get_origin, get_type_hints

from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.planning.facts import facts_of
from pkgupdate.planning.record import PackageRecord
from pkgupdate.report.warnings import read_warning, warning_json
from pkgupdate.verdict.notes import NamedNote, Note

_PRIVATE: Final = "facts"
"""The member of a stored plan that has what the JSON report lacks."""
_NOTES: Final = {note.value[0]: note for note in Note}


def record_json[R](record_type: type[R], record: R, *, is_stored: bool) -> dict[str, Any]:
    """Return a record as plain data, without the facts that are None.

    is_stored: add what only `read_record` needs.
    """
    data: dict[str, Any] = {}
    private: dict[str, Any] = {}
    for name, (_, fact) in facts_of(record_type).items():
        value = getattr(record, name)
        if fact.key and value is not None:
            outer, _, key = fact.key.rpartition(".")
            owner = data.setdefault(outer, {}) if outer else data
            owner[key] = value_json(value, is_stored=is_stored)
        elif is_stored and fact.is_stored and not fact.key:
            private[name] = value_json(value, is_stored=True)
    return data | {_PRIVATE: private} if is_stored else data


def read_record[R](record_type: type[R], data: Mapping[str, Any]) -> R:
    """Read a stored record. A fact that an earlier release did not store gets its default.

    Raises KeyError, TypeError or ValueError for malformed data.
    """
    values = {}
    for name, (hint, fact) in facts_of(record_type).items():
        outer, _, key = (fact.key or f"{_PRIVATE}.{name}").rpartition(".")
        owner = (dict(data).get(outer) or {}) if outer else data
        if key in owner:
            values[name] = read_value(hint, owner[key])
    return record_type(**values)


def value_json(value: object, *, is_stored: bool) -> object:
    """Return one fact as plain data."""
    if isinstance(value, PackageRecord):
        data = record_json(PackageRecord, value, is_stored=is_stored)
        return data | {end: None for end in ("from", "to") if not data[end]["commit"]}
    if isinstance(value, MergeWarning):
        return warning_json(value, is_stored=is_stored)
    if isinstance(value, tuple):
        items = [value_json(item, is_stored=is_stored) for item in value]
        names = getattr(value, "_fields", None)
        return dict(zip(map(_camel_case, names), items, strict=True)) if names else items
    return value


def read_value(hint: Any, data: Any) -> Any:
    """Read one fact of a type."""
    if isinstance(hint, TypeAliasType):
        return read_value(hint.__value__, data)
    if isinstance(hint, UnionType):
        (present,) = set(get_args(hint)) - {NoneType}
        return None if data is None else read_value(present, data)
    if get_origin(hint) is tuple:
        return tuple(read_value(get_args(hint)[0], item) for item in data)
    if hint is PackageRecord:
        return read_record(PackageRecord, data)
    if hint is MergeWarning:
        return read_warning(data)
    if hint is NamedNote:
        return NamedNote(Note.STORED, data)
    if issubclass(hint, tuple):
        fields = ((name, _camel_case(name), inner) for name, inner in get_type_hints(hint).items())
        return hint(**{name: read_value(t, data[key]) for name, key, t in fields if key in data})
    return hint(data)


def note_names_json(notes: tuple[NamedNote, ...]) -> list[list[str]]:
    """Return each note's name, package and images, since `notes` has only their texts."""
    return [[note.name.value[0], note.package, *note.images] for note in notes]


def read_note_names(notes: tuple[NamedNote, ...], data: list[list[str]]) -> tuple[NamedNote, ...]:
    """Give the notes their names again, as far as this release knows them."""
    return tuple(
        NamedNote(_NOTES.get(name, Note.STORED), text, package, tuple(images))
        for text, (name, package, *images) in zip(notes, data, strict=True)
    )


def _camel_case(name: str) -> str:
    head, *rest = name.split("_")
    return head + "".join(map(str.capitalize, rest))
