"""Decide whether a container with a new name may be an old one, or replaces it.

Unrelated containers share most of their values: the security context, requests and pull policy.
So similarity counts only if the images are related, and the shell script, if any, is the same.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Hashable
from typing import Final

from pkgupdate.document.values import Value, key_text
from pkgupdate.matching.in_place import similarity_after_rename
from pkgupdate.matching.scores import leaf_features
from pkgupdate.merge.match.cli_flags import has_shell_script
from pkgupdate.merge.match.item_names import profile
from pkgupdate.merge.match.same_item import non_key_fields
from pkgupdate.merge.slots import to_hashable
from pkgupdate.references.image_ref import base_name, image_name
from pkgupdate.util.regex import regex

_LITERAL_NAME: Final = regex(r"[a-z0-9._-]+")
_WORD: Final = regex(r"[a-z][a-z0-9]+")


def container_image(item: Value) -> str:
    """Return the image of a container; '' for any other list item."""
    image = item.get("image") if isinstance(item, dict) else None
    return image if isinstance(image, str) else ""


def container_program(item: Value) -> Hashable:
    """Return a container's image name and command, or None for any other list item.

    The image alone would match unrelated containers that both run busybox.
    """
    if not isinstance(item, dict) or not container_image(item):
        return None
    command, arguments = item.get("command", []), item.get("args", [])
    if not (isinstance(command, list) and isinstance(arguments, list)):
        return None
    return image_name(container_image(item)), _shell_command(item) or to_hashable(command)


def renamed_container_score(old: Value, new: Value) -> float:
    """Return the share of values that stay once the new name replaces the old one.

    It is 0 for containers that run different programs.
    """
    if not are_related_images(container_image(old), container_image(new)):
        return 0.0
    assert isinstance(old, dict) and isinstance(new, dict)
    if _shell_command(old) != _shell_command(new):
        return 0.0
    before, after = (Counter(leaf_features(non_key_fields(c, ["name"]))) for c in (old, new))
    old_name, new_name = (key_text(container.get("name", "")) for container in (old, new))
    return similarity_after_rename(before, after, old_name, new_name)


def _shell_command(container: dict[Value, Value]) -> Hashable:
    """Return the command line of `sh -c SCRIPT`, whose script is the real program; else None."""
    words: list[Value] = []
    for field in ("command", "args"):
        if isinstance(values := container.get(field), list):
            words += values
    return to_hashable(words) if has_shell_script(words) else None


def are_related_images(one: str, other: str) -> bool:
    """Return whether the final path components are equal, or share a word that names a product.

    >>> are_related_images("example.org/shop:1", "mirror.example.org/team/shop:2")
    True
    >>> are_related_images("example.org/pool-controller:1", "example.org/pool-allocator:2")
    True
    >>> are_related_images("example.org/rbac-proxy:1", "example.org/login-proxy:1")
    False
    """
    if not one or not other:
        return False
    first, second = base_name(image_name(one)), base_name(image_name(other))
    return first == second or not _product_words(first).isdisjoint(_product_words(second))


def _product_words(name: str) -> set[str]:
    if not _LITERAL_NAME.fullmatch(name):
        return set()  # all expressions such as `{{ .Values.web.image }}` share words
    return set(_WORD.findall(name)).difference(profile("generic_image_word"))


def run_related_images(old_images: Collection[str], new_images: Collection[str]) -> bool:
    """Return whether two workloads run related images, apart from added or else removed ones.

    One related image is not enough, since different workloads have the same sidecar.
    """

    def are_all_continued(images: Collection[str], others: Collection[str]) -> bool:
        return all(any(are_related_images(image, other) for other in others) for image in images)

    if not old_images or not new_images:
        return False
    return are_all_continued(old_images, new_images) or are_all_continued(new_images, old_images)
