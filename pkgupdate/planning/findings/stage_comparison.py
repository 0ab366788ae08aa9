"""Compare what a follower would deploy after its update with what its leaders deployed."""

from __future__ import annotations

import json
from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence, Set
from enum import Enum, auto
from functools import lru_cache
from typing import Final

from pkgupdate.builds.deployed import (
    Deployed,
    Deployment,
    ResourceChange,
    SourceName,
    Use,
    parsed_resource,
)
from pkgupdate.builds.findings import BuildReport
from pkgupdate.builds.gitops_search import Users
from pkgupdate.builds.kustomize import Builder
from pkgupdate.builds.usage import reader_with_tree
from pkgupdate.document.values import MISSING, MaybeValue, Missing
from pkgupdate.merge.resource_id import CRD_KIND
from pkgupdate.package.checks.routine.differences import Action
from pkgupdate.package.checks.routine.wording import describe_difference
from pkgupdate.package.load.locate import value_at
from pkgupdate.package.model.images import pulled_images
from pkgupdate.package.model.ownership import Ownership
from pkgupdate.package.model.sources import path_in
from pkgupdate.package.tree import Tree, translated_tree
from pkgupdate.planning.package_plan import Plan
from pkgupdate.planning.tracking.package import Package
from pkgupdate.planning.trees import changed_tree
from pkgupdate.planning.versions.answers import NOT_COMPARED, StageRun
from pkgupdate.references.fields import value_at_path
from pkgupdate.references.image_ref import ImageRef, base_name
from pkgupdate.secrets.documents import hide_secrets, secret_locations
from pkgupdate.secrets.printable import printable
from pkgupdate.upstream.versions import higher_version
from pkgupdate.util.listing import abbreviate_names
from pkgupdate.util.package_site import PackageSite
from pkgupdate.verdict.notes import NamedNote, Note

_MAX_CHANGES: Final = 5


class _Side(Enum):
    """Which side of a change a resource has."""

    OLD = auto()
    NEW = auto()
    OTHER = auto()


def compare_with_earlier_stages(
    plan: Plan, tree: Tree, root: Package, builds: BuildReport | None
) -> None:
    """Replace each follower's note `NOT_COMPARED` with the result. tree: the files before."""
    folder, trees = root.site.folder, (tree, changed_tree(tree, plan.changes))
    stored = [translated_tree(own, root.site) for own in trees]
    paths = {path_in(folder, name) for own in stored for name in own.entries}
    before, after = (reader_with_tree(lambda _: None, folder, own) for own in stored)
    users = (builds and builds.users) or Users([], before, after)
    for package in plan.packages:
        directory, promotion = package.directory, package.promotion
        if not (promotion and promotion.runs and promotion.builds):
            continue
        owner = root.with_files(trees[1]).ownership.including(c.path for c in plan.changes)
        if directory:
            owner = Ownership(PackageSite(path_in(folder, directory)))
        readers = users.before, users.after
        sides = [Deployment(owner, paths, users._replace(after=read)) for read in readers]
        settings = promotion.builds._replace(is_on=bool(plan.builds))
        old, new = (side.deployed(settings, Builder()) for side in sides)
        if old.problem or new.problem:  # that is a reason of its own, which a policy can waive
            old, new = (side.files() for side in sides)
        update = _LaterStageUpdate(old, new, sides[1].use, package.has_new_rules)
        doubts = _doubts(promotion.runs, update)
        name = printable(directory)
        plan.notes = [note for note in plan.notes if note != NOT_COMPARED.in_package(name)]
        notes = [*(doubts or [promotion.note]), *_own_value_notes(promotion.runs, update)]
        plan.notes += (note.in_package(name) for note in notes)


def _doubts(runs: Iterable[StageRun], update: _LaterStageUpdate) -> list[NamedNote]:
    addresses = defaultdict(list)
    for run in runs:
        if doubt := update.undone_in(run) or update.lacking_from(run):
            addresses[doubt].append(run.address)
    texts = (f"in {abbreviate_names(own)}, {doubt}" for doubt, own in addresses.items())
    return [NamedNote(Note.NOT_IN_EARLIER_STAGE, printable(text)) for text in texts]


