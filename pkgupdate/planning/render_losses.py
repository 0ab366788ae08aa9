"""Find the local values that `--render` changes although no decision of the merge says so."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Sequence
from typing import Final, TypeAlias

from pkgupdate.document.encoding import decode
from pkgupdate.document.values import MaybeValue, Missing, to_plain
from pkgupdate.field_paths import Path, covers_path
from pkgupdate.kptfile import is_kptfile
from pkgupdate.merge.decisions import Subject
from pkgupdate.merge.policy import Target
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.package.comparison import Difference, diff_trees
from pkgupdate.package.model.local_config import says_local_config
from pkgupdate.package.tree import MemoryTree, Tree
from pkgupdate.planning.trees import changed_paths

Loss: TypeAlias = tuple[tuple[str, str, Path], str]
"""The file, resource and field, and what happens there."""
CHECK: Final = "render-differs"
_DATA: Final = (Subject.VALUE, Subject.RESOURCE, Subject.FILE)


def overwrite_warning(loss: Loss) -> MergeWarning:
    """Return the warning about a value that a function overwrites."""
    place, message = loss
    hint = "To keep the value, set it in the function's config, or exclude the resource from it."
    return MergeWarning(CHECK, *place, message, hint)


def overwritten_edits(merged: Tree, rendered: Tree, edited: Collection[str]) -> Iterator[Loss]:
    """Report what the merged pipeline overwrites in files that were edited or added locally."""
    for difference in _changed_values(merged, rendered, edited):
        if difference.change_type == "changed":
            yield _place(difference), "the updated pipeline overwrites this local value"


def overwritten_values(local: Tree, rendered: Tree) -> list[Difference]:
    """Return the values that rendering changes or removes."""
    differences = _changed_values(local, rendered, changed_paths(local, rendered))
    return [difference for difference in differences if difference.change_type != "added"]


def reset_hand_edits(
    unrendered: Sides[Tree],
    rendered: Sides[Tree],
    result: Tree,
    with_other_settings: Iterable[Tree],
) -> Iterator[Loss]:
    """Report the hand edits that the local pipeline overwrites before the merge can see them.

    A value is no hand edit if upstream shipped it, or if a function wrote it.
    with_other_settings: the original as earlier settings may have rendered it; read only if needed.
    """
    local = unrendered.local
    overwritten = edits = overwritten_values(local, rendered.local)
    for version in (unrendered.original, rendered.original, result):
        edits = _with_other_value_in(version, local, edits)
    for version in with_other_settings if edits else ():
        earlier_settings = _earlier_settings(overwritten, rendered.original, version)
        edits = [
            edit
            for edit in _with_other_value_in(version, local, edits)
            if (_text(edit.before), _text(edit.after)) not in earlier_settings
        ]
    for edit in edits:
        yield _place(edit), "the pipeline overwrites this local value"


def _with_other_value_in(version: Tree, local: Tree, values: list[Difference]) -> list[Difference]:
    """Return those of some local values that a version of the package does not share."""
    by_file = defaultdict(list)
    for difference in diff_trees(local, version) if values else ():
        if difference.place.subject in _DATA and difference.change_type != "moved":
            by_file[difference.place.file].append(difference.place)

    def differs(file: str, resource: str, path: Path) -> bool:
        in_resource = (place for place in by_file[file] if place.resource in ("", resource))
        return any(covers_path(p.path, path) or covers_path(path, p.path) for p in in_resource)

    return [value for value in values if differs(*_place(value))]


def _earlier_settings(
    edits: Iterable[Difference], configured: Tree, shipped: Tree
) -> set[tuple[str, str]]:
    """Return the old and the new value of each local setting that changed since the last render.

    A heuristic: nothing records the earlier settings. But after `namespace: test` becomes `prod`
    in the Kptfile, all resources that the setting governs still have the same old value. With only
    one resource, that cannot be distinguished from a hand edit.
    """
    governed = defaultdict(set)
    for output in _changed_values(configured, shipped, changed_paths(configured, shipped)):
        governed[_text(output.before)].add((output.place.file, output.place.path))
    fields, resources = defaultdict(set), defaultdict(set)
    for edit in edits:
        values = _text(edit.before), _text(edit.after)
        fields[values].add((edit.place.file, edit.place.path))
        resources[values].add(edit.place.resource)
    return {
        (old, new)
        for old, new in fields
        if len(resources[old, new]) > 1 and new in governed and governed[new] <= fields[old, new]
    }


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
