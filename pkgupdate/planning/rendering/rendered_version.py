"""An upstream version beside what a pipeline makes of it, resource by resource.

A resource is the same resource under any name that a pipeline gives it. A render records where each
output came from, and a merge comment carries that to the merge and to every comparison:

    as fetched                rendered
    metadata:                 metadata: # kpt-merge: /example-web
      name: example-web         name: north-web
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from functools import cached_property
from typing import NamedTuple

from pkgupdate.document.encoding import decode_lenient
from pkgupdate.document.merge_comment import add_merge_comment, read_merge_comment
from pkgupdate.document.stream import Stream
from pkgupdate.errors import PackageError
from pkgupdate.functions.kpt_render import RenderSettings, run_pipelines
from pkgupdate.functions.rendering import Rendering
from pkgupdate.functions.resources import FileResource, replace_files
from pkgupdate.package.assemble.layout import replace_documents
from pkgupdate.package.model.file_types import Route, file_type
from pkgupdate.package.model.identity import Identity, document_identity
from pkgupdate.package.tree import Tree
from pkgupdate.planning.trees import changed_tree


class Output(NamedTuple):
    """A resource before and after a pipeline, which may also have generated or removed it."""

    source: FileResource | None
    rendered: FileResource | None


class RenderedVersion:
    """A version as it was fetched, and after a render. Without a `run`, both are the same."""

    def __init__(self, source: Tree, run: Rendering | None = None) -> None:
        self.source, self.run = source, run or Rendering()

    @classmethod
    def render(
        cls, source: Tree, render: RenderSettings, settings: Tree | None = None
    ) -> RenderedVersion:
        """Render a version with its own pipeline, or with that of `settings` and its configs."""
        return cls(source, run_pipelines(source, render, settings))

    @classmethod
    def render_if_possible(
        cls, source: Tree, render: RenderSettings, settings: Tree | None = None
    ) -> RenderedVersion:
        """Like `render`, but a blueprint may need other settings before it renders."""
        try:
            return cls.render(source, render, settings)
        except PackageError:
            return cls(source)

    @cached_property
    def tree(self) -> Tree:
        """The rendered files."""
        return changed_tree(self.source, self.run.changes)

    @cached_property
    def outputs(self) -> Sequence[Output]:
        """The resources that the pipeline changed, generated or removed."""
        unused = {item.position: item for item in self.run.inputs}
        outputs = []
        for rendered in self.run.outputs:
            source = unused.pop(rendered.origin, None) if rendered.origin else None
            if source is None or source.document.text != rendered.document.text:
                outputs.append(Output(source, rendered))
        return [*outputs, *(Output(source, None) for source in unused.values())]

    @cached_property
    def renames(self) -> Mapping[Identity, Identity]:
        """The identity as fetched of each renamed resource, by its rendered identity."""
        candidates = defaultdict(set)
        for source, rendered in self.outputs:
            if source and rendered and (old := source.identity) and (new := rendered.identity):
                candidates[new].add(old)
        unambiguous = ((new, olds.pop()) for new, olds in candidates.items() if len(olds) == 1)
        return {new: old for new, old in unambiguous if new != old and new.kind == old.kind}

    @cached_property
    def named_tree(self) -> Tree:
        """The rendered files, in which a renamed resource says what it was called."""
        return with_merge_comments(self.tree, self.renames)


def with_merge_comments(tree: Tree, names: Mapping[Identity, Identity]) -> Tree:
    """Give the resources in `names` a merge comment with their other name, if they have none."""
    kinds = {identity.kind.encode() for identity in names}
    files = {}
    for path, entry in tree.entries.items() if names else ():
        if not entry.kind.is_file or file_type(path) is not Route.RESOURCES:
            continue
        content = tree.read(path)
        if any(kind in content for kind in kinds):
            stream = Stream(decode_lenient(content), name=path)
            if texts := dict(_commented_documents(stream, names)):
                files[path] = replace_documents(stream, texts)
    return replace_files(tree, files)


def _commented_documents(
    stream: Stream, names: Mapping[Identity, Identity]
) -> Iterator[tuple[int, str]]:
    for index, part in enumerate(stream.parts):
        identity = document_identity(part)
        if identity and identity in names and read_merge_comment(part.text) is None:
            yield index, add_merge_comment(part.text, *names[identity].merge_comment)
