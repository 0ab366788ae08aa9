"""Decide whether Git's clean line merge of a YAML file can be used as it is.

It keeps both branches' formatting and follows renames by position, so it is preferred. The
structural merge takes over if the lines hide a real collision or produce a duplicate.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Hashable, Iterator

from pkgupdate.document.document import Document
from pkgupdate.document.stream import Stream
from pkgupdate.document.values import MISSING, Value, key_text
from pkgupdate.errors import DocumentError
from pkgupdate.git.two_ways import TwoWays
from pkgupdate.kptfile import is_kptfile
from pkgupdate.merge.decisions import Decision, Kind, Rule, Subject
from pkgupdate.merge.rules.unions import unions_of
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.slots import freeze
from pkgupdate.package.load.identity import identity_of
from pkgupdate.schema import Schema, SchemaSet

_EMBEDDED = (Rule.JSON, Rule.YAML, Rule.KEYS)


def is_sound(text: str, texts: Sides[str], merged: TwoWays, path: str) -> bool:
    """Return whether `text`, Git's merge of `texts`, may replace the structural merge."""
    if merged.protected:
        return False
    try:
        result, *structural = map(_documents, (text, merged.local, merged.upstream))
        data = [document.data for document in result]
        is_same = all([document.data for document in side] == data for side in structural)
        if is_same and not any(document.duplicate_keys for document in result):
            return True
        if is_kptfile(path) or any(_overrules(d, data) for d in merged.decisions):
            return False
        ours, theirs = (_duplicates(_documents(side)) for side in texts[1:])
        return _duplicates(result) <= ours | theirs
    except DocumentError:  # acceptable only if it was invalid before, and just whitespace differs
        is_same = text.split() == merged.local.split() == merged.upstream.split()
        return is_same and not _parses(merged.local)


def _parses(text: str) -> bool:
    try:
        _documents(text)
    except DocumentError:
        return False
    return True


def _documents(text: str) -> list[Document]:
    return [part.document for part in Stream(text).parts if not part.is_empty]


def _overrules(decision: Decision, data: list[Value]) -> bool:
    """Return whether a decision shows something that the line merge missed.

    A deletion against an edit usually means an undetected rename, which Git merged correctly.
    It is real if Git dropped the deletion, or if the deleted value is unedited but still in use.
    """
    is_deletion = decision.rule in (Rule.DELETE_EDIT, Rule.EDIT_DELETE)
    if is_deletion and decision.kind is not Kind.KEPT:
        if decision.is_whole:
            return decision.resource in {str(identity_of(value)) for value in data}
        edited = decision.local if decision.upstream is MISSING else decision.upstream
        return edited == decision.original or edited in _values(data)
    if decision.kind is Kind.COLLISION:
        return decision.subject is Subject.VALUE and decision.rule is not Rule.LIST_REPLACED
    return decision.rule in _EMBEDDED and decision.result not in _values(data)


def _values(value: Value) -> Iterator[object]:
    yield value
    if isinstance(value, dict | list):
        for part in value.values() if isinstance(value, dict) else value:
            yield from _values(part)


def _duplicates(documents: list[Document]) -> Counter[Hashable]:
    """Count repeated resources, map keys, list keys and alternatives of a union."""
    found = Counter(_surplus([identity_of(document.data) for document in documents]))
    schemas = SchemaSet()
    for document in documents:
        found.update(key for key, _ in document.duplicate_keys)
        found.update(
            _duplicates_in(document.data, Schema(is_known=False, is_resource=True), schemas)
        )
    return found


def _duplicates_in(value: Value, schema: Schema, schemas: SchemaSet) -> Iterator[Hashable]:
    if isinstance(value, list):
        yield from _surplus([_list_key(item, schema) for item in value])
        for item in value:
            yield from _duplicates_in(item, schema.items(), schemas)
    elif isinstance(value, dict):
        if schema.is_resource:
            api_version, kind = (key_text(value.get(key, "")) for key in ("apiVersion", "kind"))
            schema = schemas.resolve(schema, api_version, kind)
        for group in unions_of(schema.type_name):
            present = frozenset(key for key in value if group.has(key) and key != "type")
            if len(present) > 1 and not group.together:
                yield present
        for key, part in value.items():
            yield from _duplicates_in(part, schema.field(key_text(key)), schemas)


def _list_key(item: Value, schema: Schema) -> Hashable:
    """Identify an item by its merge keys, its name or its entire value."""
    if isinstance(item, dict):
        if (rule := schema.list_rule) and rule.keys:
            return tuple(key_text(item.get(key, rule.defaults.get(key, ""))) for key in rule.keys)
        return freeze(item.get("name", item))
    return freeze(item)


def _surplus(keys: list[Hashable]) -> Iterator[Hashable]:
    return (Counter(filter(None, keys)) - Counter(set(keys))).elements()
