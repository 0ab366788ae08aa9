"""What a kustomization lists and sets. Builds and checks read kustomizations only through this.

This predicts no output: real kustomize decides that, in `builds/`.
"""

import posixpath
from collections.abc import Callable, Iterable, Iterator
from functools import cache
from typing import Any, Final, NamedTuple

from pkgupdate import profiles
from pkgupdate.package.model.file_types import KUSTOMIZATIONS, is_kustomization
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.package.model.sources import ancestors, path_in
from pkgupdate.references.fields import field_values, value_at_path
from pkgupdate.references.files import join_path
from pkgupdate.references.index import Manifest, ReferenceIndex, labels_at_path
from pkgupdate.references.patch_entries import PATCH_LISTS, patch_source
from pkgupdate.util.regex import regex

_REMOTE: Final = regex(r"(?i)\s*(?:[a-z][\w+.-]*:(?://|:)|[\w.-]+@[\w.-]+[:/]|github\.com[:/])")
"""The addresses that kustomize downloads or clones: URLs, scp syntax and bare GitHub paths."""


class PathReference(NamedTuple):
    """A string that kustomize loads. keys: those that lead to it, in lower case."""

    keys: tuple[str, ...]
    name: str

    @property
    def is_remote(self) -> bool:
        """Whether kustomize would download it."""
        return bool(_REMOTE.match(self.name))

    @property
    def is_resource(self) -> bool:
        """Whether it is a resource or base, as opposed to a patch or configuration."""
        return self.keys[-1] in _field_names("resource_field")

    @property
    def is_plugin(self) -> bool:
        """Whether it configures a generator, transformer or validator."""
        return self.keys[-1] in _field_names("plugin_field")

    @property
    def is_component(self) -> bool:
        """Whether it is a component, which may add resources too."""
        return self.keys == ("components",)


class PatchEntry(NamedTuple):
    """A patch: its inline `text`, or else the `path` of its file. `target` is None if unset."""

    text: str
    path: str
    target: Any


class Kustomization(NamedTuple):
    """One kustomization file. The paths that it returns have the same root as `path`."""

    path: str
    data: Any

    @property
    def folder(self) -> str:
        """The folder that kustomize builds; empty for the root."""
        return posixpath.dirname(self.path)

    @property
    def is_component(self) -> bool:
        """Whether it can be built only as a part of another kustomization."""
        return bool(value_at_path(self.data, "kind") == "Component")

    @property
    def namespace(self) -> str:
        """The namespace that it gives to all resources; empty if none."""
        return str(value_at_path(self.data, "namespace") or "")

    @property
    def selector_labels(self) -> dict[str, str]:
        """The labels that it also writes into selectors."""
        labels = dict(labels_at_path(self.data, "commonLabels"))
        for entry in field_values(self.data, "labels.*"):
            if value_at_path(entry, "includeSelectors"):
                labels.update(labels_at_path(entry, "pairs"))
        return labels

    def labels(self) -> Iterator[tuple[str, str]]:
        """Yield the labels that it sets, in the order in which kustomize applies them."""
        for entry in field_values(self.data, "labels.*"):
            yield from sorted(labels_at_path(entry, "pairs"))
        yield from sorted(labels_at_path(self.data, "commonLabels"))

    def listed_paths(self) -> Iterator[str]:
        """Yield every file and folder that it references."""
        for reference in path_references(self.data):
            yield join_path(self.folder, reference.name)

    def included_paths(self) -> Iterator[str]:
        """Yield the files and folders whose resources it includes."""
        for reference in path_references(self.data):
            if reference.is_resource or reference.is_component:
                yield join_path(self.folder, reference.name)

    def patches(self) -> Iterator[PatchEntry]:
        """Yield its strategic merge and JSON patches."""
        for entry in field_values(self.data, *(f"{field}.*" for field in PATCH_LISTS)):
            source = patch_source(entry)
            if source is None:
                continue
            target = value_at_path(entry, "target")
            if source.is_inline:
                yield PatchEntry(source.text, "", target)
            else:
                yield PatchEntry("", join_path(self.folder, source.text), target)

    @property
    def renames_resources(self) -> bool:
        """Whether it gives all resources a prefix or suffix."""
        return any(value_at_path(self.data, field) for field in ("namePrefix", "nameSuffix"))


