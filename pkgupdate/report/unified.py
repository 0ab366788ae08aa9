"""The report as a unified diff of the files, in the form of `git diff`.

Secrets are masked, characters that a terminal would act on are written as escapes.
"""

import os
import re
import zlib
from base64 import b85encode
from collections.abc import Iterable, Iterator, Set
from difflib import unified_diff
from itertools import chain
from string import ascii_lowercase, ascii_uppercase
from typing import TYPE_CHECKING, Final

from pkgupdate.document.encoding import decode, decode_utf8
from pkgupdate.package.tree import BLOB_ID_LENGTH, FileKind, FileState, blob_id
from pkgupdate.secrets.documents import Mask
from pkgupdate.secrets.masks import NO_MASKS, Masks
from pkgupdate.secrets.printable import BLANKS, printable
from pkgupdate.util.lines import lines_of
from pkgupdate.util.package_site import PackageSite
from pkgupdate.util.regex import regex

if TYPE_CHECKING:
    from pkgupdate.package.changes import FileChange
    from pkgupdate.report.display import Style

_MODES = {
    FileKind.FILE: "100644",
    FileKind.EXEC: "100755",
    FileKind.LINK: "120000",
    FileKind.SUBMODULE: "160000",
}
_HUNK = regex(r"(@@ -\S+ \+\d+)(?:,(\d+))? @@\n")
_CONTENT_OF_LINE = regex(r"\S(?:.*\S)?")
_NOT_TO_APPLY = "with hidden values or escapes: git apply refuses it"
REFUSED: Final = (
    "note: the diff hides secrets, or characters that act on a terminal, "
    "so that `git apply` refuses it"
)
_LENGTHS = ascii_uppercase + ascii_lowercase
_STYLES = {
    "diff --git ": "title",
    "--- ": "title",
    "+++ ": "title",
    "@@ ": "hint",
    "+": "A",
    "-": "D",
}


def render_diff(
    changes: Iterable[FileChange],
    directory: str = "",
    *,
    is_update: bool = False,
    file: str = "",
    masks: Masks | None = NO_MASKS,
    placeholders: Set[str] = frozenset(),
) -> str:
    """Return the changes as one diff; empty if there are none.

    directory: where the package is in its repository. `git apply` counts paths from the top.
    is_update: include new binary content, which is upstream's and so holds no local secrets.
    file: as in `PackageSite`.
    masks: only their secrets are hidden, so that a diff with a private host still applies.
        None shows all values, even those of Secrets.
    placeholders: texts in the files that stand for an unknown value, and must never be written.
    """
    site = PackageSite(directory, file)
    lines: list[str] = []
    for change in changes:
        is_secret = masks is not None and change.path in masks.secret_files
        placed = change.as_stored._replace(path=site.path(change.path))
        lines += _file_diff(placed, masks, placeholders, is_update=is_update, is_secret=is_secret)
    return "".join(lines)


def has_masked_hunks(diff: str) -> bool:
    """Return whether the diff has hunks that were invalidated because they mask values."""
    return f" @@ {_NOT_TO_APPLY}\n" in diff


def color_diff(diff: str, style: Style) -> str:
    """Colour the headers, hunk markers, additions and deletions of a diff."""
    return "".join(_color_line(line, style) for line in lines_of(diff))


def _color_line(line: str, style: Style) -> str:
    for start, what in _STYLES.items():
        if line.startswith(start):
            return style(line.removesuffix("\n"), what) + "\n"
    return line


