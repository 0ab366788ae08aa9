"""Say where an update needs a build of the package's kustomizations, which a function cannot run.

the update                                                    needs a build
changes a kustomization, a patch or a generator's file        yes
adds or deletes a file, together with its `resources` entry   only if the build transforms it
changes a listed resource in a way that is not routine        only if the build transforms it
raises an image                                               only if a local override may apply
changes a version label                                       only if a local patch selects by it
changes a build that has parts which are not among the items  yes
"""

import posixpath
from collections.abc import Iterator, Mapping, Sequence
from functools import cached_property

from pkgupdate.advice import PKG, command
from pkgupdate.builds.inputs import BuildInputs
from pkgupdate.builds.local_patches import local_patch_targets, selects
from pkgupdate.builds.targets import RepositoryUpdate, Target, Targets
from pkgupdate.builds.usage import reader_of_tree, reader_with_tree
from pkgupdate.document.encoding import decode_lenient, file_text
from pkgupdate.git.driver.line_merge import has_same_documents
from pkgupdate.krm.item_trees import can_be_items
from pkgupdate.package.changes import FileChange
from pkgupdate.package.model.file_types import is_kustomization
from pkgupdate.package.model.kustomization import Kustomization, path_references
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.package.model.ownership import Ownership
from pkgupdate.package.model.sources import is_below, path_in
from pkgupdate.package.tree import EMPTY_TREE, MemoryTree, Overlay, Tree
from pkgupdate.planning.findings.review_reasons import judge_changes
from pkgupdate.planning.trees import changed_tree
from pkgupdate.references.image_fields import tagged_images
from pkgupdate.references.index import Manifest
from pkgupdate.secrets.printable import printable
from pkgupdate.util.file_names import CHART_FILE
from pkgupdate.verdict.notes import NamedNote, Note
from pkgupdate.verdict.versions import VersionStep


def unbuilt_notes(
    items: Tree,
    changes: Sequence[FileChange],
    originals: Mapping[str, Tree],
    steps: Sequence[VersionStep],
) -> Iterator[NamedNote]:
    """Yield a note if only a build could show that the update is clean.

    originals: upstream's previous version of each package, by directory, parents first.
    """
    yield from _unrendered_charts(changes, originals)
    update = _UnbuiltUpdate(items, changes, originals, steps)
    for target in update.changed_builds():
        if reason := update.reason_to_build(target):
            text = (
                f"the kustomization in `{target.name}` needs a build, since {reason}. A function "
                f"builds nothing: check the output, or use `{command('update', PKG)}` instead"
            )
            yield NamedNote(Note.NOTHING_BUILT, printable(text))
            return  # upstream may ship dozens of overlays of one base


def _unrendered_charts(
    changes: Sequence[FileChange], originals: Mapping[str, Tree]
) -> Iterator[NamedNote]:
    for directory, tree in originals.items():
        if CHART_FILE in tree.entries and any(is_below(c.path, directory) for c in changes):
            text = (
                f"only the files of the chart `{directory or '.'}` were checked, not its output: "
                f"a function runs no Helm, unlike `{command('update', PKG)}`"
            )
            yield NamedNote(Note.CHART_NOT_RENDERED, printable(text))


