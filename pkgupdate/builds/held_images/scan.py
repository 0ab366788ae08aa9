"""Rule out a held image from the text alone, so that most updates parse nothing for this check.

A scan errs on one side only: whatever it cannot read may be a raise, and goes to the parser.
"""

import posixpath
from collections import defaultdict
from collections.abc import Iterable
from typing import Final, NamedTuple

from pkgupdate.package.model.file_types import is_kustomization
from pkgupdate.references.image_ref import base_name, image_name
from pkgupdate.util.file_names import CHART_FILE, VALUES_FILE
from pkgupdate.util.regex import regex

_QUOTE: Final = r"""\\*["']?"""
"""A patch inside a string has its quotes and line breaks escaped."""
_VALUE: Final = rf"""(?:\s|\\n|#.*|[>|][-+]?(?=\s)|[&!]\S*)*+{_QUOTE}([^\s"',}}\\]*)"""
"""A scalar after its key, with any comment, anchor, tag or block indicator between them."""
_IMAGE: Final = regex(rf"image{_QUOTE}(?::|,?(?:\s|\\n)*+{_QUOTE}value{_QUOTE}:){_VALUE}")
"""A field, or the operation of a JSON patch."""
_VERSION_FIELD: Final = regex(rf"""(?i)(image|tag|tagSuffix|digest|sha|appVersion)["']?:{_VALUE}""")
_VERSION_VALUE: Final = regex(rf"""([vV]ersion)["']?:{_VALUE}""")
_ALIAS: Final = "*"


class Mention(NamedTuple):
    """An image in a text: the final path component of its name, and what follows the name."""

    name: str
    version: str


def image_mentions(text: str) -> list[Mention]:
    """Return the values of the `image` fields, in order."""
    values = (value for value in _IMAGE.findall(text) if not value.endswith(":"))
    mentions = []
    for value in values:
        name = image_name(value)
        mentions.append(Mention(base_name(name), value.removeprefix(name)))
    return mentions


def sets_versions(path: str) -> bool:
    """Return whether a file may hold a version apart from the name of its image."""
    return is_kustomization(path) or posixpath.basename(path) in (CHART_FILE, VALUES_FILE)


class ImageScan:
    """What the files that upstream changed say about images.

    left: the images that upstream may have left. offered: all images of the new files.
    is_indirect: a version may have changed apart from its image, as in `newTag` or `appVersion`.
    """

    def __init__(self) -> None:
        self.left: set[Mention] = set()
        self.offered: set[Mention] = set()
        self.is_indirect = False
        self._has_new_image = False

    def add_change(self, path: str, old_text: str, new_text: str) -> None:
        """Compare the two versions of a file."""
        if sets_versions(path):
            old_fields, new_fields = (_version_fields(path, t) for t in (old_text, new_text))
            has_alias = any(value.startswith(_ALIAS) for _, value in new_fields)
            self.is_indirect |= old_fields != new_fields or has_alias
            return
        old, new = image_mentions(old_text), image_mentions(new_text)
        self.offered.update(new)
        self.is_indirect |= any(mention.name.startswith(_ALIAS) for mention in new)
        old_by_name, new_by_name = _by_name(old), _by_name(new)
        for name in old_by_name.keys() | new_by_name.keys():
            if old_by_name[name] != new_by_name[name]:
                self.left.update(old_by_name[name])
                self._has_new_image |= bool(new_by_name[name])

    @property
    def may_raise(self) -> bool:
        """Whether upstream may have changed the version of any container."""
        return self.is_indirect or (bool(self.left) and self._has_new_image)

    def may_hold(self, files: Iterable[tuple[str, str]]) -> bool:
        """Return False if some paths and texts have only the images of upstream's new files."""
        if self.is_indirect:
            return True
        for path, text in files:
            if is_kustomization(path) and _VERSION_FIELD.search(text):
                return True
            mentions = set(image_mentions(text))
            if mentions & self.left or mentions - self.offered:
                return True
        return False


def _version_fields(path: str, text: str) -> list[tuple[str, str]]:
    fields = [*_VERSION_FIELD.findall(text), *image_mentions(text)]
    if posixpath.basename(path) == VALUES_FILE:
        fields += _VERSION_VALUE.findall(text)
    return fields


def _by_name(mentions: Iterable[Mention]) -> dict[str, list[Mention]]:
    groups = defaultdict(list)
    for mention in mentions:
        groups[mention.name].append(mention)
    return groups
