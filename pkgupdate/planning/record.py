"""What happened in an update: the one record that the verdict and all reports read.

To add a fact, add a field with a default here, and set it where it is found. Its `Fact` and its
type are all that a walk, a stored plan and a fleet need. See docs/architecture.md.
"""

# The annotations are evaluated, so no import here may be under `TYPE_CHECKING`.
from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from enum import StrEnum
from itertools import dropwhile
from typing import Annotated, NamedTuple

from pkgupdate.builds.charts.rendered_chart import RenderedChart, net_renders
from pkgupdate.builds.outcome import Build, final_build_results
from pkgupdate.errors import PkgUpdateError
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.package.changes import FileChange
from pkgupdate.planning.facts import (
    Fact,
    Step,
    combine_steps,
    first,
    last,
    union,
    union_with_unwritten,
    written,
)
from pkgupdate.releases.project import (
    BreakingItem,
    MissingNotes,
    ProjectStep,
    ReleaseNote,
    UnreadNotes,
)
from pkgupdate.secrets.masks import NO_MASKS, Masks, combine_masks
from pkgupdate.settings.config import MergeOptions
from pkgupdate.settings.policy_file import POLICY_FILE
from pkgupdate.upstream.web_pages import comparison_url
from pkgupdate.util.package_site import PackageSite
from pkgupdate.verdict.notes import NamedNote
from pkgupdate.verdict.reasons import ReasonName
from pkgupdate.verdict.versions import Effect, VersionStep, largest_effect, version_of

ReleaseNotes = tuple[ReleaseNote, ...] | None


def _all_release_notes(steps: Sequence[Step[ReleaseNotes]]) -> ReleaseNotes:
    by_step = written(steps)
    excerpts = tuple(dict.fromkeys(note for notes in by_step for note in notes or ()))
    # A step between two commits is not searched, so finding none then proves nothing.
    is_searched = by_step and None not in by_step
    return excerpts if excerpts or is_searched else None


def _net_projects(steps: Sequence[Step[Sequence[ProjectStep]]]) -> tuple[ProjectStep, ...]:
    by_role: dict[bool, ProjectStep] = {}
    for projects in written(steps):
        for project in projects:
            earlier = by_role.get(project.is_program, project)
            old = earlier.old if earlier.repo == project.repo else ""
            by_role[project.is_program] = project._replace(old=old)
    return tuple(by_role[is_program] for is_program in sorted(by_role))


def _all_breaking_items(steps: Sequence[Step[Iterable[BreakingItem]]]) -> tuple[BreakingItem, ...]:
    return tuple(sorted(union(steps), key=lambda item: not item.used_name))


