"""Helm charts and OCI artifacts, with the real programs and a registry on loopback."""

import os
import re
import shlex
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from pkgupdate.kptfile.kptfile import read_package_kptfile
from pkgupdate.sources.helm import parse_options
from tests.support.example import git
from tests.support.registry_fixtures import call, host, programs
from tests.support.registry_server import registry
from tests.support.sources import BASE, change, documents, manifests, tar
from tests.support.web_server import web_server

__all__ = ["host", "programs"]


pytestmark = pytest.mark.slow

TEMPLATE = """\
{{- $password := randAlphaNum 16 }}
{{- $ca := genCAWithKey "ca" 365 (genPrivateKey "ecdsa") }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ .Release.Name }}
data:
  password: {{ $password | b64enc | quote }}
  ca.crt: {{ $ca.Cert | b64enc }}
stringData:
  url: db://app:{{ $password }}@db/{{ .Chart.Version }}
  key: |
{{ $ca.Key | trim | indent 4 }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: app
  namespace: {{ .Release.Namespace }}
data:
  size: small
  ca: {{ $ca.Cert | b64enc }}
  color: {{ required "color is required" .Values.color }}
  ca-{{ .Chart.Version }}: {{ $ca.Cert | b64enc }}
"""


@pytest.fixture
def charts(tmp_path, fork):
    chart = tmp_path / "app"
    (chart / "templates").mkdir(parents=True)
    (chart / "templates/manifests.yaml").write_text(TEMPLATE)
    Path("values.yaml").write_text("color: red\n")
    with web_server(tmp_path / "web") as web:
        for version in ("1.0.0", "1.1.0"):
            (chart / "Chart.yaml").write_text(f"apiVersion: v2\nname: app\nversion: {version}\n")
            call("helm", "package", chart, "-d", web.folder)
        call("helm", "repo", "index", web.folder)
        yield web


def get(fork, repository):
    fork.ok(
        "get",
        "--chart",
        f"{repository}/app@1.0.0",
        "p",
        "--release=r",
        "--namespace=ns",
        "--values=values.yaml",
    )
    change(fork, "small", "large")


@pytest.mark.parametrize("kind", ["url", "alias", "oci"])
def test_helm_chart_updates_with_stable_secrets(fork, charts, host, kind):
    repository = {"url": charts.url, "alias": "ours", "oci": f"oci://{host}/charts"}[kind]
    if kind == "alias":
        call("helm", "repo", "add", "ours", charts.url, "--username=me", "--password=s3cret")
    for archive in charts.folder.glob("*.tgz") if kind == "oci" else ():
        call("helm", "push", "--plain-http", archive, repository)
    get(fork, repository)
    before, _ = documents(fork)
    assert before["data"]["password"] not in fork.read(BASE)
    assert "Nothing to do" in fork.ok("update", "p")
    assert "1.0.0 → 1.1.0" in fork.ok("outdated", "p")
    fork.ok("update", "--all", "@latest", "--commit")
    secret, settings = documents(fork)
    assert secret["data"] == before["data"]
    assert secret["stringData"] == {
        k: v.replace("1.0.0", "1.1.0") for k, v in before["stringData"].items()
    }
    assert settings["data"] == {
        "size": "large",
        "ca": before["data"]["ca.crt"],
        "color": "red",
        "ca-1.1.0": before["data"]["ca.crt"],
    }
    assert kind != "alias" or all(charts.logins)


def test_changed_helm_values_are_applied_and_rotate_secrets(fork, charts):
    get(fork, charts.url)
    before, _ = documents(fork)
    Path("values.yaml").write_text("color: null\n")
    assert "color is required" in fork.run("update", "p").err
    Path("values.yaml").write_text("color: blue\n")
    assert "update p 1.0.0 with changed values (" in fork.run("update", "p", "--dry-run").out
    fork.ok("update", "p", "--rotate", "--commit")
    secret, settings = documents(fork)
    assert settings["data"]["color"] == "blue"
    assert settings["data"]["ca-1.0.0"] == secret["data"]["ca.crt"] != before["data"]["ca.crt"]
    shutil.copy("values.yaml", "..")
    change(fork, "../values", "../../values", "Kptfile")
    assert "outside the repository" in fork.run("update", "p").err


def test_a_removed_secret_stays_removed(fork, charts):
    get(fork, charts.url)
    fork.edit({"manifests.yaml": fork.read("manifests.yaml").partition("\n---\n")[2]})
    assert "Nothing to do" in fork.ok("update", "p")
    (before,) = documents(fork)
    fork.ok("update", "p@1.1.0")
    (after,) = documents(fork)
    assert after["data"]["ca-1.1.0"] == before["data"]["ca-1.0.0"]


def test_rendered_chart_can_be_adopted(fork, charts):
    text = subprocess.check_output(
        ["helm", "template", "app", charts.folder / "app-1.0.0.tgz", "-f", "values.yaml"]
    )
    fork.edit({"all.yaml": text})
    before = documents(fork, "all.yaml")
    fork.ok("adopt", "p", f"--chart={charts.url}/app@1.0.0", "--values=values.yaml")
    fork.ok("update", "p@latest", "--allow-dirty", "--on-conflict=fail")
    assert documents(fork, "all.yaml")[1]["data"]["ca-1.1.0"] == before[0]["data"]["ca.crt"]


