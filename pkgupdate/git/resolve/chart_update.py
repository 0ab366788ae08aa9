"""Finish the merge of a chart that both branches rendered: update each branch, then merge them.

    merge base ──update──▶ the new render, with the old edits      ─┐
    loser ───────update──▶ the new render, with the loser's edits   ├─merge─▶ the two readings
    winner ──────update──▶ the new render, with the winner's edits ─┘

The updated copies differ only in edits. If an edit collides in its branch's update, that branch's
reading keeps the edit, and the other reading gets the chart's value. So it becomes a question.

A file that the user has resolved cannot be merged again. It is updated in place instead, from the
mixture of both renders that it consists of.
"""

from collections.abc import Callable, Iterable, Mapping, Sequence, Set
from typing import NamedTuple

from pkgupdate.advice import PKG, command
from pkgupdate.git.driver.locked_versions import decided_as, with_lock_of
from pkgupdate.git.resolve.chart_merge import ChartCopy, ChartMerge, Pair
from pkgupdate.git.resolve.chart_planner import ChartPlanner, CopyUpdate
from pkgupdate.git.resolve.linked_paths import with_linked
from pkgupdate.git.resolve.same_layout import with_same_layout, without_layout_conflicts
from pkgupdate.kptfile import BASE_FILE, KPTFILE
from pkgupdate.kptfile.kptfile import read_kptfile
from pkgupdate.merge.decisions import Decision
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.package.model.sources import FilteredTree
from pkgupdate.package.tree import FileState, MemoryTree, Overlay, Tree, read_file_state
from pkgupdate.planning.checkout import Checkout
from pkgupdate.planning.private.inputs import Work
from pkgupdate.planning.private.staging import StagingDecision
from pkgupdate.planning.private.storage import WorkTree
from pkgupdate.planning.repositories import Repositories
from pkgupdate.planning.snapshots import file_states, refuse_unusable_values
from pkgupdate.planning.trees import changed_paths, changes_between
from pkgupdate.planning.update_options import RunOptions
from pkgupdate.sources.masking import Masker, find_placeholders
from pkgupdate.sources.snapshot import Snapshot
from pkgupdate.sources.source import Files
from pkgupdate.verdict.reasons import ReasonName

type Changes = Mapping[str, FileState | None]


class BranchMerge(NamedTuple):
    """How the updated branches are merged.

    merge: returns all files with theirs winning collisions, and with ours.
    resolved: the files that hold the user's decisions.
    preferred: `ours` or `theirs`, if that side wins without a question.
    """

    merge: Callable[[Sides[Tree]], tuple[Changes, Changes]]
    resolved: Set[str]
    preferred: str


class UpdatedChart(NamedTuple):
    """The readings of a package after the update.

    disputed: the files in which the user has to choose a secret first. No others changed then.
    outdated: the chart's files that the render changed, whether the readings have them or not.
    private: the files that must stay out of Git.
    """

    theirs: Tree
    ours: Tree
    disputed: Set[str] = frozenset()
    warnings: Sequence[MergeWarning] = ()
    notes: Sequence[str] = ()
    outdated: Sequence[str] = ()
    private: Set[str] = frozenset()


def update_merged_chart(
    chart: ChartMerge, theirs: Tree, ours: Tree, branches: BranchMerge | None
) -> UpdatedChart:
    """Download the chart, and update both readings. Raises what an update raises.

    branches: None if the merge is committed, so that every file counts as resolved.
    """
    readings = chart.by_lock(theirs, ours)
    with Repositories(RunOptions.load({"look_up_releases": False})) as repositories:
        planner = ChartPlanner(chart, chart.helm_annotation(readings.loser), repositories)
        return _ChartUpdate(chart, readings, branches, planner).run()


class _Result(NamedTuple):
    """unasked: the collisions in resolved files, which their edits have won."""

    readings: Pair[Tree]
    of_loser: CopyUpdate
    unasked: Sequence[Decision] = ()