class PackageRecord(NamedTuple):
    """The facts about one package.

    directory: relative to the root package, empty for that one.
    repo: without credentials. upstream_directory: where the package is in it.
    from_ref, from_commit: the old lock; empty if there was none. to_ref, to_commit: the new lock.
    newer: a later version, if the package is up to date; None if the tags cannot be ordered.
    is_newer_unknown: upstream's versions could not be listed, so `newer` proves nothing.
    has_new_values: the same Helm rendered the same chart, so only its values can differ.
    from_version, to_version: the release at each commit, if its ref does not name it.
    release_notes: None if none were searched for.
    projects: the step in the package's own repository, then that of a chart's program.
    home_page: where a chart says that it comes from.
    breaking_items: of every version in the step; first those that name something in the copy.
    notable_items: the same for requirements, removals and defaults that are not marked as breaking.
    is_only_recorded: the files were upgraded by hand, and the update changes only the lock.
    steps, newest: it is the first of that many pull requests to that version.
    missing_notes: for each project whose notes were searched for, the releases that have none.
    earlier_release: the one that the old commit descends from, if the new release contains that
        commit. Only examined if the old commit may be no release.
    has_images: an updated file has a container image. Only examined for a step to a release.
    """

    directory: Annotated[str, Fact(first, "directory")]
    name: Annotated[str, Fact(first, "name")]
    repo: Annotated[str, Fact(first, "repo")]
    upstream_directory: Annotated[str, Fact(last, "upstreamDirectory")]
    strategy: Annotated[str, Fact(first, "strategy")]
    from_ref: Annotated[str, Fact(first, "from.ref")] = ""
    from_commit: Annotated[str, Fact(first, "from.commit")] = ""
    to_ref: Annotated[str, Fact(last, "to.ref")] = ""
    to_commit: Annotated[str, Fact(last, "to.commit")] = ""
    newer: Annotated[str | None, Fact(last)] = ""
    has_new_values: Annotated[bool, Fact(first)] = False
    from_version: Annotated[str, Fact(first)] = ""
    to_version: Annotated[str, Fact(last)] = ""
    release_notes: Annotated[ReleaseNotes, Fact(_all_release_notes, "releaseNotes")] = None
    projects: Annotated[tuple[ProjectStep, ...], Fact(_net_projects)] = ()
    home_page: Annotated[str, Fact(last)] = ""
    breaking_items: Annotated[tuple[BreakingItem, ...], Fact(_all_breaking_items)] = ()
    unread_notes: Annotated[tuple[UnreadNotes, ...], Fact(union)] = ()
    has_images: Annotated[bool, Fact(last)] = False
    notable_items: Annotated[tuple[BreakingItem, ...], Fact(_all_breaking_items)] = ()
    is_only_recorded: Annotated[bool, Fact(first)] = False
    steps: Annotated[int, Fact(first)] = 1
    newest: Annotated[str, Fact(first)] = ""
    missing_notes: Annotated[tuple[MissingNotes, ...], Fact(union)] = ()
    is_newer_unknown: Annotated[bool, Fact(last)] = False
    earlier_release: Annotated[str, Fact(last)] = ""

    @property
    def release_url(self) -> str:
        """The page of the new release, or else of all releases; empty on an unknown host."""
        tagged_first = sorted(self.projects, key=lambda project: not project.new)
        return next(filter(None, (project.release_url for project in tagged_first)), "")

    @property
    def comparison_url(self) -> str:
        """The page that compares the two versions; empty on an unknown host."""
        if url := next(filter(None, (project.comparison_url for project in self.projects)), ""):
            return url
        has_moved = self.from_commit and self.from_commit != self.to_commit
        return comparison_url(self.repo, self.from_commit, self.to_commit) if has_moved else ""

    @property
    def version_step(self) -> VersionStep | None:
        """The step from one release to another; None if the package stays at its release."""
        old = self.from_version or self.from_ref
        # With other Helm values, the same chart gives other content.
        is_same_chart = self.has_new_values and old == self.to_ref
        # The same files under a new version may still come with new software.
        are_releases = version_of(self.from_ref) and version_of(self.to_ref)
        is_renumbered = are_releases and self.from_ref != self.to_ref
        is_same_commit = self.to_commit.startswith(self.from_commit) and not is_renumbered
        if not self.from_commit or is_same_chart or is_same_commit:
            return None
        earlier = "" if version_of(old) else self.earlier_release
        return VersionStep(self.directory, old, self.to_version or self.to_ref, earlier)


def _each_package(steps: Sequence[Step[Sequence[PackageRecord]]]) -> tuple[PackageRecord, ...]:
    by_directory: dict[str, list[Step[PackageRecord]]] = defaultdict(list)
    for packages, is_written in steps:
        for package in packages:
            by_directory[package.directory].append(Step(package, is_written))
    return tuple(map(_one_package, by_directory.values()))


def _one_package(steps: Sequence[Step[PackageRecord]]) -> PackageRecord:
    # A subpackage that its parent moves stands still in its own record; see `subpackage_steps`.
    moving = list(dropwhile(lambda step: step.value.from_commit == step.value.to_commit, steps))
    if not moving:
        return last(steps)
    package = combine_steps(PackageRecord, moving)
    if written(moving):
        return package
    return package._replace(to_ref=package.from_ref, to_commit=package.from_commit, to_version="")


def _net_changes(steps: Sequence[Step[Sequence[FileChange]]]) -> tuple[FileChange, ...]:
    by_path: dict[str, FileChange] = {}
    for changes in written(steps):
        for change in changes:
            earlier = by_path.get(change.path, change)
            by_path[change.path] = change._replace(before=earlier.before)
    return tuple(change for change in by_path.values() if change.before != change.after)


def _net_version_steps(steps: Sequence[Step[Sequence[VersionStep]]]) -> tuple[VersionStep, ...]:
    by_end: dict[tuple[str, str], VersionStep] = {}
    for version_steps in written(steps):
        for step in version_steps:
            earlier = by_end.pop((step.package, step.old), step)
            by_end[step.package, step.new] = step._replace(old=earlier.old)
    return tuple(by_end.values())


def _final_builds(steps: Sequence[Step[Sequence[Build]]]) -> tuple[Build, ...]:
    return final_build_results(step.value for step in steps)


def _net_renders(steps: Sequence[Step[Sequence[RenderedChart]]]) -> tuple[RenderedChart, ...]:
    return net_renders(written(steps))


