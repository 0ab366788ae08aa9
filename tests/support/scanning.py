"""Commit copied files, and read what `adopt --scan` proposes for them."""

import json
import shlex
from pathlib import Path

from tests.support.example import git


def write(fork, contents, message="Add"):
    for name, text in contents.items():
        Path(name).parent.mkdir(parents=True, exist_ok=True)
        Path(name).write_bytes(text if isinstance(text, bytes) else text.encode())
    git(fork.local, "add", "-A")
    git(fork.local, "commit", "-qm", message)


def commands(fork, *words):
    return [
        line.removeprefix("pkgupdate adopt ")
        for line in fork.ok("adopt", "--scan", "-q", *words).splitlines()
    ]


def proposed(fork):
    """Unlike `commands`, this reads the JSON output."""
    proposals = json.loads(fork.ok("adopt", "--scan", "--format=json"))["proposals"]
    return [shlex.join(proposal["command"][2:]) for proposal in proposals]
