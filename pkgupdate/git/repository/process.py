"""Run Git in the user's repository.

Hooks and the merge driver run inside a Git command, so `GIT_DIR`, `GIT_INDEX_FILE` and similar
variables are inherited here; the upstream layer drops them. Processes are started directly because
the driver runs once per file, and importing GitPython takes longer than a merge.
"""

import os
import signal
import subprocess
from collections.abc import Container, Iterable, Iterator, Mapping
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path
from typing import Final

from pkgupdate.errors import PackageError
from pkgupdate.util.limits import LOCAL_SECONDS
from pkgupdate.util.package_site import package_folder
from pkgupdate.util.repository import find_repository

_REPOSITORY_VARIABLES = (
    "GIT_ALTERNATE_OBJECT_DIRECTORIES",
    "GIT_COMMON_DIR",
    "GIT_DIR",
    "GIT_GRAFT_FILE",
    "GIT_IMPLICIT_WORK_TREE",
    "GIT_INDEX_FILE",
    "GIT_OBJECT_DIRECTORY",
    "GIT_PREFIX",
    "GIT_SHALLOW_FILE",
    "GIT_WORK_TREE",
)
PATHS_FROM_STDIN: Final = ("--pathspec-from-file=-", "--pathspec-file-nul")
_RUNS_HOOKS: Final = {"add", "checkout-index", "commit", "reset", "switch", "update-index"}
_GRACE_SECONDS: Final = 3.0
_hidden_from_hooks: list[str] = []


@contextmanager
def hiding_from_hooks(variables: Iterable[str]) -> Iterator[None]:
    """Meanwhile, the commands that run the repository's hooks do not get these variables."""
    _hidden_from_hooks[:] = variables
    try:
        yield
    finally:
        _hidden_from_hooks.clear()


@dataclass(frozen=True, slots=True)
class Result:
    """The exit status and output of a Git process."""

    status: int
    stdout: bytes
    stderr: str

    @property
    def text(self) -> str:
        """The output without its final newline. Undecodable bytes become surrogates."""
        return os.fsdecode(self.stdout).removesuffix("\n")

    @property
    def error_output(self) -> str:
        """Git's error output, with credentials redacted."""
        from pkgupdate.secrets.printable import (
            sanitize_program_output,  # late: the driver rarely needs it
        )

        return sanitize_program_output(self.stderr, shows_object_ids=True)

    @property
    def output_names(self) -> list[str]:
        """The output of a command with `-z`, as a list."""
        return [os.fsdecode(name) for name in self.stdout.split(b"\0") if name]


