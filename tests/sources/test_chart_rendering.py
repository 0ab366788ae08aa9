"""A chart renders as Helm would deploy it, and no value or hook is mishandled silently."""

import json
import os
import re
import subprocess
import sys
from pathlib import Path

import pytest

from pkgupdate.sources.base_file import parse_base
from tests.support.example import git
from tests.support.forks import config_map
from tests.support.helm_repository import helm_repository
from tests.support.jobs import targets_of_job
from tests.support.registry_fixtures import call, host, programs
from tests.support.registry_server import registry
from tests.support.sources import BASE, change, documents, manifests, tar

__all__ = ["host", "programs"]
pytestmark = pytest.mark.slow

HOOK = """\
---
apiVersion: batch/v1
kind: Job
metadata:
  name: wipe
  annotations: {helm.sh/hook: EVENT}
spec: {backoffLimit: 1}
"""


@pytest.fixture
def charts(tmp_path, fork):
    with helm_repository(tmp_path) as repository:
        yield repository


def get(fork, charts, values="", *words, version="1.0.0"):
    Path("values.yaml").write_text(values)
    shown = fork.ok(
        "get", f"--chart={charts.url}/app@{version}", "p", "--values=values.yaml", *words
    )
    fork.edit({})
    return " ".join(shown.split())


@pytest.mark.parametrize("old_default", ["", "replicas: 1\n"])
def test_dropped_value_is_a_warning_with_a_successor(fork, charts, old_default):
    indirect = '{{ get .Values "color" | default "red" }}'
    charts.publish("1.0.0", config_map(n="n{{ .Values.replicas }}", c=indirect), "replicas: 1\n")
    template = config_map(n="n{{ .Values.controller.replicas }}", c=indirect)
    charts.publish("2.0.0", template, old_default + "controller: {replicas: 1}\n")
    shown = get(fork, charts, "replicas: 5\ncolor: red\nreplicaz: 2\n")
    assert "no effect: replicaz in values.yaml (did you mean replicas?) 4 files" in shown
    done = fork.run("update", "p@2.0.0", "--fail-on-warning")
    assert done.code == 3 and "1 warning;" in done.err
    assert re.search(r"values.yaml +replicas: .*`controller.replicas`", " ".join(done.out.split()))


def test_capabilities_are_those_of_the_kubernetes_version(fork, charts):
    def has(api):
        return f'"{{{{ .Capabilities.APIVersions.Has "{api}" }}}}"'

    apis = "policy/v1/PodDisruptionBudget", "batch/v1beta1/CronJob", "example.com/v1"
    charts.publish("1.0.0", config_map(**{f"a{n}": has(api) for n, api in enumerate(apis)}))
    assert "has: --api-versions example.com/v1 4 files" in get(
        fork, charts, "", "--kube-version=1.34.0"
    )
    assert list(documents(fork)[0]["data"].values()) == ["true", "false", "false"]
    shown = fork.ok("update", "p", "--kube-version=1.20.0", "--api-versions=example.com/v1")
    assert list(documents(fork)[0]["data"].values()) == ["false", "true", "true"]
    assert "--api-versions" not in shown


@pytest.mark.parametrize("is_edited", [False, True])
def test_delete_hook_leaves_an_existing_package(fork, charts, monkeypatch, is_edited):
    charts.publish("1.0.0", config_map(a=1) + HOOK.replace("EVENT", "pre-delete"))
    with monkeypatch.context() as earlier_release:
        for name in ("is_teardown_hook", "is_never_deployed"):
            earlier_release.setattr(f"pkgupdate.sources.helm.{name}", lambda _: False)
        get(fork, charts)
    if is_edited:
        change(fork, "backoffLimit: 1", "backoffLimit: 2")
    assert ("delete-hook" in fork.ok("update", "p")) == is_edited
    assert is_edited or "wipe" not in fork.read("manifests.yaml")


def test_install_hook_that_is_also_a_test_is_written(fork, charts):
    charts.publish("1.0.0", config_map(a=1) + HOOK.replace("EVENT", '"pre-install,test"'))
    get(fork, charts)
    assert "kind: Job" in fork.read("manifests.yaml.install")


def test_commit_includes_the_values_and_errors_name_them(fork, charts):
    charts.publish("1.0.0", config_map(a="{{ .Values.a }}"))
    get(fork, charts, "a: one\n")
    Path("values.yaml").write_text("a: [\n")
    assert "failed to parse values.yaml" in fork.run("update", "p").err
    Path("values.yaml").write_text("a: two\n")
    Path("other.txt").write_text("unrelated")
    fork.ok("update", "p", "--commit")
    assert git(fork.local, "status", "--short").strip() == "?? other.txt"


