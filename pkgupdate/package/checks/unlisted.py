"""Report files that are in the package but will not be built."""

import posixpath
from collections.abc import Iterable, Iterator, Set
from typing import Final

from pkgupdate.merge.decisions import Place
from pkgupdate.package.checks.context import CheckContext, Finding, kustomization_index
from pkgupdate.package.model.file_types import Route, file_type, is_kustomization
from pkgupdate.package.model.kustomization import kustomizations_in
from pkgupdate.package.model.resource_changes import is_deployed
from pkgupdate.package.model.sources import ancestors
from pkgupdate.references.index import ReferenceIndex

NOT_LISTED: Final = "no local kustomization lists the new file {}, so it is not built"
_UNLIST_AGAIN: Final = (
    "If you do not want it, remove the file's entry from the kustomization. "
    "If you need the file's other resources, delete only this one from it."
)
_REPEAT_EDIT: Final = "Repeat your edit in the resource that replaces it, or list this file."


def listed_paths(index: ReferenceIndex) -> set[str]:
    """Return the paths that the kustomizations of an index reference."""
    paths: set[str] = set()
    for kustomization in kustomizations_in(index):
        paths.update(kustomization.listed_paths())
    return paths


def newly_unlisted_paths(ctx: CheckContext) -> set[str]:
    """Return the paths that a kustomization lists before the update, and none does after it."""
    before = listed_paths(ctx.local.for_files(ctx.changed_files))
    dropped = before - listed_paths(ctx.result.for_files(ctx.changed_files))
    if not dropped:
        return set()  # without parsing the unchanged kustomizations
    return dropped - listed_paths(ctx.result)


def unlisted_files(ctx: CheckContext) -> Iterator[Finding]:
    """Report files that exist only locally and that no kustomization lists after the update."""
    unlisted = newly_unlisted_paths(ctx)
    for path in sorted(ctx.local.paths & ctx.result.paths - ctx.upstream.paths):
        if path in unlisted or (is_kustomization(path) and path.rpartition("/")[0] in unlisted):
            yield Finding(
                Place(path), "no kustomization lists this file after the update, so it is not built"
            )


def edits_moved_to_unlisted_files(ctx: CheckContext) -> Iterator[Finding]:
    """Report a local edit that follows its resource from a listed file to an unlisted one.

    Upstream keeps the Deployment `web` only in `web-legacy.yaml`, and lists a new `front`.
    """
    moves = []
    for merged in ctx.merged:
        original, _, local = merged.unit
        is_moved = merged.text is not None and not merged.stays_in_file
        if is_moved and original and local and original.bare_text != local.bare_text:
            moves.append((local, merged.path))
    if not moves:
        return
    listed_before, listed_after = listed_paths(ctx.local), listed_paths(ctx.result)
    for local, new_path in moves:
        if local.path in listed_before and new_path not in listed_after:
            message = f"your edit moved here from {local.path}; no kustomization lists this file"
            yield Finding(Place(new_path), message, hint=_REPEAT_EDIT)


def unlisted_additions(ctx: CheckContext) -> Iterator[Finding]:
    """Report upstream's new files that kustomizations of the fork do not list."""
    own = kustomization_index(ctx.result).paths - ctx.upstream.paths
    if not own:
        return
    listed, upstreams = listed_paths(ctx.result.for_files(own)), listed_paths(ctx.upstream)
    managed = {posixpath.dirname(path) for path in kustomization_index(ctx.upstream).paths}
    added = []
    for path in sorted(ctx.result.paths - ctx.local.paths - listed):
        folder = posixpath.dirname(path)
        is_omitted_upstream = folder in managed and path not in upstreams
        if folder not in listed and not is_omitted_upstream and _is_manifest(ctx, path):
            added.append(path)
    for path in new_files_not_listed(added, ctx.local.paths, listed):
        yield Finding(Place(path), NOT_LISTED.format(path))


