"""`pkgupdate fleet …`: update forks across many repositories."""

import json
import sys
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import AbstractContextManager, contextmanager, nullcontext
from enum import StrEnum
from functools import partial
from itertools import chain
from pathlib import Path
from typing import Annotated, Any, NamedTuple, TextIO

import typer

from pkgupdate.cli import console
from pkgupdate.cli.options import given_flags, run_options
from pkgupdate.cli.output import print_errors
from pkgupdate.errors import ApplyError, Location, PkgUpdateError
from pkgupdate.fleet.discover import add_to_inventory
from pkgupdate.fleet.engine import Engine, open_engine
from pkgupdate.fleet.inventory import Member, read_fleet
from pkgupdate.fleet.orders import Detail
from pkgupdate.fleet.outcome import PackageOutcome, exit_code, outcome_json, outcome_sort_key
from pkgupdate.fleet.overview import (
    format_location,
    package_label,
    render_outcomes,
    short_names,
    summary_line,
)
from pkgupdate.fleet.rollout import Deletion, Rollout, delete_branches
from pkgupdate.fleet.status import fleet_status, render_fleet_status, status_json, status_summary
from pkgupdate.fleet.survey import Survey, survey_member
from pkgupdate.fleet.targets import Package, find_fleet_packages, unmatched_selector_notes
from pkgupdate.git.repository.commit import author_and_committer
from pkgupdate.package.tree import FileKind, FileState
from pkgupdate.planning.repositories import Repositories
from pkgupdate.planning.write_file import write_file
from pkgupdate.report.as_json import API_VERSION
from pkgupdate.report.display import count
from pkgupdate.secrets.printable import printable
from pkgupdate.util.listing import abbreviate_names

FleetOption = Annotated[
    Path, typer.Option("--fleet", metavar="FILE", help="The inventory of the fleet.")
]
WorkersOption = Annotated[
    int | None,
    typer.Option("--workers", metavar="N", min=1, help="Parallel workers. Default: one per CPU."),
]
EngineOption = Annotated[
    str,
    typer.Option(
        "--engine",
        metavar="ENGINE",
        help="Where workers run: local, dask or dask://HOST:8786.",
    ),
]
_INVENTORY = Path("fleet.yaml")
_MAX_UNCONFIRMED = 50
"""Larger fleets are pushed only with `--yes`."""


class TableFormat(StrEnum):
    """The output format of a table."""

    TEXT = "text"
    JSON = "json"


class PageFormat(StrEnum):
    """The output format of a fleet report."""

    HTML = "html"
    MARKDOWN = "markdown"


FormOption = Annotated[TableFormat, typer.Option("--format", help="The output format.")]


def discover(
    context: typer.Context,
    urls: Annotated[
        list[str], typer.Argument(metavar="URL", help="Repositories that may hold packages.")
    ],
    fleet: FleetOption = _INVENTORY,
    engine: EngineOption = "local",
    workers: WorkersOption = None,
) -> int:
    """Find packages in repositories and add them to the inventory.

    Nothing is checked out. Existing entries are kept.
    """
    before = ""
    if fleet.exists():
        read_fleet(fleet)  # validate it
        before = fleet.read_text(encoding="utf-8")
    named = {member.key: member for member in map(Member, reversed(urls))}  # once each
    members = list(reversed(named.values()))
    with _start_engine(engine, workers) as (opened, expect):
        expect(len(members), "repositories")
        surveys = _survey_repositories(members, opened, given_flags(context))
    text = add_to_inventory(before, surveys).encode()
    write_file(fleet, FileState.whole(FileKind.FILE, text))
    number = count(sum(len(survey.forks) for survey in surveys), "package")
    read = sum(survey.error is None for survey in surveys)
    repositories = count(read, "repository", "repositories")
    console.print_result(f"{number} in {repositories}, written to {fleet}\n")
    short = short_names(member.name for member in members)
    failed = [(survey.member.name, survey.error) for survey in surveys]
    failed += [
        (format_location(s.member.name, f.directory, short), f.error)
        for s in surveys
        for f in s.forks
    ]
    return _print_errors(failed)


