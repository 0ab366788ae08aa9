"""An update with worker processes: its lock, its Git processes and its results."""

import os
import subprocess
import sys
from pathlib import Path

import pytest

from pkgupdate.journal.state import lock_package
from pkgupdate.package import workers
from pkgupdate.package.combine import parallel as units
from pkgupdate.package.workers import map_in_workers
from pkgupdate.planning.plan import Plan
from pkgupdate.upstream.repository import Upstream
from tests.support.rendezvous import rendezvous
from tests.support.upstream_repo import (
    Repo,
    config_map,
    git,
    kptfile,
    plan_folder,
    update_package,
)

pytestmark = pytest.mark.skipif(not hasattr(os, "fork"), reason="this system cannot fork")


@pytest.mark.usefixtures("processes")
def test_exiting_workers_do_not_release_the_lock(tmp_path: Path) -> None:
    code = (
        "import sys, pathlib; from pkgupdate.journal.state import lock_package\n"
        "from pkgupdate.errors import ApplyError\n"
        "try:\n"
        "    with lock_package(pathlib.Path(sys.argv[1]), timeout=0.1): pass\n"
        "except ApplyError as error:\n"
        "    sys.exit(str(error))"
    )

    def lock() -> str:
        command = [sys.executable, "-c", code, str(tmp_path)]
        return subprocess.run(command, capture_output=True, text=True).stderr

    with lock_package(tmp_path):
        meet = rendezvous(3)
        done = map_in_workers(lambda item: meet() or os.getpid(), range(20), 3)
        assert len(set(done.values())) == 3
        assert "another update" in lock()
    assert lock() == ""


def test_workers_do_not_share_the_git_process_of_the_parent(up: Repo) -> None:
    commit = up.commit({f"{i}.txt": f"text {i}\n" for i in range(50)})
    with Upstream(f"file://{up.path}") as upstream:
        upstream.cache_commits([commit], "/")
        entries, meet = upstream.tree(commit, "/"), rendezvous(2)

        def read(path: str) -> tuple[bytes, int]:
            meet()
            return upstream.read_one(entries[path].oid), os.getpid()

        done = map_in_workers(read, sorted(entries), 2)
        assert 0 < len(done) < 50
        assert {pid for _, pid in done.values()} == {os.getpid()}
        for path in entries:
            assert read(path)[0] == f"text {path.removesuffix('.txt')}\n".encode()
        assert upstream.git.started.count("cat-file") == 1


def fork(up: Repo, use: Repo, number: int) -> Path:
    """A package of which every resource was edited in v2 and here."""

    def version(**data: str) -> dict[str, str | bytes | None]:
        files = {f"pkg/r{i}.yaml": config_map(f"r{i}", **data) for i in range(number)}
        return {**files, "pkg/Kptfile": kptfile("pkg")}

    commit = up.commit(version(a="1", b="1", c="1"), "v1")
    up.commit(version(a="2", b="1", c="2"), "v2")
    where = f"file://{up.path}|/pkg|v1"
    own = version(a="1", b="mine", c="mine")
    use.commit({**own, "pkg/Kptfile": kptfile("pkg", upstream=where, lock=f"{where}|{commit}")})
    return use.path / "pkg"


def test_update_with_workers_gives_the_same_result(
    up: Repo, use: Repo, monkeypatch: pytest.MonkeyPatch
) -> None:
    package = fork(up, use, 40)
    alone = plan_folder(package, ref="v2")
    taken: list[int] = []

    def counted(*arguments: object) -> object:
        done = map_in_workers(*arguments)  # type: ignore[arg-type]
        taken.append(len(done))
        return done

    monkeypatch.setattr(units, "MIN_PARALLEL_CHARACTERS", 0)
    monkeypatch.setattr(workers, "worker_count", lambda: 2)
    monkeypatch.setattr(workers, "map_in_workers", counted)
    plan: Plan = update_package(package, ref="v2")
    assert taken == [40]
    assert plan.changes == alone.changes
    assert [p.decisions for p in plan.packages] == [p.decisions for p in alone.packages]
    changed = git(use.path, "status", "--porcelain").splitlines()
    assert len(changed) == 41
    assert (package / "r7.yaml").read_text() == config_map("r7", a="2", b="mine", c="2")
