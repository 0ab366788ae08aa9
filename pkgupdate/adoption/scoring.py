"""Heuristic: measure the distance between a copy and a version of its upstream.

    >>> from pkgupdate.adoption.features import FeatureReader
    >>> def pod(*lines):
    ...     text = "\\n".join(["apiVersion: v1", "kind: Pod", "metadata:", "  name: web", *lines])
    ...     return {"web.yaml": FeatureReader().read_features(text.encode())}
    >>> def closest(copy, **versions):
    ...     distance = Scorer(copy).distance_to_version
    ...     return min(versions, key=lambda name: distance(versions[name], by_name=True))

Teams often raise an image by hand, so the other lines count first:

    >>> v1, v2 = pod("image: web:1", "tty: true"), pod("image: web:2", "tty: true", "stdin: true")
    >>> closest(pod("image: web:2", "tty: true"), v1=v1, v2=v2)
    'v1'

Images and version numbers only break a tie, and comments break the next one:

    >>> closest(pod("image: web:3", "tty: true"), v1=v1, v3=pod("image: web:3", "tty: true"))
    'v3'
"""

from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from functools import cache, cached_property, partial
from itertools import chain
from math import log2
from typing import Final, NamedTuple

from pkgupdate.adoption.features import Features, Key
from pkgupdate.package.model.file_types import is_kustomization
from pkgupdate.references.importance import is_workload

Documents = Mapping[str, Sequence[Features]]
"""The documents of each file."""

OMISSION_COST: Final = 0.1
"""Cost of content that only upstream has. It is low because copies often omit parts."""
MIN_MATCHED_SHARE: Final = 0.5
"""Compare by document if this share of either side matches by name; otherwise pool all lines."""
MIN_SAME_NAMES: Final = 0.8
MIN_SAME_LINES: Final = 0.7


class LineDifferences(NamedTuple):
    """The lines in which a version differs from a base, ignoring images and version numbers.

    found, missed: the copy's lines that only the version has, and that only the base has.
    added, removed: the same for lines that the copy lacks.
    stale: like `missed`, but with images and version numbers.
    """

    found: int
    missed: int
    added: int
    removed: int
    stale: int
    has_other_values: bool

    @property
    def extra_distance(self) -> int:
        """How many more lines separate the copy from the version than from the base."""
        return self.missed + self.added - self.found - self.removed

    @property
    def differs_beyond_versions(self) -> bool:
        """Whether the two differ in more than images and version numbers."""
        return bool(self.found or self.missed or self.added or self.removed)

    def __str__(self) -> str:
        parts = [
            text.format(count)
            for text, count in (
                ("has {} more of yours", self.found),
                ("lacks {} of yours", self.missed),
                ("adds {}", self.added),
                ("drops {}", self.removed),
            )
            if count
        ]
        if parts:
            return f"lines: {', '.join(parts)}"
        return "other images or versions" if self.has_other_values else "other comments or layout"


