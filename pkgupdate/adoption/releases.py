"""Relate the revisions of a path to releases. Heuristic: prefer a release as the base."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping, Sequence
from functools import cached_property
from typing import Final

from pkgupdate.adoption.revisions import Revision
from pkgupdate.adoption.scoring import Documents, LineDifferences, Scorer
from pkgupdate.upstream.refs import package_versions
from pkgupdate.upstream.repository import Upstream
from pkgupdate.upstream.versions import Version, compare_versions

CLOSE_LINES: Final = 10
"""A release that the copy names wins if it is at most this many lines further from the copy."""
_IMAGE_TAG = re.compile(rb"(?:image:.*:|(?:newTag|\btag): *\W?)v?(\d+(?:\.\d+)+)(-[\w.]+)?")


def releases_referenced_by_copy(
    upstream: Upstream, path: str, contents: Iterable[bytes], ref: str = ""
) -> list[Version]:
    """Return the releases that an image tag in the copy names, or the `ref` of the address."""
    tags = {match for content in contents for match in _IMAGE_TAG.findall(content)}
    numbers = {text.decode() for number, suffix in tags for text in (number, number + suffix)}
    return [
        version
        for version in package_versions(upstream.refs(), path, "")
        if version.tag == ref or version.tag.removeprefix(version.family).lstrip("v") in numbers
    ]


class Releases:
    """The releases that contain some revisions. named: see `releases_referenced_by_copy`."""

    def __init__(
        self, upstream: Upstream, revisions: Sequence[Revision], named: Collection[Version]
    ) -> None:
        self._upstream, self.named = upstream, named
        self._paths = list(dict.fromkeys(each.path for each in reversed(revisions)))
        self._only = revisions[-1].only

    def containing_revision(self, revision: Revision) -> list[tuple[Version, str]]:
        """Return the releases with this content, and its path in each.

        A named release comes first, and prereleases come last.
        """
        return self._releases_by_content.get(self._content_ids(revision.commit, revision.path), [])

    def lacks_path(self, tag: str) -> bool:
        """Return whether a tag has the path under none of its names."""
        commit = self._upstream.refs().tags[tag]
        return not any(any(self._content_ids(commit, path)) for path in self._paths)

    def revisions_in_referenced_releases(self, revisions: Iterable[Revision]) -> list[Revision]:
        """Return the revisions that a named release contains."""
        found = (each for each in revisions if self.named and self.containing_revision(each))
        return [each for each in found if self.containing_revision(each)[0][0] in self.named]

    def index_of_best_base(
        self, ranked: Sequence[Revision], scorer: Scorer, versions: Mapping[Revision, Documents]
    ) -> int:
        """Return the position of the base among revisions, which are given closest first.

        People mostly copy releases, and a local edit can resemble another upstream commit.
        """
        best = ranked[0]
        for index in map(ranked.index, self.revisions_in_referenced_releases(ranked)):
            if not index or self._is_copy_of_release(
                ranked[index], ranked[:index], scorer, versions
            ):
                named = versions[ranked[index]]
                better = (
                    i
                    for i in range(index)
                    if _matches_better_than_release(scorer, versions[ranked[i]], named)
                )
                return next(better, index)
        for index, release in enumerate(() if self.containing_revision(best) else ranked):
            if self.containing_revision(release):
                found = _compare_on_shared_resources(scorer, versions[release], versions[best])
                if found.extra_distance < 0 and not found.stale:
                    return index
        return 0

    def _is_copy_of_release(
        self,
        release: Revision,
        closer: Sequence[Revision],
        scorer: Scorer,
        versions: Mapping[Revision, Documents],
    ) -> bool:
        """Return whether a named release is nearly the closest, and not just a raised image.

        If only the image was raised, an earlier release is closer, or the named one changed lines
        that the copy still has.
        """
        version, best = versions[release], closer[0]
        found = scorer.compare_with_base(version, versions[best])
        if found.extra_distance > CLOSE_LINES or (
            found.stale and not found.differs_beyond_versions
        ):
            return False
        for other in closer:
            if (
                self.containing_revision(other)
                and compare_versions(
                    self.containing_revision(other)[0][0], self.containing_revision(release)[0][0]
                )
                < 0
            ):
                found = scorer.compare_with_base(version, versions[other])
                if found.stale or found.extra_distance > 0:
                    return False
        is_ancestor = self._upstream.merge_base(best.commit, release.commit) == best.commit
        return not (
            is_ancestor and _compare_on_shared_resources(scorer, version, versions[best]).stale
        )

    @cached_property
    def _releases_by_content(self) -> dict[tuple[str, ...], list[tuple[Version, str]]]:
        refs, found = self._upstream.refs(), defaultdict(list)
        versions = package_versions(refs, self._paths[0], "")
        for version in sorted(versions, key=lambda v: (v not in self.named, v.is_prerelease)):
            for path in self._paths:
                found[self._content_ids(refs.tags[version.tag], path)].append((version, path))
        return found

    def _content_ids(self, commit: str, path: str) -> tuple[str, ...]:
        paths = [f"{path.rstrip('/')}/{name}" for name in self._only] or [path]
        return tuple(self._upstream.content_id(commit, each) for each in paths)


def _matches_better_than_release(scorer: Scorer, version: Documents, release: Documents) -> bool:
    """Return whether the copy sides with a version wherever that differs from a release.

    Many projects keep a release's image on their branch, so the tag alone is no evidence.
    """
    found = scorer.compare_with_base(version, release)
    return found.extra_distance < 0 and not (found.stale or found.added)


def _compare_on_shared_resources(
    scorer: Scorer, release: Documents, other: Documents
) -> LineDifferences:
    """Ignore the resources that the release lacks: the copy's Namespace may be the user's own."""
    keys = {document.key for documents in release.values() for document in documents}
    shared = {name: [d for d in documents if d.key in keys] for name, documents in other.items()}
    return scorer.compare_with_base(release, shared)
