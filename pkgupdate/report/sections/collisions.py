"""Collisions: a line for each that needs a decision, and a fold with the values of all."""

from __future__ import annotations

from bisect import bisect_right
from collections import Counter, defaultdict
from collections.abc import Iterable, Sequence
from itertools import accumulate
from shlex import quote
from typing import Final, NamedTuple

from pkgupdate.document.values import MaybeValue, Missing
from pkgupdate.merge.decisions import Decision, Kind
from pkgupdate.references.image_ref import image_name
from pkgupdate.report.brief import Names, importance_key, short_field_name, value_text
from pkgupdate.report.collided import (
    LONG_VALUES,
    collision_explanation,
    compared_values,
    differing_word_spans,
    differs_only_in_hidden_values,
    has_values,
    omitted_collisions_hint,
    urgency_key,
    value_lines,
)
from pkgupdate.report.display import WHOLE, as_yaml, count, cut_around_difference
from pkgupdate.report.grouping import (
    collision_location,
    group_collisions,
    group_title,
    member_names,
)
from pkgupdate.report.image_steps import short_image_name
from pkgupdate.report.images import versions_of_one_image
from pkgupdate.report.markup import (
    escape,
    escape_name,
    fold,
    inline_code,
    table_lines,
)
from pkgupdate.report.message import COMMENTS, describe_outcome, format_value
from pkgupdate.report.report import (
    Item,
    Report,
)
from pkgupdate.report.verdict import is_settled
from pkgupdate.secrets.printable import printable
from pkgupdate.util.lines import plain_lines
from pkgupdate.util.listing import abbreviate_names

_FULL_VALUES_SIZE: Final = 10_000
"""A table with more characters gets shorter values."""
_SHORT_VALUES: Final = 120
"""The character budget for a collision's values when there are many collisions."""
_MAX_NAMED: Final = 50
"""How many omitted collisions are still named."""
_MAX_MEMBERS: Final = 8
"""How many resources with the same collision are named. A label may collide in dozens."""
_MAX_UNFOLDED: Final = 4
"""More lines would push the other actions and the changes off the first screen."""
_MAX_PLACES: Final = 2
_MAX_IMAGES: Final = 4
_PAIR_WIDTH: Final = 110
"""The character budget for the two values of an unfolded collision."""


def collision_actions(collisions: Iterable[Item], names: Names, hint: str = "") -> list[str]:
    """Return a list item for each open collision, and for equal ones once. hint: ends the last."""
    items = sorted((item for item in collisions if not is_settled(item.decision)), key=urgency_key)
    by_step = defaultdict(list)
    for item in items:
        by_step[_version_step(item)].append(item)
    places_by_outcome: dict[tuple[str, str], list[str]] = defaultdict(list)
    for step, its_items in by_step.items():
        for group in [its_items] if step else group_collisions(its_items):
            if step and len(group) > 1:
                field, outcome = "image", _outcome_of_images(group, step)
            else:
                field, outcome = collision_location(group, names)[1], _outcome(group[0])
            if step and step.is_kept and step.is_template:
                outcome += " Raise the version where the template is filled."
            places = (names.display_name(item.decision) for item in group)
            places_by_outcome[field, outcome] += places
    lines = []
    for (field, outcome), named in list(places_by_outcome.items())[:_MAX_UNFOLDED]:
        where = escape_name(abbreviate_names(list(dict.fromkeys(named)), most=_MAX_PLACES))
        lines.append(f"- {where}{field and f', {inline_code(field)}'}: {outcome}")
    if omitted := sum(map(len, list(places_by_outcome.values())[_MAX_UNFOLDED:])):
        lines.append(f"- **{count(omitted, 'more collision')}** in the fold below.")
    if lines and hint:
        lines[-1] += f"<br>{hint}"
    return lines


class _VersionStep(NamedTuple):
    """What the collisions of a release's images have in common. local: empty for another image."""

    original: str
    upstream: str
    local: str
    is_kept: bool
    is_template: bool


def _version_step(item: Item) -> _VersionStep | None:
    decision = item.decision
    images = [
        v for v in (decision.original, decision.upstream, decision.local) if isinstance(v, str)
    ]
    is_image = decision.path[-1:] == ("image",) and len(images) == 3
    if not is_image or compared_values(item).winner not in ("upstream", "local"):
        return None
    versions = versions_of_one_image(images) or [*versions_of_one_image(images[:2]), ""]
    if len(versions) < len(images):
        return None
    original, upstream, local = map(printable, versions)
    is_template = images[2].endswith("}")  # such as `${TAG}`
    return _VersionStep(original, upstream, local, item.winner == "local", is_template)


