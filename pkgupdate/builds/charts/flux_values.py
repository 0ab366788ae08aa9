"""Find the values of the HelmReleases whose chart is a folder of this repository.

Each cluster may have its own release of one name. A patch or a ConfigMap belongs to the nearest.
"""

import posixpath
from collections.abc import Iterator, Sequence
from functools import cached_property
from typing import Any, Final, NamedTuple

from pkgupdate.builds.charts.value_layers import Form, Layer, unknown_layer
from pkgupdate.builds.deployers.deployer import folder_in_repository, nearest_to
from pkgupdate.builds.search.located_data import embedded_documents
from pkgupdate.builds.search.team_files import TeamFiles
from pkgupdate.package.model.generators import GENERATOR_FIELDS
from pkgupdate.references.fields import field_values, value_at_path
from pkgupdate.references.files import join_path
from pkgupdate.references.index import Manifest

_PATCH_LISTS: Final = ("patches.*", "patchesStrategicMerge.*", "spec.patches.*")


class VersionWait(NamedTuple):
    """Flux packages a chart again only once that has a new version.

    file, field: where `reconcileStrategy` belongs. parent: that chart, if it is not the fork.
    ignores_metadata: Flux replaces the part of the version after a `+`.
    """

    file: str
    field: str = "chart.spec"
    ignores_metadata: bool = False
    parent: str = ""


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

    def layers_for(self, chart: str) -> Iterator[Layer]:
        """Yield the layers of all users of the chart in a folder, and of all their patches."""
        for release in self._releases:
            specs = self._specs_of_folder(release, chart)
            if not specs:
                continue
            patches = list(self._patches_of(release))
            specs += (value_at_path(patch.data, "spec.chart.spec") for patch in patches)
            for version in (release, *patches):
                yield Layer(Form.MAP, value_at_path(version.data, "spec.values"))
                for reference in field_values(version.data, "spec.valuesFrom.*"):
                    if target := value_at_path(reference, "targetPath"):
                        yield Layer(Form.SET, key=target)
                    else:
                        yield from self._referenced(version, reference)
            for spec in specs:
                yield from self._default_files(spec)

    def release_names(self, chart: str) -> set[str]:
        """Return the names of the releases and patches that have the chart in a folder."""
        return {str(r.name) for r in self._releases if self._specs_of_folder(r, chart)}

    def deployed_layers(
        self, written: Manifest, data: Any, chart: str, cluster: str, built: Sequence[Manifest]
    ) -> list[Layer] | None:
        """Return one release's layers, the weakest first; None if it has a different chart.

        data: the release after its patches. cluster: see `Route`. built: what is deployed with it.
        """
        specs = self._specs_of_folder(_Release(written.file, data, written.name), chart)
        if not specs:
            return None
        release = next(
            (r for r in self._releases if (r.file, r.name) == (written.file, written.name)),
            _Release(written.file, data, written.name),
        )
        namespace = value_at_path(data, "metadata.namespace")
        maps, single_values = [], []
        for reference in field_values(data, "spec.valuesFrom.*"):
            layer = self._deployed_reference(release, namespace, reference, cluster, built)
            if not (target := value_at_path(reference, "targetPath")):
                maps.append(layer)
                continue
            form = Form.SET_STRING if value_at_path(reference, "literal") else Form.SET
            if layer.form is Form.PATH:
                layer = layer._replace(content=self._files.text(layer.content), file=layer.content)
            single_values.append(layer._replace(form=form, key=target, is_target_path=True))
        inline = Layer(Form.MAP, value_at_path(data, "spec.values"))
        return [*self._default_files(specs[-1]), *maps, inline, *single_values]

    def version_wait(self, written: Manifest, data: Any, chart: str) -> VersionWait | None:
        """Return None if a release gets every commit of its chart. data: after its patches."""
        field = "spec" if value_at_path(data, "spec.chartRef") else "chart.spec"
        for file, spec in self._chart_specs(_Release(written.file, data, written.name)):
            follows_commits = value_at_path(spec, "reconcileStrategy") == "Revision"
            if self._is_folder(file, spec, chart) and not follows_commits:
                has_files = bool(field_values(spec, "valuesFile", "valuesFiles.*"))
                return VersionWait(file, field, has_files)
        return None

    def _specs_of_folder(self, release: _Release, chart: str) -> list[Any]:
        specs = self._chart_specs(release)
        return [spec for file, spec in specs if self._is_folder(file, spec, chart)]

    def _default_files(self, spec: Any) -> Iterator[Layer]:
        for name in field_values(spec, "valuesFile", "valuesFiles.*"):
            path = folder_in_repository(name) or ""
            if self._files.followed(path) or not value_at_path(spec, "ignoreMissingValuesFiles"):
                yield Layer(Form.PATH, path, is_default=True, is_literal=True)

    def _deployed_reference(
        self,
        release: _Release,
        namespace: Any,
        reference: Any,
        cluster: str,
        built: Sequence[Manifest],
    ) -> Layer:
        kind, name, key = _reference_parts(reference)
        unknown = unknown_layer(f"{kind} `{name}`")
        if kind != "ConfigMap":
            return unknown
        layers: list[Layer] = []
        for resource in built:
            is_named = (resource.kind, resource.name) == (kind, name)
            if is_named and _may_be_same(namespace, resource.namespace):
                layers += _written_values(resource.file, resource.data, key)
        if not layers:
            written = self._referenced(release, reference, namespace)
            layers = nearest_to(cluster, written, lambda layer: layer.file)
        return layers[0] if len(layers) == 1 else unknown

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

    def _referenced(
        self, release: _Release, reference: Any, namespace: Any = None
    ) -> Iterator[Layer]:
        """Yield what the files have for an entry of `valuesFrom`.

        namespace: leave out the objects that name a different one.
        """
        kind, name, key = _reference_parts(reference)
        users = [
            r for r in self._releases if name in field_values(r.data, "spec.valuesFrom.*.name")
        ]
        for file, data in self._files.documents_with(name):
            its_namespace = value_at_path(data, "metadata.namespace")
            if not _belongs_to(release, users, file, its_namespace):
                continue
            if _is(data, kind, name) and _may_be_same(namespace, its_namespace):
                yield from _written_values(file, data, key)
            elif kind in GENERATOR_FIELDS:
                for generator in field_values(data, f"{GENERATOR_FIELDS[kind]}.*"):
                    target = data.get("namespace") or value_at_path(generator, "namespace")
                    if value_at_path(generator, "name") == name and _may_be_same(namespace, target):
                        yield from _generated_values(file, generator, key)


