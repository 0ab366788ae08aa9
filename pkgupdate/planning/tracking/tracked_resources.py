"""Find a package's resources, given its merge base, and return the trees that a merge may see.

Nothing is searched, and no history is read, unless a resource is not in upstream's file for it.
"""

from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import replace
from functools import cache, cached_property
from operator import attrgetter
from typing import TYPE_CHECKING

from pkgupdate.kptfile import ATTRIBUTES_FILE, BASE_FILE
from pkgupdate.merge.sides import Sides
from pkgupdate.package.model.ownership import Ownership
from pkgupdate.package.model.sources import FilteredTree
from pkgupdate.package.model.subpackages import without_directories
from pkgupdate.package.tree import EMPTY_TREE, Tree
from pkgupdate.planning.customizing.package_rules import applied_rules
from pkgupdate.planning.tracking.definitions import (
    Definition,
    definitions_in_tree,
    match_definitions,
    may_define_resources,
)
from pkgupdate.planning.tracking.own_view import OwnView, without_ignored_files
from pkgupdate.planning.tracking.package import Package
from pkgupdate.planning.tracking.views import upstream_view
from pkgupdate.planning.trees import changed_paths
from pkgupdate.references.image_fields import container_images
from pkgupdate.settings.policy_file import POLICY_FILES

if TYPE_CHECKING:
    from pkgupdate.planning.tracking.whereabouts import Locator, Place


