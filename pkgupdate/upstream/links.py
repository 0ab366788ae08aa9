"""Resolve symlinks inside one commit. Nothing outside the repository can be reached."""

import os
from typing import TYPE_CHECKING, Final

if TYPE_CHECKING:
    from pkgupdate.upstream.repository import Upstream

MAX_LINKS: Final = 40
"""Linux gives up on a path after this many links, too."""


def real_path(upstream: Upstream, commit: str, path: str) -> str | None:
    """Return the file or folder that a path leads to, without any link in it.

    Returns None if it leaves the repository, loops, is missing or is in a submodule.
    """
    resolved: list[str] = []
    pending = path.split("/")
    links = 0
    while pending:
        name = pending.pop(0)
        if name in ("", "."):
            continue
        if name == "..":
            if not resolved:
                return None
            resolved.pop()
            continue
        if name.lower() == ".git" or not name.isprintable():
            return None
        target = upstream.link_target(commit, "/" + "/".join([*resolved, name]))
        if target is None:
            resolved.append(name)
            continue
        links += 1
        if links > MAX_LINKS or target.startswith(b"/"):
            return None
        pending[:0] = os.fsdecode(target).split("/")
    result = "/" + "/".join(resolved)
    return result if upstream.content_id(commit, result) else None