def test_partial_version_is_locked_as_resolved(fork, charts):
    charts.publish("1.0.0", config_map(a=0))
    get(fork, charts, version="1.0")
    assert parse_base(fork.read(BASE)).version == "1.0.0"
    charts.publish("1.0.5", config_map(a=5))
    assert "Nothing to do" in fork.ok("update", "p")


def test_deprecation_and_kube_version_are_explained(fork, charts):
    charts.publish("1.0.0", config_map(a=1))
    get(fork, charts, "", "--kube-version=1.25.0")
    charts.publish("2.0.0", config_map(a=2), metadata="deprecated: true\nkubeVersion: '>=1.30.0'\n")
    assert "deprecated" in fork.run("outdated", "p").err
    assert "--kube-version" in fork.run("update", "p@2.0.0").err
    assert "deprecated" in fork.ok("update", "p@2.0.0", "--kube-version=1.30.0")


def test_action_merges_a_version_that_renovate_wrote(fork, charts, monkeypatch):
    monkeypatch.setenv("PATH", str(Path(sys.executable).parent), prepend=os.pathsep)
    for version in ("1.0.0", "2.0.0"):
        charts.publish(version, config_map(a=version))
    get(fork, charts)
    (outcome,) = targets_of_job({"range": "kptfile"})
    assert not outcome.is_wanted
    change(fork, "version: 1.0.0", "version: 2.0.0", "Kptfile")
    (outcome,) = targets_of_job({"range": "kptfile"})
    assert (outcome.folder, outcome.is_wanted, outcome.choice.ref) == ("p", True, "2.0.0")
    assert "1.0.0 → 2.0.0" in fork.ok("update", "p")


@pytest.mark.parametrize(
    ("other", "command"),
    [("ns", "apply -n ns -R -f p"), ("far", "ns >/dev/null || exit; kubectl apply -R -f p")],
)
def test_apply_command_sets_the_release_namespace(fork, charts, other, command):
    placed = config_map(f"b\n  namespace: {other}", a=1)
    charts.publish("1.0.0", f"{config_map(a=1)}---\n{placed}")
    assert command in get(fork, charts, "", "--namespace=ns")


@pytest.mark.parametrize(
    ("words", "expected"),
    [
        ("--chart http://127.0.0.1:1@2.32.0", "write http://127.0.0.1:1/CHART@2.32.0"),
        ("--chart argo/rollouts@2.32.0", "helm repo add argo URL"),
        ("--chart https://me:s3cret@127.0.0.1/a@1", "credentials"),
        ("--chart a/b --set a=1", "--values FILE"),
        ("--chart a/b -f v.yaml", "--values FILE"),
        ("--chart a/b --version 1", "CHART@VERSION"),
    ],
)
def test_helm_style_arguments_get_a_usage_hint(fork, words, expected):
    error = fork.run("get", *words.split()).err
    assert expected in error and "s3cret" not in error


def test_helms_registry_login_lists_versions_and_digests_pin(fork, charts, tmp_path):
    users = tmp_path / "users"
    users.write_text("me:$2a$04$abcdefghijklmnopqrstuuLZYjhNQAOdpbzt4WxWlUHjv1wsyH5DG\n")
    with registry(tmp_path, auth={"htpasswd": {"realm": "test", "path": str(users)}}) as host:
        call("helm", "registry", "login", "--plain-http", "-u", "me", "-p", "s3cret", host)
        for version in ("1.0.0", "1.1.0"):
            archive = charts.publish(version, config_map(a=version))
            words = ["helm", "push", "--plain-http", archive, f"oci://{host}/charts"]
            pushed = subprocess.check_output(words, stderr=subprocess.STDOUT, text=True)
        fork.ok("get", f"--chart=oci://{host}/charts/app@1.0.0", "p")
        assert "1.0.0 → 1.1.0" in fork.ok("outdated", "p")
        digest = re.search(r"sha256:\w+", pushed)[0]
        fork.ok("get", f"--chart=oci://{host}/charts/app@{digest}", "q")
        assert "1.1.0" in Path("q/manifests.yaml").read_text()
        assert "Nothing to do" in fork.ok("update", "q", "--allow-dirty")


