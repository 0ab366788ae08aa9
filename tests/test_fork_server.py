"""A command gives the same result in the fork server and in its own process."""

import os
import signal
import socket
import subprocess
import sys
from pathlib import Path

import pytest

PROGRAM = f"{sys.executable} -m pkgupdate"
COMMANDS = {
    "output": f"{PROGRAM} --version",
    "error": f"{PROGRAM} status nowhere",
    "stdin": f"echo 'a: 1' | {PROGRAM} merge --original=/dev/null --upstream=- --local=/dev/null",
    "different file": f"{PROGRAM} merge --original=/dev/null --upstream=/dev/fd/7 --local=x 7<x",
    "environment and folder": f"mkdir d; cd d; HOME=$PWD {PROGRAM} config show",
    "no streams": f"{PROGRAM} status nowhere <&- >&- 2>&-",
    "umask": f"umask 077; {PROGRAM} merge --original=x --upstream=x --local=x -o y; stat -c %a y",
    "file size": f"ulimit -f 0; {PROGRAM} merge --original=x --upstream=x --local=x -o y 2>&-",
    "a script": f"{Path(sys.executable).with_name('pkgupdate')} nonsense",
}


@pytest.fixture(autouse=True)
def _folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    if "TESTS_FORK_SERVER" not in os.environ:
        pytest.skip("there is no fork server on this system")
    (tmp_path / "x").write_text("a: 1\n")
    monkeypatch.chdir(tmp_path)


@pytest.mark.parametrize("command", COMMANDS.values(), ids=COMMANDS)
@pytest.mark.slow
def test_fork_server_and_subprocess_give_the_same_result(
    command: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    def end() -> tuple[int, str, str]:
        done = subprocess.run(["sh", "-c", command], capture_output=True, text=True)
        subprocess.run(["rm", "-rf", "d", "y"], check=True)
        return done.returncode, done.stdout, done.stderr

    here = end()
    monkeypatch.delenv("TESTS_FORK_SERVER")
    assert end() == here


@pytest.mark.usefixtures("processes")
def test_signals_reach_the_forked_command() -> None:
    waiting = [sys.executable, "-m", "pkgupdate", "fn"]  # reads stdin
    for number in (signal.SIGTERM, signal.SIGKILL):
        with subprocess.Popen(waiting, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as program:
            with pytest.raises(subprocess.TimeoutExpired):
                program.wait(0.5)
            program.send_signal(number)
            assert program.stdout
            assert program.stdout.read() == b""  # closed by the copy, too
            assert program.wait(20) == -number


def test_killed_client_does_not_affect_others() -> None:
    for sent in (b"", b"\x01", b"\x09\x00\x00\x00half"):
        with socket.socket(socket.AF_UNIX) as connection:
            connection.connect(os.environ["TESTS_FORK_SERVER"])
            connection.sendall(sent)
    with socket.socket(socket.AF_UNIX) as connection:
        connection.settimeout(20)
        connection.connect(os.environ["TESTS_FORK_SERVER"])
        connection.sendall(b"\x00" * 3)
        connection.shutdown(socket.SHUT_WR)
        assert connection.recv(1) == b""  # it is there, and says no
