"""Divide the way to the newest release into steps of one minor version."""

from collections.abc import Sequence
from contextlib import suppress
from typing import TYPE_CHECKING

from pkgupdate.errors import UpstreamError
from pkgupdate.planning.versions.version_range import minor_version

if TYPE_CHECKING:
    from pkgupdate.kptfile.kptfile import LockSection
    from pkgupdate.upstream.refs import ResolvedRef
    from pkgupdate.upstream.repository import Upstream


def minor_steps(candidates: Sequence[ResolvedRef], present: str) -> list[ResolvedRef]:
    """Return the last patch of each later minor version, in the reverse order of `candidates`."""
    start = minor_version(present)
    last_patches = {minor_version(c.ref): c for c in reversed(candidates)}
    return [patch for minor, patch in last_patches.items() if start and minor > start]


def steps_that_change_files(
    upstream: Upstream, lock: LockSection, steps: Sequence[ResolvedRef], paths: Sequence[str]
) -> list[ResolvedRef]:
    """Leave out each step that has the same `paths` as the one before it. The last one stays."""
    if len(steps) < 2 or not paths:
        return list(steps)
    with suppress(UpstreamError):  # then no step is known to be empty
        commits = [upstream.locked_commit(lock.commit), *(step.commit for step in steps)]
        upstream.fetch_trees(commits)
        contents = [_content(upstream, commit, commits[0], paths) for commit in commits]
        pairs = zip(steps[:-1], contents, contents[1:], strict=False)
        return [*(step for step, old, new in pairs if old is None or old != new), steps[-1]]
    return list(steps)


def _content(
    upstream: Upstream, commit: str, locked: str, paths: Sequence[str]
) -> list[str] | None:
    """Return the object ids of some paths; None if they do not show all that an update takes."""
    ids = []
    for path in paths:
        own_path = upstream.release_path(commit, path, locked) or path
        ids.append(upstream.content_id(commit, own_path))
        if not ids[-1] or any(e.kind == "link" for e in upstream.tree(commit, own_path).values()):
            return None
    return ids
