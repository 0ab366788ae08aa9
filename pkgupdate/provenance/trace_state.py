"""The traced state of a package after a commit, and its cache format."""

from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from pkgupdate.kptfile.kptfile import LockSection
from pkgupdate.merge.origin import Origin, ValueSource
from pkgupdate.package.load.resource import Resource
from pkgupdate.package.model.identity import Identity
from pkgupdate.provenance.history_cache import HistoryCache
from pkgupdate.provenance.line_changes import LineChange
from pkgupdate.provenance.marks import Marks
from pkgupdate.provenance.steps import Blob

_KIND = "trace"


@dataclass(slots=True)
class TracedFile:
    """A file with marks for each document, or one mark for the entire file.

    documents: None until they are read; a non-YAML file has none.
    later: deferred line changes, oldest first, which `load_documents` applies to the marks.
    """

    blob: Blob
    marks: Marks = 0
    documents: list[Resource] | None = None
    later: list[LineChange] = field(default_factory=list)


@dataclass(slots=True)
class Trace:
    """The origins of a package's values after a commit.

    locks: the current lock of each package, by directory.
    origins: the table that marks index into.
    versions: every lock in the history, by upstream commit.
    gone: the origin of each resource deletion, by `resource_key`.
    names: the upstream path and identity of locally renamed resources, by `resource_key`.
    unknown: upstream versions that can no longer be fetched; their values count as local.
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
    """Return the cached trace of the latest of these commits, or an empty trace."""
    for data in HistoryCache(root, _KIND).entries_newest_first(commits):
        with suppress(ValueError, KeyError, TypeError):
            return read_trace(data)
    return Trace()


def cache_trace(root: Path, trace: Trace) -> None:
    """Cache a trace, unless part of the history was unavailable."""
    if not trace.unknown and not any(origin.is_oldest for origin in trace.origins):
        HistoryCache(root, _KIND).store(trace.commit, serialize_trace(trace))


def serialize_trace(trace: Trace) -> dict[str, Any]:
    """Serialize a trace."""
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
    """Deserialize a trace. Raises ValueError, KeyError or TypeError for malformed data."""
    return Trace(
        data["commit"],
        {
            path: TracedFile(Blob(*blob), marks, later=[LineChange(*change) for change in later])
            for path, (*blob, marks, later) in data["files"].items()
        },
        {directory: LockSection(*lock) for directory, lock in data["locks"].items()},
        [Origin(ValueSource(source), *rest) for source, *rest in data["origins"]],
        {commit: LockSection(*lock) for commit, lock in data["versions"].items()},
        data["gone"],
        names={name: (path, Identity(*them)) for name, (path, them) in data["names"].items()},
    )
