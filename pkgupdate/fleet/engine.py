"""Run work on local processes or a Dask cluster, and retry it when a worker dies."""

import multiprocessing
import os
import signal
import sys
import threading
from collections import deque
from collections.abc import Callable, Generator, Iterable, Iterator
from concurrent.futures import (
    FIRST_COMPLETED,
    BrokenExecutor,
    CancelledError,
    Executor,
    Future,
    ProcessPoolExecutor,
    wait,
)
from contextlib import AbstractContextManager, ExitStack, contextmanager, suppress
from typing import TYPE_CHECKING, Final

from pkgupdate.bot.faults import error_without_message
from pkgupdate.errors import PkgUpdateError, UsageError, install_hint
from pkgupdate.util.garbage import collect_in_worker

if TYPE_CHECKING:
    from multiprocessing.connection import Connection


type Listener = Callable[[str, bool], None]
"""Receives a package's name, and True when work on it starts or False when it ends."""

RETRIES: Final = 2
"""How often the work of a lost worker is retried."""
_STOP_SIGNALS: Final = (signal.SIGINT, signal.SIGTERM)
_ABORT_SIGNAL: Final = signal.SIGUSR1
_MAX_NAME: Final = 900
"""In characters. Keeps an event below 4,096 bytes, the limit for an atomic pipe write."""
_TOPIC: Final = "pkgupdate"
_DASK: Final = "dask"


class Engine(AbstractContextManager["Engine"]):
    """Distributes work to an executor.

    start: returns an executor and a function that counts its workers. Called again after a crash.
    listener: is notified of an interruption; workers report progress themselves.
    """

    def __init__(
        self,
        start: Callable[[ExitStack], tuple[Executor, Callable[[], int]]],
        listener: Listener | None = None,
    ) -> None:
        self._start = start
        self._listener = listener
        self._stack = ExitStack()
        self._executor: Executor | None = None

    def __exit__(self, *_: object) -> None:
        """Wait for running work, even after an error."""
        with _ignore_signal(signal.SIGINT):  # a second Ctrl-C would leave the workers hanging
            self._stop_executor()

    def _stop_executor(self) -> None:
        if self._executor:
            self._executor.shutdown(wait=True)
            self._executor = None
        self._stack.close()

    def map_unordered[T, R](
        self, work: Callable[[T], R], items: Iterable[T], *, only_reads: bool = False
    ) -> Iterator[tuple[T, R | PkgUpdateError]]:
        """Run `work` on each item and yield the results as they complete.

        An item whose worker keeps dying gets the error `worker-lost`. After Ctrl-C, running items
        finish and KeyboardInterrupt is raised. With `only_reads`, local workers abort instead.
        """
        waiting = deque((item, 0) for item in items)
        running: dict[Future[R], tuple[T, int]] = {}
        is_broken = False
        with self._defer_signals(only_reads=only_reads) as interrupted:
            while running or (waiting and not interrupted):
                if is_broken and not running:
                    self._stop_executor()
                    is_broken = False
                if self._executor is None:
                    self._executor, self._workers = self._start(self._stack)
                # Queue nothing, so that an interruption waits only for running items.
                while waiting and not (interrupted or is_broken):
                    try:
                        if len(running) >= self._workers():
                            break
                        running[self._executor.submit(work, waiting[0][0])] = waiting[0]
                        waiting.popleft()
                    except BrokenExecutor:
                        is_broken = True
                    except PkgUpdateError as error:  # the scheduler is gone
                        while waiting:
                            yield waiting.popleft()[0], error
                is_broken |= yield from _finished_results(running, waiting)
        if interrupted:
            raise KeyboardInterrupt

    @contextmanager
    def _defer_signals(self, *, only_reads: bool) -> Iterator[list[int]]:
        """Defer SIGINT and SIGTERM, recording them in the yielded list."""
        interrupted: list[int] = []

        def record_signal(number: int, _: object) -> None:
            if self._listener and not interrupted:
                self._listener("interrupted: finishing the work in progress", True)
            interrupted.append(number)
            if only_reads and isinstance(self._executor, ProcessPoolExecutor):
                for process in multiprocessing.active_children():
                    os.kill(process.ident or 0, _ABORT_SIGNAL)

        before = {number: signal.signal(number, record_signal) for number in _STOP_SIGNALS}
        try:
            yield interrupted
        finally:
            for number, handler in before.items():
                signal.signal(number, handler)


