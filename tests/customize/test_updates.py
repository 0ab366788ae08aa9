"""Updates of a copy that has `customize` rules."""

import json
import shutil
from pathlib import Path

import pytest
import yaml

from pkgupdate.krm.function import run_function
from pkgupdate.settings.customization import Customization
from tests.support.customized_copy import (
    LABEL_RULE,
    MIRROR,
    MIRROR_RULE,
    NAMESPACE_RULE,
    Copy,
    config_map,
    deployment,
    policy,
    release,
    stops,
)
from tests.support.upstream_repo import git

RULES = NAMESPACE_RULE, MIRROR_RULE, LABEL_RULE


def test_additions_arrive_customised_and_deletions_do_not_collide(copy: Copy) -> None:
    copy.start(*RULES)
    copy.edit("speaker.yaml", "replicas: 1", "replicas: 5")
    report = copy.update("v2")
    assert stops(report) == []
    assert copy.namespaces() == {"platform"}
    assert not Path("p/only-1.yaml").exists()
    assert "example.com/team: net" in copy.read("only-2.yaml")
    assert "# kpt-merge: lb/only-2" in copy.read("only-2.yaml")
    assert "replicas: 5" in copy.read("speaker.yaml")
    images = f"{MIRROR}/docker.io/lb/speaker:v2, {MIRROR}/quay.io/lb/controller:v2"
    assert f"new to the mirror: {images}" in report["notes"]


def test_exceptions_survive_as_edits(copy: Copy) -> None:
    copy.start(*RULES)
    copy.edit("controller.yaml", f"{MIRROR}/", "")
    copy.edit("speaker.yaml", "  labels:\n    example.com/team: net\n", "")
    assert stops(copy.update("v2")) == []
    assert "image: quay.io/lb/controller:v2" in copy.read("controller.yaml")
    assert "team" not in copy.read("speaker.yaml")


def test_a_renamed_resource_keeps_following_upstream(copy: Copy) -> None:
    copy.start(NAMESPACE_RULE)
    copy.edit("speaker.yaml", "  name: speaker", "  name: announcer")
    assert stops(copy.update("v2")) == []
    assert "name: announcer" in copy.read("speaker.yaml")
    assert "speaker:v2" in copy.read("speaker.yaml")


def test_a_rule_can_be_added_changed_and_removed(copy: Copy) -> None:
    copy.start()
    copy.edit("speaker.yaml", "replicas: 1", "replicas: 5")
    copy.edit("controller.yaml", "quay.io/lb/controller", "builds.example.org/fork")
    copy.local.commit({"p/own.yaml": config_map("own")})
    before = {path: path.read_text() for path in Path("p").iterdir()}

    copy.declare(*RULES)
    report = copy.update("v1")
    assert "rule now applied: namespace lb → platform" in report["notes"]
    assert copy.namespaces() == {"platform"}
    assert f"{MIRROR}/docker.io/lb/speaker:v1" in copy.read("speaker.yaml")
    assert "builds.example.org/fork" in copy.read("controller.yaml")

    copy.declare("namespaces: {lb: edge}")
    assert "rule no longer applied: label example.com/team: net" in copy.update("v1")["notes"]
    assert copy.namespaces() == {"edge"}

    copy.declare()
    copy.update("v1")
    assert {path: path.read_text() for path in Path("p").iterdir()} == before


def test_a_removed_namespace_field_comes_back_with_upstreams_value(copy: Copy) -> None:
    copy.start('namespaces: {lb: ""}')
    assert copy.namespaces() == set()
    copy.edit("speaker.yaml", "replicas: 1", "replicas: 5")
    copy.declare(NAMESPACE_RULE)
    copy.update("v2")
    assert all("namespace: platform" in path.read_text() for path in Path("p").glob("*.yaml"))
    assert copy.read("speaker.yaml").count("replicas") == 1
    assert "replicas: 5" in copy.read("speaker.yaml")


