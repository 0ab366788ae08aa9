"""Merge a package again from the merge base, ignoring the index, and stage the result."""

from __future__ import annotations

import os
from collections.abc import Mapping
from dataclasses import dataclass, field
from pathlib import Path

from pkgupdate.document.encoding import decode, detect_encoding, encode
from pkgupdate.git.branch_merge import NO_POLICY, NotStructural, merge_with_each_winner
from pkgupdate.git.driver import merge_contents
from pkgupdate.git.markers import MarkerForm, write_conflict_markers
from pkgupdate.git.process import Git
from pkgupdate.kptfile import BASE_FILE, KPTFILE
from pkgupdate.merge.decisions import Decision
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.package.model.sources import FilteredTree
from pkgupdate.package.package_merge import merge_trees
from pkgupdate.package.tree import FileKind, FileState, Tree
from pkgupdate.package.write_check import check_write
from pkgupdate.util.locks import atomic_replacement
from pkgupdate.util.repository import site_in_repository

_Files = Mapping[str, FileState]


@dataclass(slots=True)
class Remerge:
    """A package's merged files by path (None: deleted), and the paths that still collide."""

    files: dict[str, FileState | None] = field(default_factory=dict)
    colliding: set[str] = field(default_factory=set)


def remerge_package(sides: Sides[Tree], form: MarkerForm, *, policy: Policy = NO_POLICY) -> Remerge:
    """Merge a package structurally; colliding files hold conflict markers."""
    result = Remerge()
    rest: Sides[Tree] = sides.map(
        lambda tree: FilteredTree(tree, lambda path: path not in (KPTFILE, BASE_FILE))
    )

    def merge_remaining_files(policy: Policy) -> tuple[_Files, list[Decision]]:
        merged = merge_trees(rest, policy=policy, is_root=False)
        files = {path: _file_state(rest.local, path) for path in rest.local.entries}
        for change in merged.changes:
            check_write(change.path, change.after)
            if change.after is None:
                files.pop(change.path, None)
            else:
                files[change.path] = change.after
        return files, merged.decisions

    upstream, local, _ = merge_with_each_winner(merge_remaining_files, policy)
    for path in {*upstream, *local, *rest.upstream.entries, *rest.local.entries}:
        theirs, ours = upstream.get(path), local.get(path)
        if theirs == ours:
            result.files[path] = ours
        else:
            result.colliding.add(path)
            result.files[path] = _file_with_markers(path, rest.original, theirs, ours, form)
    _merge_lock_file(KPTFILE, sides, form, result, policy)
    if any(BASE_FILE in tree.entries for tree in sides):
        _merge_lock_file(BASE_FILE, sides, form, result, policy)
    return result


def write_and_stage(git: Git, root: Path, directory: str, result: Remerge) -> None:
    """Write the files of a package and stage those that are merged."""
    site = site_in_repository(root / directory)
    for path, state in result.files.items():
        _write_file_state(root / site.path(path), state)
    git.stage(site.path(path) for path in result.files if path not in result.colliding)


def _file_with_markers(
    path: str, base: Tree, theirs: FileState | None, ours: FileState | None, form: MarkerForm
) -> FileState | None:
    """Return a colliding file with conflict markers. Binary files and symlinks keep our version."""
    texts = [decode(state.content) if state else "" for state in (theirs, ours)]
    if texts[0] is None or texts[1] is None or (ours and ours.kind is FileKind.LINK):
        return ours
    before = decode(base.read(path)) if path in base.entries else ""
    marked, _ = write_conflict_markers(Sides(before or "", texts[0], texts[1]), form)
    kind = ours.kind if ours else FileKind.FILE
    return FileState.whole(kind, encode(marked, detect_encoding(ours.content if ours else b"")))


def _file_state(tree: Tree, path: str) -> FileState:
    entry = tree.entries[path]
    return FileState(entry.kind, tree.read(path), entry.oid)


def _write_file_state(path: Path, state: FileState | None) -> None:
    if state is None:
        path.unlink(missing_ok=True)
        return
    path.parent.mkdir(parents=True, exist_ok=True)
    with atomic_replacement(path) as new:
        if state.kind is FileKind.LINK:
            new.symlink_to(os.fsdecode(state.content))
        else:
            new.write_bytes(state.content)
            if state.kind is FileKind.EXEC:
                new.chmod(0o755)


def _merge_lock_file(
    name: str, sides: Sides[Tree], form: MarkerForm, result: Remerge, policy: Policy
) -> None:
    original, upstream, local = (
        _file_state(tree, name) if name in tree.entries else None for tree in sides
    )
    if upstream is None or local is None:
        if local is not None or original is None:
            result.files[name] = local or upstream
        return
    contents = Sides(original.content if original else b"", upstream.content, local.content)
    if upstream.content == contents.original:
        merged = local.content
    elif local.content in (contents.original, upstream.content):
        merged = upstream.content
    else:
        try:
            merged, ways = merge_contents(contents, name, form, policy=policy)
        except NotStructural:
            result.colliding.add(name)
            return
        if not ways.is_clean:
            result.colliding.add(name)
    result.files[name] = FileState.whole(local.kind, merged)
