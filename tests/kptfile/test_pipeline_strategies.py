"""Which strategy merges a function list, and that none of them loses a local function silently."""

import re
from pathlib import Path

import pytest
import yaml

from pkgupdate import Policy, merge_package
from pkgupdate.document.values import to_plain
from pkgupdate.kptfile.pipeline import PipelineStrategy
from pkgupdate.merge.decisions import Kind
from tests.merge.helpers import merge_kptfile
from tests.support.pipelines import (
    CONFIG,
    HEAD,
    KPT,
    functions,
    kpt_accepts,
    merge,
    package,
    random_versions,
    replace_step,
)

ROOT = Path(__file__).parents[2]
CASES = sorted((ROOT / "testdata/cases/pipeline-packages").iterdir())
NAMESPACE = {"image": "a.io/set-namespace:v1"}


def files_in(folder):
    return {file.name: file.read_bytes() for file in folder.iterdir()}


def parsed(files):
    return {path: list(yaml.safe_load_all(content)) for path, content in files.items() if content}


@pytest.mark.parametrize("case", CASES, ids=lambda case: case.name)
def test_package_case_merges_without_collisions(case):
    _, collisions, files = merge(*(files_in(case / s) for s in ("original", "upstream", "local")))
    assert not collisions
    assert parsed(files) in [parsed(files_in(tree)) for tree in case.glob("expected*")]


@pytest.mark.parametrize("strategy", PipelineStrategy)
def test_manual_has_a_correct_example_of_each_strategy(strategy):
    page = (ROOT / "docs/pipeline.md").read_text()
    section = re.search(rf"(?ims)^## (?:by )?{strategy}\n(.*?)^## ", page)[1]
    *sides, expected = (
        HEAD + re.sub(r"(?m)^-", "  -", block)
        for block in re.findall(r'(?s)```yaml title="\w+"\n(.*?)```', section)
    )
    merged = merge_kptfile(*sides)
    assert merged.text == expected
    assert {decision.pipeline_strategy for decision in merged.decisions} == {strategy}
    assert len(merged.collisions) == (strategy is PipelineStrategy.REPLACE)


@pytest.mark.parametrize("edit", ["2", "changed"])
def test_swapped_steps_are_not_merged_by_position(edit):
    a, b = replace_step("a", "1"), replace_step("b", "2")
    upstream = package(replace_step("b", edit), a)
    merged = merge_package(package(a, b), upstream, package(replace_step("a", "5"), b))
    assert "position" not in {decision.pipeline_strategy for decision in merged.decisions}


def labels(**config):
    return {"image": "set-labels:v1", "configMap": config}


def replacements(path):
    return {"image": "apply-replacements:v1", "configPath": path}


SERVICES = {"selectors": [{"kind": "Service"}]}
NAMED = labels(a="1") | {"name": "n"}


@pytest.mark.parametrize("is_upstream", [True, False])
@pytest.mark.parametrize(
    ("old", "new", "others"),
    [
        (replace_step("a", "1"), replace_step("z", "1"), [replace_step("b", "2")]),
        (replace_step("a", "1"), replace_step("z", "1"), []),
        (replacements("a.yaml"), replacements("c.yaml"), [replacements("b.yaml")]),
        (labels(a="1", b="1"), labels(a="2", b="1"), [labels(c="3")]),
        (labels(a="1"), labels(z="1"), []),
        (NAMED, NAMED | {"image": "set-annotations:v1"}, []),
    ],
)
def test_edit_of_a_step_that_was_replaced_in_place_is_reported(old, new, others, is_upstream):
    configs = dict.fromkeys("abc", CONFIG)
    steps = (old, new, old | SERVICES) if is_upstream else (old, old | SERVICES, new)
    sides = [package(step, *others, **configs) for step in steps]
    assert "heuristic-match" in [warning.check for warning in merge_package(*sides).warnings]
    exact = merge_package(*sides, policy=Policy(matching="exact"))
    assert Kind.COLLISION in {decision.kind for decision in exact.decisions}
    names = [function["name"] for function in mutators_after(sides, exact) if "name" in function]
    assert len(names) == len(set(names))


def mutators_after(sides, merged):
    files = sides[2] | {change.path: change.after.content for change in merged.changes}
    return parsed(files)["Kptfile"][0]["pipeline"]["mutators"]


@pytest.mark.parametrize(
    "steps",
    [
        (replace_step("a", "1"), replace_step("z", "1"), replace_step("a", "1", tag="v2")),
        (replace_step("a", "1"), replace_step("a", "2"), replace_step("a", "1", **SERVICES)),
        (labels(a="1"), labels(a="2"), labels(a="1", b="1")),
    ],
)
def test_two_edits_of_one_step_merge_without_a_warning(steps):
    merged = merge_package(*(package(step, replace_step("b", "2")) for step in steps))
    assert not merged.warnings
    assert Kind.COLLISION not in {decision.kind for decision in merged.decisions}


def test_kpt_compat_replaces_instead_of_merging_by_position():
    a, b = replace_step("a", "1"), replace_step("b", "2")
    sides = package(a, b), package(a, replace_step("b", "3")), package(replace_step("a", "5"), b)
    merged = merge_package(*sides, policy=Policy(kpt_compat=True))
    assert {decision.pipeline_strategy for decision in merged.decisions} == {"replace"}


