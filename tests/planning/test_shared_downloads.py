"""The packages of a run share downloads, within a limit on memory."""

import pytest

from pkgupdate.package.tree import FileKind, FileState
from pkgupdate.planning.repositories import Repositories
from pkgupdate.planning.source_adapters import fetch_source
from pkgupdate.planning.update_options import RunOptions, SourceInput, UpdateRequest
from pkgupdate.sources.source import Download
from pkgupdate.sources.url import UrlSource

TRACKING = {"type": "url", "source": "https://example.com/{version}/a.yaml"}


@pytest.mark.parametrize(("size", "expected"), [(10, "12"), (10 * 2**20, "121")])
def test_a_large_download_is_kept_only_until_the_next(monkeypatch, size, expected):
    fetched, download = [], Download({"a.yaml": FileState.whole(FileKind.FILE, bytes(size))})
    monkeypatch.setattr(UrlSource, "fetch", lambda _, version: fetched.append(version) or download)
    with Repositories(RunOptions()) as repositories:
        for version in "11221":
            fetch_source(TRACKING, version, UpdateRequest(), repositories)
    assert fetched == list(expected)


def test_other_credentials_get_their_own_download(monkeypatch):
    monkeypatch.setattr(UrlSource, "fetch", lambda self, _: Download({}, self.address.userinfo))
    with Repositories(RunOptions()) as repositories:
        for userinfo in ("ann:a", "bob:b", ""):
            request = UpdateRequest(source=SourceInput())
            request.source.userinfo = userinfo
            assert fetch_source(TRACKING, "1", request, repositories).digest == userinfo
