"""Parse texts with PyYAML and ruamel.yaml, independently of pkgupdate."""

import json
from collections.abc import Callable, Iterable
from typing import Any

import yaml
from ruamel.yaml import YAML


def meaning(documents: Iterable[Any]) -> str:
    """Serialize data so that `1`, `1.0`, `true` and `"1"` differ and key order is ignored."""
    return json.dumps(list(documents), sort_keys=True, ensure_ascii=False, default=repr)


def readings(text: str) -> list[str]:
    """Parse a text with PyYAML and with ruamel.yaml; an error counts as a result."""

    def read(load: Callable[[str], Any]) -> str:
        try:
            return meaning(load(text))
        except Exception as error:
            return f"{type(error).__name__}: {error}"

    return [
        read(lambda text: yaml.load_all(text, yaml.CSafeLoader)),
        read(YAML(typ="safe", pure=True).load_all),
    ]
