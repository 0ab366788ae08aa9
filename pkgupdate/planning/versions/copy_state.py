"""Find out whether a copy still is its locked version plus the team's edits.

Every front end asks here before it chooses a version. Nothing is fetched or parsed unless a cheap
sign disagrees with the lock: the files name another release, or there are no manifests.
"""

from collections.abc import Iterable, Mapping, Sequence, Set
from contextlib import suppress
from functools import cached_property, cmp_to_key
from typing import TYPE_CHECKING, Final

from pkgupdate.errors import PkgUpdateError, UpstreamError
from pkgupdate.kptfile.kptfile import GENERATOR, HELM, LockSection
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.package.tree import EMPTY_TREE, Tree
from pkgupdate.planning.tracking.package import Package
from pkgupdate.planning.tracking.selected_files import locked_tree
from pkgupdate.planning.tracking.views import customized_view, upstream_view
from pkgupdate.planning.update_options import PackageSettings, UpdateRequest
from pkgupdate.planning.versions.answers import AS_LOCKED, CopyState
from pkgupdate.planning.versions.next_version import next_version
from pkgupdate.planning.versions.signs import (
    ScannedCopy,
    Sign,
    deployed_texts,
    manifest_texts,
    parse_signs,
    scan_copy,
    scan_numbers,
)
from pkgupdate.planning.versions.untagged import highest_release_in
from pkgupdate.upstream.address import normalize_directory
from pkgupdate.upstream.refs import ResolvedRef, is_commit_id, is_object_id, package_versions
from pkgupdate.upstream.remote import same_repo
from pkgupdate.upstream.versions import Version, compare_versions, higher_version, parse_version
from pkgupdate.verdict.versions import version_of

if TYPE_CHECKING:
    from pkgupdate.planning.repositories import Repositories
    from pkgupdate.planning.tracking.tracked_resources import TrackedResources
    from pkgupdate.upstream.release_images import TaggedImage
    from pkgupdate.upstream.repository import Upstream

_MAX_COMPARED: Final = 12
"""How many releases up to the running one are compared with a copy from Git."""
_MAX_DOWNLOADED: Final = 3
"""The same for other sources, where each release is a download or a render."""
_MAX_LAG: Final = 2
"""Some projects raise the image only this many releases after the one that it names."""


def examine_copy(
    copy: Package,
    lock: LockSection | None,
    repositories: Repositories,
    request: UpdateRequest,
    *,
    looks_back: bool = False,
) -> CopyState:
    """Compare a copy with its lock. Raises UpstreamError if a sign cannot be followed up.

    request: its `root` and `source` give the values with which a chart is rendered.
    looks_back: also find `restored`.
    """
    follows = copy.kptfile.require_upstream()
    is_comparable = lock and same_repo(lock.repo, follows.repo)
    if not (lock and is_comparable) or copy.kptfile.source_type == GENERATOR:
        return AS_LOCKED
    upstream, scanned = repositories.open(follows.repo), scan_copy(copy.kptfile, copy.folder)
    examination = _Examination(copy, lock, upstream, repositories, request)
    try:
        if not scanned.has_manifests:
            from pkgupdate.planning.versions.missing_files import find_missing_files

            if missing := find_missing_files(examination.tracked):
                return CopyState(missing=missing)
            scanned = examination.scan_renamed_files()
        elif _is_named_beside(upstream, lock, scanned):
            scanned = examination.scan_renamed_files()
        state = examination.state(_named_releases(upstream, lock, scanned))
        if looks_back and state == AS_LOCKED:
            with suppress(UpstreamError):  # offline, the locked version may not be at hand
                earlier = _earlier_releases(upstream, lock, scanned.numbers)
                return CopyState(restored=examination.restored_release(earlier))
        return state
    except UpstreamError as error:
        if error.code != "commit-gone":  # the update reports that, with the ways to repair it
            raise
        return AS_LOCKED


def disagrees_with_lock(upstream: Upstream, lock: LockSection, scanned: ScannedCopy) -> bool:
    """Return whether `examine_copy` would look closer, for a caller without the files at hand."""
    if not scanned.has_manifests or _is_named_beside(upstream, lock, scanned):
        return True
    later = _named_releases(upstream, lock, scanned)
    return bool(later or _earlier_releases(upstream, lock, scanned.numbers))


def _is_named_beside(upstream: Upstream, lock: LockSection, scanned: ScannedCopy) -> bool:
    return bool(_named_releases(upstream, lock, ScannedCopy(scanned.numbers_beside)))


