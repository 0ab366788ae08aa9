"""Without hand edits, `update --render` gives the new version, configured and rendered afresh."""

import json
import random
import re
import shutil
from copy import deepcopy
from pathlib import Path

import pytest
import yaml

from pkgupdate import Policy, Target, merge_package
from pkgupdate.errors import PackageError
from pkgupdate.functions.kpt_render import RenderSettings, run_pipelines
from pkgupdate.functions.rendering import render
from pkgupdate.functions.resources import replace_files
from pkgupdate.merge.decisions import Kind
from pkgupdate.merge.sides import Sides
from pkgupdate.package.changes import FileChange
from pkgupdate.package.tree import EMPTY_TREE, FileKind, FileState, MemoryTree, Overlay
from pkgupdate.planning.merging import PackageMerger
from pkgupdate.planning.plan import PackagePlan, Plan
from pkgupdate.planning.record import PackageRecord
from pkgupdate.planning.rendering.copy_history import CopyHistory
from pkgupdate.planning.rendering.last_render import LastRender
from pkgupdate.planning.rendering.rendered import sides_with_pipeline_rules
from pkgupdate.planning.rendering.rendered_merge import LocalRender, RenderedMerge
from pkgupdate.planning.rendering.rendered_version import RenderedVersion
from pkgupdate.planning.tracking.package import Package
from pkgupdate.planning.tracking.tracked_resources import TrackedResources
from pkgupdate.planning.trees import Workspace, changed_tree, changes_between
from pkgupdate.planning.update_options import PackageSettings, UpdateRequest
from tests.builds.conftest import Site
from tests.support.command_fixtures import isolated_home, run
from tests.support.extras import needs_starlark
from tests.support.forks import Fork

__all__ = ["isolated_home", "run"]

BUILT_IN = RenderSettings(built_in_only=True)
COMMENT = "metadata: # kpt-merge: /a"
CONTEXT = "package-context.yaml"
LOCAL_CONFIG = {"annotations": {"config.kubernetes.io/local-config": "true"}}


def config_map(name, /, meta=(("namespace", "example"),), **data):
    metadata = {"name": name, **dict(meta)}
    return {"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": data}


def context(name, **data):
    return config_map("kptfile.kpt.dev", LOCAL_CONFIG, name=name, **data)


def kptfile(*mutators, name="shop"):
    head = {"apiVersion": "kpt.dev/v1", "kind": "Kptfile"}
    return head | {
        "metadata": {"name": name, **LOCAL_CONFIG},
        "pipeline": {"mutators": [*mutators]},
    }


def replacements(source, field, **options):
    target = {"select": {"kind": "ConfigMap"}, "fieldPaths": ["data.town"], "options": options}
    return {
        "apiVersion": "fn.kpt.dev/v1alpha1",
        "kind": "ApplyReplacements",
        "metadata": {"name": "copy", **LOCAL_CONFIG},
        "replacements": [{"source": {"name": source, "fieldPath": field}, "targets": [target]}],
    }


NAMESPACE = {"image": "set-namespace:v0.4.1", "configPath": CONTEXT}
COPY = {"image": "apply-replacements:v0.1.1", "configPath": "copy.yaml"}
LABELS = {"image": "set-labels:v0.2.0", "configMap": {"tier": "web"}}
NOTES = {"image": "set-annotations:v0.1.4", "configMap": {"desk": "front"}}
SETTERS = {"image": "apply-setters:v0.2.0", "configMap": {"size": "small"}}


def texts(files):
    dumped = {path: yaml.safe_dump(deepcopy(data)) for path, data in files.items()}
    marked = "size: small # kpt-set: ${size}"
    return {p: t if p == "Kptfile" else t.replace("size: small", marked) for p, t in dumped.items()}


def tree(files):
    return MemoryTree({path: text.encode() for path, text in texts(files).items()})


def rendered(package):
    return changed_tree(package, run_pipelines(package, BUILT_IN).changes)


def parsed(package):
    return {path: yaml.safe_load(package.read(path)) for path in package.entries}


def planned(original, upstream, local, settings):
    workspace, root = Workspace(local), Package.in_memory(local)
    merger = PackageMerger(workspace, settings, UpdateRequest(), lambda _, sides: sides, [])
    package = PackagePlan(PackageRecord("", "shop", "", "", "resource-merge", "", "", "", ""))
    resources = TrackedResources.for_merge(root, original, upstream, [])
    merger.merge_into_workspace(package, Sides(original, upstream, local), resources)
    plan = Plan(Path(), [package], workspace.changes())
    last_render = LastRender(plan, local, root, merger.log, settings)
    workspace.add_changes("", last_render.render())
    plan.changes = workspace.changes()
    last_render.check(None)
    return workspace.tree(""), plan


def update(original, upstream, local, protected=()):
    """Return the result of an update with rendering, and what it asks the user to review."""
    settings = PackageSettings(policy=Policy(protected=protected), render=BUILT_IN)
    result, plan = planned(original, upstream, local, settings)
    findings = [collision.rule.value for collision in plan.collisions]
    return result, findings + [warning.check for warning in plan.warnings]


