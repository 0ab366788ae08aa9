"""Find what an update with `--render` undoes of the team's work.

Something is the team's if it differs from what upstream's own pipeline made of the original. It is
either the output of the team's settings and steps, or a hand edit.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Sequence
from functools import cached_property
from itertools import chain
from typing import Final

from pkgupdate.document.values import MISSING, Typed, to_plain
from pkgupdate.errors import PackageError
from pkgupdate.field_paths import format_path, positional_segments
from pkgupdate.functions.kpt_render import RenderSettings
from pkgupdate.functions.steps import steps_in_order
from pkgupdate.kptfile import is_kptfile
from pkgupdate.merge.decisions import Decision, Kind, Rule
from pkgupdate.merge.policy import OnConflict, Policy
from pkgupdate.merge.resource_id import parse_resource_id
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.warnings import MergeWarning, rules_enabling_only
from pkgupdate.package.changes import FileChange
from pkgupdate.package.comparison import Difference, diff_trees
from pkgupdate.package.difference_index import DifferenceIndex, Location, location_of
from pkgupdate.package.model.sources import FilteredTree
from pkgupdate.package.package_merge import merge_trees
from pkgupdate.package.tree import Tree, read_file_state
from pkgupdate.planning.accounting import MergedChanges
from pkgupdate.planning.rendering.render_once import without_output
from pkgupdate.planning.rendering.rendered_merge import CHECK, RenderedMerge
from pkgupdate.planning.rendering.rendered_version import RenderedVersion, with_merge_comments
from pkgupdate.planning.trees import Workspace, changed_tree
from pkgupdate.references.fields import field_values

_OVERWRITTEN: Final = (
    "To keep your edit, make it in the function's config, or exclude the resource from it."
)
_NO_EFFECT: Final = "Adapt your step or setting to the new version, or make the change by hand."
_OTHER_CHANGES_STAY: Final = Policy(OnConflict.LOCAL, warning_rules=rules_enabling_only())
_DECIDED_BY_TEAM: Final = (Rule.CHOICE, Rule.POLICY_RULE, Rule.STRATEGY)


class Losses:
    """Compares the result of an update with the versions that show what is the team's.

    merge: the versions of the root package with its subpackages.
    merged, decisions: what the merges changed, and why.
    history: the committed versions of the local package, newest first.
    """

    def __init__(
        self,
        merge: RenderedMerge,
        result: Tree,
        merged: Sequence[FileChange],
        decisions: Sequence[Decision],
        render: RenderSettings,
        history: Callable[[], Iterable[Tree]] = tuple,
    ) -> None:
        self._merge, self._sides, self._result = merge, merge.fetched, result
        self._by_merges = MergedChanges(merged, merge.fetched.local, result).differences
        self._decisions, self._render, self._history = decisions, render, history

    def warnings(self, policy: Policy) -> Iterator[MergeWarning]:
        """Yield a warning for each loss that no decision explains."""
        decided = [
            d for d in self._decisions if d.kind is Kind.COLLISION or d.rule in _DECIDED_BY_TEAM
        ]
        edits = []
        for change in self._changes:
            file, resource, path, _ = location = location_of(change)
            is_protected = policy.is_protected(resource, file, change.place.path)
            if is_protected and change not in self._by_merges:
                yield _warning(change, "the pipeline overwrites this protected value")
            elif self._with_own_settings.touches(location):
                # A merge reports what it does to a hand edit, but a function does not.
                edits += [] if change in self._by_merges else [change]
            elif self._ends_own_output(change) and not _is_explained(change, decided):
                what = "field" if path else "resource"
                if change.after is MISSING and not self._as_upstream_rendered_it.lacks(location):
                    what += "'s successor"
                message = f"your step or setting of the pipeline no longer applies to this {what}"
                yield _warning(change, message, _NO_EFFECT)
        for change in self._deleted_by_hand([c for c in edits if c.before is MISSING]):
            what = "field" if change.place.path else "resource"
            yield _warning(change, f"the pipeline adds this {what}, which was deleted locally")
        overwritten = self._set_by_hand([c for c in edits if c.before is not MISSING])
        for change in self._without_script_output(overwritten):
            verb = "removes" if change.after is MISSING else "overwrites"
            what = "value" if change.place.path else "resource"
            yield _warning(change, f"the pipeline {verb} this local {what}")

    def _compared_with(self, version: Tree) -> DifferenceIndex:
        """Every index has the locations of the local files, so all can be asked about a change."""
        local, other = (
            FilteredTree(tree, lambda path: not is_kptfile(path)) for tree in (self._local, version)
        )
        return DifferenceIndex(d for d in diff_trees(local, other) if d.changes_data)

    @cached_property
    def _local(self) -> Tree:
        """Every version says what a resource was fetched as, so its name does not matter."""
        return with_merge_comments(self._sides.local, self._merge.local.original.renames)

    @cached_property
    def _changes(self) -> DifferenceIndex:
        return self._compared_with(with_merge_comments(self._result, self._merge.upstream.renames))

    @cached_property
    def _as_fetched(self) -> DifferenceIndex:
        return self._compared_with(self._sides.original)

    @cached_property
    def _as_upstream_rendered_it(self) -> DifferenceIndex:
        return self._compared_with(self._with_own_pipeline(self._sides.original))

    @cached_property
    def _as_upstream_renders_it(self) -> DifferenceIndex:
        return self._compared_with(self._with_own_pipeline(self._without_adopted_settings()))

    def _without_adopted_settings(self) -> Tree:
        """Return the new version, with its old values where it now has the team's settings.

        Their output is then still the team's, although upstream alone would have it too.
        """
        original, upstream, local = self._sides
        agreed = {d.file for d in self._decisions if d.kind is Kind.AGREED}
        shared = agreed & original.entries.keys() & upstream.entries.keys() & local.entries.keys()
        if not shared:
            return upstream
        versions = (FilteredTree(tree, shared.__contains__) for tree in (local, original, upstream))
        undo: Sides[Tree] = Sides(*versions)
        return changed_tree(upstream, merge_trees(undo, policy=_OTHER_CHANGES_STAY).changes)

    @cached_property
    def _with_own_settings(self) -> DifferenceIndex:
        return self._compared_with(self._merge.local.original.named_tree)

    def _with_settings_of(self, local: Tree) -> DifferenceIndex:
        original = RenderedVersion.render_if_possible(self._sides.original, self._render, local)
        return self._compared_with(original.named_tree)

    def _with_own_pipeline(self, upstream: Tree) -> Tree:
        """Render a version as upstream would, but start no program that the team has left out."""
        accepted = _programs(self._sides.local) | _programs(self._result)
        is_accepted = _programs(upstream) <= accepted
        render = self._render._replace(best_effort=True, built_in_only=not is_accepted)
        return RenderedVersion.render_if_possible(upstream, render).named_tree

    def _ends_own_output(self, change: Difference) -> bool:
        """Return whether output of the team's pipeline becomes what upstream alone would have."""
        location = location_of(change)
        if not self._as_upstream_rendered_it.touches(location):
            return False
        if change.before is MISSING and not self._as_upstream_rendered_it.at(location):
            return False  # it is new, and only the map around it is the team's
        if change.after is not MISSING:
            return change in self._as_upstream_renders_it or self._reverts_inside(change)
        if self._as_upstream_rendered_it.lacks(location):
            return self._as_upstream_renders_it.lacks(location)
        # Upstream may remove what a step has worked on, but a successor should get the same work.
        added = (other for other in self._changes if other.before is MISSING)
        successors = (other for other in added if _are_siblings(change.place, other.place))
        return any(
            successor in self._as_upstream_renders_it or self._lacks_own_field(successor, location)
            for successor in successors
        )

    def _reverts_inside(self, change: Difference) -> bool:
        """A second local step can hide a lost setting: `north-web-eu` becomes `example-web-eu`."""
        old, new = (
            [difference.after for difference in version.at(location_of(change))]
            for version in (self._as_upstream_rendered_it, self._as_upstream_renders_it)
        )
        match (change.before, change.after, new):
            case (str(before), str(after), [str(default)]) if old == new and default:
                return default in after and default not in before
        return False

    def _lacks_own_field(self, successor: Difference, removed: Location) -> bool:
        """One of the team's steps can miss the successor of an item while another reaches it."""
        if not removed.path:
            return False  # a resource's value is a hash
        inside = self._as_upstream_rendered_it.within(removed)
        own_fields = (d.place.path[len(removed.path) :] for d in inside if d.after is MISSING)
        # A position says nothing about where the successor has the same item.
        own_fields = (field for field in own_fields if not positional_segments(field))
        item = to_plain(successor.after)
        return any(not field_values(item, format_path(field)) for field in own_fields)

    def _deleted_by_hand(self, added: list[Difference]) -> Iterator[Difference]:
        """Output that no earlier version had was not deleted: the copy was never rendered."""
        added = [change for change in added if self._with_own_settings.at(location_of(change))]
        versions = chain([self._sides.original], self._history()) if added else ()
        for version in map(self._compared_with, versions):
            yield from (change for change in added if version.at(location_of(change)))
            added = [change for change in added if not version.at(location_of(change))]
            if not added:
                return

    def _set_by_hand(self, changes: list[Difference]) -> list[Difference]:
        """Drop what upstream shipped or rendered, and what a setting wrote before it changed.

        After `namespace: test` becomes `prod` in the Kptfile, the resources still have `test`. That
        looks like a hand edit of them all, but a commit has these values with that setting.
        """
        changes = [c for c in changes if self._as_fetched.touches(location_of(c))]
        changes = [c for c in changes if self._as_upstream_rendered_it.touches(location_of(c))]
        edits: list[Difference] = []
        for commit in self._history() if changes else ():
            # A value that appeared after this commit cannot be the output of any older settings.
            since = self._compared_with(commit)
            edits += (change for change in changes if since.touches(location_of(change)))
            changes = [change for change in changes if not since.touches(location_of(change))]
            if not changes:
                break
            output = self._with_settings_of(commit)
            changes = [change for change in changes if output.touches(location_of(change))]
        return edits + changes

    def _without_script_output(self, edits: list[Difference]) -> list[Difference]:
        """Drop what the local pipeline writes again once its file is as fetched.

        A script may keep its results in a local-config resource. The original is rendered with the
        team's version of those, so what the script wrote there looks like an edit.
        """
        files = {edit.place.file for edit in edits}
        if not files or self._merge.local.fails:
            return edits
        reset = Workspace(without_output(self._sides.local, self._merge.local.original))
        for path in files:
            reset.set_file(path, read_file_state(self._sides.original, path))
        again = RenderedVersion.render_if_possible(reset.tree(""), self._render)
        differences = self._compared_with(again.named_tree)
        return [edit for edit in edits if differences.touches(location_of(edit))]


