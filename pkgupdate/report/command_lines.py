"""Describe a change of `args` or `command` by the flags that go and come.

old                      new                       changes
--port 80 --mode strict  --port 81                 --port 80 → 81; - --mode strict
--tls                    --listen :80              - --tls; + --listen :80
sh -c "cp a b"           copy a b                  sh -c "cp a b" → copy a b
"""

from collections import Counter
from collections.abc import Sequence
from typing import NamedTuple

from pkgupdate.document.values import MaybeValue, Missing, Value, key_text
from pkgupdate.merge.decisions import Decision
from pkgupdate.merge.match.cli_flags import (
    flags_with_values,
    has_shell_script,
    is_flag,
    may_take_value,
    set_same_option,
)
from pkgupdate.merge.sides import Sides
from pkgupdate.report.brief import ADDED, CHANGED, DELETED, Change
from pkgupdate.report.display import WHOLE, one_line
from pkgupdate.secrets.printable import printable, redact


class _Unit(NamedTuple):
    """A flag with its value, or the words between two flags. option: empty for such words."""

    option: str
    words: tuple[str, ...]

    @property
    def text(self) -> str:
        return redact(" ".join(self.words))


def flag_changes(field: str, old: list[Value], new: list[Value]) -> tuple[Change, ...]:
    """Return one change for each flag, and for each script or run of other words."""
    with_values = flags_with_values(Sides(old, new, old))
    before, after = _units(old, with_values), _units(new, with_values)
    gone, come = _without(before, after), _without(after, before)
    successors = _successors(gone, come)
    changes = []
    for unit in gone:
        if successor := successors.get(unit):
            changes.append(Change(CHANGED, field, unit.text, successor.text))
        else:
            changes.append(Change(DELETED, field, unit.text))
    changes += (Change(ADDED, field, "", u.text) for u in come if u not in successors.values())
    if changes and _without(before, gone) != _without(after, come):
        changes.append(Change(CHANGED, field, "", "in a different order"))
    return tuple(changes)


def is_clear_by_item(decisions: Sequence[Decision], old: list[Value], new: list[Value]) -> bool:
    """Return whether each decision on one item of a list is a whole flag, or edits one script."""
    separate_values = [
        side[index + 1]
        for side in (old, new)
        for index in range(len(side))
        if may_take_value(side, index)
    ]
    with_values = flags_with_values(Sides(old, new, old))
    other_words = 0
    for decision in decisions:
        items = [
            item for item in (decision.local, decision.result) if not isinstance(item, Missing)
        ]
        if len(items) == 2 and all(map(_is_script, items)):
            continue
        if any(
            item in separate_values or (is_flag(item) and item in with_values) for item in items
        ):
            return False
        if not any(map(is_flag, items)):
            other_words += 1
        elif len(items) == 2 and not set_same_option(*map(key_text, items)):
            return False
    return other_words <= 1


def _is_script(item: MaybeValue) -> bool:
    return isinstance(item, str) and len(item.split()) > 1


def _units(items: list[Value], with_values: set[Value]) -> list[_Unit]:
    units: list[_Unit] = []
    awaits_value = False
    for index, item in enumerate(items):
        is_shell_flag = has_shell_script(items[max(index - 1, 0) : index + 2]) and is_flag(item)
        starts_flag = is_flag(item) and not is_shell_flag
        continues_words = bool(units) and not units[-1].option and not starts_flag
        if awaits_value or continues_words:
            units[-1] = units[-1]._replace(words=(*units[-1].words, _word(item)))
        else:
            option = key_text(item).partition("=")[0] if starts_flag else ""
            units.append(_Unit(option, (_word(item),)))
        awaits_value = starts_flag and item in with_values
    return units


def _word(item: Value) -> str:
    """Quote only what would otherwise read as several words, or as none."""
    if not isinstance(item, str):
        return one_line(item, WHOLE)
    if item.split() == [item]:
        return printable(item)
    text = one_line(item, WHOLE)
    return text if text.startswith(("'", '"')) else f'"{text}"'


def _without(units: Sequence[_Unit], others: Sequence[_Unit]) -> list[_Unit]:
    """A flag may be repeated, so each of the others cancels only one."""
    to_cancel = Counter(others)
    remaining = []
    for unit in units:
        if to_cancel[unit]:
            to_cancel[unit] -= 1
        else:
            remaining.append(unit)
    return remaining


def _successors(gone: Sequence[_Unit], come: Sequence[_Unit]) -> dict[_Unit, _Unit]:
    """Match the options of which exactly one goes and one comes."""
    leaving, arriving = (Counter(unit.option for unit in side) for side in (gone, come))
    by_option = {unit.option: unit for unit in come}
    single = (unit for unit in gone if leaving[unit.option] == arriving[unit.option] == 1)
    return {unit: by_option[unit.option] for unit in single}
