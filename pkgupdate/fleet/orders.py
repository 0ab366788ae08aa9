"""What a worker is told to do in a repository, and what it has made."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from enum import IntEnum
from typing import TYPE_CHECKING, Any, NamedTuple, TypeAlias

if TYPE_CHECKING:
    from pkgupdate.fleet.inventory import HandIn, Member
    from pkgupdate.fleet.outcome import Outcome
    from pkgupdate.fleet.requests import Purpose, Request
    from pkgupdate.fleet.survey import Fork
    from pkgupdate.report.report import Report
    from pkgupdate.upstream.downstream import Draft
    from pkgupdate.upstream.refs import Resolved

Needs: TypeAlias = Mapping[str, Sequence[tuple[str, str]]]
"""What of each upstream the whole run reads: commits, and directories in them."""


class Detail(IntEnum):
    """How much of an update is told beside its figures."""

    NOTHING = 0
    TEXT = 1
    """What arrives and collides, as a report tells it."""
    DOCUMENTS = 2
    """The same, and the changed documents."""


class Order(NamedTuple):
    """An update that is to be made. number: of the package in the run.

    plan: names what it is worked out from. policy: of the group. branch: its full name, also where
    there is none but a review, with this change (`change_id`). present: the request that it
    replaces. pending: the commit of the ref that says that its command has to be run. is_busy: is
    another run at that?
    """

    number: int
    fork: Fork
    target: Resolved
    plan: str
    policy: str
    hand_in: HandIn
    purpose: Purpose
    branch: str
    change: str
    present: Request | None = None
    pending: str = ""
    is_busy: bool = False
    refreshes: bool = False

    @property
    def branch_name(self) -> str:
        """As people call it."""
        return self.branch.removeprefix("refs/heads/")

    @property
    def is_open(self) -> bool:
        """Is there a request for it, as far as anybody knows?"""
        return self.present is not None and not self.present.has_landed

    @property
    def is_replacing(self) -> bool:
        """Is one of ours open that was worked out from something else? It may come to the same."""
        present = self.present
        return present is not None and self.is_open and present.plan not in ("", self.plan)


class Batch(NamedTuple):
    """The orders for one repository.

    author, committer: of the commits, with the date. width: of the text in which `detail` is told.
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
class Made:
    """An update as it was worked out. drafts: its commits, each on top of the one before."""

    order: Order
    outcome: Outcome
    report: Report
    drafts: Sequence[Draft] = ()
