"""Which resources of two versions are one and the same.

`Pairing` has the list of rules, in their order. Pairing is by dictionaries; only what is left over
is compared one by one.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Callable, Collection, Hashable, Iterable, Iterator, Mapping, Sequence
from functools import partial
from itertools import product
from typing import Final, TypeAlias

from pkgupdate.merge.decisions import Decision, Place, Rule, Subject
from pkgupdate.merge.judge import Case, remark
from pkgupdate.merge.rules.setter_patterns import MARK
from pkgupdate.merge.rules.setters import Setters
from pkgupdate.package.load.file_types import is_kustomization
from pkgupdate.package.load.identity import Identity
from pkgupdate.package.load.normalize import has_same_data, is_unchanged
from pkgupdate.package.load.resource import Resource
from pkgupdate.package.load.sources import Source
from pkgupdate.package.match.paths import (
    are_variants,
    in_moved_folders,
    in_renamed_folders,
    pairs_by_words,
    words_of,
)
from pkgupdate.package.match.rename_evidence import References
from pkgupdate.package.match.surroundings import Finder, Surroundings
from pkgupdate.package.similarity import (
    THRESHOLD,
    Marks,
    common_texts,
    has_same_values,
    line_marks,
    own_similarity,
    pair_similar,
    similarity,
)
from pkgupdate.references.files import files_named_in

_FORMER_GROUPS: Final = frozenset({"extensions"})
"""API groups that were dissolved, their kinds going to other groups."""
_SAME_THING: Final = 0.5
"""How alike resources of one name have to be in order to be one that went elsewhere."""
_FEW_PAIRS: Final = 400
"""So many are compared in any case, more only if something speaks for it."""
_MANY_PAIRS: Final = 1_000_000
"""Of more, not even the names are compared."""
_REWRITTEN_AND_MOVED: Final = 0.8
"""How alike resources without a name have to be in order to be one that went to another file."""

_Key: TypeAlias = Callable[[Resource], Hashable]
"""What resources are grouped by; None: the resource is in no group."""


class Pairing:
    """Pairs the resources of two versions, rule by rule; what is paired is not looked at again."""

    def __init__(
        self,
        ones: Sequence[Resource],
        others: Sequence[Resource],
        finder: Finder,
        *,
        any_name: bool = False,
        around: Callable[[], Iterable[Resource]] | None = None,
        doubts_names: bool = False,
        setters: Callable[[str], Sequence[Setters]] = lambda _: (),
        versions: Sequence[Source] = (),
    ) -> None:
        """Name the versions, and what tells more of them.

        around: what is in the files beside `others`; what is here, by default.
        doubts_names: do edits need more than a similar name to follow? What the team calls by one
            is its own thing.
        setters: what may have filled in values of a file of `others`.
        versions: all files of both, if they are at hand.
        """
        self._ones = list(ones)
        self._others = list(others)
        self._any_name = any_name
        self._doubts_names = doubts_names
        self._setters = setters
        self._versions = versions
        around = around or finder.all_here
        self._around = Surroundings(self._ones, self._others, finder.all_before, around)
        self._references = References(self._around)
        self._partners: dict[int, Resource] = {}
        self._taken: set[int] = set()
        self._copies = Counter((r.path, r.identity) for r in self._ones)
        self._other_copies = Counter((r.path, r.identity) for r in self._others)
        self.notes: list[Decision] = []

    def by_name(self) -> None:
        """The rules that go by what resources are called. The same file comes first."""
        self._same_text_here()
        self._same_name_here(lambda r: r.identity)
        self._same_name_here(lambda r: r.fetched)
        self._same_patterns_here()
        self._lone_documents()

    def by_word(self, moved: Mapping[str, str]) -> None:
        """Follow what the second version says of its files: where those are that held something.

        That may have another name there, as functions take what the file holds.
        """
        for ones, others in self._groups(
            lambda r: (moved[r.path], r.identity[:2]) if r.path in moved and r.identity else None,
            lambda r: r.identity and (r.path, r.identity[:2]),
        ):
            if len(ones) == len(others) == 1:
                self._pair(ones[0], others[0])

    def by_similarity(self, is_wanted: Callable[[Resource], bool]) -> None:
        """The rules that need a similarity, too. is_wanted: of which of the first version a partner
        has to be found at any cost."""
        wanted = {id(one) for one in self.left_over() if is_wanted(one)}
        self._same_name_near()
        self._same_folder(in_moved_folders, are_alike, with_namespace=True)
        self._same_folder(in_moved_folders, are_alike, with_namespace=False)
        is_told = partial(self._is_told_by_path, wanted)
        self._same_folder(in_renamed_folders, is_told, with_namespace=True)
        self._same_text_elsewhere(wanted)
        self._same_words()
        self._same_name_elsewhere(lambda r: r.identity, wanted)
        self._renamed_namespaces()
        self._other_group_or_namespace(wanted, is_here=True)
        self._renamed(wanted, is_here=True)
        self._kustomizations()
        self._rewritten(wanted, is_here=True)
        self._same_name_elsewhere(lambda r: r.fetched, wanted)
        self._other_group_or_namespace(wanted, is_here=False)
        self._renamed(wanted, is_here=False)
        self._rewritten(wanted, is_here=False)

    def as_additions(self) -> None:
        """The rules for what both sides added: only what is called the same can be one thing."""
        self._same_text_here()
        self._same_name_here(lambda r: r.identity)
        self._same_name_here(lambda r: r.fetched)
        self._lone_documents()
        self._same_name_near()

    def partner(self, one: Resource) -> Resource | None:
        """What belongs to one of the first version."""
        return self._partners.get(id(one))

    def has_changed(self, one: Resource, *, moves_count: bool = False) -> bool:
        """Is it another one in the second version, or gone? Values of setters do not count."""
        other = self.partner(one)
        if other is None or (moves_count and other.path != one.path):
            return True
        if is_unchanged(one.part, other.part):
            return False
        runs = self._setters(other.path) if MARK in other.part.text else ()
        return not runs or not has_same_data(one.part, other.part, runs)

    def left_over(self) -> list[Resource]:
        """Those of the first version without a partner."""
        return [one for one in self._ones if id(one) not in self._partners]

    def unpaired_others(self) -> list[Resource]:
        """Those of the second version without a partner."""
        return [other for other in self._others if id(other) not in self._taken]

    def identities_now(self, one: Resource) -> Iterator[Identity]:
        """What one of the first version may be called: the same, or so in a renamed namespace."""
        if known := one.identity:
            yield known
            if known.namespace and (
                namespace := self._around.renamed_namespaces.get(known.namespace)
            ):
                yield known._replace(namespace=namespace)

    def take(self, one: Resource, candidates: list[Resource]) -> None:
        """Pair with the one candidate, if there is just one that is still free."""
        free = [c for c in candidates if id(c) not in self._taken]
        if len(free) == 1 and id(one) not in self._partners:
            self._pair(one, free[0])

    def _pair(self, one: Resource, other: Resource) -> None:
        self._partners[id(one)] = other
        self._taken.add(id(other))

    def _groups(
        self, key: _Key, other_key: _Key | None = None
    ) -> Iterable[tuple[list[Resource], list[Resource]]]:
        """What is left of both versions, by key."""
        groups: Mapping[Hashable, tuple[list[Resource], list[Resource]]]
        groups = defaultdict(lambda: ([], []))
        for one in self.left_over():
            if (k := key(one)) is not None:
                groups[k][0].append(one)
        for other in self.unpaired_others():
            if (k := (other_key or key)(other)) is not None and k in groups:
                groups[k][1].append(other)
        return [group for group in groups.values() if group[1]]

    def _same_text_here(self) -> None:
        """Which of several same texts was changed, their order tells, if none came or went."""
        for ones, others in self._groups(lambda r: (r.path, r.core)):
            known = ones[0].path, ones[0].identity
            if len(ones) == len(others) or self._copies[known] != self._other_copies[known]:
                for one, other in zip(ones, others, strict=False):
                    self._pair(one, other)

    def _same_name_here(self, identity: Callable[[Resource], Identity | None]) -> None:
        """What a file holds more than once is paired by position."""
        for ones, others in self._groups(
            lambda r: (r.path, r.identity, r.part.is_empty),
            lambda r: (r.path, identity(r), r.part.is_empty),
        ):
            known = ones[0].identity
            key = (ones[0].path, known)
            if known and known.is_named and (self._copies[key] > 1 or self._other_copies[key] > 1):
                self._note_repetition(ones[0], known, len(ones) == len(others))
            if len(ones) == len(others):
                for one, other in zip(ones, others, strict=True):
                    self._pair(one, other)

    def _same_patterns_here(self) -> None:
        """What has another name of the same pattern, or one that differs in its setters alone."""

        def patterns(r: Resource) -> Hashable:
            return r.patterns and r.identity and (r.path, r.identity[:2], r.patterns)

        def own_name(r: Resource) -> Hashable:
            return (r.path, r.identity[:2], r.own_name) if r.identity and r.own_name else None

        for ones, others in self._groups(patterns):
            if len(ones) == len(others) == 1:
                self._pair(ones[0], others[0])
        for ones, others in self._groups(own_name):
            is_set = any(resource.is_named_by_setters for resource in (*ones, *others))
            if is_set and len(ones) == len(others) == 1:
                self._pair(ones[0], others[0])
        for ones, others in self._groups(
            lambda r: (r.path, r.identity and r.identity[:2]) if r.name_setters else None
        ):
            if len(ones) == len(others) == 1 and _is_one_by_setters(ones[0], others[0]):
                self._pair(ones[0], others[0])

    def _lone_documents(self) -> None:
        """A file of one document that gained or lost its identity, or its name.

        A file without any data is none: what comes into it is new.
        """
        for ones, others in self._groups(lambda r: (r.path, r.part.is_empty)):
            if len(ones) == len(others) == 1 and _is_one_by_place(ones[0], others[0]):
                self._pair(ones[0], others[0])

    def _same_name_near(self) -> None:
        """In another file of the same directory."""
        for ones, others in self._groups(
            lambda r: (r.directory, r.identity) if r.is_named else None
        ):
            if len(ones) == len(others) == 1:
                self._pair(ones[0], others[0])

    def _same_folder(
        self,
        pairs_in: Callable[[Collection[str], Collection[str]], Iterable[tuple[str, str]]],
        is_one: Callable[[Resource, Resource], bool],
        *,
        with_namespace: bool,
    ) -> None:
        """In a folder that went into another one or out of it, or got another name."""
        before, after = (
            _by_path(side, with_namespace=with_namespace)
            for side in (self.left_over(), self.unpaired_others())
        )
        self._pair_if_clear(
            (one, other)
            for path, new_path in pairs_in(before.keys(), after.keys())
            for identity, ones in before[path].items()
            for one, other in product(ones, after[new_path].get(identity, ()))
            if is_one(one, other)
        )

    def _is_told_by_path(self, wanted: set[int], one: Resource, other: Resource) -> bool:
        """Is this one resource, given that their paths and names say so?

        It is if it has nothing that others of its name have not, or took that along.
        """
        if not are_alike(one, other) or self._around.is_in_other_company(one, other):
            return False
        if one.core == other.core or id(one) not in wanted:
            return True
        variants = self._around.variants(one, {one.path, other.path})
        holders = Counter(mark for r in (one, other, *variants) for mark in r.marks)
        own = {mark for mark in one.marks if holders[mark] <= 1 + (mark in other.marks)}
        if all(place[:1] == ("",) for place, _ in own):
            return True
        return own_similarity(one.marks, other.marks, holders) >= _SAME_THING

    def _same_text_elsewhere(self, wanted: set[int]) -> None:
        """In another file, with a text that no other has."""
        for ones, others in self._groups(
            lambda r: None if r.part.is_empty else (r.identity, r.core)
        ):
            if len(ones) == len(others) == 1:
                one, other = ones[0], others[0]
                if one.is_named:
                    is_one = self._is_same_thing(one, other, wanted)
                else:
                    is_one = not self._around.is_in_other_company(one, other) or (
                        one.identity is None and self._has_own_text(one, other)
                    )
                if is_one:
                    self._pair(one, other)

    def _same_words(self) -> None:
        """Settings that are told by the words of their paths, in whatever order.

        Of several with the same text, the one is meant whose path has all words of the old one, or
        none but these. In a folder, it need not have the same text if its name has the same words.
        """

        def text(r: Resource) -> Hashable:
            return None if r.identity or r.part.is_empty else r.core

        def name(r: Resource) -> Hashable:
            return text(r) and (r.directory, words_of(r.file_name))

        for ones, others in self._groups(text):
            before, after = ({r.path: r for r in side} for side in (ones, others))
            for path, new_path in pairs_by_words(before, after).items():
                self._pair(before[path], after[new_path])
        for ones, others in self._groups(name):
            if len(ones) == len(others) == 1 and has_same_values(ones[0].marks, others[0].marks):
                self._pair(ones[0], others[0])

    def _has_own_text(self, one: Resource, other: Resource) -> bool:
        """Does nothing else say the same as these two, which do?"""
        return one.core == other.core and all(
            r.core != one.core for r in self._around.variants(one, {one.path, other.path})
        )

    def _same_name_elsewhere(
        self, identity: Callable[[Resource], Identity | None], wanted: set[int]
    ) -> None:
        """In another file, if there is no doubt which."""
        for ones, others in self._groups(
            lambda r: r.identity if r.is_named else None,
            lambda r: identity(r) if r.is_named else None,
        ):
            if len(ones) == len(others) == 1:
                one, other = ones[0], others[0]
                if one.directory == other.directory or self._is_same_thing(one, other, wanted):
                    self._pair(one, other)

    def _is_same_thing(self, one: Resource, other: Resource, wanted: set[int]) -> bool:
        """Is this one resource, given that their names say so?

        Others may be called the same (there is a `setters` in each folder, say): then they have to
        have a text that these have not, or to be alike in what is their own.
        """
        if not are_alike(one, other) or id(one) not in wanted or one.path == other.path:
            return are_alike(one, other)
        assert one.identity
        if not one.identity.is_of_cluster and self._around.is_in_other_company(one, other):
            return False
        if self._has_own_text(one, other):
            return True
        variants = self._around.variants(one, {one.path, other.path})
        holders = Counter(mark for r in (one, other, *variants) for mark in r.marks)
        return not variants or own_similarity(one.marks, other.marks, holders) >= _SAME_THING

    def _other_group_or_namespace(self, wanted: set[int], *, is_here: bool) -> None:
        """The same kind and name in another API group, or in the same file in another namespace."""

        def without_group(r: Resource) -> Hashable:
            i = r.identity
            return (is_here and r.path, i.kind, i.namespace, i.name) if i and i.is_named else None

        def without_namespace(r: Resource) -> Hashable:
            i = r.identity
            return (r.path, i.group, i.kind, i.name) if i and i.is_named else None

        for key in (without_group, without_namespace) if is_here else (without_group,):
            for ones, others in self._groups(key):
                is_clear = len(ones) == len(others) == 1
                if is_clear and self._is_same_thing(ones[0], others[0], wanted):
                    self._pair(ones[0], others[0])

    def _renamed_namespaces(self) -> None:
        """The same kind and name in a namespace that is called otherwise now, beside others."""
        sides = self.left_over(), self.unpaired_others()
        if not all(any(r.identity and r.identity.namespace for r in side) for side in sides):
            return
        renamed = self._around.renamed_namespaces

        def renamed_identity(r: Resource) -> Hashable:
            if not r.identity or r.identity.namespace not in renamed:
                return None
            return r.path, r.identity._replace(namespace=renamed[r.identity.namespace])

        for ones, others in self._groups(renamed_identity, lambda r: (r.path, r.identity)):
            if len(ones) == len(others) == 1:
                self._pair(ones[0], others[0])

    def _renamed(self, wanted: set[int], *, is_here: bool) -> None:
        """What got another name and is the same in all else, in its file or in its folder."""

        def kind(r: Resource) -> Hashable:
            i = r.identity
            place = r.path if is_here else r.directory
            return (place, i.group, i.kind, i.namespace, r.role) if i and i.is_named else None

        for ones, others in self._groups(kind):
            if len(ones) * len(others) <= _MANY_PAIRS:
                self._pair_if_clear(self._renamed_pairs(ones, others, wanted))

    def _pair_if_clear(self, candidates: Iterable[tuple[Resource, Resource]]) -> None:
        """Take the pairs of which neither has another candidate."""
        pairs = list(candidates)
        times = Counter(id(resource) for pair in pairs for resource in pair)
        for one, other in pairs:
            if times[id(one)] == times[id(other)] == 1:
                self._pair(one, other)

    def _renamed_pairs(
        self, ones: list[Resource], others: list[Resource], wanted: set[int]
    ) -> list[tuple[Resource, Resource]]:
        """Those of which no text differs but for the name, if there is more that tells it."""
        alike = []
        are_few = len(ones) * len(others) <= _FEW_PAIRS
        names = [[(r, r.identity.name) for r in side if r.identity] for side in (ones, others)]
        for (one, old), (other, new) in product(*names):
            if old != new and (are_few or old in new or new in old):
                texts = common_texts(one.texts, other.texts, old, new)
                if texts is not None:
                    alike.append((one, other, texts))
        known = (*ones, *others, *self._around.siblings(ones, others)) if alike else ()
        holders = Counter(text for resource in known for text in resource.texts)
        pairs = []
        for one, other, texts in alike:
            own = {text for text in texts if holders[text] == 2}
            if (self._any_name and own) or self._references.tell_renaming(
                one, other, own, is_edited=self._doubts_names and id(one) in wanted
            ):
                pairs.append((one, other))
        return pairs

    def _kustomizations(self) -> None:
        """A kustomization is the one that names most of the files that it named."""
        ones, others = (
            [(r, {*files_named_in(r.path, r.part.text)}) for r in side if is_kustomization(r.path)]
            for side in (self.left_over(), self.unpaired_others())
        )
        if not ones or not others:
            return
        now = {one.path: other.path for one in self._ones if (other := self.partner(one))}
        before = {one.path for one in self._ones}
        self._pair_if_clear(
            (one, other)
            for (one, files), (other, new_files) in product(ones, others)
            if 2 * len({now.get(f) for f in files} & new_files) > len(files & before)
        )

    def _rewritten(self, wanted: set[int], *, is_here: bool) -> None:
        """What has no name, and is clearly alike. Where several are about equally so, nothing is
        done, and that is reported if one of them is wanted.
        """

        def kind(r: Resource) -> Hashable:
            i = r.identity
            is_known = r.is_named or (i is None and r.part.is_empty)
            return None if is_known else (is_here and r.path, i and i[:2])

        for ones, others in self._groups(kind):
            if wanted.isdisjoint(map(id, ones)) and len(ones) * len(others) > _FEW_PAIRS:
                continue
            is_settings = ones[0].identity is None
            if is_settings:  # of which the outermost key may have another name, too
                self._pair_alike(ones, others, _lines, _REWRITTEN_AND_MOVED, is_here=is_here)
            threshold = THRESHOLD if is_settings or is_here else _REWRITTEN_AND_MOVED
            ambiguous = self._pair_alike(ones, others, _data, threshold, is_here=is_here)
            if is_settings:
                self._same_file_name()
            for one, candidates in ambiguous:
                if id(one) in wanted and id(one) not in self._partners:
                    names = ", ".join(f"{c.path} {c.identity or ''}".rstrip() for c in candidates)
                    note = f"it may have been moved, but several are equally alike: {names}"
                    self.notes.append(_note(Rule.AMBIGUOUS, one, note))

    def _same_file_name(self) -> None:
        """Settings in another folder, in a file of a name that no other one around them has.

        So they are told where others say much the same, and went along.
        """
        for ones, others in self._groups(
            lambda r: r.file_name if r.identity is None and not r.part.is_empty else None
        ):
            self._pair_if_clear(
                (one, other)
                for one, other in product(ones, others)
                if similarity(one.marks, other.marks) >= THRESHOLD
                and self._may_be_one_file(one, other)
                and self._around.has_own_file_name(one, other)
            )

    def _pair_alike(
        self,
        ones: Iterable[Resource],
        others: Iterable[Resource],
        marks_of: Callable[[Resource], Marks],
        threshold: float,
        *,
        is_here: bool,
    ) -> list[tuple[Resource, list[Resource]]]:
        """Pair what is clearly alike and not paired yet. Returns what has several candidates."""
        ones = [one for one in ones if id(one) not in self._partners]
        others = [other for other in others if id(other) not in self._taken]
        if not ones or not others:
            return []
        siblings = map(marks_of, self._around.siblings(ones, others))
        pairs, ambiguous = pair_similar(ones, others, marks_of, siblings, threshold)
        for one, other in pairs:
            if one.identity is None and not self._may_be_one_file(one, other):
                continue
            if is_here or not self._around.is_in_other_company(one, other):
                self._pair(one, other)
        return ambiguous

    def _may_be_one_file(self, one: Resource, other: Resource) -> bool:
        """May settings that are alike be the same ones, by their paths and values?"""
        is_variant = are_variants(one.path, other.path, *self._versions)
        return not is_variant and has_same_values(one.marks, other.marks)

    def _note_repetition(self, one: Resource, identity: Identity, is_paired: bool) -> None:
        note = f"the file holds {identity} more than once; " + (
            "its copies are paired by their order"
            if is_paired
            else "their numbers differ, so that they are not paired"
        )
        self.notes.append(_note(Rule.REPEATED_IDENTITY, one, note))


def _data(resource: Resource) -> Marks:
    return resource.marks


def _lines(resource: Resource) -> Marks:
    return line_marks(resource.part.text)


def _note(rule: Rule, resource: Resource, note: str) -> Decision:
    place = Place(resource.path, str(resource.identity or ""))
    return remark(Case(place, subject=Subject.RESOURCE), rule, note)


def _by_path(
    resources: Iterable[Resource], *, with_namespace: bool
) -> Mapping[str, Mapping[Identity | None, list[Resource]]]:
    found: dict[str, dict[Identity | None, list[Resource]]] = defaultdict(lambda: defaultdict(list))
    for resource in resources:
        if not resource.part.is_empty:
            known = resource.identity
            if known and not with_namespace:
                known = known.renamed("", known.name)
            found[resource.path][known].append(resource)
    return found


def _is_one_by_place(one: Resource, other: Resource) -> bool:
    """Is this one thing, given that their file holds nothing else?

    Another kind is another thing, as a `ConfigMapList` is for a `ConfigMap`; but what needs no name
    may change between kinds of a group, as a `Kustomization` becomes a `Component`.
    """
    before, after = one.identity, other.identity
    if before is None or after is None:
        return True
    if before.is_named or after.is_named:
        return before.kind == after.kind and before.is_named != after.is_named
    return before.kind == after.kind or before.group == after.group


def _is_one_by_setters(one: Resource, other: Resource) -> bool:
    """Did a name that was made of nothing but setters get others, or words, beside them?

    Words may make another thing of it: with them, nothing else may differ.
    """
    before, after = one.name_setters, other.name_setters
    if not (before <= after or after <= before) or (one.own_name and other.own_name):
        return False
    if not one.own_name and not other.own_name:
        return similarity(one.marks, other.marks) >= _SAME_THING
    assert one.identity and other.identity
    old, new = one.identity.name, other.identity.name
    return common_texts(one.marks.keys(), other.marks.keys(), old, new) is not None


def are_alike(one: Resource, other: Resource) -> bool:
    """Is this one resource, given that their names say so?

    Data for functions may be called the same and serve different folders.
    """
    known = one.identity
    if one.core == other.core or (known and known.group in _FORMER_GROUPS):
        return True
    if known and known == other.identity and known.is_of_cluster:
        return True
    return similarity(one.marks, other.marks) >= _SAME_THING
