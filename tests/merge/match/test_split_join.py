"""Regrouped list entries, checked against the expected set of routes."""

from random import Random

import pytest
import yaml

from pkgupdate.document.document import Document
from pkgupdate.merge.match.split_join import find_joined_items
from tests.merge.helpers import merge

Rules = list[tuple[str, list[str]]]


def written(rules: Rules) -> str:
    return "rules:" + "".join(
        f"\n- backend: {backend}\n  paths:\n" + "".join(f"  - match: {path}\n" for path in paths)
        for backend, paths in rules
    )


def regrouped(rules: Rules, random: Random) -> Rules:
    """Return the rules with two rules for one backend joined, or one rule split."""
    rules = [(backend, [*paths]) for backend, paths in rules]
    first = random.randrange(len(rules))
    backend, paths = rules[first]
    others = [i for i, rule in enumerate(rules) if rule[0] == backend and i > first]
    if others:
        paths += rules.pop(others[0])[1]
    else:
        rules[first : first + 1] = [
            (backend, paths[:1]),
            *([(backend, paths[1:])] * (len(paths) > 1)),
        ]
    return rules


def cut(rules: Rules, random: Random) -> Rules:
    """Return the rules without one rule, or without one path."""
    rules = [(backend, [*paths]) for backend, paths in rules]
    place = random.randrange(len(rules))
    if random.random() < 0.5 and len(rules[place][1]) > 1:
        rules[place][1].pop(random.randrange(len(rules[place][1])))
    elif len(rules) > 1:
        rules.pop(place)
    return rules


def allowed(text: str) -> set[tuple[str, str]]:
    rules = yaml.safe_load(text)["rules"]
    return {(rule["backend"], path["match"]) for rule in rules for path in rule["paths"]}


@pytest.mark.parametrize("is_cut_here", [True, False])
@pytest.mark.slow
def test_regrouping_preserves_exactly_the_deletions(is_cut_here: bool) -> None:
    random = Random(5)
    for _ in range(300):
        paths = random.sample("abcdefg", 6)
        original = [(random.choice(["web", "api"]), paths[i : i + 2]) for i in (0, 2, 4)]
        new, less = regrouped(original, random), cut(original, random)
        sides = (new, less) if is_cut_here else (less, new)
        merged = merge(*map(written, (original, *sides)))
        assert merged.collisions or allowed(merged.text) == allowed(written(less)), (
            original,
            *sides,
        )


def test_a_restored_entry_is_reported() -> None:
    original, new, less = (
        [("web", ["a", "b"])],
        [("web", ["a"]), ("web", ["b", "c"])],
        [("web", ["a"])],
    )
    merged = merge(*map(written, (original, new, less)))
    assert "the new item holds something that was deleted locally" in [
        d.note for d in merged.decisions
    ]


MOVED_PATHS = {
    "upstream splits off a path that local deleted": (
        [("web", ["a", "b"])],
        [("web", ["a"]), ("web", ["b"])],
        [("web", ["a"])],
        [("web", ["a"])],
    ),
    "upstream copies a path from a rule that local deleted": (
        [("web", ["a"]), ("web", ["c"])],
        [("web", ["a"]), ("web", ["c", "a"])],
        [("web", ["c"])],
        [("web", ["c", "a"])],
    ),
    "each side moves a path to a different rule": (
        [("web", ["a", "b"]), ("web", ["c"]), ("web", ["d"])],
        [("web", ["a"]), ("web", ["c", "b"]), ("web", ["d"])],
        [("web", ["a"]), ("web", ["c"]), ("web", ["d", "b"])],
        [("web", ["a"]), ("web", ["c"]), ("web", ["d", "b"])],
    ),
}


@pytest.mark.parametrize("name", MOVED_PATHS)
def test_a_moved_entry_is_not_an_addition_but_a_copied_one_is(name: str) -> None:
    original, upstream, local, expected = map(written, MOVED_PATHS[name])
    assert merge(original, upstream, local).text == expected


def test_deleting_an_entry_that_did_not_move_needs_no_guess() -> None:
    original = written([("web", ["a", "b"]), ("api", ["c"])])
    upstream = written([("web", ["a", "b"]), ("api", ["c", "d"])])
    merged = merge(original, upstream, written([("web", ["a"]), ("api", ["c"])]))
    assert merged.text == written([("web", ["a"]), ("api", ["c", "d"])])
    assert not any(decision.matched_by for decision in merged.decisions)


