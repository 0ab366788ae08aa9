"""What is fetched, in how many Git processes, and from servers that lack features."""

import os
import socket
from pathlib import Path

import pytest

from pkgupdate.errors import UpstreamError
from pkgupdate.upstream.fetch import LARGE
from pkgupdate.upstream.repository import Upstream
from pkgupdate.util.cancellation import CANCELLED
from pkgupdate.util.limits import LIMITS
from tests.support.upstream_servers import Proxy, git_daemon, smart_http
from tests.upstream.upstream_repos import Repo


def size_of(folder: Path) -> int:
    return sum(file.stat().st_size for file in folder.rglob("*") if file.is_file())


@pytest.fixture
def two(up: Repo) -> tuple[Repo, str, str]:
    old = up.commit({"pkg/a": "1", "pkg/b": "b", "other/c": "c"})
    up.git("tag", "v1")
    new = up.commit({"pkg/a": "2"})
    up.git("tag", "v2")
    return up, old, new


@pytest.fixture
def cache(processes, tmp_path: Path) -> Path:
    return tmp_path / "cache"


def old_protocol(monkeypatch: pytest.MonkeyPatch) -> None:
    """Servers of the old protocol refuse commits by id unless configured otherwise."""
    monkeypatch.setenv("GIT_CONFIG_COUNT", "1")
    monkeypatch.setenv("GIT_CONFIG_KEY_0", "protocol.version")
    monkeypatch.setenv("GIT_CONFIG_VALUE_0", "0")


SETTINGS = ["config"]  # what the user's repository adds to the user's own ones


def test_cold_cache_takes_two_round_trips(two: tuple[Repo, str, str]) -> None:
    up, old, _ = two
    with Upstream(up.url) as upstream:
        new = upstream.resolve("v2", "/pkg").commit
        upstream.cache_commits([old, new], "/pkg")
        before, after = upstream.tree(old, "/pkg"), upstream.tree(new, "/pkg")
        changed = [p for p in after if before[p] != after[p]]
        assert changed == ["a"]
        assert upstream.read_one(after["a"].oid) == b"2"
        assert upstream.git.started == [*SETTINGS, "ls-remote", "fetch", "cat-file"]


@pytest.mark.parametrize("scheme", ["http", "git"])
def test_ref_is_resolved_and_fetched_over_one_connection(
    two: tuple[Repo, str, str], scheme: str, cache: Path
) -> None:
    up, old, new = two
    server = smart_http if scheme == "http" else git_daemon
    with server(up.path.parent) as port:
        proxy = Proxy(port)
        url = f"{scheme}://127.0.0.1:{proxy.port}/{up.path.name}"
        with Upstream(url) as upstream:
            assert upstream.fetch_ref("v2", "/pkg", base=old) == (new, "v2", "tag", "")
            upstream.cache_commits([old, new], "/pkg")
            assert upstream.tree(old, "/pkg") != upstream.tree(new, "/pkg")
        proxy.close()
        assert proxy.connections == 1
    with Upstream(url, offline=True) as upstream:
        assert upstream.fetch_ref("v2", "/pkg", base=old).commit == new
        with pytest.raises(UpstreamError, match="not in the cache"):
            upstream.fetch_ref("main", "/pkg")


@pytest.mark.parametrize("lists_first", [True, False], ids=["needed before", "needed after"])
def test_the_refs_are_listed_beside_an_expected_fetch(
    two: tuple[Repo, str, str], lists_first: bool
) -> None:
    up, old, new = two
    with (
        smart_http(up.path.parent) as port,
        Upstream(f"http://127.0.0.1:{port}/{up.path.name}") as upstream,
    ):
        upstream.expect_fetch("v2", "/pkg", None, old, lists_refs=not lists_first)
        if lists_first:
            upstream.refs()
        else:
            upstream.fetch_ref("v2", "/pkg", base=old)
        asked = [name for name in upstream.git.started if name in ("ls-remote", "fetch")]
        assert asked == ["ls-remote", "fetch"]
        assert upstream.fetch_ref("v2", "/pkg", base=old).commit == new
        assert dict(upstream.refs().tags) == {"v1": old, "v2": new}
        assert [*map(upstream.git.started.count, asked)] == [1, 1]


