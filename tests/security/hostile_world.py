"""A sandbox folder in which commands get hostile input, and the invariants that must hold.

Each command runs in its own forked process, so that its time, its memory and the files that it
leaves behind can be measured.
"""

import os
import re
import resource
import shutil
import signal
import sys
import time
from collections import Counter
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from random import Random

from pkgupdate.cli import main
from tests.security.hostile_answer import damaged
from tests.security.hostile_repo import snapshot

CPU_SECONDS, SECONDS, MEBIBYTES = 30, 150, 200
"""Limits of one command. Memory counts on top of what it inherits from the test process."""

PEARL = "pearl"
"""What every secret value holds, and no output may."""

ENDS = Counter[str]()
"""How often each command ended with which error or exit code."""

_ERROR = re.compile(r"error\[([\w-]+)\]")

_COMMAND = re.compile(r"^\s*::\w[^\n]*::|##\w*\[", re.MULTILINE)
_SECRET = re.compile(r"pearl|cGVhcm|BlYXJs|wZWFyb")


class Finding(Exception):
    """A violated invariant."""


@dataclass(frozen=True)
class Result:
    """The result of a command."""

    code: int
    out: str
    err: str


class World:
    """The folders of one case: `up` (upstream), `work` (the user's), `own` (cache and state)."""

    def __init__(self, root: Path, **environment: str) -> None:
        self.root = root
        self.up, self.work, self.own = root / "up", root / "work", root / "own"
        for folder in (self.work, self.own / "tmp", root / "outside"):
            folder.mkdir(parents=True)
        (root / "outside" / "file").write_text("mine\n")
        self.marker = root / "a-program-ran"
        self.ran: list[str] = []
        who = {
            f"GIT_{role}_{part}": f"tester{end}"
            for role in ("AUTHOR", "COMMITTER")
            for part, end in (("NAME", ""), ("EMAIL", "@example.org"))
        }
        self.environment = {
            "PATH": os.environ["PATH"],
            "HOME": str(self.own),
            "PKGUPDATE_LOOK_UP_RELEASES": "false",
            "TMPDIR": str(self.own / "tmp"),
            "PKGUPDATE_CACHE_DIR": str(self.own / "cache"),
            "PKGUPDATE_STATE_DIR": str(self.own / "state"),
            "PKGUPDATE_CONFIG": str(self.own / "config.yaml"),
            "GIT_CONFIG_GLOBAL": os.devnull,
            "GIT_CONFIG_SYSTEM": os.devnull,
            "GIT_TERMINAL_PROMPT": "0",
            "MARKER": str(self.marker),
            **who,
            **environment,
        }

    def run(self, *words: object, writes: bool = False, stdin: str = "") -> Result:
        """Run a command, and raise a Finding if it did what no command may.

        writes: it may change the user's folder, if it succeeds.
        """
        texts = [str(word) for word in words]
        self.ran.append(" ".join(texts))
        before, around = self.files(), self._around()
        started = time.monotonic()
        inherited = resource.getrusage(resource.RUSAGE_SELF).ru_maxrss
        code, usage = self._fork(texts, stdin)
        mebibytes = (usage.ru_maxrss - inherited) >> 10
        out, err = (
            (self.own / name).read_text("utf-8", "surrogateescape") for name in ("out", "err")
        )
        result = Result(code, out, err)
        error = _ERROR.search(err)
        ENDS[f"{texts[0]} {error[1] if error else code}"] += 1
        checks = {
            f"ended with {code}": code not in (0, 2, 3) and not (code == 1 and "check" in texts),
            "took too long": time.monotonic() - started > SECONDS,
            f"took {mebibytes} MiB": mebibytes > MEBIBYTES,
            "showed a traceback": "Traceback" in out + err,
            "failed without a word": code in (2, 3) and not (out + err).strip(),
            **output_problems(out + err, for_runner="github" in texts),
            "ran a program of the package": self.marker.exists(),
            "wrote outside": self._around() != around,
            "left temporary files": any((self.own / "tmp").iterdir()),
            "wrote, and failed": code != 0 and self.files() != before,
            "wrote, and should only look": not writes and self.files() != before,
        }
        if found := [what for what, is_so in checks.items() if is_so]:
            raise Finding(f"{', '.join(found)}\n{out[-2000:]}{err[-3000:]}{self._crash_log()}")
        return result

    def files(self) -> dict[str, tuple[int, bytes]]:
        """All that is in the user's folder, but for Git's."""
        found = snapshot(self.work)
        return {path: entry for path, entry in found.items() if "/work/.git" not in path}

    def _around(self) -> tuple[object, ...]:
        return sorted(self.root.iterdir()), snapshot(self.root / "outside"), snapshot(self.up)

    def _crash_log(self) -> str:
        logs = [path for path in self.own.rglob("crash*") if path.is_file()]
        return "".join(path.read_text("utf-8", "replace")[-4000:] for path in logs)

    def _fork(self, words: list[str], stdin: str) -> tuple[int, resource.struct_rusage]:
        """The exit code, and what the process and its children took."""
        (self.own / "in").write_text(stdin, "utf-8", "surrogateescape")
        sys.stdout.flush()
        child = os.fork()
        if not child:
            self._be_the_command(words)
        end = time.monotonic() + SECONDS
        done, status, usage = os.wait4(child, os.WNOHANG)
        while not done:
            if time.monotonic() > end:
                with suppress(ProcessLookupError):
                    os.killpg(child, signal.SIGKILL)
            time.sleep(0.003)
            done, status, usage = os.wait4(child, os.WNOHANG)
        return os.waitstatus_to_exitcode(status), usage

    def _be_the_command(self, words: list[str]) -> None:
        code = 99
        try:
            os.setsid()
            os.chdir(self.work)
            os.environ.clear()
            os.environ.update(self.environment)
            resource.setrlimit(resource.RLIMIT_CPU, (CPU_SECONDS, CPU_SECONDS))
            os.dup2(os.open(self.own / "in", os.O_RDONLY), 0)
            for number, name in ((1, "out"), (2, "err")):
                os.dup2(os.open(self.own / name, os.O_WRONLY | os.O_CREAT | os.O_TRUNC), number)
            sys.stdin, sys.stdout, sys.stderr = open(0), open(1, "w"), open(2, "w")  # noqa: SIM115
            code = main(words)
            sys.stdout.flush()
            sys.stderr.flush()
        finally:
            os._exit(code)


