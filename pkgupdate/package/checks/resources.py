"""The resources that an update adds, edits and removes, as a cluster would see them."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Sequence
from typing import Final, NamedTuple

from pkgupdate.references.index import Manifest
from pkgupdate.regex import regex

_LOCAL_CONFIG: Final = regex(r"config\.kubernetes\.io/local-config[\"']?: *[\"']?true")


class ResourceChanges(NamedTuple):
    """A rename is a removal and an addition. A move between files is at most an edit."""

    added: Sequence[Manifest]
    edited: Sequence[tuple[Manifest, Manifest]]
    removed: Sequence[Manifest]

    @property
    def added_and_edited(self) -> list[tuple[Manifest | None, Manifest]]:
        """The added and edited resources, each after its previous version."""
        return [*self.edited, *((None, new) for new in self.added)]


def resource_changes(before: Iterable[Manifest], after: Iterable[Manifest]) -> ResourceChanges:
    """Match resources by identity, preferring the same file."""
    old, new = ([m for m in side if is_deployed(m)] for side in (before, after))
    pairs: dict[Manifest, Manifest] = {}
    for by_file in (True, False):
        candidates = defaultdict(list)
        for manifest in reversed(old):
            candidates[manifest.cluster_key, manifest.file if by_file else ""].append(manifest)
        for manifest in new:
            if found := candidates[manifest.cluster_key, manifest.file if by_file else ""]:
                pairs[manifest] = found.pop()
        matched = set(pairs.values())
        old, new = [m for m in old if m not in matched], [m for m in new if m not in pairs]
    return ResourceChanges(new, [(a, b) for b, a in pairs.items() if a.text != b.text], old)


def is_deployed(manifest: Manifest) -> bool:
    """Return whether a document is a named resource, and neither unparsable nor function config."""
    is_unreadable = "{{" in manifest.id and not manifest.data
    return bool(manifest.name) and not is_unreadable and not _LOCAL_CONFIG.search(manifest.text)
