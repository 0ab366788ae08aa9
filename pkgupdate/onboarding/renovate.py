"""Keep Renovate away from tracked packages: it and the bot would undo each other's image tags."""

import re
from collections.abc import Iterable, Iterator, Sequence
from itertools import pairwise
from pathlib import Path
from typing import Final, NamedTuple

from pkgupdate.document.encoding import decode_lenient
from pkgupdate.onboarding.packages import TrackedPackage
from pkgupdate.package.model.sources import ancestors, path_in
from pkgupdate.util.package_site import package_folder
from pkgupdate.util.regex import regex

_CONFIG_FILES: Final = tuple(
    f"{name}{suffix}"
    for name in ("renovate", ".github/renovate", ".gitlab/renovate", ".renovaterc")
    for suffix in (".json", ".json5", ".jsonc")
)
_GLOB_CHARACTER: Final = r"[][*?{}()!\\]"
_TOKEN: Final = regex(
    r"""(?s)//[^\n]*|/\*.*?(?:\*/|\Z)|(?P<token>"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|\w+|\S)"""
)
"""A comment or a token of JSON5, which Renovate accepts in any of its files."""


class RenovateAdvice(NamedTuple):
    """The config file, and the `ignorePaths` that it lacks.

    has_list: the file has that key already. has_presets: it extends others, which may have it.
    """

    file: str
    patterns: list[str]
    has_list: bool
    has_presets: bool


def renovate_advice(top: Path, packages: Iterable[TrackedPackage]) -> RenovateAdvice | None:
    """Return None if Renovate is not configured, or ignores every package."""
    for name in (*_CONFIG_FILES, ".renovaterc", "package.json"):
        if not (top / name).is_file():
            continue
        text = decode_lenient((top / name).read_bytes())
        config = _members([match["token"] for match in _TOKEN.finditer(text) if match["token"]])
        if name == "package.json":
            if "renovate" not in config:
                continue
            config = _members(config["renovate"])
        ignored = [_unquoted(token) for token in config.get("ignorePaths", ()) if token[0] in "\"'"]
        patterns = [pattern for package in packages for pattern in _patterns(package)]
        if missing := [pattern for pattern in patterns if not _is_listed(pattern, ignored)]:
            return RenovateAdvice(name, missing, "ignorePaths" in config, "extends" in config)
        break
    return None


def _members(tokens: Sequence[str]) -> dict[str, list[str]]:
    """Map each key of an object to the tokens from its colon up to the next key."""
    members: dict[str, list[str]] = {}
    value: list[str] = []
    depth = 0
    for token, following in pairwise([*tokens, ""]):
        if depth == 1 and following == ":":
            value = members[_unquoted(token)] = []
        else:
            value.append(token)
        depth += (token in ("{", "[")) - (token in ("}", "]"))
    return members


def _unquoted(token: str) -> str:
    return re.sub(r"\\(.)", r"\1", token[1:-1]) if token[0] in "\"'" else token


def _patterns(package: TrackedPackage) -> Iterator[str]:
    """The other files in a folder that the package does not own are still Renovate's."""
    folder = _escaped("/".join(package_folder(Path(package.folder)).parts))
    for name in map(_escaped, package.files) if package.files else ["**"]:
        yield path_in(folder, name)


def _escaped(path: str) -> str:
    return re.sub(_GLOB_CHARACTER, r"\\\g<0>", path)


def _is_listed(pattern: str, ignored: Sequence[str]) -> bool:
    """Renovate also ignores a path that contains an entry. Unusual globs are not recognized."""
    covering = (pattern, *(f"{folder}/**" for folder in ancestors(pattern)))
    endings = [entry.removeprefix("**") for entry in ignored if entry.startswith("**/")]
    if any(path in ignored or f"/{path}".endswith(tuple(endings)) for path in covering):
        return True
    return any(entry in pattern for entry in ignored if not re.search(_GLOB_CHARACTER, entry))
