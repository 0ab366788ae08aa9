"""Pass an interrupt on to the threads that wait for a process. Only the main thread receives it."""

import threading
from typing import TYPE_CHECKING, Final

if TYPE_CHECKING:
    from concurrent.futures import Executor

CANCELLED: Final = threading.Event()
"""While it is set, whoever waits for a process ends it, and raises KeyboardInterrupt."""


def cancel_jobs(pool: Executor) -> None:
    """Start no further job, and end the processes of those that run."""
    pool.shutdown(wait=False, cancel_futures=True)
    CANCELLED.set()
    try:
        pool.shutdown()
    finally:
        CANCELLED.clear()
