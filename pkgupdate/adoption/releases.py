"""Relate the revisions of a path to releases. Heuristic: prefer a release as the base."""

from collections.abc import Iterable, Mapping, Sequence
from functools import cache, cached_property, partial
from itertools import chain
from typing import Final, NamedTuple

from pkgupdate.adoption.features import is_invalid_yaml, is_manifest, split_documents
from pkgupdate.adoption.revisions import Revision
from pkgupdate.adoption.scoring import Documents, Scorer
from pkgupdate.upstream.address import Address
from pkgupdate.upstream.chart_tags import chart_family_tag
from pkgupdate.upstream.refs import package_versions
from pkgupdate.upstream.release_images import (
    ReleaseImages,
    images_in_release,
    scan_images,
    scan_version_labels,
)
from pkgupdate.upstream.repository import Upstream
from pkgupdate.upstream.tag_families import family_tag_of_images
from pkgupdate.upstream.versions import Version, compare_versions, parse_version
from pkgupdate.util.chart_metadata import chart_field
from pkgupdate.util.file_names import CHART_FILE

CLOSE_LINES: Final = 10
"""A release that the copy names wins if it is at most this many lines further from the copy."""
CLOSE_SHARE: Final = 0.9
"""A release is close if it explains this share of what the closest revision explains."""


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
    labelled: those whose number a version label has, or a chart's `version`.
    """

    def __init__(
        self,
        upstream: Upstream,
        revisions: Sequence[Revision],
        address: Address,
        contents: Mapping[str, bytes],
    ) -> None:
        self._upstream, self._only = upstream, revisions[-1].only
        paths = (revision.path for revision in reversed(revisions))
        self._paths = list(dict.fromkeys([*paths, address.directory]))
        refs, path, in_copy = upstream.refs(), self._paths[0], scan_images(contents.values())
        read = cache(partial(images_in_release, upstream, self._paths, only=self._only))
        has_release_ref = address.ref in refs.tags and parse_version(address.ref)
        family_tag = address.ref if has_release_ref else None
        is_chart = CHART_FILE in revisions[-1].blobs
        if is_chart and not family_tag:
            family_tag = chart_family_tag(upstream, path)
        family_tag = family_tag or family_tag_of_images(refs, path, in_copy, read)
        self.versions = package_versions(refs, path, family_tag or "")
        images = ReleaseImages(self.versions, read)
        by_images = images.named_by(in_copy)
        self.named = [v for v in self.versions if v.tag == address.ref or v in by_images]
        self.possibly_named = [
            v for v in self.versions if v in self.named or images.may_name(v, in_copy)
        ]
        if is_chart:  # its labels are templates
            labels = {chart_field(contents.get(CHART_FILE, b""), "version").removeprefix("v")}
        else:
            labels = scan_version_labels(contents.values())
        self.labelled = [v for v in self.versions if v.number in labels]

    def release_of(self, revision: Revision) -> Release | None:
        """Return a release with this content: a named or labelled one first, a prerelease last."""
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

        People mostly copy releases, and among many commits one resembles any edit:

            the copy                                         the base
            is far from every release                        the closest commit
            has a release's images and version labels        that release
            has a release's images, and fits no earlier one  that release
            is otherwise close to a release                  the closest release
            also has all that a closer commit changes        that commit
        """
        closest = versions[ranked[0]]
        tagged = filter(self.release_of, ranked)
        close = [release for release in tagged if _is_close(scorer, versions[release], closest)]
        if not close:
            return 0
        release = self._copied_release(close, scorer, versions)
        index = ranked.index(release)
        for position, commit in enumerate(ranked[:index]):
            if self.release_of(commit) or not _has_all_of(commit, release, scorer, versions):
                continue
            if not self._is_broken(commit, release):
                return position
        return index

    def _is_broken(self, commit: Revision, release: Revision) -> bool:
        """Return whether a commit has invalid YAML, and a release has not.

        Lines are compared without their indentation, so a copy seems to have that typo too. But it
        could not have been deployed, and as a base it would make the file merge as text.
        """
        in_commit, in_release = self._documents_of(commit), self._documents_of(release)
        if not any(map(is_invalid_yaml, in_commit - in_release)):
            return False
        return not any(map(is_invalid_yaml, in_release - in_commit))

    def _documents_of(self, revision: Revision) -> set[str]:
        blobs = [oid for name, oid in revision.blobs.items() if is_manifest(name)]
        return {text for _, data in self._upstream.read(blobs) for text in split_documents(data)}

    def _copied_release(
        self, close: Sequence[Revision], scorer: Scorer, versions: Mapping[Revision, Documents]
    ) -> Revision:
        """Choose among the close releases, which are given closest first."""
        labelled = self.revisions_in(self.labelled, close)
        for named in self.revisions_in(self.named, close):
            # A robot raises the images, but no label. Labels that disagree prove nothing.
            if labelled[:1] == [named] and self._has_own_label(named, versions[named]):
                return named
            closer = close[: close.index(named)]
            if not any(self._fits_better(other, named, scorer, versions) for other in closer):
                return named
        return close[0]

    def _has_own_label(self, revision: Revision, files: Documents) -> bool:
        """A label that only the team has may be raised together with the image."""
        if CHART_FILE in files:  # no update asks whether a chart is behind its base
            return False
        release = self.release_of(revision)
        documents = chain.from_iterable(files.values())
        lines = "\n".join(line for document in documents for line in document.lines)
        labels = scan_version_labels([lines.encode(errors="replace")])
        return release is not None and release.version.number in labels

    def _fits_better(
        self,
        closer: Revision,
        named: Revision,
        scorer: Scorer,
        versions: Mapping[Revision, Documents],
    ) -> bool:
        """Return whether a closer release outweighs the one that the copy names.

        If only the image was raised, an earlier release is closer, or the named one changed lines
        that the copy still has. A slightly closer later release only shows a backport.
        """
        lines = scorer.compare_with_base(versions[named], versions[closer])
        if self._is_earlier_release(closer, named):
            return lines.stale > 0 or lines.extra_distance > 0
        return lines.extra_distance > CLOSE_LINES

    def _is_earlier_release(self, one: Revision, other: Revision) -> bool:
        earlier, later = self.release_of(one), self.release_of(other)
        if earlier is None or later is None:
            return False
        return compare_versions(earlier.version, later.version) < 0

    @cached_property
    def _releases_by_content(self) -> dict[tuple[str, ...], Release]:
        refs = self._upstream.refs()
        releases: dict[tuple[str, ...], Release] = {}

        def preference(version: Version) -> tuple[bool, ...]:
            return version not in self.named, version not in self.labelled, version.is_prerelease

        for version in sorted(self.versions, key=preference):
            for path in self._paths:
                content = self._content_ids(refs.tags[version.tag], path)
                releases.setdefault(content, Release(version, path))
        return releases

    def _content_ids(self, commit: str, path: str) -> tuple[str, ...]:
        paths = [f"{path.rstrip('/')}/{name}" for name in self._only] or [path]
        return tuple(self._upstream.content_id(commit, each) for each in paths)


def _is_close(scorer: Scorer, release: Documents, closest: Documents) -> bool:
    """A commit may lead only by a resource that the team added too, such as a Namespace."""
    if scorer.matched_line_share(release) >= CLOSE_SHARE * scorer.matched_line_share(closest):
        return True
    keys = {document.key for documents in release.values() for document in documents}
    shared = {name: [d for d in documents if d.key in keys] for name, documents in closest.items()}
    return scorer.compare_with_base(release, shared).extra_distance < 0


def _has_all_of(
    commit: Revision, release: Revision, scorer: Scorer, versions: Mapping[Revision, Documents]
) -> bool:
    """Return whether the copy sides with a commit wherever that differs from a release.

    Many projects keep a release's image on their branch, so the tag alone is no evidence.
    """
    lines = scorer.compare_with_base(versions[commit], versions[release])
    # A copy of a commit before the release may have got that release's image since.
    may_have_raised_images = lines.found > 0 and commit.time <= release.time
    lines_of_release = lines.missed if may_have_raised_images else lines.stale
    return lines.extra_distance < 0 and not (lines_of_release or lines.added)
