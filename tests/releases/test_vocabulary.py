"""Every phrase of the table has an example, which it decides."""

import re

import pytest

from pkgupdate import profiles
from pkgupdate.releases.vocabulary import expanded, says

TABLES = {name: rows for name, rows in profiles.load("release_notes").items() if name != "term"}
ROWS = [(meaning, row) for meaning, rows in TABLES.items() for row in rows]


def matches(pattern, text):
    return bool(re.search(expanded(pattern), text, re.IGNORECASE))


@pytest.mark.integration
@pytest.mark.parametrize(("meaning", "row"), ROWS, ids=[row["example"] for _, row in ROWS])
def test_a_phrase_decides_its_example(meaning, row):
    example = row["example"]
    assert matches(row.get("pattern") or row["except"], example)
    assert any(
        matches(other["pattern"], example) for other in TABLES[meaning] if "pattern" in other
    )
    assert says(meaning, example) == ("pattern" in row)