def random_package(chance):
    steps = [step for step in (SETTERS, NAMESPACE, COPY, LABELS) if chance.random() < 0.75]
    files = {"Kptfile": kptfile(*deepcopy(steps)), CONTEXT: context("example")}
    files["place.yaml"] = config_map("place", city="Alder")
    source = chance.choice([("place", "data.city"), ("kptfile.kpt.dev", "data.name")])
    files["copy.yaml"] = replacements(*source)
    for name in ("menu", "drinks", "hours"):
        files[f"{name}.yaml"] = config_map(name, town="unset", size="small", own=name)
    return files


def next_version(chance, files, number):
    files = deepcopy(files)
    steps = files["Kptfile"]["pipeline"]["mutators"]
    for _ in range(chance.randint(1, 3)):
        step = chance.choice(steps) if steps else {}
        resource = chance.choice(["menu", "drinks", "hours"])
        match chance.choice(range(9)):
            case 0 if steps:
                steps.remove(step)
            case 1:
                known = {step["image"].rpartition("/")[2] for step in steps}
                steps += deepcopy(
                    [s for s in (NAMESPACE, COPY, NOTES) if s["image"] not in known][:1]
                )
            case 2 if steps:
                step["exclude"] = [{"name": chance.choice([resource, f"new{number}"])}]
            case 3 if steps:
                step["image"] = f"gcr.io/kpt-fn/{step['image'].rpartition('/')[2]}"
            case 4 if "configMap" in step:
                step["configMap"][chance.choice([*step["configMap"], "more"])] = f"v{number}"
            case 5:
                files.pop(f"{resource}.yaml", None)
            case 6:
                files[CONTEXT] = context(f"sample{number}")
            case 7:
                files[f"source{number}.yaml"] = config_map(f"source{number}", city=f"Birch{number}")
                files["copy.yaml"] = replacements(f"source{number}", "data.city")
            case _:
                files[f"new{number}.yaml"] = config_map(f"new{number}", town="unset", size="small")
    return files


def configured(files, seed):
    """Apply one site's settings, which are the same for every version."""
    chance, files = random.Random(seed), deepcopy(files)
    files[CONTEXT]["data"]["name"] = "harbour"
    if chance.random() < 0.5:
        files["place.yaml"]["data"]["city"] = "Cedar"
    has_label = chance.random() < 0.5
    steps = files["Kptfile"]["pipeline"]["mutators"]
    for step in steps:
        if "set-labels" in step["image"] and has_label:
            step["configMap"]["team"] = "blue"
    return tree(files)


def loses_setting(before, after):
    shared = before.entries.keys() & after.entries.keys()
    settings = (b"harbour", b"Cedar")
    return any(after.read(p).count(s) < before.read(p).count(s) for p in shared for s in settings)


@pytest.mark.integration
@pytest.mark.parametrize("seeds", [range(8), pytest.param(range(8, 60), marks=pytest.mark.slow)])
@pytest.mark.sweep(1)
def test_an_update_equals_a_fresh_render_or_is_not_clean(seeds):
    clean = total = 0
    for seed in seeds:
        chance = random.Random(seed)
        version = random_package(chance)
        local = configured(version, seed)
        local = rendered(local) if seed % 4 else local
        for number in range(3):
            previous, version = version, next_version(chance, version, number)
            before = local
            local, findings = update(tree(previous), tree(version), local)
            # A field that loses the site's setting is worth a review.
            total += not (findings and loses_setting(before, local))
            if findings:
                break
            assert parsed(local) == parsed(rendered(configured(version, seed))), (seed, number)
            clean += 1
    assert clean > 0.9 * total


TWIN = LABELS | {"configMap": {"stage": "preview"}}
OWN = {"own.yaml": config_map("own", town="unset", size="small")}


@pytest.mark.integration
@pytest.mark.parametrize("seed", range(42))
@pytest.mark.sweep(6)
def test_an_own_resource_equals_a_fresh_render_or_has_a_warning(seed):
    chance = random.Random(seed)
    old = random_package(chance)
    old["Kptfile"]["pipeline"]["mutators"] += deepcopy([NOTES, NOTES | {"configMap": {"a": "b"}}])
    new = next_version(chance, old, 0)
    local = rendered(configured(old | OWN, seed))
    is_rendered = seed % 2
    if not is_rendered:
        local = Overlay(local, tree(OWN))
    result, plan = planned(tree(old), tree(new), local, PackageSettings(render=BUILT_IN))
    if plan.collisions:
        return
    files, fresh = parsed(result), parsed(rendered(configured(new | OWN, seed)))
    differing = {path for path in fresh if files[path] != fresh[path]}
    stale = {warning.file for warning in plan.warnings if "may remain" in warning.message}
    assert differing <= stale
    assert is_rendered or not differing


