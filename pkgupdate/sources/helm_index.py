"""Read a chart repository's `index.yaml`, whose dates and digests no helm command prints.

An index may have tens of megabytes, nearly all of it descriptions. Reading the parser's events
instead of building the document is several times faster, and needs little memory.
"""

import json
from collections import defaultdict
from collections.abc import Iterator, Mapping
from typing import Final, NamedTuple

import yaml

from pkgupdate.errors import UpstreamError
from pkgupdate.util.durations import unix_time

_ENTRY_DEPTH: Final = 4
"""An entry is a map in the list of a chart, in the map `entries`, in the document."""
CHANGES: Final = "artifacthub.io/changes"


class IndexEntry(NamedTuple):
    """One version of a chart.

    created: Unix time; 0 if it is unknown. digest: of the archive. changes: that annotation.
    """

    created: int
    digest: str
    is_deprecated: bool
    app_version: str = ""
    changes: str = ""


ChartVersions = Mapping[str, IndexEntry]


def read_index(index: bytes) -> Mapping[str, ChartVersions]:
    """Return the versions of each chart. Raises UpstreamError, since a part would hide updates."""
    charts: dict[str, dict[str, IndexEntry]] = defaultdict(dict)
    try:
        for chart, fields in _json_entries(index) or _yaml_entries(index):
            if version := fields.get("version"):
                created = unix_time(fields.get("created", ""))
                is_deprecated = fields.get("deprecated") == "true"
                digest, app_version = fields.get("digest", ""), fields.get("appVersion", "")
                charts[chart][version] = IndexEntry(
                    created, digest, is_deprecated, app_version, fields.get(CHANGES, "")
                )
    except yaml.YAMLError as error:
        raise UpstreamError(
            "source-failed",
            "the chart repository's index is not valid YAML",
            why=str(getattr(error, "problem", "") or ""),
            hint="report this to the owner of the repository",
        ) from None
    return dict(charts)


def _json_entries(index: bytes) -> list[tuple[str, dict[str, str]]]:
    """helm also accepts JSON, where an emoji may be two escapes that a YAML parser refuses."""
    if not index.lstrip().startswith(b"{"):
        return []
    try:
        charts = json.loads(index)["entries"].items()
        return [
            (chart, _scalars(entry)) for chart, listed in charts for entry in listed or () if entry
        ]
    except ValueError, LookupError, AttributeError, TypeError, RecursionError:
        return []  # it may be YAML in flow style


def _scalars(entry: Mapping[str, object]) -> dict[str, str]:
    texts = {key: value for key, value in entry.items() if isinstance(value, str)}
    annotations = entry.get("annotations")
    if isinstance(annotations, dict) and isinstance(annotations.get(CHANGES), str):
        texts[CHANGES] = annotations[CHANGES]
    return texts | {key: "true" for key, value in entry.items() if value is True}


def _yaml_entries(index: bytes) -> Iterator[tuple[str, dict[str, str]]]:
    """Yield the chart's name and the scalar fields of each entry, with its list of changes."""
    path: list[str] = []  # the key of each open collection
    is_map = [False]
    key: str | None = None
    fields: dict[str, str] = {}
    anchors: dict[str | None, str] = {}  # None: the last scalar without an anchor
    for event in yaml.parse(index, yaml.CSafeLoader):
        if isinstance(event, yaml.CollectionStartEvent):
            path.append(key or "")
            is_map.append(isinstance(event, yaml.MappingStartEvent))
            key = None
        elif isinstance(event, yaml.CollectionEndEvent):
            if len(path) == _ENTRY_DEPTH:
                if path[1] == "entries":
                    yield path[2], fields
                fields = {}
            path.pop()
            is_map.pop()
        elif isinstance(event, yaml.NodeEvent):
            if isinstance(event, yaml.ScalarEvent):
                anchors[event.anchor] = event.value
            text = anchors.get(event.anchor, "")
            if key is None:
                key = text if is_map[-1] else None
                continue
            if len(path) == _ENTRY_DEPTH or key == CHANGES:
                fields[key] = text
            key = None
