"""Word the change of one value: a field, a flag, a variable, or a line of a text."""

from collections.abc import Iterator, Sequence
from itertools import groupby
from typing import Final

from pkgupdate.document.values import MISSING, MaybeValue, Missing, Value, key_text
from pkgupdate.field_paths import Keyed
from pkgupdate.merge.decisions import Decision, Subject
from pkgupdate.report.brief import (
    ADDED,
    CHANGED,
    DELETED,
    Change,
    flow_value,
    short_field_name,
    shown_value,
    value_list_name,
    value_text,
    variable_name,
)
from pkgupdate.report.display import cut_around_difference
from pkgupdate.report.entries import Entry, Topic
from pkgupdate.report.essentials import essential_part, is_essential, is_essential_as_a_whole
from pkgupdate.report.message import COMMENTS
from pkgupdate.report.notation import Notation, Phrase
from pkgupdate.secrets.printable import redact
from pkgupdate.util.listing import abbreviate_names
from pkgupdate.util.prefixes import common_prefix_length
from pkgupdate.util.regex import regex

_FLAG_WIDTH: Final = 160
_NEW_VALUE_WIDTH: Final = 100
_WHOLE_WIDTH: Final = 400
"""Even an essential value has a limit, since it may be a certificate or a script."""
_MIN_FOLDED: Final = 3
_MAX_FOLDED: Final = 20
_FLAG: Final = regex(r"--[^=\s]*[= ]")
_KEY_SOURCES: Final = {"configMapKeyRef": "ConfigMap", "secretKeyRef": "Secret"}


def sign_text(sign: str, notation: Notation) -> str:
    """Return what stands before an added or removed thing."""
    return {ADDED: "+ ", DELETED: f"{notation.minus} ", CHANGED: ""}[sign]


def line_phrase(change: Change, notation: Notation) -> Phrase:
    """Put the field in the head, so that the lines of one text name it once."""
    head = f"{sign_text(change.sign, notation)}{notation.text(change.what)} "
    return Phrase(head, _values(change, notation))


def flag_phrase(flag: Change, list_name: str, topic: Topic, notation: Notation) -> Phrase:
    """Word an item of a list. A flag needs no name of the list, so that equal flags fold."""
    sign = _sign_in(topic, flag.sign, notation)
    is_flag = (flag.old or flag.new).startswith("--")
    name = flag.container if is_flag else list_name
    head = f"{sign}{notation.text(name)} " if name else sign
    if notation.shows_what_runs:
        notation = notation._replace(values_width=_FLAG_WIDTH)
    return Phrase(head, _values(flag, notation))


def variable_phrases(entry: Entry, notation: Notation) -> Iterator[Phrase]:
    """Yield a phrase for each environment variable that an entry adds or removes as a whole."""
    head = f"{_sign_in(entry.topic, entry.change.sign, notation)}env "
    for variable in _variables(entry.decision):
        # In a secret value, even the name is hidden, but the path has it.
        name = variable_name(entry.decision) or redact(key_text(variable["name"]))
        value = _variable_value(variable, notation)
        yield Phrase(head, f"{notation.code(name)} {value}".rstrip())


def _variables(decision: Decision) -> list[dict[Value, Value]]:
    sides = [side for side in (decision.local, decision.result) if not isinstance(side, Missing)]
    if len(sides) != 1 or decision.subject is not Subject.VALUE:
        return []
    if decision.path[-1:] == ("env",) and isinstance(sides[0], list):
        items = sides[0]
    else:
        items = sides if variable_name(decision) else []
    variables = [item for item in items if isinstance(item, dict) and "name" in item]
    return variables if len(variables) == len(items) else []


def _variable_value(variable: dict[Value, Value], notation: Notation) -> str:
    """``info`` or ``from Secret db``. A ConfigMap's key mostly just repeats the variable's name."""
    source = variable.get("valueFrom")
    for field, kind in _KEY_SOURCES.items():
        reference = source.get(field) if isinstance(source, dict) else None
        if not isinstance(reference, dict):
            continue
        name, key = (redact(key_text(reference.get(part, ""))) for part in ("name", "key"))
        if notation.shows_all_values:
            return f"from {kind} {notation.code(f'{name}[{key}]')}"
        return f"from {kind} {notation.code(name)}" if kind == "Secret" else ""
    value = variable.get("value", MISSING if source is None else source)
    if isinstance(value, Missing):
        return ""
    return _values(Change(ADDED, "", "", flow_value(value)), notation)


