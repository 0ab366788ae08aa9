"""Skip Typer's validation of values that need none. The only use of Typer's internals.

Since 0.29, Typer validates every value with pydantic, even that of an option that was not given,
and pydantic takes longer to load than Typer. If the internals change, Typer validates as usual.
"""

import os
from collections.abc import Iterable
from enum import EnumType
from pathlib import Path
from typing import Any


def skip_validation(parameter: Any) -> Any:
    """Return the parameter, patched to convert simple values itself."""
    validate = getattr(parameter, "process_value", None)
    if validate is None or "process_value" in getattr(parameter, "__dict__", ["process_value"]):
        return parameter

    def process_value(*arguments: Any, **keywords: Any) -> Any:
        try:
            context, given = (*arguments, *keywords.values())
            value, callback = _convert_value(parameter, given), parameter.callback
        except AttributeError, TypeError, ValueError:
            return validate(*arguments, **keywords)
        return callback(context, parameter, value) if callback else value

    parameter.process_value = process_value
    return parameter


def _convert_value(parameter: Any, value: Any) -> Any:
    """Convert a value as Typer would. Raises ValueError or TypeError if Typer has to look at it."""
    wanted = parameter.type_descriptor.annotation
    if value is None and not parameter.required:
        return () if parameter.multiple or parameter.nargs == -1 else None
    if wanted == list[str] and all(type(item) is str for item in value):
        return list(value)
    if isinstance(wanted, EnumType):
        return wanted(value)
    if wanted is Path and _are_paths_valid(parameter, [value]):
        return Path(value)
    if wanted == list[Path] and _are_paths_valid(parameter, value):
        return [Path(item) for item in value]
    if type(value) is not wanted:
        raise ValueError(value)
    return value


def _are_paths_valid(parameter: Any, paths: Iterable[Any]) -> bool:
    """Return whether Typer takes these paths as they are. It refuses unreadable ones."""
    info = parameter.type_descriptor.parameter_info
    is_checked = info.exists or info.resolve_path or not (info.file_okay and info.dir_okay)
    return not is_checked and all(
        isinstance(path, str | Path) and (os.access(path, os.R_OK) or not os.path.lexists(path))
        for path in paths
    )