@pytest.mark.integration
@pytest.mark.parametrize(
    ("steps", "is_rendered", "stale"),
    [
        pytest.param([LABELS], True, ["stage"], id="one of two steps is removed"),
        pytest.param([LABELS], False, [], id="it has not run on the resource"),
        pytest.param(
            [LABELS, TWIN | {"exclude": [{"name": "own"}]}], True, ["stage"], id="narrowed"
        ),
        pytest.param([LABELS, TWIN | {"configMap": {"a": "b"}}], True, ["stage"], id="another key"),
        pytest.param([TWIN, LABELS], True, [], id="reordered"),
        pytest.param(
            [LABELS | {"configMap": {"tier": "web", "stage": "preview"}}], True, [], id="combined"
        ),
    ],
)
def test_old_output_in_an_own_resource_warns_by_field(steps, is_rendered, stale):
    old = {"Kptfile": kptfile(LABELS, TWIN), "menu.yaml": config_map("menu")}
    new = old | {"Kptfile": kptfile(*steps)}
    local = rendered(tree(old | OWN)) if is_rendered else Overlay(rendered(tree(old)), tree(OWN))
    result, plan = planned(tree(old), tree(new), local, PackageSettings(render=BUILT_IN))
    assert [warning.path[-1] for warning in plan.warnings] == stale
    assert stale or parsed(result) == parsed(rendered(tree(new | OWN)))


@pytest.mark.integration
@pytest.mark.parametrize("steps", [[COPY], [COPY, LABELS]], ids=["same steps", "a new step"])
def test_the_first_render_of_a_copy_acts_once_on_an_own_resource(steps, monkeypatch):
    monkeypatch.setattr(CopyHistory, "first_files", set(APPENDING))
    new = APPENDING | {"Kptfile": kptfile(*steps), "hours.yaml": config_map("hours")}
    result, _ = update(tree(APPENDING), tree(new), tree(APPENDING | OWN))
    assert parsed(result)["own.yaml"]["data"]["town"] == "unset-Alder"


def test_a_hand_edit_survives_the_removal_of_a_step():
    files = {"Kptfile": kptfile(LABELS), "menu.yaml": config_map("menu", soup="leek")}
    local = rendered(tree(files | {"menu.yaml": config_map("menu", soup="onion")}))
    result, findings = update(tree(files), tree(files | {"Kptfile": kptfile()}), local)
    assert (parsed(result)["menu.yaml"], findings) == (config_map("menu", soup="onion"), [])


APPENDING = {
    "Kptfile": kptfile(COPY),
    "copy.yaml": replacements("place", "data.city", delimiter="-", index=9),
    "place.yaml": config_map("place", city="Alder"),
    "menu.yaml": config_map("menu", town="near"),
}


def test_a_function_that_is_not_idempotent_runs_once_on_unedited_files(tmp_path, run, monkeypatch):
    site = Site(tmp_path, run, monkeypatch)
    site.prepare(texts(APPENDING), texts({"hours.yaml": config_map("hours", town="far")}), {})
    assert run("render", "base").code == 0
    site.use.commit({})
    report = site.report("--render")
    assert report["warnings"] == []
    assert run("update", "base@v2", "--render").code == 0
    for name, town in (("menu", "near-Alder"), ("hours", "far-Alder")):
        assert f"town: {town}\n" in (site.use.path / f"base/{name}.yaml").read_text()


def test_an_update_can_repair_a_pipeline_that_fails():
    broken = APPENDING | {"copy.yaml": replacements("nowhere", "data.city")}
    repaired = APPENDING | {"copy.yaml": replacements("place", "data.city")}
    result, findings = update(tree(broken), tree(repaired), tree(broken))
    assert (parsed(result)["menu.yaml"]["data"], findings) == (
        {"town": "Alder"},
        ["render-differs"],
    )


@pytest.mark.parametrize(
    ("original", "upstream", "local", "expected"),
    [
        (context("example"), context("sample", a="1"), context("edge"), context("edge", a="1")),
        (context("shop"), context("sample"), context("shop"), context("shop")),
        (context("example"), context("sample"), context("example"), context("sample")),
        (None, context("example"), context("edge"), context("edge")),
        (context("example"), None, context("edge"), context("edge")),
    ],
)
def test_the_name_of_a_deployment_stays(original, upstream, local, expected):
    versions = (original, upstream, local)
    trees = [tree({"Kptfile": kptfile()} | ({CONTEXT: c} if c else {})) for c in versions]
    merged = merge_package(*({path: t.read(path) for path in t.entries} for t in trees))
    assert parsed(changed_tree(trees[2], merged.changes))[CONTEXT] == expected
    assert Kind.COLLISION not in {decision.kind for decision in merged.decisions}


