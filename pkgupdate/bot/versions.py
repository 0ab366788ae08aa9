"""Choose the version that a job or a fleet proposes, given the highest one in the range."""

from __future__ import annotations

from typing import TYPE_CHECKING, NamedTuple

from pkgupdate.planning.versions.release_age import (
    has_release_date,
    old_enough_target,
    versions_between,
)
from pkgupdate.secrets.printable import printable
from pkgupdate.upstream.refs import ResolvedRef
from pkgupdate.upstream.versions import is_constraint, parse_version

if TYPE_CHECKING:
    from pkgupdate.kptfile.kptfile import LockSection
    from pkgupdate.upstream.repository import Upstream


class VersionRules(NamedTuple):
    """What limits the choice.

    wanted: the ref or constraint that was resolved. limit: how to name it, such as `the range ^1`.
    minimum_age: in seconds. steps_by_minor: never skip a minor version.
    """

    wanted: str
    limit: str
    minimum_age: int = 0
    steps_by_minor: bool = False


class VersionChoice(NamedTuple):
    """The version to propose; None if there is none yet.

    held_back: why it is not the newest. has_unknown_age: the minimum age could not be checked.
    patch: a patch of the present version, for the time in which a minor step waits.
    """

    target: ResolvedRef | None
    held_back: str = ""
    has_unknown_age: bool = False
    patch: ResolvedRef | None = None


def choose_version(
    upstream: Upstream, lock: LockSection, highest: ResolvedRef, newest: str, rules: VersionRules
) -> VersionChoice:
    """Apply the rules. highest: what `rules.wanted` resolves to. newest: upstream's newest tag."""
    is_outside = newest not in ("", lock.ref, highest.ref)
    held_back = f"{printable(newest)} is outside {rules.limit}" if is_outside else ""
    is_range = is_constraint(rules.wanted) and rules.wanted != highest.ref
    constraint = rules.wanted if is_range else ""
    has_unknown_age = bool(rules.minimum_age) and not has_release_date(upstream, highest)
    seconds = 0 if has_unknown_age else rules.minimum_age
    present = _minor_version(lock.ref)
    if not (rules.steps_by_minor and constraint and present and _is_later(highest, present)):
        aged = old_enough_target(upstream, lock, highest, constraint, seconds)
        return VersionChoice(aged.target, aged.held_back or held_back, has_unknown_age)

    candidates = [highest, *versions_between(upstream, lock, highest, constraint)]
    patches = [ref for ref in candidates if _minor_version(ref.ref) == present]
    later = [ref for ref in candidates if _is_later(ref, present)]
    next_minor = _minor_version(later[-1].ref)
    step = next(ref for ref in later if _minor_version(ref.ref) == next_minor)
    if step != highest:
        held_back = f"{printable(highest.ref)} follows later, one minor version at a time"
    patch = None
    if patches:
        patch = old_enough_target(upstream, lock, patches[0], constraint, seconds).target
    aged = old_enough_target(upstream, lock, step, constraint, seconds)
    if aged.target == patch:  # no release of the next minor version is old enough
        patch = None
    return VersionChoice(aged.target, aged.held_back or held_back, has_unknown_age, patch)


def _minor_version(ref: str) -> tuple[int, ...]:
    """Return the first two numbers; empty for a date or anything else that has no such steps."""
    version = parse_version(ref)
    return version.numbers[:2] if version and not version.is_date else ()


def _is_later(ref: ResolvedRef, minor_version: tuple[int, ...]) -> bool:
    return ref.kind == "tag" and _minor_version(ref.ref) > minor_version
