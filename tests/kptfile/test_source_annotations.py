"""Where a Kptfile keeps its source, and how the annotations are edited in each layout."""

import pytest
import yaml

from pkgupdate.document.document import Document
from pkgupdate.errors import DocumentError
from pkgupdate.kptfile.kptfile import UpstreamSection, complete_porch_directory, read_kptfile
from pkgupdate.kptfile.lock import lock_line_ranges
from pkgupdate.kptfile.rewrite import copy_fields, set_tracking
from pkgupdate.util.limits import LIMITS

CHART = b"""metadata:
  annotations: {pkgupdate.dev/type: helm, pkgupdate.dev/source: a/b, pkgupdate.dev/version: v1}
"""
VERSION = {"pkgupdate.dev/version": "v2"}


def test_an_upstream_section_takes_precedence_over_annotations():
    assert read_kptfile(CHART).upstream == UpstreamSection("helm::a/b", "/", "v1")
    kptfile = read_kptfile(CHART + b"upstream: {git: {repo: r, ref: main}}\n")
    assert (kptfile.source_type, kptfile.upstream) == ("", UpstreamSection("r", "/", "main"))


@pytest.mark.parametrize("lock", [b"{type: generic}", b"{git: {repo: r, commit: not-pushed}}"])
def test_a_revision_that_only_porch_has_is_no_lock(lock):
    assert read_kptfile(b"upstreamLock: " + lock).lock is None


@pytest.mark.parametrize(
    ("directory", "ref", "completed"),
    [
        ("base", "infra/base/v1", "/infra/base"),
        ("base", "infra/base/v2.0.0", "/infra/base"),
        ("base", "drafts/base/v2.0.0", "base"),
        ("/base", "infra//base/v1", "/base"),
        ("base", "infra/other/v1", "base"),
    ],
)
def test_only_a_relative_directory_is_completed(directory, ref, completed):
    assert complete_porch_directory(directory, ref) == completed


def test_a_kptfile_past_a_limit_is_too_large_and_not_broken(monkeypatch):
    monkeypatch.setattr(LIMITS, "max_values", 3)
    with pytest.raises(DocumentError) as raised:
        read_kptfile(b"info: [a, b, c, d, e, f]\n")
    assert raised.value.code == "too-large"


def test_a_kptfile_that_is_no_map_has_no_lock_lines():
    assert lock_line_ranges(Document("- upstream\n")) == []


@pytest.mark.parametrize(
    ("text", "others"),
    [
        ("kind: Kptfile\n", {}),
        ("metadata:\n  name: a\n", {}),
        ("metadata:\n  annotations:\n  name: a\n", {}),
        ("metadata:\n  labels: &l {team: a}\n  annotations: *l\n", {"team": "a"}),
    ],
)
def test_annotations_are_added_in_any_layout(text, others):
    metadata = yaml.safe_load(set_tracking(read_kptfile(text.encode()), {"version": "v2"}))[
        "metadata"
    ]
    assert metadata["annotations"] == others | VERSION
    assert metadata.get("labels", {}) == others


@pytest.mark.parametrize("text", [b"kind: Kptfile\n", b"metadata:\n  name: a\n"])
def test_no_empty_map_is_added_or_left(text):
    assert set_tracking(read_kptfile(text), {}) == text
    tracked = read_kptfile(set_tracking(read_kptfile(text), {"version": "v2"}))
    assert b"annotations" not in set_tracking(tracked, {})


def test_an_equal_value_is_not_copied_with_its_quotes():
    target, source = (
        Document(f"upstream: {{ref: {ref}}}\nstatus: {ref}\n") for ref in ("a", "'a'")
    )
    assert copy_fields(target, source, [("upstream",), ("status",)]) == target.text