def _reference_parts(reference: Any) -> tuple[str, str, str]:
    kind, name = str(value_at_path(reference, "kind")), str(value_at_path(reference, "name"))
    return kind, name, str(value_at_path(reference, "valuesKey") or "values.yaml")


def _generated_values(kustomization: str, generator: Any, key: str) -> Iterator[Layer]:
    for source in map(str, field_values(generator, "files.*")):
        given_key, _, name = source.rpartition("=")
        if (given_key or posixpath.basename(name)) == key:
            path = join_path(posixpath.dirname(kustomization), name)
            yield Layer(Form.PATH, path, file=kustomization)


def _is(data: Any, kind: str, name: str) -> bool:
    return (value_at_path(data, "kind"), value_at_path(data, "metadata.name")) == (kind, name)


def _may_be_same(namespace: Any, other: Any) -> bool:
    """Flux looks only in the release's namespace. An overlay may set one that is missing."""
    return not namespace or not other or namespace == other


def _belongs_to(release: _Release, rivals: Sequence[_Release], file: str, namespace: Any) -> bool:
    """An overlay may set the namespace, so a different one only has a lower rank."""
    fitting = [rival for rival in rivals if not namespace or rival.namespace in (None, namespace)]
    nearest = nearest_to(file, fitting or rivals, lambda rival: rival.file)
    return any(rival is release for rival in nearest)


def _written_values(file: str, resource: Any, key: str) -> Iterator[Layer]:
    for field in ("data", "stringData"):
        entries = resource.get(field)
        if isinstance(entries, dict) and key in entries:
            is_encoded = field == "data" and resource["kind"] == "Secret"
            yield Layer(Form.BASE64 if is_encoded else Form.YAML, entries[key], file=file)
