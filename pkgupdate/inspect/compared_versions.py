"""Open the versions of a package for comparison: original, upstream and local."""

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from enum import StrEnum
from pathlib import Path
from typing import TYPE_CHECKING, Literal

from pkgupdate.kptfile.kptfile import GENERATOR, Kptfile
from pkgupdate.merge.sides import Sides
from pkgupdate.package.tree import EMPTY_TREE, Tree
from pkgupdate.planning.customizing.package_rules import has_rule_steps
from pkgupdate.planning.local_masks import local_masks
from pkgupdate.planning.packages import convert_read_errors, fetched_files, open_package, own_files
from pkgupdate.planning.repositories import Repositories
from pkgupdate.planning.tracking.linked_files import with_linked_files
from pkgupdate.planning.tracking.package import LocalPackage
from pkgupdate.planning.tracking.selected_files import locked_tree
from pkgupdate.planning.tracking.tracked_resources import TrackedResources
from pkgupdate.planning.trees import changed_tree
from pkgupdate.planning.update_options import PackageSettings, UpdateRequest
from pkgupdate.planning.versions.choice import Followed, VersionRequest, choose_version
from pkgupdate.planning.versions.copy_state import examine_copy
from pkgupdate.planning.versions.next_version import next_version
from pkgupdate.secrets.masks import NO_MASKS, Masks
from pkgupdate.settings.config import VersionSettings
from pkgupdate.upstream.address import normalize_directory
from pkgupdate.upstream.refs import ResolvedRef

if TYPE_CHECKING:
    from pkgupdate.sources.snapshot import Snapshot

type Side = Literal["original", "upstream", "local"]


class DiffType(StrEnum):
    """The versions to compare, named as in `kpt pkg diff`."""

    LOCAL = "local"
    """The local package with the locked version."""
    REMOTE = "remote"
    """Upstream at another ref with the locked version."""
    COMBINED = "combined"
    """The local package with upstream at another ref."""
    THREE_WAY = "3way"
    """Both with the locked version."""

    @property
    def compared_side_pairs(self) -> tuple[tuple[Side, Side], ...]:
        """The (before, after) sides of each comparison."""
        pairs: dict[DiffType, tuple[tuple[Side, Side], ...]] = {
            DiffType.LOCAL: (("original", "local"),),
            DiffType.REMOTE: (("original", "upstream"),),
            DiffType.COMBINED: (("upstream", "local"),),
            DiffType.THREE_WAY: (("original", "upstream"), ("original", "local")),
        }
        return pairs[self]


@dataclass(frozen=True, slots=True)
class ComparedVersions:
    """A package in the versions that a comparison needs; usable while its repositories are open.

    ref, commit: the locked version. target: the upstream version to compare with, if any.
    trees: by side. left_out: directories of subpackages that follow another upstream.
    """

    package: LocalPackage
    ref: str
    commit: str
    target: ResolvedRef | None
    trees: dict[Side, Tree]
    left_out: list[str] = field(default_factory=list)
    rule_steps: list[str] = field(default_factory=list, kw_only=True)
    """The pipeline functions that ran on upstream's files, because the package is rendered."""
    masks: Masks = field(default=NO_MASKS, kw_only=True)


@contextmanager
def open_versions(
    root: Path,
    kind: DiffType,
    settings: PackageSettings,
    request: UpdateRequest,
    repositories: Repositories,
) -> Iterator[ComparedVersions]:
    """Open the versions of the package at `root`. Without a ref, as `update` chooses.

    Raises PackageError (`kptfile-missing`, `upstream-missing`, `lock-missing`, `unreadable`, …) and
    UpstreamError.
    """
    package = open_package(root)
    lock = package.require_lock()
    package.locate_upstream(repositories.open)
    with convert_read_errors(root):
        checkout = package.checkout
        local, left_out = own_files(checkout)
        request = request._replace(root=root, package=package)
        if request.source:
            request.source.require_applicable_options(package.kptfile.source_type)
        snapshot = None
        if package.kptfile.stores_base:
            trees, target, snapshot = _versions_from_source(
                package.kptfile, local, kind, settings, request, repositories
            )
        else:
            trees, target = _versions_from_git(
                package.kptfile, local, kind, settings, request, repositories
            )
            trees = _with_linked_files(trees, local, settings)
        trees = {
            side: fetched_files(tree, left_out, package.kptfile) for side, tree in trees.items()
        }
        upstream_tree = trees.get("upstream", EMPTY_TREE)
        local = TrackedResources(package, trees["original"], upstream_tree, left_out).local
        local = checkout.tree_in_stored_form(local, trees["original"], upstream_tree)
        masks = local_masks(checkout, trees["original"], trees.get("upstream"), snapshot=snapshot)
        steps: list[str] = []
        if not settings.policy.kpt_compat and has_rule_steps(local):
            trees, steps = _with_pipeline_rules(trees, local, settings.function_mirrors)
        trees["local"] = local
        yield ComparedVersions(
            package, lock.ref, lock.commit, target, trees, left_out, rule_steps=steps, masks=masks
        )


