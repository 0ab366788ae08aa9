"""The conditions that rows of `profiles/routine.toml` name in `if`."""

from collections.abc import Callable, Mapping
from typing import Final

from pkgupdate import profiles
from pkgupdate.document.values import MISSING, NULL, MaybeValue, Missing, key_text, to_plain
from pkgupdate.field_paths import Keyed
from pkgupdate.package.checks.routine.differences import Difference
from pkgupdate.references.fields import default_value
from pkgupdate.references.image_fields import image_words, without_image_versions
from pkgupdate.references.image_ref import parse_image, release_line, split_prefixed_image
from pkgupdate.util.lines import without_comment_lines
from pkgupdate.util.regex import regex
from pkgupdate.verdict.versions import is_patch_step

_COMMENT: Final = regex(r"#(?<!\S#) ?(.*)")


def directives(lines: MaybeValue) -> list[str]:
    """Return the comments that a program acts on, such as the code of ytt."""
    text = "\n".join(map(str, lines)) if isinstance(lines, list) else str(lines)
    starts = profiles.names("routine", "directive")
    return [comment.strip() for comment in _COMMENT.findall(text) if comment.startswith(starts)]


def _strings(difference: Difference) -> tuple[str, str] | None:
    old, new = difference.old, difference.new
    return (old, new) if isinstance(old, str) and isinstance(new, str) else None


def _is_image_patch(difference: Difference) -> bool:
    if not (sides := _strings(difference)):
        return False
    is_image_field = difference.path[-1:] == ("image",)
    (old_prefix, before), (new_prefix, after) = (
        ("", text) if is_image_field else split_prefixed_image(text) for text in sides
    )
    old, new = parse_image(before), parse_image(after)
    if not (old and new):
        return False
    is_same_image = old_prefix == new_prefix and old.name == new.name
    return is_same_image and is_patch_step(old.tag[1:], new.tag[1:])


def _is_tag_patch(difference: Difference) -> bool:
    sides = _strings(difference)
    return bool(sides and is_patch_step(*sides))


def _is_same_image(difference: Difference) -> bool:
    old, new = parse_image(difference.old), parse_image(difference.new)
    if not (old and new and old.name == new.name and any(new.version)):
        return False
    return not _goes_back(old.tag, new.tag)


def _goes_back(old_tag: str, new_tag: str) -> bool:
    """A program may not read what its next minor version has stored."""
    old, new = release_line(old_tag), release_line(new_tag)
    return bool(new) and new < old[: len(new)]


def _tags(difference: Difference) -> list[str]:
    return ["" if isinstance(side, Missing) else key_text(side) for side in difference[1:3]]


def _is_no_earlier_tag(difference: Difference) -> bool:
    return not _goes_back(*_tags(difference))


def _is_beside_image_name(difference: Difference) -> bool:
    """`tag` and `version` mean many things. Beside an image's name, they are its version."""
    old, new = _tags(difference)
    # The check for structural changes finds a major version only in a whole reference.
    if _goes_back(old, new) or release_line(old)[:1] != release_line(new)[:1]:
        return False
    parent = difference.new_parent
    is_in_image = difference.path[-2:-1] == ("image",)
    return is_in_image or (
        isinstance(parent, dict) and parse_image(parent.get("image")) is not None
    )


def _has_only_new_versions_or_comments(difference: Difference) -> bool:
    if not (sides := _strings(difference)):
        return False
    texts = [without_comment_lines(text) if "\n" in text else text for text in sides]
    old, new = map(without_image_versions, texts)
    pairs = zip(*map(image_words, texts), strict=False)
    return old == new and not any(_goes_back(before.tag, after.tag) for before, after in pairs)


def _is_empty(difference: Difference) -> bool:
    empty: tuple[MaybeValue, ...] = (MISSING, NULL, {}, [])
    return difference.old in empty and difference.new in empty


def _is_new_variable(difference: Difference) -> bool:
    """A variable replaces an earlier one of its name, also one that `envFrom` brings."""
    imports_variables = isinstance(difference.owner, dict) and difference.owner.get("envFrom")
    return isinstance(difference.path[-1], Keyed) and not imports_variables


def _is_map_key(difference: Difference) -> bool:
    return isinstance(difference.path[-1], str)


def _is_default(difference: Difference) -> bool:
    """A new port or probe is a change, even if it has nothing but defaults."""
    parents = difference.old_parent, difference.new_parent
    value = to_plain(difference.old if difference.new is MISSING else difference.new)
    key = str(difference.path[-1])
    return all(isinstance(p, dict) and value == default_value(key, p) for p in parents)


CONDITIONS: Final[Mapping[str, Callable[[Difference], bool]]] = {
    "image-patch": _is_image_patch,
    "tag-patch": _is_tag_patch,
    "same-image": _is_same_image,
    "no-earlier-tag": _is_no_earlier_tag,
    "beside-image-name": _is_beside_image_name,
    "only-image-versions-or-comments": _has_only_new_versions_or_comments,
    "empty": _is_empty,
    "new-variable": _is_new_variable,
    "map-key": _is_map_key,
    "default": _is_default,
}
