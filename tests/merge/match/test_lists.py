"""Matching, merging and ordering of list items."""

from collections.abc import Iterable

import pytest
import yaml

from pkgupdate.document.document import Document
from pkgupdate.document.values import Value, from_plain
from pkgupdate.field_paths import format_path
from pkgupdate.merge.match.item_names import key_by_name
from pkgupdate.merge.match.lists import combine_setter_matchings, match_by_key, match_list_items
from pkgupdate.merge.match.positional import match_items
from pkgupdate.merge.match.rows import ListMatching, Row
from pkgupdate.merge.match.similarity import similarity
from pkgupdate.merge.policy import Refinements
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.slots import slot_at_keys
from pkgupdate.schema import ListRule, Schema
from pkgupdate.schema.schema import Children
from tests.merge.helpers import SCHEMAS, merge
from tests.support.merge_settings import ATOMIC
from tests.support.seeds import rounds

SET = Schema(lambda: Children({"l": Schema(shape="list", list_rule=ListRule("set"))}))
KEYED = Schema(
    lambda: Children({"l": Schema(shape="list", list_rule=ListRule("map", ("a", "b"), {"b": "x"}))})
)
RESOURCES = "apiVersion: v1\nkind: List\nitems:\n"


def config(name: str, value: str) -> str:
    return (
        f"- {{apiVersion: v1, kind: ConfigMap, metadata: {{name: {name}}}, data: {{a: {value}}}}}\n"
    )


