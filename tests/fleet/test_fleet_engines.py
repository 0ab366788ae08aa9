"""Every engine makes the same updates, even if workers are killed."""

import json
import os
import signal
import subprocess
import sys
import threading
import time
from functools import partial
from pathlib import Path
from unittest.mock import patch

import pytest
from synthetic_fleet import inventory

from pkgupdate.errors import PkgUpdateError
from pkgupdate.fleet.engine import open_engine, report_task
from tests.fleet.small_fleet import BASE, Fleet
from tests.support.program import Run

pytestmark = pytest.mark.slow


def die_once(flag: Path, number: int) -> int:
    """Die the first time that the third item is worked on."""
    with report_task(str(number)):
        if number == 2 and not flag.exists():
            flag.touch()
            os.kill(os.getpid(), signal.SIGKILL)
        return number * number


def die_always(number: int) -> int:
    if number == 2:
        os.kill(os.getpid(), signal.SIGKILL)
    return number


def test_work_of_a_killed_worker_is_retried(tmp_path: Path) -> None:
    heard: list[tuple[str, bool]] = []
    with open_engine("local", 2, lambda *event: heard.append(event)) as engine:
        found = dict(engine.map_unordered(partial(die_once, tmp_path / "flag"), range(5)))
    assert found == {number: number * number for number in range(5)}
    assert ("4", True) in heard and ("4", False) in heard


def wait(number: int) -> None:
    with report_task(str(number)):
        threading.Event().wait()


def test_interrupt_cancels_read_only_work_that_would_never_finish() -> None:
    def interrupt(task: str, has_begun: bool) -> None:
        if (task, has_begun) == ("0", True):
            os.kill(os.getpid(), signal.SIGINT)

    with open_engine("local", 2, interrupt) as engine:
        assert list(engine.map_unordered(str, [1])) == [(1, "1")]
        with pytest.raises(KeyboardInterrupt):
            list(engine.map_unordered(wait, range(3), only_reads=True))


def abort_before_task(number: int) -> None:
    signal.raise_signal(signal.SIGUSR1)
    with report_task(str(number)):
        pass


def test_abort_that_precedes_a_task_cancels_it() -> None:
    with open_engine("local", 1) as engine, pytest.raises(KeyboardInterrupt):
        list(engine.map_unordered(abort_before_task, [0], only_reads=True))


def report_progress(number: int) -> int:
    for _ in range(3000):
        with report_task("one of very many packages with a long name"):
            number += 1
    return number


def test_workers_do_not_block_on_unread_progress_messages() -> None:
    with open_engine("local", 1) as engine:
        assert list(engine.map_unordered(report_progress, [0])) == [(0, 3000)]


def test_item_that_kills_every_worker_is_abandoned() -> None:
    with open_engine("local", 1) as engine:
        found = dict(engine.map_unordered(die_always, [2]))
    assert isinstance(found[2], PkgUpdateError) and found[2].code == "worker-lost"


def test_next_worker_runs_the_command_of_a_lost_worker(fleet: Fleet, run: Run) -> None:
    program = Path("open").absolute()
    program.write_text(
        "#!/bin/sh\necho $1 >>asked\ntest -e killed || { touch killed; kill -KILL $PPID; }\n"
    )
    program.chmod(0o755)
    fleet.file.write_text(inventory([f"{BASE}/team-0.git"]))
    fleet.add_to_inventory(f"groups:\n- handIn:\n    command: {program} {{branch}}\n")
    assert "2 packages: 2 handed in.\n" in run("update").out
    assert len(set(Path("asked").read_text().split())) == 2
    assert not fleet.git("team-0", "for-each-ref", "refs/pkgupdate/")
    assert "2 packages: 2 in review.\n" in run("update").out


@patch.dict(os.environ)  # Dask leaves settings of Python in it, which the fork server cannot have
def test_dask_makes_the_same_commits(
    fleet: Fleet, run: Run, monkeypatch: pytest.MonkeyPatch
) -> None:
    pytest.importorskip("distributed", reason="needs the extra `fleet`")
    monkeypatch.setenv("GIT_AUTHOR_DATE", "1767225600 +0000")
    monkeypatch.setenv("GIT_COMMITTER_DATE", "1767225600 +0000")
    teams = ("team-0", "team-1", "team-2")
    assert "6 handed in" in run("update", "--engine", "dask").out
    made = [fleet.branches(team) for team in teams]
    for team in teams:
        for branch in fleet.branches(team):
            fleet.git(team, "update-ref", "-d", f"refs/heads/pkgupdate/{branch}")
    assert "6 handed in" in run("update").out
    assert [fleet.branches(team) for team in teams] == made


