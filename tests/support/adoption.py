"""Resources that are long enough to be recognized in a copy."""

from pathlib import Path

import yaml

from tests.support.forks import config_map


def resource(name, **data):
    return config_map(name, **{f"{name}{n}": f"text{n}" for n in range(12)} | data)


def annotations():
    found = yaml.safe_load(Path("p/Kptfile").read_text())["metadata"]["annotations"]
    return {key.removeprefix("pkgupdate.dev/"): value for key, value in found.items()}