def test_replacement_reports_a_lost_order_and_a_lost_repetition():
    one, two, other = "image: f:1, c: 1", "image: f:1, c: 2", "image: g:1"
    original, upstream = functions(one, two, other), functions(one, "image: f:1, c: 3", other)
    order, repetition = merge_kptfile(
        original, upstream, functions(other, one, two, one)
    ).collisions
    assert "local order is lost" in order.note
    assert repetition.path == ("pipeline", "mutators", 3)


@pytest.mark.parametrize(
    ("upstream", "local"),
    [
        ({"configPath": "a.yaml"}, {"configPath": "b.yaml"}),
        ({"configRef": {"kind": "A", "name": "a"}}, {"configRef": {"kind": "A", "name": "b"}}),
        ({"selectors": [{"kind": "Service"}]}, {}),
        ({}, {"exclude": [{"kind": "Service"}]}),
    ],
)
def test_same_image_added_for_different_jobs_gives_two_steps_and_a_warning(upstream, local):
    first, configs = {"image": "first:v1"}, {"a": CONFIG, "b": CONFIG}
    added = [], [NAMESPACE | upstream], [NAMESPACE | local]
    sides = [package(first, *side, **configs) for side in added]
    mutators, collisions, _ = merge(*sides)
    assert not collisions
    assert mutators == [first, NAMESPACE | local, NAMESPACE | upstream]
    assert "possible-duplicate" in [warning.check for warning in merge_package(*sides).warnings]


def test_two_added_search_replace_steps_get_only_a_note():
    sides = package(), package(replace_step("a", "1")), package(replace_step("b", "2"))
    merged = merge_package(*sides)
    assert len(merge(*sides)[0]) == 2
    assert not merged.warnings
    assert any("both steps will run" in decision.note for decision in merged.decisions)


def test_upstream_selectors_on_a_name_that_both_sides_added_collide():
    own = NAMESPACE | {"name": "namespace"}
    sides = package(), package(own | {"selectors": [{"kind": "Service"}]}), package(own)
    mutators, collisions, _ = merge(*sides, on_conflict="local")
    assert (mutators, len(collisions)) == ([own], 1)


def test_steps_with_their_own_config_files_survive_the_next_update():
    site, cost = ({"image": "apply-replacements:v1", "configPath": f"{n}.yaml"} for n in "ab")
    edited = site | {"selectors": [{"kind": "Service"}]}
    sides = (package(*side, a=CONFIG, b=CONFIG) for side in ([site], [edited], [cost, site]))
    assert merge(*sides)[:2] == ([cost, edited], [])


@pytest.mark.parametrize("order", [1, -1])
def test_registry_and_version_merge_separately(order):
    edits = package({"image": "a.io/f", "tag": "~0.4"}), package({"image": "mirror.io/f:v1"})
    merged = merge(package({"image": "a.io/f:v1"}), *edits[::order])
    assert merged[:2] == ([{"image": "mirror.io/f", "tag": "~0.4"}], [])


def test_version_collision_keeps_the_local_registry():
    versions = {"image": "a.io/f:v1"}, {"image": "a.io/f", "tag": "v3"}, {"image": "b.io/f:v2"}
    mutators, collisions, _ = merge(*map(package, versions))
    assert (mutators, len(collisions)) == ([{"image": "b.io/f", "tag": "v3"}], 1)


def local_marks(value):
    return set(re.findall(r"local\d", str(value)))


@pytest.mark.slow
def test_every_local_function_and_edit_is_kept_or_collides():
    strategies = set()
    for seed in range(400):
        versions = random_versions(seed)
        sides = [package(*side) for side in versions]
        merged = merge_package(*sides)
        strategies |= {decision.pipeline_strategy for decision in merged.decisions}
        files = sides[2] | {change.path: change.after.content for change in merged.changes}
        result = {
            f["configMap"]["id"]: f for f in parsed(files)["Kptfile"][0]["pipeline"]["mutators"]
        }
        collisions = [d for d in merged.decisions if d.kind is Kind.COLLISION]
        reported = local_marks([to_plain(d.local) for d in collisions if d.local])
        # A step that upstream replaced in place looks edited, so it may get only a warning.
        replaced = {f["configMap"]["id"] for f in versions[0]} - {
            f["configMap"]["id"] for f in versions[1]
        }
        if "heuristic-match" not in {warning.check for warning in merged.warnings}:
            replaced = set()
        for function in versions[2]:
            identifier = function["configMap"]["id"]
            kept = local_marks(files if identifier in replaced else result.get(identifier))
            # A version suits any step of its program.
            kept |= local_marks([f["image"] for f in result.values()])
            assert local_marks(function) <= kept | reported, seed
    assert {"image", "position", "align", "replace"} <= strategies


@pytest.mark.slow
@pytest.mark.skipif(not KPT, reason="kpt is not installed")
def test_kpt_accepts_merged_pipelines_with_repeated_images(tmp_path):
    merges = (merge(*(package(*side) for side in random_versions(seed))) for seed in range(200))
    assert kpt_accepts(package(*(f for mutators, _, _ in merges for f in mutators)), tmp_path)
