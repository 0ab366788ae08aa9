"""What became of each package, and the table that says so."""

from collections import Counter
from collections.abc import Hashable, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Final

from pkgupdate.advice import fill_in, quote_commands, readdress
from pkgupdate.bot.states import BLOCKED, UpdateState
from pkgupdate.errors import PkgUpdateError
from pkgupdate.planning.versions.addons import Addon
from pkgupdate.planning.versions.answers import VersionChoice
from pkgupdate.planning.versions.routes import Route
from pkgupdate.report.display import count
from pkgupdate.report.markdown import escape, escape_prose, inline_code, table_lines
from pkgupdate.report.report import Report, short_ref
from pkgupdate.report.verdict import decide_verdict
from pkgupdate.secrets.printable import sanitize_lines

_MOST_URGENT_FIRST: Final = (
    UpdateState.FAILED,
    BLOCKED,
    UpdateState.IN_REVIEW,
    UpdateState.HELD_BACK,
    UpdateState.DECLINED,
    UpdateState.AVAILABLE,
    UpdateState.PUSHED,
    UpdateState.MERGING,
    UpdateState.MERGED,
    UpdateState.CURRENT,
)


@dataclass(eq=False)
class Outcome:
    """One package.

    is_wanted: the package is updated. choice: to what; None if it has no upstream or no lock.
    ref: the ref that was given for it.
    report: its update, if it has one. held_back: why a newer version is not proposed.
    hint: what a person must do, other than a review, for the package to move again.
    is_patch: a second outcome of the package, for a patch while its minor step waits.
    is_for_inputs: a further outcome of the package; see `edited_inputs.py`.
    locked: the choice that keeps its version, if a newer one exists and the copy allows that.
    is_left_to_kptfile: its range is `kptfile`, and nobody has edited its ref.
    is_moving: the choice is another version than the locked one.
    on_branch: the version on its branch, if that is left to a person and so was not replaced.
    is_with_reviewer: it stays out of its group, because a person has added to its pull request.
    is_blocked: its state is `merging`, but a check has failed or waits for a person.
    stage: the name of its stage, if it follows or leads. depth: the number of stages before that.
    former: the addresses from which it was moved. Known only if it has an update.
    source: equal for the copies of one part of an add-on. route: known only for a dashboard.
    """

    folder: str
    version: str = ""
    ref: str | None = None
    is_wanted: bool = False
    choice: VersionChoice | None = None
    state: UpdateState = UpdateState.CURRENT
    report: Report | None = None
    held_back: str = ""
    reason: str = ""
    url: str = ""
    hint: str = ""
    error: PkgUpdateError | None = None
    is_patch: bool = False
    is_left_to_kptfile: bool = False
    is_moving: bool = False
    on_branch: str = ""
    is_with_reviewer: bool = False
    addon: Addon | None = None
    stage: str = ""
    depth: int | None = None
    former: Sequence[str] = ()
    source: Hashable = None
    route: Route | None = None
    is_blocked: bool = False
    is_for_inputs: bool = False
    locked: VersionChoice | None = None

    @property
    def result(self) -> str:
        """Its state in words for people."""
        return BLOCKED if self.is_blocked else self.state.value

    @property
    def is_proposed(self) -> bool:
        """Whether this run updates it to another version."""
        return self.is_wanted and self.is_moving

    @property
    def has_current_inputs(self) -> bool:
        """Whether this run updated it to its locked version, and that changed nothing."""
        return self.is_wanted and not self.is_moving and self.report is None

    @property
    def waits_for_earlier_stage(self) -> bool:
        """Whether it is in a later stage, and none of the newer versions is ready for it."""
        return bool(self.depth and self.choice and self.choice.is_waiting)

    def hold_back(self, why: str, hint: str = "") -> None:
        """Leave the package as it is, although it may not be up to date."""
        self.is_wanted, self.state, self.held_back = False, UpdateState.HELD_BACK, why
        self.advise(hint)

    def advise(self, hint: str) -> None:
        """Record what a person should do, with this package in its commands."""
        lines = quote_commands(sanitize_lines(readdress(hint, Path(self.folder))))
        self.hint = " ".join(lines.replace("\n", "; ").split())

    def fail(self, error: PkgUpdateError) -> None:
        """Record an error."""
        fill_in(error, Path(self.folder), self.choice.target.ref if self.choice else self.ref)
        self.is_wanted, self.state, self.error = False, UpdateState.FAILED, error
        line = str(error.where) if error.where.line else ""
        why = error.as_posted().why
        text = ": ".join(filter(None, (f"error[{error.code}]", error.what, line, why)))
        self.reason = " ".join(sanitize_lines(text).split())
        self.advise(error.hint)


def render_summary(outcomes: Sequence[Outcome], notes: Sequence[str] = ()) -> str:
    """Render a sentence, a table with every package, and notes that are Markdown already."""
    return _render_table(outcomes) + "".join(f"\n{note}\n" for note in notes)


def _render_table(outcomes: Sequence[Outcome]) -> str:
    if not outcomes:
        return "No package with an upstream was found.\n"
    sentence = _tally([o for o in outcomes if not (o.is_patch or o.is_for_inputs)], "package")
    if patches := [outcome for outcome in outcomes if outcome.is_patch]:
        sentence += f" {_tally(patches, 'separate patch update')}"
    if edited := [outcome for outcome in outcomes if outcome.is_for_inputs]:
        sentence += f" {_tally(edited, 'separate input update')}"
    if all(outcome.state is UpdateState.CURRENT for outcome in outcomes):
        sentence = "All packages are up to date."
    table = table_lines(("package", "version", "result", "reason"), map(_cells, outcomes))
    return "\n".join([sentence, "", *table, ""])


def _tally(outcomes: Sequence[Outcome], noun: str) -> str:
    numbers = Counter(outcome.result for outcome in outcomes)
    states = (f"{numbers[state]} {state}" for state in _MOST_URGENT_FIRST if numbers[state])
    return f"{count(len(outcomes), noun)}: {', '.join(states)}."


def version_text(outcome: Outcome) -> str:
    """``v1.0.0``, or with an update ``v1.0.0 → v1.1.0``."""
    present = short_ref(outcome.version)
    if outcome.is_for_inputs:
        return f"{present} with edited inputs"
    if outcome.on_branch:
        return f"{present} → {short_ref(outcome.on_branch)}"
    if outcome.report is None:
        return present
    package = outcome.report.packages[0]
    way = f" (step 1 of {package.steps} to {package.newest})" if package.steps > 1 else ""
    return f"{present} → {short_ref(package.to_ref)}{way}"


def _cells(outcome: Outcome) -> tuple[str, ...]:
    version = version_text(outcome)
    verdict = f"verdict: {decide_verdict(outcome.report).text}" if outcome.report else ""
    verdict = "" if outcome.on_branch else verdict  # it is not about that branch
    result = f"[{outcome.result}](<{outcome.url}>)" if outcome.url else outcome.result
    reasons = "; ".join(filter(None, (outcome.reason, verdict, outcome.held_back)))
    return inline_code(outcome.folder), escape(version), result, escape_prose(reasons)
