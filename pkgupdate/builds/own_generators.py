"""Find the team's `configMapGenerator` entries, and the ConfigMaps that they stand in for.

A generator with `behavior: merge` or `replace` changes a ConfigMap that its build reads, so the
comparison of builds judges it. One that takes the place of upstream's leaves no such trace.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from typing import Any, Final, NamedTuple

from pkgupdate.builds.inputs import BuildInputs, find_build_inputs
from pkgupdate.builds.resources import deployable_resources, source_resources
from pkgupdate.builds.targets import RepositoryUpdate, Target
from pkgupdate.builds.usage import Reader
from pkgupdate.document.encoding import decode_lenient
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.package.model.file_types import is_kustomization
from pkgupdate.package.model.generators import generated_data
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.package.model.sources import path_in
from pkgupdate.references.fields import field_values, value_at_path
from pkgupdate.util.file_names import MANIFEST_SUFFIXES

_FIELD: Final = "configMapGenerator"
_KIND: Final = "ConfigMap"


class Generator(NamedTuple):
    """An entry of the kustomization `file`."""

    file: str
    entry: Any

    @property
    def name(self) -> str:
        """That of the ConfigMap, without a prefix or hash."""
        return str(value_at_path(self.entry, "name"))

    @property
    def creates(self) -> bool:
        """Whether it needs no ConfigMap to merge into or to replace."""
        return value_at_path(self.entry, "behavior") not in ("merge", "replace")

    @property
    def identity(self) -> tuple[object, ...]:
        """What stays the same if only its values are edited."""
        return self.file, self.name, self.creates, field_values(self.entry, "files", "envs", "env")

    def data(self, read: Reader) -> dict[str, str]:
        """Return what it sets."""

        def text_of(path: str) -> str:
            file = read(path)
            return decode_lenient(file.content) if file else ""

        return generated_data(self.entry, self.file.rpartition("/")[0], text_of)


def own_generators(inputs: BuildInputs, update: RepositoryUpdate) -> list[Generator]:
    """Return those of a build that upstream has not shipped, before or with the update."""
    generators = list(_generators(inputs.files, inputs.files.get))
    in_package = {g.file for g in generators if update.is_in_package(g.file)}
    versions = filter(None, (update.original, update.upstream))
    shipped = [g.identity for read in versions for g in _generators(in_package, read)]
    return [generator for generator in generators if generator.identity not in shipped]


def _generators(paths: Iterable[str], read: Reader) -> Iterator[Generator]:
    for path in sorted(filter(is_kustomization, paths)):
        file = read(path)
        if file and _FIELD.encode() in file.content:
            for document in split_manifests(path, decode_lenient(file.content)):
                yield from (Generator(path, e) for e in field_values(document.data, f"{_FIELD}.*"))


def outdated_stand_ins(update: RepositoryUpdate, targets: Iterable[Target]) -> list[MergeWarning]:
    """Report what a generator in place of upstream's ConfigMap lacks. Paths start at the top."""
    warnings: list[MergeWarning] = []
    for target in targets:
        for generator in own_generators(target.after, update):
            if generator.creates and not _reads_config_map(target.after, generator.name):
                warnings += _missed_by(generator, target, update)
    return list(dict.fromkeys(warnings))


def _reads_config_map(inputs: BuildInputs, name: str) -> bool:
    return any((m.kind, m.name) == (_KIND, name) for m in source_resources(inputs))


def _missed_by(
    generator: Generator, target: Target, update: RepositoryUpdate
) -> Iterator[MergeWarning]:
    from pkgupdate.builds.copied_config import PORT_CHANGE, missed_changes

    old = _upstreams_data(generator.name, target, update, update.original)
    if old is None or update.upstream is None:
        return
    new = _upstreams_data(generator.name, target, update, update.upstream) or {}
    own = generator.data(update.after)
    for change in missed_changes(old, new, own, own):
        message = f"your generator takes the place of upstream's, and lacks {change.words}"
        resource, path = f"{_KIND}/{generator.name}", ("data", change.key)
        yield MergeWarning("stale-override", generator.file, resource, path, message, PORT_CHANGE)


def _upstreams_data(
    name: str, target: Target, update: RepositoryUpdate, read: Reader
) -> dict[str, str] | None:
    """Look in what the build would read without local edits, and then in the changed files."""
    from pkgupdate.builds.copied_config import data_of

    unedited = find_build_inputs(target.folder, read)
    is_upstreams = update.is_in_package
    for generator in _generators(filter(is_upstreams, unedited.files), read):
        if generator.creates and generator.name == name:
            return generator.data(read)
    changed = (path_in(update.package, path) for path in update.changed)
    for path in (*sorted(filter(is_upstreams, unedited.resources)), *changed):
        file = read(path) if path.endswith(MANIFEST_SUFFIXES) else None
        if file and name.encode() in file.content:
            for resource in deployable_resources(path, file.content):
                if (resource.kind, resource.name) == (_KIND, name):
                    return data_of(resource)
    return None
