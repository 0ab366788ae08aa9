"""A value that only the cluster has neither causes a failure nor hides one."""

import json

import pytest

from pkgupdate.builds.charts.render import RenderFailure
from pkgupdate.builds.charts.stand_ins import rejects_only
from pkgupdate.builds.charts.value_layers import OpenValue
from tests.support.chart_renders import MAP, helm_on_path, results_of_update  # noqa: F401
from tests.support.team_files import helm_release

SECRET = "valuesFrom: [{kind: Secret, name: s, targetPath: key}]\n  values: {level: 1}"
VARIABLE = "values: {key: '${KEY}', level: 1}"
IN_LIST = "values: {key: [{host: 'a.${DOMAIN}'}]}"
WHOLE_SECRET = "valuesFrom: [{kind: Secret, name: s}]"
BROKEN = "{{ .Values.absent.field }}"


def template(code):
    return {"templates/a.yaml": MAP % f"a: x{code}"}


def schema(**types):
    properties = {name: {"type": kind} for name, kind in types.items()}
    text = json.dumps({"required": ["key"], "properties": properties})
    return template("") | {"values.schema.json": text}


CASES = {
    "it is now required": (SECRET, template('{{ required "no" .Values.key }}'), "changed"),
    "it must be a number": (VARIABLE, template("{{ gt .Values.key 0.5 }}"), "changed"),
    "it is in a list": (IN_LIST, template("{{ (first .Values.key).host }}"), "changed"),
    "the schema wants another type": (VARIABLE, schema(key="boolean"), "unchanged"),
    "the schema rejects a known value": (SECRET, schema(key="boolean", level="string"), "failed"),
    "another value is required": (SECRET, template('{{ required "no" .Values.b }}'), "failed"),
    "its template is broken": (
        SECRET,
        template(f"{{{{ if .Values.key }}}}{BROKEN}{{{{ end }}}}"),
        "failed",
    ),
    "the real value may pass": (
        SECRET,
        template('{{ if .Values.key }}{{ fail "too short" }}{{ end }}'),
        "skipped",
    ),
    "any key may be in the Secret": (WHOLE_SECRET, template(BROKEN), "skipped"),
}


@pytest.mark.usefixtures("helm_on_path")
@pytest.mark.parametrize(("spec", "new", "status"), CASES.values(), ids=CASES)
def test_the_result_of_a_build_with_an_open_value(spec, new, status):
    results = results_of_update({"r.yaml": helm_release(spec)}, template(""), new)
    assert [build.status for build in results.builds] == [status]


@pytest.mark.usefixtures("helm_on_path")
def test_a_stand_in_that_is_not_needed_is_not_in_the_output():
    new = template('{{ .Values.key | default "own" }}')
    [render] = results_of_update({"r.yaml": helm_release(SECRET)}, template(""), new).renders
    assert render.after[0].data["data"] == {"a": "xown"}


@pytest.mark.parametrize(
    ("violations", "expected"),
    [
        ("- at '/db/port': got string, want integer", True),
        ("- at '/port': got string, want integer", True),
        (
            "- at '/db': 'anyOf' failed\n  - at '/db/port': got string\n  - at '/db': want null",
            True,
        ),
        ("- at '/db/port': got string\n- at '': missing property 'host'", False),
        ("- db.port: Invalid type. Expected: integer, given: string", True),
        ("- db: Must validate at least one schema (anyOf)\n- db.port: Invalid type.", True),
        ("- db.port: Invalid type.\n- (root): host is required", False),
        ("", False),
    ],
)
def test_the_messages_of_old_and_new_helm_are_understood(violations, expected):
    heading = "values don't meet the specifications of the schema(s) in the following chart(s):"
    failure = RenderFailure(f"{heading}\nweb:\n{violations}")
    assert rejects_only([OpenValue(("db", "port"))], failure) == expected
