"""Distinguish a file that the user may not read from one that does not exist."""

import os


def is_denied(path: str | os.PathLike[str]) -> bool:
    """Return whether the permissions of a file, or of a folder above it, forbid reading it."""
    if os.access(path, os.R_OK):  # this spares most files an `open`
        return False
    try:
        os.close(os.open(path, os.O_RDONLY | os.O_NONBLOCK))
    except OSError as error:
        return isinstance(error, PermissionError)
    return False
