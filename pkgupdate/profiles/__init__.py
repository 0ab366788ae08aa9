"""Domain knowledge as data: field names and paths of Kubernetes, kustomize, kpt, Helm and others.

Each TOML file in this folder covers one subject and is read on first use. A file holds arrays of
tables. Every row has a `source`, which names the API or tool that defines its fields.
"""

from collections.abc import Iterator, Mapping, Sequence
from functools import cache
from pathlib import Path
from typing import Any

type Row = Mapping[str, Any]


class _Tables(Mapping[str, Sequence[Row]]):
    """The tables of a file. Each is parsed on first use, since an update needs few of them."""

    def __init__(self, text: str) -> None:
        import tomllib  # commands that merge nothing need no profile

        self._parse = tomllib.loads
        head, *table_rows = f"\n{text}".split("\n[[")
        has_values = any(line and not line.startswith("#") for line in head.split("\n"))
        self._parsed: dict[str, Sequence[Row]] = self._parse(head) if has_values else {}
        self._texts = dict.fromkeys(self._parsed, "")
        for row in table_rows:
            table = row.partition("]]")[0]
            self._texts[table] = f"{self._texts.get(table, '')}\n[[{row}"

    def __getitem__(self, table: str) -> Sequence[Row]:
        if table not in self._parsed:
            self._parsed[table] = self._parse(self._texts[table])[table]
        return self._parsed[table]

    def __iter__(self) -> Iterator[str]:
        return iter(self._texts)

    def __len__(self) -> int:
        return len(self._texts)


@cache
def load(subject: str) -> Mapping[str, Sequence[Row]]:
    """Return the tables of `subject.toml`."""
    return _Tables(_read(f"{subject}.toml"))


@cache
def generated_rows(subject: str) -> Sequence[Row]:
    """Return the rows of `subject.json`, which a script in `tools/` writes."""
    import json

    return tuple(json.loads(_read(f"{subject}.json")))


def _read(name: str) -> str:
    return Path(__file__).with_name(name).read_text("utf-8")


def rows(subject: str, table: str) -> Sequence[Row]:
    """Return the rows of `[[table]]` in `subject.toml`, in file order."""
    return load(subject)[table]


@cache
def names(subject: str, table: str) -> tuple[str, ...]:
    """Return the `names` of all rows of a table, in file order."""
    return tuple(name for row in rows(subject, table) for name in row["names"])
