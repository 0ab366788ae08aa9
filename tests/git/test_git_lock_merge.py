"""`upstream` and `upstreamLock` merge as one value between branches."""

from pathlib import Path

import pytest

from pkgupdate.git.driver.branch_merge import is_cached_ancestor, merge_file
from pkgupdate.merge.sides import Sides
from tests.git.git_repository import Repository
from tests.support.locked_kptfiles import HEAD, OLD, TAIL, THEIRS, kptfile


def test_update_strategy_merges_independently_of_the_lock() -> None:
    ours = kptfile("v1", "a" * 40, extra="  updateStrategy: fast-forward\n")
    merged = merge_file(Sides(OLD, THEIRS, ours), "Kptfile", is_ancestor=lambda *_: False)
    expected = kptfile("v3", "c" * 40, extra="  updateStrategy: fast-forward\n")
    assert merged.is_clean and merged.local == expected


@pytest.mark.usefixtures("processes")
def test_cache_determines_which_commit_is_later(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    from pkgupdate.upstream.repository import Upstream

    cache = tmp_path / "upstream-cache"
    monkeypatch.setenv("PKGUPDATE_CACHE_DIR", str(cache))
    upstream = Repository(tmp_path / "catalog")
    first, second = (upstream.commit(name, {"shop/x": name}) for name in ("one", "two"))
    repo = str(upstream.path)
    assert not is_cached_ancestor(repo, first, second)
    with Upstream(repo, cache_dir=cache) as opened:
        opened.history(first, second, "shop")
    assert is_cached_ancestor(repo, first, second)
    assert not is_cached_ancestor(repo, second, first)
    assert not is_cached_ancestor(repo, "--all", second)
    upstream.path.rename(tmp_path / "gone")
    ours, theirs = kptfile("v2", first, repo=repo), kptfile("v3", second, repo=repo)
    merged = merge_file(Sides(HEAD + TAIL, theirs, ours), "Kptfile")
    assert merged.is_clean and merged.local == theirs
    # The base's version is not cached, so the earlier one may have changes that the later lacks.
    assert not merge_file(Sides(OLD, theirs, ours), "Kptfile").is_clean
