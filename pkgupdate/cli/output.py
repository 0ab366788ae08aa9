"""Print reports in the requested format."""

import sys
from collections.abc import Iterable, Mapping, Sequence
from typing import TYPE_CHECKING, Any

from pkgupdate.advice import command
from pkgupdate.cli import console
from pkgupdate.cli.exit_codes import render_error
from pkgupdate.cli.options import Format
from pkgupdate.errors import PkgUpdateError
from pkgupdate.merge.decisions import Kind
from pkgupdate.merge.policy import Policy
from pkgupdate.package.tree import Tree
from pkgupdate.planning.plan import Plan
from pkgupdate.planning.record import PackageRecord
from pkgupdate.planning.repositories import Repositories
from pkgupdate.planning.update_options import RunOptions
from pkgupdate.report.report import Changelog, PackageReport, Report, package_lines
from pkgupdate.report.verdict import shown_verdict, summary_line
from pkgupdate.report.verdict_color import painted_summary
from pkgupdate.secrets.printable import printable
from pkgupdate.util.listing import abbreviate_names

if TYPE_CHECKING:
    from pkgupdate.planning.plan import PackagePlan


def print_report(report: Report, form: Format, policy: Policy | None = None, **extra: Any) -> None:
    """Print a report. `extra` fields appear only in JSON."""
    if form == "html":
        print_html_report([PackageReport("", report)])
        return
    text = format_report(report, form, policy, **extra)

    def verdict_line() -> str:
        from pkgupdate.report.verdict import shown_verdict, summary_line

        verdict = shown_verdict(report)
        return painted_summary(summary_line(report), verdict, console.style) if verdict else ""

    console.print_result(text, paged=form not in ("json", "sarif"), closing=verdict_line)


def format_report(report: Report, form: Format, policy: Policy | None = None, **extra: Any) -> str:
    """Format a report. The `mutations` format also shows the policy's protections."""
    if form == "json":
        from pkgupdate.report.as_json import render_json

        return render_json(report, **extra)
    if form == "sarif":
        return _render_sarif([report])
    if form == "markdown":
        from pkgupdate.report.markdown import render_markdown

        return render_markdown(report)
    if form == "diff":
        from pkgupdate.report.unified import REFUSED, color_diff, has_masked_hunks, render_diff

        site, masks = report.site, None if report.shows_secrets else report.masks
        changes = report.all_changes
        diff = render_diff(changes, site.folder, is_update=True, file=site.file, masks=masks)
        if has_masked_hunks(diff):
            console.print_note(f"{REFUSED}; {_how_to_share(report)}")
        return color_diff(diff, console.style)
    if form == "mutations":
        from pkgupdate.report.masked import masked_report
        from pkgupdate.report.mutations import render_mutations

        shown = masked_report(report, only_secrets=True)
        return render_mutations(shown, policy or Policy(), style=console.style)
    end = painted_summary(summary_line(report), shown_verdict(report), console.style) + "\n"
    if console.is_quiet():
        return end
    if not (report.items or report.warnings or report.changes or report.notes or report.next_steps):
        lines = package_lines(report)
        head = "".join(f"{console.style(line, 'title')}\n" for line in lines)
        return console.wrap_for_terminal(f"{head}\n{end}")
    color, width = console.has_color(sys.stdout), console.terminal_width(sys.stdout)
    if _is_short(form):
        from pkgupdate.report.short_text import render_short_text

        return render_short_text(report, color=color, width=width)
    from pkgupdate.report.text import render_text

    return render_text(report, color=color, verbose=console.is_verbose(), width=width)


def _is_short(form: Format) -> bool:
    return form == "text" and not console.is_verbose()


def _how_to_share(report: Report) -> str:
    if not (report.dry_run and report.packages):  # `plan` would find nothing left to do
        return "to share the result, commit it"
    plan = command("plan", report.address, "--output", "plan.json", ref=report.packages[0].to_ref)
    unmasked = "pass --show-secrets, or " if report.command == "update" else ""
    return f"for the update with its secrets in plain text, {unmasked}store a plan: {plan}"


def _render_sarif(reports: Iterable[Report]) -> str:
    from pkgupdate.git.hooks.findings import render_sarif
    from pkgupdate.report.masked import masked_report

    reports = [masked_report(report, only_secrets=True) for report in reports]
    return render_sarif([], [w.at(report.site) for report in reports for w in report.warnings])


