"""Correct the case of a typed path on a disk that ignores case, as a Mac's does.

There `App` opens the folder `app`, but matches none of its files in a Git pathspec.
"""

import os
from contextlib import suppress
from pathlib import Path


def spelled_as_on_disk(path: Path) -> Path:
    """Return the path with each existing component as its folder lists it. Links stay."""
    corrected = Path()
    for name in path.parts:
        corrected /= _listed_name(corrected, name)
    return corrected


def _listed_name(folder: Path, name: str) -> str:
    other_case = name.swapcase()
    has_both_spellings = os.path.lexists(folder / other_case) and os.path.lexists(folder / name)
    if other_case == name or not has_both_spellings:
        return name
    with suppress(OSError):  # a parent may be closed to listing
        names = [entry.name for entry in folder.iterdir()]
        if name not in names:
            return next((listed for listed in names if listed.casefold() == name.casefold()), name)
    return name
