"""What is known of the values of a package after a commit, and kept for the next run."""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from pkgupdate.kptfile.kptfile import LockSection
from pkgupdate.merge.origin import Origin, Source
from pkgupdate.package.load.identity import Identity
from pkgupdate.package.load.resource import Resource
from pkgupdate.provenance.kept import Kept
from pkgupdate.provenance.line_changes import LineChange
from pkgupdate.provenance.marks import Marks
from pkgupdate.provenance.steps import Blob

_KIND = "trace"


@dataclass(slots=True)
class TracedFile:
    """A file with a mark for each of its documents, or one for all of it.

    documents: None if nobody asked for them yet; a file that is no YAML has none.
    later: what changed after the marks were made, the oldest first, until `Tracer.load`.
    """

    blob: Blob
    marks: Marks = 0
    documents: list[Resource] | None = None
    later: list[LineChange] = field(default_factory=list)


@dataclass(slots=True)
class Trace:
    """What is known after a commit.

    locks: what was fetched last, by the directory of the package. origins: what marks stand for.
    versions: all that was ever fetched, by upstream's commit.
    gone: who deleted a resource, by `gone_key`.
    names: what upstream calls resources that are called otherwise here, by `gone_key`.
    unknown: what was fetched once and cannot be had any more; what it brought counts as local.
    """

    commit: str = ""
    files: dict[str, TracedFile] = field(default_factory=dict)
    locks: dict[str, LockSection] = field(default_factory=dict)
    origins: list[Origin] = field(default_factory=list)
    versions: dict[str, LockSection] = field(default_factory=dict)
    gone: dict[str, int] = field(default_factory=dict)
    names: dict[str, tuple[str, Identity | None]] = field(default_factory=dict)
    unknown: list[str] = field(default_factory=list)


def newest_trace(root: Path, commits: Sequence[str]) -> Trace:
    """The trace that goes furthest along these commits, an empty one if there is none."""
    for data in Kept(root, _KIND).newest_first(commits):
        with suppress(ValueError, KeyError, TypeError):
            return read_trace(data)
    return Trace()


def keep_trace(root: Path, trace: Trace) -> None:
    """Keep a trace, if it tells all that there is to know."""
    if not trace.unknown and not any(origin.is_oldest for origin in trace.origins):
        Kept(root, _KIND).keep(trace.commit, trace_data(trace))


def trace_data(trace: Trace) -> dict[str, Any]:
    """The trace as plain data."""
    return {
        "commit": trace.commit,
        "files": {path: [*file.blob, file.marks, file.later] for path, file in trace.files.items()},
        "locks": trace.locks,
        "versions": trace.versions,
        "origins": trace.origins,
        "gone": trace.gone,
        "names": trace.names,
    }


def read_trace(data: dict[str, Any]) -> Trace:
    """The trace in such data. Raises ValueError, KeyError, TypeError for other data."""
    return Trace(
        data["commit"],
        {
            path: TracedFile(Blob(*blob), marks, later=[LineChange(*change) for change in later])
            for path, (*blob, marks, later) in data["files"].items()
        },
        {directory: LockSection(*lock) for directory, lock in data["locks"].items()},
        [Origin(Source(source), *rest) for source, *rest in data["origins"]],
        {commit: LockSection(*lock) for commit, lock in data["versions"].items()},
        data["gone"],
        names={name: (path, Identity(*them)) for name, (path, them) in data["names"].items()},
    )
