"""The copies in one pull request do not repeat each other's work."""

import os

import pytest

from pkgupdate.builds import kustomize
from pkgupdate.package import workers
from pkgupdate.sources.url import UrlSource

COPIES = ("a", "b", "c")


@pytest.mark.parametrize("source", ["download"])
def test_a_release_is_downloaded_once(new_team, monkeypatch):
    team = new_team(*COPIES)
    team.release("1.0.1")
    versions, fetch = [], UrlSource.fetch
    monkeypatch.setattr(UrlSource, "fetch", lambda self, v: versions.append(v) or fetch(self, v))
    monkeypatch.setattr(workers, "worker_count", lambda: 1)
    assert len(team.run_bot()) == 1
    assert versions == ["v1.0.1"]


def test_a_shared_overlay_is_built_once_for_each_commit(new_team, monkeypatch, tmp_path):
    team = new_team(*COPIES)
    files = ", ".join(f"{name}/gate.yaml" for name in COPIES)
    team.copies.commit({"kustomization.yaml": f"resources: [{files}]\n"})
    team.release("1.0.1")
    log, program = tmp_path / "builds", tmp_path / "programs/kustomize"
    program.parent.mkdir()
    program.write_text(f'#!/bin/sh\necho $(grep -rho "gate:v.*" "$2/.." | sort) >>{log}\n')
    program.chmod(0o755)
    monkeypatch.setenv("PATH", f"{program.parent}:{os.environ['PATH']}")
    monkeypatch.setenv("PKGUPDATE_BUILD", "true")
    kustomize._run_kustomize.cache_clear()
    team.run_bot()
    updated = sorted(line.count("1.0.1") for line in log.read_text().splitlines())
    # If a worker has planned the first copy, the parent lacks its output.
    assert updated in ([0, 1, 2, 3], [0, 1, 1, 2, 3])