class _UnbuiltUpdate:
    def __init__(
        self,
        items: Tree,
        changes: Sequence[FileChange],
        originals: Mapping[str, Tree],
        steps: Sequence[VersionStep],
    ) -> None:
        self._items, self._steps = items, steps
        self._changes = {change.path: change for change in changes}
        self._hidden = _hidden_kustomizations(items, originals)
        before = Overlay(items, self._hidden)
        self._result = changed_tree(before, changes)
        original = reader_of_tree(EMPTY_TREE)
        for directory, tree in originals.items():
            original = reader_with_tree(original, directory, tree)
        readers = original, reader_of_tree(before), reader_of_tree(self._result)
        self._update = RepositoryUpdate(Ownership.of(None), *readers, before, [*self._changes])
        folders = map(posixpath.dirname, filter(is_kustomization, self._result.entries))
        self._targets = Targets(self._update, sorted(set(folders)))

    def changed_builds(self) -> list[Target]:
        return [target for target in self._targets.select().deployed if target.has_changed_inputs]

    def reason_to_build(self, target: Target) -> str:
        before, after = target.before, target.after
        if after.obstacle or after.remote or after.charts or _has_unknown_parts(after):
            return "it needs files or plugins that are not among the items"
        if not (before.changes_resources or after.changes_resources):
            # Its output is its files, which the merge has checked if it adds or deletes them.
            for path in sorted(before.resources ^ after.resources):
                if path in self._items.entries and path in self._result.entries:
                    return f"the update changes whether it includes `{path}`"
            return ""
        for path in sorted(before.non_resource_files | after.non_resource_files):
            if not has_same_documents(
                file_text(before.files.get(path)), file_text(after.files.get(path))
            ):
                return f"the update changes `{path}`"
        if unusual := sorted(self._files_with_unusual_changes & after.resources):
            return f"it transforms `{unusual[0]}`, whose change is not routine"
        if self._changes_images(after) and self._may_override_images(target):
            return "it may override an image that the update changes"
        if self._changes_patch_selection(target):
            return "the update changes which resources one of your patches selects"
        return ""

    @cached_property
    def _files_with_unusual_changes(self) -> set[str]:
        """A patch may depend on any name or field that such a change removes."""
        changes = [*self._changes.values()]
        findings, _ = judge_changes(
            changes, self._items, lambda: self._result, is_strict=True, steps=self._steps
        )
        return {finding.file for finding in findings}

    def _changes_patch_selection(self, target: Target) -> bool:
        """A new version label is routine, unless a patch selects by it."""
        patch_targets = local_patch_targets(target.after, self._update)
        if not patch_targets:
            return False
        for path in target.after.resources & self._changes.keys():
            old = split_manifests(path, file_text(target.before.files.get(path)))
            new = split_manifests(path, file_text(target.after.files.get(path)))
            if any(_selected(patch, old) != _selected(patch, new) for patch in patch_targets):
                return True
        return False

    def _changes_images(self, inputs: BuildInputs) -> bool:
        for path in inputs.resources & self._changes.keys():
            _, old, new = self._changes[path]
            if old and new and _images(old.content) != _images(new.content):
                return True
        return False

    def _may_override_images(self, target: Target) -> bool:
        """A file that is no item may have any local edit."""
        inputs = target.after
        if not inputs.files.keys().isdisjoint(self._hidden.entries):
            return True
        for kustomization in _kustomizations(inputs):
            patch_files = {patch.path for patch in kustomization.patches() if patch.path}
            if patch_files - inputs.files.keys():
                return True
        overrides = (inputs.files[path] for path in inputs.non_resource_files)
        mentions_images = any("image" in file_text(file) for file in overrides)
        return mentions_images and self._targets.is_customized(target)


def _hidden_kustomizations(items: Tree, originals: Mapping[str, Tree]) -> Tree:
    """Upstream's version stands in for one that kpt did not pass, as because of `.krmignore`."""
    files = {}
    for directory, tree in originals.items():
        for name in filter(is_kustomization, tree.entries):
            if path_in(directory, name) not in items.entries and not can_be_items(tree, name):
                files[path_in(directory, name)] = tree.read(name)
    return MemoryTree(files)


def _has_unknown_parts(inputs: BuildInputs) -> bool:
    for kustomization in _kustomizations(inputs):
        missing = set(kustomization.included_paths()) - inputs.files.keys() - inputs.folders
        if missing or any(reference.is_plugin for reference in path_references(kustomization.data)):
            return True
    return False


def _kustomizations(inputs: BuildInputs) -> Iterator[Kustomization]:
    for path in filter(is_kustomization, inputs.files):
        for document in split_manifests(path, file_text(inputs.files[path])):
            yield Kustomization(path, document.data)


def _selected(patch_target: object, resources: Sequence[Manifest]) -> set[object]:
    selected = (resource for resource in resources if selects(patch_target, resource))
    return {(resource.kind, resource.namespace, resource.name) for resource in selected}


def _images(content: bytes) -> set[object]:
    return set(tagged_images(decode_lenient(content)))
