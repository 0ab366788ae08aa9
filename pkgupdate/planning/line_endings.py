"""Determine which files Git would check out with CRLF; see gitattributes(5).

A written file needs the same line endings, or `git add` warns, and fails under `core.safecrlf`.

    the file's attributes    it gets CRLF
    -text, eol=lf            never
    eol=crlf                 always
    text, text=auto          with `core.autocrlf=true`; without that setting, with `core.eol=crlf`
    none                     with `core.autocrlf=true`

With `text=auto` or no attribute, Git spares what looks binary. Git is not asked to convert the
content, since it would also run the smudge filter, for which a new file is not yet encrypted.
"""

import os
from collections.abc import Mapping
from typing import Final, Protocol

from pkgupdate.util.lines import to_lf

_UNSPECIFIED: Final = "unspecified"
_CONTROL_CHARACTERS: Final = bytes({*range(32), 127} - set(b"\b\t\n\f\r\x1b"))
_PRINTABLE_PER_CONTROL: Final = 128


class AskGit(Protocol):
    """Runs Git at the top of a work tree."""

    def __call__(self, *arguments: str, stdin: bytes = b"") -> bytes:
        """Return the output, which is empty if Git finds nothing."""


def paths_with_crlf(contents: Mapping[str, bytes], ask: AskGit) -> set[str]:
    """Return those of the files, by path in the repository, that should be written with CRLF."""
    settings = _read_settings(ask)
    attributes = _read_attributes(contents, ask)
    return {path for path in attributes if _gets_crlf(contents[path], attributes[path], settings)}


def _read_settings(ask: AskGit) -> dict[str, str]:
    listing = ask("config", "--type=bool-or-str", "--get-regexp", r"^core\.(autocrlf|eol)$")
    entries = (line.partition(" ") for line in os.fsdecode(listing).lower().split("\n"))
    return {name: value for name, _, value in entries}


def _read_attributes(contents: Mapping[str, bytes], ask: AskGit) -> dict[str, dict[str, str]]:
    listed = b"".join(os.fsencode(f"{path}\0") for path in contents)
    output = ask("check-attr", "-z", "--stdin", "text", "crlf", "eol", "filter", stdin=listed)
    fields = os.fsdecode(output).split("\0")
    attributes: dict[str, dict[str, str]] = {}
    for path, name, value in zip(fields[::3], fields[1::3], fields[2::3], strict=False):
        attributes.setdefault(path, {})[name] = value
    return attributes


def _gets_crlf(content: bytes, attributes: Mapping[str, str], settings: Mapping[str, str]) -> bool:
    if attributes["filter"] not in (_UNSPECIFIED, "unset"):
        return False  # Git converts the filter's output, so CRLF would be encrypted with the text
    text, eol = attributes["text"], attributes["eol"]
    if text == _UNSPECIFIED:
        text = attributes["crlf"]  # its former name
    if text == "unset" or eol == "lf":
        return False
    is_guessed = text == "auto" or (text == _UNSPECIFIED and eol != "crlf")
    if is_guessed and _looks_binary(content):
        return False
    if eol == "crlf":
        return True
    autocrlf = settings.get("core.autocrlf", "false")
    if "input" in (text, autocrlf):
        return False
    return autocrlf == "true" or (text != _UNSPECIFIED and settings.get("core.eol") == "crlf")


def _looks_binary(content: bytes) -> bool:
    """Guess as Git does before it converts line endings. Its guess for diffs is a different one."""
    characters = to_lf(content).removesuffix(b"\x1a").replace(b"\n", b"")
    if b"\0" in characters or b"\r" in characters:
        return True
    printable = len(characters.translate(None, _CONTROL_CHARACTERS))
    return printable // _PRINTABLE_PER_CONTROL < len(characters) - printable
