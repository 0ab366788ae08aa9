"""The basic three-way decision, shared by fields, items, hunks, resources, files and modes."""

import operator
from collections.abc import Callable, Sequence
from typing import Any, Literal, NamedTuple

from pkgupdate.document.values import MISSING
from pkgupdate.merge.decisions import Kind, Rule

type Winner = Literal["upstream", "local"]


class Outcome(NamedTuple):
    """The result of the merge rules, before the policy applies."""

    kind: Kind
    rule: Rule
    winner: Winner


def forced_collision(rule: Rule, winner: Winner) -> Outcome:
    """Return a collision that a special rule declares."""
    return Outcome(Kind.COLLISION, rule, winner)


def decide_three_way(
    original: Any,
    upstream: Any,
    local: Any,
    *,
    same: Callable[[Any, Any], bool] = operator.eq,
) -> Outcome | None:
    """Compare the three versions of a value; `MISSING` represents an absent version.

    None: neither side differs from the original. Else the first row that holds:

    | row | upstream        | local           | outcome                                 |
    |-----|-----------------|-----------------|-----------------------------------------|
    | 1   | changed         | the same change | agreed                                  |
    | 2   | changed         | as original     | applied                                 |
    | 3   | as original     | changed         | kept                                    |
    | 4   | deleted         | edited          | collision, delete against edit: local   |
    | 5   | edited          | deleted         | collision, delete against edit: local   |
    | 6   | edited or added | otherwise       | collision, edit against edit: upstream  |
    """
    upstream_changed = _values_differ(original, upstream, same)
    local_changed = _values_differ(original, local, same)
    if not upstream_changed and not local_changed:
        return None
    if not _values_differ(upstream, local, same):
        return Outcome(Kind.AGREED, Rule.SAME_CHANGE, "local")  # row 1
    if not local_changed:
        return Outcome(Kind.APPLIED, Rule.UPSTREAM_ONLY, "upstream")  # row 2
    if not upstream_changed:
        return Outcome(Kind.KEPT, Rule.LOCAL_ONLY, "local")  # row 3
    if upstream is MISSING:
        return Outcome(Kind.COLLISION, Rule.DELETE_EDIT, "local")  # row 4
    if local is MISSING:
        return Outcome(Kind.COLLISION, Rule.EDIT_DELETE, "local")  # row 5
    return Outcome(Kind.COLLISION, Rule.EDIT_EDIT, "upstream")  # row 6


def includes_changes(original: Sequence[Any], one: Sequence[Any], other: Sequence[Any]) -> bool:
    """Return whether `other` contains every change of `one`. The sequences must be aligned."""
    return all(b in (a, c) for a, b, c in zip(original, one, other, strict=True))


def _values_differ(a: Any, b: Any, same: Callable[[Any, Any], bool]) -> bool:
    if a is MISSING or b is MISSING:
        return a is not b
    return not same(a, b)
