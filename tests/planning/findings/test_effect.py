"""A step needs a review for its number only if it changes what runs. Notes only add a stop."""

import json

import pytest

from pkgupdate.merge.policy import WarningRule
from pkgupdate.planning.record import PackageRecord, UpdateRecord
from pkgupdate.releases.project import BreakingItem
from pkgupdate.verdict.decide import decide
from pkgupdate.verdict.rules import VerdictRules
from tests.package.checks.routine.support import judged
from tests.support.forks import POLICY
from tests.support.styles import WRITERS, restyled

NO_BUILD = "warnings: [{check: not-checked/nothing-built, then: ignore}]\n"


def pod(image="r.example/web:1.4.0", chart="web-1.0.0", args="[]"):
    labels = f"{{helm.sh/chart: {chart}}}"
    spec = f"{{containers: [{{name: web, image: '{image}', args: {args}}}]}}"
    return f"apiVersion: v1\nkind: Pod\nmetadata: {{name: web, labels: {labels}}}\nspec: {spec}\n"


def service(version):
    selector = f"{{app.kubernetes.io/version: '{version}'}}"
    return f"apiVersion: v1\nkind: Service\nmetadata: {{name: a}}\nspec: {{selector: {selector}}}\n"


def crd(maximum):
    head = "apiVersion: v1\nkind: CustomResourceDefinition\nmetadata: {name: a}\n"
    return f"{head}spec:\n  openAPIV3Schema:\n    maximum: {maximum}\n"


def pin(tag):
    return f"resources: [a.yaml]\nimages: [{{name: r.example/web, newTag: {tag}}}]\n"


def effect(old, new):
    return judged(old, new, to="v1.1.0")[1]


@pytest.mark.integration
@pytest.mark.parametrize(
    ("old", "new", "expected"),
    [
        (pod(), pod(chart="web-2.0.0"), "none"),
        (pod(), f"# A comment\n{pod()}", "none"),
        (pod(), pod("r.example/web:1.4.1", "web-1.1.0"), "image-patches"),
        (
            pod(args="[--a=r.example/b:v1.0.0]"),
            pod(args="[--a=r.example/b:v1.0.2]"),
            "image-patches",
        ),
        (pod(), pod("r.example/web:1.5.0"), "other"),
        (pod("r.example/web:1.4.1"), pod(), "other"),
        (pod(), pod("r.example/web:1.4.1-debug"), "other"),
        (pod(), pod("r.example/other:1.4.1"), "other"),
        (pod(), pod(args="[--new]"), "other"),
        (pod("web:latest"), pod("web:latest", "web-1.1.0"), "other"),
        (pod("web"), pod("web", "web-1.1.0"), "other"),
        (service("1.0.0"), service("1.0.1"), "other"),
        (crd(1), crd(2), "other"),
    ],
)
def test_effect_of_a_change_in_every_style(old, new, expected):
    assert effect({"a.yaml": old}, {"a.yaml": new}) == expected
    for style in WRITERS:
        assert effect(*({"a.yaml": restyled(text, style)} for text in (old, new))) == expected


@pytest.mark.parametrize(
    ("others", "new", "expected"),
    [
        ({}, {"README.md": "new"}, "none"),
        (
            {"kustomization.yaml": "configMapGenerator: [{files: [README.md]}]"},
            {"README.md": ""},
            "other",
        ),
        ({"b.yaml": pod("web:main")}, {"README.md": "new"}, "other"),
        ({}, {"run.sh": "new"}, "other"),
        ({"c.yaml": "debug: 'on'"}, {"c.yaml": "debug: on"}, "other"),
        ({"c.yaml": "a: !Ref b"}, {"c.yaml": "a: !Sub b"}, "other"),
        ({"c.yaml": "a: 1 #@ data.values.a"}, {"c.yaml": "a: 1 #@ data.values.b"}, "other"),
        ({"c.yaml": "a: 1 # kpt-set: ${a}"}, {"c.yaml": "a: 1"}, "other"),
        ({"c.yaml": "a: 1 # kpt-set: ${a}"}, {"c.yaml": "# A\na: 1  # kpt-set: ${a}"}, "none"),
        ({"kustomization.yaml": pin("latest")}, {"README.md": "new"}, "other"),
        ({"kustomization.yaml": pin("1.4.0")}, {"README.md": "new"}, "none"),
        ({}, {"b.yaml": pod()}, "other"),
        ({"Kptfile": "upstreamLock: {ref: v2}"}, {"Kptfile": "upstreamLock: {ref: v3}"}, "none"),
        ({"Kptfile": "pipeline: {}"}, {"Kptfile": "pipeline: {mutators: []}"}, "other"),
    ],
)
def test_effect_of_other_files(others, new, expected):
    old = {"a.yaml": pod()} | others
    assert effect(old, old | new) == expected


