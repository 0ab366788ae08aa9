"""The values of a HelmRelease, wherever Flux takes them from."""

from base64 import b64encode

import pytest

from pkgupdate.builds.charts.values import ChartValues
from tests.support.deployers import resource
from tests.support.team_files import PACKAGE, helm_release, team_files

VALUES = "a:\n  b: 1\n"
INLINE = "values: {a: {b: 1}}"
FROM_MAP = helm_release("valuesFrom: [{kind: ConfigMap, name: given}]")
FROM_SECRET = helm_release("valuesFrom: [{kind: Secret, name: given, valuesKey: own}]")
HEAD = "apiVersion: v1\nkind: %s\nmetadata: {name: given}\n"
MAP = HEAD % "ConfigMap" + "data:\n  values.yaml: |\n    a:\n      b: 1\n"
PATCH = "patches:\n- target: {name: web}\n  patch: |\n    kind: HelmRelease\n    spec:\n      "
HELM_CHART = resource(
    "source.toolkit.fluxcd.io/v1",
    "HelmChart",
    {"chart": PACKAGE, "sourceRef": {"kind": "GitRepository", "name": "team"}},
)
FOREIGN = resource("source.toolkit.fluxcd.io/v1", "GitRepository", {"url": "https://a/b"}, "team")

CASES = {
    "values": ({"r.yaml": helm_release(INLINE)}, ["r.yaml:5"]),
    "valuesFiles": (
        {"x/r.yaml": helm_release("", chart_fields="valuesFiles: [./v.yaml]"), "v.yaml": VALUES},
        ["v.yaml:2"],
    ),
    "ConfigMap": ({"r.yaml": FROM_MAP, "m.yaml": MAP}, ["m.yaml:7"]),
    "generated ConfigMap": (
        {
            "x/r.yaml": FROM_MAP,
            "x/kustomization.yaml": "configMapGenerator: [{name: given, files: [values.yaml=v]}]",
            "x/v": VALUES,
        },
        ["x/v:2"],
    ),
    "Secret": (
        {
            "r.yaml": FROM_SECRET,
            "s.yaml": HEAD % "Secret" + f"data: {{own: {b64encode(VALUES.encode()).decode()}}}",
        },
        ["s.yaml:4"],
    ),
    "Secret in plain text": (
        {"r.yaml": FROM_SECRET, "s.yaml": HEAD % "Secret" + "stringData: {own: 'a: {b: 1}'}"},
        ["s.yaml:4"],
    ),
    "encrypted Secret": (
        {"r.yaml": FROM_SECRET, "s.yaml": HEAD % "Secret" + "data:\n  own: ENC[AES256_GCM,data:]"},
        [],
    ),
    "targetPath": (
        {"r.yaml": helm_release("valuesFrom: [{kind: Secret, name: s, targetPath: a.b}]")},
        ["r.yaml:5"],
    ),
    "patch file": (
        {"base/r.yaml": helm_release(""), "prod/p.yaml": helm_release(INLINE, chart="")},
        ["prod/p.yaml:5"],
    ),
    "inline patch": (
        {"base/r.yaml": helm_release(""), "prod/kustomization.yaml": PATCH + INLINE},
        ["prod/kustomization.yaml:6"],
    ),
    "chartRef": (
        {
            "r.yaml": helm_release(f"{INLINE}\n  chartRef: {{kind: HelmChart, name: app}}", ""),
            "c.yaml": HELM_CHART,
        },
        ["r.yaml:5"],
    ),
    "another folder": ({"r.yaml": helm_release(INLINE, "./vendor/db")}, []),
    "a chart repository": ({"r.yaml": helm_release(INLINE, source="HelmRepository")}, []),
    "another Git repository": ({"r.yaml": helm_release(INLINE), "s.yaml": FOREIGN}, []),
    "another cluster's ConfigMap and patch": (
        {
            "prod/r.yaml": FROM_MAP,
            "lab/r.yaml": FROM_MAP.replace("vendor/web", "lab/web"),
            "lab/m.yaml": MAP,
            "lab/p.yaml": helm_release(INLINE, chart=""),
        },
        [],
    ),
}


@pytest.mark.parametrize(("local", "places"), CASES.values(), ids=CASES)
def test_the_values_of_a_release_are_found(local, places):
    given = ChartValues(team_files(local)).given_to(PACKAGE)
    located = [(keys, f"{place.file}:{place.line}") for keys, place in given]
    assert located == [(("a", "b"), place) for place in places]
