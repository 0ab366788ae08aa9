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
from itertools import chain
from typing import TYPE_CHECKING, Final, NamedTuple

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
from pkgupdate.merge.policy import OnConflict, Policy
from pkgupdate.merge.record import Record
from pkgupdate.merge.rules.images import fields_of_one_image
from pkgupdate.merge.rules.partial_policy import allowed_part
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.slots import Slot, collection_in
from pkgupdate.merge.three_way import Outcome, Winner, decide, includes
from pkgupdate.paths import Path
from pkgupdate.schema import Schema

if TYPE_CHECKING:
    from pkgupdate.document.document import Document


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


def _one_of(*fields: str) -> Group:
    return Group(fields=frozenset(fields))


def _by_type(*fields: str, default: str = "") -> Group:
    return Group(fields=frozenset({"type", *fields}), default_type=default)


FUNCTION: Final = "KptFunction"
"""Type name of a function in a Kptfile's pipeline."""

_CONDITION: Final = Group(frozenset({"operator", "value", "values"}), is_one=True)
"""`Exists` has no value."""
_ROLLOUT: Final = (_by_type("rollingUpdate", default="RollingUpdate"),)

GROUPS: Final[dict[str, tuple[Group, ...]]] = {
    "AppArmorProfile": (_by_type("localhostProfile"),),
    "DaemonSetUpdateStrategy": _ROLLOUT,
    "DeploymentStrategy": _ROLLOUT,
    "EnvFromSource": (_one_of("configMapRef", "secretRef"),),
    "EnvVar": (_one_of("value", "valueFrom"),),
    "EnvVarSource": (
        _one_of("configMapKeyRef", "fieldRef", "fileKeyRef", "resourceFieldRef", "secretKeyRef"),
    ),
    "IngressBackend": (_one_of("resource", "service"),),
    "LabelSelectorRequirement": (_CONDITION,),
    "LifecycleHandler": (_one_of("exec", "httpGet", "sleep", "tcpSocket"),),
    "MetricTarget": (_by_type("averageUtilization", "averageValue", "value"),),
    "NodeSelectorRequirement": (_CONDITION,),
    "PodDisruptionBudgetSpec": (_one_of("maxUnavailable", "minAvailable"),),
    "Probe": (_one_of("exec", "grpc", "httpGet", "tcpSocket"),),
    "RoleRef": (Group(frozenset({"kind", "name"}), is_one=True),),
    "SeccompProfile": (_by_type("localhostProfile"),),
    "ServiceBackendPort": (_one_of("name", "number"),),
    "StatefulSetUpdateStrategy": _ROLLOUT,
    "Toleration": (_CONDITION,),
    "Volume": (Group(besides=frozenset({"name"})),),
    "WebhookClientConfig": (_one_of("service", "url"),),
    FUNCTION: (_one_of("configMap", "configPath"), _one_of("image", "exec")),
}
"""The unions of Kubernetes' core types (API reference: "one and only one of the following") and of
Kptfile functions, by the name of the struct. Kind and name of a role mean nothing apart, either."""

_ACCESS: Final = ("resources", "resourceNames", "nonResourceURLs", "verbs")
"""The lists of an RBAC rule: each item of one holds for each of the others."""
_READING: Final = ("get", "list", "watch")
_PROGRAM: Final = ("command", "args")
"""What a container runs. Options of a program say nothing to a shell, nor a script to that."""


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
        if _merge_group(record, fields, path, schema, group, as_fetched):
            decided |= {key for key in fields.keys if group.has(key)}
    return decided


def hiding_places(documents: Sides[Document | None], policy: Policy) -> frozenset[Path]:
    """Where upstream's placeholder would hide the value that a Secret has here.

    Kubernetes takes a key of `stringData` before the same one of `data`.
    """
    is_local_kept = policy.ends_collision(in_secret=True) is OnConflict.LOCAL
    if not is_local_kept or not documents.local or not documents.upstream:
        return frozenset()
    data = documents.map(lambda document: _keys_in(document, "data"))
    texts = documents.map(lambda document: _keys_in(document, "stringData"))
    return frozenset(
        ("stringData", key_text(key))
        for key in (data.local.keys() & texts.upstream.keys()) - texts.local.keys()
        if data.local[key] != data.original.get(key)
    )


def _keys_in(document: Document | None, name: str) -> dict[Value, Value]:
    """A map at the top of a Secret; empty if there is none."""
    data = document.data if document else None
    found = data.get(name) if isinstance(data, dict) and data.get("kind") == "Secret" else None
    return found if isinstance(found, dict) else {}


