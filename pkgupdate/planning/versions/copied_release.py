"""Heuristic: find the later release that a copy may have been overwritten with.

In doubt it was not. A merge from the old lock repeats changes that the copy has, which is harmless.
A lock that is too new makes upstream's changes look like local reverts, and they never arrive.

The lock has 1.0, and release 1.1 adds a permission and raises the image:

    the copy                              result
    has the permission and the image      1.1
    has only the image, raised by a bot   None
"""

from collections.abc import Collection, Mapping

from pkgupdate.adoption.features import FeatureReader
from pkgupdate.adoption.scoring import Documents, Scorer
from pkgupdate.package.tree import Tree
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
        texts = manifest_texts(tree)
        contents = {path: text.encode("utf-8", "surrogateescape") for path, text in texts.items()}
        return {path: reader.read_features(content) for path, content in contents.items()}

    scorer = Scorer(documents(local))
    locked = documents(base)
    versions = {release: documents(tree) for release, tree in releases.items()}
    compared = {
        release: scorer.compare_with_base(versions[release], locked) for release in versions
    }

    def distance(release: Version) -> tuple[float, ...]:
        # Unlike in adoption, a line that the copy lacks counts fully: the lock has the first claim.
        *lines, _comments = scorer.distance_to_version(versions[release], by_name=True)
        return compared[release].extra_distance, *lines

    best = min(versions, key=distance, default=None)
    if best is None:
        return None
    lines = compared[best]
    has_only_new_versions = not (lines.differs_beyond_versions or lines.stale)
    is_closer = lines.extra_distance < 0
    is_shown_by_label = best in labelled and has_only_new_versions
    return best if is_closer or is_shown_by_label else None
