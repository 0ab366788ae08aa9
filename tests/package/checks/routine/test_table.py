"""What the table calls routine, and its nearest neighbours that are not."""

import json
from functools import partial

import pytest

from pkgupdate import profiles
from pkgupdate.document.document import Document
from pkgupdate.package.checks.routine import table
from pkgupdate.package.checks.routine.change_list import Edit
from pkgupdate.package.checks.routine.differences import differences
from pkgupdate.package.checks.routine.scope import Scope
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.references.index import ReferenceIndex
from pkgupdate.verdict.versions import VersionStep
from tests.package.checks.routine.support import findings, not_routine
from tests.package.support import resource
from tests.support.styles import WRITERS, restyled


def pod(spec=(), **container):
    containers = [{"name": "web", "image": "shop/web:1.0.0", **container}]
    return resource(
        "web", f"spec: {json.dumps({'containers': containers, **dict(spec)})}\n", kind="Pod"
    )


def config(**data):
    return resource(
        "web", f"data: {json.dumps({k.replace('_', '.'): v for k, v in data.items()})}\n"
    )


def with_metadata(text, kind="Service", version="v1"):
    return resource("web", f"  {text}\n", kind=kind, version=version)


def values(tag):
    body = f"spec: {{values: {{image: {{repository: shop/db, tag: {tag}}}}}}}\n"
    return resource("db", body, kind="HelmRelease", version="helm.toolkit.fluxcd.io/v2")


def env(*pairs):
    return pod(env=[{"name": name, "value": value} for name, value in pairs])


def selecting(selected, label):
    service = resource("web", f"spec: {{selector: {{v: {selected}}}}}\n", kind="Service")
    return {"s.yaml": service, "p.yaml": pod().replace("spec:", f"  labels: {{v: {label}}}\nspec:")}


def reading(**source):
    variable = {"name": "A", "valueFrom": {"configMapKeyRef": source}}
    return [{"c.yaml": config(a="1"), "p.yaml": text} for text in (pod(), pod(env=[variable]))]


@pytest.mark.parametrize("row", profiles.rows("routine", "change"), ids=lambda row: row["source"])
def test_each_row_alone_covers_its_example(row, monkeypatch):
    changes = list(differences(*(Document(text).data for text in row["example"])))
    old, new = (split_manifests("a.yaml", text)[0] for text in row["example"])
    empty = ReferenceIndex.of([])
    scope = Scope(empty, empty, [VersionStep("", "v1.0.0", "v1.0.1")])
    meets = partial(scope.meets, Edit(old, new, changes))
    monkeypatch.setattr(table, "_rows_of_kind", lambda name, *_: [row] if name == "change" else [])
    assert changes and all(table.is_routine("", "", change, meets) for change in changes)


