"""Show a package in a submodule to the repository that has it checked out, and join the findings.

    platform/                   the superproject
      prod/kustomization.yaml   uses `../bases/shop`, and the submodule knows nothing of it
      bases/                    the submodule
        shop/                   the package

Each repository is checked by itself, because a deployer's paths start at the top of its own.
"""

from collections.abc import Iterable, Sequence
from dataclasses import replace
from pathlib import Path
from typing import TYPE_CHECKING, Final, NamedTuple

from pkgupdate.builds.findings import BuildReport
from pkgupdate.package.model.sources import is_below, path_in
from pkgupdate.planning.findings.repository_files import RepositoryFiles, repository_files
from pkgupdate.planning.tracking.package import Package
from pkgupdate.planning.tracking.team_repository import WorkTree
from pkgupdate.verdict.notes import NamedNote, Note

if TYPE_CHECKING:
    from pkgupdate.builds.usage import RepositoryFile
    from pkgupdate.merge.warnings import MergeWarning

_SUBMODULE_MODE: Final = "160000"


class Superproject(NamedTuple):
    """package, files: with paths from its top. submodule: the folder of the submodule in it."""

    package: Package
    files: RepositoryFiles
    submodule: str


def superproject_of(
    package: Package, files: RepositoryFiles, around: tuple[Path, Path]
) -> Superproject | None:
    """Return None unless the package's repository is a submodule of the one `around` it."""
    assert package.top
    top, repository = around[0], WorkTree(*around)
    submodule = package.top.relative_to(top).as_posix()
    mode, _ = repository.entries.get(submodule, ("", ""))
    if mode != _SUBMODULE_MODE:
        return None
    outer = repository_files(repository)

    def read(path: str) -> RepositoryFile | None:
        is_inside = path.startswith(f"{submodule}/")
        return files.read(path.removeprefix(f"{submodule}/")) if is_inside else outer.read(path)

    def joined(own: Iterable[str], inner: Iterable[str]) -> list[str]:
        return [*(p for p in own if p != submodule), *(path_in(submodule, p) for p in inner)]

    both = outer._replace(
        read=read,
        paths=joined(outer.paths, files.paths),
        kustomizations=joined(outer.kustomizations, files.kustomizations),
    )
    site = package.site._replace(folder=path_in(submodule, package.site.folder).rstrip("/"))
    moved = Package(site, lambda: package.folder, lambda: repository, top)
    return Superproject(moved, both, submodule)


def with_findings_of(outer: BuildReport, submodule: str, report: BuildReport) -> BuildReport:
    """Add what only the superproject shows. Its report repeats the rest, with longer paths."""
    warnings = _new_findings(outer.warnings, report.warnings)
    builds = (build for build in outer.builds if not is_below(f"{build.path}/", submodule))
    reasons = _new_findings(outer.review_reasons, report.review_reasons)
    all_reasons = _new_findings(outer.all_review_reasons, report.all_review_reasons)
    return replace(
        report,
        warnings=[*report.warnings, *warnings],
        builds=[*report.builds, *builds],
        notes=_joined_notes(report.notes, outer.notes, warnings),
        review_reasons=[*report.review_reasons, *reasons],
        all_review_reasons=[*report.all_review_reasons, *all_reasons],
        of_superprojects=[outer, *outer.of_superprojects],
    )


def _new_findings(
    findings: Iterable[MergeWarning], known: Iterable[MergeWarning]
) -> list[MergeWarning]:
    """Files are named from the package in both repositories, but messages name builds."""
    places = {(w.check, w.file, w.resource, w.path) for w in known}
    return [w for w in findings if (w.check, w.file, w.resource, w.path) not in places]


def _joined_notes(
    inner: Sequence[NamedNote], outer: Sequence[NamedNote], warnings: Sequence[MergeWarning]
) -> list[NamedNote]:
    """A note that the submodule has no user is wrong if the superproject has one."""
    inner_names, outer_names = ({note.name for note in notes} for notes in (inner, outer))
    refuted = {Note.VALUES_NOT_CHECKED} - outer_names
    if any(warning.check == "schema-violation" for warning in warnings):
        refuted.add(Note.CRD_USERS)
    repeated = inner_names | {Note.VALUES_NOT_CHECKED}
    kept = [note for note in inner if note.name not in refuted]
    return kept + [note for note in outer if note.name not in repeated]
