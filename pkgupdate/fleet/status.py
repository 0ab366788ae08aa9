"""Count a fleet's forks by upstream and version, for `fleet status` and the report."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from pathlib import Path
from typing import TYPE_CHECKING, Any, Final, NamedTuple

from pkgupdate.advice import fill_in
from pkgupdate.errors import PkgUpdateError
from pkgupdate.fleet.overview import format_location, render_name_table, short_names, version_text
from pkgupdate.fleet.targets import fetch_histories
from pkgupdate.kptfile.kptfile import format_upstream, normalized_source
from pkgupdate.planning.upstream_directory import path_in_locked_commit
from pkgupdate.report.as_json import API_VERSION, error_json
from pkgupdate.report.display import count
from pkgupdate.upstream.address import normalize_directory
from pkgupdate.util.listing import abbreviate_names

if TYPE_CHECKING:
    from pkgupdate.fleet.survey import Survey
    from pkgupdate.fleet.targets import Package
    from pkgupdate.planning.repositories import Repositories
from pkgupdate.planning.tracking.selected_files import commits_to_files

KIND: Final = "FleetStatus"
_MAX_UNTRACKED: Final = 10
"""How many packages without an upstream are listed by name."""
_HEAD: Final = ("UPSTREAM", "VERSION", "FORKS", "BEHIND", "WHO")


class ForkVersion(NamedTuple):
    """The forks that are at one version of an upstream package.

    newest: their target.
    behind: the number of upstream commits that touch the package; None if unknown.
    pending_files: see `Fork`.
    """

    upstream: str
    ref: str
    newest: str
    behind: int | None
    forks: tuple[str, ...]
    pending_files: tuple[str, ...] = ()

    @property
    def is_current(self) -> bool:
        """Whether an update would bring nothing."""
        return self.behind == 0 and not self.pending_files


class FleetVersions(NamedTuple):
    """The versions in a fleet. `errors` pairs each error with its package."""

    versions: tuple[ForkVersion, ...]
    without_upstream: tuple[str, ...]
    errors: tuple[tuple[str, PkgUpdateError], ...]

    @property
    def package_count(self) -> int:
        """The number of packages that have an upstream."""
        return sum(len(version.forks) for version in self.versions)


def fleet_status(
    surveys: Sequence[Survey], packages: Iterable[Package], repositories: Repositories
) -> FleetVersions:
    """Group forks by upstream and locked version, the most outdated last."""
    short = short_names(survey.member.name for survey in surveys)
    groups: dict[tuple[Any, ...], list[Package]] = {}
    without, errors = [], []
    for package in packages:
        follows, lock = package.fork.follows, package.fork.lock
        if package.error:
            errors.append((_package_label(package, short), package.error))
        if follows is None:
            without += [] if package.error else [_package_label(package, short)]
            continue
        target = package.target.commit if package.target else ""
        at = (lock.ref, lock.commit) if lock else ("", "")
        files = package.fork.selected, package.fork.pending_files
        groups.setdefault((normalized_source(follows), *at, target, *files), []).append(package)
    fetch_histories((first for first, *_ in groups.values()), repositories)
    versions = []
    for members in groups.values():
        try:
            behind = _count_commits_behind(members[0], repositories)
        except PkgUpdateError as error:
            behind = None
            fill_in(error, Path(members[0].fork.directory))  # its hint is for someone in a clone
            errors += ((_package_label(member, short), error) for member in members)
        versions.append(_fork_version(members, short, behind))
    versions.sort(key=lambda v: (v.upstream, v.behind is None, v.behind, v.ref))
    return FleetVersions(tuple(versions), tuple(without), tuple(errors))


def _package_label(package: Package, short: Mapping[str, str]) -> str:
    survey = package.survey
    return format_location(
        survey.member.name, package.fork.directory, short, survey.non_default_branch
    )


def _fork_version(
    members: Sequence[Package], short: Mapping[str, str], behind: int | None
) -> ForkVersion:
    first = members[0]
    follows, lock = first.fork.follows, first.fork.lock
    assert follows
    return ForkVersion(
        format_upstream(follows._replace(ref="")),
        lock.ref or lock.commit if lock else "",
        first.target.ref if first.target else "",
        behind,
        tuple(_package_label(member, short) for member in members),
        first.fork.pending_files,
    )


def _count_commits_behind(package: Package, repositories: Repositories) -> int | None:
    """Return None if that is unknown. Raises UpstreamError `directory-missing`."""
    follows, lock, target = package.fork.follows, package.fork.lock, package.target
    if package.is_at_target_version:
        return 0
    if follows is None or lock is None or target is None:
        return None
    try:
        upstream = repositories.open(follows.repo)
        if package.fork.selected:
            return len(commits_to_files(upstream, package.fork.selected, target.commit))
        directory = normalize_directory(follows.directory)
        commits = upstream.history(lock.commit, target.commit, directory)
        path_in_locked_commit(upstream, lock, target.commit)
    except PkgUpdateError as error:
        if error.code == "directory-missing":
            raise
        return None
    return len(commits)


def status_rows(standing: FleetVersions, *, all_names: bool = False) -> list[tuple[str, ...]]:
    """Return the status table with its header row. Packages without an upstream come last."""
    rows: list[tuple[str, ...]] = [_HEAD]
    for number, version in enumerate(standing.versions):
        is_first = not number or standing.versions[number - 1].upstream != version.upstream
        rows.append(
            (
                version.upstream if is_first else "",
                version_text(version.ref),
                str(len(version.forks)),
                _format_behind(version),
                "" if version.is_current else abbreviate_names(version.forks, everybody=all_names),
            )
        )
    if untracked := standing.without_upstream:
        names = abbreviate_names(untracked, everybody=all_names, most=_MAX_UNTRACKED)
        rows.append(("no upstream", "-", str(len(untracked)), "-", names))
    return rows


def _format_behind(version: ForkVersion) -> str:
    if version.behind == 0 and version.pending_files:
        return count(len(version.pending_files), "pending file")
    return "?" if version.behind is None else format_commits_behind(version.behind)


def format_commits_behind(commits: int) -> str:
    """Return `3 commits`, or a dash for none."""
    return count(commits, "commit") if commits else "-"


def render_fleet_status(standing: FleetVersions, width: int | None, *, verbose: bool) -> str:
    """Render the status as text. `verbose` lists every package."""
    return "\n\n".join(_text_blocks(standing, width, verbose=verbose)) + "\n"


def _text_blocks(standing: FleetVersions, width: int | None, *, verbose: bool) -> Iterator[str]:
    if standing.versions or standing.without_upstream:
        yield render_name_table(width, status_rows(standing, all_names=verbose))
    yield status_summary(standing)


def status_summary(standing: FleetVersions) -> str:
    """Return a line such as `3 forks, 1 behind.`"""
    behind = sum(len(v.forks) for v in standing.versions if v.newest and not v.is_current)
    failed = f", {count(len(standing.errors), 'error')}" if standing.errors else ""
    return f"{count(standing.package_count, 'fork')}, {behind} behind{failed}."


def status_json(standing: FleetVersions) -> dict[str, Any]:
    """Return the status as JSON data."""
    return {
        "apiVersion": API_VERSION,
        "kind": KIND,
        "versions": [
            {
                "upstream": version.upstream,
                "ref": version.ref,
                "newest": version.newest,
                "commitsBehind": version.behind,
                "forks": list(version.forks),
                **({"pendingFiles": [*version.pending_files]} if version.pending_files else {}),
            }
            for version in standing.versions
        ],
        "withoutUpstream": list(standing.without_upstream),
        "errors": [{"place": place, "error": error_json(e)} for place, e in standing.errors],
    }