@pytest.mark.parametrize(
    ("image", "namespace"),
    [
        ("ghcr.io/kptdev/krm-functions-catalog/set-namespace:v0.4.1", "edge"),
        ("example.com/set-namespace:v0.4.1", "example"),
    ],
)
def test_a_step_still_acts_as_a_rule_in_the_catalogs_new_registry(image, namespace):
    old = NAMESPACE | {"image": "gcr.io/kpt-fn/set-namespace:v0.4.1"}
    files = {"Kptfile": kptfile(old), CONTEXT: context("example")}
    upstream = files | {"Kptfile": kptfile(old | {"image": image}), "a.yaml": config_map("a")}
    local = rendered(tree(files | {CONTEXT: context("edge")}))
    sides, _ = sides_with_pipeline_rules(Sides(tree(files), tree(upstream), local), ())
    assert parsed(sides.upstream)["a.yaml"]["metadata"]["namespace"] == namespace


def test_a_step_still_acts_as_a_rule_if_its_config_gets_a_comment():
    files = {"Kptfile": kptfile(NAMESPACE), CONTEXT: context("example")}
    upstream = tree(files | {"a.yaml": config_map("a")})
    upstream = replace_files(upstream, {CONTEXT: b"# Licence\n" + upstream.read(CONTEXT)})
    local = rendered(tree(files | {CONTEXT: context("edge")}))
    sides, _ = sides_with_pipeline_rules(Sides(tree(files), upstream, local), ())
    assert parsed(sides.upstream)["a.yaml"]["metadata"]["namespace"] == "edge"


def with_labels_from(image):
    return tree({"Kptfile": kptfile(LABELS | {"image": image}), "a.yaml": config_map("a")})


@pytest.mark.parametrize("image", ["set-labels", "gcr.io/kpt-fn/set-labels:latest"])
def test_latest_falls_back_to_the_newest_built_in_version(image, monkeypatch):
    monkeypatch.setattr(shutil, "which", lambda name: None)
    rendering = run_pipelines(with_labels_from(image), RenderSettings())
    assert b"tier: web" in rendering.changes[-1].after.content
    assert "the built-in v0.2.1 ran instead" in rendering.notes[-1]
    with pytest.raises(PackageError, match="cannot run"):
        run_pipelines(with_labels_from("example.com/set-labels:latest"), RenderSettings())


@pytest.mark.parametrize("code", [None, "render-failed", "function-failed"])
def test_latest_is_replaced_only_if_no_container_starts(code):
    def container(package, name):
        if code:
            raise PackageError(code, "it failed")
        return {}

    package = with_labels_from("set-labels:latest")
    if code == "function-failed":
        with pytest.raises(PackageError):
            render(package, external=container, substitutes_versions=True)
    else:
        rendering = render(package, external=container, substitutes_versions=True)
        assert rendering.substituted == ({"set-labels:latest": "v0.2.1"} if code else {})


@pytest.mark.integration
def test_a_new_step_that_moves_a_local_resource_warns():
    files = {"Kptfile": kptfile(LABELS), CONTEXT: context("shop"), "a.yaml": config_map("a")}
    own = {"own.yaml": config_map("own", {"namespace": "monitoring"})}
    upstream = files | {"Kptfile": kptfile(LABELS, NAMESPACE)}
    assert update(tree(files), tree(upstream), rendered(tree(files)))[1] == []
    assert update(tree(files), tree(upstream), rendered(tree(files | own)))[1] == ["render-differs"]


def test_a_protected_value_that_the_pipeline_overwrites_warns():
    def version(desk, **data):
        resource = config_map("a", {"annotations": {"desk": desk}}, **data)
        return tree({"Kptfile": kptfile(NOTES), "a.yaml": resource})

    versions = version("front"), version("front", town="new"), version("back")
    protected = (Target("ConfigMap/a", ("metadata", "annotations")),)
    assert update(*versions, protected)[1] == ["render-differs"]


def test_a_local_setting_that_loses_its_effect_warns():
    files = {"Kptfile": kptfile(SETTERS), "a.yaml": config_map("a", size="small")}
    upstream = files | {"a.yaml": config_map("a", size="tiny")}  # without the setter's comment
    local = files | {"Kptfile": kptfile(SETTERS | {"configMap": {"size": "large"}})}
    assert update(tree(files), tree(upstream), rendered(tree(local)))[1] == ["render-differs"]


def test_a_skipped_function_is_not_answered_with_a_render_that_would_fail():
    files = {"Kptfile": kptfile(SETTERS), "a.yaml": config_map("a", size="small")}
    upstream = files | {"Kptfile": kptfile(SETTERS, {"image": "example.com/expand:v1"})}
    local = files | {"Kptfile": kptfile(SETTERS | {"configMap": {"size": "large"}})}
    settings = PackageSettings(render=BUILT_IN._replace(best_effort=True))
    _, plan = planned(tree(files), tree(upstream), rendered(tree(local)), settings)
    [warning] = plan.warnings
    assert warning.check == "render-pending"
    assert "on a machine where kpt can start the skipped functions" in warning.hint


