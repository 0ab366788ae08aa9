"""The judge's verdict for every subject and outcome under every policy."""

import ast
from itertools import product
from pathlib import Path

import pytest

import pkgupdate
from pkgupdate.document.values import MISSING, MaybeValue
from pkgupdate.field_paths import parse_pattern
from pkgupdate.merge.decisions import FreeValue, Place, Rule, Subject
from pkgupdate.merge.judge import UNRESTRICTED, Allowed, Case, pick_winner, restriction_at
from pkgupdate.merge.policy import OnConflict, Policy, Target
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.three_way import decide_three_way

PLACE = Place("a.yaml", "ConfigMap/a")
SIDES: dict[str, Sides[MaybeValue]] = {
    "agreed": Sides("o", "x", "x"),
    "applied": Sides("o", "u", "o"),
    "deleted": Sides("o", MISSING, "o"),
    "kept": Sides("o", "o", "l"),
    "edit-edit": Sides("o", "u", "l"),
    "delete-edit": Sides("o", MISSING, "l"),
    "edit-delete": Sides("o", "u", MISSING),
}
PROTECTED = (Target("ConfigMap/*"),)


def chosen(side: str, subject: Subject) -> Policy:
    """Return a policy in which a user's choice contradicts every other setting."""
    key = (*PLACE[:2], "", subject.value)
    other = OnConflict.LOCAL if side == "upstream" else OnConflict.UPSTREAM
    return Policy(choices={key: side}, protected=PROTECTED, on_conflict=other)  # type: ignore[dict-item]


POLICIES = {
    "rules": lambda _: Policy(),
    "upstream": lambda _: Policy(on_conflict=OnConflict.UPSTREAM),
    "local": lambda _: Policy(on_conflict=OnConflict.LOCAL),
    "protected": lambda _: Policy(protected=PROTECTED, on_conflict=OnConflict.UPSTREAM),
    "scope": lambda _: Policy(scope=(Target("Secret/*"),), on_conflict=OnConflict.UPSTREAM),
    "choose-up": lambda subject: chosen("upstream", subject),
    "choose-local": lambda subject: chosen("local", subject),
}

# Kind and winner. The last column is what a deletion here of a whole resource, file or package is.
TABLE = """
              agreed   applied   deleted   kept     edit-edit   delete-edit  edit-delete  whole
rules         agreed<  applied>  applied>  kept<    collision>  collision<   collision<   withheld<
upstream      agreed<  applied>  applied>  kept<    collision>  collision>   collision>   collision>
local         agreed<  applied>  applied>  kept<    collision<  collision<   collision<   withheld<
protected     agreed<  withheld< withheld< kept<    withheld<   withheld<    withheld<    withheld<
scope         agreed<  withheld< withheld< kept<    withheld<   withheld<    withheld<    withheld<
choose-up     agreed>  applied>  applied>  applied> collision>  collision>   collision>   collision>
choose-local  agreed<  withheld< withheld< kept<    collision<  collision<   collision<   withheld<
"""
_HEAD, *_ROWS = (line.split() for line in TABLE.strip().splitlines())
EXPECTED = {
    (row[0], column): cell for row in _ROWS for column, cell in zip(_HEAD, row[1:], strict=True)
}
WHOLES = (Subject.RESOURCE, Subject.FILE, Subject.PACKAGE)


def test_outcome_table_is_complete() -> None:
    assert set(EXPECTED) == set(product(POLICIES, [*SIDES, "whole"]))


@pytest.mark.parametrize("subject", Subject)
def test_every_outcome_has_a_verdict_under_every_policy(subject: Subject) -> None:
    for policy, outcome in product(POLICIES, SIDES):
        is_whole_deletion = outcome == "edit-delete" and subject in WHOLES
        expected = EXPECTED[policy, "whole" if is_whole_deletion else outcome]
        found = decide_three_way(*SIDES[outcome])
        assert found is not None
        case = Case(PLACE, subject=subject, values=SIDES[outcome])
        verdict = pick_winner(found, POLICIES[policy](subject), case)
        told = verdict.kind.value + (">" if verdict.winner == "upstream" else "<")
        assert told == expected, (policy, outcome)
        upstream, local = SIDES[outcome][1:]
        assert verdict.decision().result == (upstream if told.endswith(">") else local)
        if policy.startswith("choose"):
            assert verdict.rule is Rule.CHOICE
        elif verdict.kind == "withheld" and policy in ("protected", "scope"):
            assert verdict.rule.value == policy
        else:
            assert verdict.rule is found.rule


def test_a_custom_value_wins() -> None:
    policy = Policy(choices={(*PLACE[:2], "a", "value"): FreeValue("mine")}, protected=PROTECTED)
    outcome = decide_three_way("o", "u", "l")
    assert outcome is not None
    verdict = pick_winner(outcome, policy, Case(PLACE, ("a",), values=Sides("o", "u", "l")))
    assert (verdict.kind, verdict.rule, verdict.result) == ("collision", "choice", "mine")


@pytest.mark.parametrize("subject", Subject)
def test_protected_field_blocks_only_the_deletion_of_an_entire_object(subject: Subject) -> None:
    policy = Policy(protected=(Target("*", parse_pattern("data.a")),))
    for outcome, is_deletion in (("deleted", True), ("applied", False)):
        found = decide_three_way(*SIDES[outcome])
        assert found is not None
        verdict = pick_winner(found, policy, Case(PLACE, subject=subject, values=SIDES[outcome]))
        is_withheld = is_deletion and subject in WHOLES
        assert verdict.kind == ("withheld" if is_withheld else "applied")


@pytest.mark.slow
def test_only_the_judge_constructs_decisions() -> None:
    """Whatever is decided passes the judge, since no other module can say how it ended."""
    root = Path(pkgupdate.__file__).parent
    for file in root.rglob("*.py"):
        if file == root / "merge" / "judge.py":
            continue
        for node in ast.walk(ast.parse(file.read_text())):
            if isinstance(node, ast.Call) and isinstance(node.func, ast.Name):
                where = f"{file}:{node.lineno}"
                assert node.func.id not in ("Decision", "Verdict"), where
                changes = [ast.unparse(k.value) for k in node.keywords if k.arg == "kind"]
                assert not any(change.startswith("Kind.") for change in changes), where


def test_resource_outside_the_scope_is_withheld_entirely() -> None:
    policy = Policy(scope=(Target("apps/Deployment/web"),))
    assert restriction_at(policy, Place("a.yaml", "apps/Deployment/web"), ()) == UNRESTRICTED
    assert (
        restriction_at(policy, Place("a.yaml", "apps/Deployment/other"), ()).allowed
        is Allowed.NOTHING
    )
