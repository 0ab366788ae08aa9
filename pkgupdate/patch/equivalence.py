"""Ignore the API server's normalization: defaults, quantity formats and omitted empty values.

The desired object is rewritten as the server would store it, guided by the live object, so that a
patch between them contains only real differences.
"""

import base64
from dataclasses import dataclass, replace

from pkgupdate.patch.ignore_options import Operands, Option
from pkgupdate.patch.json_values import Data, Map, json_equal, key_string
from pkgupdate.patch.server import NEVER_FILLED, QUANTITIES, ZERO_IS_ABSENT, is_zero
from pkgupdate.schema import ListRule, Schema
from pkgupdate.schema.quantity import parse_quantity


def ignore_server_changes() -> Option:
    """Ignore differences that the API server introduces.

    - live-only fields that were never applied, even in items of atomic lists
    - equal quantities, such as `1000m` and `1`
    - empty lists, empty maps of user-defined keys, and zeros that the server omits
    - a Secret's `stringData`, which is stored in `data`
    """
    return lambda operands: replace(operands, modified=_normalize_like_server(operands))


def _normalize_like_server(operands: Operands) -> Map:
    desired = _fold_string_data(operands.modified)
    original = _fold_string_data(operands.original)
    return _Normalizer(atomic=False).normalize_map(
        desired, operands.current, original, operands.schema
    )


@dataclass(frozen=True, slots=True)
class _Normalizer:
    """Normalizes a desired object. atomic: within an atomic value, which must repeat defaults."""

    atomic: bool

    def normalize_map(self, desired: Map, live: Map, original: Data, schema: Schema) -> Map:
        applied = original if isinstance(original, dict) else {}
        stored: Map = {}
        for key, value in desired.items():
            if key in live:
                stored[key] = self._normalize_field(key, value, live[key], applied.get(key), schema)
            elif not _is_omitted_zero_value(key, value, schema):
                stored[key] = value
        if self.atomic and schema.type_name not in NEVER_FILLED:
            stored |= {key: live[key] for key in live.keys() - desired.keys() - applied.keys()}
        return stored

    def _normalize_field(
        self, key: str, value: Data, live: Data, original: Data, schema: Schema
    ) -> Data:
        field = schema.field(key)
        if (schema.type_name, key) in QUANTITIES:
            if isinstance(value, dict) and isinstance(live, dict):
                return {k: _live_quantity_format(v, live.get(k)) for k, v in value.items()}
            return _live_quantity_format(value, live)
        if isinstance(value, dict) and isinstance(live, dict):
            stored = self.normalize_map(value, live, original, field)
            return self._keep_union_defaults(stored, live, original, field)
        if isinstance(value, list) and isinstance(live, list):
            if "merge" in field.patch_strategies and not self.atomic:
                return self._normalize_merged_list(value, live, original, field)
            return self._normalize_atomic_list(value, live, original, field)
        return value

    def _keep_union_defaults(self, stored: Map, live: Map, original: Data, field: Schema) -> Map:
        """Keep the server's defaults in a union, which `$retainKeys` would otherwise clear."""
        if "retainKeys" not in field.patch_strategies:
            return stored
        if not all(key in live and json_equal(value, live[key]) for key, value in stored.items()):
            return stored
        applied = original if isinstance(original, dict) else {}
        return stored | {key: live[key] for key in live.keys() - stored.keys() - applied.keys()}

    def _normalize_merged_list(
        self, desired: list[Data], live: list[Data], original: Data, field: Schema
    ) -> list[Data]:
        rule = field.list_rule or ListRule("set")
        live_items = _index_by_merge_keys(live, rule)
        applied = _index_by_merge_keys(original if isinstance(original, list) else [], rule)
        stored = []
        for item in desired:
            name = _merge_key_values(item, rule)
            live_item = live_items.get(name)
            if not isinstance(item, dict) or live_item is None:
                stored.append(item)
                continue
            before = applied.get(name)
            written = self.normalize_map(item, live_item, before, field.items())
            stored.append(self._keep_union_defaults(written, live_item, before, field))
        return stored

    def _normalize_atomic_list(
        self, desired: list[Data], live: list[Data], original: Data, field: Schema
    ) -> list[Data]:
        """Match items by position, and use the live item where the two are equivalent."""
        if len(desired) != len(live):
            return desired
        applied: list[Data] = (
            original
            if isinstance(original, list) and len(original) == len(live)
            else [None] * len(live)
        )
        inside = _Normalizer(atomic=True)
        stored = []
        for item, live_item, before in zip(desired, live, applied, strict=True):
            if not isinstance(item, dict) or not isinstance(live_item, dict):
                stored.append(item)
                continue
            written = inside.normalize_map(item, live_item, before, field.items())
            stored.append(live_item if json_equal(written, live_item) else item)
        return stored


def _is_omitted_zero_value(key: str, value: Data, schema: Schema) -> bool:
    if value == [] or (value == {} and schema.field(key).shape == "map"):
        return True
    return (schema.type_name, key) in ZERO_IS_ABSENT and is_zero(value)


def _live_quantity_format(value: Data, live: Data) -> Data:
    """Return the live format of a quantity if the amounts are equal."""
    amount = parse_quantity(value)
    return live if amount is not None and amount == parse_quantity(live) else value


def _index_by_merge_keys(items: list[Data], rule: ListRule) -> dict[tuple[str, ...], Map]:
    named = ((_merge_key_values(item, rule), item) for item in items)
    return {name: item for name, item in named if name}


def _merge_key_values(item: Data, rule: ListRule) -> tuple[str, ...]:
    if not isinstance(item, dict):
        return ()
    return tuple(key_string(item.get(key, rule.defaults.get(key))) for key in rule.keys)


def _fold_string_data(resource: Map) -> Map:
    """Encode a Secret's `stringData` into `data`."""
    given = resource.get("stringData")
    if (resource.get("apiVersion"), resource.get("kind")) != ("v1", "Secret"):
        return resource
    if not isinstance(given, dict) or not all(isinstance(v, str) for v in given.values()):
        return resource
    encoded = {key: base64.b64encode(v.encode()).decode("ascii") for key, v in given.items()}
    data = resource.get("data")
    rest = {key: value for key, value in resource.items() if key != "stringData"}
    return {**rest, "data": {**(data if isinstance(data, dict) else {}), **encoded}}
