"""The verdict: whether an update is clean or needs a review. Every front end asks this module."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from typing import TYPE_CHECKING, Any, Final, NamedTuple

from pkgupdate.merge.decisions import Kind
from pkgupdate.merge.warnings import MAJOR_VERSION, NEW_PRIVILEGES, NOT_CHECKED
from pkgupdate.report.display import count
from pkgupdate.report.report import (
    PackageLine,
    PackageReport,
    Report,
    counts_line,
    has_nothing_to_do,
)
from pkgupdate.secrets.printable import printable
from pkgupdate.upstream.refs import is_commit_id
from pkgupdate.upstream.versions import parse_version

if TYPE_CHECKING:
    from pkgupdate.errors import PkgUpdateError

CLEAN: Final = "clean"
REVIEW: Final = "review"
COLLISION: Final = "collision"
WARNING: Final = "warning"
ERROR: Final = "error"
_UPDATE_COMMANDS: Final = ("update", "plan", "apply", "fn")
_UNVERIFIED_BUILDS: Final = ("skipped", "broken")


class Reason(NamedTuple):
    """One reason for a review.

    package: the directory of the package; empty for the root of the report.
    file, resource: as in a warning; empty if the reason is about the whole package.
    """

    name: str
    message: str
    package: str = ""
    file: str = ""
    resource: str = ""

    @property
    def text(self) -> str:
        """The location and the message on one line."""
        where = self.resource or self.file
        return printable(": ".join(filter(None, (self.package, where, self.message))))


class UpdateVerdict(NamedTuple):
    """An update is clean if there is no reason to review it."""

    reasons: tuple[Reason, ...] = ()

    @property
    def status(self) -> str:
        """`clean` or `review`."""
        return REVIEW if self.reasons else CLEAN

    @property
    def names(self) -> list[str]:
        """The distinct names of the reasons."""
        return list(dict.fromkeys(reason.name for reason in self.reasons))

    @property
    def text(self) -> str:
        """``clean``, or ``review (collision, major-version)``."""
        return f"{REVIEW} ({', '.join(self.names)})" if self.reasons else CLEAN

    @property
    def sentence(self) -> str:
        """The end of a summary line."""
        return f"Verdict: {self.text}."

    def of_package(self, directory: str) -> UpdateVerdict:
        """Return the verdict of one package, without its subpackages."""
        return UpdateVerdict(
            tuple(reason for reason in self.reasons if reason.package == directory)
        )

    def to_json(self) -> dict[str, Any]:
        """Return the verdict as plain data."""
        return {"status": self.status, "reasons": [reason._asdict() for reason in self.reasons]}


def has_verdict(report: Report) -> bool:
    """Return whether a report is about an update, unlike those of `get` or `render`."""
    return report.command in _UPDATE_COMMANDS and bool(report.packages)


def decide_verdict(report: Report) -> UpdateVerdict:
    """Return the verdict of an update. It depends on nothing but the report."""
    reasons = [*_collision_reasons(report), *_warning_reasons(report)]
    for finding in report.review_reasons:
        package = _owning_package(finding.file, report.packages)
        reasons.append(
            Reason(finding.check, finding.message, package, finding.file, finding.resource)
        )
    # If the policy ignores the warning, a failed build has still checked nothing.
    warns_of_failure = any(warning.check == "build-failed" for warning in report.warnings)
    for build in report.builds:
        is_silent_failure = build.status == "failed" and not warns_of_failure
        if build.status in _UNVERIFIED_BUILDS or is_silent_failure:
            reasons.append(Reason(NOT_CHECKED, f"build {build.report_line}"))
    for line in filter(_changes_major_version, report.packages):
        reasons.append(Reason(MAJOR_VERSION, f"{line.from_ref} → {line.to_ref}", line.directory))
    for line in filter(_may_change_major_version, report.packages):
        message = f"{line.to_ref} may be a major version, since the package was at a commit"
        reasons.append(Reason(MAJOR_VERSION, message, line.directory))
    return UpdateVerdict(tuple(reason for reason in reasons if reason.name not in report.waived))


def verdict_of_outcome(report: Report | None, error: PkgUpdateError | None) -> UpdateVerdict:
    """Return the verdict of an update that may have failed. A failure is never clean."""
    reasons = decide_verdict(report).reasons if report else ()
    if error:
        reasons += (Reason(ERROR, f"error[{error.code}]"),)
    return UpdateVerdict(reasons)


def verdict_of_run(packages: Sequence[PackageReport]) -> UpdateVerdict | None:
    """Return the verdict of several updates; None if the reports are about something else."""
    if not all(has_verdict(package.report) for package in packages if package.report):
        return None
    return combine_verdicts(
        (package.folder, verdict_of_outcome(package.report, package.error)) for package in packages
    )


def combine_verdicts(verdicts: Iterable[tuple[str, UpdateVerdict]]) -> UpdateVerdict:
    """Combine the verdicts of packages, each given with its folder."""
    reasons = []
    for folder, verdict in verdicts:
        for reason in verdict.reasons:
            package = f"{folder}/{reason.package}" if reason.package else folder
            reasons.append(reason._replace(package=package))
    return UpdateVerdict(tuple(reasons))


def summary_line(report: Report) -> str:
    """Summarize the report in one line, which ends with the verdict of an update."""
    if shows_verdict(report):
        return f"{counts_line(report)} {decide_verdict(report).sentence}"
    return counts_line(report)


def shows_verdict(report: Report) -> bool:
    """Return whether the report is about an update that had something to do."""
    return has_verdict(report) and not has_nothing_to_do(report)


def review_lines(verdict: UpdateVerdict) -> Iterator[str]:
    """Yield the new privileges. A text report shows every other reason elsewhere."""
    for reason in verdict.reasons:
        if reason.name == NEW_PRIVILEGES:
            yield f"new privileges: {reason.text}"


def _collision_reasons(report: Report) -> Iterator[Reason]:
    collisions = Counter(
        _owning_package(item.decision.file, report.packages)
        for item in report.items_of_kind(Kind.COLLISION)
    )
    if report.totals and report.totals[Kind.COLLISION]:  # such a report has no items
        collisions[""] = report.totals[Kind.COLLISION]
    for package, number in collisions.items():
        yield Reason(COLLISION, count(number, "collision"), package)


def _warning_reasons(report: Report) -> Iterator[Reason]:
    warnings = Counter(
        (_owning_package(warning.file, report.packages), warning.check)
        for warning in report.warnings
    )
    for (package, check), number in warnings.items():
        yield Reason(WARNING, f"{check} ({number})" if number > 1 else check, package)


def _owning_package(file: str, packages: Sequence[PackageLine]) -> str:
    around = [line.directory for line in packages if file.startswith(f"{line.directory}/")]
    return max(around, key=len, default="")


def _may_change_major_version(package: PackageLine) -> bool:
    """Return whether it moves from a commit, whose version is unknown, to a later release."""
    if package.from_commit == package.to_commit or is_commit_id(package.to_ref):
        return False
    new = parse_version(package.to_ref)
    return is_commit_id(package.from_ref) and new is not None and not new.is_date


def _changes_major_version(package: PackageLine) -> bool:
    """Return whether the first number changes. In a date, that number promises nothing."""
    if is_commit_id(package.from_ref) or is_commit_id(package.to_ref):
        return False
    old, new = parse_version(package.from_ref), parse_version(package.to_ref)
    if old is None or new is None or (old.is_date and new.is_date):
        return False
    return old.numbers[0] != new.numbers[0]
