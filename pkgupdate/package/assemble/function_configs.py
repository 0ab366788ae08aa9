"""Keep the files that the merged pipeline needs, because kpt rejects a dangling `configPath`.

Example: upstream deletes a function with its config, which a local function also uses.
"""

from collections.abc import Iterable

from pkgupdate.document.document import Document
from pkgupdate.document.encoding import decode_lenient
from pkgupdate.errors import DocumentError
from pkgupdate.kptfile.functions import (
    SECTIONS,
)
from pkgupdate.kptfile.steps import read_steps
from pkgupdate.merge.decisions import Kind, Rule
from pkgupdate.merge.three_way import forced_collision
from pkgupdate.package.combine.files import FileMerger
from pkgupdate.package.combine.stage import Draft
from pkgupdate.package.load.stage import Loaded
from pkgupdate.package.tree import FileState


def keep_function_configs(kptfiles: Iterable[str], loaded: Loaded, draft: Draft) -> None:
    """Turn the deletion of a config in use into a collision, which keeps the file by default."""
    _, upstream, local = loaded.sources
    # Protection, a choice or an earlier collision has already decided these files.
    decided = {
        d.file
        for d in draft.decisions
        if d.kind is Kind.COLLISION
        or d.ruling
        or d.rule in (Rule.CHOICE, Rule.PROTECTED, Rule.SCOPE)
    }
    for kptfile in kptfiles:
        before = local.file_state(kptfile)
        for path in sorted(_config_paths(kptfile, draft.files.get(kptfile, before)) - decided):
            if draft.files.get(path, path in local.paths) or path in loaded.blocked:
                continue
            if path in local.paths and path not in upstream.paths:
                outcome = forced_collision(Rule.DELETE_EDIT, "local")
            elif path in upstream.paths and path not in local.paths | _config_paths(
                kptfile, before
            ):
                outcome = forced_collision(Rule.EDIT_DELETE, "upstream")
            else:
                continue
            note = f"a function in {kptfile} uses it as its configPath"
            merge = FileMerger(loaded.sources, loaded.policy).take_whole_file(path, outcome, note)
            draft.files[path] = merge.state
            draft.decisions[:] = [d for d in draft.decisions if d.file != path or d.new_path]
            draft.decisions.extend(merge.decisions)


def _config_paths(kptfile: str, state: FileState | None) -> set[str]:
    try:
        data = Document(decode_lenient(state.content), name=kptfile).data if state else None
    except DocumentError:
        return set()
    return {step.config_file for step in read_steps(kptfile, data, SECTIONS) if step.config_file}
