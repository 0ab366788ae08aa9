"""Find the commands that an output advises, and do as it says.

The invariant: an advised command works and makes progress. It does not advise itself again, and it
loses no local edit that was not named. A local edit is a text that matches `EDIT`.
"""

import json
import os
import re
import shlex
import shutil
import subprocess
from collections.abc import Callable, Iterator, Mapping, Sequence, Set
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import NamedTuple

from pkgupdate.cli.app import build_root_command
from pkgupdate.cli.registry import COMMANDS, GROUPS
from tests.support.terminal import at_a_terminal

EDIT = re.compile(r"mine-[\d-]*\d")
_OURS = "|".join(sorted({name.split()[0] for name in COMMANDS}))
_PKGUPDATE = rf"pkgupdate (?:{_OURS})\b"
# Reports quote upstream's texts, so another program counts only in our own sentences.
_OWN_SENTENCE = re.compile(r"\s*(?:next|hint|note):")
_OTHER = r"rm |git (?:-C|add|commit|diff|show|log|mv|rm|fetch|stash|revert|sparse-checkout) "
_COLOR = re.compile(r"\x1b\[[\d;?]*[a-zA-Z]")
_KNOWN_VALUE = re.compile(r"(?<![\w./])(?:PKG|PACKAGE|REF|EACH-COPY)\b")
_UNKNOWN_VALUE = re.compile(
    r"\b(?:TAG|VERSION|LABEL|FILE|FOLDER|DIR|PATH|REPO|URL|RESOURCE|NAME|CHART|COMMIT|CANDIDATE"
    r"|DIRECTORY|NAMESPACE|NEW|PLACE|ADDRESS|CODE|REPOSITORY_URL)\b"
)
_AFTER_MANUAL_STEP = re.compile(r"(?i)copy th|change the|use your mirror|move them|remove that")
_AFTER_A_COMMIT = re.compile(r"commit it, then|commit the edits if")
_NEEDS_A_TOKEN = re.compile(r"set \w+_TOKEN and")
"""The reader has no token, so such a command must work, but may ask for the token again."""
_NOT_WRITTEN = re.compile(r'would change|"dryRun": true|stopped before')
_NAMES_A_LOSS = re.compile(r"(?i)replaces? (?:your|all)|overwrites|delete|stash|your answers")
_WRITERS = ("update", "undo", "render", "apply", "get", "protect", "unprotect")
_MAY_LEAVE_THE_FILES = frozenset({"--list", "--help", "--abort", "--skip"})
_REMOVED_WITH_EDITS = re.compile(r"(\S+): deleted upstream, changed locally; upstream wins")
_STOP_OF_A_WALK = re.compile(r"stopped before [0-9a-f]{7}")
_KEEP_LOCAL = "l\n\n" * 600 + "\x04" * 3


class Advice(NamedTuple):
    """A command line, and the line of the output that has it.

    output: all that was shown with it.
    earlier: the `next:` steps before it that stage or commit, which a reader would have run first.
    """

    command: str
    sentence: str
    output: str
    earlier: tuple[str, ...] = ()

    @property
    def needs_reader(self) -> bool:
        """Whether the reader must supply a value, or first do something by hand."""
        if self.command.startswith("pkgupdate render") and _NOT_WRITTEN.search(self.output):
            return True  # the update comes first
        return bool(_UNKNOWN_VALUE.search(self.command) or _AFTER_MANUAL_STEP.search(self.sentence))


