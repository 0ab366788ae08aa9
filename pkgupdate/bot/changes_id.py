"""Identify what a job's branch changes, in a way that survives a host's rebase.

    a changed file                              is identified by its path, its modes and
    is a text on both sides                     its removed and added lines, without their positions
    is binary, encrypted, added or deleted      its blob ids

`git patch-id` does not suit: it includes context lines, and before Git 2.39 it always ignores
white space, which has a meaning in YAML.
"""

import json
import re
from collections.abc import Iterator, Mapping
from hashlib import sha256
from typing import Final, NamedTuple

from pkgupdate.git.repository.process import Git
from pkgupdate.secrets.encryption import is_encrypted
from pkgupdate.secrets.locked import readable_text

_FORMAT: Final = "2"
"""Precedes the hash. The ids of `seal.blob_changes_id` are one digit shorter."""
_HASH_LENGTH: Final = 20
_DIFF_TREE: Final = ("diff-tree", "-r", "--no-renames")
_FIXED_PATCH: Final = ("-U0", "--full-index", "--text", "--diff-algorithm=myers")
_BLOB_IDS: Final = re.compile(rb"^index (\w+)\.\.(\w+)", re.MULTILINE)
_CHANGED_LINE: Final = re.compile(rb"^[-+\\].*", re.MULTILINE)
"""A backslash starts Git's note that a file has no final newline."""


class _Change(NamedTuple):
    path: str
    modes: tuple[str, str]
    blobs: tuple[str, str]


def changes_id(old: str, new: str) -> str:
    """Return a hash of the changes between two commits of the checkout."""
    changes = list(_changed_files(old, new))
    line_hashes = _hashes_of_changed_lines(old, new)
    contents = Git().read_blobs({blob for blobs in line_hashes for blob in blobs})
    rows = []
    for change in changes:
        is_by_line = change.blobs in line_hashes and _is_plain_text(change, contents)
        edit = line_hashes[change.blobs] if is_by_line else change.blobs
        rows.append((change.path, change.modes, edit))
    return _FORMAT + sha256(json.dumps(rows).encode()).hexdigest()[:_HASH_LENGTH]


def is_changes_id(plan: str) -> bool:
    """Return whether the trailer `Pkgupdate-Plan` has this format."""
    return plan.startswith(_FORMAT) and len(plan) == len(_FORMAT) + _HASH_LENGTH


def _changed_files(old: str, new: str) -> Iterator[_Change]:
    listing = Git().run_checked(*_DIFF_TREE, "-z", old, new).stdout
    fields = listing.decode("utf-8", "surrogateescape").split("\0")[:-1]
    for summary, path in zip(fields[::2], fields[1::2], strict=True):
        old_mode, new_mode, old_blob, new_blob, _ = summary.removeprefix(":").split()
        yield _Change(path, (old_mode, new_mode), (old_blob, new_blob))


def _hashes_of_changed_lines(old: str, new: str) -> dict[tuple[str, str], str]:
    """Return a hash for each modified file, by its old and its new blob id."""
    patch = Git().run_checked(*_DIFF_TREE, *_FIXED_PATCH, "--diff-filter=M", old, new).stdout
    hashes = {}
    for section in patch.split(b"\ndiff --git "):
        header, _, hunks = section.partition(b"\n@@")
        if blobs := _BLOB_IDS.search(header):  # a change of only the mode has none
            lines = b"\n".join(_CHANGED_LINE.findall(hunks))
            hashes[blobs[1].decode(), blobs[2].decode()] = sha256(lines).hexdigest()
    return hashes


def _is_plain_text(change: _Change, contents: Mapping[str, bytes]) -> bool:
    for blob in change.blobs:
        content = contents.get(blob)  # a submodule has none
        if content is None or b"\0" in content:
            return False
        text = readable_text(change.path, content)
        if text is None or is_encrypted(text):
            return False
    return True
