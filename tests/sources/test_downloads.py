"""Downloads and generated output behave as with curl, GitHub and kubectl."""

import gzip
import json
import os
import ssl
import sys
from pathlib import Path
from urllib.error import HTTPError

import pytest

from pkgupdate.sources import url as url_module
from pkgupdate.sources.addresses import parse_source
from tests.support.forks import config_map
from tests.support.jobs import targets_of_job
from tests.support.sources import change, documents, manifests, pipe, tar, web

__all__ = ["pipe", "web"]
RELEASES = "https://github.com/o/r/releases/download"


@pytest.mark.parametrize(
    ("typed", "recorded", "version"),
    [
        ("v2.15.0/app-2.15.0.yaml", "v{version}/app-{version}.yaml", "2.15.0"),
        ("v2.15.0/app-v2.15.0.yaml", "{version}/app-{version}.yaml", "v2.15.0"),
        ("v2.15.0/app.yaml", "{version}/app.yaml", "v2.15.0"),
        ("app%2Fv5.0.0/app_v5.0.0.tgz//a/b", "app/{version}/app_{version}.tgz//a/b", "v5.0.0"),
        ("app/v5.0.0/app.yaml", "app/{version}/app.yaml", "v5.0.0"),
    ],
)
def test_release_asset_names_follow_the_version(typed, recorded, version):
    assert parse_source(f"{RELEASES}/{typed}")[1:3] == (f"{RELEASES}/{recorded}", version)


def test_private_release_asset_is_fetched_through_the_api(fork, web, monkeypatch):
    download = url_module.UrlSource._download

    def without_github(self, url, *rest):
        if not url.startswith(web.url):
            raise HTTPError(url, 404, "Not Found", None, None)
        return download(self, url, *rest)

    monkeypatch.setattr(url_module.UrlSource, "_download", without_github)
    monkeypatch.setattr(url_module, "GITHUB_API", web.url)
    for name in ("GH_TOKEN", "GITHUB_TOKEN"):
        monkeypatch.delenv(name, raising=False)
    release = {"assets": [{"name": "other", "id": 1}, {"name": "a-1.0.yaml", "id": 2}]}
    web.answers["/repos/o/r/releases/tags/v1.0"] = 200, {}, json.dumps(release).encode()
    web.answers["/repos/o/r/releases/assets/2"] = 200, {}, manifests().encode()
    words = "get", f"{RELEASES}/v1.0/a-1.0.yaml", "p"
    assert "GH_TOKEN" in fork.run(*words).err
    recorded = f"{RELEASES}/{{version}}/a-1.0.0.yaml@v2.0.0"
    assert "fixed version 1.0.0" in fork.run("get", recorded, "p").err
    monkeypatch.setenv("GH_TOKEN", "s3cret")
    fork.ok(*words)
    assert web.logins == ["Bearer s3cret"] * 2
    assert "Nothing to do" in fork.ok("update", "p@v1.0", "--allow-dirty")


def test_netrc_is_used_whatever_its_mode(fork, web, tmp_path, monkeypatch):
    monkeypatch.setenv("HOME", str(tmp_path))
    monkeypatch.delenv("NETRC", raising=False)
    web.answers["/a.yaml"] = 401, {}, b""
    (netrc := tmp_path / ".netrc").write_text("machine 127.0.0.1 login me password s3cret\n")
    netrc.chmod(0o644)
    fork.run("get", f"{web.url}/a.yaml")
    assert web.logins == ["Basic bWU6czNjcmV0"]
    netrc.write_text("machine 127.0.0.1 login me s3cret\n")
    error = fork.run("get", f"{web.url}/a.yaml").err
    assert "syntax of ~/.netrc" in error and "s3cret" not in error


