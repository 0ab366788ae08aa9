"""Anchored values that one side shares, unshares or moves while the other side edits them.

Only the merged data is known in advance: each field has the value that it would get if every alias
were expanded. The exception is a new alias of an already shared value, which refers to that value
after the merge.
"""

from collections.abc import Callable, Iterator
from dataclasses import dataclass, field, replace
from functools import cached_property
from random import Random
from typing import Any, Final

import yaml

from .values import meaning, readings

KEYS: Final = ("a", "b", "c", "d", "e")
FIELDS: Final = ("p", "q", "r")
HEAD: Final = {"apiVersion": "example.org/v1", "kind": "Shop", "metadata": {"name": "shop"}}
HEAD_LINES: Final = tuple(yaml.safe_dump(HEAD, sort_keys=False).splitlines())


@dataclass(frozen=True)
class Own:
    """A literal map. bases: the keys that it inherits from with `<<`, in order of precedence."""

    fields: dict[str, int]
    bases: tuple[str, ...] = ()


type Value = Own | int | str
"""A map, a number, or the key whose value it shares."""
type Fields = dict[str, int]
type Meant = Fields | int
type Becomes = Callable[[str], Meant | None]
"""What a key means after the merge."""
KINDS: Final = (
    *("edit", "edit", "edit", "join", "join", "part", "delete", "add", "base", "use", "use"),
    *("move", "move"),
)


@dataclass(frozen=True)
class Version:
    """A document: its values by key, and its layout."""

    values: dict[str, Value]
    uses: tuple[str, ...] = ()
    """Keys whose values are the items of a list."""
    names: str = "x"
    """What the names of anchors begin with."""
    block: frozenset[str] = frozenset()
    moved: dict[str, str] = field(default_factory=dict)
    """The keys at which anchors were first that stand at others now."""

    def users(self, key: str) -> Iterator[str]:
        """Return the keys whose values reference the value of a key."""
        for user, value in self.values.items():
            if value == key or (isinstance(value, Own) and key in value.bases):
                yield user
        if key in self.uses:
            yield "uses"

    def shares(self, key: str) -> bool:
        """Return whether the value also appears under a different key."""
        return isinstance(self.values.get(key), str) or any(self.users(key))

    def owner(self, key: str) -> str:
        """Return the key that holds the literal value."""
        value = self.values.get(key)
        return self.owner(value) if isinstance(value, str) else key

    def meant(self, key: str) -> Meant | None:
        """Return the resolved value of a key."""
        value = self.values.get(self.owner(key))
        return value if value is None or isinstance(value, int) else self.fields(key)

    def fields(self, key: str) -> Fields:
        """Return the resolved value of a key, if it is a map."""
        value = self.values.get(self.owner(key))
        if not isinstance(value, Own):
            return {}
        found: Fields = {}
        for base in reversed(value.bases):
            found |= self.fields(base)
        return found | value.fields

    def needs(self, key: str, other: str) -> bool:
        """Return whether a value is, or transitively references, a given value."""
        return key == other or any(self.needs(key, user) for user in self.users(other))

    def _written(self) -> Iterator[str]:
        """Order the keys so that each follows the keys that it references, if possible."""
        pending = sorted(self.values)
        while pending:
            free = (k for k in pending if not any(k in self.users(other) for other in pending))
            key = next(free, pending[0])
            pending.remove(key)
            yield key

    @property
    def text(self) -> str:
        """Render the file."""
        lines = list(HEAD_LINES)
        for key in self._written():
            value = self.values[key]
            if isinstance(value, str):
                lines.append(f"{key}: *{self._name(value)}")
                continue
            start = f"{key}:" + f" &{self._name(key)}" * any(self.users(key))
            if isinstance(value, int):
                lines.append(f"{start} {value}")
                continue
            entries = [f"{name}: {number}" for name, number in value.fields.items()]
            if value.bases:
                bases = [f"*{self._name(base)}" for base in value.bases]
                entries.insert(0, f"<<: [{', '.join(bases)}]" if bases[1:] else f"<<: {bases[0]}")
            if key in self.block and entries:
                lines += [start, *(f"  {entry}" for entry in entries)]
            else:
                lines.append(f"{start} {{{', '.join(entries)}}}")
        uses = [f"*{self._name(key)}" for key in self.uses]
        if uses and "a" in self.block:
            lines += ["uses:", *(f"- {use}" for use in uses)]
        elif uses:
            lines.append(f"uses: [{', '.join(uses)}]")
        return "\n".join(lines) + "\n"

    def _name(self, key: str) -> str:
        return self.names + self.moved.get(key, key)

    @property
    def data(self) -> dict[str, Any]:
        """Return the file's data."""
        uses = {"uses": [self.meant(key) for key in self.uses]} if self.uses else {}
        return HEAD | {key: self.meant(key) for key in self.values} | uses


