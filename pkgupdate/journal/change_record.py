"""The journal record of one change: the content of every file before and after.

The first line is a JSON object (format, purpose, id, directories, entries, options). The file
contents follow; each entry gives their offset, length and SHA-256. Because the record is a single
file, one rename begins or finishes a change. Format 1 has no options. Only a record that changes
a parent chart has format 3, in which its paths may start with `..`.
"""

import hashlib
import json
import os
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from enum import StrEnum
from pathlib import PurePosixPath
from typing import TYPE_CHECKING, Any, NamedTuple

from pkgupdate.errors import ApplyError, Location, newer_format_error
from pkgupdate.journal.folder import ChangedError, Folder, Found, replacement_file_mode
from pkgupdate.kptfile import is_kptfile
from pkgupdate.package.tree import FileKind
from pkgupdate.package.upstream_paths import path_problem, shorten_path
from pkgupdate.util.package_site import is_follow_up
from pkgupdate.util.regex import regex

if TYPE_CHECKING:
    from pkgupdate.package.changes import FileChange
    from pkgupdate.package.tree import FileState
    from pkgupdate.settings.config import MergeOptions

_FORMAT = 3
_WITHOUT_FOLLOW_UPS = 2
_FOLLOW_UP = regex(r"(?:\.\./)+(?P<rest>(?:.+/)?(?:Chart|requirements)\.(?:yaml|lock))")


class ChangePurpose(StrEnum):
    """The type of a change, which determines whether its record is kept."""

    UPDATE = "update"
    """The record is kept for `undo`."""
    STEP = "step"
    """The record is kept and also combined with the record of the whole walk."""
    UNDO = "undo"
    """Both this record and that of the reverted update are discarded."""


class PathChange(NamedTuple):
    """One path before and after a change; None means that the file does not exist.

    between: the intermediate states of an amended update.
    """

    path: str
    before: Found | None
    after: Found | None
    between: tuple[Found, ...] = ()

    @property
    def changes_file(self) -> bool:
        """Whether the final content or file type differs from the initial one."""
        return not is_same_file_state(self.before, self.after)


@dataclass(frozen=True, slots=True)
class ChangeRecord:
    """Everything needed to apply or revert a change to a package.

    entries: in the order in which they are applied.
    directories: permission bits of the parents of all entries, as far as they exist before.
    id: names the temporary files of this change.
    options: those of an update; None if they are unknown, or if the change is no update.
    """

    purpose: ChangePurpose
    id: str
    directories: dict[str, int]
    entries: tuple[PathChange, ...]
    options: MergeOptions | None = None

    def temporary_name(self, path: str) -> str:
        """Return the name of the temporary file beside `path`."""
        return f".pkgupdate-{self.id}-{hashlib.sha256(_encode_text(path)).hexdigest()[:8]}"

    def reverting_entries(self) -> Iterator[PathChange]:
        """Yield the entries that revert this change."""
        for entry in self.entries:
            yield PathChange(entry.path, entry.after, entry.before)


def record_changes(
    folder: Folder,
    purpose: ChangePurpose,
    changes: Sequence[FileChange],
    follow_ups: Sequence[FileChange] = (),
) -> ChangeRecord:
    """Return the record of `changes` to the package open as `folder`.

    Raises ChangedError if a file changed since planning, ApplyError `unsafe-path` for a
    path that leads out of the package or into a `.git` (a stored plan may hold any).
    """
    entries = []
    for change in (*changes, *follow_ups):
        if why := _path_problem(change.path, may_follow_up=change in follow_ups):
            what = f"refusing to write to {shorten_path(change.path)}"
            raise ApplyError("unsafe-path", what, why=why, hint="nothing was changed")
        found = folder.read_file(change.path)
        before = _expected_state(change.before)
        if not (found is before is None or (found is not None and found.has_same_content(before))):
            raise ChangedError(change.path)
        entries.append(PathChange(change.path, found, _expected_state(change.after, found)))
    return new_record(folder, purpose, entries)


def new_record(
    folder: Folder, purpose: ChangePurpose, entries: Iterable[PathChange]
) -> ChangeRecord:
    """Return a record of `entries`, in order: deletions, files, then Kptfiles, the root's last."""
    ordered = sorted(entries, key=_entry_sort_key)
    parents = {parent for entry in ordered for parent in parent_directories(entry.path)}
    modes = {path: folder.directory_mode(path) for path in sorted(parents)}
    directories = {path: mode for path, mode in modes.items() if mode is not None}
    return ChangeRecord(purpose, os.urandom(4).hex(), directories, tuple(ordered))


def combine_records(
    earlier: ChangeRecord, later: ChangeRecord, *, amends: bool = False
) -> ChangeRecord:
    """Combine two records so that `undo` reverts both.

    A file edited between the changes keeps its earlier entry, so `undo` refuses to discard the
    edit.
    amends: the later change amends the earlier one, whose files may be in Git's index.
    """
    entries = {entry.path: entry for entry in earlier.entries}
    for entry in later.entries:
        known = entries.get(entry.path)
        if known is None:
            entries[entry.path] = entry
        elif is_same_file_state(entry.before, known.after):
            passed = (known.after,) if amends and known.after else ()
            between = (*known.between, *passed)
            entries[entry.path] = PathChange(entry.path, known.before, entry.after, between)
    met = {parent for entry in earlier.entries for parent in parent_directories(entry.path)}
    others = {path: mode for path, mode in later.directories.items() if path not in met}
    return replace(
        earlier,
        directories=earlier.directories | others,
        options=earlier.options if later.options is None else later.options,
        entries=tuple(
            sorted(
                (e for e in entries.values() if e.changes_file or e.between), key=_entry_sort_key
            )
        ),
    )


