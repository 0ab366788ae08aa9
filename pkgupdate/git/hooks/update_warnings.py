"""Give a merge that brings an update the warnings of that update.

The checks compare `upstream`'s changes with `local` edits. Git's sides say nothing about that: in
a rebase onto a colleague's update, upstream's changes are `ours`.

    the update is     the checks run with
    theirs            Git's sides
    ours              Git's sides, for what the edits bring; and reversed, for what the update adds
    on both sides     the same, from a base that already has the earlier update
"""

from collections.abc import Callable, Iterator, Set
from contextlib import suppress
from dataclasses import replace
from pathlib import Path

from pkgupdate.advice import command
from pkgupdate.errors import PkgUpdateError
from pkgupdate.git.driver.locked_versions import locked_commit
from pkgupdate.git.driver.run import read_settings
from pkgupdate.git.hooks.checks import path_for_user
from pkgupdate.git.repository.merge_state import MergeState
from pkgupdate.git.repository.process import Git
from pkgupdate.git.repository.trees import GitTree
from pkgupdate.git.resolve.chart_values import unrendered_values
from pkgupdate.git.resolve.merge_findings import package_warning, whole_merge_of
from pkgupdate.git.resolve.merge_search import UncheckedMerge
from pkgupdate.git.resolve.readings import Readings
from pkgupdate.git.resolve.two_updates import UnsettledLock
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.package.model.subpackages import find_kptfile

_ABOUT_LOCAL_EDITS = "stale-override"


def warnings_as_of_update(
    root: Path,
    state: MergeState,
    package: str,
    inner: Set[str],
    check: Callable[[MergeState], list[MergeWarning]],
) -> list[MergeWarning]:
    """Return the warnings about a merged package. check: takes theirs for upstream."""
    base, theirs, ours, result = (
        locked_commit(find_kptfile(tree.subtree(package)))
        for tree in (state.base, state.theirs[0], state.ours, state.index)
    )
    if ours == base:
        return check(state)

    warnings = [warning for warning in check(state) if warning.check != _ABOUT_LOCAL_EDITS]
    original = state.base if theirs == base else _base_after_update(root, state, package, inner)
    if original is None or result not in (theirs, ours):  # `resolve` has reported a chart's update
        return warnings
    updated, edited = state.theirs[0], state.ours
    if result != theirs:
        updated, edited = edited, updated
    update = replace(state, base=original, theirs=(updated,), ours=edited)
    known = {*map(_identity, warnings)}
    of_update = [warning for warning in check(update) if _identity(warning) not in known]
    if of_update:  # whoever ran the update has seen those that need none of the edits
        known.update(map(_identity, check(replace(update, ours=original, index=updated))))
    return warnings + [warning for warning in of_update if _identity(warning) not in known]


def _identity(warning: MergeWarning) -> tuple[object, ...]:
    """The same problem has a different message in each direction."""
    return warning.check, warning.file, warning.resource, warning.path


def _base_after_update(
    root: Path, state: MergeState, package: str, inner: Set[str]
) -> GitTree | None:
    staged = Readings(state.index, state.index)
    with suppress(PkgUpdateError, UncheckedMerge, UnsettledLock):  # these have their own findings
        merge = whole_merge_of(root, state, package, inner, staged, read_settings(Git(root)))
        if merge and merge.updates:
            return merge.base
    return None


def unrendered_values_warnings(root: Path, state: MergeState) -> Iterator[str]:
    """Advise the update that renders the values which only one branch has."""
    for package, file in unrendered_values(state).items():
        update = command("update", path_for_user(root / package))
        text = (
            f"one branch rendered the chart without the other's edit of {file}; "
            f"when the merge is committed, run `{update}`"
        )
        yield package_warning(package, text)
