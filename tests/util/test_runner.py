"""The runner tells output, a refusal and a failure apart, and leaves no process behind."""

import os
import signal
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor

import pytest

from pkgupdate.util.cancellation import cancel_jobs
from pkgupdate.util.runner import (
    HELM,
    KUSTOMIZE,
    Answer,
    NoAnswer,
    NotStarted,
    TimedOut,
    current_runs,
    run,
    shared_runs,
)

pytestmark = pytest.mark.usefixtures("processes")


def run_script(program, script, seconds=30):
    return run(program, ["/bin/sh", "-c", script], os.environ, seconds)


ANSWERS = {
    "resources": (KUSTOMIZE, "echo a: 1; echo kind: A", Answer(b"a: 1\nkind: A\n")),
    "no resources": (KUSTOMIZE, "true", Answer()),
    "an empty chart": (HELM, "echo", Answer(b"\n")),
    "a refusal": (HELM, "echo 'Error: no' >&2; exit 1", Answer(refusal="Error: no")),
    "a patch that makes it panic": (KUSTOMIZE, "echo panic: >&2; exit 2", Answer(refusal="panic:")),
}
FAILURES = {
    "killed": (HELM, "echo 'Error: no' >&2; kill -9 $$", "killed by signal 9"),
    "killed behind a wrapper": (KUSTOMIZE, "echo Killed >&2; exit 137", "code 137"),
    "out of memory": (KUSTOMIZE, "echo 'fatal error: out of memory' >&2; exit 2", "code 2"),
    "silent": (KUSTOMIZE, "exit 1", "code 1"),
    "a version manager": (HELM, "echo 'No version is set' >&2; exit 1", "code 1"),
    "too old": (HELM, "echo 'Error: unknown flag: --x' >&2; exit 1", "code 1"),
    "a message": (HELM, "echo Choose a version", "other than resources"),
    "a banner": (KUSTOMIZE, "echo Welcome back; echo kind: A", "other than resources"),
}


@pytest.mark.parametrize(("program", "script", "answer"), ANSWERS.values(), ids=ANSWERS)
def test_output_and_a_refusal_are_answers(program, script, answer):
    assert run_script(program, script) == answer


@pytest.mark.parametrize(("program", "script", "message"), FAILURES.values(), ids=FAILURES)
def test_anything_else_is_no_answer(program, script, message):
    with pytest.raises(NoAnswer, match=message):
        run_script(program, script)


def test_a_missing_program_is_no_answer(tmp_path):
    with pytest.raises(NotStarted):
        run(HELM, [str(tmp_path / "helm")], {}, 30)


def test_after_a_timeout_no_check_of_the_update_waits_again():
    started = []
    with shared_runs() as runs:
        for program in (KUSTOMIZE, KUSTOMIZE, HELM):
            with pytest.raises(TimedOut), current_runs().of(program):
                started.append(program.name)
                run_script(program, "sleep 60", seconds=0.01)
    assert started == ["kustomize", "helm"]
    assert len(runs.failures) == 2
    assert current_runs().failures == []


@pytest.fixture
def fifo(tmp_path):
    """A grandchild holds it open, so reading it ends only when that process has ended."""
    os.mkfifo(path := tmp_path / "fifo")
    return path


def test_a_timeout_ends_the_children_of_the_program(fifo):
    with ThreadPoolExecutor(1) as pool:
        job = pool.submit(run_script, HELM, f"sleep 600 > {fifo} & wait", seconds=2)
        assert fifo.read_text() == ""
    assert isinstance(job.exception(), TimedOut)


def test_an_interrupt_ends_the_program_of_another_thread(fifo):
    pool = ThreadPoolExecutor(1)
    job = pool.submit(run_script, HELM, f"sleep 600 > {fifo} & wait", seconds=600)
    with fifo.open() as held:
        cancel_jobs(pool)
        assert held.read() == ""
    assert isinstance(job.exception(), KeyboardInterrupt)


@pytest.mark.parametrize("ending", [signal.SIGINT, signal.SIGTERM, signal.SIGKILL])
def test_the_program_ends_with_pkgupdate(fifo, ending):
    words = ["/bin/sh", "-c", f"sleep 600 > {fifo} & wait"]
    code = (
        "import os, signal; from pkgupdate.util.runner import *\n"
        "signal.signal(signal.SIGINT, signal.default_int_handler)\n"
        f"run(HELM, {words}, os.environ, 600)"
    )
    command = [sys.executable, "-c", code]
    with subprocess.Popen(command, stderr=subprocess.DEVNULL) as parent, fifo.open() as held:
        parent.send_signal(ending)
        assert held.read() == ""
