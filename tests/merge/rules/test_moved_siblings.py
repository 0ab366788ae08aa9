"""A field that one side adds to a map whose fields the other side moves to another level."""

import json

import pytest
import yaml

from pkgupdate.field_paths import format_path
from pkgupdate.merge.decisions import Kind
from pkgupdate.merge.policy_rules import KEEP_LOCAL
from tests.merge.helpers import merge

OLD = "spec: {pool: {size: 1, disk: ssd, zone: a}}\n"
EXTENDED = OLD.replace("zone: a", "zone: a, tls: true")

MOVES = {
    "new-child": ("{pool: {base: {size: 1, disk: ssd, zone: a}}}", "spec.pool.base"),
    "grandchild": ("{pool: {a: {b: {size: 1, disk: ssd, zone: a}}}}", "spec.pool.a.b"),
    "list-item": ("{pool: {zone: a, all: [{size: 2, disk: hdd}]}}", "spec.pool.all[0]"),
    "two-children": ("{pool: {a: {zone: a}, b: {size: 1, disk: ssd}}}", "spec.pool.b"),
    "parent": ("{pool: {zone: a}, size: 1, disk: ssd}", "spec"),
}


@pytest.mark.parametrize(("spec", "destination"), MOVES.values(), ids=MOVES)
def test_a_field_collides_if_its_siblings_moved(spec: str, destination: str) -> None:
    moved = f"spec: {spec}\n"
    for upstream, local in ((moved, EXTENDED), (EXTENDED, moved)):
        merged = merge(OLD, upstream, local)
        (collision,) = merged.collisions
        assert format_path(collision.path) == "spec.pool.tls"
        assert collision.note.endswith(f"to `{destination}`")
        assert collision.result == collision.local
        assert merged.text.count("tls") == local.count("tls")


def test_keep_local_withholds_a_field_whose_siblings_the_team_moved() -> None:
    moved = f"spec: {MOVES['new-child'][0]}\n"
    merged = merge(OLD, EXTENDED, moved, rules=(KEEP_LOCAL,))
    (withheld,) = (decision for decision in merged.decisions if decision.kind is Kind.WITHHELD)
    assert format_path(withheld.path) == "spec.pool.tls"
    assert not merged.collisions
    assert merged.text == moved


def test_keep_local_does_not_hide_that_the_teams_field_stays_behind() -> None:
    moved = f"spec: {MOVES['new-child'][0]}\n"
    (collision,) = merge(OLD, moved, EXTENDED, rules=(KEEP_LOCAL,)).collisions
    assert format_path(collision.path) == "spec.pool.tls"


@pytest.mark.parametrize("dump", [json.dumps, yaml.safe_dump], ids=["json", "yaml"])
def test_a_field_in_a_string_collides_too(dump) -> None:
    moved = f"spec: {MOVES['list-item'][0]}\n"
    texts = (yaml.safe_dump({"config": dump(yaml.safe_load(t))}) for t in (OLD, moved, EXTENDED))
    (collision,) = merge(*texts).collisions
    (part,) = (part for part in collision.parts if part.kind is Kind.COLLISION)
    assert format_path(part.path) == "config.spec.pool.tls"


@pytest.mark.parametrize(
    ("original", "upstream"),
    [
        pytest.param("m: {a: 1, b: 2, c: 3}", "m: {a: 1, b: 2, n: {c: 3}}", id="most-stay"),
        pytest.param(
            "m: {a: 1, b: 2, c: 3, d: 4}", "m: {a: 1, b: 2, n: {c: 3, d: 4}}", id="half-stay"
        ),
        pytest.param("m: {a: 1, b: 2}", "m: {n: {c: 1, d: 2}}", id="replaced"),
        pytest.param("m: {a: 1}", "m: {n: {a: 2}}", id="one-name-recurs"),
        pytest.param(
            "m: {a: 1, b: 2, n: {a: 1, b: 2}}", "m: {n: {a: 1, b: 3}}", id="child-had-them"
        ),
        pytest.param(
            "m: {a: 1, b: 2, n: [{a: 1, b: 2}]}", "m: {n: [{a: 1, b: 3}]}", id="item-had-them"
        ),
        pytest.param("m: {labels: {app: web}}", "m: {labels: {}, app: web}", id="labels"),
    ],
)
def test_a_field_is_added_if_its_map_is_still_read(original: str, upstream: str) -> None:
    local = original.replace("{a: 1", "{tls: 1, a: 1", 1).replace("{app", "{tls: 1, app")
    merged = merge(original, upstream, local)
    assert not merged.collisions
    assert "tls: 1" in merged.text


def test_an_existing_child_can_take_over_the_only_other_field() -> None:
    merged = merge("{a: 1, n: {b: 2}}", "{n: {a: 1, b: 2}}", "{a: 1, tls: 1, n: {b: 2}}")
    assert [collision.path for collision in merged.collisions] == [("tls",)]


def test_a_field_that_both_sides_add_is_not_left_behind() -> None:
    assert not merge("{a: 1}", "{n: {a: 1}, tls: 1}", "{a: 1, tls: 1}").collisions
