"""Decide a group of fields together when a mixture of both sides would be invalid or unsafe.

Groups are Kubernetes unions (`value` and `valueFrom`), split image references, and RBAC lists: a
local new verb and an upstream new resource would grant what neither side did. If `type` selects the
alternative, the only side that changed `type` wins.
"""

from collections.abc import Callable, Iterator, Mapping, Set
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
from pkgupdate.field_paths import Path
from pkgupdate.merge.decisions import FreeValue, Kind, Rule
from pkgupdate.merge.judge import ASKED, Restriction
from pkgupdate.merge.match.cli_flags import has_shell_script
from pkgupdate.merge.match.maps import Fields
from pkgupdate.merge.policy import OnConflict, Policy
from pkgupdate.merge.record import Record
from pkgupdate.merge.rules.images import image_field_groups, merge_function_image, whole_image
from pkgupdate.merge.rules.partial_policy import split_by_policy
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.slots import Slot, slot_collection
from pkgupdate.merge.three_way import (
    Outcome,
    Winner,
    decide_three_way,
    forced_collision,
    includes_changes,
)
from pkgupdate.references.image_ref import parse_image
from pkgupdate.schema import Schema


class FieldGroup(NamedTuple):
    """Fields that come from one side. `merge_rules.toml` describes the first four attributes.

    winner: the side to take without a collision.
    about: what the fields describe. If set, even an upstream-only change collides.
    result: the value to write in place of upstream's.
    proposal: the value to write if the default rules, and no policy or answer, end the collision.
    default: the side that the rules let win a collision, if not the usual one.
    """

    fields: frozenset[str] = frozenset()
    excluded: frozenset[str] = frozenset()
    default_type: str | None = None
    together: bool = False
    winner: Winner | None = None
    about: str = ""
    result: Mapping[Value, Value] | None = None
    proposal: Mapping[Value, Value] | None = None
    default: Winner | None = None

    def has_field(self, key: Value) -> bool:
        """Return whether the field belongs to the group."""
        return key not in self.excluded if self.excluded else key in self.fields

    def values_in(self, fields: Fields) -> Sides[dict[Value, Value]]:
        """Return each side's values of the group's fields."""
        return fields.data.map(lambda data: {k: v for k, v in data.items() if self.has_field(k)})


FUNCTION: Final = "KptFunction"
"""Type name of a function in a Kptfile's pipeline."""


@cache
def exclusive_field_groups(type_name: str) -> tuple[FieldGroup, ...]:
    """Return the field groups that the profile declares for a type."""
    return tuple(
        FieldGroup(
            frozenset(row.get("fields", ())),
            frozenset(row.get("except", ())),
            row.get("default_type"),
            row.get("together", False),
        )
        for row in profiles.rows("merge_rules", "union")
        if type_name in row["types"]
    )


def merge_exclusive_fields(
    record: Record,
    fields: Fields,
    path: Path,
    schema: Schema,
    outcome_alone: Callable[[str], Outcome | None],
    as_fetched: Set[Path] = frozenset(),
) -> set[Value]:
    """Decide the groups in which the sides diverge, and return their keys.

    outcome_alone: returns what the value rules make of one field, outside any group.
    as_fetched: fields whose local edits are merged elsewhere, so upstream's alternative wins.
    """
    decided: set[Value] = set()
    if not record.policy.refinements.joins_alternatives:
        return decided
    groups = _field_groups(fields, schema, keeps_mirror=not record.policy.merges_branches)
    if schema.shape != "struct" and schema.type_name != FUNCTION:
        groups = _join_name_to_colliding_version(groups, fields, record.policy, outcome_alone)
    if own := record.policy.own_images.get((record.place.file, path)):
        others = (group for group in groups if not group.fields & own)
        groups = (*others, FieldGroup(own, together=True))
    for group in groups:
        parts = group.values_in(fields)
        if (proposal := _field_group_outcome(group, parts)) is None:
            continue
        outcome, note = proposal
        if any((*path, key_text(key)) in as_fetched for key in parts.local):
            outcome = Outcome(Kind.APPLIED, Rule.DERIVED, "upstream")
            note = "the local setter values move with it"
        values: Sides[MaybeValue] = parts.map(lambda part: part or MISSING)
        restriction = _field_group_restriction(record, values, path, schema)
        verdict = record.pick_winner(outcome, record.make_case(path, values), restriction)
        result, is_custom = verdict.result, isinstance(verdict.winner, FreeValue)
        if group.result is not None and verdict.winner == "upstream":
            result, is_custom = dict(group.result), True
        elif group.proposal and verdict.winner == "upstream" and _is_left_to_rules(record, path):
            result, is_custom = dict(group.proposal), True
        edits = _field_group_edits(fields, group, result, is_custom)
        side_results = None if group.result is None else (dict(group.result), values.local)
        record.add_verdict(verdict, edits, result=result, note=note, side_results=side_results)
        decided.update(filter(group.has_field, fields.keys))
    return decided