CASES = {
    "atomic by schema": (ATOMIC, "[1, 2]", "[1, 2, 3]", "[0, 1, 2]", "[1, 2, 3]", 1),
    "set": (SET, "[a, b]", "[b, c]", "[d, a, b]", "[d, b, c]", 0),
    "set in a different order": (SET, "[a, b]", "[b, a]", "[a, b, c]", "[b, a, c]", 0),
    "keys with a default": (
        KEYED,
        "[{a: 1}]",
        "[{a: 1, b: x, u: 1}]",
        "[{a: 1, l: 1}, {a: 1, b: y}]",
        "[{a: 1, l: 1, b: x, u: 1}, {a: 1, b: y}]",
        0,
    ),
    "key of a different type": (
        KEYED,
        "[{a: 1}]",
        "[{a: '1'}]",
        "[{a: 1, l: 1}]",
        "[{a: '1', l: 1}]",
        0,
    ),
    "different key on one side, but the same name": (
        KEYED,
        "[{a: 1, name: p}, {a: 2, name: q}]",
        "[{a: 3, name: p}, {a: 2, name: q}]",
        "[{a: 1, name: p, l: 1}, {a: 4, name: q}]",
        "[{a: 3, name: p, l: 1}, {a: 4, name: q}]",
        0,
    ),
    "different key and a name that repeats": (
        KEYED,
        "[{a: 1, name: p}, {a: 2, name: p}]",
        "[{a: 3, name: p}, {a: 4, name: p}]",
        "[{a: 1, name: p}, {a: 2, name: p, l: 1}]",
        "[{a: 3, name: p}, {a: 4, name: p}, {a: 2, name: p, l: 1}]",
        1,
    ),
    "by name without a schema": (
        None,
        "[{name: p, v: 1}, {name: q, v: 1}]",
        "[{name: q, v: 2}, {name: p, v: 1}]",
        "[{name: p, v: 3}, {name: q, v: 1}]",
        "[{name: q, v: 2}, {name: p, v: 3}]",
        0,
    ),
    "both added the same at different places": (
        None,
        "[a, b]",
        "[a, x, b, y, z]",
        "[x, a, b, z, y]",
        "[x, a, b, z, y]",
        0,
    ),
    "an option word may repeat": (
        None,
        "[a, b]",
        "[--set, x=1, a, b]",
        "[a, b, --set, y=1]",
        "[--set, x=1, a, b, --set, y=1]",
        0,
    ),
    "a flag that both sides added, and a second flag": (
        None,
        "[serve, --b=1]",
        "[serve, --b=1, --tls]",
        "[serve, --b=1, --team, --tls]",
        "[serve, --b=1, --team, --tls]",
        0,
    ),
    "a flag that both sides added at different places": (
        None,
        "[serve, --b=1]",
        "[serve, --tls, --b=1]",
        "[serve, --b=1, --tls, --c=2]",
        "[serve, --b=1, --tls, --c=2]",
        0,
    ),
    "quotes around all items upstream": (
        None,
        "[3.9, 3.10]",
        "['3.9', '3.10', '3.11']",
        "[3.9, 3.10, 3.12]",
        "['3.9', '3.10', 3.12, '3.11']",
        0,
    ),
    "quotes around all items on both sides": (
        None,
        "[22:22, 53:53]",
        "['22:22', '53:53']",
        "['22:22', '53:53', '25:25']",
        "['22:22', '53:53', '25:25']",
        0,
    ),
    "deleted item stays deleted": (
        None,
        "[{name: p}, {name: q}]",
        "[{name: p, v: 1}, {name: q}]",
        "[{name: p}]",
        "[{name: p, v: 1}]",
        0,
    ),
    "deleted item that upstream edited": (
        None,
        "[{name: p}, {name: q}]",
        "[{name: p}, {name: q, v: 1}]",
        "[{name: p}]",
        "[{name: p}]",
        1,
    ),
    "names that repeat": (
        None,
        "[{name: p, v: 1}, {name: p, v: 2}]",
        "[{name: p, v: 1}, {name: p, v: 3}]",
        "[{name: p, v: 0}, {name: p, v: 2}]",
        "[{name: p, v: 0}, {name: p, v: 3}]",
        0,
    ),
    "neighbours edited and added": (
        None,
        "[{h: a, p: 1}, {h: b, p: 1}]",
        "[{h: a, p: 1}, {h: b, p: 2}, {h: c, p: 1}]",
        "[{h: a, p: 3}, {h: b, p: 1}]",
        "[{h: a, p: 3}, {h: b, p: 2}, {h: c, p: 1}]",
        0,
    ),
    "moved and edited": (
        None,
        "[{h: a, p: 1}, {h: b, p: 1}, {h: c, p: 1}]",
        "[{h: c, p: 1}, {h: a, p: 1}, {h: b, p: 1}]",
        "[{h: a, p: 1}, {h: b, p: 1}, {h: c, p: 2}]",
        "[{h: c, p: 2}, {h: a, p: 1}, {h: b, p: 1}]",
        0,
    ),
    "all edited and in a different order": (
        None,
        "[{alert: A, for: 5m, to: x}, {alert: B, for: 5m, to: x}]",
        "[{alert: B, for: 9m, to: x}, {alert: A, for: 9m, to: x}]",
        "[{alert: A, for: 5m, to: l}, {alert: B, for: 5m, to: x}]",
        "[{alert: B, for: 9m, to: x}, {alert: A, for: 9m, to: l}]",
        0,
    ),
    "access to something else": (
        None,
        "[{resources: [a], verbs: [get]}, {resources: [b], verbs: [get]}]",
        "[{resources: [s], verbs: [get]}, {resources: [b, c], verbs: [get]}]",
        "[{resources: [a], verbs: ['*']}, {resources: [b], verbs: [put]}]",
        "[{resources: [s], verbs: [get]}, {resources: [a], verbs: ['*']},"
        " {resources: [b, c], verbs: [get]}]",
        2,
    ),
    "access to some other objects": (
        None,
        "[{resources: [a, b], verbs: [get]}, {resources: [c], verbs: [get]}]",
        "[{resources: [a, b], verbs: [get, list]}, {resources: [c], verbs: [get]}]",
        "[{resources: [a, d], verbs: [get]}, {resources: [c], verbs: [get]}]",
        "[{resources: [a, d], verbs: [get, list]}, {resources: [c], verbs: [get]}]",
        0,
    ),
    "access to one more object, and less to all": (
        None,
        "[{resources: [a, b], verbs: [get, put]}, {resources: [c], verbs: [get]}]",
        "[{resources: [a, b], verbs: [get]}, {resources: [c], verbs: [get]}]",
        "[{resources: [a, b, d], verbs: [get, put]}, {resources: [c], verbs: [get]}]",
        "[{resources: [a, b, d], verbs: [get]}, {resources: [c], verbs: [get]}]",
        0,
    ),
    "access to all objects, by dropping their names": (
        None,
        "[{resources: [a], resourceNames: [x], verbs: [get]}, {resources: [b], verbs: [get]}]",
        "[{resources: [a], verbs: [get]}, {resources: [b], verbs: [get]}]",
        "[{resources: [a], resourceNames: [x], verbs: [get, put]}, {resources: [b], verbs: [get]}]",
        "[{resources: [a], verbs: [get]}, {resources: [b], verbs: [get]}]",
        1,
    ),
    "access to a different object": (
        None,
        "[{resources: [a], resourceNames: [x], verbs: [get]}, {resources: [b], verbs: [get]}]",
        "[{resources: [a], resourceNames: [y], verbs: [get]}, {resources: [b], verbs: [get]}]",
        "[{resources: [a], resourceNames: [x], verbs: ['*']}, {resources: [b], verbs: [get]}]",
        "[{resources: [a], resourceNames: [y], verbs: [get]},"
        " {resources: [a], resourceNames: [x], verbs: ['*']}, {resources: [b], verbs: [get]}]",
        1,
    ),
    "routes for different labels": (
        None,
        "[{match: {severity: info}, to: chat, at: 4}, {match: {team: web}, to: chat, at: 4}]",
        "[{match: {team: web}, to: chat, at: 1}, {match: {team: db}, to: chat, at: 1}]",
        "[{match: {severity: info}, to: none, at: 4}, {match: {team: web}, to: chat, at: 4}]",
        "[{match: {severity: info}, to: none, at: 4}, {match: {team: web}, to: chat, at: 1},"
        " {match: {team: db}, to: chat, at: 1}]",
        1,
    ),
    "one alert for two severities": (
        None,
        "[{alert: A, at: 1, of: low}, {alert: A, at: 2, of: high}, {alert: B, at: 2, of: low}]",
        "[{alert: A, at: 3, of: high}, {alert: A, at: 4, of: top}, {alert: B, at: 2, of: low}]",
        "[{alert: A, at: 9, of: low}, {alert: A, at: 2, of: high}, {alert: B, at: 2, of: low}]",
        "[{alert: A, at: 9, of: low}, {alert: A, at: 3, of: high}, {alert: A, at: 4, of: top},"
        " {alert: B, at: 2, of: low}]",
        1,
    ),
    "identified by a nested name": (
        None,
        "[{type: R, of: {id: cpu, at: 5}}, {type: R, of: {id: mem, at: 5}}]",
        "[{type: R, of: {id: mem, at: 6}}, {type: R, of: {id: net, at: 6}}]",
        "[{type: R, of: {id: cpu, at: 9}}, {type: R, of: {id: mem, at: 5}}]",
        "[{type: R, of: {id: cpu, at: 9}}, {type: R, of: {id: mem, at: 6}},"
        " {type: R, of: {id: net, at: 6}}]",
        1,
    ),
    "different host with the same other fields": (
        None,
        "[{host: a, to: {svc: x, port: 1}}, {host: b, to: {svc: y, port: 1}}]",
        "[{host: a, to: {svc: x, port: 2}}, {host: b, to: {svc: y, port: 2}}]",
        "[{host: our.a, to: {svc: x, port: 1}}, {host: our.b, to: {svc: y, port: 1}}]",
        "[{host: our.a, to: {svc: x, port: 2}}, {host: our.b, to: {svc: y, port: 2}}]",
        0,
    ),
    "one field of one item on both sides": (
        None,
        "[{host: a, p: 1, q: 1}]",
        "[{host: a, p: 2, q: 1}]",
        "[{host: a, p: 3, q: 3}]",
        "[{host: a, p: 2, q: 3}]",
        1,
    ),
    "one scalar on both sides": (None, "[x, 1]", "[y, 1]", "[z, 1]", "[y, 1]", 1),
    "repeats on both sides": (
        None,
        "[--set, a=1, -v]",
        "[--set, a=1, --set, b=1, -v]",
        "[--set, a=1, --set, c=1, -v]",
        "[--set, a=1, --set, c=1, --set, b=1, -v]",
        0,
    ),
    "the same addition on both sides": (None, "[a]", "[a, b]", "[a, b, c]", "[a, b, c]", 0),
    "commands created on both sides": (None, None, "[sh, -c]", "[bash]", "[sh, -c]", 1),
    "maps created on both sides": (None, None, "[{k: a}]", "[{k: b}]", "[{k: b}, {k: a}]", 0),
    "one of two equal items removed": (
        None,
        "[{a: 1}, {a: 1}]",
        "[{a: 1}]",
        "[{a: 1}, {a: 1}]",
        "[{a: 1}]",
        0,
    ),
    "added locally more often": (None, "[x]", "[a, x]", "[x, a, a]", "[a, x, a, a]", 0),
    "different name for the value that was edited locally": (
        None,
        "[{name: B, value: x}]",
        "[{name: C, value: x}]",
        "[{name: B, value: y}]",
        "[{name: C, value: x}, {name: B, value: y}]",
        1,
    ),
    "emptied and extended": (None, "[1, 2]", "[]", "[1, 2, 3]", "[1, 2, 3]", 1),
    "emptied locally and extended": (None, "[a, b]", "[a, b, --tls]", "[]", "[]", 1),
    "emptied and shortened": (None, "[1, 2]", "[1]", "[]", "[]", 0),
    "different value for an option and a new flag": (
        None,
        "[run, -n, default]",
        "[run, -n, default, --tls]",
        "[run, -n, shop, --tls]",
        "[run, -n, shop, --tls]",
        0,
    ),
    "two options of one value": (
        None,
        "[serve]",
        "[serve, --tls, 'true']",
        "[serve, --audit, 'true']",
        "[serve, --audit, 'true', --tls, 'true']",
        0,
    ),
    "an option edited upstream and moved locally": (
        None,
        "[--tls, 'true', --audit, 'true']",
        "[--tls, 'true', --audit, 'false']",
        "[--audit, 'true', --tls, 'true']",
        "[--audit, 'false', --tls, 'true']",
        0,
    ),
    "an option moved upstream and edited locally": (
        None,
        "[app, -c, a.yaml, -p, '80']",
        "[app, -p, '80', -c, a.yaml]",
        "[app, -c, ours.yaml, -p, '80']",
        "[app, -p, '80', -c, ours.yaml]",
        0,
    ),
    "an option moved upstream and deleted locally": (
        None,
        "[--insecure=true, --log=info]",
        "[--log=info, --insecure=true]",
        "[--log=info]",
        "[--log=info]",
        0,
    ),
    "an option deleted upstream and edited locally": (
        None,
        "[serve, --log, info, -v]",
        "[serve, -v]",
        "[serve, --log, debug, -v]",
        "[serve, --log, debug, -v]",
        2,
    ),
    "an option deleted locally and edited upstream": (
        None,
        "[serve, --log, info, -v]",
        "[serve, --log, debug, -v]",
        "[serve, -v]",
        "[serve, -v]",
        2,
    ),
    "an option that both sides added": (
        None,
        "[serve]",
        "[serve, --log, info]",
        "[serve, --log, debug]",
        "[serve, --log, info]",
        1,
    ),
    "text moved upstream and deleted locally": (None, "[a, b]", "[b, a]", "[b]", "[b]", 0),
    "lists in lists": (
        None,
        "[[1, 2], [3, 4]]",
        "[[1, 2, 5], [3, 4]]",
        "[[1, 2], [0, 3, 4]]",
        "[[1, 2, 5], [0, 3, 4]]",
        0,
    ),
    "names that only end alike, outside image overrides": (
        None,
        "[{name: shop.io/tier, value: web}]",
        "[{name: corp.io/tier, value: web}]",
        "[{name: shop.io/tier, value: api}]",
        "[{name: corp.io/tier, value: web}, {name: shop.io/tier, value: api}]",
        1,
    ),
    "renamed upstream to a name that local has too": (
        None,
        "[{name: build, run: make all}]",
        "[{name: compile, run: make all}]",
        "[{name: build, run: make -j4 all}, {name: compile, run: make all}]",
        "[{name: build, run: make -j4 all}, {name: compile, run: make all}]",
        1,
    ),
    "renamed upstream, while local deletes an equal item": (
        None,
        "[{name: build, run: make all}, {name: verify, run: make all}]",
        "[{name: compile, run: make all}, {name: verify, run: make all}]",
        "[{name: build, run: make -j4 all}]",
        "[{name: compile, run: make -j4 all}]",
        0,
    ),
    "moved and edited with its subject, and deleted locally": (
        None,
        "[{role: pod, port: 80}, {scheme: https}, {timeout: 5s}, {limit: 9}, {proxy: none}]",
        "[{scheme: https}, {timeout: 5s}, {limit: 9}, {proxy: none}, {role: pod, port: 80, v: 2}]",
        "[{scheme: https}, {timeout: 5s}, {limit: 9}, {proxy: none}]",
        "[{scheme: https}, {timeout: 5s}, {limit: 9}, {proxy: none}]",
        1,
    ),
    "a new item elsewhere that resembles a deleted one, but has its own title": (
        None,
        "[{title: CPU, unit: cores, type: graph, w: 8, h: 4, min: 0, fill: 1}, row, text]",
        "[row, text, {title: Memory, unit: bytes, type: graph, w: 8, h: 4, min: 0, fill: 1}]",
        "[row, text]",
        "[row, text, {title: Memory, unit: bytes, type: graph, w: 8, h: 4, min: 0, fill: 1}]",
        0,
    ),
}


