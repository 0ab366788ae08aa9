"""`pkgupdate adopt`: start tracking manifests that were copied by hand."""

import json
from collections.abc import Iterator
from enum import StrEnum
from functools import partial
from pathlib import Path
from typing import Annotated, Any

import typer

from pkgupdate.adoption.base import Candidate
from pkgupdate.advice import command, git_prefix_and_paths, shell_line
from pkgupdate.cli import console
from pkgupdate.cli.options import package_settings, run_options
from pkgupdate.cli.source_options import ChartOption, source_input
from pkgupdate.errors import UsageError
from pkgupdate.inspect.differences import (
    difference_as_json,
    difference_lines,
    masked_differences,
    summarize_differences,
)
from pkgupdate.journal.journal import apply_changes
from pkgupdate.operations.adopt.copy import Adoption, RuleStore
from pkgupdate.operations.adopt.package import adopt_package
from pkgupdate.operations.adopt.repeated import plan_each_copy
from pkgupdate.operations.source_input import source_address
from pkgupdate.package.comparison import Difference
from pkgupdate.planning.update_options import UpdateRequest
from pkgupdate.report.as_json import API_VERSION
from pkgupdate.secrets.printable import printable, redact
from pkgupdate.util.letter_case import spelled_as_on_disk
from pkgupdate.util.package_site import package_folder, site_on_disk

_MAX_LINES = 30
_RULE_HEADINGS = {
    RuleStore.KPTFILE: "Rules that updates will apply (--no-remember declines)",
    RuleStore.POLICY: "Remembered rules",
}
_LEGEND = """\
The base is the version that you copied. Percentages count your lines that a version contains,
ignoring images and version numbers. If a local change is not yours, rerun with --original REF."""


class AdoptFormat(StrEnum):
    """Output formats."""

    TEXT = "text"
    JSON = "json"


def adopt(
    context: typer.Context,
    path: Annotated[
        Path | None, typer.Argument(metavar="DIR", help="The copy: a folder, or one file.")
    ] = None,
    address: Annotated[
        str | None,
        typer.Argument(
            metavar="REPO.git/PATH",
            help="The upstream folder, file or repository; optional for well-known add-ons.",
        ),
    ] = None,
    original: Annotated[
        str | None,
        typer.Option(
            metavar="REF", help="The version that you copied (the merge base). Skips the search."
        ),
    ] = None,
    chart: ChartOption = None,
    dry_run: Annotated[
        bool, typer.Option("--dry-run", help="Show the base and write nothing.")
    ] = False,
    form: Annotated[
        AdoptFormat, typer.Option("--format", help="The output format.")
    ] = AdoptFormat.TEXT,
    whole_folder: Annotated[
        bool,
        typer.Option(
            "--whole-folder", help="Follow the folder even if you copied few of its files."
        ),
    ] = False,
    remember: Annotated[
        bool | None,
        typer.Option(
            "--remember/--no-remember",
            help="Keep your namespace, mirror and label rules in the policy instead of the "
            "Kptfile, or nowhere.",
            show_default=False,
        ),
    ] = None,
    scan: Annotated[
        bool,
        typer.Option("--scan", help="List untracked copies in DIR with their likely upstream."),
    ] = False,
    adopt_all: Annotated[
        bool, typer.Option("--all", help="With --scan, adopt each copy that leaves no doubt.")
    ] = False,
) -> None:
    """Find the upstream version that a copy came from, and record it in a Kptfile.

    Your manifests are not changed. Upstream needs no Kptfile.
    """
    given = source_input(context)
    rule_store = RuleStore.NOWHERE if remember is False else RuleStore.KPTFILE
    remember = bool(remember)
    path = path and spelled_as_on_disk(path)
    if scan:
        if address or chart or original or whole_folder:
            raise UsageError(
                "usage", "--scan takes only a folder", hint=command("adopt --scan", path)
            )
        _print_scan(
            context, path or Path(), form, dry_run, adopts=adopt_all or remember, remember=remember
        )
        return
    if adopt_all:
        raise UsageError("usage", "--all needs --scan", hint=command("adopt --scan --all", path))
    if path is None:
        raise UsageError(
            "usage",
            "the copy to adopt is missing",
            hint="pkgupdate adopt DIR REPO.git/PATH, or find copies with: pkgupdate adopt --scan",
        )
    console.show_task(f"searching for the base of {path}")
    plan = partial(
        adopt_package,
        address=source_address(address, chart, given) or address,
        run=run_options(context),
        settings=package_settings(context, path),
        request=UpdateRequest(original=original, source=given, remember=remember),
        dry_run=True,
        whole_folder=whole_folder,
        rule_store=rule_store,
    )
    adoptions = plan_each_copy(path, plan)
    if not dry_run:
        for adoption in adoptions:
            apply_changes(adoption.root, adoption.changes)
    if form is AdoptFormat.JSON:
        first, *others = (_report_json(adoption, dry_run) for adoption in adoptions)
        console.print_result(json.dumps(first | {"others": others}, indent=2) + "\n")
    elif console.is_quiet():
        console.print_result("".join(f"{adoption.base}\n" for adoption in adoptions))
    else:
        reports = ("\n".join(_report_lines(adoption, dry_run)) for adoption in adoptions)
        console.print_result("\n\n".join(reports) + "\n")