def is_at_commit(lock: LockSection) -> bool:
    """Return whether a lock names a commit, and neither a tag nor a branch."""
    return is_commit_id(lock.ref) or (is_object_id(lock.ref) and lock.commit.startswith(lock.ref))


def is_chart(lock: LockSection) -> bool:
    """Return whether a lock has the version of a chart, and not of its program."""
    return lock.repo.startswith("helm::")


def nearest_release(upstream: Upstream, lock: LockSection) -> str:
    """Return the highest release at or before a locked commit; empty if none is known."""
    with suppress(UpstreamError):
        if releases := _releases(upstream, lock):
            return highest_release_in(upstream, upstream.locked_commit(lock.commit), releases)
    return ""


def _releases(upstream: Upstream, lock: LockSection) -> list[Version]:
    directory = normalize_directory(lock.directory)
    tag = upstream.family_tag(directory, lock) if is_at_commit(lock) else lock.ref
    return package_versions(upstream.refs(), directory, tag)


def _named_releases(upstream: Upstream, lock: LockSection, scanned: ScannedCopy) -> list[Version]:
    """Return the releases after the lock whose number is in the files, highest first."""
    locked, numbers = version_of(lock.ref), scanned.numbers
    if locked and not is_chart(lock):
        numbers = frozenset(number for number in numbers if _is_higher(number, locked))
    if not numbers or not (locked or is_at_commit(lock)):
        return []
    try:
        if not upstream.is_pinned_ref(lock.ref, lock.directory):
            return []
        releases = _releases(upstream, lock) or _guessed_releases(lock, numbers)
        later = [r for r in releases if not locked or _is_higher(r.number, locked)]
        charts = _charts_of_programs(upstream, later, numbers) if is_chart(lock) else ()
        named = [release for release in later if release.number in numbers or release in charts]
    except UpstreamError as error:
        if error.code != "offline-miss":  # `kept_program_notes` still guards the merge
            raise
        return []
    # The tag `v1.6.0-rc.1` also has the number 1.6.0, which is not what runs.
    announced = {release.numbers for release in named if release.is_candidate}
    return [r for r in reversed(named) if r.is_candidate or r.numbers not in announced]


def _earlier_releases(upstream: Upstream, lock: LockSection, numbers: Set[str]) -> list[Version]:
    """Return the releases before the lock whose number is in the files, highest first."""
    locked = version_of(lock.ref)
    if locked and not is_chart(lock):
        numbers = {n for n in numbers if higher_version(n, locked.number) == locked.number}
    with suppress(UpstreamError):  # offline, the releases may be unknown
        if locked and numbers and upstream.is_pinned_ref(lock.ref, lock.directory):
            releases = _releases(upstream, lock) or _guessed_releases(lock, numbers)
            earlier = [release for release in releases if compare_versions(release, locked) < 0]
            charts = _charts_of_programs(upstream, earlier, numbers) if is_chart(lock) else ()
            return [r for r in reversed(earlier) if r.number in numbers or r in charts]
    return []


def _guessed_releases(lock: LockSection, numbers: Iterable[str]) -> list[Version]:
    """A plain URL lists no releases. Only a download can show that one of these exists."""
    locked = version_of(lock.ref)
    if not (locked and lock.repo.startswith("url::") and "{version}" in lock.repo):
        return []
    tags = (locked.tag.replace(locked.number, number) for number in numbers)
    return sorted(filter(None, map(parse_version, tags)), key=cmp_to_key(compare_versions))


def _charts_of_programs(
    upstream: Upstream, releases: Sequence[Version], numbers: Iterable[str]
) -> list[Version | None]:
    from pkgupdate.planning.versions.programs import first_release_with

    return [first_release_with(upstream, releases, number) for number in numbers]


def _is_higher(number: str, locked: Version) -> bool:
    version = parse_version(number)
    return version is not None and compare_versions(version, locked) > 0


