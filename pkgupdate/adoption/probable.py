"""Heuristic: find the copies among the manifests that no package or proposal accounts for.

This judges what is left at the end, so it does not matter which step dropped a file.

    >>> manifests = {
    ...     "keda/rbac/role.yaml": Traits({("ClusterRole", "keda")}, ""),
    ...     "keda/deployment.yaml": Traits({("Deployment", "keda")}, ""),
    ...     "shop/deployment.yaml": Traits({("Deployment", "shop")}, ""),
    ... }
    >>> for path, reason in probable_copies(manifests, left=set(manifests)).items():
    ...     print(f"{path}: {reason}")
    keda/deployment.yaml: a ClusterRole beside a workload
    keda/rbac/role.yaml: a ClusterRole beside a workload
"""

import posixpath
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Set
from typing import NamedTuple

from pkgupdate import profiles
from pkgupdate.adoption.features import Key
from pkgupdate.merge.resource_id import CRD_KIND
from pkgupdate.references.importance import is_workload


class Traits(NamedTuple):
    """A manifest's resources, and the address or add-on that the scan found for it, if any."""

    keys: Set[Key]
    origin: str


def probable_copies(manifests: Mapping[str, Traits], left: Set[str]) -> dict[str, str]:
    """Return those of the files `left` that are probably copies, each with the reason."""
    components: dict[str, dict[str, Set[str]]] = defaultdict(dict)
    for path, traits in manifests.items():
        components[_component_folder(path)][path] = {kind for kind, _ in traits.keys}
    reasons: dict[str, str] = {}
    for kinds in components.values():
        reasons.update(_left_roles(kinds, left))
        reasons.update(_operator_files({path: kinds[path] for path in kinds if path in left}))
    reasons |= {path: manifests[path].origin for path in left if manifests[path].origin}
    return dict(sorted(reasons.items()))


def group_by_add_on(paths: Iterable[str], manifests: Mapping[str, Traits]) -> list[list[str]]:
    """Group files by folder, and join the folders that have the same workloads and CRDs."""
    by_folder = defaultdict(list)
    for path in paths:
        by_folder[posixpath.dirname(path)].append(path)
    groups: dict[frozenset[Key], list[str]] = defaultdict(list)
    for files in by_folder.values():
        keys = frozenset(key for path in files for key in manifests[path].keys)
        main_keys = frozenset(key for key in keys if is_workload(key[0]) or key[0] == CRD_KIND)
        groups[main_keys or keys] += files
    return list(groups.values())


def _component_folder(path: str) -> str:
    """A folder such as `rbac` or `crds` is a part of the add-on in the folder above."""
    folder = posixpath.dirname(path)
    is_part = posixpath.basename(folder) in profiles.names("upstreams", "part_folder")
    return posixpath.dirname(folder) if is_part else folder


def _left_roles(kinds: Mapping[str, Set[str]], left: Set[str]) -> Iterator[tuple[str, str]]:
    """If the copy has a ClusterRole already, a further one is probably the team's addition."""
    copied = {kind for path in kinds if path not in left for kind in kinds[path]}
    if "ClusterRole" not in copied and any(map(is_workload, copied)):
        roles = (path for path in kinds if "ClusterRole" in kinds[path])
        yield from ((path, "a ClusterRole beside a copied workload") for path in roles)


def _operator_files(kinds: Mapping[str, Set[str]]) -> Iterator[tuple[str, str]]:
    """A team's own application rarely has a CRD, or a ClusterRole beside its workload."""
    workloads = {path for path in kinds if any(map(is_workload, kinds[path]))}
    roles = {path for path in kinds if "ClusterRole" in kinds[path]}
    if workloads and roles:
        # If each file with a role is complete, the workloads beside them are something else.
        files = roles if roles <= workloads else kinds
        yield from ((path, "a ClusterRole beside a workload") for path in files)
    yield from ((path, "a CRD") for path in kinds if CRD_KIND in kinds[path])
