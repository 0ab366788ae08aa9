"""Shell completion of packages and refs."""

import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from tests.inspect.inspect_repos import Monorepo, kptfile
from tests.inspect.inspect_run import Run


@pytest.fixture
def web(up: Monorepo, work: Path, run: Run) -> Path:
    up.git("tag", "web/v2.0.0")
    up.git("tag", "web/v10.0.0")
    assert run("get", up.address("web", "v1.0.0"), "web").code == 0
    (work / "apps/db").mkdir(parents=True)
    (work / "apps/db/Kptfile").write_text(kptfile("db"))
    return work / "web"


def completions(*words: str, imports: bool = False) -> list[str]:
    """Return bash's completions for the last word."""
    done = subprocess.run(
        [sys.executable, *(("-X", "importtime") if imports else ()), "-m", "pkgupdate"],
        env={
            **os.environ,
            "_PKGUPDATE_COMPLETE": "complete_bash",
            "COMP_WORDS": "\n".join(["pkgupdate", *words]),
            "COMP_CWORD": str(len(words)),
        },
        capture_output=True,
        text=True,
        check=False,
    )
    return (done.stderr if imports else done.stdout).split()


@pytest.mark.parametrize("command", ["diff", "status", "log", "tree", "update", "plan", "undo"])
def test_completion_offers_packages(web: Path, command: str) -> None:
    assert completions(command, "w") == ["web"]
    assert completions(command, "./apps/") == ["./apps/db"]


def test_refs_complete_although_bash_splits_at_the_at_sign(web, monkeypatch):
    assert completions("update", "web", "@", "v") == ["@v1.0.0"]
    monkeypatch.chdir(web)
    assert completions("update", "@", "v") == ["@v1.0.0"]


def test_refs_come_from_the_cache_newest_first(
    web: Path, up: Monorepo, run: Run, tmp_path: Path
) -> None:
    assert completions("diff", "web@") == ["web@v1.0.0"]  # all that was asked for until now
    assert run("status").code == 0
    shutil.rmtree(up.path)  # nothing may be asked of the upstream
    assert completions("diff", "web@") == [
        "web@v1.1.0",
        "web@v1.0.0",
        "web@web/v10.0.0",
        "web@web/v2.0.0",
        "web@main",
    ]
    assert completions("log", "web@v1.1") == ["web@v1.1.0"]
    shutil.rmtree(tmp_path / "cache")
    assert completions("diff", "web@") == []
    assert completions("diff", "apps/db@") == completions("diff", "none@") == []


def test_completion_imports_few_modules(web: Path) -> None:
    imported = set(completions("diff", "web@", imports=True))
    assert "pkgupdate.cli.completion" in imported
    assert imported.isdisjoint({"git", "rich", "ruamel.yaml", "pkgupdate.merge.walk"})
