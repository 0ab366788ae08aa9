"""Let Git apply `.gitignore` and `.gitattributes` files that are not written yet."""

from collections.abc import Iterable, Iterator, Mapping
from contextlib import contextmanager
from pathlib import Path
from typing import Final

from pkgupdate.package.tree import FileState

ATTRIBUTES: Final = ".gitattributes"
_RULE_FILES: Final = (".gitignore", ATTRIBUTES)


def is_rule_file(name: str) -> bool:
    """Return whether a file decides what Git ignores, encrypts or converts."""
    return name.rpartition("/")[2] in _RULE_FILES


@contextmanager
def work_tree_with_rules(
    top: Path, files: Iterable[Path], assumed: Mapping[Path, FileState | None]
) -> Iterator[Path]:
    """Build a temporary work tree that has only the rules which apply to some files.

    assumed: replaces these rule files of the work tree at `top`.
    """
    from tempfile import TemporaryDirectory

    folders = {folder for file in files for folder in file.parents if folder.is_relative_to(top)}
    with TemporaryDirectory(prefix="pkgupdate-") as target:
        for folder in folders:
            copy = Path(target, folder.relative_to(top))
            copy.mkdir(parents=True, exist_ok=True)
            for name in _RULE_FILES:
                # For a missing file, Git would read the attributes from the index.
                (copy / name).write_bytes(_rules_in(folder / name, assumed))
        yield Path(target)


def _rules_in(file: Path, assumed: Mapping[Path, FileState | None]) -> bytes:
    if file in assumed:
        state = assumed[file]
        return state.content if state and state.kind.is_file else b""
    return file.read_bytes() if file.is_file() and not file.is_symlink() else b""
