"""The title of an update, for its commit, its pull request and its Markdown report."""

from collections.abc import Sequence
from posixpath import join
from typing import Final

from pkgupdate.planning.record import PackageRecord
from pkgupdate.report.report import Report
from pkgupdate.secrets.printable import printable
from pkgupdate.util.regex import regex
from pkgupdate.verdict.notes import Note

_HASH: Final = regex(r"\b([0-9a-f]{7})[0-9a-f]{33,}\b")
"""A commit id or a digest."""
RELEASE_TITLE: Final = regex(r" to (?P<version>\S+)(?: in .+)? \(\d+ (?:copies|packages)\)$")
_STAGE: Final = regex(r"(.* to \S+(?: at [0-9a-f]{7})?|.* \(\S+ at [0-9a-f]{7}\)) in .+")


def update_title(reports: Sequence[Report]) -> str:
    """``Update clusters/prod/gateway from v1.14.3 to v1.15.1``.

    The path distinguishes the copies of one package in several clusters.
    """
    if len(reports) > 1:
        return abbreviate_hashes(f"Update {len(reports)} packages{_common_end(reports)}")
    report = reports[0]
    name, package = _name(report), report.packages[0]
    if inputs := _applied_inputs(report):
        # The hash distinguishes one edit of the values from the next.
        version = f"{package.to_ref} at {package.to_commit[:7]}"
        return abbreviate_hashes(printable(f"Update {name} with {inputs} ({version})"))
    return abbreviate_hashes(_title(name, package))


def step_title(report: Report, release: str) -> str:
    """``Update gateway to v1.15.0``, for a step of a walk by tags."""
    return printable(f"Update {_name(report)} to {release}")


def _common_end(reports: Sequence[Report]) -> str:
    inputs = {_applied_inputs(report) for report in reports}
    if "" not in inputs:
        return f" with {inputs.pop()}" if len(inputs) == 1 else ""
    refs = {report.packages[0].to_ref for report in reports}
    return f" to {printable(refs.pop())}" if len(refs) == 1 else ""


def _applied_inputs(report: Report) -> str:
    """Say what an update applies if its version stays; empty if that moves, or if it is unknown."""
    package = report.packages[0]
    if package.from_ref != package.to_ref or report.subpackage_steps:
        return ""
    has_new_rules = any(note.name is Note.RULES_CHANGED for note in report.notes)
    if package.from_commit == package.to_commit:
        return "edited rules" if has_new_rules else ""
    if package.has_new_values:
        return "edited values and rules" if has_new_rules else "edited values"
    # Another Helm may be all that changed the output. For Git, the ref has a new commit.
    return "a new render" if package.repo.startswith("helm::") else ""


def _name(report: Report) -> str:
    if report.adopted_file:
        return join(report.directory, report.adopted_file).removeprefix("./")
    return _path_or_name(report)


def _path_or_name(report: Report) -> str:
    is_root = report.directory in ("", ".")
    return _kptfile_name(report) if is_root else report.directory


def _kptfile_name(report: Report) -> str:
    package = report.packages[0]
    return package.name or package.directory or "package"


def release_title(reports: Sequence[Report], addon: str, stage: str) -> str:
    """``Update gateway from v1.14.3 to v1.14.5 in production (3 copies)``."""
    packages = [report.packages[0] for report in reports]
    title = _title(addon, packages[0])
    if len({package.from_ref for package in packages}) > 1:
        title = title.replace(f" from {printable(packages[0].from_ref)} to ", " to ")
    sources = {(package.repo, package.upstream_directory) for package in packages}
    noun = "copies" if len(sources) == 1 else "packages"
    return abbreviate_hashes(f"{with_stage(title, stage)} ({len(packages)} {noun})")


def with_stage(title: str, stage: str) -> str:
    """Name the stage in the title of a pull request, if there is one."""
    return f"{title} in {printable(stage)}" if stage else title


def without_stage(title: str) -> str:
    """Return the title of a single package as its commit has it, and as releases up to 0.8 did."""
    staged = None if RELEASE_TITLE.search(title) else _STAGE.fullmatch(title)
    return staged[1] if staged else title


def earlier_titles(report: Report) -> tuple[str, str]:
    """Return the titles of releases up to 0.15 and 0.5, whose pull requests must still be read."""
    package = report.packages[0]
    by_path = abbreviate_hashes(_title(_path_or_name(report), package))
    return by_path, _title(_kptfile_name(report), package)


def abbreviate_hashes(text: str) -> str:
    """Cut each full hash to seven digits."""
    return _HASH.sub(r"\1", text)


def _title(name: str, package: PackageRecord) -> str:
    if package.is_only_recorded:
        step = f"from {package.from_ref} to {package.to_ref}"
        return printable(f"Record the upgrade of {name} {step}")
    if package.from_ref == package.to_ref:
        return printable(f"Update {name} to {package.to_ref} at {package.to_commit[:7]}")
    return printable(f"Update {name} from {package.from_ref or 'nothing'} to {package.to_ref}")