def _with_pipeline_rules(
    trees: dict[Side, Tree], local: Tree, mirrors: tuple[str, ...]
) -> tuple[dict[Side, Tree], list[str]]:
    """Render upstream's versions as an update does, and name the functions that changed them."""
    from pkgupdate.customize.pipeline import apply_pipeline_rules

    original = trees["original"]
    before, after = apply_pipeline_rules(
        Sides(original, trees.get("upstream", original), local), (), mirrors
    )
    changes = {"original": before.changes, "upstream": after.changes}
    rendered = {side: changed_tree(tree, changes[side]) for side, tree in trees.items()}
    return rendered, list(dict.fromkeys(before.ran)) if before.changes else []


def _with_linked_files(
    trees: dict[Side, Tree], local: Tree, settings: PackageSettings
) -> dict[Side, Tree]:
    original, upstream = with_linked_files(
        trees["original"], trees.get("upstream", EMPTY_TREE), local, settings
    )
    linked: dict[Side, Tree] = {"original": original, "upstream": upstream}
    return {side: linked[side] for side in trees}


def _choose_target(
    kptfile: Kptfile,
    local: Tree,
    settings: PackageSettings,
    request: UpdateRequest,
    repositories: Repositories,
) -> ResolvedRef:
    """Choose what `update` would take. A version that was named is shown even if it must wait."""
    package = Followed.from_kptfile(kptfile, kptfile.require_lock(), local.read)
    if request.ref is None and request.package:
        state = examine_copy(request.package, package.lock, repositories, request)
        package = package._replace(copy=state)
    if request.package:
        package = package.with_earlier_stages(request.package, settings.versions, repositories)
    upstream, wanted = repositories.open(package.follows.repo), VersionRequest(request.ref)
    choice = choose_version(upstream, package, settings.versions, wanted)
    if choice.is_named and choice.is_waiting:
        at_once = VersionSettings(prereleases=settings.prereleases)
        return choose_version(upstream, package, at_once, wanted).target
    return choice.target


def _versions_from_git(
    kptfile: Kptfile,
    local: Tree,
    kind: DiffType,
    settings: PackageSettings,
    request: UpdateRequest,
    repositories: Repositories,
) -> tuple[dict[Side, Tree], ResolvedRef | None]:
    follows, lock = kptfile.require_upstream(), kptfile.require_lock()
    directory = normalize_directory(lock.directory)
    locked = repositories.open(lock.repo)
    if kind is DiffType.LOCAL:
        locked.cache_commits([lock.commit], directory)
        return {"original": locked_tree(locked, lock, kptfile)}, None
    upstream, place = repositories.open(follows.repo), normalize_directory(follows.directory)
    target = _choose_target(kptfile, local, settings, request, repositories)
    is_same_place = (upstream, place) == (locked, directory)
    locked.cache_commits(
        [lock.commit, target.commit] if is_same_place else [lock.commit], directory
    )
    new = next_version(upstream, kptfile, lock, target, request.moved).tree
    return {"original": locked_tree(locked, lock, kptfile), "upstream": new}, target


def _versions_from_source(
    kptfile: Kptfile,
    local: Tree,
    kind: DiffType,
    settings: PackageSettings,
    request: UpdateRequest,
    repositories: Repositories,
) -> tuple[dict[Side, Tree], ResolvedRef | None, Snapshot | None]:
    from pkgupdate.planning.snapshots import fetch_non_git_versions
    from pkgupdate.sources.base_file import read_base_tree

    if kind is DiffType.LOCAL:
        return {"original": read_base_tree(local, kptfile)}, None, None
    ref = request.ref
    if kptfile.source_type != GENERATOR:  # its version is only a label
        ref = _choose_target(kptfile, local, settings, request, repositories).ref
    snapshot = fetch_non_git_versions(local, kptfile, ref, settings, request, repositories)
    target = ResolvedRef(snapshot.new.content_hash, snapshot.new.version, "tag")
    return {"original": snapshot.original, "upstream": snapshot.upstream}, target, snapshot
