"""A kustomization's missing list is empty, and a patch is its file."""

import pytest
import yaml

from pkgupdate.merge.policy import Policy, Target
from tests.package.support import collisions, merge, texts

HEAD = "namePrefix: a-\n"


def merged(original, upstream, local, policy=None, name="kustomization.yaml"):
    sides = [{name: HEAD + text + "\n"} for text in (original, upstream, local)]
    result = merge(*sides, policy)
    data = yaml.safe_load(texts(sides[2], result)[name].removeprefix(HEAD))
    return data or {}, [decision.rule for decision in collisions(result)]


@pytest.mark.integration
@pytest.mark.parametrize(
    ("original", "upstream", "local", "expected"),
    [
        pytest.param("crds: [a]", "", "crds: [a, b]", {"crds": ["b"]}, id="upstream drops it"),
        pytest.param("crds: [a]", "crds:", "crds: [a, b]", {"crds": ["b"]}, id="null"),
        pytest.param("crds: [a]", "crds: []", "crds: [a, b]", {"crds": ["b"]}, id="empty"),
        pytest.param("crds: [a]", "crds: [a, c]", "", {"crds": ["c"]}, id="local drops it"),
        pytest.param("", "crds: [c]", "crds: [b]", {"crds": ["b", "c"]}, id="both add it"),
        pytest.param(
            "", "resources: [c]", "resources: [b]", {"resources": ["b", "c"]}, id="no rule"
        ),
        pytest.param("", "crds:", "crds: [b]", {"crds": ["b"]}, id="upstream adds null"),
        pytest.param("crds: [a]", "", "crds:", {"crds": None}, id="both empty it"),
        pytest.param("crds: [a, b]", "", "crds: [a]", {}, id="local only removed"),
        pytest.param("crds: [a, b]", "crds: [a]", "", {}, id="upstream only removed"),
    ],
)
def test_a_missing_list_is_empty(original, upstream, local, expected):
    assert merged(original, upstream, local) == (expected, [])


def test_an_edited_entry_of_a_dropped_list_collides_alone():
    original = "replicas: [{name: a, count: 1}, {name: b, count: 1}]"
    local = "replicas: [{name: a, count: 5}, {name: b, count: 1}]"
    assert merged(original, "", local) == (
        {"replicas": [{"name": "a", "count": 5}]},
        ["delete-edit"],
    )


def test_a_protected_list_is_not_recreated():
    policy = Policy(protected=[Target("kustomization.yaml", "crds")])
    assert merged("crds: [a]", "crds: [a, c]", "", policy) == ({}, [])


@pytest.mark.parametrize("other", [{"name": "values.yaml"}, {"policy": Policy(kpt_compat=True)}])
def test_a_dropped_list_collides_in_other_files_and_as_in_kpt(other):
    assert merged("crds: [a]", "", "crds: [a, b]", **other)[1] == ["delete-edit"]


def test_two_versions_of_a_remote_base_collide():
    sides = (f"resources: ['github.com/acme/shop?ref=v{number}']" for number in (1, 2, 3))
    assert merged(*sides)[1]


def patches(*entries):
    return "patches:\n" + "".join(f"- {{path: {path}, target: {{{to}}}}}\n" for path, to in entries)


def test_a_target_is_not_carried_to_a_different_patch():
    data, rules = merged(
        patches(("a.yaml", "kind: Job")),
        patches(("b.yaml", "kind: Job")),
        patches(("a.yaml", "kind: Job, name: own")),
    )
    assert rules == ["delete-edit"]
    assert {"path": "b.yaml", "target": {"kind": "Job"}} in data["patches"]


def test_a_patch_keeps_its_edit_however_much_upstream_changes_its_entry():
    data, rules = merged(
        "patches:\n- path: a.yaml\n- path: b.yaml",
        "patches:\n- path: b.yaml\n- {path: ./a.yaml, target: {group: batch, kind: Job}}",
        "patches:\n- {path: a.yaml, options: {allowNameChange: true}}\n- path: b.yaml",
    )
    assert rules == []
    assert data["patches"][1].keys() == {"path", "target", "options"}


