"""Word the results of an update's builds. Those that succeed share a line, as do equal failures."""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from typing import Final

from pkgupdate.builds.outcome import Build
from pkgupdate.secrets.printable import printable

_SUCCESSES: Final = ("changed", "unchanged")


def build_lines(builds: Iterable[Build]) -> Iterator[str]:
    """Yield lines that name each build once.

    >>> print(*build_lines([Build("a", "unchanged"), Build("b", "changed", "1 resource differs")]))
    2 builds succeed: a (same output); b (1 resource differs)
    >>> print(*build_lines([Build("a", "skipped", "too slow"), Build("b", "skipped", "too slow")]))
    builds a, b: skipped (too slow)
    """
    successes: list[Build] = []
    by_result: dict[str, list[Build]] = defaultdict(list)
    for build in builds:
        if build.status in _SUCCESSES:
            successes.append(build)
        else:
            by_result[build.result].append(build)
    if len(successes) > 1:
        yield f"{len(successes)} builds succeed: {_by_remark(successes)}"
    elif successes:
        yield f"build {successes[0].report_line}"
    for result, group in by_result.items():
        yield f"{'builds' if len(group) > 1 else 'build'} {_paths(group)}: {result}"


def _by_remark(builds: Sequence[Build]) -> str:
    groups: dict[str, list[Build]] = defaultdict(list)
    for build in builds:
        remarks = ["same output"] if build.status == "unchanged" else []
        groups[printable(", ".join(filter(None, (*remarks, build.message))))].append(build)
    return "; ".join(
        _paths(group) + (remark and f" ({remark})") for remark, group in groups.items()
    )


def _paths(builds: Iterable[Build]) -> str:
    return printable(", ".join(build.path for build in builds))
