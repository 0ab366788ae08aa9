"""The example package in testdata/, and Git."""

import subprocess
from pathlib import Path

EXAMPLE = Path(__file__).parents[2] / "testdata" / "example"


def git(folder: Path, *arguments: str) -> str:
    command = ["git", "-C", str(folder), *arguments]
    return subprocess.run(command, check=True, capture_output=True, text=True).stdout


def last_commit(repository: Path) -> str:
    """Return the id of a commit that was just made. Reading the ref spares a process."""
    head = repository / ".git/HEAD"
    if head.is_file():
        branch = repository / ".git" / head.read_text().removeprefix("ref: ").strip()
        if branch.is_file():
            return branch.read_text().strip()
    return git(repository, "rev-parse", "HEAD").strip()
