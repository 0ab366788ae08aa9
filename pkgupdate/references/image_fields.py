"""Find image references in data and in unparsed YAML. Field names come from `images.toml`."""

import re
from collections import Counter
from collections.abc import Iterable, Iterator
from contextlib import suppress
from functools import cache, lru_cache
from typing import Any, Final, TypeGuard

from pkgupdate import profiles
from pkgupdate.document.document import parse_value
from pkgupdate.document.stream import Stream
from pkgupdate.document.values import MaybeValue, Value
from pkgupdate.errors import DocumentError
from pkgupdate.references.fields import nested_values
from pkgupdate.references.image_ref import (
    ImageRef,
    full_name,
    has_registry,
    image_name,
    parse_image,
    split_prefixed_image,
)
from pkgupdate.references.items import nested_maps
from pkgupdate.util.regex import regex

REGISTRY: Final = "registry"
REPOSITORY: Final = "repository"
_WORD_WITH_TAG: Final = regex(r"(?<![^\s\"'\[,])[\w.=-]++(?::\d++)?/[\w./-]++:[\w.@:-]++")
_WORD: Final = regex(r"[\w.:/@-]+")
_NUMBERED_TAG: Final = regex(r":v?\d+\.\d")
_PROSE: Final = regex(
    r"(?m)^([ \t]*+)(?:#.*|description:[ \t]+\S.*(?:\n(?:\1[ \t]+\S.*|[ \t\r]*$))*+)"
)
"""Comments and CRD descriptions. Images mentioned there are not run."""


@cache
def image_keys() -> tuple[str, ...]:
    """Return the keys whose value is an image reference or an image name."""
    split = (row["name"] for row in profiles.rows("images", "split"))
    return (*profiles.names("images", "reference"), *split)


@cache
def field_pattern(key: str) -> re.Pattern[str]:
    """Match `key: image` in text. A literal prefix is much faster than an alternation of keys."""
    return re.compile(rf"({key}[\"']?: *[\"']?)([^\s\"',}}]+)")


def is_kustomize_images_entry(item: MaybeValue) -> TypeGuard[dict[Value, Value]]:
    """Return whether the value looks like an item of a kustomization's `images`."""
    return isinstance(item, dict) and (
        not item.keys().isdisjoint(profiles.names("images", "override"))
        or item.keys() == {"name", "digest"}
    )


def image_name_with_registry(fields: dict[Value, Value], keys: Iterable[str]) -> str:
    """Join a map's `registry` and the first of `keys` that it has; empty if it has none."""
    name = next((fields[key] for key in keys if key in fields), "")
    registry = fields.get(REGISTRY, "")
    if not name or not isinstance(name, str) or not isinstance(registry, str):
        return ""
    return f"{registry.rstrip('/')}/{name}" if registry else name


def count_images(values: Iterable[Value], key: object = "") -> Counter[str]:
    """Count the images in values stored under `key`, by final path component."""
    return Counter(name for value in values for name in _short_names(value, key))


def container_images(texts: Iterable[str]) -> set[str]:
    """Return the names of the container images in YAML texts, as written."""
    keys = profiles.names("images", "reference")
    return {
        image_name(image) for text in texts for image in _scan_images(_PROSE.sub("", text), keys)
    }


def tagged_images(text: str) -> list[ImageRef]:
    """Return the images with a tag in a YAML text, also those in flags and variables."""
    text = _PROSE.sub("", text)
    in_fields = _scan_images(text, profiles.names("images", "reference"))
    # The pattern has no literal start, so it is slow on a whole dashboard.
    candidates = " ".join(word for word in dict.fromkeys(text.split()) if "/" in word)
    elsewhere = (split_prefixed_image(word)[1] for word in _WORD_WITH_TAG.findall(candidates))
    images = map(parse_image, dict.fromkeys((*in_fields, *elsewhere)))
    return [image for image in images if image and image.tag]


def parsed_container_images(text: str) -> set[str]:
    """Like `container_images`, which only scans, for a result that no style can change."""
    keys = tuple(profiles.names("images", "reference"))
    return {image_name(image) for image in _parsed_images(text, keys)}


def parsed_image_fields(text: str) -> set[str]:
    """Return the values of all image fields in a YAML text, also those without a tag."""
    return set(_parsed_images(text, image_keys()))


