"""From three versions of a package to changes of files and the decisions that explain them.

1. Subpackages that were renamed, or came or went as a whole, are decided.
2. Of the files that upstream changed, those untouched here are taken whole.
3. YAML files are split into documents, the versions of each resource matched and merged, and the
   results laid out in files again.
4. Kptfiles and all other files merge one by one.
5. What would put a file where a directory is, or the other way round, is taken back.

A file that turns out not to be mergeable as YAML sends the merge back to step 2, with that file
among the others. Files that upstream did not change are not looked at, nor reported. What steps 3
and 4 need is loaded by the first file that comes so far.
"""

from __future__ import annotations

import json
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import replace
from functools import cached_property
from types import MappingProxyType
from typing import TYPE_CHECKING

from pkgupdate.document.encoding import decode, encode, encoding_of, lenient_text
from pkgupdate.kptfile import KPTFILE
from pkgupdate.merge.decisions import Decision, FreeValue, Kind, Rule
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.rules.secrets import is_encrypted
from pkgupdate.merge.rules.setters import Setters
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.three_way import contested
from pkgupdate.package.assemble.path_clashes import find_clashes
from pkgupdate.package.changes import FileChange, PackageMerge, Stats
from pkgupdate.package.checks.context import CheckContext
from pkgupdate.package.checks.registry import run_checks
from pkgupdate.package.combine.files import FileMerge, FileMerger
from pkgupdate.package.combine.subpackages import decide_subpackages
from pkgupdate.package.combine.unedited_files import WholeFiles
from pkgupdate.package.load.file_types import (
    NotMergeable,
    Reason,
    Route,
    is_kustomization,
    route_of,
    why_template,
)
from pkgupdate.package.load.headers import align_headers
from pkgupdate.package.load.krmignore import Ignore
from pkgupdate.package.load.links import leave_submodules
from pkgupdate.package.load.resource_index import LocalFinder, resources_of, unnamed_in
from pkgupdate.package.load.sources import Source, Sources, folders_of, new_path, path_in
from pkgupdate.package.load.subpackages import without
from pkgupdate.package.match.files import (
    Move,
    Successors,
    find_left_behind,
    find_moves,
    find_renamed_here,
    judge_move,
    stays_here,
)
from pkgupdate.package.match.subpackages import (
    RenamedTree,
    as_moves,
    find_renamed,
    judge_renamed,
    with_new_paths,
)
from pkgupdate.package.tree import FileKind, FileState, Tree
from pkgupdate.package.upstream_paths import check_upstream_paths
from pkgupdate.package.write_check import check_write

if TYPE_CHECKING:
    from pkgupdate.package.assemble.layout import Joined
    from pkgupdate.package.combine.bulk_edits import Edits
    from pkgupdate.package.combine.kustomizations import RenamedEntries
    from pkgupdate.package.combine.resources import Merged
    from pkgupdate.package.combine.setters import PackageSetters
    from pkgupdate.package.load.crds import PackageSchemas
    from pkgupdate.schema import SchemaEntry

__all__ = ["FileChange", "FileState", "PackageMerge", "merge_trees"]