def _finished_results[R, T](
    running: dict[Future[R], tuple[T, int]], waiting: deque[tuple[T, int]]
) -> Generator[tuple[T, R | PkgUpdateError], None, bool]:
    """Wait for results, queue lost items again, and return whether the executor broke."""
    is_broken = False
    for future in wait(running, return_when=FIRST_COMPLETED).done:
        item, tries = running.pop(future)
        try:
            yield item, future.result()
        except BrokenExecutor:
            is_broken = True
            if tries == RETRIES:
                yield item, _worker_lost_error()
            else:
                waiting.append((item, tries + 1))
        except Exception as error:  # a bug in one item must not stop the others
            yield item, reportable_error(error)
    return is_broken


def reportable_error(error: Exception) -> PkgUpdateError:
    """Convert an exception of a worker or of its scheduler to a reportable error."""
    if type(error).__name__ == "KilledWorker":
        return _worker_lost_error()
    if isinstance(error, CancelledError):  # only a lost scheduler cancels running work
        return _scheduler_lost_error()
    return error_without_message(error)


def _worker_lost_error() -> PkgUpdateError:
    return PkgUpdateError(
        "worker-lost",
        "the worker process died repeatedly",
        why="it was killed, probably for lack of memory",
        hint="use fewer workers at a time: --workers N",
    )


def _scheduler_lost_error() -> PkgUpdateError:
    return PkgUpdateError(
        "dask-unreachable",
        "the Dask scheduler stopped responding",
        hint="restart it, then rerun the command to resume",
    )


def open_engine(name: str, workers: int | None, listener: Listener | None = None) -> Engine:
    """Open the engine `local`, `dask` (a cluster on this machine) or `dask://HOST:PORT`.

    `workers` defaults to the number of CPUs. Raises UsageError `usage` or `dask-unavailable`.
    """
    if name == "local":
        return Engine(
            lambda stack: _start_local_pool(stack, workers or available_cpus(), listener), listener
        )
    scheme, _, address = name.partition("://")
    if scheme != _DASK:
        raise UsageError(
            "usage", f"unknown engine {name!r}", hint="local, dask, or dask://HOST:8786"
        )
    try:
        import distributed  # noqa: F401
    except ImportError as error:
        raise UsageError(
            "dask-unavailable",
            "Dask is not installed",
            why=error.msg,
            hint=f"on this machine and on the workers: {install_hint('distributed')}",
        ) from error
    return Engine(
        lambda stack: _connect_to_dask(stack, address, workers or available_cpus(), listener),
        listener,
    )


def available_cpus() -> int:
    """Return the number of CPUs that this process may use."""
    if hasattr(os, "sched_getaffinity"):
        return len(os.sched_getaffinity(0))
    return os.cpu_count() or 1


def _start_local_pool(
    stack: ExitStack, workers: int, listener: Listener | None
) -> tuple[Executor, Callable[[], int]]:
    # Use a pipe: a worker killed while writing to a queue would never release its lock.
    events, sender = multiprocessing.Pipe(duplex=False)
    # A fork server, Linux's default, would give workers its own environment and signal mask.
    context = multiprocessing.get_context("fork" if sys.platform == "linux" else None)
    executor = ProcessPoolExecutor(
        workers, context, initializer=_init_worker, initargs=(sender if listener else None,)
    )
    signal.pthread_sigmask(signal.SIG_BLOCK, _STOP_SIGNALS)  # until workers install their handlers
    try:
        executor.submit(os.getpid).result()  # fork the workers before starting a thread
    finally:
        signal.pthread_sigmask(signal.SIG_UNBLOCK, _STOP_SIGNALS)
    if listener:  # an unread pipe would block the workers
        thread = threading.Thread(target=_forward_events, args=(events, listener), daemon=True)
        thread.start()
        stack.callback(thread.join)
        stack.callback(sender.send, None)
    return executor, lambda: workers


