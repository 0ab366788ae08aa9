"""Importing this module loads every detector. See `util/preload.py`."""

from pkgupdate.package.checks.registry import CHECKS

for _probes in CHECKS.values():
    for _probe in _probes:
        _probe.load()
