"""Decide whether a copy's images name a release. The base and the copy's version both ask here.

A helper image has numbers of its own, and one of them may equal a release's. kube-prometheus
v0.10.0 runs `configmap-reload:v0.5.0`, and there also is a kube-prometheus v0.5.0.

An image names a release only if the release's files have it with that tag, and the previous
release's do not. If the release has several such images, all that the copy contains must agree:

    >>> from pkgupdate.upstream.versions import parse_version
    >>> def images(text):
    ...     return scan_images(f"image: {image}".encode() for image in text.split())
    >>> files = {
    ...     "v0.9.0": "app:0.9.0 helper:2.0.0",
    ...     "v1.0.0": "app:1.0.0 helper:1.0.0",
    ...     "v2.0.0": "app:2.0.0 helper:1.0.0",
    ... }
    >>> releases = [parse_version(tag) for tag in files]
    >>> test = ReleaseImages(releases, lambda release: images(files[release.tag]))
    >>> def named(copy):
    ...     return [release.tag for release in test.named_by(images(copy))]
    >>> named("app:0.9.0 helper:2.0.0")  # v2.0.0 does not have that helper
    ['v0.9.0']
    >>> named("app:2.0.0 helper:1.0.0")  # v1.0.0 has it, but the copy's `app` disagrees
    ['v2.0.0']
    >>> named("mirror.example.com/acme-app:1.0.0")
    ['v1.0.0']
"""

from collections.abc import Callable, Collection, Iterable, Mapping, Sequence, Set
from contextlib import suppress
from functools import cache
from typing import Final, NamedTuple, Protocol

from pkgupdate.errors import UpstreamError
from pkgupdate.upstream.objects import TreeEntry
from pkgupdate.upstream.refs import Refs
from pkgupdate.upstream.versioned_paths import path_for_release
from pkgupdate.upstream.versions import Version
from pkgupdate.util.file_names import MANIFEST_SUFFIXES
from pkgupdate.util.regex import regex

_IMAGE: Final = regex(rb"image:([^@\n#]*?):(\w[\w.-]*)(?![\w.-]*/)")
_SEPARATE_TAG: Final = regex(rb"(?:newTag|\btag): *\W?(\w[\w.-]*)")
_SEPARATE_NAME: Final = regex(rb"\b(?:name|repository|image): *(\S+)")
_VERSION_LABEL: Final = regex(
    rb"""(?:app\.kubernetes\.io/version["']?: *["']?|chart["']?: *["']?[\w.-]{1,63}?-)"""
    rb"v?(\d+\.\d[\w.-]*)"
)
_NAME_DISTANCE: Final = 400
"""How many bytes before a separate tag the image's name is looked for."""
_WORD: Final = regex(r"[a-z0-9]+")
_NUMBER: Final = regex(r"v?(\d+(?:\.\d+)+)(-[\w.]+)?")


class TaggedImage(NamedTuple):
    """name: the final path component. number: the tag without `v`, or a tag such as `latest`."""

    name: str
    number: str


def scan_images(contents: Iterable[bytes]) -> set[TaggedImage]:
    """Find the images with a tag, also in templates, kustomizations and a chart's values."""
    written = set()
    for content in contents:
        written.update(_IMAGE.findall(content))
        for tag in _SEPARATE_TAG.finditer(content):
            before = content[max(0, tag.start() - _NAME_DISTANCE) : tag.start()]
            *_, name = (b"", *_SEPARATE_NAME.findall(before))
            written.add((name, tag[1]))
    images = set()
    for name, tag in written:
        last_name = name.decode(errors="replace").rpartition("/")[2].strip("\"' ")
        images |= {TaggedImage(last_name, number) for number in _numbers_of(tag.decode())}
    return images


def scan_version_labels(contents: Iterable[bytes]) -> set[str]:
    """Find the numbers in the labels that state the version of a program or its chart.

    >>> sorted(scan_version_labels([b'app.kubernetes.io/version: "v1.5.3"', b"chart: k8s-db-2.0"]))
    ['1.5.3', '2.0']
    """
    return {number.decode() for content in contents for number in _VERSION_LABEL.findall(content)}


def _numbers_of(tag: str) -> set[str]:
    """A suffix may be a prerelease, as in `-rc.1`, or a variant, as in `-alpine`."""
    match = _NUMBER.match(tag)
    return {match[1], match[1] + (match[2] or "")} if match else {tag}


def version_numbers(images: Iterable[TaggedImage]) -> set[str]:
    """Return the tags that are version numbers."""
    return {image.number for image in images if _NUMBER.match(image.number)}


