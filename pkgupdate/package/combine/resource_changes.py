"""Describe a whole resource to the judge: its location, its outcome and its policy."""

from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import replace
from glob import escape

from pkgupdate.document.values import MISSING, MaybeValue, key_text
from pkgupdate.errors import DocumentError
from pkgupdate.merge.decisions import Place, Rule, Subject
from pkgupdate.merge.judge import Case
from pkgupdate.merge.policy import Policy, Target
from pkgupdate.merge.three_way import Outcome, decide_three_way
from pkgupdate.package.load.list_targets import target_paths_in_list
from pkgupdate.package.load.normalize import has_same_data
from pkgupdate.package.load.resource import Resource
from pkgupdate.package.match.resources import Unit
from pkgupdate.package.tree import fingerprint


def resource_name(resource: Resource) -> str:
    """Return the name used in reports and policies; empty for non-KRM YAML."""
    return str(resource.identity or "")


def extend_targets(policy: Policy, unit: Unit) -> Policy:
    """Extend the policy's targets to a local resource that they select without naming it."""
    if unit.local is None or not (policy.protected or policy.scope):
        return policy
    protected, scope = (
        tuple(dict.fromkeys(_indirect_targets(targets, unit, unit.local)))
        for targets in (policy.protected, policy.scope)
    )
    if not (protected or scope):
        return policy
    return replace(policy, protected=(*policy.protected, *protected), scope=(*policy.scope, *scope))


def _indirect_targets(targets: Sequence[Target], unit: Unit, local: Resource) -> Iterator[Target]:
    """Yield the targets that name a resource in another version, or an item of it as a List."""
    current = resource_name(local), local.path
    others = {(resource_name(r), r.path) for r in unit if r} - {current}
    paths = [
        target.path
        for target in targets
        if not target.names(*current) and any(target.names(*other) for other in others)
    ]
    paths += target_paths_in_list(targets, local)
    if unit.upstream:
        paths += target_paths_in_list(targets, unit.upstream, "+")
    if unit.original:
        paths += target_paths_in_list(targets, unit.original, "~")
    yield from (Target(escape(current[0] or current[1]), path) for path in paths)


def resource_location(resource: Resource, policy: Policy) -> Place:
    """Return a resource's location, with its labels if policy rules may need them."""
    labels: MaybeValue = MISSING
    if policy.rules and resource.identity:
        with suppress(DocumentError):
            labels = resource.part.document.data
    for key in ("metadata", "labels"):
        labels = labels.get(key, MISSING) if isinstance(labels, dict) else MISSING
    found = labels.items() if isinstance(labels, dict) else ()
    texts = tuple((key_text(key), key_text(value)) for key, value in found)
    return Place(resource.path, resource_name(resource), texts)


def resource_outcome(unit: Unit) -> Outcome:
    """Return the three-way outcome of a resource that at least one side changed."""
    _, upstream, _ = unit

    def is_same_content(one: Resource, other: Resource) -> bool:
        if upstream is None and is_renamed_file(one, other):
            return False
        # Against a deletion, layout, comments and the marks of fetching are no change.
        return one.bare_text == other.bare_text or (
            upstream is None and has_same_data(one.part, other.part)
        )

    outcome = decide_three_way(*(resource or MISSING for resource in unit), same=is_same_content)
    assert outcome is not None
    return outcome


def is_renamed_file(original: Resource, local: Resource) -> bool:
    """Return whether local renamed a non-KRM file. Its name is its identity, so that is an edit."""
    is_data = not original.identity and not original.part.is_empty
    return is_data and original.path != local.path


def move_rule(unit: Unit) -> Rule:
    """Return the rule that reports a move of this document."""
    return Rule.MOVED if any(r and r.identity for r in unit) else Rule.FILE_MOVED


def resource_case(unit: Unit, policy: Policy) -> Case:
    """Return the case for a whole resource, or for the file if it is non-KRM YAML."""
    known = unit.local or unit.upstream or unit.original
    assert known is not None
    return Case(
        resource_location(known, policy),
        subject=Subject.RESOURCE if known.identity else Subject.FILE,
        values=unit.map(lambda resource: fingerprint(resource.bare_text) if resource else MISSING),
    )