def _outcome_of_images(group: Sequence[Item], step: _VersionStep) -> str:
    """Word the collisions of several images that upstream takes from one version to another."""
    values = dict.fromkeys(str(item.decision.local) for item in group)
    if step.local:
        values = dict.fromkeys(short_image_name(image_name(value)) for value in values)
    yours = abbreviate_names(list(map(inline_code, values)), most=_MAX_IMAGES)
    theirs, was = inline_code(step.upstream), f"(was {inline_code(step.original)})"
    if step.local:
        yours = f"{inline_code(step.local)} of {yours}"
    ending = "s" if step.local or len(values) == 1 else ""
    if step.is_kept:
        return f"**your {yours} stay{ending},** instead of upstream's {theirs} {was}."
    if step.local:
        return f"**your {yours} becomes upstream's {theirs}** {was}."
    return f"**your {yours} become{ending} upstream's image at {theirs}** {was}."


def _outcome(item: Item) -> str:
    """Say which value was used, and which was lost."""
    decision = item.decision
    winner, values = compared_values(item)
    is_visible = has_values(decision) and not differs_only_in_hidden_values(decision)
    if not is_visible or winner not in values:
        return f"**{escape(describe_outcome(decision, item.winner))}.**"
    original, upstream, local = values["original"], values["upstream"], values["local"]
    yours, theirs = _contrast(decision, local, upstream)
    before, _ = _contrast(decision, original, upstream)
    is_kept = winner == "local"
    if winner == "result":
        result, _ = _contrast(decision, values["result"], local)
        return f"**{result} is used** instead of your {yours} or upstream's {theirs}."
    if isinstance(local, Missing):
        effect = "your deletion stays" if is_kept else "it returns although you deleted it"
        return f"**{effect};** upstream {_describe_edit(decision, original, upstream)}."
    if isinstance(upstream, Missing):
        effect = "stays, but" if is_kept else "is lost, since"
        if isinstance(decision.local, dict) and isinstance(
            decision.original, dict
        ):  # its start would not show the edit
            edit = _describe_edit(decision, original, local)
            return f"**yours {effect} upstream removes it.** Your version {edit}."
        return f"**your {yours} {effect} upstream removes it.**"
    was = "" if isinstance(original, Missing) else f" (was {before})"
    if is_kept:
        return f"**your {yours} stays,** instead of upstream's {theirs}{was}."
    return f"**your {yours} becomes upstream's {theirs}**{was}."


def _describe_edit(decision: Decision, old: MaybeValue, new: MaybeValue) -> str:
    """Say what one side did to a value that the other side deleted."""
    if isinstance(old, dict) and isinstance(new, dict):
        old, new = as_yaml(old), as_yaml(new)
    if isinstance(old, str) and isinstance(new, str) and "\n" in old + new:
        old_lines, new_lines = set(plain_lines(old)), set(plain_lines(new))
        if old_lines < new_lines:
            return f"adds {_contrast(decision, _own_lines(new, old), '')[0]}"
        if new_lines < old_lines:
            return f"removes {_contrast(decision, _own_lines(old, new), '')[0]}"
    return "changes " + " → ".join(_contrast(decision, old, new))


def _own_lines(text: str, other: MaybeValue) -> str:
    shared = set(plain_lines(other)) if isinstance(other, str) else set()
    lines = plain_lines(text)
    return "".join(f"{line}\n" for line in [one for one in lines if one not in shared] or lines)


def _contrast(decision: Decision, one: MaybeValue, other: MaybeValue) -> list[str]:
    """Format two values as code, reduced to where they differ."""
    texts = []
    if isinstance(one, dict) and isinstance(other, dict):
        one, other = as_yaml(one), as_yaml(other)
    for value, opposite in ((one, other), (other, one)):
        if isinstance(value, str) and "\n" in value:
            own = plain_lines(_own_lines(value, opposite))
            texts.append(" ⏎ ".join(printable(line.strip()) for line in own))
        elif isinstance(value, dict | list) and decision.subject not in COMMENTS:
            texts.append(value_text(decision, value) or format_value(decision, value, WHOLE))
        else:
            texts.append(format_value(decision, value, WHOLE))
    return [inline_code(text) for text in cut_around_difference(texts[0], texts[1], _PAIR_WIDTH)]


