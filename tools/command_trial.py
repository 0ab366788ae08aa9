"""Runs commands on an edited copy of a package that has an update, and records what is wrong."""

import json
import os
import random
import re
import shutil
import subprocess
import sys
from collections import Counter
from collections.abc import Callable, Collection, Sequence
from contextlib import suppress
from functools import cache
from pathlib import Path

import yaml
from published_sources import NEW, OLD, Files, Source, UnusableError
from sandbox import Sandbox

from tests.support.advice import Reader, advised_commands, edits_in
from tests.support.report_audit import read_folder
from tests.support.review_client import ReviewClient
from tests.support.terminal import at_a_terminal
from tests.support.upstream_repo import write_files

PROGRAM = (sys.executable, "-m", "pkgupdate")
TARGET = f"pkg@{NEW}"
Editor = Callable[[Files, Files], Files]
"""Edits a copy, given the files that the next version has."""

_CRASH = re.compile(
    r"internal error: (pkgupdate stopped|unexpected)|a bug in pkgupdate \(|Traceback \(most recent"
)
"""What commands print that survive a bug, as the driver, the bot, a fleet and a server do."""
_OUTSIDE = re.compile(r"(CI|GH|GITHUB|GITEA|GITLAB|FORGEJO|SSH)(_.*)?|(WAYLAND_)?DISPLAY|BROWSER")
"""Variables with which a command would reach the user's CI job, Git host or browser."""
_BOOKKEEPING = re.compile(r"(.*/)?(Kptfile|\.pkgupdate-base|\.gitattributes)")
_END_OF_INPUT = "\x04"
_QUOTE_THE_MANUAL = ("help", "explain", "fn")
"""Their examples are not about this package, and a function does not know its folder."""


class StoppedError(Exception):
    """A command failed, so the rest of its recipe cannot run. The problem is recorded."""


def offline_sandbox(folder: Path) -> Sandbox:
    """Return a sandbox that starts no container, and in which Git reaches no other host."""
    docker = folder / "bin/docker"
    write_files(folder, {"bin/docker": "#!/bin/sh\nexit 127\n"})
    docker.chmod(0o755)
    path = (str(docker.parent), str(Path(sys.executable).parent), os.environ["PATH"])
    sandbox = Sandbox(
        folder,
        date="2025-03-01T12:00:00Z",
        PATH=os.pathsep.join(path),
        GIT_ALLOW_PROTOCOL="file",
        KPT_FN_RUNTIME="docker",
        PKGUPDATE_PAGER="cat",
        # An invalid value comes back below a comment, and leaving that as it is gives up.
        VISUAL="perl -pi -e 's/$/0/ if $. == 1 && !/^#/'",
    )
    for name in [*filter(_OUTSIDE.fullmatch, sandbox.environment)]:
        del sandbox.environment[name]
    return sandbox


