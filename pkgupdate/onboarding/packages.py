"""List the tracked packages, with their first update and the programs that they need."""

import posixpath
from collections import Counter, defaultdict
from collections.abc import Iterable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import Any, Final, NamedTuple

from pkgupdate.errors import PkgUpdateError
from pkgupdate.functions.steps import steps_in_order
from pkgupdate.kptfile import KPTFILE
from pkgupdate.kptfile.kptfile import GIT_FILES, HELM, Kptfile, read_kptfile
from pkgupdate.package.changes import FileChange
from pkgupdate.package.tree import DiskTree, Tree
from pkgupdate.planning.repositories import Repositories, for_each_upstream, public_repo
from pkgupdate.planning.tracking.package import LocalPackage
from pkgupdate.planning.tracking.selected_files import selected_files
from pkgupdate.planning.trees import changed_tree
from pkgupdate.planning.update_options import RunOptions, UpdateRequest
from pkgupdate.planning.upstream_directory import located_kptfile
from pkgupdate.planning.versions.answers import VersionChoice
from pkgupdate.planning.versions.choice import Followed, VersionRequest, choose_version
from pkgupdate.planning.versions.commit_pins import newer_commits_note
from pkgupdate.planning.versions.copy_state import examine_copy
from pkgupdate.settings.config import VersionSettings, load_config
from pkgupdate.settings.policy_file import package_roots
from pkgupdate.sources.addresses import release_repository
from pkgupdate.sources.helm import installed_helm_version, parse_options
from pkgupdate.upstream.address import normalize_directory
from pkgupdate.upstream.refs import ResolvedRef, package_versions
from pkgupdate.upstream.repository import Upstream
from pkgupdate.upstream.versions import LATEST, parse_version
from pkgupdate.util.file_names import CHART_FILE
from pkgupdate.util.listing import abbreviate_names
from pkgupdate.util.package_site import package_path
from pkgupdate.util.regex import regex

_HELM_RELEASE: Final = regex(r"\Av\d+\.\d+\.\d+\Z")


class ArchivedUpstream(NamedTuple):
    """A repository that gets no more releases. last_release: empty if it is unknown."""

    repo: str
    last_release: str


@dataclass
class TrackedPackage:
    """A package with an upstream. choice: its first update, unless there is an `error`.

    obstacle: why that update may fail. pin_note: see `newer_commits_note`.
    """

    folder: str
    kptfile: Kptfile
    followed: Followed
    is_new: bool
    tree: Tree
    choice: VersionChoice | None = None
    error: PkgUpdateError | None = None
    obstacle: str = ""
    archived: ArchivedUpstream | None = None
    pin_note: str = ""

    @property
    def files(self) -> list[str]:
        """The manifests that it is limited to; empty if it owns its folder."""
        return sorted(set(self.kptfile.listed_files))

    @property
    def has_chart(self) -> bool:
        """Whether it is a forked chart, or contains one."""
        return any(posixpath.basename(path) == CHART_FILE for path in self.tree.entries)


def tracked_packages(adopted: Mapping[Path, Sequence[FileChange]]) -> list[TrackedPackage]:
    """List the packages below the working directory. adopted: may not be written yet."""
    packages = []
    for root in sorted({*package_roots(Path()), *adopted}):
        read = partial(_read_file, root, adopted.get(root, ()))
        with suppress(PkgUpdateError, OSError):  # `check` reports a broken Kptfile
            kptfile = read_kptfile(read(KPTFILE), str(package_path(root, KPTFILE)))
            if kptfile.upstream:
                followed = Followed.from_kptfile(kptfile, kptfile.lock, read)
                tree = changed_tree(DiskTree(root), adopted.get(root, ()))
                is_new = root in adopted
                packages.append(TrackedPackage(root.as_posix(), kptfile, followed, is_new, tree))
    return packages


def _read_file(root: Path, changes: Sequence[FileChange], name: str) -> bytes:
    planned = [change.after for change in changes if change.path == name and change.after]
    return planned[-1].content if planned else package_path(root, name).read_bytes()


def needed_programs(packages: Iterable[TrackedPackage]) -> set[str]:
    """Return the programs that fetch these packages, or render them for the verdict."""
    programs = set()
    for package in packages:
        if package.kptfile.source_type == HELM or package.has_chart:
            programs.add("helm")
        if package.kptfile.tracking.get("source", "").startswith("oci://"):
            programs.add("oras")
    return programs


def rendering_notes(packages: Iterable[TrackedPackage], jobs_text: str) -> list[str]:
    """Only the job's environment can turn rendering on, so a policy cannot do it for the team."""
    folders = [package.folder for package in packages if _has_mutators(package.tree)]
    if not folders or "PKGUPDATE_RENDER" in jobs_text:
        return []
    return [
        f"the bot does not run the pipeline of {abbreviate_names(folders)}; if you commit rendered "
        "files, add PKGUPDATE_RENDER=true to the environment of the scheduled job, "
        "and install kpt there if a function is not built in"
    ]


