"""Keep a patch in `patchesStrategicMerge` if it would mean something else under `patches`.

    the patch has                                  old list   `patches`, in kubectl 1.32
    `$patch: delete` above a further document      works      crashes
    a label that is no string, such as 4711        "4711"     4711, which the API server refuses
    an annotation that is null                     "null"     removes the annotation

The merge follows the side that moved the entries, and only the merged patch shows whether that was
safe: either side may have edited it, or both. So this step moves entries back afterwards. A side
that lists such a patch under `patches` itself has decided that.
"""

import posixpath
from collections.abc import Callable, Iterator, Sequence, Set
from contextlib import suppress
from typing import Final, NamedTuple

from pkgupdate.document.document import BOM, Document
from pkgupdate.document.encoding import decode_lenient
from pkgupdate.document.stream import Stream
from pkgupdate.document.values import NULL, Value, key_text
from pkgupdate.errors import DocumentError
from pkgupdate.merge.decisions import Decision, Kind, Place, Rule
from pkgupdate.merge.judge import Case, note_decision, pick_winner
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.three_way import Outcome
from pkgupdate.package.combine.stage import Draft
from pkgupdate.package.load.stage import Loaded
from pkgupdate.package.match.stage import Matched
from pkgupdate.package.model.identity import parse_identity
from pkgupdate.package.model.spellings import entry_key, list_entries, move_entries, respellings
from pkgupdate.package.tree import FileState
from pkgupdate.package.write_check import check_write
from pkgupdate.references.files import join_path
from pkgupdate.references.patch_entries import PatchSource, patch_settings, patch_source

_OLD: Final = "patchesStrategicMerge"
_NEW: Final = "patches"


def differences_under_patches(patch: str) -> set[str]:
    """Name the parts of a patch that the two lists read differently.

    >>> differences_under_patches("metadata: {labels: {team: shop, cost-center: 4711}}")
    {'the label `cost-center` is no string'}
    """
    try:
        documents = [part.document.data for part in Stream(patch).parts if not part.is_empty]
    except DocumentError:  # neither list can read it
        return set()
    differences = set()
    if any(_map_at(document).get("$patch") == "delete" for document in documents[:-1]):
        differences.add("a document follows a `$patch: delete`")
    for document in documents:
        for key, value in _map_at(document, "metadata", "labels").items():
            if not isinstance(value, str):
                differences.add(f"the label `{key_text(key)}` is no string")
        for key, value in _map_at(document, "metadata", "annotations").items():
            if value == NULL:
                differences.add(f"the annotation `{key_text(key)}` is null")
    return differences


def _map_at(value: Value, *keys: str) -> dict[Value, Value]:
    for key in keys:
        value = value.get(key, NULL) if isinstance(value, dict) else NULL
    return value if isinstance(value, dict) else {}


class _Listing(NamedTuple):
    """One version of a kustomization. read: returns a file of the same version."""

    path: str
    document: Document
    read: Callable[[str], str | None]

    def locate(self, entry: Value) -> PatchSource | None:
        """Return an entry's patch, with a path from the top of the package."""
        source = patch_source(entry)
        if source is None or source.is_inline:
            return source and source.normalized
        return source._replace(text=join_path(posixpath.dirname(self.path), source.text))

    def patches_in(self, field: str) -> set[PatchSource]:
        return set(filter(None, map(self.locate, list_entries(self.document, field))))

    def differences(self, patch: PatchSource) -> set[str]:
        text = patch.text if patch.is_inline else self.read(patch.text)
        return differences_under_patches(text or "")


def keep_bound_patches(changed: Set[str], loaded: Loaded, matched: Matched, draft: Draft) -> None:
    """Correct the kustomizations that a side changed, and their decisions."""
    _, upstream, local = loaded.sources
    merged_paths = {
        item.path: (item.unit.upstream.path, item.unit.local.path)
        for item in draft.resources
        if item.unit.upstream and item.unit.local
    }
    for path in sorted(changed):
        paths = merged_paths.get(path, (path, path))
        texts = (upstream.text(paths[0]) or "", local.text(paths[1]) or "")
        if not all(texts) or texts[0] == texts[1] or not any(_OLD in text for text in texts):
            continue
        with suppress(DocumentError):  # the checks report a file that is not valid YAML
            sides = [
                _Listing(at, Document(text), source.text)
                for at, text, source in zip(paths, texts, (upstream, local), strict=True)
            ]
            _Correction(path, sides, loaded, matched, draft).apply()


