"""The one gateway to git: every git process of the upstream layer is started here.

GitPython's command object runs the processes. What it does not do is done here: the inherited
environment is cleaned, configuration travels in the environment (so that no URL stands in a process
list or on disk), nothing prompts outside a terminal, and a process that overruns its time, or from
which nothing is heard any more, is ended with its children. Servers are reached as `git ls-remote`
reaches them from where the user stands.
"""

from __future__ import annotations

import contextlib
import functools
import os
import re
import signal
import subprocess
import sys
import threading
import time
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence, Set
from importlib.util import find_spec, module_from_spec
from itertools import islice
from pathlib import Path
from typing import IO, Any, NamedTuple, TypeVar

from pkgupdate.errors import UpstreamError
from pkgupdate.limits import LIMITS, LOCAL_SECONDS
from pkgupdate.preload import import_until
from pkgupdate.regex import regex
from pkgupdate.upstream.remote import SCHEMES

# What a caller's environment may decide: how to log in, proxies, certificates, his own settings.
# The rest (GIT_DIR, GIT_INDEX_FILE, GIT_OBJECT_DIRECTORY, …) points at his repository, not at ours.
_KEPT = regex(
    r"GIT_(?:SSH(?:_COMMAND|_VARIANT)?|ASKPASS|SSL_\w+|HTTP_\w+|PROXY_\w+|EXEC_PATH|PYTHON_\w+"
    r"|ALLOW_PROTOCOL|CONFIG_(?:GLOBAL|SYSTEM|NOSYSTEM|PARAMETERS|COUNT|KEY_\d+|VALUE_\d+))"
)
# What a repository's own configuration says about other repositories; the rest is about itself.
_ABOUT_OTHERS = regex(
    r"(?:http|url|credential|ssh|protocol|gpg)\..*|core\.(?:sshcommand|askpass|gitproxy)", re.DOTALL
)
_SAFE_CONFIG = {
    "core.hooksPath": os.devnull,
    "core.fsmonitor": "false",
    "gc.auto": "0",
    "maintenance.auto": "false",
    "fetch.recurseSubmodules": "false",
    "fetch.writeCommitGraph": "false",
    "log.showRoot": "true",
    "log.follow": "false",
    "core.bigFileThreshold": "32m",  # larger files pass through Git without being held in memory
    # A server that has gone silent ends the transfer; keep-alive bytes of a busy one do not.
    "http.lowSpeedLimit": "1",
}
_ANSWER_SECONDS = 600.0
"""What a person at the terminal may need for a password, before the server says anything."""

REMOTE = "upstream"
"""What Git calls the server; its address is in the settings of each process."""
_MOST_TOLD = 3
"""Refs and objects that are named in the log of what a server was asked."""
_GRACE = 2.0  # seconds between asking a process to end and killing it
_spawning = threading.Lock()
_THREADS = 8
_GLANCE = 0.5
"""Seconds after which a thread looks whether it is to end."""
_ending = threading.Event()
_T = TypeVar("_T")


class Output(NamedTuple):
    """What a finished git process wrote."""

    stdout: bytes
    stderr: str


class _Place(NamedTuple):
    """Where a process runs, and the settings that this adds, which all others override.

    named: the addresses that settings name (`url.*.insteadOf`, `http.ADDRESS.extraHeader`).
    """

    folder: Path
    settings: Sequence[tuple[str, str]]
    named: Set[str] = frozenset()


class GitFailure(Exception):
    """A git process failed; the caller knows what that means for the user.

    stderr is git's own text, not yet redacted.
    """

    def __init__(self, command: str, status: int, stderr: str, *, timed_out: bool = False) -> None:
        super().__init__(f"git {command} ended with {status}")
        self.command = command
        self.status = status
        self.stderr = stderr
        self.timed_out = timed_out


class _OverTime(Exception):
    """A process took too long; the text says by which limit."""


def side_by_side(work: Callable[[_T], object], items: Iterable[_T]) -> None:
    """Do work that waits for servers on all items at the same time.

    An interruption ends what waits, which alone would not hear of it.
    """
    from concurrent.futures import ThreadPoolExecutor

    with ThreadPoolExecutor(_THREADS) as pool:
        try:
            list(pool.map(work, items))
        except BaseException:
            _ending.set()
            pool.shutdown(cancel_futures=True)
            _ending.clear()
            raise


