"""The rules for an update's pull request: decline, push, label and auto-merge.

The host is the only record. A run that was interrupted at any point can simply be repeated.
"""

from __future__ import annotations

import hashlib
import re
from collections.abc import Callable, Collection, Sequence
from contextlib import suppress
from typing import TYPE_CHECKING, Any, Final, NamedTuple

from pkgupdate.bot.hosts.host import LABELS, Description, Host, PullRequest
from pkgupdate.errors import PkgUpdateError
from pkgupdate.git.commit import commit_title
from pkgupdate.report.report import Report, with_reason
from pkgupdate.verdict.decide import CLEAN, REVIEW, UpdateVerdict
from pkgupdate.verdict.reasons import ReasonName

if TYPE_CHECKING:
    from pkgupdate.settings.config import Config

RETRY: Final = "[retry]"
"""In the title of a closed pull request, asks for its update again."""
_MARKER: Final = re.compile(r"^<!-- pkgupdate-versions: ([0-9a-f ]+) -->\s*$", re.MULTILINE)


class Proposal(NamedTuple):
    """An update branch. commit: its head on the host, once it is pushed."""

    branch: str
    commit: str
    description: Description
    verdict: UpdateVerdict


class Published(NamedTuple):
    """An open or merged pull request. problem: a failure that does not stop the update."""

    url: str
    is_auto_merging: bool = False
    is_merged: bool = False
    problem: str = ""


class BranchHistory(NamedTuple):
    """The pull requests that were ever opened from a branch."""

    requests: Sequence[PullRequest] = ()

    @property
    def open_request(self) -> PullRequest | None:
        """The pull request that is open now."""
        return next((request for request in self.requests if request.state == "open"), None)

    @property
    def must_be_rebased(self) -> bool:
        """Whether the open pull request needs a new push although its changes are the same."""
        return self.open_request is not None and self.open_request.must_be_rebased

    def declining_request(self, report: Report) -> PullRequest | None:
        """Return the pull request for this package and version that was closed without a merge."""
        same = [request for request in self.requests if _proposes(request, report)]
        if any(request.state == "open" for request in same):
            return None
        return next((r for r in same if r.state == "closed" and RETRY not in r.title), None)

    def with_revert_noted(self, report: Report) -> Report:
        """Ask for a review of a version that was merged before, or it would undo its own revert."""
        if not any(r.state == "merged" and _proposes(r, report) for r in self.requests):
            return report
        return with_reason(
            report, ReasonName.REVERTED, "this version was merged before, and then reverted"
        )

    def has_finished_at(self, commit: str) -> bool:
        """Return whether a commit is the head of a finished pull request, which preserves it."""
        return not self.open_request and any(r.commit == commit for r in self.requests)


def describe(base: str, reports: Sequence[Report], text: str) -> Description:
    """Return a description whose hidden last line records the versions that it proposes."""
    marker = f"<!-- pkgupdate-versions: {' '.join(map(_version_key, reports))} -->"
    return Description(base, commit_title(reports), f"{text.rstrip()}\n\n{marker}\n")


def _version_key(report: Report) -> str:
    package = report.packages[0]
    # A branch keeps its name, so each of its commits is another version.
    version = package.to_commit if package.from_ref == package.to_ref else package.to_ref
    text = f"{report.directory}\0{version}".encode("utf-8", "surrogateescape")
    return hashlib.sha256(text).hexdigest()[:12]


def _proposes(request: PullRequest, report: Report) -> bool:
    if markers := _MARKER.findall(request.body):
        return _version_key(report) in markers[-1].split()
    return request.title == commit_title([report])  # someone rewrote the description


def flags_for_review(config: Config, explicit: Collection[str]) -> dict[str, Any]:
    """Return the flags that turn a policy's refusal into a pull request that needs a review.

    explicit: the settings that were given for this run, and so still apply.
    """
    flags: dict[str, Any] = {"fail_on_warning": False}
    if config["on_conflict"] in ("fail", "ask"):
        flags["on_conflict"] = "rules"
    return {name: value for name, value in flags.items() if name not in explicit}


def publish(
    host: Host,
    history: BranchHistory,
    proposal: Proposal,
    push: Callable[[], None] | None,
    merge_method: str,
) -> Published:
    """Push a branch and bring its pull request up to date. Raises PkgUpdateError.

    push: None if the host already has these changes. merge_method: empty for no auto-merge.
    """
    request, status = history.open_request, proposal.verdict.status
    merges = bool(merge_method) and status == CLEAN
    if request and request.may_auto_merge and not merges:
        # A reviewer's own auto-merge stays for as long as what they approved.
        is_no_longer_clean = status != CLEAN and LABELS[CLEAN] in request.labels
        if push or is_no_longer_clean:
            host.disable_auto_merge(request)  # first, or the host might merge the new commit
    if push:
        push()
    if request is None:
        request = host.create(proposal.branch, proposal.description)
    elif not _has_description(request, proposal.description):
        host.edit(request, proposal.description)
    problem = ""
    if LABELS[status] not in request.labels:
        try:
            host.set_label(request, LABELS[status])
        except PkgUpdateError as error:  # a token may be allowed to open, but not to label
            problem = f"{error.what}: {error.why}"
    is_merged = merges and host.enable_auto_merge(request, proposal.commit, merge_method)
    return Published(request.url, merges, is_merged, problem)


def hand_over(host: Host, history: BranchHistory) -> None:
    """Stop merging a pull request that a person has added to. Raises PkgUpdateError.

    The label records that this was done, so an auto-merge that they enable afterwards stays.
    """
    request = history.open_request
    if request is None or LABELS[REVIEW] in request.labels:
        return
    if request.may_auto_merge:
        host.disable_auto_merge(request)
    with suppress(PkgUpdateError):  # a token may be allowed to open, but not to label
        host.set_label(request, LABELS[REVIEW])


def _has_description(request: PullRequest, wanted: Description) -> bool:
    has_body = request.body.split() == wanted.body.split()  # hosts normalize white space
    return has_body and request.title == wanted.title and wanted.base in ("", request.base)
