"""Configurable limits that guard against hostile input and stalled servers or disks.

They are global to the process because every reader needs them. `load_config` sets them.
"""

from dataclasses import dataclass
from typing import BinaryIO, Final

from pkgupdate.errors import Location, PkgUpdateError

LOCAL_SECONDS: Final = 600.0
"""Timeout for local Git commands that report no progress."""

MIN_PARALLEL_CHARACTERS = 200_000
"""Fork workers from this many characters to parse. On two cores, 70,000 break even."""


@dataclass(slots=True)
class Limits:
    """Time and size limits.

    stall_timeout: seconds without progress from a server or from Git.
    max_file_size: bytes in one local or upstream file.
    max_yaml_size: characters in one YAML text, and in its expanded aliases.
    max_entries: files and directories in an upstream directory.
    max_values: values in one YAML document, with aliases expanded.
    max_lines: lines in one file that is merged.
    """

    stall_timeout: float = 60.0
    max_file_size: int = 100 << 20
    max_yaml_size: int = 64 << 20
    max_entries: int = 200_000
    max_values: int = 2_000_000
    max_lines: int = 1_000_000


LIMITS = Limits()

_USUAL_FILE_SIZE = 64 << 10


def read_limited(file: BinaryIO, name: str) -> bytes:
    """Read a file or pipe. Raises PkgUpdateError `too-large` as soon as it exceeds the limit."""
    # A read allocates all that it asks for, which takes longer than reading a usual file.
    content = file.read(_USUAL_FILE_SIZE)
    check_size_limit(len(content), name)
    if len(content) == _USUAL_FILE_SIZE:
        content += file.read(LIMITS.max_file_size + 1 - len(content))
    check_size_limit(len(content), name)
    return content


def check_line_limit(content: bytes, name: str) -> None:
    """Raise PkgUpdateError `too-large` if a file has too many lines. Each costs memory to merge."""
    if len(content) > LIMITS.max_lines and content.count(b"\n") > LIMITS.max_lines:
        raise PkgUpdateError(
            "too-large",
            "a file has too many lines to be merged",
            where=Location(name),
            why=f"the limit is {LIMITS.max_lines:,} lines (setting maxLines)",
            hint="split the file, or raise the limit",
        )


def check_size_limit(size: int, name: str) -> None:
    """Raise PkgUpdateError `too-large` if a file is over the limit."""
    if size > LIMITS.max_file_size:
        raise PkgUpdateError(
            "too-large",
            "a file is too large to be merged",
            where=Location(name),
            why=f"the limit is {LIMITS.max_file_size:,} bytes (setting maxFileSize)",
        )
