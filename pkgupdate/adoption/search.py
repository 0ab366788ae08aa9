"""Search upstream's history for the version that a copy came from.

Ties go to the oldest version: a base that is too new makes upstream's changes look like local
reverts, and they would never be applied.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import dataclass
from functools import cache
from typing import Final, NamedTuple

from pkgupdate.adoption.features import FeatureReader, Features
from pkgupdate.adoption.scoring import Documents, Scorer, copied_files
from pkgupdate.package.tree import blob_id
from pkgupdate.upstream.repository import Upstream

MAX_EXHAUSTIVE_FILES: Final = 3000
MAX_EXHAUSTIVE_BYTES: Final = 40 << 20
"""Read every version if their distinct files are estimated to stay within both limits."""
SHORTLIST: Final = 20
"""Versions read per round of a larger search."""
JUMPS: Final = (1, 2, 4, 8, 16, 32)
MAX_ROUNDS: Final = 8
SHOWN: Final = 4
REFORMATTED_GAIN: Final = 0.02
"""Rank by parsed values if they explain this much more of the copy than lines do."""


@dataclass(eq=False, slots=True)
class Revision:
    """One distinct content of the upstream path, with the first commit that had it."""

    commit: str
    time: int
    blobs: dict[str, str]


class Ranking(NamedTuple):
    """The best revisions with the share of the copy that each explains.

    files: the local files that came from upstream, if that is a single file.
    """

    best: list[tuple[Revision, float]]
    files: list[str]


def revisions_of(upstream: Upstream, path: str) -> list[Revision]:
    """List the distinct contents of a path on all branches and tags, oldest first."""
    found: dict[str, Revision] = {}
    for commit, time in upstream.changes_to(path).items():
        if (content := upstream.content_id(commit, path)) and content not in found:
            found[content] = revision_at(upstream, commit, path, time)
    return list(found.values())


def revision_at(upstream: Upstream, commit: str, path: str, time: int = 0) -> Revision:
    """List the regular files of a path in a cached commit."""
    entries = upstream.tree(commit, path).values()
    return Revision(commit, time, {e.path: e.oid for e in entries if e.kind in ("file", "exec")})


class BaseSearch:
    """One search. local: the content of the copy's files."""

    def __init__(
        self,
        upstream: Upstream,
        path: str,
        local: Mapping[str, bytes],
        progress: Callable[[str], None] | None = None,
    ) -> None:
        self._upstream, self._path, self._local, self._progress = upstream, path, local, progress
        self._reader = FeatureReader()
        self._blobs: dict[str, list[Features]] = {}
        self._ids = {blob_id(content.replace(b"\r\n", b"\n")) for content in local.values()}

    def rank(self, revisions: Sequence[Revision]) -> Ranking:
        """Rank revisions, which are given oldest first."""
        local = {path: self._reader.read(content) for path, content in self._local.items()}
        files = []
        if self._upstream.is_file(revisions[-1].commit, self._path):
            files = copied_files(local, self._read(_spread(revisions)).values())
            local = {path: local[path] for path in files}
        age = {revision: index for index, revision in enumerate(revisions)}
        scorer = Scorer(local)
        versions = self._read(self._first_round(revisions, local))
        by_name = any(map(scorer.matches_by_name, versions.values()))

        @cache
        def order(revision: Revision, scorer: Scorer = scorer) -> tuple[float, ...]:
            distance = scorer.distance(versions[revision], by_name=by_name)
            return *distance, -self._equal_files(revision), age[revision]

        for _ in range(MAX_ROUNDS):
            nearby = _neighbours(min(versions, key=order), revisions)
            if not (unread := [revision for revision in nearby if revision not in versions]):
                break
            versions |= self._read(unread)
        best = sorted(versions, key=order)[:SHORTLIST]
        needed = scorer.explained(versions[best[0]]) + REFORMATTED_GAIN
        if needed <= 1:
            self._reader, self._blobs = FeatureReader(parses=True), {}
            parsed = Scorer({path: self._reader.read(self._local[path]) for path in local})
            if parsed.explained(self._read(best[:1])[best[0]]) >= needed:
                scorer, versions = parsed, self._read(best)
                best.sort(key=lambda revision: order(revision, parsed))
        return Ranking([(each, scorer.explained(versions[each])) for each in best[:SHOWN]], files)

    def _first_round(
        self, revisions: Sequence[Revision], paths: Collection[str]
    ) -> Sequence[Revision]:
        """Choose all revisions if that is affordable, else those with the most identical files."""
        size = sum(len(self._local[path]) for path in paths) / (len(revisions[-1].blobs) or 1)
        blobs = {oid for revision in revisions for oid in revision.blobs.values()}
        if size * len(blobs) <= MAX_EXHAUSTIVE_BYTES and len(blobs) <= MAX_EXHAUSTIVE_FILES:
            return revisions
        likely = sorted(revisions, key=self._equal_files, reverse=True)[:SHORTLIST]
        is_reliable = 2 * self._equal_files(likely[0]) >= len(paths)
        return likely if is_reliable else [*likely, *_spread(revisions)]

    def _equal_files(self, revision: Revision) -> int:
        return len(self._ids.intersection(revision.blobs.values()))

    def _read(self, revisions: Sequence[Revision]) -> dict[Revision, Documents]:
        self._upstream.ensure([revision.commit for revision in revisions], self._path)
        wanted = {
            oid: None for r in revisions for oid in r.blobs.values() if oid not in self._blobs
        }
        for number, oid in enumerate(wanted, 1):  # one by one: a batch of large files takes memory
            self._blobs[oid] = self._reader.read(self._upstream.read_one(oid))
            if self._progress:
                self._progress(f"comparing {len(revisions)} versions: file {number}/{len(wanted)}")
        return {r: {path: self._blobs[oid] for path, oid in r.blobs.items()} for r in revisions}


def _spread(revisions: Sequence[Revision]) -> Sequence[Revision]:
    return revisions[:: -1 - len(revisions) // SHORTLIST]


def _neighbours(best: Revision, revisions: Sequence[Revision]) -> list[Revision]:
    """Return the revisions most similar to `best`, and some at growing distances in history.

    A version bump changes every file, so similarity alone would never cross it.
    """
    blobs, index = set(best.blobs.values()), revisions.index(best)
    similar = sorted(
        revisions, key=lambda r: (len(blobs ^ set(r.blobs.values())), abs(r.time - best.time))
    )
    jumps = (index + sign * step for step in JUMPS for sign in (-1, 1))
    return similar[:SHORTLIST] + [revisions[i] for i in jumps if 0 <= i < len(revisions)]
