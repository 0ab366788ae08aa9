"""Say in a few words what a difference is. No value that may be secret is named."""

from typing import Final

from pkgupdate.document.values import MaybeValue, Missing, key_text
from pkgupdate.field_paths import Keyed, Path, format_path
from pkgupdate.merge.match.cli_flags import is_flag
from pkgupdate.package.checks.routine.differences import Action, Difference
from pkgupdate.references.index import Manifest
from pkgupdate.secrets.documents import hide_secrets, is_secret_value, secret_locations
from pkgupdate.util.regex import regex

_SHORT_VALUE: Final = regex(r"[\w.:/@=,+-]{1,80}")
_VERBS: Final = {
    Action.ADDED: "is added",
    Action.CHANGED: "changes",
    Action.REMOVED: "is removed",
    Action.REORDERED: "is reordered",
}
_OWN_FIELDS: Final = 3
"""How many segments identify a field that is not in a named item."""


def describe_difference(before: Manifest, after: Manifest, difference: Difference) -> str:
    """For example: `replicas` changes from `1` to `0`."""
    path, action = difference.path, difference.action
    if not path:
        return "its content changes"
    old, new = shown_value(before, path, difference.old), shown_value(after, path, difference.new)
    if action is Action.CHANGED and old and new and old != new:
        flag = old.partition("=")[0]
        is_cut = (old, new) != (difference.old, difference.new)
        if is_cut and is_flag(old) and flag == new.partition("=")[0]:
            return f"{_field(path)} changes the value of `{flag}`"
        return f"{_field(path)} changes from `{old}` to `{new}`"
    if action in (Action.ADDED, Action.REMOVED) and (value := old or new):
        if isinstance(path[-1], int):
            return f"{_field(path)} {'gains' if new else 'loses'} `{value}`"
        return f"{_field(path)} {f'is set to `{new}`' if new else _VERBS[action]}"
    place = f"an item of {_field(path)}" if isinstance(path[-1], int) else _field(path)
    return f"{place} {_VERBS[action]}"


def _field(path: Path) -> str:
    """Name a field from its innermost named item, such as a container or a variable."""
    if isinstance(path[-1], int):
        path = path[:-1]
    named = [index for index, segment in enumerate(path) if isinstance(segment, Keyed)]
    end = path[max(named[-1] - 1, 0) :] if named else path[-_OWN_FIELDS:]
    while end[1:] and end[0] in ("spec", "template", "metadata"):
        end = end[1:]
    return f"`{format_path(end)}`" if end else "the document"


def shown_value(resource: Manifest, path: Path, value: MaybeValue) -> str:
    """Return a short scalar that is no secret, a flag without its value, or else nothing."""
    if isinstance(value, Missing | dict | list):
        return ""
    text = key_text(value)
    is_in_list = isinstance(path[-1], int)
    # Only its context shows that a value is secret: the flag before it, or the generator above it.
    has_context = resource.name and (is_flag(value) or not is_in_list)
    places = secret_locations([resource.value])
    if is_secret_value(path, places, [value]):  # it may look like a flag, as in `mysql -pSECRET`
        return ""
    is_plain = has_context and hide_secrets(value, path, places) is value
    if is_plain and _SHORT_VALUE.fullmatch(text):
        return text
    return text.partition("=")[0].split()[0] if is_in_list and is_flag(value) else ""
