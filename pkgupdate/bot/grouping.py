"""Decide which packages share a pull request. The modes of `--requests` differ only in this."""

from collections import defaultdict
from collections.abc import Callable, Hashable, Iterable, Mapping, Sequence
from typing import Final

from pkgupdate.bot.states import UpdateState
from pkgupdate.bot.summary import Outcome
from pkgupdate.package.model.stage_folders import is_production
from pkgupdate.upstream.versions import parse_version

EACH: Final = "each"
RELEASE: Final = "release"


def _package(outcome: Outcome) -> Hashable:
    return outcome.folder, outcome.is_patch


def _stage(outcome: Outcome) -> Hashable:
    """A later stage has more stages before it than an earlier one, so the two never meet.

    Production stays apart from other later stages, such as `qa` after `dev`.
    """
    return outcome.depth, bool(outcome.depth) and is_production(outcome.folder)


def _release(outcome: Outcome) -> Hashable:
    choice = outcome.choice
    if not (choice and outcome.addon and outcome.is_moving):
        return _package(outcome)
    # A release asset and its tag may differ by the `v`.
    version = parse_version(choice.target.ref)
    number = version.number if version else choice.target.commit
    return outcome.addon.key, number, _stage(outcome), choice.is_only_recorded


GROUP_KEYS: Final[Mapping[str, Callable[[Outcome], Hashable]]] = {
    "none": lambda _: (),
    "one": lambda _: (),
    EACH: _package,
    RELEASE: _release,
}


def has_one_branch(mode: str) -> bool:
    """Return whether all updates share a branch, so that none can take small steps."""
    return mode not in (EACH, RELEASE)


def group_updates(mode: str, outcomes: Iterable[Outcome]) -> list[list[Outcome]]:
    """Group the packages that have an update."""
    groups = defaultdict(list)
    for outcome in outcomes:
        groups[GROUP_KEYS[mode](outcome)].append(outcome)
    return list(groups.values())


def missing_members(updated: Sequence[Outcome], outcomes: Sequence[Outcome]) -> list[Outcome]:
    """Return the packages that belong into a release's pull request, but cannot be in it."""
    first = updated[0]
    if not (first.addon and first.choice and first.is_moving):
        return []
    addon, target, present = first.addon.key, first.choice.target.ref, set(map(_package, updated))
    with_release = {o.folder for o in outcomes if _release(o) == _release(first)}

    def is_member(outcome: Outcome) -> bool:
        if outcome.choice:
            return _release(outcome) == _release(first)
        # It failed before it got a version, and perhaps before its stage was known.
        is_copy = outcome.addon is not None and outcome.addon.key == addon
        return is_copy and outcome.depth in (first.depth, None) and outcome.version != target

    def is_missing(outcome: Outcome) -> bool:
        if outcome.state is UpdateState.FAILED or outcome.is_with_reviewer:
            return is_member(outcome)
        # Another cluster's copy may stay behind, but not another part, such as the CRDs.
        if any(outcome.source == member.source for member in updated) or not outcome.addon:
            return False
        if outcome.state is UpdateState.DECLINED:
            return is_member(outcome)
        position = outcome.addon.key, _stage(outcome), outcome.version
        was_level = position == (addon, _stage(first), first.version)
        # A part that staging lacks goes straight to upstream's newest version.
        moves_apart = outcome.depth and outcome.report and outcome.folder not in with_release
        return was_level and bool(outcome.waits_for_earlier_stage or moves_apart)

    return [o for o in outcomes if _package(o) not in present and is_missing(o)]
