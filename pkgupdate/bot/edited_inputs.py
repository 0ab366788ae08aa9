"""Keep a newer version from holding up the team's own edit of a values file or a rule.

Every update applies today's inputs. If the update to a newer version does not arrive by itself,
the package gets a further outcome, which updates it to its locked version.

    the newer version                        further outcome
    is declined, or too young                yes
    waits for a person in a pull request     yes
    is clean, and merges itself              no: it brings the edits
    fails                                    no: the job reports that
"""

from collections.abc import Sequence

from pkgupdate.bot.description import verdict_of
from pkgupdate.bot.states import UpdateState
from pkgupdate.bot.summary import Outcome
from pkgupdate.errors import PkgUpdateError
from pkgupdate.planning.versions.answers import VersionChoice
from pkgupdate.planning.versions.choice import Followed, has_edited_ref
from pkgupdate.planning.versions.copy_state import is_at_commit
from pkgupdate.report.report import Report
from pkgupdate.upstream.address import normalize_directory
from pkgupdate.upstream.refs import ResolvedRef
from pkgupdate.upstream.remote import same_repo
from pkgupdate.upstream.repository import Upstream
from pkgupdate.verdict.decide import CLEAN


def locked_choice(
    upstream: Upstream, package: Followed, newer: VersionChoice
) -> VersionChoice | None:
    """Return the choice that keeps the locked version; None if the Kptfile asks for another."""
    lock = package.lock
    if lock is None or has_edited_ref(upstream, package):
        return None
    has_same_directory = normalize_directory(lock.directory) == package.directory
    if not (has_same_directory and same_repo(lock.repo, package.follows.repo)):
        return None
    target = ResolvedRef(lock.commit, lock.ref, "commit" if is_at_commit(lock) else "tag")
    if newer.target.ref == lock.ref:  # perhaps a branch
        target = target._replace(kind=newer.target.kind)
    return VersionChoice(target, package.follows.ref, copy=newer.copy)


def input_updates(outcomes: Sequence[Outcome], *, has_auto_merge: bool) -> list[Outcome]:
    """Return the further outcomes, once the newer versions have been committed or declined."""
    arriving = {o.folder for o in outcomes if has_auto_merge and _is_clean_update(o)}
    updates = []
    for outcome in outcomes:
        is_stopped = outcome.state is not UpdateState.FAILED and outcome.folder not in arriving
        if outcome.locked and is_stopped:
            updates.append(_at_locked_version(outcome))
    return updates


def _is_clean_update(outcome: Outcome) -> bool:
    if outcome.state is not UpdateState.AVAILABLE or outcome.report is None:
        return False
    return verdict_of([outcome.report]).status == CLEAN


def _at_locked_version(newer: Outcome) -> Outcome:
    return Outcome(
        newer.folder,
        newer.version,
        is_wanted=True,
        choice=newer.locked,
        addon=newer.addon,
        stage=newer.stage,
        depth=newer.depth,
        route=newer.route,
        is_for_inputs=True,
    )


def moves_subpackage(report: Report) -> bool:
    """Return whether an update would bring a version, which has a pull request of its own."""
    return any(line.from_commit != line.to_commit for line in report.packages[1:])


def hold_back_inputs(outcome: Outcome, error: PkgUpdateError) -> None:
    """Report an error without failing the job: upstream may have removed the locked version."""
    outcome.fail(error)
    outcome.state, outcome.error, outcome.report = UpdateState.HELD_BACK, None, None
    outcome.held_back, outcome.reason = outcome.reason, ""
    outcome.hint = outcome.hint or "take the newer version"
