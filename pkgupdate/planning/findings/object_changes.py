"""Find the cluster objects that an update adds and removes, whatever its source."""

from collections.abc import Iterator, Sequence
from contextlib import suppress
from typing import TYPE_CHECKING

from pkgupdate.builds.usage import outermost_charts
from pkgupdate.document.encoding import decode
from pkgupdate.errors import PackageError
from pkgupdate.kptfile import KPTFILE, is_kptfile
from pkgupdate.package.changes import FileChange
from pkgupdate.package.model.file_types import is_kustomization
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.package.model.sources import is_below
from pkgupdate.package.tree import FileState, Tree, read_file_state
from pkgupdate.planning.record import Caution, ClusterObject, ObjectChanges
from pkgupdate.util.file_names import MANIFEST_SUFFIXES

if TYPE_CHECKING:
    from pkgupdate.builds.deployers.search import Users


def object_changes(before: Tree, changes: Sequence[FileChange]) -> ObjectChanges:
    """Compare the changed files. The others are read only if an object is missing from these.

    The files of a forked chart do not count: Helm deletes what the release no longer renders.
    """
    charts = outermost_charts(before.entries)
    changes = [c for c in changes if not any(is_below(c.path, chart) for chart in charts)]
    old = {found for c in changes for found in _objects_in_file(c.path, c.before)}
    new = {found for c in changes for found in _objects_in_file(c.path, c.after)}
    removed = _confirmed_deletions(before, changes) if old - new else ()
    return ObjectChanges(tuple(sorted(new - old)), removed)


def as_deployed_by(users: Users, objects: ObjectChanges) -> ObjectChanges:
    """Mark the removed objects that the package's users may deploy under a different name.

    A directory source of Argo CD renames nothing, but fills in a missing namespace.
    """
    if not (objects.removed and users.folders):
        return objects
    plain = {deployer.folder for deployer, _ in users.deployers() if deployer.is_directory_source}
    keeps_names = plain.issuperset(users.folders)
    removed = (
        old if keeps_names and old.namespace else old.as_kustomized() for old in objects.removed
    )
    return objects._replace(removed=tuple(removed))


def with_skipped_functions(objects: ObjectChanges, skipped: Sequence[str]) -> ObjectChanges:
    """Mark the removed objects if a mutator that did not run may be their new generator."""
    if not (skipped and objects.removed):
        return objects
    from pkgupdate.functions.catalog import may_generate

    if not any(map(may_generate, skipped)):
        return objects
    marked = (
        old if old.caution == Caution.IN_USE else old._replace(caution=Caution.GENERATED.value)
        for old in objects.removed
    )
    return objects._replace(removed=tuple(marked))


def _objects_in_file(path: str, state: FileState | None) -> Iterator[ClusterObject]:
    if state and state.kind.is_file and path.endswith(MANIFEST_SUFFIXES):
        for manifest in split_manifests(path, decode(state.content) or ""):
            if manifest.name:
                yield ClusterObject(
                    manifest.group, manifest.kind, manifest.namespace, manifest.name
                )


def _confirmed_deletions(before: Tree, changes: Sequence[FileChange]) -> tuple[ClusterObject, ...]:
    """Read the whole package, since an unchanged file may define or reference an object."""
    from pkgupdate.planning.findings.package_manifests import PackageManifests, find_deletions

    paths = (
        path
        for path, entry in before.entries.items()
        if entry.kind.is_file
        if is_kptfile(path) or path.endswith(MANIFEST_SUFFIXES) or is_kustomization(path)
    )
    old = {path: state for path in paths if (state := read_file_state(before, path))}
    updated = old | {change.path: change.after for change in changes}
    new = {path: state for path, state in updated.items() if state}
    if KPTFILE in old and KPTFILE in new:
        with suppress(PackageError):  # the Kptfile has conflict markers, so nothing is deployed
            deletions = find_deletions(PackageManifests(old), PackageManifests(new))
            return tuple(sorted(set(deletions)))
    return ()
