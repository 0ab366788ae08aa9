"""`pkgupdate cache`: listing, pruning and clearing."""

import os
import threading
import time
from pathlib import Path

import pytest

from pkgupdate.upstream.cache import Cache
from tests.support.program import Run

DAY = 24 * 60 * 60


@pytest.fixture
def entry(shop: Path) -> Path:
    """The only repository in the cache."""
    (found,) = [path for path in Path(os.environ["PKGUPDATE_CACHE_DIR"]).iterdir() if path.is_dir()]
    return found


def test_prune_removes_unused_repositories(entry: Path, run: Run) -> None:
    theirs = entry.with_name("notes.txt")
    theirs.write_text("mine")
    assert entry.name in run("cache", "info").out
    os.utime(entry, (0, time.time() - 59 * DAY))
    assert "59 days ago" in run("cache", "info").out
    assert run("cache", "prune").out == "removed 0 repositories, 0 KiB\n"
    os.utime(entry, (0, time.time() - 61 * DAY))
    assert run("cache", "prune").out.startswith("removed 1 repository, ")
    assert [path.name for path in entry.parent.iterdir()] == [theirs.name]


def test_prune_keeps_a_recently_used_repository(entry: Path, shop: Path, run: Run) -> None:
    os.utime(entry, (0, 0))
    assert run("status", shop).code == 0
    assert run("cache", "prune").out == "removed 0 repositories, 0 KiB\n"


def test_clear_keeps_repositories_in_use(entry: Path, shop: Path, run: Run) -> None:
    held, release = threading.Event(), threading.Event()

    def hold() -> None:
        with Cache(entry.parent, entry.name).lock():
            held.set()
            release.wait(20)

    holder = threading.Thread(target=hold)
    holder.start()
    held.wait(20)
    outcome = run("cache", "clear")
    release.set()
    holder.join()
    assert "is in use and was kept" in outcome.err
    assert entry.is_dir()
    assert run("cache", "clear").out.startswith("removed 1 repository, ")
    assert not list(entry.parent.iterdir())
    assert run("update", shop).code == 0
