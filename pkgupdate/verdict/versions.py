"""Classify the step from one version of a package to another."""

from collections.abc import Iterable
from enum import StrEnum
from typing import NamedTuple

from pkgupdate.upstream.refs import SHORT_ID_LENGTH, TAGS, is_commit_id, is_object_id
from pkgupdate.upstream.versions import Version, parse_version


class Effect(StrEnum):
    """What an update changes in what runs, from least to most. Stored plans contain the values."""

    NONE = "none"
    IMAGE_PATCHES = "image-patches"
    OTHER = "other"


def largest_effect(effects: Iterable[str]) -> str:
    """Return the effect of several changes together. A value of a later release ranks highest."""
    ranks: dict[str, int] = {effect: rank for rank, effect in enumerate(Effect)}
    return max(effects, key=lambda effect: ranks.get(effect, len(ranks)), default=Effect.NONE.value)


class VersionStep(NamedTuple):
    """A package that moves to other content.

    old, new: tags, versions, branches or commits. `old` is what the locked commit really is.
    earlier_release: the one that an untagged `old` descends from, if `new` contains `old`.
    """

    package: str
    old: str
    new: str
    earlier_release: str = ""


def version_of(ref: str) -> Version | None:
    """Parse a ref as a version. An abbreviated commit may consist of digits alone."""
    version = None if is_commit_id(ref) else parse_version(ref.removeprefix(TAGS))
    if version and is_object_id(ref) and len(ref) >= SHORT_ID_LENGTH and not _is_day(ref):
        return None
    return version


def _is_day(ref: str) -> bool:
    return len(ref) == len("20260131") and ref.startswith("20")


def is_exact_version(ref: str) -> bool:
    """Return whether a ref names one release, whose content should never change."""
    version = version_of(ref)
    if version is None:
        return False
    return version.has_patch_number or version.is_prerelease or version.is_date


def describe_major_step(step: VersionStep) -> str:
    """Describe a step that changes the first number, or may do so; empty for any other.

    A new year in a dated version promises nothing, so it is not major.
    """
    old, new = version_of(step.old), version_of(step.new)
    if new is None:
        return ""
    if old is None:
        earlier = version_of(step.earlier_release)
        if earlier and earlier.numbers[0] == new.numbers[0]:
            return ""
        place = "a commit" if is_object_id(step.old) else step.old
        if earlier:
            place += f" after {step.earlier_release}"
        message = (
            f"{step.new} may be a major version, since the package was at {place}; "
            "compare the old and the new image tags, and read the release notes between them"
        )
        return "" if new.is_date else message
    if old.numbers[0] == new.numbers[0] or (old.is_date and new.is_date):
        return ""
    return f"{step.old} → {step.new}"


def describe_minor_step(step: VersionStep) -> str:
    """Describe a step that is not known to be a patch; empty for a patch."""
    old, new = version_of(step.old), version_of(step.new)
    if not (old and new and _are_comparable(old, new)):
        return f"{_short(step.old)} and {_short(step.new)} cannot be compared as versions"
    is_patch = old.numbers[:2] == new.numbers[:2] and not any(map(_precedes_minor, (old, new)))
    return "" if is_patch or old.tag == new.tag else f"{step.old} → {step.new}"


def is_comparable_step(step: VersionStep) -> bool:
    """Return whether both ends of a step are versions of one series."""
    old, new = version_of(step.old), version_of(step.new)
    return bool(old and new and _are_comparable(old, new))


def is_minor_step(step: VersionStep) -> bool:
    """Return whether a step is known to stay within one major version."""
    old, new = version_of(step.old), version_of(step.new)
    return bool(old and new and _are_comparable(old, new) and old.numbers[0] == new.numbers[0])


def is_prerelease_step(step: VersionStep) -> bool:
    """Return whether a step stays in one minor version, and has a prerelease of it at one end."""
    old, new = version_of(step.old), version_of(step.new)
    if not (old and new and old.numbers[:2] == new.numbers[:2]):
        return False
    return _precedes_minor(old) or _precedes_minor(new)


def is_patch_step(old_tag: str, new_tag: str) -> bool:
    """Return whether a tag goes to a later patch of the same minor version and variant."""
    old, new = version_of(old_tag), version_of(new_tag)
    if not (old and new and old.has_patch_number and new.has_patch_number) or old.is_date:
        return False
    if old.is_candidate or new.is_candidate:
        return False
    is_same_series = old.family == new.family and old.variant == new.variant
    return is_same_series and old.numbers[:2] == new.numbers[:2] and old.numbers < new.numbers


def _precedes_minor(version: Version) -> bool:
    """Between `v1.5.0-alpha.1` and `v1.5.0`, any part of the minor release may still arrive."""
    return version.is_candidate and not any(version.numbers[2:])


def _are_comparable(old: Version, new: Version) -> bool:
    """A moving `v1` has no second number, and `db-v1.2.0` says nothing about `web-v1.2.1`."""
    has_second_numbers = min(len(old.numbers), len(new.numbers)) > 1
    # kpt 0.x locks the tag `DIRECTORY/v1` as `v1`.
    families = {version.family.rpartition("/")[2] for version in (old, new)}
    return (has_second_numbers or old.numbers[0] != new.numbers[0]) and len(families) == 1


def _short(ref: str) -> str:
    return ref[:SHORT_ID_LENGTH] if is_commit_id(ref) else ref
