"""Policy rules: conditions with actions. Conditions are plain functions, compiled elsewhere."""

from collections.abc import Callable
from typing import Final, NamedTuple

from pkgupdate.document.values import MISSING, MaybeValue
from pkgupdate.field_paths import Path
from pkgupdate.merge.decisions import Place, Rule, Ruling, Then
from pkgupdate.merge.origin import Origin
from pkgupdate.merge.sides import Sides


class Asked(NamedTuple):
    """The input of a condition: one change, its merge rule and the local value's origin."""

    place: Place
    path: Path
    values: Sides[MaybeValue]
    rule: str
    origin: Origin | None = None


class ConditionFailed(Exception):
    """A condition could not be evaluated."""


class PolicyRule(NamedTuple):
    """A named condition and its action. ConditionFailed from `holds` counts as `Then.FAIL`.

    asks_history: the condition reads the origin.
    may_read_path: if so, it may stop matching a value whose key is renamed.
    """

    name: str
    holds: Callable[[Asked], bool]
    then: Then
    asks_history: bool = False
    may_read_path: bool = True

    def for_subdirectory(self, directory: str) -> PolicyRule:
        """Adapt the rule to a subdirectory, so that the condition still sees full file paths."""

        def matches_from_subdirectory(asked: Asked) -> bool:
            place = asked.place._replace(file=f"{directory}/{asked.place.file}")
            return self.holds(asked._replace(place=place))

        return self._replace(holds=matches_from_subdirectory)

    def for_parent_directory(self, directory: str) -> PolicyRule:
        """Adapt the rule of a subdirectory to file paths that start above it."""

        def matches_from_parent(asked: Asked) -> bool:
            place = asked.place._replace(file=asked.place.file.removeprefix(f"{directory}/"))
            return self.holds(asked._replace(place=place))

        return self._replace(holds=matches_from_parent)


def first_matching_rule(
    rules: tuple[PolicyRule, ...], asked: Asked, *, has_history: bool = True
) -> Ruling | None:
    """Return the first rule that matches, or that cannot be evaluated."""
    for rule in rules:
        if rule.asks_history and not has_history:
            return Ruling(rule.name, Then.FAIL, "there is no Git history to show who set the value")
        try:
            if rule.holds(asked):
                return Ruling(rule.name, rule.then)
        except ConditionFailed as failure:
            return Ruling(rule.name, Then.FAIL, str(failure))
    return None


def _is_changed_locally(asked: Asked) -> bool:
    original, upstream, local = asked.values
    if original is MISSING and upstream is MISSING:
        return False  # to withhold nothing would only hide the collision of a local addition
    # An addition or a deletion can also collide with a local change to another field.
    collides = asked.rule in (Rule.EDIT_DELETE, Rule.DELETE_EDIT)
    return collides or local != original


KEEP_LOCAL: Final = PolicyRule(
    "--keep-local", _is_changed_locally, Then.WITHHOLD, may_read_path=False
)
"""Withholds upstream's change wherever the local value also changed."""
