"""Relate the revisions of a path to releases. Heuristic: prefer a release as the base."""

from collections.abc import Iterable, Mapping, Sequence
from functools import cache, cached_property, partial
from typing import Final, NamedTuple

from pkgupdate.adoption.revisions import Revision
from pkgupdate.adoption.scoring import Documents, LineDifferences, Scorer
from pkgupdate.upstream.address import Address
from pkgupdate.upstream.chart_tags import chart_family_tag
from pkgupdate.upstream.refs import package_versions
from pkgupdate.upstream.release_images import ReleaseImages, images_in_release, scan_images
from pkgupdate.upstream.repository import Upstream
from pkgupdate.upstream.tag_families import family_tag_of_images
from pkgupdate.upstream.versions import Version, compare_versions, parse_version
from pkgupdate.util.file_names import CHART_FILE

CLOSE_LINES: Final = 10
"""A release that the copy names wins if it is at most this many lines further from the copy."""


class Release(NamedTuple):
    """A version, and the name that the searched path has in it."""

    version: Version
    path: str


class Releases:
    """The releases that contain some revisions, and those that the copy names.

    contents: the copy's files. The path of `address` may have got its name after the last revision.
    versions: the package's family of tags.
    named: the releases that the copy's images name, or the ref of the address.
    possibly_named: also those whose number an image may have by chance. A project that raises its
        image only after it has tagged the release has no others. They are compared with the copy,
        but not preferred.
    """

    def __init__(
        self,
        upstream: Upstream,
        revisions: Sequence[Revision],
        address: Address,
        contents: Iterable[bytes],
    ) -> None:
        self._upstream, self._only = upstream, revisions[-1].only
        paths = (revision.path for revision in reversed(revisions))
        self._paths = list(dict.fromkeys([*paths, address.directory]))
        refs, path, in_copy = upstream.refs(), self._paths[0], scan_images(contents)
        read = cache(partial(images_in_release, upstream, self._paths, only=self._only))
        has_release_ref = address.ref in refs.tags and parse_version(address.ref)
        family_tag = address.ref if has_release_ref else None
        if not family_tag and CHART_FILE in revisions[-1].blobs:
            family_tag = chart_family_tag(upstream, path)
        family_tag = family_tag or family_tag_of_images(refs, path, in_copy, read)
        self.versions = package_versions(refs, path, family_tag or "")
        images = ReleaseImages(self.versions, read)
        by_images = images.named_by(in_copy)
        self.named = [v for v in self.versions if v.tag == address.ref or v in by_images]
        self.possibly_named = [
            v for v in self.versions if v in self.named or images.may_name(v, in_copy)
        ]

    def release_of(self, revision: Revision) -> Release | None:
        """Return a release with this content: a named one first, and a prerelease last."""
        return self._releases_by_content.get(self._content_ids(revision.commit, revision.path))

    def lacks_path(self, tag: str) -> bool:
        """Return whether a tag has the path under none of its names."""
        commit = self._upstream.refs().tags[tag]
        return not any(any(self._content_ids(commit, path)) for path in self._paths)

    def revisions_in(
        self, versions: Sequence[Version], revisions: Iterable[Revision]
    ) -> list[Revision]:
        """Return the revisions that one of some releases contains."""
        if not versions:
            return []
        referenced = []
        for revision in revisions:
            release = self.release_of(revision)
            if release and release.version in versions:
                referenced.append(revision)
        return referenced

    def index_of_best_base(
        self, ranked: Sequence[Revision], scorer: Scorer, versions: Mapping[Revision, Documents]
    ) -> int:
        """Return the position of the base among revisions, which are given closest first.

        People mostly copy releases, and a local edit can resemble another upstream commit.
        """
        for release in self.revisions_in(self.named, ranked):
            index = ranked.index(release)
            closer = ranked[:index]
            if closer and not self._is_copy_of_release(release, closer, scorer, versions):
                continue
            for position, revision in enumerate(closer):
                if _matches_better_than_release(scorer, versions[revision], versions[release]):
                    return position
            return index
        best = ranked[0]
        if self.release_of(best):
            return 0
        # An untagged commit may lead only because it adds a resource that the user added too.
        for index, revision in enumerate(ranked):
            if self.release_of(revision):
                lines = _compare_on_shared_resources(scorer, versions[revision], versions[best])
                if lines.extra_distance < 0 and not lines.stale:
                    return index
        # A branch has `latest` where its release has a number, and the copy may have neither.
        for index, revision in enumerate(ranked):
            if self.release_of(revision):
                lines = scorer.compare_with_base(versions[revision], versions[best])
                if lines.has_other_values and not (lines.differs_beyond_versions or lines.stale):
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
        lines = scorer.compare_with_base(version, versions[best])
        is_only_raised_image = lines.stale and not lines.differs_beyond_versions
        if lines.extra_distance > CLOSE_LINES or is_only_raised_image:
            return False
        for other in closer:
            if self._is_earlier_release(other, release):
                lines = scorer.compare_with_base(version, versions[other])
                if lines.stale or lines.extra_distance > 0:
                    return False
        if self._upstream.merge_base(best.commit, release.commit) != best.commit:
            return True
        return not _compare_on_shared_resources(scorer, version, versions[best]).stale

    def _is_earlier_release(self, one: Revision, other: Revision) -> bool:
        earlier, later = self.release_of(one), self.release_of(other)
        if earlier is None or later is None:
            return False
        return compare_versions(earlier.version, later.version) < 0

    @cached_property
    def _releases_by_content(self) -> dict[tuple[str, ...], Release]:
        refs = self._upstream.refs()
        releases: dict[tuple[str, ...], Release] = {}
        for version in sorted(self.versions, key=lambda v: (v not in self.named, v.is_prerelease)):
            for path in self._paths:
                content = self._content_ids(refs.tags[version.tag], path)
                releases.setdefault(content, Release(version, path))
        return releases

    def _content_ids(self, commit: str, path: str) -> tuple[str, ...]:
        paths = [f"{path.rstrip('/')}/{name}" for name in self._only] or [path]
        return tuple(self._upstream.content_id(commit, each) for each in paths)


def _matches_better_than_release(scorer: Scorer, version: Documents, release: Documents) -> bool:
    """Return whether the copy sides with a version wherever that differs from a release.

    Many projects keep a release's image on their branch, so the tag alone is no evidence.
    """
    lines = scorer.compare_with_base(version, release)
    return lines.extra_distance < 0 and not (lines.stale or lines.added)


def _compare_on_shared_resources(
    scorer: Scorer, release: Documents, other: Documents
) -> LineDifferences:
    """Ignore the resources that the release lacks: the copy's Namespace may be the user's own."""
    keys = {document.key for documents in release.values() for document in documents}
    shared = {name: [d for d in documents if d.key in keys] for name, documents in other.items()}
    return scorer.compare_with_base(release, shared)
