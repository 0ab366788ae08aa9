"""The built-in functions of a pipeline do what kpt's functions of these names do.

A case is the function with its configuration, and a file as a diff: ``-`` before, ``+`` after.
"""

import shutil
from pathlib import Path

import pytest

from pkgupdate.errors import PackageError
from pkgupdate.functions.failures import Unsupported
from pkgupdate.functions.kpt_render import RenderSettings, run_pipelines
from pkgupdate.functions.rendering import Rendering, render
from pkgupdate.functions.replacements import apply_replacements
from pkgupdate.package.tree import MemoryTree

KPTFILE = """\
apiVersion: kpt.dev/v1
kind: Kptfile
metadata:
  name: p
  annotations:
    config.kubernetes.io/local-config: "true"
pipeline:
  mutators:
"""
VERSIONS = {"set-annotations": "v0.1.4", "set-namespace": "v0.4.5", "apply-replacements": "v0.1.2"}
NEW = "{app: new, fruit: apple}"


def case(function: str, config: str, diff: str, more: str = "") -> tuple[str, str, str]:
    place = "configMap" if config.startswith("{") else "configPath"
    entry = (
        f"    - image: gcr.io/kpt-fn/{function}:{VERSIONS.get(function, 'v0.2')}\n      {place}: "
    )
    if place == "configMap":
        return entry + config + "\n" + more, diff, ""
    return entry + "config.yaml\n" + more, diff, config


HEAD = " apiVersion: {}\n kind: {}\n metadata:\n   name: x\n"


def head(version: str, kind: str) -> str:
    return HEAD.format(version, kind)


def labels(indent: int, sign: str = "+") -> str:
    return "".join(f"{sign}{' ' * indent}{line}\n" for line in ("app: new", "fruit: apple"))


OWN_LABELS = "+  labels:\n" + labels(4)
OWN_NOTES = "+  annotations:\n" + labels(4)
SETTERS = '{tag: 1.2.0, count: "5", env: "[prod, dev]", none: ""}'

