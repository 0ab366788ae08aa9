"""Read what a kustomization's `configMapGenerator` or `secretGenerator` entry makes."""

import posixpath
from collections.abc import Callable
from typing import Any, Final

from pkgupdate.references.fields import field_values
from pkgupdate.references.files import join_path
from pkgupdate.util.lines import plain_lines

GENERATOR_FIELDS: Final = {"ConfigMap": "configMapGenerator", "Secret": "secretGenerator"}


def generated_data(entry: Any, folder: str, read: Callable[[str], str]) -> dict[str, str]:
    """Return the keys and values, without the quotes and blank lines around a value.

    folder: that of the kustomization. read: returns a file's text; empty if it is missing.
    """
    assignments = [str(literal) for literal in field_values(entry, "literals.*")]
    for name in field_values(entry, "envs.*", "env"):
        text = read(join_path(folder, str(name))).removeprefix("\ufeff")
        lines = map(str.strip, plain_lines(text))
        assignments += (line for line in lines if not line.startswith("#"))
    data = {}
    for key, equals, value in (assignment.partition("=") for assignment in assignments):
        if equals:
            data[key] = value.strip("\"'")
    for source in field_values(entry, "files.*"):
        key, _, name = str(source).rpartition("=")
        data[key or posixpath.basename(name)] = read(join_path(folder, name)).strip()
    return data
