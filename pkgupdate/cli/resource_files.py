"""Read resources from a folder, a file, or `-` for stdin."""

import sys
from pathlib import Path

from pkgupdate.document.encoding import decode
from pkgupdate.errors import DocumentError, Location, UsageError
from pkgupdate.package.model.file_types import Route, file_type
from pkgupdate.package.model.krmignore import Ignore
from pkgupdate.package.tree import DiskTree
from pkgupdate.patch.json_values import Map
from pkgupdate.patch.kubernetes_data import parse_resources
from pkgupdate.settings.config import load_config
from pkgupdate.util.limits import read_limited


def read_text(name: str) -> str:
    """Read a file, or stdin for `-`.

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
        raise DocumentError("not-text", "the file is not UTF-8 text", where=Location(name))
    return text


def read_files(path: Path) -> dict[str, str]:
    """Read a package's resource files by path, or a single file.

    Ignored files, links and binary files are skipped. Raises UsageError `no-such-file`.
    """
    if not path.is_dir():
        return {str(path): read_text(str(path))}
    tree = DiskTree(path)
    ignore = Ignore(tree)
    files = {}
    for name in sorted(tree.entries):
        if file_type(name) is not Route.PLAIN and not ignore.is_ignored(name):
            if not tree.entries[name].kind.is_file:
                continue
            text = decode(tree.read(name))
            is_data = file_type(name) is Route.JSON and "apiVersion" not in (text or "")
            if text is not None and not is_data:
                files[name] = text
    return files


def readable_files(path: Path) -> tuple[dict[str, str], list[str]]:
    """Like `read_files`, but skip invalid YAML and return a note for each such file.

    For a single file, raise DocumentError instead.
    """
    files = read_files(path)
    good, notes = {}, []
    for name, text in files.items():
        try:
            list(parse_resources(text, name=name))
        except DocumentError as e:
            if not path.is_dir():
                raise
            notes.append(f"skipped, {e.what}: {e.where}")
        else:
            good[name] = text
    return good, notes


def list_resources(files: dict[str, str]) -> list[Map]:
    """List the resources of the files in order."""
    return [
        resource for name, text in files.items() for resource in parse_resources(text, name=name)
    ]