def _own_value_notes(runs: Iterable[StageRun], update: _LaterStageUpdate) -> Iterator[NamedNote]:
    for run in runs:
        changes = [c for _, c, own in update.changes_in(run) if own == {_Side.OTHER}]
        if changes:
            text = f"{run.address} changed a value for which this package has its own"
            yield NamedNote(Note.STAGE_HAS_OWN_VALUE, printable(f"{text}: {_listed(changes)}"))


class _LaterStageUpdate:
    def __init__(self, before: Deployed, after: Deployed, use: Use, has_new_rules: bool) -> None:
        self._use = use
        self._before, self._after, self._has_new_rules = before, after, has_new_rules
        self._old_images, self._images = _images(before), _images(after)
        self._new_images = sorted(self._images - self._old_images)

    def undone_in(self, run: StageRun) -> str:
        """Name a part of the update that the leader did not deploy, or has undone since."""
        for deployed in filter(None, (run.deployed, *run.later)):
            running = self._running_in(deployed)
            for image in self._new_images:
                if earlier := self._earlier_version(image, running):
                    return f"the image was set to `{''.join(earlier)}`, not `{''.join(image)}`"
        if run.deployed is None:
            return ""
        # If both stages leave it out, something outside the repository deploys them.
        if Use.NONE < run.deployed.missing_use <= self._use:
            return "the stage's kustomization lists neither the package nor its deployer"
        running = self._running_in(run.deployed)
        if absent := [f"`{''.join(i)}`" for i in self._new_images if not self._runs(i, running)]:
            return f"nothing that is deployed has the image {abbreviate_names(absent)}"
        # Without an image, only the fields show a rollback from a later version.
        states = [run.deployed, *(() if self._new_images else run.later[-1:])]
        untried = [
            change
            for state in (() if self._has_new_rules else states)
            for change in self._before.changes_to(self._after, self._after.differing_names(state))
            if _is_comparable(change, run) and _Side.OLD in _sides(change, state)
        ]
        return f"this part of the update is not deployed: {_listed(untried)}" if untried else ""

    def changes_in(self, run: StageRun) -> Iterator[tuple[str, ResourceChange, set[_Side]]]:
        """Yield what a leader changed with or after its update: the commit, and our sides of it."""
        if run.deployed is None or self._before == self._after:  # then only the lock moves
            return
        names = self._after.differing_names(run.deployed)
        for step in run.changes:
            for change in step.before.changes_to(step.after, names):
                own = _sides(change, self._after)
                # Upstream's changes may meet an edit of ours, which the merge reports.
                is_missed = _Side.OLD in own and _is_comparable(change, run)
                if (is_missed or not step.is_update) and _Side.NEW in _sides(change, run.deployed):
                    yield step.commit[:12], change, own

    def lacking_from(self, run: StageRun) -> str:
        """Describe the changes, such as a fix, of which we still have the leader's old value."""
        missed = [(commit, c) for commit, c, own in self.changes_in(run) if _Side.OLD in own]
        if not missed:
            return ""
        commits, lacking = zip(*missed, strict=True)
        return (
            f"a change came with or after the update ({', '.join(dict.fromkeys(commits))}), and "
            f"this package lacks it: {_listed(lacking)}. Copy it, unless only that stage needs it"
        )

    def _running_in(self, leader: Deployed) -> set[ImageRef]:
        """Return a leader's images, under the names that they have in the follower."""
        running: set[ImageRef] = set()
        for name, texts in _without_crds(leader):
            own_texts = self._after.resources.get(name, ())
            own_names = {image.name for text in own_texts for image in _images_in(text)}
            # An autoscaler may start a workload from zero, but then in both stages.
            may_be_idle = bool(own_names) and any(map(_has_no_replicas, own_texts))
            for text in texts:
                images = _images_in(text)
                if images and (may_be_idle or not _has_no_replicas(text)):
                    running.update(_renamed(images, own_names))
        return running

    def _earlier_version(self, image: ImageRef, running: Set[ImageRef]) -> ImageRef | None:
        for other in sorted(running):
            # Another container of the follower may keep an earlier version too.
            if other.name == image.name and not _is_among(other, self._images):
                is_lower = higher_version(other.tag[1:], image.tag[1:]) == image.tag[1:]
                if is_lower or _is_among(other, self._old_images):
                    return other
        return None

    def _runs(self, image: ImageRef, running: Set[ImageRef]) -> bool:
        """An overlay may have given the image a name that the follower does not have."""
        own_names = {own.name for own in self._images}
        renamed = (
            other._replace(name=image.name) for other in running if other.name not in own_names
        )
        namesakes = [other for other in running if other.name == image.name]
        return _is_among(image, namesakes or renamed)


