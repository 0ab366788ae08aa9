"""The values that kustomize, Argo CD and a parent chart give to a chart in the repository."""

import pytest

from pkgupdate.builds.charts.values import ChartValues
from tests.support.deployers import resource
from tests.support.team_files import helm_application, helm_release, team_files

CHART = "shop/charts/web"
VALUES, NESTED = "a:\n  b: 1\n", "web:\n  a:\n    b: 1\n"
PARENT = {"shop/Chart.yaml": "name: shop\n"}
LINKED = "dependencies: [{name: web, alias: front, repository: 'file://../shop/charts/web'}]"


def kustomization(fields, home=""):
    return {"shop/kustomization.yaml": f"helmCharts: [{{name: web, {fields}}}]\n{home}"}


def application(helm, **options):
    return {"app.yaml": helm_application(helm, **{"path": CHART} | options)}


def argo_resource(kind, spec):
    return {"app.yaml": resource("argoproj.io/v1alpha1", kind, spec)}


def with_values_source(url):
    chart = {"path": CHART, "helm": {"valueFiles": ["$values/v.yaml"]}}
    spec = {"sources": [chart, {"repoURL": url, "ref": "values"}]}
    return argo_resource("Application", spec) | {"v.yaml": VALUES}


def application_set(helm):
    template = {"spec": {"source": {"path": "shop/charts/{{app}}", "helm": helm}}}
    generator = {"list": {"elements": [{"app": "web"}, {"app": "db"}]}}
    return argo_resource("ApplicationSet", {"generators": [generator], "template": template})


INLINE, OBJECT = "valuesInline: {a: {b: 1}}", {"valuesObject": {"a": {"b": 1}}}
CASES = {
    "valuesInline": (kustomization(INLINE), ["shop/kustomization.yaml:1"]),
    "valuesFile": (kustomization("valuesFile: v") | {"shop/v": VALUES}, ["shop/v:2"]),
    "additionalValuesFiles": (
        kustomization("additionalValuesFiles: [../v]") | {"v": VALUES},
        ["v:2"],
    ),
    "another chartHome": (kustomization(INLINE, "helmGlobals: {chartHome: other}"), []),
    "a downloaded version": (kustomization(f"{INLINE}, repo: r, version: 1.0.0"), []),
    "values": (application("\n      values: |\n        a:\n          b: 1"), ["app.yaml:11"]),
    "valuesObject wins": (
        application("{valuesObject: {a: {b: 1}}, values: 'c: 1'}"),
        ["app.yaml:8"],
    ),
    "parameters": (application("{parameters: [{name: a.b, value: x}]}"), ["app.yaml:8"]),
    "valueFiles": (application("{valueFiles: [../../v]}") | {"shop/v": VALUES}, ["shop/v:2"]),
    "a null": (application("{valuesObject: {a: null}}"), []),
    "another repository": (application("{values: 'a: 1'}", url="https://a/b"), []),
    "a source of values": (with_values_source(""), ["v.yaml:2"]),
    "values in another repository": (with_values_source("https://a/b"), []),
    "drySource": (
        argo_resource(
            "Application", {"sourceHydrator": {"drySource": {"path": CHART, "helm": OBJECT}}}
        ),
        ["app.yaml:5"],
    ),
    "a set's template": (application_set(OBJECT), ["app.yaml:5"]),
    "a set's files": (
        application_set({"valueFiles": ["/{{cluster}}/{{app}}.yaml"]})
        | dict.fromkeys(["prod/web.yaml", "prod/db.yaml", "old/prod/web.yaml"], VALUES),
        ["prod/web.yaml:2"],
    ),
    "a parent": (PARENT | {"shop/values.yaml": NESTED + VALUES}, ["shop/values.yaml:3"]),
    "a parent's user": (
        PARENT | {"r.yaml": helm_release("values: {web: {a: {b: 1}}}", "shop")},
        ["r.yaml:5"],
    ),
    "an alias and a file dependency": (
        {"all/Chart.yaml": LINKED, "all/values.yaml": NESTED.replace("web", "front") + NESTED},
        ["all/values.yaml:3"],
    ),
    "requirements.yaml": (
        {
            "all/Chart.yaml": "apiVersion: v1",
            "all/requirements.yaml": LINKED,
            "all/values.yaml": NESTED.replace("web", "front"),
        },
        ["all/values.yaml:3"],
    ),
    "a parent's condition": (
        {
            "shop/Chart.yaml": "dependencies: [{name: web, condition: web.a.b}]",
            "shop/values.yaml": NESTED,
        },
        [],
    ),
    "a parent's template": (
        PARENT | {"shop/values.yaml": NESTED, "shop/templates/a.yaml": "{{ .Values.web.a }}"},
        [],
    ),
    "a file that nothing names": ({"shop/values.yaml": VALUES + NESTED}, []),
}


@pytest.mark.parametrize(("local", "places"), CASES.values(), ids=CASES)
def test_the_values_of_a_chart_are_found(local, places):
    files = team_files(local, {"Chart.yaml": "name: web\n"}, package=CHART)
    located = [(keys, f"{at.file}:{at.line}") for keys, at in ChartValues(files).given_to(CHART)]
    assert located == [(("a", "b"), place) for place in places]


@pytest.mark.parametrize(
    ("local", "expected"),
    [
        pytest.param({}, False, id="nothing"),
        pytest.param({"r.yaml": helm_release("", CHART)}, True, id="a release"),
        pytest.param(application("{}"), True, id="an Application"),
        pytest.param(application("{}", path="'shop/charts/{{name}}'"), False, id="a pattern"),
        pytest.param(kustomization("valuesInline: {a: 1}"), True, id="a kustomization"),
        pytest.param(PARENT, False, id="a parent without a user"),
        pytest.param(PARENT | {"r.yaml": helm_release("", "shop")}, True, id="a parent's user"),
    ],
)
def test_a_chart_has_a_user_if_something_installs_it_or_its_parent(local, expected):
    files = team_files(local, {"Chart.yaml": "name: web\n"}, package=CHART)
    assert ChartValues(files).has_user(CHART) is expected
