"""Packages from generators and URLs, and the base that is stored with them."""

import base64
import io
import json
import os
import shutil
import socket
import subprocess
import sys
import zipfile
from pathlib import Path

import pytest
import yaml

from pkgupdate.errors import UpstreamError
from pkgupdate.package.tree import DiskTree
from pkgupdate.sources.addresses import parse_source
from pkgupdate.sources.base_file import parse_base
from pkgupdate.sources.masking import Masker
from tests.support.example import git
from tests.support.forks import config_map
from tests.support.json_output import validated_json
from tests.support.sources import BASE, change, documents, manifests, pipe, tar, web
from tests.support.web_server import web_server

__all__ = ["pipe", "web"]


def zipped(files):
    with zipfile.ZipFile(buffer := io.BytesIO(), "w", zipfile.ZIP_DEFLATED) as archive:
        for name, text in files.items():
            archive.writestr(name, text)
    return buffer.getvalue()


@pytest.fixture
def generated(fork, pipe):
    fork.ok("get", pipe(manifests()), "p@v1")
    change(fork, "small", "large")
    return fork


def test_update_works_in_a_shallow_clone_with_crlf(generated, pipe, tmp_path):
    git(
        tmp_path,
        "clone",
        "-q",
        "--depth=1",
        "-c",
        "core.autocrlf=true",
        f"file://{generated.local}",
        "clone",
    )
    package = tmp_path / "clone/p"
    generated.ok("update", f"{package}@v2", pipe(manifests("two")), "--commit")
    assert next(yaml.safe_load_all((package / "manifests.yaml").read_text()))["data"] == {
        "step": "two",
        "size": "large",
    }
    assert "Nothing to do" in generated.ok("update", f"{package}@v2", pipe(manifests("two")))


def test_stored_base_matches_the_recorded_format(generated):
    recorded = Path(__file__).parents[2] / "testdata/stored-base-1"
    written, old = parse_base(generated.read(BASE)), parse_base((recorded / BASE).read_text())
    files = Masker(written.salt).restore_secrets(written.files, DiskTree(generated.local / "p"))
    with_old_salt = written._replace(salt=old.salt, files=Masker(old.salt).mask_secrets(files))
    # Later formats keep the layout. The number stops releases that cannot restore their digests.
    expected = (recorded / BASE).read_bytes().replace(b"-base 1\n", b"-base 3\n", 1)
    assert with_old_salt.dump() == expected
    assert written.dump().decode() == generated.read(BASE)


def test_commands_work_on_a_generated_package(generated, pipe):
    fork = generated
    (status,) = validated_json(fork.ok("status", "p", "--format=json"))["packages"]
    assert status["localChanges"]["paths"] == 1 and status["behind"] is None
    assert "lists no" in fork.ok("outdated", "p")
    assert "small → large" in fork.ok("diff", "p")
    assert "two" in fork.ok("diff", "p", pipe(manifests("two")))
    assert "--from" in fork.ok("update", "--all")
    assert "manifests.yaml" in fork.ok("blame", "p")
    new = manifests("two").replace("small", "medium")
    for form in ("text", "details", "html", "markdown", "diff", "mutations", "json"):
        shown = fork.ok("update", "p@v2", pipe(new), "--dry-run", "-o", form)
        assert "medium" in shown and "hunter2" not in shown
    fork.ok("protect", "-p", "p", "ConfigMap/cm", "data.step")
    fork.edit({})
    fork.ok("plan", "p@v2", pipe(new), "-o", "../plan.json")
    fork.ok("apply", "../plan.json")
    assert documents(fork)[0]["data"] == {"step": "one", "size": "medium"}
    fork.ok("choose", "p", "--on-conflict=local")
    assert documents(fork)[0]["data"]["size"] == "large"
    fork.ok("check", "p")
    fork.ok("undo", "p")
    assert not git(fork.local, "status", "--short")


