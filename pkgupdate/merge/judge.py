"""The judge: who wins a unit, and what that is called.

Every decision is made here, whatever it is about: a field, a comment, an order, or a whole
resource, file, mode or package. The merge rules say what both sides did (`three_way`); then the
first of these counts that has a say:

1. a person's choice;
2. protected paths: upstream's change is withheld;
3. the scope: the same outside of it;
4. the rules of the policy, of which 2, 3 and 5 are short forms;
5. `on_conflict`, where both sides changed the unit;
6. the merge rules.
"""

from __future__ import annotations

from collections.abc import Iterator
from enum import Enum
from typing import TYPE_CHECKING, Final, NamedTuple

from pkgupdate.document.values import MISSING, MaybeValue, Missing
from pkgupdate.merge.decisions import (
    WHOLES,
    Choice,
    Decision,
    FreeValue,
    Kind,
    Place,
    Rule,
    Ruling,
    Subject,
    Then,
)
from pkgupdate.merge.policy import OnConflict, Policy
from pkgupdate.merge.policy_rules import Asked
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.three_way import Outcome, Winner
from pkgupdate.paths import Path, format_path

if TYPE_CHECKING:
    from pkgupdate.document.write.edits import Edit

_NOWHERE: Final[Sides[MaybeValue]] = Sides(MISSING, MISSING, MISSING)


class Case(NamedTuple):
    """What is decided as one: where it is, what kind of thing, and its value on each side.

    Whole files, resources and packages have a short string as value that stands for the version.
    is_secret: it is a value of a Secret.
    """

    place: Place
    path: Path = ()
    subject: Subject = Subject.VALUE
    values: Sides[MaybeValue] = _NOWHERE
    is_secret: bool = False

    @property
    def is_whole(self) -> bool:
        """Is it a file, resource or package, rather than a part of one?"""
        return self.subject in WHOLES and not self.path


class Verdict(NamedTuple):
    """What becomes of a unit."""

    case: Case
    kind: Kind
    rule: Rule
    winner: Winner | FreeValue
    ruling: Ruling | None = None

    @property
    def result(self) -> MaybeValue:
        """The value that stands in the end."""
        if isinstance(self.winner, FreeValue):
            return self.winner.value
        return self.case.values.upstream if self.winner == "upstream" else self.case.values.local

    def decision(
        self,
        *,
        result: MaybeValue | None = None,
        edits: tuple[Edit, ...] = (),
        note: str = "",
        new_path: str = "",
    ) -> Decision:
        """The decision as it is reported; `result`: what stands, if it is no side's value."""
        place, path, subject, values, _ = self.case
        return Decision(
            self.kind,
            self.rule,
            subject,
            place.file,
            place.resource,
            path,
            *values,
            self.result if result is None else result,
            edits,
            new_path,
            note,
            ruling=self.ruling,
        )


class Allowed(Enum):
    """What upstream may change at a place."""

    ALL = "everything at and below the place"
    PART = "some of what is below it"
    NOTHING = "nothing"


class Restriction(NamedTuple):
    """What upstream may change at a place, and the rule that keeps the rest out.

    ruling: the rule of the policy, if it is one.
    is_asked: do the rules of the policy have had their say?
    """

    allowed: Allowed
    rule: Rule | None = None
    ruling: Ruling | None = None
    is_asked: bool = False


UNRESTRICTED: Final = Restriction(Allowed.ALL)
ASKED: Final = Restriction(Allowed.ALL, is_asked=True)


def judge(outcome: Outcome, policy: Policy, case: Case, at: Restriction | None = None) -> Verdict:
    """Who wins a unit that a side changed. `at`: the restriction, where the caller knows it.

    A whole thing that was deleted here stays so, and upstream's change of it is `withheld`: who
    threw it out wants to hear of that, but has nothing to decide. The same goes for a value that
    local setters give.
    """
    choice = choice_for(policy, case)
    if choice is not None:
        choice = "local" if choice == "protect" else choice
        kind, rule, winner = _chosen_kind(outcome.kind, choice), Rule.CHOICE, choice
    elif ruling := at.ruling if at else None:
        return _ruled(outcome, policy, case, ruling)
    elif kept_out := _withheld_by(outcome, policy, case, at):
        return Verdict(case, Kind.WITHHELD, kept_out, "local")
    elif not (at and at.is_asked) and (ruling := ruling_on(outcome, policy, case)):
        return _ruled(outcome, policy, case, ruling)
    else:
        kind, rule, winner = outcome.kind, outcome.rule, winner_of(outcome, policy, case)
        is_kept = policy.ends_collision(in_secret=case.is_secret) is not policy.on_conflict
        rule = Rule.SECRET if is_kept and rule is Rule.EDIT_EDIT else rule
    is_gone = outcome.rule is Rule.EDIT_DELETE and case.is_whole
    is_of_setters = outcome.kind is Kind.KEPT and outcome.rule is Rule.DERIVED
    if winner == "local" and (is_gone or is_of_setters):
        kind = Kind.WITHHELD
    return Verdict(case, kind, rule, winner)