def dask(part: str, *words: str) -> subprocess.Popen[bytes]:
    command = [sys.executable, "-m", f"distributed.cli.dask_{part}", "--no-dashboard", *words]
    return subprocess.Popen(command, stderr=subprocess.DEVNULL)


def test_dead_dask_scheduler_is_reported_once_with_a_summary(fleet: Fleet, run: Run) -> None:
    """It dies while the first repository is handed in."""
    pytest.importorskip("distributed", reason="needs the extra `fleet`")
    from dask import config

    file = Path("scheduler.json")
    file.touch()
    processes = [dask("scheduler", "--host=127.0.0.1", "--port=0", f"--scheduler-file={file}")]
    try:
        while not (text := file.read_text()).endswith("}"):
            assert processes[0].poll() is None
            time.sleep(0.05)
        address = json.loads(text)["address"]
        processes.append(dask("worker", address, "--nthreads=1", "--no-nanny"))
        command = f"kill -KILL {processes[0].pid}"
        fleet.add_to_inventory(f"groups:\n- handIn:\n    command: {command}\n")
        with config.set({"distributed.comm.timeouts.connect": "5s"}):
            outcome = run("update", "--engine", address.replace("tcp", "dask"))
    finally:
        for process in processes:
            process.kill()
            process.wait()
    assert outcome.code == 3 and "6 packages: 6 failed.\n" in outcome.out
    assert outcome.err.count("error[") == outcome.err.count("error[dask-unreachable]") == 1


def interrupt_until_delivered(pid: int) -> None:
    """Send SIGINT to a process group, and wait for its leader to receive it; pending ones merge."""
    os.killpg(pid, signal.SIGINT)
    status = Path(f"/proc/{pid}/status")  # Linux only
    while status.exists() and "(zombie)" not in (text := status.read_text()):
        if not int(text.partition("ShdPnd:")[2].split()[0], 16) & 1 << (signal.SIGINT - 1):
            return


def interrupted(fleet: Fleet, number: int) -> tuple[int, str, str]:
    """Send a signal once the first repository is submitted; return exit code, stdout and stderr.

    An interrupt reaches all processes, like Ctrl-C, and is sent twice.
    """
    held = Path("held").resolve()  # while it exists, the first push does not return
    if number == signal.SIGINT:
        held.touch()
    hook = fleet.folder / "team-0.git" / "hooks" / "post-receive"
    hook.parent.mkdir(exist_ok=True)
    hook.write_text(f"#!/bin/sh\nwhile [ -e '{held}' ]; do sleep 0.01; done\n")
    hook.chmod(0o755)
    command = [sys.executable, "-m", "pkgupdate", "fleet", "update", "--workers", "1"]
    program = subprocess.Popen(
        [*command, "--log", "log.jsonl"],
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
        start_new_session=True,
        text=True,
    )
    made = fleet.folder / "team-0.git" / "refs" / "heads" / "pkgupdate"
    while not made.exists() and program.poll() is None:
        time.sleep(0.01)
    if number == signal.SIGINT:
        try:
            interrupt_until_delivered(program.pid)
            interrupt_until_delivered(program.pid)
        finally:
            held.unlink()
    else:
        program.send_signal(number)
    out, err = program.communicate()  # its workers have the pipes, too: they are gone by then
    return program.returncode, out, err


def test_an_interruption_leaves_no_repository_half_done(
    fleet: Fleet, run: Run, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.delenv("TESTS_FORK_SERVER", raising=False)
    code, out, err = interrupted(fleet, signal.SIGINT)
    numbers = [len(fleet.branches(f"team-{number}")) for number in range(3)]
    assert numbers[0] == 2 and set(numbers) <= {0, 2} and sum(numbers) < 6
    done, left = sum(numbers), 6 - sum(numbers)
    assert code == 130
    assert err == f"interrupted; {left} updates not started; run the command again to resume\n"
    assert f"{done} packages: {done} handed in.\n" in out
    assert len(Path("log.jsonl").read_text().splitlines()) == done
    assert f"6 packages: {left} handed in, {done} in review" in run("update").out


def test_workers_exit_when_the_parent_is_killed(
    fleet: Fleet, run: Run, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.delenv("TESTS_FORK_SERVER", raising=False)
    assert interrupted(fleet, signal.SIGKILL)[0] == -signal.SIGKILL
    assert "6 packages: " in run("update").out
    assert {len(fleet.branches(f"team-{number}")) for number in range(3)} == {2}
