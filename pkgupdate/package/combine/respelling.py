"""Follow a side that moved a kustomization's entries to a list of the same meaning.

All versions get the same move before they are merged, so that the merge sees one list:

    original            upstream             local               result
    bases: [a]          resources: [a, b]    bases: [a, own]     resources: [a, own, b]
    bases: [a, b]       resources: [a, b]    bases: [a]          resources: [a]
    bases: [a]          bases: [a, b]        resources: [a]      resources: [a, b]

Moving the local entries is a decision. If the policy withholds it, upstream's entries move back
instead, since both lists would otherwise have them.
"""

from __future__ import annotations

from collections.abc import Set
from typing import NamedTuple

from pkgupdate.document.document import BOM, Document
from pkgupdate.document.values import MISSING, MaybeValue, Value
from pkgupdate.errors import DocumentError
from pkgupdate.merge.decisions import Decision, Kind, Place, Rule
from pkgupdate.merge.judge import (
    Allowed,
    Case,
    Restriction,
    Verdict,
    pick_winner,
    restriction_at,
)
from pkgupdate.merge.match.rows import LOCAL, UPSTREAM
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.three_way import Outcome, forced_collision
from pkgupdate.package.combine.resource_changes import extend_targets, resource_location
from pkgupdate.package.load.resource import Resource
from pkgupdate.package.match.resources import Unit
from pkgupdate.package.model.spellings import (
    EntryKey,
    Respelling,
    entry_key,
    list_entries,
    move_entries,
    respellings,
)
from pkgupdate.secrets.encryption import is_encrypted


class Respelled(NamedTuple):
    """A kustomization whose versions have each entry in the same list, and what was decided."""

    unit: Unit
    decisions: list[Decision]


def follow_respellings(unit: Unit, policy: Policy) -> Respelled | None:
    """Give the versions of a kustomization one spelling. None if they can be merged as they are."""
    original, upstream, local = unit
    if not upstream or not local or not local.is_kustomization:
        return None
    if not _may_need_respelling(unit, policy):
        return None
    try:
        before = original.part.document if original else Document("")
        documents = Sides(before, upstream.part.document, local.part.document)
    except DocumentError:  # the merge reports it
        return None
    if any(document.duplicate_keys for document in documents):  # these are merged by line
        return None
    follower = _Follower(documents, resource_location(local, policy), extend_targets(policy, unit))
    for respelling in respellings():
        follower.follow(respelling)
    is_unedited = original is not None and original.bare_text == local.bare_text
    is_applied = all(decision.kind is Kind.APPLIED for decision in follower.decisions)
    if not follower.decisions or (is_unedited and is_applied):
        return None
    return Respelled(Sides(*map(_with_document, unit, follower.documents)), follower.decisions)


def _may_need_respelling(unit: Unit, policy: Policy) -> bool:
    """Most kustomizations need not be parsed for this."""
    original, upstream, local = unit
    assert upstream and local
    texts = [resource.part.text for resource in unit if resource]
    names = {respelling.deprecated for respelling in respellings()}
    if not any(name in text for name in names for text in texts) or any(map(is_encrypted, texts)):
        return False
    before = original.bare_text if original else None
    if upstream.bare_text in (before, local.bare_text):
        return False
    is_restricted = bool(policy.protected or policy.scope or policy.rules)
    return local.bare_text != before or is_restricted


def _with_document(resource: Resource | None, document: Document) -> Resource | None:
    if resource is None or document is resource.part.document:
        return resource
    return resource.with_text(BOM * document.bom + document.text)