def ruling_on(outcome: Outcome, policy: Policy, case: Case) -> Ruling | None:
    """What the rules of the policy say about a unit, if they have a say in this outcome."""
    if not policy.rules or outcome.kind is Kind.AGREED:
        return None
    found = policy.ruling(Asked(case.place, case.path, case.values, outcome.rule.value))
    is_kept = outcome.kind is Kind.KEPT
    return None if is_kept and found and found.then is not Then.UPSTREAM else found


def _ruled(outcome: Outcome, policy: Policy, case: Case, ruling: Ruling) -> Verdict:
    """The verdict where a rule of the policy decides."""
    collides = outcome.kind is Kind.COLLISION
    if ruling.is_open:
        winner = winner_of(outcome, policy, case)
        return Verdict(case, Kind.COLLISION, Rule.POLICY_RULE, winner, ruling)
    if ruling.then is Then.UPSTREAM:
        kind = Kind.COLLISION if collides else Kind.APPLIED
        return Verdict(case, kind, Rule.POLICY_RULE, "upstream", ruling)
    kind = Kind.COLLISION if collides and ruling.then is Then.LOCAL else Kind.WITHHELD
    return Verdict(case, kind, Rule.POLICY_RULE, "local", ruling)


def remark(case: Case, rule: Rule, note: str, *, result: MaybeValue | None = None) -> Decision:
    """Something that is worth a word, but where there is nothing to decide: the unit stays."""
    return Verdict(case, Kind.KEPT, rule, "local").decision(result=result, note=note)


def applied_parts(
    place: Place, before: MaybeValue, after: MaybeValue, path: Path = ()
) -> Iterator[Decision]:
    """What upstream alone changed in a text that collides elsewhere; nothing if nothing did.

    path: where in the text it is, if that holds data.
    """
    if before != after:
        case = Case(place, path, values=Sides(before, after, before))
        yield Verdict(case, Kind.APPLIED, Rule.TEXT, "upstream").decision()


def restriction_at(
    policy: Policy, place: Place, path: Path, *, is_leaf: bool = False
) -> Restriction:
    """May upstream's change at `path` be taken? `is_leaf`: nothing lies below the path."""
    where = (place.resource, place.file, path)
    if policy.protected and policy.is_protected(*where):
        return Restriction(Allowed.NOTHING, Rule.PROTECTED)
    if policy.scope and not policy.in_scope(*where):
        if is_leaf or not policy.scope_below(*where):
            return Restriction(Allowed.NOTHING, Rule.SCOPE)
        return Restriction(Allowed.PART, Rule.SCOPE)
    if policy.protected and not is_leaf and policy.protects_below(*where):
        return Restriction(Allowed.PART, Rule.PROTECTED)
    return UNRESTRICTED


def takes_whole(policy: Policy, place: Place) -> bool:
    """May a new version replace one that is as it was fetched, without a look at its parts?"""
    return (
        not (policy.is_detailed(*place[:2]) or policy.rules)
        and restriction_at(policy, place, ()).allowed is not Allowed.PART
    )


def _withheld_by(
    outcome: Outcome, policy: Policy, case: Case, at: Restriction | None
) -> Rule | None:
    """What keeps upstream's change out, if anything does.

    The deletion of a whole thing would take along what is protected in it.
    """
    if outcome.kind not in (Kind.APPLIED, Kind.COLLISION):
        return None
    is_deletion = case.is_whole and isinstance(case.values.upstream, Missing)
    found = at or restriction_at(policy, case.place, case.path, is_leaf=not is_deletion)
    return found.rule if found.allowed is Allowed.NOTHING or (is_deletion and found.rule) else None


def _chosen_kind(kind: Kind, choice: Choice) -> Kind:
    """What became of a unit that one side changed, after a person chose the other side."""
    if kind is Kind.APPLIED and choice == "local":
        return Kind.WITHHELD
    return Kind.APPLIED if kind is Kind.KEPT and choice == "upstream" else kind


def winner_of(outcome: Outcome, policy: Policy, case: Case) -> Winner:
    """Who wins by the rules and by how collisions end."""
    if outcome.kind is not Kind.COLLISION:
        return outcome.winner
    on_conflict = policy.ends_collision(in_secret=case.is_secret)
    if on_conflict is not OnConflict.RULES:
        return "upstream" if on_conflict is OnConflict.UPSTREAM else "local"
    if case.subject is Subject.VALUE and not policy.refinements.spares_edits:
        return "upstream"
    return outcome.winner


def choice_for(policy: Policy, case: Case) -> Choice | None:
    """What a person chose for the unit."""
    if not policy.choices:
        return None
    place, path, subject, *_ = case
    return policy.choices.get((place.file, place.resource, format_path(path), subject.value))
