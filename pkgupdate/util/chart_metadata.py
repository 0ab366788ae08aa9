"""Read what a chart says about itself, in its `Chart.yaml` or in the name of its archive."""

import posixpath
from typing import Any, Final

from pkgupdate.util.regex import regex

_ARCHIVE: Final = regex(r"(?P<name>.+?)-(?P<version>v?\d+\.\d.*)\.tgz")


def chart_metadata(content: bytes) -> dict[str, Any]:
    """Return its fields, with each scalar as it is written; none if it is broken, as Helm reports.

    >>> chart_metadata(b"{name: web, version: 1.10}")
    {'name': 'web', 'version': '1.10'}
    >>> chart_metadata(b"name: [")
    {}
    """
    import yaml  # most commands meet no chart

    try:
        metadata = next(yaml.load_all(content, yaml.CBaseLoader), None)
    except yaml.YAMLError, RecursionError:
        return {}
    return metadata if isinstance(metadata, dict) else {}


def chart_field(content: bytes, key: str) -> str:
    """Return a scalar field, such as `name` or `version`; empty if there is none."""
    value = chart_metadata(content).get(key)
    return value if isinstance(value, str) else ""


def archived_chart(path: str) -> tuple[str, str]:
    """Return the name and the version in an archive's file name; empty for any other file."""
    archive = _ARCHIVE.fullmatch(posixpath.basename(path))
    return (archive["name"], archive["version"]) if archive else ("", "")
