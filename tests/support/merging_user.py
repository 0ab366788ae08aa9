"""A user who does what the hooks, the driver and `resolve` advise, and gives one answer to all."""

import os
import shlex
import subprocess

from pkgupdate.cli.ask import Dialog

_MAX_STOPS = 12


def try_git(*words: str) -> tuple[int, str]:
    done = subprocess.run(
        ["git", *words], capture_output=True, text=True, env={**os.environ, "GIT_EDITOR": "true"}
    )
    return done.returncode, done.stdout + done.stderr


class Follower:
    """Works in the current directory.

    questions: all that was shown for each one, with `d`. output: that of Git and `resolve`.
    """

    def __init__(self, run, monkeypatch, answer: str = "l") -> None:
        self.run, self.answer = run, answer
        self.questions: list[str] = []
        self.output = ""
        self._shown: list[str] = []
        self._has_seen_diff = False
        dialog = Dialog(self._read, self._shown.append, lambda _: None, height=200)
        monkeypatch.setattr("pkgupdate.cli.commands.resolve.terminal_dialog", lambda: dialog)

    def _read(self, _prompt: str) -> str:
        self._has_seen_diff = not self._has_seen_diff
        if self._has_seen_diff:
            return "d"
        self.questions.append("\n".join(self._shown))
        self._shown.clear()
        return self.answer

    def resolve(self) -> list[str]:
        """Run `resolve`, and return the Git command that it advises, if any."""
        done = self.run("resolve")
        self.output += done.out + done.err
        assert done.code == 0, done.out + done.err
        assert not try_git("ls-files", "--unmerged")[1], done.out + done.err
        lines = [line for line in done.err.splitlines() if line.startswith("next: ")]
        return shlex.split(lines[-1].removeprefix("next: git ")) if lines else []

    def git(self, *words: str) -> None:
        """Run a Git command, and follow the advice until it is finished."""
        status, output = try_git(*words)
        for _ in range(_MAX_STOPS):
            self.output += output
            has_stopped = status or try_git("ls-files", "--unmerged")[1]
            # If a rebase drops every commit, Git may run no hook; see docs/git-reference.md.
            is_advised = "pkgupdate resolve" in output or "contents already upstream" in output
            if not has_stopped and not is_advised:
                return
            if not (advised := self.resolve()):
                return
            status, output = try_git(*advised, *["--message=repair"] * (advised == ["commit"]))
            assert "not everything is merged" not in output, f"refused without a question: {output}"
        raise AssertionError(f"the advice does not finish the merge: {output}")