def status(
    context: typer.Context,
    fleet: FleetOption = _INVENTORY,
    form: FormOption = TableFormat.TEXT,
    engine: EngineOption = "local",
    workers: WorkersOption = None,
) -> int:
    """Count the forks at each version, and list those that are behind or have no upstream."""
    with _open_fleet_run(context, fleet, engine, workers, holds_back=False) as run:
        standing = fleet_status(run.surveys, run.packages, run.repositories)
    if form is TableFormat.JSON:
        console.print_result(json.dumps(status_json(standing), indent=2) + "\n")
    elif console.is_quiet():
        console.print_result(f"{status_summary(standing)}\n")
    else:
        text = render_fleet_status(standing, console.table_width(), verbose=console.is_verbose())
        console.print_result(console.wrap_for_terminal(text), paged=True)
    return _print_errors(standing.errors)


def plan(
    context: typer.Context,
    fleet: FleetOption = _INVENTORY,
    form: FormOption = TableFormat.TEXT,
    engine: EngineOption = "local",
    workers: WorkersOption = None,
) -> int:
    """Preview each package's changes and collisions. Nothing is pushed."""
    detail = Detail.TEXT if form is TableFormat.TEXT else Detail.NOTHING
    return _run_fleet_update(context, fleet, form, engine, workers, dry_run=True, detail=detail)


def update(
    context: typer.Context,
    fleet: FleetOption = _INVENTORY,
    dry_run: Annotated[
        bool, typer.Option("--dry-run", help="Preview the result and push nothing.")
    ] = False,
    yes: Annotated[
        bool,
        typer.Option("--yes", help=f"Push even if there are over {_MAX_UNCONFIRMED} packages."),
    ] = False,
    prune: Annotated[bool, typer.Option("--prune", help="Delete merged update branches.")] = False,
    form: FormOption = TableFormat.TEXT,
    engine: EngineOption = "local",
    workers: WorkersOption = None,
    log: Annotated[
        Path | None,
        typer.Option("--log", metavar="FILE", help="Write a line of JSON for each package."),
    ] = None,
) -> int:
    """Push an update branch for each package, and open its pull request.

    A branch is rebuilt only if its update has changed, and never after someone else pushed to it.
    """
    return _run_fleet_update(
        context, fleet, form, engine, workers, dry_run=dry_run, yes=yes, prune=prune, log=log
    )


def report(
    context: typer.Context,
    fleet: FleetOption = _INVENTORY,
    output: Annotated[
        Path,
        typer.Option("--output", "-o", metavar="NAME", help="The file name, without extension."),
    ] = Path("fleet-report"),
    form: Annotated[
        PageFormat | None, typer.Option("--format", help="Print this format instead.")
    ] = None,
    engine: EngineOption = "local",
    workers: WorkersOption = None,
) -> int:
    """Write the fleet's versions and pending updates to an HTML and a Markdown file."""
    from pkgupdate.fleet.fleet_page import fleet_html, fleet_markdown, fleet_page
    from pkgupdate.review.page import require_review_extra

    if form is not PageFormat.MARKDOWN:
        require_review_extra()
    with _open_fleet_run(context, fleet, engine, workers) as run:
        rollout = run.create_rollout(Detail.POSTED, again=True)
        found = [*rollout.outcomes.values(), *rollout.update_packages(run.engine, dry_run=True)]
        outcomes = sorted(found, key=outcome_sort_key)
        pages = {} if form is PageFormat.MARKDOWN else rollout.package_pages(run.engine)
        standing = fleet_status(run.surveys, run.packages, run.repositories)
    failed = run.failures(outcomes)
    page = fleet_page(standing, outcomes, failed, run.short_repository_names, pages)
    if form:
        if form is PageFormat.HTML:
            console.print_data(fleet_html(page))
        else:
            console.print_result(fleet_markdown(page))
        return run.print_errors(outcomes)
    for ending, text in ((".md", fleet_markdown(page)), (".html", fleet_html(page))):
        file = output.with_name(output.name + ending)
        write_file(file, FileState.whole(FileKind.FILE, text.encode()))
    written = "" if console.is_quiet() else f"written to {output}.md and {output}.html\n"
    console.print_result(f"{summary_line(outcomes)}\n{written}")
    return run.print_errors(outcomes)


