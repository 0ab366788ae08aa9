"""Update `pkg` in the current folder to v2, and print what share of the CPU its proof took.

The proof is the comparison of all files with what they were made of, just before they are written
(`pkgupdate/package/write_check.py`); noting what they were made of counts, too.
"""

from __future__ import annotations

import time
from collections.abc import Callable
from resource import RUSAGE_CHILDREN, RUSAGE_SELF, getrusage
from typing import Any

import pkgupdate
from pkgupdate.journal import journal
from pkgupdate.package.assemble import layout

spent = 0.0


def timed(function: Callable[..., Any]) -> Callable[..., Any]:
    """The function, its CPU time added to `spent`."""

    def run(*given: Any) -> Any:
        global spent
        start = time.process_time()
        try:
            return function(*given)
        finally:
            spent += time.process_time() - start

    return run


if __name__ == "__main__":
    for module, name in ((layout, "documents_after"), (journal, "check_write")):
        setattr(module, name, timed(getattr(module, name)))
    pkgupdate.update("pkg", "v2")
    usages = [getrusage(who) for who in (RUSAGE_SELF, RUSAGE_CHILDREN)]
    print(spent / sum(usage.ru_utime + usage.ru_stime for usage in usages))
