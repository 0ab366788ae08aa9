"""Find the patches of kustomizations."""

from __future__ import annotations

import posixpath
from collections.abc import Iterator
from typing import Any

from pkgupdate.package.checks.context import kustomizations, split
from pkgupdate.references.fields import get, values
from pkgupdate.references.index import Manifest, ReferenceIndex


def patches_in(index: ReferenceIndex) -> Iterator[tuple[Manifest, Any]]:
    """Yield each patch, inline or in a file, with the `target` of its entry."""
    for owner in kustomizations(index).manifests:
        for entry in values(owner.data, "patches.*", "patchesStrategicMerge.*"):
            text = str(get(entry, "patch") or get(entry, "path") or entry)
            if get(entry, "patch") or "\n" in text:
                patches = split(owner.file, text)
            else:
                path = posixpath.normpath(posixpath.join(posixpath.dirname(owner.file), text))
                patches = index.only([path]).manifests
            yield from ((patch, get(entry, "target")) for patch in patches)