@pytest.mark.integration
@pytest.mark.parametrize("name", CASES)
def test_list_merge_gives_the_expected_items(name: str) -> None:
    schema, *lists, expected, collisions = CASES[name]
    texts = ["x: 1\n" if text is None else f"x: 1\nl: {text}\n" for text in lists]
    merged = merge(*texts, schema=schema)
    assert Document(merged.text).data == Document(f"x: 1\nl: {expected}\n").data
    assert len(merged.collisions) == collisions


@pytest.mark.integration
@pytest.mark.parametrize("name", CASES)
def test_decision_keys_are_unique(name: str) -> None:
    schema, *lists, _, _ = CASES[name]
    texts = ["x: 1\n" if text is None else f"x: 1\nl: {text}\n" for text in lists]
    keys = [decision.key for decision in merge(*texts, schema=schema).decisions]
    assert len(set(keys)) == len(keys)


FILES = {
    "deleted locally, replaced upstream": ("a b", "a x/y", "a", "a x/y"),
    "all replaced upstream, added locally": ("a b", "x", "a b o", "x o"),
    "renamed upstream": ("deploy", "deployment", "deploy o", "deployment o"),
}


@pytest.mark.parametrize("name", FILES)
def test_file_entries_merge_independently(name: str) -> None:
    """A different file in the same position is not an edit."""
    files = [[f"{file}.yaml" for file in names.split()] for names in FILES[name]]
    *sides, expected = (f"resources: [{', '.join(names)}]\n" for names in files)
    merged = merge(*sides)
    assert merged.text == expected
    assert not merged.collisions


def test_items_missing_locally_are_marked_in_the_path() -> None:
    merged = merge("l: [a, b, c]", "l: [a, c, n]", "l: [a, c, m]")
    told = [(d.kind.value, format_path(d.path)) for d in merged.decisions]
    assert told == [("agreed", "l[~1]"), ("kept", "l[2]"), ("applied", "l[+2]")]


ORDERS = {
    "local alone reordered": ("abc", "abuc", "cab", "cabu", []),
    "upstream's appended item is last": ("abc", "abcu", "cab", "cabu", []),
    "the same beside local's appended item": ("abc", "abcu", "cabl", "cablu", []),
    "the same before upstream's prepended item": ("abc", "ucab", "abcl", "ucabl", ["applied"]),
    "upstream alone reordered": ("abc", "cab", "abxc", "cabx", ["applied"]),
    "local's appended item stays last": ("abc", "cba", "abcxy", "cbaxy", ["applied"]),
    "local's appended item stays last after additions": ("ab", "bac", "abxy", "bacxy", ["applied"]),
    "local's prepended item stays first": ("abc", "bca", "xabc", "xbca", ["applied"]),
    "above the neighbour that did not move": ("abcd", "bcda", "axbcd", "xbcda", ["applied"]),
    "below the neighbour that did not move": ("abcd", "dabc", "abcxd", "dabcx", ["applied"]),
    "between those that it was between": ("abc", "bac", "abxc", "baxc", ["applied"]),
    "between two pairs": ("abcd", "badc", "abxcd", "baxdc", ["applied"]),
    "both in one way": ("abc", "cab", "cab", "cab", ["agreed"]),
    "both in different ways": ("abc", "cab", "bac", "bac", ["collision"]),
    "addition after its neighbour": ("ab", "aub", "ab", "aub", []),
    "addition after local-only items": ("ab", "aub", "alb", "alub", []),
    "addition at the start": ("ab", "uab", "lab", "luab", []),
    "addition after a neighbour that local deleted": ("abc", "abuc", "ac", "auc", []),
    "replaced item keeps its place": ("ab", "ub", "abl", "ubl", []),
}


@pytest.mark.parametrize("name", ORDERS)
def test_item_order_merges_three_way(name: str) -> None:
    *names, expected, kinds = ORDERS[name]
    texts = ["".join(f"- name: {letter}\n" for letter in word) for word in names]
    merged = merge(*texts)
    assert merged.text == "".join(f"- name: {letter}\n" for letter in expected)
    orders = [d for d in merged.decisions if d.subject == "order" and d.kind != "kept"]
    assert [d.kind for d in orders] == kinds


def test_new_keys_of_a_map_follow_their_neighbour_and_old_keys_stay() -> None:
    merged = merge("a: 1\nb: 1\n", "b: 1\nu: 1\na: 1\n", "a: 1\nb: 1\nl: 1\n")
    assert merged.text == "a: 1\nb: 1\nl: 1\nu: 1\n"


