"""Find upstream's kustomizations beside the files of a package that does not track them.

external-dns has no tag in its Deployment, and sets it in the kustomization beside that.
"""

import posixpath
from collections import defaultdict
from collections.abc import Sequence
from functools import cache, partial
from typing import TYPE_CHECKING

from pkgupdate.builds.held_images.package import Neighbour, Neighbours
from pkgupdate.document.encoding import decode_lenient
from pkgupdate.errors import UpstreamError
from pkgupdate.planning.tracking.selected_files import (
    SelectedFile,
    selected_tree,
    tracked_upstream_files,
)
from pkgupdate.util.file_names import KUSTOMIZATIONS

if TYPE_CHECKING:
    from pkgupdate.kptfile.kptfile import Kptfile, LockSection
    from pkgupdate.upstream.repository import Upstream

_Beside = dict[SelectedFile, list[SelectedFile]]
"""The tracked files beside each kustomization."""


def find_neighbours(
    upstream: Upstream, old: Kptfile, lock: LockSection, new: Kptfile
) -> Neighbours:
    """old, new: the Kptfile before and after an update. Nothing is fetched unless it is read."""
    before = _find(upstream, tracked_upstream_files(upstream, old, lock))
    after = _find(upstream, tracked_upstream_files(upstream, new))
    old_ids, new_ids = (
        {upstream.content_id(k.commit, k.path) for k in found} for found in (before, after)
    )
    return Neighbours(old_ids != new_ids, cache(partial(_read_both, upstream, before, after)))


def _find(upstream: Upstream, files: Sequence[SelectedFile]) -> _Beside:
    by_folder = defaultdict(list)
    for file in files:
        by_folder[file.commit, posixpath.dirname(file.path)].append(file)
    found = {}
    for (commit, folder), in_folder in by_folder.items():
        paths = (posixpath.join(folder, name) for name in KUSTOMIZATIONS)
        if path := next((path for path in paths if upstream.content_id(commit, path)), None):
            found[SelectedFile(path.lstrip("/"), path, commit)] = in_folder
    return found


def _read_both(
    upstream: Upstream, before: _Beside, after: _Beside
) -> tuple[list[Neighbour], list[Neighbour]] | None:
    try:
        upstream.ensure_all((file.commit, file.path) for file in (*before, *after))
        return _read(upstream, before), _read(upstream, after)
    except UpstreamError:  # such as offline
        return None


def _read(upstream: Upstream, found: _Beside) -> list[Neighbour]:
    neighbours = []
    for kustomization, files in found.items():
        tree = selected_tree(upstream, [kustomization])
        text = "".join(decode_lenient(tree.read(name)) for name in tree.entries)
        sources = [(file.path, file.local) for file in files]
        neighbours.append(Neighbour(kustomization.path, text, sources))
    return neighbours
