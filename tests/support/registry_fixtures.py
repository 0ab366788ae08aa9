"""Fixtures for charts and OCI artifacts: the client programs, and a registry."""

import os
import subprocess
from pathlib import Path

import pytest

from tests.support.conda_programs import program
from tests.support.registry_server import registry


def call(*words, **options):
    subprocess.run(list(map(str, words)), check=True, **options)


@pytest.fixture(autouse=True)
def programs(tmp_path, monkeypatch):
    folder = tmp_path / "bin"
    folder.mkdir()
    for path in (program("helm"), program("oras")):
        (folder / Path(path).name).symlink_to(path)
    monkeypatch.setenv("PATH", str(folder), prepend=os.pathsep)
    for name in ("HELM_CONFIG_HOME", "HELM_CACHE_HOME", "HELM_DATA_HOME", "DOCKER_CONFIG"):
        monkeypatch.setenv(name, str(tmp_path / name))


@pytest.fixture(scope="module")
def host(tmp_path_factory):
    with registry(tmp_path_factory.mktemp("registry")) as address:
        yield address
