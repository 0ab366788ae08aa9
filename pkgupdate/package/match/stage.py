"""Stage 2: decide which directories, files and resources of the three versions correspond."""

from collections.abc import Mapping, Sequence
from functools import partial
from typing import TYPE_CHECKING, NamedTuple

from pkgupdate.merge.decisions import Decision, Kind, MatchedBy, Subject
from pkgupdate.merge.match.rows import LOCAL, UPSTREAM
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.package.load.headers import align_headers
from pkgupdate.package.load.resource import Resource
from pkgupdate.package.load.resource_index import file_documents, unnamed_kinds
from pkgupdate.package.load.stage import Loaded, load_package
from pkgupdate.package.load.templates import templates_replacing_yaml
from pkgupdate.package.match.directories import Pairings, PathPairing, find_local_renames
from pkgupdate.package.match.files import (
    NO_RENAMES,
    Move,
    RenamedFiles,
    find_moves,
    refused_rename_collision,
)
from pkgupdate.package.match.subpackages import (
    RenamedTree,
    decide_subpackage_renames,
    extend_policy_to_new_paths,
    find_renamed_subpackages,
)
from pkgupdate.package.match.unedited_files import WholeFiles
from pkgupdate.package.model.file_types import Reason, Route
from pkgupdate.package.tree import Tree

if TYPE_CHECKING:
    from pkgupdate.package.match.file_successors import FileSuccessors


class Matched(NamedTuple):
    """The things to merge.

    files: paths that are merged as one file.
    moves: plain files whose paths differ between the versions.
    units: the matched resources of all other changed files.
    notes: decisions about ambiguous matches.
    in_upstream, in_local: where each side has the original's files.
    pairings: has the same with guesses, which exact matching reports instead of following them.
    unit_guesses, file_guesses: the heuristic matches that carry changes, by index and by path.
    successors: which files of the two sides belong together; None if there are no units.
    renamed_files: each version's path of those files with units that a side renamed.
    """

    files: list[str]
    moves: list[Move]
    units: list[Sides[Resource | None]]
    notes: list[Decision]
    in_upstream: PathPairing
    in_local: PathPairing
    pairings: Pairings
    unit_guesses: dict[int, MatchedBy]
    file_guesses: dict[str, MatchedBy]
    successors: FileSuccessors | None = None
    renamed_files: Sequence[Sides[str]] = ()


def match_files_and_resources(pairings: Pairings) -> Matched:
    """Match moved files, then the resources of files that cannot simply be replaced."""
    loaded = pairings.loaded
    follows = loaded.policy.refinements.follows_files
    loaded.finder.exclude_files(set())
    moves, notes, file_guesses = _moved_files(loaded) if follows else ([], [], {})
    files, pool = _partition_changed_paths(loaded, {path for move in moves for path in move.paths})
    in_upstream = pairings.of_side(UPSTREAM, guesses=loaded.policy.guesses)
    in_local = pairings.of_side(LOCAL, guesses=loaded.policy.guesses)
    matched = Matched(files, moves, [], notes, in_upstream, in_local, pairings, {}, file_guesses)
    return _with_matched_resources(loaded, matched, pool) if pool else matched


def require_whole_templates(loaded: Loaded, matched: Matched) -> None:
    """Raise NotMergeable if both sides changed a template that a version lacks, and it was split.

    Call this after the merge, whose own refusal also names the files to which documents moved.
    """
    contested = []
    for path in sorted({resource.path for unit in matched.units for resource in unit if resource}):
        original, upstream, local = (source.entry(path) for source in loaded.sources)
        both_changed = original not in (upstream, local)
        if both_changed and None in (original, upstream, local) and path not in loaded.as_text:
            contested.append(path)
    if contested:
        from pkgupdate.package.match.template_files import refuse_split_templates

        sides = matched.in_upstream, matched.in_local
        refuse_split_templates(
            loaded, contested, matched.units, [side.renamed_files.paths for side in sides]
        )