def with_desk(setting, *desks, **data):
    """A package whose step sets an annotation, which its resources have with these values."""
    files = {"Kptfile": kptfile(NOTES | {"configMap": {"desk": setting}})}
    for name, desk in zip("abc", desks, strict=False):
        files[f"{name}.yaml"] = config_map(name, {"annotations": {"desk": desk}}, **data)
    return files


@pytest.mark.integration
@pytest.mark.parametrize(
    ("local", "warnings"),
    [
        pytest.param(with_desk("front", "gold", "front"), 1, id="hand edit"),
        pytest.param(with_desk("front", "gold", "gold"), 2, id="hand edits of all"),
        pytest.param(with_desk("back", "gold", "back"), 1, id="hand edit of a local setting"),
        pytest.param(with_desk("back", "gold", "silver"), 2, id="different hand edits"),
        pytest.param(with_desk("front", "front", "front", "own"), 1, id="local resource"),
        pytest.param(with_desk("back", "unset", "unset"), 0, id="never rendered"),
        pytest.param(with_desk("back", "front", "unset"), 0, id="output of upstream's setting"),
        pytest.param(with_desk("back", "side", "side"), 2, id="no history shows such a setting"),
    ],
)
def test_only_a_hand_edit_that_the_old_pipeline_overwrites_warns(local, warnings):
    original = with_desk("front", "unset", "unset")
    upstream = original | {"new.yaml": config_map("new")}
    assert update(tree(original), tree(upstream), tree(local))[1] == ["render-differs"] * warnings


def test_a_hand_edit_that_upstream_adopts_does_not_warn():
    versions = with_desk("front", "unset"), with_desk("gold", "unset"), with_desk("front", "gold")
    assert update(*map(tree, versions))[1] == []


@pytest.mark.integration
def test_a_moved_file_that_was_never_rendered_has_no_hand_edit():
    original = with_desk("front", "unset")
    local = {"Kptfile": original["Kptfile"], "mine.yaml": original["a.yaml"]}
    upstream = with_desk("front", "unset", town="new")
    assert update(tree(original), tree(upstream), tree(local))[1] == []


@pytest.fixture
def fork(tmp_path, run, monkeypatch):
    made = Fork(tmp_path, run)
    monkeypatch.chdir(made.local)
    return made


def warned_files(fork, target):
    report = json.loads(fork.ok("update", target, "--render", "--dry-run", "--format=json"))
    return [warning["file"] for warning in report.get("warnings", ())]


def test_a_hand_edit_of_a_package_that_is_up_to_date_warns(fork):
    fork.release(texts(with_desk("front", "unset")), "v1.0.0")
    fork.get("v1.0.0")
    assert warned_files(fork, "p") == []
    fork.edit({"a.yaml": fork.read("a.yaml").replace("unset", "gold")})
    assert warned_files(fork, "p") == ["a.yaml"]


@pytest.mark.parametrize("new_setting", ["front", "back"])
def test_a_hand_edit_that_a_parents_pipeline_overwrites_warns(fork, new_setting):
    inner = {"db/a.yaml": with_desk("front", "unset")["a.yaml"]}
    fork.release(texts(inner), "db-1")
    fork.release(texts(with_desk("front")) | {"db/a.yaml": None}, "v1.0.0")
    fork.get("v1.0.0")
    fork.ok("get", f"{fork.address}/db@db-1", "p/db")
    fork.edit({})
    fork.release(texts(with_desk(new_setting) | {"new.yaml": config_map("new")}), "v1.0.1")
    assert warned_files(fork, "p@v1.0.1") == []
    fork.ok("render", "p")
    fork.edit({})
    assert warned_files(fork, "p@v1.0.1") == []
    fork.edit({"db/a.yaml": fork.read("db/a.yaml").replace("front", "gold")})
    assert warned_files(fork, "p@v1.0.1") == ["db/a.yaml"]


def rendered_fork(fork, *settings):
    """Render and commit a package of two resources with each setting in turn."""
    files = with_desk("front") | {f"{name}.yaml": config_map(name) for name in "ab"}
    fork.release(texts(files), "v1.0.0")
    fork.get("v1.0.0")
    fork.release(texts({"new.yaml": config_map("new")}), "v1.0.1")
    for old, new in zip(("front", *settings), settings, strict=False):
        fork.edit({"Kptfile": fork.read("Kptfile").replace(old, new)})
        fork.ok("render", "p")
        fork.edit({})


def test_output_of_an_earlier_setting_is_no_hand_edit(fork):
    rendered_fork(fork, "side")
    fork.edit({"Kptfile": fork.read("Kptfile").replace("side", "back")})
    fork.edit({"a.yaml": fork.read("a.yaml") + "# a later edit\n"})
    assert warned_files(fork, "p@v1.0.1") == []


@pytest.mark.parametrize("value", ["gold", "side"])
def test_the_same_hand_edit_of_every_resource_warns_even_if_it_was_once_the_setting(fork, value):
    rendered_fork(fork, "side", "back")
    fork.edit({name: fork.read(name).replace("back", value) for name in ("a.yaml", "b.yaml")})
    assert warned_files(fork, "p@v1.0.1") == ["a.yaml", "b.yaml"]


