"""Render files that already hold a pipeline's output, so that no step acts on a value twice.

The output is taken out, the pipeline runs, and only its new results are written. For a step that
puts `mirror/` before every image, and a version that has `web:1`:

    the files have      the step sees    result
    mirror/web:1        web:1            mirror/web:1
    web:1               web:1            mirror/web:1
    mirror/web:2        web:2            mirror/web:2
    mirror/own:1        mirror/own:1     unchanged, and unsafe: a resource that the team added

Nothing shows whether the step has run on the last value. It is safe to run a step on such a value
only if a second run would change nothing more.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Hashable, Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from typing import Final, NamedTuple

from pkgupdate.document.document import Document
from pkgupdate.document.merge_comment import read_merge_comment
from pkgupdate.document.write.apply import apply_edits
from pkgupdate.errors import DocumentError, PackageError
from pkgupdate.functions.kpt_render import RenderSettings, run_pipelines
from pkgupdate.functions.rendering import Rendering
from pkgupdate.functions.resources import FileResource, Position, Resources, written_over
from pkgupdate.functions.steps import steps_in_order
from pkgupdate.kptfile import is_kptfile
from pkgupdate.merge.decisions import Kind, Place, collect_edits
from pkgupdate.merge.policy import OnConflict, Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.walk import merge_documents
from pkgupdate.package.load.document_text import normalize_document_text
from pkgupdate.package.tree import Tree
from pkgupdate.patch.json_values import json_equal
from pkgupdate.planning.rendering.rendered_version import Output, RenderedVersion
from pkgupdate.schema import SchemaSet

_EDITS_STAY: Final = Policy(on_conflict=OnConflict.LOCAL)


class RenderedOnce(NamedTuple):
    """The files after a render.

    unsafe: the resources that stay as they were, because each run would change them again.
    """

    tree: Tree
    run: Rendering
    unsafe: Sequence[FileResource] = ()


def render_once(
    files: Tree, version: RenderedVersion, render: RenderSettings, *, may_repeat: bool = True
) -> RenderedOnce:
    """Render files that consist of a rendered version and the team's edits.

    may_repeat: the edits may hold the output of a step that is not idempotent.
    Raises the errors of `run_pipelines`.
    """
    if not steps_in_order(files):
        return RenderedOnce(files, Rendering())
    unrendered, kept_outputs = _unrendered(files, version.outputs)
    first, run = _new_results(files, unrendered, render)
    if not first:
        return RenderedOnce(files, run)
    once = first.applied_to(files)
    if not may_repeat:
        return RenderedOnce(once.edited_tree(), run)
    try:
        unrendered, _ = _unrendered(once.edited_tree(), kept_outputs)
        second, _ = _new_results(once.edited_tree(), unrendered, render)
    except PackageError:  # a script fails on its own output, as `pop` does
        return RenderedOnce(files, run, [*first.changed.values(), *first.added])
    origins = {item.position: item.origin for item in once.items}
    changed_again = {origins[position] for position in second.changed}
    unsafe = [first.changed.pop(p) for p in list(first.changed) if p in changed_again]
    if second.added or None in changed_again:
        unsafe, first.added = [*unsafe, *first.added], []
    safe = first.applied_to(files) if unsafe else once
    return RenderedOnce(safe.edited_tree(), run, unsafe)


def without_output(files: Tree, version: RenderedVersion) -> Tree:
    """Return the files with the version's own values where they have the pipeline's."""
    return _unrendered(files, version.outputs)[0].edited_tree() if version.outputs else files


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
            if result and result.path == item.path:
                item.set_text(result.document.text)
            elif result:
                added.append(result)
                removed.append(item)
        return resources.with_documents(added, removed) if added or removed else resources


def _new_results(
    files: Tree, unrendered: Resources, render: RenderSettings
) -> tuple[_Results, Rendering]:
    """Render the files without their output, and compare that with what they have."""
    run = run_pipelines(unrendered.edited_tree(), render)
    in_files = {item.position: item.origin for item in unrendered.items}
    current = Resources(files).items
    by_position = {item.position: item for item in current}
    taken_out = by_position.keys() - in_files.values()
    generated = _Finder([item for item in current if item.position in taken_out])
    results = _Results()
    for source, rendered in RenderedVersion(files, run).outputs:
        position = in_files[source.position] if source else None
        item = by_position[position] if position else generated.take(rendered)
        if item and rendered:
            if result := _with_new_values(item, source, rendered):
                results.changed[item.position] = result
        elif rendered:
            results.added.append(rendered)
        elif item:
            results.removed.append(item.position)
    return results, run


def _with_new_values(
    item: FileResource, source: FileResource | None, rendered: FileResource
) -> FileResource | None:
    """Return a copy of the item with what the pipeline wrote; None if it has all of that."""
    data = rendered.read()
    if source:
        data = written_over(item.read(), source.read(), data)
    is_moved = source is not None and source.path != rendered.path
    result = replace(item, path=rendered.path if is_moved else item.path)
    result.write(data)
    return result if result.is_changed or result.path != item.path else None


def _unrendered(files: Tree, outputs: Sequence[Output]) -> tuple[Resources, list[Output]]:
    """Undo each output. An item's `origin` is its position in the files.

    Also returns the outputs as the files have them. If the team has edited a container that a step
    appends, the step appends a second one, and that is not output which the files had.
    """
    resources = Resources(files)
    finder = _Finder(resources.items)
    restored, generated, kept = [], [], []
    for output, item in finder.take_each(outputs):
        source, rendered = output
        if item and source and rendered:
            edited = replace(item)
            if not _undo_output(item, source.document, rendered.document):
                output = Output(item, edited)
        elif item and rendered and json_equal(item.read(), rendered.read()):
            generated.append(item)
        elif source and not (item or rendered) and resources.can_add_to(source.path):
            restored.append(replace(source, origin=None))
        kept.append(output)
    if restored or generated:
        resources = resources.with_documents(restored, generated)
    return resources, kept


def _undo_output(item: FileResource, source: Document, rendered: Document) -> bool:
    """Return whether all of the output was undone."""
    if normalize_document_text(item.document.text) == normalize_document_text(rendered.text):
        item.set_text(source.text)
        return True
    data = item.read()
    schema = SchemaSet().for_resource(str(data.get("apiVersion")), str(data.get("kind")))
    # What cannot be undone counts as an edit, on which the steps are tried twice.
    with suppress(DocumentError):
        sides: Sides[Document | None] = Sides(rendered, source, item.document)
        decisions = merge_documents(sides, Place(item.path), schema, _EDITS_STAY)
        item.set_text(apply_edits(item.document, collect_edits(decisions)))
        return not any(decision.kind is Kind.COLLISION for decision in decisions)
    return False


class _Finder:
    """Finds a version's resources in the team's files, each only once."""

    def __init__(self, items: Sequence[FileResource]) -> None:
        self._taken: set[Position] = set()
        self._by_key: dict[Hashable, list[FileResource]] = defaultdict(list)
        for item in items:
            for key in {_name(item), _fetched_name(item)}:
                self._by_key[key].append(item)

    def take(self, wanted: FileResource | None) -> FileResource | None:
        """Return the resource with this name in the same file, else the only one in any file."""
        return wanted and (self._in_file(wanted) or self._in_any_file(wanted))

    def take_each(self, outputs: Sequence[Output]) -> Iterator[tuple[Output, FileResource | None]]:
        """Find each output by its rendered name, else by the name that it was fetched with."""
        items: list[FileResource | None] = [None] * len(outputs)
        for look_up in (self._in_file, self._in_any_file):
            for index, (source, rendered) in enumerate(outputs):
                for wanted in filter(None, (rendered, source)):
                    items[index] = items[index] or look_up(wanted)
        return zip(outputs, items, strict=True)

    def _in_file(self, wanted: FileResource) -> FileResource | None:
        in_file = [item for item in self._namesakes(wanted) if item.path == wanted.path]
        # A copy of a resource has its merge comment too.
        in_file.sort(key=lambda item: item.identity != wanted.identity)
        return self._take_first(in_file)

    def _in_any_file(self, wanted: FileResource) -> FileResource | None:
        namesakes = self._namesakes(wanted)
        return self._take_first(namesakes) if len(namesakes) == 1 else None

    def _namesakes(self, wanted: FileResource) -> Collection[FileResource]:
        items = self._by_key.get(_name(wanted), ())
        return [item for item in items if item.position not in self._taken]

    def _take_first(self, items: Collection[FileResource]) -> FileResource | None:
        first = next(iter(items), None)
        if first:
            self._taken.add(first.position)
        return first


def _name(item: FileResource) -> Hashable:
    """A fetch renames the Kptfile, so only its path identifies it."""
    return item.path if is_kptfile(item.path) else item.identity


def _fetched_name(item: FileResource) -> Hashable:
    comment = read_merge_comment(item.document.text)
    if comment and item.identity and not is_kptfile(item.path):
        return item.identity.with_name(*comment)
    return _name(item)
