"""The search for a tag in files that no render reads."""

import pytest

from pkgupdate.builds.held_images.unread_values import UnreadValues, literal_tag
from tests.support.team_files import PACKAGE, helm_application, reader_of_files, team_files

TAG, BELOW_NAME = "image:\n  tag: 1.4.0\n", "apps:\n  web:\n    image: {tag: 1.4.0}\n"
BRANCHES = "image:\n{{- if .a }}\n  tag: {{ .a }}\n{{- else }}\n  tag: 1.4.0\n{{- end }}\n"
HELMFILE = "releases: [{chart: ../vendor/web, values: [a.yaml, {image: {tag: 1.4.0}}]}]"
NAMESAKE = {
    "prod/web/Chart.yaml": "name: web",
    "app.yaml": helm_application("{valueFiles: [/web.yaml]}", "prod/web"),
}
PARENT = {"shop/Chart.yaml": "dependencies: [{alias: ui, repository: 'file://../vendor/web'}]\n"}


def found_lines(local, read=(), upstream=None):
    files = team_files(local, {"Chart.yaml": "name: web\n"} | (upstream or {}))
    values = UnreadValues(files, PACKAGE, set(read)).at([("image", "tag")])
    return [f"{value.text.file}:{value.text.line}" for value in values]


@pytest.mark.parametrize(
    ("files", "lines"),
    [
        ({"helmfile.d/web/values.yaml": TAG}, ["helmfile.d/web/values.yaml:2"]),
        ({"env/web-operator.yaml.gotmpl": TAG}, ["env/web-operator.yaml.gotmpl:2"]),
        ({"env/prod.yaml": BELOW_NAME}, ["env/prod.yaml:3"]),
        ({f"{PACKAGE}/values-prod.yaml": TAG}, [f"{PACKAGE}/values-prod.yaml:2"]),
        (PARENT | {"shop/env/a.yaml": "ui: {image: {tag: 1.4.0}}"}, ["shop/env/a.yaml:1"]),
        ({"web.gotmpl": BRANCHES}, ["web.gotmpl:3", "web.gotmpl:5"]),
        ({"env/helmfile.yaml": HELMFILE}, ["env/helmfile.yaml:1"]),
        ({"helmfile.yaml": HELMFILE}, []),
        ({"prod/web/Chart.yaml": "name: web", "prod/values/web.yaml": TAG}, []),
        ({"prod/web/Chart.yaml": "name: web", "web.yaml": TAG}, ["web.yaml:2"]),
        (NAMESAKE | {"web.yaml": TAG}, []),
        ({"env/prod.yaml": TAG}, []),
        ({f"{PACKAGE}/.fixtures/ci.yaml": TAG}, []),
        ({"webhook/values.yaml": TAG}, []),
        ({"web/notes.md": TAG}, []),
        ({"web/values.yaml": "backup:\n  image: {tag: 1.4.0}\n"}, []),
        ({"queue/Chart.yaml": "", "queue/values.yaml": BELOW_NAME}, []),
        ({"web-exporter/Chart.yaml": "", "env/web-exporter.yaml": TAG}, []),
    ],
)
def test_only_the_charts_own_key_path_is_found(files, lines):
    assert found_lines(files) == lines


def test_what_a_render_read_and_upstreams_examples_are_skipped():
    assert found_lines({"web.yaml": TAG}, read=["web.yaml"], upstream={"ci/a.yaml": TAG}) == []


@pytest.mark.parametrize(
    ("text", "tag"),
    [
        ("a1b2c3d", "a1b2c3d"),
        ('{{ $n | get "image.tag" "v1.7.1" }}', "v1.7.1"),
        ("{{ tag | default('1.4.0-r2') }}", "1.4.0-r2"),
        ('{{ .Values | get "tag" "" | quote }}', ""),
        ("ENC[AES256_GCM,data:eA1.2==,type:str]", ""),
        ("${TAG}", ""),
    ],
)
def test_a_literal_tag_is_found_inside_an_expression(text, tag):
    assert literal_tag(text) == tag


def test_an_example_that_the_update_adds_and_a_leftover_for_ci_are_skipped():
    chart = {"Chart.yaml": "name: web\n"}
    files = team_files({f"{PACKAGE}/ci/old.yaml": TAG}, chart, chart | {"values-ha.yaml": TAG})
    files.update = files.update._replace(
        upstream=reader_of_files({f"{PACKAGE}/values-ha.yaml": TAG})
    )
    assert list(UnreadValues(files, PACKAGE, set()).at([("image", "tag")])) == []


def test_a_values_file_in_the_charts_folder_needs_no_name():
    files = team_files(
        {"helm/values-prod.yaml": TAG}, {"Chart.yaml": "name: web\n"}, package="helm"
    )
    assert len(list(UnreadValues(files, "helm", set()).at([("image", "tag")]))) == 1
