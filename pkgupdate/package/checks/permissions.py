"""Report permissions that only the combination of both sides' edits grants or revokes.

Example: upstream points a RoleBinding at a stronger role while a subject is added locally.
"""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence, Set
from itertools import chain, islice, product
from typing import Any, Final, NamedTuple, TypeAlias

from pkgupdate import profiles
from pkgupdate.document.stream import Part
from pkgupdate.merge.decisions import Kind, Place
from pkgupdate.merge.match.same_item import is_subnet
from pkgupdate.package.checks.context import CheckContext, Finding
from pkgupdate.references.fields import value_at_path
from pkgupdate.references.index import Manifest

_ALL: Final = "*"
_CORE_GROUP: Final = "core"
MAX_PERMISSIONS: Final = 20_000
"""Skip resources that grant more permissions than this."""
MAX_CONDITIONAL: Final = 300
"""Above this number, assume that a conditional permission is granted: comparing is quadratic."""

_Permission: TypeAlias = tuple[str, ...]
"""One item of each field of a rule, such as a verb and a resource."""


class RbacPermission(NamedTuple):
    """One verb on one resource or URL. The fields are in the order of the profile's row."""

    verb: str
    resource: str
    url: str
    name: str
    group: str

    @property
    def target(self) -> str:
        """The object in kubectl's notation: `deployments.apps/web`."""
        group = "" if self.group == _CORE_GROUP else f".{self.group}"
        name = "" if self.name == _ALL else f"/{self.name}"
        return f"{self.resource}{group}{name}"


def added_rbac_permissions(earlier_roles: Iterable[Any], role: Any) -> Iterator[RbacPermission]:
    """Yield a role's permissions on resources that none of the earlier roles allows."""
    rows = profiles.rows("permissions", "grant")
    rules = next(row["rules"] for row in rows if "ClusterRole" in row["kinds"])
    known: set[_Permission] = set()
    for earlier in earlier_roles:
        known.update(islice(_granted_permissions(earlier, rules), MAX_PERMISSIONS))
    for granted in islice(_granted_permissions(role, rules), MAX_PERMISSIONS):
        permission = RbacPermission(*granted[:-1])  # the last item is a network direction
        if permission.url == _ALL and not _allows_permission(known, granted):
            yield permission


def changed_permissions(ctx: CheckContext) -> Iterator[Finding]:
    """Compare the permissions of each role, binding and policy that both sides edited."""
    for merged in ctx.merged:
        local, versions = merged.unit.local, [r for r in merged.unit if r]
        if (
            not (local and local.identity and merged.text)
            or len({r.bare_text for r in versions}) < 3
        ):
            continue
        for row in profiles.rows("permissions", "grant"):
            if local.identity.kind in row["kinds"]:
                texts = (*(r.part.text for r in versions), merged.text)
                collided = any(
                    d.kind is Kind.COLLISION and d.path[:1] != ("metadata",)
                    for d in merged.decisions
                )
                for message in _describe_permission_differences(
                    texts, row["rules"], collided=collided
                ):
                    yield Finding(Place(local.path, str(local.identity)), message)


def _describe_permission_differences(
    texts: Iterable[str], rules: profiles.Row, *, collided: bool
) -> list[str]:
    """Describe unintended differences. A collision gets reviewed anyway, so only losses count."""
    documents = [Manifest(Part(text, "", 1), None).data for text in texts]
    versions = [
        [*islice(_granted_permissions(data, rules), MAX_PERMISSIONS + 1)] for data in documents
    ]
    if None in documents or max(map(len, versions)) > MAX_PERMISSIONS:
        return []
    old, upstream, local, new = map(frozenset, versions)
    found = {}
    if not collided:
        found["restores permissions that were removed locally"] = _permissions_only_in_one(
            old | new, (old, new), (local,)
        )
    if not collided and len(new) > len(old):  # otherwise one permission merely replaced another
        found["grants permissions that neither side did"] = _permissions_only_in_one(
            new, (), (upstream, local)
        )
    found["drops permissions that both sides grant"] = _permissions_only_in_one(
        old, (upstream, local), (new,)
    )
    return [f"{what}: {_format_permissions(granted)}" for what, granted in found.items() if granted]