@pytest.mark.parametrize(
    ("local", "expected", "collisions"),
    [
        ("port: 80, nodePort: 30000", "port: 8080, nodePort: 30000", 0),
        ("port: 81", "port: 8080", 1),
    ],
)
def test_a_lone_unnamed_port_is_matched(local: str, expected: str, collisions: int) -> None:
    head = "apiVersion: v1\nkind: Service\nspec:\n  ports:\n  - "
    merged = merge(*(f"{head}{{{port}}}\n" for port in ("port: 80", "port: 8080", local)))
    assert merged.text == f"{head}{{{expected}}}\n"
    assert len(merged.collisions) == collisions


@pytest.mark.parametrize(
    ("upstream", "local", "expected", "collisions"),
    [
        ("--p=1, --v=3", "--p=1, --v=5", "--p=1, --v=3", 1),
        ("--p=1, --tls, --v=3", "--v=5, --p=1", "--v=3, --p=1, --tls", 1),
        ("--p=1, --p=3", "--p=1, --p=5", "--p=1, --p=5, --p=3", 0),
        ("--p=1, --set=a=1", "--p=1, --set=b=1", "--p=1, --set=b=1, --set=a=1", 0),
    ],
)
def test_flag_added_with_different_values_collides(
    upstream: str, local: str, expected: str, collisions: int
) -> None:
    """Most programs use the last value, but some flags are repeatable."""
    merged = merge("args: [--p=1]\n", f"args: [{upstream}]\n", f"args: [{local}]\n")
    assert merged.text == f"args: [{expected}]\n"
    assert len(merged.collisions) == collisions


VOLUMES = "apiVersion: v1\nkind: Pod\nspec:\n  volumes:\n"
MOUNT = "  containers:\n  - name: a\n    volumeMounts:\n    - {name: old, mountPath: /a}\n"


@pytest.mark.parametrize("rest", ["", "  - {name: other, emptyDir: {}}\n"])
def test_deleted_volume_collides_with_a_new_mount(rest: str) -> None:
    """Without the volume, Kubernetes refuses the pod."""
    old = VOLUMES + rest + "  - {name: old, emptyDir: {}}\n"
    without = VOLUMES + rest if rest else "apiVersion: v1\nkind: Pod\nspec:\n  hostIPC: true\n"
    merged = merge(old, without, old + MOUNT)
    assert yaml.safe_load(merged.text)["spec"]["volumes"][-1]["name"] == "old"
    assert [d.rule for d in merged.collisions] == ["delete-edit"]
    assert [d.rule for d in merge(old, old + MOUNT, without).collisions] == ["edit-delete"]
    assert not merge(old + MOUNT, without, old + MOUNT).collisions


def web(port: str = "http", probe: str = "", number: int = 80) -> str:
    """Return a Pod with one port, and optionally a probe that references a port."""
    ports = f"    ports: [{{containerPort: {number}, name: {port}}}]\n" if port else ""
    probe = probe and f"    readinessProbe: {{httpGet: {{path: /, port: {probe}}}}}\n"
    head = "apiVersion: v1\nkind: Pod\nspec:\n  containers:\n  - name: web\n    image: web\n"
    return head + ports + probe


PORTS = {
    "renamed": (web("web"), web("http", "http"), "edit-edit"),
    "renamed, a probe by its number": (web("web"), web("http", "80"), ""),
    "renamed, a probe uses a different port": (web("web"), web("http", "admin"), ""),
    "deleted": (web(""), web("http", "http"), "delete-edit"),
    "different number": (web(number=81), web("http", "http"), ""),
    "different number, which a probe references": (web(number=81), web("http", "80"), "edit-edit"),
}


@pytest.mark.parametrize("name", PORTS)
def test_removed_port_collides_with_a_new_probe(name: str) -> None:
    """The pod would never become ready."""
    one, other, rule = PORTS[name]
    for sides in ((one, other), (other, one)):
        merged = merge(web(), *sides)
        rules = {rule, "edit-delete"} if rule == "delete-edit" else {rule}
        assert {d.rule for d in merged.collisions} <= rules
        assert bool(merged.collisions) is bool(rule)
    assert not merge(web("http", "http"), web("web", "web"), web("http", "http")).collisions


POD = """\
apiVersion: v1
kind: Pod
spec:
{}  containers:
  - {{name: web, volumeMounts: [{{name: {}, mountPath: /a}}]}}
{}"""
LOGS = "  - {{name: logs, image: 'logs:1', volumeMounts: [{{name: cfg, mountPath: /b}}]{}}}\n"


def pod_with(volumes: str, mount: str, sidecar: str | None, *, is_first: bool) -> str:
    """`sidecar`: what it has besides its mount of `cfg`."""
    volumes = f"  volumes:\n  - {{name: main, emptyDir: {{}}}}\n{volumes}"
    rest = "" if sidecar is None else LOGS.format(sidecar)
    return POD.format(volumes if is_first else "", mount, rest + ("" if is_first else volumes))


CFG = "  - {{name: {}, configMap: {{name: web-config{}}}}}\n"


@pytest.mark.parametrize("is_first", [True, False])
@pytest.mark.parametrize("edit", ["", ", defaultMode: 420"])
@pytest.mark.parametrize("new", ["", "config"])
def test_volume_mounted_by_a_retained_container_is_kept(
    edit: str, new: str, is_first: bool
) -> None:
    """Upstream deleted the container, which was edited here, and deleted or renamed the volume."""
    merged = merge(
        pod_with(CFG.format("cfg", ""), "cfg" if new else "main", "", is_first=is_first),
        pod_with(CFG.format(new, "") if new else "", new or "main", None, is_first=is_first),
        pod_with(
            CFG.format("cfg", edit), "cfg" if new else "main", ", tty: true", is_first=is_first
        ),
    )
    spec = yaml.safe_load(merged.text)["spec"]
    mounts = [mount["name"] for item in spec["containers"] for mount in item["volumeMounts"]]
    assert mounts == [new or "main", "cfg"]
    assert {volume["name"] for volume in spec["volumes"]} == {"main", *mounts}
    assert [d.rule for d in merged.collisions] == ["delete-edit", "delete-edit"]


@pytest.mark.parametrize("main", ["", "  - metadata: {name: main}\n"])
def test_claim_mounted_by_a_retained_container_is_kept(main: str) -> None:
    def text(sidecar: str | None) -> str:
        head = "apiVersion: apps/v1\nkind: StatefulSet\nspec:\n"
        claims = main + ("" if sidecar is None else "  - metadata: {name: cfg}\n")
        claims = f"  volumeClaimTemplates:\n{claims}" if claims else ""
        rest = "" if sidecar is None else "    " + LOGS.format(sidecar)
        containers = "      containers:\n      - {name: web}\n"
        return f"{head}{claims}  template:\n    spec:\n{containers}{rest}"

    merged = merge(text(""), text(None), text(", tty: true"))
    assert merged.text == text(", tty: true")
    assert [d.rule for d in merged.collisions] == ["delete-edit", "delete-edit"]


