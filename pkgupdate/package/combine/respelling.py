"""Follow a side that moved a kustomization's entries to a list of the same meaning.

All versions get the same move before they are merged, so that the merge sees one list:

    original            upstream             local               result
    bases: [a]          resources: [a, b]    bases: [a, own]     resources: [a, own, b]
    bases: [a, b]       resources: [a, b]    bases: [a]          resources: [a]
    bases: [a]          bases: [a, b]        resources: [a]      resources: [a, b]

Moving the local entries is a decision. If the policy withholds it, upstream's entries move back
instead, since both lists would otherwise have them.
"""

from collections.abc import Mapping, Set
from itertools import dropwhile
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
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.three_way import Outcome, forced_collision
from pkgupdate.package.combine.resource_changes import extend_targets, resource_location
from pkgupdate.package.load.resource import Resource
from pkgupdate.package.match.directories import PathPairing
from pkgupdate.package.match.resources import Unit
from pkgupdate.package.match.stage import Matched
from pkgupdate.package.model.spellings import (
    EntryKey,
    Respelling,
    entry_key,
    list_entries,
    move_entries,
    rename_empty_list,
    respellings,
)
from pkgupdate.references.files import find_file_references, relative_path
from pkgupdate.references.patch_entries import patch_settings
from pkgupdate.secrets.encryption import is_encrypted


class Respelled(NamedTuple):
    """A kustomization whose versions have each entry in the same list, and what was decided."""

    unit: Unit
    decisions: list[Decision]


def follow_respellings(unit: Unit, matched: Matched, policy: Policy) -> Respelled | None:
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
    versions = Sides(
        _Version(before, {}),
        _Version(documents.upstream, _former_keys(original, upstream, matched.in_upstream)),
        _Version(documents.local, _former_keys(original, local, matched.in_local)),
    )
    follower = _Follower(versions, resource_location(local, policy), extend_targets(policy, unit))
    for respelling in respellings():
        follower.follow(respelling)
    is_unedited = original is not None and original.bare_text == local.bare_text
    is_applied = all(decision.kind is Kind.APPLIED for decision in follower.decisions)
    if not follower.decisions or (is_unedited and is_applied):
        return None
    respelled = (version.document for version in follower.versions)
    return Respelled(Sides(*map(_with_document, unit, respelled, strict=True)), follower.decisions)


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


def _former_keys(
    original: Resource | None, side: Resource, successors: PathPairing
) -> Mapping[EntryKey, EntryKey]:
    """Map the entries of the files that a side renamed to the original's entries."""
    if original is None:
        return {}
    keys = {}
    for entry in find_file_references(original.part.document.root):
        old = entry.package_relative_path(original.path)
        new = successors.current_path(old)
        if new != old:
            keys[entry_key(relative_path(new, side.directory))] = entry_key(entry.name)
    return keys


class _Version(NamedTuple):
    """One version of the kustomization. A renamed file has the key of its original name."""

    document: Document
    former_keys: Mapping[EntryKey, EntryKey]

    def key(self, entry: Value) -> EntryKey:
        key = entry_key(entry)
        return self.former_keys.get(key, key)

    def keys(self, field: str) -> set[EntryKey]:
        return set(map(self.key, self.entries(field)))

    def entries(self, field: str) -> list[Value]:
        return list_entries(self.document, field)

    def field(self, name: str) -> MaybeValue:
        data = self.document.data
        return data.get(name, MISSING) if isinstance(data, dict) else MISSING

    def settings(self, field: str, key: EntryKey) -> list[dict[Value, Value]]:
        """Return what each entry with this key has besides its patch, such as a `target`."""
        return [patch_settings(entry) for entry in self.entries(field) if self.key(entry) == key]

    def with_move(self, respelling: Respelling, keys: Set[EntryKey]) -> _Version:
        entries = self.entries(respelling.source)
        own_keys = {entry_key(entry) for entry in entries if self.key(entry) in keys}
        return self._replace(document=move_entries(self.document, respelling, own_keys))


