"""Fetching from a real ssh server on loopback, and its failures."""

import getpass
import os
from collections.abc import Iterator
from pathlib import Path

import pytest

from pkgupdate.errors import UpstreamError
from pkgupdate.upstream.repository import Upstream
from pkgupdate.util.limits import LIMITS
from tests.support.upstream_servers import Proxy, ssh_server
from tests.upstream.upstream_repos import Repo


@pytest.fixture
def proxy(processes, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Proxy]:
    """A proxy between Git and the server."""
    keys = tmp_path / "keys"
    keys.mkdir()
    with ssh_server(keys) as (port, ssh):
        monkeypatch.setenv("GIT_SSH_COMMAND", ssh)
        between = Proxy(port)
        yield between
        between.close()


def test_fetch_over_real_ssh_reports_each_failure(
    proxy: Proxy, up: Repo, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    head = up.commit({"pkg/a": os.urandom(300_000), "pkg/b": "b"})
    address = f"ssh://{getpass.getuser()}@127.0.0.1:{proxy.port}{up.path}"

    def failure() -> str:
        with Upstream(address) as upstream, pytest.raises(UpstreamError) as caught:
            upstream.cache_commits([head], "/pkg")
        return caught.value.code

    proxy.limit = 100_000  # in the middle of the pack
    assert failure() == "fetch-interrupted"
    proxy.silent = True
    monkeypatch.setattr(LIMITS, "stall_timeout", 2.0)
    assert failure() == "timeout"
    monkeypatch.setattr(LIMITS, "stall_timeout", 60.0)
    proxy.limit = None
    with Upstream(address) as upstream:
        upstream.cache_commits([head], "/pkg")
        assert upstream.read_one(upstream.tree(head, "/pkg")["b"].oid) == b"b"
    (tmp_path / "keys" / "user.pub").write_text("")
    with Upstream(address) as upstream, pytest.raises(UpstreamError) as caught:
        upstream.refs()
    assert caught.value.code == "auth-failed"
