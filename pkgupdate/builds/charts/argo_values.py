"""Find the values of the Argo CD Applications whose chart is a folder of this repository.

Source: `docs/user-guide/helm.md` of Argo CD.
"""

import posixpath
from collections.abc import Iterator, Sequence
from fnmatch import fnmatchcase
from typing import Any, Final, NamedTuple

from pkgupdate.builds.charts.value_layers import Form, Layer, unknown_layer
from pkgupdate.builds.deployers.argo import SOURCE_FILE, all_sources_of, sources_of
from pkgupdate.builds.deployers.argo_generators import generated_applications, has_open_parameter
from pkgupdate.builds.deployers.deployer import (
    SOURCE_REFERENCE,
    folder_in_repository,
    values_file_pattern,
)
from pkgupdate.builds.search.team_files import TeamFiles
from pkgupdate.package.model.sources import path_in
from pkgupdate.references.fields import field_values, value_at_path

ARGO_API: Final = "argoproj.io/v1alpha1"


class ChartSource(NamedTuple):
    """The source of an Application that is a chart. is_certain: no generator may change it."""

    application: Any
    source: Any
    is_certain: bool


class ArgoValues:
    """The Applications and ApplicationSets of a repository."""

    def __init__(self, files: TeamFiles) -> None:
        self._files = files

    def layers_for(self, chart: str) -> Iterator[Layer]:
        """Yield the layers of all users of the chart in a folder, as their files have them."""
        for _, data in self._files.documents_with(ARGO_API, "helm"):
            for source in self.sources(data, chart):
                if folder_in_repository(source.source["path"]) == chart:
                    yield from self.layers(source, chart)

    def has_user(self, chart: str) -> bool:
        """Return whether a source has the chart's path, and not only a pattern that fits it."""
        for _, data in self._files.documents_with(ARGO_API):
            paths = (used.source["path"] for used in self.sources(data, chart))
            if chart in map(folder_in_repository, paths):
                return True
        return False

    def sources(self, resource: Any, chart: str) -> Iterator[ChartSource]:
        """Yield the sources of an Application, or of those of a set, that may be the chart."""
        for application, is_certain in self._applications(resource):
            for source in sources_of(application):
                path, url = value_at_path(source, "path"), value_at_path(source, "repoURL")
                folder = folder_in_repository(path) if path else None
                if folder is None or not self._files.is_own_url(url):
                    continue
                if folder == chart or _matches(chart, folder):
                    yield ChartSource(application, source, is_certain and folder == chart)

    def _applications(self, resource: Any) -> Iterator[tuple[Any, bool]]:
        kind = value_at_path(resource, "kind")
        if kind == "Application":
            yield resource, True
        elif kind == "ApplicationSet":
            spec = resource.get("spec")
            is_patched = bool(value_at_path(spec, "templatePatch"))
            for application, parameters in generated_applications(spec, self._files.paths):
                yield application, not (is_patched or parameters.is_guess)

    def layers(self, used: ChartSource, chart: str) -> Iterator[Layer]:
        """Yield the layers of one source, the weakest first."""
        helm = value_at_path(used.source, "helm")
        for name in map(str, field_values(helm, "valueFiles.*")):
            yield from self._of_files(name, chart, all_sources_of(used.application), helm)
        # Argo CD ignores `values` if there is a `valuesObject`.
        if inline := value_at_path(helm, "valuesObject"):
            yield Layer(Form.MAP, inline)
        else:
            yield Layer(Form.YAML, value_at_path(helm, "values"))
        for parameter in field_values(helm, "parameters.*"):
            form = Form.SET_STRING if value_at_path(parameter, "forceString") else Form.SET
            value = value_at_path(parameter, "value")
            yield Layer(
                form, "" if value is None else value, value_at_path(parameter, "name") or ""
            )
        for name in field_values(helm, "fileParameters.*.name"):
            yield Layer(Form.SET, key=name, unknown="`fileParameters`")
        if not used.is_certain:
            yield unknown_layer("what its generator sets")
        if value_at_path(used.source, "plugin") is not None:
            yield unknown_layer("its plugin")
        if any(path.startswith(path_in(chart, SOURCE_FILE)) for path in self._files.paths):
            yield unknown_layer(f"`{SOURCE_FILE}.yaml`")

    def _of_files(
        self, name: str, chart: str, sources: Sequence[Any], helm: Any
    ) -> Iterator[Layer]:
        elsewhere = (s for s in sources if not self._files.is_own_url(value_at_path(s, "repoURL")))
        foreign_refs = [value_at_path(source, "ref") for source in elsewhere]
        reference, pattern = SOURCE_REFERENCE.match(name), values_file_pattern(name, chart)
        if not pattern or "://" in name or (reference and reference[1] in foreign_refs):
            # An address may have a token.
            yield unknown_layer(f"`{posixpath.basename(name.partition('?')[0])}`")
            return
        paths = [path for path in self._files.paths if _matches(path, pattern)]
        # A parameter stands for one of the files, whereas a glob means them all.
        is_open = has_open_parameter(name) or "$" in SOURCE_REFERENCE.sub("", name, 1)
        is_missing = not paths and not value_at_path(helm, "ignoreMissingValueFiles")
        unknown = f"`{name}`" if is_open or is_missing or "**" in name else ""
        yield from (Layer(Form.PATH, path, unknown=unknown, is_literal=True) for path in paths)
        if unknown and not paths:
            yield unknown_layer(unknown)


def _matches(path: str, pattern: str) -> bool:
    """A parameter that stood for several folders would match other charts, and their values."""
    return path.count("/") == pattern.count("/") and fnmatchcase(path, pattern)
