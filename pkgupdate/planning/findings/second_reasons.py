"""Keep `not-routine` for the changes that are deployed, and that nothing else reports."""

from __future__ import annotations

from collections.abc import Iterable, Set

from pkgupdate.field_paths import Path
from pkgupdate.merge.decisions import Decision
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.verdict.reasons import ReasonName


def with_findings_of_builds(
    of_files: Iterable[MergeWarning], of_builds: Iterable[MergeWarning], built_files: Set[str]
) -> list[MergeWarning]:
    """Combine the reasons. built_files: those of which the builds show all that is deployed."""
    kept = [r for r in of_files if r.check != ReasonName.NOT_ROUTINE or r.file not in built_files]
    # A build repeats what its files already showed.
    known = {(reason.check, reason.file) for reason in kept}
    return [*kept, *(reason for reason in of_builds if (reason.check, reason.file) not in known)]


def without_second_reasons(
    reasons: Iterable[MergeWarning], decisions: Iterable[Decision], warnings: Iterable[MergeWarning]
) -> tuple[MergeWarning, ...]:
    """Drop `not-routine` for the fields that have an open collision or a warning."""
    reported = [(d.resource or d.file, _fields(d.path)) for d in decisions if d.is_unsettled]
    reported += [(w.resource or w.file, _fields(w.path)) for w in warnings if w.path]

    def is_reported(reason: MergeWarning) -> bool:
        place, fields = reason.resource or reason.file, _fields(reason.path)
        return any(place == other and fields[: len(start)] == start for other, start in reported)

    return tuple(r for r in reasons if r.check != ReasonName.NOT_ROUTINE or not is_reported(r))


def _fields(path: Path) -> tuple[str, ...]:
    """The merge addresses list items differently. The update needs a review in any case."""
    return tuple(segment for segment in path if isinstance(segment, str))