def _total_effect(steps: Sequence[Step[str]]) -> str:
    return largest_effect(written(steps) or [first(steps)])


class Caution(StrEnum):
    """What to know before deleting an object. Stored plans contain the values."""

    NONE = ""
    CUSTOM = "custom"
    HOLDS_DATA = "holds-data"
    IN_USE = "in-use"
    KUSTOMIZED = "kustomized"
    """It needs no other care than `ClusterObject.is_kustomized` describes."""
    GENERATED = "generated"
    """A function that was skipped may write it again."""


class ClusterObject(NamedTuple):
    """An object in the cluster.

    namespace: empty if it has none, or if the context decides.
    is_kustomized: a kustomization may rename it, or use its document only as a patch.
    """

    group: str
    kind: str
    namespace: str
    name: str
    caution: str = ""
    is_kustomized: bool = False

    def as_kustomized(self) -> ClusterObject:
        """Mark the object, and keep any caution that it has of its own."""
        return self._replace(caution=self.caution or Caution.KUSTOMIZED.value, is_kustomized=True)


class ObjectChanges(NamedTuple):
    """The objects that a package gains and loses. A rename or a new namespace is both."""

    added: tuple[ClusterObject, ...] = ()
    removed: tuple[ClusterObject, ...] = ()


_NO_OBJECTS = ObjectChanges()


def _net_objects(steps: Sequence[Step[ObjectChanges]]) -> ObjectChanges:
    """Cancel additions against removals, so that an object which returns is not deleted."""
    net = ObjectChanges()
    for step in written(steps):
        net = ObjectChanges(
            added=_except(net.added, step.removed) + _except(step.added, net.removed),
            removed=_except(net.removed, step.added) + _except(step.removed, net.added),
        )
    return net


def _except(
    objects: Sequence[ClusterObject], others: Sequence[ClusterObject]
) -> tuple[ClusterObject, ...]:
    """Drop the objects that may be among the others. An empty namespace may be any."""
    namespaces = defaultdict(set)
    for other in others:
        namespaces[other.group, other.kind, other.name].add(other.namespace)

    def is_among_others(candidate: ClusterObject) -> bool:
        known = namespaces[candidate.group, candidate.kind, candidate.name]
        return bool(known & {candidate.namespace, ""} if candidate.namespace else known)

    return tuple(candidate for candidate in objects if not is_among_others(candidate))


class EditedResource(NamedTuple):
    """A resource and its file."""

    file: str
    resource: str


class PolicyLocation(NamedTuple):
    """The policy file of a package, or the name that a new one must have.

    is_shared: other packages inherit it, or will once they are adopted.
    """

    name: str = POLICY_FILE
    exists: bool = False
    is_shared: bool = False


_NO_POLICY = PolicyLocation()


class Staging(NamedTuple):
    """What of an update may reach Git, as `planning/private/` decides it.

    left_out: the files that nothing may stage. A values file is named from the package's folder.
    problems: why nothing may commit the update for the user; each names files with secrets.
    moves: the same, but each names tracked files whose content moves to ignored ones.
    """

    left_out: tuple[str, ...] = ()
    problems: tuple[str, ...] = ()
    moves: tuple[str, ...] = ()

    @property
    def error(self) -> PkgUpdateError | None:
        """Why the update must not be staged or committed for the user, if so."""
        hint = "update in a clone without --commit, and follow the note about those files"
        if self.problems:
            return PkgUpdateError(
                "secret-in-commit",
                "the commit would put secrets into Git, so nothing was written",
                why="\n".join(self.problems),
                hint=f"{hint}; to allow the commit, waive `{ReasonName.PLAIN_TEXT_SECRET}`",
            )
        if self.moves:
            return PkgUpdateError(
                "moved-to-ignored-file",
                "the commit would delete what the update only moves, so nothing was written",
                why="\n".join(self.moves),
                hint=f"{hint}; or commit an exception for the new file in .gitignore first",
            )
        return None


def _all_masks(steps: Sequence[Step[Masks]]) -> Masks:
    return combine_masks(step.value for step in steps)


def _all_staging(steps: Sequence[Step[Staging | None]]) -> Staging | None:
    decided = [staging for staging in written(steps) if staging is not None]
    if not decided:
        return first(steps)
    left_out = dict.fromkeys(name for staging in decided for name in staging.left_out)
    problems = dict.fromkeys(problem for staging in decided for problem in staging.problems)
    moves = dict.fromkeys(move for staging in decided for move in staging.moves)
    return Staging(tuple(left_out), tuple(problems), tuple(moves))


