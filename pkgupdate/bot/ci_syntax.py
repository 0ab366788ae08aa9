"""Parse a workflow or a GitLab pipeline, and find the commands in its scripts."""

import shlex
from collections.abc import Iterator
from contextlib import suppress
from posixpath import basename
from typing import Any, Final

import yaml

from pkgupdate.document.parse import parse_tree
from pkgupdate.errors import DocumentError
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


def parse_ci_file(text: str) -> dict[Any, Any] | None:
    """Return the last document, which follows a `spec` header; None if it is not a mapping."""
    if len(text) > _MAX_BYTES:
        return None
    try:
        parse_tree(text.removeprefix("\ufeff"))  # PyYAML has no limits for aliases
        documents = list(yaml.load_all(text, _Loader))
    except DocumentError, yaml.YAMLError, RecursionError, ValueError:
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
