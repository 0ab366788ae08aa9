"""Does the rest of a package tell that a resource got another name?

One that goes and one that comes may say the same and still be two things: the autoscaler of `web`
gives way to that of `web-worker`. Who else uses the two names tells them apart.
"""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Set
from functools import cached_property
from typing import Final, TypeAlias

from pkgupdate.merge.match.listed_resources import shares_words
from pkgupdate.package.load.identity import Identity
from pkgupdate.package.load.resource import Resource
from pkgupdate.package.match.surroundings import Surroundings
from pkgupdate.package.similarity import Mark, common_texts
from pkgupdate.regex import regex

_WORD: Final = regex(r"""[^\s"',\[\]{}]+""")
_Users: TypeAlias = "Mapping[tuple[str, Identity], Resource]"
"""The resources that use a name, by folder and identity."""


class References:
    """Who uses which name in two versions of a package."""

    def __init__(self, versions: Surroundings) -> None:
        self._versions = versions

    def tell_renaming(
        self, one: Resource, other: Resource, texts: Set[Mark], *, is_edited: bool
    ) -> bool:
        """Is `other` the resource that was called `one`, given that they say the same?

        It is if the old name is gone from all others, but still stands in one of the texts. Or if
        one name has the other in it, and those that used the old one use the new one, with nothing
        else different: either all that were called so, too, or one that kept its own name, where
        the new one can mean nothing else. Or if it is still for what goes by the old name.

        texts: what both have, and no third one of the kind. is_edited: can an edit go astray? Else
            such a name is enough if the old one is gone from all others.
        """
        assert one.identity and other.identity
        old, new = one.identity.name, other.identity.name
        had_old, had_new = (_users(self._before, name, one) for name in (old, new))
        has_old, has_new = (_users(self._after, name, other) for name in (old, new))
        is_gone = not has_old and not had_new
        called, called_now = one.own_name or old, other.own_name or new
        word = re.compile(rf"(?<![\w-]){re.escape(called)}(?![\w-])")
        if is_gone and any(word.search(text) for _, text in texts):
            return True
        if not shares_words(called, called_now):
            return False
        following = set(_following(had_old, has_new, old, new)) - had_new.keys()
        runs = any(place[-1:] == ("image",) for place, _ in texts)
        if is_gone and not is_edited:
            return True
        if not had_new and _is_for_the_same(one, other, texts):
            return True
        if is_gone:
            namesakes = {key for key in had_old if key[1].name == old}
            return namesakes <= following and (runs or bool(following))
        is_taken = any(identity.name == new for _, identity in (*had_new, *has_new))
        # What runs nothing, and names others by its own name, goes with them.
        is_own = runs or all(place[0] in ("metadata", "") for place, _ in one.texts - other.texts)
        return bool(following & has_new.keys()) and not is_taken and is_own

    @cached_property
    def _before(self) -> Mapping[str, list[Resource]]:
        return _by_word([*self._versions.ones, *self._elsewhere(self._versions.around_ones())])

    @cached_property
    def _after(self) -> Mapping[str, list[Resource]]:
        return _by_word([*self._versions.others, *self._elsewhere(self._versions.around_others())])

    def _elsewhere(self, around: Iterable[Resource]) -> list[Resource]:
        known = {resource.path for resource in (*self._versions.ones, *self._versions.others)}
        return [resource for resource in around if resource.path not in known]


def _by_word(resources: Iterable[Resource]) -> Mapping[str, list[Resource]]:
    found: dict[str, list[Resource]] = defaultdict(list)
    for resource in resources:
        for word in set(_WORD.findall(resource.part.text)):
            found[word].append(resource)
    return found


def _users(resources: Mapping[str, list[Resource]], name: str, known: Resource) -> _Users:
    """Who uses the name beside the known resource, as a whole value."""
    return {
        (resource.directory, resource.identity): resource
        for resource in resources.get(name, ())
        if resource.identity and (resource.path, resource.index) != (known.path, known.index)
        if any(text == repr(name) for _, text in resource.marks)
    }


def _following(before: _Users, after: _Users, old: str, new: str) -> Iterator[tuple[str, Identity]]:
    """Those that use the new name now, with nothing else different."""
    for (directory, identity), user in before.items():
        renamed = identity._replace(name=new if identity.name == old else identity.name)
        now = after.get((directory, identity)) or after.get((directory, renamed))
        if now and common_texts(user.texts, now.texts, old, new) is not None:
            yield directory, identity


def _is_for_the_same(one: Resource, other: Resource, texts: Set[Mark]) -> bool:
    """Do both name one thing by the old name, as the selector of a service does, and differ in
    nothing but their own names?"""
    assert one.identity and other.identity
    old, new = one.identity.name, other.identity.name
    is_renamed = all(
        name in text
        for name, marks in ((old, one.marks - other.marks), (new, other.marks - one.marks))
        for _, text in marks
    )
    return is_renamed and any(text == repr(old) for _, text in texts)