def _has_mutators(tree: Tree) -> bool:
    try:
        return bool(steps_in_order(tree))
    except PkgUpdateError:  # `check` reports a broken pipeline
        return False


def helm_version_for_jobs(packages: Iterable[TrackedPackage]) -> str | None:
    """Return the Helm that rendered most of the charts, or else the one that is installed."""
    charts = [package.kptfile for package in packages if package.kptfile.source_type == HELM]
    if not charts:
        return None
    versions: Counter[str] = Counter()
    for kptfile in charts:
        with suppress(PkgUpdateError):  # `check` reports a broken Kptfile
            recorded = parse_options(kptfile.tracking.get("helm", "")).get("helmVersion", "")
            versions.update(_HELM_RELEASE.findall(recorded))
    if not versions:
        with suppress(PkgUpdateError):
            versions.update(_HELM_RELEASE.findall(installed_helm_version()))
    return max(versions, key=versions.__getitem__, default=None)


def choose_first_updates(
    packages: Iterable[TrackedPackage], run: RunOptions, flags: Mapping[str, Any]
) -> None:
    """Ask for each package's version as the scheduled job does. flags: as for `load_config`."""
    groups: dict[Upstream, list[tuple[TrackedPackage, VersionSettings]]] = defaultdict(list)
    with Repositories(run) as repositories:
        for package in packages:
            try:
                settings = VersionSettings.from_config(load_config(Path(package.folder), flags))
                groups[repositories.open(package.followed.follows.repo)].append((package, settings))
            except PkgUpdateError as error:
                package.error = error
        for_each_upstream(groups, partial(_choose, repositories))
        # This comes last, since the choices need what is left of the host's rate limit.
        if repositories.lookup.is_allowed:
            for_each_upstream(groups, partial(_note_archived, repositories))


def _choose(
    repositories: Repositories,
    upstream: Upstream,
    group: Iterable[tuple[TrackedPackage, VersionSettings]],
) -> None:
    request = VersionRequest(None, LATEST, is_unattended=True, may_step=True)
    for package, settings in group:
        try:
            package.kptfile = located_kptfile(package.kptfile, repositories.open)
            package.followed = package.followed.located(upstream)
            root = Path(package.folder)
            copy = LocalPackage(root).with_files(package.tree)
            state = examine_copy(
                copy, package.followed.lock, repositories, UpdateRequest(root=root)
            )
            followed = package.followed._replace(copy=state)
            followed = followed.with_earlier_stages(copy, settings, repositories)
            package.choice = choose_version(upstream, followed, settings, request)
            target = package.choice.target
            package.obstacle = _obstacle(upstream, package.kptfile, target)
            if followed.lock:
                package.pin_note = newer_commits_note(upstream, package.kptfile, target, root)
        except PkgUpdateError as error:
            package.error = error


def _note_archived(
    repositories: Repositories,
    upstream: Upstream,
    group: Iterable[tuple[TrackedPackage, VersionSettings]],
) -> None:
    for package, _ in group:
        repo = _git_repository(package)
        if repo and repositories.lookup.pages.is_archived(repo):
            package.archived = ArchivedUpstream(repo, _last_release(upstream, package.followed))


def _git_repository(package: TrackedPackage) -> str:
    """Return the repository of a package's files or release asset; empty for other sources."""
    if package.kptfile.stores_base:
        return release_repository(package.kptfile.tracking.get("source", ""))
    return public_repo(package.followed.follows.repo)


def _last_release(upstream: Upstream, followed: Followed) -> str:
    try:
        refs = upstream.refs()
        locked = followed.lock.ref if followed.lock else ""
        family_tag = locked if parse_version(locked) else ""
        versions = package_versions(refs, followed.directory, family_tag)
    except PkgUpdateError:
        return ""
    return next((version.tag for version in reversed(versions) if not version.is_prerelease), "")


def _obstacle(upstream: Upstream, kptfile: Kptfile, target: ResolvedRef) -> str:
    """Say if a version lacks the package's files. Tracing them can take minutes of history."""
    lock = kptfile.lock
    if kptfile.stores_base or lock is None or target.commit.startswith(lock.commit):
        return ""
    paths = [normalize_directory(kptfile.require_upstream().directory)]
    if kptfile.source_type == GIT_FILES:
        paths = [file.path for file in selected_files(kptfile.tracking)]
    commit = target.commit
    upstream.fetch_trees([commit])
    for path in paths:
        if upstream.content_id(commit, path) or upstream.release_path(commit, path, lock.commit):
            return ""
    return f"{target.ref} no longer has {paths[0]}; an update looks for where it moved"
