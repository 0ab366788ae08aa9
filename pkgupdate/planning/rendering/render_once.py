"""Render files that already hold a pipeline's output, so that no step acts on a value twice.

The output is taken out, the pipeline runs, and only its new results are written. For a step that
puts `mirror/` before every image, and an upstream version that has `web:1`:

    the files have   why                       the step sees   result
    mirror/web:1     it is rendered            web:1           mirror/web:1
    web:1            it was never rendered     web:1           mirror/web:1
    mirror/web:2     a local tag               web:2           mirror/web:2
    mirror/fork:1    a local image             mirror/fork:1   unchanged, and unsafe
    own:1            a resource added locally  own:1           unchanged, and unsafe

Nothing shows whether the step has run on the last two values. So the pipeline runs a second time,
and a resource is rendered only if that changes nothing more. A step that sets an annotation passes
this test, and so reaches every resource.
"""

from collections import defaultdict
from collections.abc import Hashable, Iterator, Sequence
from dataclasses import dataclass, field, replace
from typing import Final, NamedTuple

from pkgupdate.document.document import Document
from pkgupdate.document.merge_comment import read_merge_comment
from pkgupdate.document.values import MISSING
from pkgupdate.document.write.apply import apply_edits
from pkgupdate.errors import DocumentError, PackageError
from pkgupdate.field_paths import Path
from pkgupdate.functions.encrypted_files import keep_encrypted_files
from pkgupdate.functions.kpt_render import RenderSettings, run_pipelines
from pkgupdate.functions.rendering import Rendering
from pkgupdate.functions.resources import FileResource, Position, Resources, written_over
from pkgupdate.functions.step_edits import changed_fields, name_writers
from pkgupdate.functions.steps import steps_in_order
from pkgupdate.kptfile import is_kptfile
from pkgupdate.merge.decisions import Decision, Kind, Place, collect_edits
from pkgupdate.merge.policy import OnConflict, Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.walk import merge_documents
from pkgupdate.merge.warnings import rules_enabling_only
from pkgupdate.package.load.document_text import normalize_document_text
from pkgupdate.package.model.sources import FilteredTree
from pkgupdate.package.package_merge import merge_trees
from pkgupdate.package.tree import Tree
from pkgupdate.patch.json_values import json_equal
from pkgupdate.planning.rendering.rendered_version import Output, RenderedVersion
from pkgupdate.planning.trees import changed_paths, changed_tree
from pkgupdate.schema import SchemaSet

_EDITS_STAY: Final = Policy(on_conflict=OnConflict.LOCAL, warning_rules=rules_enabling_only())


class Repetition(NamedTuple):
    """A resource that each run changes again. steps: their names. field: empty for all of it."""

    resource: FileResource
    steps: str
    field: Path


class RenderedOnce(NamedTuple):
    """The files after a render.

    unsafe: the resources that stay as they were, because each run would change them again.
    """

    tree: Tree
    run: Rendering
    unsafe: Sequence[Repetition] = ()


def render_once(
    files: Tree, version: RenderedVersion, render: RenderSettings, *, may_repeat: bool = True
) -> RenderedOnce:
    """Render files that consist of a rendered version and local edits.

    may_repeat: the edits may hold the output of a step that is not idempotent. If they cannot,
        there is no second run.
    Raises the errors of `run_pipelines`.
    """
    if not (render.enclosing or steps_in_order(files)):
        return RenderedOnce(files, Rendering())
    # The output is also taken out of an encrypted file, so only the end shows whether it changes.
    once = _render_all(files, version, render._replace(edits_encrypted=True), may_repeat=may_repeat)
    tree, skipped = keep_encrypted_files(files, once.tree, once.run.edits)
    if tree is not once.tree and not changed_paths(files, tree):
        tree = files
    return once._replace(tree=tree, run=replace(once.run, skipped_edits=skipped))


def _render_all(
    files: Tree, version: RenderedVersion, render: RenderSettings, *, may_repeat: bool
) -> RenderedOnce:
    unrendered = _Unrendered(files, version.outputs)
    first, run = _new_results(unrendered, render)
    if not first:
        return RenderedOnce(files, run)
    once = first.applied_to(files)
    rendered = once.edited_tree()
    if not may_repeat:
        return RenderedOnce(rendered, run)

    try:
        second, second_run = _new_results(_Unrendered(rendered, unrendered.undone), render)
    except PackageError:
        # A script fails on its own output, as `pop` does. It does not say on which resource.
        before = {item.position: item for item in Resources(files).items}
        changed = (_repetition(item, before[at], item, run) for at, item in first.changed.items())
        added = (_repetition(item, None, item, run) for item in first.added)
        return RenderedOnce(files, run, [*changed, *added])
    unsafe = _remove_repeated_results(first, second, once, second_run)
    if unsafe:
        rendered = first.applied_to(files).edited_tree()
    return RenderedOnce(rendered, run, unsafe)


def without_output(files: Tree, version: RenderedVersion) -> Tree:
    """Return the files with the version's own values where they have the pipeline's."""
    if not version.outputs:
        return files
    return _Unrendered(files, version.outputs).resources.edited_tree()


