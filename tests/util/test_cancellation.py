"""An interrupt reaches the running jobs, and no later work."""

import threading
from concurrent.futures import ThreadPoolExecutor

from pkgupdate.util.cancellation import CANCELLED, cancel_jobs


def test_a_running_job_sees_the_cancellation_and_a_waiting_one_never_starts():
    pool, has_started = ThreadPoolExecutor(1), threading.Event()

    def wait():
        has_started.set()
        return CANCELLED.wait(60)

    running, waiting = pool.submit(wait), pool.submit(wait)
    has_started.wait()
    cancel_jobs(pool)
    assert (running.result(), waiting.cancelled(), CANCELLED.is_set()) == (True, True, False)
