"""`upstream` and `upstreamLock` merge as one value between branches."""

from __future__ import annotations

from pathlib import Path

import pytest

from pkgupdate.document.document import Document
from pkgupdate.git.branch_merge import is_cached_ancestor, merge_file
from pkgupdate.kptfile.lock import (
    copy_pinned_upstream,
    lock_line_ranges,
    pinned_upstream,
    side_with_newer_lock,
)
from pkgupdate.merge.sides import Sides
from tests.git.git_repository import Repository

HEAD = "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: shop\n"
TAIL = "info:\n  description: x\n"


def kptfile(ref: str, commit: str, *, repo: str = "https://example.com/c", extra: str = "") -> str:
    git = f"  git:\n    repo: {repo}\n    directory: /shop\n    ref: {ref} # pinned\n"
    follows = f"upstream:\n  type: git\n{git}{extra}"
    return f"{HEAD}{follows}upstreamLock:\n  type: git\n{git}    commit: {commit}\n{TAIL}"


OLD, OURS, THEIRS = (kptfile(f"v{n}", c * 40) for n, c in ((1, "a"), (2, "b"), (3, "c")))


def newer(older: str, later: str) -> bool:
    return older < later


@pytest.mark.parametrize(
    ("original", "theirs", "ours", "winner"),
    [
        (OLD, OLD, OLD, "local"),
        (OLD, THEIRS, OLD, "upstream"),
        (OLD, OLD, OURS, "local"),
        (OLD, OURS, OURS, "local"),
        (OLD, THEIRS, OURS, "upstream"),
        (OLD, OURS, THEIRS, "local"),
        (OLD, kptfile("v3", "c" * 40, repo="https://example.com/other"), OURS, None),
        (OLD, HEAD, OURS, None),
        (OLD, kptfile("v3", "b" * 40), OURS, None),
        (HEAD, THEIRS, OURS, "upstream"),
    ],
)
def test_later_lock_wins(original: str, theirs: str, ours: str, winner: str | None) -> None:
    sides = Sides(Document(original), Document(theirs), Document(ours))
    assert side_with_newer_lock(sides, lambda _, older, later: newer(older, later)) == winner


def test_locks_of_unknown_order_collide() -> None:
    sides = Sides(Document(OLD), Document(THEIRS), Document(OURS))
    assert side_with_newer_lock(sides, lambda *_: False) is None


@pytest.mark.parametrize(
    "target",
    [
        OLD,
        kptfile("v1", "a" * 40, extra="  updateStrategy: fast-forward\n"),
        HEAD + TAIL,
        HEAD + "upstream:\n  updateStrategy: fast-forward\n" + TAIL,
    ],
)
def test_upstream_and_lock_come_from_the_same_branch(target: str) -> None:
    source = kptfile("v3", "c" * 40, extra="  updateStrategy: resource-merge\n")
    text = copy_pinned_upstream(Document(target), Document(source))
    assert pinned_upstream(Document(text)) == pinned_upstream(Document(source))
    if "updateStrategy" in target:
        assert "fast-forward" in text and "resource-merge" not in text
    gone = copy_pinned_upstream(Document(source), Document(HEAD + TAIL))
    assert gone == HEAD + TAIL


def test_line_spans_of_the_lock_sections_are_found() -> None:
    assert lock_line_ranges(Document(OLD)) == [(4, 17)]
    assert lock_line_ranges(Document(HEAD + "upstream: {}\n" + TAIL + "upstreamLock: {}\n")) == [
        (4, 5),
        (7, 8),
    ]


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
