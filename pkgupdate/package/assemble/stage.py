"""Stage 4: turn the merged files and resources into changes of local files."""

import json
from contextlib import suppress

from pkgupdate.document.document import Document
from pkgupdate.document.encoding import decode_lenient, encode_like_previous
from pkgupdate.document.merge_comment import strip_merge_comment
from pkgupdate.document.stream import Part, Stream
from pkgupdate.errors import DocumentError
from pkgupdate.kptfile import KPTFILE
from pkgupdate.kptfile.functions import (
    CONFIG_PATHS,
    may_use_fields,
)
from pkgupdate.merge.decisions import FreeValue, Rule
from pkgupdate.merge.sides import Sides
from pkgupdate.package.changes import FileChange
from pkgupdate.package.combine.files import FileMerger
from pkgupdate.package.combine.stage import Draft
from pkgupdate.package.load.stage import Loaded
from pkgupdate.package.match.directories import enclosing_directory_match, find_additions_to_move
from pkgupdate.package.match.files import judge_move, refused_rename_collision
from pkgupdate.package.match.stage import Matched
from pkgupdate.package.model.file_types import (
    NotMergeable,
    Reason,
    Route,
    file_type,
    is_kustomization,
)
from pkgupdate.package.model.sources import PackageVersions, parent_folders, path_in
from pkgupdate.package.tree import FileKind, FileState
from pkgupdate.package.write_check import check_write


def assemble_package(loaded: Loaded, matched: Matched, draft: Draft) -> Draft:
    """Lay out the resources, then make the edits that span files. Raises NotMergeable."""
    policy, local, writes = loaded.policy, loaded.sources.local, loaded.options.writes
    if draft.resources:
        _lay_out_resources(loaded, matched, draft)
    if policy.refinements.follows_files:
        _follow_directory_renames(loaded, matched, draft)
        if writes:
            _update_file_references(loaded, matched, draft)
            _keep_bound_patches(loaded, matched, draft)
    for path, model in loaded.new_lists.items():
        _restore_list(path, model, draft)
    kptfiles = {path_in(folder, KPTFILE) for folder in parent_folders(loaded.changed)}
    for path in sorted(kptfiles & local.paths):
        _merge_moved_setters(path, loaded, draft)
    if policy.protected:
        _restore_protected_files(loaded, draft)
    if writes and any(isinstance(choice, FreeValue) for choice in policy.choices.values()):
        from pkgupdate.package.assemble.manual_values import write_manual_values

        draft.decisions[:] = write_manual_values(
            draft.files, local, draft.decisions, policy.choices
        )
    if loaded.options.guesses:
        _attach_directory_matches(loaded, draft)
    return draft


def _restore_protected_files(loaded: Loaded, draft: Draft) -> None:
    """A protected file keeps its layout too."""
    local = loaded.sources.local
    for path in draft.files.keys() & local.paths:
        if file_type(path) is not Route.KPTFILE and loaded.policy.is_protected("", path, ()):
            draft.files[path] = local.file_state(path)


def _attach_directory_matches(loaded: Loaded, draft: Draft) -> None:
    """Mark the decisions that depend on a guessed move of their directory."""
    for index, decision in enumerate(draft.decisions):
        if decision.matched_by or decision.file in loaded.options.certain_files:
            continue
        if guess := enclosing_directory_match(decision.file, loaded.options.guesses):
            draft.decisions[index] = decision._replace(matched_by=guess)


def _restore_list(path: str, model: Part, draft: Draft) -> None:
    """Give a new file the List form that it has upstream."""
    from pkgupdate.package.load.resource_lists import wrap_in_list

    if state := draft.files.get(path):
        # A merge comment is read only from the top level of a document.
        merged = strip_merge_comment(decode_lenient(state.content), count=0)
        parts = [part for part in Stream(merged, name=path).parts if not part.is_empty]
        with suppress(DocumentError):  # the separate documents are still a valid result
            if text := wrap_in_list(parts, model):
                draft.files[path] = FileState.whole(state.kind, text.encode())


def _update_file_references(loaded: Loaded, matched: Matched, draft: Draft) -> None:
    """Keep the file references of kustomizations and pipelines valid."""
    pipelines = _kptfiles_missing_a_config(loaded.sources, draft)
    if pipelines or any(map(is_kustomization, loaded.sources.local.paths | draft.files.keys())):
        from pkgupdate.package.assemble.path_references import follow_path_references

        draft.decisions.extend(follow_path_references(loaded, matched, draft))
    if pipelines:
        from pkgupdate.package.assemble.function_configs import keep_function_configs

        keep_function_configs(pipelines, loaded, draft)


def _keep_bound_patches(loaded: Loaded, matched: Matched, draft: Draft) -> None:
    """Most packages have no kustomization in the old spelling, and need not load this step."""
    original, _, local = loaded.sources
    kustomizations = filter(is_kustomization, local.paths)
    paths = {path for path in kustomizations if local.entry(path) != original.entry(path)}
    paths.update(filter(is_kustomization, draft.files))
    texts = (source.text(path) or "" for source in loaded.sources[1:] for path in paths)
    if draft.files and any("patchesStrategicMerge" in text for text in texts):
        from pkgupdate.package.assemble.bound_patches import keep_bound_patches

        keep_bound_patches(paths, loaded, matched, draft)