def test_a_listing_that_fails_beside_the_fetch_is_repeated(
    two: tuple[Repo, str, str], monkeypatch: pytest.MonkeyPatch
) -> None:
    up, old, new = two
    with (
        smart_http(up.path.parent) as port,
        Upstream(f"http://127.0.0.1:{port}/{up.path.name}") as upstream,
    ):
        start = upstream.git.start_unattended
        monkeypatch.setattr(
            upstream.git,
            "start_unattended",
            lambda *args, config: start(*args, "--exit-code", "no-such-ref", config=config),
        )
        upstream.expect_fetch("v2", "/pkg", None, old, lists_refs=True)
        assert dict(upstream.refs().tags) == {"v1": old, "v2": new}
        assert upstream.git.started.count("ls-remote") == 2


def test_nearest_tag_is_fetched_with_a_branch_as_fallback(
    two: tuple[Repo, str, str],
) -> None:
    up, old, new = two
    up.git("tag", "-a", "-m", "", "pkg/v2", old)
    with Upstream(up.url) as upstream:
        assert upstream.fetch_ref("v2", "/pkg")[:3] == (old, "pkg/v2", "tag")
    up.git("tag", "-d", "pkg/v2")
    with Upstream(up.url) as upstream:
        assert upstream.fetch_ref("v2", "/pkg")[:3] == (new, "v2", "tag")
    branch = up.git("branch", "--show-current").strip()
    with Upstream(up.url) as upstream:
        assert upstream.fetch_ref(branch, "/pkg")[:3] == (new, branch, "branch")
        assert "ls-remote" not in upstream.git.started


def test_warm_cache_and_a_commit_fetch_nothing(two: tuple[Repo, str, str]) -> None:
    up, old, new = two
    with Upstream(up.url) as upstream:
        upstream.cache_commits([old, new], "/pkg")
    with Upstream(up.url, offline=True) as upstream:
        commit = upstream.resolve(new, "/pkg").commit
        upstream.cache_commits([old, commit], "/pkg")
        assert upstream.git.started == ["cat-file"]  # to peel a tag object
        upstream.tree(new, "/pkg")
        assert upstream.git.started == ["cat-file"]


def test_only_two_commits_are_fetched(two: tuple[Repo, str, str]) -> None:
    up, _, _ = two
    commits = [up.commit({"pkg/a": f"later {number}"}) for number in range(5)]
    with Upstream(up.url) as upstream:
        upstream.cache_commits([commits[1], commits[3]], "/pkg")
        stored = upstream.git.run("cat-file", "--batch-all-objects", "--batch-check").stdout
    assert stored.count(b" commit ") == 2


@pytest.mark.matrix("allow_ids", "protocol")
@pytest.mark.parametrize("allow_ids", [True, False])
@pytest.mark.parametrize("protocol", ["0", "2"])
@pytest.mark.slow
def test_a_big_file_elsewhere_is_not_fetched(
    up: Repo, cache: Path, monkeypatch: pytest.MonkeyPatch, allow_ids: bool, protocol: str
) -> None:
    old = up.commit({"pkg/a": "1"})
    up.commit({"media/big": os.urandom(8_000_000), "pkg/a": "2"})
    up.git("config", "uploadpack.allowFilter", "true")
    up.git("config", "uploadpack.allowAnySHA1InWant", str(allow_ids).lower())
    if protocol == "0":
        old_protocol(monkeypatch)
    with smart_http(up.path.parent) as port, Upstream(f"http://127.0.0.1:{port}/up") as upstream:
        new = upstream.resolve("main", "/pkg").commit
        upstream.cache_commits([old, new], "/pkg")
        entries = upstream.tree(new, "/pkg")
        assert [data for _, data in upstream.read([entries["a"].oid])] == [b"2"]
        assert upstream.read_one(upstream.tree(old, "/pkg")["a"].oid) == b"1"
        if protocol == "2" or allow_ids:
            assert size_of(cache) < 200_000
            assert upstream.git.started.count("fetch") == 2
        # Another directory of the same commits comes by one more fetch of its blobs.
        upstream.cache_commits([new], "/media")
        assert len(upstream.read_one(upstream.tree(new, "/media")["big"].oid)) == 8_000_000