def field_phrase(entry: Entry, notation: Notation) -> Phrase:
    """Word a change that has no wording of its own."""
    topic, _, change, decision, _ = entry
    if decision.subject in COMMENTS:
        field = short_field_name(decision)
        return Phrase("the comment on ", notation.code(field)) if field else Phrase("", "a comment")
    if change.is_counted:
        return Phrase("", f"{notation.code(change.what)} changes in many lines")
    if change.sign == DELETED and isinstance(decision.local, dict | list):
        change = change._replace(old=value_text(decision, decision.local))
    if (change.old or change.new) and (list_name := value_list_name(decision)):
        return flag_phrase(change, list_name, topic, notation)
    sign = _sign_in(topic, change.sign, notation)
    if change.sign == CHANGED:
        values = _values(change, notation)
    else:
        values = _whole_value(entry._replace(change=change), notation)
    if decision.path[:-1] == ("data",) and not decision.text:
        return Phrase(sign, f"{notation.code(redact(str(decision.path[-1])))} {values}".rstrip())
    if variable := variable_name(decision):
        return Phrase(f"{sign}env ", f"{notation.code(variable)} {values}".rstrip())
    if not values:
        return Phrase(sign, notation.code(change.what))
    if change.sign == CHANGED and f" {change.old} " in change.what:
        # The old value names the item. Without it, the mounts of a moved folder fold.
        return Phrase(f"{notation.text(change.what.replace(f' {change.old} ', ' '))} ", values)
    return Phrase(sign, f"{notation.text(change.what)} {values}")


def _whole_value(entry: Entry, notation: Notation) -> str:
    """Word an added or removed value. Names say more than the start of a long one."""
    change, decision = entry.change, entry.decision
    item = decision.local if change.sign == DELETED else decision.result
    shown = shown_value(decision, item)
    names = _names_in(decision, item)
    is_list_item = isinstance(shown, dict) and not isinstance(("", *decision.path)[-1], str)
    if notation.shows_what_runs and not _is_name_enough(entry, notation, has_names=bool(names)):
        if is_essential(entry) and not isinstance(shown, Missing):
            return _essential_value(entry, shown, notation)
        notation = notation._replace(values_width=max(notation.values_width, _NEW_VALUE_WIDTH))
        values = _with_length(_values(change, notation), item, change.sign)
        if notation.shows_all_values and not (names and "…" in values):
            return values
    if names:
        return _name_list(names, notation)
    return "" if is_list_item else _with_length(_values(change, notation), item, change.sign)


def _is_name_enough(entry: Entry, notation: Notation, *, has_names: bool) -> bool:
    """What goes is recognized by its name, and a container's image is listed among the images."""
    decision = entry.decision
    if entry.change.sign != DELETED:
        return entry.topic is Topic.CONTAINERS and not notation.shows_all_values
    last = ("", *decision.path)[-1]
    is_named = isinstance(last, Keyed) or (not isinstance(last, str) and any(decision.names[-1:]))
    return has_names or is_named


def _essential_value(entry: Entry, value: Value, notation: Notation) -> str:
    """The start of a new probe or endpoint would hide the settings that matter."""
    is_long = len(flow_value(value)) > _NEW_VALUE_WIDTH and not notation.shows_all_values
    shown = essential_part(value) if is_long and not is_essential_as_a_whole(entry) else value
    items = len(shown) if isinstance(shown, list) else 1
    wide = notation._replace(values_width=_WHOLE_WIDTH * max(items, 1))
    text = _values(Change(ADDED, "", "", flow_value(shown)), wide)
    return text if shown == value else f"{text[:-1]}, …{text[-1]}"


def _name_list(names: Sequence[str], notation: Notation) -> str:
    """List names. In a terminal, `log.level`, `log.format`, `log.file` become `log.{level, …}`."""
    if notation.shows_what_runs:
        names = list(_with_shared_prefixes(names))
    return abbreviate_names(list(map(notation.code, names)), most=notation.names)


def _with_shared_prefixes(names: Sequence[str]) -> Iterator[str]:
    for _, group in groupby(names, key=lambda name: name.split(".")[:-1][:2]):
        members = list(group)
        start = members[0][: common_prefix_length(members)]
        prefix = start[: start.rfind(".") + 1]
        if prefix and len(members) >= _MIN_FOLDED:
            endings = [name.removeprefix(prefix) for name in members]
            yield f"{prefix}{{{abbreviate_names(endings, most=_MAX_FOLDED)}}}"
        else:
            yield from members


def _with_length(values: str, item: MaybeValue, sign: str) -> str:
    if not (isinstance(item, list) and len(item) > 1 and "…" in values):
        return values
    return f"{values} (all {len(item)})" if sign == DELETED else f"{values} ({len(item)} items)"


def _names_in(decision: Decision, value: MaybeValue) -> list[str]:
    """Return the keys of `data`, or the names in a list of variables, containers or volumes."""
    if decision.path == ("data",) and isinstance(value, dict):
        return [redact(key_text(key)) for key in value]
    items = value if isinstance(value, list) else []
    names = [item.get("name") if isinstance(item, dict) else None for item in items]
    if not all(isinstance(name, str) for name in names):
        return []
    return list(map(str, names))


def _sign_in(topic: Topic, sign: str, notation: Notation) -> str:
    return "" if topic is Topic.REMOVED_SETTINGS else sign_text(sign, notation)


def _values(change: Change, notation: Notation) -> str:
    flag = _FLAG.match(change.old)
    if flag and change.new.startswith(flag[0]):
        old, new = (value.removeprefix(flag[0]) for value in (change.old, change.new))
        old, new = cut_around_difference(old, new, notation.values_width)
        return f"{notation.code(flag[0] + old)} → {notation.code(new) if new else 'empty'}"
    cut = cut_around_difference(change.old, change.new, notation.values_width)
    return " → ".join(notation.code(value) for value in cut if value)
