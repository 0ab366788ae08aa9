"""Read the tracked settings files that a sparse checkout keeps out of the work tree."""

import os
import subprocess
from collections.abc import Sequence
from pathlib import Path

from pkgupdate.errors import Location, PolicyError
from pkgupdate.secrets.printable import sanitize_program_output
from pkgupdate.util.limits import LOCAL_SECONDS, check_size_limit


def read_hidden_files(top: Path, folder: Path, names: Sequence[str]) -> dict[str, bytes]:
    """Return those files of a folder that only the index of the repository `top` has, by name.

    Raises PolicyError `policy-unreadable`: going on without a policy would drop its protections.
    """
    below = folder.resolve().relative_to(top)
    paths = [(below / name).as_posix() for name in names]
    listing = _run_git(top, folder, "ls-files", "-z", "-t", "--stage", "--", *paths)
    files = {}
    for line in filter(None, os.fsdecode(listing).split("\0")):
        fields, _, path = line.partition("\t")
        status, _, blob, _ = fields.split()
        if status == "S" and path in paths:  # skip-worktree, as opposed to deleted by the user
            content = _run_git(top, folder, "cat-file", "blob", blob)
            check_size_limit(len(content), path)
            files[path.rpartition("/")[2]] = content
    return files


def _run_git(top: Path, folder: Path, *words: str) -> bytes:
    # In a hook, these may be relative to a different directory, or name a temporary index.
    inherited = ("GIT_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE")
    environment = {name: value for name, value in os.environ.items() if name not in inherited}
    try:
        done = subprocess.run(
            ["git", "--literal-pathspecs", *words],
            cwd=top,
            env=environment,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            timeout=LOCAL_SECONDS,
        )
        if not done.returncode:
            return done.stdout
        why = sanitize_program_output(done.stderr.decode(errors="replace"), shows_object_ids=True)
    except (OSError, subprocess.TimeoutExpired) as error:
        why = str(error)
    raise PolicyError(
        "policy-unreadable",
        "cannot read the policy that a sparse checkout may hide",
        where=Location(str(folder)),
        why=why,
        hint="check the folder out: git sparse-checkout add FOLDER",
    )