def test_declaring_what_the_copy_follows_already_is_quiet(copy: Copy) -> None:
    copy.start()
    copy.edit("*.yaml", "namespace: lb", "namespace: platform")
    copy.declare(NAMESPACE_RULE)
    assert stops(copy.update("v2")) == []
    assert copy.namespaces() == {"platform"}


@pytest.mark.parametrize(
    ("old", "new"), [("namespace: lb", "namespace: platform"), ("quay.io", f"{MIRROR}/quay.io")]
)
def test_a_rule_that_was_followed_in_part_warns(copy: Copy, old: str, new: str) -> None:
    copy.start()
    copy.edit("controller.yaml", old, new)
    copy.declare(*RULES)
    assert "new-rule" in stops(copy.update("v2"))
    assert copy.namespaces() == {"platform"}


def test_a_move_to_an_unmapped_namespace_collides(copy: Copy) -> None:
    copy.start(NAMESPACE_RULE, releases=1)
    copy.publish("v2", release(1, "lb-system"))
    report = copy.update("v2")
    assert "collision" in stops(report)
    assert any("add `lb-system: platform`" in note for note in report["notes"])
    copy.declare("namespaces: {lb: platform, lb-system: platform}")
    copy.update("v2")
    assert copy.namespaces() == {"platform"}


def test_a_dns_name_in_the_old_namespace_warns(copy: Copy) -> None:
    copy.start(NAMESPACE_RULE, releases=1)
    copy.publish("v2", release(1) | {"config.yaml": config_map("config", value="api.lb.svc")})
    assert stops(copy.update("v2")) == ["stale-namespace"]


def test_an_image_that_leaves_the_mirrored_prefix_warns(copy: Copy) -> None:
    copy.start(f"registries: {{quay.io: {MIRROR}}}", releases=1)
    moved = deployment("controller", "ghcr.io/lb-io/controller:v2")
    copy.publish("v2", release(1) | {"controller.yaml": moved})
    assert stops(copy.update("v2")) == ["unmirrored-image"]
    assert "ghcr.io" not in next(Path().rglob("controller.yaml")).read_text()


def test_upstream_can_neither_ship_nor_add_rules(copy: Copy) -> None:
    copy.publish("v1", release(1) | {"pkgupdate.yaml": policy("namespaces: {lb: theirs}")})
    copy.publish("v2", release(2) | {"pkgupdate.yaml": policy("namespaces: {lb: other}")})
    copy.get(NAMESPACE_RULE)
    copy.update("v2", "--on-conflict", "upstream")
    assert "customize" not in copy.read("pkgupdate.yaml")
    assert copy.namespaces() == {"platform"}


def test_the_nearest_rule_wins(copy: Copy) -> None:
    copy.start(*RULES)
    copy.local.commit({"p/pkgupdate.yaml": policy("namespaces: {lb: edge}")})
    copy.update("v2")
    assert copy.namespaces() == {"edge"}
    assert MIRROR in copy.read("speaker.yaml")


@pytest.mark.parametrize("strategy", ["fast-forward", "force-delete-replace", "copy-merge"])
def test_other_strategies_keep_the_rules(copy: Copy, strategy: str) -> None:
    copy.start(*RULES)
    copy.update("v2", "--strategy", strategy)
    assert copy.namespaces() == {"platform"}
    assert f"{MIRROR}/docker.io/lb/speaker:v2" in copy.read("speaker.yaml")


def test_diff_and_blame_show_only_real_edits(copy: Copy) -> None:
    copy.start(*RULES)
    copy.edit("speaker.yaml", "replicas: 1", "replicas: 5")
    text = copy.run("diff", "p").out
    assert text.count("namespace lb → platform") == 1
    assert "1 difference in 1 resource" in text
    assert json.loads(copy.run("diff", "p", "--format", "json").out)["customize"]["labels"]
    assert "upstream" in copy.run("blame", "p", "Deployment", "speaker", "image").out
    assert "upstream" not in copy.run("blame", "p", "Deployment", "speaker", "replicas").out