@pytest.mark.parametrize("is_local", [True, False])
@pytest.mark.slow
def test_a_file_over_the_limit_is_not_fetched(
    up: Repo, cache: Path, monkeypatch: pytest.MonkeyPatch, is_local: bool
) -> None:
    monkeypatch.setattr(LIMITS, "max_file_size", 1_000_000)
    old = up.commit({"pkg/a": "1", "pkg/b": "b"})
    with_big = up.commit({"pkg/big": os.urandom(1_000_001), "pkg/a": "2", "pkg/c": "c"})
    moved = up.commit({"pkg/big": os.urandom(1_000_000), "pkg/sub/b": "b"})
    if not is_local:
        up.git("config", "uploadpack.allowFilter", "true")
    notes: list[str] = []
    with smart_http(up.path.parent) as port:
        url = up.url if is_local else f"http://127.0.0.1:{port}/up"
        for commit in (old, with_big):  # alone, and beside what is in the cache
            with Upstream(url, note=notes.append) as upstream:
                upstream.cache_commits([old, commit], "/pkg")
                entries = upstream.tree(commit, "/pkg")
                small = [entry.oid for path, entry in entries.items() if path != "big"]
                assert len(list(upstream.read(small))) == len(small)
                if "big" in entries:
                    with pytest.raises(UpstreamError, match="/pkg/big is too large") as caught:
                        upstream.read_one(entries["big"].oid)
                    assert caught.value.code == "too-large"
        assert size_of(cache) < 200_000
        monkeypatch.setattr(LIMITS, "max_file_size", 1_000_001)
        assert not notes
        with Upstream(url, offline=True) as upstream:
            upstream.cache_commits([with_big], "/pkg")
            with pytest.raises(UpstreamError, match="is not in the cache"):
                upstream.read_one(upstream.tree(with_big, "/pkg")["big"].oid)
        with Upstream(url, note=notes.append) as upstream:
            upstream.cache_commits([with_big, moved], "/pkg")
            for commit in (with_big, moved):
                entries = upstream.tree(commit, "/pkg")
                assert len(list(upstream.read(e.oid for e in entries.values()))) == len(entries)


def test_large_file_of_a_local_upstream_is_fetched_on_demand(up: Repo, cache: Path) -> None:
    large = os.urandom(LARGE)
    head = up.commit({"pkg/a": "1", "pkg/large": large})
    notes: list[str] = []
    with Upstream(up.url, note=notes.append) as upstream:
        upstream.cache_commits([head], "/pkg")
        assert size_of(cache) < 200_000
        entries = upstream.tree(head, "/pkg")
        contents = upstream.read(entry.oid for entry in entries.values())
        assert [data for _, data in contents] == [b"1", large]
    assert not notes


@pytest.mark.parametrize("allowed", ["none", "blob:none", "blob:limit"])
@pytest.mark.slow
def test_fetch_works_if_the_server_allows_only_some_filters(
    two: tuple[Repo, str, str], allowed: str
) -> None:
    up, old, new = two
    up.git("config", "uploadpack.allowFilter", "true")
    up.git("config", "uploadpackfilter.allow", "false")
    up.git("config", f"uploadpackfilter.{allowed}.allow", "true")
    with smart_http(up.path.parent) as port, Upstream(f"http://127.0.0.1:{port}/up") as upstream:
        for commit, text in ((old, b"1"), (new, b"2")):
            upstream.cache_commits([commit], "/pkg")
            assert upstream.read_one(upstream.tree(commit, "/pkg")["a"].oid) == text