class _Listener:
    """Reads what git says of a server on stderr, tells of its progress and keeps the rest."""

    _PROGRESS = regex(
        rb"(?:remote: )?(?:Enumerating|Counting|Compressing|Resolving|Updating|Checking|Total|"
        rb"((?:Receiving|Unpacking) objects: +\d+% \((\d+)/(\d+)\)(?:, ([\d.]+ \w+))?))"
    )

    def __init__(
        self, child: subprocess.Popen[bytes], tell: Callable[[str, str, str], None]
    ) -> None:
        assert child.stderr is not None
        self._stream = child.stderr
        self._tell = tell
        self._kept: list[bytes] = []
        self.heard: float | None = None
        child.stderr = None  # ours from here on
        self._thread = threading.Thread(target=self._read, daemon=True)
        self._thread.start()

    def rest(self) -> bytes:
        """What is no progress; the process has ended.

        A connection that ssh keeps for later may hold its end of the pipe much longer.
        """
        self._thread.join(_GRACE)
        return b"".join(self._kept)

    def _read(self) -> None:
        line = b""
        with self._stream:
            while chunk := os.read(self._stream.fileno(), 4096):
                self.heard = time.monotonic()
                *lines, line = re.split(rb"(?<=[\r\n])", line + chunk)
                for whole in lines:
                    self._take(whole)
        self._take(line)

    def _take(self, line: bytes) -> None:
        found = self._PROGRESS.match(line)
        if found is None:
            self._kept.append(line)
        elif found[1]:
            self._tell(*((part or b"").decode() for part in found.groups()[1:]))