@pytest.mark.parametrize("sidecar", [("", "log:1"), ("log:1", "log:2")])
@pytest.mark.parametrize("size", ["1Gi", "5Gi"])
def test_a_renamed_claim_stays_where_a_container_mounts_it_by_the_old_name(
    sidecar: tuple[str, str], size: str
) -> None:
    """Else the container would mount what is not there."""

    def text(name: str, size: str, image: str) -> str:
        mount = f"volumeMounts: [{{name: {name}, mountPath: /d}}]"
        log = f"      - {{name: log, image: {image}, {mount}}}\n" if image else ""
        return (
            "apiVersion: apps/v1\nkind: StatefulSet\nspec:\n  template:\n    spec:\n"
            f"      containers:\n      - {{name: db, {mount}}}\n{log}  volumeClaimTemplates:\n"
            f"  - metadata: {{name: {name}}}\n    spec:\n      accessModes: [ReadWriteOnce]\n"
            f"      resources: {{requests: {{storage: {size}}}}}\n"
        )

    before, now = sidecar
    merged = merge(text("data", "1Gi", before), text("disk", "1Gi", ""), text("data", size, now))
    claims = yaml.safe_load(merged.text)["spec"]["volumeClaimTemplates"]
    sizes = {c["metadata"]["name"]: c["spec"]["resources"]["requests"]["storage"] for c in claims}
    assert sizes == {"disk": "1Gi", "data": size}
    assert "delete-edit" in {d.rule for d in merged.collisions}


def test_edits_of_a_claim_follow_its_new_name() -> None:
    def text(name: str, size: str) -> str:
        spec = f"accessModes: [ReadWriteOnce], resources: {{requests: {{storage: {size}}}}}"
        head = "apiVersion: apps/v1\nkind: StatefulSet\nspec:\n  volumeClaimTemplates:\n"
        return f"{head}  - metadata: {{name: {name}}}\n    spec: {{{spec}}}\n"

    merged = merge(text("data", "1Gi"), text("disk", "1Gi"), text("data", "5Gi"))
    assert merged.text == text("disk", "5Gi")


def test_ports_added_by_both_sides_under_one_name_collide() -> None:
    head = "apiVersion: v1\nkind: Service\nspec:\n  ports:\n  - {port: 80, name: http}\n"
    merged = merge(
        head,
        head + "  - {port: 9090, name: metrics}\n",
        head + "  - {port: 9091, name: metrics, nodePort: 30000}\n",
    )
    assert merged.text == head + "  - {port: 9090, name: metrics, nodePort: 30000}\n"
    assert [d.rule for d in merged.collisions] == ["edit-edit"]


def test_resources_in_a_list_match_by_identity() -> None:
    merged = merge(
        RESOURCES + config("x", "1") + config("y", "1"),
        RESOURCES + config("w", "1") + config("x", "2") + config("y", "1"),
        RESOURCES + config("x", "1") + config("y", "3"),
    )
    assert merged.text == RESOURCES + config("w", "1") + config("x", "2") + config("y", "3")
    assert "applied upstream-only items[kind=ConfigMap,name=x].data.a" in merged.summaries


SPACES = {
    "the only one": ({"a": "b"}, True),
    "one of several": ({"a": "b", "kube-system": "kube-system"}, True),
    "identified by their words": ({"dev": "team-dev", "prod": "team-prod"}, True),
    "no identifying field": ({"dev": "blue", "prod": "green"}, False),
}


@pytest.mark.integration
@pytest.mark.parametrize("kind", ["List", "ConfigMapList"])
@pytest.mark.parametrize("is_local", [True, False])
@pytest.mark.parametrize("name", SPACES)
def test_list_resources_follow_a_renamed_namespace(name: str, is_local: bool, kind: str) -> None:
    spaces, is_told = SPACES[name]

    def items(names: Iterable[str], value: int) -> str:
        return RESOURCES.replace("List", kind) + "".join(
            config("x", str(value + i)).replace("name: x", f"name: x, namespace: {space}")
            for i, space in enumerate(names)
        )

    moved, edited = items(spaces.values(), 1), items(spaces, 5)
    merged = merge(items(spaces, 1), *((edited, moved) if is_local else (moved, edited)))
    assert (merged.text == items(spaces.values(), 5)) is is_told
    assert bool(merged.collisions) is not is_told


@pytest.mark.parametrize("change", [lambda i: i % 7 == 0, lambda i: True])
@pytest.mark.parametrize("item", ["k{}{}", "{{host: h{}, path: p{}}}", "v{1}"])
@pytest.mark.slow
@pytest.mark.sweep(2)
def test_work_is_linear_in_the_number_of_items(change, item, calls) -> None:
    def merging(count: int):
        def text(mark: str) -> str:
            return "".join(f"- {item.format(i, mark * change(i))}\n" for i in range(count))

        return lambda: merge(text(""), text("u"), text("l"))

    count = rounds(1000, default=400)
    assert merging(rounds(5000, default=800))().decisions
    assert calls(merging(2 * count)) < 2.3 * calls(merging(count))


def item(**fields: int) -> Value:
    return from_plain(fields)


@pytest.mark.parametrize(
    ("before", "after", "pairs"),
    [
        # alone between the same neighbours: a quarter in common is enough
        ([item(a=1, b=1)], [item(a=1, c=1, d=1)], True),
        ([item(a=1, b=1)], [item(a=1, c=1, d=1, e=1)], False),
        # several: half of it
        ([item(a=1, b=1, c=1), item(x=1)], [item(a=1, b=1, d=1), item(y=1)], True),
        ([item(a=1, b=1, c=1), item(x=1)], [item(a=1, b=1, d=1, e=1), item(y=1)], False),
    ],
)
def test_items_match_above_the_similarity_threshold(
    before: list[Value], after: list[Value], pairs: bool
) -> None:
    rows = match_items(Sides(before, after, before)).rows
    assert (Sides(0, 0, 0) in rows) is pairs


@pytest.mark.parametrize(
    ("one", "other", "expected"),
    [
        ({"a": "x"}, {"a": "1"}, 0.25),  # a field that both have counts a quarter at least
        ({"a": "x", "b": "x"}, {"a": "1", "b": "x"}, 0.625),
        ({"name": "x", "b": "x"}, {"name": "1", "b": "x"}, 0.3125),
        ({"a": "x"}, {"b": "x"}, 0),
        (["a", "b"], ["b", "c"], 0.5),
        ("--key=a", "--key=zzz", 0.75),
        ("abcd", "abxy", 0.5),
        (1, 2, 0.25),
        (1, "x", 0),
    ],
)
def test_similarity_scores_items(one: object, other: object, expected: float) -> None:
    assert similarity(from_plain(one), from_plain(other)) == expected
    assert similarity({}, from_plain({"a": one}), ignore_extra=True) == 0


REPLACED = {
    "both": ("[a1, b1]", "[c2]", "[d3, e3]", "[c2]"),
    "local, while upstream adds": (
        "[run, x]",
        "[run, x, --tls]",
        "[sleep, '99']",
        "[run, x, --tls]",
    ),
    "both, of maps": ("[{a: 1}, {b: 1}]", "[{c: 3}]", "[{d: 4}, {e: 5}]", "[{c: 3}]"),
    "local, while upstream adds a map": (
        "[{a: 1}, {b: 1}]",
        "[{a: 1}, {b: 1}, {c: 3}]",
        "[{d: 4}, {e: 5}]",
        "[{a: 1}, {b: 1}, {c: 3}]",
    ),
    "local, the only map": (
        "[{verbs: [get], resources: [pods]}]",
        "[{verbs: [get], resources: [pods]}, {verbs: [list], resources: [pods]}]",
        "[{verbs: [create], resources: [jobs]}]",
        "[{verbs: [get], resources: [pods]}, {verbs: [list], resources: [pods]}]",
    ),
    "upstream, while local adds": ("[run, x]", "[sleep, '99']", "[run, x, --tls]", "[sleep, '99']"),
    "local, by a path like the old one": (
        "[/b/serve]",
        "[/b/serve, x]",
        "[/b/sleep]",
        "[/b/serve, x]",
    ),
    "both, by hosts of one domain": ("[a.io, b.io]", "[x.io, y.io]", "[our.io]", "[x.io, y.io]"),
}


