"""Heuristic: read a stage or a cluster from the names of a path's folders."""

from __future__ import annotations

import posixpath
import re
from typing import NamedTuple

from pkgupdate import profiles


class StageFolder(NamedTuple):
    """The start of a path, up to the part that names a stage. rank: 0 is the last stage."""

    path: str
    rank: int

    @property
    def is_production(self) -> bool:
        """Whether a release should reach it last."""
        return self.rank == 0


def stage_folder(path: str) -> StageFolder | None:
    """Return None if a path names no stage, or several."""
    parts, folders = path.split("/"), []
    for size, part in enumerate(parts, 1):
        words = re.findall(
            "[a-z]+", re.sub(r"\b(pre|non)\W", r"\1", part.lower().replace("_", "-"))
        )
        for rank, row in enumerate(reversed(profiles.rows("deployment", "stage"))):
            if not set(words).isdisjoint(row["names"]):
                folders.append(StageFolder("/".join(parts[:size]), rank))
    return folders[0] if len({folder.rank for folder in folders}) == 1 else None


def is_production(path: str) -> bool:
    """Return whether a path names the last stage, and no other."""
    folder = stage_folder(path)
    return folder is not None and folder.is_production


def are_in_different_clusters(one: str, other: str) -> bool:
    """Return True for `clusters/eu/crds` and `clusters/us/gate`, or for two stages."""
    ranks = {folder.rank for folder in map(stage_folder, (one, other)) if folder}
    shared = posixpath.basename(posixpath.commonpath([one, other]))
    return len(ranks) > 1 or shared in profiles.names("deployment", "folder_of_clusters")
