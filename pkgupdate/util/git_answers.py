"""Ask Git each question once in a command, unless the answer may have changed.

An answer is stored with the content of the files from which Git derives it, and is used again only
while they are the same. So nothing has to invalidate it, whether we change the repository, a hook
does, or the user at a prompt.

    question                                   depends on the environment, the config files, and
    where the work tree or Git directory is    nothing else
    a setting, or the path of a hook           nothing else; always asked if a file has includes
    `HEAD`, `MERGE_HEAD` and the like          the files of that ref; always asked with reftable
    what the index has                         the index

Anything else is always asked, such as what is ignored or untracked: checking the work tree for
changes would cost as much as Git's answer. Outside `remembering_answers`, nothing is stored.
"""

import os
from collections.abc import Callable, Hashable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from functools import cached_property
from pathlib import Path
from typing import TYPE_CHECKING, Final

from pkgupdate.util.repository import find_repository

if TYPE_CHECKING:
    from subprocess import CompletedProcess

_LOCATIONS: Final = {"--show-toplevel", "--absolute-git-dir"}
_CONFIGURED_LOCATIONS: Final = {"--git-common-dir", "--is-bare-repository"}
_REF_OPTIONS: Final = {"-q", "--quiet", "--verify"}
_REFS: Final = {
    "HEAD",
    "AUTO_MERGE",
    "MERGE_HEAD",
    "CHERRY_PICK_HEAD",
    "REVERT_HEAD",
    "REBASE_HEAD",
}
_REF_RULES: Final = ("{}", "tags/{}", "heads/{}", "remotes/{}", "remotes/{}/HEAD")
"""Where below `refs/` Git also looks for a name; see gitrevisions(7)."""
_STUB_HEAD: Final = b"ref: refs/heads/.invalid\n"
"""What `HEAD` has if the refs are stored elsewhere, as with reftable."""
_INDEX_OPTIONS: Final = {"-z", "-s", "--stage", "--unmerged", "--resolve-undo", "--full-name"}
_CONFIG_OPTIONS: Final = {"-z", "--get", "--get-all", "--list", "--show-scope", "--type=bool"}
_REDIRECTIONS: Final = {"GIT_DIR", "GIT_WORK_TREE", "GIT_COMMON_DIR", "GIT_CONFIG"}

_commands: list[dict[Hashable, tuple[Hashable, CompletedProcess[bytes]]]] = []
"""For the running command: each question, the evidence, and the answer."""


class _UnknownSources(Exception):
    """We cannot list all that an answer depends on."""


@contextmanager
def remembering_answers() -> Iterator[None]:
    """Mark the duration of one command."""
    _commands.append({})
    try:
        yield
    finally:
        _commands.pop()


def ask_once(
    args: Sequence[str],
    directory: Path | None,
    env: Mapping[str, str],
    run: Callable[[], CompletedProcess[bytes]],
) -> CompletedProcess[bytes]:
    """Return the result of `run`, which starts `git ARGS`, or an earlier one that still holds."""
    may_be_known = _commands and args[0] in ("rev-parse", "ls-files", "config")
    before = _observe(args, directory, env) if may_be_known else None
    if before is None:
        return run()
    answers = _commands[-1]
    question, evidence = before
    earlier_evidence, earlier_answer = answers.get(question, (None, None))
    if earlier_answer and earlier_evidence == evidence:
        return earlier_answer
    answer = run()
    # Status 1 means that a ref or setting does not exist. An error may have any cause.
    is_answer = answer.returncode in (0, 1) and not answer.stderr
    if is_answer and _observe(args, directory, env) == before:
        answers[question] = evidence, answer
    return answer


def _observe(
    args: Sequence[str], directory: Path | None, env: Mapping[str, str]
) -> tuple[Hashable, Hashable] | None:
    """Return what identifies a question, and all that its answer depends on; None if unknown."""
    try:
        sources = _Sources(Path(os.path.realpath(directory or "", strict=True)), env)
        folder, contents = sources.of_question(args[0], args[1:])
        question = folder, tuple(args), frozenset(env.items())
        return question, (sources.git_dir, sources.common_dir, *sources.settings, *contents)
    except _UnknownSources, OSError:
        return None


