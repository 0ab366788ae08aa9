"""Failing or stalling servers, and damaged, shared or locked caches."""

import contextlib
import os
import shutil
import signal
import socket
import subprocess
import sys
import threading
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import pytest

from pkgupdate.errors import UpstreamError
from pkgupdate.upstream.cache import Cache, cache_name
from pkgupdate.upstream.gateway import Gateway, run_concurrently
from pkgupdate.upstream.remote import parse_remote
from pkgupdate.upstream.repository import Upstream
from pkgupdate.util.limits import LIMITS
from tests.support.upstream_servers import (
    Proxy,
    free_port,
    git_daemon,
    http_status,
    lying_http,
    smart_http,
)
from tests.upstream.upstream_repos import Repo

pytestmark = pytest.mark.slow

SECRET = "s3cret-token"


@pytest.fixture
def cache(tmp_path: Path) -> Path:
    return tmp_path / "cache"


def read_all(upstream: Upstream, commit: str, directory: str) -> dict[str, bytes]:
    upstream.cache_commits([commit], directory)
    entries = upstream.tree(commit, directory)
    return {path: upstream.read_one(entry.oid) for path, entry in entries.items()}


@pytest.mark.parametrize(
    ("status", "code"), [(401, "auth-failed"), (403, "auth-failed"), (404, "repo-unreachable")]
)
def test_http_refusal_gives_a_specific_error(status: int, code: str, cache: Path) -> None:
    lines: list[str] = []
    with http_status(status) as port:
        repo = f"http://user:{SECRET}@127.0.0.1:{port}/shop"
        with Upstream(repo, log=lines.append) as upstream:
            with pytest.raises(UpstreamError) as caught:
                upstream.resolve("v2", "/shop")
            assert upstream.repo == f"http://127.0.0.1:{port}/shop"
    assert caught.value.code == code
    assert f"http://127.0.0.1:{port}/shop" in caught.value.what
    shown = "\n".join([str(caught.value), *lines, *map(str, cache.rglob("*"))])
    assert SECRET not in shown
    assert not [f for f in cache.rglob("*") if f.is_file() and SECRET in f.read_text("latin-1")]


def test_unreachable_server_is_an_error(tmp_path: Path) -> None:
    for repo in (
        f"http://127.0.0.1:{free_port()}/r",
        f"git://127.0.0.1:{free_port()}/r",
        f"ssh://git@127.0.0.1:{free_port()}/r",
        "https://no-such-host.invalid/r",
        f"file://{tmp_path}/nowhere",
        f"{tmp_path}/nowhere",
    ):
        with Upstream(repo) as upstream, pytest.raises(UpstreamError) as caught:
            upstream.resolve("v1", "/")
        assert caught.value.code == "repo-unreachable", repo
        assert caught.value.why


@pytest.mark.parametrize(
    ("variable", "code"), [("PATH", "git-missing"), ("GIT_CONFIG_GLOBAL", "git-failed")]
)
def test_missing_or_broken_git_is_an_error(variable: str, code: str, tmp_path: Path) -> None:
    (tmp_path / "no-git").write_text("this is no configuration")
    program = (
        "from pkgupdate.upstream.repository import Upstream\n"
        "from pkgupdate.errors import UpstreamError\n"
        "try:\n    Upstream('/x/up').refs()\n"
        "except UpstreamError as error:\n    print(error.code)\n"
    )
    env = {**os.environ, variable: str(tmp_path / "no-git")}
    done = subprocess.run(
        [sys.executable, "-c", program], env=env, capture_output=True, text=True, check=True
    )
    assert done.stdout == f"{code}\n", done.stderr


@pytest.fixture
def served(tmp_path: Path) -> Iterator[tuple[Repo, Proxy]]:
    up = Repo(tmp_path / "srv" / "up")
    with git_daemon(tmp_path / "srv") as port:
        proxy = Proxy(port)
        yield up, proxy
        proxy.close()


def test_interrupted_connection_leaves_a_usable_cache(
    served: tuple[Repo, Proxy], cache: Path
) -> None:
    up, proxy = served
    head = up.commit({"pkg/a": os.urandom(300_000), "pkg/b": "b"})
    for limit in (0, 1, 500, 20_000, 150_000, 299_000):
        proxy.limit = limit
        with Upstream(f"git://127.0.0.1:{proxy.port}/up") as upstream:
            with pytest.raises(UpstreamError) as caught:
                upstream.cache_commits([head], "/pkg")
            early = {"repo-unreachable"} if limit < 2 else set()
            assert caught.value.code in {"fetch-interrupted"} | early, limit
    proxy.limit = None
    with Upstream(f"git://127.0.0.1:{proxy.port}/up") as upstream:
        assert read_all(upstream, head, "/pkg")["b"] == b"b"
    assert not list(cache.rglob("tmp_*"))