def with_edits_unrendered(files: Tree, rendered: Tree, version: RenderedVersion) -> Tree:
    """Return the rendered files without what that render wrote to the local edits.

    A merge removes only the output that the version has too. The rest would outlive its step.
    """
    edits, rendered_edits = without_output(files, version), without_output(rendered, version)
    paths = {path for path in changed_paths(edits, rendered_edits) if not is_kptfile(path)}
    if not paths:
        return rendered
    # Reverting is a merge in which "upstream" goes from the rendered edits to the edits.
    trees = (FilteredTree(tree, paths.__contains__) for tree in (rendered_edits, edits, rendered))
    sides: Sides[Tree] = Sides(*trees)
    return changed_tree(
        rendered, merge_trees(sides, policy=_EDITS_STAY, fetched_names=None).changes
    )


@dataclass(slots=True)
class _Results:
    """What a render changes in some files, by the positions that the resources have there."""

    changed: dict[Position, FileResource] = field(default_factory=dict)
    added: list[FileResource] = field(default_factory=list)
    removed: list[Position] = field(default_factory=list)

    def __bool__(self) -> bool:
        return bool(self.changed or self.added or self.removed)

    def applied_to(self, files: Tree) -> Resources:
        resources = Resources(files)
        added = [replace(item, origin=None) for item in self.added]
        removed = [item for item in resources.items if item.position in self.removed]
        for item in resources.items:
            result = self.changed.get(item.position)
            if result is None:
                continue
            if result.path == item.path:
                item.set_text(result.document.text)
            else:  # a script moved it to a different file
                added.append(result)
                removed.append(item)
        if added or removed:
            return resources.with_documents(added, removed)
        return resources


def _remove_repeated_results(
    first: _Results, second: _Results, once: Resources, second_run: Rendering
) -> list[Repetition]:
    """Take out of `first` what the second run changed again, and return those resources.

    once: the resources after the first run. Their origins are the positions before it.
    """
    after_first = {item.position: item for item in once.items}
    changed_again = {after_first[at].origin: item for at, item in second.changed.items()}
    repeated = []
    for position in [position for position in first.changed if position in changed_again]:
        result = first.changed.pop(position)
        repeated.append(_repetition(result, result, changed_again[position], second_run))
    # A script that copies each resource also copies the copies. A generated resource has no origin.
    generates_again = bool(second.added) or None in changed_again
    if generates_again:
        generators = name_writers(edit for edit in second_run.edits if edit.before is None)
        repeated += (Repetition(item, generators, ()) for item in first.added)
        first.added = []
    return repeated


def _repetition(
    resource: FileResource, before: FileResource | None, after: FileResource, run: Rendering
) -> Repetition:
    """Find the first field that a run changed in a resource, and the steps that wrote it."""
    field = next(changed_fields(before.read(), after.read()), ()) if before else ()
    in_file = [edit for edit in run.edits if edit.after.path == after.path]
    of_resource = [edit for edit in in_file if edit.after.identity == after.identity]
    steps = name_writers(of_resource, field) or name_writers(in_file, field)
    return Repetition(resource, steps, field)


class _Unrendered:
    """The files with a version's outputs undone: the input of the pipeline.

    resources: an item's `origin` is its position in the files.
    undone: the outputs, for a second run to undo again.
    """

    def __init__(self, files: Tree, outputs: Sequence[Output]) -> None:
        self.files = files
        self.resources = Resources(files)
        self.undone: list[Output] = []
        restored, generated = [], []
        for output, item in _Finder(self.resources.items).take_each(outputs):
            match output.source, output.rendered, item:
                case FileResource() as source, FileResource() as rendered, FileResource() as local:
                    output = _undo_change(local, source, rendered)
                case None, FileResource() as rendered, FileResource() as local:
                    # The pipeline generated it. With a local edit, it counts as a local resource.
                    if json_equal(local.read(), rendered.read()):
                        generated.append(local)
                case FileResource() as source, None, None:
                    # The pipeline removed it, and a step may need it as input.
                    if self.resources.can_add_to(source.path):
                        restored.append(replace(source, origin=None))
            self.undone.append(output)
        if restored or generated:
            self.resources = self.resources.with_documents(restored, generated)


def _undo_change(item: FileResource, source: FileResource, rendered: FileResource) -> Output:
    """Revert in the item what a pipeline changed, and return what was reverted."""
    local_text = normalize_document_text(item.document.text)
    is_unedited = local_text == normalize_document_text(rendered.document.text)
    if is_unedited:
        item.set_text(source.document.text)
        return Output(source, rendered)

    # Reverting is a merge in which "upstream" goes from the rendered resource to its source.
    edited, data = replace(item), item.read()
    schema = SchemaSet().for_resource(str(data.get("apiVersion")), str(data.get("kind")))
    sides: Sides[Document | None] = Sides(rendered.document, source.document, item.document)
    try:
        decisions = merge_documents(sides, Place(item.path), schema, _EDITS_STAY)
        kept = _lists_with_unmatched_output(decisions)
        reverts = [d for d in decisions if not any(d.path[: len(at)] == at for at in kept)]
        item.set_text(apply_edits(item.document, collect_edits(reverts)))
    except DocumentError:  # the whole resource then counts as an edit
        return Output(item, edited)
    if kept or any(decision.kind is Kind.COLLISION for decision in decisions):
        # An edited output stays, such as a sidecar with a local tag. The step then appends a second
        # sidecar, and the second run must not hide that by reverting it.
        return Output(item, edited)
    return Output(source, rendered)