class TrackedResources:
    """The resources of `original` in a package. Upstream's trees must be an `upstream_view`.

    left_out: the directories of the subpackages that are not merged with it.
    missing: the resources that are neither in its files nor moved within its folder.
    files_with_namesakes: the other files of its folder that have such a resource.
    """

    def __init__(
        self,
        package: Package,
        original: Tree,
        upstream: Tree = EMPTY_TREE,
        left_out: Collection[str] = (),
    ) -> None:
        self.package, self.original, self.upstream = package, original, upstream
        self._left_out = left_out
        self._folder = without_directories(package.folder, left_out)
        owner = package.ownership.including(original.entries)
        added = self._folder.entries.keys() - original.entries.keys()
        self._owner = without_ignored_files(package, owner, added)
        self.view = OwnView(self._folder, self._owner)
        self.missing: list[Definition] = []
        self.files_with_namesakes: set[str] = set()
        self._present: list[Definition] = []
        self._new_files: dict[Definition, str] = {}
        if self._may_lack_resources():
            self._find_resources()

    @classmethod
    def for_merge(
        cls, package: Package, original: Tree, upstream: Tree, left_out: Collection[str] = ()
    ) -> TrackedResources:
        """Like the constructor, for trees as they were fetched."""
        trees = (without_directories(tree, left_out) for tree in (original, upstream))
        original, upstream = (upstream_view(tree, package.kptfile.tracking) for tree in trees)
        return cls(package, original, upstream, left_out)

    def in_files(self, folder: Tree) -> TrackedResources:
        """Find the resources again, after the files have changed."""
        package = self.package.with_files(folder)
        return TrackedResources(package, self.original, self.upstream, self._left_out)

    @cached_property
    def local(self) -> Tree:
        """The local side of a merge or comparison, without the files that only we write."""
        hidden = {BASE_FILE, ATTRIBUTES_FILE} if self.package.kptfile.stores_base else set()
        if not self._owner.has_whole_folder:
            hidden |= {BASE_FILE, *POLICY_FILES}
        hidden -= {*self.original.entries, *self.upstream.entries}
        tree = self.view.tree
        return FilteredTree(tree, lambda name: name not in hidden) if hidden else tree

    def sides(self, *, replaces_files: bool = False) -> Sides[Tree]:
        """Return the trees of a merge. replaces_files: its strategy follows no moved resource."""
        versions = [self.original, self.upstream]
        # Under the old name, a new resource would be in a file that no kustomization lists.
        if name := self._renamed_file():
            versions = [upstream_view(tree, {"file": name}) for tree in versions]
        if replaces_files and self.view.shared:
            from pkgupdate.planning.tracking.shared_files import with_local_layout

            moves = {old: new for old, new in self._new_files.items() if new in self.view.shared}
            versions = [with_local_layout(tree, moves) for tree in versions]
        return Sides(versions[0], versions[1], self.local)

    def whereabouts(self, missing: Collection[Definition]) -> Mapping[Definition, list[Place]]:
        """Search the entire repository for some of the `missing` resources."""
        if not missing:
            return {}
        # A namesake in another namespace must keep its own place.
        keys = {resource.key for resource in missing}
        related = [resource for resource in self.missing if resource.key in keys]
        places = self._locator.whereabouts(related, self._present, self._owner)
        return {r: [p for p in places[r] if not self.view.has(p.definition)] for r in missing}

    def under_other_names(
        self, missing: Collection[Definition]
    ) -> Mapping[Definition, list[Place]]:
        """Search by content for resources that `whereabouts` does not find."""
        known = {key for resource in self.resources for key in resource.keys}
        return self._locator.under_other_names(missing, known, self._owner)

    @cached_property
    def resources(self) -> list[Definition]:
        """The resources of `original`."""
        resources = definitions_in_tree(self.original, self._manifests(self.original.entries))
        renamed = applied_rules(self.package.kptfile).namespaces
        return [
            replace(resource, other_name=renamed.get(resource.identity.name) or resource.other_name)
            if resource.identity.kind == "Namespace"
            else resource
            for resource in resources
        ]

    @cached_property
    def _locator(self) -> Locator:
        from pkgupdate.planning.tracking.whereabouts import Locator

        return Locator(self.package)

    def _manifests(self, names: Iterable[str]) -> list[str]:
        return sorted(n for n in names if may_define_resources(n) or n in self._owner.listed)

    def _may_lack_resources(self) -> bool:
        """In a whole folder, an update must not read the files that upstream left alone."""
        original, folder = self.original, self._folder
        names: Iterable[str] = original.entries
        if self._owner.has_whole_folder:
            absent = original.entries.keys() - folder.entries.keys()
            names = absent.union(changed_paths(original, self.upstream)) & original.entries.keys()
        for name in self._manifests(names):
            if folder.entries.get(name) != original.entries[name]:
                olds, news = (definitions_in_tree(tree, [name]) for tree in (original, folder))
                if len(match_definitions(olds, news)) < len(olds):
                    return True
        return False

    def _find_resources(self) -> None:
        local = definitions_in_tree(self._folder, self._manifests(self.original.entries))
        in_place = match_definitions(self.resources, local, within=attrgetter("file"))
        self._present = list(in_place.values())
        self.missing = [resource for resource in self.resources if resource not in in_place]
        taken = set(self._present)
        self._match_in_own_files([resource for resource in local if resource not in taken])
        self._match_in_own_files(self._resources_in_added_files())
        self._claim_moved_resources()

    def _resources_in_added_files(self) -> list[Definition]:
        """Read the package's files that upstream lacks, except those that are a second copy."""
        site, locator = self.package.site, self._locator
        added = self._manifests(self._folder.entries.keys() - self.original.entries.keys())
        names = {site.path(name): name for name in added if self._owner.owns(name)}
        if self._owner.has_whole_folder:
            fetched = Ownership(site, frozenset(self.original.entries))
            local_only = [path for path, name in names.items() if name not in self.upstream.entries]
            copies = locator.second_copies(self.missing, self._present, local_only, fetched)
            self._owner = self._owner.excluding([names.pop(path) for path in copies])
        wanted = {key for resource in self.missing for key in resource.keys}
        return [
            replace(resource, file=name)
            for path, name in names.items()
            for resource in locator.surroundings.definitions(path)
            if resource.keys & wanted and not locator.surroundings.is_patch(resource)
        ]

    def _match_in_own_files(self, local: Sequence[Definition]) -> None:
        # A patch that no kustomization lists yet has a workload's name, but not its image.
        has_image = cache(is_workload)
        readable = [resource for resource in local if not resource.problem]
        self._record_moves(match_definitions(self.missing, readable, has_image) if readable else {})

    def _claim_moved_resources(self) -> None:
        from pkgupdate.planning.tracking.whereabouts import Fate

        owner = self._owner
        places = self._locator.whereabouts(self.missing, self._present, owner, only_in_folder=True)
        in_folder = [place for found in places.values() for place in found]
        moved = dict.fromkeys(place.definition for place in in_folder if place.fate is Fate.MOVED)
        claims = match_definitions(self.missing, list(moved))
        self.view = OwnView(self._folder, owner, [*claims.values(), *self._added_by_hand(claims)])
        self.files_with_namesakes = {owner.name_of(p.definition.file) or "" for p in in_folder}
        self._record_moves(
            {
                old: replace(new, file=owner.name_of(new.file) or "")
                for old, new in claims.items()
                if self.view.has(new)
            }
        )

    def _added_by_hand(self, claims: Mapping[Definition, Definition]) -> list[Definition]:
        """Find upstream's new resources in a renamed file that was overwritten with the release."""
        from pkgupdate.planning.tracking.whereabouts import Fate

        if not claims:
            return []
        news = definitions_in_tree(self.upstream, self._manifests(self.upstream.entries))
        known = {resource.key for resource in self.resources}
        added = [resource for resource in news if resource.key not in known]
        places = self._locator.whereabouts(added, self._present, self._owner, only_in_folder=True)
        return [p.definition for found in places.values() for p in found if p.fate is Fate.MOVED]

    def _record_moves(self, matches: Mapping[Definition, Definition]) -> None:
        self._present += matches.values()
        self._new_files |= {old: new.file for old, new in matches.items()}
        self.missing = [resource for resource in self.missing if resource not in matches]

    def _renamed_file(self) -> str:
        """Return where most of upstream's single file is now, if the tracked one is gone."""
        name = self.package.kptfile.tracking.get("file", "")
        is_single = all(tree.entries.keys() == {name} for tree in (self.original, self.upstream))
        if not is_single or name in self._folder.entries:
            return ""
        files = sorted(self._new_files.values())
        return max(dict.fromkeys(files), key=files.count, default="")


def is_workload(resource: Definition) -> bool:
    """Return whether a resource runs an image."""
    return bool(container_images([resource.text]))
