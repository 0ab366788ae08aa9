"""Decide whether a result may be committed. Every route that commits or stages one asks here.

    the result                                  is committed
    has a secret in plain text                  no: `secret-in-commit`
    has another value of a private file         if a person agrees; else `private-value-in-commit`
    no longer builds, or is no valid resource   only as a proposal; else `broken-result`
    needs a review for any other reason         yes, since it may be right

A policy can waive each of these by name. `commit_updates` always asks; a route asks earlier only so
that it need not write what is refused.
"""

from collections.abc import Callable, Iterable, Sequence
from typing import TYPE_CHECKING, Final, NamedTuple

from pkgupdate.builds.outcome import Build, final_build_results
from pkgupdate.errors import PkgUpdateError
from pkgupdate.git.repository.dirty_parents import dirty_parent_error
from pkgupdate.report.report import Report
from pkgupdate.secrets.printable import printable
from pkgupdate.verdict.notes import NamedNote, Note
from pkgupdate.verdict.reasons import ReasonName

if TYPE_CHECKING:
    from pkgupdate.merge.warnings import MergeWarning
    from pkgupdate.planning.plan import Plan
    from pkgupdate.planning.written import Written
    from pkgupdate.verdict.rules import VerdictRules

ConfirmPrivateValues = Callable[[Sequence[str]], bool]
"""Shows what would enter Git, and returns whether it may."""

BUILD_FAILED: Final = "build-failed"
INVALID_COMBINATION: Final = "invalid-combination"
PRIVATE_REFUSALS: Final = ("secret-in-commit", "private-value-in-commit")
NOT_COMMITTED: Final = NamedNote(
    Note.NOT_COMMITTED,
    "not committed, and nothing is staged. To keep the value out of Git, encrypt the file that "
    "has it before you commit. Or add that to .gitignore, and untrack it with `git rm --cached`",
)


class Checked(NamedTuple):
    """What the checks found about one package of a commit, and the team's waivers for it."""

    warnings: Sequence[MergeWarning]
    builds: Sequence[Build]
    rules: VerdictRules

    @classmethod
    def of(cls, update: Plan | Report) -> Checked:
        """Take the findings of an update."""
        return cls(update.warnings, update.builds, update.verdict_rules)


class CommitGate(NamedTuple):
    """confirm: asks a person; None if nobody can be asked.

    accepts_broken: the commit is a proposal that a person can repair, or a person has accepted it.
    """

    confirm: ConfirmPrivateValues | None = None
    accepts_broken: bool = False

    def refusal(self, update: Plan | Report) -> PkgUpdateError | None:
        """Return why an update that is a commit of its own must not be written."""
        return self.private_refusal(update) or self.broken_refusal([Checked.of(update)])

    def commit_refusal(
        self, packages: Sequence[Written], updates: Sequence[Plan | Report]
    ) -> PkgUpdateError | None:
        """Return why written changes must not become one commit."""
        errors = [package.staging.error for package in packages]
        errors += map(self.private_refusal, updates)
        errors.append(dirty_parent_error(packages))
        return next(filter(None, errors), None) or self.broken_refusal([*map(Checked.of, updates)])

    def private_refusal(self, update: Plan | Report) -> PkgUpdateError | None:
        """Return why Git must not get the files of an update, whatever else the commit has."""
        if update.staging and update.staging.error:
            return update.staging.error
        findings = _private_findings(update)
        if self.confirm or not findings:
            return None
        return PkgUpdateError(
            "private-value-in-commit",
            "the commit would put a private value into Git, so nothing was written",
            why="\n".join(findings),
            hint="encrypt the file that gets the value, or update in a clone without --commit; "
            f"to allow the commit, waive `{ReasonName.PRIVATE_VALUE}`",
        )

    def is_confirmed(self, updates: Sequence[Plan | Report]) -> bool:
        """Ask whether Git may get the private values of some updates, if they have any."""
        findings: list[str] = []
        for update in updates:
            record = update if isinstance(update, Report) else update.record
            package = printable(record.directory or ".")
            findings += (f"{package}: {finding}" for finding in _private_findings(update))
        return not findings or bool(self.confirm and self.confirm(findings))

    def broken_refusal(self, packages: Sequence[Checked]) -> PkgUpdateError | None:
        """Return why a commit could not be deployed. packages: in the order of their updates."""
        if self.accepts_broken:
            return None
        final_builds = final_build_results(package.builds for package in packages)
        still_failing = _failed_paths(final_builds)
        proofs: list[MergeWarning] = []
        for package in packages:
            failed = _failed_paths(package.builds)
            # A later package of the commit may repair the builds that this one broke.
            is_repaired = bool(failed) and failed.isdisjoint(still_failing)
            checks = [INVALID_COMBINATION] if is_repaired else [INVALID_COMBINATION, BUILD_FAILED]
            for warning in package.warnings:
                if warning.check in checks and not _is_accepted(warning, package.rules):
                    proofs.append(warning)
        if not proofs:
            return None
        places = dict.fromkeys(f"{warning.check} in {warning.file}" for warning in proofs)
        return PkgUpdateError(
            "broken-result",
            "the result could not be deployed, so nothing was written",
            why=printable(", ".join(places)),
            hint="update without --commit, repair the result, and commit both; "
            "to commit it as it is, pass --no-fail-on-warning",
        )


def report_to_show(report: Report, refusal: PkgUpdateError | None) -> Report:
    """Hide the values for which a commit was refused: nobody was there, so this goes to a log."""
    if refusal is None or refusal.code not in PRIVATE_REFUSALS:
        return report
    from pkgupdate.report.masked import masked_report

    return masked_report(report)


def _private_findings(update: Plan | Report) -> list[str]:
    if update.verdict_rules.waives(ReasonName.PRIVATE_VALUE):
        return []
    # The plan of an early release has reasons, but its notes have no names.
    if isinstance(update, Report) and update.stored_verdict is not None:
        reasons = update.stored_verdict.reasons
        return [printable(r.message) for r in reasons if r.name == ReasonName.PRIVATE_VALUE]
    notes = (note for note in update.notes if note.name.reason is ReasonName.PRIVATE_VALUE)
    return [printable(note.message) for note in notes]


def _failed_paths(builds: Iterable[Build]) -> set[str]:
    return {build.path for build in builds if build.status == "failed"}


def _is_accepted(warning: MergeWarning, rules: VerdictRules) -> bool:
    """An entry for `*` does not show that the team has thought of this check."""
    return any(
        rule.check == warning.check and rule.target.names(warning.resource, warning.file)
        for rule in rules.waivers
    )
