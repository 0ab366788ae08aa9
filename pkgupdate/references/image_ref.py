"""Parse and normalize container image references: `registry/path:tag@digest`."""

import re
from typing import Final, NamedTuple

from pkgupdate import profiles
from pkgupdate.util.regex import regex

_PART: Final = r"[a-z0-9]+(?:(?:\.|_{1,2}|-+)[a-z0-9]+)*"
_REFERENCE: Final = regex(
    rf"(?P<name>(?:[A-Za-z0-9.-]+(?::[0-9]+)?/)?(?:{_PART}/)*{_PART})"
    r"(?P<tag>:[A-Za-z0-9_][A-Za-z0-9_.-]{0,127})?"
    r"(?P<digest>@[A-Za-z][A-Za-z0-9+._-]*:[0-9a-fA-F]{32,})?"
)
_PREFIX: Final = regex(r"[\w.:/-]+=|")
"""A flag (`--image=`) or an Argo CD override (`shop/web=`) before a reference."""
OFFICIAL: Final = "library/"


class ImageRef(NamedTuple):
    """A parsed reference. Tag and digest include their leading `:` and `@`."""

    name: str
    tag: str
    digest: str

    @property
    def version(self) -> tuple[str, str]:
        """The tag and the digest."""
        return self.tag, self.digest


def parse_image(value: object) -> ImageRef | None:
    """Parse a value as an image reference, or return None."""
    found = _REFERENCE.fullmatch(value) if isinstance(value, str) else None
    return ImageRef(found["name"], found["tag"] or "", found["digest"] or "") if found else None


def split_image(value: object) -> ImageRef | None:
    """Like `parse_image`, but also accept a word with a placeholder, such as `web:${TAG}`."""
    if not isinstance(value, str) or value.split() != [value]:
        return None
    name = image_name(value)
    tag, at, digest = value.removeprefix(name).partition("@")
    return ImageRef(name, tag, at + digest)


def base_name(name: str) -> str:
    """Return the final path component of an image's name, which a mirror keeps."""
    return name.rpartition("/")[2]


def split_prefixed_image(text: str) -> tuple[str, str]:
    """Split `[prefix=]image`. Return empty strings unless it has a registry and a version."""
    found = _PREFIX.match(text)
    prefix = found[0] if found else ""
    image = parse_image(text[len(prefix) :])
    is_qualified = image is not None and any(image.version) and has_registry(image.name)
    return (prefix, text[len(prefix) :]) if is_qualified else ("", "")


def image_name(image: str) -> str:
    """Strip the tag and digest: `localhost:5000/f:v1` becomes `localhost:5000/f`."""
    directory, slash, last = image.partition("@")[0].rpartition("/")
    return directory + slash + last.partition(":")[0]


def has_registry(name: str) -> bool:
    """Return whether the name starts with a registry host."""
    host, slash, _ = name.partition("/")
    return bool(slash) and ("." in host or ":" in host or host == "localhost")


def repository_path(name: str) -> str:
    """Strip the registry host from a name."""
    return name.partition("/")[2] if has_registry(name) else name


def full_name(name: str) -> str:
    """Add the default registry and namespace where the name omits them."""
    if has_registry(name) and not name.startswith("docker.io/"):
        return name
    path = repository_path(name)
    return f"docker.io/{path}" if "/" in path else f"docker.io/{OFFICIAL}{path}"


def is_mirror_of(name: str, source: str) -> bool:
    """Return whether a name has the whole path of another one, under any registry or prefix."""
    registry, _, path = full_name(name).partition("/")
    source_path = repository_path(full_name(source))
    short_path = source_path.removeprefix(OFFICIAL)
    if path in (source_path, short_path):
        return True
    # On a public registry, the only prefix of a bare name is its owner, as in `bitnami/redis`.
    if canonical_host(registry) in profiles.names("customize", "public_registry"):
        return "/" in source_path and path.endswith(f"/{source_path}")
    return path.endswith(f"/{short_path}")


def is_docker_official_image(name: str) -> bool:
    """Return whether a full name belongs to a Docker Official Image."""
    return name.startswith(f"docker.io/{OFFICIAL}")


def canonical_host(host: str) -> str:
    """Return a registry's host in lower case, and Docker Hub under its usual name."""
    host = host.lower()
    return "docker.io" if host in profiles.names("images", "docker_hub") else host


def release_line(tag: str) -> tuple[int, ...]:
    """Return the major and minor version that a tag starts with, as far as it has them.

    Image tags are looser than Git tags: `16-alpine`, `7.2.4-debian-12-r9`. A year is no major.
    """
    numbers = re.match(r":?v?(\d{1,3})(?:\.(\d{1,9})|[.-]|$)", tag)
    return tuple(map(int, filter(None, numbers.groups()))) if numbers else ()