def is_same_file_state(one: Found | None, other: Found | None) -> bool:
    """Return whether both files are absent, or equal in type and content."""
    return one is other is None or (one is not None and one.has_same_content(other))


def file_change(entry: PathChange) -> FileChange:
    """Convert an entry to a `FileChange`."""
    from pkgupdate.package.changes import FileChange
    from pkgupdate.package.tree import FileState

    before, after = (
        FileState.whole(found.kind, found.content) if found and found.kind else None
        for found in (entry.before, entry.after)
    )
    return FileChange(entry.path, before, after)


def parent_directories(path: str) -> list[str]:
    """Return the directories above `path` inside the package, deepest first."""
    if is_follow_up(path):
        return []
    return [str(p) for p in PurePosixPath(path).parents][:-1]


def _entry_sort_key(entry: PathChange) -> tuple[int, int, str]:
    depth = entry.path.count("/")
    if entry.after is None:
        return 0, -depth, entry.path
    if is_kptfile(entry.path):
        return 2, -depth, entry.path
    return 1, 0, entry.path


def _expected_state(state: FileState | None, replaced: Found | None = None) -> Found | None:
    if state is None:
        return None
    owner = replaced.owner if replaced else None
    return Found(state.kind, state.content, replacement_file_mode(state.kind, replaced), owner)


def encode_record(record: ChangeRecord) -> bytes:
    """Serialize a record."""
    contents: list[bytes] = []
    offset = 0

    def encode_side(found: Found | None) -> dict[str, Any] | None:
        nonlocal offset
        if found is None:
            return None
        contents.append(found.content)
        offset += len(found.content)
        return {
            "kind": found.kind,
            "mode": found.mode,
            "owner": found.owner,
            "offset": offset - len(found.content),
            "length": len(found.content),
            "sha256": hashlib.sha256(found.content).hexdigest(),
        }

    has_follow_ups = any(is_follow_up(entry.path) for entry in record.entries)
    head = {
        "format": _FORMAT if has_follow_ups else _WITHOUT_FOLLOW_UPS,
        "purpose": record.purpose,
        "id": record.id,
        "directories": record.directories,
        "options": record.options,
        "entries": [
            {
                "path": e.path,
                "before": encode_side(e.before),
                "after": encode_side(e.after),
                "between": [encode_side(found) for found in e.between],
            }
            for e in record.entries
        ],
    }
    return b"".join([json.dumps(head).encode(), b"\n", *contents])


def decode_record(data: bytes, *, file: str = "the journal") -> ChangeRecord:
    """Parse a record. Raises ApplyError `journal-broken`, `format-too-new`."""
    line, _, contents = data.partition(b"\n")

    def decode_side(stored: dict[str, Any] | None) -> Found | None:
        if stored is None:
            return None
        content = contents[stored["offset"] : stored["offset"] + stored["length"]]
        if hashlib.sha256(content).hexdigest() != stored["sha256"]:
            raise ValueError("stored content does not match its checksum")
        kind = FileKind(stored["kind"]) if stored["kind"] else None
        owner = stored["owner"]
        return Found(kind, content, stored["mode"], (owner[0], owner[1]) if owner else None)

    try:
        head = json.loads(line)
        if head["format"] > _FORMAT:
            raise newer_format_error("the journal", file, head["format"])
        if head["format"] not in (1, _WITHOUT_FOLLOW_UPS, _FORMAT):
            raise ValueError(f"format {head['format']} is not known to this version")
        entries = tuple(
            PathChange(
                _validate_path(e["path"], may_follow_up=head["format"] == _FORMAT),
                decode_side(e["before"]),
                decode_side(e["after"]),
                tuple(filter(None, map(decode_side, e.get("between", ())))),  # optional in format 1
            )
            for e in head["entries"]
        )
        stored = head.get("options")
        options = None if stored is None else tuple((str(k), str(v)) for k, v in stored)
        purpose = ChangePurpose(head["purpose"])
        return ChangeRecord(purpose, head["id"], head["directories"], entries, options)
    except (ValueError, KeyError, TypeError) as e:
        raise ApplyError(
            "journal-broken",
            "the journal of the last update cannot be read",
            where=Location(file),
            why=str(e),
            hint=f"compare the package with its last commit, then remove {file}",
        ) from e


def _path_problem(path: str, *, may_follow_up: bool) -> str | None:
    follow_up = _FOLLOW_UP.fullmatch(path) if may_follow_up else None
    return path_problem(follow_up["rest"] if follow_up else path)


def _validate_path(path: str, *, may_follow_up: bool) -> str:
    if why := _path_problem(path, may_follow_up=may_follow_up):
        raise ValueError(f"{shorten_path(path)}: {why}")
    return path


def temporary_paths(record: ChangeRecord) -> Sequence[str]:
    """Return the possible paths of this change's temporary files."""
    return [
        f"{directory}/{record.temporary_name(e.path)}"
        if directory
        else record.temporary_name(e.path)
        for e in record.entries
        for directory in (e.path.rpartition("/")[0],)
    ]


def _encode_text(text: str) -> bytes:
    return text.encode("utf-8", "surrogateescape")
