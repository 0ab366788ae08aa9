"""The other side's entries follow a respelled list, unless the policy withholds that."""

import pytest
import yaml

from pkgupdate.merge.policy import Policy, Target
from pkgupdate.merge.policy_rules import KEEP_LOCAL
from tests.package.support import collisions, merge, resource, texts

FILE = "kustomization.yaml"
OLD = "patchesStrategicMerge: [a.yaml, b.yaml]\n"
NEW = "patches: [{path: a.yaml}, {path: b.yaml}]\n"
OWN = "patchesStrategicMerge: [a.yaml, b.yaml, own.yaml]\n"


def merged(original, upstream, local, policy=None):
    """Return the merged text, and the decisions that concern a whole list or collide."""
    result = merge({FILE: original}, {FILE: upstream}, {FILE: local}, policy)
    decisions = [d for d in result.decisions if len(d.path) == 1 or d.kind == "collision"]
    return texts({FILE: local}, result)[FILE], [f"{d.kind} {d.rule}" for d in decisions]


def test_upstream_follows_a_local_respelling():
    upstream = "patchesStrategicMerge: [b.yaml, c.yaml]\n"
    expected = "patches: [{path: b.yaml}, {path: c.yaml}]\n"
    assert merged(OLD, upstream, NEW) == (expected, ["kept respelled"])


def test_both_sides_may_respell():
    upstream = "patches: [{path: a.yaml}, {path: b.yaml}, {path: c.yaml}]\n"
    expected = "patches: [{path: b.yaml}, {path: c.yaml}]\n"
    assert merged(OLD, upstream, "patches: [{path: b.yaml}]\n") == (expected, ["agreed respelled"])


def test_an_own_patch_stays_after_the_one_that_upstream_moved():
    upstream = "patchesStrategicMerge: [a.yaml]\npatches: [{path: b.yaml}]\n"
    local = "patchesStrategicMerge: [first.yaml, a.yaml, b.yaml, last.yaml]\n"
    assert yaml.safe_load(merged(OLD, upstream, local)[0]) == {
        "patchesStrategicMerge": ["first.yaml", "a.yaml"],
        "patches": [{"path": "b.yaml"}, {"path": "last.yaml"}],
    }


@pytest.mark.parametrize(
    ("policy", "rule"),
    [
        (Policy(protected=[Target(FILE, "patchesStrategicMerge")]), "protected"),
        (Policy(protected=[Target(FILE, "patchesStrategicMerge[*]")]), "protected"),
        (Policy(protected=[Target(FILE, "patches")]), "protected"),
        (Policy(protected=[Target(FILE)]), "protected"),
        (Policy(scope=[Target(FILE, "images")]), "scope"),
        (Policy(rules=(KEEP_LOCAL,)), "policy-rule"),
        (Policy(choices={(FILE, "", "patchesStrategicMerge", "value"): "local"}), "choice"),
    ],
)
def test_a_withheld_respelling_lists_no_patch_twice(policy, rule):
    assert merged(OLD, NEW, OWN, policy) == (OWN, [f"withheld {rule}"])


def test_an_unedited_protected_list_is_not_listed_twice():
    policy = Policy(protected=[Target(FILE, "bases")])
    assert merged("bases: [a]\n", "resources: [a]\n", "bases: [a]\n", policy)[0] == "bases: [a]\n"


def test_keep_local_respells_a_list_that_was_not_edited():
    text, _ = merged(OLD, NEW, "namespace: own\n" + OLD, Policy(rules=(KEEP_LOCAL,)))
    assert text == "namespace: own\n" + NEW


def test_later_updates_reach_a_list_whose_respelling_was_withheld():
    second = "patches: [{path: b.yaml}]\n"
    third = "patches: [{path: b.yaml}, {path: c.yaml}]\n"
    text, _ = merged(NEW, second, OWN)
    assert text == "patchesStrategicMerge: [b.yaml, own.yaml]\n"
    assert yaml.safe_load(merged(second, third, text)[0]) == {
        "patchesStrategicMerge": ["b.yaml", "own.yaml"],
        "patches": [{"path": "c.yaml"}],
    }


