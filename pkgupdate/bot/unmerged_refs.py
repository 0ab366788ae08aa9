"""Fail the job that completes Renovate's branch, unless it has merged each raised ref.

That branch is merged once its checks pass. It would name the new version, with the old manifests.
"""

from pathlib import Path

from pkgupdate.advice import PKG, command
from pkgupdate.bot.states import UpdateState
from pkgupdate.bot.summary import Outcome
from pkgupdate.errors import PkgUpdateError
from pkgupdate.inspect.status import read_statuses
from pkgupdate.planning.repositories import Repositories
from pkgupdate.planning.versions.choice import has_edited_ref
from pkgupdate.secrets.printable import printable


def require_merged_ref(outcome: Outcome, repositories: Repositories) -> None:
    """Check a package after the push, with the branch checked out. Raises `ref-not-merged`."""
    if outcome.is_left_to_kptfile or outcome.state is UpdateState.FAILED:
        return
    (status,) = read_statuses([Path(outcome.folder)], None)
    if not (status.upstream_section and status.lock):
        return
    follows = status.upstream_section
    is_not_pushed = outcome.state is UpdateState.IN_REVIEW and outcome.ref is None
    if not (is_not_pushed or has_edited_ref(repositories.open(follows.repo), status.followed)):
        return
    update = command("update", PKG, "--minimum-release-age", "0", "--commit")
    hint = f"run `{update}` on the branch, and push"
    if outcome.choice and outcome.choice.waiting:
        hint = f"give the job a minimum release age of 0, or {hint}"
    raise PkgUpdateError(
        "ref-not-merged",
        printable(f"{outcome.folder} names {follows.ref}, but that version was not merged"),
        why=outcome.reason or outcome.held_back,
        hint=hint,
    )
