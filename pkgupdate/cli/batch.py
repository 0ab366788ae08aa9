"""The same work on one package or on many: one report, and the exit code of the worst."""

from __future__ import annotations

import sys
from collections.abc import Callable, Iterable, Sequence
from typing import TYPE_CHECKING

from pkgupdate.cli import console, output
from pkgupdate.cli.exit_codes import render_error
from pkgupdate.cli.options import Format
from pkgupdate.errors import PkgUpdateError
from pkgupdate.planning.repositories import Repositories
from pkgupdate.printable import printable
from pkgupdate.report.display import count, some
from pkgupdate.report.report import PackageReport

if TYPE_CHECKING:
    from pkgupdate.cli.target import Target, Targets
    from pkgupdate.planning.plan import Plan
    from pkgupdate.planning.update_options import UpdateOptions

_MOST = 10
"""Packages that are named at an error."""


def each_of(
    targets: Targets,
    work: Callable[[Target, Repositories | None, Plan | None], PackageReport],
    options: UpdateOptions,
    settings: Callable[[Target], UpdateOptions | None],
) -> list[PackageReport]:
    """Do the work on each package; of many, one that fails keeps no other from going on.

    work: is given the plan of the package if there is one already.
    options: how the upstream repositories are reached, each of them once for all packages.
    settings: with which a package is planned; None where that is not done in one step. Raises what
        the work raises if there is one package.
    """
    if not targets.are_many:
        return [work(targets.packages[0], None, None)]
    done: list[PackageReport] = []
    with Repositories(options) as repositories:
        number = count(len(targets.packages), "package")
        console.task(f"asking the upstreams of {number}")
        repositories.fetch_in_advance(targets.packages)
        console.task(f"merging {number}")
        plans = _side_by_side(targets.packages, settings)
        try:
            for target in targets.packages:
                if target not in plans:
                    console.task(_merging(target, targets.packages))
                try:
                    done.append(work(target, repositories, plans.pop(target, None)))
                except PkgUpdateError as error:
                    done.append(PackageReport(str(target.root), error=error))
        except BaseException:  # what was written before has to be known
            if done:
                print_reports(done, Format.TEXT)
            raise
    return done


def _side_by_side(
    targets: Sequence[Target], settings: Callable[[Target], UpdateOptions | None]
) -> dict[Target, Plan]:
    """The plans of packages that can be worked out at the same time, from what was fetched.

    The others are planned one after the other, and so are all if `-vv` wants to see how, or if one
    package is inside of another.
    """
    from pkgupdate.package.workers import OnlyInParent, processes, shared_out
    from pkgupdate.planning.plan import plan_update

    def refuse(_note: str) -> None:
        raise OnlyInParent

    def plan(target: Target) -> Plan:
        options = settings(target)
        if options is None or options.render:  # functions may be anything
            raise OnlyInParent
        quiet = options._replace(offline=True, log=None, progress=None, note=refuse)
        console.task(_merging(target, targets))
        try:
            return plan_update(target.root, quiet)
        finally:  # others may still be in work, of which nothing is heard
            console.task(f"merging {count(len(targets), 'package')}")

    roots = {target.root.resolve() for target in targets}
    is_nested = any(not roots.isdisjoint(root.parents) for root in roots)
    if is_nested or console.is_verbose(2) or (number := processes()) == 1:
        return {}
    return shared_out(plan, targets, number, is_apart=True)


def _merging(target: Target, targets: Sequence[Target]) -> str:
    """What is said while one of several packages is in work."""
    return f"merging {target.root} ({targets.index(target) + 1} of {len(targets)})"


def conclude(
    done: Sequence[PackageReport],
    form: Format,
    *,
    are_many: bool,
    exit_code: bool,
    next_steps: Iterable[str] = (),
) -> int:
    """Print what was done, and the errors; gives the exit code, of many packages the highest.

    Raises the error of a package that is alone.
    """
    if not are_many:
        (package,) = done
        assert package.report
        if form == "html":
            output.print_page(done)
        else:
            output.print_report(package.report, form, package.policy)
        if package.error:
            raise package.error
        return output.exit_code(package.report, wanted=exit_code)
    print_reports(done, form, next_steps)
    tell_errors((package.folder, package.error) for package in done)
    return max(
        error.exit_code if error else output.exit_code(report, wanted=exit_code) if report else 0
        for _, report, error, _ in done
    )


def print_reports(
    done: Sequence[PackageReport], form: Format, next_steps: Iterable[str] = ()
) -> None:
    """The report of many packages on stdout."""
    if form == "html":
        output.print_page(done)
        return
    from pkgupdate.report import several

    if form == "json":
        text = several.render_json(done)
    elif form == "markdown":
        text = several.render_markdown(done)
    elif form == "diff":
        text = "".join(output.rendered(p.report, form) for p in done if p.report)
    elif form == "mutations":
        text = "\n".join(
            f"{several.heading([p.folder])}\n\n{output.rendered(p.report, form, p.policy)}"
            for p in done
            if p.report
        )
    elif console.is_quiet():
        text = f"{console.style(several.summary(done), 'title')}\n"
    else:
        steps = [*next_steps, *(step for p in done if p.report for step in p.report.next_steps)]
        text = several.render_text(
            done,
            steps,
            color=console.has_color(sys.stdout),
            verbose=console.is_verbose(),
            width=console.width(sys.stdout),
            table_width=console.table_width(),
        )
        text = console.fitted(text)
    console.result(text, paged=form != "json")


def tell_errors(failed: Iterable[tuple[str, PkgUpdateError | None]]) -> None:
    """Errors on stderr, each once, with the packages that it was met in; with -v, all of them."""
    folders: dict[str, list[str]] = {}
    for folder, error in failed:
        if error:
            folders.setdefault(render_error(error), []).append(printable(folder))
    for text, names in folders.items():
        told = some(names, everybody=console.is_verbose(), most=_MOST)
        console.say(f"{text}\n  in: {told}")
