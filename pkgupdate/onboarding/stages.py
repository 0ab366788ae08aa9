"""Let production follow the stage before it where paths leave no doubt, and name the rest."""

import posixpath
from collections import defaultdict
from collections.abc import Hashable, Iterable, Iterator, Mapping, Sequence, Set
from contextlib import suppress
from pathlib import Path
from typing import NamedTuple

from pkgupdate.advice import command
from pkgupdate.errors import PkgUpdateError
from pkgupdate.kptfile import KPTFILE
from pkgupdate.kptfile.kptfile import normalized_source
from pkgupdate.onboarding.packages import TrackedPackage
from pkgupdate.package.changes import FileChange
from pkgupdate.package.model.sources import is_below
from pkgupdate.package.model.stage_folders import StageFolder, is_production, stage_folder
from pkgupdate.package.tree import DiskTree, FileKind, FileState, Tree, read_file_state
from pkgupdate.planning.policy.new_policy_name import must_hide_new_policy
from pkgupdate.planning.tracking.package import LocalPackage, Package
from pkgupdate.planning.update_options import RunOptions
from pkgupdate.planning.versions.routes import route_of
from pkgupdate.planning.versions.stages import Stages, copied_source
from pkgupdate.secrets.printable import printable
from pkgupdate.settings.config import VersionSettings, load_config
from pkgupdate.settings.field_reader import settings_text
from pkgupdate.settings.policy_edit import with_follows
from pkgupdate.settings.policy_file import (
    NEW_POLICY,
    POLICY_FILE,
    UNDEPLOYED_POLICY,
    declares_policy,
    find_policy_file,
    read_policy_files,
)
from pkgupdate.util.listing import abbreviate_names
from pkgupdate.util.package_site import package_folder, package_path


class PlannedStages(NamedTuple):
    """changes: the policy of each folder that gets `follows`."""

    changes: dict[Path, FileChange]
    notes: list[str]


def plan_stages(packages: Sequence[TrackedPackage], uncommitted: Set[str]) -> PlannedStages:
    """Plan `follows` for the copies of each upstream, or say which line to add."""
    copies = list(_unordered_copies(packages))
    places: dict[str, set[StageFolder]] = defaultdict(set)
    for group in copies:
        for production, earlier in _stage_pairs(group):
            places[production].add(earlier)
    plan = PlannedStages({}, [])
    for folder, stages in sorted(places.items()):
        paths = [posixpath.relpath(stage.path, folder) for stage in sorted(stages)]
        change = _policy_change(folder, paths, packages)
        if f"{folder}/{change.path}" not in uncommitted:
            plan.changes[Path(folder)] = change
            names = abbreviate_names([stage.path for stage in sorted(stages)], most=3)
            text = f"{folder} follows {names}, and takes only versions that were merged there"
            plan.notes.append(printable(f"{text}; see {folder}/{change.path}"))
    for group in copies:
        addresses = (f"{package.folder}/" for package in group)
        if not any(is_below(a, folder.as_posix()) for a in addresses for folder in plan.changes):
            plan.notes.append(printable(_advice(group)))
        elif unstaged := [package.folder for package in group if not stage_folder(package.folder)]:
            text = f"no stage is known for {abbreviate_names(unstaged, most=3)}"
            plan.notes.append(printable(f"{text}; give `follows` to each that production uses"))
    return plan


def unstaged_notes(
    packages: Sequence[TrackedPackage], changes: Mapping[Path, Sequence[FileChange]]
) -> Iterator[str]:
    """Name the packages that no stage protects, or that no stage can follow.

    changes: may not be written yet.
    """
    planned = {
        package_path(root, change.path).as_posix(): change.after.content
        for root, own in changes.items()
        for change in own
        if change.after
    }
    stages = Stages(LocalPackage(Path()), RunOptions(), planned)
    for package in packages:
        with suppress(PkgUpdateError):  # `check` reports it
            copy = LocalPackage(Path(package.folder)).with_files(package.tree)
            if stages.is_followed(copy.site):
                yield from _unbuilt_stage_notes(copy, package.folder, stages)
            route = route_of(copy, stages)
            # A repository with a single cluster has nothing to put before it.
            is_bypass = route.direct and stages.followed_places
            if stages.is_exempt(copy.site) or not (route.shared_by or is_bypass):
                continue
            words = [f"{package.folder} {route.text}"]
            if route.shared_by:
                words.append("`pkgupdate explain shared-base` shows how to give each stage a copy")
            if is_bypass:
                words.append("its updates need a review, unless its policy has `follows: []`")
            yield printable("; ".join(words))