def _with_matched_resources(loaded: Loaded, matched: Matched, pool: list[str]) -> Matched:
    """Match the renamed files first, and then the documents of the files in `pool`."""
    from pkgupdate.package.match.file_successors import FileSuccessors
    from pkgupdate.package.match.resources import match_resource_versions

    sources, policy = loaded.sources, loaded.policy
    config_paths = loaded.setters.setter_files_by_side(pool)
    renamed = Sides(
        NO_RENAMES,
        _unless_config_path_differs(matched.in_upstream.renamed_files, config_paths.upstream),
        _unless_config_path_differs(matched.in_local.renamed_files, config_paths.local),
    )
    pool = _with_other_names(pool, renamed)
    if policy.refinements.follows_files:
        pool += (path for path in _files_with_unnamed_documents(loaded, pool) if path not in pool)
    renamed_files = _paths_of_renamed_files(pool, renamed)
    align_headers(sources, renamed_files)
    resources = sources.map(lambda source: [r for p in pool for r in file_documents(source, p)])
    loaded.finder.exclude_files({*pool, *loaded.as_text})
    matching = match_resource_versions(
        resources,
        loaded.finder,
        setters=loaded.setters.enclosing_setters,
        config_paths=config_paths,
        sources=sources,
        renames="position" if policy.refinements.follows_contents else "none",
        renamed=renamed,
        is_protected=partial(_is_protected, policy),
    )
    units, unit_guesses = matching.units, {}
    if matching.guesses:
        from pkgupdate.package.match.guesses import resources_with_guesses

        reviewed = [*resources_with_guesses(matching, loaded)]
        units = [unit for unit, _ in reviewed]
        unit_guesses = {i: guess for i, (_, guess) in enumerate(reviewed) if guess}
    followed = units if policy.refinements.follows_files else []
    successors = FileSuccessors(sources, followed, renamed, follows_guesses=policy.guesses)
    merged_by_resource = set(pool)
    return matched._replace(
        files=[path for path in matched.files if path not in merged_by_resource],
        units=units,
        notes=[*matched.notes, *matching.notes, *successors.refused_renames()],
        unit_guesses=unit_guesses,
        successors=successors,
        renamed_files=renamed_files,
    )


def _is_protected(policy: Policy, resource: Resource) -> bool:
    place = str(resource.identity or ""), resource.path
    return any(target.names(*place) for target in policy.protected)


def _paths_of_renamed_files(pool: list[str], renamed: Sides[RenamedFiles]) -> list[Sides[str]]:
    upstream, local = renamed.upstream.paths, renamed.local.paths
    originals = (path for path in pool if path in upstream or path in local)
    return [Sides(path, upstream.get(path, path), local.get(path, path)) for path in originals]


def _unless_config_path_differs(
    renamed: RenamedFiles, config_paths: Mapping[str, str]
) -> RenamedFiles:
    """Drop the renames that contradict the `configPath` of a Kptfile."""
    contradicted = {old for old, new in renamed.paths.items() if config_paths.get(old, new) != new}
    return renamed.without(contradicted)


def _with_other_names(pool: list[str], renamed: Sides[RenamedFiles]) -> list[str]:
    """Add the other names of renamed files, so that all their versions are merged together."""
    paths = dict.fromkeys(pool)
    for old, new in renamed.upstream.paths.items():
        if old in paths or new in paths:
            paths |= dict.fromkeys((old, new))
    for old, new in renamed.local.paths.items():
        if old in paths:
            paths[new] = None
    return list(paths)


def _moved_files(loaded: Loaded) -> tuple[list[Move], list[Decision], dict[str, MatchedBy]]:
    """Return the moves to follow, notes on doubtful ones, and the guesses by path."""
    found, notes = find_moves(loaded)
    moves = []
    guesses: dict[str, MatchedBy] = {}
    for move in (move for move in found if move.path not in loaded.blocked):
        if move.guess:
            guesses |= dict.fromkeys(move.paths, move.guess)
        if loaded.policy.guesses or not move.guess:
            moves.append(move)
        elif _would_go_unnoticed(move, loaded):
            notes += refused_rename_collision(move.path, move.guess)
    # Otherwise the matching of resources would claim the YAML end of a move too.
    yaml_ends = (path for move in moves for path in move.paths if not loaded.merges_by_lines(path))
    loaded.merge_as_text(dict.fromkeys(yaml_ends, Reason("it comes from a template")))
    return moves, notes, guesses


