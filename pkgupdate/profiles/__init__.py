"""Domain knowledge as data: field names and paths of Kubernetes, kustomize, kpt, Helm and others.

Each TOML file in this folder covers one subject and is read on first use. A file holds arrays of
tables. Every row has a `source`, which names the API or tool that defines its fields.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from functools import cache
from pathlib import Path
from typing import Any, TypeAlias

Row: TypeAlias = Mapping[str, Any]


@cache
def load(subject: str) -> Mapping[str, Sequence[Row]]:
    """Return the tables of `subject.toml`."""
    import tomllib  # commands that merge nothing need no profile

    file = str(Path(__file__).with_name(f"{subject}.toml"))
    # The loader also reads from a zipapp, and is cheaper to use than importlib.resources.
    return tomllib.loads(__loader__.get_data(file).decode())  # type: ignore[name-defined]


def rows(subject: str, table: str) -> Sequence[Row]:
    """Return the rows of `[[table]]` in `subject.toml`, in file order."""
    return load(subject)[table]


@cache
def names(subject: str, table: str) -> tuple[str, ...]:
    """Return the `names` of all rows of a table, in file order."""
    return tuple(name for row in rows(subject, table) for name in row["names"])
