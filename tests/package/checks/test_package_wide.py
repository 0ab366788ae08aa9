"""Warnings that depend on the format of a manifest, on a kustomization or on other resources."""

import json

import pytest
import yaml

from pkgupdate.document.document import Document
from tests.support.merge_warnings import SELECTOR, VOLUME, make_resource, pod, warnings_for


def built(fields="", listed="a.yaml"):
    return {"kustomization.yaml": f"resources: [{listed}]\n{fields}\n"}


@pytest.mark.parametrize("style", [{"indent": 4}, {"indent": "\t"}, {"separators": ",:"}])
def test_json_manifests_are_checked(style):
    def as_json(text):
        return {"a.json": json.dumps(yaml.safe_load(text), **style)}

    assert (
        "immutable" in warnings_for(as_json(SELECTOR), as_json(SELECTOR.replace("old", "new")))[0]
    )
    assert "destructive" in warnings_for(as_json(make_resource("Namespace")), {})[0]
    assert not warnings_for(make_resource("Namespace"), as_json(make_resource("Namespace")))
    config = {"c.yaml": make_resource("ConfigMap")}
    assert "ConfigMap `web`" in warnings_for(config, {}, config | as_json(VOLUME))[0]
    twice = {"a.json": as_json(make_resource("Role"))["a.json"][:-1] + ', "metadata": {}}'}
    assert "duplicate key `metadata`" in warnings_for({}, twice)[0]


@pytest.mark.parametrize(
    ("text", "count"),
    [
        ("x: {a: 1, a: 2}", 1),
        ("x: [{a: '}', b: {c: [1, 2]}, # why\n  \"a\": 2}]", 1),
        ("'a': 1\na: 2", 1),
        ("x: [{a: {a: 1}}, {a: 2}]", 0),
        ("x: '{a: 1, a: 2}'", 0),
    ],
)
def test_duplicate_keys_are_reported_in_any_style(text, count):
    assert ["duplicate key `a`" in w for w in warnings_for({}, f"{text}\n")] == [True] * count


def test_additions_to_a_vacated_namespace_are_reported():
    def package(*namespaces):
        files = {
            f"{i}.yaml": make_resource("Service", f"s{i}", f"  namespace: {n}")
            for i, n in enumerate(namespaces)
        }
        return files | {"n.yaml": make_resource("Namespace", "old")}

    original, moved = package("old", "old", "old"), package("new", "new", "old")
    upstream = original | {
        "a.yaml": make_resource("Role", body="  namespace: old"),
        "b.yaml": make_resource("ClusterRoleBinding", body="subjects: [{name: a, namespace: old}]"),
        "c.yaml": make_resource("Role", body="  namespace: other"),
    }
    assert [w.partition(": ")[2] for w in warnings_for(original, upstream, moved)] == [
        f"{verb} namespace `old`, which is `new` locally" for verb in ("is added to", "references")
    ]
    assert not warnings_for(original, upstream, package("new", "old", "old"))
    assert not warnings_for(original, upstream, moved | built("namespace: new", ""))


@pytest.mark.parametrize(
    ("labels", "count"),
    [
        ("commonLabels: {v: b}", 1),
        ("labels: [{pairs: {v: a}}]", 1),
        ("labels: [{pairs: {v: a}, includeSelectors: true}]", 0),
        ("commonLabels: {v: a, app: old}", 0),
    ],
)
def test_kustomize_labels_that_change_a_selector_are_reported(labels, count):
    base = {f"base/{path}": text for path, text in ({"a.yaml": SELECTOR} | built()).items()}
    found = warnings_for(base | built("commonLabels: {v: a}", "base"), base | built(labels, "base"))
    assert ["selector of Deployment `web`" in w for w in found] == [True] * count


def test_namespace_that_is_no_longer_built_is_reported():
    files = {"a.yaml": make_resource("Namespace")}
    assert "no longer built" in warnings_for(files | built(), files | built(listed=""))[0]
    assert not warnings_for(
        files | built(), files | {"b.yaml": make_resource("Namespace")} | built(listed="b.yaml")
    )


@pytest.mark.parametrize(
    ("override", "upstream"),
    [
        ("replicas: [{name: web, count: 3}]", SELECTOR.replace("web", "shop")),
        ("patches: [{target: {name: web}, patch: '[{op: remove, path: /spec/paused}]'}]", SELECTOR),
    ],
)
def test_overrides_that_break_the_build_are_reported(override, upstream):
    text = SELECTOR + "  paused: true\n"
    local = {"a.yaml": text} | built(override)
    assert [w.split()[0] for w in warnings_for(text, upstream, local)] == ["stale-override"]
    assert not warnings_for(text, text.replace("true", "false"), local)


def test_removed_helm_value_used_only_by_a_template_is_reported():
    old, new = (
        {"values.yaml": "a: 1\n", "templates/a.tpl": f"{{{{ .Values.{k} }}}}\n"} for k in "bc"
    )
    assert "b: has no effect" in warnings_for(old, new, old | {"values.yaml": "a: 1\nb: 2\n"})[0]


def test_removed_variable_used_in_a_mount_is_reported():
    env, mount = "env: [{name: A}]", "volumeMounts: [{mountPath: /a, subPathExpr: $(A)}]"
    sides = (pod(f"containers: [{{name: a, {x}}}]") for x in (env, "tty: false", f"{env}, {mount}"))
    assert any("uses $(A)" in w for w in warnings_for(*sides))


def test_an_addition_parses_no_unchanged_file(monkeypatch):
    parsed, parse = set(), Document.__init__

    def recording(self, text, **options):
        parsed.add(options.get("name"))
        parse(self, text, **options)

    monkeypatch.setattr(Document, "__init__", recording)
    others = {
        "prod/kustomization.yaml": "resources: [..]\nimages: [{name: a, newName: b}]\n",
        "c.yaml": make_resource("Certificate", body="spec: {secretName: tls}"),
        "s.json": json.dumps(yaml.safe_load(make_resource("Secret", "tls"))),
    }
    new = make_resource(
        "Pod",
        body="spec:\n  imagePullSecrets: [{name: tls}]\n  containers:\n  - image: a.example/b:1",
    )
    original = others | built(listed="c.yaml")
    upstream = others | {"a.yaml": new} | built(listed="c.yaml, a.yaml")
    assert not warnings_for(original, upstream, original | {"own.yaml": make_resource("Role")})
    assert "a.yaml" in parsed and parsed.isdisjoint(others)


def test_a_deleted_resource_returns_in_a_different_group_and_namespace():
    old = SELECTOR.replace("v1", "extensions/v1beta1") + "  replicas: 2\n  minReadySeconds: 3\n"
    new = old.replace("extensions/v1beta1", "apps/v1").replace("web", "web\n  namespace: shop")
    kept = {"a.yaml": new}  # a second copy keeps the merge from matching the two
    original, upstream = kept | {"b.yaml": old}, kept | {"c.yaml": new}
    (warning,) = warnings_for(original, upstream, kept)
    assert warning.startswith("deleted-returns")
