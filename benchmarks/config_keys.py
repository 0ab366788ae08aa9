"""Measure how the merge by key scales: `python benchmarks/config_keys.py [KEYS]`.

Upstream edits a tenth of the keys; local edits another tenth and sorts them. Exits with 1 if ten
times the keys take more than twelve times the CPU time (median of nine pairs).
"""

from __future__ import annotations

import sys
import time
import timeit
from statistics import median

from pkgupdate import merge_package


def timer(format: str, count: int) -> timeit.Timer:
    def lines(edited: int) -> list[str]:
        return [f"# about {n}\nkey{n}={n + (n % 10 == edited)}\n" for n in range(count)]

    sides = [
        {f"a.{format}": "".join(side).encode()} for side in (lines(-1), lines(1), sorted(lines(2)))
    ]
    assert len(merge_package(*sides).decisions) == count // 10
    return timeit.Timer(lambda: merge_package(*sides), timer=time.process_time)


def main() -> int:
    count = int(sys.argv[1]) if sys.argv[1:] else 300
    ratios = []
    for format in ("properties", "env", "ini", "toml"):
        small, large = timer(format, count), timer(format, 10 * count)
        # Pairs of equally long samples cancel drift in the machine's speed.
        ratios.append(median(10 * large.timeit(1) / small.timeit(10) for _ in range(9)))
        print(f"{format:10} {ratios[-1]:5.1f}x")
    return int(max(ratios) > 12)


if __name__ == "__main__":
    sys.exit(main())
