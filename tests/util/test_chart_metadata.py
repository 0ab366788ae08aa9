"""`Chart.yaml` as people save it, and as nobody should."""

import pytest

from pkgupdate.util.chart_metadata import chart_field

TEXT = "---\nname: web\nversion: 1.10 # ours\n"


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16"])
@pytest.mark.parametrize("text", [TEXT, TEXT.replace("\n", "\r\n"), TEXT + "---\n"])
def test_a_version_stays_as_it_is_written(text, encoding):
    assert chart_field(text.encode(encoding), "version") == "1.10"


@pytest.mark.parametrize("content", [b"", b"- a", b"version: [1]", b"\xff", b"- " * 5000])
def test_a_broken_file_has_no_version(content):
    assert chart_field(content, "version") == ""