def _run_fleet_update(
    context: typer.Context,
    fleet: Path,
    form: TableFormat,
    engine: str,
    workers: int | None,
    *,
    dry_run: bool,
    yes: bool = False,
    prune: bool = False,
    log: Path | None = None,
    detail: Detail | None = None,
) -> int:
    interrupted, code = "", 0
    with (
        _open_log_file(log) as lines,
        _open_fleet_run(
            context, fleet, engine, workers, is_dry_run=dry_run, is_confirmed=yes
        ) as run,
    ):
        rollout = run.create_rollout(detail, commits=not dry_run)
        rollout.width = console.terminal_width(sys.stdout)
        known, outcomes = list(rollout.outcomes.values()), []
        number = len(known) + rollout.update_count
        if number > _MAX_UNCONFIRMED and (rollout.update_count or prune) and not (dry_run or yes):
            dry_run = True
            many = f"{number} packages need confirmation, so this is a dry run: nothing is pushed"
            console.print_message(f"note: {many}; to push, add --yes", is_needed=True)
        try:
            for outcome in chain(known, rollout.update_packages(run.engine, dry_run=dry_run)):
                if lines:
                    lines.write(json.dumps(outcome_json(outcome)) + "\n")
                    lines.flush()
                outcomes.append(outcome)
            if prune and not dry_run:
                code = _delete_obsolete_branches(run, rollout)
        except KeyboardInterrupt:  # still report the finished work
            left = len(known) + rollout.update_count - len(outcomes)
            interrupted = f"{count(left, 'update')} not started; run the command again to resume"
    outcomes.sort(key=outcome_sort_key)
    if form is TableFormat.JSON:
        data = {
            "apiVersion": API_VERSION,
            "kind": "FleetReport",
            "packages": [outcome_json(outcome) for outcome in outcomes],
        }
        console.print_result(json.dumps(data, indent=2) + "\n")
    elif console.is_quiet():
        console.print_result(f"{summary_line(outcomes)}\n")
    else:
        width, verbose = console.table_width(), console.is_verbose()
        text = render_outcomes(outcomes, run.short_repository_names, width, verbose=verbose)
        console.print_result(console.wrap_for_terminal(text), paged=not interrupted)
    for note in rollout.notes.values():
        console.print_note(f"note: {note}")
    if interrupted:
        run.print_errors(outcomes)
        raise KeyboardInterrupt(interrupted)
    return max(code, rollout.exit_code, run.print_errors(outcomes))


def _open_log_file(path: Path | None) -> AbstractContextManager[TextIO | None]:
    """Open the log before any work starts. Raises ApplyError `write-failed`."""
    try:
        return path.open("w", encoding="utf-8") if path else nullcontext()
    except OSError as error:
        where = Location(str(path))
        raise ApplyError("write-failed", "cannot write the log", where=where, why=error) from error


class _FleetRun(NamedTuple):
    """The state that all fleet commands share."""

    engine: Engine
    expect: Callable[[int, str], None]
    repositories: Repositories
    flags: Mapping[str, Any]
    surveys: Sequence[Survey]
    packages: Sequence[Package]

    @property
    def short_repository_names(self) -> Mapping[str, str]:
        """Abbreviated repository names."""
        return short_names(survey.member.name for survey in self.surveys)

    def create_rollout(
        self, detail: Detail | None = None, *, again: bool = False, commits: bool = False
    ) -> Rollout:
        """Create a `Rollout`. commits: it needs the user's Git identity."""
        package_label = author_and_committer() if commits else ("pkgupdate <> 0 +0000",) * 2
        detail = detail or Detail.NOTHING
        rollout = Rollout(
            self.packages, self.repositories, self.flags, package_label, detail, again
        )
        self.expect(rollout.update_count, "packages")
        return rollout

    def failures(
        self, outcomes: Iterable[PackageOutcome]
    ) -> list[tuple[str, PkgUpdateError | None]]:
        """Pair each package with its error, if any."""
        short = self.short_repository_names
        return [(package_label(outcome, short), outcome.error) for outcome in outcomes]

    def print_errors(self, outcomes: Sequence[PackageOutcome]) -> int:
        """Print the errors and return the highest exit code."""
        _print_errors(self.failures(outcomes))
        return exit_code(outcomes)


