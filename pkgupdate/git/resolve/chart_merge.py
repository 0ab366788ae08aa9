"""Work out what a chart that both branches rendered has to be rendered from.

    base 1.0 ─┬─▶ 1.0 with `metrics: true`      Git's result has parts of both renders, and the
              └─▶ 1.1                           lock of one. It needs 1.1 with `metrics: true`.

The branch whose version is taken is the *winner*, and the other one the *loser*. Nothing here runs
Helm, so a hook can ask whether a render is pending. `chart_update.py` does the update.
"""

import json
from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace
from functools import cached_property
from pathlib import Path
from typing import NamedTuple

from pkgupdate.errors import PkgUpdateError
from pkgupdate.git.driver.locked_versions import locked_commit, merged_tree, with_lock_of
from pkgupdate.git.resolve.chart_options import BranchOptions, render_options
from pkgupdate.git.resolve.merge_search import UncheckedMerge
from pkgupdate.kptfile import KPTFILE
from pkgupdate.kptfile.kptfile import INPUTS, Kptfile, read_kptfile
from pkgupdate.kptfile.lock import side_with_new_version
from pkgupdate.kptfile.rewrite import set_tracking
from pkgupdate.merge.policy import OnConflict
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.three_way import Winner
from pkgupdate.package.model.subpackages import find_kptfile
from pkgupdate.package.tree import FileState, MemoryTree, Overlay, Tree
from pkgupdate.planning.snapshots import file_states
from pkgupdate.sources.base_file import Base, has_recorded_inputs, read_base
from pkgupdate.sources.helm import HELM_VERSION, parse_options, recorded_values_files
from pkgupdate.sources.masking import find_placeholders
from pkgupdate.sources.source import Files

ReadValues = Callable[[str], bytes]
"""Reads a values file by the name that the Kptfile records. Raises PackageError `unreadable`."""


class Pair[T](NamedTuple):
    """Something that exists once for each branch."""

    loser: T
    winner: T


class ChartCopy(NamedTuple):
    """The package in one state, with the render that its files come from."""

    files: Tree
    kptfile: Kptfile
    base: Base

    @classmethod
    def read(cls, files: Tree) -> ChartCopy:
        """Raises PackageError if the Kptfile or the stored base cannot be used."""
        kptfile = read_kptfile(files.read(KPTFILE))
        return cls(files, kptfile, read_base(files, kptfile))


def find_chart_merge(
    root: Path, packages: Sides[Tree], readings: Sequence[Tree], read_values: ReadValues
) -> ChartMerge | None:
    """Return the merge of a chart that both branches rendered, unless its lock is in doubt.

    packages: at the merge base, theirs and ours.
    readings: the result so far. If it has one side's lock, that lock wins. Raises UncheckedMerge.
    """
    try:
        base, theirs, ours = copies = packages.map(ChartCopy.read)
    except PkgUpdateError:  # a damaged or missing base has a finding of its own
        return None
    if len({copy.base.salt for copy in copies}) > 1:
        raise UncheckedMerge("two branches rendered the chart, and one of them fetched it afresh")
    merges: dict[Winner, ChartMerge] = {
        "local": ChartMerge(root, read_values, base, loser=theirs, winner=ours),
        "upstream": ChartMerge(root, read_values, base, loser=ours, winner=theirs, they_win=True),
    }
    locks = {locked_commit(find_kptfile(reading)) for reading in readings}
    possible = [merge for merge in merges.values() if locked_commit(merge.winner.kptfile) in locks]
    if len(possible) < len(merges):
        return next(iter(possible), None)
    if merges["local"].options.collide:
        return None
    if _chart_name(theirs) == _chart_name(ours):
        # The locks differ only in hashes, which are no question for a person.
        return min(possible, key=lambda merge: merge.is_render_pending(merge.winner.files))
    winner = _side_with_new_chart(copies)
    return merges[winner] if winner else None


def _side_with_new_chart(copies: Sides[ChartCopy]) -> Winner | None:
    if copies.upstream.base.source == copies.local.base.source:
        return side_with_new_version(copies.map(lambda copy: copy.base.version))
    # The versions of different addresses have no order, so only an unchanged branch can lose.
    names = copies.map(_chart_name)
    if names.original in (names.upstream, names.local):
        return side_with_new_version(names)
    return None


def _chart_name(copy: ChartCopy) -> str:
    return f"{copy.base.source}@{copy.base.version}"


