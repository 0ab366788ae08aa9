"""Count the results that each heuristic matching pass makes right and wrong.

Usage: python tools/ablate_passes.py [--merges FILE.jsonl.xz] [REPOSITORY[:FOLDER] …]

Each input is merged once, and again without each pass that matched something in it. A result is
right if it has the committed values without a collision, and wrong if it silently has others.

--merges holds one JSON object per line: `id`, `path`, `base`, `ours`, `theirs` and `result`.
From a repository, an input is built from three versions A, B and C of a package: upstream goes
from A to B, local is C with that commit reverted by Git, and the result must be C.
"""

import argparse
import json
import lzma
import subprocess
import tempfile
from collections import Counter, defaultdict
from collections.abc import Iterator
from itertools import chain
from pathlib import Path
from typing import Any
from unittest.mock import patch

import yaml
from try_histories import Files, History, package_directories

from pkgupdate import PkgUpdateError, merge_package
from pkgupdate.matching.engine import Matcher

Input = tuple[str, list[Files]]
"""A name, and the original, upstream, local and committed files."""
DISTANCES = (8, 3, 1)
"""How many versions C is after B. The first that Git can revert cleanly is used."""


def real_merges(path: str) -> Iterator[Input]:
    """Read recorded merges."""
    with lzma.open(path, "rt") as lines:
        for row in map(json.loads, lines):
            sides = ("base", "theirs", "ours", "result")
            yield row["id"], [{Path(row["path"]).name: row[side].encode()} for side in sides]


def reordered_history(source: str, limit: int) -> Iterator[Input]:
    """Build inputs from the history of each package in a repository."""
    repository, _, folder = source.partition(":")
    with tempfile.TemporaryDirectory() as clone:

        def git(*words: str) -> str:
            command = ["git", "-C", clone, "-c", "user.name=a", "-c", "user.email=a@example.com"]
            done = subprocess.run([*command, *words], capture_output=True, text=True, check=False)
            return "" if done.returncode else done.stdout.strip()

        def merge(original: str, *trees: str) -> str:
            base = git("commit-tree", "-mbase", original)
            sides = (git("commit-tree", "-mside", "-p", base, tree) for tree in trees)
            return git("merge-tree", "--write-tree", *sides)

        git("clone", "--bare", "--shared", str(Path(repository).resolve()), ".")
        for directory in [folder] if folder else package_directories(clone):
            commits = git(
                "log", "--first-parent", "--reverse", "--format=%H", "--", directory or "."
            )
            trees = [f"{commit}:{directory}" for commit in commits.split()[:limit]]
            history = History(clone, "")
            for i in range(1, len(trees) - 1):
                for later in dict.fromkeys(trees[min(i + n, len(trees) - 1)] for n in DISTANCES):
                    local = merge(trees[i], trees[i - 1], later)
                    # The round trip fails if a later commit undid the change.
                    if local and merge(trees[i - 1], trees[i], local) == git("rev-parse", later):
                        yield (
                            trees[i],
                            [*map(history.files, (trees[i - 1], trees[i], local, later))],
                        )
                        break


def _values(content: bytes) -> object:
    """Return what a file means, ignoring comments, layout and order."""

    def plain(node: Any) -> str:
        if isinstance(node, tuple):
            return ":".join(map(plain, node))
        return (
            node.value
            if isinstance(node.value, str)
            else f"[{','.join(sorted(map(plain, node.value)))}]"
        )

    try:
        return sorted(filter(None, map(plain, yaml.compose_all(content, yaml.CSafeLoader))))
    except yaml.YAMLError:
        return content.split()


def outcome(versions: list[Files], without: str = "") -> tuple[str, set[str], bool]:
    """Merge without one pass. Return the outcome, the passes used, and whether it warned."""
    used, accept = set(), Matcher.accept_pairs

    def observe(self: Matcher[Any], step: Any, proposed: Any) -> None:
        before = len(self.pairs)
        accept(self, step, [pair for pair in proposed if step.name != without])
        if step.basis == "heuristic" and len(self.pairs) > before:
            used.add(step.name)

    original, upstream, local, expected = versions
    with (
        patch.object(Matcher, "accept_pairs", observe),
        patch("pkgupdate.package.workers.worker_count", lambda: 1),
    ):
        result = merge_package(original, upstream, local)
    if any(decision.kind == "collision" for decision in result.decisions):
        return "collision", used, False
    files = local | {c.path: c.after.content if c.after else b"" for c in result.changes}
    paths = (files.keys() | expected.keys()) - {"Kptfile"}  # which keeps its local name
    pairs = ((files.get(path, b""), expected.get(path, b"")) for path in paths)
    is_right = all(a == b or _values(a) == _values(b) for a, b in pairs)
    warned = any(warning.check == "heuristic-match" for warning in result.warnings)
    return "right" if is_right else "wrong", used, warned


def main() -> None:
    """Print the inputs that a pass makes worse, then the totals and a row per pass."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("repositories", nargs="*")
    parser.add_argument("--merges")
    parser.add_argument("--limit", type=int, default=150, help="versions of each package")
    options = parser.parse_args()
    histories = (reordered_history(source, options.limit) for source in options.repositories)
    totals: Counter[str] = Counter()
    table: dict[str, Counter[str]] = defaultdict(Counter)
    rank = ("wrong", "collision", "right").index
    for name, versions in chain(real_merges(options.merges) if options.merges else (), *histories):
        try:
            result, used, warned = outcome(versions)
        except PkgUpdateError:
            result, used, warned = "refused", set(), False
        totals.update({result: 1, "warned": warned})
        for step in used:
            other = outcome(versions, step)[0]
            gain = rank(result) - rank(other)
            table[step].update(used=1, better=int(gain > 0), worse=int(gain < 0))
            if gain < 0:
                print(f"{name}: {result}, but {other} without {step}")
    print(dict(totals))
    for step, counts in sorted(table.items()):
        print(f"| `{step}` | {counts['used']} | {counts['better']} | {counts['worse']} |")


if __name__ == "__main__":
    main()
