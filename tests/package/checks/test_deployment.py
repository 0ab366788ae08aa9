"""Warnings about results that will not deploy. tests/cluster checks the API server's rules."""

import json
import random
import textwrap

import pytest
import yaml

from pkgupdate import Policy, merge_package, merge_yaml
from pkgupdate.document.document import Document
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.warnings import HINTS
from pkgupdate.package.checks.registry import CHECKS
from pkgupdate.package.package_merge import check_result
from pkgupdate.settings.policy_file import parse_policy
from tests.package.support import CASES, merge, resource, tree
from tests.support.merge_warnings import SELECTOR, VOLUME, make_resource, pod, warnings_for
from tests.support.valid_edits import EDITS, dump, edited

POLICY = "apiVersion: pkgupdate.dev/v1alpha1\nkind: UpdatePolicy\n"
SIDES = ("original", "upstream", "local")


def listed(text):
    return "apiVersion: v1\nkind: List\nitems:\n- " + textwrap.indent(text, "  ")[2:]


def test_every_check_has_a_hint():
    outside_the_merge = [
        "render-differs",
        "validator-failed",
        "new-rule",
        "rule-mismatch",
        "guessed-image",
        "unchecked-merge",
    ]
    of_builds = ["build-failed", "flux-substitution", "crd-not-upgraded"]
    assert [*of_builds, *CHECKS, *outside_the_merge] == list(HINTS)
    assert all(HINTS.values())


@pytest.mark.integration
@pytest.mark.parametrize("case", sorted((CASES / "warnings").iterdir()), ids=lambda p: p.name)
def test_recorded_case_gives_its_warning(case):
    if (case / "local").is_dir():
        result = merge_package(*(case / side for side in SIDES))
    else:
        result = merge_yaml(*((case / f"{side}.yaml").read_text() for side in SIDES))
    words = json.loads((case / "case.json").read_text())["or_warns"]
    assert any(word in warning.text for warning in result.warnings for word in words)


@pytest.mark.parametrize(
    "text",
    [
        SELECTOR,
        listed(SELECTOR),
        "\ufeff---\r\n" + SELECTOR.replace("\n", "\r\n"),
        SELECTOR.replace("  ", "    ").replace("selector:", '"selector":'),
        make_resource("Deployment", body="spec: {selector: {matchLabels: {app: old}}}"),
        make_resource(
            "Deployment", body="  labels: &l {app: old}\nspec:\n  selector:\n    matchLabels: *l"
        ),
    ],
)
@pytest.mark.parametrize("kpt_compat", [False, True])
def test_immutable_field_change_is_reported_in_any_style(text, kpt_compat):
    (warning,) = warnings_for(
        text, {"b.yaml": text.replace("old", "new")}, policy=Policy(kpt_compat=kpt_compat)
    )
    assert warning.startswith("immutable-field Deployment/web spec.selector:")


@pytest.mark.parametrize(
    "text",
    [
        SELECTOR.replace("v1", "example.com/v1"),
        make_resource(
            "Job", body="  annotations: {argocd.argoproj.io/hook: Sync}\nspec: {template: {a: old}}"
        ),
        make_resource("Job", body="spec: {ttlSecondsAfterFinished: 0, template: {a: old}}"),
        make_resource("ConfigMap", body="data: {immutable: old}"),
    ],
)
def test_similar_mutable_fields_are_not_reported(text):
    assert not warnings_for(text, text.replace("old", "new"))


@pytest.mark.parametrize("ttl", ["", "ttlSecondsAfterFinished: 86400, "])
def test_helm_hook_job_is_immutable_unless_it_is_in_a_chart(ttl):
    body = f"  annotations: {{helm.sh/hook: pre-install}}\nspec: {{{ttl}template: {{a: old}}}}"
    old, new = (make_resource("Job", body=body.replace("old", word)) for word in ("old", "new"))
    (warning,) = warnings_for(old, new)
    assert warning.startswith("immutable-field Job/web spec.template")
    assert not warnings_for(
        *({"Chart.yaml": "name: a\n", "templates/a.yaml": t} for t in (old, new))
    )


def test_secret_values_are_not_shown():
    text = make_resource("Secret", body="immutable: true\nstringData: {a: hunter2}")
    (warning,) = warnings_for(text, text.replace("2", "3"))
    assert "immutable-field" in warning and "hunter" not in warning


@pytest.mark.parametrize("kind", ["Namespace", "StatefulSet", "PersistentVolumeClaim"])
def test_destructive_removal_is_reported(kind):
    for upstream in ({}, make_resource(kind, "web-2")):
        assert [
            w
            for w in warnings_for(make_resource(kind), upstream)
            if f"destructive-removal {kind}/web:" in w
        ]
    assert not warnings_for(make_resource(kind), {"moved.yaml": make_resource(kind)})
    assert not warnings_for(make_resource(kind), {}, {})
    assert warnings_for(
        {
            "sub/Kptfile": resource("sub", "", kind="Kptfile", version="kpt.dev/v1"),
            "sub/a.yaml": make_resource(kind),
        },
        {},
    )


