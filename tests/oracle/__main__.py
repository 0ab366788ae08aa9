"""Run any number of oracle cases in parallel. Failures are minimized, printed and can be saved."""

import argparse
import gc
import json
import sys
import time
from collections import Counter
from collections.abc import Callable
from difflib import unified_diff
from functools import cache, partial
from multiprocessing import Pool
from pathlib import Path
from random import Random

from pkgupdate import merge_yaml

from .history import Versions, history, history_case
from .json_texts import random_json
from .judge import fault, faults, smallest
from .lines import Manifest, line_case, manifests
from .recipes import random_recipe
from .shared import random_shared
from .strings import random_held
from .wanted import Case

TESTDATA = Path(__file__).parents[2] / "testdata"
CHUNK = 200
"""How many cases are merged as one package: too few for it to be shared out among processes."""


def case_of(kind: str, folders: tuple[Path, ...], seed: int) -> Case:
    """Generate the case for a seed."""
    rng = Random(seed)
    if kind == "recipes":
        return random_recipe(rng, f"shop-{seed}")
    if kind == "strings":
        return random_held(rng)
    if kind == "shared":
        return random_shared(rng)
    if kind == "json":
        return random_json(rng)
    if kind == "history":
        return history_case(rng, _history(folders))
    return line_case(rng, _manifests(folders))


@cache
def _manifests(folders: tuple[Path, ...]) -> list[Manifest]:
    return manifests(*folders)


@cache
def _history(repositories: tuple[Path, ...]) -> list[Versions]:
    return history(*repositories)


def check(
    make: Callable[[int], Case], seeds: range, *, is_alone: bool = False
) -> list[tuple[int, str]]:
    """Return the failing seeds with their failures.

    is_alone: merge each case as a separate package, since real files may repeat a resource.
    """
    gc.disable()  # to look for cycles takes a fifth of the time, and grows with all that is loaded
    try:
        cases = [make(seed) for seed in seeds]
        found = zip(seeds, map(fault, cases) if is_alone else faults(cases), strict=True)
        return [(seed, what) for seed, what in found if what]
    finally:
        gc.enable()


def shown(case: Case) -> str:
    """Format a case as the original text and the diffs to each other text."""
    original, upstream, local = case.sides()
    wanted = case.wanted().text
    try:
        got = merge_yaml(original, upstream, local).text or ""
    except Exception as error:
        got = f"{type(error).__name__}: {error}"
    out = ["--- original", original]
    for title, before, after in (
        ("upstream's edits", original, upstream),
        ("local edits", original, local),
        ("wanted, and what came out instead", wanted, got),
    ):
        lines = unified_diff(before.splitlines(True), after.splitlines(True), n=2)
        out += [f"--- {title}", *[line.rstrip("\n") for line in list(lines)[2:]]]
    return "\n".join(out)


def save(case: Case, folder: Path) -> None:
    """Write a case as tests/cli/test_single_merge_cases.py runs it in testdata/cases/spelling."""
    folder.mkdir(parents=True, exist_ok=True)
    names = ("original", "upstream", "local", "expected")
    for name, text in zip(names, (*case.sides(), case.wanted().text), strict=True):
        (folder / f"{name}.yaml").write_bytes(text.encode())
    about = {
        "id": folder.name.partition("-")[0],
        "options": [],
        "compare": "bytes",
        "expected_conflicts": 0,
        "must_report": [],
    }
    (folder / "case.json").write_text(json.dumps(about, indent=2) + "\n")


def main() -> int:
    parser = argparse.ArgumentParser(prog="python -m tests.oracle", description=__doc__)
    parser.add_argument(
        "kind", choices=("recipes", "strings", "json", "lines", "shared", "history")
    )
    parser.add_argument(
        "folders",
        nargs="*",
        type=Path,
        help="manifests for lines (testdata), or repositories for history",
    )
    parser.add_argument("--count", type=int, default=5000, help="how many cases")
    parser.add_argument("--seed", type=int, default=0, help="of the first case; others count up")
    parser.add_argument("--processes", type=int, default=1)
    parser.add_argument("--show", type=int, default=1, help="cases printed of each kind of fault")
    parser.add_argument("--save", type=Path, metavar="FOLDER", help="write these as test cases")
    options = parser.parse_intermixed_args()
    folders = tuple(options.folders) or (TESTDATA,)
    make = partial(case_of, options.kind, folders)
    judge = partial(check, make, is_alone=options.kind == "history")
    end = options.seed + options.count
    chunks = [range(i, min(i + CHUNK, end)) for i in range(options.seed, end, CHUNK)]
    cases, shown_of = 0, Counter[str]()
    started = time.monotonic()
    with Pool(options.processes) as pool:
        for chunk, found in zip(chunks, pool.imap(judge, chunks), strict=True):
            cases += len(chunk)
            for seed, what in found:
                shown_of[what] += 1
                if shown_of[what] > options.show:
                    print(f"seed {seed}: {what}", flush=True)
                    continue
                case = smallest(make(seed))
                print(f"\n=== {options.kind}, seed {seed}: {what}\n{shown(case)}", flush=True)
                if options.save:
                    name = f"M{seed}-{options.kind}-{what.replace(' ', '-')}"
                    save(case, options.save / name)
            if cases % 1000 == 0:
                print(f"{cases} cases, {shown_of.total()} faults", flush=True)
    print(f"\n{cases} cases in {time.monotonic() - started:.0f} s, {shown_of.total()} faults")
    for what, times in shown_of.most_common():
        print(f"{times:6} {what}")
    return 1 if shown_of else 0


if __name__ == "__main__":
    sys.exit(main())
