"""Run the merge's matching on two versions, for checks that need to know what was renamed.

A merge matches only the files that both sides edited, and a build's output is never merged.
"""

from collections.abc import Sequence

from pkgupdate.package.load.resource import Resource
from pkgupdate.package.match.position import match_by_position
from pkgupdate.package.match.resource_passes import MOVE_PASSES, NAME_PASSES, ResourceMatcher
from pkgupdate.package.match.surroundings import NoFinder
from pkgupdate.references.index import Manifest


def renamed_manifests(
    before: Sequence[Manifest], after: Sequence[Manifest]
) -> dict[Manifest, Manifest]:
    """Map each resource whose identity changed to its earlier version, one to one."""
    old, new = (
        {Resource(m.file, index, m.part): m for index, m in enumerate(side)}
        for side in (before, after)
    )
    upstream = ResourceMatcher([*old], [*new], NoFinder(), renames="content", is_upstream=True)
    upstream.run_passes(NAME_PASSES + MOVE_PASSES)
    # The pass by position is three-way, and looks only at resources that the other side edited.
    upstream.edited = set(upstream.removed_items())
    unchanged = ResourceMatcher([*old], [*old], NoFinder()).run_passes(NAME_PASSES)
    match_by_position(upstream, unchanged)
    return {new[b]: old[a] for a, b in upstream.pairs.items() if a.identity != b.identity}