class Gateway:
    """Runs git on one repository.

    work_tree: the top of the work tree, if that of a user is meant. Git finds its repository there
    itself, and refuses one that belongs to somebody else, whose settings may name programs.
    new_objects: a folder for the objects that are made, instead of the repository's.
    name: what people call the upstream. log: receives a line for each process, with the seconds
    that it took if it ends by itself. progress: receives what is being fetched, and an empty text
    when that is over.
    started: the subcommand of every process started so far, for those who count them.
    """

    def __init__(
        self,
        git_dir: Path,
        *,
        work_tree: Path | None = None,
        new_objects: Path | None = None,
        name: str = "",
        timeout: float | None = None,
        log: Callable[[str], None] | None = None,
        progress: Callable[[str], None] | None = None,
    ) -> None:
        self.git_dir = git_dir
        self._work_tree = work_tree
        self._repository = f"--work-tree={work_tree}" if work_tree else f"--git-dir={git_dir}"
        self._new_objects = new_objects
        self._name = name
        self._progress = progress
        self.started: list[str] = []
        self._timeout = timeout
        self._log = log
        self._interactive = _is_interactive()
        self._place: _Place | None = None

    def run(
        self, *args: str, config: Mapping[str, str] | None = None, stdin: bytes = b""
    ) -> Output:
        """Run `git ARGS` to its end.

        Raises GitFailure for a non-zero status and when the time is over.
        """
        return self._finish(args, config or {}, stdin, _Place(self._work_tree or self.git_dir, ()))

    def ask(
        self, *args: str, config: Mapping[str, str] | None = None, stdin: bytes = b""
    ) -> Output:
        """The same for a command that talks to a server, or has to know whom to trust."""
        place = self._where()
        is_fetch = args[0] == "fetch"
        tell = self._progress or (lambda _: None)
        tell(f"{'fetching' if is_fetch else 'asking'} {self._name}")
        try:
            # Progress is a sign of life, whether or not anybody wants to see it.
            more = ("--progress",) if is_fetch else ()
            args = (args[0], *more, *args[1:])
            return self._finish(args, config or {}, stdin, place, is_remote=True)
        finally:
            tell("")

    def _finish(
        self,
        args: Sequence[str],
        config: Mapping[str, str],
        stdin: bytes,
        place: _Place,
        *,
        is_remote: bool = False,
    ) -> Output:
        command, began = args[0], time.monotonic()
        child = (self._spawn_for_server if is_remote else self._spawn)(args, config, place)
        if stdin and (pipe := child.stdin):
            child.stdin = None  # `communicate` writes nothing more once it has timed out
            threading.Thread(target=_feed, args=(pipe, stdin), daemon=True).start()
        try:
            listener = _Listener(child, self._tell_objects) if is_remote else None
            import_until(lambda: child.poll() is not None)
            stdout, stderr = self._communicate(child, began, listener)
            if listener:
                stderr = listener.rest()
        except _OverTime as over:
            self.stop(child)
            raise GitFailure(command, -1, str(over), timed_out=is_remote) from None
        except BaseException:
            self.stop(child)
            raise
        finally:
            self._note(args, stdin, began)
        text = stderr.decode("utf-8", "replace").replace("\0", "")  # some servers end a line so
        if child.returncode == -signal.SIGINT:  # at a terminal, Ctrl-C reaches it first
            raise KeyboardInterrupt
        if child.returncode:
            raise GitFailure(command, child.returncode, text)
        return Output(stdout, text)

    def _communicate(
        self, child: subprocess.Popen[bytes], began: float, listener: _Listener | None
    ) -> tuple[bytes, bytes]:
        """Wait for the end of a process. Raises _OverTime."""
        while True:
            if listener is None:
                end, why = began + LOCAL_SECONDS, f"it was not done after {LOCAL_SECONDS:g} seconds"
            else:
                patience = LIMITS.stall_timeout
                if self._interactive and listener.heard is None:
                    patience = max(patience, _ANSWER_SECONDS)
                end = (listener.heard or began) + patience
                why = f"nothing was heard from it for {patience:g} seconds (setting stallTimeout)"
                if self._timeout is not None and began + self._timeout < end:
                    end = began + self._timeout
                    why = f"it was not done after {self._timeout:g} seconds (setting timeout)"
            left = end - time.monotonic()
            if left <= 0:
                raise _OverTime(why)
            if _ending.is_set():
                raise KeyboardInterrupt
            with contextlib.suppress(subprocess.TimeoutExpired):
                return child.communicate(timeout=min(left, _GLANCE))

    def start(self, *args: str) -> subprocess.Popen[bytes]:
        """Start `git ARGS` with pipes for all three streams; the caller must `stop` it.

        Raises UpstreamError `git-missing`.
        """
        self._note(args)
        return self._spawn(args, {}, _Place(self._work_tree or self.git_dir, ()))

    def _spawn(
        self, args: Sequence[str], config: Mapping[str, str], place: _Place
    ) -> subprocess.Popen[bytes]:
        """Start what asks no server by itself: Git has answered before GitPython is loaded."""
        self.started.append(args[0])
        env, dropped = self._environment([*_inherited_config(), *config.items()])
        with _spawning:
            inherited = {k: v for k, v in os.environ.items() if k not in dropped}
        try:
            return subprocess.Popen(
                [_program(), self._repository, *args],
                cwd=place.folder if place.folder.is_dir() else None,
                env={**inherited, "LANGUAGE": "C", "LC_ALL": "C", **env},
                stdin=subprocess.PIPE,
                stdout=subprocess.PIPE,
                stderr=subprocess.PIPE,
                start_new_session=not self._interactive,
            )
        except OSError as error:
            raise _git_missing() from error

    def _spawn_for_server(
        self, args: Sequence[str], config: Mapping[str, str], place: _Place
    ) -> subprocess.Popen[bytes]:
        self.started.append(args[0])
        git, not_found = _gitpython()
        env, dropped = self._environment([*place.settings, *_inherited_config(), *config.items()])
        command = [_program(), self._repository, *args]
        try:
            with _spawning, _without(dropped):
                wrapper = git(place.folder if place.folder.is_dir() else None).execute(
                    command,
                    istream=subprocess.PIPE,
                    as_process=True,
                    env=env,
                    # A process without a terminal cannot ask anything there, ssh included.
                    start_new_session=not self._interactive,
                )
        except (OSError, not_found) as error:
            raise _git_missing() from error
        child: subprocess.Popen[bytes] = wrapper.proc
        wrapper.proc = None  # ours from here on: GitPython would end it with the wrapper
        return child

    def stop(self, child: subprocess.Popen[bytes]) -> None:
        """End a process and its children, and close its pipes."""
        for ending in (signal.SIGTERM, signal.SIGKILL):
            if child.poll() is not None:
                break
            with contextlib.suppress(ProcessLookupError):
                if self._interactive:
                    child.send_signal(ending)
                else:
                    os.killpg(child.pid, ending)
            with contextlib.suppress(subprocess.TimeoutExpired):
                child.wait(_GRACE)
        for stream in (child.stdin, child.stdout, child.stderr):
            if stream:
                with contextlib.suppress(OSError):
                    stream.close()

    def _note(self, args: Sequence[str], stdin: bytes = b"", began: float = 0) -> None:
        """Log what Git was asked; of a server, for which refs and objects."""
        if self._log is None:
            return
        words = list(args[:3])
        if REMOTE in args:
            wanted = [*args[args.index(REMOTE) + 1 :], *os.fsdecode(stdin).split()]
            told = (w.removeprefix("+").partition(":refs/pkgupdate/")[0] for w in wanted)
            words = [args[0], self._name, *islice(told, _MOST_TOLD)]
            if len(wanted) > _MOST_TOLD:
                words.append(f"and {len(wanted) - _MOST_TOLD} more")
        if began:
            words.append(f"({time.monotonic() - began:.2f} s)")
        self._log(f"git {' '.join(words)}")

    def _tell_objects(self, number: str, total: str, size: str) -> None:
        if self._progress is None:
            return
        amount = f", {size}" if size else ""
        self._progress(f"fetching {self._name}: {number} of {total} objects{amount}")

    def _top(self) -> Path:
        """The folder from which Git reads relative paths in settings: the top of the work tree."""
        top = self._run_here("rev-parse", "--show-toplevel").removesuffix(b"\n")
        with contextlib.suppress(FileNotFoundError):  # the folder is gone
            return Path(os.fsdecode(top)) if top else Path.cwd()
        return self.git_dir

    def _run_here(self, *command: str) -> bytes:
        """What Git says in the repository that we stand in; nothing if it fails."""
        self.started.append(command[0])
        began = time.monotonic()
        env = os.environ | no_bare_repository()
        try:
            here = subprocess.run(
                [_program(), *command],
                env=env,
                capture_output=True,
                check=False,
                timeout=LOCAL_SECONDS,
            )
        except OSError as error:
            raise _git_missing() from error
        except subprocess.TimeoutExpired as error:
            why = f"it was not done after {LOCAL_SECONDS:g} seconds"
            raise UpstreamError("git-failed", "git config failed", why=why) from error
        self._note(command, began=began)
        return here.stdout

    def names(self, address: str) -> bool:
        """Is there a setting of Git for just this address?"""
        return address in self._where().named

    def _where(self) -> _Place:
        if self._place is None:
            self._place = self._find_place()
        return self._place

    def _find_place(self) -> _Place:
        """Where servers are asked from, with what the repository that we stand in adds to the
        user's settings: its own configuration, and what the user's includes on condition of its
        place."""
        command = ("config", "--list", "--show-scope", "-z")
        settings = _settings(self._run_here(*command))
        known: Counter[tuple[str, str, str]] = Counter()
        if any(key.startswith("includeif.") for _, key, _ in settings):
            known.update(_settings(self.run(*command).stdout))
        else:  # the user's own settings are the same everywhere
            known.update(each for each in settings if each[0] not in ("local", "worktree"))
        added = []
        for setting in settings:
            if known[setting]:
                known[setting] -= 1
            elif _ABOUT_OTHERS.fullmatch(setting[1]):
                added.append(setting[1:])
        needs_top = any(
            _ABOUT_OTHERS.fullmatch(key) and _may_be_relative(key, value)
            for _, key, value in settings
        )
        named = {value for _, key, value in settings if key.endswith("insteadof")}
        named |= {key[5:].rpartition(".")[0] for _, key, _ in settings if key.startswith("http.")}
        return _Place(self._top() if needs_top else self.git_dir, added, named)

    def _environment(self, config: Sequence[tuple[str, str]]) -> tuple[dict[str, str], list[str]]:
        """Return the variables to set and the inherited ones to drop."""
        dropped = [k for k in os.environ if k.startswith("GIT_") and not _KEPT.fullmatch(k)]
        env = {"GIT_OPTIONAL_LOCKS": "0", "GIT_NO_LAZY_FETCH": "0" if self._work_tree else "1"}
        if self._new_objects:
            env["GIT_OBJECT_DIRECTORY"] = os.fspath(self._new_objects)
        allowed = os.environ.get("GIT_ALLOW_PROTOCOL", ":".join(SCHEMES)).split(":")
        env["GIT_ALLOW_PROTOCOL"] = ":".join(s for s in SCHEMES if s in allowed) or "none"
        if not self._interactive:
            env |= {
                "GIT_TERMINAL_PROMPT": "0",
                "GCM_INTERACTIVE": "never",
                "SSH_ASKPASS_REQUIRE": "never",
            }
            dropped += [k for k in ("SSH_ASKPASS",) if k in os.environ]
        for number, (key, value) in enumerate(config):
            env[f"GIT_CONFIG_KEY_{number}"] = key
            env[f"GIT_CONFIG_VALUE_{number}"] = value
        env["GIT_CONFIG_COUNT"] = str(len(config))
        # Git reads these last, so nothing overrides what comes last in them.
        stall = {"http.lowSpeedTime": f"{max(LIMITS.stall_timeout, 1):.0f}"}
        safe = " ".join(f"'{key}={value}'" for key, value in (_SAFE_CONFIG | stall).items())
        given = os.environ.get("GIT_CONFIG_PARAMETERS", "")
        env["GIT_CONFIG_PARAMETERS"] = f"{given} {safe}".lstrip()
        return env, dropped