def _groups(fields: Fields, schema: Schema) -> tuple[Group, ...]:
    if widened := _widened(fields.data):
        return (Group(widened, is_one=True, about="one rule"),)
    runs_scripts = {has_script([*_words_of(data)]) for data in fields.data[1:]}
    program = (Group(frozenset(_PROGRAM), is_one=True),) if len(runs_scripts) > 1 else ()
    if schema.shape == "struct":
        return program + GROUPS.get(schema.type_name, ())
    return program + tuple(
        Group(present, is_one=True, winner=winner, about=about, result=result)
        for names, winner, about, result in fields_of_one_image(fields.data)
        if (present := names.intersection(fields.keys)) and (len(present) > 1 or winner or about)
    )


def _words_of(container: dict[Value, Value]) -> Iterator[Value]:
    """What a container runs, word by word."""
    for name in _PROGRAM:
        words = container.get(name)
        yield from words if isinstance(words, list) else ()


def _widened(maps: Sides[dict[Value, Value]]) -> frozenset[str]:
    """The lists of an RBAC rule to which the sides added, if each of them did to another one."""
    original, upstream, local = maps
    if "verbs" not in original:
        return frozenset()
    theirs, ours = (
        {name for name in _ACCESS if _allows_more(*(m.get(name) for m in (side, original, other)))}
        for side, other in ((upstream, local), (local, upstream))
    )
    is_mixed = theirs and ours and len(theirs | ours) > 1
    return frozenset(theirs | ours) if is_mixed else frozenset()


def _allows_more(new: Value | None, *others: Value | None) -> bool:
    """Does a list allow more than the others, and not just to read? Without items, it does."""
    known: list[Value] = [*_READING]
    for other in others:
        if not isinstance(other, list) or not other:
            return False
        known += other
    items = new if isinstance(new, list) else []
    return "*" not in known and (not items or any(item not in known for item in items))


def _merge_group(
    record: Record,
    fields: Fields,
    path: Path,
    schema: Schema,
    group: Group,
    as_fetched: Set[Path],
) -> bool:
    parts = fields.data.map(lambda data: {k: v for k, v in data.items() if group.has(k)})
    is_typed = group.default_type is not None
    types = parts.map(lambda part: key_text(part.get("type", group.default_type or "")))
    if is_typed:
        if types.upstream == types.local:
            return False
    elif not group.about and (
        _holds_the_other(parts)
        or (
            not group.winner
            and parts.upstream.keys() == parts.local.keys()
            and not _differ_in_several(parts)
        )
    ):
        return False
    values: Sides[MaybeValue] = parts.map(lambda part: part or MISSING)
    outcome = decide(*values)
    if group.about and outcome and outcome.kind is Kind.APPLIED:
        outcome = outcome._replace(kind=Kind.COLLISION)
    if outcome is None or outcome.kind is not Kind.COLLISION:
        return False
    outcome = outcome._replace(rule=Rule.EXCLUSIVE)
    if group.winner:
        kind = Kind.KEPT if group.winner == "local" else Kind.APPLIED
        outcome = Outcome(kind, Rule.IMAGE_PARTS, group.winner)
    if is_typed and types.upstream == types.original:
        outcome = outcome._replace(winner="local")
    names = types.map(lambda name: [name] if name else []) if is_typed else parts.map(_names)
    note = (" and " if group.is_one else " vs ").join(
        dict.fromkeys(chain(names.original, names.local, names.upstream))
    ) + f" of {group.about}" * bool(group.about)
    if any((*path, key_text(key)) in as_fetched for key in parts.local):
        outcome = Outcome(Kind.APPLIED, Rule.DERIVED, "upstream")
        note = "the values of the setters go there, too"
    at = _restriction_at(record, values, path, schema)
    verdict = record.judge(outcome, record.case(path, values), at)
    is_free = isinstance(verdict.winner, FreeValue)
    result = verdict.result
    if group.result is not None and verdict.winner == group.winner:
        result, is_free = dict(group.result), True
    record.add(verdict, _edits(fields, group, result, is_free), result=result, note=note)
    return True


def _differ_in_several(parts: Sides[dict[Value, Value]]) -> bool:
    """Would a mixture have fields of both sides (the digest of one beside the tag of the other)?"""
    return sum(value != parts.local[key] for key, value in parts.upstream.items()) > 1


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
