"""The tables that open `additions`, `absent_lists` and `replacement` are true."""

import pytest
import yaml

from pkgupdate import Policy, merge_package
from pkgupdate.merge.decisions import Kind
from tests.support.pipelines import CONFIG, merge, package, replace_step

LABELS = {"image": "gcr.io/kpt-fn/set-labels:v1"}
OTHER = {"image": "set-namespace:v1"}
ADDITIONS = [
    ({}, {"image": "mirror.example/set-labels:v1"}, 1),
    ({"configMap": {"a": "x"}}, {"configMap": {"b": "y"}}, 1),
    ({"configPath": "labels.yaml"}, {"configPath": "team.yaml"}, 2),
    ({}, {"selectors": [{"kind": "Service"}]}, 2),
]


def both_add(upstream, local, other=OTHER):
    lists = [other], [other, LABELS | upstream], [other, LABELS | local]
    return [package(*steps, labels=CONFIG, team=CONFIG.replace("values", "t")) for steps in lists]


@pytest.mark.parametrize(("upstream", "local", "steps"), ADDITIONS)
def test_two_additions_are_one_step_if_they_do_one_job(upstream, local, steps):
    sides = both_add(upstream, local)
    mutators, _, _ = merge(*sides)
    warnings = [warning.check for warning in merge_package(*sides).warnings]
    assert len(mutators) - 1 == steps
    assert ("possible-duplicate" in warnings) == (steps == 2)


@pytest.mark.parametrize(("upstream", "local", "_"), ADDITIONS[2:])
def test_two_jobs_under_one_name_collide(upstream, local, _):
    name = {"name": "labels"}
    mutators, collisions, _ = merge(*both_add(upstream | name, local | name, OTHER | {"name": "n"}))
    assert (len(mutators), len(collisions)) == (2, 1)


@pytest.mark.parametrize(
    ("upstream", "written", "collides"),
    [
        ([LABELS, OTHER], [OTHER], False),
        ([{"image": "gcr.io/kpt-fn/set-labels:v2"}], None, False),
        ([LABELS | {"configMap": {"a": "x"}}], None, True),
    ],
)
def test_a_removed_list_counts_as_an_empty_one(upstream, written, collides):
    local = {"Kptfile": package()["Kptfile"].partition(b"pipeline:")[0]}
    merged = merge_package(package(LABELS), package(*upstream), local)
    assert any(decision.kind is Kind.COLLISION for decision in merged.decisions) == collides
    if not collides:
        files = local | {change.path: change.after.content for change in merged.changes}
        assert yaml.safe_load(files["Kptfile"]).get("pipeline", {}).get("mutators") == written


def steps(letters):
    """A capital letter is the step of the small one, with another value."""
    return [replace_step(f"spec.{letter.lower()}", letter) for letter in letters]


@pytest.mark.parametrize(
    ("local", "collisions", "if_local"),
    [("abc", 1, "aBc"), ("Abc", 2, "ABc"), ("b", 1, "B"), ("bac", 2, "Bac")],
)
def test_a_replaced_list_reports_each_loss(local, collisions, if_local):
    sides = [package(*steps(letters)) for letters in ("ab", "aB", local)]
    mutators, collided, _ = merge(*sides)
    assert (mutators, len(collided)) == (steps("aB"), collisions)
    assert {decision.pipeline_strategy for decision in collided} == {"replace"}

    policy = Policy(choices={decision.key: "local" for decision in collided})
    changes = merge_package(*sides, policy=policy).changes
    kptfile = changes[0].after.content if changes else sides[2]["Kptfile"]
    assert yaml.safe_load(kptfile)["pipeline"]["mutators"] == steps(if_local)