def merge_trees(
    sides: Sides[Tree],
    *,
    policy: Policy,
    schema_entries: Iterable[SchemaEntry] = (),
    is_root: bool = True,
    merge_comments: bool = False,
    exclude_dirs: Iterable[str] = (),
    writes: bool = True,
    around: Setters | None = None,
) -> PackageMerge:
    """Merge three versions of a package; reads through the trees and writes nothing.

    schema_entries: list rules of the policy.
    is_root: the Kptfile at the top is that of the package that is updated (else a dependent one).
    merge_comments: mark resources that are added with their identity.
    exclude_dirs: subpackages that are not part of this merge, as they follow their own upstream.
    writes: make the merged texts, too; without them resources stay as they are, and only the
        decisions count.
    around: what the functions of packages around this one fill in.

    Raises PackageError (`unsafe-path`).
    """
    directories = tuple(exclude_dirs)
    trees = sides.map(lambda tree: without(tree, directories))
    check_upstream_paths(frozenset(trees.upstream.entries))
    renamed: Sides[dict[str, str]] = Sides({}, {}, {})
    decisions = []
    for places, verdict in judge_renamed(find_renamed(trees), policy, trees.local):
        is_followed = verdict.winner == "upstream"
        end = places.upstream if is_followed else places.local
        for names, place in zip(renamed, places, strict=True):
            if place != end:
                names[place] = end
        if verdict.kind is not Kind.KEPT:
            note = ""
            if verdict.kind is Kind.COLLISION:
                note = f"upstream moved it to {places.upstream}, the local one is in {places.local}"
            new_path = end if is_followed else ""
            decisions.append(verdict.decision(new_path=new_path, note=note))
    seen: Sides[Tree] = trees
    if any(renamed):
        seen = Sides(*(RenamedTree(t, names) for t, names in zip(trees, renamed, strict=True)))
    options = (tuple(schema_entries), is_root, merge_comments, writes, around)
    merger = _PackageMerger(seen, policy, *options, renamed)
    if folders := merger.renamed_here():
        original, upstream = (RenamedTree(tree, folders) for tree in seen[:2])
        policy = with_new_paths(policy, {*seen.original.entries, *seen.upstream.entries}, folders)
        merger = _PackageMerger(
            Sides(original, upstream, seen.local), policy, *options, renamed, folders
        )
    result = merger.run()
    if renamed.local:
        result = as_moves(result, trees.local, renamed.local)
    return replace(result, decisions=[*decisions, *result.decisions])


