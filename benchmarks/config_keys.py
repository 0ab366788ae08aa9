"""Measure how the merge by key scales: `python benchmarks/config_keys.py [KEYS]`.

Upstream edits a tenth of the keys; local edits another tenth and sorts them. Exits with 1 if ten
times the keys take more than twelve times the CPU time (best of seven runs).
"""

from __future__ import annotations

import sys
import time
import timeit

from pkgupdate import merge_package


def seconds(format: str, count: int) -> float:
    def lines(edited: int) -> list[str]:
        return [f"# about {n}\nkey{n}={n + (n % 10 == edited)}\n" for n in range(count)]

    sides = [
        {f"a.{format}": "".join(side).encode()} for side in (lines(-1), lines(1), sorted(lines(2)))
    ]
    assert len(merge_package(*sides).decisions) == count // 10
    return min(
        timeit.repeat(lambda: merge_package(*sides), timer=time.process_time, repeat=7, number=1)
    )


def main() -> int:
    count = int(sys.argv[1]) if sys.argv[1:] else 300
    ratios = []
    for format in ("properties", "env", "ini", "toml"):
        small, large = seconds(format, count), seconds(format, 10 * count)
        ratios.append(large / small)
        print(f"{format:10} {small * 1000:6.1f} ms {large * 1000:7.1f} ms {ratios[-1]:5.1f}x")
    return int(max(ratios) > 12)


if __name__ == "__main__":
    sys.exit(main())