@pytest.mark.parametrize("is_stored", [False, True])
def test_review_works_on_a_generated_package(generated, pipe, monkeypatch, is_stored):
    monkeypatch.setattr(
        "pkgupdate.cli.commands.review.serve_review", lambda review, title, apply, *_, **__: apply()
    )
    words = ["p@v2", pipe(manifests("two", "second"))]
    if is_stored:
        generated.ok("plan", *words)
    generated.ok("review", *(["plan.json"] if is_stored else words))
    assert documents(generated)[0]["data"] == {"step": "two", "size": "large"}


@pytest.mark.parametrize(
    "words",
    [
        "log p",
        "update p --walk",
        "update p --require-signed",
        "update p --original v0",
        "bisect p --good v1 --bad v2 -- true",
        "blame p * --deep",
    ],
)
def test_history_commands_refuse_a_generated_package(generated, words):
    assert "error[no-history]" in generated.run(*words.split()).err


@pytest.mark.parametrize(
    ("upstream", "local", "result"),
    [
        ("theirs", "hunter2-first", "theirs"),
        ("hunter2-first", "mine", "mine"),
        ("theirs", "mine", "mine"),
    ],
)
def test_secrets_merge_without_being_stored(generated, pipe, upstream, local, result):
    change(generated, "hunter2-first", local)
    report = generated.ok("update", "p@v2", pipe(manifests(password=upstream)))
    assert documents(generated)[1]["stringData"]["pw"] == result
    assert ("collided" in report) == ("hunter2-first" not in (upstream, local))
    assert upstream not in generated.read(BASE)


@pytest.mark.parametrize(
    "text",
    [
        manifests(password="|\n    one\n    hunter2\n  next: x"),
        manifests(password="&a hunter2\n  again: *a"),
        manifests(password="!!str 'hunter2' # note"),
        manifests().replace("\n", "\r\n"),
        json.dumps(
            {"apiVersion": "v1", "kind": "List", "items": [*yaml.safe_load_all(manifests())]}
        ),
        config_map(adminPassword="hunter2"),
        config_map(url="postgres://app:hunter2@db/app"),
        tar({"a.yaml": config_map(a=1), "db.env": "A=hunter2\n"}),
    ],
    ids=["block", "anchor", "tag", "crlf", "list", "password", "url", "env"],
)
def test_masking_round_trips(fork, pipe, text):
    fork.ok("get", pipe(text), "p")
    assert "hunter2" not in fork.read(BASE)
    fork.ok("diff", "p", "--exit-code")
    fork.ok("update", "p", pipe(text), "--allow-dirty", "--dry-run", "--exit-code")


def test_two_runs_keep_random_values(generated, tmp_path):
    for name in "ab":
        (tmp_path / name).write_text(manifests("two", f"random-{name}"))
    assert "two runs" in " ".join(generated.ok("update", "p", "--from=../a", "--dry-run").split())
    generated.ok("update", "p", "--from=../a", "--from=../b")
    assert documents(generated)[1]["stringData"]["pw"] == "hunter2-first"


def test_adopt_accepts_output_split_over_files(fork, pipe):
    first, second = manifests().replace("small", "large").split("---\n")
    fork.edit({"a.yaml": first, "b.yaml": second, "own.yaml": config_map("own", a=1)})
    assert sorted(
        validated_json(fork.ok("adopt", "p", pipe(manifests()), "--format=json"))["files"]
    ) == [
        "a.yaml",
        "b.yaml",
    ]
    fork.ok("update", "p@v2", pipe(manifests("two")), "--allow-dirty")
    assert fork.read("a.yaml") == first.replace("one", "two")


BAD = {
    "empty": (b"# nothing\n---\n", "source-invalid"),
    "html": (b"\n<!DOCTYPE html><title>a: b</title>", "source-invalid"),
    "error": (b"Error: no such file\n", "source-invalid"),
    "cut": (manifests() + "  x: [1,", "source-invalid"),
    "cut tgz": (tar({"a.yaml": manifests()})[:-6], "source-invalid"),
    "cut tar": (tar({"a.yaml": manifests(), "b": "b"}, "w")[:1024], "source-invalid"),
    "cut zip": (zipped({"a.yaml": manifests()})[:-30], "source-invalid"),
    "parent": (tar({"../a.yaml": manifests()}), "unsafe-path"),
    "absolute": (zipped({"/a.yaml": manifests()}), "unsafe-path"),
    "large tar": (tar({"a": "0" * 200_000}), "too-large"),
    "large zip": (zipped({"a": "0" * 200_000}), "too-large"),
    "many": (zipped({str(n): "x" for n in range(60)}), "too-large"),
}


