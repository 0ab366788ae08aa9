"""`pkgupdate review` and `git mergetool`: decide on an update, or on conflicts, in a browser."""

from __future__ import annotations

import os
import sys
from collections.abc import Callable
from dataclasses import replace
from pathlib import Path
from shlex import quote
from typing import TYPE_CHECKING, Annotated, Any

import typer

from pkgupdate.cli.options import (
    Format,
    check_form,
    load,
    target_argument,
    update_settings,
)
from pkgupdate.cli.plan_place import PLAN_FILE, PlanOutputOption

if TYPE_CHECKING:
    from pkgupdate.cli.plan_file import StoredPlan
    from pkgupdate.merge.decisions import Choice, Choices, DecisionKey
    from pkgupdate.merge.policy import Target
    from pkgupdate.planning.plan import Plan
    from pkgupdate.planning.update_options import UpdateOptions
    from pkgupdate.review.deciding import Review
    from pkgupdate.settings.config import Config

TimeoutOption = Annotated[
    float,
    typer.Option(
        "--timeout", metavar="MINUTES", min=0.01, help="End when nobody used the page so long."
    ),
]
ShowSecretsOption = Annotated[
    bool, typer.Option("--show-secrets", help="Show the values of Secrets on the page.")
]


def review(
    context: typer.Context,
    package: Annotated[
        str, target_argument("The package and the ref to update to, or a plan.")
    ] = ".",
    last: Annotated[
        bool, typer.Option("--last", help="Decide anew what collided in the last update.")
    ] = False,
    output: PlanOutputOption = PLAN_FILE,
    show_secrets: ShowSecretsOption = False,
    timeout: TimeoutOption = 60.0,
) -> None:
    """Open a page on which the changes of an update are seen in place, and collisions decided.

    It is served to this machine alone, until the update is applied or the page is closed.
    """
    from pkgupdate.cli.plan_place import named_plan
    from pkgupdate.cli.target import split_target
    from pkgupdate.errors import UsageError

    check_form("html")
    plan = named_plan(Path(package))
    stored = _stored_plan(plan) if plan.is_file() else None
    root, ref = split_target(package) if stored is None else _subject(stored)
    config = load(context, root)
    if not last:
        _review_update(
            config, root, ref, output, stored, shows_secrets=show_secrets, timeout=timeout
        )
    elif ref:
        raise UsageError("usage", "--last takes no ref: it is about an update that was made")
    else:
        _review_last(config, root, shows_secrets=show_secrets, timeout=timeout)


def mergetool(
    files: Annotated[
        list[Path] | None, typer.Argument(metavar="FILE...", help="Only these files.")
    ] = None,
    show_secrets: ShowSecretsOption = False,
    timeout: TimeoutOption = 60.0,
) -> int:
    """Open a page on which the conflicts that a merge left are seen in place and decided.

    `git mergetool --tool pkgupdate` calls this, too, after `pkgupdate git enable`.
    """
    from pkgupdate.cli import console
    from pkgupdate.git.merge_state import about_sides
    from pkgupdate.git.open_files import open_files, resolve_files
    from pkgupdate.git.process import Git, top_level

    check_form("html")
    top = top_level(None)
    wanted = {file.resolve() for file in files or ()}
    found = [file for file in open_files(top) if not wanted or top / file.path in wanted]
    if not found:
        console.note("nothing to resolve")
        return 0
    from pkgupdate.package.tree import EMPTY_TREE
    from pkgupdate.report.display import count
    from pkgupdate.review.deciding import Review
    from pkgupdate.review.git_conflicts import GitConflicts

    ids = {oid for file in found for oid in file.stages.values()}
    conflicts = GitConflicts(found, Git(top).read_blobs(sorted(ids)))
    decided = Review(
        EMPTY_TREE,
        conflicts.versions,
        conflicts.merge,
        are_lines=True,
        shows_secrets=show_secrets,
    )
    broken: list[str] = []

    def apply() -> str:
        broken.extend(resolve_files(found, conflicts.answers(decided.choices), top))
        left = count(decided.open, "conflict")
        state = f"{left} left open" if decided.open else "all is resolved"
        return f"The files are written; {state}."

    options = {"can_protect": False, "previews": False, "fate": "and stay marked"}
    said = serve(
        decided,
        f"Conflicts: {about_sides(found[0].names)}",
        apply,
        None,
        timeout=timeout,
        **options,
    )
    console.note(said or "nothing was written")
    return int(not said or bool(broken) or decided.open > 0)


def _stored_plan(path: Path) -> StoredPlan:
    """The plan in a file. Raises what `read_plans` raises, and UsageError for several packages."""
    from pkgupdate.cli.plan_file import read_plans
    from pkgupdate.errors import UsageError

    plans, are_many = read_plans(path, None)
    if are_many:
        raise UsageError(
            "usage",
            "the plan is for several packages, and a page shows one",
            hint=f"pkgupdate plan show {quote(str(path))} --format html",
        )
    return plans[0]


