"""Validate the program's JSON output against its published schemas."""

import json
from importlib.resources import files
from typing import Any

import jsonschema

SCHEMAS = {
    path.name.removesuffix(".json"): json.loads(path.read_text())
    for path in files("pkgupdate.report.schemas").iterdir()
    if path.name.endswith(".json")
}


def validated_json(text: str) -> dict[str, Any]:
    """Parse JSON output and validate it against its schema."""
    data: dict[str, Any] = json.loads(text)
    jsonschema.Draft202012Validator(SCHEMAS[data["kind"]]).validate(data)
    return data
