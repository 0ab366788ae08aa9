"""An update asks for a render if the package's functions would change upstream's additions."""

import json
import random
from pathlib import Path

import pytest
import yaml

import pkgupdate
from tests.builds.conftest import Site
from tests.support.command_fixtures import isolated_home, run
from tests.support.upstream_repo import config_map, kptfile

__all__ = ["isolated_home", "run"]

PIPELINE = "pipeline:\n  mutators:\n  - {image: set-annotations:v0.1.4, configMap: {team: a}}\n"


@pytest.mark.parametrize("is_rendered", [True, False])
def test_additions_to_a_rendered_package_need_a_render(tmp_path, run, monkeypatch, is_rendered):
    site = Site(tmp_path, run, monkeypatch)
    original = {"Kptfile": kptfile("base", more=PIPELINE), "a.yaml": config_map("a", k="v")}
    # A step that upstream leaves alone would act as a rule, and need no render.
    changed = kptfile("base", more=PIPELINE.replace("team: a", "team: b"))
    site.prepare(original, {"Kptfile": changed, "b.yaml": config_map("b", k="v")}, {})
    if is_rendered:
        assert run("render", "base").code == 0
        site.use.commit({})
    pending = [("render-pending", file) for file in ("Kptfile", "a.yaml", "b.yaml")]
    assert [w[:2] for w in site.warnings()] == pending * is_rendered
    assert site.warnings("--render") == []


def test_function_that_upstream_adds_asks_for_no_render(tmp_path, run, monkeypatch):
    site = Site(tmp_path, run, monkeypatch)
    unused = "pipeline:\n  mutators:\n  - {image: apply-setters:v0.2.0, configMap: {a: b}}\n"
    upstream = {"Kptfile": kptfile("base", more=PIPELINE), "b.yaml": config_map("b", k="v")}
    site.prepare({"Kptfile": kptfile("base", more=unused)}, upstream, {})
    assert site.warnings() == []


NAMESPACE = {"image": "set-namespace:v0.4.1", "configMap": {"namespace": "shop"}}
SETTERS = {"image": "apply-setters:v0.2", "configMap": {"pool": "tools"}}
SOURCE = 'for r in ctx.resource_list["items"]: r.get("data", {})["seen"] = "once"'
SCRIPT = {"image": "starlark:v0.5.0", "configMap": {"source": SOURCE}}
PLACEHOLDER = "  pool: unset # kpt-set: ${pool}\n"


@pytest.fixture
def site(tmp_path, run, monkeypatch, processes):
    monkeypatch.setattr("pkgupdate.functions.kpt_render._kpt_renderer", lambda allow_exec: None)
    return Site(tmp_path, run, monkeypatch)


def with_steps(*mutators, validators=()):
    pipeline = {"mutators": mutators, "validators": validators}
    return kptfile("base", more=yaml.safe_dump({"pipeline": pipeline}))


def prepare(site, text, *, is_rendered=True, upstream=None):
    original = {"Kptfile": text, "a.yaml": config_map("a", k="v") + PLACEHOLDER}
    site.prepare(original, upstream or {"b.yaml": config_map("b", k="v") + PLACEHOLDER}, {})
    if is_rendered:
        assert site.run("render", "base").code == 0
        site.use.commit({})


def needs_render(plan):
    details = {reason.cause or reason.check for reason in pkgupdate.verdict_of(plan).reasons}
    return bool(details & {"function-skipped", "render-pending"})


@pytest.mark.parametrize(
    ("steps", "is_rendered", "standard", "strict"),
    [
        ([NAMESPACE, SCRIPT], True, True, True),
        ([NAMESPACE, SCRIPT], False, False, False),
        ([SCRIPT], True, True, True),
        ([SCRIPT], False, False, True),
        (
            [SETTERS, SCRIPT | {"configMap": {"source": SOURCE.replace("seen", "pool")}}],
            True,
            True,
            True,
        ),
        ([NAMESPACE, SCRIPT | {"selectors": [{"name": "a"}]}], True, False, False),
        ([NAMESPACE, {"exec": "pkgupdate fn"}], True, False, False),
    ],
)
def test_a_step_that_was_not_tried_needs_a_review(
    site, monkeypatch, steps, is_rendered, standard, strict
):
    prepare(site, with_steps(*steps), is_rendered=is_rendered)
    assert not needs_render(pkgupdate.plan("base", "v2", verdict="strict", render="true"))
    monkeypatch.delattr("pkgupdate.functions.starlark.run_script")  # a plain update runs none
    assert needs_render(pkgupdate.plan("base", "v2")) is standard
    assert needs_render(pkgupdate.plan("base", "v2", verdict="strict")) is strict


def test_a_copy_that_porch_made_seems_rendered(site):
    prepare(site, with_steps(SCRIPT))
    context = config_map("kptfile.kpt.dev", **{"package-path": "base"})
    site.use.commit({"base/package-context.yaml": context})
    assert needs_render(pkgupdate.plan("base", "v2"))


