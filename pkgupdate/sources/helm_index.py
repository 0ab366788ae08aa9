"""Read the dates in a chart repository's `index.yaml`, which no helm command prints."""

from __future__ import annotations

from contextlib import suppress
from datetime import datetime

from pkgupdate.sources.helm_chart import load_values


def creation_times(index: bytes, chart: str) -> dict[str, int]:
    """Return the Unix time of each version of a chart that has one."""
    charts = load_values(index).get("entries")
    entries = charts.get(chart) if isinstance(charts, dict) else None
    times = {}
    for entry in entries if isinstance(entries, list) else ():
        with suppress(KeyError, TypeError, ValueError):
            seconds = int(datetime.fromisoformat(str(entry["created"])).timestamp())
            if seconds > 0:  # Go writes a missing time as the year 1
                times[str(entry["version"])] = seconds
    return times
