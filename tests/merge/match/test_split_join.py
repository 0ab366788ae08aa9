"""Regrouped list entries, checked against the expected set of routes."""

from __future__ import annotations

from random import Random

import pytest
import yaml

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
