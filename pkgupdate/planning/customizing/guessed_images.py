"""Warn about values that the registry rule for `*` rewrites although they may not be images."""

from collections.abc import Iterator, Mapping, Sequence
from typing import Any, Final

from pkgupdate import profiles
from pkgupdate.document.encoding import file_text
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.package.changes import FileChange
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.package.tree import FileState
from pkgupdate.references.image_ref import parse_image, split_prefixed_image
from pkgupdate.settings.customization import ANY_REGISTRY
from pkgupdate.util.regex import regex

_VERSION_TAG: Final = regex(r":(?:v?\d+\.\d|latest$)")


def guessed_image_warnings(
    changes: Sequence[FileChange], rewritten: Mapping[str, str], registries: Mapping[str, str]
) -> Iterator[MergeWarning]:
    """Report each new value that only its form makes an image.

    Heuristic: `git.example.com/shop/config:main` in the variable `CONFIG_REPO` is a valid image
    reference, but neither its host, its tag nor its variable says that it is one.
    rewritten: upstream's references, each with what the rules made of it.
    """
    doubtful = {
        new: old for old, new in rewritten.items() if new != old and _is_doubtful(old, registries)
    }
    if not doubtful:
        return
    for path, before, after in changes:
        values = _unlabelled_values(path, after, doubtful)
        known = _unlabelled_values(path, before, doubtful) if values else set()
        for resource, new in sorted(values - known):
            message = (
                f"the registry rule for `*` changed {doubtful[new]}, which may not be an image"
            )
            yield MergeWarning("guessed-image", path, resource, (), message)


def _is_doubtful(reference: str, registries: Mapping[str, str]) -> bool:
    image = parse_image(reference)
    if image is None or image.digest or _VERSION_TAG.match(image.tag):
        return False
    known = (*profiles.names("customize", "public_registry"), *registries.keys() - {ANY_REGISTRY})
    return not any(f"{image.name}/".startswith(f"{prefix}/") for prefix in known)


def _unlabelled_values(
    path: str, file: FileState | None, wanted: Mapping[str, str]
) -> set[tuple[str, str]]:
    """Return the resources that have one of some references where nothing calls it an image."""
    values = set()
    for resource in split_manifests(path, file_text(file)):
        if resource.is_list or not any(reference in resource.text for reference in wanted):
            continue
        for label, value in _labelled_strings(resource.data, ""):
            prefix, reference = split_prefixed_image(value)
            if reference in wanted and "image" not in f"{label} {prefix}".lower():
                values.add((resource.id, reference))
    return values


def _labelled_strings(data: Any, label: str) -> Iterator[tuple[str, str]]:
    """Yield each string with its key, its variable's name or the flag before it."""
    if isinstance(data, str):
        yield label, data
    elif isinstance(data, dict):
        for key, value in data.items():
            yield from _labelled_strings(value, str(data.get("name") if key == "value" else key))
    elif isinstance(data, list):
        for previous, item in zip(["", *data], data, strict=False):
            is_flag = isinstance(previous, str) and previous.startswith("-") and "=" not in previous
            yield from _labelled_strings(item, previous if is_flag else label)
