"""Find the previous version of a generated value: its resource, then its field or list item."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from contextlib import suppress

from pkgupdate.document import nodes
from pkgupdate.document.document import Document
from pkgupdate.document.stream import Part
from pkgupdate.errors import DocumentError
from pkgupdate.merge.match.item_names import key_by_name
from pkgupdate.merge.match.lists import match_by_key
from pkgupdate.merge.match.positional import match_items
from pkgupdate.merge.sides import Sides
from pkgupdate.package.model.identity import Identity, document_identity
from pkgupdate.sources.scalars import split_into_documents
from pkgupdate.sources.source import Files

_Located = tuple[str, Identity, Part]


def list_resources(files: Files) -> list[_Located]:
    """List each document with its file and identity, which is empty for non-KRM YAML."""
    return [
        (file, document_identity(part) or Identity("", ""), part)
        for file, state in files.items()
        for part in split_into_documents(state)
        if not part.is_empty
    ]


class PreviousResources:
    """The resources of an earlier version, matched to those of a new render."""

    def __init__(self, old: Files, new: Files) -> None:
        self._old, self._new = list_resources(old), list_resources(new)

    def find_counterpart(self, file: str, identity: Identity) -> Document | None:
        """Match by identity, by name, or as the only renamed resource of its kind in the file."""
        old, new = (
            [r for r in side if r[1].kind == identity.kind] for side in (self._old, self._new)
        )
        gone, added = (
            [r for r in one if r[0] == file and all(r[1] != s[1] for s in other)]
            for one, other in ((old, new), (new, old))
        )
        for found in (
            [r for r in old if r[:2] == (file, identity)],
            [r for r in old if r[1] == identity],
            [r for r in old if r[1].name == identity.name],
            gone if len(added) == 1 else [],
        ):
            if len(found) == 1:
                with suppress(DocumentError):
                    return found[0][2].document
        return None


def matching_scalars(
    new: nodes.Node | None, old: nodes.Node | None, wanted: Sequence[nodes.Scalar]
) -> Iterator[tuple[nodes.Scalar, nodes.Scalar]]:
    """Yield the wanted scalars below `new` with their counterparts below `old`."""
    if new is None or not (wanted := [s for s in wanted if new.start <= s.start < new.end]):
        return
    if isinstance(new, nodes.Scalar) and isinstance(old, nodes.Scalar) and old.text:
        yield new, old
    elif isinstance(new, nodes.Mapping | nodes.Sequence) and isinstance(old, type(new)):
        ours, theirs = ([entry.value for entry in side.entries] for side in (new, old))
        pairs = _matching_entries(new, old)
        # Heuristic: a generated value moved if it is the only one of its length to go and to come.
        added = [s for j, s in enumerate(ours) if j not in pairs and s in wanted]
        gone = [s for i, s in enumerate(theirs) if i not in pairs.values()]
        for scalar in added:
            rivals, found = (_scalars_of_same_length(scalar, side) for side in (added, gone))
            if len(rivals) == len(found) == 1:
                yield rivals[0], found[0]
        for j, i in pairs.items():
            yield from matching_scalars(ours[j], theirs[i], wanted)


def _scalars_of_same_length(node: nodes.Node, others: Sequence[nodes.Node]) -> list[nodes.Scalar]:
    length = len(node.text) if isinstance(node, nodes.Scalar) else -1
    return [s for s in others if isinstance(s, nodes.Scalar) and len(s.text) == length]


def _matching_entries(new: nodes.Collection, old: nodes.Collection) -> dict[int, int]:
    """Map the positions of new entries to old ones, matching list items as the merge does."""
    if isinstance(new, nodes.Mapping):
        keys = {nodes.key_data(entry): i for i, entry in enumerate(old.entries)}
        found = ((j, keys.get(nodes.key_data(entry))) for j, entry in enumerate(new.entries))
        return {j: i for j, i in found if i is not None}
    if not (isinstance(new.data, list) and isinstance(old.data, list)):
        return {}
    items = Sides(old.data, new.data, old.data)
    rows = (match_by_key(items, key_by_name) or match_items(items)).rows
    return {
        j: i
        for i, j, _ in rows
        # A generated word that replaces a flag is not an edit of that flag.
        if i is not None
        and j is not None
        and _is_cli_flag(old.data[i]) <= _is_cli_flag(new.data[j])
    }


def _is_cli_flag(item: object) -> bool:
    return isinstance(item, str) and item.startswith("--")