CASES = {
    "labels of any resource": case("set-labels", NEW, head("v1", "ConfigMap") + OWN_LABELS),
    "labels of a service select": case(
        "set-labels",
        NEW,
        head("v1", "Service")
        + OWN_LABELS
        + " spec:\n   selector:\n-    app: old # ours\n+    app: new # ours\n+    fruit: apple\n",
    ),
    "labels of a deployment are those of its pods": case(
        "set-labels",
        NEW,
        head("apps/v1", "Deployment")
        + OWN_LABELS
        + " spec:\n   selector:\n     matchLabels:\n       tier: web\n"
        + labels(6)
        + "   template:\n     metadata:\n       labels:\n         tier: web\n"
        + labels(8),
    ),
    "a job keeps its selection": case(
        "set-labels",
        NEW,
        head("batch/v1", "Job")
        + OWN_LABELS
        + " spec:\n   selector:\n     matchLabels:\n       tier: web\n"
        + "   template:\n     metadata:\n       labels:\n         tier: web\n"
        + labels(8),
    ),
    "labels of volumes": case(
        "set-labels",
        NEW,
        head("apps/v1", "StatefulSet")
        + OWN_LABELS
        + " spec:\n   volumeClaimTemplates:\n     - metadata:\n         name: www\n"
        + "+        labels:\n"
        + labels(10)
        + "+  selector:\n+    matchLabels:\n"
        + labels(6),
    ),
    "annotations of any resource": case(
        "set-annotations", NEW, head("example.com/v1", "Mine") + OWN_NOTES
    ),
    "annotations of pods": case(
        "set-annotations",
        NEW,
        head("apps/v1", "DaemonSet")
        + OWN_NOTES
        + " spec:\n   template:\n     metadata:\n       annotations:\n-        app: old # why\n"
        + "+        app: new # why\n+        fruit: apple\n",
    ),
    "annotations of a cron job": case(
        "set-annotations",
        NEW,
        head("batch/v1", "CronJob")
        + OWN_NOTES
        + " spec:\n   jobTemplate:\n     spec:\n       template:\n         metadata:\n"
        + "           annotations:\n             a: b\n"
        + labels(12)
        + "+    metadata:\n+      annotations:\n"
        + labels(8),
    ),
    "annotations in other places": case(
        "set-annotations",
        "apiVersion: fn.kpt.dev/v1alpha1\nkind: SetAnnotations\nmetadata:\n  name: c\n"
        "  annotations: {config.kubernetes.io/local-config: 'true'}\n"
        f"annotations: {NEW}\n"
        "additionalAnnotationFields:\n  - {path: spec/notes, kind: Mine, create: true}\n",
        head("example.com/v1", "Mine") + OWN_NOTES + " spec:\n   notes:\n     a: b\n" + labels(4),
    ),
    "annotations for tools, too": case(
        "set-annotations",
        NEW,
        head("v1", "ConfigMap")
        + "   annotations:\n     config.kubernetes.io/local-config: 'true'\n"
        + labels(4),
    ),
    "the namespace of a resource": case(
        "set-namespace",
        "{namespace: new}",
        head("v1", "Service") + "-  namespace: old # here\n+  namespace: new # here\n",
    ),
    "the namespace itself": case(
        "set-namespace",
        "{namespace: new}",
        " apiVersion: v1\n kind: Namespace\n metadata:\n-  name: old\n+  name: new\n",
    ),
    "the namespace of a webhook": case(
        "set-namespace",
        "{namespace: new}",
        head("apiextensions.k8s.io/v1", "CustomResourceDefinition")
        + " spec:\n   conversion:\n     webhook:\n       clientConfig:\n         service:\n"
        + "           name: svc\n-          namespace: old\n+          namespace: new\n",
    ),
    "the namespaces of subjects": case(
        "set-namespace",
        "{namespace: new}",
        head("rbac.authorization.k8s.io/v1", "ClusterRoleBinding")
        + " subjects:\n   - kind: ServiceAccount\n     name: default\n-    namespace: old\n"
        + "+    namespace: new\n   - kind: Group\n     name: all\n",
    ),
    "one namespace of several": case(
        "set-namespace",
        "{namespace: new, namespaceMatcher: old}",
        head("v1", "Service")
        + "-  namespace: old\n+  namespace: new\n ---\n"
        + head("v1", "Secret")
        + "   namespace: other\n",
    ),
    "a number and an image": case(
        "apply-setters",
        SETTERS,
        head("apps/v1", "Deployment")
        + " spec:\n-  replicas: 4 # kpt-set: ${count}\n+  replicas: 5 # kpt-set: ${count}\n"
        + '-  image: "web:1.1.0" # kpt-set: web:${tag}\n'
        + '+  image: "web:1.2.0" # kpt-set: web:${tag}\n',
    ),
    "a list": case(
        "apply-setters",
        SETTERS,
        head("example.com/v1", "Mine")
        + " environments: # kpt-set: ${env}\n+  - prod\n   - dev\n-  - stage\n",
    ),
    "a string with a part that has no setter": case(
        "apply-setters",
        SETTERS,
        head("example.com/v1", "Mine")
        + "-image: shop/web:1.1.0 # kpt-set: ${registry}/web:${tag}\n"
        + "+image: shop/web:1.2.0 # kpt-set: ${registry}/web:${tag}\n",
    ),
    "nothing": case(
        "apply-setters",
        SETTERS,
        head("example.com/v1", "Mine") + '-a: b # kpt-set: ${none}\n+a: "" # kpt-set: ${none}\n',
    ),
    "values without a setter": case(
        "apply-setters", SETTERS, head("example.com/v1", "Mine") + " a: 1 # kpt-set: ${other}\n"
    ),
}


def replacement(source: str, target: str) -> str:
    return (
        "apiVersion: fn.kpt.dev/v1alpha1\nkind: ApplyReplacements\nmetadata: {name: r}\n"
        f"replacements:\n  - source: {source}\n    targets:\n      - {target}\n"
    )


SOURCE = head("v1", "ConfigMap") + ' data:\n   host: db.example.com\n   port: "5432"\n ---\n'
TARGET = " apiVersion: example.com/v1\n kind: Mine\n metadata:\n   name: m\n"
FROM = "{kind: ConfigMap, fieldPath: data.%s}"
CASES |= {
    "a value in another resource": case(
        "apply-replacements",
        replacement(FROM % "host", "{select: {kind: Mine}, fieldPaths: [spec.host]}"),
        SOURCE
        + TARGET
        + " spec:\n-  host: old # the database\n+  host: db.example.com # the database\n",
    ),
    "a number stays one": case(
        "apply-replacements",
        replacement(FROM % "port", "{select: {name: m}, fieldPaths: [spec.port]}"),
        SOURCE + TARGET + " spec:\n-  port: 1\n+  port: 5432\n",
    ),
    "an item by its name": case(
        "apply-replacements",
        replacement(FROM % "host", "{select: {kind: Mine}, fieldPaths: ['env.[name=HOST].value']}"),
        SOURCE
        + TARGET
        + " env:\n   - name: A\n     value: a\n   - name: HOST\n-    value: x\n"
        + "+    value: db.example.com\n",
    ),
    "a name is no regular expression": case(
        "apply-replacements",
        replacement(FROM % "host", "{select: {name: m.*e|other}, fieldPaths: [host]}"),
        SOURCE
        + TARGET.replace("name: m", "name: mine")
        + " host: old\n ---\n"
        + TARGET
        + " host: old\n",
    ),
    "a part of a text": case(
        "apply-replacements",
        replacement(
            FROM % "host",
            "{select: {kind: Mine}, fieldPaths: [url], options: {delimiter: /, index: 2}}",
        ),
        SOURCE + TARGET + "-url: http://old/path\n+url: http://db.example.com/path\n",
    ),
    "a map that was not there": case(
        "apply-replacements",
        replacement(
            "{kind: ConfigMap, fieldPath: data}",
            "{select: {kind: Mine}, fieldPaths: [spec.settings], options: {create: true}}",
        ),
        SOURCE + TARGET + '+spec:\n+  settings:\n+    host: db.example.com\n+    port: "5432"\n',
    ),
}


