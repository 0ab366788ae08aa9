"""The result for each package of a fleet, in a form that can be pickled."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any

from pkgupdate.bot.states import BLOCKED, UpdateState
from pkgupdate.errors import PkgUpdateError
from pkgupdate.kptfile.kptfile import format_upstream
from pkgupdate.merge.decisions import Kind
from pkgupdate.report.as_json import error_json
from pkgupdate.report.report import NAMES

if TYPE_CHECKING:
    from pkgupdate.fleet.inventory import Member
    from pkgupdate.fleet.survey import Fork
    from pkgupdate.review.page import PackagePage
    from pkgupdate.upstream.refs import ResolvedRef
    from pkgupdate.verdict.decide import UpdateVerdict

_COUNT_KEYS = NAMES | {Kind.APPLIED: "arrived"}
"""The keys of `counts` in a FleetReport, which must stay stable."""


@dataclass(frozen=True, slots=True)
class PackageOutcome:
    """The result for one package.

    repository, upstream: addresses without credentials.
    directory: empty for the repository root.
    base, is_default: the target branch, and whether it is the default branch.
    files, counts: the number of changed files, and of decisions by kind.
    branch: the update branch, pushed or planned.
    details, page: the report as text, and with the changed documents.
    answer: the last URL that the command printed, usually the pull request's.
    taken_over: the package's branches and reviews that people have pushed to.
    verdict: None if this run did not merge the package. note: what else the user should know.
    """

    repository: str
    directory: str
    state: UpdateState
    upstream: str = ""
    from_ref: str = ""
    to_ref: str = ""
    base: str = ""
    is_default: bool = True
    files: int = 0
    counts: Mapping[Kind, int] = field(default_factory=dict)
    branch: str = ""
    details: str = ""
    page: PackagePage | None = None
    answer: str = ""
    taken_over: tuple[str, ...] = ()
    error: PkgUpdateError | None = None
    verdict: UpdateVerdict | None = None
    note: str = ""
    findings: Mapping[tuple[str, ...], str] = field(default_factory=dict)
    """With `details`, the text of each collision and warning; see `text_findings`."""
    is_undecided: bool = False
    """The policy refuses a collision or warning, which a pull request leaves to a person."""
    is_blocked: bool = False

    @property
    def result(self) -> str:
        """Its state in words for people."""
        return BLOCKED if self.is_blocked else self.state.value


def new_outcome(member: Member, fork: Fork, target: ResolvedRef | None) -> PackageOutcome:
    """Return a package's initial outcome, which is `FAILED`.

    If the ref stays the same, as for a branch, commits serve as the versions.
    """
    follows, lock = fork.follows, fork.followed.lock if fork.followed else fork.lock
    old = (lock.ref or lock.commit) if lock else ""
    new = target.ref if target else ""
    if lock and target and old == new and not target.commit.startswith(lock.commit):
        old, new = lock.commit, target.commit
    upstream = format_upstream(follows._replace(ref="")) if follows else ""
    return PackageOutcome(member.name, fork.directory, UpdateState.FAILED, upstream, old, new)


def outcome_sort_key(outcome: PackageOutcome) -> tuple[str, str, str]:
    """Return the sort key of an outcome."""
    return outcome.repository, outcome.base, outcome.directory


def exit_code(outcomes: Iterable[PackageOutcome]) -> int:
    """Return the highest exit code of any error, else 1 if a package needs attention, else 0."""
    return max(
        (
            o.error.exit_code
            if o.error and o.state is not UpdateState.REFUSED
            else int(o.state is UpdateState.REFUSED or bool(o.taken_over))
            for o in outcomes
        ),
        default=0,
    )


def outcome_json(outcome: PackageOutcome) -> dict[str, Any]:
    """Return an outcome as JSON data, without secrets."""
    return {
        "repository": outcome.repository,
        "directory": outcome.directory,
        "state": outcome.state.value,
        "upstream": outcome.upstream,
        "from": outcome.from_ref,
        "to": outcome.to_ref,
        "files": outcome.files,
        "counts": {name: outcome.counts.get(kind, 0) for kind, name in _COUNT_KEYS.items()},
        "base": outcome.base,
        "branch": outcome.branch,
        "answer": outcome.answer,
        "takenOver": list(outcome.taken_over),
        "error": error_json(outcome.error),
        "verdict": outcome.verdict.to_json() if outcome.verdict else None,
        "note": outcome.note,
    }
