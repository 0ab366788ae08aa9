"""Find the local values that `--render` changes although no decision of the merge says so."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Sequence
from typing import TypeAlias

from pkgupdate.document.encoding import decode
from pkgupdate.document.values import MaybeValue, Missing, to_plain
from pkgupdate.field_paths import Path, covers_path
from pkgupdate.kptfile import is_kptfile
from pkgupdate.merge.decisions import Subject
from pkgupdate.merge.policy import Target
from pkgupdate.merge.sides import Sides
from pkgupdate.package.comparison import Difference, diff_trees
from pkgupdate.package.model.local_config import says_local_config
from pkgupdate.package.tree import MemoryTree, Tree
from pkgupdate.planning.trees import changed_paths

Loss: TypeAlias = tuple[tuple[str, str, Path], str]
"""The file, resource and field, and what happens there."""


def overwritten_edits(merged: Tree, rendered: Tree, edited: Collection[str]) -> Iterator[Loss]:
    """Report what the merged pipeline overwrites in files that were edited or added locally."""
    for difference in _changed_values(merged, rendered, edited):
        if difference.change_type == "changed":
            yield _place(difference), "the updated pipeline overwrites this local value"


def overwritten_protections(
    local: Tree, rendered: Tree, protected: Sequence[Target]
) -> Iterator[Loss]:
    """Report the protected values that the local pipeline overwrites."""
    paths = changed_paths(local, rendered) if protected else ()
    for difference in _changed_values(local, rendered, paths):
        file, resource, path = _place(difference)
        if any(t.names(resource, file) and covers_path(t.path, path) for t in protected):
            yield (file, resource, path), "the pipeline overwrites this protected value"


def lost_settings(
    unrendered: Sides[Tree], rendered: Sides[Tree], result: Tree, decided: Collection[str]
) -> Iterator[Loss]:
    """Report fields that held a local setting of a function, and no longer do.

    Upstream can remove the step and keep its config file, or remove a setter's comment.
    decided: the files with a collision or a withheld change, which the report shows anyway.
    """
    settings = _local_settings(unrendered.original, unrendered.local)
    if not settings:
        return
    paths = set(changed_paths(rendered.local, result)).difference(decided)
    output = {
        (difference.place.file, difference.place.path, _text(difference.after))
        for difference in _changed_values(unrendered.original, rendered.original, paths)
        if _text(difference.after) in settings
    }
    for difference in _changed_values(rendered.local, result, {file for file, _, _ in output}):
        if (difference.place.file, difference.place.path, _text(difference.before)) in output:
            yield _place(difference), "your setting of a function no longer applies to this field"


def _local_settings(original: Tree, local: Tree) -> set[str]:
    """Return the values that were changed locally in pipelines and function configs."""
    paths = [
        path
        for path in changed_paths(original, local)
        if path in original.entries and path in local.entries
        if is_kptfile(path) or says_local_config(decode(local.read(path)) or "")
    ]
    differences = diff_trees(_only(original, paths), _only(local, paths)) if paths else ()
    return {_text(d.after) for d in differences if d.change_type == "changed"}


def _changed_values(before: Tree, after: Tree, paths: Iterable[str]) -> list[Difference]:
    resources = [path for path in paths if not is_kptfile(path)]
    differences = diff_trees(_only(before, resources), _only(after, resources)) if resources else ()
    return [d for d in differences if d.place.subject is Subject.VALUE]


def _only(tree: Tree, paths: Iterable[str]) -> Tree:
    return MemoryTree({path: tree.read(path) for path in paths if path in tree.entries})


def _place(difference: Difference) -> tuple[str, str, Path]:
    return difference.place.file, difference.place.resource, difference.place.path


def _text(value: MaybeValue) -> str:
    """A setter is always a string, but the field that it sets may be a number."""
    return "" if isinstance(value, Missing) else str(to_plain(value))
