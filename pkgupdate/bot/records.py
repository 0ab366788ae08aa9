"""What we record in the hidden lines of a pull request's description.

    <!-- pkgupdate-state: v=2 status=merging holds=label job=… packages=… from=… stop=… -->
    <!-- pkgupdate-versions: KEY KEY -->

The host is the only store. Releases before 0.5 wrote only the second line. Names and versions are
hashed, so that none of them can end the comment. 0.6 also wrote `notes=…`, which is ignored.
"""

import hashlib
import re
from collections.abc import Iterable, Sequence
from dataclasses import replace
from enum import StrEnum
from itertools import product
from posixpath import join, normpath
from typing import Final, NamedTuple

from pkgupdate.bot.hosts.host import LABELS, PullRequest
from pkgupdate.git.repository.commit import known_titles
from pkgupdate.planning.record import PackageRecord
from pkgupdate.planning.versions.answers import Arrival
from pkgupdate.report.report import Report, with_reason
from pkgupdate.report.title import RELEASE_TITLE, without_stage
from pkgupdate.upstream.versions import higher_version
from pkgupdate.util.subjects import without_prefix
from pkgupdate.verdict.decide import CLEAN, REVIEW
from pkgupdate.verdict.reasons import ReasonName

RETRY: Final = "[retry]"
"""In the title of a closed pull request, asks for its update again."""
_FORMAT: Final = "1"
_EXTENDED_FORMAT: Final = "2"
"""Written only if `stop` is set, so that 0.5 still reads all other pull requests."""
_VERSIONS: Final = re.compile(r"^<!-- pkgupdate-versions: ([0-9a-f ]+) -->\s*$", re.MULTILINE)
_STATE: Final = re.compile(r"^<!-- pkgupdate-state: ([\w=, -]+) -->\s*$", re.MULTILINE)
_REVERTED: Final = "an update from this version was merged before, and then reverted"


class Status(StrEnum):
    """What the last run made of a pull request."""

    UNKNOWN = "unknown"
    """It is from an earlier release, or someone rewrote its description."""
    MERGING = "merging"
    CLEAN = "clean"
    """It is clean, but we do not merge it."""
    REVIEW = "review"
    EDITED = "edited"
    PAUSED = "paused"
    OBSOLETE = "obsolete"

    @property
    def label(self) -> str:
        """The label that we give it."""
        is_clean = self in (Status.UNKNOWN, Status.MERGING, Status.CLEAN)
        return LABELS[CLEAN if is_clean else REVIEW]

    @property
    def may_be_merging(self) -> bool:
        """Whether we may have enabled its auto-merge. If not, only a person can have."""
        return self in (Status.UNKNOWN, Status.MERGING)


class Hold(StrEnum):
    """How a person objects to auto-merge."""

    DRAFT = "draft"
    LABEL = "label"
    CANCELLED = "cancelled"
    INHERITED = "inherited"
    """They objected to the pull request that this one replaces."""


class Record(NamedTuple):
    """The hidden lines.

    job: the key of the job's `branch` option; empty in a fleet.
    packages: the key of each package. versions: the key of each package's update.
    starts: the key of each version that the update leaves, including those of subpackages.
    own_stop: the key of the last cancellation of auto-merge that was no hold.
    """

    status: Status = Status.UNKNOWN
    holds: frozenset[Hold] = frozenset()
    job: str = ""
    packages: tuple[str, ...] = ()
    starts: tuple[str, ...] = ()
    versions: tuple[str, ...] = ()
    own_stop: str = ""


def key_of(*words: str) -> str:
    """Return the form in which a name or a version is recorded."""
    return hashlib.sha256("\0".join(words).encode("utf-8", "surrogateescape")).hexdigest()[:12]


def folder_key(folder: str, *words: str) -> str:
    """Return the key of a package, or of one of its versions. The root is empty or `.`."""
    return key_of(normpath(folder), *words)


def record_of(reports: Sequence[Report], job: str = "") -> Record:
    """Return the record of a pull request for these updates."""
    return Record(
        job=job,
        packages=tuple(folder_key(report.directory) for report in reports),
        starts=tuple(key for report in reports for key in _start_keys(report)),
        versions=tuple(_update_key(report, _moved_subpackages(report)) for report in reports),
    )


def read_record(request: PullRequest) -> Record:
    """Read the hidden lines. The last ones count, since upstream's text precedes them."""
    versions = tuple("".join(_VERSIONS.findall(request.body)[-1:]).split())
    words = "".join(_STATE.findall(request.body)[-1:]).split()
    fields = {name: value for name, _, value in (word.partition("=") for word in words)}
    is_readable = fields.get("v") in (_FORMAT, _EXTENDED_FORMAT)
    if not is_readable or fields.get("status") not in tuple(Status):
        return Record(_status_without_record(request), versions=versions)

    def values(name: str) -> tuple[str, ...]:
        return tuple(filter(None, fields.get(name, "").split(",")))

    holds = frozenset(hold for hold in Hold if hold in values("holds"))
    return Record(
        Status(fields["status"]),
        holds,
        job=fields.get("job", ""),
        packages=values("packages"),
        starts=values("from"),
        versions=versions,
        own_stop=fields.get("stop", ""),
    )


def _status_without_record(request: PullRequest) -> Status:
    """Earlier releases labelled a pull request only after they had withdrawn auto-merge."""
    needed_review = "\n**Verdict: review.**" in f"\n{request.body}"
    return Status.REVIEW if needed_review and LABELS[REVIEW] in request.labels else Status.UNKNOWN


