"""Heuristic: find the folder or file of a repository that a copy came from.

The user names only a repository. The copy is compared with the manifests of a few commits, and
`origins.py` chooses the files that cover it best:

    the copy resembles                                     the path
    deploy/install.yaml                                    /deploy/install.yaml
    deploy/rbac.yaml and deploy/web.yaml                   /deploy
    those two, and one small file resembles test/pod.yaml  /deploy, if that fits 90% as well
    only vendor/lib/install.yaml                           none: that is someone else's copy

For a well-known add-on, the paths of `profiles/upstreams.toml` are tried first.
"""

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from itertools import islice
from pathlib import PurePosixPath
from typing import Final, NamedTuple

from pkgupdate.adoption.features import (
    FeatureReader,
    Features,
    is_manifest,
    kind_and_name,
    split_documents,
)
from pkgupdate.adoption.origins import (
    CopiedFile,
    bare_file_name,
    common_folder,
    coverage_score,
    find_copied_files,
)
from pkgupdate.adoption.revisions import default_branch_commit_at_time, read_revision, sample_evenly
from pkgupdate.adoption.scoring import Documents
from pkgupdate.adoption.well_known import variant_rank
from pkgupdate.errors import UpstreamError
from pkgupdate.upstream.refs import package_versions
from pkgupdate.upstream.release_images import scan_images, version_numbers
from pkgupdate.upstream.repository import Upstream
from pkgupdate.upstream.tag_families import tag_named_by_images
from pkgupdate.upstream.versions import Version, parse_version
from pkgupdate.util.chart_metadata import chart_field
from pkgupdate.util.file_names import CHART_FILE

SAMPLED_RELEASES: Final = 4
MIN_LEAD: Final = 2
"""A path must fit better than the next one by this many lines."""
NEARLY: Final = 0.9
"""The share of the best fit from which another one counts as nearly as good."""
SHOWN: Final = 4
GOOD_VARIANT: Final = 0.5
"""If a known variant fits this share of the copy's lines, no other path is searched."""
MAX_FOLDERS: Final = 3
_VENDORED = {"vendor", "node_modules", "third_party"}


class PathMatch(NamedTuple):
    """A folder or file of the repository, and how well it fits the copy, which has `copied`."""

    path: str
    fit: float
    copied: Sequence[CopiedFile] = ()

    def local_files_by_folder(self) -> dict[str, list[str]]:
        """Group the copy by upstream folder; empty if it is scattered, or joins several folders."""
        groups: dict[str, list[str]] = {}
        for file in self.copied:
            names = groups.setdefault(f"/{file.name.rpartition('/')[0]}", [])
            names += (name for name in file.local if name not in names)
        names = [name for group in groups.values() for name in group]
        has_few_folders = 1 < len(groups) <= MAX_FOLDERS and "/" not in groups
        joins_folders = len(set(names)) < len(names)
        if has_few_folders and not joins_folders:
            return groups
        return {}


