"""Compare an update from generated output with the same update from Git.

    python benchmarks/sources.py OLD NEW

OLD and NEW are folders of rendered manifests. The Git cache is warm, so neither run downloads.
"""

from __future__ import annotations

import os
import shutil
import statistics
import subprocess
import sys
from pathlib import Path
from tempfile import TemporaryDirectory


def run(*words):
    """Return the CPU time of a command and its children."""
    start = sum(os.times()[2:4])
    subprocess.run(words, check=True, stdout=subprocess.DEVNULL)
    return sum(os.times()[2:4]) - start


def compare(old, new):
    program = (sys.executable, "-m", "pkgupdate")
    git = ("git", "-C", "up", "-c", "user.name=bench", "-c", "user.email=bench@example.com")
    run("git", "init", "-q", "up")
    for tag, folder in (("v1", old), ("v2", new)):
        shutil.rmtree("up/p", ignore_errors=True)
        shutil.copytree(folder, "up/p")
        for words in (("add", "-A"), ("commit", "-qm", tag), ("tag", tag)):
            run(*git, *words)
    run(*program, "get", "up/p@v1", "git")
    run(*program, "get", "--from", old, "source@v1")
    run(*program, "update", "git@v2", "--dry-run")
    times = {"git": [], "source": []}
    for _ in range(7):
        for name, option in (("git", "--offline"), ("source", f"--from={new}")):
            times[name].append(run(*program, "update", f"{name}@v2", option))
            run(*program, "undo", name)
    git_time, source_time = map(statistics.median, times.values())
    print(f"Git {git_time:.2f} s, source {source_time:.2f} s, ratio {source_time / git_time:.2f}")


if __name__ == "__main__":
    folders = [Path(name).resolve() for name in sys.argv[1:]]
    with TemporaryDirectory() as scratch:
        os.chdir(scratch)
        os.environ.update(
            PKGUPDATE_CACHE_DIR=f"{scratch}/cache", PKGUPDATE_STATE_DIR=f"{scratch}/state"
        )
        compare(*folders)