def with_record(text: str, record: Record) -> str:
    """Append the hidden lines to a description."""
    fields = {
        "v": _EXTENDED_FORMAT if record.own_stop else _FORMAT,
        "status": record.status.value,
        "holds": ",".join(sorted(record.holds)),
        "job": record.job,
        "packages": ",".join(record.packages),
        "from": ",".join(record.starts),
        "stop": record.own_stop,
    }
    state = " ".join(f"{name}={value}" for name, value in fields.items() if value)
    versions = f"<!-- pkgupdate-versions: {' '.join(record.versions)} -->\n"
    return f"{text.rstrip()}\n\n<!-- pkgupdate-state: {state} -->\n" + (
        versions if record.versions else ""
    )


def without_record(body: str) -> str:
    """Return the visible part of a description."""
    return _STATE.sub("", _VERSIONS.sub("", body)).rstrip()


def declining_request(
    requests: Iterable[PullRequest], report: Report, former: Sequence[str] = ()
) -> PullRequest | None:
    """Return the pull request for exactly this update that a person closed without a merge.

    former: the addresses that the package had before it was moved.
    """
    forms = _at_each_address(report, former)
    same = [request for request in requests if any(_proposes(request, form) for form in forms)]
    if any(request.state == "open" for request in same):
        return None
    return next(filter(is_declined, same), None)


def is_declined(request: PullRequest) -> bool:
    """Return whether a person has closed a pull request without a merge."""
    is_closed_by_us = read_record(request).status is Status.OBSOLETE
    return request.state == "closed" and not is_closed_by_us and RETRY not in request.title


def merge_time(merged: Iterable[PullRequest], arrival: Arrival) -> int:
    """Return when the last pull request for a package's version was merged; 0 if none was."""
    key = key_of(arrival.address, arrival.ref)
    own = (r for r in merged if r.commit == arrival.commit or key in read_record(r).versions)
    return max((request.merged_at for request in own), default=0)


def with_revert_noted(
    requests: Iterable[PullRequest], report: Report, former: Sequence[str] = ()
) -> Report:
    """Add the fact that a package is back at a version that a merged update had left.

    Any later version brings back what was reverted. The fact ends when the package moves on.
    """
    merged = (request for request in requests if request.state == "merged")
    pairs = product(merged, _at_each_address(report, former))
    if any(_has_same_start(*pair) or _went_further(*pair) for pair in pairs):
        return with_reason(report, ReasonName.REVERTED, _REVERTED)
    return report


def _at_each_address(report: Report, former: Sequence[str]) -> list[Report]:
    """Keys and titles have the address at which an update was proposed."""
    return [report, *(replace(report, directory=address) for address in former)]


def _went_further(request: PullRequest, report: Report) -> bool:
    """Return whether the package is below a merged version, as after a partial rollback."""
    if _proposes(request, report):
        return True
    # The record has only hashes, which cannot be ordered.
    release = RELEASE_TITLE.search(request.title)
    merged = release["version"] if release else without_stage(request.title).rpartition(" to ")[2]
    present, packages = report.packages[0].from_ref, read_record(request).packages
    has_one_version = bool(release) or len(packages) == 1
    is_same_package = has_one_version and folder_key(report.directory) in packages
    return is_same_package and merged != present and higher_version(merged, present) == merged


def _has_same_start(request: PullRequest, report: Report) -> bool:
    if starts := read_record(request).starts:
        return not set(starts).isdisjoint(_start_keys(report))
    beginnings = (title.rpartition(" to ")[0] for title in known_titles(report))
    title = without_prefix(request.title)
    return any(" from " in start and title.startswith(f"{start} to ") for start in beginnings)


def _proposes(request: PullRequest, report: Report) -> bool:
    record, subpackages = read_record(request), _moved_subpackages(report)
    if not record.versions:  # someone rewrote the description
        release = RELEASE_TITLE.search(request.title)
        if release and request.state == "closed":  # whichever copies it had, a person said no
            return release["version"] == report.packages[0].to_ref
        title = without_stage(without_prefix(request.title))
        return _moves(report.packages[0]) and title in known_titles(report)
    if _update_key(report, subpackages) in record.versions:
        return True
    # The keys of earlier releases leave out subpackages, but their descriptions name the commits.
    is_earlier_key = not record.packages and _update_key(report, []) in record.versions
    return is_earlier_key and all(line.to_commit[:7] in request.body for line in subpackages)


def _moves(line: PackageRecord) -> bool:
    return (line.from_ref, line.from_commit) != (line.to_ref, line.to_commit)


def _moved_subpackages(report: Report) -> list[PackageRecord]:
    return list(filter(_moves, report.packages[1:]))


def _old_and_new(line: PackageRecord) -> tuple[str, str]:
    # A branch keeps its name, so each of its commits is another version.
    if line.from_ref == line.to_ref:
        return line.from_commit, line.to_commit
    return line.from_ref, line.to_ref


def _update_key(report: Report, subpackages: Iterable[PackageRecord]) -> str:
    words = [report.directory, _old_and_new(report.packages[0])[1]]
    for line in subpackages:
        words += [line.directory, _old_and_new(line)[1]]
    return key_of(*words)


def _start_keys(report: Report) -> list[str]:
    return [_start_key(report, line) for line in filter(_moves, report.packages)]


def _start_key(report: Report, line: PackageRecord) -> str:
    return folder_key(join(report.directory, line.directory), _old_and_new(line)[0])
