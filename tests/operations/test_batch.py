"""What the workers of one run share."""

import multiprocessing
import os
from pathlib import Path

import pytest

from pkgupdate.operations import batch
from pkgupdate.package import workers
from pkgupdate.planning.repositories import Repositories
from pkgupdate.planning.update_options import PackageSettings, RunOptions, UpdateRequest
from pkgupdate.upstream import cache


@pytest.mark.integration
def test_workers_use_the_temporary_cache_that_their_parent_removes(tmp_path, monkeypatch):
    """The repository of a release asset, for example, is first opened in a worker."""
    read_only = tmp_path / "read-only"
    read_only.mkdir()
    access = os.access  # permissions do not hold for root, as whom tests may run
    monkeypatch.setattr(
        os, "access", lambda path, mode: (path, mode) != (read_only, os.W_OK) and access(path, mode)
    )
    cache._temporary_cache_dir.cache_clear()
    both_processes = multiprocessing.Barrier(2, timeout=30)

    def cache_folder(*_):
        both_processes.wait()
        return cache.usable_cache(read_only, "upstream").path.parent

    monkeypatch.setattr(batch, "plan_update", cache_folder)
    monkeypatch.setattr(workers, "worker_count", lambda: 2)
    roots = {name: Path(name) for name in ("a", "b")}
    with Repositories(RunOptions(cache_dir=read_only)) as repositories:
        folders = batch.plan_in_parallel(
            roots, lambda _: (PackageSettings(), UpdateRequest()), repositories
        )
    assert folders["a"] == folders["b"] != read_only