def advised_commands(output: str) -> list[Advice]:
    """Return the commands of pkgupdate, Git and rm in a text, Markdown or JSON output."""
    advised: dict[str, Advice] = {}
    commits: tuple[str, ...] = ()
    own_indent: int | None = None
    for line in _lines(output):
        indent = len(line) - len(line.lstrip())
        if _OWN_SENTENCE.match(line):
            own_indent = indent
        elif own_indent is not None and indent <= own_indent:
            own_indent = None
        start = _PKGUPDATE if own_indent is None else f"(?:{_PKGUPDATE}|{_OTHER})"
        quoted = re.findall(rf"`({start}[^`]*)`", line)
        at_end = re.findall(rf"(?:: |^ +)({start}[^`]*?)(?:   #.*)?$", line)
        is_step = line.startswith("next: ")
        for command in (*quoted, *at_end):
            advised.setdefault(command, Advice(command, line.strip(), output, commits * is_step))
        if is_step and re.search(r"git (?:-C \S+ )?(?:add|commit) ", line):
            commits += tuple(at_end)
    return list(advised.values())


def _lines(output: str) -> list[str]:
    text = _COLOR.sub("", output).replace("\r", "")
    with suppress(ValueError):
        document, end = json.JSONDecoder().raw_decode(text)
        text = "\n".join([*_messages(document), text[end:]])
    return text.split("\n")


def _messages(data: object, key: str = "") -> Iterator[str]:
    if isinstance(data, dict):
        for name, value in data.items():
            yield from _messages(value, name)
    elif isinstance(data, list):
        for item in data:
            yield from _messages(item, key)
    elif key in ("hint", "notes", "message"):
        yield from (f"{key}: {line}" for line in str(data).split("\n"))


def steps_of(command: str) -> list[list[str]]:
    """Split a command line at `&&`, and each part into words."""
    steps: list[list[str]] = [[]]
    for word in shlex.split(command):
        if word == "&&":
            steps.append([])
        else:
            steps[-1].append(word)
    return steps


def parse_error(words: Sequence[str]) -> str | None:
    """Return why the real parser refuses the arguments of pkgupdate, without running them."""
    command, arguments, context = build_root_command(), list(words), None
    if "--help" in arguments or "-h" in arguments or arguments == ["--version"]:
        arguments = ["help", *(word for word in arguments if not word.startswith("-"))]
    try:
        name = "pkgupdate"
        while name == "pkgupdate" or name in GROUPS:
            context = command.make_context(name, [], parent=context, resilient_parsing=True)
            context.resilient_parsing = False
            name, command, arguments = command.resolve_command(context, arguments)
        command.make_context(name, arguments, parent=context)
    except Exception as error:
        message = getattr(error, "format_message", error.__str__)() or repr(error)
        return None if message.endswith("does not exist.") else message  # depends on the folder
    return None


Run = Callable[[Sequence[str]], tuple[int, str]]
"""Runs pkgupdate with these arguments, and returns its exit code and all its output."""