def test_an_entry_with_a_target_is_never_moved_to_bare_strings():
    upstream = "patches: [{path: a.yaml, target: {kind: Job}}, {path: b.yaml}]\n"
    assert "collision edit-delete" in merged(NEW, upstream, OLD)[1]


def json_patches(field, *names):
    return f"{field}:\n" + "".join(f"- {{path: {n}.yaml, target: {{name: {n}}}}}\n" for n in names)


def test_own_json_patches_stay_last_and_an_unlisted_one_stays_unlisted():
    text, _ = merged(
        json_patches("patchesJson6902", "a", "b"),
        json_patches("patches", "a", "b"),
        json_patches("patchesJson6902", "a", "own"),
    )
    assert text == json_patches("patchesJson6902", "own") + json_patches("patches", "a")


def test_a_retargeted_json_patch_collides():
    original = json_patches("patchesJson6902", "a")
    local = original.replace("name: a", "name: team-a")
    text, decisions = merged(original, json_patches("patches", "a"), local)
    assert local in text
    assert "collision delete-edit" in decisions


def test_entries_that_cannot_be_moved_collide():
    original = "crds: &shared [a.yaml]\npatchesStrategicMerge: *shared\n"
    upstream = "crds: [a.yaml]\npatches: [{path: a.yaml}]\n"
    assert "collision not-yaml" in merged(original, upstream, original + "namespace: own\n")[1]


@pytest.mark.parametrize("is_deleted", [False, True])
def test_an_unlisted_patch_stays_unlisted_if_it_is_renamed_and_respelled(is_deleted):
    patch, other = {"a.yaml": resource("web")}, {"b.yaml": resource("db")}
    upstream = {FILE: NEW.replace("a.yaml", "web.yaml"), "web.yaml": patch["a.yaml"]} | other
    local = {FILE: "patchesStrategicMerge: [b.yaml]\n"} | other | ({} if is_deleted else patch)
    result = merge({FILE: OLD} | patch | other, upstream, local)
    assert texts(local, result)[FILE] == "patches: [{path: b.yaml}]\n"
    assert not collisions(result)


def test_a_withheld_respelling_keeps_the_order_of_upstreams_patches():
    upstream = "patches: [{path: new.yaml}, {path: a.yaml}, {path: b.yaml}, {path: last.yaml}]\n"
    text, _ = merged(OLD, upstream, OWN, Policy(rules=(KEEP_LOCAL,)))
    assert yaml.safe_load(text) == {
        "patchesStrategicMerge": ["new.yaml", "a.yaml", "b.yaml", "own.yaml"],
        "patches": [{"path": "last.yaml"}],
    }


@pytest.mark.parametrize("first", ["", "{path: a.yaml}, "])
def test_a_withheld_respelling_collides_if_the_old_list_would_lose_a_target(first):
    name = "new" if first else "a"
    upstream = f"patches: [{{path: {name}.yaml, target: {{kind: Job}}}}, {first}{{path: b.yaml}}]\n"
    text, decisions = merged(OLD, upstream, OWN, Policy(rules=(KEEP_LOCAL,)))
    assert OWN in text
    assert decisions[0] == "collision respelled"


def test_an_uncommented_entry_follows_a_list_that_has_only_comments():
    original = "patchesStrategicMerge:\n#- a.yaml\n#- b.yaml\n\nnamespace: shop\n"
    upstream = "patches:\n#- path: a.yaml\n#- path: b.yaml\n\nnamespace: shop\n"
    text, _ = merged(original, upstream, original.replace("#- a", "- a"))
    assert yaml.safe_load(text) == {"patches": [{"path": "a.yaml"}], "namespace": "shop"}


