"""Read, validate, merge and edit the Kptfile, which makes a directory a package."""

from typing import Final

KPTFILE: Final = "Kptfile"
PACKAGE_CONTEXT: Final = "package-context.yaml"
PACKAGE_CONTEXT_NAME: Final = "kptfile.kpt.dev"
"""The ConfigMap in which kpt gives functions the name of their package."""
BASE_FILE: Final = ".pkgupdate-base"
"""The stored merge base of a package whose source is not Git."""
ATTRIBUTES_FILE: Final = ".gitattributes"
GENERATED_BASE: Final = f"{BASE_FILE} linguist-generated gitlab-generated"
"""The attributes that make GitHub and GitLab collapse the stored base in a diff."""


def is_kptfile(path: str) -> bool:
    """Return whether a path ends in `Kptfile`."""
    return path.rpartition("/")[2] == KPTFILE
