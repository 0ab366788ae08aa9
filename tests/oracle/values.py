"""Parse texts with PyYAML and ruamel.yaml, independently of pkgupdate."""

from __future__ import annotations

import json
from collections.abc import Callable, Iterable
from typing import Any

import yaml
from ruamel.yaml import YAML


def meaning(documents: Iterable[Any]) -> str:
    """Data as a text: `1`, `1.0`, `true` and `"1"` differ, the order of keys does not matter."""
    return json.dumps(list(documents), sort_keys=True, ensure_ascii=False, default=repr)


def readings(text: str) -> list[str]:
    """What a text means to PyYAML, and to ruamel.yaml; errors count as a meaning."""

    def read(load: Callable[[str], Any]) -> str:
        try:
            return meaning(load(text))
        except Exception as error:
            return f"{type(error).__name__}: {error}"

    return [
        read(lambda text: yaml.load_all(text, yaml.CSafeLoader)),
        read(YAML(typ="safe", pure=True).load_all),
    ]
