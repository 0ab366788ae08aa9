"""Compare plain data by JSON type: `1`, `1.0`, `true` and `"1"` are four different values."""

from typing import Any

from pkgupdate.document.values import WrittenWord, from_plain
from pkgupdate.document.write.json_style import to_json_value
from pkgupdate.document.write.render import multiline_flow_lines
from pkgupdate.errors import Location, PatchError
from pkgupdate.field_paths import Path, format_path

type Data = Any
"""dict (with `str` keys), list, str, int, float, bool or None, nested to any depth."""

type Map = dict[str, Data]


def json_equal(left: Data, right: Data, *, as_written: bool = False) -> bool:
    """Compare types and values recursively.

    as_written: also compare number formatting, since 1.1 and 1.10 may be versions.
    """
    if type(left) is type(right) is str:  # the most frequent case
        return bool(left == right)
    if type(left) is not type(right):
        left, right = (v.boolean if isinstance(v, WrittenWord) else v for v in (left, right))
        if json_type(left) is not json_type(right):
            return False
    if isinstance(left, dict):
        return len(left) == len(right) and all(
            key in right and json_equal(value, right[key], as_written=as_written)
            for key, value in left.items()
        )
    if isinstance(left, list):
        return len(left) == len(right) and all(
            json_equal(a, b, as_written=as_written) for a, b in zip(left, right, strict=True)
        )
    if left != left:  # `.nan` equals nothing, not even itself
        return bool(right != right)
    return bool(left == right) and not (
        as_written and getattr(left, "text", "") != getattr(right, "text", "")
    )


def to_json(data: Data) -> str:
    """Format data as indented JSON, keeping number formatting where JSON allows it."""
    value = to_json_value(from_plain(data))
    return "\n".join(multiline_flow_lines(value, json_style=True, indent=2))


def json_type(value: Data) -> type:
    """Return a value's JSON type, ignoring number formatting."""
    return next((kind for kind in (bool, int, float) if isinstance(value, kind)), type(value))


def patch_error(code: str, what: str, path: Path, *, why: str = "", hint: str = "") -> PatchError:
    """Build an error for a path in the patch."""
    return PatchError(code, what, where=Location(path=format_path(path)), why=why, hint=hint)


def typed_key(value: Data, path: Path) -> tuple[type, Data]:
    """Return a hashable key that includes the scalar's type.

    Raises PatchError (`patch-not-scalar`) for a map or list.
    """
    if isinstance(value, dict | list):
        raise patch_error(
            "patch-not-scalar",
            "expected a scalar to identify the list item, but found a map or list",
            path,
            hint="only lists of scalars, and lists of maps with a merge key, can be merged",
        )
    return json_type(value), value


def key_string(value: Data) -> str:
    """Convert a scalar to the string by which Kubernetes compares and sorts merge keys."""
    if isinstance(value, bool):
        return "true" if value else "false"
    if isinstance(value, float) and value.is_integer() and abs(value) < 1e21:
        return str(int(value))
    return "<nil>" if value is None else str(value)