class _Follower:
    """Applies one respelling after the other to the three versions."""

    def __init__(self, documents: Sides[Document], place: Place, policy: Policy) -> None:
        self.documents = documents
        self.decisions: list[Decision] = []
        self._place = place
        self._policy = policy

    def follow(self, respelling: Respelling) -> None:
        """Move the entries that a side has moved, in the other versions too."""
        by_upstream = _moved_entries(self.documents, respelling, UPSTREAM)
        by_local = _moved_entries(self.documents, respelling, LOCAL)
        if not (by_upstream or by_local):
            return
        verdict = self._judge(respelling, by_upstream)
        is_withheld = verdict.kind is not Kind.AGREED and verdict.winner != "upstream"
        moved = by_local if is_withheld else by_upstream | by_local
        try:
            documents = self.documents.map(lambda d: move_entries(d, respelling, moved))
            if is_withheld:
                upstream = _moved_back(documents, respelling, by_upstream - by_local)
                documents = documents._replace(upstream=upstream)
        except DocumentError:
            self.decisions.append(self._unwritable(respelling))
            return
        self.documents = documents
        self.decisions.append(verdict.decision())

    def _judge(self, respelling: Respelling, by_upstream: Set[EntryKey]) -> Verdict:
        """Only a move of local entries changes the file, so only that asks the policy."""
        source, target = respelling.source, respelling.target
        if not by_upstream:
            case = self._case(respelling, Sides(source, source, target))
            return pick_winner(Outcome(Kind.KEPT, Rule.RESPELLED, "local"), Policy(), case)
        if by_upstream.isdisjoint(_keys(self.documents.local, source)):
            case = self._case(respelling, Sides(source, target, target))
            return pick_winner(Outcome(Kind.AGREED, Rule.RESPELLED, "local"), Policy(), case)
        # Policy rules, such as that of `--keep-local`, ask whether the list was edited.
        lists = self.documents.map(lambda document: _field(document, source))
        outcome = Outcome(Kind.APPLIED, Rule.RESPELLED, "upstream")
        asked = self._case(respelling, lists)
        verdict = pick_winner(outcome, self._policy, asked, self._restriction(respelling))
        return verdict._replace(case=self._case(respelling, Sides(source, target, source)))

    def _restriction(self, respelling: Respelling) -> Restriction | None:
        """The move changes both lists, and would take an entry out of its protection."""
        for field in (respelling.source, respelling.target):
            restriction = restriction_at(self._policy, self._place, (field,))
            if restriction.allowed is not Allowed.ALL:
                return restriction._replace(allowed=Allowed.NOTHING)
        return None

    def _case(self, respelling: Respelling, values: Sides[MaybeValue]) -> Case:
        return Case(self._place, (respelling.source,), values=values)

    def _unwritable(self, respelling: Respelling) -> Decision:
        source, target = respelling.source, respelling.target
        case = self._case(respelling, Sides(source, target, source))
        outcome = forced_collision(Rule.NOT_YAML, "local")
        note = f"the entries cannot be moved to `{target}` safely; check both lists by hand"
        return pick_winner(outcome, self._policy, case).decision(note=note)


def _moved_entries(documents: Sides[Document], respelling: Respelling, side: int) -> set[EntryKey]:
    """Return the entries that belong in the target list, since this side has moved them there."""
    original, mover = documents.original, documents[side]
    other = documents.local if side == UPSTREAM else documents.upstream
    source, target = respelling.source, respelling.target
    arrived = _keys(mover, target) - _keys(original, target)
    if not arrived:
        return set()
    left_behind = _keys(mover, source)
    # If both sides added an entry, each in a different list, it goes to the newer one.
    candidates = _keys(original, source)
    if respelling.is_forward:
        candidates = candidates | _keys(other, source)
    moved = (candidates & arrived) - left_behind
    if not respelling.keeps_meaning:
        return {key for key in moved if _is_same_entry(documents, respelling, side, key)}
    if not respelling.is_forward:
        return {key for key in moved if respelling.can_move(documents, key)}
    if _keys(original, source) and not left_behind:  # the side has given up the list
        return candidates
    return moved | (_additions_after(moved, original, other, source) - left_behind)


def _is_same_entry(
    documents: Sides[Document], respelling: Respelling, side: int, key: EntryKey
) -> bool:
    """Return whether the other side has not edited a JSON patch's entry.

    Its target may name what a prefix or namespace makes of a resource, which `patches` never see.
    """
    other = documents.local if side == UPSTREAM else documents.upstream
    before = _entries_with_key(documents.original, respelling.source, key)
    unchanged = before or _entries_with_key(documents[side], respelling.target, key)
    return _entries_with_key(other, respelling.source, key) in ([], unchanged)


def _additions_after(
    moved: Set[EntryKey], original: Document, other: Document, source: str
) -> set[EntryKey]:
    """Return the other side's new entries below a moved one, which have to stay later than it."""
    additions = set()
    is_below = False
    known = _keys(original, source)
    for key in map(entry_key, list_entries(other, source)):
        is_below = is_below or key in moved
        if is_below and key not in known:
            additions.add(key)
    return additions


def _moved_back(
    documents: Sides[Document], respelling: Respelling, keys: Set[EntryKey]
) -> Document:
    """Return upstream's version without its move. Its new entries stay where they are."""
    known = _keys(documents.original, respelling.source) | _keys(documents.local, respelling.source)
    return move_entries(documents.upstream, respelling.reversed, keys & known)


def _keys(document: Document, field: str) -> set[EntryKey]:
    return {entry_key(entry) for entry in list_entries(document, field)}


def _entries_with_key(document: Document, field: str, key: EntryKey) -> list[Value]:
    return [entry for entry in list_entries(document, field) if entry_key(entry) == key]


def _field(document: Document, name: str) -> MaybeValue:
    return document.data.get(name, MISSING) if isinstance(document.data, dict) else MISSING