@dataclass(frozen=True)
class Meaning:
    """The expected result: any text with this data."""

    values: dict[str, Any]
    text: str = field(default="", init=False)

    def allows(self, text: str) -> bool:
        """Return whether the text is a correct result."""
        right = meaning([HEAD | self.values])
        by_pyyaml, by_ruamel = readings(text)
        # PyYAML takes the order of several maps to merge wrong, if one of them merges others.
        return by_ruamel == right and (by_pyyaml == right or "<<: [" in text)


@dataclass(frozen=True)
class Shared:
    """Three versions of a document."""

    original: Version
    upstream: Version
    local: Version

    def sides(self) -> tuple[str, str, str]:
        return self.original.text, self.upstream.text, self.local.text

    def wanted(self) -> Meaning:
        merged = {key: found for key in KEYS if (found := self._merged[key]) is not None}
        used = dict.fromkeys((*self.original.uses, *self.local.uses, *self.upstream.uses))
        return Meaning(merged | ({"uses": [merged[key] for key in used]} if used else {}))

    def is_read_from(self, text: str) -> bool:
        return self.wanted().allows(text)

    def is_sound(self) -> bool:
        """Return whether all versions are valid and the rules define the result."""
        try:
            for version in (self.original, self.upstream, self.local):
                data = version.data
                if yaml.load(version.text, yaml.CSafeLoader) != data or not all(data.values()):
                    return False
        except yaml.YAMLError:
            return False
        return self._has_one_order() and not self._collides

    def _has_one_order(self) -> bool:
        """Return whether the matching and the order of the list's items are unambiguous."""
        versions = (self.upstream, self.local)
        if any(side.moved for side in versions):
            return not self.original.uses
        upstream, local = (
            [key for key in side.uses if key not in self.original.uses]
            for side in (self.upstream, self.local)
        )
        if not upstream or not local:
            return True
        if upstream == local:
            return self.upstream.names == self.local.names
        here = [self.local.fields(key) for key in local]
        are_apart = not any(self.upstream.fields(key) in here for key in upstream)
        return bool(self.original.uses) and are_apart and not {*upstream} & {*local}

    @cached_property
    def _collides(self) -> bool:
        try:
            gone = {key for key, value in self._merged.items() if value is None}
            return not gone.isdisjoint(self.original.uses + self.upstream.uses + self.local.uses)
        except _CollisionError:
            return True

    @cached_property
    def _merged(self) -> dict[str, Meant | None]:
        merged: dict[str, Meant | None] = {}
        begun: set[str] = set()

        def becomes(key: str) -> Meant | None:
            if key not in merged:
                if key in begun:
                    raise _CollisionError  # two values stand for each other
                begun.add(key)
                merged[key] = self._merge(key, becomes)
            return merged[key]

        return {key: becomes(key) for key in KEYS}

    def _merge(self, key: str, becomes: Becomes) -> Meant | None:
        before = self.original.meant(key)
        upstream, local = (
            self._meant(key, side, other, becomes)
            for side, other in ((self.upstream, self.local), (self.local, self.upstream))
        )
        if (now := self._target(key)) is not None:
            return becomes(now)
        for side, value in ((self.upstream, upstream), (self.local, local)):
            if self._is_replaced(key, side):
                return value
        if not (
            isinstance(before, dict) and isinstance(upstream, dict) and isinstance(local, dict)
        ):
            return _whole(before, upstream, local)
        sides = (before, upstream, local)
        names = [name for name in FIELDS if any(name in fields for fields in sides)]
        found = {name: _whole(*(fields.get(name) for fields in sides)) for name in names}
        return {name: value for name, value in found.items() if value is not None}

    def _is_replaced(self, key: str, side: Version) -> bool:
        """Return whether a side replaced an alias with an unrelated literal map."""
        alias, own = self.original.values.get(key), side.values.get(key)
        if not isinstance(alias, str) or not isinstance(own, Own) or own.bases:
            return False
        other = self.local if side is self.upstream else self.upstream
        if other.values.get(key) != alias:
            return False
        return own.fields.keys().isdisjoint(self.original.fields(key))

    def _target(self, key: str) -> str | None:
        """Return the target of a key that remains an alias, if at most one side changed it."""
        before, upstream, local = (
            version.values.get(key) for version in (self.original, self.upstream, self.local)
        )
        now, *others = [side for side in (upstream, local) if side != before] or [before]
        if not isinstance(before, str) or not isinstance(now, str) or others:
            return None
        is_same = now != before and self.original.meant(now) == self.original.meant(before)
        return None if is_same else now

    def _meant(self, key: str, side: Version, other: Version, becomes: Becomes) -> Meant | None:  # noqa: C901
        """Return a key's value on a side, resolving new aliases to their merged anchors."""

        def stands_for(target: str, is_new: bool) -> Meant:
            brought = side.meant(target)
            assert brought is not None
            if not is_new or self.original.owner(target) == self.original.owner(key):
                return brought
            found, before = becomes(target), self.original.meant(key)
            if found is None or other.meant(key) != before:
                raise _CollisionError
            if target in self.original.values and other.owner(target) != self.original.owner(
                target
            ):
                raise _CollisionError  # what it stands for is shared with others by now
            if self.original.shares(target) or other.shares(target) or not before:
                return found
            if found != brought and not _was_joined(before, brought, found):
                raise _CollisionError
            return brought

        value, before = side.values.get(key), self.original.values.get(key)
        if isinstance(value, str):
            return stands_for(value, value != before)
        if not isinstance(value, Own):
            return value
        fields: Fields = {}
        for base in reversed(value.bases):
            brought = stands_for(base, not (isinstance(before, Own) and base in before.bases))
            if not isinstance(brought, dict):
                raise _CollisionError  # nothing that can be merged
            fields |= brought
        now, then = value.fields.items(), self.original.fields(key).items()
        if now & then - (before.fields.items() if isinstance(before, Own) else set()):
            raise _CollisionError  # a field that is written out may be meant to stay
        if isinstance(before, Own) and (before.fields.keys() - value.fields.keys()) & fields.keys():
            raise _CollisionError  # one that is taken over from now on may be meant to follow
        return fields | value.fields

    def smaller(self, start: int = 0) -> Iterator[Shared]:
        found = [case for case in self._smaller() if case != self]
        yield from found[start:]

    def _smaller(self) -> Iterator[Shared]:
        versions = (self.original, self.upstream, self.local)
        for key in KEYS:
            if any(key in version.values for version in versions):
                yield Shared(*(_without(version, key) for version in versions))
        for name in FIELDS:
            yield Shared(*(_without_field(version, name) for version in versions))
        for key in KEYS:
            for number in (1, 2):
                if versions[number].values.get(key) != versions[0].values.get(key):
                    less = list(versions)
                    values = dict(less[number].values)
                    values.pop(key, None)
                    if key in less[0].values:
                        values[key] = less[0].values[key]
                    less[number] = replace(less[number], values=values)
                    yield Shared(*less)
        yield Shared(*(replace(version, block=frozenset()) for version in versions))
        yield Shared(*(replace(version, names="x") for version in versions))
        yield Shared(*(replace(version, uses=()) for version in versions))