def _permissions_only_in_one(
    granted: Set[_Permission],
    allowed_by: Sequence[Set[_Permission]],
    denied_by: Sequence[Set[_Permission]],
) -> list[_Permission]:
    allowed = (p for p in granted if all(_allows_permission(side, p) for side in allowed_by))
    return [p for p in allowed if not any(_allows_permission(side, p) for side in denied_by)]


def _granted_permissions(data: Any, locations: profiles.Row) -> Iterator[_Permission]:
    if value_at_path(data, "spec.action") not in (None, "ALLOW"):
        return
    for path, fields in locations.items():
        rules = value_at_path(data, path)
        direction = path.rpartition(".")[2] if len(locations) > 1 else ""
        for rule in rules if isinstance(rules, list) else [rules]:
            if isinstance(rule, dict):
                items = (
                    [*_expand_rule_values(rule.get(field), field)] or [_ALL] for field in fields
                )
                yield from ((*permission, direction) for permission in product(*items))


def _expand_rule_values(value: Any, field: str, name: str = "") -> Iterator[str]:
    """Expand a value into alternatives. Map fields and `when` conditions must all hold."""
    if isinstance(value, dict) or (isinstance(value, list) and field == "when"):
        entries = sorted(value.items()) if isinstance(value, dict) else enumerate(value)
        parts = (
            [*_expand_rule_values(each, str(key), str(key))]
            for key, each in entries
            if key != "apiGroup"
        )
        start = [[name]] if name.endswith("Selector") else []
        yield from (" ".join(part) or _ALL for part in product(*start, *filter(None, parts)))
    elif isinstance(value, list):
        yield from chain.from_iterable(_expand_rule_values(item, "", name) for item in value)
    elif value is not None:
        yield f"{name}={value}" if name else str(value) or _CORE_GROUP


def _allows_permission(granted: Set[_Permission], permission: _Permission) -> bool:
    if any(r in granted for r in product(*((part, _ALL) for part in permission))):
        return True
    if not any("=" in part for part in permission):
        return False
    return len(granted) > MAX_CONDITIONAL or any(
        all(map(_includes_permission, o, permission)) for o in granted
    )


def _includes_permission(other: str, part: str) -> bool:
    """Return whether `other` includes `part`, which may have more conditions."""
    if other in (part, _ALL):
        return True
    wide, narrow = ({*words.split(" ")} for words in (other, part))
    return {w for w in wide if "=" not in w} == {w for w in narrow if "=" not in w} and all(
        any(_is_within_cidr(word, condition) for word in narrow) for condition in wide
    )


def _is_within_cidr(part: str, whole: str) -> bool:
    prefix = "cidr="
    are_networks = part.startswith(prefix) and whole.startswith(prefix)
    return part == whole or (
        are_networks and is_subnet(part.removeprefix(prefix), whole.removeprefix(prefix))
    )


def _format_permissions(granted: Iterable[_Permission]) -> str:
    """Format permissions briefly: `get, list secrets; delete pods`."""
    verbs = defaultdict(set)
    for verb, *rest in granted:
        verbs[" ".join(part for part in rest if part not in ("", _ALL, _CORE_GROUP))].add(verb)
    objects = defaultdict(list)
    for target, allowed in sorted(verbs.items()):
        objects[", ".join(sorted(allowed))].append(target)
    text = "; ".join(f"{allowed} {', '.join(on)}".rstrip() for allowed, on in objects.items())
    # In a binding, a role is followed by its subjects.
    return re.sub(
        r"kind=(\w+) name=(\S+)", lambda m: f"{m[1]} {m[2]}" + " to" * m[1].endswith("Role"), text
    )
