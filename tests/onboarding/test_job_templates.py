"""GitLab's job installs the recorded Helm from its makers, here from a stand-in on loopback."""

import hashlib
import io
import subprocess
import tarfile
import threading
from functools import partial
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer

import pytest
import yaml

from pkgupdate.onboarding import job_templates

HELM = b"#!/bin/sh\necho v3.22.2\n"


@pytest.fixture
def downloads(tmp_path, monkeypatch, processes):
    folder = tmp_path / "downloads"
    folder.mkdir()
    for platform in ("linux-amd64", "linux-arm64"):
        archive = folder / f"helm-v3.22.2-{platform}.tar.gz"
        member = tarfile.TarInfo(f"{platform}/helm")
        member.size, member.mode = len(HELM), 0o755
        with tarfile.open(archive, "w:gz") as tar:
            tar.addfile(member, io.BytesIO(HELM))
        digest = hashlib.sha256(archive.read_bytes()).hexdigest()
        (folder / f"{archive.name}.sha256sum").write_text(f"{digest}  {archive.name}\n")
    handler = partial(SimpleHTTPRequestHandler, directory=folder)
    with ThreadingHTTPServer(("127.0.0.1", 0), handler) as server:
        threading.Thread(target=server.serve_forever, args=(0.01,)).start()
        address = f"http://127.0.0.1:{server.server_port}"
        monkeypatch.setattr(job_templates, "HELM_DOWNLOADS", address)
        monkeypatch.setenv("no_proxy", "127.0.0.1")
        yield folder
        server.shutdown()


def install_helm(tools, job="update-packages"):
    """Run the job's commands between those of conda and pip."""
    text = job_templates.render_template(
        "gitlab.yml", "pkgupdate", ["helm"], helm_version="v3.22.2", has_forked_chart=True
    )
    conda, *commands = yaml.safe_load(text.replace("/tmp/tools", str(tools)))[job]["script"]
    assert "helm" not in conda.removeprefix(f"conda create --quiet --yes --prefix {tools}")
    end = next(number for number, command in enumerate(commands) if "pip install" in command)
    (tools / "bin").mkdir(parents=True)
    script = "\n".join([*commands[:end], "helm version"])
    return subprocess.run(["bash", "-ec", script], capture_output=True, text=True)


@pytest.mark.parametrize("job", ["check-packages", "update-packages"])
def test_the_job_gets_the_recorded_release(downloads, tmp_path, job):
    done = install_helm(tmp_path / "tools", job)
    assert done.stdout.endswith("\nv3.22.2\n"), done.stderr


@pytest.mark.parametrize("damage", ["archive", "empty checksum", "no checksum"])
def test_an_unverified_archive_is_not_unpacked(downloads, tmp_path, damage):
    for archive in downloads.glob("*.gz"):
        checksum = downloads / f"{archive.name}.sha256sum"
        if damage == "archive":
            archive.write_bytes(archive.read_bytes() + b"\0")
        elif damage == "empty checksum":
            checksum.write_text("")
        else:
            checksum.unlink()
    assert install_helm(tmp_path / "tools").returncode != 0
    assert not (tmp_path / "tools/bin/helm").exists()
