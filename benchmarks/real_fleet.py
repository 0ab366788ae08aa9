"""Measure a fleet of forks of a real blueprint, each with its own setter values.

    python benchmarks/real_fleet.py CLONE FOLDER FROM TO [--forks 30] [--against PROGRAM]

Each fork gets the blueprint at FROM, appends its number to the names in the top setters.yaml, and
renders. The figure is the CPU time of `fleet update` to TO, with that of Git, divided by the forks.
--against also measures another release, in turns. --keep DIR leaves the fleet there.
"""

import argparse
import os
import re
import resource
import shutil
import statistics
import subprocess
import sys
import tempfile
from pathlib import Path

PROGRAM = str(Path(sys.executable).with_name("pkgupdate"))
_NAMES = re.compile(r"(?m)^(  [\w-]*(?:name|project-id): [a-z][\w-]*)$")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    for name in ("clone", "folder", "old", "new"):
        parser.add_argument(name)
    parser.add_argument("--forks", type=int, default=30)
    parser.add_argument("--runs", type=int, default=3)
    parser.add_argument("--against")
    parser.add_argument("--keep", type=Path)
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as temporary:
        top = (options.keep or Path(temporary)).resolve()
        top.mkdir(exist_ok=True)
        isolate(top)
        if not (top / "fleet.yaml").exists():
            make_fleet(top, options)
        programs = [PROGRAM, *filter(None, [options.against])]
        runs = [[measure(top, program) for program in programs] for _ in range(options.runs)]
    medians = [statistics.median(seconds) / options.forks for seconds in zip(*runs, strict=True)]
    for program, seconds in zip(programs, medians, strict=True):
        print(f"{1000 * seconds:5.0f} ms for each fork, {seconds / medians[-1]:.2f}  {program}")


def isolate(top: Path) -> None:
    os.environ |= {
        "PKGUPDATE_CACHE_DIR": str(top / "cache"),
        "PKGUPDATE_CONFIG": os.devnull,
        "GIT_CONFIG_GLOBAL": os.devnull,
        **{f"GIT_{role}_NAME": "you" for role in ("AUTHOR", "COMMITTER")},
        **{f"GIT_{role}_EMAIL": "you@example.org" for role in ("AUTHOR", "COMMITTER")},
    }


def run(folder: Path, *words: str | Path) -> None:
    subprocess.run(words, cwd=folder, check=True, stdout=subprocess.DEVNULL)


def make_fleet(top: Path, options: argparse.Namespace) -> None:
    run(top, "git", "clone", "-q", "--bare", Path(options.clone).resolve(), "upstream.git")
    run(top, "git", "init", "-q", "-b", "main", "work")
    work = top / "work"
    run(work, PROGRAM, "get", f"file://{top}/upstream.git/{options.folder}@{options.old}", "p")
    run(work, "git", "add", "--all")
    run(work, "git", "commit", "-qm", "Get the blueprint")
    run(work, "git", "tag", "fetched")
    urls = []
    for number in range(options.forks):
        run(work, "git", "reset", "-q", "--hard", "fetched")
        setters = work / "p/setters.yaml"
        setters.write_text(_NAMES.sub(rf"\1-t{number:02}", setters.read_text()))
        run(work, PROGRAM, "render", "p", "--quiet")
        run(work, "git", "commit", "-qam", "Fill in the setters")
        run(top, "git", "clone", "-q", "--bare", work, f"forks/t{number:02}.git")
        urls.append(f"- url: file://{top}/served/t{number:02}.git\n")
    head = "apiVersion: pkgupdate.dev/v1alpha1\nkind: Fleet\nrepositories:\n"
    (top / "fleet.yaml").write_text(f"{head}{''.join(urls)}groups: [{{target: {options.new}}}]\n")


def measure(top: Path, program: str) -> float:
    """Return the CPU seconds of a first update, with an empty cache."""
    for name in ("served", "cache"):
        shutil.rmtree(top / name, ignore_errors=True)
    shutil.copytree(top / "forks", top / "served")
    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    run(top, program, "fleet", "update", "--yes")
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    return after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime


if __name__ == "__main__":
    main()
