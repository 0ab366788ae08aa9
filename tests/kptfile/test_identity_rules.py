"""Each rule by which two steps count as the same one."""

import pytest

from pkgupdate import merge_package
from pkgupdate.document.document import Document
from pkgupdate.kptfile.absent_lists import absent_local_lists
from pkgupdate.kptfile.alignment import align_functions
from pkgupdate.kptfile.function_identity import (
    function_short_name,
    function_similarity,
    key_by_image,
    may_be_replacement,
)
from pkgupdate.matching.thresholds import SIMILAR_ITEM
from pkgupdate.merge.sides import Sides
from tests.support.pipelines import CONFIG, merge, package

LABELS = {"image": "set-labels:v1"}


def upstream_positions(original, upstream, by_config=()):
    """Return the place that upstream gave each original step."""
    rows = align_functions(Sides(original, upstream, original), set(by_config)).rows
    return {row.original: row.upstream for row in rows if row.original is not None}


def test_steps_that_swap_places_and_configs_are_followed_by_name():
    original = [LABELS | {"name": n, "configMap": {n: "x"}} for n in "ab"]
    upstream = [LABELS | {"name": n, "configMap": {key: "x"}} for n, key in ("ba", "ab")]
    assert upstream_positions(original, upstream) == {0: 1, 1: 0}


def test_steps_that_swap_places_and_selectors_are_followed_by_config_file():
    def step(file, kind):
        return LABELS | {"configPath": file, "selectors": [{"kind": kind, "name": kind}]}

    original = [step("a.yaml", "Pod"), step("b.yaml", "Job")]
    upstream = [step("b.yaml", "Pod"), step("a.yaml", "Job")]
    assert upstream_positions(original, upstream, ["set-labels"]) == {0: 1, 1: 0}


def test_an_edit_follows_its_config_file_in_an_update():
    def step(file, kind, **more):
        return LABELS | {"configPath": file, "selectors": [{"kind": kind, "name": kind}], **more}

    def files(*steps):
        return package(*steps, a=CONFIG, b=CONFIG.replace("values", "other"))

    own = {"exclude": [{"name": "db"}]}
    mutators, collisions, _ = merge(
        files(step("a.yaml", "Pod"), step("b.yaml", "Job")),
        files(step("b.yaml", "Pod"), step("a.yaml", "Job")),
        files(step("a.yaml", "Pod", **own), step("b.yaml", "Job")),
    )
    assert (mutators, collisions) == ([step("b.yaml", "Pod"), step("a.yaml", "Job", **own)], [])


def test_a_package_variants_steps_are_keyed_by_name():
    one, other = (LABELS | {"name": f"PackageVariant.edge.{n}"} for n in "01")
    assert len({key_by_image(one), key_by_image(other), key_by_image(LABELS)}) == 3


@pytest.mark.parametrize(
    ("step", "name"),
    [
        (LABELS | {"name": "team/labels"}, "team/labels"),
        ({"image": "example.org/team/set-labels:v1"}, "set-labels"),
        ({"exec": "bin/label --to a/b"}, "label"),
    ],
)
def test_only_a_path_is_shortened_for_a_report(step, name):
    assert function_short_name(step) == name


@pytest.mark.parametrize(("name", "key", "is_new"), [("a", "other", False), ("b", "team", True)])
def test_names_alone_decide_whether_a_named_step_was_replaced(name, key, is_new):
    old = LABELS | {"name": "a", "configMap": {"team": "x"}}
    new = LABELS | {"name": name, "configMap": {key: "x"}}
    assert may_be_replacement(old, new, [old]) is is_new


def test_similarity_depends_on_the_name_then_on_the_image():
    config = {"configMap": dict.fromkeys("abcdefgh", "x")}
    assert function_similarity(LABELS | {"name": "a"}, {"name": "a", "exec": "x"}) == 1
    assert function_similarity(LABELS | {"name": "a"}, LABELS | {"name": "b"}) == 0
    assert function_similarity(LABELS | config, LABELS | {"configPath": "a"}) >= SIMILAR_ITEM
    assert function_similarity(LABELS | config, {"image": "other:v1"} | config) == 0
    assert function_similarity(LABELS | config, config) > 0


def test_a_deletion_reaches_a_replacing_step_only_as_a_guess():
    other = {"image": "set-namespace:v1"}
    old, new = (LABELS | {"configMap": {key: "x"}} for key in ("team", "tier"))
    sides = package(other, old), package(other, new), package(other)
    assert merge(*sides)[0] == [other]
    assert [warning.check for warning in merge_package(*sides).warnings] == ["heuristic-match"]


@pytest.mark.parametrize(("extra", "gaps"), [("", 1), ("info: {a: &x b, c: *x}\n", 0)])
def test_a_removed_pipeline_is_not_refilled_beside_aliases(extra, gaps):
    texts = "pipeline: {mutators: [a]}\n", "pipeline: {mutators: [a, b]}\n", "kind: Kptfile\n"
    assert len(absent_local_lists(Sides(*(Document(text + extra) for text in texts)))) == gaps


@pytest.mark.parametrize(
    "step",
    [{"image": ""}, {"image": ["a"]}, {"exec": ""}, {"exec": ["a"]}],
    ids=["an empty image", "a list as image", "an empty command", "a list as command"],
)
def test_a_step_has_no_key_with(step):
    assert key_by_image(step) is None


NAME, TEAM = {"name": "labels"}, {"configMap": {"team": "a"}}
REPLACEMENTS = {
    "it gets a name": (TEAM, TEAM | NAME, [], False),
    "it loses its name": (TEAM | NAME, TEAM, [], False),
    "its inline config moves to a file": (TEAM, {"configPath": "a.yaml"}, [], False),
    "its config file is inlined": ({"configPath": "a.yaml"}, TEAM, [], False),
    "one of two gets another file": (
        {"configPath": "a.yaml"},
        {"configPath": "b.yaml"},
        [TEAM],
        True,
    ),
}


@pytest.mark.parametrize("name", REPLACEMENTS)
def test_whether_a_step_may_be_a_new_one_if(name):
    old, new, others, is_new = REPLACEMENTS[name]
    original = [LABELS | fields for fields in (old, *others)]
    assert may_be_replacement(LABELS | old, LABELS | new, original) is is_new


def test_a_step_stays_similar_if_it_loses_its_name_or_gets_its_missing_image():
    assert function_similarity(LABELS | NAME, LABELS) >= SIMILAR_ITEM
    assert function_similarity(TEAM, LABELS | TEAM) > 0
