"""Resources as wholes: where they lie, what the sides did to them, what policies are asked."""

from __future__ import annotations

from collections.abc import Callable
from contextlib import suppress
from dataclasses import replace
from glob import escape

from pkgupdate.document.values import MISSING, MaybeValue, key_text
from pkgupdate.errors import DocumentError
from pkgupdate.merge.decisions import Place, Rule, Subject
from pkgupdate.merge.judge import (
    Case,
)
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.three_way import Outcome, decide
from pkgupdate.package.load.normalize import (
    has_same_data,
)
from pkgupdate.package.load.resource import Resource
from pkgupdate.package.match.resources import Unit
from pkgupdate.package.tree import fingerprint
from pkgupdate.schema import SchemaSet

SchemasFor = Callable[[str, str], SchemaSet]
"""The schemas to use for an API version and kind."""


def name_of(resource: Resource) -> str:
    """What reports and policies call it; empty for what is no resource."""
    return str(resource.identity or "")


def with_names(policy: Policy, unit: Unit) -> Policy:
    """The policy, which may know the local resource by what it is called in another version."""
    original, upstream, local = unit
    if local is None or not (policy.protected or policy.scope):
        return policy
    here = name_of(local), local.path
    others = {(name_of(r), r.path) for r in (original, upstream) if r} - {here}
    protected, scope = (
        tuple(
            target._replace(resource=escape(here[0] or here[1]), directory="")
            for target in targets
            if not target.names(*here) and any(target.names(*other) for other in others)
        )
        for targets in (policy.protected, policy.scope)
    )
    if not (protected or scope):
        return policy
    return replace(policy, protected=(*policy.protected, *protected), scope=(*policy.scope, *scope))


def place_of(resource: Resource, policy: Policy) -> Place:
    """Where it lies, with its labels if the policy has rules that may ask for them."""
    labels: MaybeValue = MISSING
    if policy.rules and resource.identity:
        with suppress(DocumentError):
            labels = resource.part.document.data
    for key in ("metadata", "labels"):
        labels = labels.get(key, MISSING) if isinstance(labels, dict) else MISSING
    found = labels.items() if isinstance(labels, dict) else ()
    texts = tuple((key_text(key), key_text(value)) for key, value in found)
    return Place(resource.path, name_of(resource), texts)


def outcome_of(unit: Unit) -> Outcome:
    """What the sides did to the resource as a whole, one of them at least something."""
    _, upstream, _ = unit

    def same(one: Resource, other: Resource) -> bool:
        if upstream is None and is_renamed_file(one, other):
            return False
        # Against a deletion, layout, comments and the marks of fetching are no change.
        return one.core == other.core or (upstream is None and has_same_data(one.part, other.part))

    outcome = decide(*(resource or MISSING for resource in unit), same=same)
    assert outcome is not None
    return outcome


def is_renamed_file(original: Resource, local: Resource) -> bool:
    """Did data without identity get another name here? That is all they are known by."""
    is_data = not original.identity and not original.part.is_empty
    return is_data and original.path != local.path


def rule_of_move(unit: Unit) -> Rule:
    """Why the document is merged with one of another file."""
    return Rule.MOVED if any(r and r.identity for r in unit) else Rule.FILE_MOVED


def case_of(unit: Unit, policy: Policy) -> Case:
    """The whole document, or the whole file if it has no identity."""
    known = unit.local or unit.upstream or unit.original
    assert known is not None
    return Case(
        place_of(known, policy),
        subject=Subject.RESOURCE if known.identity else Subject.FILE,
        values=unit.map(lambda resource: fingerprint(resource.core) if resource else MISSING),
    )