@pytest.mark.parametrize("target", ["p", "p@v1.0.1"])
def test_a_key_that_was_deleted_by_hand_warns_when_it_returns(fork, target):
    rendered_fork(fork, "side")
    fork.edit({"a.yaml": re.sub(r" *desk: .*\n", "", fork.read("a.yaml"))})
    assert warned_files(fork, target) == ["a.yaml"]


def test_a_key_that_was_never_rendered_does_not_warn(fork):
    rendered_fork(fork)
    assert warned_files(fork, "p@v1.0.1") == []


def nested_fork(fork, resource, *mutators):
    fork.release(texts({"db/a.yaml": resource}), "db-1")
    files = {"Kptfile": kptfile(*mutators), CONTEXT: context("prod")}
    fork.release(texts(files) | {"db/a.yaml": None}, "v1.0.0")
    fork.get("v1.0.0")
    fork.ok("get", f"{fork.address}/db@db-1", "p/db")
    fork.ok("render", "p")
    fork.edit({})


def test_a_parents_new_step_that_overwrites_a_hand_edit_of_a_subpackage_collides(fork):
    nested_fork(fork, with_desk("front", "unset")["a.yaml"], LABELS)
    fork.edit({"db/a.yaml": fork.read("db/a.yaml").replace("unset", "gold")})
    fork.release(texts({"Kptfile": kptfile(LABELS, NOTES)}), "v1.0.1")
    report = json.loads(fork.ok("update", "p@v1.0.1", "--render", "--dry-run", "--format=json"))
    assert [d["file"] for d in report["decisions"] if d["kind"] == "collision"] == ["db/a.yaml"]


def test_a_new_resource_that_a_parents_pipeline_moves_is_in_no_stale_namespace(fork):
    inner = {f"db/{name}.yaml": config_map(name) for name in "ab"}
    moving = {"image": NAMESPACE["image"], "configMap": {"namespace": "prod"}}
    nested_fork(fork, inner["db/a.yaml"], moving)
    fork.release(texts(inner), "db-2")
    fork.edit({"db/Kptfile": fork.read("db/Kptfile").replace("db-1", "db-2", 1)})
    assert "stale-namespace" in fork.ok("update", "p", "--dry-run")
    assert warned_files(fork, "p") == []


def test_the_report_shows_the_changes_of_a_resource_that_rendering_moves(fork):
    files = {"Kptfile": kptfile(NAMESPACE), CONTEXT: context("prod")}
    fork.release(texts(files | {"a.yaml": config_map("a", soup="leek")}), "v1.0.0")
    fork.get("v1.0.0")
    fork.release(texts({"a.yaml": config_map("a", soup="onion")}), "v1.0.1")
    assert "leek → onion" in fork.ok("update", "p@v1.0.1", "--render")


def test_choose_is_advised_before_render_if_upstream_replaced_a_setting(fork):
    rendered_fork(fork, "side")
    fork.release(texts(with_desk("back")), "v1.0.2")
    report = json.loads(fork.ok("update", "p@v1.0.2", "--format=json"))
    [hint] = {w["hint"] for w in report["warnings"] if w["check"] == "render-pending"}
    assert re.findall("`pkgupdate (.*?)`", hint) == ["choose p", "render p"]
    fork.ok("choose", "p", "--on-conflict=local")
    fork.ok("render", "p")
    assert "desk: side" in fork.read("a.yaml")


def test_a_render_adds_no_merge_comments_that_are_turned_off(fork, monkeypatch):
    monkeypatch.setenv("PKGUPDATE_MERGE_COMMENTS", "false")
    files = {"Kptfile": kptfile(NAMESPACE), CONTEXT: context("prod")}
    fork.release(texts(files | {"a.yaml": config_map("a", soup="leek")}), "v1.0.0")
    fork.get("v1.0.0")
    fork.release(texts({"a.yaml": config_map("a"), "b.yaml": config_map("b")}), "v1.0.1")
    fork.ok("update", "p@v1.0.1", "--render")
    assert "namespace: prod" in fork.read("b.yaml")
    assert "kpt-merge" not in fork.read("a.yaml") + fork.read("b.yaml")


def test_a_step_that_copies_the_locked_version_gets_the_new_one(fork):
    copy = replacements("p", "upstreamLock.git.ref")
    copy["replacements"][0]["source"]["kind"] = "Kptfile"
    del copy["replacements"][0]["source"]["name"]
    files = {"Kptfile": kptfile(COPY), "copy.yaml": copy, "a.yaml": config_map("a", town="none")}
    fork.release(texts(files), "v1.0.0")
    fork.get("v1.0.0")
    fork.ok("render", "p")
    fork.edit({})
    fork.release(texts({"b.yaml": config_map("b", town="none")}), "v1.0.1")
    fork.ok("update", "p@v1.0.1", "--render")
    assert all("town: v1.0.1" in fork.read(name) for name in ("a.yaml", "b.yaml"))


