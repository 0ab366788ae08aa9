"""Time `pkgupdate update` beside `kpt pkg update` between two versions of a real package.

    python benchmarks/real_packages.py REPOSITORY DIRECTORY OLD NEW [--runs 3]

REPOSITORY is a Git repository on this machine, bare or not. kpt fetches DIRECTORY as it is at the
tag OLD, every tenth file gets an extra label, and both programs update copies of that to NEW,
interleaved and with empty caches. The output has medians.
"""

from __future__ import annotations

import argparse
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

from synthetic import git
from timing import caches, interleaved


def make(
    data: Path, repository: Path, directory: str, versions: list[str], *, edits: bool = True
) -> None:
    """Create an upstream with both versions, and an edited fork of the older one."""
    up, use = data / "up", data / "use"
    for place in (up, use):
        place.mkdir()
        git(place, "init", "-q", "-b", "main")
    for tag, version in zip(("v1", "v2"), versions, strict=True):
        shutil.rmtree(up / "pkg", ignore_errors=True)
        (up / "pkg").mkdir()
        archive = ["git", "-C", str(repository), "archive", f"{version}:{directory}"]
        files = subprocess.run(archive, check=True, capture_output=True).stdout
        subprocess.run(["tar", "-x", "-C", str(up / "pkg")], input=files, check=True)
        git(up, "add", "-A", "-f")
        git(up, "commit", "-q", "-m", version)
        git(up, "tag", tag)
    git(up, "gc", "-q")  # as a server has it
    kpt(data, "get", f"{up}/.git/pkg@v1", str(use / "pkg"))
    edited = sorted((use / "pkg").rglob("*.yaml"))[::10] if edits else []
    for file in edited:
        text = file.read_text()
        labels = re.compile(r"(?m)^  labels:\n|^metadata:.*\n(?!(?:  .*\n)*  labels:)")
        found = labels.search(text)
        if found:
            new = "    team: shop\n" if "labels" in found[0] else "  labels:\n    team: shop\n"
            file.write_text(text[: found.end()] + new + text[found.end() :])
    git(use, "add", "-A", "-f")
    git(use, "commit", "-q", "-m", "edited")


def kpt(data: Path, *arguments: str) -> None:
    """Run `kpt pkg`."""
    subprocess.run(["kpt", "pkg", *arguments], check=True, capture_output=True, env=caches(data))


def main() -> None:
    """Measure, and print a row of the table."""
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0] if __doc__ else "")
    parser.add_argument("repository", type=Path)
    parser.add_argument("directory")
    parser.add_argument("versions", nargs=2, metavar="VERSION")
    parser.add_argument("--runs", type=int, default=3)
    options = parser.parse_args()
    commands = ([sys.executable, "-m", "pkgupdate"], ["kpt", "pkg"])
    with tempfile.TemporaryDirectory() as folder:
        data = Path(folder)
        make(data, options.repository.resolve(), options.directory, options.versions)
        files = sum(path.is_file() for path in (data / "use/pkg").rglob("*"))
        ours, theirs = interleaved(
            data, options.runs, *([*c, "update", "pkg@v2"] for c in commands)
        )
    cpu, kpt_cpu, wall, kpt_wall = (s.median(f) for f in ("cpu", "wall") for s in (ours, theirs))
    print("| package | files | CPU, s | kpt, s | of kpt | wall, s | kpt, s |")
    print("|---|---|---|---|---|---|---|")
    print(
        f"| `{options.directory}`, {' to '.join(options.versions)} | {files} | {cpu:.1f}"
        f" | {kpt_cpu:.1f} | {cpu / kpt_cpu:.2f} | {wall:.1f} | {kpt_wall:.1f} |"
    )


if __name__ == "__main__":
    main()
