"""Make every forked process take part in some work, without depending on timing."""

import multiprocessing
import os

FORK = multiprocessing.get_context("fork")


def rendezvous(processes):
    """Return a function whose first call in each process waits until all have called it."""
    # A `Barrier` would keep a file open, which the tests for leaks would notice.
    early, gate, arrived = FORK.Semaphore(processes - 1), FORK.Semaphore(0), set()

    def meet():
        if os.getpid() not in arrived:
            arrived.add(os.getpid())
            if early.acquire(block=False):
                assert gate.acquire(timeout=60)
            gate.release()

    return meet
