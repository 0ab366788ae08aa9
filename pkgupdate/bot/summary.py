"""What became of each package, and the table that says so."""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass
from enum import StrEnum

from pkgupdate.errors import PkgUpdateError
from pkgupdate.report.display import count
from pkgupdate.report.markdown import escape, escape_prose, inline_code, table_lines
from pkgupdate.report.report import Report, short_ref
from pkgupdate.report.verdict import decide_verdict
from pkgupdate.secrets.printable import sanitize_lines


class State(StrEnum):
    """The result for a package, the most urgent first."""

    FAILED = "failed"
    IN_REVIEW = "in review"
    HELD_BACK = "held back"
    DECLINED = "declined"
    AVAILABLE = "available"
    """The job only reports."""
    PUSHED = "pushed"
    """The job opens no pull requests."""
    MERGING = "merging"
    """The host merges it when the required checks pass."""
    MERGED = "merged"
    CURRENT = "up to date"


@dataclass
class Outcome:
    """One package.

    ref: the version to ask for; empty for the ref in the Kptfile, None to leave the package alone.
    report: its update, if it has one. held_back: why a newer version is not proposed.
    """

    folder: str
    version: str = ""
    ref: str | None = None
    state: State = State.CURRENT
    report: Report | None = None
    held_back: str = ""
    reason: str = ""
    url: str = ""

    def hold_back(self, why: str) -> None:
        """Leave the package as it is, although it may not be up to date."""
        self.ref, self.state, self.held_back = None, State.HELD_BACK, why

    def fail(self, error: PkgUpdateError) -> None:
        """Record an error."""
        self.ref, self.state = None, State.FAILED
        text = ": ".join(filter(None, (f"error[{error.code}]", error.what, error.why)))
        self.reason = " ".join(sanitize_lines(text).split())


def render_summary(outcomes: Sequence[Outcome]) -> str:
    """Render a sentence and a table with every package, as Markdown."""
    if not outcomes:
        return "No package with an upstream was found.\n"
    numbers = Counter(outcome.state for outcome in outcomes)
    states = ", ".join(f"{numbers[state]} {state}" for state in State if numbers[state])
    sentence = f"{count(len(outcomes), 'package')}: {states}."
    if set(numbers) == {State.CURRENT}:
        sentence = "All packages are up to date."
    table = table_lines(("package", "version", "result", "reason"), map(_cells, outcomes))
    return "\n".join([sentence, "", *table, ""])


def _cells(outcome: Outcome) -> tuple[str, ...]:
    version, verdict = short_ref(outcome.version), ""
    if outcome.report:
        version += f" → {short_ref(outcome.report.packages[0].to_ref)}"
        verdict = f"verdict: {decide_verdict(outcome.report).text}"
    result = f"[{outcome.state}](<{outcome.url}>)" if outcome.url else outcome.state.value
    reasons = "; ".join(filter(None, (outcome.reason, verdict, outcome.held_back)))
    return inline_code(outcome.folder), escape(version), result, escape_prose(reasons)
