"""Run a function on many items in forked workers.

Workers inherit the parent's state, so they start at once and only results are pickled. The parent
redoes whatever a worker fails to do, so results and errors equal those of a single process. A
worker writes nothing, runs no exit handlers, and ends when the parent is gone.

This is used for the resources, checks and report of a large package, and for whole packages. A
worker that plans a package opens its own files and may fork workers itself.
"""

import gc
import os
import pickle
import signal
import sys
import threading
from collections.abc import Callable, Hashable, Iterator, Sequence
from contextlib import contextmanager, suppress
from typing import Any, BinaryIO, NoReturn, Self

_MAX_PROCESSES = 4
_MAX_BATCHES = 256
"""A batch number fits one byte. Idle workers take the next batch."""

_LENGTH_BYTES = 8
_ENDINGS = {signal.SIGINT, signal.SIGTERM}
_PR_SET_PDEATHSIG = 1

_is_worker = False


class OnlyInParent(Exception):
    """A worker was asked for something that only the parent process can do."""


def require_parent_process() -> None:
    """Leave the current item to the parent if this is a worker.

    Call it before reading shared pipes or changing state that the parent needs.
    """
    if _is_worker:
        raise OnlyInParent


def worker_count() -> int:
    """Return how many processes to use; 1 if forking is unavailable or unsafe.

    It is unsafe with other threads, whose locks a fork inherits, and with macOS's system libraries.
    """
    if not hasattr(os, "fork") or not hasattr(os, "sched_getaffinity"):
        return 1
    if _is_worker or _thread_count() > 1:
        return 1
    return min(len(os.sched_getaffinity(0)), _MAX_PROCESSES)


def _thread_count() -> int:
    """Count the threads that run Python code.

    `threading` knows only those that it started, and a program that calls our library may have
    others. The kernel's count would not do: it includes a thread for a while after its `join`.
    """
    return max(threading.active_count(), len(sys._current_frames()))


def map_in_workers[T: Hashable, R](
    work: Callable[[T], R], items: Sequence[T], workers: int, *, is_apart: bool = False
) -> dict[T, R]:
    """Map items to results, using this process and up to `workers - 1` forks.

    work: returns a picklable result and has no side effect that matters.
    items: largest first, so that the workers finish together.
    is_apart: the work uses nothing that the parent has open, so `require_parent_process` passes.

    An item is missing from the result if `work` raised, its worker died, its result does not load,
    or no pipe was available. The caller must process such items itself.
    """
    number = min(len(items), _MAX_BATCHES)
    done: dict[T, R] = {}
    with suppress(OSError), _open_work_queue_pipe(number) as tickets, _Workers() as pool:

        def claim_batches() -> Iterator[Sequence[T]]:
            while ticket := os.read(tickets, 1):
                yield items[ticket[0] :: number]

        for _ in range(min(workers, number) - 1):
            pool.start(lambda: (_process_batch(work, batch) for batch in claim_batches()), is_apart)
        for batch in claim_batches():
            done |= _process_batch(work, batch)
        for results in pool.results():
            done |= results
    return done


@contextmanager
def in_background[R](work: Callable[[], R]) -> Iterator[Callable[[], R]]:
    """Start work in a worker, and yield a function that returns its result.

    That function does the work itself if there is no second CPU or the worker fails.
    """
    with _Workers() as pool:
        if worker_count() > 1:
            with suppress(OSError):
                pool.start(lambda: (work() for _ in range(1)), is_apart=False)

        def wait_for_result() -> R:
            delivered: list[R] = list(pool.results())
            return delivered[0] if delivered else work()

        yield wait_for_result


def _process_batch[T: Hashable, R](work: Callable[[T], R], batch: Sequence[T]) -> dict[T, R]:
    results = {}
    for item in batch:
        with suppress(Exception):
            results[item] = work(item)
    return results


@contextmanager
def _open_work_queue_pipe(number: int) -> Iterator[int]:
    """Open a pipe from which each number below `number` is read by exactly one process."""
    read, write = os.pipe()
    try:
        os.write(write, bytes(range(number)))
        os.close(write)
        yield read
    finally:
        os.close(read)


class _Workers:
    """Running workers. Those that outlive the context are killed."""

    def __init__(self) -> None:
        self._pipes: dict[int, int] = {}

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        for pid in list(self._pipes):
            with suppress(ProcessLookupError):
                os.kill(pid, signal.SIGKILL)
            self._reap_worker(pid)

    def start(self, job: Callable[[], Iterator[object]], is_apart: bool) -> None:
        """Fork a worker for the job, unless the system is out of resources."""
        mask = signal.pthread_sigmask(signal.SIG_BLOCK, ())
        read, write = os.pipe()
        try:
            # Delay signals until the worker is registered and has reset its handlers.
            signal.pthread_sigmask(signal.SIG_BLOCK, _ENDINGS)
            parent = os.getpid()
            pid = os.fork()
            if pid == 0:
                _run_worker(job, is_apart, parent, read, write, mask)
            self._pipes[pid] = read
        except OSError:
            os.close(read)
        finally:
            os.close(write)
            signal.pthread_sigmask(signal.SIG_SETMASK, mask)

    def results(self) -> Iterator[Any]:
        """Yield the workers' results until all have exited."""
        for pid, pipe in list(self._pipes.items()):
            with open(pipe, "rb", closefd=False) as stream:
                yield from _load_results(stream)
            self._reap_worker(pid)

    def _reap_worker(self, pid: int) -> None:
        os.close(self._pipes.pop(pid))
        with suppress(ChildProcessError):  # raised if SIGCHLD is ignored
            os.waitpid(pid, 0)


def _load_results(stream: BinaryIO) -> Iterator[Any]:
    """Yield the results that load. Each has its length before it, so a bad one costs no others."""
    while length := stream.read(_LENGTH_BYTES):
        try:
            result = pickle.loads(stream.read(int.from_bytes(length)))
        except Exception:  # loading calls constructors, which may raise anything
            continue
        yield result


def _run_worker(
    job: Callable[[], Iterator[object]],
    is_apart: bool,
    parent: int,
    read: int,
    write: int,
    mask: set[signal.Signals] | set[int],
) -> NoReturn:
    """Run the job in a worker, send its results and exit."""
    global _is_worker
    try:
        _is_worker = not is_apart
        gc.freeze()  # inherited garbage may hold the program's own processes and files
        gc.disable()
        for ending in _ENDINGS:
            signal.signal(ending, signal.SIG_DFL)
        signal.pthread_sigmask(signal.SIG_SETMASK, mask)
        if is_apart:  # it may wait for a build, so the check between two batches comes late
            _end_with_parent()
        os.close(read)  # so that writing fails once the program is gone
        nowhere = os.open(os.devnull, os.O_WRONLY)
        os.dup2(nowhere, 1)
        os.dup2(nowhere, 2)
        pickles: list[bytes] = []
        for results in job():
            if os.getppid() != parent:
                break
            with suppress(Exception):
                data = pickle.dumps(results, pickle.HIGHEST_PROTOCOL)
                pickles += (len(data).to_bytes(_LENGTH_BYTES), data)
        with open(write, "wb") as pipe:
            pipe.writelines(pickles)
    finally:
        os._exit(0)


def _end_with_parent() -> None:
    import ctypes

    ctypes.CDLL(None).prctl(_PR_SET_PDEATHSIG, int(signal.SIGKILL))