def test_adopting_a_tracked_chart_again_keeps_its_options(fork, charts):
    fork.ok("get", f"--chart={charts.url}/app@1.0.0", "p", "--values=values.yaml", "--namespace=x")
    fork.edit({})
    fork.ok("adopt", "p", f"--chart={charts.url}/app", "--original=1.0.0")
    options = parse_options(read_package_kptfile(Path("p")).tracking["helm"])
    assert (options["valuesFiles"], options["namespace"]) == (["../values.yaml"], "x")


def test_fleet_and_action_update_charts(fork, charts, tmp_path, monkeypatch):
    get(fork, charts.url)
    monkeypatch.setenv("PATH", str(Path(sys.executable).parent), prepend=os.pathsep)
    job = subprocess.run(
        ["pkgupdate", "bot"],
        capture_output=True,
        text=True,
    )
    assert "1.0.0 → 1.1.0" in job.stdout, job.stderr
    remote = tmp_path / "fork.git"
    git(tmp_path, "clone", "-q", "--bare", str(fork.local), str(remote))
    fork.ok("fleet", "discover", remote, "--workers=1")
    assert "1 behind" in fork.ok("fleet", "status", "--workers=1")
    fork.ok("fleet", "update", "--workers=1")
    (branch,) = set(git(remote, "branch", "--format=%(refname)").split()) - {"refs/heads/main"}
    merged = git(remote, "show", f"{branch}:p/manifests.yaml")
    assert "ca-1.1.0" in merged and "large" in merged
    git(remote, "update-ref", "refs/heads/main", branch)
    refs = git(remote, "branch", "-v")
    fork.ok("fleet", "update", "--workers=1")
    assert git(remote, "branch", "-v") == refs


def push(folder, reference, layer, text):
    (folder / "deploy").mkdir(exist_ok=True)
    for name in ("manifests.yaml", "deploy/manifests.yaml"):
        (folder / name).write_text(text)
    (folder / "flux").write_bytes(tar({"manifests.yaml": text}))
    call("oras", "push", "--plain-http", reference, layer, cwd=folder)


@pytest.mark.parametrize(
    "layer", ["manifests.yaml", "deploy", "flux:application/vnd.cncf.flux.content.v1.tar+gzip"]
)
def test_oci_artifact_updates_and_keeps_local_edits(fork, host, tmp_path, layer):
    name = f"{host}/{layer[:4]}"
    for version in ("v1", "v2"):
        push(tmp_path, f"{name}:{version}", layer, manifests(version))
    fork.ok("get", f"oci://{name}:v1", "p")
    change(fork, "small", "large")
    fork.ok("get", f"oci://{name}:v1", "q")
    fork.edit({})
    fork.ok("update", "--all", "@latest", "--commit")
    assert documents(fork)[0]["data"] == {"step": "v2", "size": "large"}
    digest = subprocess.check_output(["oras", "resolve", "--plain-http", f"{name}:v2"], text=True)
    assert digest.strip() in fork.read("Kptfile")
    push(tmp_path, f"{name}:v2", layer, manifests("replaced"))
    assert "digest-changed" in fork.run("update", "p").err
    fork.ok("update", f"p@{digest.strip()}")
    assert "1 difference" in fork.ok("status", "p")


def test_registry_login_works_and_a_damaged_blob_is_rejected(fork, tmp_path):
    (tmp_path / "users").write_text(
        "me:$2a$04$abcdefghijklmnopqrstuuLZYjhNQAOdpbzt4WxWlUHjv1wsyH5DG\n"
    )
    auth = {"htpasswd": {"realm": "test", "path": str(tmp_path / "users")}}
    with registry(tmp_path, auth=auth) as host:
        assert "source-failed" in fork.run("get", f"oci://{host}/app", "p").err
        call("oras", "login", "--plain-http", "-u", "me", "-p", "s3cret", host)
        push(tmp_path, f"{host}/app:latest", "manifests.yaml", manifests())
        fork.ok("get", f"oci://{host}/app:latest", "p")
        for blob in tmp_path.glob("docker/**/data"):
            blob.write_bytes(blob.read_bytes().replace(b"small", b"SMALL"))
        assert "source-failed" in fork.run("get", f"oci://{host}/app", "q").err


def test_missing_helm_or_oras_is_an_error(fork, host, tmp_path, monkeypatch):
    (tmp_path / "git").symlink_to(shutil.which("git"))
    monkeypatch.setenv("PATH", str(tmp_path))
    assert "program-missing" in fork.run("get", f"oci://{host}/app:v1", "p").err
    assert "program-missing" in fork.run("get", f"--chart=oci://{host}/app@1.0.0", "p").err


def test_documented_examples_run(fork, charts, host, tmp_path):
    for version in ("v1", "v2"):
        charts.answers[f"/{version}/install.yaml"] = 200, {}, manifests(version).encode()
        push(tmp_path, f"{host}/bundle:{version}", "deploy", manifests(version))
    docs = Path(__file__).parents[2] / "docs"
    page = (docs / "sources.md").read_text() + (docs / "helm.md").read_text()
    page = page.replace("https://example.com", charts.url).replace("registry.example.com", host)
    blocks = re.findall(r"```sh\n(.*?)```", page, re.S)
    # tests/cluster runs the block that needs a live release.
    commands = "".join(block for block in blocks if "helm get" not in block).splitlines()
    assert len(commands) == 6
    for command in commands:
        assert "127.0.0.1" in command or "://" not in command
        assert "files changed" in fork.ok(*shlex.split(command)[1:])
        fork.edit({})
