"""Ask for a review of what a file's own base brings in from before the lock.

The package is locked at v2, and `adopt` took `role.yaml` for a copy of v1. The update to v3 then
also adds the rule that v2 introduced. If the team had removed that rule, the guess was wrong.
"""

from collections.abc import Iterable, Iterator

from pkgupdate.errors import UpstreamError
from pkgupdate.field_paths import format_path
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.package.comparison import diff_trees, has_all_changes
from pkgupdate.package.tree import Tree
from pkgupdate.planning.tracking.selected_files import (
    SelectedFile,
    follow_files_to_commit,
    is_earlier_commit,
    selected_tree,
)
from pkgupdate.secrets.printable import printable, redact
from pkgupdate.upstream.repository import Upstream
from pkgupdate.util.listing import abbreviate_names, limit_length
from pkgupdate.verdict.notes import NamedNote, Note


def catch_up_notes(
    upstream: Upstream, updated: Iterable[SelectedFile], locked: str, local: Tree
) -> Iterator[NamedNote]:
    """Yield a note for each file that gets changes which the locked commit already has."""
    for file in updated:
        if file.commit == locked or is_earlier_commit(upstream, locked, file.commit):
            continue
        if places := _missing_changes(upstream, file, locked, local):
            text = (
                f"{file.local} was adopted at an older version than its package, so it also gets "
                f"upstream's earlier changes to {abbreviate_names(places)}. "
                "Check that they undo no edit of yours"
            )
            yield NamedNote(Note.FILE_CATCHES_UP, printable(text), subject=file.local)


def _missing_changes(upstream: Upstream, file: SelectedFile, locked: str, local: Tree) -> list[str]:
    """Name what upstream changed between a file's base and the lock, unless the copy has it all."""
    try:
        at_lock = selected_tree(upstream, follow_files_to_commit(upstream, [file], locked))
    except UpstreamError:  # such as a move with several candidates
        return [file.path]
    at_base = selected_tree(upstream, [file])
    if has_all_changes(Sides(original=at_base, upstream=at_lock, local=local), Policy()):
        return []
    names = []
    for difference in diff_trees(at_base, at_lock):
        if difference.changes_data:
            place = difference.place
            field = limit_length(redact(format_path(place.path)))
            names.append(field or place.resource or file.path)
    return list(dict.fromkeys(names))