class Trial:
    """A repository with the package `pkg`, and the folders `old` and `new` beside it.

    Its branch `main` has the edited old version, and `updated` the new one without edits.
    """

    def __init__(self, sandbox: Sandbox, source: Source, chance: random.Random) -> None:
        self.sandbox, self.source, self.chance = sandbox, source, chance
        self.problems: list[str] = []
        self.advice: Counter[str] = Counter()
        """How many advised commands were `run`, or only `parsed`: they need a person or Docker."""
        self.collisions = 0
        self.before: Files = {}
        self.where = "start"
        self.update_with = cache(self._update_with)
        self._copies = 0
        self._random_files: set[str] = set()
        self._overruled_edits: set[str] | None = None
        self._followed: set[tuple[str, int]] = set()

    def prepare(self, edit: Editor) -> None:
        """Create the repository. Raises UnusableError if no update with collisions results."""
        self.sandbox.run("", "git", "init", "--quiet", "--initial-branch=main", "start")
        self._expect_support("get", *self.source.at(OLD), "pkg")
        self.commit("Get the package")
        self.git("switch", "--create", "updated")
        shutil.copytree(self.package, self.sandbox.folder / "old")
        self._expect_support("update", TARGET)
        shutil.copytree(self.package, self.sandbox.folder / "new")
        self.commit("Update the package")
        self.git("switch", "main")
        old = self.files()
        self.before = edit(old, read_folder(self.sandbox.folder / "new"))
        write_files(self.package, {path: self.before.get(path) for path in old})
        self.commit("Edit the package")
        first = self.update_with()
        if not self.collisions:
            raise UnusableError("no edit collides")
        # A chart may generate passwords and certificates, and those differ in every update.
        self._random_files = _differing(first, self._update_with())
        self._overruled_edits = edits_in(self.before) - edits_in(first)

    def _expect_support(self, *words: str) -> None:
        done = self.sandbox.attempt(self.where, *PROGRAM, *words)
        if done.returncode == 3:
            raise UnusableError(done.stderr)
        self._judge(words, done.returncode, done.stderr)

    def _update_with(self, *options: str) -> Files:
        """Return the files that `update` gives, in another copy than the current one."""
        current = self.where
        self.start_again()
        report = json.loads(self.run("update", TARGET, "--format", "json", *options).stdout)
        self.collisions = sum(decision["kind"] == "collision" for decision in report["decisions"])
        files, self.where = self.files(), current
        return files

    def start_again(self) -> None:
        """Continue in a new copy of the repository, as it is before the update."""
        self._copies += 1
        self.where = f"copy-{self._copies}"
        shutil.copytree(self.sandbox.folder / "start", self.folder, symlinks=True)

    @property
    def folder(self) -> Path:
        """The current repository."""
        return self.sandbox.folder / self.where

    @property
    def package(self) -> Path:
        """The package in the current repository."""
        return self.folder / "pkg"

    def files(self) -> Files:
        """Return the files of the package."""
        return read_folder(self.package)

    def git(self, *words: str, allowed: Collection[int | str] = ()) -> str:
        """Run Git, which may run the driver and the hooks."""
        return self.run(*words, program=("git",), allowed=allowed).stdout

    def commit(self, message: str) -> None:
        """Commit everything, also what the package's own `.gitignore` names."""
        self.git("add", "--all", "--force")
        self.git("commit", "--allow-empty", f"--message={message}")

    def run(
        self, *words: str, program: tuple[str, ...] = PROGRAM, allowed: Collection[int | str] = ()
    ) -> subprocess.CompletedProcess[str]:
        """Run a command. allowed: the exit codes and error codes that are no problem."""
        done = self.sandbox.attempt(self.where, *program, *words)
        self._judge(words, done.returncode, done.stdout + done.stderr, allowed)
        self._follow_advice(words, done.stdout + done.stderr)
        return done

    def answer(self, *words: str, keys: Sequence[str], allowed: Collection[int | str] = ()) -> None:
        """Run a command in a terminal, and type each key as a line. A terminal buffers 4 KiB."""
        typed = "".join(f"{key}\n" for key in keys) + _END_OF_INPUT * 3
        status, shown = at_a_terminal(
            [*words], typed, folder=self.folder, environment=self.sandbox.environment
        )
        self._judge(words, status, shown, allowed)
        self._follow_advice(words, shown)

    def review(self, *words: str, answer: str = "", button: str = "apply") -> None:
        """Open each page of a review, give each collision this answer, and press a button."""
        with self.sandbox.start(self.where, *PROGRAM, *words) as server:
            assert server.stderr
            shown, failed = "", []
            for line in server.stderr:
                shown += line
                if address := re.search(r"the review is at: (\S+)", line):
                    try:
                        failed = _visit(ReviewClient(address[1]), answer, button)
                    except OSError as error:
                        failed = [repr(error)]
                        server.terminate()
        self._judge(words, server.returncode, shown)
        if failed:
            self.problems.append(f"internal error: {' '.join(words)}: {', '.join(failed)}")

    def _judge(
        self, words: tuple[str, ...], status: int, shown: str, allowed: Collection[int | str] = ()
    ) -> None:
        has_crashed = status not in (0, 1, 2, 3, *allowed) or _CRASH.search(shown)
        is_allowed = status in (0, *allowed) or any(f"error[{code}]" in shown for code in allowed)
        if has_crashed or not is_allowed:
            problem = "internal error" if has_crashed else "refused"
            ending = " ".join(shown.split())[-400:]
            self.problems.append(f"{problem}: {' '.join(words)} in {self.where}: {ending}")
            raise StoppedError

    def _follow_advice(self, words: tuple[str, ...], shown: str) -> None:
        """Run each command that an output advises, on a copy, from the same folder."""
        if self._overruled_edits is None or words[0] in _QUOTE_THE_MANUAL:
            return
        reader = Reader(
            self.folder,
            self._attempt,
            environment=self.sandbox.environment,
            expected_losses=self._overruled_edits,
        )
        for advice in advised_commands(shown):
            situation = advice.command, self._state(reader)
            if situation in self._followed:
                continue
            self._followed.add(situation)
            problem = reader.problem_on_a_copy(advice)
            needs_container = problem and "docker must be running" in problem
            self.advice["parsed" if advice.needs_reader or needs_container else "run"] += 1
            if problem and not needs_container:
                given = f"{' '.join(words)} in {self.where}"
                self.problems.append(f"bad advice: {given}: `{advice.command}` {problem}")

    def _state(self, reader: Reader) -> int:
        """Identify the files, and which of them are committed."""
        status = self.sandbox.attempt(self.where, "git", "status", "--porcelain").stdout
        return hash((status, *sorted(reader.files().values())))

    def _attempt(self, words: Sequence[str]) -> tuple[int, str]:
        done = self.sandbox.attempt(self.where, *PROGRAM, *words)
        return done.returncode, done.stdout + done.stderr

    def expect(self, way: str, wanted: Files) -> None:
        """Record a problem unless the package has exactly these files."""
        self._record_differences(way, _differing(self.files(), wanted))

    def expect_data(self, way: str, wanted: Files, ignored: Collection[str] = ()) -> None:
        """Like `expect`, for a way that has its own formatting or keeps no lock."""
        paths = _differing(_data(self.files()), _data(wanted))
        self._record_differences(way, paths.difference(ignored))

    def _record_differences(self, way: str, paths: set[str]) -> None:
        if names := sorted(paths - self._random_files):
            listed = ", ".join(names[:5]) + ", …" * (len(names) > 5)
            self.problems.append(f"different files: {way} in {self.where}: {listed}")


