"""A stand-in for the downloads of GitHub releases."""

from urllib.error import HTTPError

import pytest

RELEASES = "https://github.com/o/r/releases"


@pytest.fixture
def assets(fork, monkeypatch):
    """Maps each release of `RELEASES` to the text of its download, or to an HTTP status."""
    published = {}

    def download(_, url, *rest):
        answer = published.get(url.split("/")[-2], 404)
        if isinstance(answer, int):
            raise HTTPError(url, answer, "refused", None, None)
        return answer.encode()

    monkeypatch.setenv("GIT_CONFIG_COUNT", "1")
    monkeypatch.setenv("GIT_CONFIG_KEY_0", f"url.file://{fork.upstream}.insteadOf")
    monkeypatch.setenv("GIT_CONFIG_VALUE_0", "https://github.com/o/r")
    monkeypatch.setenv("PKGUPDATE_LOOK_UP_RELEASES", "false")
    monkeypatch.setattr("pkgupdate.sources.url.UrlSource._download", download)
    return published
