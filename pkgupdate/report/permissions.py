"""Compare what a role allows before and after an update, however its rules are grouped.

old rules              new rules                   result
get pods; get events   get pods, events            nothing
get pods               get, list pods              + allow list on pods
* on pods              get pods                    - allow * on pods; ~ still allow get on pods
"""

from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Sequence
from itertools import chain, islice
from typing import Final

from pkgupdate.document.values import MISSING, NULL, MaybeValue, key_text
from pkgupdate.references.rbac import Permission, PolicyRule, read_plain_rule
from pkgupdate.report.brief import ADDED, CHANGED, DELETED, Change
from pkgupdate.secrets.printable import printable

_MAX_PERMISSIONS: Final = 20_000
"""A rule allows the product of its lists, so a short text can stand for millions."""


def permission_changes(old: MaybeValue, new: MaybeValue) -> tuple[Change, ...] | None:
    """Return what two lists of rules gain and lose; None if they cannot be compared as sets."""
    old_rules, new_rules = _plain_rules(old), _plain_rules(new)
    if old_rules is None or new_rules is None:
        return None
    before, after = _permissions(old_rules), _permissions(new_rules)
    if before is None or after is None:
        return None
    only_new = [permission for permission in after if permission not in before]
    gained = [p for p in only_new if not _is_allowed(p, old_rules)]
    lost = [p for p in before if p not in after and not _is_allowed(p, new_rules)]
    lost_rules = _as_rules(lost)
    # What remains of a lost wildcard would otherwise seem to be lost too.
    remaining = [p for p in only_new if _is_allowed(p, lost_rules)]
    return (
        *(Change(ADDED, rule.text, grant=rule) for rule in _as_rules(gained)),
        *(_loss(rule, new_rules) for rule in lost_rules),
        *(Change(CHANGED, f"still {rule.text}", grant=rule) for rule in _as_rules(remaining)),
    )


def without_permissions(
    grants: tuple[Change, ...], is_old: Callable[[Permission], bool]
) -> tuple[Change, ...]:
    """Return the grants of a new role without some of its permissions."""
    permissions = [p for change in grants if change.grant for p in change.grant.permissions()]
    remaining = [permission for permission in permissions if not is_old(permission)]
    if len(remaining) == len(permissions):
        return grants
    return tuple(Change(ADDED, rule.text, grant=rule) for rule in _as_rules(remaining))


def _loss(lost: PolicyRule, new_rules: Sequence[PolicyRule]) -> Change:
    """A role that loses `secrets` in the group `apps`, which has none, can still read Secrets."""
    in_other_groups = (rule for rule in new_rules if set(rule.groups) - set(lost.groups))
    needs_groups = any(set(rule.resources) & set(lost.resources) for rule in in_other_groups)
    return Change(DELETED, lost.text, grant=lost, needs_groups=needs_groups)


def describe_binding(role: MaybeValue, subjects: MaybeValue) -> Change | None:
    """``binds ClusterRole view to Group developers``; None if it binds nobody."""
    names = [_kind_and_name(s) for s in subjects] if isinstance(subjects, list) else []
    if not names:
        return None
    return Change(ADDED, f"binds {_kind_and_name(role)} to {', '.join(names)}")


def _kind_and_name(reference: MaybeValue) -> str:
    fields = reference if isinstance(reference, dict) else {}
    return printable(" ".join(key_text(fields[key]) for key in ("kind", "name") if key in fields))


def _plain_rules(rules: MaybeValue) -> list[PolicyRule] | None:
    if rules is MISSING or rules == NULL:
        return []
    if not isinstance(rules, list):
        return None
    parsed = [rule for rule in map(read_plain_rule, rules) if rule and (rule.groups or rule.urls)]
    return parsed if len(parsed) == len(rules) else None


def _permissions(rules: Iterable[PolicyRule]) -> dict[Permission, None] | None:
    permissions = chain.from_iterable(rule.permissions() for rule in rules)
    bounded = list(islice(permissions, _MAX_PERMISSIONS + 1))
    return dict.fromkeys(bounded) if len(bounded) <= _MAX_PERMISSIONS else None


def _is_allowed(permission: Permission, rules: Sequence[PolicyRule]) -> bool:
    return any(rule.covers(permission) for rule in rules)


def _as_rules(permissions: Iterable[Permission]) -> list[PolicyRule]:
    """Join the verbs of each target, and then the targets that differ in one list."""
    rules = [
        PolicyRule(
            verbs=(p.verb,),
            resources=() if p.url else (p.resource,),
            urls=(p.url,) if p.url else (),
            groups=() if p.url else (p.group,),
            names=(p.name,) if p.name else (),
        )
        for p in permissions
    ]
    for field in ("verbs", "names", "groups", "resources", "urls"):
        rules = list(_joined(rules, field))
    return rules


def _joined(rules: Iterable[PolicyRule], field: str) -> Iterator[PolicyRule]:
    items: dict[tuple[PolicyRule, bool], list[str]] = defaultdict(list)
    for rule in rules:
        own = getattr(rule, field)
        # A rule without names is about every object, so it joins none that has some.
        items[rule._replace(**{field: ()}), bool(own)] += own
    for (rest, _), joined in items.items():
        yield rest._replace(**{field: tuple(joined)})
