"""Cache results about a package's history, keyed by commit or by a digest of their inputs."""

import hashlib
import json
import os
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Any, Final

from pkgupdate.errors import PackageError, PkgUpdateError
from pkgupdate.journal.state import make_state_directory, state_directory
from pkgupdate.provenance.steps import last_commit, open_history
from pkgupdate.util.locks import atomic_replacement, open_file

_FORMAT_VERSION: Final = 4
"""Increment when the shape or meaning of cached data changes."""
_MAX_ENTRIES: Final = 4
"""Entries per kind; several, so that switching branches stays fast."""


class HistoryCache:
    """A package's cache entries of one kind. They may be deleted at any time."""

    def __init__(self, root: Path, kind: str) -> None:
        self._root = root
        self._kind = kind
        self._prefix = f"{kind}-{_FORMAT_VERSION}-"

    def entries_newest_first(self, commits: Sequence[str]) -> Iterator[Any]:
        """Yield the cached data for these commits, last commit first."""
        found = {path.name.removeprefix(self._prefix): path for path in self._cache_files()}
        if not found:
            return
        for commit in reversed(commits):
            if commit in found:
                with suppress(OSError, ValueError), open_file(found[commit]) as file:
                    yield json.load(file)

    def store(self, commit: str, data: Any) -> None:
        """Store an entry and evict the oldest. Write errors are ignored."""
        with suppress(OSError, PkgUpdateError):
            folder = make_state_directory(self._root)
            with atomic_replacement(folder / f"{self._prefix}{commit}") as new:
                new.touch(0o600)
                new.write_text(json.dumps(data, separators=(",", ":")))  # faster than `dump`
            for path in self._cache_files()[_MAX_ENTRIES:]:
                path.unlink()

    def _cache_files(self) -> list[Path]:
        """List the cache files, newest first."""
        paths = state_directory(self._root).glob(f"{self._kind}-*")
        return sorted(paths, key=lambda path: os.stat(path).st_mtime, reverse=True)  # noqa: PTH116


def cached_output(
    root: Path,
    question: Sequence[object],
    uncommitted: Mapping[str, bytes | None],
    answer: Callable[[], tuple[str, bool]],
) -> str:
    """Return the cached output of `answer`, or compute it.

    question: every input except the history and `uncommitted`.
    answer: returns the output and whether it may be cached.
    """
    try:
        with open_history(root) as (gateway, site):
            last = last_commit(gateway, site)
    except PackageError:  # `answer` raises a more specific error
        return answer()[0]
    digest = hashlib.sha256(repr((last, *question)).encode())
    for path, content in sorted(uncommitted.items()):
        digest.update(repr((path, content)).encode())
    kept, key = HistoryCache(root, "answer"), digest.hexdigest()
    for text in kept.entries_newest_first([key]):
        if isinstance(text, str):
            return text
    text, is_cacheable = answer()
    if is_cacheable:
        kept.store(key, text)
    return text
