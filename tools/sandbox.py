"""A folder in which commands run apart from the user's settings, always as the same author."""

import os
import subprocess
import sys
from pathlib import Path


class Sandbox:
    """Commands run in a folder, with caches, state and settings of their own."""

    def __init__(self, folder: Path, *, date: str, **variables: str) -> None:
        """date: when all commits are made. variables: further ones for the environment."""
        self.folder = folder
        author = {"NAME": "you", "EMAIL": "you@example.org", "DATE": date}
        self.environment = os.environ | {
            "HOME": str(folder),
            "PKGUPDATE_LOOK_UP_RELEASES": "false",
            "KPT_CACHE_DIR": str(folder / "kpt-cache"),
            "PKGUPDATE_CACHE_DIR": str(folder / "cache"),
            "PKGUPDATE_STATE_DIR": str(folder / "state"),
            "PKGUPDATE_CONFIG": str(folder / "config.yaml"),
            "GIT_CONFIG_GLOBAL": os.devnull,
            "GIT_CONFIG_SYSTEM": os.devnull,
            **{f"GIT_AUTHOR_{part}": value for part, value in author.items()},
            **{f"GIT_COMMITTER_{part}": value for part, value in author.items()},
            **variables,
        }

    def run(self, where: str, *command: str, with_stderr: bool = False) -> str:
        """Run a command in the sandbox and return its output; exit if it fails."""
        done = subprocess.run(
            command,
            cwd=self.folder / where,
            env=self.environment,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT if with_stderr else subprocess.PIPE,
            text=True,
        )
        if done.returncode:
            sys.exit(f"{' '.join(command)}: {done.stdout}{done.stderr or ''}")
        return done.stdout

    def attempt(self, where: str, *command: str) -> subprocess.CompletedProcess[str]:
        """Run a command that may fail."""
        return subprocess.run(
            command,
            cwd=self.folder / where,
            env=self.environment,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            errors="replace",
        )

    def start(self, where: str, *command: str) -> subprocess.Popen[str]:
        """Start a long-running command with its stderr piped."""
        return subprocess.Popen(
            command,
            cwd=self.folder / where,
            env=self.environment,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.DEVNULL,
            stderr=subprocess.PIPE,
            text=True,
        )

    def commit(self, where: str, message: str) -> None:
        """Commit everything in a repository."""
        self.run(where, "git", "add", "--all")
        self.run(where, "git", "commit", "--quiet", f"--message={message}")
