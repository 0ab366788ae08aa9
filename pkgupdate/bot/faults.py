"""Report a bug in one update, so that the other updates can continue."""

import traceback
from pathlib import Path

from pkgupdate.advice import PKG, REF, command
from pkgupdate.errors import PkgUpdateError


def error_without_message(error: Exception) -> PkgUpdateError:
    """Convert an exception to a reportable error, omitting a message that might hold secrets."""
    if isinstance(error, PkgUpdateError):
        return error
    frame = traceback.extract_tb(error.__traceback__)[-1:]
    places = ", ".join(f"{Path(place.filename).name}:{place.lineno}" for place in frame)
    return PkgUpdateError(
        "worker-fault",
        f"internal error: unexpected {type(error).__name__}",
        why=f"in {places}",
        hint=f"run `{command('update', PKG, ref=REF)}` in a clone to get a crash log",
    )