@pytest.mark.parametrize("name", REPLACED)
def test_a_replaced_list_is_atomic(name: str) -> None:
    *sides, expected = (f"l: {side}\n" for side in REPLACED[name])
    merged = merge(*sides)
    assert merged.summaries == ["collision list-replaced l"]
    assert merged.text == expected


@pytest.mark.parametrize(
    ("original", "upstream", "local", "expected"),
    [
        ("[--v=1]", "[--v=1, --tls]", "[--v=2]", "[--v=2, --tls]"),
        ("[run -v 1]", "[run -v 1, x]", "[run -v 2]", "[run -v 2, x]"),
        ("[k/shop:1]", "[k/shop:1, k/web:1]", "[m/shop:2]", "[m/shop:2, k/web:1]"),
        ("[a1, b1]", "[a1, b1, c1]", "[a1, x9]", "[a1, x9, c1]"),
        ("[{h: a, k: 1}]", "[{h: a, k: 1}, {j: 2}]", "[{h: a, k: 3}]", "[{h: a, k: 3}, {j: 2}]"),
        ("[a1, b1]", "[c2, d2]", "[a1, b1]", "[c2, d2]"),
    ],
)
def test_a_partly_kept_list_merges_by_item(
    original: str, upstream: str, local: str, expected: str
) -> None:
    merged = merge(f"l: {original}\n", f"l: {upstream}\n", f"l: {local}\n")
    assert merged.text == f"l: {expected}\n"
    assert not merged.collisions


REFERENCE = """\
apiVersion: batch/v1
kind: CronJob
status:
  active:
  - {kind: Job, name: %s, namespace: %s}
"""


@pytest.mark.parametrize(
    ("theirs", "ours", "expected"),
    [
        (("shop", "prod"), ("web", "team"), ("shop", "team")),
        (("shop", "stage"), ("web", "team"), None),
        (("shop", "prod"), ("own", "team"), None),
    ],
)
def test_only_item_of_a_list_can_be_renamed(
    theirs: tuple[str, str], ours: tuple[str, str], expected: tuple[str, str] | None
) -> None:
    """Only if nothing else changed; otherwise the list collides."""
    sides = REFERENCE % theirs, REFERENCE % ours
    for upstream, local in (sides, sides[::-1]):
        merged = merge(REFERENCE % ("web", "prod"), upstream, local)
        assert merged.text == (REFERENCE % expected if expected else upstream)
        assert [str(d.rule) for d in merged.collisions] == ([] if expected else ["list-replaced"])


def pod(field: str, *items: str) -> str:
    listed = "".join(f"  - {{{item}}}\n" for item in items)
    return f"apiVersion: v1\nkind: Pod\nspec:\n  {field}:\n{listed}"


RENAMED = {
    "container": (
        ("containers", "name: a, image: x", "name: s, image: y"),
        ("containers", "name: b, image: x", "name: s, image: y"),
        ("containers", "name: a, image: x, args: [l]", "name: s, image: y"),
        ("containers", "name: b, image: x, args: [l]", "name: s, image: y"),
    ),
    "container with a different tag": (
        ("containers", "name: a, image: 'x:1', args: [s]", "name: s, image: y"),
        ("containers", "name: b, image: 'x:2', args: [s]", "name: s, image: y"),
        ("containers", "name: a, image: 'm.io/x:1', args: [s], tty: true", "name: s, image: y"),
        ("containers", "name: b, image: 'm.io/x:2', args: [s], tty: true", "name: s, image: y"),
    ),
    "topology": (
        (
            "topologySpreadConstraints",
            "topologyKey: z, whenUnsatisfiable: DoNotSchedule, maxSkew: 1, labelSelector: {a: b}",
        ),
        (
            "topologySpreadConstraints",
            "topologyKey: r, whenUnsatisfiable: DoNotSchedule, maxSkew: 1, labelSelector: {a: b}",
        ),
        (
            "topologySpreadConstraints",
            "topologyKey: z, whenUnsatisfiable: DoNotSchedule, maxSkew: 2, labelSelector: {a: b}",
        ),
        (
            "topologySpreadConstraints",
            "topologyKey: r, whenUnsatisfiable: DoNotSchedule, maxSkew: 2, labelSelector: {a: b}",
        ),
    ),
    "address": (
        ("hostAliases", "ip: 10.0.0.1, hostnames: [a]"),
        ("hostAliases", "ip: 10.0.0.9, hostnames: [a]"),
        ("hostAliases", "ip: 10.0.0.1, hostnames: [a, b]"),
        ("hostAliases", "ip: 10.0.0.9, hostnames: [a, b]"),
    ),
}


@pytest.mark.integration
@pytest.mark.parametrize("name", RENAMED)
def test_edits_follow_a_renamed_item(name: str) -> None:
    original, upstream, local, expected = (pod(*side) for side in RENAMED[name])
    merged = merge(original, upstream, local)
    assert Document(merged.text).data == Document(expected).data
    assert not merged.collisions
    assert "applied item-renamed" in " ".join(merged.summaries)
    swapped = merge(original, local, upstream)
    assert swapped.data == merged.data
    assert "kept item-renamed" in " ".join(swapped.summaries)
    assert merge(upstream, upstream, merged.text).text == merged.text
    again = merge(original, upstream, merged.text)
    assert (again.text, again.collisions) == (merged.text, [])
    assert merge(original, upstream, local, kpt_compat=True).text != merged.text


@pytest.mark.parametrize("local", [("containers", "name: ours, image: a, args: [-v]"), None])
def test_upstream_rename_collides_with_a_local_rename_or_deletion(local: tuple[str, str]) -> None:
    """The item must not be duplicated or silently restored."""
    item = "name: web, image: a, args: [-v]"
    rest = pod("initContainers", "name: x, image: x")
    original, upstream = (
        rest + pod("containers", text).partition("spec:\n")[2]
        for text in (item, item.replace("web", "shop"))
    )
    merged = merge(
        original, upstream, rest + (pod(*local).partition("spec:\n")[2] if local else "")
    )
    assert len(merged.collisions) == 1
    assert str(merged.text).count("image: a") == bool(local)


def test_a_renamed_item_keeps_its_place_in_a_new_order() -> None:
    def names(*items: str) -> str:
        return "l:\n" + "".join(f"- {{name: {i}, run: /bin/{i[-1]}}}\n" for i in items)

    sides = names("a", "b", "c"), names("a", "b", "new-c"), names("a", "c", "b")
    assert merge(*sides).text == names("a", "new-c", "b")
    assert merge(sides[0], sides[2], sides[1]).text == names("a", "new-c", "b")


