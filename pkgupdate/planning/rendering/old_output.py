"""Warn of the output that an earlier update left behind, because it was not rendered.

`deferred_render.py` removes it while the package stays at that update's version. Afterwards it
counts as a hand edit, so an update with `--render` would keep it in silence. In v2, upstream
removed the step that set `hostNetwork`:

    the update to v2   later commits                       `update --render` at or to v3
    plain              none, or other edits and updates    warns of the field
    plain              the field was removed or changed    is quiet
    plain              render; then add it by hand         is quiet
    rendered           any                                 is quiet
"""

from collections.abc import Iterator
from contextlib import suppress
from functools import cached_property
from itertools import takewhile
from pathlib import Path
from typing import Final, NamedTuple

from pkgupdate.errors import PackageError, UpstreamError
from pkgupdate.functions.pipeline_change import PipelineChange
from pkgupdate.kptfile import KPTFILE, is_kptfile
from pkgupdate.merge.warnings import MergeWarning, apply_warning_rules
from pkgupdate.package.comparison import Difference, diff_trees
from pkgupdate.package.difference_index import DifferenceIndex, Location, location_of
from pkgupdate.package.tree import Tree
from pkgupdate.planning.checkout import Checkout
from pkgupdate.planning.last_update import LastUpdate
from pkgupdate.planning.plan import Plan
from pkgupdate.planning.previous_files import PreviousFiles, parse_lock
from pkgupdate.planning.rendering.deferred_render import apparent_edits, rebase_render
from pkgupdate.planning.rendering.rendered_merge import CHECK
from pkgupdate.planning.repositories import Repositories
from pkgupdate.planning.trees import changed_tree, changes_between, may_have_mutators
from pkgupdate.planning.update_options import PackageSettings

MAX_COMMITS: Final = 10
"""How many commits of the Kptfile are searched for updates."""
_HINT: Final = "It now counts as your edit. Correct it by hand, or protect it if you want it."


class _Update(NamedTuple):
    """A committed update, and the files around it."""

    commit: str
    before: Tree
    after: Tree


class OldOutput:
    """Searches the result of a plan with `--render`, for the package at `root`."""

    def __init__(
        self,
        plan: Plan,
        root: Path,
        checkout: Checkout,
        settings: PackageSettings,
        repositories: Repositories,
    ) -> None:
        self._plan, self._root, self._checkout = plan, root, checkout
        self._settings, self._repositories = settings, repositories

    def warnings(self) -> list[MergeWarning]:
        """Return a warning for each value that an earlier render would have changed."""
        warnings: dict[Location, MergeWarning] = {}
        # An old version may be gone, or no longer render. That must not stop every later update.
        with suppress(PackageError, UpstreamError):
            updates = [update for update in self._earlier_updates() if _outdates_a_step(update)]
            if not updates or not any(self._edits):
                return []
            for update in updates:
                for change in self._unrendered_changes(update):
                    # A later pipeline may have returned to the value.
                    if self._edits.touches(location := location_of(change)):
                        warnings.setdefault(location, _warning(update, change))
        return apply_warning_rules(list(warnings.values()), self._settings.policy)

    @cached_property
    def _edits(self) -> DifferenceIndex:
        return DifferenceIndex(apparent_edits(self._result, self._settings, self._repositories))

    @cached_property
    def _result(self) -> Tree:
        return changed_tree(self._checkout.files, self._plan.changes)

    def _earlier_updates(self) -> Iterator[_Update]:
        """Yield the updates to other versions than the plan's, newest first."""
        checkout = self._checkout
        has_mutators = may_have_mutators(checkout.files.entries, checkout.files.read)
        for commit in checkout.commits_changing([KPTFILE])[:MAX_COMMITS]:
            old_kptfile = checkout.committed_content(f"{commit}^", KPTFILE)
            if not (has_mutators or may_have_mutators([KPTFILE], {KPTFILE: old_kptfile}.get)):
                continue
            old, new = map(parse_lock, (old_kptfile, checkout.committed_content(commit, KPTFILE)))
            if old and new and new.commit not in (old.commit, self._plan.packages[0].to_commit):
                yield _Update(commit, self._files_at(f"{commit}^"), self._files_at(commit))

    def _unrendered_changes(self, update: _Update) -> list[Difference]:
        """Return what rendering that update would change in the result."""
        settings = self._settings
        previous = PreviousFiles(changes_between(update.after, update.before), update.commit)
        plain = LastUpdate(
            self._root,
            settings._replace(render=None),
            self._repositories.run,
            previous=previous,
            files=update.after,
        )
        render = settings.render and settings.render._replace(best_effort=True)
        rendering = plain.with_settings(settings._replace(render=render))
        merged, rendered = (
            changed_tree(update.before, version.plan(plain.current_answers).changes)
            for version in (plain, rendering)
        )
        newest_first = self._checkout.commits_changing([""])
        later = takewhile(lambda commit: commit != update.commit, newest_first)
        versions = map(self._files_at, [update.commit, *reversed(list(later))])
        expected = rebase_render(merged, rendered, versions, self._result, settings.policy)
        changes = diff_trees(self._result, expected)
        return [c for c in changes if c.changes_data and not is_kptfile(c.place.file)]

    def _files_at(self, revision: str) -> Tree:
        return changed_tree(self._checkout.files, self._checkout.changes_to_restore(revision))


def _outdates_a_step(update: _Update) -> bool:
    return bool(PipelineChange(update.before, update.after).outdated)


def _warning(update: _Update, change: Difference) -> MergeWarning:
    place = change.place
    what = "field" if place.path else "resource"
    message = (
        f"the update in commit {update.commit[:12]} changed the pipeline without `--render`, "
        f"which would have {change.change_type} this {what}"
    )
    return MergeWarning(CHECK, place.file, place.resource, place.path, message, _HINT)
