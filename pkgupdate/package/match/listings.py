"""Find the files that a kustomization lists in place of others, as evidence of a rename."""

from collections import defaultdict
from collections.abc import Collection, Iterator, Mapping, Set
from itertools import product

from pkgupdate.matching.thresholds import MAX_ITEM_PAIRS
from pkgupdate.package.model.file_types import is_kustomization
from pkgupdate.package.model.kustomization import Kustomization, kustomization_paths
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.package.model.sources import PackageVersion


def replaced_entries(
    before: PackageVersion, removed: Collection[str], after: PackageVersion, added: Collection[str]
) -> Iterator[tuple[str, str]]:
    """Yield each removed file with each added one that a kustomization lists in the same role."""
    for path in sorted(filter(is_kustomization, before.paths & after.paths)):
        if before.entry(path) == after.entry(path):
            continue
        old, new = _entries_by_role(before, path), _entries_by_role(after, path)
        for role in old.keys() & new.keys():
            dropped = old[role].intersection(removed)
            if not dropped:
                continue
            gained = _with_resources_of_folders(after, new[role] - old[role]).intersection(added)
            if len(dropped) * len(gained) <= MAX_ITEM_PAIRS:
                yield from product(dropped, gained)


def _entries_by_role(version: PackageVersion, path: str) -> Mapping[str, set[str]]:
    """Group a kustomization's paths, since a patch never takes the place of a resource."""
    entries: dict[str, set[str]] = defaultdict(set)
    for document in split_manifests(path, version.text(path) or ""):
        kustomization = Kustomization(path, document.data)
        entries["resource"].update(kustomization.included_paths())
        entries["patch"].update(entry.path for entry in kustomization.patches() if entry.path)
        entries["other"].update(kustomization.listed_paths())
    entries["other"] -= entries["resource"] | entries["patch"]
    return entries


def _with_resources_of_folders(version: PackageVersion, entries: Set[str]) -> set[str]:
    """A kustomization that is split up lists its former resources through the new bases."""
    paths: set[str] = set()
    pending = list(entries)
    while pending:
        path = pending.pop()
        if path in paths:
            continue
        paths.add(path)
        for base in version.paths.intersection(kustomization_paths(path)):
            pending += _entries_by_role(version, base)["resource"]
    return paths
