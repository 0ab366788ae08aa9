"""The per-user directories for settings, caches and journals."""

from pathlib import Path
from typing import Literal

from pkgupdate.errors import PkgUpdateError


def no_home_error() -> PkgUpdateError:
    """Return the error for a user without a home folder, as in a container that has no
    /etc/passwd.
    """
    return PkgUpdateError(
        "no-home",
        "cannot find your home directory",
        why="HOME is not set, and the user database has no entry for you",
        hint="set HOME to a writable directory",
    )


def user_folder(kind: Literal["cache", "config", "state"]) -> Path:
    """Return the user's directory of this kind. Raises PkgUpdateError `no-home`."""
    import platformdirs

    try:
        return getattr(platformdirs, f"user_{kind}_path")("pkgupdate")  # type: ignore[no-any-return]
    except RuntimeError as error:
        raise no_home_error() from error
