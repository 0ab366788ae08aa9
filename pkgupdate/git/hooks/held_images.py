"""Report the images that a Git merge keeps. The merged branch stands for upstream."""

from collections.abc import Collection, Iterator
from dataclasses import replace
from typing import TYPE_CHECKING

from pkgupdate.builds.held_images.check import ImageUpdate, held_image_reasons
from pkgupdate.builds.held_images.package import MergedPackage
from pkgupdate.merge.policy import OnConflict, Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.util.package_site import site_among

if TYPE_CHECKING:
    from pkgupdate.builds.findings import BuildReport
    from pkgupdate.git.repository.merge_state import MergeState
    from pkgupdate.merge.decisions import Decision
    from pkgupdate.merge.warnings import MergeWarning


def held_by_merge(
    state: MergeState,
    package: str,
    inner: Collection[str],
    policy: Policy,
    builds: BuildReport | None,
) -> list[MergeWarning]:
    """Return the findings of all builds. A state without a second branch is judged by its result.

    inner: the subpackages that are checked on their own.
    """
    theirs = state.theirs[0] if state.theirs else state.index
    sides = Sides(state.base, theirs, state.ours).map(lambda t: t.own_files(package, inner))

    def decisions() -> Iterator[Decision]:
        """If both branches changed an image and ours stays, someone chose it in a conflict."""
        from pkgupdate.package.package_merge import merge_trees

        keeps_ours = replace(policy, on_conflict=OnConflict.LOCAL, merges_branches=True)
        yield from merge_trees(sides, policy=keeps_ours, writes=False).decisions

    before, after = (tree.own_files(package, ()) for tree in (state.ours, state.index))
    folder = site_among(package, state.index.entries).folder
    update = ImageUpdate([MergedPackage("", sides)], before, after, policy, decisions)
    return held_image_reasons(update._replace(folder=folder, builds=builds))
