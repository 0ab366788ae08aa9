"""The input and the output of a check."""

from collections import Counter, defaultdict
from collections.abc import Callable, Iterable, Mapping, Sequence, Set
from dataclasses import dataclass, field
from functools import cache, cached_property
from typing import TYPE_CHECKING, Any, NamedTuple

from pkgupdate.document.encoding import decode
from pkgupdate.document.merge_comment import is_fetched_copy
from pkgupdate.field_paths import Path
from pkgupdate.merge.decisions import Decision, Place
from pkgupdate.package.checks.deployers import DeployersOf, unknown_deployers
from pkgupdate.package.model.excerpts import (
    abridge_manifest,
    without_images,
)
from pkgupdate.package.model.file_types import is_kustomization
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.package.model.resource_changes import ResourceChanges, resource_changes
from pkgupdate.profiles import Row
from pkgupdate.references.fields import find_fields
from pkgupdate.references.index import Manifest, ReferenceIndex

if TYPE_CHECKING:
    from pkgupdate.merge.policy import Policy
    from pkgupdate.package.changes import FileChange
    from pkgupdate.package.combine.resources import Merged
    from pkgupdate.package.load.resource_index import LocalFinder
    from pkgupdate.package.load.setters import PackageSetters
    from pkgupdate.package.match.directories import PathPairing
    from pkgupdate.package.model.sources import PackageVersions
    from pkgupdate.package.tree import FileState

MAX_VERSIONS = 8
"""Compare a resource with at most this many candidates per side."""


class Finding(NamedTuple):
    """A problem that a check found. `decision` is an existing decision that it explains.

    caveats: notes for the collisions that local wins, although the edit has no effect.
    quoted, remedy: as in `MergeWarning`.
    """

    place: Place
    message: str
    path: Path = ()
    decision: Decision | None = None
    hint: str = ""
    brief: str = ""
    related: str = ""
    caveats: tuple[tuple[Decision, str], ...] = ()
    quoted: tuple[str, ...] = ()
    remedy: str = ""

    def or_protect(self, what: str) -> Finding:
        """Add to the hint that the team can protect something instead, unless that is empty."""
        if not what:
            return self
        hint = f"{self.hint.removesuffix('.')}, or protect {what} before you update."
        return self._replace(hint=hint, remedy=self.hint)


class ChangedDocuments(NamedTuple):
    """The documents that only the local package has, and those that only the result has."""

    before: Sequence[Manifest]
    after: Sequence[Manifest]