def test_an_unlisted_json_patch_stays_unlisted_if_it_is_renamed_and_respelled():
    patch = "- op: replace\n  path: /spec/replicas\n  value: 3\n"
    original = {FILE: json_patches("patchesJson6902", "a"), "a.yaml": patch}
    upstream = {FILE: json_patches("patches", "a").replace("a.yaml", "b.yaml"), "b.yaml": patch}
    local = original | {FILE: "namespace: own\n"}
    assert texts(local, merge(original, upstream, local))[FILE] == "namespace: own\n"


def test_a_renamed_patch_stays_before_an_own_one_in_a_list_that_was_not_respelled():
    files = {"a.yaml": resource("web"), "b.yaml": resource("db")}
    upstream = {FILE: NEW.replace("a.yaml", "web.yaml"), "web.yaml": files["a.yaml"]}
    local = files | {FILE: OWN, "own.yaml": resource("own")}
    result = merge(files | {FILE: NEW}, upstream | {"b.yaml": files["b.yaml"]}, local)
    assert texts(local, result)[FILE] == OWN.replace("a.yaml", "web.yaml")


def test_only_a_kustomization_is_respelled():
    sides = [{"values.yaml": text} for text in (OLD, NEW, OWN)]
    assert [d.rule for d in collisions(merge(*sides))] == ["delete-edit"]


def test_a_kustomization_with_a_duplicate_key_is_merged_by_line():
    _, decisions = merged(OLD, NEW, f"{OWN}namePrefix: a\nnamePrefix: b\n")
    assert "applied respelled" not in decisions


@pytest.mark.parametrize(
    "policy", [Policy(scope=[Target(FILE, "patches")]), Policy(rules=(KEEP_LOCAL,))]
)
def test_an_unedited_list_is_listed_once_under_any_policy(policy):
    text, _ = merged(OLD, NEW, OLD, policy)
    assert text in (OLD, NEW)


def test_two_new_kustomizations_list_a_base_once():
    upstream, local = {FILE: "resources: [base]\n"}, {FILE: "bases: [base, own]\n"}
    data = yaml.safe_load(texts(local, merge({}, upstream, local))[FILE])
    assert data == {"resources": ["base", "own"]}


@pytest.mark.parametrize(
    ("original", "upstream", "expected"),
    [
        pytest.param(
            "bases: [a]\nresources: [r]\n",
            "resources: [r, b]\n",
            {"resources": ["r", "own", "b"]},
            id="upstream replaces the last base by a resource",
        ),
        pytest.param(
            "bases: [a]\nresources: [r]\n",
            "resources: [r]\n",
            {"bases": ["own"], "resources": ["r"]},
            id="upstream only removes it",
        ),
        pytest.param("bases: [a]\n", "{}\n", {"bases": ["own"]}, id="no list remains"),
    ],
)
def test_your_entries_move_only_if_upstream_lists_something_instead(original, upstream, expected):
    data = yaml.safe_load(merged(original, upstream, original.replace("[a]", "[a, own]"))[0])
    assert {key: sorted(entries) for key, entries in data.items()} == {
        key: sorted(entries) for key, entries in expected.items()
    }


def test_a_list_that_only_you_have_stays_beside_upstreams_first_resources():
    text, _ = merged(
        "namePrefix: a\n", "namePrefix: a\nresources: [r]\n", "namePrefix: a\nbases: [own]\n"
    )
    assert yaml.safe_load(text) == {"namePrefix": "a", "bases": ["own"], "resources": ["r"]}


def test_a_json_patch_follows_although_upstream_changes_its_target():
    entry = "[{path: a.yaml, target: {kind: Job, name: %s}}]\n"
    original = "patchesJson6902: " + entry % "old"
    text, decisions = merged(original, "patches: " + entry % "new", f"{original}namePrefix: a\n")
    assert yaml.safe_load(text) == yaml.safe_load(f"patches: {entry % 'new'}namePrefix: a")
    assert "applied respelled" in decisions