class _PackageMerger:
    """One merge; the steps in the order of the module's text."""

    def __init__(
        self,
        trees: Sides[Tree],
        policy: Policy,
        entries: tuple[SchemaEntry, ...],
        is_root: bool,
        merge_comments: bool,
        writes: bool,
        around: Setters | None,
        renamed: Sides[dict[str, str]],
        folders: Mapping[str, str] = MappingProxyType({}),
    ) -> None:
        """Name the trees, and what they have under other names than they had.

        renamed: new names of subpackages. folders: those of folders that were renamed here, as both
        versions of upstream have them.
        """
        self._folders = folders
        self._renamed = renamed
        self._stats = Stats()
        self._trees = trees
        names = Sides(folders, folders, {})
        self._sources: Sources = Sides(
            *(Source(tree, self._stats, known) for tree, known in zip(trees, names, strict=True))
        )
        self._policy = policy
        self._is_root = is_root
        self._merge_comments = merge_comments
        self._writes = writes
        self._around = around
        self._ignore = Ignore(trees.upstream, trees.local)
        self._decisions: list[Decision] = leave_submodules(self._sources)
        self._deleted, decisions = decide_subpackages(
            self._sources, policy, lambda: self._common_edits
        )
        self._decisions += decisions
        original, upstream, _ = self._sources
        self._changed = sorted(
            path
            for path in original.paths | upstream.paths
            if original.entry(path) != upstream.entry(path)
        )
        if policy.takes_back:
            self._changed = sorted({*self._changed, *self._edited_here()})
        align_headers(self._sources, filter(_may_hold_resources, self._changed))
        self._files = FileMerger(self._sources, policy)
        self._finder = LocalFinder(self._sources, self._ignore)
        self._entries = entries
        self._as_text: dict[str, Reason] = {}
        self._as_text |= self._no_resources()
        self._as_text |= self._unparsable_but_protected()
        self._blocked: set[str] = set()
        self._whole = WholeFiles(
            self._sources,
            policy,
            self._with_resources,
            lambda path: self._setters.may_fill(path),
            merge_comments,
        )

    def renamed_here(self) -> dict[str, str]:
        """The new names of folders that have another one here (see `find_renamed_here`)."""
        if not self._policy.refinements.follows_files:
            return {}
        return find_renamed_here(self._sources, self._finder, self._is_plain)

    def run(self) -> PackageMerge:
        """The whole merge."""
        about_clashes: list[Decision] = []
        while True:
            try:
                results, decisions, merged = self._merge_once()
            except NotMergeable as fault:
                assert not self._as_text.keys() >= fault.reasons.keys(), "a file was split again"
                self._as_text |= fault.reasons
                continue
            clashes = find_clashes(*self._present(results))
            if not clashes:
                break
            for clash in clashes:
                verdict = clash.judge(self._policy)
                about_clashes.append(verdict.decision(note=clash.note(verdict)))
                if verdict.winner == "upstream":
                    assert clash.here.isdisjoint(self._deleted), "a clash could not be resolved"
                    self._deleted += clash.here
                    self._sources.local.hide(clash.here.__contains__)
                    self._finder = LocalFinder(self._sources, self._ignore)
                else:
                    assert not self._blocked >= clash.new, "a clash could not be resolved"
                    self._blocked |= clash.new
        context = CheckContext(
            sources=self._sources,
            policy=self._policy,
            results=results,
            changes=self._changes(results),
            decisions=[*self._decisions, *decisions, *about_clashes],
            merged=merged,
            finder=self._finder,
            renamed_folders=self._folders,
            setters=lambda: self._setters,
            local_successors=lambda: self._successors[1],
        )
        return run_checks(context, self._stats)

    def _no_resources(self) -> Iterator[tuple[str, Reason]]:
        """What both sides changed of templates of YAML, and of documents encrypted together."""
        for path in self._changed:
            entries = {source.entry(path) for source in self._sources}
            if len(entries - {None}) == len(self._sources) and self._route(path) is Route.RESOURCES:
                sides = [[r.part for r in resources_of(source, path)] for source in self._sources]
                parts = [part for side in sides for part in side]
                if reason := why_template(parts):
                    yield path, reason
                elif max(map(len, sides)) > 1 and any(is_encrypted(part.text) for part in parts):
                    yield path, Reason("its documents are encrypted together")

    def _protections(self, path: str) -> list[str]:
        """List the protections that may apply to a part of a local YAML or JSON file."""
        policy, local = self._policy, self._sources.local
        if not (policy.protected or policy.rules) or path not in local.paths:
            return []
        if route_of(path) not in (Route.RESOURCES, Route.JSON):
            return []
        from pkgupdate.package.combine.enforcement import protections_in

        return list(protections_in(path, local.read(path), policy))

    def _unparsable_but_protected(self) -> Iterator[tuple[str, Reason]]:
        """Yield protected files that must not take a shortcut past the parser."""
        for path in filter(self._protections, self._changed):
            from pkgupdate.package.combine.enforcement import why_no_fields

            if why := why_no_fields(path, self._sources):
                yield path, Reason(why)

    def _withheld(self, paths: Sides[str]) -> FileMerge | None:
        """Keep a local file that is merged by lines if it may hold a protected value."""
        protections = self._protections(paths.local)
        if not protections or self._route(paths.local) is not Route.PLAIN:
            return None
        why = self._as_text.get(paths.local, Reason("it is not read as YAML")).note
        note = f"cannot enforce {', '.join(protections)} in this file: {why}"
        return self._files.withhold(paths, note)

    def _edited_here(self) -> Iterable[str]:
        """The files with resources that only the local side changed: rules may take that back."""
        original, _, local = self._sources
        for path in original.paths & local.paths:
            if route_of(path) is Route.RESOURCES and original.entry(path) != local.entry(path):
                yield path

    def _merge_once(self) -> tuple[dict[str, FileState | None], list[Decision], list[Merged]]:
        """What every touched file becomes (None: it goes), and the decisions about it."""
        self._finder.leave_out(set())
        results: dict[str, FileState | None] = dict.fromkeys(self._deleted)
        decisions: list[Decision] = []
        pool: list[str] = []
        renamed: RenamedEntries = {}
        follows = self._policy.refinements.follows_files
        moves, notes = find_moves(self._sources, self._is_one_text) if follows else ([], [])
        moves = [move for move in moves if move.path not in self._blocked]
        decisions += notes
        for move in moves:
            self._follow(move, results, decisions)
        moved = {path for move in moves for path in move.paths}
        for path in self._changed:
            if path in moved:
                continue
            if self._route(path) is Route.RESOURCES and not self._takes_whole(path):
                pool.append(path)
                continue
            if path in self._blocked and path not in self._sources.local.paths:
                continue
            merge = self._merge_file(path)
            results[path] = merge.state
            decisions += merge.decisions
        merged = []
        if pool:
            pool += self._unnamed_elsewhere(pool) if follows else []
            merged = self._merge_resources(pool, moves, results, decisions, renamed)
        if follows:
            self._follow_folders(results, decisions)
            self._follow_names(results, decisions, renamed)
        local = self._sources.local
        kptfiles = {path_in(folder, KPTFILE) for folder in folders_of(self._changed)}
        for path in sorted(kptfiles & local.paths):
            self._carry_setters_over(path, results, decisions)
        for path in results.keys() & local.paths if self._policy.protected else ():
            is_whole = route_of(path) is not Route.KPTFILE
            if is_whole and self._policy.is_protected("", path, ()):  # layout and all
                results[path] = local.state(path)
        choices = self._policy.choices.values()
        if self._writes and any(isinstance(choice, FreeValue) for choice in choices):
            from pkgupdate.package.assemble.manual_values import write_manual_values

            decisions = write_manual_values(results, local, decisions, self._policy.choices)
        return results, decisions, merged

    def _carry_setters_over(
        self, kptfile: str, results: dict[str, FileState | None], decisions: list[Decision]
    ) -> None:
        """Merge edits of setters that one side moved into their new place."""
        from pkgupdate.document.document import Document
        from pkgupdate.package.combine.apply import carry_out
        from pkgupdate.package.combine.setters import carry_over, moved_setters

        moved = moved_setters(kptfile, self._sources, self._policy)
        if moved is None:
            return
        file = moved.place.file
        state = results.get(file, self._sources.local.state(file) if moved.by_local else None)
        if state is None:
            return
        check_write(moved.place.file, state)
        document = Document(lenient_text(state.content), name=moved.place.file)
        edits = carry_over(moved, document, self._policy)
        text, found = carry_out(Sides(None, None, document), edits)
        if edits:
            results[file] = FileState.whole(state.kind, text.encode())
            decisions += found

    def _follow_folders(
        self, results: dict[str, FileState | None], decisions: list[Decision]
    ) -> None:
        """Take what was added here along, out of folders that upstream renamed."""
        local = self._sources.local
        for move in find_left_behind(self._sources, self._finder, self._is_plain):
            old, new = move.paths.local, move.path
            state = results.get(old, local.state(old))
            is_free = results.get(new) is None and new not in local.paths | self._blocked
            if state is None or not is_free:
                continue
            verdict = judge_move(move.paths, Rule.MOVED, self._policy)
            if verdict.winner == "upstream":
                results[old], results[new] = None, state
            decisions.append(verdict.decision(new_path=new if verdict.winner == "upstream" else ""))

    def _follow_names(
        self,
        results: dict[str, FileState | None],
        decisions: list[Decision],
        renamed: RenamedEntries,
    ) -> None:
        """Let kustomizations name files by the names that these have after the merge."""
        paths = self._sources.local.paths | results.keys()
        if not self._writes or not any(map(is_kustomization, paths)):
            return
        from pkgupdate.package.assemble.path_references import Side, follow_names

        there, here = self._successors
        moved = {old: new_path(new, self._folders) for old, new in self._renamed.upstream.items()}
        own = Side(self._renamed.local, own=here, other=there)
        upstreams = Side({**self._folders, **moved}, own=there, other=here)
        decisions += follow_names(results, own, upstreams, renamed, self._policy)

    def _unnamed_elsewhere(self, pool: list[str]) -> list[str]:
        """Local files that may hold what has no name, and is in the pool without them."""
        original, upstream, local = self._sources
        gone = {kind for p in pool for kind in unnamed_in(original, p) - unnamed_in(local, p)}
        return [
            path
            for path in sorted(local.paths - original.paths - upstream.paths if gone else ())
            if self._route(path) is Route.RESOURCES and not gone.isdisjoint(unnamed_in(local, path))
        ]

    def _merge_file(self, path: str) -> FileMerge:
        """Merge a file that is not split into resources."""
        if route_of(path) is Route.KPTFILE:
            from pkgupdate.package.combine.kptfiles import merge_kptfile

            is_root = self._is_root and path == KPTFILE
            return merge_kptfile(path, self._sources, self._files, self._policy, is_root=is_root)
        if withheld := self._withheld(Sides(path, path, path)):
            return withheld
        reason = self._as_text.get(path)
        if reason and not reason.as_text and path in self._sources.local.paths:
            note = f"the merge cannot be written here: {reason.note}"
            return self._files.choose(path, contested(Rule.NOT_YAML, "local"), note)
        return self._files.merge(Sides(path, path, path), note=reason.note if reason else "")

    def _follow(
        self, move: Move, results: dict[str, FileState | None], decisions: list[Decision]
    ) -> None:
        """Merge a file that has different names."""
        paths = move.paths
        verdict = judge_move(paths, Rule.FILE_MOVED, self._policy)
        is_followed = verdict.winner == "upstream"
        path = paths.upstream if is_followed else paths.local
        reason = self._as_text.get(paths.local)
        note = reason.note if reason else ""
        merge = self._withheld(paths) or self._files.merge(paths, path=path, note=note)
        if is_followed:
            results[paths.local] = None
        if verdict.kind is not Kind.KEPT:
            is_apart = verdict.kind is Kind.COLLISION and not is_followed
            note = stays_here(paths.upstream) if is_apart else ""
            new_path = paths.upstream if is_followed else ""
            decisions.append(verdict.decision(new_path=new_path, note=note))
        results[path] = merge.state
        decisions += merge.decisions

    def _merge_resources(
        self,
        pool: list[str],
        moves: Iterable[Move],
        results: dict[str, FileState | None],
        decisions: list[Decision],
        renamed: RenamedEntries,
    ) -> list[Merged]:
        """Match and merge the documents of these files. Raises NotMergeable."""
        from pkgupdate.package.assemble.layout import (
            follow_files,
            lay_out,
            own_comments_on_top,
            with_true_comments,
        )
        from pkgupdate.package.combine.kustomizations import with_names_here
        from pkgupdate.package.combine.parallel import merge_units
        from pkgupdate.package.combine.resources import UnitMerger
        from pkgupdate.package.match.resources import match

        resources = self._sources.map(
            lambda source: [r for path in pool for r in resources_of(source, path)]
        )
        self._finder.leave_out({*pool, *self._as_text})
        setters = self._setters
        matching = match(
            resources,
            self._finder,
            setters=setters.around,
            told=setters.files(pool),
            sources=self._sources,
        )
        merger = UnitMerger(
            self._policy,
            self._schemas.for_resource,
            merge_comments=self._merge_comments,
            writes=self._writes,
            blocked=self._blocked,
            setters=setters.of_units(matching.units),
            siblings=matching.units,
            have_setters_left=setters.have_left,
            has_own_top=lambda *paths: bool(own_comments_on_top(self._sources, *paths)),
            common_edits=lambda: self._common_edits,
        )
        units = matching.units
        if self._policy.refinements.follows_files:
            kept = {path for path, state in results.items() if state} & self._whole.gone_upstream
            units = with_names_here(
                units, merger.place, moves, kept, self._folders, *self._successors, renamed
            )
        merged = merge_units(units, merger, self._schemas)
        if self._policy.refinements.follows_files:
            merged = follow_files(merged, self._sources, self._policy)
        files = lay_out(merged, self._sources, self._policy)
        decisions += matching.notes
        merged = with_true_comments(merged, files, self._sources)
        decisions += (decision for item in merged for decision in item.decisions)
        for path, file in files.items():
            results[path] = self._resource_file(path, file, decisions)
        return merged

    def _takes_whole(self, path: str) -> bool:
        """Can upstream's version replace the local one without looking at single resources?"""
        return path not in self._blocked and self._whole.can_replace(path, self._finder)

    def _with_resources(self) -> Iterator[str]:
        """The files that upstream changed and that are merged resource by resource."""
        return (path for path in self._changed if self._route(path) is Route.RESOURCES)

    @cached_property
    def _successors(self) -> tuple[Successors, Successors]:
        """Where the files of the original are upstream, and here."""
        there, here = (
            Successors(self._sources, side, self._finder, self._is_plain)
            for side in self._sources[1:]
        )
        return there, here

    @cached_property
    def _common_edits(self) -> Edits:
        from pkgupdate.package.combine.bulk_edits import common_edits

        return common_edits(self._sources, self._policy)

    @cached_property
    def _setters(self) -> PackageSetters:
        from pkgupdate.package.combine.setters import PackageSetters

        return PackageSetters(
            self._sources, self._policy, is_root=self._is_root, around=self._around
        )

    @cached_property
    def _schemas(self) -> PackageSchemas:
        from pkgupdate.package.load.crds import PackageSchemas

        return PackageSchemas(self._sources, self._changed, self._ignore, self._entries)

    def _resource_file(
        self, path: str, file: Joined | None, decisions: list[Decision]
    ) -> FileState | None:
        """The file with its merged text and mode. Raises NotMergeable."""
        if file is None:
            return None
        decisions += file.decisions
        content = file.text.encode()
        if route_of(path) is Route.JSON:
            self._check_json(path, content)
        kind, mode_decisions = self._files.merge_mode(path)
        decisions += mode_decisions
        return FileState(kind, content, file.documents)

    def _check_json(self, path: str, content: bytes) -> None:
        """Refuse what is no JSON in the place of some. Raises NotMergeable.

        What a side has as it is, is not judged; a local file may have been mended upstream.
        """
        original, upstream, local = self._sources.map(lambda source: source.state(path))
        if local:
            is_merged = original != upstream or content != local.content
        else:
            there = upstream.content if upstream else b""
            is_merged = content != there and not _why_no_json(there)
        if is_merged and (why := _why_no_json(content)):
            raise NotMergeable({path: Reason(f"the result would be no JSON: {why}")})

    def _present(self, results: dict[str, FileState | None]) -> tuple[set[str], set[str]]:
        """All files as they would be afterwards, and those of them that are new."""
        local = set(self._trees.local.entries)
        written = {path for path, state in results.items() if state}
        return (local - {path for path, state in results.items() if not state}) | written, (
            written - local
        )

    def _changes(self, results: dict[str, FileState | None]) -> list[FileChange]:
        """What differs from the local files, deletions first."""
        changes = [
            FileChange(path, before, after)
            for path, state in sorted(results.items())
            for after in [state and self._encoded(path, state)]
            for before in [self._sources.local.state_before(path)]
            if before != after
        ]
        return sorted(changes, key=lambda change: change.after is not None)

    def _encoded(self, path: str, state: FileState) -> FileState:
        """Give a merged text file the local encoding; a file that is taken whole keeps its own."""
        original, upstream, local = self._sources
        before = local.state_before(path)
        if before is None or encoding_of(before.content) == encoding_of(state.content):
            return state
        text = decode(state.content)
        is_taken = original.entry(path) == local.entry(path) and state == upstream.state(path)
        if is_taken or text is None or state.kind is FileKind.LINK:
            return state
        check_write(path, state)
        return FileState.whole(state.kind, encode(text, encoding_of(before.content)))

    def _route(self, path: str) -> Route:
        """Which merger the file goes to: `RESOURCES` only if all versions are text files."""
        route = route_of(path)
        if path in self._as_text or self._ignore.covers(path):
            return Route.PLAIN
        if route is Route.KPTFILE or route is Route.PLAIN:
            return route
        for source in self._sources:
            entry = source.entry(path)
            if entry and (entry.kind is FileKind.LINK or source.text(path) is None):
                return Route.PLAIN
        return Route.RESOURCES

    def _is_plain(self, path: str) -> bool:
        return route_of(path) is Route.PLAIN or self._ignore.covers(path)

    def _is_one_text(self, path: str) -> bool:
        """Is it plain, or YAML that can only be merged by lines?"""
        reason = self._as_text.get(path)
        return reason.as_text if reason else self._is_plain(path)


def _may_hold_resources(path: str) -> bool:
    return route_of(path) is Route.RESOURCES


def _why_no_json(content: bytes) -> str:
    """What is wrong with it; nothing if it is JSON."""
    try:
        json.loads(content)
    except (ValueError, RecursionError) as e:
        return str(e)
    return ""
