"""Finish the merge of a chart that both branches rendered, by rendering the merged values.

    base 1.0 ─┬─▶ 1.0 with `metrics: true`      Git's result has parts of both renders, and the
              └─▶ 1.1                           lock of one. It becomes 1.1 with `metrics: true`.

The two stored bases are merged as the files were. That mixture then serves as the merge base of an
update, so both branches' edits and generated secrets stay, and nothing is removed before the new
render is there.
"""

from __future__ import annotations

import json
from collections.abc import Callable, Iterator, Sequence, Set
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path
from typing import Any, NamedTuple

from pkgupdate.errors import PkgUpdateError
from pkgupdate.git.driver.locked_versions import (
    changes_between_versions,
    locked_commit,
    merged_tree,
    with_lock_of,
)
from pkgupdate.git.resolve.merge_search import UncheckedMerge
from pkgupdate.git.resolve.same_layout import with_same_layout
from pkgupdate.kptfile import BASE_FILE, KPTFILE
from pkgupdate.kptfile.kptfile import INPUTS, Kptfile, read_kptfile
from pkgupdate.kptfile.lock import side_with_new_version
from pkgupdate.kptfile.rewrite import set_tracking
from pkgupdate.merge.policy import OnConflict
from pkgupdate.merge.sides import Sides
from pkgupdate.package.model.sources import FilteredTree
from pkgupdate.package.model.subpackages import find_kptfile
from pkgupdate.package.tree import FileState, MemoryTree, Overlay, Tree, read_file_state
from pkgupdate.planning.ciphertext import refuse_derived_fields
from pkgupdate.planning.repositories import Repositories
from pkgupdate.planning.snapshots import fetch_non_git_versions, file_states
from pkgupdate.planning.tracking.package import LocalPackage
from pkgupdate.planning.tracking.views import customized_view
from pkgupdate.planning.trees import changed_paths, changed_tree
from pkgupdate.planning.update_options import (
    PackageSettings,
    RunOptions,
    SourceInput,
    UpdateRequest,
)
from pkgupdate.settings.config import load_config
from pkgupdate.sources.base_file import Base, inputs_hash, read_base
from pkgupdate.sources.helm import (
    HELM_VERSION,
    LIST_OPTIONS,
    options_without_version,
    parse_options,
)
from pkgupdate.sources.masking import Masker, find_placeholders
from pkgupdate.sources.snapshot import Snapshot
from pkgupdate.sources.source import Files

ReadValues = Callable[[str], bytes]
"""Reads a values file by the name that the Kptfile records. Raises PackageError `unreadable`."""


class RenderedChart(NamedTuple):
    """The readings of a package after a render.

    disputed: the files in which the user has to choose a secret first. No others changed then.
    outdated: the chart's files that the render changed, whether the readings have them or not.
    snapshot: the render, if it was merged into the readings.
    """

    readings: Sequence[Tree]
    disputed: Set[str] = frozenset()
    warnings: Sequence[str] = ()
    outdated: Sequence[str] = ()
    snapshot: Snapshot | None = None


class _Branch(NamedTuple):
    """The package in one commit."""

    files: Tree
    kptfile: Kptfile
    base: Base

    @classmethod
    def read(cls, files: Tree) -> _Branch:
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
        base, theirs, ours = branches = packages.map(_Branch.read)
    except PkgUpdateError:  # a damaged or missing base has a finding of its own
        return None
    if len({branch.base.salt for branch in branches}) > 1:
        raise UncheckedMerge("two branches rendered the chart, and one of them fetched it afresh")
    locks = {locked_commit(find_kptfile(reading)) for reading in readings}
    merges = {
        "local": ChartMerge(root, base, theirs, ours, read_values),
        "upstream": ChartMerge(root, base, ours, theirs, read_values, is_theirs_winner=True),
    }
    possible = [m for m in merges.values() if locked_commit(m.winner.kptfile) in locks]
    if len(possible) < len(merges):
        return next(iter(possible), None)
    if possible[0].has_colliding_options:
        return None
    charts = branches.map(lambda branch: f"{branch.base.source}@{branch.base.version}")
    if charts.upstream != charts.local:
        is_comparable = theirs.base.source == ours.base.source
        versions = branches.map(lambda branch: branch.base.version) if is_comparable else charts
        is_decidable = is_comparable or charts.original in charts[1:]
        return merges.get(side_with_new_version(versions) or "") if is_decidable else None
    # The locks differ only in hashes, which are no question for a person.
    return min(possible, key=lambda merge: merge.is_render_pending(merge.winner.files))