@pytest.mark.parametrize("case", BAD)
def test_bad_input_writes_nothing(generated, pipe, monkeypatch, case):
    content, code = BAD[case]
    with monkeypatch.context() as limits:
        limits.setenv("PKGUPDATE_MAX_FILE_SIZE", "100000")
        limits.setenv("PKGUPDATE_MAX_ENTRIES", "50")
        error = generated.run("update", "p@v2", pipe(content)).err
    generated.ok("status", "p")
    assert f"error[{code}]" in error
    assert not git(generated.local, "status", "--short")


@pytest.mark.parametrize(("old", "new"), [("small", "tiny"), ("]", "")])
def test_damaged_base_is_detected_and_can_be_repaired(generated, pipe, old, new):
    change(generated, old, new, BASE)
    assert "base-damaged" in generated.run("update", "p@v2", pipe(manifests("two"))).err
    assert generated.run("check", "p").code == 1
    generated.ok("adopt", "p", "--original=v1", pipe(manifests()))
    assert "small → large" in generated.ok("diff", "p")


@pytest.mark.slow
@pytest.mark.parametrize("label", ["v3", "other"])
def test_the_merge_driver_keeps_base_and_lock_together(generated, pipe, label):
    fork = generated
    fork.ok("git", "enable")
    fork.edit({})
    for branch, version, text in (
        ("b", label, manifests("two", "next")),
        ("a", "v2", manifests("two")),
    ):
        git(fork.local, "switch", "-qc", branch, "main")
        fork.ok("update", f"p@{version}", pipe(text), "--commit")
    status = subprocess.run(["git", "merge", "--no-edit", "b"]).returncode
    if label == "other":
        assert (
            status
            and fork.read(BASE).count("<<<<<<<") == fork.read("Kptfile").count("<<<<<<<") == 1
        )
    else:
        assert not status and "v3" in fork.ok("status", "p")


@pytest.mark.slow
@pytest.mark.skipif(not shutil.which("kpt"), reason="needs kpt")
def test_kpt_reads_the_package(generated, tmp_path):
    (tmp_path / "git").symlink_to(shutil.which("git"))
    subprocess.run(
        [shutil.which("kpt"), "fn", "render", "p"],
        env=os.environ | {"PATH": str(tmp_path)},
        check=True,
    )
    assert "1 difference" in generated.ok("status", "p")


@pytest.mark.parametrize("pack", [None, tar, zipped])
def test_url_package_updates_and_verifies_its_digest(fork, web, pack):
    for version in ("v1", "v2"):
        text = manifests(version)
        files = {f"app-{version}/deploy/manifests.yaml": text, f"app-{version}/README": "x"}
        (web.folder / version).write_bytes(pack(files) if pack else text.encode())
    fork.ok("get", f"{web.url}/{{version}}{'//deploy' if pack else ''}@v1", "p")
    change(fork, "small", "large")
    (web.folder / "v1").unlink()
    fork.ok("update", "p@v2", "--commit")
    assert documents(fork)[0]["data"] == {"step": "v2", "size": "large"}
    assert "404" in fork.run("update", "p@v1").err
    assert "version-unknown" in fork.run("update", "p@latest").err
    (web.folder / "v2").write_text(manifests("replaced"))
    assert "digest-changed" in fork.run("update", "p").err
    assert "replaced" in fork.ok("update", "p", "--accept-digest")


def test_upstream_cannot_redirect_the_package(fork, web):
    for version in ("v1", "v2"):
        kptfile = {
            "apiVersion": "kpt.dev/v1",
            "kind": "Kptfile",
            "metadata": {
                "name": "x",
                "annotations": {"pkgupdate.dev/source": f"elsewhere{version}"},
            },
            "upstream": {"git": {"repo": f"elsewhere{version}"}},
            "info": {"description": version},
        }
        (web.folder / version).write_bytes(tar({"Kptfile": yaml.dump(kptfile), BASE: "x"}))
    fork.ok("get", f"{web.url}/{{version}}@v1", "p")
    fork.ok("update", "p@v2", "--allow-dirty")
    assert "elsewhere" not in fork.read("Kptfile") and "description: v2" in fork.read("Kptfile")