def parsed_tagged_images(data: Any) -> list[ImageRef]:
    """Like `tagged_images`, for a parsed document."""
    images = []
    for key, value in _strings_except_prose(data):
        if ":" not in value:
            continue
        is_image = key.endswith(tuple(profiles.names("images", "reference")))
        image = parse_image(value.strip()) if is_image else None
        images += [image] if image else tagged_images(value)
    return [image for image in images if image.tag]


def split_images(data: Any) -> Iterator[ImageRef]:
    """Yield the images whose name and version are separate fields, as in Helm values."""
    for fields in nested_maps(data):
        for row in profiles.rows("images", "split"):
            is_image = row["name"] in fields or is_kustomize_images_entry(fields)
            name = image_name_with_registry(fields, (row["name"], *row["fallback"]))
            tag, *digests = (fields.get(key) for key in row["version"])
            digest = next(filter(None, digests), "")
            if is_image and name and (tag or digest):
                yield ImageRef(name, f":{tag}" if tag else "", f"@{digest}" if digest else "")


def without_image_versions(text: str) -> str:
    """Blank the tag and digest of each word that surely is an image, unlike `host:8080`."""

    def blank(word: re.Match[str]) -> str:
        image = _sure_image(word[0])
        return f"{image.name}:" if image else word[0]

    return _WORD.sub(blank, text) if ":" in text else text


def image_words(text: str) -> list[ImageRef]:
    """Return the images whose versions `without_image_versions` blanks."""
    return [image for word in _WORD.finditer(text) if (image := _sure_image(word[0]))]


def _sure_image(word: str) -> ImageRef | None:
    image = parse_image(word) if ":" in word else None
    if image is None:
        return None
    has_numbered_tag = "/" in image.name and _NUMBERED_TAG.match(image.tag)
    is_qualified = image.tag and has_registry(image.name)
    return image if image.digest or has_numbered_tag or is_qualified else None


def referenced_images(text: str) -> set[str]:
    """Return the full names of the images in a YAML text that have a registry or a version."""
    images = map(parse_image, _parsed_images(text, image_keys()))
    names = {i.name for i in images if i and (has_registry(i.name) or any(i.version))}
    if REPOSITORY in text:
        for part in Stream(text).parts:
            if REPOSITORY in part.text:
                with suppress(DocumentError):
                    names.update(_helm_images(part.document.data))
    return {*map(full_name, names)}


def _parsed_images(text: str, keys: tuple[str, ...]) -> Iterator[str]:
    for part in Stream(text).parts:
        if any(key in part.text for key in keys):
            yield from _images_in_document(part.text, keys)


@lru_cache(maxsize=4096)  # the versions of a file share most of their documents
def _images_in_document(text: str, keys: tuple[str, ...]) -> list[str]:
    try:
        data, _ = parse_value(text)
    except DocumentError:  # a template, which is only a string
        data = text
    images = []
    for key, value in _strings_except_prose(data):
        if key.endswith(keys):
            images += value.split()[:1]
        elif any(key in value for key in keys):  # an embedded file
            images += _scan_images(_PROSE.sub("", value), keys)
    return images


def _strings_except_prose(data: Any) -> Iterator[tuple[str, str]]:
    for key, value in nested_values(data):
        if isinstance(value, str) and key != "description":
            yield key, value


def _short_names(value: Value, key: object) -> Iterator[str]:
    if isinstance(value, dict | list):
        for name, part in value.items() if isinstance(value, dict) else enumerate(value):
            yield from _short_names(part, name)
    elif isinstance(value, str):
        image = value if key in image_keys() else split_prefixed_image(value)[1]
        images = [image] if image else _scan_images(value, image_keys())
        yield from (image_name(image).rpartition("/")[2] for image in images)


def _scan_images(text: str, keys: Iterable[str]) -> list[str]:
    return [image for key in keys for _, image in field_pattern(key).findall(text)]


def _helm_images(value: MaybeValue) -> Iterator[str]:
    """Yield split image names, except those whose empty `registry` defers to a global value."""
    siblings = profiles.names("images", "repository_sibling")
    if isinstance(value, dict) and REPOSITORY in value and not value.keys().isdisjoint(siblings):
        image = parse_image(image_name_with_registry(value, (REPOSITORY,)))
        if image and (REGISTRY not in value or value[REGISTRY]):
            yield image.name
    if isinstance(value, dict | list):
        for part in value.values() if isinstance(value, dict) else value:
            yield from _helm_images(part)
