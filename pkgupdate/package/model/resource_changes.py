"""The resources that an update adds, edits and removes, as a cluster would see them."""

from collections.abc import Callable, Iterable, Sequence
from typing import Final, NamedTuple

from pkgupdate.matching.engine import Key, Matcher, Pairs, Pass
from pkgupdate.package.model.local_config import says_local_config
from pkgupdate.references.index import Manifest


class ResourceChanges(NamedTuple):
    """A rename is a removal and an addition. A move between files is at most an edit."""

    added: Sequence[Manifest]
    edited: Sequence[tuple[Manifest, Manifest]]
    removed: Sequence[Manifest]

    @property
    def added_and_edited(self) -> list[tuple[Manifest | None, Manifest]]:
        """The added and edited resources, each after its previous version."""
        return [*self.edited, *((None, new) for new in self.added)]


def _in_order(key: Key[Manifest]) -> Callable[[Matcher[Manifest]], Pairs[Manifest]]:
    """Make a pass that matches by a key. Overlays repeat an identity, so order breaks ties."""

    def propose(matcher: Matcher[Manifest]) -> Pairs[Manifest]:
        for old, new in matcher.group_unmatched_items(key):
            yield from zip(old, new, strict=False)

    return propose


_PASSES: Final[Sequence[Pass[Matcher[Manifest], Manifest]]] = (
    Pass("identity", "exact", _in_order(lambda m: (m.cluster_key, m.file))),
    Pass("other-file", "exact", _in_order(lambda m: m.cluster_key)),
)


def resource_changes(before: Iterable[Manifest], after: Iterable[Manifest]) -> ResourceChanges:
    """Match resources by identity, preferring the same file."""
    matcher = Matcher(filter(is_deployed, before), filter(is_deployed, after)).run_passes(_PASSES)
    previous = {new: old for old, new in matcher.pairs.items()}
    edited = []
    for new in matcher.new:
        if new in previous and previous[new].text != new.text:
            edited.append((previous[new], new))
    return ResourceChanges(matcher.added_items(), edited, matcher.removed_items())


def is_deployed(manifest: Manifest) -> bool:
    """Return whether a document is a named resource, and neither unparsable nor function config."""
    is_unreadable = "{{" in manifest.id and not manifest.data
    is_resource = bool(manifest.name) and not manifest.is_list
    return is_resource and not is_unreadable and not says_local_config(manifest.text)