def _unbuilt_stage_notes(copy: Package, folder: str, stages: Stages) -> Iterator[str]:
    builds = VersionSettings.from_config(load_config(Path(folder))).builds
    if problem := stages.build_problem(copy, builds):
        yield printable(
            f"cannot determine what {folder} deploys: {problem}. The next stage's updates need a "
            "review until that builds. If it needs Helm or a plugin, waive `not-checked/build`"
        )


def _unordered_copies(packages: Iterable[TrackedPackage]) -> Iterator[list[TrackedPackage]]:
    """Group the copies of each upstream. Once one has `follows`, only later ones need it."""
    groups, decided = defaultdict(list), set()
    namesakes: dict[Hashable, Hashable] = {}
    for package in packages:
        with suppress(PkgUpdateError):  # `check` reports it
            upstream = package.followed.follows
            source = copied_source(upstream)
            # As with `follows`, stages may take different files of one upstream under one name.
            if stage := stage_folder(package.folder):
                name = posixpath.dirname(stage.path), package.folder.removeprefix(stage.path)
                source = namesakes.setdefault((normalized_source(upstream)[0], name), source)
            if any(file.follows is not None for file in read_policy_files(Path(package.folder))):
                decided.add(package.folder)
            groups[source].append(package)
    for group in groups.values():
        copies = group
        if any(package.folder in decided for package in group):
            # A cluster that was copied with its Kptfile is not new to `setup`.
            later = (p for p in group if p.is_new or is_production(p.folder))
            added = [package for package in later if package.folder not in decided]
            earlier = [p for p in group if not (p.is_new or is_production(p.folder))]
            earlier.sort(key=lambda package: stage_folder(package.folder) is None)
            may_follow = any(is_production(p.folder) or not stage_folder(p.folder) for p in added)
            copies = [*earlier, *added] if may_follow else []
        if len(copies) > 1:
            yield copies


def _stage_pairs(copies: Iterable[TrackedPackage]) -> Iterator[tuple[str, StageFolder]]:
    """Pair each production folder with the latest earlier stage beside it."""
    named = filter(None, (stage_folder(package.folder) for package in copies))
    folders = {folder for folder in named if Path(folder.path).is_dir()}
    for production in (folder for folder in folders if folder.is_production):
        parent = posixpath.dirname(production.path)
        beside = [f for f in folders if posixpath.dirname(f.path) == parent and not f.is_production]
        latest = min((folder.rank for folder in beside), default=0)
        yield from ((production.path, folder) for folder in beside if folder.rank == latest)


def _policy_change(
    folder: str, paths: Sequence[str], packages: Iterable[TrackedPackage]
) -> FileChange:
    tree = next((p.tree for p in packages if p.folder == folder), None) or DiskTree(Path(folder))
    name = _policy_name(tree, Path(folder))
    before = read_file_state(tree, name)
    text = with_follows(settings_text(before.content, name) if before else "", paths)
    return FileChange(name, before, FileState.whole(FileKind.FILE, text.encode()))


def _policy_name(tree: Tree, root: Path) -> str:
    """Deployers read `pkgupdate.yaml` as a manifest, but a Kptfile decides its own name."""
    may_hide = KPTFILE not in tree.entries or declares_policy(tree.read(KPTFILE))
    may_hide = may_hide or must_hide_new_policy(root)
    return find_policy_file(tree.entries) or (UNDEPLOYED_POLICY if may_hide else POLICY_FILE)


def _advice(copies: Sequence[TrackedPackage]) -> str:
    first, *_, last = sorted(copies, key=lambda package: is_production(package.folder))
    root = Path(last.folder)
    # A folder would also lead to the other packages in it.
    own_file = first.files[:1] if first.folder == root.parent.as_posix() else []
    followed = posixpath.join(first.folder, *own_file)
    path = posixpath.relpath(followed, package_folder(root))
    names = abbreviate_names([package.folder for package in copies], most=3)
    policy = package_path(root, _policy_name(last.tree, root))
    header = " and ".join(f"`{line}`" for line in NEW_POLICY.split("\n")[:2])
    start = "" if policy.exists() else f", a new file that starts with {header}"
    if must_hide_new_policy(root):
        start += f", after `{command('protect', root, '--undeployed')}`"
    return (
        f"{names} have one upstream, and are updated together; to let one wait for another, "
        f"add a line such as `follows: {path}` to {policy}{start}"
    )