def _lists_with_unmatched_output(decisions: Sequence[Decision]) -> set[Path]:
    """Return the lists in which reverting would add an item beside its edited or deleted form.

    If a step writes the key of an item, reverting removes one item and adds another. The merge
    cannot see that they are the same, and so does not remove one that was edited locally.
    """
    items = [d for d in decisions if d.path and not isinstance(d.path[-1], str)]
    gaining = {d.path[:-1] for d in items if d.kind is Kind.APPLIED and d.local is MISSING}
    outputs = (d for d in items if d.upstream is MISSING and d.original is not MISSING)
    return gaining & {d.path[:-1] for d in outputs if d.kind is not Kind.APPLIED}


def _new_results(unrendered: _Unrendered, render: RenderSettings) -> tuple[_Results, Rendering]:
    """Render the files without their output, and compare that with what they have."""
    run = run_pipelines(unrendered.resources.edited_tree(), render)
    in_files = {item.position: item for item in Resources(unrendered.files).items}
    local_by_input = {
        item.position: in_files[item.origin] for item in unrendered.resources.items if item.origin
    }
    inputs = {item.position for item in local_by_input.values()}
    generated = _Finder([item for item in in_files.values() if item.position not in inputs])

    results = _Results()
    for source, rendered in RenderedVersion(unrendered.files, run).outputs:
        local = local_by_input.get(source.position) if source else None
        local = local or generated.take(rendered)
        if local and rendered:
            result = _with_new_values(local, source, rendered)
            if result.is_changed or result.path != local.path:
                results.changed[local.position] = result
        elif rendered:
            results.added.append(rendered)
        elif local:
            results.removed.append(local.position)
    return results, run


def _with_new_values(
    local: FileResource, source: FileResource | None, rendered: FileResource
) -> FileResource:
    """Return a copy of the local resource with what the pipeline wrote."""
    result = replace(local)
    if source is None:
        result.write(rendered.read())
        return result
    if source.path != rendered.path:
        result.path = rendered.path
    # Old output stays where no step writes now, as in a resource that was renamed locally.
    result.write(written_over(local.read(), source.read(), rendered.read()))
    return result


class _Finder:
    """Finds a version's resources in the local files, each only once.

    A local resource matches by its name or by the name in its merge comment. A match in the same
    file wins. A match in a different file counts only if it is the only one.
    """

    def __init__(self, items: Sequence[FileResource]) -> None:
        self._taken: set[Position] = set()
        self._by_name: dict[Hashable, list[FileResource]] = defaultdict(list)
        for item in items:
            for name in {_name(item), _fetched_name(item)}:
                self._by_name[name].append(item)

    def take(self, wanted: FileResource | None) -> FileResource | None:
        """Return the match of one resource, if there is one."""
        if wanted is None:
            return None
        return self._take_from_same_file(wanted) or self._take_from_any_file(wanted)

    def take_each(self, outputs: Sequence[Output]) -> Iterator[tuple[Output, FileResource | None]]:
        """Find each output by its rendered name, else by the name that it was fetched with."""
        matches: list[FileResource | None] = [None] * len(outputs)
        for take in (self._take_from_same_file, self._take_from_any_file):
            for index, (source, rendered) in enumerate(outputs):
                for wanted in (rendered, source):
                    if wanted and matches[index] is None:
                        matches[index] = take(wanted)
        return zip(outputs, matches, strict=True)

    def _take_from_same_file(self, wanted: FileResource) -> FileResource | None:
        candidates = [item for item in self._candidates(wanted) if item.path == wanted.path]
        if not candidates:
            return None
        # A local copy of a resource has its merge comment too, so the one with the name wins.
        return self._take(min(candidates, key=lambda item: item.identity != wanted.identity))

    def _take_from_any_file(self, wanted: FileResource) -> FileResource | None:
        candidates = self._candidates(wanted)
        if len(candidates) != 1:
            return None
        return self._take(candidates[0])

    def _candidates(self, wanted: FileResource) -> list[FileResource]:
        items = self._by_name.get(_name(wanted), ())
        return [item for item in items if item.position not in self._taken]

    def _take(self, item: FileResource) -> FileResource:
        self._taken.add(item.position)
        return item


def _name(item: FileResource) -> Hashable:
    """A fetch renames the Kptfile, so only its path identifies it."""
    return item.path if is_kptfile(item.path) else item.identity


def _fetched_name(item: FileResource) -> Hashable:
    comment = read_merge_comment(item.document.text)
    if comment and item.identity and not is_kptfile(item.path):
        return item.identity.with_name(*comment)
    return _name(item)