TOOL = "metadata: {name: %s, annotations: {config.kubernetes.io/local-config: 'true'}}\n"
CASES |= {
    "a text that holds the value already": case(
        "apply-setters",
        "{name: cluster-name, tag: new-name}",
        head("v1", "ConfigMap")
        + " a: my-id-cluster-name-hub # kpt-set: ${project}-${name}-hub\n"
        + "-b: my-id-name # kpt-set: ${project}-${tag}\n"
        + "+b: my-id-new-name # kpt-set: ${project}-${tag}\n",
    ),
    "labels as they are written": case(
        "set-labels",
        "apiVersion: fn.kpt.dev/v1alpha1\nkind: SetLabels\n"
        + TOOL % "c"
        + "labels: {version: 1.10, build: 0755}\n",
        head("v1", "ConfigMap") + '+  labels:\n+    build: "0755"\n+    version: "1.10"\n',
    ),
    "the namespace of what is waited for": case(
        "set-namespace",
        "{namespace: new}",
        " apiVersion: apps/v1\n kind: Deployment\n metadata:\n   name: web\n-  namespace: old\n"
        "+  namespace: new\n   annotations:\n"
        "-    config.kubernetes.io/depends-on: apps/namespaces/old/StatefulSet/x\n"
        "+    config.kubernetes.io/depends-on: apps/namespaces/new/StatefulSet/x\n ---\n"
        + head("apps/v1", "StatefulSet")
        + "-  namespace: old\n+  namespace: new\n",
    ),
    "a namespace named like the package": case(
        "set-namespace",
        "apiVersion: v1\nkind: ConfigMap\n" + TOOL % "kptfile.kpt.dev" + "data: {name: new}\n",
        head("v1", "Service") + "-  namespace: old\n+  namespace: new\n",
    ),
    "the pods of a job are those of another resource": case(
        "apply-replacements",
        replacement(
            "{kind: Pod, name: x, fieldPath: spec}",
            "{select: {kind: Job}, fieldPaths: [spec.template.spec], options: {create: true}}",
        ),
        head("v1", "Pod")
        + " spec:\n   restartPolicy: Never\n ---\n"
        + head("batch/v1", "Job")
        + "+spec:\n+  template:\n+    spec:\n+      restartPolicy: Never\n",
    ),
    "a number as it is written": case(
        "apply-replacements",
        replacement(
            "{kind: ConfigMap, fieldPath: version}",
            "{select: {kind: Mine}, fieldPaths: [image], options: {delimiter: ':', index: 1}}",
        ),
        head("v1", "ConfigMap")
        + " version: 1.10\n ---\n"
        + TARGET
        + "-image: web:1.9\n+image: web:1.10\n size: 2.50\n",
    ),
}


def sides(diff: str) -> tuple[str, str]:
    lines = diff.splitlines(keepends=True)
    before, after = ("".join(line[1:] for line in lines if line[0] != sign) for sign in "+-")
    return before, after


def rendered(pipeline: str, text: str) -> tuple[Rendering, str]:
    files = {"Kptfile": (KPTFILE + pipeline).encode(), "file.yaml": text.encode()}
    done = render(MemoryTree(files))
    after = next((c.after for c in done.changes if c.path == "file.yaml"), None)
    return done, after.content.decode() if after else text


@pytest.mark.parametrize("place", ["configMap", "configPath"])
def test_setter_values_are_used_verbatim(place: str) -> None:
    """As in kpt, where the data of a function are texts: 1.10 is not 1.1, and 0755 not 493."""
    data = "{version: 1.10, mode: 0755, on: true}"
    config = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: s}\ndata: " + data + "\n"
    entry = f"    - image: apply-setters:v0.2\n      {place}: "
    files = {
        "Kptfile": KPTFILE + entry + (data if place == "configMap" else "s.yaml") + "\n",
        "s.yaml": config,
        "a.yaml": head("v1", "ConfigMap").replace("\n ", "\n").strip() + "\ndata:\n"
        "  v: x # kpt-set: v${version}-${mode}-${on}\n",
    }
    (change,) = render(MemoryTree({path: text.encode() for path, text in files.items()})).changes
    assert change.after
    assert b"  v: v1.10-0755-true # kpt-set" in change.after.content


