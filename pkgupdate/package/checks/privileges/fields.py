"""Privileges that a field grants: violations of the Pod Security Standards, and open Services.

A resource is judged as a whole. It does not matter which of a pod's containers has a privilege.
"""

from __future__ import annotations

import posixpath
from collections.abc import Collection, Iterator
from fnmatch import fnmatchcase
from typing import Any, NamedTuple

from pkgupdate import profiles
from pkgupdate.field_paths import Path
from pkgupdate.package.checks.privileges.rows import values_of_row
from pkgupdate.package.checks.privileges.versions import Gain, Versions
from pkgupdate.package.model.images import containers_by_name
from pkgupdate.profiles import Row
from pkgupdate.references.fields import field_values, find_fields, value_at_path
from pkgupdate.references.index import Manifest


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
            for setting in settings:
                if not any(_covers(earlier, setting, row) for earlier in known):
                    yield Gain(new, row["what"], _describe(setting, row))


def privileged_containers(resource: Manifest) -> set[str]:
    """Return the names of the privileged containers, which have every capability."""
    containers = containers_by_name(resource).items()
    return {n for n, c in containers if value_at_path(c, "securityContext.privileged") is True}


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
