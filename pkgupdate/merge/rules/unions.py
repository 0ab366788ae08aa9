"""Fields that exclude each other: one unit, because a mixture would be invalid.

A change on one side needs no care (the merge deletes one field and adds the other). If both sides
changed such fields and end with different ones, the whole group collides: the outcome is one side's
choice, never both fields and never none that nobody wanted. So does a group of which a side has
several fields (name and tag of an image), unless the sides differ in only one. Where a field `type`
tells the alternatives apart, the side that alone changed it wins.

Lists of a rule for access exclude each other if each side adds to another one: together, a verb
that is new here and a resource that is new there would allow what nobody granted.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Set
from functools import cache
from itertools import chain
from typing import Final, NamedTuple

from pkgupdate import profiles
from pkgupdate.document.values import MISSING, MaybeValue, Value, key_text
from pkgupdate.document.write.edits import (
    Content,
    DeleteEntry,
    Edit,
    FromData,
    InsertEntry,
    SetValue,
)
from pkgupdate.merge.decisions import FreeValue, Kind, Rule
from pkgupdate.merge.judge import ASKED, Restriction
from pkgupdate.merge.match.cli_flags import has_script
from pkgupdate.merge.match.maps import Fields
from pkgupdate.merge.record import Record
from pkgupdate.merge.rules.images import fields_of_one_image
from pkgupdate.merge.rules.partial_policy import allowed_part
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.slots import Slot, collection_in
from pkgupdate.merge.three_way import Outcome, Winner, contested, decide, includes
from pkgupdate.paths import Path
from pkgupdate.schema import Schema


class Group(NamedTuple):
    """Alternatives of which an object has one.

    besides: every field is one, except these.
    default_type: the field `type` tells which one it is, and this is meant where it is missing.
    is_one: the fields do not exclude each other, but make one thing together.
    winner: the side that has the right ones if both changed some.
    about: what the fields are about; with it, they collide also if upstream alone changed them.
    result: what stands if the winner does, where that is no side's value.
    """

    fields: frozenset[str] = frozenset()
    besides: frozenset[str] = frozenset()
    default_type: str | None = None
    is_one: bool = False
    winner: Winner | None = None
    about: str = ""
    result: Mapping[Value, Value] | None = None

    def has(self, key: Value) -> bool:
        """Is the field one of the alternatives?"""
        return key not in self.besides if self.besides else key in self.fields


FUNCTION: Final = "KptFunction"
"""Type name of a function in a Kptfile's pipeline."""


@cache
def unions_of(type_name: str) -> tuple[Group, ...]:
    """Return the field groups that the profile declares for a type."""
    return tuple(
        Group(
            frozenset(row.get("fields", ())),
            frozenset(row.get("except", ())),
            row.get("default_type"),
            row.get("together", False),
        )
        for row in profiles.rows("merge_rules", "union")
        if type_name in row["types"]
    )


def merge_exclusive(
    record: Record, fields: Fields, path: Path, schema: Schema, as_fetched: Set[Path] = frozenset()
) -> set[Value]:
    """Decide the groups on which the sides part ways; returns the keys that this decides.

    as_fetched: fields whose local edits are merged elsewhere; upstream's alternative is taken.
    """
    decided: set[Value] = set()
    if not record.policy.refinements.joins_alternatives:
        return decided
    for group in _groups(fields, schema):
        parts = Sides(*({k: v for k, v in data.items() if group.has(k)} for data in fields.data))
        if (proposal := _propose(group, parts)) is None:
            continue
        outcome, note = proposal
        if any((*path, key_text(key)) in as_fetched for key in parts.local):
            outcome = Outcome(Kind.APPLIED, Rule.DERIVED, "upstream")
            note = "the values of the setters go there, too"
        values: Sides[MaybeValue] = parts.map(lambda part: part or MISSING)
        restriction = _restriction_at(record, values, path, schema)
        verdict = record.judge(outcome, record.case(path, values), restriction)
        result, is_free = verdict.result, isinstance(verdict.winner, FreeValue)
        if group.result is not None and verdict.winner == group.winner:
            result, is_free = dict(group.result), True
        record.add(verdict, _edits(fields, group, result, is_free), result=result, note=note)
        decided.update(filter(group.has, fields.keys))
    return decided


def _groups(fields: Fields, schema: Schema) -> tuple[Group, ...]:
    if widened := _widened(fields.data):
        return (Group(widened, is_one=True, about="one rule"),)
    runs_scripts = {has_script([*_words_of(data)]) for data in fields.data[1:]}
    command = frozenset(profiles.names("merge_rules", "command_line"))
    # A shell script and the flags of a program cannot be mixed.
    program = (Group(command, is_one=True),) if len(runs_scripts) > 1 else ()
    if schema.shape == "struct":
        return program + unions_of(schema.type_name)
    return program + tuple(
        Group(present, is_one=True, winner=winner, about=about, result=result)
        for names, winner, about, result in fields_of_one_image(fields.data)
        if (present := names.intersection(fields.keys)) and (len(present) > 1 or winner or about)
    )