class _CollisionError(Exception):
    """The merge rules do not define the result."""


def _whole[T](original: T | None, upstream: T | None, local: T | None) -> T | None:
    """Merge three versions of an atomic value."""
    if original == upstream or upstream == local:
        return local
    if original != local:
        raise _CollisionError
    return upstream


def _was_joined(before: Meant, brought: Meant, found: Meant) -> bool:
    """Return whether a value became an alias because it resembled the anchored value."""
    if not (isinstance(before, dict) and isinstance(brought, dict) and isinstance(found, dict)):
        return before == brought
    has_news = found.items() - brought.items() - before.items()
    return not has_news and bool(before.items() & brought.items())


def _without(version: Version, key: str) -> Version:
    values = {
        other: replace(value, bases=tuple(b for b in value.bases if b != key))
        if isinstance(value, Own)
        else value
        for other, value in version.values.items()
        if other != key and value != key
    }
    uses = tuple(other for other in version.uses if other != key)
    return replace(version, values=values, uses=uses)


def _without_field(version: Version, name: str) -> Version:
    values = {
        key: replace(value, fields={n: v for n, v in value.fields.items() if n != name})
        if isinstance(value, Own)
        else value
        for key, value in version.values.items()
    }
    return replace(version, values=values)


def random_shared(rng: Random) -> Shared:
    """Generate a document with one to three non-colliding edits on each side."""
    while True:
        original = Version({}, block=frozenset(rng.sample(KEYS, rng.randint(0, 5))))
        for key in KEYS[: rng.randint(2, 4)]:
            original.values[key] = _value(rng, original, key)
        owners = [key for key, value in original.values.items() if isinstance(value, Own)]
        if rng.random() < 0.3:
            original = replace(original, uses=tuple(owners[:1]))
        upstream, local = (_edited(rng, original, number) for number in (10, 20))
        case = Shared(original, upstream, local)
        if original.text not in (upstream.text, local.text) and case.is_sound():
            return case


