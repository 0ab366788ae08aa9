"""What Helm gets of a forked chart."""

import io
import tarfile

import pytest

from tests.support.chart_renders import chart_copy


def archive(files):
    buffer = io.BytesIO()
    with tarfile.open(fileobj=buffer, mode="w:gz") as tar:
        for name, text in files.items():
            member = tarfile.TarInfo(name)
            member.size = len(text)
            tar.addfile(member, io.BytesIO(text.encode()))
    return buffer.getvalue()


def test_symlinks_and_our_own_files_are_left_out():
    chart = chart_copy({"files/key": "../../key", "Kptfile": ""}, links=["files/key"])
    assert (list(chart.files_for_helm), chart.links) == (["Chart.yaml"], ["files/key"])


def test_only_absent_dependencies_leave_the_list():
    listing = "\ufeffappVersion: 1.10\r\ndependencies: [{name: db}, {name: db-ha}, {name: own}]\r\n"
    subcharts = {"charts/db-ha-1.2.0.tgz": b"", "charts/mine/Chart.yaml": "name: own"}
    chart = chart_copy({"Chart.yaml": listing} | subcharts)
    assert chart.absent_dependencies == ["db"]
    expected = b"appVersion: 1.10\ndependencies: [{name: db-ha}, {name: own}]\n"
    assert chart.files_for_helm["Chart.yaml"] == expected


@pytest.mark.parametrize(
    ("schema", "is_outside"),
    [
        ('{"$schema": "http://json-schema.org/draft-07/schema#", "$ref": "#/$defs/a"}', False),
        ('{"$ref": "https://schemas.example.org/a.json"}', True),
        ('{"$ref" : "other.json"}', True),
        ('{"$schema": "https://schemas.example.org/meta"}', True),
        (r'{"description": "a \u0026 b", "properties": {"$ref": {"type": "string"}}}', False),
        (r'{"items": [{"\u0024ref": "other.json"}]}', True),
        ('{"$ref": "other.json", "$ref": "#"}', True),
        ('{"$ref": "#"} {', True),
    ],
)
def test_a_schema_that_refers_elsewhere_is_found_in_an_archive_too(schema, is_outside):
    packed = {"charts/db-1.0.0.tgz": archive({"db/values.schema.json": schema})}
    for files in ({"values.schema.json": schema}, packed):
        assert bool(chart_copy(files).schema_obstacles) == is_outside


@pytest.mark.parametrize(
    ("template", "depends"),
    [
        ('{{ include "name" . }} # a lookup table', False),
        ('{{- if (lookup "v1" "Secret" "a" "b") }}', True),
        ('{{- if include "outer" . }}', True),
        ('{{ include "of.an.absent.library" . }}', True),
    ],
)
def test_a_template_depends_on_the_cluster_through_its_helpers(template, depends):
    helpers = (
        '{{ define "name" }}web{{ end }}{{ define "outer" }}{{ include "inner" . }}{{ end }}'
        '{{ define "inner" }}{{ .Capabilities.KubeVersion }}{{ end }}'
    )
    chart = chart_copy({"templates/_helpers.tpl": helpers, "templates/a.yaml": template})
    assert chart.depends_on_cluster("templates/a.yaml") == depends


@pytest.mark.parametrize(("template", "others"), [("", []), ("{{ .Files }}", ["web/own.yaml"])])
def test_other_files_are_inputs_only_if_a_template_reads_files(template, others):
    chart = chart_copy({"own.yaml": "", "charts/db-1.0.0.tgz": b"", "templates/a.yaml": template})
    assert chart.inputs == ["web/Chart.yaml", *others, "web/templates/a.yaml"]


@pytest.mark.parametrize(
    "files",
    [
        pytest.param({"files/db-1.0.0.tgz": b""}, id="an archive elsewhere"),
        pytest.param({"charts/db": ""}, id="a file that is no archive"),
        pytest.param({"files/db/Chart.yaml": "name: db"}, id="a chart elsewhere"),
        pytest.param({"charts/db/values.yaml": "name: db"}, id="a folder without a chart"),
    ],
)
def test_only_a_chart_in_charts_is_a_dependency(files):
    chart = chart_copy({"Chart.yaml": "dependencies: [{name: db}]"} | files)
    assert chart.absent_dependencies == ["db"]


@pytest.mark.parametrize("path", ["values.yaml", "examples/shop/Chart.yaml"])
def test_only_a_chart_file_lists_dependencies(path):
    assert chart_copy({path: "dependencies: [{name: db}]"}).absent_dependencies == []


def test_an_absent_dependency_takes_nothing_else_with_it():
    kept = "maintainers: [{name: db}]\ndependencies: [%s{name: own, alias: db}]\n"
    files = {"Chart.yaml": kept % "{name: db, version: 1}, ", "charts/own/Chart.yaml": "name: own"}
    assert chart_copy(files).files_for_helm["Chart.yaml"].decode() == kept % ""