@dataclass(frozen=True)
class ChartMerge:
    """A chart at the merge base, on the branch whose lock lost, and on the other one.

    root: the package on disk.
    """

    root: Path
    base: _Branch
    loser: _Branch
    winner: _Branch
    read_values: ReadValues
    is_theirs_winner: bool = False

    def is_render_pending(self, files: Tree) -> bool:
        """Return whether a result with the winner's stored base lacks values or options."""
        kptfile = read_kptfile(files.read(KPTFILE))
        options = _options(kptfile)
        if options == _options(self.winner.kptfile) != self._merged_options:
            return True
        if INPUTS not in kptfile.tracking:  # only values explain a new render of the same version
            return self.loser.base.version == self.base.base.version
        inputs = inputs_hash(self.winner.base, kptfile.tracking, self._values(kptfile))
        return inputs != kptfile.tracking[INPUTS]

    @cached_property
    def loser_has_own_secrets(self) -> bool:
        """Whether only a render can keep a secret that the losing branch generated or rotated."""
        return not find_placeholders(self._mixtures[0]) <= find_placeholders(self.winner.base.files)

    def render(self, theirs: Tree, ours: Tree) -> RenderedChart:
        """Download the chart, and update both readings. Raises what an update raises."""
        order = -1 if self.is_theirs_winner else 1
        rendered = self._render([theirs, ours][::order])
        return rendered._replace(readings=with_same_layout(*rendered.readings)[::order])

    def _render(self, readings: Sequence[Tree]) -> RenderedChart:
        """All pairs have the loser first."""
        snapshots = [*self._snapshots(readings)]
        losing, winning = (find_placeholders(snapshot.new.files) for snapshot in snapshots)
        update = _Update(self, readings, snapshots)
        if losing != winning and (question := update.of_disputed_files(losing ^ winning)).disputed:
            return question

        # Certificates and checksums follow the secrets that the user chose.
        present = update.secrets_in(readings[0], readings[0].entries.keys())
        takes_losing = len(present & losing - winning) > len(present & winning - losing)
        snapshot = snapshots[0] if takes_losing else snapshots[1]
        declined = (losing | winning) - find_placeholders(snapshot.new.files)
        lock, results = self._lock_of(snapshot), []
        for reading, mixtures in zip(readings, (self._mixtures, self._mixtures[::-1]), strict=True):
            # A conflict that was resolved for the other branch has that branch's render.
            for mixture in [self._with_bases_of_taken_files(m, reading) for m in mixtures]:
                reading = update.apply(reading, mixture, snapshot, keeps=declined)
            results.append(_with_files(reading, with_lock_of(reading, lock)))
        if snapshot.download and snapshot.download.from_ciphertext:
            for reading, result in zip(readings, results, strict=True):
                refuse_derived_fields(snapshot.download.from_ciphertext, reading, result)
        warnings = [*_warnings_of(snapshot)]
        if "valuesFiles" in self._options_changed_by_both:
            warnings.append("both branches changed the list of values files; check its order")
        if declined & present:
            warnings.append("it has generated secrets of both branches; check that they match")
        outdated = changed_paths(MemoryTree(snapshot.old.files), MemoryTree(snapshot.new.files))
        return RenderedChart(results, warnings=warnings, outdated=outdated, snapshot=snapshot)

    @cached_property
    def _mixtures(self) -> list[Files]:
        """The merged stored bases, with the loser winning collisions, and with the winner."""
        base, loser, winner = (MemoryTree(branch.base.files) for branch in self.branches)
        orders: tuple[Sides[Tree], ...] = Sides(base, winner, loser), Sides(base, loser, winner)
        trees = (merged_tree(sides, OnConflict.LOCAL) for sides in orders)
        return [*map(file_states, trees)]

    def _with_bases_of_taken_files(self, mixture: Files, reading: Tree) -> Files:
        """A file that the user took whole from one branch has only that branch's render."""
        result = dict(mixture)
        for name in changed_paths(self.loser.files, self.winner.files):
            entry = reading.entries.get(name)
            for branch in (self.loser, self.winner):
                if name in branch.base.files and entry and entry == branch.files.entries.get(name):
                    result[name] = branch.base.files[name]
        return result

    @property
    def branches(self) -> Sides[_Branch]:
        """The merge base, the loser and the winner."""
        return Sides(self.base, self.loser, self.winner)

    def _snapshots(self, readings: Sequence[Tree]) -> Iterator[Snapshot]:
        """Render once, and give the output the generated values of each mixture."""
        kptfile = self.winner.kptfile
        recorded = parse_options(kptfile.tracking.get("helm", ""))
        helm_version = {key: recorded[key] for key in recorded.keys() & {HELM_VERSION}}
        options = _options(read_kptfile(readings[0].read(KPTFILE)))
        is_edited = options != _options(kptfile)
        helm = json.dumps(
            helm_version | (options if is_edited else self._merged_options), sort_keys=True
        )
        request = UpdateRequest(root=self.root, source=SourceInput(self.read_values))
        settings = PackageSettings.from_config(load_config(self.root))
        with Repositories(RunOptions.load()) as repositories:
            for reading, mixture in zip(readings, self._mixtures, strict=True):
                base = self.winner.base._replace(files=mixture)
                tracking = kptfile.tracking | {"base": base.content_hash, "helm": helm}
                files = {KPTFILE: set_tracking(kptfile, tracking), BASE_FILE: base.dump()}
                local, mixed = Overlay(reading, MemoryTree(files)), read_kptfile(files[KPTFILE])
                yield fetch_non_git_versions(local, mixed, None, settings, request, repositories)

    def _lock_of(self, snapshot: Snapshot) -> Tree:
        kptfile = read_kptfile(set_tracking(self.winner.kptfile, snapshot.tracking))
        inputs = inputs_hash(snapshot.new, snapshot.tracking, self._values(kptfile))
        content = set_tracking(kptfile, snapshot.tracking | {INPUTS: inputs})
        return MemoryTree({KPTFILE: content, BASE_FILE: snapshot.new.dump()})

    def _values(self, kptfile: Kptfile) -> list[bytes]:
        return [self.read_values(str(name)) for name in _options(kptfile).get("valuesFiles", ())]

    @cached_property
    def _merged_options(self) -> dict[str, Any]:
        """The render options, with the changes of both branches."""
        base, loser, winner = options = self._branch_options
        merged = {}
        for key in winner | loser:
            versions = Sides(*(side.get(key) for side in options))
            value = versions.upstream if winner.get(key) == base.get(key) else versions.local
            if key in LIST_OPTIONS:
                value = _merged_list(versions.map(lambda items: items or []))
            if value or key in winner.keys() & loser.keys():
                merged[key] = value
        return merged

    @property
    def has_colliding_options(self) -> bool:
        """Whether both branches changed an option, such as the namespace, differently."""
        return any(key not in LIST_OPTIONS for key in self._options_changed_by_both)

    @property
    def _options_changed_by_both(self) -> list[str]:
        base, loser, winner = self._branch_options
        keys = base | loser | winner
        return [k for k in keys if base.get(k) != loser.get(k) != winner.get(k) != base.get(k)]

    @cached_property
    def _branch_options(self) -> Sides[dict[str, Any]]:
        return self.branches.map(lambda branch: _options(branch.kptfile))

    def changes_to_lock(self, readings: Sequence[Tree]) -> list[dict[str, FileState | None]]:
        """Give each reading the winner's lock. Options that Git or the user has merged stay."""
        kptfiles = [read_kptfile(reading.read(KPTFILE)) for reading in readings]
        options, *others = {kptfile.tracking.get("helm", "") for kptfile in kptfiles}
        lock = self.winner.files
        if not others:
            tracking = self.winner.kptfile.tracking | {"helm": options}
            lock = Overlay(lock, MemoryTree({KPTFILE: set_tracking(self.winner.kptfile, tracking)}))
        return [with_lock_of(reading, lock) for reading in readings]


