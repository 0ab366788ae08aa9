"""Charts and manifests for tests of copies that a program generated."""

import os
from pathlib import Path

import pytest
import yaml

from tests.support.conda_programs import program
from tests.support.helm_repository import helm_repository
from tests.support.known_upstreams import manifest


def documents(text):
    return {(d["kind"], d["metadata"]["name"]): d for d in yaml.safe_load_all(text) if d}


def crd(name):
    return manifest(f"CustomResourceDefinition/{name}.example.com")


@pytest.fixture
def charts(fork, tmp_path, monkeypatch):
    monkeypatch.setenv("PATH", str(Path(program("helm")).parent), prepend=os.pathsep)
    for name in ("CONFIG", "CACHE", "DATA"):
        monkeypatch.setenv(f"HELM_{name}_HOME", str(tmp_path / "helm"))
    with helm_repository(tmp_path) as repository:
        yield repository
