"""Limits on the content of archives."""

import pytest

from pkgupdate.errors import PkgUpdateError
from pkgupdate.sources.content import read_archive
from pkgupdate.util.limits import LIMITS
from tests.support.sources import tar


def test_size_limit_applies_to_the_sum_of_all_members(monkeypatch):
    monkeypatch.setattr(LIMITS, "max_file_size", 1000)
    assert len(read_archive(tar({"a": "x" * 500, "b": "x" * 500}, "w"), "a.tar")) == 2
    with pytest.raises(PkgUpdateError) as caught:
        read_archive(tar({"a": "x" * 500, "b": "x" * 501}, "w"), "a.tar")
    assert caught.value.code == "too-large"
