"""An invented chart, judged by Helm and the API server over three updates with hand edits."""

import json
import subprocess
from pathlib import Path

import pytest
import yaml

from pkgupdate.sources.helm_chart import builtin_api_versions
from tests.support.command_fixtures import fork, isolated_home, run
from tests.support.helm_repository import helm_repository
from tests.support.registry_fixtures import programs
from tests.support.sources import change, documents

__all__ = ["fork", "isolated_home", "programs", "run"]
pytestmark = pytest.mark.slow

JOB = """\
---
apiVersion: batch/v1
kind: Job
metadata:
  name: NAME
  annotations: {helm.sh/hook: "EVENTS"}
spec:
  template:
    spec:
      restartPolicy: Never
      containers: [{name: c, image: "example.com/app:{{ .Chart.Version }}"}]
"""
TEMPLATE = """\
apiVersion: v1
kind: Secret
metadata:
  name: app
  labels:
    chart: app
stringData:
  login: {{ htpasswd "admin" .Values.password }}
  app.ini: |
    version = {{ .Chart.Version }}
    [db]
    password = {{ randAlphaNum 20 }}
    [cache]
    password = {{ randAlphaNum 20 }}
---
{{- $served := .Capabilities.APIVersions.Has "policy/v1/PodDisruptionBudget" }}
apiVersion: policy/{{ ternary "v1" "v1beta1" $served }}
kind: PodDisruptionBudget
metadata:
  name: app
spec:
  minAvailable: {{ .Values.available }}
"""
TEMPLATE += JOB.replace("NAME", "migrate").replace("EVENTS", "pre-install,pre-upgrade,test")
TEMPLATE += JOB.replace("NAME", "uninstall").replace("EVENTS", "pre-delete")


def installed_by_helm(api_server, archive):
    _, server, token, certificate, _ = (o.partition("=")[2] for o in api_server.kubectl_options)
    words = [
        "helm",
        "install",
        "app",
        archive,
        "--values=values.yaml",
        "--dry-run=server",
        "--output=json",
    ]
    words += f"--kube-apiserver={server}", f"--kube-token={token}", f"--kube-ca-file={certificate}"
    release = json.loads(subprocess.check_output([*words, "--take-ownership"]))
    hooks = [hook["manifest"] for hook in release["hooks"] if "pre-install" in hook["events"]]
    return [d for text in (release["manifest"], *hooks) for d in yaml.safe_load_all(text) if d]


def by_kind(resources):
    return {resource["kind"]: resource for resource in resources}


def test_three_updates_deploy_what_helm_would(api_server, fork, tmp_path):
    Path("values.yaml").write_text("available: 2\npassword: Own-Passw0rd\n")
    with helm_repository(tmp_path) as charts:
        archives = [charts.publish(f"{n}.0.0", TEMPLATE, "available: 1\n") for n in range(1, 5)]
        fork.ok("get", f"--chart={charts.url}/app@1.0.0", "p", "--values=values.yaml")
        first = by_kind(documents(fork))["Secret"]["stringData"]
        assert not any(api_server.apply(d, d["metadata"]["name"]) for d in documents(fork))
        labels = {"chart": "app"}
        for number, archive in enumerate(archives[1:], 2):
            change(fork, "    chart: app\n", f"    chart: app\n    edit{number}: mine\n")
            labels[f"edit{number}"] = "mine"
            report = json.loads(fork.ok("update", f"p@{number}.0.0", "--commit", "--format=json"))
            expected = by_kind(installed_by_helm(api_server, archive))
            expected["Secret"]["metadata"]["labels"] = labels
            ini = first["app.ini"].replace("1.0.0", f"{number}.0.0")
            expected["Secret"]["stringData"] = first | {"app.ini": ini}
            assert by_kind(documents(fork)) == expected and len(documents(fork)) == 3
            refused = [d for d in documents(fork) if api_server.apply(d, d["metadata"]["name"])]
            assert refused == [expected["Job"]]
            assert [warning["resource"] for warning in report["warnings"]] == ["batch/Job/migrate"]


def test_served_apis_are_those_of_the_server(api_server):
    def read(path):
        api_server.request("GET", path)
        return api_server.answer

    versions = [v["groupVersion"] for group in read("/apis")["groups"] for v in group["versions"]]
    served = {
        f"{api}/{resource['kind']}"
        for api in ("v1", *versions)
        for resource in read(f"/{'apis' if '/' in api else 'api'}/{api}")["resources"]
        if "/" not in resource["name"]
    }
    assert set(builtin_api_versions(read("/version")["gitVersion"])) == {"v1", *versions, *served}