def test_plain_layer_and_index_are_read(fork, host, tmp_path):
    media_type = "application/vnd.oci.image.layer.v1.tar+gzip"
    (tmp_path / "layer").write_bytes(tar({"manifests.yaml": manifests()}))
    (tmp_path / "untitled").write_text('{"layer": {"org.opencontainers.image.title": ""}}')
    name, oras = f"{host}/plain", ("--plain-http",)
    call(
        "oras",
        "push",
        *oras,
        "--annotation-file=untitled",
        f"{name}:v1",
        f"layer:{media_type}",
        cwd=tmp_path,
    )
    first = subprocess.check_output(
        ["oras", "manifest", "fetch", *oras, "--descriptor", f"{name}:v1"], text=True
    )
    index = '"mediaType": "application/vnd.oci.image.index.v1+json", "schemaVersion": 2'
    (tmp_path / "index").write_text(f'{{{index}, "manifests": [{first}]}}')
    call("oras", "manifest", "push", *oras, f"{name}:v2", tmp_path / "index")
    for version in ("v1", "v2"):
        fork.ok("get", f"oci://{name}:{version}", version)
        assert Path(version, "manifests.yaml").exists()


def test_pushed_working_directory_keeps_its_only_folder(fork, host, tmp_path):
    (tmp_path / "work/base").mkdir(parents=True)
    (tmp_path / "work/base/a.yaml").write_text(manifests())
    call("oras", "push", "--plain-http", f"{host}/dot:v1", ".", cwd=tmp_path / "work")
    fork.ok("get", f"oci://{host}/dot:v1", "p")
    assert Path("p/base/a.yaml").exists()


def test_secret_value_is_masked_in_the_base_under_any_name(fork, charts):
    def template(size):
        login = '"app/{{ .Values.db.password }}"'
        basic = "{{ (first .Values.users).token | b64enc }}"
        return config_map(login=login, basic=basic, host="{{ .Values.db.host }}", size=size)

    charts.publish("1.0.0", template("small"))
    charts.publish("2.0.0", template("large"))
    values = "db: {password: Z9-first-word, host: db.example.com}\nusers: [{token: Z9-token-1}]\n"
    get(fork, charts, values)
    basic = documents(fork)[0]["data"]["basic"]
    assert "db.example.com" in fork.read(BASE)
    assert "Z9" not in fork.read(BASE) and basic not in fork.read(BASE)
    fork.ok("diff", "p", "--exit-code")
    Path("values.yaml").write_text(values.replace("first", "second"))
    fork.ok("update", "p@2.0.0", "--on-conflict=fail")
    data = documents(fork)[0]["data"]
    assert (data["login"], data["basic"], data["size"]) == ("app/Z9-second-word", basic, "large")
    assert "Z9" not in fork.read(BASE)


def test_install_hook_neither_stops_an_update_nor_is_applied_again(fork, charts):
    job = HOOK.replace("EVENT", "post-install").replace("backoffLimit: 1", "template: {a: TAG}")
    for version in ("1.0.0", "2.0.0"):
        charts.publish(version, config_map(a=version) + job.replace("TAG", version))
    assert "kubectl apply -n default -f p/manifests.yaml.install" in get(fork, charts)
    change(fork, "name: wipe\n", "name: wipe\n  labels: {team: ours}\n", "manifests.yaml.install")
    shown = fork.ok("update", "p@2.0.0", "--fail-on-warning")
    assert "-f p/manifests.yaml.install" not in shown and "Job" not in fork.read("manifests.yaml")
    assert re.search(r"(?s)team: ours.*a: 2.0.0", fork.read("manifests.yaml.install"))


def test_what_only_an_upgrade_renders_is_reported(fork, charts):
    charts.publish("1.0.0", config_map(a=1))
    migration = "{{ if .Release.IsUpgrade }}\n" + HOOK.replace("EVENT", "pre-upgrade") + "{{ end }}"
    flag = config_map(a="is-{{ .Release.IsInstall }}")
    secret = config_map("random", a="a{{ randAlpha 9 }}")
    charts.publish("2.0.0", f"{flag}---\n{secret}{migration}")
    get(fork, charts)
    report = json.loads(fork.ok("update", "p@2.0.0", "--format=json"))
    (warning,) = report["warnings"]
    assert (warning["check"], warning["resource"]) == ("upgrade-only", "batch/Job/wipe")
    (note,) = (note for note in report["notes"] if "`helm upgrade` would change" in note)
    assert "ConfigMap/" in note and "random" not in note


def test_get_says_how_to_keep_the_passwords_of_a_live_release(fork, charts):
    for version in ("1.0.0", "2.0.0"):
        charts.publish(version, config_map(a="a{{ randAlpha 9 }}"))
    assert "helm get manifest" in get(fork, charts)
    assert "helm get manifest" not in " ".join(fork.ok("update", "p@2.0.0").split())
