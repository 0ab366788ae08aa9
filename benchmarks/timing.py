"""Time whole commands, interleaved, each in a fresh copy of a repository with empty caches."""

import os
import shutil
import statistics
import subprocess
import tempfile
import time
from dataclasses import dataclass, field
from pathlib import Path

from synthetic import GIT_ENVIRONMENT


@dataclass
class Series:
    """The runs of one command: wall and CPU time in seconds, peak memory in MiB."""

    wall: list[float] = field(default_factory=list)
    cpu: list[float] = field(default_factory=list)
    memory: list[float] = field(default_factory=list)

    def median(self, figure: str) -> float:
        return statistics.median(getattr(self, figure))


def timed(command: list[str], cwd: Path, env: dict[str, str], into: Series) -> None:
    """Run a command once. CPU time includes its children; memory is of the largest process."""
    os.sync()  # earlier writes must not be charged to this command
    start = time.perf_counter()
    process = subprocess.Popen(
        command, cwd=cwd, env=env, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE
    )
    stderr = process.stderr.read()
    _, status, usage = os.wait4(process.pid, 0)
    process.returncode = os.waitstatus_to_exitcode(status)
    if process.returncode:
        raise SystemExit(f"{command} exited with {process.returncode}:\n{stderr.decode()}")
    into.wall.append(time.perf_counter() - start)
    into.cpu.append(usage.ru_utime + usage.ru_stime)
    into.memory.append(usage.ru_maxrss / 1024)


def caches(folder: Path) -> dict[str, str]:
    """Return an environment with all caches in a folder, and without network access for Git."""
    names = ("PKGUPDATE_CACHE_DIR", "PKGUPDATE_STATE_DIR", "KPT_CACHE_DIR")
    return GIT_ENVIRONMENT | {"GIT_ALLOW_PROTOCOL": "file"} | {n: str(folder / n) for n in names}


def interleaved(data: Path, runs: int, *commands: list[str]) -> list[Series]:
    """Run the commands in turn, each time in a new copy of `data/use`.

    Copies are not deleted in between: ext4 creates files slowly after many deletions.
    """
    results = [Series() for _ in commands]
    for _ in range(runs):
        for command, series in zip(commands, results, strict=True):
            folder = Path(tempfile.mkdtemp(dir=data))
            shutil.copytree(data / "use", folder / "use", symlinks=True)
            timed(command, folder / "use", caches(folder), series)
    return results