def test_certificates_are_verified_without_the_strict_profile(fork, web, monkeypatch):
    context = ssl.create_default_context()
    context.verify_flags |= ssl.VERIFY_X509_STRICT  # Python's default
    monkeypatch.setattr(ssl, "create_default_context", lambda: context)
    fork.run("get", f"{web.url}/a.yaml")
    assert not context.verify_flags & ssl.VERIFY_X509_STRICT
    assert context.verify_mode == ssl.CERT_REQUIRED and context.check_hostname


@pytest.mark.parametrize("name", ["a.yaml", "a.yaml.gz", "a.tgz"])
def test_gzip_is_decoded(fork, web, name):
    content = tar({"a.yaml": manifests()}) if name == "a.tgz" else manifests().encode()
    headers = {} if name.endswith(".gz") else {"Content-Encoding": "gzip"}
    web.answers[f"/{name}"] = 200, headers, gzip.compress(content)
    fork.ok("get", f"{web.url}/{name}", "p")
    assert len(documents(fork, "a.yaml")) == 2


@pytest.mark.parametrize(
    "log", ["Pulled: example.com/a:1\nDigest: sha256:00\n---\n", "WARNING: this is deprecated\n"]
)
def test_log_lines_are_dropped_with_a_note(fork, pipe, log):
    assert "dropped log output" in fork.ok("get", pipe(log + manifests()), "p")
    assert log[:6] not in fork.read("manifests.yaml") + fork.read(".pkgupdate-base")


def test_log_record_is_refused(fork, pipe):
    assert "no kind" in fork.run("get", pipe('{"level": "info"}\n---\n' + manifests()), "p").err


CRD = """\
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: as.example.com}
spec: {group: example.com, names: {kind: A}, scope: Cluster}
"""
WAIT = "kubectl wait --for=condition=Established crd/as.example.com"
CUSTOM = "apiVersion: example.com/v1\nkind: A\nmetadata: {name: a}\n"


@pytest.mark.parametrize(
    ("files", "command"),
    [
        ({"a.yaml": config_map(a=1)}, "-R -f p"),
        ({"a.yaml": config_map(a=1), "b/b.yaml": config_map("b", a=1)}, "-R -f p"),
        ({"a.yaml": config_map(a="x" * 300_000)}, "--server-side --force-conflicts -R -f p"),
        ({"a.yaml": CUSTOM, "b.yaml": CRD}, f"-f p/b.yaml && {WAIT} && kubectl apply -R -f p"),
        ({"a.yaml": f"{CRD}---\n{CUSTOM}"}, f"-f p/a.yaml; {WAIT} && kubectl apply -R -f p"),
        ({"a.yaml": config_map(a=1), "kustomization.yaml": "resources: [a.yaml]\n"}, "-k p"),
    ],
)
def test_get_prints_the_apply_command(fork, pipe, files, command):
    assert f"kubectl apply {command}   # deploys it" in fork.ok("get", pipe(tar(files)), "p")


def test_action_merges_the_version_that_renovate_wrote_for_a_single_file(fork, monkeypatch):
    monkeypatch.setenv("PATH", str(Path(sys.executable).parent), prepend=os.pathsep)
    for version in ("v1", "v2"):
        fork.release({"a.yaml": config_map(a=version)}, version)
    fork.ok("get", f"{fork.address}/a.yaml@v1", "p")
    change(fork, "version: v1", "version: v2", "Kptfile")
    (outcome,) = targets_of_job({"range": "kptfile"})
    assert (outcome.folder, outcome.is_wanted, outcome.choice.ref) == ("p", True, "v2")
    fork.ok("update", "p")
    assert "a: v2" in fork.read("a.yaml")


@pytest.mark.parametrize(
    ("path", "is_download"),
    [
        ("releases/db-1.2.0.yaml", False),
        ("archive/db.yaml", False),
        ("releases/download/v1.2.0/db.yaml", True),
        ("archive/refs/tags/v1.2.0.tar.gz", True),
    ],
)
def test_a_folder_of_a_repository_may_be_named_like_a_page_of_github(path, is_download):
    assert (parse_source(f"https://github.com/o/r.git/{path}") is not None) is is_download
