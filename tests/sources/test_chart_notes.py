"""A chart's report says what a different Helm, a generated secret or a hook means, once."""

import json
import os
import re
from pathlib import Path

import pytest

from pkgupdate.onboarding.packages import helm_version_for_jobs, tracked_packages
from tests.support.conda_programs import program
from tests.support.example import git
from tests.support.forks import config_map
from tests.support.helm_repository import helm_repository
from tests.support.registry_fixtures import programs

__all__ = ["programs"]
pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("programs")]

DEPENDS_ON_HELM = config_map(mode="plain", user='"{{ if not .Values.earlier }}472{{ end }}"')
HAS_BLANK_LINE = config_map(mode="plain") + "{{ if .Values.earlier }}\n\n{{ end }}  size: small\n"
SECRET = """\
apiVersion: v1
kind: Secret
metadata: {name: app}
stringData:
  password: {{ randAlphaNum 20 | quote }}
"""
CHECKSUM = """\
apiVersion: v1
kind: Pod
metadata:
  name: web
  annotations:
    checksum/secret: {{ include (print $.Template.BasePath "/secret.yaml") $ | sha256sum }}
"""


@pytest.fixture
def charts(tmp_path, fork):
    with helm_repository(tmp_path) as repository:
        yield repository


def get(fork, charts, *words):
    shown = fork.ok("get", f"--chart={charts.url}/app@1.0.0", "p", *words)
    fork.edit({})
    return " ".join(shown.split())


def update(fork, version="1.0.1"):
    """Return the reasons for a review, and the notes."""
    report = json.loads(fork.ok("update", f"p@{version}", "--format=json"))
    fork.edit({})
    return [reason["message"] for reason in report["verdict"]["reasons"]], " ".join(report["notes"])


@pytest.fixture
def get_with_other_helm(fork, charts, tmp_path):
    """The wrapper names another version, and sets the value `earlier`."""

    def get_with(version, *words):
        wrapper = tmp_path / "other/helm"
        wrapper.parent.mkdir()
        wrapper.write_text(
            f"#!/bin/sh\ncase $1 in version) printf {version}; exit;;\n"
            'template) shift; set -- template --set earlier=true "$@";; esac\n'
            f'exec {program("helm")} "$@"\n'
        )
        wrapper.chmod(0o755)
        with pytest.MonkeyPatch.context() as patch:
            patch.setenv("PATH", str(wrapper.parent), prepend=os.pathsep)
            get(fork, charts, *words)

    return get_with


@pytest.mark.parametrize("recorded", ["v3.19.0", "v4"], ids=["other", "from 0.9.0"])
def test_values_from_another_helm_need_a_review_once(fork, charts, get_with_other_helm, recorded):
    for version in ("1.0.0", "1.0.1", "1.0.2"):
        charts.publish(version, DEPENDS_ON_HELM)
    get_with_other_helm(recorded)
    (reason,), _ = update(fork)
    assert re.search(rf"Helm {recorded} .* values that differ, in ConfigMap/cm\. ", reason)
    assert update(fork, "1.0.2") == ([], "")


def test_another_helm_with_the_same_data_is_not_mentioned(fork, charts, get_with_other_helm):
    for version in ("1.0.0", "1.0.1"):
        charts.publish(version, f"{HAS_BLANK_LINE}---\n{SECRET}")
    get_with_other_helm("v3.19.0")
    assert helm_version_for_jobs(tracked_packages({})) == "v3.19.0"
    fork.edit(
        {"manifests.yaml": re.sub("password: .*", "password: ours", fork.read("manifests.yaml"))}
    )
    reasons, notes = update(fork)
    assert not reasons and "Helm" not in notes


def test_another_helm_alone_changes_no_file(fork, charts, get_with_other_helm):
    charts.publish("1.0.0", config_map(mode="plain"))
    get_with_other_helm("v3.19.0")
    fork.ok("update", "p")
    assert not git(fork.local, "status", "--short")


def test_new_values_are_not_blamed_on_the_same_major_helm(fork, charts, get_with_other_helm):
    charts.publish("1.0.0", config_map(size="{{ .Values.size }}"))
    Path("values.yaml").write_text("size: small\n")
    get_with_other_helm("v4", "--values=values.yaml")
    Path("values.yaml").write_text("size: large\n")
    assert update(fork, "1.0.0") == ([], "")


def test_a_locked_version_that_is_gone_cannot_rule_out_helm(fork, charts, get_with_other_helm):
    archive = charts.publish("1.0.0", config_map(mode="plain"))
    get_with_other_helm("v3.19.0")
    archive.unlink()
    charts.publish("1.0.1", config_map(mode="plain"))
    (reason,), _ = update(fork)
    assert "could not render 1.0.0" in reason


def test_a_changed_checksum_is_no_generated_secret(fork, charts):
    charts.publish("0.1.0", CHECKSUM)
    charts.publish("1.0.0", SECRET, name="secret.yaml")
    charts.publish("1.0.1", f"{SECRET}  mode: fast\n", name="secret.yaml")
    get(fork, charts)
    before = fork.read("manifests.yaml")
    [password] = re.findall("password: .*", fork.read("secret.yaml"))
    reasons, notes = update(fork)
    assert fork.read("manifests.yaml") != before
    assert password in fork.read("secret.yaml")
    assert not reasons and "checksum" not in notes and "use --rotate" not in notes


def test_get_names_the_files_with_generated_secrets_before_the_commit(fork, charts):
    charts.publish("0.1.0", config_map(id="{{ randNumeric 9 | quote }}"))
    charts.publish("1.0.0", SECRET, name="secret.yaml")
    charts.publish("1.0.1", f"{SECRET}---\n{config_map('more', a='b')}", name="secret.yaml")
    shown = get(fork, charts)
    assert re.search(r"in plain text in secret.yaml\. .* git commit .*# leaves out", shown)
    fork.edit({"secret.yaml": None})
    _, notes = update(fork)
    assert "plain text" not in notes
    assert "password" not in "".join(path.read_text() for path in Path("p").glob("*.yaml"))


def test_hooks_are_listed_by_get_and_when_they_change(fork, charts):
    def hook(events, size):
        return config_map(size=size).replace("data:\n  name", f"data:\n  {events}\n  name")

    annotation = "annotations: {helm.sh/hook: '%s'}"
    charts.publish("1.0.0", hook(annotation % "pre-upgrade", "small"))
    charts.publish("1.0.1", hook(annotation % "pre-upgrade", "large"))
    charts.publish("1.0.2", hook(annotation % "pre-install,pre-upgrade", "large"))
    assert "hooks become ordinary resources" in get(fork, charts)
    assert "hooks" not in update(fork)[1]
    assert "hooks become ordinary resources" in update(fork, "1.0.2")[1]
