r"""An upstream version beside what a pipeline makes of it, resource by resource.

A resource is the same resource under any name that a pipeline gives it. A render records where each
output came from, and a merge comment carries that to the merge and to every comparison:

    as fetched                rendered
    metadata:                 metadata: # kpt-merge: /example-web
      name: example-web         name: north-web

A new namespace is a new name too:

    >>> from pkgupdate.package.tree import MemoryTree
    >>> kptfile = b'''{apiVersion: kpt.dev/v1, kind: Kptfile, metadata: {name: shop}, pipeline:
    ...   {mutators: [{image: "set-namespace:v0.4.1", configMap: {namespace: prod}}]}}'''
    >>> web = b"apiVersion: v1\nkind: Service\nmetadata:\n  name: web\n  namespace: example\n"
    >>> files = MemoryTree({"Kptfile": kptfile, "web.yaml": web})
    >>> version = RenderedVersion.render(files, RenderSettings())
    >>> print(version.named_tree.read("web.yaml").decode(), end="")
    apiVersion: v1
    kind: Service
    metadata: # kpt-merge: example/web
      name: web
      namespace: prod

Metadata in flow style has no place for the comment. The merge then matches such a resource by its
content, and warns.
"""

from collections import defaultdict
from collections.abc import Container, Iterator, Mapping, Sequence
from functools import cached_property
from posixpath import dirname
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
        self.source = source
        self.run = run or Rendering()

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
        """The resources that the pipeline changed, moved, generated or removed."""
        unmatched = {item.origin: item for item in self.run.inputs}
        outputs = []
        for rendered in self.run.outputs:
            source = unmatched.pop(rendered.origin, None)
            if source is None or _is_changed_or_moved(source, rendered):
                outputs.append(Output(source, rendered))
        removed = (Output(source, None) for source in unmatched.values())
        return [*outputs, *removed]

    @cached_property
    def renames(self) -> Mapping[Identity, Identity]:
        """The identity as fetched of each renamed resource, by its rendered identity."""
        old_names: dict[Identity, set[Identity]] = defaultdict(set)
        for source, rendered in self.outputs:
            if source and source.identity and rendered and rendered.identity:
                old_names[rendered.identity].add(source.identity)
        renames = {}
        for new, (old, *others) in old_names.items():
            # Resources in different folders can get one name. A merge comment cannot hold a kind.
            if not others and new != old and new.kind == old.kind:
                renames[new] = old
        return renames

    @cached_property
    def fetched_names(self) -> Mapping[Identity, Identity | None]:
        """Like `renames`, with None for each resource that the pipeline generated."""
        shipped = {item.identity for item in self.run.inputs}
        generated = (item.identity for item in self.generated if item.identity not in shipped)
        return {**dict.fromkeys(filter(None, generated)), **self.renames}

    def named_like(self, other: RenderedVersion, unrelated: Container[str] = ()) -> Tree:
        """Return `named_tree`, with each generated resource's name and file in another render.

        Both are renders of one version, with different settings. As after a program that renames,
        a folder's resources of one kind correspond in their order, if there are equally many.

        unrelated: the files that the other render generated with a step that this one lacks.
        """
        own, others = _only_in(self, other), _only_in(other, self, unrelated)
        names: dict[Identity, Identity] = {}
        moves: dict[str, str] = {}
        for group, items in own.items():
            if len(items) != len(others.get(group, ())):
                continue
            for item, counterpart in zip(items, others[group], strict=True):
                assert item.identity and counterpart.identity
                names[item.identity] = counterpart.identity
                is_new_file = item.path not in self.source.entries
                if is_new_file and counterpart.path not in self.tree.entries:
                    moves[item.path] = counterpart.path
        tree = with_merge_comments(self.named_tree, names)
        moved = {new: tree.read(old) for old, new in moves.items()}
        return replace_files(tree, {**dict.fromkeys(moves), **moved})

    @property
    def generated(self) -> list[FileResource]:
        """The resources that the pipeline added."""
        return [rendered for source, rendered in self.outputs if rendered and not source]

    @cached_property
    def named_tree(self) -> Tree:
        """The rendered files, in which a renamed resource says what it was called."""
        return with_merge_comments(self.tree, self.renames)


def _only_in(
    version: RenderedVersion, other: RenderedVersion, ignored: Container[str] = ()
) -> Mapping[tuple[str, str], list[FileResource]]:
    """Group the resources that only one render generated by their folder and kind."""
    shared = {(item.path, item.identity) for item in other.generated}
    groups = defaultdict(list)
    for item in version.generated:
        if item.identity and (item.path, item.identity) not in shared and item.path not in ignored:
            groups[dirname(item.path), item.identity.kind].append(item)
    return groups


def _is_changed_or_moved(source: FileResource, rendered: FileResource) -> bool:
    return source.document.text != rendered.document.text or source.path != rendered.path


def with_merge_comments(tree: Tree, names: Mapping[Identity, Identity]) -> Tree:
    """Give the resources in `names` a merge comment with their other name, if they have none."""
    if not names:
        return tree
    kinds = {identity.kind.encode() for identity in names}
    files = {}
    for path, entry in tree.entries.items():
        if not entry.kind.is_file or file_type(path) is not Route.RESOURCES:
            continue  # a README may quote a resource
        content = tree.read(path)
        if not any(kind in content for kind in kinds):
            continue  # spares parsing it
        stream = Stream(decode_lenient(content), name=path)
        texts = dict(_commented_documents(stream, names))
        if texts:
            files[path] = replace_documents(stream, texts)
    return replace_files(tree, files)


def _commented_documents(
    stream: Stream, names: Mapping[Identity, Identity]
) -> Iterator[tuple[int, str]]:
    for index, part in enumerate(stream.parts):
        identity = document_identity(part)
        if identity and identity in names and read_merge_comment(part.text) is None:
            yield index, add_merge_comment(part.text, *names[identity].merge_comment)
