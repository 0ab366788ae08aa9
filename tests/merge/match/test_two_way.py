"""Where the items of a list are in its next version."""

import pytest

from pkgupdate.merge.match.two_way import match_plain_positions, match_template_positions
from pkgupdate.schema import ListRule

MOUNTS = [{"name": "data", "mountPath": "/data"}, {"name": "logs", "mountPath": "/logs"}]
SWAPPED = [{"name": "logs", "mountPath": "/data"}, {"name": "data", "mountPath": "/logs"}]


@pytest.mark.parametrize(
    ("rule", "positions"),
    [
        pytest.param(ListRule("map", ("mountPath",)), {0: 0, 1: 1}, id="by merge key"),
        pytest.param(None, {0: 1, 1: 0}, id="by name without a schema"),
        pytest.param(ListRule("atomic"), {0: 1, 1: 0}, id="by name in an atomic list"),
        pytest.param(ListRule("map", ("subPath",)), {0: 1, 1: 0}, id="by name if keys are missing"),
    ],
)
def test_items_match_by_merge_key_or_else_by_name(rule, positions) -> None:
    assert match_plain_positions(MOUNTS, SWAPPED, rule) == positions


def test_nothing_matches_an_empty_list() -> None:
    assert match_plain_positions([], MOUNTS) == match_plain_positions(MOUNTS, []) == {}


BUILD, TEST = {"run": "make all", "workingDir": "src"}, {"run": "pytest -q", "workingDir": "tests"}


def levels(*values: str) -> list[dict[str, str]]:
    return [{"name": "LOG_LEVEL", "value": value} for value in values]


TEMPLATE_LISTS = {
    "an edited map without a name matches": (
        [BUILD, TEST],
        [BUILD | {"workingDir": "app"}, TEST],
        {0: 0, 1: 1},
    ),
    "a map that only takes another one's place does not": (
        [BUILD, TEST],
        [{"run": "go install", "workingDir": "cmd"}, TEST],
        {1: 1},
    ),
    "a similar scalar does not match": (["web.example.com"], ["web.example.org"], {}),
    "a similar map with a repeated name does not match": (
        levels("debug", "info"),
        levels("debug", "warn"),
        {0: 0},
    ),
    "a map with tags matches by its name": (
        levels("{{ level }}", "info"),
        levels("{{ log.level }}", "info"),
        {0: 0, 1: 1},
    ),
    "a scalar matches by its tags": (
        ["{{ mirror }}/web:1", "{{ registry }}/db:1"],
        ["{{ registry }}/db:2"],
        {1: 0},
    ),
}


@pytest.mark.parametrize("name", TEMPLATE_LISTS)
def test_an_item_of_a_template_matches_only_if_it_may_inherit_the_condition(name: str) -> None:
    old, new, positions = TEMPLATE_LISTS[name]
    assert match_template_positions(old, new) == positions