def test_one_file_with_two_targets_is_two_patches():
    job, pod, own = ("a.yaml", "kind: Job"), ("a.yaml", "kind: Pod"), ("own.yaml", "name: own")
    expected = yaml.safe_load(patches(pod, own))
    assert merged(patches(job, pod), patches(pod), patches(job, pod, own)) == (expected, [])


@pytest.mark.parametrize(("sees_one_file", "rules"), [(True, ["edit-delete"]), (False, [])])
def test_one_file_cannot_show_whether_an_unlisted_patch_was_renamed(sees_one_file, rules):
    kept = ("size.yaml", "name: web")
    sides = [("proxy.yaml", "kind: Job"), kept], [("auth-proxy.yaml", "kind: Job"), kept], [kept]
    policy = Policy(sees_one_file=sees_one_file)
    assert merged(*(patches(*side) for side in sides), policy)[1] == rules


@pytest.mark.parametrize(
    ("upstream", "local"), [("[base]", "[a.yaml, own]"), ("[a.yaml, own]", "[base]")]
)
def test_an_addition_combines_with_a_replacement_of_all_entries(upstream, local):
    data, rules = merged("resources: [a.yaml]", f"resources: {upstream}", f"resources: {local}")
    assert (sorted(data["resources"]), rules) == (["base", "own"], [])


@pytest.mark.parametrize(
    ("original", "upstream", "local"),
    [
        pytest.param("x: {crds: [a]}", "x: {}", "x: {crds: [a, b]}", id="a nested list"),
        pytest.param("crds: [a]", "crds: text", "crds: [a, b]", id="a string"),
        pytest.param("crds: [a]", "crds: [b]", "crds: [c]", id="two replacements"),
    ],
)
def test_only_lists_at_the_top_are_decided_by_entry(original, upstream, local):
    assert len(merged(original, upstream, local)[1]) == 1


@pytest.mark.parametrize(
    ("original", "upstream", "local", "expected"),
    [
        pytest.param("crds: []", "", "crds: [b]", {"crds": ["b"]}, id="upstream drops nothing"),
        pytest.param("crds: []", "crds: [c]", "", {"crds": ["c"]}, id="local drops nothing"),
        pytest.param("crds: [a]", "crds:", "", {}, id="both remove the entry"),
        pytest.param("crds: [a]", "", "crds: [a]", {}, id="only upstream changes it"),
        pytest.param("crds: [a]", "crds: [a, c]", "crds: [a]", {"crds": ["a", "c"]}, id="adds"),
    ],
)
def test_removing_an_empty_list_is_no_change(original, upstream, local, expected):
    lines = (
        f"{side}\nnameSuffix: {n}" for side, n in ((original, "a"), (upstream, "a"), (local, "b"))
    )
    assert merged(*lines) == (expected | {"nameSuffix": "b"}, [])


def test_inline_patches_are_merged_by_their_content():
    old, new = (f"'[{{op: add, path: /a, value: {n}}}]'" for n in "12")
    entries = (
        f"patches: [{{patch: {text}, target: {{kind: {kind}}}}}]"
        for text, kind in ((old, "Job"), (new, "Job"), (old, "Pod"))
    )
    expected = {"patch": "[{op: add, path: /a, value: 2}]", "target": {"kind": "Pod"}}
    assert merged(*entries) == ({"patches": [expected]}, [])


def test_an_entry_without_a_patch_is_kept():
    data, rules = merged("patches: [{path: a}]", "patches: [{path: b}]", "patches: [{path: a}, {}]")
    assert (data["patches"].count({}), {"path": "b"} in data["patches"], rules) == (1, True, [])


@pytest.mark.parametrize(
    ("upstream", "local", "expected"),
    [
        pytest.param("[{path: a}, {path: c}]", "[{path: b}]", ["b", "c"], id="you replace one"),
        pytest.param("[{path: c}]", "[{path: a}, {path: b}]", ["b", "c"], id="upstream does"),
    ],
)
def test_one_file_suffices_while_a_side_still_lists_the_patch(upstream, local, expected):
    sides = (f"patches: {entries}" for entries in ("[{path: a}]", upstream, local))
    data, rules = merged(*sides, Policy(sees_one_file=True))
    assert (sorted(entry["path"] for entry in data["patches"]), rules) == (expected, [])
