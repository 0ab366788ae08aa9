"""A package full of secret values, and a search for them in output."""

import yaml

from tests.security.hostile_repo import KPTFILE
from tests.security.secret_spellings import secret_files

PEARLS = {"original": "pearlone", "upstream": "pearltwo", "local": "pearlown"}


def leaks(shown: str) -> list[str]:
    """The lines that hold a secret value, plain or in base64."""
    hidden = ("pearl", "cGVhcm", "BlYXJs", "wZWFyb")
    return [line[:200] for line in shown.splitlines() if any(text in line for text in hidden)]


def package(side: str) -> dict[str, str]:
    files = secret_files(PEARLS[side])
    functions = [
        {"image": "f:1", "configMap": {"secret": files["one-line.json"]}},
        {"exec": f"curl https://user:{PEARLS['original']}@example.com", "configMap": {"a": side}},
    ]
    pipeline = yaml.safe_dump({"pipeline": {"mutators": functions}})
    return {"Kptfile": KPTFILE + pipeline, **files}
