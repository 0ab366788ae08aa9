"""Find the images in a resource's data, and compute their new values."""

from collections.abc import Callable, Iterator, Mapping, Set
from functools import cache
from typing import Any, Final, NamedTuple

from pkgupdate import profiles
from pkgupdate.references.fields import field_values, find_fields
from pkgupdate.references.image_fields import (
    REGISTRY,
    REPOSITORY,
    field_pattern,
    image_name_with_registry,
)
from pkgupdate.references.image_ref import (
    ImageRef,
    canonical_host,
    full_name,
    has_registry,
    parse_image,
    split_prefixed_image,
)
from pkgupdate.settings.customization import ANY_REGISTRY, DROP, REGISTRY_PLACEHOLDER, Customization
from pkgupdate.util.regex import regex

type Rename = Callable[[ImageRef], ImageRef]

_REMOTE_BASE_MARKS: Final = ("://", "?ref=", "github.com", "git@")
_IMAGE_FLAG: Final = regex(r"--?(?:[\w.-]*[-_.])?image")
_IMAGE_VARIABLE: Final = regex(r"(?:[A-Z0-9]+_)*IMAGE(?:_\w+)?")


class FieldChange(NamedTuple):
    """A new value for a key of a map or a position in a list. None removes the field."""

    container: Any
    key: Any
    value: str | None


def customized_image(image: ImageRef, rules: Customization) -> ImageRef:
    """Apply the rules for registries and digests to an image."""
    if rules.edition == 1:
        return image._replace(name=mirrored_name(image.name, rules.registries))
    if is_no_image(image.name):
        return image
    host, slash, path = image.name.partition("/")
    name = canonical_host(host) + slash + path if has_registry(image.name) else image.name
    mirrored = mirrored_name(name, rules.registries)
    prefixes = (prefix for prefix in rules.digests if _has_prefix(full_name(name), prefix))
    action = rules.digests.get(max(prefixes, key=len, default=ANY_REGISTRY))
    # Without a tag, the digest is the only version that the image has.
    digest = "" if action == DROP and image.tag else image.digest
    return ImageRef(image.name if mirrored == name else mirrored, image.tag, digest)


def is_no_image(name: str) -> bool:
    """Return whether a name is a placeholder or the address of a Git repository."""
    is_git = name.endswith(".git") or name.partition("/")[0] in profiles.names(
        "customize", "git_host"
    )
    return is_git or name in profiles.names("customize", "not_an_image")


@cache
def container_keys(edition: int) -> frozenset[str]:
    """Return the keys below which `image` is a container's image, even as a bare word."""
    rows = profiles.rows("customize", "container_list")
    return frozenset(
        name for row in rows if row.get("since", 1) <= edition for name in row["names"]
    )


def mirrored_name(name: str, registries: Mapping[str, str]) -> str:
    """Return an image's name in its mirror. It stays if no rule applies or it is there already."""
    full = full_name(name)
    source = max(
        (prefix for prefix in registries if _has_prefix(full, prefix)), key=len, default=""
    )
    for prefix, target in registries.items():
        mirror = target.partition(REGISTRY_PLACEHOLDER)[0].rstrip("/")
        if prefix != target and len(mirror) > len(source) and _has_prefix(full, mirror):
            return name
    host = full.partition("/")[0]
    rule = source or ANY_REGISTRY
    if rule not in registries:
        return name
    folder = host.replace(":", "-").lower()  # a path has neither ports nor capitals
    target = registries[rule].replace(REGISTRY_PLACEHOLDER, folder)
    mirrored = target + full.removeprefix(source or host)
    return name if mirrored == full else mirrored


def _has_prefix(name: str, prefix: str) -> bool:
    return f"{name}/".startswith(f"{prefix}/")


def image_changes(
    data: Any, rename: Rename, containers: Set[str], parent_key: object = ""
) -> Iterator[FieldChange]:
    """Yield the new value of each string that holds an image; it may equal the old one."""
    if isinstance(data, list):
        for position, item in enumerate(data):
            if not isinstance(item, str):
                yield from image_changes(item, rename, containers, parent_key)
            elif "/" in item or "\n" in item:
                previous = data[position - 1] if position else ""
                yield FieldChange(data, position, _rename_within_string(item, rename, previous))
    if not isinstance(data, dict):
        return
    if REPOSITORY in data:
        yield from _split_image_changes(data, rename)
    for key, value in data.items():
        if not isinstance(value, str):
            yield from image_changes(value, rename, containers, key)
        elif key in profiles.names("images", "reference"):
            is_container = parent_key in containers
            is_user_key = parent_key in profiles.names("customize", "user_keys")
            if REGISTRY not in data and not is_user_key:  # a chart joins `registry` and `image`
                yield FieldChange(data, key, _rename_reference(value, rename, is_container))
        elif key != REPOSITORY and ("/" in value or "\n" in value):
            setting = data.get("name") if key == "value" else key
            yield FieldChange(data, key, _rename_within_string(value, rename, setting))


