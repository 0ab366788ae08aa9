"""The matching engine: run ordered passes over the items that are still unmatched.

A pass proposes pairs. The engine accepts a pair only if both items are unmatched and the pass
proposed no other pair with either of them, and it records which pass found the pair.
"""

from collections import Counter
from collections.abc import Callable, Hashable, Iterable, Mapping
from itertools import groupby
from typing import Literal, NamedTuple, Self

type Basis = Literal["exact", "declared", "heuristic"]
"""exact: equal content or identity. declared: a schema, profile, merge comment or setter states
the identity. heuristic: a guess from similarity or position."""
type Pairs[T: Hashable] = Iterable[tuple[T, T]]
type Key[T: Hashable] = Callable[[T], Hashable]
"""Computes the value that items are grouped by, or None to leave an item out."""


class Evidence(NamedTuple):
    """How a match was found: the name and basis of its pass, and the similarity, if measured."""

    name: str
    basis: Basis
    score: float | None = None


class Pass[M, T: Hashable](NamedTuple):
    """One way to find matches. A three-way step has no `propose`; it calls `accept_pairs`."""

    name: str
    basis: Basis
    propose: Callable[[M], Pairs[T]] = lambda _: ()


class Matcher[T: Hashable]:
    """The matches between two versions. Subclasses add the context that their passes need."""

    def __init__(self, old: Iterable[T], new: Iterable[T]) -> None:
        self.old, self.new = list(old), list(new)
        self.pairs: dict[T, T] = {}
        self.evidence: dict[T, Evidence] = {}
        self.taken: set[T] = set()
        self.scores: dict[tuple[T, T], float] = {}
        """The similarity of the pairs that the current pass proposes, if it measures one."""
        self.ambiguous: dict[T, list[T]] = {}
        """Old items for which a scoring pass found several equally good candidates."""

    def run_passes(self, passes: Iterable[Pass[Self, T]]) -> Self:
        """Run the passes in order, until every old item is matched."""
        for step in passes:
            if len(self.pairs) < len(self.old):
                self.accept_pairs(step, step.propose(self))
        return self

    def accept_pairs(self, step: Pass[Self, T], proposed: Pairs[T]) -> None:
        """Record the proposed pairs that are unambiguous and still unmatched."""
        for old, new in unambiguous_pairs(proposed).items():
            if old not in self.pairs and new not in self.taken:
                self.pairs[old] = new
                self.taken.add(new)
                self.evidence[old] = Evidence(step.name, step.basis, self.scores.get((old, new)))
        self.scores.clear()

    def unmatch(self, old: T) -> None:
        """Withdraw a match that the third version contradicts."""
        self.taken.remove(self.pairs.pop(old))
        del self.evidence[old]

    def heuristic_matches(self) -> list[T]:
        """Return the old items whose match is heuristic."""
        return [old for old, found in self.evidence.items() if found.basis == "heuristic"]

    def matched_pairs(self, *, guesses: bool) -> dict[T, T]:
        """Return the matches, with or without the heuristic ones."""
        omitted = set(() if guesses else self.heuristic_matches())
        return {old: new for old, new in self.pairs.items() if old not in omitted}

    def removed_items(self) -> list[T]:
        """Return the unmatched old items."""
        return [old for old in self.old if old not in self.pairs]

    def added_items(self) -> list[T]:
        """Return the unmatched new items."""
        return [new for new in self.new if new not in self.taken]

    def group_unmatched_items(
        self, key: Key[T], new_key: Key[T] | None = None
    ) -> list[tuple[list[T], list[T]]]:
        """Group the unmatched items by key, and return the groups that span both versions."""
        groups: dict[Hashable, tuple[list[T], list[T]]] = {}
        added = self.added_items()
        if not added:
            return []
        for old in self.removed_items():
            if (value := key(old)) is not None:
                groups.setdefault(value, ([], []))[0].append(old)
        if not groups:
            return []
        for new in added:
            if (value := (new_key or key)(new)) in groups:
                groups[value][1].append(new)
        return [group for group in groups.values() if group[1]]

    def propose_pairs_by_key(
        self,
        key: Key[T],
        new_key: Key[T] | None = None,
        when: Callable[[T, T], bool] = lambda old, new: True,
    ) -> Pairs[T]:
        """Propose the items that share a key with no third one, if `when` confirms them."""
        for old, new in self.group_unmatched_items(key, new_key):
            if len(old) == len(new) == 1 and when(old[0], new[0]):
                yield old[0], new[0]


def unambiguous_pairs[T: Hashable](proposed: Pairs[T]) -> dict[T, T]:
    """Keep the pairs whose items appear in no other pair."""
    pairs = list(proposed)
    if len(pairs) < 2:
        return dict(pairs)
    olds, news = map(Counter, zip(*pairs, strict=True))
    return {old: new for old, new in pairs if olds[old] == news[new] == 1}


def best_pairs[T: Hashable](ranks: Mapping[tuple[T, T], tuple[float, ...]]) -> Pairs[T]:
    """Choose pairs one to one, from the highest rank down. Items in a tie stay unmatched.

    >>> best_pairs({("a", "x"): (2,), ("b", "x"): (1,), ("b", "y"): (1,)})
    [('a', 'x'), ('b', 'y')]
    >>> best_pairs({("a", "x"): (2,), ("b", "x"): (2,), ("b", "y"): (1,)})
    []
    """
    chosen: dict[T, T] = {}
    decided_old: set[T] = set()
    decided_new: set[T] = set()
    best_first = sorted(ranks, key=ranks.__getitem__, reverse=True)
    for _, equals in groupby(best_first, key=ranks.__getitem__):
        free = [(old, new) for old, new in equals if old not in decided_old]
        free = [(old, new) for old, new in free if new not in decided_new]
        chosen |= unambiguous_pairs(free)
        decided_old.update(old for old, _ in free)
        decided_new.update(new for _, new in free)
    return list(chosen.items())
