"""Write crash logs that are safe to share."""

import platform
import sys
import traceback
from collections.abc import Sequence
from datetime import UTC, datetime
from pathlib import Path

from pkgupdate import __version__
from pkgupdate.util.regex import regex

_OPTION = regex(r"(--?[\w-]+)=?.*")


def write_crash_log(error: BaseException, arguments: Sequence[str]) -> Path | None:
    """Write the log to the state folder; return its path, or None on failure."""
    from pkgupdate.journal.state import user_state_directory

    now = datetime.now(UTC)
    path = user_state_directory() / "logs" / f"fault-{now:%Y%m%dT%H%M%S%f}.log"
    try:
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(crash_text(error, arguments), encoding="utf-8")
        path.chmod(0o600)
    except OSError:
        return None
    return path


def crash_text(error: BaseException, arguments: Sequence[str]) -> str:
    """Format the version, option names and traceback.

    Argument values, variables and exception messages (except the operating system's) are omitted,
    because they may contain package contents.
    """
    options = [_OPTION.sub(r"\1", a) if a.startswith("-") else "…" for a in arguments]
    system = f"{platform.system()} {platform.release()} {platform.machine()}"
    lines = [
        f"pkgupdate {__version__}, Python {platform.python_version()}, {system}",
        f"arguments: {' '.join(options)}",
        f"encoding: {sys.getfilesystemencoding()}",
        "",
    ]
    seen: BaseException | None = error
    while seen is not None:
        reason = f": {seen.strerror}" if isinstance(seen, OSError) and seen.strerror else ""
        lines.append(type(seen).__name__ + reason)
        frames = traceback.extract_tb(seen.__traceback__)
        lines += [f"  {_shorten_path(f.filename)}:{f.lineno} {f.name}: {f.line}" for f in frames]
        seen = seen.__cause__ or seen.__context__
    return "\n".join(lines) + "\n"


def _shorten_path(filename: str) -> str:
    """Drop the leading folders of a path, which may contain a user name."""
    parts = Path(filename).parts
    return "/".join(parts[-3:])
