"""Which strategy merges a function list, and that none of them loses a local function silently."""

import re
from pathlib import Path

import pytest
import yaml

from pkgupdate import Policy, merge_package
from pkgupdate.document.document import Document
from pkgupdate.document.values import to_plain
from pkgupdate.kptfile.function_identity import choose_function_merge_key
from pkgupdate.kptfile.pipeline import PipelineStrategy, choose_strategy, match_mutators
from pkgupdate.merge.decisions import Kind
from pkgupdate.merge.sides import Sides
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


@pytest.mark.integration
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


@pytest.mark.integration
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


@pytest.mark.integration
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


VARIANT = {"name": "PackageVariant.edge.0", "image": "set-labels:v1"}
ONE, TWO, EDITED = replace_step("a", "1"), replace_step("b", "2"), replace_step("b", "3")
TEAM, TIER = labels(team="a", owner="b"), labels(tier="web", zone="north")
COMPATIBLE = Policy(kpt_compat=True)


def named(name, step):
    return step | {"name": name}


STRATEGIES = {
    "only Porch names a step": ([TEAM], [TIER], [VARIANT, TEAM], Policy(), "image"),
    "Porch and a person name one": (
        [TEAM],
        [TIER],
        [VARIANT, TEAM, named("own", NAMESPACE)],
        Policy(),
        "align",
    ),
    "kpt counts Porch's name": ([TEAM], [TIER], [VARIANT, NAMESPACE, TEAM], COMPATIBLE, "replace"),
    "kpt needs no replacement for one side": (
        [ONE, TWO],
        [ONE, EDITED],
        [ONE, TWO],
        COMPATIBLE,
        "align",
    ),
    "both sides made the same change": (
        [ONE, TWO],
        [ONE, EDITED, TEAM],
        [ONE, EDITED, TEAM],
        Policy(),
        "align",
    ),
    "two repeated steps are edited, each in its place": (
        [TEAM, TIER],
        [labels(team="x", owner="b"), labels(tier="x", zone="north")],
        [TEAM | SERVICES, TIER],
        Policy(),
        "position",
    ),
    "steps of two programs are renamed": (
        [named("a", TEAM), named("b", NAMESPACE), ONE],
        [named("c", TEAM), named("d", NAMESPACE), ONE],
        [named("a", TEAM), named("b", NAMESPACE), TWO],
        Policy(),
        "position",
    ),
}


@pytest.mark.parametrize("name", STRATEGIES)
def test_the_strategy_if(name):
    *lists, policy, expected = STRATEGIES[name]
    kptfiles = Sides(*({"pipeline": {"mutators": steps}} for steps in lists))
    key = choose_function_merge_key(kptfiles, knows_variants=not policy.kpt_compat)
    assert choose_strategy(key, Sides(*lists), policy, must_align=False) == expected


def test_upstreams_edit_follows_a_step_that_local_swapped():
    sides = package(ONE, TWO), package(ONE, TWO | SERVICES), package(TWO, ONE)
    assert merge(*sides)[:2] == ([TWO | SERVICES, ONE], [])


def test_a_name_beside_unnamed_steps_keeps_an_edit_with_a_new_image():
    old, new = named("n", TEAM), named("n", TEAM | {"image": "set-annotations:v1"})
    sides = package(old, NAMESPACE), package(new, NAMESPACE), package(old | SERVICES, NAMESPACE)
    assert merge(*sides)[:2] == ([new | SERVICES, NAMESPACE], [])


def test_an_unnamed_validator_makes_named_mutators_merge_by_position():
    def version(fields):
        return functions(f"name: n, image: f:1{fields}") + "  validators:\n  - {image: v:1}\n"

    merged = merge_kptfile(version(""), version(", a: b"), version(", c: d"))
    assert {decision.path[:3] for decision in merged.decisions} == {("pipeline", "mutators", 0)}


@pytest.mark.parametrize("fallback", ["replace", "align"])
def test_an_edit_follows_its_config_file_under_either_fallback(fallback):
    def step(file, kind):
        selectors = [{"kind": kind, "name": kind.lower()}]
        return {"image": "set-labels:v1", "configPath": file, "selectors": selectors}

    own = {"exclude": [{"name": "db"}]}
    lists = (
        [step("a.yaml", "Pod"), step("b.yaml", "Job")],
        [step("b.yaml", "Pod"), step("a.yaml", "Job")],
        [step("a.yaml", "Pod") | own, step("b.yaml", "Job")],
    )
    sides = [package(*steps, a=CONFIG, b=CONFIG.replace("values", "b")) for steps in lists]
    merged = merge_package(*sides, policy=Policy(pipeline_fallback=fallback))
    assert mutators_after(sides, merged) == [step("b.yaml", "Pod"), step("a.yaml", "Job") | own]


