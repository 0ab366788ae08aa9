"""An edit of a Kptfile changes only its own fields, whatever stands beside them."""

import pytest

from pkgupdate.document.document import Document
from pkgupdate.kptfile.kptfile import read_kptfile
from pkgupdate.kptfile.rewrite import copy_fields, set_name, set_tracking, without_render_status

ANNOTATIONS = "metadata:\n  name: shop\n  annotations:\n"
PENDING = "    pkgupdate.dev/pending: a\n"


@pytest.mark.parametrize(
    ("other", "values", "expected"),
    [
        ("    team: a\n", {}, "    team: a\n"),
        ("", {"version": "v2"}, "    pkgupdate.dev/version: v2\n"),
    ],
    ids=["the team's annotation", "a new annotation"],
)
def test_removing_the_last_tracking_annotation_keeps(other, values, expected):
    kptfile = read_kptfile((ANNOTATIONS + other + PENDING).encode())
    assert set_tracking(kptfile, values).decode() == ANNOTATIONS + expected


@pytest.mark.parametrize("status", ["{}", "{conditions: []}", "{conditions: [Rendered]}"])
def test_a_status_without_a_record_of_a_render_stays(status):
    content = f"kind: Kptfile\nstatus: {status}\n".encode()
    assert without_render_status(read_kptfile(content)) == content


def test_a_name_replaces_a_value_that_is_no_string():
    assert set_name(read_kptfile(b"metadata: {name: [a]}\n"), "b") == b"metadata: {name: b}\n"


def test_a_field_is_not_copied_from_a_kptfile_without_its_parent():
    target = Document("metadata: {name: shop}\n")
    assert copy_fields(target, Document("kind: Kptfile\n"), [("metadata", "name")]) == target.text


@pytest.mark.parametrize(("old", "new"), [("null", "{type: git}"), ("{type: git}", "null")])
def test_a_section_is_copied_whole_if_it_is_a_map_on_only_one_side(old, new):
    target, source = (Document(f"upstream: {section}\n") for section in (old, new))
    assert copy_fields(target, source, [("upstream",)]) == source.text
