"""Recognise cheaply the commits that cannot change a pipeline, in the shell and in Python.

A Kptfile mentions each config file, and itself by its kind. So a search of the Kptfiles for the
names of the edited files suffices: a false match only causes work.
"""

import os
import shlex
from posixpath import basename
from typing import Final

from pkgupdate.git.repository.process import Git

_EDITED: Final = ("diff", "--cached", "--name-only", "--no-renames", "--diff-filter=M", "-z")
_SEARCH: Final = ("grep", "--cached", "--quiet", "--fixed-strings")
_HAS_MUTATORS: Final = (*_SEARCH, "mutators", "--", ":/*Kptfile")
_HAD_MUTATORS: Final = ("grep", "--quiet", "mutators", "HEAD", "--", ":/*Kptfile")
_MENTIONS_INPUT: Final = (*_SEARCH, "-f", "-", "--", ":/*Kptfile")

# Without any name, Git would take the pathspec for the pattern, and search every file.
SHELL_TEST: Final = (
    f"edited=$(git {shlex.join(_EDITED)} | tr '\\0' '\\n') &&\n"
    """    test "$edited" && printf '%s\\n' "$edited" | sed 's|.*/||' |\n"""
    f"    git {shlex.join(_MENTIONS_INPUT)} 2>/dev/null &&\n"
    f"    {{ git {shlex.join(_HAS_MUTATORS)} ||\n"
    f"      git {shlex.join(_HAD_MUTATORS)}; }}"
)


def may_change_pipeline(git: Git) -> bool:
    """Return whether the staged changes may edit mutators, or a file in their `configPath`."""
    names = "\n".join(map(basename, git.run(*_EDITED).output_names))
    if not names or git.run(*_MENTIONS_INPUT, stdin=os.fsencode(names)).status:
        return False
    return any(git.run(*search).status == 0 for search in (_HAS_MUTATORS, _HAD_MUTATORS))
