"""The Kptfile, which makes a folder a package: its model, its merge, its edits.

`kptfile.Kptfile` reads one and says what a package owns in it; `pipeline` merges two of them.
"""

from typing import Final

KPTFILE: Final = "Kptfile"
"""The name of the file."""
PACKAGE_CONTEXT_NAME: Final = "kptfile.kpt.dev"
"""The ConfigMap in which kpt gives functions the name of their package."""
BASE_FILE: Final = ".pkgupdate-base"
"""The stored merge base of a package whose source is not Git."""


def is_kptfile(path: str) -> bool:
    """Is this the path of a Kptfile?"""
    return path.rpartition("/")[2] == KPTFILE
