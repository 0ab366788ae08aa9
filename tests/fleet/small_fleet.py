"""The repositories of a small fleet, on a real Git server, as a test uses them."""

import json
import posixpath
import subprocess
from importlib.resources import files
from pathlib import Path
from typing import Any

import jsonschema

BASE = "https://git.example.com"


def validated_json(text: str) -> dict[str, Any]:
    """Parse JSON output and validate it against its schema."""
    data: dict[str, Any] = json.loads(text)
    schema = files("pkgupdate.report.schemas").joinpath(f"{data['kind']}.json").read_text()
    jsonschema.Draft202012Validator(json.loads(schema)).validate(data)
    return data


class Fleet:
    """The repositories of a test, and the inventory in the working directory."""

    def __init__(self, folder: Path, file: Path) -> None:
        self.folder = folder
        self.file = file

    def git(self, repository: str, *words: str, stdin: bytes = b"") -> str:
        command = ["git", f"--git-dir={self.folder}/{repository}.git", *words]
        done = subprocess.run(command, input=stdin, capture_output=True, check=True)
        return done.stdout.decode()

    def branches(self, repository: str) -> dict[str, str]:
        """The branches of updates, with their commits."""
        form = "--format=%(refname:lstrip=3) %(objectname)"
        lines = self.git(repository, "for-each-ref", form, "refs/heads/pkgupdate/").splitlines()
        return dict(line.split(" ") for line in lines)

    def commit(self, repository: str, branch: str, path: str, content: str) -> None:
        """Commit a manual change of one file to a branch."""
        stream = f"commit refs/heads/{branch}\ncommitter ann <ann@example.org> now\ndata 4\nmine\n"
        stream += (
            f"from refs/heads/{branch}^0\nM 100644 inline {path}\ndata {len(content)}\n{content}\n"
        )
        words = ("fast-import", "--quiet", "--date-format=now")
        self.git(repository, *words, stdin=stream.encode())

    def add_package(self, repository: str, folder: str, kptfile: str) -> None:
        """Commit another copy of `apps/shop`. A Kptfile without manifests would be held back."""
        names = self.git(repository, "ls-tree", "--name-only", "main:apps/shop").split()
        for name in (name for name in names if name.endswith(".yaml")):
            content = self.git(repository, "show", f"main:apps/shop/{name}")
            self.commit(repository, "main", posixpath.join(folder, name), content)
        self.commit(repository, "main", posixpath.join(folder, "Kptfile"), kptfile)

    def add_to_inventory(self, text: str) -> None:
        self.file.write_text(self.file.read_text() + text)