@dataclass(frozen=True, kw_only=True)
class UpdateRecord:
    """The facts about the update of a package and its subpackages. Paths start at that package.

    directory: the package's address in its repository. shares_folder: that is a file; see `site`.
    packages: the root first, parents before their subpackages.
    changes: their contents may be secret; only `report/unified.py` shows them, masked.
    builds: the kustomizations and forked charts that the update affects.
    review_reasons: the findings that only matter to the verdict, such as new privileges.
    subpackage_steps: the subpackages whose lock changes, also if only their parent moves them.
    objects: see `deletions`. The added ones only serve to combine the steps of a walk.
    policy_file: that of the root package before the update, where waivers belong.
    effect: an `Effect`. It is only examined if the number of a version may need a review.
    undeployed_images: the new images of the files that are in no build, as `name:tag`.
    options: those that shaped the files, for the journal; None if they are unknown.
    staging: None if that was not decided, as in the plan of a release before 0.12.0.
    masks: what no output may show. `report/masks_json.py` stores only a part of them.
    edited_neighbours: the local edits that have no decision, because upstream changed only other
        resources of their file.
    renders: how the output of each forked chart changes, once for each set of values.
    adopted_file: the only file of a package whose folder also has unrelated manifests.
    side_files: the changed documentation, tests and samples that no kustomization uses.
    follow_ups: the changes to parent charts, with `..` in their paths. See `forks/follow_ups.py`.
    """

    directory: Annotated[str, Fact(first, is_stored=False)] = ""
    packages: Annotated[tuple[PackageRecord, ...], Fact(_each_package, "packages")] = ()
    changes: Annotated[tuple[FileChange, ...], Fact(_net_changes, is_stored=False)] = ()
    notes: Annotated[tuple[NamedNote, ...], Fact(union_with_unwritten, "notes")] = ()
    warnings: Annotated[tuple[MergeWarning, ...], Fact(union_with_unwritten, "warnings")] = ()
    builds: Annotated[tuple[Build, ...], Fact(_final_builds, "builds")] = ()
    review_reasons: Annotated[tuple[MergeWarning, ...], Fact(union)] = ()
    subpackage_steps: Annotated[tuple[VersionStep, ...], Fact(_net_version_steps)] = ()
    objects: Annotated[ObjectChanges, Fact(_net_objects)] = _NO_OBJECTS
    policy_file: Annotated[PolicyLocation, Fact(first)] = _NO_POLICY
    effect: Annotated[str, Fact(_total_effect)] = Effect.OTHER.value
    shares_folder: Annotated[bool, Fact(first, is_stored=False)] = False
    undeployed_images: Annotated[tuple[str, ...], Fact(union)] = ()
    options: Annotated[MergeOptions | None, Fact(last)] = None
    staging: Annotated[Staging | None, Fact(_all_staging)] = None
    masks: Annotated[Masks, Fact(_all_masks, is_stored=False)] = NO_MASKS
    edited_neighbours: Annotated[tuple[EditedResource, ...], Fact(union)] = ()
    renders: Annotated[tuple[RenderedChart, ...], Fact(_net_renders)] = ()
    adopted_file: Annotated[str, Fact(first)] = ""
    side_files: Annotated[tuple[str, ...], Fact(union)] = ()
    follow_ups: Annotated[tuple[FileChange, ...], Fact(_net_changes, is_stored=False)] = ()

    @property
    def all_changes(self) -> tuple[FileChange, ...]:
        """The changes to the package, and to its parent charts."""
        return (*self.changes, *self.follow_ups)

    @property
    def site(self) -> PackageSite:
        """Gives the paths in the repository of the files that the record names."""
        return PackageSite.at(self.directory, shares_folder=self.shares_folder)

    @property
    def deletions(self) -> tuple[ClusterObject, ...]:
        """The objects that stay in the cluster unless someone deletes or prunes them."""
        # Several files may define one object, of which one shows that it is in use.
        in_use = [old for old in self.objects.removed if old.caution == Caution.IN_USE]
        others = set(_except(self.objects.removed, in_use))
        return tuple(old for old in self.objects.removed if old in others or old in in_use)

    def version_steps(self) -> Iterator[VersionStep]:
        """Yield the step of each package that moves to another release."""
        yield from filter(None, (package.version_step for package in self.packages))
        yield from self.subpackage_steps

    def package_of(self, file: str) -> str:
        """Return the directory of the innermost package that has a file."""
        around = [p.directory for p in self.packages if file.startswith(f"{p.directory}/")]
        return max(around, key=len, default="")
