"""Report permissions that only the combination of both sides' edits grants or revokes.

Example: upstream points a RoleBinding at a stronger role while a subject is added locally.
"""

import re
from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence, Set
from itertools import chain, islice, product
from typing import Any, Final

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

type _Permission = tuple[str, ...]
"""One item of each field of a rule, such as a verb and a resource."""


def changed_permissions(ctx: CheckContext) -> Iterator[Finding]:
    """Compare the permissions of each role, binding and policy that both sides edited."""
    for merged in ctx.merged:
        original, upstream, local = merged.unit
        if not (original and upstream and local and local.identity and merged.text):
            continue
        if len({original.bare_text, upstream.bare_text, local.bare_text}) < 3:
            continue
        texts = (original.part.text, upstream.part.text, local.part.text, merged.text)
        collisions = (d for d in merged.decisions if d.kind is Kind.COLLISION)
        collided = any(collision.path[:1] != ("metadata",) for collision in collisions)
        for row in profiles.rows("permissions", "grant"):
            if local.identity.kind not in row["kinds"]:
                continue
            for message in _describe_permission_differences(texts, row, collided=collided):
                yield Finding(Place(local.path, str(local.identity)), message)


def _describe_permission_differences(
    texts: Iterable[str], grant: profiles.Row, *, collided: bool
) -> list[str]:
    """Describe unintended differences. A collision gets reviewed anyway, so only losses count."""
    versions = []
    for text in texts:
        data = Manifest(Part(text, "", 1), None).data
        permissions = list(islice(_granted_permissions(data, grant), MAX_PERMISSIONS + 1))
        if data is None or len(permissions) > MAX_PERMISSIONS:
            return []
        versions.append(frozenset(permissions))
    original, upstream, local, result = versions
    problems = {}
    if not collided:
        restored = _select(original | result, allowed_by=(original, result), denied_by=(local,))
        problems["restores permissions that were removed locally"] = restored
        # A rule grants a cross product: upstream's new verb also applies to local's new resource.
        if len(result) > len(original):  # otherwise one permission merely replaced another
            widened = _select(result, allowed_by=(), denied_by=(upstream, local))
            problems["grants permissions that neither side did"] = widened
    dropped = _select(original, allowed_by=(upstream, local), denied_by=(result,))
    problems["drops permissions that both sides grant"] = dropped
    return [f"{what}: {_format_permissions(some)}" for what, some in problems.items() if some]


def _select(
    permissions: Set[_Permission],
    *,
    allowed_by: Sequence[Set[_Permission]],
    denied_by: Sequence[Set[_Permission]],
) -> list[_Permission]:
    allowed = (p for p in permissions if all(_allows_permission(side, p) for side in allowed_by))
    return [p for p in allowed if not any(_allows_permission(side, p) for side in denied_by)]


def _granted_permissions(data: Any, grant: profiles.Row) -> Iterator[_Permission]:
    if value_at_path(data, "spec.action") not in (None, "ALLOW"):
        return
    required = grant.get("grants_nothing_without")
    if required and not value_at_path(data, required):
        return
    locations = grant["rules"]
    for path, fields in locations.items():
        rules = value_at_path(data, path)
        direction = path.rpartition(".")[2] if len(locations) > 1 else ""
        for rule in rules if isinstance(rules, list) else [rules]:
            if isinstance(rule, dict):
                # An omitted field restricts nothing.
                values = [list(_expand_rule_values(rule.get(f), f)) or [_ALL] for f in fields]
                for permission in product(*values):
                    yield (*permission, direction)


def _expand_rule_values(value: Any, field: str, name: str = "") -> Iterator[str]:
    """Expand a value into alternatives. Map fields and `when` conditions must all hold."""
    if isinstance(value, dict) or (isinstance(value, list) and field == "when"):
        entries = sorted(value.items()) if isinstance(value, dict) else enumerate(value)
        # An empty `podSelector` selects every pod, so its name must remain.
        conditions = [[name]] if name.endswith("Selector") else []
        for key, child in entries:
            alternatives = list(_expand_rule_values(child, str(key), str(key)))
            if alternatives and key != "apiGroup":
                conditions.append(alternatives)
        for combination in product(*conditions):
            yield " ".join(combination) or _ALL
    elif isinstance(value, list):
        yield from chain.from_iterable(_expand_rule_values(item, "", name) for item in value)
    elif value is not None:
        yield f"{name}={value}" if name else str(value) or _CORE_GROUP


def _allows_permission(granted: Set[_Permission], permission: _Permission) -> bool:
    with_wildcards = product(*((part, _ALL) for part in permission))
    if any(variant in granted for variant in with_wildcards):
        return True
    has_conditions = any("=" in part for part in permission)
    if not has_conditions:
        return False
    if len(granted) > MAX_CONDITIONAL:
        return True
    return any(all(map(_includes_permission, other, permission)) for other in granted)


def _includes_permission(other: str, part: str) -> bool:
    """Return whether `other` includes `part`, which may have more conditions."""
    if other in (part, _ALL):
        return True
    wide, narrow = set(other.split(" ")), set(part.split(" "))
    if {word for word in wide if "=" not in word} != {word for word in narrow if "=" not in word}:
        return False
    return all(any(_is_within_cidr(word, condition) for word in narrow) for condition in wide)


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
    return re.sub(r"kind=(\w+) name=(\S+)", _format_role_or_subject, text)


def _format_role_or_subject(reference: re.Match[str]) -> str:
    kind, name = reference.groups()
    # In a binding, a role is followed by its subjects.
    return f"{kind} {name} to" if kind.endswith("Role") else f"{kind} {name}"
