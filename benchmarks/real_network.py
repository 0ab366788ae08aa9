"""Time real updates beside kpt, over HTTP with a round trip of 50 ms, and print a Markdown table.

    python benchmarks/real_network.py [--runs 3] [--program PKGUPDATE] REPO:DIRECTORY:OLD:NEW...

REPO is a Git repository on this machine, and OLD and NEW are tags. The server allows partial
clones, as GitHub and GitLab do. Each program fetches OLD, one file gets a local edit, and the
update is timed with an empty cache and with the cache that the fetch left. The output has medians.
"""

import argparse
import shutil
import sys
import tempfile
from pathlib import Path
from statistics import geometric_mean

from slow_proxy import SlowProxy
from synthetic import git
from timing import Series, caches, timed

from tests.support.upstream_servers import smart_http

CACHES = ("empty", "warm")


def time_update(program: list[str], source: str, new: str, cache: str, into: Series) -> None:
    """Fetch a package, edit one file, and time the update."""
    with tempfile.TemporaryDirectory() as name:
        use, cached = Path(name, "use"), Path(name, "caches")
        environment = caches(cached) | {"GIT_ALLOW_PROTOCOL": "file:http"}
        git(Path(name), "init", "-q", "use")
        timed([*program, "get", source, "pkg"], use, environment, Series())
        line = "\n  namespace: "
        file = next(path for path in sorted(use.rglob("*.yaml")) if line in path.read_text())
        file.write_text(file.read_text().replace(line, f"\n  finalizers: [example.org/a]{line}", 1))
        git(use, "add", "-A")
        git(use, "commit", "-qm", "edited")
        if cache == "empty":
            shutil.rmtree(cached)
        timed([*program, "update", f"pkg@{new}"], use, environment, into)


def measure(served: Path, port: int, options: argparse.Namespace) -> None:
    """Print a row for each update and cache, and the geometric means of the ratios."""
    print("| update | cache | s | MiB | kpt, s | ratio |\n" + "|---" * 6 + "|")
    ratios: dict[str, list[float]] = {cache: [] for cache in CACHES}
    for number, update in enumerate(options.updates):
        repository, directory, old, new = update.rsplit(":", 3)
        git(served, "clone", "-q", "--bare", "-s", str(Path(repository).resolve()), f"{number}.git")
        for setting in ("allowFilter", "allowAnySHA1InWant"):
            git(served / f"{number}.git", "config", f"uploadpack.{setting}", "true")
        source = f"http://127.0.0.1:{port}/{number}.git/{directory}@{old}"
        for cache in CACHES:
            ours, kpt = Series(), Series()
            for _ in range(options.runs):
                time_update([options.program], source, new, cache, ours)
                time_update(["kpt", "pkg"], source, new, cache, kpt)
            ratios[cache].append(ours.median("wall") / kpt.median("wall"))
            print(
                f"| `{directory}`, {old} to {new} | {cache} | {ours.median('wall'):.2f}"
                f" | {ours.median('memory'):.0f} | {kpt.median('wall'):.2f}"
                f" | {ratios[cache][-1]:.2f} |",
                flush=True,
            )
    for cache in CACHES:
        print(f"| geometric mean | {cache} | | | | {geometric_mean(ratios[cache]):.2f} |")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("updates", nargs="+", metavar="REPO:DIRECTORY:OLD:NEW")
    parser.add_argument("--runs", type=int, default=3)
    parser.add_argument("--program", default=str(Path(sys.executable).with_name("pkgupdate")))
    with tempfile.TemporaryDirectory() as folder, smart_http(Path(folder)) as port:
        measure(Path(folder), SlowProxy(port).port, parser.parse_args())


if __name__ == "__main__":
    main()