class _Sources:
    """The files that Git reads if it starts in a directory."""

    def __init__(self, directory: Path, env: Mapping[str, str]) -> None:
        self._directory, self._env = directory, env
        root = Path(directory.anchor)
        self._top, self.git_dir = find_repository(directory) or (root, root / ".git")
        if not _REDIRECTIONS.isdisjoint(env) or self._may_find_other_repository():
            raise _UnknownSources
        shared = _read(self.git_dir / "commondir") or b""
        self.common_dir = self.git_dir / os.fsdecode(shared).rstrip("\n")

    def _may_find_other_repository(self) -> bool:
        """Git's search also stops at a bare repository, a mount point or a ceiling."""
        ceilings = filter(None, self._env.get("GIT_CEILING_DIRECTORIES", "").split(":"))
        stops = {Path(os.path.realpath(ceiling)) for ceiling in ceilings}
        folder = self._directory
        while folder != self._top:
            if os.path.lexists(folder / "HEAD") or os.path.lexists(folder / ".git"):
                return True
            if self.git_dir.is_dir() and (folder.parent in stops or os.path.ismount(folder)):
                return True
            folder = folder.parent
        return False

    def of_question(self, command: str, words: Sequence[str]) -> tuple[Path, list[bytes | None]]:
        """Return the folder for which an answer holds, and its sources other than the settings."""
        options = {word for word in words if word.startswith("-")}
        operands = [word for word in words if not word.startswith("-")]
        match command, operands:
            case "rev-parse", [] if options <= _LOCATIONS:
                return self._top, []
            case "rev-parse", [] if options <= _CONFIGURED_LOCATIONS and not self._may_include():
                return self._directory, []
            case "rev-parse", [name] if name in _REFS and options <= _REF_OPTIONS:
                return self._top, self._ref(name)
            case "rev-parse", _ if set(words[::2]) == {"--git-path"} and not self._may_include():
                return self._directory, []
            case "ls-files", [":/"] if options <= _INDEX_OPTIONS and "--full-name" in options:
                return self._top, [self._index()]
            case "ls-files", [] | ["."] if options <= _INDEX_OPTIONS:
                return self._directory, [self._index()]
            # A second operand would be a value to write.
            case "config", [] | [_] if options <= _CONFIG_OPTIONS and not self._may_include():
                return self._top, []
        raise _UnknownSources

    @cached_property
    def settings(self) -> list[bytes | None]:
        """The content of each file that may have settings; see FILES in git-config(1)."""
        home = self._env.get("HOME", "")
        user_folder = self._env.get("XDG_CONFIG_HOME") or f"{home}/.config"
        # The system's file is below the prefix at which Git is installed.
        programs = filter(os.path.isabs, os.get_exec_path(self._env))
        paths: list[Path | str] = [
            *(f"{folder}/../etc/gitconfig" for folder in programs),
            self._env.get("GIT_CONFIG_SYSTEM", "/etc/gitconfig"),
            self._env.get("GIT_CONFIG_GLOBAL", f"{home}/.gitconfig"),
            f"{user_folder}/git/config",
            self.common_dir / "config",
            self.git_dir / "config.worktree",
        ]
        if not all(map(os.path.isabs, paths)):
            raise _UnknownSources
        return list(map(_read, paths))

    def _may_include(self) -> bool:
        """Only Git can follow `include` and `includeIf`. A false alarm costs one process."""
        given = (value for name, value in self._env.items() if name.startswith("GIT_CONFIG_"))
        texts = (*filter(None, self.settings), *map(os.fsencode, given))
        return any(b"include" in text.lower() for text in texts)

    def _ref(self, name: str) -> list[bytes | None]:
        own = _read(self.git_dir / name)
        names = [f"refs/{rule.format(name)}" for rule in _REF_RULES]
        is_on_branch = own is not None and own.startswith(b"ref: refs/heads/")
        if own and is_on_branch:
            names.append(os.fsdecode(own.removeprefix(b"ref: ").strip()))
        shared = [_read(self.common_dir / path) for path in (*names, "packed-refs")]
        ends = shared if is_on_branch else [own, *shared]
        leads_further = any(content.startswith(b"ref:") for content in ends if content)
        is_stub = _read(self.git_dir / "HEAD") == _STUB_HEAD
        if leads_further or is_stub:
            raise _UnknownSources
        return [own, *shared]

    def _index(self) -> bytes | None:
        return _read(self._top / self._env.get("GIT_INDEX_FILE", self.git_dir / "index"))


def _read(path: Path | str) -> bytes | None:
    """Return a file's content, since two changes may have one time; None if there is no file."""
    return Path(path).read_bytes() if os.path.isfile(path) else None  # noqa: PTH113