def test_removing_a_patch_removes_no_resource():
    files = {
        "kustomization.yaml": "patches: [{path: p.yaml}]\n",
        "p.yaml": make_resource("StatefulSet"),
    }
    assert not warnings_for(files, {"kustomization.yaml": "patches: []\n"})


def test_a_resource_that_becomes_a_template_is_not_removed():
    assert not warnings_for(
        make_resource("Namespace"), make_resource("Namespace", body="  {{- include 'labels' . }}")
    )


@pytest.mark.integration
def test_fields_of_the_wrong_type_break_no_check():
    rng = random.Random(1)

    def damaged(value):
        if rng.random() < 0.06:
            return rng.choice([None, 0, True, "x", [], [[1]], {}, {"a": {"b": []}}])
        if isinstance(value, dict):
            return {key: damaged(child) for key, child in value.items()}
        return list(map(damaged, value)) if isinstance(value, list) else value

    checks = set()
    for topic in yaml.safe_load(EDITS.read_text()) * 10:
        versions = (damaged(edited(topic, rng.choice(topic["edits"]))) for _ in range(4))
        *sides, result = (tree({"a.yaml": dump(version)}) for version in versions)
        checks |= {warning.check for warning in check_result(Sides(*sides), result, Policy())}
    assert {"immutable-field", "invalid-combination"} <= checks


def test_dropped_crd_version_is_reported():
    body = "spec:\n  versions:\n  - name: v1\n    schema:\n      openAPIV3Schema:\n        a: b\n"
    crd = make_resource("CustomResourceDefinition", body=body + "    served: true")
    assert "v1 is no longer served" in warnings_for(crd, crd.replace("true", "false"))[0]
    assert not warnings_for(crd, crd.replace("a: b", "a: c"))


@pytest.mark.integration
@pytest.mark.parametrize(
    ("kind", "user"),
    [
        ("ConfigMap", VOLUME),
        ("ConfigMap", listed(VOLUME)),
        ("Secret", pod("containers: [{envFrom: [{secretRef: {name: web}}]}]")),
        ("Secret", make_resource("Ingress", "own", "spec: {tls: [{secretName: web}]}")),
        ("Service", make_resource("APIService", "own", "spec: {service: {name: web}}")),
        ("ServiceAccount", pod("serviceAccountName: web")),
        ("PersistentVolumeClaim", pod("volumes: [{persistentVolumeClaim: {claimName: web}}]")),
        ("Role", make_resource("RoleBinding", "own", "roleRef: {kind: Role, name: web}")),
        (
            "Deployment",
            make_resource(
                "Autoscaler", "own", "spec: {scaleTargetRef: {kind: Deployment, name: web}}"
            ),
        ),
    ],
)
def test_reference_to_a_removed_resource_is_reported(kind, user):
    original = {"a.yaml": make_resource(kind)}
    using = original | {"own.yaml": user}
    for sides in (({}, using), (make_resource(kind, "shop"), using), (using, {})):
        assert sum(f"references {kind} `web`" in w for w in warnings_for(original, *sides)) == 1
    assert not warnings_for(
        make_resource("Widget"), {}, {"a.yaml": make_resource("Widget"), "own.yaml": user}
    )


@pytest.mark.parametrize(
    ("upstream", "user"),
    [
        ({"kustomization.yaml": "configMapGenerator: [{name: web}]\n"}, VOLUME),
        ({}, VOLUME.replace("web", "web, optional: true")),
        ({}, VOLUME.replace("own", "own\n  namespace: other")),
    ],
)
def test_valid_references_are_not_reported(upstream, user):
    original = {"a.yaml": make_resource("ConfigMap", body="  namespace: shop")}
    assert not warnings_for(original, upstream, original | {"own.yaml": user})


def test_reference_to_a_removed_key_is_reported():
    text = make_resource("ConfigMap", body="data:\n  old: x\n  other: y")
    local = {"a.yaml": text, "own.yaml": VOLUME.replace("web", "web, items: [{key: old}]")}
    assert "the key `old`" in warnings_for(text, text.replace("old", "new"), local)[0]
    assert not warnings_for(text, text.replace("other", "new"), local)


@pytest.mark.parametrize(
    ("args", "expected"),
    [
        ("-n, -a, -b=1", "now at index 2"),
        ("-b=2", "now at index 0"),
        ("-a", "removed"),
        ("-a, -b=2, -c", ""),
    ],
)
def test_patch_by_index_is_reported_when_its_item_moves(args, expected):
    text = make_resource("Widget", body="args: [-a, -b=1]")
    local = {
        "a.yaml": text,
        "kustomization.yaml": "patchesJson6902: [{path: p.json, target: {kind: Widget}}]\n",
        "p.json": '[{"op": "remove", "path": "/args/1"}]\n',
    }
    found = warnings_for(text, make_resource("Widget", body=f"args: [{args}]"), local)
    assert "".join(found).rpartition("item 1 is ")[2] == expected
    assert "targets Widget `web`" in warnings_for(text, {}, local)[0]