def _is_left_to_rules(record: Record, path: Path) -> bool:
    return record.policy.on_conflict is OnConflict.RULES and record.user_choice(path) is None


def _field_groups(fields: Fields, schema: Schema, *, keeps_mirror: bool) -> tuple[FieldGroup, ...]:
    if widened := _widened_rbac_lists(fields.data):
        return (FieldGroup(widened, together=True, about="one rule"),)
    runs_scripts = {has_shell_script([*_command_line(data)]) for data in fields.data[1:]}
    command = frozenset(profiles.names("merge_rules", "command_line"))
    # A shell script and the flags of a program cannot be mixed.
    program = (FieldGroup(command, together=True),) if len(runs_scripts) > 1 else ()
    if schema.type_name == FUNCTION:
        return tuple(
            _join_tag_to_image(group, fields.data, keeps_mirror=keeps_mirror)
            for group in exclusive_field_groups(FUNCTION)
        )
    if schema.shape == "struct":
        return program + exclusive_field_groups(schema.type_name)
    image_groups = image_field_groups(fields.data, keeps_mirror=keeps_mirror)
    return program + tuple(
        FieldGroup(
            present, together=True, winner=winner, about=about, result=result, proposal=proposal
        )
        for names, winner, about, result, proposal in image_groups
        if (present := names.intersection(fields.keys)) and (len(present) > 1 or winner or about)
    )


def _join_name_to_colliding_version(
    groups: tuple[FieldGroup, ...],
    fields: Fields,
    policy: Policy,
    outcome_alone: Callable[[str], Outcome | None],
) -> tuple[FieldGroup, ...]:
    """Decide a split image whole if its version collides, so that a tag keeps its repository."""
    image = whole_image(fields.data, keeps_mirror=not policy.merges_branches)
    if image is None:
        return groups
    version = FieldGroup(image.version_fields)
    grouped = [group for group in groups if group.fields & version.fields]
    proposals = (_field_group_outcome(group, group.values_in(fields)) for group in grouped)
    outcomes: list[Outcome | None] = [outcome for outcome, _ in filter(None, proposals)]
    outcomes = outcomes or [outcome_alone(key) for key in sorted(version.fields)]
    collision = next((o for o in outcomes if o and o.kind is Kind.COLLISION), None)
    if collision is None or any(group.about for group in grouped):  # that has the name already
        return groups
    if policy.prefer_newer:
        from pkgupdate.merge.versions import compare_versions, is_same_image

        if is_same_image(*image.names[1:]) and compare_versions(*version.values_in(fields)[1:]):
            return groups
    keys = image.name_fields | image.version_fields
    whole = FieldGroup(keys, together=True, result=image.result, default=collision.winner)
    return (*(group for group in groups if not group.fields & keys), whole)


def _join_tag_to_image(
    group: FieldGroup, functions: Sides[dict[Value, Value]], *, keeps_mirror: bool
) -> FieldGroup:
    """Join `tag` to `image` if a side changed the version in `image`, which `tag` overrides."""
    versions = {image.version for f in functions if (image := parse_image(f.get("image")))}
    if group.has_field("image") and len(versions) > 1 and any("tag" in f for f in functions):
        merged = merge_function_image(functions, keeps_mirror=keeps_mirror)
        return FieldGroup(
            group.fields | {"tag"}, together=True, winner=merged.winner, result=merged.result
        )
    return group


def _command_line(container: dict[Value, Value]) -> Iterator[Value]:
    """Yield a container's command and arguments."""
    for name in profiles.names("merge_rules", "command_line"):
        words = container.get(name)
        yield from words if isinstance(words, list) else ()


def _widened_rbac_lists(maps: Sides[dict[Value, Value]]) -> frozenset[str]:
    """Return the widened lists of an RBAC rule, if the two sides widened different lists."""
    original, upstream, local = maps
    if "verbs" not in original:
        return frozenset()
    lists = profiles.names("merge_rules", "rbac_list")
    theirs, ours = (
        {
            name
            for name in lists
            if _grants_more_access(*(m.get(name) for m in (side, original, other)))
        }
        for side, other in ((upstream, local), (local, upstream))
    )
    is_mixed = theirs and ours and len(theirs | ours) > 1
    return frozenset(theirs | ours) if is_mixed else frozenset()


