"""The fast path: replace unedited resource files with upstream's, without merging."""

from collections.abc import Iterable, Set
from functools import cached_property

from pkgupdate.merge.rules.setter_patterns import MARK
from pkgupdate.package.load.resource_index import file_documents
from pkgupdate.package.load.stage import Loaded
from pkgupdate.package.model.file_types import Route, is_kustomization
from pkgupdate.package.model.identity import Identity


class WholeFiles:
    """Decides which files of one merge can be replaced whole."""

    def __init__(self, loaded: Loaded) -> None:
        self._loaded = loaded
        self._sources = loaded.sources
        self._policy = loaded.policy
        self._differences: dict[str, tuple[set[Identity | str], set[Identity | str]]] = {}

    def can_replace(self, path: str) -> bool:
        """Return whether upstream's file can replace the local one.

        The file must be unedited and unrestricted by policy, no resource may move into or out of it
        or already exist elsewhere, and its setters must have upstream's values.
        """
        original, upstream, local = (source.entry(path) for source in self._sources)
        policy = self._policy
        has_parts = policy.is_detailed(path) or policy.protected or policy.scope or policy.rules
        if original != local or has_parts or path in self._loaded.blocked:
            return False
        if is_kustomization(path) and self._has_local_moves_or_deletions:
            return False
        gone, new = self._removed_and_added_documents(path)
        if (gone or new) and not self._moved_documents.isdisjoint(gone | new):
            return False
        if gone and self._has_patch(path):
            return False  # the decision has to say that no object is removed
        return upstream is None or self._needs_no_changes(path, new)

    def _has_patch(self, path: str) -> bool:
        named = (r for r in file_documents(self._sources.local, path) if r.is_named)
        return any(map(self._loaded.is_local_patch, named))

    def _needs_no_changes(self, path: str, new: Set[Identity | str]) -> bool:
        if MARK in (
            self._sources.upstream.text(path) or ""
        ) and self._loaded.setters.differs_from_upstream(path):
            return False
        identities = {known if isinstance(known, Identity) else None for known in new}
        return not any(
            (self._loaded.options.merge_comments and identity)
            or self._may_match_in_edited_file(identity, path)
            for identity in identities
        )

    @cached_property
    def _has_local_moves_or_deletions(self) -> bool:
        """Whether local moved or deleted a file, or edited one that upstream removed."""
        original, upstream, local = self._sources
        gone = original.paths - (upstream.paths & local.paths)
        is_followed = self._policy.refinements.follows_files
        return is_followed and any(original.entry(path) != local.entry(path) for path in gone)

    def _removed_and_added_documents(
        self, path: str
    ) -> tuple[set[Identity | str], set[Identity | str]]:
        """Return what upstream removed from and added to a file: identities, or non-KRM texts."""
        if path not in self._differences:
            self._differences[path] = self._compare_file_versions(path)
        return self._differences[path]

    def _changed_resource_files(self) -> Iterable[str]:
        return (p for p in self._loaded.changed if self._loaded.file_type(p) is Route.RESOURCES)

    def _compare_file_versions(self, path: str) -> tuple[set[Identity | str], set[Identity | str]]:
        original, upstream, local = self._sources
        is_as_fetched = original.entry(path) == local.entry(path)  # local reads are cheaper
        before = file_documents(local if is_as_fetched else original, path)
        after = file_documents(upstream, path)
        texts = {resource.part.text for resource in before} & {r.part.text for r in after}
        old, new = (
            {
                r.identity or r.bare_text
                for r in side
                if r.part.text not in texts and not r.part.is_empty
            }
            for side in (before, after)
        )
        return old - new, new - old

    @cached_property
    def _moved_documents(self) -> set[Identity | str]:
        """The documents that upstream moved between files."""
        gone: set[Identity | str] = set()
        new: set[Identity | str] = set()
        for path in self._changed_resource_files():
            removed, added = self._removed_and_added_documents(path)
            gone |= removed
            new |= added
        follows_data = self._policy.refinements.follows_files
        return {known for known in gone & new if follows_data or isinstance(known, Identity)}

    def _may_match_in_edited_file(self, identity: Identity | None, path: str) -> bool:
        """Return whether a new document may match one in a locally edited file."""
        if identity is None:
            return None in self._kinds_moved_upstream and self._policy.refinements.follows_files
        directory = path.rpartition("/")[0]
        return identity.kind in self._kinds_moved_upstream or (
            identity.is_named and bool(self._loaded.finder.find_by_identity(identity, directory))
        )

    @cached_property
    def _kinds_moved_upstream(self) -> set[str | None]:
        """The kinds (None for non-KRM YAML) that upstream removed from locally edited files."""
        original, _, local = self._sources
        return {
            known.kind if isinstance(known, Identity) else None
            for path in self._changed_resource_files()
            if original.entry(path) != local.entry(path)
            for known in self._removed_and_added_documents(path)[0]
        }