@pytest.mark.integration
@pytest.mark.parametrize("name", CASES)
def test_builtin_function_sets_its_target_fields(name: str) -> None:
    pipeline, diff, config = CASES[name]
    before, after = sides(diff)
    files = {"Kptfile": KPTFILE + pipeline, "file.yaml": before, "config.yaml": config}
    tree = {path: text.encode() for path, text in files.items() if text}
    done = render(MemoryTree(tree))
    tree |= {change.path: change.after.content for change in done.changes if change.after}
    assert tree["file.yaml"].decode() == after
    assert render(MemoryTree(tree)).changes == [], "a second run changes nothing"
    assert len(done.ran) == 1


@pytest.mark.usefixtures("processes")
@pytest.mark.skipif(not shutil.which("kpt"), reason="kpt is not installed")
def test_kpt_runs_other_functions_and_formatting_is_kept(tmp_path: Path) -> None:
    program = tmp_path / "more"
    program.write_text("#!/bin/sh\nsed 's/replicas: 1/replicas: 2/'\n")
    program.chmod(0o755)
    text = "\n# ours\napiVersion: a.io/v1\nkind:   Mine\nmetadata: {name: x}\nreplicas: 1 # few\n"
    kptfile = f"{KPTFILE}    - exec: {program}\n{case('set-labels', NEW, '')[0]}"
    tree = MemoryTree({"Kptfile": kptfile.encode(), "sub/file.yaml": text.encode()})
    with pytest.raises(PackageError, match="the function more") as caught:
        run_pipelines(tree, RenderSettings())
    assert caught.value.code == "render-failed"
    partly = run_pipelines(tree, RenderSettings(best_effort=True))
    assert (partly.ran, partly.left_out) == (["set-labels"], ["more"])
    failing = tmp_path / "failing"
    failing.write_text("#!/bin/sh\necho replicas must be even >&2\nexit 1\n")
    failing.chmod(0o755)
    fails = MemoryTree({"Kptfile": f"{KPTFILE}    - exec: {failing}\n".encode()})
    with pytest.raises(PackageError, match="failing failed") as caught:
        run_pipelines(fails, RenderSettings(best_effort=True, allow_exec=True))
    assert "replicas must be even" in caught.value.why
    done = run_pipelines(tree, RenderSettings(allow_exec=True))
    (change,) = done.changes
    assert change.after
    after = text.replace("{name: x}", "{name: x, labels: {app: new, fruit: apple}}")
    assert change.after.content.decode() == after.replace("replicas: 1", "replicas: 2")


def test_selectors_limit_a_function_to_matching_resources() -> None:
    diff = head("v1", "ConfigMap") + " ---\n" + head("v1", "Secret") + OWN_LABELS
    more = "      selectors: [{kind: Secret}, {name: x}]\n      exclude: [{kind: ConfigMap}]\n"
    pipeline, _, _ = case("set-labels", NEW, "", more)
    before, after = sides(diff)
    assert rendered(pipeline, before)[1] == after


@pytest.mark.parametrize(
    ("pipeline", "code"),
    [
        (case("apply-setters", "{tag: v1}", "")[0], "function-config"),
        (case("set-namespace", "{name: v1}", "")[0], "function-config"),
        (case("render-templates", "{a: b}", "")[0], "function-unknown"),
        (case("apply-setters", "{tag: v1, other: v2, all: x}", "")[0], "function-config"),
    ],
)
def test_a_function_that_cannot_run_is_named(pipeline: str, code: str) -> None:
    text = sides(head("v1", "ConfigMap") + " data:\n   a: '' # kpt-set: ${tag}-${other}\n")[0]
    text += "all: # kpt-set: ${all}\n  - a\n"
    with pytest.raises(PackageError) as caught:
        rendered(pipeline, text)
    assert caught.value.code == code
    assert pipeline.split("/kpt-fn/")[1].split(":")[0] in str(caught.value)


@pytest.mark.parametrize("path", ["data.[name", "data.a\\"])
def test_invalid_field_path_is_rejected(path: str) -> None:
    resource = {"kind": "ConfigMap", "metadata": {"name": "c"}, "data": {"name": "x", "a": "x"}}
    target = {"select": {"kind": "ConfigMap"}, "fieldPaths": [path]}
    config = {"replacements": [{"source": {"kind": "ConfigMap"}, "targets": [target]}]}
    with pytest.raises(Unsupported, match="cannot parse the field path"):
        apply_replacements([resource], config, match_all=True)
