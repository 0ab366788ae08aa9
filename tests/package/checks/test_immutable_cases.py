"""What counts as a change of an immutable field, as the API server sees it."""

import pytest
import yaml

from pkgupdate.merge.policy import Policy
from tests.package.support import merge, resource

VERSIONS = {"Job": "batch/v1", "StatefulSet": "apps/v1"}


def warns(kind, before, after):
    head = f"apiVersion: {VERSIONS.get(kind, 'v1')}\nkind: {kind}\nmetadata: {{name: a}}\n"
    old, new = ({"a.yaml": head + yaml.safe_dump(yaml.safe_load(t))} for t in (before, after))
    return "immutable-field" in [warning.check for warning in merge(old, new, old).warnings]


def claim(size="1Gi", more=""):
    return f"spec: {{resources: {{requests: {{storage: {size}}}}}, {more}}}"


def job(container="", more=""):
    pod = f"{{restartPolicy: Never, containers: [{{name: a, image: 'a:1', {container}}}]}}"
    return f"spec: {{template: {{spec: {pod}}}, {more}}}"


def limit(cpu):
    return job(f"resources: {{limits: {{cpu: {cpu}}}}}")


def set_with_claims(more):
    return f"spec: {{volumeClaimTemplates: [{{spec: {{{more}}}}}]}}"


@pytest.mark.parametrize(
    ("kind", "before", "after", "is_refused"),
    [
        ("PersistentVolumeClaim", claim("2Gi"), claim("1Gi"), True),
        ("PersistentVolumeClaim", claim("1Gi"), claim("2Gi"), False),
        ("Service", "spec: {clusterIP: 10.0.0.1}", "spec: {clusterIP: 10.0.0.2}", True),
        ("Service", "spec: {clusterIP: None}", "spec: {type: ExternalName, clusterIP: x}", False),
        ("Job", job(), job("tty: true"), True),
        ("Job", job(), job("imagePullPolicy: IfNotPresent, args: []"), False),
        ("Job", limit("1"), limit("1000m"), False),
        ("Job", limit("1"), limit("2"), True),
        ("Job", job(more="ttlSecondsAfterFinished: 60"), job("tty: true"), False),
        ("StatefulSet", set_with_claims(""), set_with_claims("storageClassName: ''"), True),
        (
            "Secret",
            "{immutable: true, data: {a: eA==}}",
            "{immutable: true, stringData: {a: x}}",
            False,
        ),
        (
            "ConfigMap",
            "{immutable: true, data: {a: x}}",
            "{immutable: true, data: {a: x, b: ''}}",
            True,
        ),
    ],
)
def test_only_a_change_that_the_server_refuses_warns(kind, before, after, is_refused):
    assert warns(kind, before, after) is is_refused


@pytest.mark.parametrize(("parts", "is_refused"), [("{a: 2}", True), ("{a: 1}, {a: 2}", False)])
def test_a_new_list_item_changes_no_field_of_an_item(parts, is_refused):
    row = {"table": "immutable", "kinds": ["Widget"], "fields": ["spec.*.a"]}
    old, new = (
        {"a.yaml": resource("a", f"spec: [{p}]\n", kind="Widget")} for p in ("{a: 1}", parts)
    )
    assert bool(merge(old, new, old, Policy(check_rows=(row,))).warnings) is is_refused
