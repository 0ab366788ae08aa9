"""Access that a merge gives or takes, though no side did.

Where upstream writes the rules of a role anew (puts two into one, or one into two), what the team
took away may stand in another rule. And who was let in on one side may come where the other side
opened a way. Each change is right by itself, and people have to know what they make together.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence, Set
from functools import reduce
from itertools import chain, islice, product
from typing import Any, Final, TypeAlias

from pkgupdate.document.stream import Part
from pkgupdate.document.values import to_plain
from pkgupdate.errors import DocumentError
from pkgupdate.merge.match.similarity import is_subnet
from pkgupdate.merge.sides import Sides

_Lists: TypeAlias = Mapping[tuple[str, ...], tuple[str, ...]]
_ROLE: Final[_Lists] = {
    ("rules",): ("verbs", "resources", "nonResourceURLs", "resourceNames", "apiGroups")
}
_BINDING: Final[_Lists] = {(): ("roleRef", "subjects")}
_RULES: Final[Mapping[str, _Lists]] = {
    "Role": _ROLE,
    "ClusterRole": _ROLE,
    "RoleBinding": _BINDING,
    "ClusterRoleBinding": _BINDING,
    "NetworkPolicy": {("spec", "ingress"): ("ports", "from"), ("spec", "egress"): ("ports", "to")},
    "AuthorizationPolicy": {("spec", "rules"): ("to", "from", "when")},
    "IAMPolicy": {("spec", "bindings"): ("role", "members", "condition")},
}
"""Where resources have rules for access, and the fields of which each item holds for each of the
others. One that is missing allows everything."""
_ALL: Final = "*"
_CORE: Final = "core"
"""The API group without a name."""
_MOST: Final = 20_000
"""Nothing is said of a resource with more rights: they are too many to be compared."""
_MOST_COMPARED: Final = 300
"""Of more rights with conditions, each is not compared with each: nothing is said of new ones."""

_Right: TypeAlias = tuple[str, ...]
"""One item of each field of a rule: a verb, and what it is allowed on, say."""


def changed_access(kind: str, parts: Sides[Part], merged: Part, *, has_collided: bool) -> list[str]:
    """What a resource allows, or does not, although no side alone wanted that.

    has_collided: people look at it anyway, and are told only what both sides would not expect.
    """
    if kind not in _RULES:
        return []
    try:
        versions = [_rights(kind, part) for part in (*parts, merged)]
    except DocumentError:
        return []
    if any(len(rights) > _MOST for rights in versions):
        return []
    old, there, here, now = map(frozenset, versions)
    found = {}
    if not has_collided:
        found["allows again what was taken away here"] = {
            r for r in old | now if _allows(old, r) and _allows(now, r) and not _allows(here, r)
        }
    if not has_collided and len(now) > len(old):  # else, one thing only took another one's place
        found["allows what neither side does alone"] = {
            r for r in now if not _allows(there, r) and not _allows(here, r)
        }
    found["allows no more what both sides do"] = {
        r for r in old if _allows(there, r) and _allows(here, r) and not _allows(now, r)
    }
    return [f"{what}: {_told(rights)}" for what, rights in found.items() if rights]


def _rights(kind: str, part: Part) -> Sequence[_Right]:
    """All that a resource allows, up to one too many. Raises DocumentError."""
    data = to_plain(part.document.data)
    return [*islice(_rights_in(data, kind), _MOST + 1)]


def _rights_in(data: Any, kind: str) -> Iterator[_Right]:
    if _at(data, ("spec", "action")) not in (None, "ALLOW"):
        return
    for path, fields in _RULES[kind].items():
        rules = _at(data, path)
        direction = path[-1] if len(_RULES[kind]) > 1 else ""
        for rule in rules if isinstance(rules, list) else [rules]:
            if isinstance(rule, dict):
                items = ([*_items(rule.get(field), field)] or [_ALL] for field in fields)
                yield from ((*right, direction) for right in product(*items))


def _at(data: Any, path: tuple[str, ...]) -> Any:
    return reduce(lambda d, key: d.get(key) if isinstance(d, dict) else None, path, data)


def _items(value: Any, field: str, name: str = "") -> Iterator[str]:
    """Each thing that a value stands for; in a map, one of each field belongs together.

    So do all conditions under `when`.
    """
    if isinstance(value, dict) or (isinstance(value, list) and field == "when"):
        entries = value.items() if isinstance(value, dict) else enumerate(value)
        parts = ([*_items(each, str(key), str(key))] for key, each in entries if key != "apiGroup")
        start = [[name]] if name.endswith("Selector") else []
        yield from (" ".join(part) or _ALL for part in product(*start, *filter(None, parts)))
    elif isinstance(value, list):
        yield from chain.from_iterable(_items(item, "", name) for item in value)
    elif value is not None:
        yield f"{name}={value}" if name else str(value) or _CORE


def _allows(rights: Set[_Right], right: _Right) -> bool:
    if any(r in rights for r in product(*((part, _ALL) for part in right))):
        return True
    if not any("=" in part for part in right):
        return False
    return len(rights) > _MOST_COMPARED or any(all(map(_holds_for, o, right)) for o in rights)


def _holds_for(other: str, part: str) -> bool:
    """Does one item say no more than another one, which may have more conditions?"""
    if other in (part, _ALL):
        return True
    its, own = ({*words.split(" ")} for words in (other, part))
    return {w for w in its if "=" not in w} == {w for w in own if "=" not in w} and all(
        any(_is_within(word, condition) for word in own) for condition in its
    )


def _is_within(part: str, whole: str) -> bool:
    prefix = "cidr="
    are_networks = part.startswith(prefix) and whole.startswith(prefix)
    return part == whole or (
        are_networks and is_subnet(part.removeprefix(prefix), whole.removeprefix(prefix))
    )


def _told(rights: Iterable[_Right]) -> str:
    """Rights in few words: `get, list secrets; delete pods`."""
    firsts = defaultdict(set)
    for first, *rest in rights:
        firsts[" ".join(part for part in rest if part not in ("", _ALL, _CORE))].add(first)
    things = defaultdict(list)
    for thing, allowed in sorted(firsts.items()):
        things[", ".join(sorted(allowed))].append(thing)
    return "; ".join(f"{allowed} {', '.join(on)}".rstrip() for allowed, on in things.items())
