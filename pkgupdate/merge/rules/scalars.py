"""A second look at what collides as a whole: do its parts collide, too?

Where both sides changed a value, setters may have filled it in, and images and strings are put
together from what each side changed. Of what one side deleted, only edits by hand count.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final

from pkgupdate.document.nodes import Scalar
from pkgupdate.document.values import (
    AS_WRITTEN,
    MISSING,
    NULL,
    MaybeValue,
    Missing,
    Typed,
    Value,
    resolve_plain,
)
from pkgupdate.merge.decisions import FreeValue, Kind, Rule
from pkgupdate.merge.judge import Verdict
from pkgupdate.merge.policy import OnConflict, Policy
from pkgupdate.merge.record import Record
from pkgupdate.merge.rules.embedded import Combined, MergeData, below, choices_within, combine
from pkgupdate.merge.rules.images import (
    combine_images,
    combine_stated_images,
    has_moved,
    is_name_alone,
    unmirrored,
)
from pkgupdate.merge.rules.setters import (
    SUBSTITUTED,
    Setters,
    edited_by_upstream,
    filled_again,
    has_new_pattern,
    loses_setter,
    unsubstituted,
)
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.slots import Slot, SlotSides, data_of, written
from pkgupdate.merge.text.diff import differing_words
from pkgupdate.merge.text.diff3 import merge_lines
from pkgupdate.merge.three_way import Outcome, contested
from pkgupdate.paths import Path
from pkgupdate.references.image_fields import count_images, image_keys, overrides_image

_NUMBERS: Final = {"int", "float"}
"""Types that are one where a number belongs."""


def look_closer(
    outcome: Outcome | None,
    sides: SlotSides,
    path: Path,
    record: Record,
    setters: Sequence[Setters],
    merge_data: MergeData,
) -> tuple[Outcome | None, Combined | None]:
    """The outcome for a value after a look at its parts, and the value put together from them.

    outcome: None if no side changed it. merge_data: what merges data held in strings.
    """
    original, upstream, local = sides
    if loses_setter(sides, setters):
        return contested(Rule.EDIT_EDIT, "local"), None
    if (
        outcome
        and isinstance(upstream, Slot)
        and _is_gone(outcome, Rule.EDIT_DELETE, local)
        and edited_by_upstream(original, upstream, setters) == data_of(original)
    ):
        return Outcome(Kind.KEPT, Rule.LOCAL_ONLY, "local"), None
    if outcome and _is_gone(outcome, Rule.DELETE_EDIT, upstream):
        rule = _rule_of_edits(sides, path, record, setters)
        if rule or outcome.rule is Rule.DELETE_EDIT:
            return (Outcome(Kind.APPLIED, rule, "upstream") if rule else outcome), None
    if outcome is None or outcome.rule is not Rule.EDIT_EDIT:
        filled = filled_again(sides, setters) if setters and has_new_pattern(sides) else MISSING
        present = sides.upstream if outcome and outcome.winner == "upstream" else sides.local
        if isinstance(filled, Missing) or filled == data_of(present):
            return outcome, None
        return Outcome(Kind.APPLIED, Rule.DERIVED, "upstream"), _filled(filled)
    values = sides.map(data_of)
    combined = _put_together(sides, values, path, record, setters, merge_data)
    if combined is None and _rule_of_edits(sides, path, record, setters) is Rule.DERIVED:
        return Outcome(Kind.APPLIED, Rule.DERIVED, "upstream"), None
    if combined is None:
        return (outcome._replace(rule=Rule.WORDS) if _has_words(values, record) else outcome), None
    if combined.kind is Kind.APPLIED and combined.value == values.local:
        return Outcome(Kind.KEPT, combined.rule, "local"), combined
    return Outcome(combined.kind, combined.rule, "upstream"), combined


def stands(verdict: Verdict, combined: Combined) -> bool:
    """Does the combined value stand, also after a person chose a side for what collides in it?"""
    if verdict.rule is Rule.CHOICE:
        return combined.collides and not isinstance(verdict.winner, FreeValue)
    return verdict.rule is combined.rule


def _filled(value: Value) -> Combined:
    return Combined(value, Rule.DERIVED, False, SUBSTITUTED)


def _put_together(
    sides: SlotSides,
    values: Sides[MaybeValue],
    path: Path,
    record: Record,
    setters: Sequence[Setters],
    merge_data: MergeData,
) -> Combined | None:
    """Find a value for what both sides changed: from its setters, or from its parts.

    A person's choice is about no more than what collides within it, or a part of that.
    """
    filled = filled_again(sides, setters)
    if not isinstance(filled, Missing):
        return _filled(filled)
    choice = record.choice(path)
    if choice == "protect":
        return None
    if (retyped := _retyped(sides)) is not None:
        return Combined(retyped, Rule.TYPE, False, "")
    by_policy = record.policy.ends_collision(in_secret=record.case(path, values).is_secret)
    winner = OnConflict(choice) if isinstance(choice, str) else by_policy
    if record.policy.refinements.splits_images:
        if _names_image(sides, path):
            return combine_images(values, winner)
        if combined := combine_stated_images(values, winner):
            return combined
    policy = choices_within(record.policy, record.place, path)
    policy = Policy(winner, choices=policy.choices, kpt_compat=policy.kpt_compat)
    merged = combine(values, policy, merge_data)
    if record.policy.refinements.merges_lines and (merged is None or merged.collides):
        merged = _by_folds(sides) or merged
    if merged is None or not merged.parts:
        return merged
    parts = tuple(below(part, path)._replace(text=path) for part in merged.parts)
    return merged._replace(parts=parts)


def _retyped(sides: SlotSides) -> Value | None:
    """The text of one side in the type of the other one, if that changed nothing else.

    None if it cannot have that type, as `abc` cannot be a number. What upstream only spelled in
    another way says nothing against the value here, and what turns something off stays that: in
    quotes, `false` and `null` are true to the template of a chart.
    """
    nodes = [
        slot.node for slot in sides if isinstance(slot, Slot) and isinstance(slot.node, Scalar)
    ]
    if any(node.tag for node in nodes):
        return None
    if len(nodes) < len(sides):
        is_same = len({node.text for node in nodes}) == 1 < len(nodes)
        has_to_be_text = any(
            isinstance(node.data, Typed) and node.data.tag in AS_WRITTEN for node in nodes
        )
        return nodes[0].text if is_same and has_to_be_text else None
    original, upstream, local = nodes
    if _meaning(upstream.data) == _meaning(original.data):
        return local.data
    like, other = (upstream, local) if upstream.text == original.text else (local, upstream)
    if like.text != original.text or NULL in (original.data, like.data):
        return None
    is_switch = _is_truth(other.data) and not (_is_truth(original.data) or _is_truth(like.data))
    if is_switch or other.data == NULL:
        return other.data if other is local else None
    if isinstance(like.data, str):
        return other.text
    value = resolve_plain(other.text)
    is_same_type = isinstance(value, Typed) and (
        value.tag == like.data.tag or {value.tag, like.data.tag} == _NUMBERS
    )
    return value if is_same_type else None


def _is_truth(value: Value) -> bool:
    return isinstance(value, Typed) and value.tag in ("bool", "bool11")


def _meaning(value: Value) -> Value:
    """The value in one spelling for all that say nothing, and for all that say yes or no."""
    if isinstance(value, Typed) and value.tag == "bool11":
        return Typed("bool", value.value.lower() in ("y", "yes", "on"))
    return NULL if value == "" else value


def _names_image(sides: SlotSides, path: Path) -> bool:
    """Does the value name an image, as the `name` of one in a kustomization does, too?"""
    if not path or path[-1] != "name":
        return bool(path) and path[-1] in image_keys()
    return all(
        isinstance(s, Slot) and s.collection and overrides_image(s.collection.data) for s in sides
    )


def _by_folds(sides: SlotSides) -> Combined | None:
    """Merge texts that go on over several lines by these, where no line collides."""
    texts = [text for slot in sides if isinstance(data_of(slot), str) and (text := written(slot))]
    lines = [text.folds() for text in texts]
    if len(texts) < len(sides) or not all(lines) or len({text.style for text in texts}) > 1:
        return None
    merge = merge_lines(*lines)
    value = None if merge.collisions else texts[-1].with_folds(merge.text)
    return None if value is None else Combined(value, Rule.TEXT, False, "")


def _is_gone(outcome: Outcome, deletion: Rule, side: Slot | Missing) -> bool:
    """Did one side delete what the other one edited, or all that was in it?"""
    is_emptied = outcome.rule is Rule.EDIT_EDIT and data_of(side) in (NULL, [], {})
    return outcome.rule is deletion or is_emptied


def _rule_of_edits(
    sides: SlotSides, path: Path, record: Record, setters: Sequence[Setters]
) -> Rule | None:
    """The rule that explains all that is not as the original has it, if one does."""
    original, _, local = sides
    if isinstance(original, Missing) or isinstance(local, Missing):
        return None
    before, now = original.node.data, unsubstituted(original, local, setters)
    if now == before:
        return Rule.DERIVED if setters else None
    key = path[-1] if path else ""
    if isinstance(now, dict) and not isinstance(key, str):
        now = record.ignoring(before, now)
        if now == before:
            return Rule.UPSTREAM_ONLY
    if not record.policy.refinements.splits_images or unmirrored(before, now, key) != before:
        return None
    if is_name_alone(before, key):
        return None
    there = record.documents.upstream
    images = (
        count_images([original.document.data]),
        count_images([] if there is None else [there.data]),
    )
    return None if has_moved(before, *images, key) else Rule.IMAGE_PARTS


def _has_words(values: Sides[MaybeValue], record: Record) -> bool:
    """Are these texts of one line that have some of their words in common?"""
    texts = [value for value in values if isinstance(value, str) and "\n" not in value.rstrip("\n")]
    is_text = record.policy.refinements.marks_words and len(texts) == len(values)
    return is_text and any(differing_words(*texts))