def no_bare_repository() -> dict[str, str]:
    """Variables for a git process that looks for the repository around it.

    Files of a package that look like a bare repository are not taken for one, so that no `config`
    among them can name programs to run.
    """
    number = len(_inherited_config())
    return {
        "GIT_CONFIG_COUNT": str(number + 1),
        f"GIT_CONFIG_KEY_{number}": "safe.bareRepository",
        f"GIT_CONFIG_VALUE_{number}": "explicit",
    }


def _inherited_config() -> list[tuple[str, str]]:
    count = os.environ.get("GIT_CONFIG_COUNT", "")
    return [
        (os.environ.get(f"GIT_CONFIG_KEY_{n}", ""), os.environ.get(f"GIT_CONFIG_VALUE_{n}", ""))
        for n in range(int(count) if count.isdigit() else 0)
    ]


def _settings(listing: bytes) -> list[tuple[str, str, str]]:
    """Scope, key and value of each setting; a key without a value means `true`."""
    fields = os.fsdecode(listing).split("\0")
    items = (item.partition("\n") for item in fields[1::2])
    return [
        (scope, key, value if newline else "true")
        for scope, (key, newline, value) in zip(fields[::2], items, strict=False)
    ]


def _may_be_relative(key: str, value: str) -> bool:
    """May the setting hold a path that counts from the top of the work tree?

    Certificates and the like need no slash for that, nor do the arguments of commands.
    """
    words = [key[4:].rpartition(".")[0]] if key.startswith("url.") else value.split()
    is_path = len(words) > 1 or (key.startswith("http.") and value not in ("true", "false", ""))
    is_path = is_path or key.endswith("file")
    for word in words:
        start, slash, _ = word.removeprefix("!").partition("/")
        if (slash or is_path) and start and ":" not in start and not start.startswith("~"):
            return True
    return False


