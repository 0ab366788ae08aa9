"""Reading the resources of what a user names: a package's folder, a file, or `-` for stdin."""

from __future__ import annotations

import sys
from pathlib import Path

from pkgupdate.document.encoding import decode
from pkgupdate.errors import DocumentError, Location, UsageError
from pkgupdate.limits import read_limited
from pkgupdate.package.load.file_types import Route, route_of
from pkgupdate.package.load.krmignore import Ignore
from pkgupdate.package.tree import DiskTree
from pkgupdate.patch.json_values import Map
from pkgupdate.patch.kubernetes_data import resources_of
from pkgupdate.settings.config import load_config


def read_text(name: str) -> str:
    """The text of a file, or of stdin for `-`.

    Raises UsageError (`no-such-file`), DocumentError (`not-text`), PkgUpdateError (`too-large`).
    """
    load_config()  # for the limits that the user has set
    try:
        if name == "-":
            content = read_limited(sys.stdin.buffer, name)
        else:
            with Path(name).open("rb") as file:
                content = read_limited(file, name)
    except OSError as e:
        raise UsageError("no-such-file", "cannot read the file", where=Location(name), why=e) from e
    text = decode(content)
    if text is None:
        raise DocumentError("not-text", "the file is no UTF-8 text", where=Location(name))
    return text


def read_files(path: Path) -> dict[str, str]:
    """The files of a package that hold resources, by path in it; or the one file.

    Ignored files are left out, and links, and what is no text. Raises UsageError (`no-such-file`).
    """
    if not path.is_dir():
        return {str(path): read_text(str(path))}
    tree = DiskTree(path)
    ignore = Ignore(tree)
    files = {}
    for name in sorted(tree.entries):
        if route_of(name) is not Route.PLAIN and not ignore.covers(name):
            if not tree.entries[name].kind.is_file:
                continue
            text = decode(tree.read(name))
            is_data = route_of(name) is Route.JSON and "apiVersion" not in (text or "")
            if text is not None and not is_data:
                files[name] = text
    return files


def readable_files(path: Path) -> tuple[dict[str, str], list[str]]:
    """`read_files` without those that are no YAML, and a note for each of these.

    A single file that is no YAML raises DocumentError.
    """
    files = read_files(path)
    good, notes = {}, []
    for name, text in files.items():
        try:
            list(resources_of(text, name=name))
        except DocumentError as e:
            if not path.is_dir():
                raise
            notes.append(f"left out, {e.what}: {e.where}")
        else:
            good[name] = text
    return good, notes


def resources_in(files: dict[str, str]) -> list[Map]:
    """The resources of the files, in order."""
    return [resource for name, text in files.items() for resource in resources_of(text, name=name)]
