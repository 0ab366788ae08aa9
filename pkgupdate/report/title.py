"""The title of an update, for its commit, its pull request and its Markdown report."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final

from pkgupdate.planning.record import PackageRecord
from pkgupdate.report.report import Report
from pkgupdate.secrets.printable import printable
from pkgupdate.util.regex import regex

_HASH: Final = regex(r"\b([0-9a-f]{7})[0-9a-f]{33,}\b")
"""A commit id or a digest."""
RELEASE_TITLE: Final = regex(r" to (?P<version>\S+)(?: in .+)? \(\d+ (?:copies|packages)\)$")
_STAGE: Final = regex(r"(.* to \S+(?: at [0-9a-f]{7})?) in .+")


def update_title(reports: Sequence[Report]) -> str:
    """``Update clusters/prod/gateway from v1.14.3 to v1.15.1``.

    The path distinguishes the copies of one package in several clusters.
    """
    if len(reports) > 1:
        refs = {report.packages[0].to_ref for report in reports}
        end = f" to {printable(refs.pop())}" if len(refs) == 1 else ""
        return abbreviate_hashes(f"Update {len(reports)} packages{end}")
    report = reports[0]
    if report.directory in ("", "."):
        return abbreviate_hashes(title_by_name(report))
    return abbreviate_hashes(_title(report.directory, report.packages[0]))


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


def title_by_name(report: Report) -> str:
    """Return the title that releases up to 0.5 gave, whose pull requests must still be read."""
    package = report.packages[0]
    return _title(package.name or package.directory or "package", package)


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