class Reader:
    """Follows advice in a folder of a repository.

    expected_losses: the edits that the report of the update names as overruled.
    """

    def __init__(
        self,
        repository: Path,
        run: Run,
        *,
        folder: str = "",
        environment: Mapping[str, str] = os.environ,
        expected_losses: Set[str] = frozenset(),
    ) -> None:
        self._repository, self._folder, self._run = repository, repository / folder, run
        self._environment = {
            **environment,
            "GIT_EDITOR": "echo Follow the advice >",
            "PKGUPDATE_PAGER": "cat",
        }
        self._expected_losses = expected_losses

    def problem_on_a_copy(self, advice: Advice) -> str | None:
        """Like `problem`, and leave the repository as it was."""
        with self._on_a_copy():
            return self.problem(advice)

    def problem(self, advice: Advice) -> str | None:
        """Run an advised command, and say how it breaks the invariant, if it does."""
        if _KNOWN_VALUE.search(advice.command):
            return "has a placeholder for a known value"
        steps = steps_of(advice.command)
        for program, *words in steps:
            if program == "pkgupdate" and (error := parse_error(words)):
                return f"does not parse: {error}"
        if advice.needs_reader:
            return None
        for step in (step for command in advice.earlier for step in steps_of(command)):
            self._execute(step)
        if _AFTER_A_COMMIT.search(advice.sentence):
            self._execute(["git", "add", "--all"])
            self._execute(["git", "commit", "--message=Commit it"])
        before, shown = self.files(), ""
        for step in steps:
            status, output = self._execute(step)
            shown += output
            if (stop := _STOP_OF_A_WALK.search(output)) and stop[0] not in advice.output:
                return None  # it got to a later step, and has the same advice for that
            has_only_findings = status == 1 and step[0] == "pkgupdate"
            if status and not has_only_findings:
                return f"fails: {' '.join(output.split())[-300:]}"
        return self._problem_of_result(advice, before, shown)

    def _problem_of_result(
        self, advice: Advice, before: dict[str, bytes], shown: str
    ) -> str | None:
        repeated = (again for again in advised_commands(shown) if again.command == advice.command)
        if any(not _NEEDS_A_TOKEN.search(again.sentence) for again in repeated):
            return "advises itself"
        program, name, *words = steps_of(advice.command)[-1]
        after = self.files()
        is_writer = program == "pkgupdate" and name in _WRITERS
        if is_writer and _MAY_LEAVE_THE_FILES.isdisjoint(words) and after == before:
            return f"changes nothing: {' '.join(shown.split())[-200:]}"
        lost = edits_in(before) - edits_in(after) - set(EDIT.findall(advice.output + shown))
        # A collision on a whole resource names that, instead of each edit in it.
        removed = tuple(_REMOVED_WITH_EDITS.findall(" ".join(shown.split())))
        lost -= edits_in({path: text for path, text in before.items() if path.endswith(removed)})
        if name in ("update", "apply"):
            lost -= self._expected_losses
        if "reverts the replay" in advice.sentence:
            lost -= self._edits_of_other_branches()
        if lost and not _NAMES_A_LOSS.search(advice.sentence.replace(advice.command, "")):
            return f"loses {', '.join(sorted(lost))}"
        return None

    def _edits_of_other_branches(self) -> set[str]:
        """Return what a replay can have brought. Its source still has these edits."""
        log = ["git", "log", "--patch", "--format=", "--all", "--not", "HEAD"]
        patches = subprocess.check_output(log, cwd=self._repository, env=self._environment)
        added = (line for line in patches.split(b"\n") if line.startswith(b"+"))
        return edits_in({"added": b"\n".join(added)})

    def files(self) -> dict[str, bytes]:
        """Return the files of the work tree."""
        paths = (path for path in self._repository.rglob("*") if ".git" not in path.parts)
        return {str(path): path.read_bytes() for path in paths if path.is_file()}

    def _execute(self, step: Sequence[str]) -> tuple[int, str]:
        program, *words = step
        if program == "pkgupdate":
            if not {"resolve", "ask", "--edit"}.intersection(words):
                return self._run(words)
            keys = f"1\n{_KEEP_LOCAL}" if "--edit" in words else _KEEP_LOCAL
            return at_a_terminal(words, keys, folder=self._folder, environment=self._environment)
        assert program in ("git", "rm"), step
        if program == "rm":
            assert (self._folder / words[-1]).resolve().is_relative_to(self._repository.parent), (
                step
            )
        done = subprocess.run(
            step,
            cwd=self._folder,
            env=self._environment,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            errors="replace",
        )
        return done.returncode, done.stderr  # stdout may be a diff of upstream's texts

    @contextmanager
    def _on_a_copy(self) -> Iterator[None]:
        """The copy takes the repository's path, which journals and plans may have recorded."""
        original, here = self._repository.with_name(f"{self._repository.name}.aside"), Path.cwd()
        self._repository.rename(original)
        try:
            shutil.copytree(original, self._repository, symlinks=True)
            os.chdir(here)
            yield
        finally:
            shutil.rmtree(self._repository)
            original.rename(self._repository)
            os.chdir(here)


def edits_in(files: Mapping[str, bytes]) -> set[str]:
    """Return the local edits that the files have."""
    texts = (content.decode(errors="replace") for content in files.values())
    return {edit for text in texts for edit in EDIT.findall(text)}
