"""Search upstream's history for the version that a copy came from.

Ties go to the oldest version: a base that is too new makes upstream's changes look like local
reverts, and they would never be applied.
"""

from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from functools import cache
from itertools import islice
from typing import Final, NamedTuple

from pkgupdate.adoption.features import FeatureReader, Features
from pkgupdate.adoption.origins import CopiedFile, find_copied_files
from pkgupdate.adoption.releases import Releases
from pkgupdate.adoption.revisions import Revision, sample_evenly
from pkgupdate.adoption.scoring import Documents, Scorer, copied_files
from pkgupdate.package.tree import blob_id
from pkgupdate.upstream.repository import Upstream
from pkgupdate.util.lines import to_lf

MAX_EXHAUSTIVE_FILES: Final = 3000
MAX_EXHAUSTIVE_BYTES: Final = 40 << 20
"""Read every version if their distinct files are estimated to stay within both limits."""
SHORTLIST: Final = 20
"""Versions read per round of a larger search."""
JUMPS: Final = (1, 2, 4, 8, 16, 32)
MAX_ROUNDS: Final = 8
SHOWN: Final = 4
MAX_PARSED_BYTES: Final = 1 << 20
"""Rank all versions by parsed values if their distinct documents are no larger than this."""
REFORMATTED_GAIN: Final = 0.02
"""Otherwise parse a shortlist, if values explain this much more of the copy than lines do."""


class Ranked(NamedTuple):
    """A revision, the share of the copy that it explains, and how it differs from the best one."""

    revision: Revision
    explained: float
    contrast: str = ""


class Ranking(NamedTuple):
    """The best revisions.

    files: the local files that came from upstream, if that is a single file.
    has_same_names: see `Scorer.has_same_resources`.
    closer: the revisions that a preferred release has beaten, closest first.
    """

    best: list[Ranked]
    files: list[str]
    has_same_names: bool
    closer: list[Revision]


