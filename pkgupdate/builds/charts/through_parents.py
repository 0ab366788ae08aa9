"""Derive what a subchart gets from what its parent gets. `mail` has the subchart `relay`:

    `mail/values.yaml`           the HelmRelease of `mail`     `relay` gets
    relay: {port: 25, tls: no}   relay: {port: 587}            port: 587, tls: no
    global: {zone: a}            -                             global: {zone: a}
    -                            relay: {enabled: false}       nothing, if that is its `condition`

The subchart is rendered alone, since the parent may need downloads.
"""

import posixpath
from collections.abc import Iterator
from typing import TYPE_CHECKING, Any, Final

from pkgupdate.builds.charts.copy import ChartCopy
from pkgupdate.builds.charts.users import ChartUser, Release, ValueSource
from pkgupdate.builds.charts.value_layers import (
    Form,
    Layer,
    MergedValues,
    merged_maps,
    value_at_keys,
)
from pkgupdate.package.model.sources import is_below, path_in
from pkgupdate.references.fields import field_values
from pkgupdate.references.files import relative_path
from pkgupdate.util.file_names import VALUES_FILE, YAML_SUFFIXES

if TYPE_CHECKING:
    from pkgupdate.builds.search.chart_parents import Parent
    from pkgupdate.builds.search.team_files import TeamFiles

GLOBAL: Final = "global"


def values_in_file(files: TeamFiles, path: str) -> MergedValues:
    """Read a file as Helm does. One that does not exist gives no values."""
    layers = [Layer(Form.PATH, path, is_literal=True)] if files.followed(path) else []
    return MergedValues(layers, files, lambda text: False)


def other_values_files(files: TeamFiles, chart: str) -> Iterator[str]:
    """Yield the files such as `values-prod.yaml` in a chart's folder."""
    for path in files.paths:
        folder, name = posixpath.split(path)
        is_values = name.startswith("values") and name.endswith(YAML_SUFFIXES)
        if folder == chart and is_values and name != VALUES_FILE:
            yield path


class Inclusion:
    """A parent, and the folder of the subchart to which it passes values."""

    def __init__(self, files: TeamFiles, parent: Parent, subchart: str) -> None:
        self._files, self._parent, self._subchart = files, parent, subchart
        self._file = path_in(parent.folder, VALUES_FILE)
        self._defaults = values_in_file(files, self._file)
        self._unknown = (*self._defaults.unknown, *self._unrendered_templates())

    def user_of_subchart(self, user: ChartUser) -> ChartUser | None:
        """Return a user of the parent as one of the subchart; None if it switches that off."""
        parent, defaults = self._parent, user.release.defaults
        unknown, inputs = user.unknown, user.inputs
        sources = list(user.value_sources)
        if defaults is None:
            defaults = self._defaults.values
            inputs |= self._defaults.paths
            sources.append(ValueSource(self._file, f"`{self._file}`", defaults))
        given = merged_maps(defaults, user.values)
        # A value that is not known here may switch on what the parent leaves off.
        if self._is_switched_off(given if user.has_all_values else user.values):
            return None
        wait = user.version_wait
        if wait and not wait.parent:
            wait = wait._replace(parent=parent.folder or ".")
        return user._replace(
            release=self._release_of_subchart(user.release, given),
            unknown=(*unknown, *self._unknown),
            has_all_keys=user.has_all_keys and not self._unknown,
            inputs=inputs,
            sources=tuple(s._replace(prefix=(*s.prefix, parent.key)) for s in sources),
            version_wait=wait,
        )

    def _release_of_subchart(self, release: Release, given: dict[str, Any]) -> Release:
        key = self._parent.key
        values = given[key] if isinstance(given.get(key), dict) else {}
        if isinstance(given.get(GLOBAL), dict):
            values = merged_maps(values, {GLOBAL: given[GLOBAL]})
        open_values = []
        for value in release.open_values:
            if value.steps[0] == GLOBAL:
                open_values.append(value)
            elif value.steps[0] == key and len(value.steps) > 1:
                open_values.append(value._replace(steps=value.steps[1:]))
        integers = (text for text in release.integers if text.startswith((f"{key}.", f"{GLOBAL}.")))
        return release._replace(
            values=values,
            defaults=None,
            integers=tuple(text.removeprefix(f"{key}.") for text in integers),
            open_values=tuple(open_values),
        )

    def _is_switched_off(self, values: dict[str, Any]) -> bool:
        """Follow Helm: the first condition that has a boolean decides, and else any tag."""
        entry = self._parent.entry
        for path in filter(None, map(str.strip, str(entry.get("condition", "")).split(","))):
            if isinstance(switch := value_at_keys(values, path.split(".")), bool):
                return not switch
        tags = [value_at_keys(values, ["tags", str(tag)]) for tag in field_values(entry, "tags.*")]
        return False in tags and True not in tags

    def _unrendered_templates(self) -> Iterator[str]:
        """A parent's templates may call or replace the subchart's helpers, or read its values."""
        parent, subchart = map(self._templates_of, (self._parent.folder, self._subchart))
        key = self._parent.key
        words = (".Subcharts", f".Values.{key}.", f'.Values "{key}"')
        helpers = (f'"{name}"' for name in subchart.helper_names)
        if parent.templates and any(map(parent.mentions, (*words, *helpers))):
            yield f"the templates of `{self._parent.folder or '.'}`, which use this chart"

    def _templates_of(self, chart: str) -> ChartCopy:
        folder = path_in(chart, "templates")
        names = (relative_path(path, chart) for path in self._files.paths if is_below(path, folder))
        return ChartCopy(chart, names, self._files.update.after)