def test_remember_stores_the_rules_and_keeps_the_exceptions(copy: Copy) -> None:
    copy.start(releases=3)
    copy.edit("*.yaml", "namespace: lb", "namespace: platform")
    copy.edit("controller.yaml", "quay.io", f"{MIRROR}/quay.io")
    report = copy.update("v2", "--remember")
    assert stops(report) == []
    assert "remembered in pkgupdate.yaml: namespace lb → platform" in report["notes"]
    assert f"quay.io: {MIRROR}/quay.io" in copy.read("pkgupdate.yaml")
    assert stops(copy.update("v3")) == []
    assert copy.namespaces() == {"platform"}
    assert "image: lb/speaker:v3" in copy.read("speaker.yaml")
    copy.edit("*.yaml", "  namespace: platform\n", "  namespace: platform\n  labels: {a: b}\n")
    copy.update("v3", "--remember")
    assert "a: b" in copy.read("pkgupdate.yaml")
    assert "lb: platform" in copy.read("pkgupdate.yaml")


def test_choose_repeats_an_update_that_remembered(copy: Copy) -> None:
    copy.start()
    copy.edit("*.yaml", "namespace: lb", "namespace: platform")
    copy.edit("speaker.yaml", "speaker:v1", "speaker:v9")
    assert copy.run("update", "p@v2", "--remember").code == 0
    done = copy.run("choose", "p", "--on-conflict", "local")
    assert done.code == 0, done.err
    assert "speaker:v9" in copy.read("speaker.yaml")
    assert "lb: platform" in copy.read("pkgupdate.yaml")
    assert copy.namespaces() == {"platform"}


def adopt_moved_copy(copy: Copy, *flags: str) -> str:
    for number in (1, 2, 3):
        copy.publish(f"v{number}", release(number))
    copy.local.commit({f"p/{name}": text for name, text in release(1, "platform").items()})
    done = copy.run("adopt", "p", copy.address, "--original", "v1", *flags)
    assert "namespace lb → platform" in done.out
    copy.local.commit({})
    return done.out


@pytest.mark.parametrize("flags", [[], ["--remember"]], ids=["Kptfile", "policy"])
def test_the_rules_that_adopt_finds_last(copy: Copy, flags: list[str]) -> None:
    assert "Local changes: none" in adopt_moved_copy(copy, *flags)
    assert Path("p/pkgupdate.policy").exists() == bool(flags)
    for version in ("v2", "v3"):
        assert stops(copy.update(version)) == []
        assert copy.namespaces() == {"platform"}


def test_adopting_again_can_decline_the_rules(copy: Copy) -> None:
    adopt_moved_copy(copy)
    done = copy.run("adopt", "p", "--original", "v1", "--no-remember")
    assert "Rules that --remember would store" in done.out
    assert "customized" not in copy.read("Kptfile")


def test_remember_moves_the_rules_of_adopt_to_the_policy(copy: Copy) -> None:
    adopt_moved_copy(copy)
    assert stops(copy.update("v2", "--remember")) == []
    assert "lb: platform" in copy.read("pkgupdate.policy")
    assert "inferred" not in copy.read("Kptfile")


def test_a_policy_overrides_the_rules_of_adopt(copy: Copy) -> None:
    adopt_moved_copy(copy)
    copy.local.commit({"pkgupdate.policy": policy("namespaces: {lb: edge}")})
    copy.update("v2")
    assert copy.namespaces() == {"edge"}
    assert "inferred" not in copy.read("Kptfile")


def test_a_policys_mirror_for_all_registries_overrides_an_inferred_one() -> None:
    inferred = Customization({"lb": "edge"}, {"quay.io/lb": "old.example.com"})
    for prefix in ("*", "quay.io"):
        declared = Customization(registries={prefix: MIRROR})
        assert inferred.left_open_by(declared) == Customization({"lb": "edge"})
    assert inferred.left_open_by(Customization(registries={"quay.io/l": MIRROR})) == inferred