def _value(rng: Random, version: Version, key: str) -> Value:
    earlier = [other for other in version.values if other < key]
    owners = [other for other in earlier if not isinstance(version.values[other], str)]
    if owners and rng.random() < 0.4:
        return rng.choice(owners)
    if rng.random() < 0.3:
        return rng.choice((1, 1, 2))
    maps = [other for other in owners if isinstance(version.values[other], Own)]
    bases = tuple(rng.sample(maps, rng.randint(1, len(maps)))) if maps else ()
    fields = {name: rng.choice((1, 1, 2)) for name in rng.sample(FIELDS, rng.randint(1, 3))}
    return Own(fields, bases if rng.random() < 0.3 else ())


def _edited(rng: Random, original: Version, number: int) -> Version:
    version = replace(original, values=dict(original.values), moved={})
    if rng.random() < 0.1:
        version = replace(version, names="other")
    for step in range(rng.randint(1, 3)):
        values, key = version.values, rng.choice([*version.values])
        value = values[key]
        kind = rng.choice(KINDS)
        equal = [
            other
            for other in values
            if not isinstance(values[other], str)
            and not version.needs(other, key)
            and (version.meant(other) == version.meant(key) or rng.random() < 0.1)
        ]
        maps = [other for other in equal if isinstance(values[other], Own)]
        if kind == "edit" and isinstance(value, Own):
            name = rng.choice(FIELDS)
            values[key] = replace(value, fields=value.fields | {name: number + step})
        elif kind == "edit" and isinstance(value, int):
            values[key] = number + step
        elif (
            kind == "join" and not isinstance(value, str) and equal and not any(version.users(key))
        ):
            values[key] = rng.choice(equal)
        elif kind == "part" and (
            isinstance(value, str) or (isinstance(value, Own) and value.bases)
        ):
            meant = version.meant(key)
            values[key] = Own(meant) if isinstance(meant, dict) else meant or 0
        elif kind == "add" and (new := [key for key in KEYS if key not in values]):
            values[new[0]] = _value(rng, version, new[0])
        elif kind == "base" and isinstance(value, Own) and maps:
            values[key] = replace(
                value, bases=tuple(dict.fromkeys([*value.bases, rng.choice(maps)]))
            )
        elif kind == "use" and version.uses and not isinstance(value, str):
            version = replace(version, uses=tuple(dict.fromkeys([*version.uses, key])))
        elif kind == "move" and isinstance(value, str):
            _move(version, value, key)
            uses = (key if use == value else use for use in version.uses)
            version = replace(version, uses=tuple(uses))
        elif kind == "delete" and len(values) > 2 and key not in original.uses + version.uses:
            _delete(version, key)
    return version


def _move(version: Version, old: str, new: str) -> None:
    """Swap an anchored value with one of its aliases."""
    values = version.values
    values[old], values[new] = new, values[old]
    version.moved[new] = version.moved.get(old, old)
    for user, value in values.items():
        if value == old:
            values[user] = new
        elif isinstance(value, Own):
            values[user] = replace(value, bases=tuple(new if b == old else b for b in value.bases))


def _delete(version: Version, key: str) -> None:
    """Delete a key. The first key that shared its value takes the anchor."""
    values, users = version.values, sorted(version.users(key))
    value = values.pop(key)
    if isinstance(value, str) or not users:
        return
    first, *others = users
    values[first] = _with(version, first, key, value)
    for user in others:
        values[user] = first if isinstance(values[user], str) else _with(version, user, key, value)


def _with(version: Version, user: str, key: str, value: Own | int) -> Own | int:
    """Rewrite a value that referenced a deleted key."""
    if isinstance(value, int):
        return value
    return Own(replace(version, values=version.values | {key: value}).fields(user))
