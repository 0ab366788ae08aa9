"""Worker processes give the same results, errors and counts as a single process."""

import gc
import os
import pickle
import signal
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import asdict
from pathlib import Path

import pytest
from hypothesis import HealthCheck, example, given, settings

from pkgupdate.document.values import MISSING, NULL
from pkgupdate.package import workers
from pkgupdate.package.checks import crds, preconditions
from pkgupdate.package.combine import parallel as units
from pkgupdate.package.combine.resources import Merged, UnitMerger
from pkgupdate.package.package_merge import PackageMerge
from pkgupdate.package.workers import map_in_workers, worker_count
from pkgupdate.report import detail
from pkgupdate.util.text_cache import TextCache
from tests.package.support import Files, merge, resource
from tests.support.crds import OLD, crd, database
from tests.support.random_packages import packages
from tests.support.rendezvous import FORK, rendezvous
from tests.support.seeds import rounds

pytestmark = pytest.mark.skipif(not hasattr(os, "fork"), reason="this system cannot fork")

PROGRAM = os.getpid()


def in_worker() -> bool:
    return os.getpid() != PROGRAM


@pytest.fixture(autouse=True)
def worker_pids(monkeypatch: pytest.MonkeyPatch) -> Iterator[list[int]]:
    """Collect the process IDs of all workers, and check that no worker or open file is left."""
    global PROGRAM
    PROGRAM = os.getpid()
    gc.collect()  # or files that earlier tests left open may be closed during this one
    gc.freeze()  # scanning the survivors again would take a second for each test
    files = set(Path("/dev/fd").iterdir())
    forked: list[int] = []
    fork = os.fork

    def counted() -> int:
        forked.append(fork())
        return forked[-1]

    monkeypatch.setattr(os, "fork", counted)
    yield forked
    for pid in forked:
        with pytest.raises(ChildProcessError):
            os.waitpid(pid, os.WNOHANG)
    assert set(Path("/dev/fd").iterdir()) == files


@contextmanager
def with_workers(number: int = 2) -> Iterator[None]:
    """Merge in that many processes, however small the package."""
    for cache in TextCache.instances:  # or workers would repeat the single process's results
        cache.clear()
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(units, "MIN_PARALLEL_CHARACTERS", 0)
        patch.setattr(detail, "MIN_PARALLEL_CHARACTERS", 0)
        patch.setattr(preconditions, "MIN_PARALLEL_CHARACTERS", 0)
        patch.setattr(workers, "worker_count", lambda: number)
        yield


def assert_same(one: PackageMerge, other: PackageMerge) -> None:
    assert one.changes == other.changes
    assert one.decisions == other.decisions
    assert asdict(one.stats) == asdict(other.stats)


def edited(count: int, **texts: str) -> tuple[Files, Files, Files]:
    """Return a package in which both sides edited every resource. `texts`: other such files."""

    def version(a: int, b: int) -> Files:
        data = f"data:\n  a: '{a}'\n  b: '{b}'\n  both: '{a + b}'\n"
        return {f"{i:03}.yaml": resource(f"r{i}", data) for i in range(count)} | texts

    return version(1, 1), version(2, 1), version(1, 3)


CRD = """\
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: widgets.example.com
spec:
  group: example.com
  names: {kind: Widget, plural: widgets}
  versions:
    - name: v1
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec:
              type: object
              properties:
                parts:
                  type: array
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [id]
                  items: {type: object, properties: {id: {type: string}}}
"""


def widgets(count: int, first_has_list: bool = True) -> tuple[Files, Files, Files]:
    """Custom resources; both sides edited their lists, which merge by key or by position."""

    def version(upstream: bool, local: bool) -> Files:
        files: Files = {"crd.yaml": CRD}
        for i in range(count):
            parts = [
                f"{{id: a, size: {2 if upstream else 1}}}",
                f"{{id: b, size: {3 if local else 1}}}",
            ]
            if local:
                parts.reverse()
            spec = f"spec:\n  color: {'red' if upstream else 'blue'}\n  size: {3 if local else 1}\n"
            if i or first_has_list:
                spec += f"  parts: [{', '.join(parts)}]\n"
            files[f"{i:03}.yaml"] = resource(f"w{i}", spec, kind="Widget", version="example.com/v1")
        return files

    return version(False, False), version(True, False), version(False, True)


KPTFILE = "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: sub\n"


@settings(
    max_examples=rounds(60, default=15), deadline=None, suppress_health_check=[HealthCheck.too_slow]
)
@given(packages())
@example(
    (
        {"sub/Kptfile": KPTFILE},
        {"sub/Kptfile": resource("web", "data:\n  a: one\n")},
        {"sub/Kptfile": resource("web", "data:\n  a: two\n")},
    )
)
@pytest.mark.slow
def test_workers_give_the_same_result_for_random_packages(
    package: tuple[Files, Files, Files],
) -> None:
    alone = merge(*package)
    with with_workers():
        shared = merge(*package)
    # Processes share neither file contents nor this count.
    shared.stats.files_read = alone.stats.files_read
    assert_same(shared, alone)