def test_fetch_works_without_filters_or_commit_ids(
    two: tuple[Repo, str, str], monkeypatch: pytest.MonkeyPatch
) -> None:
    up, old, new = two
    old_protocol(monkeypatch)
    with Upstream(up.url) as upstream:
        upstream.cache_commits([old, new], "/pkg")
        assert upstream.read_one(upstream.tree(old, "/pkg")["a"].oid) == b"1"


def test_fetch_works_when_filter_support_changes(two: tuple[Repo, str, str]) -> None:
    up, old, new = two
    up.git("config", "uploadpack.allowFilter", "true")
    with Upstream(up.url) as upstream:
        upstream.cache_commits([old], "/pkg")
    up.git("config", "uploadpack.allowFilter", "false")
    with Upstream(up.url) as upstream:
        upstream.cache_commits([old, new], "/")
        for commit in (old, new):
            entries = upstream.tree(commit, "/")
            assert len(list(upstream.read(e.oid for e in entries.values()))) == 3


def test_commit_lost_by_a_rewritten_branch_is_an_error(
    two: tuple[Repo, str, str], tmp_path: Path
) -> None:
    up, _, new = two
    up.git("tag", "-d", "v2")
    up.git("commit", "-q", "--amend", "-m", "rewritten")
    head = up.git("rev-parse", "HEAD")
    with Upstream(up.url, cache_dir=tmp_path / "one") as upstream:
        upstream.cache_commits([new, head], "/pkg")
        assert upstream.tree(new, "/pkg") == upstream.tree(head, "/pkg")
    up.git("-c", "gc.reflogExpire=now", "reflog", "expire", "--expire=now", "--all")
    up.git("prune", "--expire=now")
    with Upstream(up.url, cache_dir=tmp_path / "two") as upstream:
        with pytest.raises(UpstreamError) as caught:
            upstream.cache_commits([new, head], "/pkg")
        assert caught.value.code == "commit-gone"
        assert new[:12] in caught.value.what
    with Upstream(up.url, cache_dir=tmp_path / "one") as upstream:
        upstream.cache_commits([new, head], "/pkg")  # the cache still has it


def test_offline_cache_miss_is_an_error(two: tuple[Repo, str, str]) -> None:
    up, old, _ = two
    with Upstream(up.url, offline=True) as upstream:
        for work in (
            lambda: upstream.resolve("v1", "/"),
            lambda: upstream.cache_commits([old], "/"),
        ):
            with pytest.raises(UpstreamError) as caught:
                work()
            assert caught.value.code == "offline-miss"


def test_plain_path_and_stored_address_can_be_fetched(
    two: tuple[Repo, str, str], tmp_path: Path
) -> None:
    up, old, _ = two
    bare = Repo(tmp_path / "bare.git", "--bare")
    up.git("push", "-q", str(bare.path), "main")
    for repo in (str(up.path), f"{up.path}.git/", str(tmp_path / "bare"), str(bare.path)):
        if repo.endswith(".git/"):
            continue
        with Upstream(repo) as upstream:
            upstream.cache_commits([old], "/pkg")
            assert set(upstream.tree(old, "/pkg")) == {"a", "b"}