def unlisted_returning_files(ctx: CheckContext) -> Iterator[Finding]:
    """Report a file that returns with upstream's additions, after its entry was removed locally.

    A team splits `all.yaml`, and lists the parts instead. Upstream then adds to `all.yaml`.
    """
    added = ctx.result.paths - ctx.local.paths
    if ctx.original.paths <= ctx.local.paths:
        return
    kept_kustomizations = kustomization_index(ctx.result).paths
    expected = added & listed_paths(ctx.upstream.for_files(kept_kustomizations))
    if not expected:
        return
    reported = {file for detector, file in ctx.reported if detector is unlisted_additions}
    for path in sorted(expected - listed_paths(ctx.result) - reported):
        if _is_manifest(ctx, path):
            yield Finding(Place(path), NOT_LISTED.format(path))


def relisted_resources(ctx: CheckContext) -> Iterator[Finding]:
    """Report a resource whose entry was removed locally, and that moves into a listed file."""
    original, _, local = ctx.sources
    # This runs for every update, and `customized_files` would hash the entire package.
    kustomizations = filter(is_kustomization, original.paths | local.paths)
    edited = {path for path in kustomizations if original.entry(path) != local.entry(path)}
    if not edited:
        return
    dropped = listed_paths(ctx.original.for_files(edited)).intersection(ctx.changed_files)
    dropped -= listed_paths(ctx.local.for_files(edited))
    before, after = (
        {m.id for m in side.for_files(dropped).manifests} for side in (ctx.local, ctx.result)
    )
    moved_out = before - after
    if not moved_out:
        return
    listed = listed_paths(ctx.result.for_files(edited))
    for new in ctx.arriving_resources:
        if new.name and new.id in moved_out and new.file in listed:
            message = "its file was taken out of a kustomization locally, but this one is listed"
            yield Finding(Place(new.file, new.id), message, hint=_UNLIST_AGAIN, related=new.id)


def manifests_omitted_by_upstream(ctx: CheckContext) -> Iterator[Finding]:
    """Report local manifests below a folder that gets its first kustomization from upstream."""
    old = set(map(posixpath.dirname, kustomization_index(ctx.local).paths))
    new = set(map(posixpath.dirname, kustomization_index(ctx.result).paths))
    if new <= old:
        return
    all_folders, paths = old | new, set()
    for path in ctx.local.paths & ctx.result.paths - ctx.upstream.paths:
        nearest = next((folder for folder in (*ancestors(path), "") if folder in all_folders), None)
        if nearest is not None and nearest not in old:
            paths.add(path)
    if not paths:
        return
    unlisted = sorted(paths - listed_paths(ctx.result))
    # Only upstream's own names show whether it lists the folder, since either side may rename.
    for path in new_files_not_listed(unlisted, ctx.upstream.paths, listed_paths(ctx.upstream)):
        if _is_manifest(ctx, path):
            yield Finding(Place(path), "upstream's new kustomization does not list this file")


def _is_manifest(ctx: CheckContext, path: str) -> bool:
    documents = () if is_kustomization(path) or ctx.is_ignored(path) else ctx.result.documents(path)
    return any(is_deployed(m) and m.group != "pkgupdate.dev" for m in documents)


def new_files_not_listed(
    added: Iterable[str], existing: Iterable[str], listed: Set[str]
) -> Iterator[str]:
    """Yield the new files that were meant to be listed.

    Heuristic: at least half of the YAML files are listed in the nearest folder that has any.
    """
    by_folder: dict[str, list[bool]] = {}
    for path in existing:
        if file_type(path) is Route.RESOURCES and not is_kustomization(path):
            by_folder.setdefault(posixpath.dirname(path), []).append(path in listed)
    for path in added:
        siblings = next((by_folder[f] for f in (*ancestors(path), "") if f in by_folder), [False])
        if 2 * sum(siblings) >= len(siblings):
            yield path