class Git:
    """Runs git in one directory."""

    def __init__(self, directory: Path | None = None, *, env: Mapping[str, str] | None = None):
        """Use `directory` (default: the working directory), with `env` on top of the inherited."""
        self.directory = directory and package_folder(directory)
        self._env = {**_git_environment(directory), "GIT_OPTIONAL_LOCKS": "0", **(env or {})}

    @cached_property
    def own_folder(self) -> Path:
        """The Git directory of this work tree. Raises PackageError `git-failed`."""
        return Path(self.run_checked("rev-parse", "--absolute-git-dir").text)

    @cached_property
    def index_file(self) -> Path:
        """The index that the commands use."""
        index = self._env.get("GIT_INDEX_FILE") or self.own_folder / "index"
        return Path(self.directory or "", index)

    def run(self, *args: str, stdin: bytes = b"", seconds: float | None = LOCAL_SECONDS) -> Result:
        """Run `git ARGS` and return the result, whatever its exit status.

        seconds: None for commands that may prompt or run hooks.
        Raises PackageError `git-missing`, or `git-failed` on a timeout.
        """
        env = self._env
        if _hidden_from_hooks and not _RUNS_HOOKS.isdisjoint(args):
            env = {name: value for name, value in env.items() if name not in _hidden_from_hooks}
        pipe = subprocess.PIPE
        try:
            with subprocess.Popen(
                ["git", *args], cwd=self.directory, env=env, stdin=pipe, stdout=pipe, stderr=pipe
            ) as child:
                try:
                    output, errors = child.communicate(stdin, timeout=seconds)
                except BaseException:
                    _interrupt(child)
                    raise
        except subprocess.TimeoutExpired as error:
            raise PackageError(
                "git-failed", f"git {args[0]} failed", why=f"timed out after {seconds:g} seconds"
            ) from error
        except FileNotFoundError as error:
            raise PackageError(
                "git-missing",
                "git cannot be started",
                why="there is no program 'git' in PATH",
                hint="install git 2.31 or newer",
            ) from error
        return Result(child.returncode, output, errors.decode("utf-8", "replace"))

    def run_checked(
        self, *args: str, stdin: bytes = b"", seconds: float | None = LOCAL_SECONDS
    ) -> Result:
        """Run `git ARGS`. Raises PackageError `git-failed` on a non-zero status."""
        result = self.run(*args, stdin=stdin, seconds=seconds)
        if result.status:
            raise PackageError(
                "git-failed",
                f"git {args[0]} failed",
                why=result.error_output or f"it exited with status {result.status}",
            )
        return result

    def stage(self, paths: Iterable[Path | str], *, removed: Container[Path | str] = ()) -> None:
        """Stage these files or their deletion, even if ignored or outside a sparse checkout.

        removed: those known to be deleted. If the disk ignores case, `a.yaml` still seems to exist
            after a rename to `A.yaml`.
        Raises PackageError `git-failed`.
        """
        present: list[bytes] = []
        deleted: list[bytes] = []
        for path in paths:
            exists = path not in removed and os.path.lexists(Path(self.directory or "", path))
            (present if exists else deleted).append(os.fsencode(path))
        if deleted:  # `git add` fails if they are also missing from the index
            removing = ("update-index", "--force-remove", "-z", "--stdin")
            self.run_checked(*removing, stdin=b"".join(path + b"\0" for path in deleted))
        if present:
            self._add(b"\0".join(present))

    def stage_executable_bits(self, is_executable: Mapping[Path, bool]) -> None:
        """Set the mode of staged files. With `core.fileMode=false`, `stage` ignores the disk's."""
        for wanted, option in ((True, "--chmod=+x"), (False, "--chmod=-x")):
            paths = [os.fsencode(path) for path, bit in is_executable.items() if bit is wanted]
            if paths:
                listed = b"".join(path + b"\0" for path in paths)
                self.run_checked("update-index", option, "-z", "--stdin", stdin=listed)

    def _add(self, paths: bytes) -> None:
        adding = ["--literal-pathspecs", "add", "--all", "--force", *PATHS_FROM_STDIN]
        is_sparse = self.run("config", "--type=bool", "core.sparseCheckout").text == "true"
        # Git before 2.34 rejects `--sparse`, and adds such files without it.
        if is_sparse and "sparse" in self.run("add", "-h").text:
            adding.append("--sparse")
        self.run_checked(*adding, stdin=paths)

    def read_blobs(self, names: Iterable[str]) -> dict[str, bytes]:
        """Read objects (`REV:path`, `:path` or ids) with one process, omitting missing ones."""
        from pkgupdate.util.blob_batch import read_blob_batch

        batch = ("cat-file", "--batch")
        return read_blob_batch(names, lambda feed: self.run_checked(*batch, stdin=feed).stdout)


def _interrupt(child: subprocess.Popen[bytes]) -> None:
    """End Git, and wait for it. It removes its lock files, unless it has to be killed."""
    # A shell's background job inherits that SIGINT is ignored.
    for ending in (signal.SIGINT, signal.SIGTERM, signal.SIGKILL):
        child.send_signal(ending)
        with suppress(subprocess.TimeoutExpired):
            child.wait(_GRACE_SECONDS)
            return


def _git_environment(directory: Path | None) -> dict[str, str]:
    """Return the environment, without the calling repository's variables if they do not apply."""
    found = find_repository(directory or Path.cwd())
    if found is None:  # a Git directory that is called `.git` has a work tree of its own elsewhere
        is_inside = "GIT_WORK_TREE" in os.environ
        is_caller = is_inside or ".git" not in Path(os.environ.get("GIT_DIR", "")).parts
    else:
        is_caller = _calling_git_dir(found[0]) in (None, found[1])
    if is_caller:
        return dict(os.environ)
    return {name: value for name, value in os.environ.items() if name not in _REPOSITORY_VARIABLES}


def _calling_git_dir(top: Path) -> Path | None:
    """Return the calling repository's Git directory, as seen from the work tree at `top`.

    `git commit FILE` gives its hooks only the index path.
    """
    if called_in := os.environ.get("GIT_DIR"):
        return Path(called_in).resolve()
    if index := os.environ.get("GIT_INDEX_FILE"):
        folder = (top / index).resolve().parent
        if (folder / "HEAD").is_file() or not folder.is_dir():
            return folder
    here = find_repository(Path.cwd())
    return here[1] if here else None


def work_tree_root(directory: Path | None = None) -> Path:
    """Return the root of the enclosing work tree. Raises PackageError `not-a-repository`."""
    from pkgupdate.upstream.gateway import bare_discovery_off_variables

    git, command = (
        Git(directory, env=bare_discovery_off_variables()),
        ("rev-parse", "--show-toplevel"),
    )
    result = git.run(*command)
    if result.status and find_repository(directory or Path.cwd()):
        git.run_checked(*command)  # the repository exists, so raise Git's own error
    if result.status:
        raise PackageError(
            "not-a-repository",
            f"{directory or Path.cwd()} is not inside a Git work tree",
            why=result.error_output,
            hint="run this inside the repository, or `git init` first",
        )
    return Path(result.text)
