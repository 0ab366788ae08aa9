"""How a Kptfile records a chart's values files, and how to pass an encrypted one instead.

A pipe, as from `--values <(sops --decrypt secrets.yaml)`, has a different name in every run. It is
recorded as `(pipe)`, and each later update has to pass it again.
"""

import os
from collections.abc import Iterable, Sequence
from pathlib import Path
from typing import Final, NamedTuple

from pkgupdate.advice import PKG, REF, command, shell_line
from pkgupdate.errors import Location, PackageError
from pkgupdate.kptfile import KPTFILE
from pkgupdate.secrets.printable import printable
from pkgupdate.util.listing import abbreviate_names
from pkgupdate.util.regex import regex
from pkgupdate.verdict.notes import NamedNote, Note

PIPE: Final = "(pipe)"
_BOT_CANNOT_UPDATE: Final = "the bot cannot update such a package"
_PIPE_OF_EARLIER_RELEASE: Final = regex(r"(?:^|/)(?:proc/\d+/fd/pipe:\[\d+\]|dev/fd/\d+)$")
"""Releases before 0.12.0 recorded where `/dev/fd/63` led, on Linux or on macOS."""


def recorded_name(given: str, folder: Path) -> str:
    """Return what the Kptfile in a folder records for an argument of `--values`."""
    path = Path(given).resolve()
    return os.path.relpath(path, folder.resolve()) if path.is_file() else PIPE


def is_pipe(name: str) -> bool:
    """Return whether a recorded name stands for a pipe."""
    return name == PIPE or _PIPE_OF_EARLIER_RELEASE.search(name) is not None


def paths_from_here(names: Iterable[str], folder: Path | None) -> list[str]:
    """Return recorded names as paths from the working directory, and a pipe as `PIPE`."""
    paths = []
    for name in names:
        if is_pipe(name):
            paths.append(PIPE)
        else:
            paths.append(os.path.relpath(folder / name) if folder else name)
    return paths


class ValuesFiles(NamedTuple):
    """The values files of a render, for the advice of an error.

    paths: from the working directory, in order; `PIPE` for a pipe.
    encrypted: those of them that SOPS encrypted.
    is_plain_update: `update` with these files repeats the command. Otherwise it was `get`, or had
        other Helm options.
    """

    paths: Sequence[str] = ()
    encrypted: Sequence[str] = ()
    is_plain_update: bool = True

    @property
    def options(self) -> str:
        """Repeat every file, because `--values` replaces the recorded list.

        >>> ValuesFiles(["a.yaml", "my secrets.yaml"], ["my secrets.yaml"]).options
        "--values a.yaml --values <(sops --decrypt 'my secrets.yaml')"
        """
        return printable(" ".join(map(self._option, self.paths)))

    @property
    def ways_on(self) -> str:
        """The hint for a chart that needs the encrypted values."""
        return (
            "let the chart use an existing Secret, and keep its other values in a plain file\n"
            f"or decrypt into a pipe, though {_BOT_CANNOT_UPDATE}: {self._command}"
        )

    @property
    def cause(self) -> str:
        """Why the chart got ciphertext."""
        return never_decrypted(abbreviate_names(self.encrypted))

    def ciphertext_error(self, where: Location) -> PackageError:
        """Return the refusal to write a field that depends on the encrypted values."""
        what = "the chart would write something that it derived from ciphertext"
        return PackageError("encrypted-input", what, where=where, why=self.cause, hint=self.ways_on)

    def missing_pipe_error(self) -> PackageError:
        """Return the error for an update that lacks a recorded pipe."""
        return PackageError(
            "unreadable",
            "cannot read the Helm values, which came from a pipe",
            where=Location(KPTFILE),
            why=f"each update has to pass that pipe again, so {_BOT_CANNOT_UPDATE}",
            hint="let the chart use an existing Secret, and pass only plain files with --values\n"
            f"or pass the pipe, with your encrypted file as FILE: {self._command}",
        )

    @property
    def _command(self) -> str:
        if self.is_plain_update:
            return f"{command('update', PKG, ref=REF)} {self.options}"
        return f"repeat the command with {self.options}"

    def _option(self, path: str) -> str:
        if path == PIPE:
            return "--values <(sops --decrypt FILE)"
        if path in self.encrypted:
            return f"--values <(sops --decrypt {shell_line(Path(path))})"
        return shell_line("--values", Path(path))


def never_decrypted(name: str) -> str:
    """Return the cause of an `encrypted-input` error."""
    return printable(f"SOPS encrypted {name}, and pkgupdate never decrypts")


def pipe_note() -> NamedNote:
    """Return the note for a package that starts to record a pipe."""
    text = (
        f"some values came from a pipe. Each update has to pass it again, so {_BOT_CANNOT_UPDATE}"
    )
    return NamedNote(Note.VALUES_FROM_PIPE, text)
