"""Reading a chart repository's index."""

import json
import random

import pytest
import yaml

from pkgupdate.errors import UpstreamError
from pkgupdate.sources.helm_index import IndexEntry, read_index

INDEX = b"""\
entries:
  urn:
  - {version: 1.0.0, created: &t "2020-01-02T03:04:05.123456789Z", digest: ab}
  - {version: 1.0.1, created: 2020-01-02T04:04:05+01:00, deprecated: true}
  - {version: 1.0.2, created: "0001-01-01T00:00:00Z"}
  - {version: 1.10, created: *t, dependencies: [{version: 9.0.0}]}
  other: [{version: 2.0.0}]
serverInfo: {urn: [{version: 3.0.0}]}
"""


def test_each_chart_has_its_own_versions():
    assert read_index(INDEX) == {
        "urn": {
            "1.0.0": IndexEntry(1577934245, "ab", False),
            "1.0.1": IndexEntry(1577934245, "", True),
            "1.0.2": IndexEntry(0, "", False),
            "1.10": IndexEntry(1577934245, "", False),
        },
        "other": {"2.0.0": IndexEntry(0, "", False)},
    }


@pytest.mark.parametrize("index", [b"", b"entries: 3", b"entries: {urn: [3]}", b"[[[[a]]]]"])
def test_a_broken_index_has_no_charts(index):
    assert read_index(index) == {}


def test_an_index_that_cannot_be_read_to_its_end_is_refused():
    with pytest.raises(UpstreamError, match="not valid YAML"):
        read_index(INDEX + b"[")


@pytest.mark.parametrize("is_escaped", [True, False])
def test_json_that_is_not_valid_yaml_is_read(is_escaped):
    entry = {"description": "\U0001f680\x9d", "version": "1.0.0", "deprecated": True}
    index = json.dumps({"entries": {"urn": [entry, None], "pot": None}}, ensure_ascii=is_escaped)
    assert read_index(index.encode()) == {"urn": {"1.0.0": IndexEntry(0, "", True)}}


@pytest.mark.integration
@pytest.mark.parametrize("seed", range(20))
def test_the_events_give_what_the_whole_document_has(seed):
    rng = random.Random(seed)

    def noise(depth):
        size = rng.randrange(3)
        if not depth:
            return rng.choice(["version", "digest", "", "a: b\n- c"])
        if rng.random() < 0.5:
            return [noise(depth - 1) for _ in range(size)]
        return {rng.choice(["version", "digest", "entries"]): noise(depth - 1) for _ in range(size)}

    def entry(number):
        fields = [("version", f"1.{number}.0"), ("digest", f"d{rng.randrange(99)}")]
        fields += [(f"extra{n}", noise(rng.randrange(4))) for n in range(3)]
        return dict(rng.sample(fields, len(fields)))

    charts = {name: [entry(n) for n in range(rng.randint(1, 4))] for name in ("a", "version")}
    document = {"apiVersion": "v1", "entries": charts, "generated": noise(4)}
    text = json.dumps(document) if seed % 2 else yaml.safe_dump(document, sort_keys=False)
    assert read_index(text.encode()) == {
        name: {e["version"]: IndexEntry(0, e["digest"], False) for e in entries}
        for name, entries in charts.items()
    }


@pytest.mark.parametrize("dump", [yaml.safe_dump, json.dumps])
def test_each_version_has_its_own_list_of_changes(dump):
    annotations = {"artifacthub.io/changes": "- Fix a typo\n", "version": "9"}
    entries = [{"version": "2.0.0", "annotations": annotations}, {"version": "1.0.0"}]
    versions = read_index(dump({"entries": {"web": entries}}).encode())["web"]
    changes = {version: entry.changes for version, entry in versions.items()}
    assert changes == {"2.0.0": "- Fix a typo\n", "1.0.0": ""}
