"""The resources before and after an update, and which of them are the same resource."""

from collections.abc import Callable, Iterable, Iterator, Sequence
from functools import cached_property
from typing import NamedTuple

from pkgupdate.package.model.resource_changes import is_deployed, resource_changes
from pkgupdate.references.index import Manifest


class Gain(NamedTuple):
    """Something new that `resource` allows: its class, such as `host access`, and the instance.

    holders: who gains it. is_for_own_accounts: they are all ServiceAccounts of the package.
    """

    resource: Manifest
    what: str
    detail: str
    holders: tuple[str, ...] = ()
    is_for_own_accounts: bool = False


class Versions:
    """Two versions of a package or build.

    before, after: all documents of the files that may have changed.
    all_resources: the whole later version, which is read on demand.
    """

    def __init__(
        self,
        before: Sequence[Manifest],
        after: Sequence[Manifest],
        all_resources: Callable[[], Iterable[Manifest]],
    ) -> None:
        self._before, self._after = ([*filter(is_deployed, side)] for side in (before, after))
        self._files = {document.file for document in (*before, *after)}
        self._all_resources = all_resources
        self.changes = resource_changes(self._before, self._after)
        self._edited = {new: old for old, new in self.changes.edited}
        self._added = set(self.changes.added)

    @cached_property
    def _in_other_files(self) -> list[Manifest]:
        return [m for m in self._all_resources() if m.file not in self._files and is_deployed(m)]

    @property
    def old(self) -> list[Manifest]:
        """Every resource before the update."""
        return self._before + self._in_other_files

    @property
    def new(self) -> list[Manifest]:
        """Every resource after the update."""
        return self._after + self._in_other_files

    @property
    def changed(self) -> list[Manifest]:
        """The added and edited resources."""
        return [new for _, new in self.changes.added_and_edited]

    def original_of(self, new: Manifest) -> Manifest | None:
        """Return a resource as it was before the update; None if it is new."""
        if new in self._added:
            return self._renames.get(new)
        return self._edited.get(new, new)

    def deleted(self, kinds: Sequence[str]) -> Iterator[Manifest]:
        """Yield the resources of some kinds that are removed, and not merely renamed."""
        for old in self.changes.removed:
            if old.kind in kinds and old not in self._renames.values():
                yield old

    @cached_property
    def _renames(self) -> dict[Manifest, Manifest]:
        removed, added = self.changes.removed, self.changes.added
        if {old.kind for old in removed}.isdisjoint(new.kind for new in added):
            return {}
        from pkgupdate.package.match.renames import renamed_manifests

        matches = renamed_manifests(self._before, self._after)
        return {new: old for new, old in matches.items() if new in self._added and old in removed}
