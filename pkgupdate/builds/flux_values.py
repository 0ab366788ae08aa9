"""Find the values of the HelmReleases whose chart is a folder of this repository.

Each cluster may have its own release of one name. A patch or a ConfigMap belongs to the nearest.
"""

from __future__ import annotations

import posixpath
from base64 import b64decode
from collections.abc import Iterator, Sequence
from contextlib import suppress
from functools import cached_property
from typing import Any, Final, NamedTuple

from pkgupdate.builds.gitops_deployer import folder_in_repository, nearest_to
from pkgupdate.builds.located_data import (
    Located,
    embedded_documents,
    located_documents,
    moved_to,
    value_at_helm_key,
)
from pkgupdate.builds.team_files import TeamFiles
from pkgupdate.document.encoding import decode_lenient
from pkgupdate.references.fields import field_values, value_at_path
from pkgupdate.references.files import join_path

_PATCH_LISTS: Final = ("patches.*", "patchesStrategicMerge.*", "spec.patches.*")
_GENERATORS: Final = {"ConfigMap": "configMapGenerator", "Secret": "secretGenerator"}


class _Release(NamedTuple):
    """A HelmRelease, or a patch of one. name: that of the patch's target."""

    file: str
    data: Any
    name: Any

    @property
    def has_chart(self) -> bool:
        return bool(field_values(self.data, "spec.chart.spec.chart", "spec.chartRef"))

    @property
    def namespace(self) -> Any:
        return value_at_path(self.data, "metadata.namespace")


class FluxValues:
    """The HelmReleases of a repository. Source: the HelmRelease spec of fluxcd/helm-controller."""

    def __init__(self, files: TeamFiles) -> None:
        self._files = files

    def values_for(self, chart: str) -> Iterator[Any]:
        """Yield the maps of values that the chart in a folder gets."""
        for release in self._releases:
            specs = [spec for spec in self._chart_specs(release) if self._is_folder(*spec, chart)]
            if not specs:
                continue
            patches = list(self._patches_of(release))
            specs += ((p.file, value_at_path(p.data, "spec.chart.spec")) for p in patches)
            for version in (release, *patches):
                yield value_at_path(version.data, "spec.values")
                for reference in field_values(version.data, "spec.valuesFrom.*"):
                    yield from self._referenced(version, reference)
            for _, spec in specs:
                for name in field_values(spec, "valuesFiles.*", "valuesFile"):
                    yield from self._files.documents(folder_in_repository(name) or "")

    @cached_property
    def _releases(self) -> list[_Release]:
        releases = []
        for file, data in self._files.documents_with("HelmRelease"):
            documents = [(data, None)]
            for entry in field_values(data, *_PATCH_LISTS):
                patches = embedded_documents(value_at_path(entry, "patch") or entry)
                documents += ((patch, value_at_path(entry, "target.name")) for patch in patches)
            for document, target in documents:
                if value_at_path(document, "kind") == "HelmRelease":
                    name = target or value_at_path(document, "metadata.name")
                    releases.append(_Release(file, document, name))
        return releases

    def _chart_specs(self, release: _Release) -> Iterator[tuple[str, Any]]:
        """Yield what describes a release's chart, after its file."""
        yield release.file, value_at_path(release.data, "spec.chart.spec")
        if value_at_path(release.data, "spec.chartRef.kind") == "HelmChart":
            name = str(value_at_path(release.data, "spec.chartRef.name"))
            documents = self._files.documents_with("HelmChart", name)
            named = [(file, data) for file, data in documents if _is(data, "HelmChart", name)]
            for file, data in nearest_to(release.file, named, lambda pair: pair[0]):
                yield file, value_at_path(data, "spec")

    def _is_folder(self, file: str, spec: Any, chart: str) -> bool:
        path = value_at_path(spec, "chart")
        if not path or folder_in_repository(path) != chart:
            return False
        return self._files.is_own_flux_source(file, value_at_path(spec, "sourceRef"))

    def _patches_of(self, release: _Release) -> Iterator[_Release]:
        namesakes = [other for other in self._releases if other.name == release.name]
        complete = [other for other in namesakes if other.has_chart]
        for patch in namesakes:
            if not patch.has_chart and _belongs_to(release, complete, patch.file, patch.namespace):
                yield patch

    def _referenced(self, release: _Release, reference: Any) -> Iterator[Any]:
        """Yield the values of an entry of `valuesFrom`."""
        if target := value_at_path(reference, "targetPath"):
            yield value_at_helm_key(target, target)
            return
        kind, name = str(value_at_path(reference, "kind")), str(value_at_path(reference, "name"))
        key = str(value_at_path(reference, "valuesKey") or "values.yaml")
        users = [
            r for r in self._releases if name in field_values(r.data, "spec.valuesFrom.*.name")
        ]
        for file, data in self._files.documents_with(name):
            if not _belongs_to(release, users, file, value_at_path(data, "metadata.namespace")):
                continue
            if _is(data, kind, name):
                yield from _written_values(data, key)
            elif kind in _GENERATORS:
                for generator in field_values(data, f"{_GENERATORS[kind]}.*"):
                    if value_at_path(generator, "name") == name:
                        yield from self._generated_values(file, generator, key)

    def _generated_values(self, kustomization: str, generator: Any, key: str) -> Iterator[Any]:
        for source in map(str, field_values(generator, "files.*")):
            given_key, _, name = source.rpartition("=")
            if (given_key or posixpath.basename(name)) == key:
                yield from self._files.documents(join_path(posixpath.dirname(kustomization), name))


def _is(data: Any, kind: str, name: str) -> bool:
    return (value_at_path(data, "kind"), value_at_path(data, "metadata.name")) == (kind, name)


def _belongs_to(release: _Release, rivals: Sequence[_Release], file: str, namespace: Any) -> bool:
    """An overlay may set the namespace, so a different one only has a lower rank."""
    fitting = [rival for rival in rivals if not namespace or rival.namespace in (None, namespace)]
    nearest = nearest_to(file, fitting or rivals, lambda rival: rival.file)
    return any(rival is release for rival in nearest)


def _written_values(resource: Any, key: str) -> Iterator[Any]:
    for field in ("data", "stringData"):
        entries = resource.get(field)
        text = entries.get(key) if isinstance(entries, dict) else None
        is_encoded = field == "data" and resource["kind"] == "Secret"
        if not is_encoded:
            yield from embedded_documents(text)
        elif isinstance(text, Located):
            with suppress(ValueError):  # SOPS's ciphertext, or a placeholder
                decoded = decode_lenient(b64decode("".join(text.split()), validate=True))
                yield from moved_to(located_documents(text.file, decoded), text)