class _Correction:
    """The work on one merged kustomization. sides: upstream's version, and the local one."""

    def __init__(
        self, path: str, sides: Sequence[_Listing], loaded: Loaded, matched: Matched, draft: Draft
    ) -> None:
        self._sides, self._loaded, self._matched, self._draft = sides, loaded, matched, draft
        self._merged = _Listing(path, Document(self._merged_text(path)), self._merged_text)
        self._lists = [(side, side.patches_in(_OLD), side.patches_in(_NEW)) for side in sides]
        identity = parse_identity(self._merged.document.data)
        self._place = Place(sides[1].path, str(identity or ""))

    def apply(self) -> None:
        """Move the last bound patch back, with those that have to run before it."""
        entries = list_entries(self._merged.document, _NEW)
        bound = [*self._bound_entries(entries)]
        if not bound:
            return
        position, keeper, why = bound[-1]
        # What the keeper has under `patches` ran later than its old list all along.
        later = keeper.patches_in(_NEW)
        returning = [e for e in entries[: position + 1] if later.isdisjoint(self._names(e))]
        movable = [entry for entry in returning if not patch_settings(entry)]
        is_moved = bool(movable) and self._move_back(movable, keeper, why)
        if not is_moved or movable != returning:
            note = f"{why}; `{_OLD}` cannot have the targets or the order of `{_NEW}`"
            case = Case(self._place, (_NEW,))
            warning = note_decision(case, Rule.RESPELLED, note)._replace(check="stale-override")
            self._draft.decisions.append(warning)

    def _bound_entries(self, entries: Sequence[Value]) -> Iterator[tuple[int, _Listing, str]]:
        """Yield each position, the side that has the patch in the old list, and the reason."""
        for position, entry in enumerate(entries):
            names = self._names(entry)
            keeper = next((side for side, old, new in self._lists if names & (old - new)), None)
            if not keeper or not (patch := self._merged.locate(entry)):
                continue
            differences = self._merged.differences(patch)
            for side, _, new in self._lists:
                for name in names & new:
                    differences -= side.differences(name)
            if differences:
                what = "an inline patch" if patch.is_inline else patch.text
                yield position, keeper, f"{what} needs `{_OLD}`: {min(differences)}"

    def _names(self, entry: Value) -> Set[PatchSource]:
        """Return an entry's patch under the name that it has on each side."""
        patch = self._merged.locate(entry)
        if patch is None or patch.is_inline:
            return {patch} if patch else set()
        sides = self._matched.in_upstream, self._matched.in_local
        originals = {old for side in sides for old in side.candidate_old_paths(patch.text)}
        paths = {side.current_path(old) for side in sides for old in originals}
        return {patch._replace(text=path) for path in (patch.text, *paths)}

    def _move_back(self, entries: Sequence[Value], keeper: _Listing, why: str) -> bool:
        """Return whether the policy allows it. Only a move of local entries asks the policy."""
        if keeper is self._sides[1]:
            outcome, policy = Outcome(Kind.KEPT, Rule.RESPELLED, "local"), Policy()
            values = Sides(_OLD, _NEW, _OLD)
        else:
            outcome, policy = Outcome(Kind.APPLIED, Rule.RESPELLED, "upstream"), self._loaded.policy
            values = Sides(_NEW, _OLD, _NEW)
        case = Case(self._place, (values.original,), values=Sides(*values))
        verdict = pick_winner(outcome, policy, case)
        is_allowed = verdict.winner == outcome.winner
        if is_allowed:
            back = next(r for r in respellings() if (r.source, r.target) == (_NEW, _OLD))
            self._write(move_entries(self._merged.document, back, set(map(entry_key, entries))))
        self._draft.decisions.append(verdict.decision(note=why))
        return is_allowed

    def _write(self, document: Document) -> None:
        path, local = self._merged.path, self._loaded.sources.local
        state = self._draft.files.get(path) or local.file_state(path)
        assert state
        check_write(path, state)
        text = BOM * self._merged.document.bom + document.text.removeprefix(BOM)
        self._draft.files[path] = FileState.whole(state.kind, text.encode())
        is_as_before = text == local.text(path)

        def is_undone(decision: Decision) -> bool:
            if decision.file != self._place.file:
                return False
            is_the_move = decision.rule is Rule.RESPELLED and decision.path == (_OLD,)
            return is_the_move or (is_as_before and decision.kind is Kind.APPLIED)

        self._draft.decisions[:] = [d for d in self._draft.decisions if not is_undone(d)]

    def _merged_text(self, path: str) -> str:
        if path not in self._draft.files:
            return self._loaded.sources.local.text(path) or ""
        state = self._draft.files[path]
        return decode_lenient(state.content) if state else ""
