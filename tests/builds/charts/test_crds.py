"""A CRD is judged by what its deployer does with the folder `crds/`."""

import json

import pytest

from tests.support.chart_renders import helm_on_path, results_of_update  # noqa: F401
from tests.support.team_files import helm_application, helm_release

pytestmark = pytest.mark.usefixtures("helm_on_path")

STRING = {"type": "string"}


def crd(annotations="{}", **schema):
    version = {"name": "v1", "served": True, "schema": {"openAPIV3Schema": schema}}
    return (
        "apiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\nmetadata:\n"
        f"  name: routes.example.org\n  annotations: {annotations}\n"
        f"spec:\n  group: example.org\n  versions: [{json.dumps(version, indent=4)}]\n"
    )


def checks(local, old, new):
    return [warning.check for warning in results_of_update(local, old, new).warnings]


def release(spec="", file="r.yaml"):
    return {file: helm_release(spec)}


OLD = {"crds/a.yaml": crd(properties={"a": STRING, "b": STRING}, required=["a", "b"])}
NEW = {"crds/a.yaml": crd(properties={"a": STRING, "b": STRING, "description": STRING})}
REPLACES = "upgrade: {crds: CreateReplace}"
USERS = {
    "Flux by default": (release(), True),
    "CreateReplace": (release(REPLACES), False),
    "the folder is never installed": (release("install: {crds: Skip}"), False),
    "the same in the old spelling": (release("install: {skipCRDs: true}"), False),
    "only another cluster replaces": (
        release(file="a/r.yaml") | release(REPLACES, "b/r.yaml"),
        True,
    ),
    "Argo CD": ({"app.yaml": helm_application("{}")}, False),
    "no known user": ({}, False),
    "the team has its own copy": (release() | {"infra/routes.yaml": crd()}, False),
    "a second fork is as stale": (release() | {"b/Chart.yaml": "", "b/crds/a.yaml": crd()}, True),
}


@pytest.mark.parametrize(("local", "is_reported"), USERS.values(), ids=USERS)
def test_a_changed_schema_needs_someone_who_applies_it(local, is_reported):
    assert checks(local, OLD, NEW) == ["crd-not-upgraded"] * is_reported


def test_documentation_and_order_change_no_schema():
    properties = {"b": STRING | {"description": "B"}, "a": STRING}
    new = {"crds/a.yaml": crd(required=["b", "a"], properties=properties, title="Route")}
    results = results_of_update(release(), OLD, new)
    assert ([build.status for build in results.builds], results.warnings) == (["changed"], [])


@pytest.mark.parametrize(("policy", "is_reported"), [("Create", False), ("Skip", True)])
def test_flux_creates_a_new_crd_unless_it_skips_them(policy, is_reported):
    local = release(f"upgrade: {{crds: {policy}}}")
    assert checks(local, {}, NEW) == ["crd-not-upgraded"] * is_reported


@pytest.mark.parametrize(("event", "is_reported"), [("pre-upgrade", False), ("pre-install", True)])
def test_a_hook_may_hold_the_crds_encoded(event, is_reported):
    hook = {
        "templates/hook.yaml": "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: a\n"
        f"  annotations: {{helm.sh/hook: {event}}}\n"
        'binaryData:\n  a: {{ .Files.Get "crds/a.yaml" | b64enc }}\n'
    }
    assert checks(release(), OLD | hook, NEW | hook) == ["crd-not-upgraded"] * is_reported


@pytest.mark.parametrize(
    ("local", "annotations", "is_reported"),
    [
        pytest.param(release(REPLACES), "{}", True, id="Flux"),
        pytest.param({}, "{}", True, id="Helm by hand"),
        pytest.param(release(), "{helm.sh/resource-policy: keep}", False, id="kept"),
        pytest.param({"app.yaml": helm_application("{}")}, "{}", False, id="Argo CD"),
    ],
)
def test_helm_deletes_a_crd_that_moves_out_of_the_templates(local, annotations, is_reported):
    old, new = ({f"{folder}/a.yaml": crd(annotations)} for folder in ("templates", "crds"))
    assert checks(local, old, new) == ["destructive-removal"] * is_reported
