"""A CRD is judged by what its deployer does with the folder `crds/`."""

import json

import pytest

from pkgupdate.builds.charts.crds import (
    deleted_crds,
    has_own_definition,
    outdated_crds,
    served_schemas,
)
from tests.builds.charts.renders import ARGO, FLUX, RELEASE, render_of, rendered
from tests.support.chart_renders import chart_copy, helm_on_path, results_of_update  # noqa: F401
from tests.support.team_files import helm_application, helm_release, team_files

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


@pytest.mark.usefixtures("helm_on_path")
@pytest.mark.parametrize(("local", "is_reported"), USERS.values(), ids=USERS)
def test_a_changed_schema_needs_someone_who_applies_it(local, is_reported):
    assert checks(local, OLD, NEW) == ["crd-not-upgraded"] * is_reported


@pytest.mark.usefixtures("helm_on_path")
def test_documentation_and_order_change_no_schema():
    properties = {"b": STRING | {"description": "B"}, "a": STRING}
    new = {"crds/a.yaml": crd(required=["b", "a"], properties=properties, title="Route")}
    results = results_of_update(release(), OLD, new)
    assert ([build.status for build in results.builds], results.warnings) == (["changed"], [])


@pytest.mark.usefixtures("helm_on_path")
@pytest.mark.parametrize(("policy", "is_reported"), [("Create", False), ("Skip", True)])
def test_flux_creates_a_new_crd_unless_it_skips_them(policy, is_reported):
    local = release(f"upgrade: {{crds: {policy}}}")
    assert checks(local, {}, NEW) == ["crd-not-upgraded"] * is_reported


@pytest.mark.usefixtures("helm_on_path")
@pytest.mark.parametrize(("event", "is_reported"), [("pre-upgrade", False), ("pre-install", True)])
def test_a_hook_may_hold_the_crds_encoded(event, is_reported):
    hook = {
        "templates/hook.yaml": "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: a\n"
        f"  annotations: {{helm.sh/hook: {event}}}\n"
        'binaryData:\n  a: {{ .Files.Get "crds/a.yaml" | b64enc }}\n'
    }
    assert checks(release(), OLD | hook, NEW | hook) == ["crd-not-upgraded"] * is_reported


@pytest.mark.usefixtures("helm_on_path")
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


TEMPLATE, IN_FOLDER = {"templates/a.yaml": crd()}, {"crds/a.yaml": crd()}
MOVES = {
    "Helm deletes it": (TEMPLATE, IN_FOLDER, [FLUX], True),
    "Argo CD keeps it": (TEMPLATE, IN_FOLDER, [ARGO], False),
    "one of two users deletes it": (TEMPLATE, IN_FOLDER, [ARGO, FLUX], True),
    "the template stays": (TEMPLATE, TEMPLATE | IN_FOLDER, [FLUX], False),
    "a removal is no move": (TEMPLATE, {}, [FLUX], False),
    "the policy keeps it": (
        {"templates/a.yaml": crd("{helm.sh/resource-policy: keep}")},
        IN_FOLDER,
        [FLUX],
        False,
    ),
    "a hook is not in the release": (
        {"templates/a.yaml": crd("{helm.sh/hook: pre-install}")},
        IN_FOLDER,
        [FLUX],
        False,
    ),
}


@pytest.mark.parametrize(("old", "new", "users", "is_deleted"), MOVES.values(), ids=MOVES)
def test_only_a_crd_that_leaves_the_release_is_deleted(old, new, users, is_deleted):
    warnings = deleted_crds(render_of(old, new, *users))
    assert [warning.file for warning in warnings] == ["web/crds/a.yaml"] * is_deleted


def outdated(old, new, user=FLUX, others=(), templates=None, is_deployed_apart=False):
    render, chart = render_of(old, new, user), chart_copy(templates or {})
    warnings = outdated_crds(render, chart, [user, *others], lambda _: is_deployed_apart)
    return [warning.message.partition(",")[0] for warning in warnings]


CHANGES = ["its schema changes"]
REPLACING, SKIPPING = (FLUX._replace(crd_upgrade=policy) for policy in ("CreateReplace", "Skip"))
OTHER_USERS = {
    "none": ([], CHANGES),
    "a release that replaces CRDs": ([REPLACING], []),
    "the same in a different cluster": ([REPLACING._replace(cluster="lab")], CHANGES),
    "an Application": ([ARGO], []),
    "an Application that skips CRDs": (
        [ARGO._replace(release=RELEASE._replace(has_crds=False))],
        CHANGES,
    ),
}