ROUTINE = {
    "a tag": (pod(), pod(image="shop/web:1.1.0")),
    "a digest": (pod(), pod(image=f"shop/web:1.0.0@sha256:{'a' * 64}")),
    "a tag in a flag": (
        pod(args=["--helper=shop/b:v1.0"]),
        pod(args=["--helper=shop/b:v1.1"]),
    ),
    "a tag in a variable": (env(("A", "shop/b:v1.0")), env(("A", "shop/b:v1.1"))),
    "a tag in a text": (config(a="x\nrun shop/b:v1.0\n"), config(a="x\nrun shop/b:v1.1\n")),
    "a comment in a text": (config(a="# old\nx\n"), config(a="# new\nx\n")),
    "the release's number": (env(("A", "shop-1.0.0 on 2.0.0")), env(("A", "shop-1.0.1 on 2.0.0"))),
    "a selector that follows its pod": (selecting("1.0.0", "1.0.0"), selecting("1.0.1", "1.0.1")),
    "a default": (pod(), pod({"dnsPolicy": "ClusterFirst"}, imagePullPolicy="IfNotPresent")),
    "an omitted default": (pod({"restartPolicy": "Always"}), pod()),
    "a variable from a key of the package": reading(name="web", key="a"),
    "an optional variable": reading(name="absent", key="a", optional=True),
    "a new variable": (env(("A", "1")), env(("B", "2"), ("A", "1"))),
    "a new key in a file": (config(a_ini="[s]\na=1\n"), config(a_ini="[s]\na=1\nb=2\n")),
    "a patch that is taken back": (pod(image="shop/web:1.0.1"), pod()),
    "a tag in its own field": (values("15.1.0"), values("15.2.0")),
    "a new account": ("", resource("a", "", kind="ServiceAccount")),
    "a new file name": ({"a.yaml": pod()}, {"b.yaml": pod()}),
    "documentation": ({}, {"README.md": "new"}),
    "a Job's version": tuple(
        resource(f"migrate-1-0-{n}", f"spec: {{image: 'web:1.0.{n}'}}\n", kind="Job")
        for n in (0, 1)
    ),
}
NOT_ROUTINE = {
    "a selector": (pod(), pod({"nodeSelector": {"a": "b"}})),
    "a limit": (pod(), pod(resources={"limits": {"memory": "16Mi"}})),
    "another image": (pod(), pod(image="other/web:1.0.0")),
    "an earlier minor version": (pod(image="shop/web:1.1.0"), pod()),
    "an earlier one in a variable": (env(("A", "shop/b:v1.1")), env(("A", "shop/b:v1.0"))),
    "a major version in its own field": (values("15.1.0"), values("17.0.0")),
    "a flag of the command": tuple(
        pod(command=["run", "--tls=true"], args=["--a=1", *more]) for more in ([], ["--tls=false"])
    ),
    "a variable that may replace an imported one": tuple(
        pod(envFrom=[{"configMapRef": {"name": "a"}}], **more)
        for more in ({}, {"env": [{"name": "A", "value": "1"}]})
    ),
    "a removed flag": (pod(args=["--a", "--b"]), pod(args=["--a"])),
    "a changed flag": (pod(args=["--a=1"]), pod(args=["--a=2"])),
    "a new flag": (pod(args=["--a=1"]), pod(args=["--a=1", "--b"])),
    "a different number": (env(("A", "1.0.0")), env(("A", "1.0.2"))),
    "the release's number backwards": (env(("A", "1.0.1")), env(("A", "1.0.0"))),
    "that number in an address": (env(("A", "10.1.0.0")), env(("A", "10.1.0.1"))),
    "more than that number": (env(("A", "a-1.0.0")), env(("A", "b-1.0.1"))),
    "that number in a reference": tuple(reading(name=f"a-1.0.{n}", key="a")[1] for n in (0, 1)),
    "a remote base": tuple(
        {"kustomization.yaml": f"resources: ['https://a.example/b?ref=v1.0.{n}']"} for n in (0, 1)
    ),
    "a selector that loses its pod": (selecting("1.0.0", "1.0.0"), selecting("1.0.1", "1.0.0")),
    "a selector of nodes": tuple(pod({"nodeSelector": {"a": f"1.0.{n}"}}) for n in (0, 1)),
    "the default of other images": (pod(), pod(imagePullPolicy="Always")),
    "the default of a different field": (pod(), pod(restartPolicy="Always")),
    "a new probe with only defaults": (pod(), pod(livenessProbe={"periodSeconds": 10})),
    "a variable from a missing key": reading(name="web", key="b"),
    "a variable from a missing ConfigMap": reading(name="absent", key="a"),
    "the first arguments": (pod(), pod(args=["--a"])),
    "a subcommand": (pod(args=["--a=1"]), pod(args=["--a=1", "reset"])),
    "a port in a variable": (env(("A", "db.shop:5432")), env(("A", "db.shop:5433"))),
    "an address in a variable": (env(("A", "http://a.b/c:1")), env(("A", "http://a.b/c:2"))),
    "a repeated variable": (env(("A", "1")), env(("A", "1"), ("A", "2"))),
    "reordered variables": (env(("A", "1"), ("B", "$(A)")), env(("B", "$(A)"), ("A", "1"))),
    "a value in a file": (config(a_yaml="a: 1\n"), config(a_yaml="a: 2\n")),
    "an item in a file": (config(a_yaml="a: [1]\n"), config(a_yaml="a: [1, 2]\n")),
    "an interpreter": (config(a="#!/bin/sh\nx\n"), config(a="#!/bin/bash\nx\n")),
    "a schema in a text": tuple(
        resource("a", f"data:\n  a: |\n    openAPIV3Schema:\n      type: {n}\n") for n in "ab"
    ),
    "an unknown label": (with_metadata("labels: {}"), with_metadata("labels: {inject: enabled}")),
    "an annotation that says version": tuple(
        with_metadata(f"annotations: {{a.io/proxy-http-version: '{n}'}}") for n in (1, 2)
    ),
    "a custom resource": ("", resource("a", "", kind="Widget", version="a.io/v1")),
    "a custom Role": ("", resource("a", "", kind="Role", version="iam.a.io/v1")),
    "a new folder": ({"a.yaml": pod()}, {"sub/a.yaml": pod()}),
    "a script": ({"run.sh": "a"}, {"run.sh": "b"}),
    "a template": ({"a.yaml": "{{ if a }}\nb: [\n"}, {"a.yaml": "{{ if c }}\nb: [\n"}),
    "code in a comment": ({"a.yaml": "a: 1 #@ x\n"}, {"a.yaml": "a: 1 #@ y\n"}),
    "a kustomization": tuple({"kustomization.yaml": f"namespace: {n}\n"} for n in "ab"),
}


@pytest.mark.parametrize("name", ROUTINE)
def test_a_routine_change_needs_no_review(name):
    assert findings(*ROUTINE[name]) == []


