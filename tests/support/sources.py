"""Manifests that come from standard input, an archive or a web server."""

import io
import sys
import tarfile

import pytest
import yaml

from tests.support.forks import config_map
from tests.support.web_server import web_server

BASE = ".pkgupdate-base"


def manifests(step="one", password="hunter2-first"):
    secret = f"apiVersion: v1\nkind: Secret\nmetadata:\n  name: s\nstringData:\n  pw: {password}\n"
    return f"{config_map(step=step, size='small')}---\n{secret}"


def change(fork, old, new, name="manifests.yaml"):
    assert old in fork.read(name)
    fork.edit({name: fork.read(name).replace(old, new)})


def documents(fork, name="manifests.yaml"):
    return list(yaml.safe_load_all(fork.read(name)))


def tar(files, mode="w:gz"):
    with tarfile.open(fileobj=(buffer := io.BytesIO()), mode=mode) as archive:
        for name, text in files.items():
            member = tarfile.TarInfo(name)
            member.size = len(text)
            archive.addfile(member, io.BytesIO(text.encode()))
    return buffer.getvalue()


@pytest.fixture
def pipe(processes, monkeypatch):
    def feed(text):
        content = text.encode() if isinstance(text, str) else text
        monkeypatch.setattr(sys, "stdin", io.TextIOWrapper(io.BytesIO(content)))
        return "--from=-"

    return feed


@pytest.fixture
def web(processes, tmp_path):
    with web_server(tmp_path / "web") as server:
        yield server