@pytest.mark.parametrize("filters", [True, False])
@pytest.mark.parametrize("protocol", ["0", "2"])
@pytest.mark.slow
def test_http_login_in_the_address_is_used(
    two: tuple[Repo, str, str],
    cache: Path,
    monkeypatch: pytest.MonkeyPatch,
    filters: bool,
    protocol: str,
) -> None:
    up, old, new = two
    up.git("config", "uploadpack.allowFilter", str(filters).lower())
    if protocol == "0":
        old_protocol(monkeypatch)
    lines: list[str] = []
    with smart_http(up.path.parent, "me:s3cret-token") as port:
        repo = f"http://me:s3cret-token@127.0.0.1:{port}/up"
        with Upstream(repo, log=lines.append) as upstream:
            assert upstream.resolve("v2", "/pkg").commit == new
            upstream.cache_commits([old, new], "/pkg")
            contents = [
                [data for _, data in upstream.read(e.oid for e in entries.values())]
                for entries in (upstream.tree(old, "/pkg"), upstream.tree(new, "/pkg"))
            ]
            assert len(upstream.history(old, new, "/pkg")) == 1
    assert contents == [[b"1", b"b"], [b"2", b"b"]]
    assert any(line.startswith(f"git fetch http://127.0.0.1:{port}/up ") for line in lines)
    assert any("v2" in line or new in line for line in lines)
    kept = [file.read_text("latin-1") for file in cache.rglob("*") if file.is_file()]
    assert "s3cret" not in "\n".join([*lines, *kept, *map(str, cache.rglob("*"))])


def test_history_lists_the_commits_of_the_directory(two: tuple[Repo, str, str]) -> None:
    up, old, _ = two
    up.commit({"other/c": "not in pkg"}, "elsewhere")
    up.commit({"pkg/b": "new b"}, "Change b\n\nBecause of\nreasons.")
    head = up.git("rev-parse", "HEAD")
    with Upstream(up.url) as upstream:
        upstream.cache_commits([old, head], "/pkg")
        commits = upstream.history(old, head, "/pkg")
        assert [commit.subject for commit in commits] == ["Change b", "change"]
        assert commits[0].body == "Because of\nreasons."
        assert (commits[0].commit, commits[0].author) == (head, "tester")
        assert len(upstream.history(old, head, "/")) == 3
        assert upstream.history(head, head, "/") == []
        assert upstream.git.started.count("fetch") == 2