class _Examination:
    """The closer look at one copy. Each release is fetched at most once."""

    def __init__(
        self,
        copy: Package,
        lock: LockSection,
        upstream: Upstream,
        repositories: Repositories,
        request: UpdateRequest,
    ) -> None:
        self._request = UpdateRequest(root=request.root, source=request.source)
        self._copy, self._kptfile, self._lock = copy, copy.kptfile, lock
        self._upstream, self._repositories = upstream, repositories
        self._trees: dict[str, Tree | None] = {}
        self._renamed: dict[str, str] = {}

    @cached_property
    def base(self) -> Tree:
        """The locked version, with the package's file names."""
        if self._kptfile.stores_base:
            from pkgupdate.sources.base_file import read_base_tree

            stored = read_base_tree(self._copy.folder, self._kptfile)
            return upstream_view(stored, self._kptfile.tracking)
        lock = self._lock
        self._upstream.cache_commits([lock.commit], normalize_directory(lock.directory))
        tree = locked_tree(self._upstream, lock, self._kptfile)
        return upstream_view(tree, self._kptfile.tracking)

    @cached_property
    def tracked(self) -> TrackedResources:
        """Where the resources of the locked version are."""
        return self._tracked_for(EMPTY_TREE)

    def _tracked_for(self, release: Tree) -> TrackedResources:
        from pkgupdate.planning.tracking.tracked_resources import TrackedResources

        return TrackedResources(self._copy, self.base, release)

    def scan_renamed_files(self) -> ScannedCopy:
        """Include the resources that were moved to other files of the folder."""
        self._renamed = manifest_texts(self.tracked.local)
        return ScannedCopy(scan_numbers(self._texts()))

    def _texts(self) -> dict[str, str]:
        return deployed_texts(self._kptfile, self._copy.folder) | self._renamed

    def state(self, named: Sequence[Version]) -> CopyState:
        """Follow up the releases that the files name, which are given highest first."""
        if not named:
            return AS_LOCKED
        for release in named:
            own = self._own_signs(self._signs_in(self._texts(), release), release)
            if own and (release.tag in self._upstream.refs().tags or self._tree(release)):
                has_image = any(sign.is_image for sign in own)
                copied = self._copied_release(release, own)
                is_complete = copied is not None and self._adds_nothing(copied)
                overwritten = self._resolved(copied) if copied and is_complete else None
                running = self._resolved(release) if has_image else None
                if running or overwritten:
                    return CopyState(
                        running or overwritten,
                        overwritten,
                        is_partly_upgraded=bool(copied) and not is_complete,
                    )
        return AS_LOCKED

    def restored_release(self, earlier: Iterable[Version]) -> str:
        """Return the first of some releases whose number an image or label of the lock's has."""
        locked = version_of(self._lock.ref)
        for release in earlier:
            assert locked
            base = manifest_texts(self.base)
            own = {sign.carrier for sign in self._signs_in(base, locked)}
            # An ignored file misses the updates of other clones, without any rollback.
            ignored = self._copy.files_outside_git
            texts = {name: text for name, text in self._texts().items() if name not in ignored}
            signs = self._signs_in(texts, release) - self._signs_in(base, release)
            if any(sign.carrier in own for sign in signs):
                return release.tag
        return ""

    def _signs_in(self, texts: Mapping[str, str], release: Version) -> set[Sign]:
        program = self._upstream.program_number(release)
        signs = parse_signs(texts, {release.number, program})
        return {s for s in signs if s.number == (release.number if s.is_chart else program)}

    def _own_signs(self, signs: set[Sign], release: Version) -> set[Sign]:
        """Keep the signs that follow the package's releases. A sidecar may share a number."""
        if not signs:
            return signs
        changed = signs - self._signs_in(manifest_texts(self.base), release)
        if raised := {sign for sign in changed if sign.carrier in self._own_carriers}:
            return raised
        # A lock with a version already says what the base's own images mean.
        suspects = changed if version_of(self._lock.ref) else signs
        return self._naming(release, suspects) if suspects else suspects

    @cached_property
    def _own_carriers(self) -> set[str]:
        """The images and labels that name the locked release. Renovate may raise just one of them.

        kube-prometheus ran prometheus-adapter v0.5.0 in both its v0.4.0 and its v0.5.0.
        """
        from pkgupdate.upstream.release_images import previous_release

        lock = self._lock
        locked = version_of(lock.ref) or version_of(nearest_release(self._upstream, lock))
        if locked is None:
            return set()
        signs = self._signs_in(manifest_texts(self.base), locked)
        # Several charts ship one program.
        previous = previous_release(_releases(self._upstream, lock), locked)
        tree = self._tree(previous) if previous and signs and not is_chart(lock) else None
        inherited = self._signs_in(manifest_texts(tree), locked) if tree else set()
        return {sign.carrier for sign in signs - inherited}

    def _naming(self, release: Version, signs: set[Sign]) -> set[Sign]:
        """Return the signs that pass the test of `ReleaseImages`, for which a label is an image."""
        from pkgupdate.upstream.release_images import ReleaseImages, TaggedImage

        number = self._upstream.program_number(release)
        of_chart = {sign for sign in signs & self._signs_of(release) if sign.is_chart}

        def read(other: Version) -> set[TaggedImage] | None:
            tree = self._tree(other)
            return self._images_in(manifest_texts(tree), release) if tree else None

        images = ReleaseImages(_releases(self._upstream, self._lock), read, lambda _: number)
        naming = images.naming(release, self._images_in(self._texts(), release))
        return of_chart | {sign for sign in signs if TaggedImage(*sign) in naming}

    def _images_in(self, texts: Mapping[str, str], release: Version) -> set[TaggedImage]:
        """Only a parse shows what has a release's number. A scan is enough for the other images."""
        from pkgupdate.upstream.release_images import TaggedImage, scan_images

        number = self._upstream.program_number(release)
        scanned = scan_images(text.encode("utf-8", "surrogateescape") for text in texts.values())
        parsed = {TaggedImage(*sign) for sign in self._signs_in(texts, release)}
        return parsed | {image for image in scanned if image.number != number}

    def _signs_of(self, release: Version) -> set[Sign]:
        tree = self._tree(release)
        return self._signs_in(manifest_texts(tree), release) if tree else set()

    def _copied_release(self, named: Version, signs: set[Sign]) -> Version | None:
        from pkgupdate.planning.versions.copied_release import find_copied_release

        releases = self._releases_to_compare(named, lags=self._may_be_later(named, signs))
        if not self._kptfile.stores_base:
            tags, path = self._upstream.refs().tags, normalize_directory(self._lock.directory)
            self._upstream.ensure_all((tags[release.tag], path) for release in releases)
        trees = {release: tree for release in releases if (tree := self._tree(release))}
        has_label = not all(sign.is_image for sign in signs)
        labelled = releases[releases.index(named) :] if has_label else []
        local = self._tracked_for(trees.get(named, EMPTY_TREE)).local
        return find_copied_release(local, self.base, trees, labelled=labelled)

    def _may_be_later(self, named: Version, signs: set[Sign]) -> bool:
        """Several charts ship one program, and some projects raise their image late."""
        if self._kptfile.source_type == HELM:
            return not any(sign.is_chart for sign in signs)
        return not signs & self._signs_of(named)

    def _adds_nothing(self, release: Version) -> bool:
        """Return whether merging a release would leave every value of the copy as it is."""
        from pkgupdate.package.comparison import has_all_changes
        from pkgupdate.planning.tracking.unreached_resources import unreached_resource_notes

        files = self._tree(release)
        assert files
        tracked = self._tracked_for(files)
        original, upstream, local = tracked.sides()
        original, upstream = (customized_view(t, self._kptfile) for t in (original, upstream))
        # The image may have been raised again since the files were overwritten.
        policy = Policy(prefer_newer=True)
        is_complete = has_all_changes(Sides(original, upstream, local), policy)
        return is_complete and not any(unreached_resource_notes(tracked, policy))

    def _releases_to_compare(self, named: Version, *, lags: bool) -> list[Version]:
        """The image may have been raised again after the files were overwritten."""
        locked = version_of(self._lock.ref)
        releases = [
            release
            for release in _releases(self._upstream, self._lock) or [named]
            if release == named or not release.is_prerelease
        ]
        end = releases.index(named) + 1
        # Without a version, nothing says which of the earlier releases come after the lock.
        earlier = [r for r in releases[:end] if locked and compare_versions(r, locked) > 0]
        most = _MAX_DOWNLOADED if self._kptfile.stores_base else _MAX_COMPARED
        return (earlier[-most:] or [named]) + (releases[end : end + _MAX_LAG] if lags else [])

    def _tree(self, release: Version) -> Tree | None:
        """Return a release's files; None if they are not where the package looks for them."""
        if release.tag not in self._trees:
            try:
                self._trees[release.tag] = upstream_view(
                    self._fetch(release), self._kptfile.tracking
                )
            except PkgUpdateError as error:
                if error.code in ("repo-unreachable", "timeout"):
                    raise
                self._trees[release.tag] = None
        return self._trees[release.tag]

    def _fetch(self, release: Version) -> Tree:
        if not self._kptfile.stores_base:
            target = self._resolved(release)
            return next_version(self._upstream, self._kptfile, self._lock, target, {}).tree
        from pkgupdate.planning.snapshots import fetch_non_git_versions

        # As in an update, a chart's generated values are kept.
        folder, kptfile, settings = self._copy.folder, self._kptfile, PackageSettings()
        return fetch_non_git_versions(
            folder, kptfile, release.tag, settings, self._request, self._repositories
        ).upstream

    def _resolved(self, release: Version) -> ResolvedRef:
        if self._kptfile.stores_base:
            return self._upstream.resolve(release.tag, "/")
        return ResolvedRef(self._upstream.refs().tags[release.tag], release.tag, "tag")