def test_an_example_in_a_readme_gets_no_merge_comment():
    def version(title):
        files = texts({"Kptfile": kptfile(NAMESPACE), CONTEXT: context("prod")})
        files |= texts({"a.yaml": config_map("a")})
        example = texts({"example": config_map("a", {"namespace": "prod"})})["example"]
        files["README.md"] = example + f"# {title}\n"
        return MemoryTree({path: text.encode() for path, text in files.items()})

    result, _ = update(version("Shop"), version("Store"), rendered(version("Shop")))
    assert result.read("README.md") == version("Store").read("README.md")


def test_a_parents_step_acts_once_on_a_subpackage_over_three_updates(fork):
    fork.release(texts({"db/a.yaml": config_map("a", town="near")}), "db-0")
    fork.release(texts(APPENDING) | {"db/a.yaml": None}, "v1.0.0")
    fork.get("v1.0.0")
    fork.ok("get", f"{fork.address}/db@db-0", "p/db")
    fork.ok("render", "p")
    for number in (1, 2, 3):
        inner = {f"db/{name}.yaml": config_map(name, town="near") for name in "abcd"[: number + 1]}
        fork.release(texts(inner), f"db-{number}")
        kptfile_text = fork.read("db/Kptfile").replace(f"db-{number - 1}", f"db-{number}", 1)
        fork.edit(
            {"db/Kptfile": kptfile_text, "db/a.yaml": fork.read("db/a.yaml") + f"n{number}: x\n"}
        )
        report = json.loads(fork.ok("update", "p", "--render", "--format=json"))
        assert report["warnings"] == []
        assert all("town: near-Alder\n" in fork.read(path) for path in (*inner, "menu.yaml"))


def test_a_setting_that_upstream_adopts_is_not_lost():
    def version(size, town):
        setters = config_map("setters", LOCAL_CONFIG, cup=size)
        step = {"image": SETTERS["image"], "configPath": "setters.yaml"}
        files = texts(
            {"Kptfile": kptfile(step), "setters.yaml": setters, "a.yaml": config_map("a")}
        )
        field = f"data:\n  order: unset # kpt-set: {town}-${{cup}}"
        files["a.yaml"] = files["a.yaml"].replace("data: {}", field)
        return MemoryTree({path: text.encode() for path, text in files.items()})

    local = rendered(version("large", "alder"))
    result, findings = update(version("small", "alder"), version("large", "birch"), local)
    assert (parsed(result)["a.yaml"]["data"], findings) == ({"order": "birch-large"}, [])


@pytest.mark.usefixtures("processes")
@needs_starlark
def test_what_a_script_keeps_in_a_local_config_is_no_hand_edit():
    def version(city, greeting):
        source = f"""
data = {{r["metadata"]["name"]: r.get("data") for r in ctx.resource_list["items"]}}
data["store"]["text"] = "{greeting} " + data["place"]["city"]"""
        script = {"image": "starlark:v0.5.0", "configMap": {"source": source}}
        files = {"place.yaml": config_map("place", LOCAL_CONFIG, city=city)}
        files["store.yaml"] = config_map("store", LOCAL_CONFIG, text="unset")
        return tree(files | {"Kptfile": kptfile(script)})

    local = rendered(version("Cedar", "Hello"))
    result, findings = update(version("Alder", "Hello"), version("Alder", "Welcome"), local)
    assert (parsed(result)["store.yaml"]["data"], findings) == ({"text": "Welcome Cedar"}, [])


def with_size(setting, value, comment=" # kpt-set: ${cup}"):
    step = SETTERS | {"configMap": {"cup": setting}}
    files = texts({"Kptfile": kptfile(step), "a.yaml": config_map("a")})
    files["a.yaml"] = files["a.yaml"].replace("data: {}", f"data:\n  cup: {value}{comment}")
    return MemoryTree({path: text.encode() for path, text in files.items()})


@pytest.mark.integration
@pytest.mark.parametrize(
    ("value", "upstream", "findings"),
    [
        pytest.param("large", with_size("small", "small", ""), ["render-differs"], id="no setter"),
        pytest.param("large", with_size("small", "unset"), [], id="output"),
        pytest.param("huge", with_size("small", "small"), ["render-differs"], id="hand edit"),
        pytest.param("small", with_size("small", "small"), [], id="as shipped"),
        pytest.param("large", with_size("tiny", "tiny"), ["edit-edit"], id="collision explains it"),
    ],
)
def test_a_change_is_judged_by_where_the_old_value_came_from(value, upstream, findings):
    assert update(with_size("small", "small"), upstream, with_size("large", value))[1] == findings


LIMIT_WEB = """
for r in ctx.resource_list["items"]:
  for c in r["template"]["spec"]["containers"] if "template" in r else []:
    if c["name"] == "web":
      c["tty"] = True"""
MARK_ALL = LIMIT_WEB.replace('c["name"] == "web"', "True").replace("tty", "stdin")