@pytest.mark.parametrize(
    ("use", "is_stale"), [("web.count", True), ("web", False), ("web.size", False)]
)
def test_helm_override_of_a_removed_value_is_reported(use, is_stale):
    original = {"values.yaml": "web: {size: 1}\n", "templates/a.tpl": "{{ .Values.web.size }}\n"}
    upstream = {"values.yaml": "web: {count: 1}\n", "templates/a.tpl": f"{{{{ .Values.{use} }}}}\n"}
    found = warnings_for(original, upstream, original | {"values-prod.yaml": "web: {size: 3}\n"})
    assert [w.partition(":")[0] for w in found] == ["stale-override web.size"] * is_stale


def test_a_moved_helm_value_says_which_key_to_set():
    texts = "replica: 1\n", "web: {replicaCount: 1}\n", "replica: 3\n"
    merged = merge_package(*({"values.yaml": text.encode()} for text in texts))
    assert [warning.hint for warning in merged.warnings] == [
        "Give `web.replicaCount` your value, and delete `replica`."
    ]


@pytest.mark.parametrize(
    ("before", "after", "expected"),
    [
        (make_resource("A"), make_resource("A") + make_resource("B"), "a `---` may be missing"),
        ("a:\n- b: 1\n", "a:\n- b: 1\n  c: |\n    x\n  b: 2\n", "duplicate key `b` (line 5)"),
        ("a: 1\na: 2\n", "a: 1\na: 3\n", ""),
        ("a: 1\n", "a: |\n b: 1\n b: 2\n", ""),
        ("{{ if a }}\n{{ end }}\n", "{{- if a }}\n", "`{{ if }}` at line 1 has no"),
        ("{{ if a }}\n{{ end }}\n", "x\n{{ end }}\n", "line 2 closes nothing"),
        ("{{ if a }}\n{{ end }}\n", "{{/* {{ if a }} */}}\n", ""),
    ],
)
def test_file_broken_by_the_update_is_reported(before, after, expected):
    found = "".join(warnings_for(before, after))
    assert expected in found if expected else not found


def test_policy_can_add_check_rules():
    rows = """references: [{kind: Backup, path: spec.login, to: Secret}]
unions: [{kind: Backup, path: spec, fields: [s3, gcs]}]
immutable: [{kind: Backup, path: spec.region}]
"""
    backup = resource("b", "spec:\n  region: eu\n", kind="Backup", version="example.com/v1")
    secret = {"s.yaml": make_resource("Secret")}
    sides = (
        secret | {"a.yaml": backup},
        backup.replace("eu", "us") + "  s3: {}\n",
        secret | {"a.yaml": backup + "  gcs: {}\n  login: web\n"},
    )
    found = warnings_for(*sides, Policy(check_rows=parse_policy(POLICY + rows).check_rows))
    assert [w.split()[0] for w in found] == [
        "immutable-field",
        "invalid-combination",
        "dangling-reference",
    ]
    assert not warnings_for(*sides)


def test_an_existing_problem_is_not_reported():
    text = make_resource("HorizontalPodAutoscaler", body="spec:\n  maxReplicas: 5")
    upstream = text.replace("5", "2")
    assert "(3) exceeds" in warnings_for(text, upstream, text + "  minReplicas: 3\n")[0]
    assert not warnings_for(text, upstream, text + "  minReplicas: 9\n")


def test_unchanged_files_are_not_parsed(monkeypatch):
    parsed, parse = set(), Document.__init__

    def recording(self, text, **options):
        parsed.add(options.get("name"))
        parse(self, text, **options)

    monkeypatch.setattr(Document, "__init__", recording)
    text = make_resource("Deployment", body="spec:\n  template:\n    spec:\n      hostPID: false")
    others = {
        "b.yaml": VOLUME,
        "c.yaml": listed(make_resource("Role")),
        "d.yaml": make_resource("ServiceAccount"),
    }
    sides = (text, text + "      serviceAccountName: web\n", text + "  paused: true\n")
    assert not warnings_for(*(others | {"a.yaml": side} for side in sides))
    assert "a.yaml" in parsed and parsed.isdisjoint(others)


@pytest.mark.parametrize(("ttl", "is_advised"), [(0, False), (86400, True)])
def test_a_ttl_is_not_advised_for_a_job_that_the_update_gives_a_short_one(ttl, is_advised):
    old = make_resource("Job", body="spec: {template: {a: old}}")
    new = make_resource("Job", body=f"spec: {{ttlSecondsAfterFinished: {ttl}, template: {{a: b}}}}")
    (warning,) = merge({"a.yaml": old}, {"a.yaml": new}, {"a.yaml": old}).warnings
    assert ("ttlSecondsAfterFinished: 600" in warning.hint) is is_advised
