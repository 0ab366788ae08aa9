"""What a merge of one document has decided so far, and the policy that it follows."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence, Set
from functools import cached_property
from itertools import takewhile
from typing import TYPE_CHECKING, Final, TypeAlias

from pkgupdate.document.values import MaybeValue, Value
from pkgupdate.document.write.edits import Edit
from pkgupdate.merge.decisions import Choice, Decision, Kind, Place, Rule, Subject, Then
from pkgupdate.merge.judge import (
    UNRESTRICTED,
    Allowed,
    Case,
    Restriction,
    Verdict,
    choice_for,
    judge,
    remark,
    restriction_at,
    ruling_on,
)
from pkgupdate.merge.match.inferred_keys import item_keys, item_names
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.three_way import Outcome, decide
from pkgupdate.paths import Foreign, Keyed, Path, Segment, format_path, positions_in
from pkgupdate.regex import regex

if TYPE_CHECKING:
    from pkgupdate.document.document import Document
    from pkgupdate.secrets import Places

_WORD: Final = regex(r"[A-Za-z][a-z]*(?:[A-Z_-][a-z]+)*")
"""A key that is made of words, as fields of settings are."""


EditFilter: TypeAlias = Callable[[MaybeValue, Value], Value]
"""Gives a local value, of which it gets the original, too, without edits of some kind."""


class Record:
    """The decisions, in order. Every part of the merge writes to it.

    documents: the versions that are merged, as far as there are any.
    hiding: places where a value of upstream would hide a secret of the local version.
    ignoring: what gives the items of lists without edits that keep none which upstream deleted.
    lists: the items of the lists that were merged item by item.
    """

    def __init__(
        self,
        place: Place,
        policy: Policy,
        documents: Sides[Document | None],
        hiding: Set[Path] = frozenset(),
        ignoring: EditFilter = lambda _, local: local,
    ) -> None:
        self.place = place
        self.policy = policy
        self.ignoring = ignoring
        self.decisions: list[Decision] = []
        self.lists: dict[Path, Sides[list[Value]]] = {}
        self._items_told: dict[Path, Sides[list[tuple[str, Keyed | None]]]] = {}
        self.documents = documents
        self.present = [document for document in documents if document is not None]
        self._hiding = hiding
        self.is_restricted = bool(policy.protected or policy.scope)

    def as_written(self, comment: str) -> str:
        """The comment with the blanks that it ends with, here or else at upstream."""
        return self._comments.get(comment, comment)

    @cached_property
    def _comments(self) -> dict[str, str]:
        return {
            comment: document.text[start : document.geometry.line_end(start)].rstrip("\r\n")
            for document in self.present
            for start, comment in document.all_comments
        }

    def restriction_at(
        self, path: Path, *, is_leaf: bool, values: Sides[MaybeValue] | None = None
    ) -> Restriction:
        """May upstream's changes be taken here?

        values: of a part of what upstream would change, for rules of the policy to judge.
        """
        if any(place[: len(path)] == path for place in self._hiding):
            return Restriction(Allowed.NOTHING if is_leaf else Allowed.PART, Rule.SECRET)
        found = UNRESTRICTED
        if self.is_restricted:
            found = restriction_at(self.policy, self.place, path, is_leaf=is_leaf)
        if found is not UNRESTRICTED or not self.policy.rules:
            return found
        if not is_leaf:
            return Restriction(Allowed.PART, Rule.POLICY_RULE)
        ruling = None
        if values and (outcome := decide(*values)):
            ruling = ruling_on(outcome, self.policy, self.case(path, values))
        if ruling is None or ruling.then is Then.UPSTREAM:
            return found
        return Restriction(Allowed.NOTHING, Rule.POLICY_RULE, ruling)

    def name_items(
        self,
        path: Path,
        rows: Iterable[Sides[int | None]],
        segments: Sequence[Segment],
        names: Sides[Sequence[Segment]],
    ) -> None:
        """Let the policy know the items of a list by what they are called in any version.

        segments: what paths call the items of the rows. names: of all items of each version.
        """
        for row, segment in zip(rows, segments, strict=True):
            known = {of[i] for of, i in zip(names, row, strict=True) if i is not None}
            self.policy = self.policy.with_names(
                path, segment, known.difference(segments) | {segment}
            )

    def choice(self, path: Path) -> Choice | None:
        """What a person chose for the value at the path."""
        return choice_for(self.policy, Case(self.place, path))

    def case(self, path: Path, values: Sides[MaybeValue], subject: Subject = Subject.VALUE) -> Case:
        """A unit of this document."""
        return Case(self.place, path, subject, values, self._is_secret(path))

    def judge(self, outcome: Outcome, case: Case, at: Restriction | None = None) -> Verdict:
        """Who wins a unit of this document."""
        return judge(outcome, self.policy, case, at)

    def add(
        self,
        verdict: Verdict,
        edits: tuple[Edit, ...] = (),
        *,
        result: MaybeValue | None = None,
        note: str = "",
        parts: tuple[Decision, ...] = (),
    ) -> None:
        """Write a decision down (see `Verdict.decision`), and what became of what is within it."""
        decision = verdict.decision(result=result, edits=edits, note=note)
        self.decisions.append(decision._replace(parts=parts) if parts else decision)

    def note(self, path: Path, values: Sides[MaybeValue], rule: Rule, text: str) -> None:
        """Record a note that changes nothing."""
        self.decisions.append(remark(self.case(path, values), rule, text))

    def finished(self) -> list[Decision]:
        """All decisions; those about values of Secrets say so, others what items are called."""
        if not self.decisions or not (self._secrets or self.lists):
            return self.decisions
        return [
            d._replace(is_secret=True, parts=(), note=_open_note(d))
            if self._is_secret(d.path)
            else self._with_names(d)
            for d in self.decisions
        ]

    def _with_names(self, decision: Decision) -> Decision:
        """The decision, and those within it, with the names of the items that are on its way."""
        path = decision.path
        told = [self._told(path[:end], path[end]) for end in positions_in(path)]
        if not any(name for name, _ in told):
            return decision
        names, keys = (tuple(each) for each in zip(*told, strict=True))
        parts = tuple(
            part._replace(names=(*names, *part.names[len(names) :]), keys=keys)
            for part in decision.parts
        )
        return decision._replace(names=names, keys=keys, parts=parts)

    def _told(self, path: Path, part: Segment) -> tuple[str, Keyed | None]:
        """What an item of a list is called, and what tells it for good."""
        if path not in self.lists:
            return "", None
        if path not in self._items_told:
            self._items_told[path] = self.lists[path].map(
                lambda items: [*zip(item_names(items), item_keys(items), strict=True)]
            )
        original, upstream, local = self._items_told[path]
        if isinstance(part, Foreign):
            return (upstream if part.sign == "+" else original)[part.position]
        return local[part] if isinstance(part, int) else ("", None)

    def _is_secret(self, path: Path) -> bool:
        """Is a value of a Secret there? Paths alone do not always tell."""
        if not self._secrets:
            return False
        from pkgupdate.secrets import is_hidden

        return is_hidden(path, self._secrets)

    @cached_property
    def _secrets(self) -> Places:
        """Where Secrets lie in the documents."""
        if not any("Secret" in d.text or "\\" in d.text for d in self.present):
            return {}
        from pkgupdate.secrets import may_hold_secret, secret_places

        if not any(may_hold_secret(document.text) for document in self.present):
            return {}
        return secret_places(document.data for document in self.present)


def _open_note(decision: Decision) -> str:
    """What may be said of a value of a Secret: how much happened in it, and which keys collided."""
    collided = [part for part in decision.parts if part.kind is Kind.COLLISION]
    arrived = sum(part.kind is Kind.APPLIED for part in decision.parts)
    keys = dict.fromkeys(_open_keys(part.path[len(decision.path) :]) for part in collided)
    at = f" at {', '.join(filter(None, keys))}" if any(keys) else ""
    told = {f"{len(collided)} collided{at}": collided, f"{arrived} arrived": arrived}
    if any(told.values()):
        return f"in it, {', '.join(words for words, found in told.items() if found)}"
    return "" if decision.rule in (Rule.JSON, Rule.YAML) else decision.note


def _open_keys(path: Path) -> str:
    """The keys that lead to a place in a secret text, as far as they are ordinary words.

    What tells items of a list apart are values, and an address may be the key of a password.
    """
    words = takewhile(lambda segment: isinstance(segment, str) and _WORD.fullmatch(segment), path)
    return format_path(tuple(words))