def _forward_events(events: Connection, listener: Listener) -> None:
    while event := events.recv():
        with suppress(Exception):  # a display error must not stop the work
            listener(*event)


def _connect_to_dask(
    stack: ExitStack, address: str, workers: int, listener: Listener | None
) -> tuple[Executor, Callable[[], int]]:
    """Connect to Dask. Local workers get one thread each, because merging is CPU-bound."""
    from distributed import Client, LocalCluster

    if not address:
        with _ignore_signal(signal.SIGINT):  # inherited by the workers
            cluster = LocalCluster(
                n_workers=workers, threads_per_worker=1, dashboard_address=None, silence_logs=50
            )
        address = stack.enter_context(cluster).scheduler_address
    else:
        address = f"tcp://{address}"
    try:
        client = Client(address, set_as_default=False)
    except OSError as error:
        raise PkgUpdateError(
            "dask-unreachable", f"cannot reach a Dask scheduler at {address}", why=str(error)
        ) from error

    @stack.callback
    def close_client() -> None:
        # This can fail while the client tries to reach a lost scheduler, which is reported already.
        with suppress(RuntimeError, OSError):
            client.close()

    if listener:
        client.subscribe_topic(_TOPIC, lambda event: listener(*event[1]))
    executor = client.get_executor(pure=False, retries=RETRIES)

    def count_workers() -> int:
        try:
            return max(1, sum(client.nthreads().values()))
        except Exception as error:  # the type depends on the client's state
            raise _scheduler_lost_error() from error

    return executor, count_workers


@contextmanager
def _ignore_signal(number: signal.Signals) -> Iterator[None]:
    """Ignore a signal in this process and in children started meanwhile."""
    before = signal.signal(number, signal.SIG_IGN)
    try:
        yield
    finally:
        signal.signal(number, before)


_events: Connection | None = None
_tasks: list[str] = []
_is_aborted = False


def _init_worker(events: Connection | None) -> None:
    """Leave interruptions to the parent process, and prevent prompts."""
    global _events
    _events = events
    collect_in_worker()
    signal.signal(signal.SIGINT, signal.SIG_IGN)
    signal.signal(_ABORT_SIGNAL, _abort_work)
    signal.signal(signal.SIGTERM, signal.SIG_DFL)  # a broken pool stops its workers with it
    signal.pthread_sigmask(signal.SIG_UNBLOCK, _STOP_SIGNALS)
    with suppress(OSError):
        os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
    sys.stdin = open(os.devnull)  # noqa: PTH123, SIM115
    threading.Thread(target=_exit_with_parent, daemon=True).start()


def _abort_work(*_: object) -> None:
    """Abort the current work, which may be waiting for a slow server, and any later work."""
    global _is_aborted
    _is_aborted = True
    if _tasks:
        raise KeyboardInterrupt


def _exit_with_parent() -> None:
    """Exit when the parent process dies, instead of waiting for work forever."""
    if program := multiprocessing.parent_process():
        program.join()
        os._exit(1)


@contextmanager
def report_task(name: str) -> Iterator[None]:
    """Report the start and end of a worker's task."""
    _report_progress(name, True)
    _tasks.append(name)
    try:
        if _is_aborted:  # the signal came between submitting and starting this task
            raise KeyboardInterrupt
        yield
    finally:
        _tasks.remove(name)
        _report_progress(name, False)


def _report_progress(name: str, begins: bool) -> None:
    if _events:
        _events.send((name[:_MAX_NAME], begins))
    elif "distributed" in sys.modules:
        from distributed import get_worker

        with suppress(ValueError):  # not in a Dask worker
            get_worker().log_event(_TOPIC, (name, begins))