@dataclass(frozen=True)
class ChartMerge:
    """A chart at the merge base and on both branches.

    root: the package on disk. they_win: the winner is Git's `theirs`.
    """

    root: Path
    read_values: ReadValues
    ancestor: ChartCopy
    loser: ChartCopy
    winner: ChartCopy
    they_win: bool = False

    def with_files(self, convert: Callable[[Tree], Tree]) -> ChartMerge:
        """Return the merge with the files of each commit in a different form."""
        copies = (self.ancestor, self.loser, self.winner)
        ancestor, loser, winner = (copy._replace(files=convert(copy.files)) for copy in copies)
        return replace(self, ancestor=ancestor, loser=loser, winner=winner)

    def by_lock[T](self, theirs: T, ours: T) -> Pair[T]:
        """Name Git's two sides after their locks."""
        if self.they_win:
            return Pair(loser=ours, winner=theirs)
        return Pair(loser=theirs, winner=ours)

    def theirs_and_ours[T](self, pair: Pair[T]) -> tuple[T, T]:
        """Return a pair in Git's order."""
        if self.they_win:
            return pair.winner, pair.loser
        return pair.loser, pair.winner

    @cached_property
    def options(self) -> BranchOptions:
        """The render options of the three commits."""
        copies = (self.ancestor, self.loser, self.winner)
        return BranchOptions(*(render_options(copy.kptfile) for copy in copies))

    def helm_annotation(self, files: Tree) -> str:
        """Return the options to render a result with. Those that the user has edited stay."""
        options = render_options(read_kptfile(files.read(KPTFILE)))
        if options == self.options.winner:
            options = self.options.merged
        recorded = parse_options(self.winner.kptfile.tracking.get("helm", ""))
        if HELM_VERSION in recorded:
            options[HELM_VERSION] = recorded[HELM_VERSION]
        return json.dumps(options, sort_keys=True)

    def is_render_pending(self, files: Tree) -> bool:
        """Return whether a result with the winner's stored base lacks values or options."""
        kptfile = read_kptfile(files.read(KPTFILE))
        options = render_options(kptfile)
        if options == self.options.winner and options != self.options.merged:
            return True
        if INPUTS not in kptfile.tracking:  # only values explain a new render of the same version
            return self.loser.base.version == self.ancestor.base.version
        values = [self.read_values(name) for name in recorded_values_files(kptfile.tracking)]
        return not has_recorded_inputs(self.winner.base, kptfile.tracking, values)

    def is_rendered(self, files: Tree) -> bool:
        """Return whether the merged values have been rendered, and gave the winner's output.

        That happens if the loser set a value that the winner's chart ignores or has as its default.
        The lock is then still the winner's, and only the recorded inputs are new.
        """
        kptfile = find_kptfile(files)
        inputs = kptfile.tracking.get(INPUTS) if kptfile else None
        known = {copy.kptfile.tracking.get(INPUTS) for copy in (self.loser, self.winner)}
        has_new_inputs = inputs is not None and inputs not in known
        return has_new_inputs and not self.is_render_pending(files)

    @cached_property
    def mixtures(self) -> Pair[Files]:
        """The two stored bases, merged as Git merges the files, with each winning collisions."""
        ancestor, loser, winner = (
            MemoryTree(copy.base.files) for copy in (self.ancestor, self.loser, self.winner)
        )
        return Pair(
            loser=file_states(merged_tree(Sides(ancestor, winner, loser), OnConflict.LOCAL)),
            winner=file_states(merged_tree(Sides(ancestor, loser, winner), OnConflict.LOCAL)),
        )

    @cached_property
    def loser_has_own_secrets(self) -> bool:
        """Whether only a render can keep a secret that the losing branch generated or rotated."""
        winning = find_placeholders(self.winner.base.files)
        return bool(find_placeholders(self.mixtures.loser) - winning)

    def changes_to_lock(self, readings: Sequence[Tree]) -> list[dict[str, FileState | None]]:
        """Give each reading the winner's lock. Options that Git or the user has merged stay."""
        kptfiles = [read_kptfile(reading.read(KPTFILE)) for reading in readings]
        options, *others = {kptfile.tracking.get("helm", "") for kptfile in kptfiles}
        lock = self.winner.files
        if not others:
            tracking = self.winner.kptfile.tracking | {"helm": options}
            lock = Overlay(lock, MemoryTree({KPTFILE: set_tracking(self.winner.kptfile, tracking)}))
        return [with_lock_of(reading, lock) for reading in readings]