def output_problems(shown: str, *, for_runner: bool = False) -> dict[str, bool]:
    """Return the characters and secrets in a text that no output may contain."""
    return {
        "wrote control characters": any(
            not char.isprintable() and char not in "\n\t"
            for char in set(shown.replace("\r\n", "\n"))
        ),
        "wrote a command to a runner": not for_runner and bool(_COMMAND.search(shown)),
        "showed a secret": bool(_SECRET.search(shown)),
    }


def damage(rng: Random, folder: Path) -> None:
    """Do to something below a folder what broken disks, people and attackers do."""
    paths = sorted(path for path in folder.rglob("*") if not path.is_symlink())
    if not paths:
        return
    path = rng.choice(paths)
    is_file = path.is_file()
    match rng.randrange(6):
        case 0 | 1 | 2 if is_file:
            content = path.read_bytes()
            path.unlink()
            path.write_bytes(damaged(rng, content))
        case 3:
            _remove(path)
            os.mkfifo(path)
        case 4:
            _remove(path)
            path.symlink_to(rng.choice(("/dev/zero", "/nowhere", ".", str(path), "/etc/passwd")))
        case _:
            _remove(path)
            if rng.random() < 0.5:
                path.touch() if not is_file else path.mkdir()


def _remove(path: Path) -> None:
    shutil.rmtree(path) if path.is_dir() else path.unlink()


def commands_of(options: Mapping[str, tuple[str, ...]], rng: Random) -> list[str]:
    """Some options with a value each."""
    names = rng.sample(sorted(options), min(len(options), rng.choice((0, 0, 1, 2))))
    return [word for name in names for word in (name, rng.choice(options[name])) if word]