def test_a_new_base_keeps_the_exceptions_to_a_rule(copy: Copy) -> None:
    copy.declare(*RULES)
    for number in (1, 2):
        copy.publish(f"v{number}", release(number))
    assert copy.run("get", f"{copy.address}@v1", "p").code == 0
    copy.local.commit({"p/speaker.yaml": release(1)["speaker.yaml"]})
    assert copy.run("adopt", "p", "--original", "v1").code == 0
    copy.local.commit({})
    copy.update("v2")
    assert copy.namespaces() == {"platform", "lb"}


def test_a_new_base_for_a_generated_package_needs_its_output(copy: Copy, tmp_path: Path) -> None:
    (tmp_path / "1.yaml").write_text("---\n".join(release(1).values()))
    assert copy.run("get", "--from", tmp_path / "1.yaml", "p").code == 0
    copy.local.commit({})
    refused = copy.run("adopt", "p", "--original", "v0")
    assert refused.code == 2 and "--from" in refused.err
    assert copy.run("adopt", "p", "--original", "v0", "--from", tmp_path / "1.yaml").code == 0


def test_a_generated_package_follows_the_rules(copy: Copy, tmp_path: Path) -> None:
    copy.declare(*RULES)
    for number in (1, 2):
        (tmp_path / f"{number}.yaml").write_text("---\n".join(release(number).values()))
    assert copy.run("get", "--from", tmp_path / "1.yaml", "p").code == 0
    copy.local.commit({})
    assert stops(copy.update("v2", "--from", str(tmp_path / "2.yaml"))) == []
    assert copy.namespaces() == {"platform"}
    assert "No differences" in copy.run("diff", "p").out


def test_a_stored_plan_and_a_walk_follow_the_rules(copy: Copy, tmp_path: Path) -> None:
    copy.start(releases=3)
    copy.declare(*RULES)
    assert copy.run("plan", "p@v2", "--output", tmp_path / "plan.json").code == 0
    assert copy.run("apply", tmp_path / "plan.json").code == 0
    copy.local.commit({})
    assert copy.run("update", "p@v3", "--walk").code == 0
    assert "name: only-3" in copy.read("only-3.yaml")
    assert copy.namespaces() == {"platform"}


@pytest.mark.parametrize("dry_run", [(), ("--dry-run",)])
def test_a_walk_keeps_the_rules_that_its_first_step_remembered(
    copy: Copy, dry_run: tuple[str, ...]
) -> None:
    copy.start(releases=3)
    copy.edit("*.yaml", "namespace: lb", "namespace: platform")
    report = copy.update("v3", "--walk", "--remember", *dry_run)
    assert report["notes"] == ["remembered in pkgupdate.yaml: namespace lb → platform"]
    assert copy.namespaces() == {"platform"}