def _would_go_unnoticed(move: Move, loaded: Loaded) -> bool:
    """If both sides removed the old path in different ways, no deletion collides with an edit."""
    is_gone = not any(move.paths.original in side.paths for side in loaded.sources[1:])
    return is_gone and move.paths.upstream != move.paths.local


def _partition_changed_paths(loaded: Loaded, moved: set[str]) -> tuple[list[str], list[str]]:
    """Split the changed paths into those merged as files and those merged by resource."""
    whole = WholeFiles(loaded)
    files, pool = [], []
    for path in loaded.changed:
        if path in moved:
            continue
        if loaded.file_type(path) is Route.RESOURCES and not whole.can_replace(path):
            pool.append(path)
        elif path not in loaded.blocked or path in loaded.sources.local.paths:
            files.append(path)
    return files, pool


def _files_with_unnamed_documents(loaded: Loaded, pool: list[str]) -> list[str]:
    """List new local files to which unnamed documents may have moved; no index finds those."""
    original, upstream, local = loaded.sources
    gone = {
        kind for path in pool for kind in unnamed_kinds(original, path) - unnamed_kinds(local, path)
    }
    return [
        path
        for path in sorted(local.paths - original.paths - upstream.paths if gone else ())
        if loaded.file_type(path) is Route.RESOURCES
        and not gone.isdisjoint(unnamed_kinds(local, path))
    ]


def align_subpackages(
    trees: Sides[Tree], policy: Policy
) -> tuple[Sides[Tree], Sides[dict[str, str]], dict[str, MatchedBy], list[Decision]]:
    """Give each renamed subpackage one path. Return the trees, renames, guesses and decisions."""
    renamed: Sides[dict[str, str]] = Sides({}, {}, {})
    decisions, guesses, found = [], {}, find_renamed_subpackages(trees)
    for paths, verdict in decide_subpackage_renames(found, policy, trees.local):
        is_followed = verdict.winner == "upstream"
        end = paths.upstream if is_followed else paths.local
        if guess := found[paths]:
            if not policy.guesses:
                decisions += (
                    refused_rename_collision(paths.local, guess, Subject.PACKAGE)
                    if paths.local != paths.original
                    else []
                )
                continue
            guesses[end] = guess
        for names, path in zip(renamed, paths, strict=True):
            if path != end:
                names[path] = end
        if verdict.kind is not Kind.KEPT:
            note = ""
            if verdict.kind is Kind.COLLISION:
                note = f"upstream moved it to {paths.upstream}, the local one is in {paths.local}"
            decisions.append(verdict.decision(new_path=end if is_followed else "", note=note))
    if any(renamed):
        trees = Sides(*map(RenamedTree, trees, renamed, strict=True))
    return trees, renamed, guesses, decisions


def align_directories(loaded: Loaded) -> Pairings:
    """Reload original and upstream under the local names of renamed directories and templates."""
    trees, policy = loaded.trees, loaded.policy
    pairings = Pairings(loaded)
    if not policy.refinements.follows_files:
        return pairings
    folders, guesses, certain_files = find_local_renames(pairings)
    if guesses and not policy.guesses:
        loaded.decisions += (
            d for path, guess in guesses.items() for d in refused_rename_collision(path, guess)
        )
        return pairings
    folders = {**folders, **templates_replacing_yaml(loaded.sources, folders)}
    if not folders:
        return pairings
    original, upstream = (RenamedTree(tree, folders) for tree in trees[:2])
    policy = extend_policy_to_new_paths(
        policy, {*trees.original.entries, *trees.upstream.entries}, folders
    )
    options = loaded.options._replace(
        folders=folders, guesses={**loaded.options.guesses, **guesses}, certain_files=certain_files
    )
    return Pairings(load_package(Sides(original, upstream, trees.local), policy, options))