@pytest.mark.parametrize(("others", "expected"), OTHER_USERS.values(), ids=OTHER_USERS)
def test_a_different_user_in_the_cluster_may_apply_the_schema(others, expected):
    assert outdated(OLD, NEW, others=others) == expected


UPDATES = {
    "the release never installs the folder": (OLD, NEW, FLUX._replace(crd_upgrade=""), []),
    "only an annotation changes": (IN_FOLDER, {"crds/a.yaml": crd("{a: b}")}, FLUX, []),
    "it was a template": (TEMPLATE, NEW, FLUX, CHANGES),
    "a template has it too": (OLD, NEW | TEMPLATE, FLUX, []),
    "Flux creates a new one": ({}, NEW, FLUX, []),
    "unless it skips them": ({}, NEW, SKIPPING, ["it is new"]),
}


@pytest.mark.parametrize(("old", "new", "user", "expected"), UPDATES.values(), ids=UPDATES)
def test_a_crd_is_outdated_if_the_upgrade_leaves_out_its_change(old, new, user, expected):
    assert outdated(old, new, user) == expected


def test_a_crd_that_is_deployed_apart_is_not_outdated():
    assert outdated(OLD, NEW, is_deployed_apart=True) == []


@pytest.mark.parametrize(
    ("event", "content", "template", "expected"),
    [
        pytest.param("pre-upgrade", "routes.example.org", "", [], id="it has the name"),
        pytest.param("pre-upgrade", "eA==", '{{ .Files.Get "crds/a.yaml" }}', [], id="encoded"),
        pytest.param("pre-upgrade", "migrate", "", CHANGES, id="it does something else"),
        pytest.param("pre-install", "routes.example.org", "", CHANGES, id="only at install"),
    ],
)
def test_an_upgrade_hook_may_apply_the_crd(event, content, template, expected):
    hook = {
        "templates/hook.yaml": "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: a\n"
        f"  annotations:\n    helm.sh/hook: {event}\ndata: {{a: {content}}}\n"
    }
    assert outdated(OLD, NEW | hook, templates={"templates/hook.yaml": template}) == expected


DEFINITIONS = {
    "a manifest": ({"infra/routes.yaml": crd()}, {}, True),
    "a chart of CRDs": ({"b/Chart.yaml": "", "b/templates/a.yaml": crd()}, {}, True),
    "the `crds/` of a second fork": ({"b/Chart.yaml": "", "b/crds/a.yaml": crd()}, {}, False),
    "a different CRD": ({"infra/a.yaml": crd().replace("routes", "gates")}, {}, False),
    "a namesake of another kind": (
        {"infra/a.yaml": crd().replace("CustomResourceDefinition", "Role")},
        {},
        False,
    ),
    "upstream's own copy": ({}, {"docs/routes.yaml": crd()}, False),
    "the file itself": ({"web/crds/a.yaml": crd()}, {}, False),
}


@pytest.mark.parametrize(("local", "upstream", "is_own"), DEFINITIONS.values(), ids=DEFINITIONS)
def test_which_second_definition_counts_as_the_teams_own(local, upstream, is_own):
    [definition] = rendered(IN_FOLDER)
    assert has_own_definition(team_files(local, upstream), definition) is is_own


DESCRIBED = STRING | {"description": "A"}
SCHEMAS = {
    "a description": (crd(properties={"a": STRING}), crd(properties={"a": DESCRIBED}), False),
    "the same in a list": (crd(anyOf=[STRING]), crd(anyOf=[DESCRIBED]), False),
    "the default list type": (crd(), crd(**{"x-kubernetes-list-type": "atomic"}), False),
    "the order of an enum": (crd(enum=["a", "b"]), crd(enum=["b", "a"]), False),
    "another list type": (crd(), crd(**{"x-kubernetes-list-type": "set"}), True),
    "a type": (crd(type="string"), crd(type="integer"), True),
    "a field named description": (
        crd(properties={}),
        crd(properties={"description": STRING}),
        True,
    ),
    "a title in a default": (crd(default={"title": "a"}), crd(default={"title": "b"}), True),
    "the order of a default": (crd(default=["a", "b"]), crd(default=["b", "a"]), True),
    "no longer served": (crd(), crd().replace('"served": true', '"served": false'), True),
    "an empty setting": (crd(), crd().replace('"served"', '"subresources": {}, "served"'), False),
}


@pytest.mark.parametrize(("old", "new", "differs"), SCHEMAS.values(), ids=SCHEMAS)
def test_a_schema_differs_only_in_what_the_cluster_accepts(old, new, differs):
    before, after = rendered({"crds/old.yaml": old, "crds/new.yaml": new})
    assert (served_schemas(before) != served_schemas(after)) is differs
