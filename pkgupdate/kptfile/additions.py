"""Decide whether two functions that the two sides added are one step or two.

Both sides add `set-labels` to a pipeline that is matched by image:

    upstream's step            local's step                    result
    gcr.io/kpt-fn/set-labels   mirror.example/set-labels       one step; its image collides
    configMap: {a: x}          configMap: {b: y}               one step, merged by field
    configPath: labels.yaml    configPath: team.yaml           two steps, and a warning
    no selectors               selectors: [{kind: Service}]    two steps, and a warning

Two steps cannot share a name, so under one name the last two are collisions.
"""

from collections.abc import Callable, Hashable, Iterator
from typing import Final, NamedTuple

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
from pkgupdate.merge.match.rows import LOCAL, UPSTREAM, Items, ListMatching
from pkgupdate.merge.record import Record
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.walk import DocumentMerge

_ADDED_TWICE: Final = "both sides added this function, with different settings; both steps will run"


class _Addition(NamedTuple):
    """A function that only one side has, with its position in that side's list."""

    segment: Segment
    position: int
    function: Value


def join_same_additions(matching: ListMatching, items: Items, *, by_image: bool) -> ListMatching:
    """Join the rows of a function that both sides added, from whichever registry.

    by_image: the image identifies a function, so the two may also differ in their inline config.
    """
    key: Callable[[Value], Hashable] = unversioned_function_key
    if by_image:
        key = _job
    rows = matching.rows_by_segment()
    unjoined = {key(added.function): added for added in _additions(UPSTREAM, matching, items)}
    for local in _local_additions(matching, items):
        if upstream := unjoined.pop(key(local.function), None):
            del rows[upstream.segment]
            rows[local.segment] = Sides(None, upstream.position, local.position)
    return matching.with_rows(rows)


def separate_unrelated_additions(
    merge: DocumentMerge, matching: ListMatching, items: Items, path: Path
) -> ListMatching:
    """Separate the functions that both sides added under one key, but for different jobs.

    A merge by field would lose a config file, or narrow one side's function with the other side's
    selectors.
    """
    rows = matching.rows_by_segment()
    for segment, row in matching.rows_by_segment().items():
        if row.original is not None or row.upstream is None or row.local is None:
            continue  # the two sides did not both add it
        upstream, local = items.upstream[row.upstream], items.local[row.local]
        if _job(upstream) == _job(local):
            continue
        if key_by_name(local):  # a name must be unique, so the two collide as entire steps
            merge.treat_as_atomic((*path, segment))
        else:
            rows[segment] = Sides(None, None, row.local)
            rows[Foreign("+", row.upstream)] = Sides(None, row.upstream, None)
    return matching.with_rows(rows)


def report_functions_added_twice(
    record: Record, matching: ListMatching, items: Items, path: Path
) -> None:
    """Report each program that both sides added as separate steps."""
    added_upstream = {
        program_name(added.function) for added in _additions(UPSTREAM, matching, items)
    }
    for local in _local_additions(matching, items):
        program = program_name(local.function)
        if program is None or program not in added_upstream:
            continue
        case = record.make_case((*path, local.segment), Sides(MISSING, MISSING, MISSING))
        note = note_decision(case, Rule.AMBIGUOUS, _ADDED_TWICE)
        # Two `search-replace` steps are usual, but a second `set-namespace` overwrites the first.
        if not is_config_driven_function(local.function):
            note = note._replace(check="possible-duplicate")
        record.decisions.append(note)


def _job(function: Value) -> Hashable:
    """Return what a function runs, with which config file, on which resources."""
    return program_name(function), config_and_selector_key(function)


def _local_additions(matching: ListMatching, items: Items) -> list[_Addition]:
    """Porch finds a PackageVariant's functions by name, so they stay as they are."""
    additions = _additions(LOCAL, matching, items)
    return [added for added in additions if not is_package_variant_function(added.function)]


def _additions(side: int, matching: ListMatching, items: Items) -> Iterator[_Addition]:
    for segment, row in matching.rows_by_segment().items():
        position = row[side]
        if position is not None and row.count(None) == 2:
            yield _Addition(segment, position, items[side][position])
