"""Read the team's CI files, also those that a sparse checkout hides."""

from functools import cached_property
from pathlib import Path

from pkgupdate.git.repository.process import Git


class CiFiles:
    """The files of a repository as CI will see them."""

    def __init__(self, top: Path) -> None:
        self.top = top

    @cached_property
    def hidden(self) -> set[str]:
        """The tracked files that a sparse checkout keeps off the disk."""
        if not (self.top / ".git").exists():
            return set()
        entries = Git(self.top).run_checked("ls-files", "-t", "-z").output_names
        skipped = (entry.removeprefix("S ") for entry in entries if entry.startswith("S "))
        return {path for path in skipped if not (self.top / path).exists()}

    def below(self, folder: str) -> list[str]:
        """List the YAML files below a folder."""
        on_disk = (self.top / folder).rglob("*.y*ml")
        paths = {path.relative_to(self.top).as_posix() for path in on_disk if path.is_file()}
        paths |= {path for path in self.hidden if path.startswith(folder and f"{folder}/")}
        return sorted(path for path in paths if path.endswith((".yml", ".yaml")))

    def has_folder(self, folder: str) -> bool:
        """Return whether a folder exists."""
        return (self.top / folder).is_dir() or bool(self.below(folder))

    def read(self, path: str) -> str | None:
        """Return a file's text, from which its bytes can be restored; None if it is absent."""
        if (self.top / path).is_file():
            content = (self.top / path).read_bytes()
        elif path in self.hidden:
            content = Git(self.top).run_checked("cat-file", "blob", f":{path}").stdout
        else:
            return None
        return content.decode("utf-8", "surrogateescape")