def _file_diff(
    change: FileChange,
    masks: Masks | None,
    placeholders: Set[str],
    *,
    is_update: bool,
    is_secret: bool,
) -> Iterator[str]:
    old_name, new_name = (_quote_path(f"{side}/{change.path}") for side in "ab")
    before, after = change.before, change.after
    yield f"diff --git {old_name} {new_name}\n"
    yield from _mode_lines(before, after)
    if (before.content if before else b"") == (after.content if after else b""):
        return
    mask = Mask()
    old, new = (_masked_lines(state, mask, masks, is_secret=is_secret) for state in (before, after))
    old_name = old_name if before else "/dev/null"
    new_name = new_name if after else "/dev/null"
    if old is None or new is None:
        # By the ids, Git finds the content if it has it: the local file may hold a secret.
        yield f"index {_blob_id_or_zeros(before)}..{_blob_id_or_zeros(after)}\n"
        if is_update and after and not is_secret and not _may_have_secret(after.content, masks):
            yield from _binary_patch(after.content)
        else:
            yield f"Binary files {old_name} and {new_name} differ\n"
        return
    contents = (decode(state.content) or "" for state in (before, after) if state)
    known = {line for content in contents for line in lines_of(content)}
    known = {line for line in known if not any(text in line for text in placeholders)}
    for line in _invalidate_masked_hunks(list(unified_diff(old, new, old_name, new_name)), known):
        yield line if line.endswith("\n") else line + "\n\\ No newline at end of file\n"


def _may_have_secret(content: bytes, masks: Masks | None) -> bool:
    """The values of a text in another encoding cannot be masked."""
    if masks is None:
        return False
    text = decode(content) or ""
    return b"Secret" in content.replace(b"\0", b"") or masks.of_secrets.matcher.are_in(text)


def _quote_path(path: str) -> str:
    """Quote a path as Git does if it has special characters: C style, with octal bytes."""
    if printable(path) == path and '"' not in path and "\\" not in path:
        return path
    escaped = (
        chr(byte) if 0x20 <= byte < 0x7F and byte not in b'"\\' else f"\\{byte:03o}"
        for byte in os.fsencode(path)
    )
    return f'"{"".join(escaped)}"'


def _invalidate_masked_hunks(diff: list[str], known: Set[str]) -> Iterator[str]:
    """Invalidate hunks with masked or escaped lines, so that `git apply` cannot write the mask.

    Such a hunk declares one line too many. `known` has the file's real lines.
    """
    is_masked = False
    lines = []
    for line in reversed(diff[2:]):
        if match := _HUNK.match(line):
            if is_masked:
                line = f"{match[1]},{int(match[2] or 1) + 1} @@ {_NOT_TO_APPLY}\n"
            is_masked = False
        elif line[1:] not in known:
            is_masked = True
        lines.append(line)
    return chain(diff[:2], reversed(lines))


def _binary_patch(content: bytes) -> Iterator[str]:
    """Encode the content as `git diff --binary` does, with a length at the start of each line."""
    yield f"GIT binary patch\nliteral {len(content)}\n"
    packed = zlib.compress(content)
    for start in range(0, len(packed), len(_LENGTHS)):
        part = packed[start : start + len(_LENGTHS)]
        yield f"{_LENGTHS[len(part) - 1]}{b85encode(part, pad=True).decode()}\n"
    yield "\n"


def _blob_id_or_zeros(state: FileState | None) -> str:
    return blob_id(state.content) if state else "0" * BLOB_ID_LENGTH


def _mode_lines(before: FileState | None, after: FileState | None) -> Iterator[str]:
    if before is None:
        assert after is not None
        yield f"new file mode {_MODES[after.kind]}\n"
    elif after is None:
        yield f"deleted file mode {_MODES[before.kind]}\n"
    elif before.kind is not after.kind:
        yield f"old mode {_MODES[before.kind]}\n"
        yield f"new mode {_MODES[after.kind]}\n"


def _masked_lines(
    state: FileState | None, mask: Mask, masks: Masks | None, *, is_secret: bool
) -> list[str] | None:
    """Return the masked lines; None for a binary file."""
    if state is None:
        return []
    text = decode_utf8(state.content)
    if text is None:
        return None
    if is_secret:
        text = _CONTENT_OF_LINE.sub(lambda content: mask.label(content[0]), text)
    elif masks is not None:
        text = masks.of_secrets.mask_file(text, mask)
    return [_escape_invisible(line) for line in lines_of(text)]


def _escape_invisible(line: str) -> str:
    """Escape invisible characters, except spaces and the line ending."""
    text = line.removesuffix("\n").removesuffix("\r")
    parts = re.split(f"({BLANKS})", text)
    parts[::2] = map(printable, parts[::2])
    return "".join(parts) + line[len(text) :]