def test_an_insertion_stays_before_a_renamed_item() -> None:
    def steps(*names: str) -> str:
        return "l:\n" + "".join(f"- {{name: {n}, run: /bin/{n[-1]} up}}\n" for n in names)

    sides = steps("a"), steps("wait", "a", "b"), steps("our-a")
    merged = merge(*sides)
    assert merged.text == steps("wait", "our-a", "b")
    assert merged.summaries == [
        "kept item-renamed l[name=our-a].name",
        "applied upstream-only l[name=wait]",
        "applied upstream-only l[name=b]",
    ]
    assert merge(sides[0], sides[2], sides[1]).text == merged.text


def test_comments_follow_a_renamed_item() -> None:
    original = pod("containers", "name: shop, image: k/web, tty: true")
    renamed = original.replace("shop", "web")
    noted = original.replace("}\n", "} # kpt-set: ${web}\n")
    for upstream, local in ((renamed, noted), (noted, renamed)):
        assert merge(original, upstream, local).text == noted.replace("shop", "web")


@pytest.mark.integration
def test_work_is_linear_in_the_number_of_renamed_items(calls) -> None:
    def merging(count: int):
        items = [f"- {{name: a{i}, url: 'http://h{i}/x y'}}\n" for i in range(count)]
        original = "l:\n" + "".join(items)
        return lambda: merge(original, original.replace("name: a", "name: b"), original + "p: 1\n")

    assert merging(600)().decisions
    assert calls(merging(600)) < 2.3 * calls(merging(300))


UNSURE = {
    "name and value": ("name: A, value: on", "name: B, value: on", "name: A, value: off"),
    "name and address": (
        "name: A, value: 'http://shop'",
        "name: B, value: 'http://shop'",
        "name: A, value: 'http://ours'",
    ),
    "numbers": ("name: A, on: true, n: 1", "name: B, on: true, n: 1", "name: A, on: false, n: 1"),
    "empty": ("name: A, emptyDir: {}", "name: B, emptyDir: {}", "name: A, emptyDir: {size: 1}"),
    "no more than an image": (
        "name: A, image: 'x:1'",
        "name: B, image: 'x:2'",
        "name: A, image: z",
    ),
    "a choice": (
        "name: A, type: string, default: ''",
        "name: B, type: string, default: ''",
        "name: A, type: string, default: x",
    ),
    "a version": (
        "name: A, newTag: latest, from: a/b",
        "name: B, newTag: latest, from: a/b",
        "name: A, newTag: '1', from: a/b",
    ),
    "changed, too": ("name: A, x: a", "name: B, x: b", "name: A, x: c"),
}


@pytest.mark.parametrize("name", UNSURE)
def test_a_rename_needs_distinctive_content(name: str) -> None:
    original, upstream, local = (f"l:\n- {{{item}}}\n" for item in UNSURE[name])
    assert merge(original, upstream, local).summaries == [
        "collision delete-edit l[name=A]",
        "applied upstream-only l[name=B]",
    ]


def test_identical_candidates_prevent_a_rename() -> None:
    sides = (
        ["name: A, x: a", "name: B, x: a"],
        ["name: C, x: a"],
        ["name: A, x: l", "name: B, x: a"],
    )
    texts = ["l:\n" + "".join(f"- {{{item}}}\n" for item in side) for side in sides]
    assert [d.rule for d in merge(*texts).collisions] == ["delete-edit"]


@pytest.mark.parametrize(
    ("added", "follows"),
    [
        pytest.param("{volumeMounts: [{name: logs}]}", True, id="references-a-different-item"),
        pytest.param("{volumeMounts: [{name: data}]}", False, id="names-it"),
        pytest.param("{name: data, url: 'https://data.corp'}", True, id="is-called-like-it"),
        pytest.param(
            "{args: [--from=$(volumes.data.path)]}", False, id="references-it-in-a-string"
        ),
    ],
)
def test_a_new_reference_prevents_a_rename(added: str, *, follows: bool) -> None:
    """The new reference would dangle."""

    def text(name: str, size: int, more: str = "") -> str:
        volume = f"{{name: {name}, secret: {{secretName: shop, mode: {size}}}}}"
        return f"volumes:\n- {volume}\nmounts:\n- [{name}]\nsidecar:\n- a\n{more}"

    mine = text("data", 2, f"- {added}\n")
    original, upstream = text("data", 1), text("storage", 1)
    merged = merge(original, upstream, mine)
    assert [str(d.rule) for d in merged.collisions] == ([] if follows else ["delete-edit"])
    assert [volume["name"] for volume in yaml.safe_load(merged.text)["volumes"]] == (
        ["storage"] if follows else ["storage", "data"]
    )
    swapped = merge(original, mine, upstream)
    assert [str(d.rule) for d in swapped.collisions] == ([] if follows else ["edit-delete"])


def service(ports: str) -> str:
    return f"apiVersion: v1\nkind: Service\nspec:\n  ports: [{ports}]\n"


OTHER_PORTS = {
    "one of several ports": (
        "{port: 80}, {port: 443}",
        "{port: 443}, {port: 9090}",
        "{port: 80, nodePort: 30080}",
        "{port: 9090}, {port: 80, nodePort: 30080}",
    ),
    "the only port, with a different name": (
        "{port: 80, name: http}",
        "{port: 9090, name: metrics}",
        "{port: 80, name: http, nodePort: 30080}",
        "{port: 9090, name: metrics}, {port: 80, name: http, nodePort: 30080}",
    ),
}


@pytest.mark.parametrize("name", OTHER_PORTS)
def test_node_port_does_not_move_to_a_different_port(name: str) -> None:
    *versions, expected = map(service, OTHER_PORTS[name])
    merged = merge(*versions)
    assert merged.data == Document(expected).data
    assert [d.rule for d in merged.collisions] == ["delete-edit"]


def test_repeated_merge_keys_make_a_list_atomic_under_kpt_compat() -> None:
    original = "{port: 53, name: dns}, {port: 53, name: dns-tcp}"
    upstream = service(f"{original}, {{port: 9153}}")
    merged = merge(
        service(original), upstream, service(f"{original}, {{port: 80}}"), kpt_compat=True
    )
    assert merged.text == upstream


def test_missing_merge_key_is_not_reported_as_a_repeated_one() -> None:
    versions = "{port: 80}", "{port: 80}, {port: 443}", "{name: admin}, {port: 80}"
    assert merge(*map(service, versions)).summaries == [
        "kept local-only spec.ports[0]",
        "applied upstream-only spec.ports[+1]",
    ]


def test_items_of_a_set_are_addressed_by_position() -> None:
    merged = merge("l: [backup]\n", "l: [backup, cleanup]\n", "l: [backup]\n", schema=SET)
    assert merged.summaries == ["applied upstream-only l[+1]"]


def test_new_alias_of_an_existing_chart_keeps_the_match_by_name() -> None:
    charts = "version: 1", "version: 2", "version: 1, alias: cache"
    merged = merge(*(f"dependencies:\n- {{name: redis, {fields}}}\n" for fields in charts))
    assert merged.summaries == [
        "applied upstream-only dependencies[name=redis].version",
        "kept local-only dependencies[name=redis].alias",
    ]


@pytest.mark.parametrize(("count", "collisions"), [(50, 1), (51, 0)])
def test_moved_item_is_recognized_among_at_most_fifty(count: int, collisions: int) -> None:
    old, new = ([f"{{{key}: {i}}}" for i in range(count - 1)] for key in ("old", "new"))
    kept = ["lint", "test"]
    versions = ["make all -j1", *old, *kept], [*kept, "make all -j16", *new], kept
    merged = merge(*(f"[{', '.join(items)}]" for items in versions))
    assert len(merged.collisions) == collisions


