"""Write a whole Git history with one process, for tests that must stay quick."""

import os
import subprocess
import time

from tests.support.upstream_repo import GIT_ENVIRONMENT, git

DAY = 86_400


class History:
    """Commits by name. Each is also the ref `refs/NAMESPACE/NAME`."""

    def __init__(self, namespace):
        self._namespace, self._marks, self._stream = namespace, {}, []

    def add(self, name, *parents, files=(), days_old=100, message="Edit", email="a@example.org"):
        """files: the changes to the first parent; None deletes."""
        self._marks[name] = f":{len(self._marks) + 1}"
        date = int(time.time() - days_old * DAY)
        lines = [f"commit refs/{self._namespace}/{name}", f"mark {self._marks[name]}"]
        lines += [f"committer A <{email}> {date} +0000", _data(f"{message}\n")]
        for number, parent in enumerate(parents):
            lines.append(f"{'merge' if number else 'from'} {self._marks[parent]}")
        for path, text in dict(files).items():
            lines.append(f"D {path}" if text is None else f"M 644 inline {path}\n{_data(text)}")
        self._stream.append("\n".join(lines))

    def point(self, ref, name):
        """Let a full ref point to a commit."""
        self._stream.append(f"reset {ref}\nfrom {self._marks[name]}")

    def write(self, folder):
        """Create a repository without a checkout, and return the id of each commit."""
        git(folder, "init", "-q", "-b", "main", "--template=")
        marks = folder / ".git/marks"
        subprocess.run(
            ["git", "-C", folder, "fast-import", "--quiet", f"--export-marks={marks}"],
            input="\n".join([*self._stream, ""]).encode(),
            env=os.environ | GIT_ENVIRONMENT,
            check=True,
        )
        ids = dict(map(str.split, marks.read_text().splitlines()))
        return {name: ids[mark] for name, mark in self._marks.items()}


def _data(text):
    return f"data {len(text.encode())}\n{text}"