@pytest.mark.parametrize("number", [2, 4])
@pytest.mark.slow
def test_workers_merge_a_package_edited_throughout(worker_pids: list[int], number: int) -> None:
    package = edited(300)
    alone = merge(*package)
    assert alone.stats.documents_parsed == 900
    with with_workers(number):
        assert_same(merge(*package), alone)
    assert len(worker_pids) == number - 1


@pytest.mark.integration
def test_workers_give_the_same_report(worker_pids: list[int]) -> None:
    original, upstream, _ = edited(20)
    result = merge(original, upstream, original)
    alone = detail.expand_to_fields(result.decisions, result.changes)
    assert not worker_pids
    with with_workers():
        assert detail.expand_to_fields(result.decisions, result.changes) == alone
    assert worker_pids and all(decision.path for decision in alone)


@pytest.mark.integration
@pytest.mark.parametrize("worker_fails", [False, True])
def test_schema_check_in_a_worker_gives_the_same_warnings(monkeypatch, worker_pids, worker_fails):
    local = {"crd.yaml": OLD, "a.yaml": database("{mode: a}")}
    package = {"crd.yaml": OLD}, {"crd.yaml": crd("{size: {type: integer}}")}, local
    alone = merge(*package).warnings
    check, runs_in_parent = crds.schema_violations, []

    def recorded_check(ctx):
        if in_worker() and worker_fails:
            raise OSError
        runs_in_parent.append(True)
        return check(ctx)

    monkeypatch.setattr(crds, "schema_violations", recorded_check)
    with with_workers():
        assert merge(*package).warnings == alone
    assert [warning.check for warning in alone] == ["schema-violation"]
    assert worker_pids and bool(runs_in_parent) is worker_fails


@pytest.mark.integration
def test_workers_handle_unmergeable_files(worker_pids: list[int]) -> None:
    versions = edited(20)
    for number, files in enumerate(versions):
        files["twice.yaml"] = resource("twice", f"data:\n  a: '{number}'\n  a: '{number}'\n")
        files["broken.yaml"] = resource("broken", f"data: [{number}\n")
    alone = merge(*versions)
    assert sum("twice" in d.note for d in alone.decisions) == 1
    with with_workers():
        assert_same(merge(*versions), alone)
    assert len(worker_pids) == 2  # the files make the merge begin again


@pytest.mark.integration
@pytest.mark.parametrize("first_has_list", [True, False])
def test_package_crds_apply_in_workers(first_has_list: bool) -> None:
    package = widgets(20, first_has_list)
    alone = merge(*package)
    with with_workers():
        assert_same(merge(*package), alone)
    (text,) = (c.after.content for c in alone.changes if c.path == "007.yaml" and c.after)
    assert b"parts: [{id: b, size: 3}, {id: a, size: 2}]" in text


@contextmanager
def waiting_parent(merges: int) -> Iterator[list[str]]:
    """Hold the parent until workers began this many merges; yield the files that it merges."""
    merged: list[str] = []
    original, begun, fork, awaited = UnitMerger.merge_resource, FORK.Semaphore(0), os.fork, []

    def fork_and_await() -> int:
        awaited[:] = range(merges)
        return fork()

    def merge_late(self: UnitMerger, unit: units.Unit) -> Merged:
        if in_worker():
            begun.release()
        else:
            assert unit.local
            while awaited:
                assert begun.acquire(timeout=30), awaited
                awaited.pop()
            merged.append(unit.local.path)
        return original(self, unit)

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(UnitMerger, "merge_resource", merge_late)
        patch.setattr(os, "fork", fork_and_await)
        yield merged


@pytest.mark.integration
def test_crds_are_loaded_before_workers_start() -> None:
    with with_workers(), waiting_parent(30) as merged:
        merge(*widgets(60))
    assert len(merged) < 40  # most were merged by the copy, and not again here


@pytest.mark.integration
def test_crd_needed_by_a_worker_is_loaded_by_the_parent() -> None:
    package = widgets(20, first_has_list=False)
    for files in package:
        for number in range(20):
            if number != 7:  # which is left to the end, as the smallest
                text, path = str(files[f"{number:03}.yaml"]), f"{number:03}.yaml"
                files[path] = text.split("  parts")[0] + "  long: " + "x" * 200 + "\n"
    alone = merge(*package)
    assert alone.stats.documents_parsed == 61
    with with_workers(), waiting_parent(10) as merged:
        assert_same(merge(*package), alone)
    assert merged[-1] == "007.yaml"
    assert len(merged) < 15


