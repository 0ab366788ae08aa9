"""The callbacks through which an operation reads settings and talks to the user."""

from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import TYPE_CHECKING, Any, Protocol

from pkgupdate.merge.decisions import Choices
from pkgupdate.merge.policy import Target
from pkgupdate.planning.plan import Plan
from pkgupdate.planning.update import Merge
from pkgupdate.planning.update_options import PackageSettings, RunOptions, UpdateRequest
from pkgupdate.report.report import PackageReport, Report
from pkgupdate.settings.config import Config

if TYPE_CHECKING:
    from pkgupdate.git.repository.commit_gate import CommitGate


class Frontend(Protocol):
    """A user interface. flags: the settings given for this run, by name."""

    flags: dict[str, Any]
    run: RunOptions
    request: UpdateRequest
    """What was asked for all packages; an operation adds each one's ref."""
    is_interactive: bool
    is_tracing: bool
    only_counts: bool
    """Whether the output shows no single decision of a report."""

    def load_config(self, root: Path | None, flags: Mapping[str, Any] | None = None) -> Config:
        """Load the settings of a package, optionally with different flags."""

    def package_settings(self, config: Config, choices: Choices | None = None) -> PackageSettings:
        """Convert a package's `Config` for the planner."""

    def merge_with_prompts(
        self, config: Config, root: Path, merge: Merge, protected: list[Target]
    ) -> Plan:
        """Merge, prompting for collisions if the settings say so."""

    def commit_gate(self, config: Config) -> CommitGate:
        """Return what decides whether the result of a package may be committed."""

    def add_upstream_data(self, report: Report, plan: Plan) -> Report:
        """Add the upstream data that the output format shows."""

    def show_task(self, text: str) -> None:
        """Show the work in progress."""

    def show_note(self, text: str) -> None:
        """Show a message that is not part of the result."""

    def show_partial_results(self, done: Sequence[PackageReport]) -> None:
        """Show the packages that were finished before an interruption."""