def test_http_download_interrupted_in_a_pack_is_an_error(up: Repo, tmp_path: Path) -> None:
    head = up.commit({"pkg/a": os.urandom(300_000), "pkg/b": "b"})
    with (
        smart_http(tmp_path, change=lambda data: data[:100_000]) as port,
        Upstream(f"http://127.0.0.1:{port}/up") as upstream,
        pytest.raises(UpstreamError) as caught,
    ):
        upstream.cache_commits([head], "/pkg")
    assert caught.value.code == "fetch-interrupted"
    with smart_http(tmp_path) as port, Upstream(f"http://127.0.0.1:{port}/up") as upstream:
        assert read_all(upstream, head, "/pkg")["b"] == b"b"


def test_stalled_download_times_out(served: tuple[Repo, Proxy]) -> None:
    up, proxy = served
    head = up.commit({"pkg/a": os.urandom(300_000)})
    proxy.limit, proxy.silent = 20_000, True
    started = time.monotonic()
    upstream = Upstream(f"git://127.0.0.1:{proxy.port}/up", timeout=1)
    with upstream, pytest.raises(UpstreamError) as caught:
        upstream.cache_commits([head], "/pkg")
    assert caught.value.code == "timeout"
    assert time.monotonic() - started < 8


@contextlib.contextmanager
def mute_server() -> Iterator[int]:
    """Accept every connection and never respond; yields the port."""
    with socket.create_server(("127.0.0.1", 0)) as listener:
        yield listener.getsockname()[1]


def test_interrupt_stops_all_waiting_fetches() -> None:
    before = signal.signal(signal.SIGINT, signal.default_int_handler)
    started = time.monotonic()
    try:
        with mute_server() as port, pytest.raises(KeyboardInterrupt):
            upstreams = [Upstream(f"git://127.0.0.1:{port}/{number}") for number in range(2)]
            threading.Timer(1, os.kill, (os.getpid(), signal.SIGINT)).start()
            run_concurrently(Upstream.refs, upstreams)
    finally:
        signal.signal(signal.SIGINT, before)
    assert time.monotonic() - started < 50


def test_ctrl_c_that_reaches_git_first_is_an_interruption(monkeypatch: pytest.MonkeyPatch) -> None:
    """At a terminal. That is no damage of the cache, which would be filled again."""
    with mute_server() as port, Upstream(f"git://127.0.0.1:{port}/up") as upstream:
        execute = upstream.git._spawn_for_server

        def interrupted(*given: Any) -> subprocess.Popen[bytes]:
            child = execute(*given)
            threading.Timer(0.5, child.send_signal, (signal.SIGINT,)).start()
            return child

        monkeypatch.setattr(upstream.git, "_spawn_for_server", interrupted)
        with pytest.raises(KeyboardInterrupt):
            upstream.refs()


