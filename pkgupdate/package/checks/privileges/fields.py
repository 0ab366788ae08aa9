"""Privileges that a field grants: violations of the Pod Security Standards, and open Services.

A resource is judged as a whole. It does not matter which of a pod's containers has a privilege.
"""

import posixpath
from collections.abc import Collection, Iterator, Sequence
from fnmatch import fnmatchcase
from typing import Any, NamedTuple

from pkgupdate import profiles
from pkgupdate.field_paths import Path
from pkgupdate.package.checks.privileges.rows import values_of_row
from pkgupdate.package.checks.privileges.versions import Gain, Versions
from pkgupdate.package.model.images import containers_by_name
from pkgupdate.profiles import Row
from pkgupdate.references.fields import field_values, find_fields, value_at_path
from pkgupdate.references.index import (
    Manifest,
    ReferenceIndex,
    labels_at_path,
    port_and_label_references,
)
from pkgupdate.util.listing import abbreviate_names


class _Setting(NamedTuple):
    """A value that a row counts. `is_writable` is for host paths."""

    value: str
    is_writable: bool = False


def field_gains(versions: Versions) -> Iterator[Gain]:
    """Yield the settings that a resource's earlier version did not cover."""
    for new in versions.changed:
        for row in profiles.rows("privileges", "field"):
            if not (settings := list(_settings(new, row))):
                continue
            old = versions.original_of(new)
            if old and row.get("is_capability"):
                settings = list(_settings(new, row, skipped=privileged_containers(old)))
            known = list(_settings(old, row)) if old else []
            reachable = row.get("allowed_on_host_network", ())
            if old and reachable and _is_on_host_network(old) and _is_on_host_network(new):
                known += map(_Setting, reachable)
            exposed = _newly_selected(old, new, versions) if old and row.get("exposes") else []
            for setting in settings:
                detail = _describe(setting, row)
                if exposed:
                    yield Gain(new, row["what"], f"{detail}, now for {abbreviate_names(exposed)}")
                elif not any(_covers(earlier, setting, row) for earlier in known):
                    yield Gain(new, row["what"], detail)


def _is_on_host_network(resource: Manifest) -> bool:
    return any(value is True for value in field_values(resource.data, "**.hostNetwork"))


def _newly_selected(old: Manifest, new: Manifest, versions: Versions) -> list[str]:
    """Name the existing workloads that a Service selects, and that it did not select before."""
    if labels_at_path(old.data, "spec.selector") == labels_at_path(new.data, "spec.selector"):
        return []
    existing = {(resource.kind, resource.name) for resource in versions.old}
    gained = _selected_workloads(new, versions.new) - _selected_workloads(old, versions.old)
    return sorted(f"{kind} {name}" for kind, name in gained & existing)


def _selected_workloads(service: Manifest, resources: Sequence[Manifest]) -> set[tuple[str, str]]:
    index = ReferenceIndex.of(resources)
    selected: set[tuple[str, str]] = set()
    for reference in port_and_label_references(service):
        if reference.labels:
            selected.update((pod.owner.kind, pod.owner.name) for pod in index.resolve(reference))
    return selected


def privileged_containers(resource: Manifest) -> set[str]:
    """Return the names of the privileged containers."""
    containers = containers_by_name(resource).items()
    return {name for name, container in containers if is_privileged(container)}


def is_privileged(container: Any) -> bool:
    """Return whether a container has every capability."""
    return value_at_path(container, "securityContext.privileged") is True


def _settings(resource: Manifest, row: Row, skipped: Collection[str] = ()) -> Iterator[_Setting]:
    """skipped: the names of containers whose settings do not count."""
    for path, value in values_of_row(resource, row):
        if skipped and _container_name(resource, path) in skipped:
            continue
        if row.get("is_volume"):
            yield from _host_paths(value, resource)
        elif _is_privilege(path, value, row):
            yield _Setting(_canonical(value, row))


def _container_name(resource: Manifest, path: Path) -> str:
    containers = find_fields(resource.data, "**.containers.*")
    init_containers = find_fields(resource.data, "**.initContainers.*")
    for start, container in (*containers, *init_containers):
        if path[: len(start)] == start:
            return str(value_at_path(container, "name"))
    return ""


def _is_privilege(path: Path, value: Any, row: Row) -> bool:
    if not value or isinstance(value, dict | list):
        return False
    if "key_prefix" in row and not str(path[-1]).startswith(row["key_prefix"]):
        return False
    if any(fnmatchcase(str(value), allowed) for allowed in row.get("allowed", ())):
        return False
    return "values" not in row or value in row["values"]


def _canonical(value: Any, row: Row) -> str:
    if value is True:
        return ""
    if row.get("is_capability"):  # container runtimes accept any case, and the kernel's prefix
        return str(value).upper().removeprefix("CAP_")
    return str(value)


def _host_paths(volume: Any, resource: Manifest) -> Iterator[_Setting]:
    """Yield what the containers see of a volume, or its whole path if none mounts it."""
    root = value_at_path(volume, "hostPath.path")
    if not isinstance(root, str):
        return
    name = value_at_path(volume, "name")
    all_mounts = field_values(resource.data, "**.volumeMounts.*")
    mounts = [mount for mount in all_mounts if name and value_at_path(mount, "name") == name]
    for mount in mounts or [{"readOnly": True}]:
        path = posixpath.normpath(f"{root.rstrip('/')}/{mount.get('subPath') or ''}")
        yield _Setting(path, is_writable=mount.get("readOnly") is not True)


def _covers(old: _Setting, new: _Setting, row: Row) -> bool:
    if not row.get("is_volume"):
        return old.value in (new.value, row.get("widest"))
    is_inside = f"{new.value}/".startswith(f"{old.value.rstrip('/')}/")
    return is_inside and (old.is_writable or not new.is_writable)


def _describe(setting: _Setting, row: Row) -> str:
    words = (row["name"], setting.value, "writable" if setting.is_writable else "")
    return " ".join(filter(None, words))
