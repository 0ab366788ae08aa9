"""Read an entry of a kustomization's lists of patches, in any of its spellings.

>>> patch_source("size.yaml")
PatchSource(field='path', text='size.yaml')
>>> patch_source({"path": "size.yaml", "target": {"kind": "Deployment"}})
PatchSource(field='path', text='size.yaml')
>>> patch_source('{"kind": "Service"}')
PatchSource(field='patch', text='{"kind": "Service"}')
"""

import posixpath
from typing import Final, Literal, NamedTuple

from pkgupdate.document.document import Document
from pkgupdate.document.values import Value
from pkgupdate.errors import DocumentError

PATCH_LISTS: Final = ("patches", "patchesStrategicMerge", "patchesJson6902")


class PatchSource(NamedTuple):
    """A patch's file or its inline text. field: the key that holds it in an entry of `patches`."""

    field: Literal["path", "patch"]
    text: str

    @property
    def is_inline(self) -> bool:
        """Whether `text` is the patch itself."""
        return self.field == "patch"

    @property
    def normalized(self) -> PatchSource:
        """The form that is equal for `./a.yaml` and `a.yaml`, and for `|` and `|-`."""
        text = self.text.strip() if self.is_inline else posixpath.normpath(self.text)
        return self._replace(text=text)


def patch_source(entry: object) -> PatchSource | None:
    """Return where an entry has its patch; None if it has none."""
    if isinstance(entry, str):
        return PatchSource("patch" if _is_inline_patch(entry) else "path", entry)
    if not isinstance(entry, dict):
        return None
    if entry.get("patch") and isinstance(entry["patch"], str):
        return PatchSource("patch", entry["patch"])
    if entry.get("path") and isinstance(entry["path"], str):
        return PatchSource("path", entry["path"])
    return None


def patch_settings(entry: Value) -> dict[Value, Value]:
    """Return what an entry has besides its patch, such as `target` and `options`."""
    fields = entry.items() if isinstance(entry, dict) else ()
    return {key: value for key, value in fields if key not in ("path", "patch")}


def _is_inline_patch(text: str) -> bool:
    """kustomize takes a string for a path unless it parses as a resource, as one line may."""
    if "\n" in text.strip():
        return True
    if ":" not in text:
        return False
    try:
        return isinstance(Document(text).data, dict)
    except DocumentError:
        return False
