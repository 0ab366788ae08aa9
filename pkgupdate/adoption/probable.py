"""Heuristic: find the copies among the manifests that no package or proposal accounts for.

This judges what is left at the end, so it does not matter which step dropped a file.
"""

from __future__ import annotations

import posixpath
from collections import defaultdict
from collections.abc import Iterator, Mapping, Set
from typing import NamedTuple

from pkgupdate import profiles
from pkgupdate.adoption.features import Key
from pkgupdate.adoption.well_known import WORKLOAD_KINDS


class Traits(NamedTuple):
    """A manifest's resources, and the address or add-on that the scan found for it, if any."""

    keys: Set[Key]
    origin: str


def probable_copies(manifests: Mapping[str, Traits]) -> dict[str, str]:
    """Return the files that are probably copies, each with the reason."""
    components: dict[str, dict[str, Set[str]]] = defaultdict(dict)
    for path, traits in manifests.items():
        folder = posixpath.dirname(path)
        is_part = posixpath.basename(folder) in profiles.names("upstreams", "part_folder")
        component = posixpath.dirname(folder) if is_part else folder
        components[component][path] = {kind for kind, _ in traits.keys}
    reasons = dict(pair for kinds in components.values() for pair in _operator_files(kinds))
    reasons |= {path: traits.origin for path, traits in manifests.items() if traits.origin}
    return dict(sorted(reasons.items()))


def _operator_files(kinds: Mapping[str, Set[str]]) -> Iterator[tuple[str, str]]:
    """A team's own application rarely has a CRD, or a ClusterRole beside its workload."""
    workloads = {path for path in kinds if not kinds[path].isdisjoint(WORKLOAD_KINDS)}
    roles = {path for path in kinds if "ClusterRole" in kinds[path]}
    if workloads and roles:
        # If each file with a role is complete, the workloads beside them are something else.
        files = roles if roles <= workloads else kinds
        yield from ((path, "a ClusterRole beside a workload") for path in files)
    yield from ((path, "a CRD") for path in kinds if "CustomResourceDefinition" in kinds[path])