def _rename_reference(text: str, rename: Rename, is_container: bool) -> str:
    """Rename an image. Elsewhere than in a container, a bare word may be a disk image or a file."""
    image = parse_image(text)
    if image is None or not (is_container or has_registry(image.name) or any(image.version)):
        return text
    return "".join(rename(image))


def _rename_within_string(text: str, rename: Rename, setting: object) -> str:
    """Rename the image in a flag or variable, or the images of an embedded manifest.

    setting: the variable's name, or the preceding argument.
    """
    if "\n" not in text:
        prefix, image = split_prefixed_image(text)
        if not image:
            prefix, image = _split_docker_hub_image(text, str(setting))
        return prefix + _rename_reference(image, rename, False) if image else text
    is_pod = "containers:" in text
    for key in profiles.names("images", "reference"):
        text = field_pattern(key).sub(
            lambda field: field[1] + _rename_reference(field[2], rename, is_pod), text
        )
    return text


def _split_docker_hub_image(text: str, setting: str) -> tuple[str, str]:
    """Like `split_prefixed_image`, for an image without a registry.

    Heuristic: `owner/name:tag` can be many things, so the flag or variable must say "image".
    Longhorn passes most images so: `--engine-image longhornio/longhorn-engine:v1.7.0`.
    """
    flag, equals, reference = text.rpartition("=")
    if equals:
        says_image = _IMAGE_FLAG.fullmatch(flag)
    else:
        says_image = _IMAGE_FLAG.fullmatch(setting) or _IMAGE_VARIABLE.fullmatch(setting)
    image = parse_image(reference) if says_image else None
    if image is None or not any(image.version):
        return "", ""
    return flag + equals, reference


def _split_image_changes(fields: dict[Any, Any], rename: Rename) -> Iterator[FieldChange]:
    """Rename an image in Helm's `registry`, `repository` and `tag` fields."""
    is_image = not fields.keys().isdisjoint(profiles.names("images", "repository_sibling"))
    image = parse_image(image_name_with_registry(fields, (REPOSITORY,)))
    defers_to_global_registry = REGISTRY in fields and not fields[REGISTRY]
    if not is_image or image is None or defers_to_global_registry:
        return
    tag = fields.get("tag")
    name = rename(image._replace(tag=f":{tag}") if tag and isinstance(tag, str) else image).name
    if name == image.name:
        return
    if REGISTRY in fields:
        # Keeping the repository lets a later edit of it merge as one field.
        registry = name.removesuffix(f"/{fields[REPOSITORY]}")
        if registry == name or registry.endswith("/library"):
            registry = name.partition("/")[0]
        yield FieldChange(fields, REGISTRY, registry)
        name = name.removeprefix(f"{registry}/")
    yield FieldChange(fields, REPOSITORY, name + image.tag + image.digest)


def override_changes(kustomization: Any, rename: Rename) -> Iterator[FieldChange]:
    """Rename the `images` of a kustomization, so that they still match the renamed containers."""
    bases = [str(base) for _, base in find_fields(kustomization, "resources.*")]
    bases += [str(base) for _, base in find_fields(kustomization, "bases.*")]
    # No rule reaches the containers of a remote base, so they still have upstream's names.
    has_remote_base = any(mark in base for base in bases for mark in _REMOTE_BASE_MARKS)
    for _, entry in find_fields(kustomization, "images.*"):
        for key in ("newName",) if has_remote_base else ("name", "newName"):
            if isinstance(entry, dict) and isinstance(entry.get(key), str):
                yield FieldChange(entry, key, _rename_reference(entry[key], rename, True))


def selector_changes(resource: Any, kind: str, rename: Rename) -> Iterator[FieldChange]:
    """Like `override_changes`, for transformers and Flux resources."""
    for row in profiles.rows("customize", "image_selector"):
        entries = field_values(resource, *row["at"]) if kind in row["kinds"] else ()
        for entry in (entry for entry in entries if isinstance(entry, dict)):
            for key in (key for key in ("name", "newName") if isinstance(entry.get(key), str)):
                yield FieldChange(entry, key, _rename_reference(entry[key], rename, True))
