"""What a download or an archive may contain."""

import io
import tarfile

import pytest

from pkgupdate.errors import PkgUpdateError
from pkgupdate.package.tree import FileKind
from pkgupdate.sources.content import read_archive, unpack_download
from pkgupdate.util.limits import LIMITS
from tests.support.sources import tar


def test_size_limit_applies_to_the_sum_of_all_members(monkeypatch):
    monkeypatch.setattr(LIMITS, "max_file_size", 1000)
    assert len(read_archive(tar({"a": "x" * 500, "b": "x" * 500}, "w"), "a.tar")) == 2
    with pytest.raises(PkgUpdateError) as caught:
        read_archive(tar({"a": "x" * 500, "b": "x" * 501}, "w"), "a.tar")
    assert caught.value.code == "too-large"


def test_binary_content_is_no_manifest():
    with pytest.raises(PkgUpdateError, match="neither text nor"):
        unpack_download(b"\x00\x01\xff", "install")


def test_a_manifest_past_a_limit_is_too_large_and_not_invalid(monkeypatch):
    monkeypatch.setattr(LIMITS, "max_values", 3)
    with pytest.raises(PkgUpdateError) as caught:
        unpack_download(b"kind: List\nitems: [a, b, c, d, e, f]\n", "install")
    assert caught.value.code == "too-large"


def test_a_link_in_an_archive_stays_a_link():
    with tarfile.open(fileobj=(buffer := io.BytesIO()), mode="w") as archive:
        link = tarfile.TarInfo("b")
        link.type, link.linkname = tarfile.SYMTYPE, "a"
        archive.addfile(link)
    assert read_archive(buffer.getvalue(), "a.tar")["b"].kind is FileKind.LINK
