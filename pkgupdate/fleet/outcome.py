"""What became of each package of a fleet, in a form that travels between processes."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from enum import StrEnum
from typing import TYPE_CHECKING, Any

from pkgupdate.errors import PkgUpdateError
from pkgupdate.kptfile.kptfile import address_of
from pkgupdate.merge.decisions import Kind
from pkgupdate.report.as_json import error_data
from pkgupdate.report.report import NAMES

if TYPE_CHECKING:
    from pkgupdate.fleet.inventory import Member
    from pkgupdate.fleet.survey import Fork
    from pkgupdate.review.page import PackagePage
    from pkgupdate.upstream.refs import Resolved

_COUNT_KEYS = NAMES | {Kind.APPLIED: "arrived"}
"""The keys of `counts` in a FleetReport, which must stay stable."""


class State(StrEnum):
    """Where a package stands with its update."""

    FAILED = "failed"
    REFUSED = "to be decided"
    """It has collisions that a policy leaves to people."""
    TAKEN_OVER = "taken over"
    """A person has pushed to the branch; it is left alone."""
    PLANNED = "to hand in"
    HANDED_IN = "handed in"
    IN_REVIEW = "in review"
    """It was handed in before, and nothing has changed since."""
    WAITING = "waiting"
    """For an earlier wave, the update of the package around it, or a run that hands it in."""
    CURRENT = "up to date"


@dataclass(frozen=True, slots=True)
class Outcome:
    """What became of one package.

    repository: without credentials. directory: empty for the top. upstream: its address there.
    base: the branch that it is to land in; is_default: the repository's own choice? files: that
    change. counts: decisions of the merge by their kinds. branch: what was, or would be, pushed.
    details: what arrives and collides, for people; page: with the documents. answer:
    what the command or the server said, most often the address of the request. taken_over: branches
    and reviews of the package that people have pushed to.
    """

    repository: str
    directory: str
    state: State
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


def new_outcome(member: Member, fork: Fork, target: Resolved | None) -> Outcome:
    """What is known of a package before anything is done.

    It counts as failed until something else is said. Where a branch is followed that has moved,
    commits tell from where to where it goes.
    """
    follows, lock = fork.follows, fork.lock
    old = (lock.ref or lock.commit) if lock else ""
    new = target.ref if target else ""
    if lock and target and old == new and not target.commit.startswith(lock.commit):
        old, new = lock.commit, target.commit
    upstream = address_of(follows._replace(ref="")) if follows else ""
    return Outcome(member.name, fork.directory, State.FAILED, upstream, old, new)


def place_of(outcome: Outcome) -> tuple[str, str, str]:
    """By what outcomes are sorted: they come as they are done."""
    return outcome.repository, outcome.base, outcome.directory


def exit_code(outcomes: Iterable[Outcome]) -> int:
    """0 if all is well, 1 if people have to look at a package, else that of the worst error."""
    return max(
        (
            o.error.exit_code
            if o.error and o.state is not State.REFUSED
            else int(o.state is State.REFUSED or bool(o.taken_over))
            for o in outcomes
        ),
        default=0,
    )


def total(outcomes: Iterable[Outcome]) -> Counter[State]:
    """How many packages are in which state, the most urgent first."""
    numbers = Counter(outcome.state for outcome in outcomes)
    return Counter({state: numbers[state] for state in State if numbers[state]})


def outcome_data(outcome: Outcome) -> dict[str, Any]:
    """The outcome for machines; nothing in it is secret."""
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
        "error": error_data(outcome.error),
    }