def _grants_more_access(new: Value | None, *others: Value | None) -> bool:
    """Return whether a list grants more than the others, beyond reading. Empty grants all."""
    known: list[Value] = [*profiles.names("merge_rules", "read_verb")]
    for other in others:
        if not isinstance(other, list) or not other:
            return False
        known += other
    items = new if isinstance(new, list) else []
    return "*" not in known and (not items or any(item not in known for item in items))


def _field_group_outcome(
    group: FieldGroup, parts: Sides[dict[Value, Value]]
) -> tuple[Outcome, str] | None:
    """Return the outcome and note for a group; None if its fields can be merged one by one."""
    is_typed = group.default_type is not None
    types = parts.map(lambda part: key_text(part.get("type", group.default_type or "")))
    if types.upstream == types.local if is_typed else _can_merge_by_field(group, parts):
        return None
    outcome = decide_three_way(*(part or MISSING for part in parts))
    colliding = (Kind.COLLISION, Kind.APPLIED) if group.about else (Kind.COLLISION,)
    if outcome is None or outcome.kind not in colliding:
        return None
    is_retyped_locally = is_typed and types.upstream == types.original
    winner = "local" if is_retyped_locally else group.default or outcome.winner
    outcome = forced_collision(Rule.EXCLUSIVE, winner)
    if group.winner:
        kind = Kind.KEPT if group.winner == "local" else Kind.APPLIED
        outcome = Outcome(kind, Rule.IMAGE_PARTS, group.winner)
    names = types.map(lambda name: [name] if name else []) if is_typed else parts.map(_field_names)
    listed = dict.fromkeys(chain(names.original, names.local, names.upstream))
    note = (" and " if group.together else " vs ").join(listed)
    return outcome, f"{note} of {group.about}" if group.about else note


def _can_merge_by_field(group: FieldGroup, parts: Sides[dict[Value, Value]]) -> bool:
    """Return whether a merge by field is certain to give one side's version of the group."""
    _, upstream, local = parts
    is_close = upstream.keys() == local.keys() and sum(upstream[k] != local[k] for k in local) < 2
    return not group.about and (_one_side_has_all_changes(parts) or (is_close and not group.winner))


def _one_side_has_all_changes(parts: Sides[dict[Value, Value]]) -> bool:
    """Return whether one side made all of the other side's changes."""
    keys = {key for part in parts for key in part}
    original, upstream, local = parts.map(lambda part: [part.get(key, MISSING) for key in keys])
    return bool(parts.upstream and parts.local) and (
        includes_changes(original, upstream, local) or includes_changes(original, local, upstream)
    )


def _field_group_restriction(
    record: Record, values: Sides[MaybeValue], path: Path, schema: Schema
) -> Restriction:
    """Withhold the entire group if the policy withholds any part of it."""
    for value in (values.upstream, values.local):
        _, withheld = split_by_policy(record, value, path, schema, lambda _: values)
        if withheld:
            return withheld[0].restriction
    return ASKED


def _field_group_edits(
    fields: Fields, group: FieldGroup, result: MaybeValue, is_custom: bool
) -> tuple[Edit, ...]:
    """Return the edits that set the group's local fields to `result`."""
    wanted = result if isinstance(result, dict) else {}
    edits: list[Edit] = []
    for key in dict.fromkeys((*fields.keys, *wanted)):
        is_other = key in fields.keys and not group.has_field(key)
        if is_other or fields.values_by_side(key).local == wanted.get(key, MISSING):
            continue
        _, upstream, local = fields.slots_by_side(key)
        content: Content = FromData(wanted.get(key, ""))
        is_upstreams = not is_custom or fields.values_by_side(key).upstream == wanted.get(key)
        if isinstance(upstream, Slot) and is_upstreams:
            content = upstream.as_edit_content()
        if isinstance(local, Slot) and local.collection is not None:
            place = local.collection, local.position
            edits.append(SetValue(*place, content) if key in wanted else DeleteEntry(*place))
        elif isinstance(upstream, Slot):
            if (insertion_point := fields.insertion_point(key)) is not None:
                edits.append(insertion_point.insert_edit(content))
        elif isinstance(fields.sides.local, Slot):  # neither side has it now
            into = slot_collection(fields.sides.local)
            edits.append(InsertEntry(into, len(into.entries) - 1, key, content))
    return tuple(edits)


def _field_names(part: dict[Value, Value]) -> list[str]:
    return [key_text(key) for key in part]
