"""The update strategies: how three trees of one package become the new local one.

    resource-merge         every resource is merged
    fast-forward           everything becomes upstream's; refused if anything was changed locally
    force-delete-replace   everything becomes upstream's, whatever was changed locally
    copy-merge             upstream's files replace local ones, other local files stay

Each merges the root Kptfile, as kpt does since 1.0.0-beta.60.1. The whole-file strategies are
imported on first use.
"""

from collections.abc import Callable
from typing import TYPE_CHECKING, Final

from pkgupdate.errors import PackageError
from pkgupdate.planning.resource_merge import MergeSettings, resource_merge

if TYPE_CHECKING:
    from pkgupdate.merge.sides import Sides
    from pkgupdate.package.changes import PackageMerge
    from pkgupdate.package.tree import Tree

DEFAULT_STRATEGY: Final = "resource-merge"
RESETTING: Final = ("force-delete-replace", "copy-merge")
"""Strategies that discard local changes even if upstream has not changed."""


type Strategy = Callable[[Sides[Tree], MergeSettings], PackageMerge]


def find_strategy(name: str) -> Strategy:
    """Look up a strategy. Raises PackageError `strategy-unknown` with suggestions."""
    if name in _STRATEGIES:
        return _STRATEGIES[name]
    import difflib

    near = difflib.get_close_matches(name, _STRATEGIES, 1)
    raise PackageError(
        "strategy-unknown",
        f"there is no update strategy {name!r}",
        hint=f"did you mean {near[0]}?" if near else f"use one of: {', '.join(_STRATEGIES)}",
    )


def _fast_forward(sides: Sides[Tree], settings: MergeSettings) -> PackageMerge:
    from pkgupdate.planning.whole_files import fast_forward

    return fast_forward(sides, settings)


def _force_delete_replace(sides: Sides[Tree], settings: MergeSettings) -> PackageMerge:
    from pkgupdate.planning.whole_files import force_delete_replace

    return force_delete_replace(sides, settings)


def _copy_merge(sides: Sides[Tree], settings: MergeSettings) -> PackageMerge:
    from pkgupdate.planning.whole_files import copy_merge

    return copy_merge(sides, settings)


_STRATEGIES: Final[dict[str, Strategy]] = {
    DEFAULT_STRATEGY: resource_merge,
    "fast-forward": _fast_forward,
    "force-delete-replace": _force_delete_replace,
    "copy-merge": _copy_merge,
}