def _subject(stored: StoredPlan) -> tuple[Path, str]:
    """The package of a plan, and the ref that it goes to."""
    return stored.folder, stored.report.packages[0].to_ref


def _choices_in(stored: StoredPlan) -> dict[DecisionKey, Choice]:
    """What was chosen when the plan was made."""
    from pkgupdate.document.encoding import decode
    from pkgupdate.merge.decisions import FreeValue, Rule
    from pkgupdate.package.assemble.manual_values import written_at
    from pkgupdate.planning.policies import protections_after
    from pkgupdate.review.answers import place_to_protect

    found: dict[DecisionKey, Choice] = {}
    protected = protections_after(stored.folder, stored.changes)
    files = {change.path: change.after for change in stored.changes}
    for decision, winner, _ in (i for i in stored.report.items if i.decision.rule is Rule.CHOICE):
        file, value = files.get(decision.file), decision.result
        text = (decode(file.content) if file else "") or ""
        by_hand = FreeValue(value, written_at(text, decision, value))
        if winner == "local":
            found[decision.key] = "protect" if place_to_protect(decision) in protected else "local"
        else:
            found[decision.key] = by_hand if winner == "merged" else "upstream"
    return found


def _protected_in(plan: Plan, stored: StoredPlan) -> list[Target]:
    """What the stored plan protects for good, beyond the same plan made again.

    Raises PackageError `plan-outdated` if that does not explain all that differs.
    """
    from pkgupdate.errors import PackageError
    from pkgupdate.planning.policies import protections_after, with_protections

    known = protections_after(stored.folder, plan.changes)
    found = [t for t in protections_after(stored.folder, stored.changes) if t not in known]
    changes = with_protections(stored.folder, plan.changes, found)
    if {c.path: c.after for c in changes} != {c.path: c.after for c in stored.changes}:
        raise PackageError(
            "plan-outdated",
            "the plan cannot be made again as it is stored, so there is nothing to decide on",
            why="it was made with other options, or upstream changed",
            hint="give the options that `plan` had; `pkgupdate apply` carries it out as it is",
        )
    return found


def _review_update(
    config: Config,
    root: Path,
    ref: str | None,
    output: Path,
    stored: StoredPlan | None,
    *,
    shows_secrets: bool,
    timeout: float,
) -> None:
    """Plan an update, let a person decide on it, and write or store it."""
    from pkgupdate.cli import console
    from pkgupdate.cli.commands.update import next_steps
    from pkgupdate.cli.output import print_report
    from pkgupdate.cli.plan_file import package_hash, plan_data, store_plans
    from pkgupdate.cli.plan_place import command_for
    from pkgupdate.cli.write_file import store_schema
    from pkgupdate.errors import PkgUpdateError
    from pkgupdate.package.tree import DiskTree
    from pkgupdate.planning.plan import apply_plan, as_told, exclusive, merges_alone, plan_update
    from pkgupdate.planning.policies import with_protections
    from pkgupdate.planning.repositories import Repositories
    from pkgupdate.planning.resource_merge import merge_alone
    from pkgupdate.report.display import count
    from pkgupdate.report.report import package_line, package_lines, report_plan
    from pkgupdate.review.deciding import FirstFiles, Review
    from pkgupdate.review.package_texts import upstream_versions
    from pkgupdate.review.serving import Rest

    def options(choices: Choices) -> UpdateOptions:
        form = Format.TEXT if choices else Format.HTML  # which tells once who set each value
        settings = update_settings(config, ref, choices, in_detail=True, form=form)
        return settings._replace(root=root)

    done: list[Plan] = []
    with Repositories(options({})) as repositories:
        made: tuple[str, Choices, Plan] | None = None

        def merge(choices: Choices) -> Plan:
            """The whole update, anew if the package or the answers changed since it was made."""
            nonlocal made
            state = package_hash(root, output)
            if made is None or made[:2] != (state, choices):
                console.task(f"planning the update of {root}")
                made = state, choices, plan_update(root, options(choices), repositories)
            return made[2]

        start = _choices_in(stored) if stored else {}
        settings, few = options(start), FirstFiles()
        if stored or settings.render:
            first = merge(start)
        else:
            console.task(f"planning the update of {root}")
            first = plan_update(root, settings, repositories, few.narrow)
        protected = _protected_in(first, stored) if stored else ()
        is_alone = merges_alone(first)
        if few.left_out and not is_alone:  # only the whole tells whether it can be updated
            first, few = merge(start), FirstFiles()
        decided = Review(
            DiskTree(root),
            upstream_versions(first, repositories, few.left_out),
            lambda choices: first if choices == start else merge(choices),
            (lambda sides, choices: merge_alone(sides, options(choices))) if is_alone else None,
            choices=start,
            protected=protected,
            shows_secrets=shows_secrets,
            is_part=bool(few.left_out),
        )

        def work_out_rest() -> Callable[[], None]:
            nonlocal first
            first = merge(start)
            versions = upstream_versions(first, repositories)
            return lambda: decided.extend(first, versions)

        def final_plan() -> Plan:
            if config["on_conflict"] in ("fail", "ask") and decided.open:
                raise PkgUpdateError("collisions", f"{decided.open} collisions are still open")
            plan = merge(decided.choices)
            decided.check(plan)
            changes = with_protections(root, plan.changes, decided.protected)  # as they were shown
            return replace(as_told(plan, options(decided.choices), repositories), changes=changes)

        def apply() -> str:
            with exclusive(root):
                plan = final_plan()
                apply_plan(plan)
                if decided.protected:
                    store_schema(root)
            done.append(plan)
            return f"The update is written: {count(len(plan.changes), 'file')}."

        def save() -> str:
            plan = final_plan()
            data = plan_data(root, report_plan("plan", plan, dry_run=True), output)
            store_plans(output, [data], are_many=False)
            return f"The plan is stored: {command_for(output)}"

        rest = Rest(few.left_out, work_out_rest) if few.left_out else None
        title = package_line(package_lines(first)[0], dry_run=True)
        serve(decided, title, apply, save, timeout=timeout, rest=rest)
    if done:
        steps = next_steps({root: done[0].changes}) if done[0].changes else ()
        print_report(report_plan("update", done[0], next_steps=steps), Format.TEXT)
    else:
        console.note("nothing was written into the package")


