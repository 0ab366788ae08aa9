"""One field changes, and every other byte stays."""

import pytest

from pkgupdate.planning.field_edits import apply_file_edit, field_text, with_field
from pkgupdate.planning.plan import FileEdit
from pkgupdate.planning.trees import Workspace
from tests.package.support import merge, tree
from tests.support.memory_storage import plan_of

TEXT = "a: 1\n---\nimage:\n  tag: '1.10'  # ours\n"
TAG = ("image", "tag")


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16"])
@pytest.mark.parametrize("newline", ["\n", "\r\n"])
def test_a_field_keeps_its_quotes_comment_and_encoding(encoding, newline):
    before, after = (
        text.replace("\n", newline).encode(encoding) for text in (TEXT, TEXT.replace("10", "20"))
    )
    assert field_text(before, TAG, 1) == "1.10"
    assert with_field(before, TAG, "1.20", 1) == after


@pytest.mark.parametrize("content", [b"", b"image: [", b"image: {tag: [1]}\n", b"\xff\x00\xfe"])
def test_a_file_without_that_scalar_stays(content):
    assert field_text(content, TAG) == ""
    assert with_field(content, TAG, "2") == content


@pytest.mark.parametrize(
    ("tag", "written", "is_recorded"),
    [
        pytest.param(b"3", [b"tag: 3\n"], True, id="a third value"),
        pytest.param(b"1", [], True, id="back to what is on disk"),
        pytest.param(b"2", [b"tag: 2\n"], False, id="what the merge gave"),
    ],
)
def test_an_edit_replaces_the_merges_change_and_decision(tag, written, is_recorded):
    local = {"values.yaml": "tag: 1\n"}
    merged = merge(local, {"values.yaml": "tag: 2\n"}, local)
    plan, workspace = plan_of(*merged.decisions), Workspace(tree(local))
    plan.changes = list(merged.changes)
    workspace.add_changes("", plan.changes)
    decision = merged.decisions[0]._replace(note="edited late")
    apply_file_edit(plan, workspace, FileEdit(decision, lambda text: text.replace(b"2", tag)))
    assert [change.after.content for change in plan.changes] == written
    assert plan.decisions == ([decision] if is_recorded else list(merged.decisions))