def _kptfiles_missing_a_config(sources: PackageVersions, draft: Draft) -> list[str]:
    """Return the Kptfiles that use `configPath` and enclose a file that the result lacks."""
    _, upstream, local = sources
    lost = (p for p in local.paths | upstream.paths if not draft.files.get(p, p in local.paths))
    return [
        path
        for path in sorted(path_in(folder, KPTFILE) for folder in parent_folders(lost))
        if (state := draft.files.get(path, local.file_state(path)))
        and may_use_fields(decode_lenient(state.content), CONFIG_PATHS)
    ]


def _lay_out_resources(loaded: Loaded, matched: Matched, draft: Draft) -> None:
    from pkgupdate.package.assemble.additions import follow_file_renames
    from pkgupdate.package.assemble.layout import assemble_files, correct_comment_decisions

    assert matched.successors
    sources, policy = loaded.sources, loaded.policy
    merged = follow_file_renames(draft.resources, matched.successors, loaded)
    files = assemble_files(
        merged, sources, policy, matched.renamed_files, writes=loaded.options.writes
    )
    draft.resources[:] = correct_comment_decisions(merged, files, sources)
    draft.decisions.extend(decision for item in draft.resources for decision in item.decisions)
    for path, file in files.items():
        if file is None:
            draft.files[path] = None
            continue
        content = file.text.encode()
        if file_type(path) is Route.JSON:
            _require_valid_json(path, content, sources)
        kind, decisions = FileMerger(sources, policy).merge_mode(path)
        draft.decisions.extend((*file.decisions, *decisions))
        draft.files[path] = FileState(kind, content, file.documents)


def _require_valid_json(path: str, content: bytes, sources: PackageVersions) -> None:
    """Raise NotMergeable if merging, rather than one of the sides, produced invalid JSON."""
    original, upstream, local = sources.map(lambda source: source.file_state(path))
    if local:
        is_merged = original != upstream or content != local.content
    else:
        incoming = upstream.content if upstream else b""
        is_merged = content != incoming and not _json_error(incoming)
    if is_merged and (why := _json_error(content)):
        raise NotMergeable({path: Reason(f"the result would not be valid JSON: {why}")})


def _json_error(content: bytes) -> str:
    try:
        json.loads(content)
    except (ValueError, RecursionError) as error:
        return str(error)
    return ""


def _follow_directory_renames(loaded: Loaded, matched: Matched, draft: Draft) -> None:
    """Move locally added files along with a directory that upstream renamed."""
    local, files = loaded.sources.local, draft.files
    for move in find_additions_to_move(matched.pairings):
        old, new = move.paths.local, move.path
        state = files.get(old, local.file_state(old))
        if state is None or files.get(new) or new in local.paths or new in loaded.blocked:
            continue
        if move.guess and not loaded.policy.guesses:
            draft.decisions.extend(refused_rename_collision(old, move.guess))
            continue
        verdict = judge_move(move.paths, Rule.MOVED, loaded.policy)
        if is_followed := verdict.winner == "upstream":
            files[old], files[new] = None, state
        decision = verdict.decision(new_path=new if is_followed else "")
        draft.decisions.append(decision._replace(matched_by=move.guess))


def _merge_moved_setters(kptfile: str, loaded: Loaded, draft: Draft) -> None:
    """Apply one side's setter edits where the other side moved the setters."""
    from pkgupdate.package.load.setters import merge_moved_setter_edits, moved_setters

    moved = moved_setters(kptfile, loaded.sources, loaded.policy)
    if moved is None:
        return
    path = moved.place.file
    state = draft.files.get(path, loaded.sources.local.file_state(path) if moved.by_local else None)
    if state is None:
        return
    check_write(path, state)
    document = Document(decode_lenient(state.content), name=path)
    if decisions := merge_moved_setter_edits(moved, document, loaded.policy):
        from pkgupdate.package.combine.apply import apply_decisions

        text, decisions = apply_decisions(Sides(None, None, document), decisions)
        draft.files[path] = FileState.whole(state.kind, text.encode())
        draft.decisions.extend(decisions)


def file_changes(sources: PackageVersions, draft: Draft) -> list[FileChange]:
    """List the results that differ from the local files, deletions first."""
    changes = []
    moved_from = {d.new_path: d.file for d in draft.decisions if d.new_path}
    for path, state in sorted(draft.files.items()):
        old = path if path in sources.local.paths else moved_from.get(path, path)
        after = state and _with_local_encoding(old, path, state, sources)
        if (before := sources.local.unfiltered_file_state(path)) != after:
            changes.append(FileChange(path, before, after))
    return sorted(changes, key=lambda change: change.after is not None)


def _with_local_encoding(
    old: str, path: str, state: FileState, sources: PackageVersions
) -> FileState:
    """Give a merged file the encoding of the local file `old`, unless it is taken whole."""
    original, upstream, local = sources
    before = local.unfiltered_file_state(old)
    content = encode_like_previous(before.content, state.content) if before else state.content
    if content is state.content or state.kind is FileKind.LINK:
        return state
    if original.entry(old) == local.entry(old) and state == upstream.file_state(path):
        return state
    check_write(path, state)
    return FileState.whole(state.kind, content)