def _review_last(config: Config, root: Path, *, shows_secrets: bool, timeout: float) -> None:
    """Show the last update again, and write what other answers change in it."""
    from pkgupdate.cli import console
    from pkgupdate.cli.write_file import store_schema
    from pkgupdate.journal.journal import apply_changes
    from pkgupdate.planning.last_update import LastUpdate
    from pkgupdate.planning.plan import exclusive, merges_alone
    from pkgupdate.planning.policies import with_protections
    from pkgupdate.planning.repositories import Repositories
    from pkgupdate.printable import printable
    from pkgupdate.report.display import count
    from pkgupdate.review.answers import draft_of_result
    from pkgupdate.review.deciding import Review
    from pkgupdate.review.package_texts import upstream_versions

    settings = update_settings(config)
    last = LastUpdate(root, settings)
    standing = last.standing
    first = last.plan(standing)
    last.name_commits(first)
    with Repositories(settings) as repositories:
        versions = upstream_versions(first, repositories)
    decided = Review(
        last.before,
        versions,
        lambda choices: first if choices == standing else last.plan(choices),
        last.merge_alone if merges_alone(first) else None,
        choices=standing,
        begin_with=draft_of_result,
        is_done=True,
        shows_secrets=shows_secrets,
    )

    def apply() -> str:
        answers = {k: new for k, new in decided.choices.items() if standing.get(k) != new}
        with exclusive(root):
            changes = LastUpdate(root, settings).changes(answers)
            changes = with_protections(root, changes, decided.protected)
            apply_changes(root, changes, amends=True)
            if decided.protected:
                store_schema(root)
        return f"Decided anew: {count(len(changes), 'file')} changed."

    title = printable(f"The last update of {root}")
    said = serve(decided, title, apply, None, previews=False, timeout=timeout)
    console.result(f"{said or 'Nothing was chosen.'}\n")


def serve(
    decided: Review,
    title: str,
    apply: Callable[[], str],
    save: Callable[[], str] | None,
    *,
    timeout: float,
    **options: Any,
) -> str:
    """Serve a review until it ends; gives what was done, if anything. timeout: in minutes."""
    from pkgupdate.review.serving import ReviewServer

    server = ReviewServer(decided, title, apply, save, timeout=60 * timeout, **options)
    _open(server.address, server.port)
    return server.run()


def _open(address: str, port: int) -> None:
    """Open a browser, or say how to reach the page from where one is."""
    from pkgupdate.cli import console

    connection = os.environ.get("SSH_CONNECTION", "").split()
    has_desktop = sys.platform == "darwin" or any(
        os.environ.get(name) for name in ("DISPLAY", "WAYLAND_DISPLAY", "BROWSER")
    )
    if len(connection) == 4:
        host, ssh_port = connection[2:]
        option = "" if ssh_port == "22" else f"-p {ssh_port} "
        user = os.environ.get("USER", "")
        tunnel = f"ssh {option}-N -L {port}:127.0.0.1:{port} {user}{'@' * bool(user)}{host}"
        console.say(f"run on your own machine: {tunnel}\nthen open: {address}")
        return
    console.say(f"the review is at: {address}")
    if has_desktop:
        import webbrowser

        webbrowser.open(address)