def _print_scan(
    context: typer.Context,
    folder: Path,
    form: AdoptFormat,
    dry_run: bool,
    *,
    adopts: bool,
    remember: bool,
) -> None:
    from pkgupdate.cli.adopt_scan import adopted_lines, scan_json, scan_lines
    from pkgupdate.operations.adopt.all_copies import adopt_sure_copies, plan_suggestion
    from pkgupdate.operations.adopt.scan import Suggestion, scan_for_copies

    def plan_adoption(suggestion: Suggestion) -> Adoption:
        settings = package_settings(context, Path(suggestion.path))
        return plan_suggestion(suggestion, run_options(context), settings, remember=remember)

    report = scan_for_copies(folder)
    apply = (lambda _root, _changes: None) if dry_run else apply_changes
    adopted, report = adopt_sure_copies(report, plan_adoption, apply) if adopts else ([], report)
    if form is AdoptFormat.JSON:
        reports = [_report_json(adoption, dry_run) for _, adoption in adopted]
        console.print_result(json.dumps(scan_json(report) | {"adopted": reports}, indent=2) + "\n")
    else:
        lines = [
            *adopted_lines(adopted, dry_run=dry_run),
            *scan_lines(report, has_adopted=adopts),
        ]
        console.print_result("".join(f"{line}\n" for line in lines))


def _report_lines(found: Adoption, dry_run: bool) -> Iterator[str]:
    title = f"{'Would adopt' if dry_run else 'Adopt'} {found.root} from {found.source}"
    yield console.style(printable(title), "title")
    yield f"\n  base       {found.base}"
    explains_choice = found.is_in_doubt or console.is_verbose()
    if explains_choice:
        yield from (f"  runner-up  {candidate}" for candidate in found.runners_up)
    if "." in found.upstream_paths:
        yield f"  path       {printable(found.upstream_paths['.'])}"
    for file in found.files:
        origin = f"  from {found.upstream_paths[file]}" if file in found.upstream_paths else ""
        yield printable(f"  file       {file}{origin}")
    yield from (
        console.wrap_for_terminal(f"  note       {printable(note)}") for note in found.notes
    )
    if explains_choice:
        yield console.wrap_for_terminal(f"\n{_LEGEND}")
    if found.rules:
        heading = _RULE_HEADINGS.get(found.rule_store, "Rules that --remember would store")
        yield "\n" + console.style(f"{heading}:", "title")
        yield from (f"  {printable(redact(rule))}" for rule in found.rules.describe())
    size = summarize_differences(found.local_changes) if found.local_changes else "none"
    yield "\n" + console.style(f"Local changes: {size}", "title")
    lines = list(difference_lines(_shown_changes(found), console.style))
    if len(lines) > _MAX_LINES and not console.is_verbose():
        shown_by = "-v" if dry_run else f"`{command('diff', found.root)}`"
        lines[_MAX_LINES:] = [f"… {len(lines) - _MAX_LINES} more lines; {shown_by} shows all"]
    yield from (console.wrap_for_terminal(f"  {line}") for line in lines)
    if dry_run:
        yield "\nNothing was written. To record this base, run the command without --dry-run."
        return
    yield ""
    if found.handover:
        yield console.wrap_for_terminal(f"next: {found.handover}")
    folder, site = package_folder(found.root), site_on_disk(found.root)
    git, places = git_prefix_and_paths([folder])
    if git and not found.exposed:
        paths = _paths_to_add(found)
        names = shell_line(*dict.fromkeys(Path(places[folder], site.stored_name(p)) for p in paths))
        yield f"next: {git} add -- {names} && {git} commit --message 'Track upstream'"
    yield f"next: {found.update_command}"


def _paths_to_add(adoption: Adoption) -> list[str]:
    """Name the whole folder only if `git add` would take nothing else along."""
    from pkgupdate.planning.checkout import Checkout, is_desktop_file

    if adoption.files:
        return [*(change.path for change in adoption.changes), *adoption.files]
    checkout = Checkout(adoption.root)
    desktop_files = set(filter(is_desktop_file, checkout.ignored_files))
    if desktop_files - checkout.ignored_among(desktop_files):
        return sorted(checkout.git_status_codes.keys() - checkout.ignored_files)
    return [""]


def _shown_changes(adoption: Adoption) -> list[Difference]:
    return masked_differences(adoption.local_changes, adoption.masks.of_secrets)


def _report_json(found: Adoption, dry_run: bool) -> dict[str, Any]:
    def candidate_json(each: Candidate) -> dict[str, Any]:
        return {
            "commit": each.commit,
            "date": each.date,
            "tag": each.tag,
            "nearestTag": each.nearest_tag,
            "explained": round(each.explained, 4),
            "path": each.path,
            "contrast": each.contrast,
        }

    return {
        "apiVersion": API_VERSION,
        "kind": "AdoptionReport",
        "directory": str(found.root),
        "source": found.source,
        "dryRun": dry_run,
        "base": candidate_json(found.base),
        "runnersUp": [candidate_json(each) for each in found.runners_up],
        "files": found.files,
        "upstreamPaths": found.upstream_paths,
        "notes": [*found.notes, found.handover] if found.handover else found.notes,
        "customize": found.rules.sections,
        "remembered": found.keeps_rules and not dry_run,
        "localChanges": [difference_as_json(difference) for difference in _shown_changes(found)],
    }
