"""Rules of the policy, `--where` and `--keep-local`, from the file to the report."""

import json
import re
import sys
from pathlib import Path
from typing import Any

import pytest

from pkgupdate.document.values import MISSING, Typed
from pkgupdate.errors import PolicyError
from pkgupdate.merge.decisions import Place, Then
from pkgupdate.merge.origin import Origin, ValueSource
from pkgupdate.merge.policy_rules import Asked, ConditionFailed
from pkgupdate.merge.sides import Sides
from pkgupdate.settings import conditions
from pkgupdate.settings.conditions import compile_policy_rule
from tests.support.example import git
from tests.support.program import Run
from tests.support.terminal import at_a_terminal

pytest.importorskip("cel_expr_python")

HEADER = "apiVersion: pkgupdate.dev/v1alpha1\nkind: UpdatePolicy\nmetadata:\n  name: p\n"
ASKED = Asked(
    Place("a/web.yaml", "apps/Deployment/shop/web", (("team", "blue"),)),
    ("spec", "replicas"),
    Sides(Typed("int", 1), Typed("int", 2), MISSING),
    "edit-delete",
    Origin(
        ValueSource.LOCAL,
        "c1",
        "Ann",
        "ann@sre.example.org",
        "2026-03-01T12:00:00+00:00",
        "Scale to 0",
    ),
)


@pytest.mark.parametrize(
    "condition",
    [
        'resource.group == "apps" && resource.kind == "Deployment" && resource.namespace == "shop"',
        'resource.name == "web" && resource.file.startsWith("a/")',
        'resource.labels["team"] == "blue" && !("x" in resource.labels)',
        'path == "spec.replicas" && rule == "edit-delete"',
        "original == 1 && upstream > 1 && local == null",
        'source == "local" && author.endsWith("@sre.example.org>") && author.startsWith("Ann ")',
        'time < timestamp("2026-03-02T00:00:00Z") && commit.subject.contains("Scale") && ref == ""',
    ],
)
def test_condition_can_read_the_change_and_its_resource(condition: str) -> None:
    assert compile_policy_rule(condition, Then.LOCAL, "r").holds(ASKED)


@pytest.mark.parametrize(
    ("condition", "why", "hint"),
    [
        ("path ==", "at character 8", "write it in CEL"),
        ('sorce == "local"', "there is no 'sorce', at character 1", "did you mean 'source'?"),
        ('resource.kin == ""', "there is no 'resource.kin'", "did you mean 'resource.kind'?"),
        ('path.endswith("x")', "there is no 'endswith'", "did you mean 'endsWith'?"),
        ("path", "it does not return a boolean", "use a comparison"),
        ("path == 1", "no matching overload", "write it in CEL"),
        ('open("/etc/passwd") == ""', "there is no 'open'", "known: "),
    ],
)
def test_invalid_condition_is_rejected_with_a_hint(condition: str, why: str, hint: str) -> None:
    with pytest.raises(PolicyError) as error:
        compile_policy_rule(condition, Then.LOCAL, "r")
    assert error.value.code == "bad-condition"
    assert why in error.value.why and error.value.hint.startswith(hint)


ENDLESS = "".join(f"[1,2,3,4,5,6,7,8,9].all({name}, " for name in "abcdefgh") + "true" + ")" * 8


@pytest.mark.parametrize(
    ("condition", "why"),
    [
        ('resource.labels["x"] == ""', 'Key not found in map : "x"'),
        ('upstream.startsWith("a")', "No matching overloads found : (int64).startsWith(string)"),
        ('int(resource.name + "secret") == 1', "it returned no boolean"),
        (ENDLESS, "it cannot be evaluated"),
    ],
)
def test_condition_error_hides_values(condition: str, why: str) -> None:
    """Also one that would take for ever; and no value stands in the reason."""
    with pytest.raises(ConditionFailed) as failure:
        compile_policy_rule(condition, Then.LOCAL, "r").holds(ASKED)
    assert str(failure.value) == why


