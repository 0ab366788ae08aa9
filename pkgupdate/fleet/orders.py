"""The work that is sent to a worker, and the updates that it prepares."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from enum import IntEnum
from typing import TYPE_CHECKING, Any, NamedTuple

if TYPE_CHECKING:
    from pkgupdate.bot.seal import RequestPurpose
    from pkgupdate.fleet.inventory import HandIn, Member
    from pkgupdate.fleet.outcome import PackageOutcome
    from pkgupdate.fleet.requests import Request
    from pkgupdate.fleet.survey import Fork
    from pkgupdate.planning.versions.answers import VersionChoice
    from pkgupdate.report.report import Report
    from pkgupdate.upstream.downstream import CommitDraft
    from pkgupdate.upstream.refs import ResolvedRef

type Needs = Mapping[str, Sequence[tuple[str, str]]]
"""The commits and directories that a run reads, by upstream."""


class Detail(IntEnum):
    """How much an outcome contains besides counts."""

    NOTHING = 0
    TEXT = 1
    """The text report."""
    POSTED = 2
    """The same without the team's own words, for Markdown."""
    DOCUMENTS = 3
    """The text report and the changed documents."""


class Order(NamedTuple):
    """An update to prepare.

    number: the package's index in the run.
    plan: a hash of the update's inputs.
    policy: the text of the group's policy.
    branch, change: the full branch name (a review's topic) and the Gerrit Change-Id.
    present: the existing request for the same purpose.
    pending: the commit of an expired `PENDING` marker.
    is_busy: another run holds the marker.
    refreshes: the pull request exists and needs a new description.
    choice: the target, and what the update records about it.
    others: the package's other branches that are not merged.
    """

    number: int
    fork: Fork
    choice: VersionChoice
    plan: str
    policy: str
    hand_in: HandIn
    purpose: RequestPurpose
    branch: str
    change: str
    present: Request | None = None
    pending: str = ""
    is_busy: bool = False
    refreshes: bool = False
    others: tuple[Request, ...] = ()

    @property
    def target(self) -> ResolvedRef:
        """The version to update to."""
        return self.choice.target

    @property
    def branch_name(self) -> str:
        """The branch without `refs/heads/`."""
        return self.branch.removeprefix("refs/heads/")

    @property
    def is_open(self) -> bool:
        """Whether the update was submitted and has not been merged."""
        return self.present is not None and not self.present.has_landed

    @property
    def replaces_open_request(self) -> bool:
        """Whether an open, sealed request was built from other inputs."""
        present = self.present
        return present is not None and self.is_open and present.plan not in ("", self.plan)


class Batch(NamedTuple):
    """The orders for one repository.

    author, committer: Git identities, with the date.
    width: the line width of text reports.
    """

    run: str
    member: Member
    base: str
    tip: str
    orders: Sequence[Order]
    needs: Needs
    flags: Mapping[str, Any]
    author: str
    committer: str
    dry_run: bool
    detail: Detail
    width: int


@dataclass(frozen=True, slots=True)
class Prepared:
    """A merged update. `drafts` are its commits, oldest first."""

    order: Order
    outcome: PackageOutcome
    report: Report
    drafts: Sequence[CommitDraft] = ()