def _is_comparable(change: ResourceChange, run: StageRun) -> bool:
    """With other files or Helm values, one release adds and removes different things."""
    is_edit = bool(change.difference.path) and change.difference.action is Action.CHANGED
    return run.has_same_files or is_edit


def _is_among(image: ImageRef, others: Iterable[ImageRef]) -> bool:
    """One stage may add the digest to a tag."""
    for other in others:
        shared = [(a, b) for a, b in zip(image.version, other.version, strict=True) if a and b]
        if other.name == image.name and shared and all(a == b for a, b in shared):
            return True
    return False


def _images(deployed: Deployed) -> set[ImageRef]:
    texts = (text for _, own in _without_crds(deployed) for text in own)
    return {image for text in texts for image in _images_in(text)}


def _without_crds(deployed: Deployed) -> list[tuple[SourceName, Sequence[str]]]:
    return [(name, texts) for name, texts in deployed.resources.items() if name[0] != CRD_KIND]


def _has_no_replicas(text: str) -> bool:
    return bool(value_at_path(parsed_resource(text).data, "spec.replicas") == 0)


def _renamed(images: Sequence[ImageRef], names: Set[str]) -> Iterator[ImageRef]:
    """Give a resource's images the names that they have in another copy of that resource.

    A mirror without folders turns `metallb/speaker` into `metallb-speaker`.
    """
    present = {image.name for image in images}
    missing, unmatched = names - present, present - names
    for image in images:
        matches = [name for name in missing if name in image.name or image.name in name]
        if len(missing) == len(unmatched) == 1:
            matches = [*missing]
        is_renamed = image.name in unmatched and len(matches) == 1
        yield image._replace(name=matches[0]) if is_renamed else image


@lru_cache(maxsize=4096)
def _images_in(text: str) -> list[ImageRef]:
    """Return them by the final path component, which a mirror keeps."""
    if "image" not in text.lower():
        return []
    resource = parsed_resource(text)
    public = hide_secrets(resource.data, (), secret_locations([resource.data]))
    if public is not resource.data:  # a password may look like an image
        resource = parsed_resource(json.dumps(public, default=str))
    return [image._replace(name=base_name(image.name)) for image in pulled_images(resource)]


def _sides(change: ResourceChange, deployed: Deployed) -> set[_Side]:
    """Return the side that each build has."""
    texts, (path, old, new, *_) = deployed.resources.get(change.name, ()), change.difference
    if not path and MISSING in (old, new):
        return {_Side.NEW if bool(texts) == (new is not MISSING) else _Side.OLD}
    return {_side(change, parsed_resource(text).value) for text in texts}


def _side(change: ResourceChange, resource: MaybeValue) -> _Side:
    path, old, new, *_ = change.difference
    parent = value_at(resource, path[:-1])
    if not path or isinstance(parent, Missing):
        return _Side.OTHER
    if isinstance(path[-1], int) and isinstance(parent, list):  # its position may differ
        value = next((item for item in (new, old) if item in parent), MISSING)
    else:
        value = value_at(parent, path[-1:])
    return _Side.NEW if value == new else _Side.OLD if value == old else _Side.OTHER


def _listed(changes: Sequence[ResourceChange]) -> str:
    texts = [*dict.fromkeys(map(_describe, changes))]
    more = len(texts) - _MAX_CHANGES
    return "; ".join([*texts[:_MAX_CHANGES], *([f"and {more} more"] if more > 0 else [])])


def _describe(change: ResourceChange) -> str:
    kind, name = change.name
    resource = f"{kind} `{name}`".lstrip()
    if not (change.old and change.new):
        return f"{resource} is {change.difference.action}"
    return f"in {resource}, {describe_difference(change.old, change.new, change.difference)}"
