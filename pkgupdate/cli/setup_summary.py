"""The output of `pkgupdate setup`."""

import json
from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import Final

from pkgupdate.advice import readdress, shell_line
from pkgupdate.cli import console
from pkgupdate.cli.adopt_scan import without_upstream_lines
from pkgupdate.git.hooks.findings import render_text
from pkgupdate.onboarding.packages import TrackedPackage
from pkgupdate.onboarding.run import SetupResult
from pkgupdate.report.display import align_columns, count
from pkgupdate.report.report import short_ref
from pkgupdate.secrets.printable import printable, redact
from pkgupdate.util.lines import plain_lines

_MAX_PROBLEMS: Final = 5


def summary_lines(result: SetupResult, *, is_dry_run: bool) -> Iterator[str]:
    """Format the summary. Commands are never wrapped, so that they can be pasted."""
    sections = (
        _tracked(result, is_dry_run),
        _left(result),
        _without_upstream(result),
        _written(result, is_dry_run),
        _printed_jobs(result),
        _problems(result),
        _renovate(result),
        _steps(result, is_dry_run),
    )
    for number, lines in enumerate(filter(None, map(list, sections))):
        yield from ["", *lines] if number else lines


def _title(text: str, style: str = "title") -> str:
    return console.style(console.wrap_for_terminal(printable(text)), style)


def _indented(texts: Iterable[str]) -> Iterator[str]:
    return (console.wrap_for_terminal(f"  {printable(redact(text))}") for text in texts)


def _tracked(result: SetupResult, is_dry_run: bool) -> Iterator[str]:
    if not result.packages:
        yield _title("No package is tracked yet")
        yield from _indented(
            [
                "Track a copy with `pkgupdate adopt DIR REPO.git/PATH`,",
                "or fetch a package with `pkgupdate get REPO.git/PATH@VERSION`.",
            ]
        )
        return
    new = sum(package.is_new for package in result.packages)
    title = (
        f"{'Would track' if is_dry_run else 'Tracking'} {count(len(result.packages), 'package')}"
    )
    yield _title(f"{title} ({new} new)" if 0 < new < len(result.packages) else title)
    rows = [("PACKAGE", "VERSION", "FIRST UPDATE"), *map(_package_row, result.packages)]
    yield from _indented(align_columns([[printable(cell) for cell in row] for row in rows]))
    yield from _indented(_package_notes(result.packages))


def _package_notes(packages: Iterable[TrackedPackage]) -> Iterator[str]:
    for package in packages:
        if archived := package.archived:
            last = f"; its last release is {archived.last_release}" if archived.last_release else ""
            yield f"note: the upstream of {package.folder}, {archived.repo}, is archived{last}"
        if package.choice and package.choice.remedy:
            remedy = readdress(package.choice.remedy, Path(package.folder))
            yield f"note: {package.folder} is held back; {remedy}"


def _package_row(package: TrackedPackage) -> tuple[str, str, str]:
    lock = package.followed.lock
    return package.folder, short_ref(lock.ref or lock.commit) if lock else "-", _first(package)


def _first(package: TrackedPackage) -> str:
    choice, lock = package.choice, package.followed.lock
    if package.obstacle:
        return f"unknown: {package.obstacle}"
    if choice is None:
        return f"unknown: {package.error.what}" if package.error else "unknown"
    if choice.is_waiting or (lock and choice.target.commit.startswith(lock.commit)):
        held_back = choice.held_back or package.pin_note
        return f"none yet: {held_back}" if held_back else "none: up to date"
    target = short_ref(choice.target.ref)
    if choice.target.kind == "branch":
        target = f"{target} at {short_ref(choice.target.commit)}"
    first = f"{choice.patch.ref} and {target}" if choice.patch else target
    return f"{first}, then stepwise to {choice.after_step}" if choice.after_step else first


def _left(result: SetupResult) -> Iterator[str]:
    if result.left.suggestions or result.left.unread:
        yield _title("Left for you to decide")
    for suggestion in result.left.suggestions:
        yield from _indented([f"{suggestion.path}: {'; '.join(suggestion.notes)}"])
        if not suggestion.is_refused:
            yield f"    {shell_line(*suggestion.command, '--remember')}"
    yield from _indented(f"{path}: not read: {why}" for path, why in result.left.unread.items())


def _without_upstream(result: SetupResult) -> Iterator[str]:
    yield from without_upstream_lines(result.left._replace(unknown=[]))
    if result.left.unknown:
        folders = count(len(result.left.unknown), "folder")
        yield f"No copy was recognized in {folders}; to list them: pkgupdate adopt --scan"


def _changed_files(result: SetupResult) -> list[str]:
    new = sum(package.is_new for package in result.packages)
    return [*([count(new, "Kptfile")] if new else []), *result.files]


def _written(result: SetupResult, is_dry_run: bool) -> Iterator[str]:
    names = _changed_files(result)
    if not names:
        is_complete = not result.notes
        yield _title(
            "Nothing to commit: the repository is set up" if is_complete else "Nothing was changed"
        )
    elif result.uncommitted:
        yield _title("Written, for you to commit")
        names = result.uncommitted
    else:
        yield _title("Would commit" if is_dry_run else f"Committed {short_ref(result.commit)}")
    yield from _indented(names)
    yield from _indented(f"note: {note}" for note in result.notes)


def _printed_jobs(result: SetupResult) -> Iterator[str]:
    for path, text in result.printed_jobs.items():
        yield _title(f"Add to {path} yourself")
        yield from map(printable, plain_lines(text))


def _problems(result: SetupResult) -> Iterator[str]:
    if result.problems:
        problems = count(len(result.problems), "problem")
        yield _title(f"`pkgupdate check` finds {problems}, which will block updates", "warning")
        yield from _indented(plain_lines(render_text(result.problems[:_MAX_PROBLEMS])))


def _renovate(result: SetupResult) -> Iterator[str]:
    advice = result.renovate
    if not advice:
        return
    patterns = json.dumps(advice.patterns, ensure_ascii=False)
    # A second key would replace the team's list.
    place = f"ignorePaths in {advice.file}" if advice.has_list else advice.file
    yield _title(f"Add to {place}, or the two bots undo each other's image tags")
    yield printable(f"  {patterns[1:-1]}" if advice.has_list else f'  "ignorePaths": {patterns}')
    if advice.has_presets and not advice.has_list:
        yield from _indented(["This replaces any list of your presets; repeat what you need."])


def _steps(result: SetupResult, is_dry_run: bool) -> Iterator[str]:
    host = result.steps
    steps = [*host.before_push, *host.after_push]
    would_commit = is_dry_run and bool(_changed_files(result))
    if result.commit or result.uncommitted or would_commit:
        push = "Push, or merge, the commit to the default branch."
        steps = [*host.before_push, push, *host.after_push, host.first_run]
    steps = [*result.handovers, *steps]
    if result.uncommitted:
        steps.insert(0, "Commit the files above.")
    if would_commit:
        steps.insert(0, "Run setup without --dry-run.")
    if steps:
        yield _title("What only you can do")
    yield from _indented(f"{number}. {step}" for number, step in enumerate(steps, 1))
    for text in filter(None, (host.optional, host.remark)):
        yield console.wrap_for_terminal(printable(redact(text)))