class Scorer:
    """Compares one copy with many versions."""

    def __init__(self, local: Documents) -> None:
        self._local = local
        self._difference = cache(_feature_distance)
        self._pooled = _combined_features(local)

    def matches_by_name(self, version: Documents) -> bool:
        """Return whether enough resources have the same kind and name on both sides."""
        ours, theirs = _resource_keys(self._local), _resource_keys(version)
        fewest = min(len(ours), len(theirs))
        return fewest > 0 and len(ours & theirs) >= MIN_MATCHED_SHARE * fewest

    def has_same_resources(self, version: Documents) -> bool:
        """Return whether kinds and names match, and those resources are mostly upstream's.

        Resources that either side has in addition do not count; renamed ones do.
        """
        ours, theirs = _resource_keys(self._local), _resource_keys(version)
        kinds = Counter(kind for kind, _ in ours) & Counter(kind for kind, _ in theirs)
        shared = ours & theirs
        if not kinds or len(shared) < MIN_SAME_NAMES * kinds.total():
            return False
        matched = {
            path: [document for document in documents if document.key in shared]
            for path, documents in self._local.items()
        }
        return Scorer(matched).matched_line_share(version) >= MIN_SAME_LINES

    def distance_to_version(self, version: Documents, *, by_name: bool) -> tuple[float, ...]:
        """Return the distance with versions masked, then unmasked, then in comments.

        Manifests come before kustomizations. A team's own list of the copied files would otherwise
        select the later version in which upstream added one too.
        """
        if not any(map(is_kustomization, self._local)):
            # Leaving out upstream's list of files is no sign of a version that had none yet.
            version = _without_kustomizations(version)
        if not by_name:
            return _feature_distance(self._pooled, _combined_features(version), OMISSION_COST)
        distance = self._distance_by_document(version)
        if not self._of_manifests:
            return distance
        manifests = _without_kustomizations(version)
        return self._of_manifests._distance_by_document(manifests)[0], *distance

    @cached_property
    def _of_manifests(self) -> Scorer | None:
        """A scorer for the copy without its kustomizations; None if it has only one sort."""
        manifests = _without_kustomizations(self._local)
        is_mixed = any(manifests.values()) and len(manifests) < len(self._local)
        return Scorer(manifests) if is_mixed else None

    def _distance_by_document(self, version: Documents) -> tuple[float, ...]:
        """The logarithm keeps one heavily edited document from outweighing many exact ones."""
        costs, used = [], set()
        for _, document, matches in self._matching_document_features(version):
            best = min(matches, key=partial(self._difference, document), default=_NOTHING)
            costs.append(self._difference(document, best))
            used.add(best)
        documents = chain.from_iterable(version.values())
        omission_cost = OMISSION_COST * sum(document not in used for document in documents)
        distances = []
        for costs_of_one_measure in zip(*costs, strict=True):
            total = omission_cost + sum(log2(1 + cost) for cost in costs_of_one_measure)
            distances.append(round(total, 6))  # so that equal sums tie, whatever their order
        return tuple(distances)

    def matched_line_share(self, version: Documents) -> float:
        """Return the share of local lines found in a version, ignoring purely local files."""
        ours = self._pooled
        if self.matches_by_name(version):
            matched = self._matching_document_features(version)
            paths = {path for path, _, counterparts in matched if counterparts}
            ours = _combined_features({path: self._local[path] for path in paths})
        shared = ours.masked & _combined_features(version).masked
        return shared.total() / (ours.masked.total() or 1)

    def compare_with_base(self, version: Documents, base: Documents) -> LineDifferences:
        """Count the lines in which a version differs from a base."""
        ours = self._pooled
        in_version, in_base = _combined_features(version), _combined_features(base)
        only_in_version = in_version.masked - in_base.masked
        only_in_base = in_base.masked - in_version.masked
        ours_in_version = ours.masked & in_version.masked
        ours_in_base = ours.masked & in_base.masked
        found = (ours_in_version - ours_in_base).total()
        missed = (ours_in_base - ours_in_version).total()
        return LineDifferences(
            found=found,
            missed=missed,
            added=only_in_version.total() - found,
            removed=only_in_base.total() - missed,
            stale=((ours.lines & in_base.lines) - in_version.lines).total(),
            has_other_values=in_version.lines != in_base.lines,
        )

    def _matching_document_features(
        self, version: Documents
    ) -> Iterator[tuple[str, Features, list[Features]]]:
        """Yield each local document's counterparts: by kind and name, else by kind and file."""
        by_key, by_file = defaultdict(list), defaultdict(list)
        # If one side is a single file, file names say nothing: it was split, joined or renamed.
        is_single = 1 in (len(version), len(self._local))
        for path, documents in version.items():
            for document in documents:
                by_file[document.key[0], "" if is_single else path].append(document)
                if all(document.key):
                    by_key[document.key].append(document)
        for path, documents in self._local.items():
            for document in documents:
                file = "" if is_single else path
                yield path, document, by_key[document.key] or by_file[document.key[0], file]


def copied_files(local: Documents, versions: Iterable[Documents]) -> list[str]:
    """Select the local files that came from one upstream file, the main one first.

    A further file must contribute another upstream resource, which excludes kustomize patches.
    """
    lines: Counter[str] = Counter()
    keys: set[Key] = set()
    for version in versions:
        lines |= _combined_features(version).masked
        keys |= _resource_keys(version)

    def similarity(path: str) -> tuple[bool, float]:
        own = _combined_features({path: local[path]}).masked
        shared = (own & lines).total()
        return any(d.key in keys for d in local[path]), shared * shared / (own.total() or 1)

    chosen: list[str] = []
    for path in sorted(sorted(local), key=similarity, reverse=True):
        held = keys & {document.key for document in local[path]}
        is_patch = _IMAGE in lines and all(map(_is_workload_patch, local[path]))
        is_main_file = not chosen
        if is_main_file or (held and not is_patch):
            chosen.append(path)
            keys -= held
    return chosen


def _is_workload_patch(document: Features) -> bool:
    """A folder may hold the patch for a component that only another cluster has copied."""
    return is_workload(document.key[0]) and _IMAGE not in document.masked


_IMAGE: Final = "image: *"
_NOTHING: Final = Features(("", ""), Counter(), Counter(), set())


def _without_kustomizations(files: Documents) -> Documents:
    return {path: documents for path, documents in files.items() if not is_kustomization(path)}


def _resource_keys(files: Documents) -> set[Key]:
    return {d.key for documents in files.values() for d in documents if all(d.key)}


def _combined_features(files: Documents) -> Features:
    pooled = Features(("", ""), Counter(), Counter(), set())
    for document in chain.from_iterable(files.values()):
        pooled.lines.update(document.lines)
        pooled.masked.update(document.masked)
        pooled.comments |= document.comments
    return pooled


def _feature_distance(ours: Features, theirs: Features, omission: float = 1) -> tuple[float, ...]:
    def weighted_difference(local: Counter[str], upstream: Counter[str]) -> float:
        added = sum(max(0, n - upstream[line]) for line, n in local.items() - upstream.items())
        return added + omission * (upstream.total() - local.total() + added)

    comments = len(ours.comments - theirs.comments)
    return (
        weighted_difference(ours.masked, theirs.masked),
        weighted_difference(ours.lines, theirs.lines),
        comments,
    )