def test_three_updates_two_branches_and_a_fresh_clone(
    copy: Copy, isolated_home: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    copy.start(*RULES, releases=4)
    git(copy.local.path, "switch", "-qc", "update")
    assert stops(copy.update("v2")) == []
    git(copy.local.path, "switch", "-q", "main")
    copy.edit("speaker.yaml", "replicas: 1", "replicas: 5")
    git(copy.local.path, "merge", "-q", "update", "-m", "merge")
    assert stops(copy.update("v3")) == []
    git(tmp_path, "clone", "-q", str(copy.local.path), "clone")
    shutil.rmtree(isolated_home)
    copy.local.path = tmp_path / "clone"
    monkeypatch.chdir(copy.local.path)
    assert stops(copy.update("v4")) == []
    assert copy.namespaces() == {"platform"}
    assert "1 difference in 1 resource" in copy.run("diff", "p").out


def test_a_rule_change_that_crosses_an_update_on_another_branch_is_reported(copy: Copy) -> None:
    copy.start(NAMESPACE_RULE, releases=1)
    copy.publish("v2", release(1) | {"new.yaml": config_map("new")})
    copy.publish("v3", release(3) | {"new.yaml": config_map("new")})
    git(copy.local.path, "switch", "-qc", "update")
    copy.update("v2")
    git(copy.local.path, "switch", "-q", "main")
    copy.declare("namespaces: {lb: edge}")
    copy.update("v1")
    git(copy.local.path, "merge", "-q", "update", "-m", "merge")
    notes = copy.update("v3")["notes"]
    assert any("ConfigMap new" in note and "`platform`" in note for note in notes)


def test_a_damaged_record_is_an_error(copy: Copy) -> None:
    copy.start(NAMESPACE_RULE)
    copy.edit("Kptfile", ": 2}", ": 9}")
    done = copy.run("update", "p@v2")
    assert "kptfile-broken" in done.err
    assert "pkgupdate.dev/customized" in done.err


@pytest.mark.parametrize(
    ("rule", "hint"),
    [
        ("namespace: {a: b}", "did you mean 'namespaces'"),
        ("namespaces: [a]", "must be a map"),
        ("namespaces: {a: B}", "UPSTREAM-NAMESPACE"),
        ("registries: {acme: m.io}", "full image name"),
        ("registries: {quay.io: 'ftp://m.io'}", "a host"),
        ("labels: {a: 1}", "in quotes"),
        ("labels: {a: b c}", "at most 63"),
        ("annotations: {a b: c}", "annotation key"),
    ],
)
def test_an_invalid_rule_is_refused_with_its_line(copy: Copy, rule: str, hint: str) -> None:
    copy.local.commit({"pkgupdate.yaml": policy(rule)})
    done = copy.run("get", f"{copy.address}@v1", "p")
    assert done.code != 0
    assert "pkgupdate.yaml:4" in done.err
    assert hint in done.err


PIPELINE = """\
pipeline:
  mutators:
  - image: gcr.io/kpt-fn/set-namespace:v0.4.1
    configMap: {namespace: platform}
  - image: gcr.io/kpt-fn/set-annotations:v0.1.4
    configMap: {owner: net}
"""


def test_a_rendered_package_takes_its_rules_from_the_pipeline(copy: Copy) -> None:
    copy.start()
    copy.local.commit({"p/Kptfile": copy.read("Kptfile") + PIPELINE})
    assert copy.run("render", "p").code == 0
    copy.local.commit({})
    assert stops(copy.update("v2")) == []
    assert copy.namespaces() == {"platform"}
    assert "owner: net" in copy.read("only-2.yaml")
    assert "# kpt-merge: lb/only-2" in copy.read("only-2.yaml")
    text = copy.run("diff", "p").out
    assert "function set-namespace" in text
    assert "speaker" not in text


@pytest.mark.parametrize("is_rendered", [False, True])
def test_an_unrendered_package_and_kpt_compat_get_no_rules(copy: Copy, is_rendered: bool) -> None:
    copy.start()
    copy.local.commit({"p/Kptfile": copy.read("Kptfile") + PIPELINE})
    if is_rendered:
        copy.run("render", "p")
        copy.local.commit({})
    copy.update("v2", *["--kpt-compat"] * is_rendered)
    assert "namespace: lb" in copy.read("only-2.yaml")


def test_the_krm_function_keeps_the_rules_of_a_parent_that_it_cannot_see(copy: Copy) -> None:
    copy.start(*RULES)
    items = []
    for path in sorted(Path("p").iterdir()):
        item = yaml.safe_load(path.read_text())
        annotations = item["metadata"].setdefault("annotations", {})
        annotations["internal.config.kubernetes.io/path"] = path.name
        items.append(item)
    config = {
        "apiVersion": "v1",
        "kind": "ConfigMap",
        "metadata": {"name": "c"},
        "data": {"ref": "v2"},
    }
    listed = {"apiVersion": "config.kubernetes.io/v1", "kind": "ResourceList", "items": items}
    output = run_function(yaml.safe_dump(listed | {"functionConfig": config}).encode())
    assert not output.has_failed, output.results
    updated = {item["metadata"]["name"]: item for item in yaml.safe_load(output.text)["items"]}
    assert updated["only-2"]["metadata"]["namespace"] == "platform"
    assert f"{MIRROR}/docker.io/lb/speaker:v2" in output.text
