"""Heuristic: read a stage or a cluster from the names of a path's folders.

    >>> stage_folder("clusters/eu-prod/web")
    StageFolder(path='clusters/eu-prod', rank=0)
    >>> stage_folder("clusters/pre-prod/web")
    StageFolder(path='clusters/pre-prod', rank=1)
    >>> stage_folder("prod/test-runner") is None  # two stages
    True

`profiles/deployment.toml` has the names of each stage.
"""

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
    names = path.split("/")
    stages = profiles.rows("deployment", "stage")
    folders = [
        StageFolder("/".join(names[:depth]), rank)
        for depth, name in enumerate(names, 1)
        for rank, stage in enumerate(reversed(stages))
        if not _words(name).isdisjoint(stage["names"])
    ]
    names_one_stage = len({folder.rank for folder in folders}) == 1
    return folders[0] if names_one_stage else None


def _words(name: str) -> set[str]:
    hyphenated = name.lower().replace("_", "-")
    joined = re.sub(r"\b(pre|non)\W", r"\1", hyphenated)  # `pre-prod` is not `prod`
    return set(re.findall("[a-z]+", joined))


def is_production(path: str) -> bool:
    """Return whether a path names the last stage, and no other."""
    folder = stage_folder(path)
    return folder is not None and folder.is_production


def are_in_different_clusters(one: str, other: str) -> bool:
    """Return True for `clusters/eu/crds` and `clusters/us/gate`, or for two stages."""
    ranks = {folder.rank for folder in map(stage_folder, (one, other)) if folder}
    shared = posixpath.basename(posixpath.commonpath([one, other]))
    return len(ranks) > 1 or shared in profiles.names("deployment", "folder_of_clusters")