@pytest.mark.usefixtures("processes")
@needs_starlark
@pytest.mark.parametrize(
    ("sources", "names", "warns"),
    [
        pytest.param([LIMIT_WEB], ["log"], False, id="removed"),
        pytest.param([LIMIT_WEB], ["log", "app"], True, id="successor"),
        pytest.param([LIMIT_WEB, MARK_ALL], ["log", "app"], True, id="one of two steps misses it"),
        pytest.param([MARK_ALL], ["log", "app"], False, id="the step reaches it"),
    ],
)
def test_a_local_step_should_reach_the_successor_of_an_item(sources, names, warns):
    def version(names, *mutators):
        spec = {"containers": [{"name": name, "image": f"{name}:1"} for name in names]}
        pod = {"apiVersion": "v1", "kind": "PodTemplate", "metadata": {"name": "shop"}}
        pod["template"] = {"spec": spec}
        return tree({"Kptfile": kptfile(*mutators), "pod.yaml": pod})

    steps = [{"image": "starlark:v0.5.0", "configMap": {"source": source}} for source in sources]
    local = rendered(version(["log", "web"], *steps))
    settings = PackageSettings(render=BUILT_IN)
    _, plan = planned(version(["log", "web"]), version(names), local, settings)
    assert (plan.collisions, [w.check for w in plan.warnings]) == ([], ["render-differs"] * warns)
    assert all("of starlark sets tty in this item" in w.message for w in plan.warnings)


def test_a_pipeline_that_only_the_update_breaks_is_an_error():
    broken = APPENDING | {"copy.yaml": replacements("nowhere", "data.city")}
    with pytest.raises(PackageError, match="apply-replacements"):
        update(tree(APPENDING), tree(broken), rendered(tree(APPENDING)))


ON_FRONT = NOTES | {"selectors": [{"labels": {"tier": "front"}}]}
FRONT = {"labels": {"tier": "front"}}


@pytest.mark.integration
@pytest.mark.parametrize(
    ("upstream", "findings"),
    [
        pytest.param(
            {"a.yaml": config_map("a", FRONT | {"annotations": {"team": "blue"}}, soup="leek")},
            [],
            id="a new key in the map that the step added",
        ),
        pytest.param(
            {"a.yaml": config_map("a", {"labels": {"tier": "back"}}, soup="leek")},
            ["stale-override", "render-differs"],
            id="the step no longer selects it",
        ),
        pytest.param(
            {"b.yaml": config_map("b", FRONT, hours="9 to 5", days="all")},
            [],
            id="the step reaches the resource that replaces it",
        ),
    ],
)
def test_a_field_that_a_local_step_adds_warns_only_if_it_is_lost(upstream, findings):
    original = {"Kptfile": kptfile(), "a.yaml": config_map("a", FRONT, soup="leek")}
    local = rendered(tree(original | {"Kptfile": kptfile(ON_FRONT)}))
    assert update(tree(original), tree({"Kptfile": kptfile()} | upstream), local)[1] == findings


def test_a_resource_of_a_different_kind_is_no_successor():
    original = {"Kptfile": kptfile(), "a.yaml": config_map("a", FRONT, soup="leek")}
    account = {"apiVersion": "v1", "kind": "ServiceAccount", "metadata": {"name": "robot"}}
    local = rendered(tree(original | {"Kptfile": kptfile(ON_FRONT)}))
    for added, findings in ((account, []), (config_map("b", days="all"), ["render-differs"])):
        upstream = {"Kptfile": kptfile(), "b.yaml": added}
        # The step's selector matches nothing any more, which has its own warning.
        assert update(tree(original), tree(upstream), local)[1] == ["stale-override", *findings]


def test_a_collision_on_a_deleted_key_explains_no_lost_setting():
    def with_menu(package, **data):
        return changed_tree(
            package, changes_between(EMPTY_TREE, tree({"m.yaml": config_map("m", **data)}))
        )

    original = with_menu(with_size("small", "small"), soup="leek")
    upstream = with_menu(with_size("small", "small", ""), soup="small")
    local = with_menu(with_size("large", "large"), tea="green")
    assert update(original, upstream, local)[1] == ["edit-delete", "render-differs"]


@pytest.mark.parametrize(("fetched", "stays"), [("metadata:", False), (COMMENT, True)])
def test_only_merge_comments_that_a_render_added_are_taken_out(fetched, stays):
    files = MemoryTree({"a.yaml": fetched.encode()})
    version = RenderedVersion(files)
    merge = RenderedMerge(
        Sides(files, files, files), LocalRender(version, files, False), version, None
    )
    commented = FileChange("a.yaml", None, FileState.whole(FileKind.FILE, COMMENT.encode()))
    assert (b"kpt-merge" in merge.without_added_comments(commented).after.content) is stays
    binary = FileChange("logo.png", None, FileState.whole(FileKind.FILE, b"\x89PNG\xff\0"))
    for change in (FileChange("a.yaml", commented.after, None), binary):
        assert merge.without_added_comments(change) == change
