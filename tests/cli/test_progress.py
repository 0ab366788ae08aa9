"""The progress line of an update."""

import pytest

from pkgupdate.cli import console
from tests.support.command_fixtures import isolated_home, run
from tests.support.forks import Fork, config_map

__all__ = ["isolated_home", "run"]


@pytest.fixture
def fork(tmp_path, run, monkeypatch):
    made = Fork(tmp_path, run)
    monkeypatch.chdir(made.local)
    return made


def overlays(names, value):
    files = {f"{name}/kustomization.yaml": "resources: [a.yaml]\n" for name in names}
    return files | {f"{name}/a.yaml": config_map(name, a=value) for name in names}


def test_progress_names_each_step_and_counts_files_or_builds(fork, monkeypatch):
    fork.release(overlays(("east", "west"), "one"), "v1")
    fork.get("v1")
    fork.release(overlays(("east", "west"), "two"), "v2")
    shown = []
    monkeypatch.setattr(console, "progress_callback", lambda: shown.append)
    fork.ok("update", "p@v2", "--build")
    assert [line for line in shown if " p: " in line] == [
        "merging p: 2 changed upstream files",
        "checking p: 3 changed files",
        "building what uses p: build 1 of 2",
        "building what uses p: build 2 of 2",
        "preparing the report of p: 3 changed files",
    ]