def _warning(change: Difference, message: str, hint: str = _OVERWRITTEN) -> MergeWarning:
    place = change.place
    return MergeWarning(CHECK, place.file, place.resource, place.path, message, hint)


def _is_explained(change: Difference, decided: Iterable[Decision]) -> bool:
    """A decision explains a change at its location, and the end of a setting that it replaced."""
    location = location_of(change)
    for decision in decided:
        there = Location.of(decision, decision.result)
        if there.contains(location) or location.contains(there):
            return True
        if _follows_setting(change, decision):
            return True
    return False


def _follows_setting(change: Difference, setting: Decision) -> bool:
    """Return whether a value loses the text that a decision replaces, and gains the new one."""
    old, new, before, after = (
        str(to_plain(value)) if isinstance(value, str | Typed) else ""
        for value in (setting.local, setting.result, change.before, change.after)
    )
    return bool(old) and old != new and old in before and new in after


def _are_siblings(one: Decision, other: Decision) -> bool:
    if one.path or other.path:
        is_same_resource = (one.file, one.resource) == (other.file, other.resource)
        return is_same_resource and one.path[:-1] == other.path[:-1]
    return parse_resource_id(one.resource).kind == parse_resource_id(other.resource).kind


def _programs(tree: Tree) -> set[str]:
    """Return the images and commands of a package's mutators; none if its pipeline is invalid."""
    try:
        return {
            str(step.entry.get("image") or step.entry.get("exec")) for step in steps_in_order(tree)
        }
    except PackageError:
        return set()