def test_without_guesses_an_unnamed_replacement_stays_a_step_of_its_own():
    sides = [package(step, NAMESPACE) for step in (TEAM, TIER, TEAM | SERVICES)]
    merged = merge_package(*sides, policy=Policy(matching="exact"))
    assert [step for step in mutators_after(sides, merged) if step != NAMESPACE] in (
        [TEAM | SERVICES, TIER],
        [TIER, TEAM | SERVICES],
    )


def test_a_step_that_both_sides_added_is_no_guess():
    sides = package(NAMESPACE), package(NAMESPACE, labels(a="1")), package(NAMESPACE, labels(b="2"))
    merged = merge_package(*sides, policy=Policy(matching="exact"))
    assert mutators_after(sides, merged) == [NAMESPACE, labels(a="1", b="2")]


@pytest.mark.parametrize(
    ("old", "new"),
    [
        ({"exec": "./a/run"}, {"exec": "./b/run"}),
        ({"image": "a.io/"}, {"image": "b.io/", "configMap": {"a": "b"}}),
    ],
    ids=["a command in another folder", "an image without a name"],
)
def test_only_a_named_image_is_followed_to_another_place(old, new):
    mutators, [collision], _ = merge(package(old), package(new), package(old | SERVICES))
    assert old | SERVICES in mutators and new in mutators
    assert collision.rule == "delete-edit"


def test_a_replacement_keeps_one_copy_of_a_variants_step_that_upstream_has_too():
    lists = [VARIANT, ONE, TWO], [VARIANT, ONE, EDITED], [VARIANT, ONE, TWO, NAMESPACE]
    assert merge(*(package(*steps) for steps in lists))[0] == lists[1]


def test_a_replacement_does_not_report_a_step_that_both_sides_deleted():
    lists = [ONE, TWO, TEAM], [ONE, EDITED], [ONE, TWO, NAMESPACE]
    mutators, collisions, _ = merge(*(package(*steps) for steps in lists))
    assert (mutators, [d.function for d in collisions]) == ([ONE, EDITED], ["set-namespace"])


def test_choosing_upstreams_list_settles_each_lost_step():
    sides = package(ONE, TWO), package(ONE, EDITED), package(ONE, TWO, NAMESPACE)
    _, [lost], _ = merge(*sides)
    whole_list = lost._replace(path=lost.path[:-1])
    merged = merge_package(*sides, policy=Policy(choices={whole_list.key: "upstream"}))
    assert mutators_after(sides, merged) == [ONE, EDITED]
    assert [decision.path for decision in merged.decisions] == [("pipeline", "mutators")]


def test_kpt_compat_reports_no_lost_order():
    sides = package(ONE, TWO, TEAM), package(ONE, EDITED, TEAM), package(TEAM, ONE, TWO)
    merged = merge_package(*sides, policy=COMPATIBLE)
    assert mutators_after(sides, merged) == [ONE, EDITED, TEAM]
    assert Kind.COLLISION not in {decision.kind for decision in merged.decisions}


def test_only_the_mutators_of_both_versions_have_a_new_position():
    before, after = functions("image: a:1", "image: b:1"), functions("image: b:2", "image: c:1")
    assert match_mutators(Document(before), Document(after)) == {1: 0}


@pytest.mark.parametrize(
    "added",
    [
        ("configMap: {a: b}", "configPath: c.yaml"),
        ("image: '', configMap: {a: b}, tag: v1", "image: '', configPath: c.yaml, when: x"),
    ],
    ids=["no image", "an empty image"],
)
def test_two_added_steps_without_a_program_are_not_called_duplicates(added):
    first, last = added
    step = "image: f:1"
    merged = merge_kptfile(functions(step), functions(first, step), functions(step, last))
    assert merged.text == functions(first, step, last)
    assert not any(decision.note for decision in merged.decisions)


def test_an_image_in_place_of_a_step_merges_as_a_string():
    original = HEAD + "  - image-policy:v1\n"
    upstream, local = (f"{original}  - {{image: {name}}}\n" for name in "ab")
    assert len(merge_kptfile(original, upstream, local).data["pipeline"]["mutators"]) == 3