def _words_of(container: dict[Value, Value]) -> Iterator[Value]:
    """What a container runs, word by word."""
    for name in profiles.names("merge_rules", "command_line"):
        words = container.get(name)
        yield from words if isinstance(words, list) else ()


def _widened(maps: Sides[dict[Value, Value]]) -> frozenset[str]:
    """The lists of an RBAC rule to which the sides added, if each of them did to another one."""
    original, upstream, local = maps
    if "verbs" not in original:
        return frozenset()
    lists = profiles.names("merge_rules", "rbac_list")
    theirs, ours = (
        {name for name in lists if _allows_more(*(m.get(name) for m in (side, original, other)))}
        for side, other in ((upstream, local), (local, upstream))
    )
    is_mixed = theirs and ours and len(theirs | ours) > 1
    return frozenset(theirs | ours) if is_mixed else frozenset()


def _allows_more(new: Value | None, *others: Value | None) -> bool:
    """Does a list allow more than the others, and not just to read? Without items, it does."""
    known: list[Value] = [*profiles.names("merge_rules", "read_verb")]
    for other in others:
        if not isinstance(other, list) or not other:
            return False
        known += other
    items = new if isinstance(new, list) else []
    return "*" not in known and (not items or any(item not in known for item in items))


def _propose(group: Group, parts: Sides[dict[Value, Value]]) -> tuple[Outcome, str] | None:
    """Return the outcome and note for a group; None if its fields can be merged one by one."""
    is_typed = group.default_type is not None
    types = parts.map(lambda part: key_text(part.get("type", group.default_type or "")))
    if types.upstream == types.local if is_typed else _can_mix(group, parts):
        return None
    outcome = decide(*(part or MISSING for part in parts))
    colliding = (Kind.COLLISION, Kind.APPLIED) if group.about else (Kind.COLLISION,)
    if outcome is None or outcome.kind not in colliding:
        return None
    is_retyped_locally = is_typed and types.upstream == types.original
    outcome = contested(Rule.EXCLUSIVE, "local" if is_retyped_locally else outcome.winner)
    if group.winner:
        kind = Kind.KEPT if group.winner == "local" else Kind.APPLIED
        outcome = Outcome(kind, Rule.IMAGE_PARTS, group.winner)
    names = types.map(lambda name: [name] if name else []) if is_typed else parts.map(_names)
    listed = dict.fromkeys(chain(names.original, names.local, names.upstream))
    note = (" and " if group.is_one else " vs ").join(listed)
    return outcome, f"{note} of {group.about}" if group.about else note


def _can_mix(group: Group, parts: Sides[dict[Value, Value]]) -> bool:
    """Return whether a merge by field is certain to give one side's version of the group."""
    _, upstream, local = parts
    is_close = upstream.keys() == local.keys() and sum(upstream[k] != local[k] for k in local) < 2
    return not group.about and (_holds_the_other(parts) or (is_close and not group.winner))


def _holds_the_other(parts: Sides[dict[Value, Value]]) -> bool:
    """Did one side do all that the other one did, and more (pin a tag that is new on both)?"""
    keys = {key for part in parts for key in part}
    original, upstream, local = parts.map(lambda part: [part.get(key, MISSING) for key in keys])
    return bool(parts.upstream and parts.local) and (
        includes(original, upstream, local) or includes(original, local, upstream)
    )


def _restriction_at(
    record: Record, values: Sides[MaybeValue], path: Path, schema: Schema
) -> Restriction:
    """A unit of which a part is closed to upstream is closed as a whole."""
    for value in (values.upstream, values.local):
        _, withheld = allowed_part(record, value, path, schema, lambda _: values)
        if withheld:
            return withheld[0].restriction
    return ASKED


def _edits(fields: Fields, group: Group, result: MaybeValue, is_free: bool) -> tuple[Edit, ...]:
    """The edits that give the local map these fields of the group. is_free: a person wrote them."""
    wanted = result if isinstance(result, dict) else {}
    edits: list[Edit] = []
    for key in dict.fromkeys((*fields.keys, *wanted)):
        is_other = key in fields.keys and not group.has(key)
        if is_other or fields.values(key).local == wanted.get(key, MISSING):
            continue
        _, upstream, local = fields.slots(key)
        content: Content = FromData(wanted.get(key, ""))
        if isinstance(upstream, Slot) and not is_free:
            content = upstream.content()
        if isinstance(local, Slot) and local.collection is not None:
            place = local.collection, local.position
            edits.append(SetValue(*place, content) if key in wanted else DeleteEntry(*place))
        elif isinstance(upstream, Slot):
            if (insertion_point := fields.insertion_point(key)) is not None:
                edits.append(insertion_point.insert(content))
        elif isinstance(fields.sides.local, Slot):  # neither side has it now
            into = collection_in(fields.sides.local)
            edits.append(InsertEntry(into, len(into.entries) - 1, key, content))
    return tuple(edits)


def _names(part: dict[Value, Value]) -> list[str]:
    return [key_text(key) for key in part]