@contextmanager
def _open_fleet_run(
    context: typer.Context,
    fleet: Path,
    engine: str,
    workers: int | None,
    *,
    holds_back: bool = True,
    is_dry_run: bool = True,
    is_confirmed: bool = False,
) -> Iterator[_FleetRun]:
    """Survey all repositories and resolve each package's target version."""
    inventory, flags = read_fleet(fleet), given_flags(context)
    reviews = any(group.hand_in.for_review for group in inventory.groups)
    with (
        _start_engine(engine, workers) as (opened, expect),
        Repositories(run_options(context)._replace(progress=None)) as repositories,
    ):
        expect(len(inventory.members), "repositories")
        surveys = _survey_repositories(inventory.members, opened, flags, reviews=reviews)
        is_large = sum(len(survey.forks) for survey in surveys) > _MAX_UNCONFIRMED
        is_dry_run |= is_large and not is_confirmed
        packages = find_fleet_packages(
            inventory, surveys, repositories, flags, holds_back=holds_back, is_dry_run=is_dry_run
        )
        for line in unmatched_selector_notes(inventory, surveys, packages):
            console.print_note(f"note: {printable(line)}")
        yield _FleetRun(opened, expect, repositories, flags, surveys, packages)


def _delete_obsolete_branches(run: _FleetRun, rollout: Rollout) -> int:
    """Delete obsolete branches and return the exit code."""
    unneeded = rollout.obsolete_refs(run.surveys).items()
    deletions = [Deletion(member, changes, run.flags) for member, changes in unneeded]
    number, failed = 0, []
    for deletion, result in run.engine.map_unordered(delete_branches, deletions):
        deleted, error = (0, result) if isinstance(result, PkgUpdateError) else result
        number += deleted
        failed.append((deletion.member.name, error))
    console.print_note(f"deleted {count(number, 'branch', 'branches')} no longer needed")
    kept = {
        format_location(
            survey.member.name, request.ref.removeprefix("refs/heads/"), run.short_repository_names
        ): None
        for survey in run.surveys
        for request in chain.from_iterable(survey.requests.values())
        if request.is_branch and request.has_landed and not request.is_managed
    }
    if kept:
        names = abbreviate_names(list(kept), everybody=console.is_verbose())
        console.print_note(f"kept merged branches that end in a manual commit: {names}")
    return _print_errors(failed)


class _Progress:
    """A progress display with one line per task and one for the total."""

    def __init__(self) -> None:
        from rich.console import Console
        from rich.progress import Progress, SpinnerColumn, TaskID, TextColumn, TimeElapsedColumn

        columns = (SpinnerColumn(), TextColumn("{task.description}"), TimeElapsedColumn())
        self.lines = Progress(*columns, console=Console(stderr=True), transient=True)
        self._whole = self.lines.add_task("")
        self._open: dict[str, TaskID] = {}
        self.start_phase(0, "")

    def start_phase(self, number: int, what: str) -> None:
        """Start a phase with `number` items."""
        self._done, self._what = 0, f"{number} {what}"
        self._refresh_display()

    def record_task_event(self, name: str, begins: bool) -> None:
        """Record that a task started or finished; see `Listener`."""
        if begins:
            self._open[name] = self.lines.add_task(printable(name))
        elif name in self._open:
            self.lines.remove_task(self._open.pop(name))
            self._done += 1
            self._refresh_display()

    def _refresh_display(self) -> None:
        self.lines.update(self._whole, description=f"{self._done} of {self._what}")


@contextmanager
def _start_engine(
    name: str, workers: int | None
) -> Iterator[tuple[Engine, Callable[[int, str], None]]]:
    """Open the engine, with a callback that starts a progress phase."""
    if console.can_show_progress():
        progress = _Progress()
        with progress.lines, open_engine(name, workers, progress.record_task_event) as engine:
            yield engine, progress.start_phase
    else:
        with open_engine(name, workers) as engine:
            yield engine, lambda number, what: None


def _survey_repositories(
    members: Sequence[Member], engine: Engine, flags: Mapping[str, Any], *, reviews: bool = False
) -> list[Survey]:
    """Survey the repositories, preserving their order."""
    look = partial(survey_member, flags=flags, reviews=reviews)
    found = {
        member: Survey(member, error=result) if isinstance(result, PkgUpdateError) else result
        for member, result in engine.map_unordered(look, members, only_reads=True)
    }
    return [found[member] for member in members]


def _print_errors(failed: Iterable[tuple[str, PkgUpdateError | None]]) -> int:
    """Print the errors and return the highest exit code."""
    found = [(place, error) for place, error in failed if error]
    print_errors(found)
    return max((error.exit_code for _, error in found), default=0)
