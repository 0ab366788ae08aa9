"""The names that kubectl accepts for a kind: `deployment`, `deploy`, `deployments.v1.apps`."""

from pkgupdate.profiles import rows
from pkgupdate.util.regex import regex

_VERSION = regex(r"^v\d+(?:(?:alpha|beta)\d+)?(?:\.|$)")


def is_spelling_of_kind(spelling: str, kind: str, group: str | None = None) -> bool:
    """Return whether a spelling means this kind. group: None if it is unknown."""
    name, _, qualifier = spelling.lower().partition(".")
    wanted_group = _VERSION.sub("", qualifier)
    # kubectl also accepts the start of a group, as in `storageclass.storage`.
    if wanted_group and group is not None and not f"{group}.".startswith(f"{wanted_group}."):
        return False
    singular = kind.lower()
    return name in (singular, _plural(singular)) or _kind_of_short_name(name) == kind


def _plural(singular: str) -> str:
    """Guess the plural. A CRD may declare any, but nearly all follow English."""
    if singular.endswith(("s", "x", "ch", "sh")):
        return f"{singular}es"
    if singular.endswith("y") and not singular.endswith(("ay", "ey", "oy")):
        return f"{singular[:-1]}ies"
    return f"{singular}s"


def _kind_of_short_name(name: str) -> str:
    return next((row["kinds"][name] for row in rows("kinds", "short") if name in row["kinds"]), "")