class ReleaseImages:
    """The images of one family of releases, which are given lowest first.

    read: returns a release's images; None if it lacks the package, or cannot be had.
    number_of: the tag of a release's own images, which differs from the number of a chart.
    """

    def __init__(
        self,
        releases: Sequence[Version],
        read: Callable[[Version], Set[TaggedImage] | None],
        number_of: Callable[[Version], str] = lambda release: release.number,
    ) -> None:
        self._releases, self._read, self._number_of = releases, cache(read), number_of

    def named_by(self, in_copy: Set[TaggedImage]) -> list[Version]:
        """Return the releases that a copy's images name."""
        numbers = version_numbers(in_copy)
        suspects = (release for release in self._releases if self._number_of(release) in numbers)
        return [release for release in suspects if self.naming(release, in_copy)]

    def naming(self, release: Version, in_copy: Set[TaggedImage]) -> set[TaggedImage]:
        """Return those of a copy's images that name a release; none if they disagree."""
        number, in_release = self._number_of(release), self._read(release) or frozenset()
        names = {image.name for image in in_release}
        numbered = {image for image in in_release if image.number == number}
        if not numbered:  # spares reading its neighbour
            return set()
        agreeing = set()
        for own in numbered - self.inherited(release):
            copied = _copies_of(own, in_copy, names)
            with_number = {image for image in copied if image.number == number}
            if copied and not with_number:
                return set()
            agreeing |= with_number
        return agreeing

    def may_name(self, release: Version, in_copy: Set[TaggedImage]) -> bool:
        """Return whether a copy's image has a release's number, and had not before that release."""
        numbered = {image for image in in_copy if image.number == self._number_of(release)}
        return bool(numbered and numbered - self.inherited(release))

    def inherited(self, release: Version) -> Set[TaggedImage]:
        """Return the images whose tags say nothing about a release, since its neighbour has them.

        That is the previous release. For a package's first one it is the newest, or else the next.
        """
        later = [r for r in self._releases if r.numbers > release.numbers and not r.is_prerelease]
        previous = previous_release(self._releases, release)
        neighbours = filter(None, (previous, *later[-1:], *later[:1]))
        readable = (images for images in map(self._read, neighbours) if images is not None)
        return next(readable, frozenset())


def previous_release(releases: Sequence[Version], release: Version) -> Version | None:
    """Return the release before. A prerelease does not count, as it may have the same files."""
    earlier = (other for other in reversed(releases) if other.numbers < release.numbers)
    return next((other for other in earlier if not other.is_prerelease), None)


def _copies_of(
    image: TaggedImage, in_copy: Set[TaggedImage], upstream_names: Set[str]
) -> set[TaggedImage]:
    """Find an image in the copy. A mirror without folders may call `calico/node` `calico-node`."""
    if namesakes := {other for other in in_copy if other.name == image.name}:
        return namesakes
    unknown = (other for other in in_copy if other.name not in upstream_names)
    return {other for other in unknown if _is_renamed(image.name, other.name)}


def _is_renamed(name: str, other: str) -> bool:
    words, other_words = set(_WORD.findall(name)), set(_WORD.findall(other))
    return bool(words and other_words) and (words <= other_words or other_words <= words)


class _Repository(Protocol):
    """The methods of `Upstream` that reading a release's images needs."""

    def refs(self) -> Refs: ...
    def fetch_trees(self, commits: Iterable[str]) -> None: ...
    def ensure_all(self, places: Iterable[tuple[str, str]]) -> None: ...
    def content_id(self, commit: str, path: str) -> str: ...
    def tree(self, commit: str, directory: str) -> Mapping[str, TreeEntry]: ...
    def read_one(self, oid: str) -> bytes: ...


def images_in_release(
    upstream: _Repository, paths: Iterable[str], release: Version, *, only: Collection[str] = ()
) -> set[TaggedImage] | None:
    """Read a package's images at a tag; None if the tag has it under none of its `paths`.

    only: the files of a folder that count, if not all.
    """
    commit = upstream.refs().tags[release.tag]
    with suppress(UpstreamError):  # such as a tag of a blob; the release then names nothing
        upstream.fetch_trees([commit])
        for known_path in paths:
            renamed = path_for_release(upstream.refs, known_path, commit, commit)
            for path in filter(None, (renamed, known_path)):
                places = [f"{path.rstrip('/')}/{name}" for name in only] or [path]
                if present := [place for place in places if upstream.content_id(commit, place)]:
                    return images_in_commit(upstream, commit, present)
    return None


def images_in_commit(upstream: _Repository, commit: str, paths: Sequence[str]) -> set[TaggedImage]:
    """Read the images of some files or folders. Raises UpstreamError."""
    upstream.ensure_all((commit, path) for path in paths)
    blobs = []
    for path in paths:
        entries = [e for e in upstream.tree(commit, path).values() if e.kind in ("file", "exec")]
        is_one_file = len(entries) == 1  # its name may have any suffix
        blobs += [e.oid for e in entries if is_one_file or e.path.endswith(MANIFEST_SUFFIXES)]
    return scan_images(map(upstream.read_one, blobs))
