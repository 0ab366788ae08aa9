"""Summarize changes to Prometheus rules in a long report: name alerts, count recording rules."""

from collections import Counter
from collections.abc import Iterable, Iterator
from typing import Final, NamedTuple

from pkgupdate.document.values import MaybeValue
from pkgupdate.merge.decisions import Decision, Subject
from pkgupdate.merge.match.item_names import label_of_item
from pkgupdate.report.brief import ADDED, CHANGED, DELETED, Change, resource_location
from pkgupdate.report.display import count
from pkgupdate.secrets.printable import printable, redact
from pkgupdate.util.listing import abbreviate_names

_KINDS: Final = {"alert": "alert", "record": "recording rule"}
_RULE_DEPTH: Final = 5
"""The length of `spec.groups[name].rules[0]`."""
_MAX_NAMED: Final = 12


class RuleChange(NamedTuple):
    """Rules that are added, removed or edited. names: of those that are alerts."""

    sign: str
    number: int
    noun: str
    names: list[str]

    def as_change(self) -> Change:
        """``3 alerts: A, B and C``."""
        distinct = [*dict.fromkeys(self.names)]
        joint = ": " if len(self.names) == self.number else ", including "
        listed = joint + printable(abbreviate_names(distinct, most=_MAX_NAMED)) if distinct else ""
        return Change(self.sign, count(self.number, self.noun) + listed)


def changes_prometheus_rules(decision: Decision) -> bool:
    """Return whether a change to a PrometheusRule's groups adds, removes or edits any rule."""
    is_inside = len(resource_location(decision)[2]) > _RULE_DEPTH
    is_whole = any(any(_prometheus_rules(side)) for side in (decision.local, decision.result))
    return decision.subject is Subject.VALUE and (is_inside or is_whole)


def rule_changes(decisions: Iterable[Decision]) -> Iterator[RuleChange]:
    """Yield the removed, added and edited rules of one resource.

    A rule that is removed from one group and added to another counts as edited.
    """
    old: Counter[tuple[str, str]] = Counter()
    new: Counter[tuple[str, str]] = Counter()
    edited: dict[object, str] = {}
    for decision in decisions:
        path = resource_location(decision)[2]
        sides = [decision.local, decision.result]
        if len(path) == _RULE_DEPTH + 1 and path[-1] in _KINDS:  # a rename
            sides = [{str(path[-1]): name} if isinstance(name, str) else name for name in sides]
        elif len(path) > _RULE_DEPTH:
            edited[path[:_RULE_DEPTH]] = redact(label_of_item(("", *decision.names)[-1]))
            continue
        old.update(_prometheus_rules(sides[0]))
        new.update(_prometheus_rules(sides[1]))
    for sign, rules in ((DELETED, old - new), (ADDED, new - old)):
        if alerts := [name for kind, name in rules.elements() if kind == "alert"]:
            yield RuleChange(sign, len(alerts), "alert", alerts)
        if records := rules.total() - len(alerts):
            yield RuleChange(sign, records, _KINDS["record"], [])
    if names := [*edited.values(), *(name for _, name in (old & new).elements())]:
        # An edit does not show the kind of its rule. Recording rules are named level:metric:ops.
        yield RuleChange(CHANGED, len(names), "rule", [n for n in names if n and ":" not in n])


def _prometheus_rules(value: MaybeValue) -> Iterator[tuple[str, str]]:
    """Yield the kind and name of each rule in a rule, a group, or a list of either."""
    if isinstance(value, list):
        for item in value:
            yield from _prometheus_rules(item)
    elif isinstance(value, dict):
        yield from ((kind, str(value[kind])) for kind in _KINDS if kind in value)
        yield from _prometheus_rules(value.get("rules", []))
