"""Find the local values that `--render` changes although no decision of the merge says so."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from itertools import chain
from typing import Final, NamedTuple, TypeAlias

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


def rendered_values(local: Tree, rendered: Tree) -> list[Difference]:
    """Return the values that rendering adds, changes or removes."""
    return _changed_values(local, rendered, changed_paths(local, rendered))


class Evidence(NamedTuple):
    """What shows that a value is no hand edit. Each part is read only if it is needed.

    other_outputs: the original, as settings other than the local ones render it.
    history: the committed versions of the local package, newest first.
    output_with: renders the original with the pipelines of such a version.
    """

    other_outputs: Iterable[Tree]
    history: Callable[[], Iterable[Tree]]
    output_with: Callable[[Tree], Tree]


def reset_hand_edits(
    unrendered: Sides[Tree], rendered: Sides[Tree], result: Tree, evidence: Evidence
) -> Iterator[Loss]:
    """Report the hand edits that the local pipeline reverts before the merge can see them.

    A value is no hand edit if upstream shipped it, or if a function wrote it.
    """
    local = unrendered.local
    values = rendered_values(local, rendered.local)
    edits = [value for value in values if value.change_type != "added"]
    for version in (unrendered.original, rendered.original, result):
        edits = _with_other_value_in(version, local, edits)
    for version in evidence.other_outputs if edits else ():
        edits = _with_other_value_in(version, local, edits)
    for edit in _without_earlier_output(edits, local, evidence):
        yield _place(edit), "the pipeline overwrites this local value"

    added = [value for value in values if value.change_type == "added"]
    added = _except(added, _with_other_value_in(result, rendered.local, added))
    for version in chain([unrendered.original], evidence.history()) if added else ():
        # The field is there, and with the value that rendering would bring back.
        deleted = _with_other_value_in(version, local, added, only_additions=True)
        deleted = _except(deleted, _with_other_value_in(version, rendered.local, deleted))
        for field in deleted:
            yield _place(field), "the pipeline adds this field, which was deleted locally"
        added = _except(added, deleted)


def _without_earlier_output(
    values: list[Difference], local: Tree, evidence: Evidence
) -> list[Difference]:
    """Drop the values that a function wrote before its setting changed.

    After `namespace: test` becomes `prod` in the Kptfile, the resources still have `test`. That
    looks like a hand edit of them all, but a commit has these values together with that setting.
    """
    edits: list[Difference] = []
    for commit in evidence.history() if values else ():
        # A value that appeared after this commit cannot be the output of any older settings.
        edits += _with_other_value_in(commit, local, values)
        values = _except(values, edits)
        if not values:
            break
        values = _with_other_value_in(evidence.output_with(commit), local, values)
    return edits + values


def _except(values: list[Difference], others: list[Difference]) -> list[Difference]:
    places = set(map(_place, others))
    return [value for value in values if _place(value) not in places]


def _with_other_value_in(
    version: Tree, local: Tree, values: list[Difference], *, only_additions: bool = False
) -> list[Difference]:
    """Return those of some local values that a version of the package does not share."""
    by_file = defaultdict(list)
    for difference in diff_trees(local, version) if values else ():
        if only_additions and difference.change_type != "added":
            continue
        if difference.place.subject in _DATA and difference.change_type != "moved":
            by_file[difference.place.file].append(difference.place)

    def differs(file: str, resource: str, path: Path) -> bool:
        in_resource = (place for place in by_file[file] if place.resource in ("", resource))
        return any(covers_path(p.path, path) or covers_path(path, p.path) for p in in_resource)

    return [value for value in values if differs(*_place(value))]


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
