"""Heuristic: warn if upstream moved part of a tracked file into new files beside it.

A team tracks `rules.yaml`. Upstream moves forty of its lines into a new `node-rules.yaml`, so an
update would delete them from the copy. The warning names the new file, and how to track it.

Lines are compared, not resources: a split may divide one resource, such as a PrometheusRule.
"""

from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from posixpath import basename, dirname, join
from typing import TYPE_CHECKING, Final

from pkgupdate.adoption.features import is_manifest
from pkgupdate.errors import UpstreamError
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.package.tree import Tree
from pkgupdate.planning.tracking.selected_files import AdoptCommand, SelectedFile, selected_tree
from pkgupdate.secrets.printable import printable

if TYPE_CHECKING:
    from pkgupdate.upstream.repository import Upstream

MIN_LINES: Final = 8
MIN_SHARE: Final = 0.25
"""A new file took over if this many of its distinct lines, and this share, left the tracked one."""
MAX_SIBLINGS: Final = 100


def split_file_warnings(
    upstream: Upstream,
    before: Sequence[SelectedFile],
    after: Sequence[SelectedFile],
    sides: Sides[Tree],
    adopt: AdoptCommand,
) -> Iterator[MergeWarning]:
    """Name the untracked successors of each file. sides: the trees, with local file names."""
    kept = distinct_lines(sides.upstream, sides.upstream.entries)
    local = distinct_lines(sides.local, filter(is_manifest, sides.local.entries))
    local |= distinct_lines(sides.local, sides.original.entries)  # a template has another suffix
    for old in {file.local: file for file in before}.values():
        removed = (distinct_lines(sides.original, [old.local]) & local) - kept
        if len(removed) < MIN_LINES:
            continue
        new = next((file for file in after if file.local == old.local), None)
        if new is None:  # upstream deleted the file; its successors are in the same folder
            new = old._replace(commit=after[0].commit)
        with suppress(UpstreamError):  # such as offline: the update does not need these files
            siblings = selected_tree(upstream, _new_sibling_files(upstream, old, new))
            successors = _files_that_took_over(siblings, removed)
            if successors:
                yield _split_warning(old.local, successors, dirname(new.path), adopt)


def _files_that_took_over(siblings: Tree, removed: set[bytes]) -> list[str]:
    def took_over(path: str) -> bool:
        lines = distinct_lines(siblings, [path])
        return len(lines & removed) >= max(MIN_LINES, MIN_SHARE * len(lines))

    return list(filter(took_over, siblings.entries))


def _split_warning(
    file: str, successors: Sequence[str], upstream_folder: str, adopt: AdoptCommand
) -> MergeWarning:
    names = printable(", ".join(successors))
    message = f"upstream moved part of this file to {names}, which you do not track"
    example = adopt(successors[0], join(upstream_folder, successors[0]))
    hint = f"To keep that content, copy those files, and add each as in `{example}`."
    return MergeWarning("possible-rename", file, "", (), message, hint)


def _new_sibling_files(
    upstream: Upstream, old: SelectedFile, new: SelectedFile
) -> list[SelectedFile]:
    folder = dirname(new.path)
    if not upstream.content_id(new.commit, folder):
        return []
    listing = upstream.run_query("ls-tree", "-z", "--name-only", f"{new.commit}:{folder[1:]}")
    return [
        SelectedFile(name, join(folder, name), new.commit)
        for name in listing.split("\0")
        if is_manifest(name) and name != basename(new.path)
        if not upstream.content_id(old.commit, join(dirname(old.path), name))
        if upstream.is_file(new.commit, join(folder, name))
    ][:MAX_SIBLINGS]


def distinct_lines(tree: Tree, files: Iterable[str]) -> set[bytes]:
    """Return the lines of some files, without their indentation and the dashes of lists."""
    texts = (tree.read(file) for file in files if file in tree.entries)
    return {line.strip(b" \t\r-") for text in texts for line in text.split(b"\n")} - {b""}