def path_references(data: Any, keys: tuple[str, ...] = ()) -> Iterator[PathReference]:
    """Yield what a kustomization or a plugin's configuration loads. kustomize ignores key case."""
    if isinstance(data, dict):
        for key, value in data.items():
            yield from path_references(value, (*keys, str(key).casefold()))
    elif isinstance(data, list):
        for item in data:
            yield from path_references(item, keys)
    elif isinstance(data, str) and _is_path_field(keys):
        reference = PathReference(keys, data)
        if keys[-1] in _field_names("keyed_field") and not reference.is_remote:
            reference = reference._replace(name=data.split("=", 1)[-1])
        yield reference


def _is_path_field(keys: tuple[str, ...]) -> bool:
    if not keys or keys[-1] not in _field_names("field", "build_field"):
        return False
    return _field_names("data_field").isdisjoint(keys)


@cache
def _field_names(*tables: str) -> frozenset[str]:
    return frozenset(
        name.lower() for table in tables for name in profiles.names("file_references", table)
    )


def local_charts(kustomization: Kustomization) -> Iterator[tuple[str, Any]]:
    """Yield each `helmCharts` entry, after the folder that kustomize renders if it exists.

    Source: `absChartHome` in kustomize's HelmChartInflationGenerator.
    """
    home = str(value_at_path(kustomization.data, "helmGlobals.chartHome") or "charts")
    for entry in field_values(kustomization.data, "helmCharts.*"):
        name, version, repo = (value_at_path(entry, key) for key in ("name", "version", "repo"))
        folder = f"{name}-{version}/{name}" if repo and version else name
        if name:
            yield join_path(kustomization.folder, f"{home}/{folder}"), entry


def kustomization_paths(folder: str) -> list[str]:
    """Return the three paths that a folder's kustomization may have."""
    return [path_in(folder, name) for name in KUSTOMIZATIONS]


def kustomizations_in(index: ReferenceIndex, word: str = "") -> Iterator[Kustomization]:
    """Yield the kustomizations of an index. Only those with `word` in their text are parsed."""
    for path in index.kustomization_files:
        if word in index.text(path):
            for document in index.documents(path):
                yield Kustomization(path, document.data)


def enclosing_kustomizations(
    index: ReferenceIndex, file: str, word: str = ""
) -> Iterator[Kustomization]:
    """Like `kustomizations_in`, for the folder of a file and the folders above it."""
    paths = [path for folder in (*ancestors(file), "") for path in kustomization_paths(folder)]
    return kustomizations_in(index.for_files(paths), word)


def included_resources(
    index: ReferenceIndex, roots: Iterable[str]
) -> Iterator[tuple[Manifest, dict[str, str]]]:
    """Yield the resources that files or folders include, with the selector labels that they get."""
    for document, labels in included_documents(index, roots):
        if not is_kustomization(document.file):
            yield document, labels


def included_documents(
    index: ReferenceIndex, roots: Iterable[str]
) -> Iterator[tuple[Manifest, dict[str, str]]]:
    """Like `included_resources`, with the kustomizations on the way."""
    pending: list[tuple[str, dict[str, str]]] = [(root, {}) for root in roots]
    seen = set()
    while pending:
        path, outer_labels = pending.pop()
        path = next((p for p in kustomization_paths(path) if p in index.paths), path)
        if path in seen:
            continue
        seen.add(path)
        for document in index.documents(path):
            yield document, outer_labels
            if not is_kustomization(path):
                continue
            kustomization = Kustomization(path, document.data)
            labels = kustomization.selector_labels | outer_labels
            pending += [(included, labels) for included in kustomization.included_paths()]


def patch_files(paths: Iterable[str], read: Callable[[str], str]) -> set[str]:
    """Return the files that kustomizations use as patches. They resemble what they patch."""
    patches = set()
    for path in filter(is_kustomization, paths):
        for document in split_manifests(path, read(path)):
            entries = Kustomization(path, document.data).patches()
            patches |= {entry.path for entry in entries if entry.path}
    return patches
