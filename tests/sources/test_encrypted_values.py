"""A chart is never rendered into the package from the ciphertext of a values file."""

import json
import os
import re
import subprocess
from pathlib import Path

import pytest

from pkgupdate.sources.values_files import is_pipe
from tests.support.conda_programs import program
from tests.support.encrypted_secrets import IDENTITY, RECIPIENT, look_encrypted, sops
from tests.support.example import git
from tests.support.forks import config_map
from tests.support.generated_copies import charts
from tests.support.merging_user import try_git

__all__ = ["charts"]
pytestmark = pytest.mark.slow

VALUES = "password: Tr0ub4dor\nreplicas: 3\nmode: ha\nisPublic: false\nhosts:\n- a.example.org\n"
RELEASE = config_map(release="v{{ .Chart.Version }}", host="{{ .Values.host }}")
SECRET = (
    "apiVersion: v1\nkind: Secret\nmetadata:\n  name: db\n"
    "data:\n  password: {{ .Values.password | b64enc }}\n"
)
EXTRA = config_map("extra", a="b")
WITH_CHECKSUM = EXTRA.replace(
    "\ndata:", "\n  annotations:\n    checksum/secret: {{ .Values.password | sha256sum }}\ndata:"
)
USES = {
    "base64": SECRET,
    "hash": config_map("db", hash="{{ .Values.password | sha256sum }}"),
    "number": config_map("db", replicas="n{{ .Values.replicas | int }}"),
    "boolean": "{{- if .Values.isPublic }}\n" + EXTRA + "{{- end }}\n",
    "compared": '{{- if eq .Values.mode "ha" }}\n' + EXTRA + "{{- end }}\n",
    "compared in a resource": EXTRA + '{{- if eq .Values.mode "ha" }}\n  c: d\n{{- end }}\n',
    "list": config_map("db", host="{{ first .Values.hosts | upper }}"),
    "beside a random part": config_map("db", url="{{ randAlpha 20 }}-{{ .Values.password }}"),
}
GET_OPTIONS = "--values=plain.yaml", "--values=my secrets.yaml"
PIPE_OPTIONS = "--values plain.yaml --values <(sops --decrypt 'my secrets.yaml')"


def encrypt():
    sops("encrypt", "--in-place", f"--age={RECIPIENT}", "my secrets.yaml")


def publish(charts, template):
    Path("plain.yaml").write_text("host: example.org\n")
    Path("my secrets.yaml").write_text(VALUES)
    charts.publish("1.0.0", RELEASE)
    charts.publish("1.0.0", template, name="db.yaml")
    charts.publish("1.0.1", template, name="db.yaml")


def start(fork, charts, template):
    """Fetch a chart with plain values, and then encrypt them."""
    publish(charts, template)
    fork.ok("get", f"--chart={charts.url}/app@1.0.0", "p", *GET_OPTIONS)
    encrypt()
    fork.edit({})


def in_shell(line):
    variables = {**os.environ, "SOPS_AGE_KEY": IDENTITY, "SOPS_DISABLE_VERSION_CHECK": "1"}
    variables["PATH"] += f"{os.pathsep}{Path(program('sops')).parent}"
    done = subprocess.run(["bash", "-c", line], env=variables, capture_output=True, text=True)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def advised_update(error):
    return re.search(r"pkgupdate update .*", error)[0]


@pytest.mark.parametrize("use", USES)
def test_update_is_refused(fork, charts, use):
    start(fork, charts, USES[use])
    done = fork.run("update", "p@1.0.1")
    assert done.code == 3 and "error[encrypted-input]" in done.err, done.out + done.err
    assert "existing Secret" in done.err and "ENC[" not in done.err
    assert advised_update(done.err) == f"pkgupdate update p@1.0.1 {PIPE_OPTIONS}"
    assert not git(fork.local, "status", "--porcelain")


def test_get_is_refused(fork, charts):
    publish(charts, SECRET)
    encrypt()
    done = fork.run("get", f"--chart={charts.url}/app@1.0.0", "p", *GET_OPTIONS)
    assert f"repeat the command with {PIPE_OPTIONS}" in done.err
    assert not Path("p").exists()


def test_chart_that_rejects_ciphertext_gets_the_same_advice(fork, charts):
    start(fork, charts, '{{ if gt (len .Values.password) 70 }}{{ fail "too long" }}{{ end }}')
    error = fork.run("update", "p@1.0.1").err
    assert "too long" in error and "SOPS encrypted my secrets.yaml" in error
    assert advised_update(error).endswith(PIPE_OPTIONS)


