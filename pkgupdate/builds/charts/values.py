"""Find the values that the team's YAML gives to a chart in the repository. Helm does not run.

the chart's user      its values
a HelmRelease         `values`, also in a patch; `valuesFiles`; the objects in `valuesFrom`
a `helmCharts` entry  `valuesInline`, `valuesFile`, `additionalValuesFiles`
an Application(Set)   `values`, `valuesObject`, `parameters` and `valueFiles` under `helm`
a parent chart        its values files and its own users' values, under this chart's name
"""

import posixpath
from collections.abc import Iterator, Sequence
from typing import Any, NamedTuple

from pkgupdate.builds.charts.argo_values import ArgoValues
from pkgupdate.builds.charts.flux_values import FluxValues
from pkgupdate.builds.charts.value_layers import Form, Layer, located_maps
from pkgupdate.builds.search.located_data import Located
from pkgupdate.builds.search.team_files import TeamFiles
from pkgupdate.package.checks.helm_values import (
    Keys,
    condition_keys,
    keys_used_in,
)
from pkgupdate.package.model.file_types import is_kustomization
from pkgupdate.package.model.kustomization import Kustomization, local_charts
from pkgupdate.package.model.sources import is_below, path_in
from pkgupdate.references.fields import field_values, value_at_path
from pkgupdate.references.files import join_path
from pkgupdate.util.file_names import YAML_SUFFIXES


class GivenValue(NamedTuple):
    """A value that a chart gets. place: its key in the team's file."""

    keys: Keys
    place: Located


class ChartValues:
    """The users of the charts in a repository."""

    def __init__(self, files: TeamFiles) -> None:
        self._files, self._flux, self._argo = files, FluxValues(files), ArgoValues(files)

    def given_to(self, chart: str, subcharts: Sequence[str] = ()) -> Iterator[GivenValue]:
        """Yield each value for the chart in a folder. subcharts: those that led to this one."""
        layers = (
            *self._flux.layers_for(chart),
            *self._of_kustomizations(chart),
            *self._argo.layers_for(chart),
        )
        for layer in layers:
            for values in located_maps(layer, self._files):
                yield from _leaves(values)
        for parent in self._files.charts.parents_of(chart):
            if parent.folder not in subcharts:
                yield from self._of_parent(parent.folder, parent.key, (chart, *subcharts))

    def indirect_users(self, chart: str) -> Iterator[str]:
        """Describe the `helmCharts` entries that use a chart."""
        files = dict.fromkeys(layer.file for layer in self._of_kustomizations(chart))
        yield from (f"`helmCharts` in `{file}`" for file in files)

    def has_user(self, chart: str) -> bool:
        """Return whether `given_to` searches any user. A parent chart only passes values on."""
        above = (chain[-1].folder for chain in self._files.charts.chains_above(chart))
        return any(map(self._is_installed, (chart, *above)))

    def _is_installed(self, chart: str) -> bool:
        if self._flux.release_names(chart) or self._argo.has_user(chart):
            return True
        return any(self._of_kustomizations(chart))

    def _of_kustomizations(self, chart: str) -> Iterator[Layer]:
        for file, data in self._files.documents_with("helmCharts"):
            kustomization = Kustomization(file, data)
            for folder, entry in local_charts(kustomization):
                if folder != chart or not is_kustomization(file):
                    continue
                yield Layer(Form.MAP, value_at_path(entry, "valuesInline"), file=file)
                for name in field_values(entry, "valuesFile", "additionalValuesFiles.*"):
                    yield Layer(Form.PATH, join_path(kustomization.folder, str(name)), file=file)

    def _of_parent(self, parent: str, name: str, subcharts: Sequence[str]) -> Iterator[GivenValue]:
        given = list(self.given_to(parent, subcharts))
        for path in self._files.paths:
            folder, file = posixpath.split(path)
            if folder == parent and "values" in file and file.endswith(YAML_SUFFIXES):
                given += (leaf for data in self._files.documents(path) for leaf in _leaves(data))
        own_keys = self._keys_read_by(parent)
        for keys, place in given:
            is_read_by_parent = any(keys[: len(own)] == own for own in own_keys)
            if keys[0] == name and len(keys) > 1 and not is_read_by_parent:
                yield GivenValue(keys[1:], place)

    def _keys_read_by(self, chart: str) -> set[Keys]:
        """A parent's templates and conditions can read the values of its subcharts."""
        keys: set[Keys] = set()
        for path in self._files.paths:
            if is_below(path, path_in(chart, "templates")):
                keys |= keys_used_in(self._files.text(path))
        for _, dependency in self._files.charts.dependencies_of(chart):
            keys |= condition_keys(dependency)
        return keys


def _leaves(values: Any, keys: Keys = ()) -> Iterator[GivenValue]:
    """A null only deletes a default, so it loses nothing."""
    if not isinstance(values, dict):
        return
    for key, value in values.items():
        if isinstance(value, dict) and value:
            yield from _leaves(value, (*keys, str(key)))
        elif isinstance(key, Located) and value is not None:
            yield GivenValue((*keys, str(key)), key)
