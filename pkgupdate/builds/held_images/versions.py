"""Decide whether an image stays behind the version to which upstream has moved."""

from typing import Final, NamedTuple

from pkgupdate.merge.versions import compare_versions, find_versions
from pkgupdate.references.image_ref import ImageRef

_TAG: Final = "tag"


class Raise(NamedTuple):
    """The image that upstream's previous release deploys, and that of its new one."""

    old: ImageRef
    new: ImageRef


def tag_of(image: ImageRef) -> str:
    """Return the tag as a file has it."""
    return image.tag.removeprefix(":")


def version_text(image: ImageRef) -> str:
    """Return the tag without a `v`, which a rebuilt image may lack, or else the digest."""
    return tag_of(image).removeprefix("v") or image.digest.removeprefix("@")


def keeps_version(before: ImageRef, after: ImageRef) -> bool:
    """Return whether the same program runs, under any name. A digest decides, if there is one."""
    if before.digest and after.digest:
        return before.digest == after.digest
    return version_text(before) == version_text(after)


def has_arrived(running: ImageRef, raised: Raise) -> bool:
    """Return whether an image is upstream's new version, or was raised ahead of the update.

    Upstream goes from 1.0.0 to 1.1.0:

        1.1.0, v1.1.0, 1.1.0-arm64    True
        1.2.0                         True, but not if upstream went back
        1.1.0-rc1                     False
        2.0.0, 2024.5.1               False: that may be the team's own numbering
    """
    if (
        running.digest
        and raised.new.digest
        and running.digest in (raised.old.digest, raised.new.digest)
    ):
        return running.digest == raised.new.digest
    version, old, new = map(version_text, (running, *raised))
    if version in (new, old):
        return version == new
    if version.startswith(f"{new}-"):
        return is_variant_of(version, new)
    number, old_number, new_number = map(version_number, (version, old, new))
    if not (number and new_number):
        return False
    has_same_major = number.partition(".")[0] == new_number.partition(".")[0]
    went_down = _compare_tags(new_number, old_number) < 0
    if number != new_number and not number.startswith(f"{new_number}."):
        return has_same_major and not went_down and _compare_tags(number, new_number) > 0
    if order := _compare_tags(version, new):  # of prereleases
        return order > 0
    # In the same variant, as in `-debian-12-r5`, the rest of the tag is a version too.
    is_other_build = number == new_number and _variant(version) == _variant(new)
    return old_number != new_number and not is_other_build


def is_later(image: ImageRef, other: ImageRef) -> bool:
    """Return whether a tag's number is higher, in any major version, or is 1.27 for 1.27.0."""
    number, other_number = (version_number(version_text(each)) for each in (image, other))
    return other_number == f"{number}.0" or _compare_tags(number, other_number) > 0


def is_variant_of(version: str, release: str) -> bool:
    """Return whether a tag is that of a release with a suffix, and not one of its prereleases.

    >>> [is_variant_of(tag, "1.1.0") for tag in ("1.1.0-arm64", "1.1.0-rc.1-arm64", "1.1.0")]
    [True, False, False]
    """
    if not version.startswith(f"{release}-"):
        return False
    first_word = version.removeprefix(f"{release}-").partition("-")[0]
    return _compare_tags(f"{release}-{first_word}", release) >= 0


def version_number(version: str) -> str:
    """Return the first version number in a tag; empty if it has none."""
    return next((number.removeprefix("v") for number, _ in find_versions(version, _TAG)), "")


def _variant(version: str) -> str:
    return "".join(filter(str.isalpha, version))


def _compare_tags(one: str, other: str) -> int:
    return compare_versions(one, other, (_TAG,))