class BaseSearch:
    """The searches for one copy. local: the content of its files."""

    def __init__(
        self,
        upstream: Upstream,
        local: Mapping[str, bytes],
        progress: Callable[[str], None] | None = None,
        own_folder: str = "",
    ) -> None:
        self._own_folder = own_folder
        self._upstream, self._local, self._progress = upstream, local, progress
        self._readers = {parses: FeatureReader(parses=parses) for parses in (False, True)}
        self._blobs: dict[bool, dict[str, list[Features]]] = {False: {}, True: {}}
        # The ids that upstream would have for an unedited file, with SHA-1 and with SHA-256.
        self._ids = {
            blob_id(to_lf(content), length) for content in local.values() for length in (40, 64)
        }

    def rank_revisions(
        self,
        revisions: Sequence[Revision],
        releases: Releases | None = None,
        paths: Collection[str] = (),
    ) -> Ranking:
        """Rank revisions, which are given oldest first. paths: the local files, if not all."""
        local = self._local_documents(paths or self._local)
        files = []
        if self._upstream.is_file(revisions[-1].commit, revisions[-1].path):
            samples = self._read_revision_documents(sample_evenly(revisions, SHORTLIST))
            files = copied_files(local, samples.values())
            local = {path: local[path] for path in files}
        scorer = Scorer(local)
        named = releases.revisions_in(releases.named, revisions) if releases else []
        # A copy of Longhorn in which one image was raised names no release, since its images
        # disagree. A sample of the long history would miss the release that the others show.
        hinted = []
        if releases:
            hints = [*releases.possibly_named, *releases.labelled]
            hinted = releases.revisions_in(hints, revisions)
        first_round = [*self._revisions_to_score_first(revisions, local), *hinted]
        versions = self._read_revision_documents(first_round)
        by_name = any(map(scorer.matches_by_name, versions.values()))
        age = {revision: index for index, revision in enumerate(revisions)}

        @cache
        def sort_key(revision: Revision, scorer: Scorer = scorer) -> tuple[float, ...]:
            distance = scorer.distance_to_version(versions[revision], by_name=by_name)
            return *distance, -self._count_identical_files(revision), age[revision]

        for _ in range(MAX_ROUNDS):
            nearby = _nearby_revisions(min(versions, key=sort_key), revisions)
            unread = [revision for revision in nearby if revision not in versions]
            if not unread:
                break
            versions |= self._read_revision_documents(unread)

        by_distance = sorted(versions, key=sort_key)
        if releases:  # however many commits are closer, the closest release contends
            named += islice(filter(releases.release_of, by_distance), 1)
        shortlist = list(dict.fromkeys([*by_distance[:SHORTLIST], *named]))
        line_share = scorer.matched_line_share(versions[shortlist[0]])
        # A formatter may make the copy resemble a later version that upstream formatted alike.
        is_edited = any(sort_key(shortlist[0])[:2])
        parses_all = is_edited and self._readers[False].size <= MAX_PARSED_BYTES
        needed = line_share + (-REFORMATTED_GAIN if parses_all else REFORMATTED_GAIN)
        if value_scorer := self._scorer_of_values(local, shortlist[0], needed):
            scorer = value_scorer
            contenders = list(versions) if parses_all else shortlist
            versions = self._read_revision_documents(contenders, parses=True)
            closest = sorted(contenders, key=lambda revision: sort_key(revision, scorer))
            shortlist = list(dict.fromkeys([*closest[:SHORTLIST], *named]))
        shortlist.sort(key=lambda revision: sort_key(revision, scorer))
        closer = []
        is_verbatim_copy = self._ids.issuperset(shortlist[0].blobs.values())
        if releases and not is_verbatim_copy:
            index = releases.index_of_best_base(shortlist, scorer, versions)
            closer = shortlist[:index]
            shortlist.insert(0, shortlist.pop(index))

        best, *runners_up = shortlist[:SHOWN]
        ranked = [Ranked(best, scorer.matched_line_share(versions[best]))]
        for other in runners_up:
            contrast = scorer.compare_with_base(versions[other], versions[best])
            ranked.append(Ranked(other, scorer.matched_line_share(versions[other]), str(contrast)))
        return Ranking(ranked, files, scorer.has_same_resources(versions[best]), closer)

    def _scorer_of_values(
        self, paths: Iterable[str], best: Revision, needed: float
    ) -> Scorer | None:
        """Return a scorer of parsed values if they explain the `needed` share of the copy.

        They explain more than lines after a formatter such as `yq`, and less against a template.
        """
        if needed > 1:
            return None
        scorer = Scorer(self._local_documents(paths, parses=True))
        parsed = self._read_revision_documents([best], parses=True)[best]
        return scorer if scorer.matched_line_share(parsed) >= needed else None

    def copied_files(self, revision: Revision) -> list[CopiedFile]:
        """Determine which files of a folder's revision were copied."""
        version = self._read_revision_documents([revision])[revision]
        return find_copied_files(self._local_documents(self._local), version, self._own_folder)

    def guess_base_by_file_hashes(self, revisions: Sequence[Revision]) -> Revision:
        """Guess the base without reading any file: the newest with the most identical files."""
        return max(reversed(revisions), key=self._count_identical_files)

    def distance_to_revision(self, revision: Revision, paths: Collection[str]) -> tuple[float, ...]:
        """Return the distance of some local files from a revision, ignoring comments."""
        version = self._read_revision_documents([revision])[revision]
        scorer = Scorer(self._local_documents(paths))
        *lines, _comments = scorer.distance_to_version(version, by_name=True)
        return tuple(lines)

    def is_clearly_from(
        self, revision: Revision, paths: Collection[str], *, rather_than: Revision
    ) -> bool:
        """Return whether local files equal a revision, or have more lines that only it has.

        A missing line is no evidence: a Deployment from which the team removed a feature is close
        to the release before that feature. Its image tag then speaks for the other revision.
        """
        if not any(self.distance_to_revision(revision, paths)):
            return True
        versions = self._read_revision_documents([revision, rather_than])
        scorer = Scorer(self._local_documents(paths))
        lines_for = scorer.compare_with_base(versions[rather_than], versions[revision]).stale
        lines_against = scorer.compare_with_base(versions[revision], versions[rather_than]).stale
        return lines_for > lines_against

    def _local_documents(self, paths: Iterable[str], *, parses: bool = False) -> Documents:
        return {path: self._readers[parses].read_features(self._local[path]) for path in paths}

    def _revisions_to_score_first(
        self, revisions: Sequence[Revision], paths: Collection[str]
    ) -> Sequence[Revision]:
        """Choose all revisions if that is affordable, else those with the most identical files."""
        size = sum(len(self._local[path]) for path in paths) / (len(revisions[-1].blobs) or 1)
        blobs = {oid for revision in revisions for oid in revision.blobs.values()}
        if size * len(blobs) <= MAX_EXHAUSTIVE_BYTES and len(blobs) <= MAX_EXHAUSTIVE_FILES:
            return revisions
        likely = sorted(revisions, key=self._count_identical_files, reverse=True)[:SHORTLIST]
        is_reliable = 2 * self._count_identical_files(likely[0]) >= len(paths)
        return likely if is_reliable else [*likely, *sample_evenly(revisions, SHORTLIST)]

    def _count_identical_files(self, revision: Revision) -> int:
        return len(self._ids.intersection(revision.blobs.values()))

    def _read_revision_documents(
        self, revisions: Sequence[Revision], *, parses: bool = False
    ) -> dict[Revision, Documents]:
        blobs = self._blobs[parses]
        wanted = {}
        for revision in revisions:
            for name, oid in revision.blobs.items():
                if oid not in blobs:
                    # If only some files of a folder count, the others are not fetched.
                    path = f"{revision.path}/{name}" if revision.only else revision.path
                    wanted[oid] = revision.commit, path
        self._upstream.ensure_all(wanted.values())
        for number, oid in enumerate(wanted, 1):  # one by one: a batch of large files takes memory
            blobs[oid] = self._readers[parses].read_features(self._upstream.read_one(oid))
            if self._progress:
                self._progress(f"comparing {len(revisions)} versions: file {number}/{len(wanted)}")
        return {r: {path: blobs[oid] for path, oid in r.blobs.items()} for r in revisions}


def _nearby_revisions(best: Revision, revisions: Sequence[Revision]) -> list[Revision]:
    """Return the revisions most similar to `best`, and some at growing distances in history.

    A version bump changes every file, so similarity alone would never cross it.
    """
    blobs, index = set(best.blobs.values()), revisions.index(best)
    similar = sorted(
        revisions, key=lambda r: (len(blobs ^ set(r.blobs.values())), abs(r.time - best.time))
    )
    jumps = (index + sign * step for step in JUMPS for sign in (-1, 1))
    return similar[:SHORTLIST] + [revisions[i] for i in jumps if 0 <= i < len(revisions)]
