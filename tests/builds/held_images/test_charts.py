"""A forked chart, with and without Helm."""

import json
import shutil
from pathlib import Path

import pytest

from tests.support.conda_programs import program
from tests.support.forks import POLICY
from tests.support.team_files import helm_release

VALUES = """\
image:
  repository: example.com/web
  tag: ""
exporter:
  enabled: false
  image: example.com/exporter:{exporter}
"""
TEMPLATE = """\
apiVersion: v1
kind: Pod
metadata:
  name: web
spec:
  containers:
  - name: web
    image: "{{ .Values.image.repository }}:v{{ .Values.image.tag | default .Chart.AppVersion }}"
  {{- if .Values.exporter.enabled }}
  - name: exporter
    image: {{ .Values.exporter.image }}
  {{- end }}
"""


def chart(app, exporter):
    return {
        "Chart.yaml": f"apiVersion: v2\nname: web\nversion: 1.0.0\nappVersion: {app}\n",
        "values.yaml": VALUES.format(exporter=exporter),
        "templates/web.yaml": TEMPLATE,
    }


@pytest.fixture(params=["helm", "no helm"])
def has_helm(request, programs, monkeypatch):
    if request.param == "helm":
        (programs / "helm").symlink_to(program("helm"))
    else:
        which = shutil.which
        monkeypatch.setattr(shutil, "which", lambda n, **o: None if n == "helm" else which(n, **o))
    return request.param == "helm"


def held(site, local):
    site.prepare(chart("2.1.0", "0.5"), chart("2.1.4", "0.6"), local)
    reasons = site.report()["verdict"]["reasons"]
    return [(r["file"], r["message"]) for r in reasons if r["name"] == "held-image"]


def release_with(**values):
    return {"apps/web.yaml": helm_release(f"values: {json.dumps(values)}", "./base")}


def test_a_users_pin_has_the_same_place_with_and_without_helm(site, has_helm):
    ((file, message),) = held(site, release_with(image={"tag": "2.1.0"}))
    assert file == "../apps/web.yaml"
    assert message.endswith("2.1.0, but the new manifests are for example.com/web:2.1.4")
    text = " ".join(site.run("update", "base@v2", "--dry-run").out.split())
    assert "(`apps/web.yaml`), set `image.tag` to `2.1.4`" in text
    entry = text.partition("To keep the old version, add `")[2].partition("`")[0]
    site.use.commit({"pkgupdate.policy": f"{POLICY}warnings: [{entry}]\n"})
    assert "held-image" not in json.dumps(site.report()["verdict"])


def test_a_user_that_overrides_the_forks_pin_holds_nothing(site, has_helm):
    pinned = VALUES.format(exporter="0.5").replace('""', "2.1.0")
    assert held(site, release_with(image={"tag": "2.1.4"}) | {"base/values.yaml": pinned}) == []


def test_only_a_render_shows_that_a_pinned_image_is_switched_off(site, has_helm):
    found = held(site, release_with(exporter={"image": "example.com/exporter:0.5"}))
    assert len(found) == (0 if has_helm else 1)


def test_only_a_render_shows_that_an_empty_tag_is_not_the_app_version(site, has_helm):
    own_default = {"templates/web.yaml": TEMPLATE.replace(".Chart.AppVersion", '"7.0"')}
    versions = (chart(app, "0.5") | own_default for app in ("2.1.0", "2.1.4"))
    site.prepare(*versions, release_with(image={"tag": "7.2"}))
    assert ("held-image" in json.dumps(site.report()["verdict"])) is not has_helm


def test_a_protected_chart_version_excuses_no_pin(site, has_helm):
    versions = [chart(app, "0.5") for app in ("2.1.0", "2.1.4")]
    versions[1]["Chart.yaml"] = versions[1]["Chart.yaml"].replace("1.0.0", "2.1.4")
    policy = {"pkgupdate.policy": f"{POLICY}protect: [{{resource: Chart.yaml, path: version}}]\n"}
    site.prepare(*versions, release_with(image={"tag": "2.1.0"}) | policy)
    assert "held-image" in json.dumps(site.report()["verdict"])


def test_only_a_render_shows_a_tag_in_a_template(site, has_helm):
    edited = TEMPLATE.replace(".Chart.AppVersion", '"2.0.0"')
    found = held(site, {"base/templates/web.yaml": edited})
    assert [file for file, _ in found] == ["templates/web.yaml"] * has_helm


def test_a_protected_app_version_is_deliberate(site, has_helm):
    policy = f"{POLICY}protect: [{{resource: Chart.yaml, path: appVersion}}]\n"
    assert held(site, {"pkgupdate.policy": policy}) == []
    assert site.run("update", "base@v2").code == 0
    assert "2.1.0" in Path("base/Chart.yaml").read_text()