def test_missing_cel_library_is_an_error(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setitem(sys.modules, "cel_expr_python", None)
    conditions._cel_environment.cache_clear()
    with pytest.raises(PolicyError, match="a library that is not installed"):
        compile_policy_rule("true", Then.LOCAL, "r")


def decided(run: Run, *options: str) -> tuple[int, dict[str, Any]]:
    """Return the exit code, and the decisions that a rule made, by path."""
    outcome = run("update", "shop@v2", "--dry-run", "--format=json", *options)
    found = {d["path"] or d["file"]: d for d in json.loads(outcome.out)["decisions"]}
    return outcome.code, {path: d for path, d in found.items() if "policyRule" in d}


def write_rules(shop: Path, *rules: tuple[str, str]) -> None:
    lines = [f"  - when: {json.dumps(when)}\n    then: {then}\n" for when, then in rules]
    (shop / "pkgupdate.yaml").write_text(f"{HEADER}rules:\n{''.join(lines)}")
    git(shop, "add", "-A")
    git(shop, "commit", "-qm", "Rules")


def test_rules_of_the_policy_file_decide_an_update(shop: Path, run: Run) -> None:
    """By who set a value, too; what collides names the commit that did."""
    replicas, image = "spec.replicas", "spec.template.spec.containers[name=redis].image"
    write_rules(
        shop,
        ('source == "local" && commit.subject == "ours"', "local"),
        (f"path == {json.dumps(image)}", "withhold"),
        ('resource.kind == "PodDisruptionBudget"', "skip"),
    )
    code, found = decided(run)
    assert code == 0
    assert found[image]["kind"] == "withheld"
    assert found[image]["policyRule"] == {"name": "rules[1]", "then": "withhold", "why": ""}
    ours = [d for d in found.values() if d["policyRule"]["name"] == "rules[0]"]
    assert ours and all(d["winner"] == "local" for d in ours)
    assert all(d["localOrigin"]["commit"]["subject"] == "ours" for d in ours if "localOrigin" in d)
    text = run("update", "shop@v2", "--dry-run").out
    assert re.search(r"\n  1 change +skipped by rules\[2\]\n", text)
    assert "PodDisruptionBudget" not in text
    assert replicas not in found


def test_a_rule_can_refuse_the_update(shop: Path, run: Run) -> None:
    before = (shop / "web.yaml").read_bytes()
    for then in ("fail", "ask"):  # nobody can be asked here
        write_rules(shop, ('resource.kind == "Deployment"', then))
        outcome = run("update", "shop@v2")
        assert outcome.code == 3
        assert "error[collisions]" in outcome.err and "rules[0]" in outcome.err
        assert (shop / "web.yaml").read_bytes() == before


def test_a_rule_can_ask_at_a_terminal(shop: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Also about what is no collision otherwise."""
    monkeypatch.setenv("TERM", "xterm")
    monkeypatch.delenv("CI", raising=False)
    write_rules(shop, ('path.endsWith("[name=redis].image")', "ask"))
    (image,) = re.findall("image: .*redis.*", (shop / "cache.yaml").read_text())
    code, shown = at_a_terminal(["update", "shop@v2", "-q"], "l\n")
    assert code == 0, shown
    assert "left open by rules[0]" in shown and shown.count("[q]uit") == 1
    assert image in (shop / "cache.yaml").read_text()
    assert "ref: v2" in (shop / "Kptfile").read_text()


def test_a_broken_rule_is_an_error_with_its_line(shop: Path, run: Run) -> None:
    write_rules(shop, ("true", "upstream"), ("pat == 1", "local"))
    assert "  at: shop/pkgupdate.yaml:8 rules[1]" in run("update", "shop@v2").err
    write_rules(shop, ("true", "upsteam"))
    assert "did you mean 'upstream'?" in run("update", "shop@v2").err


def test_where_option_selects_a_subset_of_changes(shop: Path, run: Run) -> None:
    assert run("update", "shop@v2", "--where", 'resource.name == "cache"').code == 0
    changed = set(git(shop, "diff", "--name-only", "--relative").split())
    assert changed == {"Kptfile", "cache.yaml"}


def test_keep_local_drops_conflicting_upstream_changes(shop: Path, run: Run) -> None:
    _, found = decided(run, "--keep-local")
    assert found
    assert all(d["kind"] == "withheld" and "local" in d["changedBy"] for d in found.values())