def _visit(client: ReviewClient, answer: str, button: str) -> list[str]:
    """Return the requests that failed."""
    client.get("/whole")
    for number in dict.fromkeys(re.findall(r'href="/\?r=(\d+)"', client.get("/"))):
        page = client.get(f"/?r={number}")
        collisions = re.findall(r'id="d([^"]+)" class="ask" data-open', page)
        for collision in collisions if answer else ():
            client.post("/choose", r=number, d=collision, answer=answer)
        if collisions:
            client.get(f"/?r={number}")
            client.get(f"/file?r={number}")
    client.post(f"/{button}")
    client.post("/leave")
    return [f"{path} gave {status}" for path, status in client.statuses.items() if status >= 500]


def _differing(first: dict[str, object] | Files, second: dict[str, object] | Files) -> set[str]:
    return {path for path in {*first, *second} if first.get(path) != second.get(path)}


def _data(files: Files) -> dict[str, object]:
    """Return the documents of each YAML file, and the content of the others."""
    data: dict[str, object] = {p: text for p, text in files.items() if not _BOOKKEEPING.match(p)}
    for path in data:
        if path.endswith((".yaml", ".yml")):
            with suppress(yaml.YAMLError):
                data[path] = [*filter(None, yaml.load_all(files[path], yaml.CBaseLoader))]
    return data