@pytest.mark.parametrize("scheme", ["git", "http", "ssh"])
def test_silent_server_times_out(scheme: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(LIMITS, "stall_timeout", 0.5)
    started = time.monotonic()
    with (
        mute_server() as port,
        Upstream(f"{scheme}://127.0.0.1:{port}/up") as upstream,
        pytest.raises(UpstreamError) as caught,
    ):
        upstream.refs()
    assert caught.value.code == "timeout"
    assert "0.5 seconds" in caught.value.why
    assert time.monotonic() - started < 8


@pytest.mark.parametrize(
    "kind",
    ["redirects in a circle", "says more than it sends", "sends garbage", "sends without end"],
)
def test_invalid_server_response_is_an_error(kind: str) -> None:
    codes = {"repo-unreachable", "fetch-interrupted", "git-failed", "timeout"}
    with lying_http(kind) as port, Upstream(f"http://127.0.0.1:{port}/up", timeout=5) as upstream:
        with pytest.raises(UpstreamError) as caught:
            upstream.refs()
        assert caught.value.code in codes
        assert caught.value.why


@pytest.mark.parametrize(
    ("program", "code"),
    [
        ("sleep 30", "timeout"),
        ("head -c 100000 /dev/urandom", "fetch-interrupted"),
        ("echo 'git@host: Permission denied (publickey).' >&2; exit 255", "auth-failed"),
        (r"printf 'repository corruption on the remote side.\0\n' >&2; exit 128", "git-failed"),
    ],
)
def test_misbehaving_ssh_server_is_an_error(
    program: str, code: str, up: Repo, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    head = up.commit({"pkg/a": os.urandom(200_000)})
    ssh = tmp_path / "ssh"
    ssh.write_text(f"#!/bin/sh\n{program}\n")
    ssh.chmod(0o755)
    monkeypatch.setenv("GIT_SSH", str(ssh))
    monkeypatch.setattr(LIMITS, "stall_timeout", 1.0)
    with Upstream("ssh://git@host/up") as upstream, pytest.raises(UpstreamError) as caught:
        upstream.cache_commits([head], "/pkg")
    assert caught.value.code == code and "x00" not in caught.value.why


def test_slow_server_does_not_time_out(
    served: tuple[Repo, Proxy], monkeypatch: pytest.MonkeyPatch
) -> None:
    up, proxy = served
    head = up.commit({"pkg/a": os.urandom(600_000)})
    monkeypatch.setattr(LIMITS, "stall_timeout", 2.5)
    proxy.pause = 0.02  # for each of some 150 pieces
    started = time.monotonic()
    with Upstream(f"git://127.0.0.1:{proxy.port}/up") as upstream:
        assert len(read_all(upstream, head, "/pkg")["a"]) == 600_000
    assert time.monotonic() - started > 2.5


def packs(repository: Path) -> list[Path]:
    found = list(repository.glob("objects/pack/*.pack"))
    assert found
    return found


def truncate_pack(repository: Path) -> None:
    for pack in packs(repository):
        pack.chmod(0o644)
        pack.write_bytes(pack.read_bytes()[: pack.stat().st_size // 2])


def flip_pack(repository: Path) -> None:
    for pack in packs(repository):
        pack.chmod(0o644)
        data = bytearray(pack.read_bytes())
        data[len(data) // 2] ^= 0xFF
        pack.write_bytes(data)


def put(make: Callable[[Path], object], path: Path) -> None:
    """Replace a file or folder with something else."""
    shutil.rmtree(path) if path.is_dir() else path.unlink()
    make(path)


DAMAGE: dict[str, Callable[[Path], object]] = {
    "pack truncated": truncate_pack,
    "pack flipped": flip_pack,
    "packs removed": lambda r: shutil.rmtree(r / "objects" / "pack"),
    "objects removed": lambda r: shutil.rmtree(r / "objects"),
    "garbage HEAD": lambda r: (r / "HEAD").write_bytes(b"\0garbage"),
    "garbage config": lambda r: (r / "config").write_text("[core\nx"),
    "empty index": lambda r: [
        (i.unlink(), i.write_bytes(b"")) for i in (p.with_suffix(".idx") for p in packs(r))
    ],
    "garbage shallow": lambda r: (r / "shallow").write_text("not an id\n"),
    "shallow lock": lambda r: (r / "shallow.lock").write_text(""),
    "a pipe for HEAD": lambda r: put(os.mkfifo, r / "HEAD"),
    "a pipe for the config": lambda r: put(os.mkfifo, r / "config"),
    "a pipe for an index": lambda r: put(os.mkfifo, packs(r)[0].with_suffix(".idx")),
    "a pipe for a folder": lambda r: put(os.mkfifo, r / "refs" / "heads"),
    "a pipe for all": lambda r: put(os.mkfifo, r),
    "a folder for a file": lambda r: put(Path.mkdir, r / "HEAD"),
    "a folder for the lock of a ref": lambda r: (r / "refs/heads/x.lock").mkdir(),
    "a file for a folder": lambda r: put(Path.touch, r / "ready"),
    "a program in the config": lambda r: (r / "config").write_text(
        "[core]\n\tbare = true\n\tsshCommand = touch /tmp/no\n"
    ),
    **({"another owner": lambda r: os.chown(r / "HEAD", 12345, 0)} if os.geteuid() == 0 else {}),
    "all but the folder": lambda r: [
        shutil.rmtree(p) if p.is_dir() else p.unlink() for p in r.iterdir()
    ],
}


@pytest.mark.parametrize("damage", list(DAMAGE))
def test_damaged_cache_is_rebuilt(up: Repo, cache: Path, damage: str) -> None:
    old = up.commit({f"pkg/{n}": f"{n}" * 50 for n in range(50)})
    with Upstream(up.url) as upstream:
        before = read_all(upstream, old, "/pkg")
    new = up.commit({"pkg/1": "new"})
    (repository,) = [p for p in cache.iterdir() if p.is_dir()]
    DAMAGE[damage](repository)
    notes: list[str] = []
    with Upstream(up.url, note=notes.append) as upstream:
        assert read_all(upstream, old, "/pkg") == before
        head = upstream.resolve("main", "/pkg").commit
        assert head == new
        assert read_all(upstream, head, "/pkg")["1"] == b"new"
    assert len(notes) == ("lock" not in damage), notes
    (repository,) = [p for p in cache.iterdir() if p.is_dir()]
    DAMAGE[damage](repository)
    with Upstream(up.url) as upstream:  # the other way round: first to the network
        assert upstream.resolve("main", "/pkg").commit == new
        assert read_all(upstream, new, "/pkg")["1"] == b"new"


def test_git_does_not_run_in_a_cache_before_it_is_checked(up: Repo, cache: Path) -> None:
    """Git would wait for the pipe until the stall timeout."""
    commit = up.commit({"pkg/1": "1"})
    with Upstream(up.url) as upstream:
        read_all(upstream, commit, "/pkg")
    (repository,) = [p for p in cache.iterdir() if p.is_dir()]
    DAMAGE["a pipe for HEAD"](repository)
    with Upstream(up.url) as upstream:
        upstream.cache_commits([commit], "/pkg")
        assert upstream.git.started == []


def test_cache_recovers_from_a_folder_in_place_of_a_ref(up: Repo, cache: Path) -> None:
    head = up.commit({"pkg/1": "1"})
    notes: list[str] = []
    for _ in range(2):
        with Upstream(up.url, note=notes.append) as upstream:
            assert upstream.fetch_ref("main", "/pkg").commit == head
        (ref,) = cache.glob(f"*/refs/pkgupdate/{head}")
        put(Path.mkdir, ref)
    assert len(notes) == 1


def test_many_fetches_are_packed_together(
    up: Repo, cache: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("pkgupdate.upstream.cache.MAX_PACKS", 5)
    up.git("config", "uploadpack.allowFilter", "true")
    up.git("config", "uploadpack.allowAnySha1InWant", "true")
    commits = [up.commit({"pkg/a": f"{n}", "other/b": f"{n}"}) for n in range(9)]
    notes: list[str] = []
    for commit in commits:
        with Upstream(up.url, note=notes.append) as upstream:
            upstream.cache_commits([commit], "/pkg")
    assert len(list(cache.glob("*/objects/pack/*.pack"))) <= 6
    with Upstream(up.url, offline=True) as upstream:
        assert [read_all(upstream, commit, "/pkg")["a"] for commit in commits] == [
            b"%d" % n for n in range(9)
        ]
    assert not notes


def test_cache_damage_during_a_read_is_repaired(up: Repo, cache: Path) -> None:
    head = up.commit({f"pkg/{n}": f"{n}" for n in range(300)})
    with Upstream(up.url) as upstream:
        upstream.cache_commits([head], "/pkg")
        entries = upstream.tree(head, "/pkg")
        reading = upstream.read(entry.oid for entry in entries.values())
        seen = [next(reading)]
        (repository,) = [p for p in cache.iterdir() if p.is_dir()]
        shutil.rmtree(repository)
        child = upstream._reader._child
        assert child
        child.kill()
        seen += reading
        assert [data.decode() for _, data in seen] == list(entries)


def test_a_git_that_is_slow_to_read_gets_all_of_its_input(tmp_path: Path) -> None:
    """More than fits into a pipe, on a busy machine."""
    git = Gateway(tmp_path)
    text = b"x" * 300_000
    output = git.run("slow", config={"alias.slow": "!sleep 0.7; wc -c"}, stdin=text)
    assert int(output.stdout) == len(text)
    assert git.run("deaf", config={"alias.deaf": "!true"}, stdin=text).stdout == b""


def test_a_damaged_cache_offline_says_so(up: Repo, cache: Path) -> None:
    head = up.commit({"pkg/a": "1"})
    with Upstream(up.url) as upstream:
        upstream.cache_commits([head], "/pkg")
    (repository,) = [p for p in cache.iterdir() if p.is_dir()]
    truncate_pack(repository)
    with Upstream(up.url, offline=True) as upstream, pytest.raises(UpstreamError) as caught:
        read_all(upstream, head, "/pkg")
    assert caught.value.code == "cache-damaged"
    assert str(repository) in caught.value.hint


def test_two_processes_share_a_cold_cache(up: Repo) -> None:
    commits = [up.commit({f"pkg/{n}": str(n)}) for n in range(6)]
    program = (
        "import sys\nfrom pkgupdate.upstream.repository import Upstream\n"
        "repo, commits = sys.argv[1], sys.argv[2:]\n"
        "with Upstream(repo) as upstream:\n"
        "    upstream.cache_commits(commits, '/pkg')\n"
        "    for commit in commits:\n"
        "        tree = upstream.tree(commit, '/pkg')\n"
        "        print(len(list(upstream.read(e.oid for e in tree.values()))))\n"
    )
    children = [
        subprocess.Popen(
            [sys.executable, "-c", program, up.url, *order], stdout=subprocess.PIPE, text=True
        )
        for order in (commits, commits[::-1], commits[::2])
    ]
    results = [child.communicate(timeout=60)[0].split() for child in children]
    numbers = [str(n + 1) for n in range(6)]
    assert results == [numbers, numbers[::-1], numbers[::2]]


def test_locked_cache_is_reported_as_busy(up: Repo, cache: Path) -> None:
    head = up.commit({"a": "1"})
    held, release = threading.Event(), threading.Event()

    def hold() -> None:
        with Cache(cache, cache_name(parse_remote(up.url))).lock():
            held.set()
            release.wait(20)

    holder = threading.Thread(target=hold)
    holder.start()
    held.wait(20)
    with Upstream(up.url, timeout=0.3) as upstream, pytest.raises(UpstreamError) as caught:
        upstream.cache_commits([head], "/")
    release.set()
    holder.join()
    assert caught.value.code == "cache-busy"


def test_unwritable_cache_is_an_error(up: Repo, tmp_path: Path) -> None:
    head = up.commit({"a": "1"})
    (tmp_path / "file").write_text("")
    upstream = Upstream(up.url, cache_dir=tmp_path / "file" / "cache")
    with upstream, pytest.raises(UpstreamError) as caught:
        upstream.cache_commits([head], "/")
    assert caught.value.code == "cache-unwritable"


@pytest.mark.parametrize("folder", ["", "not/yet/there"])
def test_empty_read_only_cache_is_replaced_by_a_temporary_one(
    up: Repo, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, folder: str
) -> None:
    head = up.commit({"a": "1"})
    read_only = tmp_path / "read-only"
    read_only.mkdir()
    access = os.access  # permissions do not hold for root, as whom tests may run
    monkeypatch.setattr(
        os, "access", lambda path, mode: (path, mode) != (read_only, os.W_OK) and access(path, mode)
    )
    with Upstream(up.url, cache_dir=read_only / folder) as upstream:
        upstream.cache_commits([head], "/")
        assert upstream.locked_commit(head) == head
    assert list(read_only.iterdir()) == []


def test_server_may_require_the_git_suffix(tmp_path: Path) -> None:
    up = Repo(tmp_path / "srv" / "up")
    head = up.commit({"a": "1"})
    # A daemon with strict paths knows the repository by its exact name alone.
    bare = tmp_path / "strict" / "up.git"
    shutil.copytree(up.path / ".git", bare)
    port = free_port()
    command = ["git", "daemon", "--strict-paths", "--export-all", f"--base-path={bare.parent}"]
    command += ["--listen=127.0.0.1", f"--port={port}", str(bare)]
    daemon = subprocess.Popen(command, stderr=subprocess.DEVNULL)
    try:
        deadline = time.monotonic() + 10
        while True:
            try:
                socket.create_connection(("127.0.0.1", port)).close()
                break
            except OSError:
                assert time.monotonic() < deadline
                time.sleep(0.05)
        with Upstream(f"git://127.0.0.1:{port}/up", cache_dir=tmp_path / "c") as upstream:
            assert read_all(upstream, upstream.resolve("", "/").commit, "/") == {"a": b"1"}
            assert upstream.resolve("main", "/").commit == head
    finally:
        daemon.terminate()
        daemon.wait()
