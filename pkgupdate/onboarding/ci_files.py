"""Read the team's CI files, also those that a sparse checkout hides."""

from pathlib import Path

from pkgupdate.planning.tracking.team_repository import WorkTree
from pkgupdate.util.repository import find_repository


class CiFiles:
    """The files of a repository as CI will see them. hidden: those that are not on the disk."""

    def __init__(self, top: Path) -> None:
        self.top = top
        repository = find_repository(top) if (top / ".git").exists() else None
        self._work_tree = WorkTree(*repository) if repository else None
        self.hidden = self._work_tree.absent_paths if self._work_tree else frozenset()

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
        elif self._work_tree and path in self.hidden:
            content = self._work_tree.read(path) or b""
        else:
            return None
        return content.decode("utf-8", "surrogateescape")
