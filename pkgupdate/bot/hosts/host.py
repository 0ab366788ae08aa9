"""What the bot needs from a Git host."""

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Final, Literal, NamedTuple, Protocol

from pkgupdate.bot.checks import Checks
from pkgupdate.errors import PkgUpdateError
from pkgupdate.settings.table import parse_boolean
from pkgupdate.upstream.hosts import Prerequisite
from pkgupdate.verdict.decide import CLEAN, REVIEW

MERGE_METHODS: Final = ("merge", "squash", "rebase")
LABELS: Final = {CLEAN: "pkgupdate:clean", REVIEW: "pkgupdate:review"}
LABEL_COLORS: Final = {LABELS[CLEAN]: "2da44e", LABELS[REVIEW]: "d4a72c"}

DASHBOARD_LABEL: Final = "pkgupdate:dashboard"
"""Anyone can open an issue with our hidden line, but only members can label one."""
TOKEN_SECRET: Final = "UPDATE_TOKEN"
"""The Actions secret from which the workflows of `setup` take their token."""
_USUAL_HINT: Final = (
    "check the token's permissions and the repository's merge settings, then run again"
)


class PullRequest(NamedTuple):
    """A pull request from a branch of the repository itself, never from a fork.

    id: what the host's calls take. commit: the head.
    may_auto_merge: false only if the host says that auto-merge is off.
    must_be_rebased: the host merges it only after it has caught up with its target branch.
    was_cancelled: auto-merge was on, and someone turned it off. It may have been us.
    cancellation: the id of that event. merged_at: a Unix time, or 0.
    node_id, is_queued: GitHub's global id, and whether it is in a merge queue.
    """

    id: str
    state: Literal["open", "closed", "merged"] = "open"
    url: str = ""
    title: str = ""
    body: str = ""
    base: str = ""
    commit: str = ""
    labels: tuple[str, ...] = ()
    may_auto_merge: bool = False
    must_be_rebased: bool = False
    branch: str = ""
    is_draft: bool = False
    was_cancelled: bool = False
    node_id: str = ""
    is_queued: bool = False
    cancellation: str = ""
    merged_at: int = 0


class Description(NamedTuple):
    """The editable parts of a pull request. An empty `base` is the default branch."""

    base: str
    title: str
    body: str


class Issue(NamedTuple):
    """An issue with the label `DASHBOARD_LABEL`."""

    id: str
    url: str
    title: str
    body: str
    is_open: bool


class AutoMergeLeftOff(PkgUpdateError):
    """We cancelled auto-merge in order to enable it again, and that failed."""


class Host(Protocol):
    """One repository on a host. Every method raises PkgUpdateError `hand-in-failed`."""

    def find(self, branch: str) -> list[PullRequest]:
        """Return the pull requests from a branch, in any state."""

    def open_requests(self) -> list[PullRequest]:
        """Return all pull requests that are open now."""

    def merged_requests(self, prefix: str) -> list[PullRequest]:
        """Return the latest merged pull requests from branches with this prefix."""

    def latest_merged(self, most: int) -> list[PullRequest]:
        """Return the latest merged pull requests of anyone in the team."""

    def read_auto_merge(self, request: PullRequest) -> PullRequest:
        """Complete an open pull request with what listings do not say about auto-merge."""

    def close(self, request: PullRequest) -> None:
        """Close a pull request, and keep its branch."""

    def create(self, branch: str, description: Description) -> PullRequest:
        """Open a pull request."""

    def edit(self, request: PullRequest, description: Description) -> None:
        """Replace the title, the body and the target branch."""

    def set_label(self, request: PullRequest, label: str) -> None:
        """Add one of `LABELS`, and remove the other."""

    def enable_auto_merge(self, request: PullRequest, commit: str, method: str) -> bool:
        """Have the host merge a commit once its rules allow that. Return whether it is merged now.

        The error may be an `AutoMergeLeftOff`.
        """

    def disable_auto_merge(self, request: PullRequest) -> None:
        """Withdraw auto-merge, if it is on."""

    def read_checks(self, request: PullRequest) -> Checks:
        """Return all checks of a pull request's head. An error's hint names the permission."""

    def requires_checks(self, branch: str) -> bool:
        """Return whether the host is known to merge into a branch only after checks have passed."""

    def dashboard_issues(self) -> list[Issue]:
        """Return the issues with `DASHBOARD_LABEL`, in any state."""

    def save_dashboard(self, issue: Issue | None, title: str, body: str) -> str:
        """Open an issue, or edit and reopen one. Return its address."""

    def read_prerequisites(self) -> dict[Prerequisite, bool]:
        """Return which ones are met, without those that the token may not read."""


def outdated_labels(request: PullRequest, label: str) -> list[str]:
    """Return the verdict labels of a pull request that `label` replaces."""
    return [old for old in LABELS.values() if old != label and old in request.labels]


def merge_method(setting: str) -> str:
    """Convert an auto-merge setting to a method; empty if it is off. Raises ValueError."""
    is_on = parse_boolean(setting)
    if is_on is not None:
        return "merge" if is_on else ""
    method = setting.lower()
    if method and method not in MERGE_METHODS:
        raise ValueError(f"use true, false, {', '.join(MERGE_METHODS)}")
    return method


@contextmanager
def expected_answer(action: str) -> Iterator[None]:
    """Report an answer of the wrong shape, such as a proxy's, as a failed call."""
    try:
        yield
    except (LookupError, TypeError, AttributeError, ValueError) as error:
        raise host_error(action, "the host's answer does not have the expected form") from error


def host_error(action: str, why: str, hint: str = _USUAL_HINT) -> PkgUpdateError:
    """Return the error for a failed call. It names no branch, so that equal failures group."""
    return PkgUpdateError("hand-in-failed", f"could not {action}", why=why, hint=hint)