class PathSearch:
    """Compares a copy with the manifests of a few commits."""

    def __init__(
        self,
        upstream: Upstream,
        local: Mapping[str, bytes],
        progress: Callable[[str], None] | None = None,
    ) -> None:
        self._upstream, self._contents, self._progress = upstream, local, progress
        self._reader = FeatureReader()
        self._local = {path: self._reader.read_features(content) for path, content in local.items()}
        self._keys = {d.key for documents in self._local.values() for d in documents if all(d.key)}
        self._stems = set(map(bare_file_name, local))
        self._blobs: dict[str, list[Features]] = {}

    def sample_commits(self, until: float, ref: str) -> list[str]:
        """Choose the releases with the copy's numbers, the default branch of its time, and more."""
        self._upstream.cache_all_history()
        refs = self._upstream.refs()
        named = self._releases_with_numbers_of_copy(ref)
        spread = sample_evenly(package_versions(refs, "/", ""), SAMPLED_RELEASES)
        commits = [refs.tags[version.tag] for version in (*named[-SAMPLED_RELEASES:], *spread)]
        if ref in refs.branches:
            commits.append(refs.branches[ref])
        with suppress(UpstreamError):
            commits += filter(None, [default_branch_commit_at_time(self._upstream, until)])
        return list(dict.fromkeys(commits))

    def _releases_with_numbers_of_copy(self, ref: str) -> list[Version]:
        """Whether an image really names a release shows only once the path is known."""
        refs = self._upstream.refs()
        numbers = version_numbers(scan_images(self._contents.values()))
        is_release = ref in refs.tags and parse_version(ref)
        family_tag = ref if is_release else tag_named_by_images(refs, "/", numbers)
        versions = package_versions(refs, "/", family_tag or "")
        return [version for version in versions if version.tag == ref or version.number in numbers]

    def commits_with_former_paths(
        self, patterns: Iterable[str], sample: Sequence[str]
    ) -> list[str]:
        """Return the last commit of each known path that is older than the whole sample."""
        upstream = self._upstream
        commits: list[str] = []
        for path in (f"/{pattern}" for pattern in patterns if "*" not in pattern):
            if not any(upstream.content_id(commit, path) for commit in sample):
                changes = reversed(upstream.commit_times_for_path(path))
                with_path = (commit for commit in changes if upstream.content_id(commit, path))
                commits += islice(with_path, 1)
        return commits

    def chart_folder(self, commits: Iterable[str]) -> str | None:
        """Return the only folder with a vendored chart's name, if there is one.

        By its resources, a chart with large CRDs would match the project's plain manifests.
        """
        name = chart_field(self._contents.get(CHART_FILE, b""), "name")
        if not name:
            return None
        for commit in commits:
            paths = (f"/{file}" for file in self._upstream.tree(commit, "/"))
            namesakes = [path for path in paths if path.endswith(f"/{name}/Chart.yaml")]
            if len(namesakes) == 1:
                return namesakes[0].removesuffix("/Chart.yaml")
        return None

    def best_matching_paths(self, commits: Iterable[str], *, is_file: bool) -> list[PathMatch]:
        """Rank the paths of the commit that fits best. is_file: the copy is a single file."""
        return self._rank_paths((self._related_manifests(c, "/") for c in commits), is_file)

    def best_matching_variants(
        self, commits: Sequence[str], patterns: Sequence[str], *, is_file: bool
    ) -> list[PathMatch]:
        """Rank the known variants of an add-on. Of equal ones, the earlier pattern wins.

        The result is empty if a path that is no known variant fits clearly better.
        """
        if not patterns:
            return []
        versions = (self._related_manifests(commit, "/", patterns=patterns) for commit in commits)

        def rank(match: PathMatch) -> tuple[float, int]:
            position = variant_rank(match.path, patterns)
            return -match.fit, len(patterns) if position is None else position

        # A variant at the repository's root is a file too, and does not stand for the whole root.
        variants = sorted(self._rank_paths(versions, is_file=True), key=rank)
        if not variants:
            return []
        is_scattered = variants[0].path == "/" and not variants[0].local_files_by_folder()
        if is_scattered:
            return []
        lines = sum(d.masked.total() for documents in self._local.values() for d in documents)
        if variants[0].fit >= GOOD_VARIANT * lines:
            return variants
        anywhere = self.best_matching_paths(commits, is_file=is_file)
        # Pieces from all over the repository cover any copy well, but cannot be followed.
        has_rival = anywhere and anywhere[0].path != "/"
        if has_rival and variants[0].fit < NEARLY * anywhere[0].fit:
            return []
        return variants

    def _rank_paths(
        self, versions: Iterable[dict[str, list[Features]]], is_file: bool
    ) -> list[PathMatch]:
        empty: dict[str, list[Features]] = {}
        version = max(
            versions, key=lambda v: coverage_score(find_copied_files(self._local, v)), default=empty
        )
        matches: list[PathMatch] = []
        while len(matches) < SHOWN and (copied := self._match_within_one_folder(version)):
            path = _copied_path(copied, is_file=is_file)
            matches.append(PathMatch(path, coverage_score(copied), copied))
            for file in copied:  # what still fits without these files is the runner-up
                del version[file.name]
        return matches

    def _match_within_one_folder(self, version: Documents) -> list[CopiedFile]:
        """Cover the copy from the deepest folder that fits nearly as well as the whole repository.

        Otherwise one own file that resembles a test fixture would widen the path to the root.
        """
        copied = find_copied_files(self._local, version)
        if len(copied) < 2:
            return copied
        needed = NEARLY * coverage_score(copied)
        folders = {str(folder) for name in version for folder in PurePosixPath(name).parents[:-1]}
        covers: dict[str, list[CopiedFile]] = {}
        for folder in sorted(folders, key=lambda folder: (-len(folder), folder)):
            if any(deeper.startswith(f"{folder}/") for deeper in covers):
                continue
            inside = {name: docs for name, docs in version.items() if name.startswith(f"{folder}/")}
            cover = find_copied_files(self._local, inside)
            if coverage_score(cover) >= needed:
                covers[folder] = cover
        return max(covers.values(), key=coverage_score, default=copied)

    def better_matching_sibling(self, commit: str, path: str) -> str | None:
        """Return a file beside `path` that fits the copy better, if there is one."""
        folder, _, name = path.rpartition("/")
        version = self._related_manifests(commit, folder or "/", is_flat=True)
        copied = [file.name for file in find_copied_files(self._local, version)]
        if not copied or name in copied:
            return None
        return f"{folder}/{copied[0]}"

    def _related_manifests(
        self, commit: str, folder: str, *, is_flat: bool = False, patterns: Sequence[str] = ()
    ) -> dict[str, list[Features]]:
        """Read the manifests that share a resource or their name with the copy."""
        blobs = {}
        for name, oid in read_revision(self._upstream, commit, folder).blobs.items():
            # The table may name a file with any suffix, such as CoreDNS's `coredns.yaml.sed`.
            may_be_copied = is_manifest(name) or name in patterns
            if not may_be_copied or not name.isprintable():
                continue
            if is_flat and "/" in name:
                continue
            if patterns and variant_rank(name, patterns) is None:
                continue
            if _VENDORED.isdisjoint(name.split("/")):
                blobs[name] = oid
        unread = {oid: name for name, oid in blobs.items() if oid not in self._blobs}
        self._upstream.ensure_all((commit, f"{folder}/{name}") for name in unread.values())
        for number, (oid, name) in enumerate(unread.items(), 1):
            self._blobs[oid] = list(self._read_related_features(oid, name))
            if self._progress:
                self._progress(f"searching {commit[:7]} for the copy: file {number}/{len(unread)}")
        return {name: self._blobs[oid] for name, oid in blobs.items() if self._blobs[oid]}

    def _read_related_features(self, oid: str, name: str) -> Iterator[Features]:
        try:
            content = self._upstream.read_one(oid)
        except UpstreamError as error:
            if error.code != "too-large":  # such a file cannot be tracked anyway
                raise
            return
        keys = map(kind_and_name, split_documents(content))
        if bare_file_name(name) in self._stems or not self._keys.isdisjoint(keys):
            yield from self._reader.read_features(content)


def _copied_path(copied: list[CopiedFile], *, is_file: bool) -> str:
    """Name one copied file, or the folder of several. A copy of the root keeps following it."""
    folder = common_folder(copied)
    is_single = len(copied) == 1 and (is_file or folder)
    if is_single:
        return f"/{copied[0].name}"
    return f"/{folder.rstrip('/')}"
