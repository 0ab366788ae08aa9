"""Decide whether two functions that the two sides added are one step or two."""

from __future__ import annotations

from collections.abc import Callable, Hashable
from typing import Final

from pkgupdate.document.values import MISSING, Value
from pkgupdate.field_paths import Foreign, Path, Segment
from pkgupdate.kptfile.function_identity import (
    config_and_selector_key,
    is_config_driven_function,
    program_name,
    unversioned_function_key,
)
from pkgupdate.kptfile.functions import is_package_variant_function
from pkgupdate.merge.decisions import Rule
from pkgupdate.merge.judge import note_decision
from pkgupdate.merge.match.item_names import key_by_name
from pkgupdate.merge.match.rows import Items, ListMatching, Row
from pkgupdate.merge.record import Record
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.walk import DocumentMerge

_ADDED_TWICE: Final = "both sides added this function, with different settings; both steps will run"


def join_same_additions(matching: ListMatching, items: Items, *, by_image: bool) -> ListMatching:
    """Join the rows of a function that both sides added, from whichever registry.

    by_image: the image identifies a function, so the two may also differ in their inline config.
    """
    key: Callable[[Value], Hashable] = _job if by_image else unversioned_function_key
    rows: dict[Segment, Row] = dict(zip(matching.segments, matching.rows, strict=True))
    added_upstream = {
        key(items.upstream[j]): segment
        for segment, (i, j, k) in rows.items()
        if i is None and j is not None and k is None
    }
    for segment, (i, j, k) in [*rows.items()]:
        if i is not None or j is not None or k is None:
            continue
        if is_package_variant_function(items.local[k]):
            continue
        same = added_upstream.pop(key(items.local[k]), None)
        if same is not None:
            rows[segment] = Sides(None, rows.pop(same).upstream, k)
    return matching._replace(rows=[*rows.values()], segments=[*rows])


def _job(function: Value) -> Hashable:
    """Return what a function runs, with which config file, on which resources."""
    return program_name(function), config_and_selector_key(function)


def separate_unrelated_additions(
    merge: DocumentMerge, matching: ListMatching, items: Items, path: Path
) -> ListMatching:
    """Separate the functions that both sides added under one key, but for different jobs.

    A merge by field would lose a config file, or narrow one side's function with the other side's
    selectors. Unnamed functions become two steps. A name must be unique, so named ones collide.
    """
    rows: dict[Segment, Row] = dict(zip(matching.segments, matching.rows, strict=True))
    for segment, (original, j, k) in [*rows.items()]:
        if original is not None or j is None or k is None:
            continue
        upstream, local = items.upstream[j], items.local[k]
        if _job(upstream) == _job(local):
            continue
        if key_by_name(local):
            merge.treat_as_atomic((*path, segment))
        else:
            rows[segment], rows[Foreign("+", j)] = Sides(None, None, k), Sides(None, j, None)
    return matching._replace(rows=[*rows.values()], segments=[*rows])


def report_functions_added_twice(
    record: Record, matching: ListMatching, items: Items, path: Path
) -> None:
    """Report each program that both sides added as separate steps.

    The note is also a warning unless the program is generic: a second `set-namespace` overwrites
    the first.
    """
    added = {
        program_name(items.upstream[j])
        for i, j, k in matching.rows
        if i is None and k is None and j is not None
    }
    for segment, (i, j, k) in zip(matching.segments, matching.rows, strict=True):
        if (
            i is not None
            or j is not None
            or k is None
            or is_package_variant_function(function := items.local[k])
        ):
            continue
        if program_name(function) in added - {""}:
            case = record.make_case((*path, segment), Sides(MISSING, MISSING, MISSING))
            check = "" if is_config_driven_function(function) else "possible-duplicate"
            note = note_decision(case, Rule.AMBIGUOUS, _ADDED_TWICE)
            record.decisions.append(note._replace(check=check))
