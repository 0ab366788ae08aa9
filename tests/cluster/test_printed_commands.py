"""A live Helm release is adopted, and then updated with only the commands that are printed."""

import os
import re
import subprocess
from pathlib import Path

import pytest

from tests.support.command_fixtures import fork, isolated_home, run
from tests.support.conda_programs import program
from tests.support.forks import config_map
from tests.support.helm_repository import helm_repository

__all__ = ["fork", "isolated_home", "run"]
pytestmark = pytest.mark.slow

SECRET = """\
apiVersion: v1
kind: Secret
metadata:
  name: login
data:
  password: {{ randAlphaNum 20 | b64enc }}
---
"""
CUSTOM = """\
apiVersion: example.com/v1
kind: Widget
metadata:
  name: first
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: widgets.example.com
spec:
  group: example.com
  names: {kind: Widget, plural: widgets}
  scope: Namespaced
  versions:
  - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}
"""


@pytest.fixture
def shell(api_server, tmp_path, monkeypatch):
    """Run a command line whose kubectl and helm reach the API server."""
    for name in ("kubectl", "helm"):
        monkeypatch.setenv("PATH", str(Path(program(name)).parent), prepend=os.pathsep)
    monkeypatch.setenv("KUBECONFIG", str(tmp_path / "kubeconfig"))

    def run_line(line):
        return subprocess.run(
            line, shell=True, check=True, stdout=subprocess.PIPE, text=True
        ).stdout

    _, server, token, certificate, _ = api_server.kubectl_options
    run_line(f"kubectl config set-cluster test {server} {certificate}")
    run_line(f"kubectl config set-credentials test {token}")
    run_line("kubectl config set-context test --cluster=test --user=test")
    run_line("kubectl config use-context test")
    return run_line


def test_adopted_release_keeps_its_password_and_gets_the_new_objects(shell, fork, tmp_path):
    with helm_repository(tmp_path) as charts:
        archive = charts.publish("1.0.0", SECRET + config_map("old", a="b"), name="app.yaml")
        (tmp_path / "app/templates/widgets").mkdir()
        (tmp_path / "app/templates/widgets/all.yaml").write_text(CUSTOM)
        charts.publish("2.0.0", SECRET + config_map("new", a="b"), name="app.yaml")
        shell(f"helm install web {archive} --namespace prod --create-namespace")
        read_password = "kubectl get -n prod secret/login -o jsonpath={.data.password}"
        password = shell(read_password)

        page = (Path(__file__).parents[2] / "docs/helm.md").read_text()
        (recipe,) = re.findall(r"(?s)```sh\n(mkdir web.*?)```", page)
        *preparation, adopt = recipe.replace("https://example.com", charts.url).splitlines()
        shell(" && ".join(preparation))
        fork.ok(*adopt.split()[1:])
        fork.edit({})
        shown = fork.ok("update", "web@2.0.0", "--fail-on-warning")
    for command in re.findall(r"(?m)^next: (kubectl .*)", shown):
        shell(command)
    assert shell(read_password) == password
    objects = shell("kubectl get -n prod configmaps,widgets -o name").split()
    assert objects == ["configmap/new", "widget.example.com/first"]


def test_release_in_two_namespaces_leaves_the_kubeconfig_alone(shell, fork, tmp_path):
    shell("kubectl create namespace spread")
    before = (tmp_path / "kubeconfig").read_text()
    elsewhere = config_map("far", a="b").replace(
        "data:\n  a", "  namespace: kube-system\ndata:\n  a"
    )
    with helm_repository(tmp_path) as charts:
        charts.publish("1.0.0", f"{config_map('near', a='b')}---\n{elsewhere}", name="app.yaml")
        shown = fork.ok("get", "--chart", f"{charts.url}/app@1.0.0", "web", "--namespace", "spread")
    (command,) = re.findall(r"(?m)^next: (.*kubectl .*)", shown)
    assert "set-context" in command
    shell(command)
    assert shell("kubectl get -n spread configmap/near -o name") == "configmap/near\n"
    assert shell("kubectl get -n kube-system configmap/far -o name") == "configmap/far\n"
    assert (tmp_path / "kubeconfig").read_text() == before


SERVICE = """\
apiVersion: v1
kind: Service
metadata:
  name: metrics
spec:
  ports:
  - {{name: metrics, port: {port}}}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: metrics
spec:
  selector: {{matchLabels: {{app: metrics}}}}
  template:
    metadata: {{labels: {{app: metrics}}}}
    spec:
      containers:
      - {{name: main, image: a, ports: [{{name: metrics, containerPort: {port}}}]}}
---
"""


def test_ports_can_change_while_and_after_the_mode_of_apply_does(shell, fork, tmp_path):
    sizes = [1, 300_000, 300_001, 2, 3]
    shell("kubectl create namespace switch")
    read_ports = "kubectl get -n switch service/metrics deploy/metrics -o jsonpath="
    read_ports += "'{..ports[*].port} {..containerPort}'"
    with helm_repository(tmp_path) as charts:
        for step, size in enumerate(sizes):
            text = config_map("large", a="x" * size)
            version, port = f"1.{step}.0", 8080 + step
            charts.publish(version, SERVICE.format(port=port) + text, name="app.yaml")
            get = "get", "--chart", f"{charts.url}/app@{version}", "web", "--namespace", "switch"
            shown = fork.ok(*(("update", f"web@{version}") if step else get))
            fork.edit({})
            commands = re.findall(r"(?m)^next: (kubectl .*)", shown)
            assert len(commands) == (2 if step in (1, 3) else 1)
            for command in commands:
                shell(command)
            assert shell(read_ports).split() == [str(port)] * 2