def test_inherited_git_variables_do_not_matter(
    two: tuple[Repo, str, str], monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    up, old, _ = two
    user = Repo(tmp_path / "user")
    for name, value in {
        "GIT_DIR": str(user.path / ".git"),
        "GIT_WORK_TREE": str(user.path),
        "GIT_INDEX_FILE": str(user.path / "index"),
        "GIT_OBJECT_DIRECTORY": str(user.path / "objects"),
        "GIT_CONFIG_PARAMETERS": "'core.bare'='false'",
        "GIT_NAMESPACE": "x",
    }.items():
        monkeypatch.setenv(name, value)
    with Upstream(up.url) as upstream:
        upstream.cache_commits([old], "/pkg")
        assert set(upstream.tree(old, "/pkg")) == {"a", "b"}
    assert not (user.path / "objects").exists()
    assert os.environ["GIT_NAMESPACE"] == "x"


def test_fetch_runs_no_code_from_upstream(two: tuple[Repo, str, str], tmp_path: Path) -> None:
    up, _, _ = two
    trace = tmp_path / "ran"
    head = up.commit(
        {
            "pkg/.gitattributes": "* filter=evil\n",
            ".gitmodules": f'[submodule "m"]\n\tpath = m\n\turl = ext::sh -c "touch {trace}"\n',
            "pkg/hooks/post-checkout": f"#!/bin/sh\ntouch {trace}\n",
        }
    )
    with Upstream(up.url) as upstream:
        upstream.cache_commits([head], "/pkg")
        entries = upstream.tree(head, "/pkg")
        list(upstream.read(entry.oid for entry in entries.values()))
    assert not trace.exists()


def test_offline_refs_come_from_the_last_fetch(two: tuple[Repo, str, str]) -> None:
    up, _, new = two
    with Upstream(up.url) as upstream:
        seen = upstream.refs()
    up.git("tag", "later")
    with Upstream(up.url, offline=True) as upstream:
        assert upstream.refs() == seen
        assert upstream.resolve("main", "/pkg").commit == new
        assert upstream.git.started == []


def test_the_history_of_many_commits_is_one_fetch(two: tuple[Repo, str, str]) -> None:
    up, old, new = two
    with Upstream(up.url) as upstream:
        upstream.cache_history([old, new])
        assert upstream.git.started.count("fetch") == 1
        upstream.history(old, new, "/pkg")
        assert upstream.git.started.count("fetch") == 1


def test_a_listing_beside_the_fetch_does_not_ask_the_user_at_a_terminal(
    two: tuple[Repo, str, str], tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    up, old, new = two
    asked, askpass = tmp_path / "asked", tmp_path / "askpass"
    askpass.write_text(f"#!/bin/sh\necho question >> {asked}\necho team\n")
    askpass.chmod(0o755)
    monkeypatch.setenv("GIT_ASKPASS", str(askpass))
    monkeypatch.setattr("pkgupdate.upstream.gateway._is_interactive", lambda: True)
    with (
        smart_http(up.path.parent, "team:team") as port,
        Upstream(f"http://127.0.0.1:{port}/{up.path.name}") as upstream,
    ):
        upstream.expect_fetch("v2", "/pkg", None, old, lists_refs=True)
        assert upstream.fetch_ref("v2", "/pkg", base=old).commit == new
        assert asked.read_text().count("question") == 2  # the fetch's user name and password
        assert dict(upstream.refs().tags) == {"v1": old, "v2": new}


def test_an_interrupt_in_another_thread_ends_the_wait_for_a_listing(up: Repo) -> None:
    with socket.create_server(("127.0.0.1", 0)) as silent, Upstream(up.url) as upstream:
        upstream.fetched_address()  # creates the cache
        address = f"git://127.0.0.1:{silent.getsockname()[1]}/app"
        child = upstream.git.start_unattended("ls-remote", address, config={})
        CANCELLED.set()
        try:
            with pytest.raises(KeyboardInterrupt):
                upstream.git.finish_unattended(child)
        finally:
            CANCELLED.clear()
        assert child.poll() is not None


@pytest.mark.parametrize("is_named", [True, False], ids=["by name", "after a listing"])
@pytest.mark.parametrize(("other_files", "connections"), [(1, 1), (3, 2)])
def test_a_small_cached_repository_is_updated_over_one_connection(
    up: Repo,
    cache: Path,
    other_files: int,
    connections: int,
    is_named: bool,
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr("pkgupdate.upstream.fetch._FEW_FILES", 3)
    old = up.commit({"pkg/a": "1"} | {f"other/{number}": "c" for number in range(other_files)})
    up.commit({"pkg/a": "2", "other/0": "d"})
    up.git("tag", "v2")
    for setting in ("allowFilter", "allowAnySHA1InWant"):
        up.git("config", f"uploadpack.{setting}", "true")
    with smart_http(up.path.parent) as port:
        proxy = Proxy(port)
        url = f"http://127.0.0.1:{proxy.port}/{up.path.name}"
        with Upstream(url) as upstream:
            upstream.cache_commits([old], "/pkg")
        proxy.connections = 0
        with Upstream(url) as upstream:
            if not is_named:
                upstream.refs()
                proxy.connections = 0
            new = upstream.fetch_ref("v2", "/pkg", base=old).commit
            upstream.cache_commits([old, new], "/pkg")
            assert upstream.read_one(upstream.tree(new, "/pkg")["a"].oid) == b"2"
            assert proxy.connections == connections
            upstream.cache_commits([old], "/other")  # the base's other files did not come along
            assert proxy.connections == connections + 1
            assert upstream.read_one(upstream.tree(old, "/other")["0"].oid) == b"c"
        proxy.close()