@pytest.mark.parametrize("how", ["deleted", "protected"])
def test_resource_that_the_update_does_not_write_does_not_count(fork, charts, how):
    start(fork, charts, f"{SECRET}---\n{WITH_CHECKSUM}")
    if how == "deleted":
        fork.edit({"db.yaml": fork.read("db.yaml").split("---\n")[1]})
    else:
        fork.ok("protect", "--package=p", "Secret/db")
        fork.edit({})
    report = json.loads(fork.ok("update", "p@1.0.1", "--format=json"))
    assert report["verdict"]["status"] == "clean"
    assert not any("no effect" in note for note in report["notes"])
    assert "v1.0.1" in fork.read("manifests.yaml")


def test_encrypted_resource_does_not_count(fork, charts):
    start(fork, charts, SECRET)
    encrypted = look_encrypted(fork.read("db.yaml"))
    fork.edit({"db.yaml": encrypted})
    fork.ok("update", "p@1.0.1")
    assert fork.read("db.yaml") == encrypted


def test_hidden_value_that_a_later_file_overrides_does_not_count(fork, charts):
    start(fork, charts, SECRET)
    Path("last.yaml").write_text("password: Tr0ub4dor\n")
    fork.edit({})
    fork.ok("update", "p@1.0.1", *GET_OPTIONS, "--values=last.yaml")


def test_advised_pipe_works_and_is_asked_for_again(fork, charts):
    start(fork, charts, SECRET)
    secret = fork.read("db.yaml")
    output = in_shell(advised_update(fork.run("update", "p@1.0.1").err))
    assert "Verdict: clean" in output
    assert "the bot cannot update such a package" in " ".join(output.split())
    assert fork.read("db.yaml") == secret
    assert '"valuesFiles": ["../plain.yaml", "(pipe)"]' in fork.read("Kptfile").replace("\\", "")
    fork.edit({})

    # The value without effect makes the update render the locked version too.
    Path("plain.yaml").write_text("host: example.org\nunused: 1\n")
    fork.edit({})
    charts.publish("1.0.2", SECRET, name="db.yaml")
    error = fork.run("update", "p@1.0.2").err
    assert "the bot cannot update such a package" in error and "/proc" not in error
    output = in_shell(advised_update(error).replace("FILE", "'my secrets.yaml'"))
    assert "Verdict: clean" in output and "the bot" not in output
    assert fork.read("db.yaml") == secret
    fork.edit({})
    in_shell(f"pkgupdate update p {PIPE_OPTIONS}")
    assert not git(fork.local, "status", "--porcelain")


def test_pipe_that_is_left_out_needs_a_review(fork, charts):
    publish(charts, "{{- if .Values.password }}\n" + SECRET + "{{- end }}\n")
    encrypt()
    in_shell(f"pkgupdate get --chart={charts.url}/app@1.0.0 p {PIPE_OPTIONS}")
    fork.edit({})
    report = json.loads(fork.ok("update", "p@1.0.1", "--values=plain.yaml", "--format=json"))
    assert any("without '(pipe)'" in reason["message"] for reason in report["verdict"]["reasons"])


def test_merge_of_two_branches_is_not_rendered_from_ciphertext(fork, charts):
    publish(charts, SECRET)
    fork.ok("get", f"--chart={charts.url}/app@1.0.0", "p", *GET_OPTIONS)
    fork.ok("git", "enable")
    fork.edit({})
    git(fork.local, "switch", "-qc", "other")
    fork.ok("update", "p@1.0.1")
    fork.edit({})
    git(fork.local, "switch", "-q", "main")
    Path("plain.yaml").write_text("host: shop.example.org\n")
    fork.ok("update", "p", "--allow-dirty")
    encrypt()
    fork.edit({})
    secret = fork.read("db.yaml")
    try_git("merge", "other")
    done = fork.run("resolve")
    assert "derived from ciphertext" in done.out + done.err
    assert fork.read("db.yaml") == secret


@pytest.mark.parametrize(
    ("name", "expected"),
    [
        pytest.param("../../../proc/4711/fd/pipe:[815]", True, id="earlier release on Linux"),
        pytest.param("../../dev/fd/63", True, id="earlier release on macOS"),
        pytest.param("../dev/pipe.yaml", False, id="file"),
    ],
)
def test_recorded_pipe_is_recognised(name, expected):
    assert is_pipe(name) is expected
