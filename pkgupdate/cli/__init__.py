"""The command line: `main` is the console script, `registry.py` lists the commands."""

import atexit
import gc
import os
import sys
from collections.abc import Sequence
from contextlib import suppress


def main(arguments: Sequence[str] | None = None) -> int:
    """Run one command and return its exit code (see docs/cli.md).

    Without `arguments`, use `sys.argv` and exit the process directly: interpreter shutdown takes
    longer than many merges.
    """
    if os.name != "posix":
        sys.exit("pkgupdate runs on Linux, macOS and in WSL, not on Windows itself")
    if arguments is not None:
        return _run_command_line(list(arguments))
    if sys.getfilesystemencoding() != "utf-8":  # file names and arguments must be UTF-8
        os.execv(sys.executable, [sys.executable, "-X", "utf8", *sys.orig_argv[1:]])
    gc.disable()  # the process is short-lived
    code = _run_command_line(sys.argv[1:])
    atexit._run_exitfuncs()
    for stream in (sys.stdout, sys.stderr):
        if stream is not None:
            with suppress(OSError):  # `_run_command_line` already reported write errors
                stream.flush()
    os._exit(code)


def _run_command_line(words: list[str]) -> int:
    # Git starts the driver once per file and passes no options, so skip loading Typer.
    if words[:1] == ["merge-driver"] and len(words) > 2:
        from pkgupdate.git.driver.run import main as merge_driver

        return merge_driver(words[1:])
    if words[:2] == ["hook", "run"] and len(words) == 3 and _is_idle_hook(words[2]):
        return 0
    from pkgupdate.cli.exit_codes import run_reporting_errors

    return run_reporting_errors(lambda: run_command(words))


def _is_idle_hook(hook: str) -> bool:
    """Most merges touch no package, and Git can say so faster than the command line loads."""
    from pkgupdate.errors import PkgUpdateError
    from pkgupdate.git.repository.merge_commits import HOOKS, merge_for_hook
    from pkgupdate.git.repository.process import Git
    from pkgupdate.git.repository.staged_pipelines import may_change_pipeline

    with suppress(PkgUpdateError, OSError):  # the command reports them
        git = Git()
        if hook in HOOKS and git.own_folder.is_dir() and merge_for_hook(git, hook) is None:
            return hook != "pre-commit" or not may_change_pipeline(git)
    return False


def run_command(words: list[str]) -> int:
    """Parse and run a command. The caller reports its errors."""
    from pkgupdate.cli.app import build_root_command
    from pkgupdate.cli.completion import bash_words_joined
    from pkgupdate.util.run_id import begin_run

    begin_run()
    options = {"prog_name": "pkgupdate", "standalone_mode": False}
    with bash_words_joined():
        code = build_root_command().main(args=words, **options, obj=tuple(words))
    return code if isinstance(code, int) else 0