@pytest.mark.integration
@pytest.mark.parametrize("name", NOT_ROUTINE)
def test_any_other_change_needs_one(name):
    assert not_routine(*NOT_ROUTINE[name])


@pytest.mark.parametrize("style", WRITERS)
def test_layout_is_routine(style):
    text = pod({"replicas": 1}, args=["--a"])
    assert findings(text, restyled(text, style)) == []


def test_a_finding_names_the_change():
    assert not_routine(
        pod({"replicas": 1}, args=["--a", "--b"]), pod({"replicas": 0}, args=["--a"])
    ) == [
        "`containers[name=web].args` loses `--b`",
        "`replicas` changes from `1` to `0`",
    ]


@pytest.mark.parametrize(
    "document",
    [
        lambda secret: resource("a", f"stringData: {{a: {secret}}}\n", kind="Secret"),
        lambda secret: env(("DB_PASSWORD", secret)),
        lambda secret: env(("DB_PASSWORD", secret), ("A", "1"), ("A", "2")),
        lambda secret: resource(
            "a", f"objects: [{{kind: Secret, stringData: {{a: {secret}}}}}]\n", kind="Template"
        ),
        lambda secret: pod(args=["--password", secret]),
        lambda secret: pod(args=[f"--password={secret}"]),
        lambda secret: {"kustomization.yaml": f"secretGenerator: [{{literals: [a={secret}]}}]\n"},
    ],
)
def test_a_finding_names_no_secret(document):
    (message,) = not_routine(document("Invented1"), document("Invented2"))
    assert "Invented" not in message


@pytest.mark.parametrize(
    ("change", "reason"),
    [
        ({"ports": [{"containerPort": 80}]}, "structural-change"),
        ({"securityContext": {"privileged": True}}, "new-privileges"),
    ],
)
def test_another_reason_covers_only_its_own_change(change, reason):
    assert [finding.check for finding in findings(pod(), pod(**change))] == [reason]
    assert not_routine(pod(), pod({"priority": 0}, **change)) == ["`priority` is set to `0`"]


def crd(spec, status=(), **version):
    fields = {"spec": {"type": "object", **spec}, "status": {"type": "object", **dict(status)}}
    schema = {"openAPIV3Schema": {"type": "object", "properties": fields}}
    versions = [{"name": "v1", "served": True, "schema": schema, **version}]
    body = f"spec: {json.dumps({'versions': versions})}\n"
    return resource(
        "a.b.io", body, kind="CustomResourceDefinition", version="apiextensions.k8s.io/v1"
    )


def fields(*names, **more):
    return {"properties": {name: {"type": "string"} for name in names}, **more}


def in_list(schema):
    return {"properties": {"list": {"type": "array", "items": schema}, "z": {"type": "string"}}}


@pytest.mark.integration
@pytest.mark.parametrize("style", WRITERS)
@pytest.mark.parametrize(
    ("old", "new", "expected"),
    [
        (crd(fields("a")), crd(fields("a", "b", description="New")), []),
        (crd(fields("a", required=["a"])), crd(fields("a")), []),
        (crd({}), crd({"properties": {"new": fields("b", required=["b"])}}), []),
        (crd({}, fields("a", "b")), crd({}, fields("a")), []),
        (crd(fields("a", "b")), crd(fields("a")), ["the field `spec.b` is removed"]),
        (crd(fields("required")), crd({}), ["the field `spec.required` is removed"]),
        (
            crd(in_list(fields("a", "b"))),
            crd(in_list(fields("a", "b", required=["b"]))),
            ["the field `spec.list.b` becomes required"],
        ),
        (
            crd({"x-kubernetes-preserve-unknown-fields": True}),
            crd(fields("a")),
            ["the field `spec` no longer keeps arbitrary keys"],
        ),
        (
            crd(fields("a")),
            crd({"properties": {"a": {"type": "integer"}}}),
            ["the field `spec.a` changes its type from string to integer"],
        ),
        (crd({}), crd({}, deprecated=True), ["`versions[name=v1].deprecated` is set to `true`"]),
    ],
)
def test_a_schema_is_routine_unless_its_spec_loses_or_requires_a_field(old, new, expected, style):
    assert not_routine(restyled(old, style), restyled(new, style)) == expected


def test_a_resource_that_becomes_local_config_is_neither_removed_nor_added():
    deployed = "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: app\n"
    local_config = deployed + '  annotations:\n    config.kubernetes.io/local-config: "true"\n'
    old, new = ({"a.yaml": text, "pod.yaml": pod()} for text in (deployed, local_config))
    assert [(f.check, f.resource, f.message) for f in findings(old, new)] == [
        (
            "structural-change",
            "ConfigMap/app",
            "it becomes local config, which kpt and kustomize do not deploy",
        )
    ]
    assert [f.message for f in findings(new, old)] == ["the update adds it"]
