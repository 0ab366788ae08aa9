"""Read the team's CI files, also those that a sparse checkout hides."""

from __future__ import annotations

import shlex
from collections.abc import Iterator
from contextlib import suppress
from functools import cached_property
from pathlib import Path
from posixpath import basename
from typing import Any, Final

import yaml

from pkgupdate.document.parse import parse_tree
from pkgupdate.errors import DocumentError
from pkgupdate.git.process import Git
from pkgupdate.references.fields import nested_values
from pkgupdate.util.lines import plain_lines

_MAX_BYTES: Final = 1 << 20
_PROGRAM_NAMES: Final = ("pkgupdate", "pkgupdate.pyz")
_ONLY_PRINT: Final = ("echo", "printf", ":")


class Reference(tuple[str, ...]):
    """GitLab's `!reference [job, key]`."""


class _Loader(yaml.SafeLoader):
    """Expands anchors and merge keys, and accepts `!reference`."""


def _construct_reference(loader: _Loader, node: Any) -> Reference:
    return Reference(map(str, loader.construct_sequence(node)))


_Loader.add_constructor("!reference", _construct_reference)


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


def parse_ci_file(text: str) -> dict[Any, Any] | None:
    """Return the last document, which follows a `spec` header; None if it is not a mapping."""
    if len(text) > _MAX_BYTES:
        return None
    try:
        parse_tree(text.removeprefix("\ufeff"))  # PyYAML has no limits for aliases
        documents = list(yaml.load_all(text, _Loader))
    except (DocumentError, yaml.YAMLError, RecursionError, ValueError):
        return None
    data = (documents[-1] if documents else None) or {}
    return data if isinstance(data, dict) else None


def runs_command(script: Any, command: str) -> bool:
    """Return whether a script, or a nested list of them, runs a command of pkgupdate."""
    texts = (text for _, text in nested_values(script) if isinstance(text, str))
    for words in (words for text in texts for words in _simple_commands(text)):
        names = [basename(word) for word in words]
        if names[0] in _ONLY_PRINT:
            continue
        starts = [index for index, name in enumerate(names) if name in _PROGRAM_NAMES]
        if any(command in names[start + 1 :] for start in starts):
            return True
        if command == "bot" and "update_packages.py" in names:  # the entry point before 0.5
            return True
    return False


def _simple_commands(script: str) -> Iterator[list[str]]:
    for line in plain_lines(script.replace("\\\n", " ")):
        lexer = shlex.shlex(line, posix=True, punctuation_chars=";&|")
        lexer.whitespace_split = True
        words: list[str] = []
        with suppress(ValueError):  # a quotation goes on in the next line
            for word in lexer:
                if not word.strip(";&|"):
                    yield from filter(None, [words])
                    words = []
                else:
                    words += word.split()  # as in `sh -c "pkgupdate bot"`
        yield from filter(None, [words])
