"""Policy rules as functions. `protect`, `scope` and `on_conflict` are shorthands for rules."""

from pathlib import Path

import pytest
from hypothesis import Phase, example, given, settings
from hypothesis import strategies as st

from pkgupdate import merge_yaml
from pkgupdate.field_paths import covers_path, format_path, parse_pattern
from pkgupdate.merge.decisions import Ruling, Then
from pkgupdate.merge.origin import Origin, ValueSource
from pkgupdate.merge.policy import OnConflict, Policy, Target
from pkgupdate.merge.policy_rules import KEEP_LOCAL, Asked, ConditionFailed, PolicyRule
from tests.merge.helpers import merge
from tests.merge.trees import THREE
from tests.support.policy_cases import PROTECTED, SCOPE, target
from tests.support.seeds import rounds

BASE = "a: 1\nb: 1\nc: 1\nd: 1\n"
UPSTREAM = "a: 2\nb: 2\nc: 1\nd: 1\n"
LOCAL = "a: 1\nb: 3\nc: 3\nd: 1\n"


def rule(then: str, *paths: str, holds: bool = True) -> PolicyRule:
    """Return a rule that matches at and below these paths; with `holds=False`, everywhere else."""
    patterns = [parse_pattern(path) for path in paths]
    return PolicyRule(
        "r", lambda asked: any(covers_path(p, asked.path) for p in patterns) is holds, Then(then)
    )


@pytest.mark.parametrize(
    ("then", "text", "told"),
    [
        (
            "upstream",
            "a: 2\nb: 2\nc: 1\nd: 1\n",
            ["applied policy-rule a", "collision policy-rule b", "applied policy-rule c"],
        ),
        (
            "local",
            LOCAL,
            ["withheld policy-rule a", "collision policy-rule b", "kept local-only c"],
        ),
        (
            "withhold",
            LOCAL,
            ["withheld policy-rule a", "withheld policy-rule b", "kept local-only c"],
        ),
        (
            "skip",
            LOCAL,
            ["withheld policy-rule a", "withheld policy-rule b", "kept local-only c"],
        ),
        (
            "fail",
            "a: 2\nb: 2\nc: 3\nd: 1\n",
            ["collision policy-rule a", "collision policy-rule b", "kept local-only c"],
        ),
    ],
)
def test_each_rule_action_gives_its_result(then: str, text: str, told: list[str]) -> None:
    merged = merge(BASE, UPSTREAM, LOCAL, rules=(rule(then, ""),))
    assert (merged.text, merged.summaries) == (text, told)
    ruled = [d.ruling for d in merged.decisions if d.rule == "policy-rule"]
    assert ruled == [Ruling("r", Then(then))] * len(ruled)


def test_first_matching_rule_decides() -> None:
    rules = (rule("upstream", "b"), rule("withhold", "a", "b"))
    assert merge(BASE, UPSTREAM, LOCAL, rules=rules).text == "a: 1\nb: 2\nc: 3\nd: 1\n"


def test_rule_that_never_matches_does_not_affect_comments() -> None:
    case = Path(__file__).parents[2] / "testdata/cases/spelling"
    case /= "M271-items-at-both-sides-of-a-section-comment"
    sides = ((case / f"{side}.yaml").read_text() for side in ("original", "upstream", "local"))
    merged = merge_yaml(*sides, policy=Policy(rules=(rule("skip"),)))
    assert merged.text == (case / "expected.yaml").read_text()


def test_condition_error_fails_the_merge() -> None:
    def holds(asked: Asked) -> bool:
        raise ConditionFailed("no such key")

    merged = merge("a: 1\n", "a: 2\n", "a: 1\n", rules=(PolicyRule("r", holds, Then.UPSTREAM),))
    assert merged.decisions[0].ruling == Ruling("r", Then.FAIL, "no such key")


def test_condition_receives_path_rule_origin_and_values() -> None:
    found: list[Asked] = []
    ask = PolicyRule("r", lambda asked: bool(found.append(asked)), Then.SKIP)
    ann = Origin(ValueSource.LOCAL, author="Ann")
    merge("a: 1\n", "a: 2\n", "a: 3\n", rules=(ask,), origin_of=lambda place, path: ann)
    (asked,) = found
    assert (format_path(asked.path), asked.rule, asked.origin) == ("a", "edit-edit", ann)
    assert [value.value for value in asked.values] == [1, 2, 3]  # type: ignore[union-attr]


@pytest.mark.parametrize("name", PROTECTED)
def test_protect_is_shorthand_for_a_rule(name: str) -> None:
    path, original, upstream, _ = PROTECTED[name]
    protected = merge(original, upstream, original, protected=target(path))
    assert (
        merge(original, upstream, original, rules=(rule("withhold", path),)).text == protected.text
    )


@pytest.mark.parametrize("name", SCOPE)
def test_scope_is_shorthand_for_a_rule(name: str) -> None:
    path, original, upstream, _ = SCOPE[name]
    scoped = merge(original, upstream, original, scope=target(path))
    others = rule("withhold", path, holds=False)
    assert merge(original, upstream, original, rules=(others,)).text == scoped.text


FAST = settings(
    max_examples=rounds(40, default=10),
    deadline=None,
    phases=(Phase.explicit, Phase.reuse, Phase.generate),
)
PATTERNS = ("", "a", "**.a", "b[*]", "spec.template", "**.image", "*.b", "**[name=b]")


@pytest.mark.integration
@FAST
@given(THREE, st.sampled_from(PATTERNS), st.booleans())
def test_shorthands_and_rules_give_the_same_result(
    three: tuple[str, str, str], pattern: str, is_scope: bool
) -> None:
    targets = (Target("*", parse_pattern(pattern)),)
    short = Policy(scope=targets) if is_scope else Policy(protected=targets)
    long = Policy(rules=(rule("withhold", pattern, holds=not is_scope),))
    assert merge(*three, long).data == merge(*three, short).data


@pytest.mark.integration
@FAST
@given(THREE, st.sampled_from([OnConflict.UPSTREAM, OnConflict.LOCAL]))
@example(("a: [{name: q}]\n", "a: []\n", "a: [null, {b: x}]\n"), OnConflict.UPSTREAM)
def test_on_conflict_is_shorthand_for_a_rule(three: tuple[str, str, str], who: OnConflict) -> None:
    def collides(asked: Asked) -> bool:
        return asked.rule in ("edit-edit", "delete-edit", "edit-delete", "list-replaced")

    long = Policy(rules=(PolicyRule("r", collides, Then(who.value)),))
    assert merge(*three, long).data == merge(*three, on_conflict=who).data


@pytest.mark.integration
@FAST
@given(THREE)
def test_keep_local_drops_only_conflicting_changes(three: tuple[str, str, str]) -> None:
    """What only upstream changed arrives; where both did, the local value stands."""
    plain, kept = merge(*three), merge(*three, rules=(KEEP_LOCAL,))
    assert not [d for d in kept.collisions if d.upstream != d.original]
    applied = [d.key for d in plain.decisions if d.kind == "applied" and d.local == d.original]
    assert set(applied) <= {d.key for d in kept.decisions if d.kind == "applied"}