@dataclass
class CheckContext:
    """A finished merge. Checks only read it.

    results: the final state of each file that the merge touched; None for a deleted file.
    merged: the resources that were merged individually, rather than as part of an entire file.
    renamed_folders: the local names of folders that were renamed locally.
    local_successors: finds the local paths of the original's files.
    is_ignored: whether `.krmignore` covers a path.
    is_complete: false if the merge only made decisions, so that `results` lacks some edits.
    deployers_of: finds the Flux and Argo CD resources that deploy a resource of the result.
    wanted: the names of the checks to run; None for all.
    local_files: those of `original` that upstream never had, as in the base of a build.
    reported: the detector and the file of each earlier finding.
    """

    sources: PackageVersions
    policy: Policy
    results: Mapping[str, FileState | None]
    changes: Sequence[FileChange]
    decisions: Sequence[Decision]
    merged: Sequence[Merged]
    finder: LocalFinder
    renamed_folders: Mapping[str, str]
    setters: Callable[[], PackageSetters]
    local_successors: Callable[[], PathPairing]
    is_ignored: Callable[[str], bool]
    is_complete: bool = True
    deployers_of: DeployersOf = unknown_deployers
    wanted: Set[str] | None = None
    local_files: Set[str] = frozenset()
    reported: set[tuple[Detector, str]] = field(default_factory=set)

    def __post_init__(self) -> None:
        # The versions share most of their files, which may be too large for a `TextCache`.
        abridge = cache(abridge_manifest)
        documents = cache(split_manifests)

        def make_index(paths: Set[str], read: Callable[[str], str | None]) -> ReferenceIndex:
            return ReferenceIndex(paths, cache(lambda path: abridge(read(path) or "")), documents)

        self.original, self.upstream, self.local = (
            make_index(s.paths, s.text) for s in self.sources
        )
        paths = {p for p in self.local.paths | self.results.keys() if self.results.get(p, True)}
        self.result = make_index(paths, self.full_text)
        # The changed files as they were. Unlike `local`, this includes deleted subpackages.
        old = {c.path: c.before for c in self.changes if c.before and not self.is_ignored(c.path)}
        self.before = make_index(
            old.keys(), lambda p: self.sources.local.text(p) or decode(old[p].content)
        )

    def full_text(self, path: str) -> str:
        """Return a file of the result. The indexes hold `abridged` texts."""
        if path not in self.results:
            return self.sources.local.text(path) or ""
        state = self.results[path]
        if state is None:
            return ""
        return decode(state.content) or ""

    @cached_property
    def changed_files(self) -> Sequence[str]:
        """The text files that the update adds, edits or deletes."""
        return [p for p in sorted(self.results) if self.local.text(p) != self.result.text(p)]

    @cached_property
    def shipped_versions(self) -> Sequence[ReferenceIndex]:
        """Upstream's known versions. For a build, `upstream` is only a stand-in for `local`."""
        _, upstream, local = self.sources
        has_upstream = any(upstream.entry(path) != local.entry(path) for path in self.changed_files)
        original = self.original.for_files(self.original.paths - self.local_files)
        return (original, self.upstream) if has_upstream else (original,)

    @cached_property
    def customized_files(self) -> Sequence[str]:
        """The files that were added, edited or deleted locally."""
        original, _, local = self.sources
        return sorted(
            p for p in original.paths | local.paths if original.entry(p) != local.entry(p)
        )

    @cached_property
    def files_changed_upstream(self) -> Set[str]:
        """The files that upstream added, edited or deleted."""
        original, upstream, _ = self.sources
        paths = original.paths | upstream.paths
        return {path for path in paths if original.entry(path) != upstream.entry(path)}

    @cached_property
    def files_edited_on_both_sides(self) -> Set[str]:
        """The original's files that both sides edited or deleted. A merge comment is no edit."""
        original, _, local = self.sources
        return {
            path
            for path in self.files_changed_upstream & original.paths  # no other file is hashed
            if original.entry(path) != local.entry(path)
            and not is_fetched_copy(self.local.text(path), self.original.text(path))
        }

    @cached_property
    def files_differing_from_upstream(self) -> Sequence[str]:
        """The changed files whose result differs from upstream's in more than merge comments."""
        return [
            path
            for path in self.changed_files
            if (text := self.result.text(path))
            if not is_fetched_copy(text, self.upstream.text(path))
        ]

    @cached_property
    def changed_resources(self) -> ResourceChanges:
        """The resources that the update changes."""
        after = self.result.for_files(c.path for c in self.changes if not self.is_ignored(c.path))
        return resource_changes(self.before.manifests, after.manifests)

    @cached_property
    def changed_documents(self) -> ChangedDocuments:
        """The documents of the changed files, except those that at most get other images."""
        sides = [side.for_files(self.changed_files).manifests for side in (self.local, self.result)]
        old, new = ({m: (m.file, without_images(m.text)) for m in side} for side in sides)
        kept = set(old.values()) & set(new.values())
        return ChangedDocuments(
            [m for m in old if old[m] not in kept], [m for m in new if new[m] not in kept]
        )

    @cached_property
    def restructured_resources(self) -> Sequence[tuple[Manifest | None, Manifest]]:
        """The written resources that changed in more than their labels, images and replicas."""
        return [
            (old, new)
            for old, new in self.changed_resources.added_and_edited
            if not old or not _have_same_structure(old, new)
        ]

    @cached_property
    def arriving_resources(self) -> Sequence[Manifest]:
        """The resources that the update adds to a file, also by moving or repeating them."""
        sides = [side.for_files(self.changed_files).manifests for side in (self.local, self.result)]
        before, after = (Counter((m.file, m.key) for m in side if m.name) for side in sides)
        arrivals = after - before
        return [manifest for manifest in sides[1] if (manifest.file, manifest.key) in arrivals]

    @cached_property
    def configs_with_new_keys(self) -> Sequence[Manifest]:
        """The ConfigMaps and Secrets that the update adds, or adds a key to."""

        def keys(manifest: Manifest | None) -> set[Path]:
            return {path for path, _ in find_fields(manifest.data, "*.*")} if manifest else set()

        return [
            new
            for old, new in self.restructured_resources
            if new.kind in ("ConfigMap", "Secret") and keys(new) - keys(old)
        ]

    @cached_property
    def resources_from_both_sides(self) -> Sequence[tuple[Manifest, Sequence[Manifest]]]:
        """The resources that differ from both sides, each with its versions on those sides."""
        combined = set(self.files_differing_from_upstream)
        upstream_paths = {m.unit.upstream.path for m in self.merged if m.unit.upstream}
        in_upstream = _make_resource_lookup(
            self.upstream.for_files({*self.results, *upstream_paths})
        )
        in_local = _make_resource_lookup(self.before)
        resources = []
        for old, new in self.restructured_resources:
            if new.file not in combined:
                continue
            upstream_versions = in_upstream(new)
            if any(_have_same_structure(other, new) for other in upstream_versions):
                continue
            local_versions = [old] if old else in_local(new)
            resources.append((new, upstream_versions + local_versions))
        return resources

    def policy_table_rows(self, table: str) -> list[Row]:
        """Return the profile rows that the policy adds to a table."""
        return [row for row in self.policy.check_rows if row["table"] == table]


Detector = Callable[[CheckContext], Iterable[Finding]]


def _have_same_structure(one: Manifest, other: Manifest) -> bool:
    if without_images(one.text) == without_images(other.text):
        return True
    return one.data is not None and _structure(one.data) == _structure(other.data)


def _structure(data: Any, key: str = "") -> Any:
    """Blank what no cross-field rule depends on: the resource's labels, images and replicas."""
    if isinstance(data, list):
        return [_structure(item, key) for item in data]
    if not isinstance(data, dict):
        return None if key in ("image", "replicas") else data
    if not key and isinstance(data.get("metadata"), dict):
        data = data | {"metadata": data["metadata"] | {"labels": None}}
    return {name: _structure(value, str(name)) for name, value in data.items()}


def _make_resource_lookup(index: ReferenceIndex) -> Callable[[Manifest], list[Manifest]]:
    """Index a version's resources by file and name, then by name, then by file and kind."""

    def lookup_keys(m: Manifest) -> list[tuple[str, str, str]]:
        return [(m.kind, m.file, m.name), (m.kind, "", m.name), (m.kind, m.file, "")]

    groups = defaultdict(list)
    for manifest in index.manifests:
        for key in lookup_keys(manifest):
            groups[key].append(manifest)

    def look_up(manifest: Manifest) -> list[Manifest]:
        for key in lookup_keys(manifest):
            if key in groups:
                return groups[key][:MAX_VERSIONS]
        return []

    return look_up


def kustomization_index(index: ReferenceIndex) -> ReferenceIndex:
    """Restrict an index to kustomization files."""
    return index.for_files(filter(is_kustomization, index.paths))


def place_of(manifest: Manifest) -> Place:
    """Return a document's location for a finding."""
    return Place(manifest.file, manifest.id)
