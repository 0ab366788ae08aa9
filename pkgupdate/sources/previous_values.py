"""Find the previous version of a generated value: its resource, then its field or list item."""

import base64
from collections.abc import Callable, Iterator, Sequence
from typing import Final, NamedTuple

from pkgupdate.document import nodes
from pkgupdate.document.document import Document
from pkgupdate.document.stream import Part
from pkgupdate.errors import DocumentError
from pkgupdate.matching.engine import Key, Matcher, Pairs, Pass
from pkgupdate.merge.match.two_way import match_positions
from pkgupdate.package.model.identity import Identity, document_identity
from pkgupdate.package.model.job_names import match_renamed_jobs
from pkgupdate.secrets.encryption import is_ciphertext
from pkgupdate.sources.masking import PLACEHOLDER
from pkgupdate.sources.scalars import decode_base64_text, split_into_documents, walk_scalars
from pkgupdate.sources.source import Files
from pkgupdate.util.lines import plain_lines

_OTHER_SECRET_FIELD: Final = {"data": "stringData", "stringData": "data"}


class _Located(NamedTuple):
    file: str
    identity: Identity
    part: Part

    @property
    def key(self) -> Identity:
        return self.identity


def list_resources(files: Files) -> list[_Located]:
    """List each document with its file and identity, which is empty for non-KRM YAML."""
    return [
        _Located(file, document_identity(part) or Identity("", ""), part)
        for file, state in files.items()
        for part in split_into_documents(state)
        if not part.is_empty
    ]


def _same(key: Key[_Located]) -> Callable[[Matcher[_Located]], Pairs[_Located]]:
    return lambda matcher: matcher.propose_pairs_by_key(key)


_PASSES: Final[Sequence[Pass[Matcher[_Located], _Located]]] = (
    Pass("identity", "exact", _same(lambda r: (r.file, r.identity))),
    Pass("other-file", "exact", _same(lambda r: r.identity)),
    Pass("other-namespace", "heuristic", _same(lambda r: (r.identity.kind, r.identity.name))),
    Pass("next-run", "heuristic", lambda m: match_renamed_jobs(m.removed_items(), m.added_items())),
    # A chart that renames its Secret must not give it new passwords.
    Pass("only-one-in-file", "heuristic", _same(lambda r: (r.identity.kind, r.file))),
)


class PreviousResources:
    """The resources of an earlier version, matched to those of a new render."""

    def __init__(self, old: Files, new: Files) -> None:
        matcher = Matcher(list_resources(old), list_resources(new)).run_passes(_PASSES)
        self._previous = {(r.file, r.identity): old.part for old, r in matcher.pairs.items()}

    def find_counterpart(self, file: str, identity: Identity) -> Document | None:
        """Return the earlier version of a resource of the new render, if it is valid YAML."""
        part = self._previous.get((file, identity))
        try:
            return part.document if part else None
        except DocumentError:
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


def moved_secret_entries(new: Document, old: Document) -> dict[nodes.Scalar, nodes.Scalar]:
    """Map the entries of a Secret that changed between `data` and `stringData` to the old ones."""
    now, before = dict(walk_scalars(new.root)), dict(walk_scalars(old.root))
    moved = {}
    for (field, *key), scalar in now.items():
        old_steps = _OTHER_SECRET_FIELD.get(field, ""), *key
        if old_steps in before and (field, *key) not in before:
            moved[scalar] = before[old_steps]
    return moved


def recode_secret_entry(text: str, field: str) -> str:
    """Return an entry of a Secret's other field as `field` spells it; empty if it cannot.

    The digest of an entry that the team edited stays behind: the merge would write it as the value.
    """
    if PLACEHOLDER.search(text) or is_ciphertext(text):
        return ""
    if field == "data":
        return base64.b64encode(text.encode()).decode()
    return decode_base64_text("".join(plain_lines(text)))  # the API server ignores line breaks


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
    pairs = {}
    for old_index, new_index in match_positions(old.data, new.data).items():
        # A generated word that replaces a flag is not an edit of that flag.
        if _is_cli_flag(new.data[new_index]) or not _is_cli_flag(old.data[old_index]):
            pairs[new_index] = old_index
    return pairs


def _is_cli_flag(item: object) -> bool:
    return isinstance(item, str) and item.startswith("--")
