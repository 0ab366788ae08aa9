"""One field changes, and every other byte stays."""

import pytest

from pkgupdate.planning.field_edits import field_text, with_field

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