class _Follower:
    """Applies one respelling after the other to the three versions."""

    def __init__(self, versions: Sides[_Version], place: Place, policy: Policy) -> None:
        self.versions = versions
        self.decisions: list[Decision] = []
        self._place = place
        self._policy = policy

    def follow(self, respelling: Respelling) -> None:
        """Move the entries that a side has moved, in the other versions too."""
        original, upstream, local = self.versions
        by_upstream = _moved_entries(respelling, original, upstream, local)
        by_local = _moved_entries(respelling, original, local, upstream)
        if not (by_upstream or by_local):
            return
        verdict = self._judge(respelling, by_upstream)
        try:
            if verdict.kind is Kind.AGREED or verdict.winner == "upstream":
                self._move(respelling, by_upstream | by_local)
                self.decisions.append(verdict.decision())
            else:
                self._move(respelling, by_local)
                self._move_back(respelling, by_upstream - by_local, verdict)
        except DocumentError:
            self.versions = Sides(original, upstream, local)
            note = f"the entries cannot be moved to `{respelling.target}` safely; check both lists"
            self._collide(respelling, Rule.NOT_YAML, note)

    def _move(self, respelling: Respelling, keys: Set[EntryKey]) -> None:
        original, upstream, local = self.versions.map(lambda v: v.with_move(respelling, keys))
        if keys:  # so that the comments in an empty list merge with those of its successor
            original = original._replace(document=rename_empty_list(original.document, respelling))
        self.versions = Sides(original, upstream, local)

    def _move_back(self, respelling: Respelling, keys: Set[EntryKey], verdict: Verdict) -> None:
        """Take upstream's move back. That collides if the old list cannot say the same."""
        original, upstream, local = self.versions
        source, target = respelling.source, respelling.target
        returning = keys & (original.keys(source) | local.keys(source))
        is_incomplete = False
        if respelling.wraps_strings and respelling.is_forward:
            # The old list runs first, so upstream's new patches above these have to join them.
            earlier = _keys_until(upstream, target, returning) - original.keys(target)
            with_settings = {key for key in earlier if any(upstream.settings(target, key))}
            returning |= earlier - with_settings
            is_incomplete = bool(with_settings)
        moved_back = upstream.with_move(respelling.reversed, returning)
        self.versions = self.versions._replace(upstream=moved_back)
        if is_incomplete:
            note = f"`{source}` cannot have the targets or the order of upstream's `{target}`"
            self._collide(respelling, Rule.RESPELLED, note)
        else:
            self.decisions.append(verdict.decision())

    def _judge(self, respelling: Respelling, by_upstream: Set[EntryKey]) -> Verdict:
        """Only a move of local entries changes the file, so only that asks the policy."""
        source, target = respelling.source, respelling.target
        if not by_upstream:
            case = self._case(respelling, Sides(source, source, target))
            return pick_winner(Outcome(Kind.KEPT, Rule.RESPELLED, "local"), Policy(), case)
        if by_upstream.isdisjoint(self.versions.local.keys(source)):
            case = self._case(respelling, Sides(source, target, target))
            return pick_winner(Outcome(Kind.AGREED, Rule.RESPELLED, "local"), Policy(), case)
        # Policy rules, such as that of `--keep-local`, ask whether the list was edited.
        lists = self.versions.map(lambda version: version.field(source))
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

    def _collide(self, respelling: Respelling, rule: Rule, note: str) -> None:
        """Report that the local list stays. The policy has had its say."""
        source, target = respelling.source, respelling.target
        case = self._case(respelling, Sides(source, target, source))
        verdict = pick_winner(forced_collision(rule, "local"), Policy(), case)
        self.decisions.append(verdict.decision(note=note))


def _moved_entries(
    respelling: Respelling, original: _Version, mover: _Version, other: _Version
) -> set[EntryKey]:
    """Return the entries that belong in the target list, since one side has moved them there."""
    source, target = respelling.source, respelling.target
    arrived = mover.keys(target) - original.keys(target)
    left_behind = mover.keys(source)
    candidates = original.keys(source)
    if respelling.is_forward:  # an entry that each side added to a different list goes to the newer
        candidates |= other.keys(source)
    moved = (candidates & arrived) - left_behind
    if not respelling.keeps_meaning:
        return {key for key in moved if _has_same_target(respelling, key, original, mover, other)}
    if not respelling.is_forward:  # a bare string has no room for settings
        settings = {
            key: original.settings(source, key) + other.settings(source, key) for key in moved
        }
        return {key for key in moved if not any(settings[key])}
    has_emptied_list = bool(original.keys(source) and arrived) and not left_behind
    if has_emptied_list or _has_renamed_key(respelling, original, mover):
        return candidates
    return moved | (_additions_after(moved, original, other, source) - left_behind)


def _has_renamed_key(respelling: Respelling, original: _Version, mover: _Version) -> bool:
    """Return whether a side replaced the key. Scaffolded lists often have only comments."""
    source, target = respelling.source, respelling.target
    has_lost_old = original.field(source) is not MISSING and mover.field(source) is MISSING
    has_gained_new = original.field(target) is MISSING and mover.field(target) is not MISSING
    return has_lost_old and has_gained_new


def _has_same_target(
    respelling: Respelling, key: EntryKey, original: _Version, mover: _Version, other: _Version
) -> bool:
    """Return whether the other side has not edited a JSON patch's entry.

    Its target may name what a prefix or namespace makes of a resource, which `patches` never see.
    """
    unchanged = original.settings(respelling.source, key) or mover.settings(respelling.target, key)
    return other.settings(respelling.source, key) in ([], unchanged)


def _additions_after(
    moved: Set[EntryKey], original: _Version, other: _Version, source: str
) -> set[EntryKey]:
    """Return the other side's new entries below a moved one, which have to stay later than it."""
    keys = map(other.key, other.entries(source))
    return set(dropwhile(lambda key: key not in moved, keys)) - original.keys(source)


def _keys_until(version: _Version, field: str, wanted: Set[EntryKey]) -> set[EntryKey]:
    """Return the keys of a list, up to the last of the wanted ones."""
    from_end = map(version.key, reversed(version.entries(field)))
    return set(dropwhile(lambda key: key not in wanted, from_end))
