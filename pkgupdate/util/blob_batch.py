"""Read several blobs with one `git cat-file --batch`, whichever runner starts it."""

import os
from collections.abc import Callable, Iterable


def read_blob_batch(names: Iterable[str], cat_file: Callable[[bytes], bytes]) -> dict[str, bytes]:
    """Return those of the objects that exist. cat_file: gives the output for an input."""
    asked = [name for name in names if "\n" not in name]
    if not asked:
        return {}
    output = cat_file(os.fsencode("".join(name + "\n" for name in asked)))
    blobs: dict[str, bytes] = {}
    position = 0
    for name in asked:
        end = output.index(b"\n", position)
        header = output[position:end].rsplit(b" ", 2)
        position = end + 1
        if len(header) == 3 and header[2].isdigit():
            size = int(header[2])
            blobs[name] = output[position : position + size]
            position += size + 1
    return blobs