def print_html_report(done: Sequence[PackageReport]) -> None:
    """Print the reports as one HTML page."""
    from pkgupdate.report import several
    from pkgupdate.review.page import render_pages, report_page

    summary = several.summary_line(done) if len(done) > 1 else ""
    console.print_data(render_pages([report_page(package) for package in done], summary))


def upstream_trees_for_html(
    form: Format, plan: Plan | Report, run: RunOptions
) -> Mapping[str, Tree]:
    """Load both upstream versions if the format is HTML, which shows them."""
    if form != "html":
        return {}
    from pkgupdate.review.package_texts import upstream_versions

    with Repositories(run) as repositories:
        return upstream_versions(plan, repositories)


def fetch_changelog(
    form: Format, packages: Iterable[PackagePlan | PackageRecord], run: RunOptions
) -> Changelog:
    """Fetch upstream's commits if the format is Markdown, which lists them."""
    if form != "markdown":
        return {}
    from pkgupdate.git.repository.commit import read_changelog

    return read_changelog(packages, run)


def report_exit_code(report: Report, *, wanted: bool) -> int:
    """Return 1 if `wanted` and there are collisions or, in a dry run, changes."""
    found = report.counts[Kind.COLLISION] or (report.dry_run and report.changes)
    return 1 if wanted and found else 0


_MAX_LISTED = 10
"""Maximum number of packages listed under one error."""


def print_outcome(
    done: Sequence[PackageReport],
    form: Format,
    *,
    are_many: bool,
    exit_code: bool,
    next_steps: Iterable[str] = (),
) -> int:
    """Print reports and errors, and return the highest exit code.

    For a single package, its error is raised instead.
    """
    if not are_many:
        (package,) = done
        assert package.report
        if form == "html":
            print_html_report(done)
        else:
            print_report(package.report, form, package.policy)
        if package.error:
            raise package.error
        return report_exit_code(package.report, wanted=exit_code)
    print_reports(done, form, next_steps)
    print_errors((package.folder, package.error) for package in done)
    codes = [0]
    for package in done:
        if package.error:
            codes.append(package.error.exit_code)
        elif package.report:
            codes.append(report_exit_code(package.report, wanted=exit_code))
    return max(codes)


def print_reports(
    done: Sequence[PackageReport], form: Format, next_steps: Iterable[str] = ()
) -> None:
    """Print the reports of several packages."""
    if form == "html":
        print_html_report(done)
        return
    from pkgupdate.report import several

    def verdict_line() -> str:
        verdict = several.shown_verdict_of_run(done)
        return (
            painted_summary(several.summary_line(done), verdict, console.style) if verdict else ""
        )

    if form == "json":
        text = several.render_json(done)
    elif form == "sarif":
        text = _render_sarif(package.report for package in done if package.report)
    elif form == "markdown":
        text = several.render_markdown(done)
    elif form == "diff":
        text = "".join(format_report(p.report, form) for p in done if p.report)
    elif form == "mutations":
        text = "\n".join(
            f"{several.packages_heading([p.folder])}\n\n{format_report(p.report, form, p.policy)}"
            for p in done
            if p.report
        )
    elif console.is_quiet():
        verdict = several.shown_verdict_of_run(done)
        text = painted_summary(several.summary_line(done), verdict, console.style) + "\n"
    else:
        steps = [*next_steps, *(step for p in done if p.report for step in p.report.next_steps)]
        text = several.render_text(
            done,
            steps,
            color=console.has_color(sys.stdout),
            verbose=console.is_verbose(),
            width=console.terminal_width(sys.stdout),
            table_width=console.table_width(),
            is_short=_is_short(form),
        )
        text = console.wrap_for_terminal(text)
    console.print_result(text, paged=form not in ("json", "sarif"), closing=verdict_line)


def print_errors(failed: Iterable[tuple[str, PkgUpdateError | None]]) -> None:
    """Print each distinct error once, with the affected packages."""
    folders: dict[str, list[str]] = {}
    for folder, error in failed:
        if error:
            folders.setdefault(render_error(error), []).append(printable(folder))
    for text, names in folders.items():
        listed = abbreviate_names(names, everybody=console.is_verbose(), most=_MAX_LISTED)
        console.print_message(f"{text}\n  in: {listed}")
