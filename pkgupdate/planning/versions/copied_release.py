"""Heuristic: decide whether a copy was overwritten with a later release, by adoption's measure.

In doubt it was not. A merge from the old lock repeats changes that the copy has, which is harmless.
A lock that is too new makes upstream's changes look like local reverts, and they never arrive.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Collection, Mapping

from pkgupdate.adoption.features import FeatureReader, Key
from pkgupdate.adoption.scoring import Documents, Scorer
from pkgupdate.kptfile import KPTFILE
from pkgupdate.package.tree import Tree
from pkgupdate.planning.trees import changed_paths
from pkgupdate.planning.versions.signs import manifest_texts
from pkgupdate.upstream.versions import Version


def find_copied_release(
    local: Tree, base: Tree, releases: Mapping[Version, Tree], *, labelled: Collection[Version]
) -> Version | None:
    """Return the release that the copy is closer to than to its base.

    releases: lowest first. labelled: those that may have brought the copy's raised version label.
    No image bot raises a label, so it speaks for a release that changes nothing but versions.
    """
    reader = FeatureReader(parses=True)

    def documents(tree: Tree) -> Documents:
        texts = manifest_texts(tree).items()
        return {p: reader.read_features(t.encode("utf-8", "surrogateescape")) for p, t in texts}

    ours, locked = documents(local), documents(base)
    versions = {release: documents(tree) for release, tree in releases.items()}
    scorer = Scorer(ours)
    compared = {r: scorer.compare_with_base(version, locked) for r, version in versions.items()}

    def distance(release: Version) -> tuple[float, ...]:
        # Unlike in adoption, a line that the copy lacks counts fully: the lock has the first claim.
        with_versions = scorer.distance_to_version(versions[release], by_name=True)
        return compared[release].extra_distance, *with_versions[:-1]

    best = min(versions, key=distance, default=None)
    if best is None:
        return None
    lines = compared[best]
    has_only_new_versions = not (lines.differs_beyond_versions or lines.stale)
    is_closer = lines.extra_distance < 0 or (best in labelled and has_only_new_versions)
    is_whole = not (
        _has_file_left_behind(local, base, releases[best])
        or _has_resource_left_behind(ours, locked, versions[best])
        or _has_old_values_left_behind(ours, locked, versions[best])
    )
    return best if is_closer and is_whole else None


def _has_file_left_behind(local: Tree, base: Tree, release: Tree) -> bool:
    """Nobody overwrites the Kptfile, which has the lock, so only a merge brings its changes."""
    return any(
        path == KPTFILE or (path in base.entries and local.entries.get(path) == base.entries[path])
        for path in changed_paths(base, release)
    )


def _has_resource_left_behind(local: Documents, base: Documents, release: Documents) -> bool:
    """Return whether the copy has none of what the release changes in some resource."""
    ours, old, new = map(_lines_by_resource, (local, base, release))
    for key, lines in new.items():
        if key not in old and key not in ours:
            return True
        gained = lines - old[key] if key in old and key in ours else Counter()
        if gained and not gained & (ours[key] - old[key]):
            return True
    return False


def _has_old_values_left_behind(local: Documents, base: Documents, release: Documents) -> bool:
    """Return whether some resource still has every line that the release replaces or removes.

    A team overwrites all files except the Deployment that it edited, which keeps its old image.
    """
    ours, old, new = (_lines_by_resource(f, with_versions=True) for f in (local, base, release))
    for key in ours.keys() & old.keys() & new.keys():
        dropped, gained = old[key] - new[key], new[key] - old[key]
        has_all_dropped = bool(dropped) and dropped <= ours[key] - new[key]
        if has_all_dropped and not gained & (ours[key] - old[key]):
            return True
    return False


def _lines_by_resource(files: Documents, *, with_versions: bool = False) -> dict[Key, Counter[str]]:
    lines: dict[Key, Counter[str]] = defaultdict(Counter)
    for documents in files.values():
        for document in documents:
            lines[document.key].update(document.lines if with_versions else document.masked)
    return dict(lines)
