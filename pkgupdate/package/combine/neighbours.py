"""Find the edited resources that get no decision, since upstream changed only their neighbours."""

from collections.abc import Iterator, Sequence
from typing import TYPE_CHECKING

from pkgupdate.merge.decisions import Place
from pkgupdate.package.combine.resource_changes import resource_name
from pkgupdate.package.combine.resources import differs_only_in_fetch_metadata
from pkgupdate.package.load.normalize import has_same_data

if TYPE_CHECKING:
    from pkgupdate.package.combine.resources import Merged
    from pkgupdate.package.load.stage import Loaded
    from pkgupdate.package.match.resources import Unit


def edited_neighbours(loaded: Loaded, resources: Sequence[Merged]) -> Iterator[Place]:
    """Yield each resource that was edited, added or deleted in a file that upstream changed."""
    changed_files = set()
    for merged in resources:
        original, upstream, local = merged.unit
        is_upstream_change = (original and original.bare_text) != (upstream and upstream.bare_text)
        if is_upstream_change:
            changed_files.add(local.path if local else merged.path)
    changed_files &= loaded.sources.local.paths
    for merged in resources:
        resource = merged.unit.local or merged.unit.upstream
        if merged.decisions or resource is None or resource.path not in changed_files:
            continue
        if not resource.part.is_empty and _is_edited(merged.unit):
            yield Place(resource.path, resource_name(resource))


def _is_edited(unit: Unit) -> bool:
    original, _, local = unit
    if original is None or local is None:
        return original is not local
    if original.bare_text == local.bare_text or differs_only_in_fetch_metadata(original, local):
        return False
    is_edited = not has_same_data(original.part, local.part)
    for resource in (original, local):
        resource.part.forget_document()
    return is_edited