@pytest.mark.slow
def test_small_packages_are_merged_by_one_process(
    worker_pids: list[int], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(workers, "worker_count", lambda: 2)
    merge(*edited(100))
    assert not worker_pids
    merge(*edited(1000))
    assert len(worker_pids) == 1


def test_work_without_parsing_starts_no_workers(worker_pids: list[int]) -> None:
    original, upstream, _ = edited(20)
    for one, other in ((upstream, original), (original, upstream), (upstream, upstream)):
        with with_workers():
            merge(original, one, other)
        assert not worker_pids


BESIDE_A_THREAD = """\
import _thread, os, threading
from pkgupdate.package.workers import worker_count

os.sched_getaffinity = lambda pid: range(64)
alone, running = worker_count(), threading.Event()
wait = lambda: running.set() or threading.Event().wait()
{start}
running.wait()
print(alone, worker_count())
"""


@pytest.mark.usefixtures("processes")
@pytest.mark.parametrize(
    "start",
    ["threading.Thread(target=wait, daemon=True).start()", "_thread.start_new_thread(wait, ())"],
)
def test_no_workers_start_while_other_threads_run(start: str) -> None:
    program = BESIDE_A_THREAD.format(start=start)
    assert subprocess.check_output([sys.executable, "-c", program], text=True) == "4 1\n"


def test_no_workers_start_if_the_cpu_count_is_unknown(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(workers, "_thread_count", lambda: 1)
    monkeypatch.delattr(os, "sched_getaffinity", raising=False)
    assert worker_count() == 1


def test_work_continues_in_the_parent_if_fork_fails(monkeypatch: pytest.MonkeyPatch) -> None:
    def fork() -> int:
        raise BlockingIOError

    monkeypatch.setattr(os, "fork", fork)
    assert map_in_workers(str, [1, 2, 3], 3) == {1: "1", 2: "2", 3: "3"}


def test_every_worker_is_used_and_every_item_is_processed_once() -> None:
    meet = rendezvous(3)
    done = map_in_workers(lambda item: meet() or (item * item, os.getpid()), range(1000), 3)
    assert {item: square for item, (square, _) in done.items()} == {i: i * i for i in range(1000)}
    assert len({pid for _, pid in done.values()}) == 3


def test_killed_worker_returns_no_results() -> None:
    meet = rendezvous(2)

    def work(item: int) -> int:
        meet()
        if in_worker():
            os.kill(os.getpid(), signal.SIGKILL)
        return item * item

    done = map_in_workers(work, range(100), 2)
    assert len(done) == 99
    assert all(done[item] == item * item for item in done)


@pytest.mark.integration
def test_results_sent_before_a_worker_is_killed_stay_intact(worker_pids: list[int]) -> None:
    meet = rendezvous(2)

    def work(item: int) -> bytes:
        meet()
        if in_worker():
            # The timer ends the worker while it is blocked on the full pipe.
            signal.signal(signal.SIGALRM, signal.SIG_DFL)
            signal.setitimer(signal.ITIMER_REAL, 1)
        else:
            os.waitid(os.P_PID, worker_pids[0], os.WEXITED | os.WNOWAIT)
        return bytes(50_000)  # more than a pipe holds at once

    done = map_in_workers(work, range(60), 2)
    assert 1 < len(done) < 60
    assert set(done.values()) == {bytes(50_000)}


class FailsToLoad:
    def __reduce__(self):
        return int, ("not a number",)


def test_the_parent_redoes_background_work_whose_result_does_not_load() -> None:
    with with_workers(), workers.in_background(lambda: FailsToLoad() if in_worker() else 1) as wait:
        assert wait() == 1


def test_a_result_that_does_not_load_costs_only_its_own_item(worker_pids: list[int]) -> None:
    meet, done_here = rendezvous(2), []

    def work(item: int) -> object:
        meet()
        done_here.append(item)
        if not in_worker():  # leave all other items to the worker
            os.waitid(os.P_PID, worker_pids[0], os.WEXITED | os.WNOWAIT)
        return FailsToLoad() if in_worker() and done_here == [item] else item

    done = map_in_workers(work, range(6), 2)
    assert len(done) == 5
    assert all(result == item for item, result in done.items())


@pytest.mark.integration
def test_killed_worker_does_not_change_the_result(
    worker_pids: list[int], monkeypatch: pytest.MonkeyPatch
) -> None:
    package = edited(100)
    alone = merge(*package)
    original = UnitMerger.merge_resource

    def merge_or_die(self: UnitMerger, unit: units.Unit) -> Merged:
        if in_worker() and unit.local and unit.local.path > "050.yaml":
            os.kill(os.getpid(), signal.SIGKILL)
        return original(self, unit)

    monkeypatch.setattr(UnitMerger, "merge_resource", merge_or_die)
    with with_workers(3):
        assert_same(merge(*package), alone)
    assert len(worker_pids) == 2


@pytest.mark.integration
@pytest.mark.parametrize("fault", [OSError, MemoryError, RecursionError, SystemExit])
def test_work_that_fails_only_in_workers_is_redone_by_the_parent(
    monkeypatch: pytest.MonkeyPatch, fault: type[BaseException]
) -> None:
    package = edited(60)
    alone = merge(*package)
    original = UnitMerger.merge_resource

    def merge_here(self: UnitMerger, unit: units.Unit) -> Merged:
        if in_worker():
            raise fault("only in a copy")
        return original(self, unit)

    monkeypatch.setattr(UnitMerger, "merge_resource", merge_here)
    with with_workers():
        assert_same(merge(*package), alone)


@pytest.mark.integration
def test_first_failing_item_determines_the_error(monkeypatch: pytest.MonkeyPatch) -> None:
    original = UnitMerger.merge_resource

    def merge_some(self: UnitMerger, unit: units.Unit) -> Merged:
        assert unit.local
        if unit.local.path > "020.yaml":
            raise OSError(unit.local.path)
        return original(self, unit)

    monkeypatch.setattr(UnitMerger, "merge_resource", merge_some)
    with with_workers(3), pytest.raises(OSError, match=r"^021.yaml$"):
        merge(*edited(60))


def test_unpicklable_worker_results_are_omitted() -> None:
    meet = rendezvous(2)
    done = map_in_workers(lambda item: meet() or (lambda: item), range(100), 2)
    assert 0 < len(done) < 100  # those of this process


@pytest.mark.integration
def test_interrupt_stops_workers_that_would_never_finish() -> None:
    meet = rendezvous(3)

    def work(item: int) -> None:
        meet()
        if in_worker():
            signal.pause()
        raise KeyboardInterrupt

    with pytest.raises(KeyboardInterrupt):
        map_in_workers(work, range(10), 3)


SCRIPT = """\
import atexit, multiprocessing, os, signal, sys
from pkgupdate.package.workers import map_in_workers

def work(item):
    if os.getpid() == program:
        barrier.wait()
        os.write(1, b"ready\\n")
        while True:
            signal.pause()
    if not started:
        started.append(item)
        print("copy", flush=True)
        print("copy", file=sys.stderr)
        os.close(parent_end)
        barrier.wait()
        os.read(worker_end, 1)  # returns when the parent exits
        while os.getppid() == program:
            os.sched_yield()
    os.write(int(sys.argv[1]), b"x")

barrier, started = multiprocessing.get_context("fork").Barrier(3), []
worker_end, parent_end = os.pipe()
program = os.getpid()
print("once", end=" ")
atexit.register(print, "at the end")
try:
    map_in_workers(work, range(200), 3)
finally:
    print("finally")
"""


@pytest.fixture
def script(processes, tmp_path: Path) -> Iterator[tuple[subprocess.Popen[str], int]]:
    """Run a program with two workers, and a pipe to which they write a byte per finished item."""
    path = tmp_path / "script.py"
    path.write_text(SCRIPT)
    lifeline, end = os.pipe()
    with subprocess.Popen(
        [sys.executable, path, str(end)],
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
        text=True,
        env={**os.environ, "PYTHONUNBUFFERED": ""},
        start_new_session=True,
        pass_fds=[end],
    ) as program:
        os.close(end)
        assert program.stdout
        assert program.stdout.readline() == "ready\n"
        yield program, lifeline
        program.kill()  # after a failed test, it would wait forever
    os.close(lifeline)


@pytest.mark.slow
def test_signal_to_all_processes_is_reported_once(
    script: tuple[subprocess.Popen[str], int],
) -> None:
    program, lifeline = script
    os.killpg(program.pid, signal.SIGINT)
    out, err = program.communicate(timeout=20)
    assert out == "once finally\nat the end\n"
    assert err.count("Traceback") == err.count("KeyboardInterrupt") == 1
    assert "copy" not in err
    assert os.read(lifeline, 1) == b""


def test_workers_do_not_outlive_the_parent(script: tuple[subprocess.Popen[str], int]) -> None:
    program, lifeline = script
    program.kill()
    with open(lifeline, "rb", closefd=False) as finished:
        assert finished.read() == b"xx"  # each worker's current item, of 200


def test_sentinels_survive_pickling() -> None:
    assert pickle.loads(pickle.dumps([MISSING]))[0] is MISSING
    assert pickle.loads(pickle.dumps(NULL)) == NULL
