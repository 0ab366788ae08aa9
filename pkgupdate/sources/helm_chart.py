"""Read a chart archive: its metadata, its default values, and what its templates mention."""

import re
from collections.abc import Iterator
from contextlib import suppress
from functools import cached_property
from typing import Any, Final

import yaml

from pkgupdate import profiles
from pkgupdate.document.encoding import decode, decode_lenient
from pkgupdate.releases.notes_files import is_notes_name
from pkgupdate.sources.content import read_archive
from pkgupdate.sources.source import ChartDefaults
from pkgupdate.util.chart_metadata import chart_metadata

Keys = tuple[str, ...]
_PATH: Final = r"\$?\.Values((?:\.\w+)+)"
_WHOLE: Final = (
    rf"(?:toYaml|toJson|range [^}}]*:=) \(?{_PATH}",
    rf"{_PATH} \| (?:toYaml|toJson)",
    rf"with {_PATH} -?\}}\}}[^{{]*\{{\{{-? (?:tpl \()?toYaml \.[ )]",
)
"""The ways in which a template copies a map with all its keys."""
_ASKED = re.compile(r"""(?:APIVersions\.Has|apiVersions\.has" \(dict "version") +"([\w./-]+)\"""")
_ACTION = re.compile(r"\{\{(.*?)\}\}", re.DOTALL)
_COMMENT_OR_STRING = re.compile(r'/\*.*?\*/|"(?:[^"\\]|\\.)*"|`[^`]*`', re.DOTALL)
_COMPARISON = re.compile(r"(?<![\w.$])(?:eq|ne|has|contains|hasPrefix|hasSuffix) ")
_NOW = re.compile(r"(?<![\w.$])(?:now|ago)\b")


def calls_now(template: str) -> bool:
    """Return whether a template reads the clock."""
    actions = (_COMMENT_OR_STRING.sub("", action) for action in _ACTION.findall(template))
    return any(map(_NOW.search, actions))


def load_values(content: bytes) -> dict[Any, Any]:
    """Parse a values file, or return no values: helm itself reports invalid YAML."""
    merged: dict[Any, Any] = {}
    with suppress(yaml.YAMLError, ValueError, RecursionError):
        for data in yaml.load_all(content, yaml.CSafeLoader):
            merged |= data if isinstance(data, dict) else {}
    return merged


def leaf_values(data: Any, path: Keys = ()) -> Iterator[tuple[Keys, Any]]:
    """Yield every value that is not a map with entries. Helm replaces lists as a whole."""
    if isinstance(data, dict) and data:
        for key, value in data.items():
            yield from leaf_values(value, (*path, str(key)))
    elif path:
        yield path, data


def builtin_api_versions(kube_version: str) -> list[str]:
    """List the built-in APIs of a Kubernetes version, as `GROUP/VERSION` and with `/KIND`."""
    match = re.match(r"v?1\.(\d+)", kube_version)
    minor = int(match[1]) if match else -1
    found = (
        name
        for row in profiles.rows("served_apis", "served")[0]["apis"]
        if row.get("since", 0) <= minor < row.get("until", minor + 1)
        for name in (row["api"], *(f"{row['api']}/{kind}" for kind in row["kinds"].split()))
    )
    return list(dict.fromkeys(found))


def _full_path(subchart: Keys, path: str) -> Keys:
    """Return the keys of a path after `.Values`, as the top chart's values file has them."""
    keys = tuple(path.split(".")[1:])
    return keys if path.startswith(".global") else (*subchart, *keys)


class Chart:
    """A chart archive with its subcharts, whose values are below the subchart's name."""

    def __init__(self, archive: bytes, name: str) -> None:
        self.metadata: dict[Any, Any] = {}
        self.documents: dict[str, str] = {}
        self._defaults: list[tuple[Keys, bytes]] = []
        self._templates: list[tuple[Keys, str]] = []
        self._read_archive_files(archive, name, ())

    def _read_archive_files(self, archive: bytes, name: str, above: Keys) -> None:
        for path, state in read_archive(archive, name).items():
            steps, prefix = path.split("/")[1:], above
            while len(steps) > 2 and steps[0] == "charts":
                steps, prefix = steps[2:], (*prefix, steps[1])
            if steps == ["Chart.yaml"] and not prefix:
                self.metadata = chart_metadata(state.content)
            elif steps == ["values.yaml"]:
                self._defaults.append((prefix, state.content))
            elif steps[:1] == ["templates"] and steps[-1] != "NOTES.txt":
                self._templates.append((prefix, decode(state.content) or ""))
            elif len(steps) == 1 and not prefix and is_notes_name(steps[0]):
                self.documents[steps[0]] = decode_lenient(state.content)

    @cached_property
    def default_values(self) -> dict[Keys, Any]:
        """The default values. A parent chart overrides its subcharts."""
        files = sorted(self._defaults, key=lambda file: -len(file[0]))
        return dict(
            leaf for prefix, text in files for leaf in leaf_values(load_values(text), prefix)
        )

    @property
    def own_defaults(self) -> ChartDefaults:
        """Its metadata and values, without those of its subcharts."""
        content = next((content for prefix, content in self._defaults if not prefix), b"")
        return ChartDefaults(self.metadata, load_values(content))

    @property
    def source_texts(self) -> list[str]:
        """Its templates and default values."""
        defaults = [decode_lenient(content) for _, content in self._defaults]
        return [*defaults, *(text for _, text in self._templates)]

    def templates_read_value(self, keys: Keys) -> bool:
        """Return whether a template visibly reads a value. It may also do so through a variable."""
        exact, whole = self._used_value_paths
        return keys in exact or any(keys[:n] in whole for n in range(1, len(keys)))

    def constants_compared_with(self, keys: Keys) -> list[str]:
        """Return the strings that templates visibly compare with a value, as `eq` does."""
        constants = []
        for prefix, action in self._comparisons:
            if any(_full_path(prefix, path) == keys for path in re.findall(_PATH, action)):
                constants += re.findall(r'"([^"\\]*)"', action)
        return [constant for constant in dict.fromkeys(constants) if constant]

    @cached_property
    def _comparisons(self) -> list[tuple[Keys, str]]:
        comparisons = []
        for prefix, text in self._templates:
            comparisons += [(prefix, a) for a in _ACTION.findall(text) if _COMPARISON.search(a)]
        return comparisons

    @cached_property
    def _used_value_paths(self) -> tuple[set[Keys], set[Keys]]:
        def find_value_paths(*patterns: str) -> set[Keys]:
            return {
                _full_path(prefix, path)
                for prefix, text in self._templates
                for pattern in patterns
                for path in re.findall(pattern, text)
            }

        return find_value_paths(_PATH), find_value_paths(*_WHOLE)

    @property
    def queried_api_versions(self) -> list[str]:
        """The APIs that templates look up in `.Capabilities.APIVersions`."""
        return sorted({api for _, text in self._templates for api in _ASKED.findall(text)})

    @property
    def reads_clock(self) -> bool:
        """Whether its output may have the time of rendering. `tpl` makes values templates too."""
        values = (decode_lenient(content) for _, content in self._defaults)
        return any(map(calls_now, (*(text for _, text in self._templates), *values)))

    @property
    def distinguishes_upgrades(self) -> bool:
        """Whether a template asks if the release is being installed or upgraded."""
        return any("IsUpgrade" in text or "IsInstall" in text for _, text in self._templates)
