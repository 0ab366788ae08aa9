"""The keys and names by which paths, reports and policies address list items."""

import pytest

from pkgupdate.field_paths import format_path
from pkgupdate.merge.match.item_names import item_path_segments, key_by_identity
from pkgupdate.schema import ListRule, Schema
from tests.merge.helpers import SCHEMAS, merge, parse

POD_SPEC = SCHEMAS.for_resource("v1", "Pod").field("spec")
VOLUMES = POD_SPEC.field("volumes")
UNKNOWN = Schema(is_known=False)
NAMED = "{name: data}, {name: logs}"
BY_NAME, BY_POSITION = ["[name=data]", "[name=logs]"], ["[0]", "[1]"]

SEGMENTS = {
    "merge keys": (VOLUMES, NAMED, BY_NAME),
    "names without a schema": (UNKNOWN, NAMED, BY_NAME),
    "a known list without merge keys": (POD_SPEC.field("tolerations"), NAMED, BY_POSITION),
    "an atomic list": (Schema(list_rule=ListRule("atomic")), NAMED, BY_POSITION),
    "a repeated key": (VOLUMES, "{name: data}, {name: data}", BY_POSITION),
    "an item that is not a map": (VOLUMES, "{name: data}, logs", BY_POSITION),
    "a merge key that is a map": (VOLUMES, "{name: data}, {name: {Ref: Logs}}", BY_POSITION),
    "a name that is a map": (UNKNOWN, "{name: data}, {name: {prefix: log}}", BY_POSITION),
}


@pytest.mark.parametrize("name", SEGMENTS)
def test_paths_use_keys_only_if_every_item_has_its_own(name: str) -> None:
    schema, items, expected = SEGMENTS[name]
    segments = item_path_segments(parse(f"[{items}]").data, schema)
    assert [format_path((segment,)) for segment in segments] == expected


@pytest.mark.parametrize(
    "resource",
    [
        pytest.param("{metadata: {name: data}}", id="no-kind"),
        pytest.param("{kind: Job, metadata: {generateName: migrate-}}", id="no-name"),
    ],
)
def test_identity_needs_a_kind_and_a_name(resource: str) -> None:
    assert key_by_identity(parse(resource).data) is None


# The fields of the first and the second item; the first one's name in reports, and its selector.
LABELS = {
    "a unique label": ("alert: DiskFull", "alert: NodeDown", "DiskFull", "[alert=DiskFull]"),
    "a repeated label": ("alert: DiskFull", "alert: DiskFull", "DiskFull (1)", None),
    "the first unique label": (
        "host: shop.io, path: /api",
        "host: shop.io, path: /web",
        "/api",
        "[path=/api]",
    ),
    "the first entry of a list": ("resources: [pods, jobs]", "resources: [nodes]", "pods", None),
    "an empty list": ("resources: []", "resources: [nodes]", "", None),
    "a map": ("port: {}", "port: 443", "", None),
    "no label": ("zone: east", "zone: west", "", None),
}


@pytest.mark.parametrize("name", LABELS)
def test_decision_names_an_item_that_its_path_addresses_by_position(name: str) -> None:
    first, second, label, selector = LABELS[name]
    original = f"rules:\n- {{{first}, weight: 1}}\n- {{{second}, weight: 9}}\n"
    [decision] = merge(original, original.replace("weight: 1", "weight: 2"), original).decisions
    assert "".join(decision.names) == label
    selectors = [format_path((key,)) for key in decision.keys if key]
    assert selectors == ([selector] if selector else [])
