"""The dates in a chart repository's index."""

import pytest

from pkgupdate.sources.helm_index import creation_times

INDEX = b"""\
entries:
  urn:
  - {version: 1.0.0, created: "2020-01-02T03:04:05.123456789Z"}
  - {version: 1.0.1, created: 2020-01-02T04:04:05+01:00}
  - {version: 1.0.2, created: "0001-01-01T00:00:00Z"}
  - {version: 1.0.3}
  other: [{version: 2.0.0, created: "2020-01-02T03:04:05Z"}]
"""


def test_only_real_dates_of_the_chart_count():
    assert creation_times(INDEX, "urn") == {"1.0.0": 1577934245, "1.0.1": 1577934245}


@pytest.mark.parametrize("index", [b"", b"[", b"entries: 3", b"entries: {urn: [3]}"])
def test_a_broken_index_has_no_dates(index):
    assert creation_times(index, "urn") == {}