def _feed(pipe: IO[bytes], stdin: bytes) -> None:
    """Write all that a process reads, at its own pace; it may end before it has read it all."""
    with contextlib.suppress(OSError), pipe:
        pipe.write(stdin)


def _program() -> str:
    return os.environ.get("GIT_PYTHON_GIT_EXECUTABLE", "git")


def _is_interactive() -> bool:
    try:
        return sys.stdin.isatty() and sys.stderr.isatty()
    except (AttributeError, ValueError):  # closed or replaced streams
        return False


@contextlib.contextmanager
def _without(names: list[str]) -> Iterator[None]:
    """Hide environment variables for the moment of a start: GitPython copies them all."""
    hidden = {name: os.environ.pop(name) for name in names if name in os.environ}
    try:
        yield
    finally:
        os.environ.update(hidden)


@functools.cache
def _gitpython() -> tuple[Any, type[Exception]]:
    """GitPython's command object, and its error where there is no program `git`.

    Nothing else of GitPython is loaded: all of it takes as long as the whole rest of the program,
    and starts `git version` twice. Nothing stays among the modules, either, so that who imports
    GitPython himself gets all of it.
    """
    with _spawning:
        bare = [name for name in ("git", "gitdb") if name not in sys.modules]
        try:
            for name in bare:
                if spec := find_spec(name):
                    sys.modules[name] = module_from_spec(spec)  # the package, not executed
            from git.cmd import Git
            from git.exc import GitCommandNotFound
        except (ImportError, AttributeError):  # GitPython's internal layout has changed
            pass
        else:
            return Git, GitCommandNotFound
        finally:
            for name in [name for name in sys.modules if name.partition(".")[0] in bare]:
                del sys.modules[name]
        try:
            import git
        except ImportError as error:  # it looks for the program while it is imported
            raise _git_missing() from error
    return git.Git, git.GitCommandNotFound


def _git_missing() -> UpstreamError:
    return UpstreamError(
        "git-missing",
        "git cannot be started",
        why="there is no program 'git' in PATH",
        hint="install git 2.31 or newer",
    )
