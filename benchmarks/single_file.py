"""Time the update of an add-on that ships as one file, with one local edit, beside kpt.

    python benchmarks/single_file.py REPOSITORY FILE OLD NEW [--runs 5]

REPOSITORY is a Git repository on this machine, and OLD and NEW are its tags. The edit adds a field
to the file's first workload. `--copies 10` repeats the other documents under new names, unchanged
on both sides, to show what untouched documents cost. `--against PROGRAM` compares with another
release instead of kpt.
"""

import argparse
import re
import subprocess
import sys
import tempfile
from pathlib import Path

from synthetic import git
from timing import caches, interleaved


def untouched_copies(text: str, copies: int) -> str:
    name = re.compile(r"(?m)^(  name: )[\"']?([^\s\"']+)[\"']?$")
    return "".join("\n---\n" + name.sub(rf"\1copy{n}-\2", text) for n in range(1, copies))


def make(data: Path, versions: list[str], copies: int) -> None:
    up, use = data / "up", data / "use"
    for place in (up, use):
        place.mkdir()
        git(place, "init", "-q", "-b", "main")
    (up / "pkg").mkdir()
    for tag, text in zip(("v1", "v2"), versions, strict=True):
        (up / "pkg/all.yaml").write_text(text + untouched_copies(versions[0], copies))
        git(up, "add", "-A")
        git(up, "commit", "-qm", tag)
        git(up, "tag", tag)
    fetch = ["kpt", "pkg", "get", f"{up}/.git/pkg@v1", str(use / "pkg")]
    subprocess.run(fetch, check=True, capture_output=True, env=caches(data))
    file = use / "pkg/all.yaml"
    edit = "\n  minReadySeconds: 7\n  template:\n"
    file.write_text(file.read_text().replace("\n  template:\n", edit, 1))
    git(use, "add", "-A")
    git(use, "commit", "-qm", "edited")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("repository")
    parser.add_argument("file")
    parser.add_argument("versions", nargs=2, metavar="VERSION")
    parser.add_argument("--runs", type=int, default=5)
    parser.add_argument("--copies", type=int, default=1)
    parser.add_argument("--against")
    options = parser.parse_args()
    show = ["git", "-C", options.repository, "show"]
    versions = [
        subprocess.check_output([*show, f"{tag}:{options.file}"], text=True)
        for tag in options.versions
    ]
    other = [options.against] if options.against else ["kpt", "pkg"]
    commands = [sys.executable, "-m", "pkgupdate", "update"], [*other, "update"]
    with tempfile.TemporaryDirectory() as folder:
        make(Path(folder), versions, options.copies)
        ours, theirs = interleaved(Path(folder), options.runs, *([*c, "pkg@v2"] for c in commands))
    print(f"{ours.median('memory'):.0f} MiB")
    for clock in ("wall", "cpu"):
        seconds = ours.median(clock)
        print(f"{clock}: {seconds:.2f} s, {seconds / theirs.median(clock):.2f} of {other[0]}'s")


if __name__ == "__main__":
    main()
