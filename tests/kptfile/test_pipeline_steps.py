"""Steps that are deleted, repeated, added on both sides, or restored by an answer."""

import random

import pytest
import yaml

from pkgupdate import Policy, merge_package
from pkgupdate.git.hooks.checks import check_package
from pkgupdate.merge.decisions import Kind, Rule
from pkgupdate.package.tree import MemoryTree
from tests.merge.helpers import merge_kptfile
from tests.support.pipelines import CONFIG, merge, package, random_versions, replace_step

HEAD = "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: p\n"


def step(image, **config):
    return {"image": image} | ({"configMap": config} if config else {})


A, B, C = step("a.io/a:v1"), step("a.io/b:v1"), step("a.io/c:v1")


def merge_steps(*sides, **options):
    return merge(*(package(*side) for side in sides), **options)[:2]


def answered(sides, side):
    """Return the mutators after every collision was answered with one side."""
    packages = [package(*steps) for steps in sides]
    asked = [d for d in merge_package(*packages).decisions if d.kind is Kind.COLLISION]
    assert asked
    merged = merge_package(*packages, policy=Policy(choices={d.key: side for d in asked}))
    files = packages[2] | {change.path: change.after.content for change in merged.changes}
    return yaml.safe_load(files["Kptfile"])["pipeline"]["mutators"]


@pytest.mark.parametrize("others", [[B], [B, B]])
@pytest.mark.parametrize(
    "new", [step("a.io/a:v2"), step("b.io/x/a:v1"), {"image": "a.io/a", "tag": "v2"}]
)
def test_a_new_image_does_not_collide_with_a_local_deletion(new, others):
    assert merge_steps([A, *others], [new, *others], others) == (others, [])


def test_untouched_repeated_images_do_not_cause_a_replacement():
    old, new = step("a.io/n:v1", name="x"), step("a.io/n:v1", name="y")
    merged = merge_steps([old, A, B, A], [new, A, B, A], [old, A, B, A, C])
    assert merged == ([new, A, B, A, C], [])


ONE, TWO, EDITED = replace_step("a", "1"), replace_step("b", "2"), replace_step("b", "3")


def test_a_replacement_names_the_setting_that_avoids_it():
    _, [collision] = merge_steps([ONE, TWO], [ONE, EDITED], [ONE, TWO, C])
    assert "pipelineFallback: align" in collision.note


@pytest.mark.integration
@pytest.mark.parametrize(
    ("local", "expected"),
    [
        ([C, ONE, TWO], [C, ONE, EDITED]),
        ([ONE, B, C, TWO], [ONE, B, C, EDITED]),
        ([replace_step("a", "5"), TWO, C], [replace_step("a", "5"), EDITED, C]),
    ],
)
def test_answering_local_restores_a_step_in_its_place(local, expected):
    sides = [ONE, TWO], [ONE, EDITED], local
    assert answered(sides, "local") == expected
    assert answered(sides, "upstream") == [ONE, EDITED]


def test_a_step_added_from_two_registries_is_one_step():
    upstream, local = (step(f"{registry}/n:v1", name="x") for registry in ("new.io", "old.io"))
    for others in ([A], [A, A]):
        mutators, collisions = merge_steps(others, [*others, upstream], [*others, local])
        assert mutators == [*others, upstream]
        assert [collision.path[-1] for collision in collisions] == ["image"]


@pytest.mark.parametrize("others", [[A], [A, A]])
def test_a_step_added_at_two_positions_is_one_step_whose_order_collides(others):
    sides = others, [B, *others], [*others, B]
    mutators, [collision] = merge_steps(*sides)
    assert (mutators, collision.rule) == ([*others, B], Rule.ORDER)
    assert answered(sides, "upstream") == [B, *others]


def test_a_step_added_at_one_position_does_not_collide():
    assert merge_steps([A], [A, B], [C, A, B]) == ([C, A, B], [])


def test_a_new_version_is_not_taken_for_an_addition():
    old, new = ([step(f"a.io/{name}:{tag}") for name in "pwkw"] for tag in ("v1", "v2"))
    sides = [package(*steps) for steps in (old, new, [*old, new[0]])]
    assert merge(*sides)[:2] == ([*new, new[0]], [])
    assert not merge_package(*sides).warnings


def kptfile(steps, empty):
    return HEAD + (yaml.safe_dump({"pipeline": {"mutators": steps}}) if steps else empty)


EMPTY_FORMS = ["", "pipeline:\n", "pipeline: {}\n", "pipeline:\n  mutators:\n"]


def outcome(sides, empty):
    merged = merge_kptfile(*(kptfile(steps, empty) for steps in sides))
    pipeline = yaml.safe_load(merged.text).get("pipeline") or {}
    return pipeline.get("mutators") or [], len(merged.collisions)


def test_upstream_removing_its_last_step_keeps_a_local_one_with_that_image():
    theirs, ours = step("a.io/l:v1", shift="day"), step("a.io/l:v1", floor="two")
    assert outcome(([theirs], [], [theirs, ours]), "") == ([ours], 0)


@pytest.mark.parametrize("empty", EMPTY_FORMS)
def test_local_removing_its_last_step_still_receives_new_ones(empty):
    assert outcome(([A], [step("b.io/a:v2"), B], []), empty) == ([B], 0)
    assert outcome(([A], [step("a.io/a:v1", k="v")], []), empty) == ([], 1)


@pytest.mark.slow
def test_an_absent_list_merges_like_an_empty_one():
    for seed in range(120):
        chance = random.Random(seed)
        sides = list(random_versions(seed))
        sides[chance.choice([1, 2])] = []
        expected = outcome(sides, "pipeline:\n  mutators: []\n")
        assert outcome(sides, chance.choice(EMPTY_FORMS)) == expected, seed


@pytest.mark.parametrize(
    ("config", "message"),
    [
        (f"{CONFIG}---\n{CONFIG}", "has 2 documents"),
        ("# nothing\n", "has 0 documents"),
        ("apiVersion: v1\nkind: ConfigMap\n", "has no metadata.name"),
        ("metadata: {name: c}\nkind: ConfigMap\n", "has no apiVersion"),
    ],
)
def test_check_fails_for_a_config_file_that_kpt_rejects(config, message):
    function = A | {"configPath": "c.yaml"}
    assert not check_package(MemoryTree(package(function, c=f"---\n{CONFIG}---\n")))
    problems = check_package(MemoryTree(package(function, c=config)))
    assert any(f"configPath c.yaml {message}" in problem.message for problem in problems)
