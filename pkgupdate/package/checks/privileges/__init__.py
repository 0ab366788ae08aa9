"""Find what an update newly allows. `profiles/privileges.toml` says which privileges count.

Every update loads this module, so it only decides what can be skipped. The analysis is in
`comparison.py`, which loads when a document that may matter changed in more than its images.
"""

from collections import Counter
from collections.abc import Callable, Iterable, Mapping, Sequence
from typing import TYPE_CHECKING

from pkgupdate.document.encoding import decode
from pkgupdate.package.model.excerpts import without_images

if TYPE_CHECKING:
    from pkgupdate.merge.warnings import MergeWarning
    from pkgupdate.package.changes import FileChange
    from pkgupdate.package.tree import FileState, Tree
    from pkgupdate.references.index import Manifest


def privileges_of_changes(
    changes: Sequence[FileChange],
    result: Callable[[], Tree],
    moves: Mapping[str, str] | None = None,
) -> list[MergeWarning]:
    """Return the privileges that file changes add, whichever strategy or function made them.

    moves: the new path of each renamed file.
    """
    before, after = {}, {}
    for change in changes:
        old, new = _text(change.before), _text(change.after)
        if without_images(old) != without_images(new) and "kind" in old + new:
            before[change.path], after[change.path] = old, new
    if not before:
        return []
    from pkgupdate.package.checks.privileges.rows import may_matter

    paths = [path for path in before if may_matter(before[path]) or may_matter(after[path])]
    if not paths:
        return []

    from pkgupdate.package.model.manifests import abridged_manifests, index_of_tree

    old_documents = abridged_manifests(paths, before.__getitem__)
    new_documents = abridged_manifests(paths, after.__getitem__)
    return new_privileges(
        old_documents, new_documents, lambda: index_of_tree(result()).manifests, moves
    )


def new_privileges(
    before: Iterable[Manifest],
    after: Iterable[Manifest],
    all_resources: Callable[[], Iterable[Manifest]],
    moves: Mapping[str, str] | None = None,
) -> list[MergeWarning]:
    """Return one finding for each resource and class of privilege that it gains.

    before, after: all documents of the files that may have changed.
    all_resources: the whole result. It is read only if RBAC or a guard changed.
    """
    before, after = list(before), list(after)
    old, new = (Counter((m.file, without_images(m.text)) for m in side) for side in (before, after))
    if old == new:
        return []
    from pkgupdate.package.checks.privileges.rows import may_matter

    if not any(may_matter(text) for _, text in (old - new) + (new - old)):
        return []
    from pkgupdate.package.checks.privileges.comparison import compare_privileges

    return list(compare_privileges(before, after, all_resources, moves or {}))


def _text(state: FileState | None) -> str:
    return (decode(state.content) or "") if state else ""