class _ChartUpdate:
    def __init__(
        self,
        chart: ChartMerge,
        readings: Pair[Tree],
        branches: BranchMerge | None,
        planner: ChartPlanner,
    ) -> None:
        self._chart, self._readings = chart, readings
        self._branches, self._planner = branches, planner
        self._masker = Masker(chart.winner.base.salt)
        # A mixture has the generated values of both branches. The two renders differ only if both
        # branches generated the same value.
        self._renders = Pair(
            loser=planner.fetch(self._mixed_copy(readings.loser, chart.mixtures.loser)),
            winner=planner.fetch(self._mixed_copy(readings.winner, chart.mixtures.winner)),
        )
        losing, winning = (find_placeholders(render.new.files) for render in self._renders)
        self._rival_secrets = Pair(loser=losing - winning, winner=winning - losing)

    def run(self) -> UpdatedChart:
        with_winning = self._update_to(self._renders.winner)
        if not any(self._rival_secrets):
            return self._finish(with_winning, self._renders.winner)

        with_losing = self._update_to(self._renders.loser)
        rivals = Pair(loser=with_losing.readings.loser, winner=with_winning.readings.winner)
        disputed = self._files_with_rival_secrets(rivals)
        if disputed and self._branches and not self._branches.preferred:
            questions = Pair(
                loser=_with_files_of(self._readings.loser, rivals.loser, disputed),
                winner=_with_files_of(self._readings.winner, rivals.winner, disputed),
            )
            return UpdatedChart(*self._for_git(questions), disputed)

        # The user has chosen. Certificates and checksums follow the secrets.
        chosen = self._secrets_in(self._readings.loser, self._readings.loser.entries.keys())
        losing, winning = (chosen & secrets for secrets in self._rival_secrets)
        notes = []
        if losing and winning:
            notes.append("it has generated secrets of both branches; check that they match")
        if len(losing) > len(winning):
            return self._finish(with_losing, self._renders.loser, notes)
        return self._finish(with_winning, self._renders.winner, notes)

    def _update_to(self, render: Snapshot) -> _Result:
        of_loser = self._update_commit(self._chart.loser, render)
        if self._branches is None:
            in_place = self._update_in_place(self._readings.winner, render)
            readings = Pair(in_place.with_edits, in_place.with_edits)
            return _Result(readings, of_loser, [*in_place.collisions.values()])

        merged = self._merge_updated_branches(of_loser, render, self._branches)
        resolved = {*self._branches.resolved} - {KPTFILE, BASE_FILE}
        if not resolved:
            return _Result(merged, of_loser)
        loser, winner = (self._update_in_place(reading, render) for reading in self._readings)
        resolved |= _files_linked_by_moves(resolved, [*loser.decisions, *winner.decisions])
        readings = Pair(
            loser=_with_files_of(merged.loser, loser.with_edits, resolved),
            winner=_with_files_of(merged.winner, winner.with_edits, resolved),
        )
        collisions = (loser.collisions[key] for key in sorted(loser.shared_collisions(winner)))
        return _Result(readings, of_loser, [c for c in collisions if c.file in resolved])

    def _merge_updated_branches(
        self, loser: CopyUpdate, render: Snapshot, branches: BranchMerge
    ) -> Pair[Tree]:
        chart = self._chart
        ancestor = self._update_commit(chart.ancestor, render)
        winner = self._update_commit(chart.winner, render)

        # An edit from before the branches has collided on the other branch, and was decided there.
        # If it still collides on both, only their combination changes the field: ask once.
        old_on_winner = winner.shared_collisions(ancestor)
        decided_by_winner = loser.shared_collisions(ancestor) - old_on_winner
        loser_gives_way = loser.without_edits(loser.collisions.keys() - decided_by_winner)
        winner_gives_way = winner.without_edits(winner.collisions.keys() - old_on_winner)

        # If both branches decided it, each reading starts from the other's decision. So different
        # decisions become a question, as in a merge that needs no render.
        decided_by_both = ancestor.collisions.keys() - {*loser.collisions, *winner.collisions}
        overwritten = ancestor.without_edits(decided_by_both)

        def merge(copies: Pair[Tree], other_branch: CopyUpdate) -> Pair[Changes]:
            base = decided_as(other_branch.with_edits, ancestor.with_edits, overwritten)
            sides = Sides(base, *chart.theirs_and_ours(copies))
            return chart.by_lock(*branches.merge(sides))

        files = Pair(
            loser=merge(Pair(loser.with_edits, winner_gives_way), other_branch=winner).loser,
            winner=merge(Pair(loser_gives_way, winner.with_edits), other_branch=loser).winner,
        )
        if branches.preferred:
            theirs, ours = chart.theirs_and_ours(files)
            preferred = theirs if branches.preferred == "theirs" else ours
            files = Pair(preferred, preferred)

        def replace_files(reading: Tree, merged: Changes) -> Tree:
            # The Kptfile's other fields are merged already, perhaps by the user.
            new = {name: state for name, state in merged.items() if name != KPTFILE}
            result = _with_files(reading, new | with_lock_of(reading, winner.with_edits))
            return with_same_layout(result, model=reading)  # Git keeps both branches' formatting

        return Pair(*map(replace_files, self._readings, files, strict=True))

    def _update_commit(self, copy: ChartCopy, render: Snapshot) -> CopyUpdate:
        """The warnings and the base are the copy's own, but all copies get the same secrets."""
        own = self._planner.fetch(copy)
        snapshot = render._replace(original=own.original, old=own.old, warnings=own.warnings)
        return self._planner.update(copy, snapshot)

    def _update_in_place(self, reading: Tree, render: Snapshot) -> CopyUpdate:
        """Update a reading from what it has of each branch's render."""
        chart = self._chart
        is_losing = render is self._renders.loser
        other_mixture = chart.mixtures.winner if is_losing else chart.mixtures.loser
        # A secret that the user chose against this render must not get into the base, or the
        # update would replace it. As a placeholder, it equals no value.
        declined = self._rival_secrets.winner if is_losing else self._rival_secrets.loser
        sources = (reading, render.upstream, chart.loser.files, chart.winner.files)

        def restored(files: Files) -> Tree:
            usable = _without_placeholders(files, declined)
            return MemoryTree(self._masker.restore_secrets(usable, *sources))

        original = decided_as(reading, restored(render.old.files), restored(other_mixture))
        original = Overlay(original, restored(self._renders_of_taken_files(reading)))
        copy = self._mixed_copy(reading, render.old.files)
        return self._planner.update(copy, render._replace(original=original))

    def _renders_of_taken_files(self, reading: Tree) -> Files:
        """A file that the user took whole from one branch has only that branch's render."""
        renders = {}
        differing = changed_paths(self._chart.loser.files, self._chart.winner.files)
        for copy in (self._chart.loser, self._chart.winner):
            for name in copy.base.files.keys() & reading.entries.keys() & {*differing}:
                if reading.entries[name] == copy.files.entries.get(name):
                    renders[name] = copy.base.files[name]
        return renders

    def _mixed_copy(self, reading: Tree, mixture: Files) -> ChartCopy:
        base = self._chart.winner.base._replace(files=mixture)
        return ChartCopy(reading, read_kptfile(reading.read(KPTFILE)), base)

    def _files_with_rival_secrets(self, readings: Pair[Tree]) -> set[str]:
        rivals = self._rival_secrets.loser | self._rival_secrets.winner
        disputed = set()
        for name in {*changed_paths(*readings)} - {KPTFILE, BASE_FILE}:
            losing, winning = (self._secrets_in(reading, {name}) for reading in readings)
            if rivals & (losing ^ winning):
                disputed.add(name)
        return disputed

    def _secrets_in(self, tree: Tree, names: Set[str]) -> set[str]:
        """Return the placeholders that a stored base would have for these files."""
        files = file_states(FilteredTree(tree, lambda name: name in names and name != BASE_FILE))
        return find_placeholders(self._masker.mask_secrets(files))

    def _finish(self, result: _Result, render: Snapshot, notes: Sequence[str] = ()) -> UpdatedChart:
        """Apply an update's guards to the merged result, and collect the findings."""
        plan = result.of_loser.checked_plan()
        warnings = [*plan.warnings, *plan.review_reasons, *map(_kept_edit, result.unasked)]
        notes = [*(note for note in plan.notes if note.name.reason), *notes]
        if self._chart.options.is_changed_differently("valuesFiles"):
            notes.append("both branches changed the list of values files; check its order")

        storage = WorkTree(Checkout(self._chart.root))
        private: set[str] = set()
        for before, after in zip(self._readings, result.readings, strict=True):
            changes = changes_between(before, after)
            refuse_unusable_values(render, before, changes)
            work = Work(before, changes, snapshot=render)
            decision = StagingDecision(storage, work, plan.verdict_rules)
            private.update(decision.staging.left_out)
            warnings = [*map(decision.hiding.warning, warnings)]
            notes = [*map(decision.hiding.text, notes), *decision.notes]
        return UpdatedChart(
            *self._for_git(result.readings),
            warnings=warnings,
            notes=[*dict.fromkeys(notes)],
            outdated=changed_paths(MemoryTree(render.old.files), MemoryTree(render.new.files)),
            private=private,
        )

    def _for_git(self, readings: Pair[Tree]) -> tuple[Tree, Tree]:
        loser = without_layout_conflicts(readings.loser, model=readings.winner)
        return self._chart.theirs_and_ours(readings._replace(loser=loser))


def _kept_edit(collision: Decision) -> MergeWarning:
    return MergeWarning(
        ReasonName.COLLISION,
        collision.file,
        collision.resource,
        collision.path,
        "the new render changes this too; the edit stays, because the file was already resolved",
        f"`{command('diff', PKG)}` shows the chart's value.",
    )


def _files_linked_by_moves(names: Set[str], decisions: Iterable[Decision]) -> set[str]:
    """Return the files that exchange a resource with these. Taking only one could lose it."""
    moves = [{decision.file, decision.new_path} for decision in decisions if decision.new_path]
    return with_linked(names, moves)


def _without_placeholders(files: Files, placeholders: Set[str]) -> Files:
    result = dict(files)
    for placeholder in placeholders:
        for path, state in result.items():
            content = state.content.replace(placeholder.encode(), b"unknown")
            result[path] = FileState.whole(state.kind, content)
    return result


def _with_files_of(tree: Tree, source: Tree, names: Set[str]) -> Tree:
    return _with_files(tree, {name: read_file_state(source, name) for name in names})


def _with_files(tree: Tree, files: Changes) -> Tree:
    present = {name: state for name, state in files.items() if state}
    return Overlay(tree, MemoryTree(present), without=files.keys() - present.keys())