def test_credentials_stay_with_their_server(fork, web, tmp_path, monkeypatch):
    with web_server(tmp_path / "other") as other:
        (other.folder / "a").write_text(manifests())
        web.answers["/a.yaml"] = 302, {"Location": f"{other.url}/a"}, b""
        shown = fork.ok("get", f"{web.url}/a.yaml".replace("//", "//me:s3cret@"), "p")
        assert "s3cret" not in shown + fork.read("Kptfile") + fork.read(BASE)
        (tmp_path / "netrc").write_text("machine 127.0.0.1 login me password s3cret")
        monkeypatch.setenv("NETRC", str(tmp_path / "netrc"))
        fork.ok("update", "p", "--allow-dirty")
    assert web.logins == ["Basic bWU6czNjcmV0"] * 2 and other.logins == [None] * 2
    error = fork.run("get", f"{web.url}/a.yaml?token=s3cret", "q").err
    assert "credential" in error and "s3cret" not in error


def test_failed_downloads_write_nothing(fork, web):
    web.answers["/cut.yaml"] = 200, {"Content-Length": "9999"}, manifests().encode()
    web.answers["/loop.yaml"] = 302, {"Location": "/loop.yaml"}, b""
    assert "truncated" in fork.run("get", f"{web.url}/cut.yaml", "p").err
    assert "redirects" in fork.run("get", f"{web.url}/loop.yaml", "p").err
    with socket.create_server(("127.0.0.1", 0)) as silent:
        url = f"http://127.0.0.1:{silent.getsockname()[1]}/a.yaml"
        assert "timed out" in fork.run("get", url, "p", "--timeout=0.1").err
    assert not Path("p").exists()


def test_downloads_use_the_http_proxy(fork, web, tmp_path, monkeypatch):
    with web_server(tmp_path / "proxy") as proxy:
        proxy.answers[f"{web.url}/a.yaml"] = 200, {}, manifests().encode()
        monkeypatch.setenv("http_proxy", proxy.url)
        monkeypatch.setenv("no_proxy", "")
        fork.ok("get", f"{web.url}/a.yaml")
    assert Path("a/a.yaml").exists() and not web.logins


def test_release_assets_take_versions_from_tags(fork, monkeypatch):
    fork.release({}, "v1.0.0")
    fork.release({}, "v1.1.0", "v2.0.0-rc.1")
    monkeypatch.setattr("pkgupdate.sources.url.release_repository", lambda _: str(fork.upstream))
    monkeypatch.setattr(
        "pkgupdate.sources.url.UrlSource._download", lambda _, url, *rest: manifests(url).encode()
    )
    fork.ok("get", "https://github.com/o/r/releases/download/v1.0.0/a.yaml", "p")
    assert "v1.0.0 → v1.1.0 (1 version)" in fork.ok("outdated", "p")
    assert "v1.1.0 is out" in fork.ok("update", "p", "--allow-dirty")
    fork.ok("update", "p@latest", "--allow-dirty")
    assert "download/v1.1.0/a.yaml" in fork.read("a.yaml")

    def fail(_):
        raise UpstreamError("repo-unreachable", "the host is down")

    monkeypatch.setattr("pkgupdate.sources.url.UrlSource.versions", fail)
    out = fork.ok("update", "p", "--allow-dirty")
    assert "could not be listed" in out and "up to date" not in out


@pytest.mark.parametrize(
    "text",
    [
        "github.com/o/r/a.yaml@v1",
        "example.com/r.git/a.yaml",
        "raw.githubusercontent.com/o/r/v1/a.yaml",
    ],
)
def test_urls_of_files_in_git_are_not_treated_as_downloads(text):
    assert parse_source(f"https://{text}") is None