def test_a_change_to_no_resource_needs_no_render(site):
    prepare(site, with_steps(NAMESPACE, SCRIPT), upstream={"README.md": "Hello\n"})
    assert not needs_render(pkgupdate.plan("base", "v2", verdict="strict"))


@pytest.mark.parametrize(
    "image", ["set-namespace:latest", "mirror.example/fn/set-namespace:v0.4.9"]
)
def test_a_step_acts_as_a_rule_whenever_render_would_run_it(site, monkeypatch, image):
    monkeypatch.setenv("PKGUPDATE_FUNCTION_MIRRORS", "mirror.example/fn/")
    prepare(site, with_steps(NAMESPACE | {"image": image}))
    assert not needs_render(pkgupdate.update("base", "v2", verdict="strict"))
    assert "namespace: shop" in Path("base/b.yaml").read_text()


@pytest.mark.parametrize(("is_rendered", "pool"), [(True, "tools"), (False, "unset")])
def test_default_setters_reach_additions_to_a_rendered_copy(site, is_rendered, pool):
    prepare(site, with_steps(SETTERS), is_rendered=is_rendered)
    assert not needs_render(pkgupdate.update("base", "v2"))
    assert f"pool: {pool} #" in Path("base/b.yaml").read_text()


def test_validators_warn_or_are_named_and_change_nothing(site):
    failing = SCRIPT | {"configMap": {"source": 'fail("no owner")'}}
    prepare(site, with_steps(NAMESPACE, validators=[SCRIPT, failing, {"image": "kubeval:v0.3"}]))
    assert "seen" not in Path("base/a.yaml").read_text()
    for report in (
        site.report("--render"),
        json.loads(site.run("render", "base", "--format=json").out),
    ):
        (warning,) = report["warnings"]
        assert warning["check"] == "validator-failed" and "no owner" in warning["message"]
        assert "skipped the validator kubeval" in str(report["notes"])


def test_a_failed_validator_is_always_printed_and_can_fail_a_render(site):
    failing = SCRIPT | {"configMap": {"source": 'fail("no owner")'}}
    prepare(site, with_steps(NAMESPACE, validators=[failing]), is_rendered=False)
    refused = site.run("render", "base", "--fail-on-warning")
    assert refused.code == 3 and "no owner" in refused.out
    assert "shop" not in Path("base/a.yaml").read_text()
    for flag in ("-q", "-qq", "--format=diff", "--format=mutations", "--format=markdown"):
        done = site.run("render", "base", flag)
        assert done.code == 0 and "no owner" in done.out + done.err
        assert "already rendered" not in done.out


def test_a_validator_that_cannot_run_fails_a_gate(site):
    prepare(site, with_steps(NAMESPACE, validators=[{"image": "kubeval:v0.3"}]))
    refused = site.run("render", "base", "--fail-on-warning", "-q")
    assert refused.code == 3 and "kubeval cannot run" in refused.err
    assert site.run("render", "base", "--fail-on-warning", "--best-effort").code == 0
    assert site.run("render", "base").code == 0


@pytest.mark.parametrize("field", [{"when": "false"}, {"unless": "true"}])
def test_setters_that_upstream_restricts_do_not_reach_additions(site, field):
    added = config_map("b", k="v") + PLACEHOLDER
    upstream = {"Kptfile": with_steps(SETTERS | field), "b.yaml": added}
    prepare(site, with_steps(SETTERS), upstream=upstream)
    pkgupdate.update("base", "v2")
    assert "pool: unset" in Path("base/b.yaml").read_text()


@pytest.mark.parametrize("seed", range(16))
@pytest.mark.sweep(6)
def test_a_strict_update_leaves_a_copy_rendered_or_asks_for_a_render(site, seed):
    rng = random.Random(seed)
    labels = {"image": "set-labels", "tag": "~0.2", "configMap": {"team": "blue"}}
    selections = [{}, {}, {"selectors": [{"kind": "ConfigMap"}]}, {"exclude": [{"name": "a"}]}]
    chosen = rng.sample([NAMESPACE, SETTERS, SCRIPT, labels], rng.randint(2, 3))
    added, *steps = (step | rng.choice(selections) for step in chosen)
    changes = [
        ("Kptfile", with_steps(*steps, added)),
        ("a.yaml", config_map("a", k="w", seen="never") + PLACEHOLDER),
        ("b.yaml", config_map("b", k="v") + PLACEHOLDER),
    ]
    prepare(site, with_steps(*steps), upstream=dict(rng.sample(changes, rng.randint(1, 2))))
    plan = pkgupdate.update("base", "v2", verdict="strict")
    assert needs_render(plan) or site.run("render", "base", "--dry-run", "--exit-code").code == 0
