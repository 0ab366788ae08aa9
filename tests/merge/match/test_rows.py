"""What follows from the rows of a list: respelled flags and replaced backends."""

import pytest
import yaml

from pkgupdate.merge.match.rows import ListMatching
from tests.merge.helpers import merge

RESPELLED_FLAGS = {
    "upstream splits a flag": (
        "serve, --log=json",
        "serve, --log, json",
        "serve, --log=json, --tls",
        "serve, --log, json, --tls",
    ),
    "upstream splits a flag and adds one after it": (
        "serve, --log=json",
        "serve, --log, json, --tls",
        "--debug, serve, --log=json",
        "--debug, serve, --log, json, --tls",
    ),
    "upstream adds a flag before one that local split": (
        "serve, --log=json",
        "serve, --tls, --log=json",
        "serve, --log, json",
        "serve, --tls, --log, json",
    ),
}


@pytest.mark.parametrize("name", RESPELLED_FLAGS)
def test_a_respelled_flag_merges_with_the_changes_around_it(name: str) -> None:
    original, upstream, local, expected = (f"args: [{side}]\n" for side in RESPELLED_FLAGS[name])
    merged = merge(original, upstream, local)
    assert merged.text == expected
    assert not merged.collisions


WEB, API, SHOP, CANARY = (f"{{name: {name}}}" for name in ("web", "api", "shop", "canary"))
WEIGHTED_WEB = "{name: web, weight: 9}"

BACKENDS = {
    "upstream replaces all, and local adds one": (
        [WEB],
        [SHOP],
        [WEB, CANARY],
        [SHOP],
        ["list-replaced"],
    ),
    "upstream replaces one of two": (
        [WEB, API],
        [SHOP, API],
        [WEB, API, CANARY],
        [SHOP, API, CANARY],
        [],
    ),
    "upstream replaces all, and local edits one": (
        [WEB],
        [SHOP],
        [WEIGHTED_WEB],
        [SHOP, WEIGHTED_WEB],
        ["delete-edit"],
    ),
    "both add to an empty list": ([], [SHOP], [CANARY], [CANARY, SHOP], []),
}


@pytest.mark.parametrize("name", BACKENDS)
def test_backends_collide_as_a_list_if_a_replacement_meets_an_addition(name: str) -> None:
    *versions, rules = BACKENDS[name]
    original, upstream, local, expected = (f"backendRefs: [{', '.join(v)}]\n" for v in versions)
    merged = merge(original, upstream, local)
    assert yaml.safe_load(merged.text) == yaml.safe_load(expected)
    assert [collision.rule.value for collision in merged.collisions] == rules


def test_a_document_that_is_a_list_holds_no_backends() -> None:
    merged = merge(f"- {WEB}\n", f"- {SHOP}\n", f"- {WEB}\n- {CANARY}\n")
    assert merged.text == f"- {SHOP}\n- {CANARY}\n"
    assert not merged.collisions


def test_a_list_without_items_has_no_keys() -> None:
    assert not ListMatching(rows=[], segments=[]).has_keys
