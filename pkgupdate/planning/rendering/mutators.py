"""Spare a package without a pipeline the work, and the imports, of rendering."""

from __future__ import annotations

from pkgupdate.document.encoding import decode_lenient
from pkgupdate.kptfile import is_kptfile
from pkgupdate.package.tree import Tree


def may_have_mutators(files: Tree) -> bool:
    """Return False if no Kptfile has mutators. A search suffices, since True only causes work."""
    kptfiles = filter(is_kptfile, files.entries)
    return any("mutators" in decode_lenient(files.read(path)) for path in kptfiles)
