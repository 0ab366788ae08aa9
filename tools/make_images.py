"""Draws terminal pictures of real output: updates of a small package and of a large one.

    python tools/make_images.py docs/images

The commands run on the example package of `testdata/example`, and on that of
`comparison_package.py`, each fetched, edited and updated in a temporary folder.
"""

import io
import re
import subprocess
import sys
import tempfile
from collections.abc import Callable
from pathlib import Path

from comparison_package import OF_UPSTREAM, edit_locally, upstream_package
from rich.console import Console
from rich.text import Text
from sandbox import Sandbox

EXAMPLE = Path(__file__).parents[1] / "testdata" / "example"
_WIDTH = 100
_COMMAND = ("update", "shop@v2", "--dry-run")


class Fork(Sandbox):
    """An upstream repository with two versions of a package, and a team's edited copy of the first.

    versions: the files of each. edit: changes the fetched package.
    """

    def __init__(
        self, folder: Path, versions: dict[str, dict[str, str]], edit: Callable[[Path], None]
    ) -> None:
        folder.mkdir()
        super().__init__(folder, date="2025-03-01T12:00:00Z", FORCE_COLOR="1")
        for repository in ("upstream", "yours"):
            (folder / repository).mkdir()
            self.run(repository, "git", "init", "--quiet", "--initial-branch=main")
        for version, files in versions.items():
            self._write(folder / "upstream" / "shop", files)
            self.commit("upstream", version)
            self.run("upstream", "git", "tag", version)
        self.pkgupdate("get", f"file://{folder}/upstream/.git/shop@v1", "--quiet")
        self.commit("yours", "Fetch shop v1")
        edit(folder / "yours" / "shop")
        self.commit("yours", "Make shop our own")

    def pkgupdate(self, *words: str) -> str:
        """Run the program as at a terminal with colours."""
        return self.run("yours", sys.executable, "-m", "pkgupdate", *words)

    def _write(self, target: Path, files: dict[str, str]) -> None:
        target.mkdir(exist_ok=True)
        for file in target.iterdir():
            file.unlink()
        for name, text in files.items():
            (target / name).write_text(text)


def example(folder: Path) -> Fork:
    """The package that the documentation shows."""

    def edit(package: Path) -> None:
        command = ("git", "apply", "--directory=shop", EXAMPLE / "local-edits.patch")
        subprocess.run(command, cwd=package.parent, check=True)
        (package / "hpa.yaml").unlink()

    versions = {
        version: {file.name: file.read_text() for file in (EXAMPLE / version).iterdir()}
        for version in ("v1", "v2")
    }
    return Fork(folder, versions, edit)


def large(folder: Path) -> Fork:
    """A package of 46 resources."""
    versions = {"v1": upstream_package(), "v2": upstream_package(OF_UPSTREAM)}
    return Fork(folder, versions, edit_locally)


def picture(title: str, output: str) -> str:
    """An SVG of a terminal in which the command was typed."""
    console = Console(
        record=True, width=_WIDTH, file=io.StringIO(), force_terminal=True, color_system="standard"
    )
    command = " ".join(("pkgupdate", *_COMMAND))
    console.print(Text.assemble(("$ ", "dim"), (command, "bold")))
    console.print(Text.from_ansi(output.rstrip("\n")))
    svg = console.export_svg(title=title, unique_id=title.replace(" ", "-"))
    return re.sub(r"@font-face {.*?}\n", "", svg, flags=re.DOTALL)  # no fonts from elsewhere


def main() -> None:
    """Write the pictures into a folder."""
    if len(sys.argv) != 2 or sys.argv[1].startswith("-"):
        sys.exit("usage: make_images.py FOLDER")
    target = Path(sys.argv[1])
    target.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory() as folder:
        made = {
            "plan": ("what an update would bring", example(Path(folder, "example"))),
            "large": ("an update of 46 resources", large(Path(folder, "large"))),
        }
        for name, (title, fork) in made.items():
            output = fork.pkgupdate(*_COMMAND)
            (target / f"{name}.svg").write_text(picture(title, output))


if __name__ == "__main__":
    main()