@pytest.mark.parametrize(
    ("new", "effect", "has_notes", "strict", "standard"),
    [
        ("v2.0.0", "none", False, [], []),
        ("v2.0.0", "image-patches", False, ["major-version"], ["major-version"]),
        ("v1.1.0", "image-patches", False, [], []),
        ("main", "image-patches", False, ["minor-version"], []),
        ("v1.0.1", "other", True, ["release-notes"], []),
        ("v1.1.0", "none", True, ["release-notes"], []),
        ("v1.1.0", "other", True, ["minor-version"], []),
    ],
)
def test_reasons_of_a_step(new, effect, has_notes, strict, standard):
    package = PackageRecord("", "p", "", "", "", "v1.0.0", "a", new, "b")
    record = UpdateRecord(
        packages=(package._replace(notable_items=(BreakingItem("", "Gone."),) * has_notes),),
        effect=effect,
    )
    assert decide(record, {}, VerdictRules(is_strict=True)).names == strict
    assert decide(record, {}, VerdictRules()).names == standard
    waiving = VerdictRules(True, (WarningRule("release-notes", "ignore"),))
    assert "release-notes" not in decide(record, {}, waiving).names


def reasons(fork, *words):
    report = json.loads(fork.ok("update", *words, "--dry-run", "--format=json"))
    return [reason["name"] for reason in report["verdict"]["reasons"]]


def test_a_walk_has_the_effect_of_its_largest_step(fork):
    fork.release({"a.yaml": pod()}, "v1")
    fork.get("v1")
    fork.release({}, "v2")
    fork.release({"a.yaml": pod("r.example/web:1.5.0")}, "v3")
    fork.release({"a.yaml": pod("r.example/web:1.5.0", "web-4")}, "v4")
    assert reasons(fork, "p@v2") == []
    assert reasons(fork, "p@v4") == reasons(fork, "p@v4", "--walk") == ["major-version"]


def test_a_patch_with_required_actions_asks_and_says_why(fork):
    fork.release({"a.yaml": pod()}, "v1.4.0")
    fork.get("v1.4.0", {"pkgupdate.yaml": f"{POLICY}verdict: strict\n"})
    notes = "## v1.4.1\n\n### Actions required before upgrading\n\n- Give each queue a size.\n"
    fork.release({"a.yaml": pod("r.example/web:1.4.1"), "../CHANGELOG.md": notes}, "v1.4.1")
    assert reasons(fork, "p@v1.4.1") == ["release-notes"]
    assert 'notes of 1.4.1 say: "Give each queue a size."' in fork.ok("update", "p@v1.4.1")


@pytest.mark.parametrize("is_pinned", [False, True])
def test_an_image_that_lags_behind_its_release_asks_when_it_arrives(fork, is_pinned):
    def release(image, tag):
        files = {"a.yaml": pod(), "kustomization.yaml": pin(image)}
        fork.release(files if is_pinned else {"a.yaml": pod(f"r.example/web:{image}")}, tag)

    release("1.4.0", "v1.4.1")
    fork.get("v1.4.1", {"pkgupdate.yaml": f"{POLICY}verdict: strict\nbuild: false\n{NO_BUILD}"})
    release("1.4.1", "v1.5.0")
    release("1.5.0", "v1.5.1")
    release("1.5.1", "v1.5.2")
    expected = {"v1.5.0": [], "v1.5.1": ["structural-change"], "v1.5.2": []}
    for tag, names in expected.items():
        assert reasons(fork, f"p@{tag}") == names
        fork.ok("update", f"p@{tag}", "--commit")


def test_a_minor_step_of_another_image_is_no_reason(fork):
    fork.release({"a.yaml": pod("r.example/sidecar:1.2.0")}, "v1.5.0")
    fork.get("v1.5.0", {"pkgupdate.yaml": f"{POLICY}verdict: strict\n"})
    fork.release({"a.yaml": pod("r.example/sidecar:1.3.0")}, "v1.5.1")
    assert reasons(fork, "p@v1.5.1") == []


@pytest.mark.parametrize(("image", "expected"), [("1.4.0", ["major-version"]), ("1.9.0", [])])
def test_a_major_step_asks_if_its_image_is_yet_to_come(fork, image, expected):
    fork.release({"a.yaml": pod(f"r.example/web:{image}")}, "v1.4.1")
    fork.get("v1.4.1")
    fork.release({}, "v2.0.0")
    assert reasons(fork, "p@v2.0.0") == expected