def test_unchanged_part_of_a_merge_key_is_not_a_reference() -> None:
    def spread(key: str, skew: int, app: str = "web") -> str:
        rest = f"maxSkew: {skew}, labelSelector: {{matchLabels: {{app: {app}}}}}"
        return f"topologyKey: {key}, whenUnsatisfiable: DoNotSchedule, {rest}"

    added = spread("rack", 1, "db")
    versions = [spread("zone", 1)], [spread("region", 1)], [spread("zone", 2), added]
    merged = merge(*(pod("topologySpreadConstraints", *items) for items in versions))
    assert merged.text == pod("topologySpreadConstraints", spread("region", 2), added)


def test_side_that_renames_a_volume_may_reuse_its_name() -> None:
    def volumes(name: str, more: str = "") -> str:
        volume = f"{{name: {name}, configMap: {{name: seed-files{more}}}}}"
        head = "apiVersion: apps/v1\nkind: StatefulSet\nspec:\n  template:\n    spec:\n"
        return f"{head}      volumes:\n      - {volume}\n      containers:\n      - name: db\n"

    claim = (
        "        volumeMounts: [{name: data, mountPath: /data}]\n"
        "  volumeClaimTemplates:\n  - metadata: {name: data}\n"
    )
    merged = merge(volumes("data"), volumes("seed") + claim, volumes("data", ", optional: true"))
    assert merged.text == volumes("seed", ", optional: true") + claim


def test_placeholder_among_claim_templates_is_kept() -> None:
    head = "apiVersion: apps/v1\nkind: StatefulSet\nspec:\n  volumeClaimTemplates:\n"
    original = f"{head}  - metadata: {{name: data}}\n    spec: {{storageClassName: slow}}\n"
    upstream, placeholder = original.replace("slow", "fast"), "  - ${EXTRA_CLAIM}\n"
    assert merge(original, upstream, original + placeholder).text == upstream + placeholder


def test_unused_anchor_does_not_separate_flags_from_their_values() -> None:
    added = "", ", --tls, 'true'", ", --audit, 'true'"
    merged = merge(*(f"args: [&command serve{words}]\n" for words in added))
    assert merged.text == "args: [&command serve, --audit, 'true', --tls, 'true']\n"


def test_deleted_item_stays_deleted_if_only_its_anchor_changes() -> None:
    def metrics(main: str, first: str) -> str:
        return f"main: &metric {main}\nmetrics:\n{first}- resource: {{name: storage}}\n"

    aliased = "- resource: {name: *metric}\n"
    merged = merge(metrics("cpu", aliased), metrics("memory", aliased), metrics("cpu", ""))
    assert merged.text == metrics("memory", "")
    assert not merged.collisions


def test_new_nested_list_is_not_taken_for_a_deleted_one_that_moved() -> None:
    upstream = "groupBy: [[team], [zone], [app, version]]\n"
    merged = merge("groupBy: [[app], [team], [zone]]\n", upstream, "groupBy: [[team], [zone]]\n")
    assert merged.text == upstream
    assert not merged.collisions


def matched_rows(
    texts: Iterable[str], schema: Schema | None = None, **refinements: bool
) -> list[Row]:
    """Return the rows of the list `l` that link the original to a side."""
    sides = Sides(*(slot_at_keys(Document(text), "l") for text in texts))
    matching = match_list_items(sides, schema or Schema(is_known=False), Refinements(**refinements))
    return [row for row in matching.rows if row.original is not None and row.count(None) < 2]


def test_alias_is_matched_by_name_if_local_moved_its_anchor() -> None:
    original = "stable: &image web-1\ncanary: web-2\nl: [*image]\n"
    local = "stable: &old web-1\ncanary: &image web-2\nl: [*old, *image]\n"
    assert matched_rows([original, original, local]) == [(0, 0, 1)]


def test_aliases_are_matched_without_a_local_list() -> None:
    texts = ["main: &image web\n" + rest for rest in ("l: [*image]", "l: [proxy, *image]", "")]
    assert matched_rows(texts) == [(0, 1, None)]


CLAIMS = SCHEMAS.for_resource("apps/v1", "StatefulSet").field("spec").field("volumeClaimTemplates")
CLAIM = "{metadata: {name: %s}, spec: {storageClassName: %s}}"

# The refinement that finds the first item upstream, the schema, and the two versions of the list.
REFINED = {
    "a renamed claim that moved": (
        "follows_contents",
        CLAIMS,
        f"{CLAIM % ('data', 'ssd')}, {{metadata: {{name: logs}}}}, {{metadata: {{name: tmp}}}}",
        f"{{metadata: {{name: logs}}}}, {{metadata: {{name: tmp}}}}, {CLAIM % ('disk', 'ssd')}",
    ),
    "a single-entry map that moved": (
        "follows_names",
        None,
        "{build-web: {retries: 1}}, {lint-yaml: {}}, {test-web: {}}",
        "{lint-yaml: {}}, {test-web: {}}, {build-web: {cache: true}}",
    ),
    "an edited command that moved": (
        "follows_names",
        None,
        "make all -j1, lint, test",
        "lint, test, make all -j16",
    ),
}


@pytest.mark.parametrize("name", REFINED)
def test_each_refinement_can_be_disabled_alone(name: str) -> None:
    refinement, schema, original, upstream = REFINED[name]
    texts = f"l: [{original}]", f"l: [{upstream}]", "l: []"
    assert (0, 2, None) in matched_rows(texts, schema)
    assert (0, 2, None) not in matched_rows(texts, schema, **{refinement: False})


def by_name(*versions: str) -> ListMatching:
    """Match three lists, each given as the names of its items."""
    items = Sides(*([{"name": name} for name in names.split()] for names in versions))
    return match_by_key(items, key_by_name)


UNCHANGED = by_name("web", "web", "web")
REPLACED_UPSTREAM = by_name("web", "api", "web")
ADDED_UPSTREAM = by_name("web", "web api", "web")
DELETED_UPSTREAM = by_name("web api", "api", "web api")

# The matchings of the values as written, with the merged setters, and with blank setters.
UNHELPFUL_SETTERS = {
    "the substituted lists are atomic": (REPLACED_UPSTREAM, None, None),
    "the substituted lists lose their keys": (
        REPLACED_UPSTREAM,
        UNCHANGED.addressed_by_position(),
        None,
    ),
    "the merged setters match fewer items": (UNCHANGED, by_name("dev", "test", "prod"), None),
    "blank setters give a matched item a new successor": (
        ADDED_UPSTREAM,
        ADDED_UPSTREAM,
        by_name("x", "y x", "x"),
    ),
    "blank setters give a matched item a deleted origin": (
        DELETED_UPSTREAM,
        DELETED_UPSTREAM,
        by_name("x y", "x", "x y"),
    ),
    "only the values as written look replaced": (
        REPLACED_UPSTREAM._replace(is_replaced=True),
        REPLACED_UPSTREAM,
        None,
    ),
}


@pytest.mark.parametrize("name", UNHELPFUL_SETTERS)
def test_setters_change_no_rows_unless_they_match_more_items(name: str) -> None:
    written, merged, blank = UNHELPFUL_SETTERS[name]
    combined = combine_setter_matchings(written, merged, blank)
    assert combined.rows_by_segment() == written.rows_by_segment()
    assert not combined.is_replaced