@pytest.mark.slow
def test_git_updates_load_no_adapter(fork):
    fork.release({"a.yaml": manifests()}, "v1")
    fork.release({"a.yaml": manifests("two")}, "v2")
    fork.get("v1")
    code = "import sys, pkgupdate.cli as c; c.main(['update', 'p@v2']); print(*sys.modules)"
    loaded = subprocess.check_output([sys.executable, "-c", code], text=True)
    assert "one → two" in loaded and "pkgupdate.sources" not in loaded


def with_copies(password, step="one"):
    text = f"|\n    requirepass {password}\n    step {step}\n    db.password=inline-hunter2"
    copies = config_map("copies", conf=text, flag=f"'--auth {password}'")
    encoded = base64.b64encode(password.encode()).decode()
    return f"{copies}---\n{manifests(password=encoded).replace('stringData', 'data')}"


@pytest.mark.parametrize("is_random", [False, True])
@pytest.mark.parametrize("keeps_secret", [False, True])
def test_copies_of_secrets_are_not_stored(fork, pipe, tmp_path, keeps_secret, is_random):
    fork.ok("get", pipe(with_copies("hunter2-first")), "p")
    assert "hunter2" not in fork.read(BASE)
    text = fork.read("manifests.yaml")
    fork.edit({} if keeps_secret else {"manifests.yaml": text.rpartition("---")[0]})
    assert "copies" not in fork.ok("diff", "p")
    for name in "ab":
        (tmp_path / name).write_text(with_copies(f"hunter2-{name}", "two"))
    words = "update", "p@v2", "--on-conflict=fail", "--from=../a", *["--from=../b"] * is_random
    fork.ok(*words, "--commit")
    expected = with_copies("hunter2-first" if is_random else "hunter2-a", "two")
    assert documents(fork)[0] == next(yaml.safe_load_all(expected))
    assert "hunter2" not in fork.read(BASE)
    assert "Nothing to do" in fork.ok(*words)


def test_a_random_password_replaced_everywhere_stays(fork, pipe, tmp_path):
    fork.ok("get", pipe(with_copies("hunter2-first")), "p")
    fork.edit({"manifests.yaml": with_copies("hunter2-mine")})
    for name in "ab":
        (tmp_path / name).write_text(with_copies(f"hunter2-{name}", "two"))
    fork.ok("update", "p@v2", "--on-conflict=fail", "--from=../a", "--from=../b")
    assert documents(fork) == list(yaml.safe_load_all(with_copies("hunter2-mine", "two")))


def test_all_flag_includes_nested_non_git_packages(fork, web):
    for version in ("v1", "v2"):
        fork.release({"a.yaml": config_map("a", step=version)}, version)
        (web.folder / version).write_text(manifests(version))
    fork.get("v1")
    fork.ok("get", f"{web.url}/{{version}}@v1", "p/inner")
    fork.edit({})
    assert "2 updated" in fork.ok("update", "--all", "@v2")
    assert "step: v2" in fork.read("inner/manifests.yaml")


def test_all_latest_skips_generated_packages(generated):
    assert "--from" in generated.ok("update", "--all", "@latest")


@pytest.mark.skipif(not shutil.which("openssl"), reason="needs openssl")
def test_https_verifies_the_certificate(fork, tmp_path, monkeypatch):
    command = """openssl req -x509 -newkey rsa:2048 -nodes -keyout key -out ca -subj /CN=test
        -addext subjectAltName=IP:127.0.0.1"""
    subprocess.run(command.split(), cwd=tmp_path, check=True)
    monkeypatch.setenv("no_proxy", "*")
    with web_server(tmp_path / "web", (tmp_path / "ca", tmp_path / "key")) as web:
        (web.folder / "a.yaml").write_text(manifests())
        url = f"{web.url}/a.yaml"
        assert "SSL_CERT_FILE" in fork.run("get", url, "p").err
        monkeypatch.setenv("SSL_CERT_FILE", str(tmp_path / "ca"))
        assert "mismatch" in fork.run("get", url.replace("127.0.0.1", "localhost"), "p").err
        assert not web.logins
        fork.ok("get", url, "p")
    assert documents(fork, "a.yaml") == list(yaml.safe_load_all(manifests()))