def _merged_list(versions: Sides[list[str]]) -> list[str]:
    base, loser, winner = versions
    if winner == base:
        return loser
    kept = [item for item in winner if item in loser or item not in base]
    return kept + [item for item in loser if item not in base and item not in winner]


def _options(kptfile: Kptfile) -> dict[str, Any]:
    return options_without_version(kptfile.tracking.get("helm", ""))


class _Update:
    """Brings the readings from the mixtures to a new render. Stored bases have masked secrets."""

    def __init__(
        self, merge: ChartMerge, readings: Sequence[Tree], snapshots: Sequence[Snapshot]
    ) -> None:
        self._readings, self._snapshots = readings, snapshots
        self._package, self._masker = LocalPackage(merge.root), Masker(merge.base.base.salt)
        self._policy = load_config(merge.root).policy()
        renders = [snapshot.upstream for snapshot in snapshots]
        self._with_secrets = [*readings, *renders, *(branch.files for branch in merge.branches)]

    def of_disputed_files(self, secrets: Set[str]) -> RenderedChart:
        """Update only the files in which the readings differ in these secrets."""
        one, other = updated = [
            self.apply(reading, snapshot.old.files, snapshot)
            for reading, snapshot in zip(self._readings, self._snapshots, strict=True)
        ]
        disputed = {
            name
            for name in {*changed_paths(one, other)} - {KPTFILE, BASE_FILE}
            if secrets & (self.secrets_in(one, {name}) ^ self.secrets_in(other, {name}))
        }
        files = ({name: read_file_state(tree, name) for name in disputed} for tree in updated)
        return RenderedChart([*map(_with_files, self._readings, files)], disputed)

    def secrets_in(self, tree: Tree, names: Set[str]) -> set[str]:
        """Return the placeholders that a stored base would have for these files."""
        files = file_states(FilteredTree(tree, lambda name: name in names and name != BASE_FILE))
        return find_placeholders(self._masker.mask_secrets(files))

    def apply(
        self, reading: Tree, mixture: Files, snapshot: Snapshot, *, keeps: Set[str] = frozenset()
    ) -> Tree:
        """Merge the new render into a reading. keeps: the secrets that count as local edits."""
        package = self._package.with_files(reading)
        old, new = (
            customized_view(
                MemoryTree(self._masker.restore_secrets(files, *self._with_secrets)),
                package.kptfile,
            )
            for files in (_with_unknown_secrets(mixture, keeps), snapshot.new.files)
        )
        changes = changes_between_versions(package, old, new, OnConflict.LOCAL, self._policy)
        return changed_tree(reading, changes)


def _with_unknown_secrets(files: Files, placeholders: Set[str]) -> Files:
    """Replace placeholders by a text that equals no value, so that a merge keeps the local one."""
    result = dict(files)
    for placeholder in placeholders:
        for path, state in result.items():
            content = state.content.replace(placeholder.encode(), b"unknown")
            result[path] = FileState.whole(state.kind, content)
    return result


def _with_files(tree: Tree, files: dict[str, FileState | None]) -> Tree:
    present = {name: state for name, state in files.items() if state}
    return Overlay(tree, MemoryTree(present), without=files.keys() - present.keys())


def _warnings_of(snapshot: Snapshot) -> Iterator[str]:
    for note in snapshot.notes:
        if note.name.reason:
            yield note
    yield from (warning.text for warning in snapshot.warnings)
