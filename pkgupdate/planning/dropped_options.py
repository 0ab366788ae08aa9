"""Report what a chart's render loses because `--values` or `--api-versions` replaced its list."""

import os
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

from pkgupdate.advice import shell_line
from pkgupdate.document.encoding import decode_lenient
from pkgupdate.errors import PackageError
from pkgupdate.planning.source_adapters import read_recorded_values
from pkgupdate.secrets.encryption import is_encrypted
from pkgupdate.secrets.printable import printable
from pkgupdate.sources.helm import parse_options
from pkgupdate.sources.values_files import PIPE, is_pipe, pipe_note
from pkgupdate.util.package_site import package_folder
from pkgupdate.verdict.notes import NamedNote, Note


def dropped_option_notes(root: Path | None, recorded: str, used: str) -> Iterator[NamedNote]:
    """Name the items that are gone. recorded, used: the options, as the Kptfile stores them."""
    old, new = parse_options(recorded), parse_options(used)

    def dropped(option: str) -> list[str]:
        return [str(item) for item in old.get(option, ()) if item not in new.get(option, ())]

    folder = root and package_folder(root)
    names = dropped("valuesFiles")
    old_pipes, new_pipes = _count_pipes(old), _count_pipes(new)
    if new_pipes:
        names = [name for name in names if not _is_encrypted(folder, name)]  # a pipe replaces it
    if new_pipes and not old_pipes:
        yield pipe_note()
    paths = [folder / name for name in names] if folder else []
    # A file that no longer exists was renamed or deleted on purpose.
    files = [os.path.relpath(path) for path in paths if path.is_file()]
    if new_pipes < old_pipes:
        files.append(PIPE)
    for flag, items in (("--values", files), ("--api-versions", dropped("apiVersions"))):
        if items:
            text = (
                f"the chart is now rendered without {shell_line(*items)}, because {flag} replaces "
                "the recorded list. If you meant to add to it, undo this and pass all items"
            )
            yield NamedNote(Note.CHART_OPTIONS_DROPPED, printable(text))


def _count_pipes(options: Mapping[str, Any]) -> int:
    return sum(is_pipe(str(name)) for name in options.get("valuesFiles", ()))


def _is_encrypted(folder: Path | None, name: str) -> bool:
    try:
        return is_encrypted(decode_lenient(read_recorded_values(folder, name)))
    except PackageError:
        return False
