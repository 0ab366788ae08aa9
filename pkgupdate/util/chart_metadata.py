"""Read a chart's `Chart.yaml`."""

from typing import Any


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
