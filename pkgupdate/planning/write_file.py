"""Write single files outside the journal."""

import os
from contextlib import suppress
from pathlib import Path

from pkgupdate.errors import ApplyError, Location
from pkgupdate.package.tree import FileKind, FileState
from pkgupdate.package.write_check import check_write
from pkgupdate.planning.checkout import content_for_checkout
from pkgupdate.settings.policy_file import (
    UNDEPLOYED_POLICY,
    policy_name,
    policy_schema_path,
)
from pkgupdate.util.locks import atomic_replacement


def write_file(path: Path, state: FileState | None, *, private: bool = False) -> None:
    """Replace a file or link atomically, keeping its permissions; None deletes it.

    Devices and pipes are written in place. private: use mode 0600. Raises `write-failed` or
    `write-check`.
    """
    check_write(str(path), state)
    try:
        if _is_special_file(path):
            path.write_bytes(state.content if state else b"")
            return
        if state is None:
            path.unlink(missing_ok=True)
            return
        with atomic_replacement(path) as new:
            new.touch(0o600)
            new.write_bytes(state.content)
            new.chmod(_file_mode(path, state, private))
    except OSError as e:
        raise ApplyError(
            "write-failed",
            "cannot write the file",
            where=Location(str(path)),
            why=e,
        ) from e


def store_schema(package: Path) -> None:
    """Write the JSON Schema that generated policy files reference."""
    from importlib.resources import files

    if policy_name(package) == UNDEPLOYED_POLICY:
        return  # `kubectl apply -R` would fail on the JSON file
    place = policy_schema_path(package)
    with suppress(OSError):  # `write_file` reports the error
        place.parent.mkdir(exist_ok=True)
    if place.parent.is_symlink():  # a cloned symlink could point anywhere
        where = Location(str(place.parent))
        raise ApplyError("write-failed", "cannot write the file", where=where, why="it is a link")
    content = files("pkgupdate.report.schemas").joinpath(place.name).read_bytes()
    write_file(place, FileState.whole(FileKind.FILE, content_for_checkout(place, content)))


def _is_special_file(path: Path) -> bool:
    """Return whether the path is a device, pipe or socket."""
    return path.exists() and not path.is_file() and not path.is_dir()


def _file_mode(path: Path, state: FileState, private: bool) -> int:
    if private:
        return 0o600
    if path.is_file() and not path.is_symlink():
        mode = path.stat().st_mode & 0o777
    else:
        umask = os.umask(0)
        os.umask(umask)
        mode = 0o666 & ~umask
    return state.kind.permissions(mode)