@pytest.mark.parametrize(
    ("old", "new"),
    [
        pytest.param("{host: shop}", "[shop]", id="a map becomes a list"),
        pytest.param("false", "{hosts: [shop]}", id="a scalar becomes a map with a list"),
    ],
)
def test_a_deletion_merges_with_a_new_list_in_a_different_item(old: str, new: str) -> None:
    def rules(paths: str, tls: str) -> str:
        return f"rules:\n- {{host: web, paths: [{paths}]}}\n- {{host: api, tls: {tls}}}\n"

    merged = merge(rules("a, b", old), rules("a, b", new), rules("a", old))
    assert merged.text == rules("a", new)
    assert not merged.collisions


HTTP, DNS = "{port: 80, protocol: TCP}", "{port: 53, protocol: UDP}"

# The fields of the item that the other side deleted, of the one that it kept, and of the new one.
JOINS = {
    "both lists": ("hosts: [web]", "hosts: [api]", "hosts: [web, api]"),
    "a part of the kept list": ("hosts: [web]", "hosts: [api, db]", "hosts: [web, api]"),
    "a second list gains a new entry": (
        "hosts: [web], methods: [GET]",
        "hosts: [api], methods: [GET]",
        "hosts: [web, api], methods: [GET, PUT]",
    ),
    "a number in the entry changes": (
        f"ports: [{HTTP}]",
        f"ports: [{DNS}]",
        f"ports: [{HTTP}, {{port: 5353, protocol: UDP}}]",
    ),
    "a map in the entry becomes a number": (
        f"ports: [{HTTP}]",
        "ports: [{port: {number: 53}, protocol: UDP}]",
        f"ports: [{HTTP}, {DNS}]",
    ),
}
NO_JOINS = {
    "the extra entry is new": ("hosts: [web]", "hosts: [api]", "hosts: [web, db]"),
    "a part of the deleted list": ("hosts: [web, db]", "hosts: [api]", "hosts: [web, api]"),
    "a string in the entry changes": (
        f"ports: [{HTTP}]",
        f"ports: [{DNS}]",
        f"ports: [{HTTP}, {{port: 53, protocol: SCTP}}]",
    ),
    "a word in the kept list, and a map in the new one": (
        f"ports: [{HTTP}]",
        "ports: [dns]",
        f"ports: [{HTTP}, {DNS}]",
    ),
    "the new item has a word for the list": (f"ports: [{HTTP}]", f"ports: [{DNS}]", "ports: all"),
    "the deleted item has a map for the list": ("hosts: {}", "hosts: [api]", "hosts: [api]"),
    "the kept item has null for the list": ("hosts: [web]", "hosts: null", "hosts: [web, api]"),
    "the kept item has a map for the list": (
        "hosts: [web]",
        "hosts: {api: 1}",
        "hosts: [web, api]",
    ),
    "the new item has a word for the map": (
        "tls: {hosts: [web]}",
        "tls: {hosts: [api]}",
        "tls: auto",
    ),
    "the deleted item has a word for the map": (
        "tls: auto",
        "tls: {hosts: [api]}",
        "tls: {hosts: [web, api]}",
    ),
    "the kept item has a list for the map": (
        "match: {hosts: [web]}",
        "match: [hosts]",
        "match: {hosts: [web, api]}",
    ),
}


def rules_for_one_backend(fields: tuple[str, str, str]) -> list:
    return [Document(f"{{backend: shop, {own}}}").data for own in fields]


@pytest.mark.parametrize("name", JOINS | NO_JOINS)
def test_a_joined_item_has_all_of_one_list_and_an_entry_of_the_other(name: str) -> None:
    deleted, kept, new = rules_for_one_backend((JOINS | NO_JOINS)[name])
    joins = find_joined_items([deleted, kept], [new], own={}, other={1: 0})
    assert list(joins) == ([(0, 1, 0)] if name in JOINS else [])


def test_a_join_is_not_searched_among_over_fifty_removed_and_added_items() -> None:
    deleted, kept, new = rules_for_one_backend(JOINS["both lists"])
    removed, added = ([f"{word}-{n}" for n in range(50)] for word in ("old", "new"))
    assert not list(find_joined_items([deleted, kept, *removed], [new, *added], {}, {1: 0}))
