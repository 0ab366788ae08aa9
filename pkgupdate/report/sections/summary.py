"""The first lines: why the update needs a review, and its versions with links."""

from collections.abc import Iterator
from pathlib import Path

from pkgupdate.advice import command
from pkgupdate.planning.record import PackageRecord
from pkgupdate.planning.versions.addons import addon_of
from pkgupdate.report.markup import as_sentence, escape, escape_prose, inline_code
from pkgupdate.report.reason_words import plain_words
from pkgupdate.report.report import Report, package_line, package_lines
from pkgupdate.report.title import abbreviate_hashes, update_title
from pkgupdate.report.verdict import decide_verdict, shows_verdict
from pkgupdate.verdict.decide import UpdateVerdict
from pkgupdate.verdict.notes import Note
from pkgupdate.verdict.versions import version_of


def render_heading(report: Report) -> str:
    """Render the title of an update, or say where a package stands."""
    if not report.packages:
        return "## Merge"
    package = report.packages[0]
    if not package.from_commit or not _moves(package):
        return f"## {escape(package_lines(report)[0])}"
    title = update_title([report])
    return f"## {escape(f'Would {title[0].lower()}{title[1:]}' if report.dry_run else title)}"


def render_verdict(verdict: UpdateVerdict) -> str:
    """Render the verdict as one sentence. The last fold has the names of its reasons."""
    if not verdict.reasons:
        return "**Verdict: clean.**"
    return f"**Needs a review:** {plain_words(verdict.reasons)}."


def render_summary(report: Report) -> str:
    """Render the verdict, and a line for each package that moves."""
    verdict = [render_verdict(decide_verdict(report))] if shows_verdict(report) else []
    steps = [*_package_lines(report), *_catch_up_line(report)]
    return "<br>".join([*verdict, *steps, *_raised_image_line(report), *_stage_lines(report)])


def _stage_lines(report: Report) -> Iterator[str]:
    notes = (
        note for note in report.notes if note.name in (Note.IN_EARLIER_STAGE, Note.SHARED_BASE)
    )
    return (escape_prose(as_sentence(note)) for note in notes)


def _raised_image_line(report: Report) -> Iterator[str]:
    # At a commit, a sidecar's tag may be taken for the package's version.
    if all(version_of(package.from_ref) for package in report.packages[:1]):
        notes = (note for note in report.notes if note.name is Note.MANIFESTS_CATCH_UP)
        yield from (escape_prose(as_sentence(note)) for note in notes)


def _moves(package: PackageRecord) -> bool:
    return (package.from_ref, package.from_commit) != (package.to_ref, package.to_commit)


def _package_lines(report: Report) -> Iterator[str]:
    for package in filter(_moves, report.packages):
        if package.from_commit:
            name = f"{package.directory}: " if package.directory else ""
            project = _project(package, report.directory)
            step = escape(name) + project + escape(_version_step(package))
            yield " · ".join([step, *_links(package)])
        elif package.directory:
            yield escape(package_line(package))


def _catch_up_line(report: Report) -> Iterator[str]:
    for package in report.packages[:1]:
        if package.steps > 1:
            jump = command("update", Path(report.directory), ref=package.newest)
            way = f"Step 1 of {package.steps} to {escape(package.newest)}."
            yield f"{way} To jump there: {inline_code(jump)}"


def _version_step(package: PackageRecord) -> str:
    if package.from_ref != package.to_ref:
        return abbreviate_hashes(f"{package.from_ref} → {package.to_ref}")
    ref = abbreviate_hashes(package.to_ref)
    if package.has_new_values:
        return f"{ref} with changed values"
    return f"{ref}, {package.from_commit[:7]} → {package.to_commit[:7]}"


def _project(package: PackageRecord, directory: str) -> str:
    """Name the upstream, unless the title does. A folder may be called `kube-system`."""
    if not package.comparison_url:
        return ""
    project = addon_of(package.repo, package.to_ref).name
    is_named = project.casefold() in f"{directory}/{package.directory}".casefold()
    return "" if is_named else f"{inline_code(project)} "


def _links(package: PackageRecord) -> list[str]:
    pages = {package.release_url: "release", package.comparison_url: "compare"}
    for project in package.projects:
        if project.is_program:
            pages.setdefault(project.release_url, f"program {escape(project.new or 'releases')}")
    return [f"[{label}]({page})" for page, label in pages.items() if page]
