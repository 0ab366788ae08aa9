"""Stage 3: merge each matched file and resource."""

from dataclasses import replace
from typing import TYPE_CHECKING, NamedTuple

from pkgupdate.merge.decisions import Decision, Kind, Rule
from pkgupdate.merge.match.guesses import attach_match, note_refused_match
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.three_way import forced_collision
from pkgupdate.package.combine.files import FileMerge, FileMerger
from pkgupdate.package.load.stage import Loaded
from pkgupdate.package.match.files import judge_move, unfollowed_move_note
from pkgupdate.package.match.stage import Matched
from pkgupdate.package.model.file_types import Reason, Route, file_type, is_kustomization
from pkgupdate.package.tree import FileState

if TYPE_CHECKING:
    from pkgupdate.package.combine.kustomizations import RenamedEntries
    from pkgupdate.package.combine.resources import Merged, UnitMerger


class Draft(NamedTuple):
    """The result so far, which `assemble` completes.

    files: the new state of each touched path; None for a deletion.
    renamed_entries: kustomization entries whose new text is already known.
    """

    files: dict[str, FileState | None]
    resources: list[Merged]
    decisions: list[Decision]
    renamed_entries: RenamedEntries


def merge_files_and_resources(loaded: Loaded, matched: Matched) -> Draft:
    """Merge the files and resources. Raises NotMergeable."""
    draft = Draft(dict.fromkeys(loaded.deleted), [], [*matched.notes], {})
    merger = FileMerger(loaded.sources, loaded.policy)
    merges = [m for move in matched.moves for m in _merge_renamed_file(move.paths, merger, loaded)]
    for merge in (*merges, *(_merge_file(path, merger, loaded) for path in matched.files)):
        draft.files[merge.path] = merge.state
        match, review = (
            matched.file_guesses.get(merge.path),
            attach_match if loaded.policy.guesses else note_refused_match,
        )
        draft.decisions.extend(review(merge.decisions, match) if match else merge.decisions)
    if matched.units:
        draft.resources.extend(_merge_resources(loaded, matched, draft))
    return draft


def _merge_resources(loaded: Loaded, matched: Matched, draft: Draft) -> list[Merged]:
    from pkgupdate.package.combine.parallel import merge_all_resources
    from pkgupdate.package.combine.resources import UnitMerger

    assert matched.successors
    merger = UnitMerger(loaded, matched.units, matched.successors)
    has_kustomization = any(
        unit.local and is_kustomization(unit.local.path) for unit in matched.units
    )
    if has_kustomization and loaded.policy.refinements.follows_files:
        results = _merge_with_kustomizations(loaded, matched, draft, merger)
    else:
        results = merge_all_resources(matched.units, merger, loaded.schemas)
    for i, match in matched.unit_guesses.items():
        if loaded.policy.guesses:
            followed = merger.record_followed_match(results[i], match)
            results[i] = replace(followed, decisions=attach_match(followed.decisions, match))
        else:
            results[i] = merger.collide_whole_resource(results[i], match)
    return results


def _merge_with_kustomizations(
    loaded: Loaded, matched: Matched, draft: Draft, merger: UnitMerger
) -> list[Merged]:
    """Give each entry of a kustomization one list and one path in all versions, and then merge."""
    from pkgupdate.package.combine.kustomizations import rewrite_kustomization_paths
    from pkgupdate.package.combine.parallel import merge_all_resources
    from pkgupdate.package.combine.respelling import follow_respellings

    units = list(matched.units)
    respellings = {}
    for index, unit in enumerate(matched.units):
        if respelled := follow_respellings(unit, matched, loaded.policy):
            units[index], respellings[index] = respelled
            merger.respelled.add(respelled.unit.local)
    removed = loaded.sources.original.paths - loaded.sources.upstream.paths
    kept = {path for path in removed if draft.files.get(path)}
    units = rewrite_kustomization_paths(
        loaded, matched._replace(units=units), merger.final_path, kept, draft.renamed_entries
    )
    results = merge_all_resources(units, merger, loaded.schemas)
    for index, decisions in respellings.items():
        merged = results[index]
        # The later stages compare the result with the document on disk.
        on_disk = merged.unit._replace(local=matched.units[index].local)
        results[index] = replace(merged, unit=on_disk, decisions=[*decisions, *merged.decisions])
    return results


def _merge_file(path: str, merger: FileMerger, loaded: Loaded) -> FileMerge:
    if file_type(path) is Route.KPTFILE:
        from pkgupdate.package.combine.kptfiles import merge_kptfile

        return merge_kptfile(
            path, loaded.sources, merger, loaded.policy, is_fork=loaded.options.is_root
        )
    paths = Sides(path, path, path)
    if note := _why_withheld(path, loaded):
        return merger.keep_local_file(paths, note)
    reason = loaded.as_text.get(path, Reason(""))
    if not reason.as_text and path in loaded.sources.local.paths:
        note = f"the merge cannot be written: {reason.note}"
        return merger.take_whole_file(path, forced_collision(Rule.NOT_YAML, "local"), note)
    merge = merger.merge_file(paths, note=reason.note)
    if any(decision.kind is Kind.COLLISION for decision in merge.decisions):
        from pkgupdate.package.combine.descriptions import settle_documentation

        return merge._replace(decisions=[*settle_documentation(loaded, path, merge.decisions)])
    return merge


def _merge_renamed_file(paths: Sides[str], merger: FileMerger, loaded: Loaded) -> list[FileMerge]:
    """Merge a file that a side renamed: remove the local path, then write the winning one."""
    verdict = judge_move(paths, Rule.FILE_MOVED, loaded.policy)
    new_path = paths.upstream if verdict.winner == "upstream" else ""
    if note := _why_withheld(paths.local, loaded):
        merge = merger.keep_local_file(paths, note)
    else:
        note = loaded.as_text.get(paths.local, Reason("")).note
        merge = merger.merge_file(paths, path=new_path, note=note)
    note = (
        unfollowed_move_note(paths.upstream)
        if verdict.kind is Kind.COLLISION and not new_path
        else ""
    )
    moves = [] if verdict.kind is Kind.KEPT else [verdict.decision(new_path=new_path, note=note)]
    return [FileMerge(paths.local, None, moves), merge._replace(path=new_path or paths.local)]


def _why_withheld(path: str, loaded: Loaded) -> str:
    """Explain why a line merge could overwrite a protected value; empty if it cannot."""
    protections = loaded.protections_for_file(path)
    if not protections or loaded.file_type(path) is not Route.PLAIN:
        return ""
    why = loaded.as_text.get(path, Reason("it is not read as YAML")).note
    return f"cannot enforce {', '.join(protections)} in this file: {why}"