def render_collisions(report: Report, most: int) -> str:
    """Render the fold with all values of the collisions. Beyond `most` characters, name them."""
    items = report.items_of_kind(Kind.COLLISION)
    if not items:
        return ""
    names, groups = Names(report.items), group_collisions(items)
    for room in (LONG_VALUES, _SHORT_VALUES):
        cells = [_collision_cells(group, names, room) for group in groups]
        head, rule, *rows = table_lines(("where", "original", "upstream", "local"), cells)
        if sum(map(len, rows)) <= _FULL_VALUES_SIZE:
            break

    def table(numbers: Sequence[int]) -> str:
        return "\n".join([head, rule, *(rows[n] for n in sorted(numbers))]) if numbers else ""

    order = sorted(range(len(rows)), key=lambda n: (urgency_key(groups[n][0]), len(rows[n])))
    fitting = bisect_right(list(accumulate(len(rows[n]) for n in order)), most)
    omitted = [item.decision for n in sorted(order[fitting:]) for item in groups[n]]
    summary = count(len(items), "collision")
    if settled := sum(is_settled(item.decision) for item in items):
        summary += f" ({settled} settled by the higher version)"
    legend = "Both sides changed these; the result is bold."
    return fold(summary, [legend, table(order[:fitting]), _name_omitted(report, omitted, names)])


def revise_collisions_hint(reports: Iterable[Report]) -> str:
    """Explain how to revise the collisions of the updates that were written."""
    commands = ", ".join(
        inline_code(f"pkgupdate choose {quote(report.directory or '.')}")
        for report in reports
        if report.command in ("update", "apply")
        if report.counts[Kind.COLLISION] and not report.dry_run
    )
    return commands and f"To revise collisions, run at the root of this branch: {commands}"


def _name_omitted(report: Report, omitted: Sequence[Decision], names: Names) -> str:
    if not omitted:
        return ""
    places = Counter(
        _format_location(d._replace(path=d.text or d.path, text=None), names)
        for d in sorted(omitted, key=importance_key)
    )
    listed = [f"{place} ({n})" if n > 1 else place for place, n in places.items()]
    named = abbreviate_names(listed, most=_MAX_NAMED)
    return f"{len(omitted)} {omitted_collisions_hint(report)}: {named}"


def _underline_spans(line: str, spans: Sequence[tuple[int, int]]) -> str:
    """Format a line as code, underlining the given spans."""
    if not spans:
        return inline_code(line)
    pieces, end = [], 0
    for start, stop in (*spans, (len(line), len(line))):
        if between := line[end:start].strip():
            pieces.append(inline_code(between))
        if word := line[start:stop]:
            pieces.append(f"<ins>{inline_code(word)}</ins>")
        end = stop
    return " ".join(pieces)


def _format_location(decision: Decision, names: Names) -> str:
    """Format the resource and field of a collision."""
    name = f"**{escape(names.display_name(decision))}**"
    return f"{name} {inline_code(short_field_name(decision))}" if decision.path else name


def _collision_cells(group: Sequence[Item], names: Names, room: int) -> tuple[str, ...]:
    """Return the cells for a group of collisions: its location and three values."""
    item = group[0]
    decision = item.decision
    members, field = collision_location(group, names)
    where = f"**{escape(group_title(members))}**"
    where += f" {inline_code(field)}" if field else ""
    if len(members) > 1:
        place = abbreviate_names(member_names(members), most=_MAX_MEMBERS)
    else:
        place = "" if members[0].has_file else decision.file
    if second_line := ": ".join(filter(None, (place, collision_explanation(item)))):
        where += f"<br>{escape(second_line)}"
    if not has_values(decision):
        return where, "", "", ""
    found = compared_values(item)
    texts = value_lines(decision, found, room)
    marks = differing_word_spans(decision, found.values, texts)
    cells = {}
    for side, lines in texts.items():
        text = "<br>".join(
            _underline_spans(line, marks.get((side, number), ())) if line else ""
            for number, line in enumerate(lines)
        )
        cells[side] = f"**{text}**" if side == found.winner else text
    if result := cells.pop("result", ""):
        where += f"<br>result: {result}"
    return where, *cells.values()
