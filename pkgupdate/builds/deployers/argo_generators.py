"""Generate the Applications of an ApplicationSet. Cited functions are in Argo CD's applicationset/.

generator                         result
`list`                            an Application for each element
`git` with `directories`          one for each matching folder
`matrix`                          one for each combination
any other, such as `clusters`     one, in which `{{parameters}}` stay as they are
"""

import posixpath
import re
from collections.abc import Iterator, Mapping, Sequence
from fnmatch import fnmatchcase
from typing import Any, Final, NamedTuple

from pkgupdate.builds.deployers.deployer import ANY_TEXT, folder_in_repository
from pkgupdate.package.model.sources import ancestors
from pkgupdate.references.fields import field_values, value_at_path
from pkgupdate.references.label_selectors import selects_labels
from pkgupdate.util.regex import regex

_PARAMETER: Final = regex(
    r"\{\{\s*(?:\.?(?P<name>[\w.\[\]-]+)|index +\.(?P<list>[\w.]+) +(?P<index>\d+))\s*\}\}"
)
_NOT_IN_NAME: Final = regex(r"[^-a-z0-9.]")


class Parameters(NamedTuple):
    """What a generator gives to one Application.

    folders: the Application exists only while these do. is_complete: there are no other values.
    is_guess: the Application may not exist, or have different values.
    """

    values: Mapping[str, str] = {}
    folders: tuple[str, ...] = ()
    is_complete: bool = True
    is_guess: bool = False


def generated_applications(spec: Any, paths: Sequence[str]) -> Iterator[tuple[Any, Parameters]]:
    """Follow `Transform`. paths: the repository's files, in any version."""
    for generator in field_values(spec, "generators.*") or [None]:
        template = value_at_path(spec, "template")
        for own_template in field_values(generator, "*.template"):
            template = _merged_template(template, own_template)
        for parameters in _selected_parameters(generator, paths):
            yield _rendered(template, parameters.values), parameters


def has_open_parameter(data: Any) -> bool:
    """Return whether a part of a generated Application is unknown."""
    return "{{" in str(data)


def _merged_template(base: Any, own: Any) -> Any:
    """Follow `mergeGeneratorTemplate`: the generator's fields win, unless they are empty."""
    if isinstance(base, dict) and isinstance(own, dict):
        return {key: _merged_template(base.get(key), own.get(key)) for key in base | own}
    return own if own or base is None else base


def _selected_parameters(generator: Any, paths: Sequence[str]) -> Iterator[Parameters]:
    selector = value_at_path(generator, "selector")
    for parameters in _parameters(generator, paths):
        if selects_labels(selector, parameters.values):
            yield parameters
        elif not parameters.is_complete or has_open_parameter(selector):
            yield parameters._replace(is_guess=True)


def _parameters(generator: Any, paths: Sequence[str]) -> Iterator[Parameters]:
    if listing := value_at_path(generator, "list"):
        for element in field_values(listing, "elements.*"):
            yield Parameters(_flattened(element))
        if value_at_path(listing, "elementsYaml"):
            yield Parameters(is_complete=False)
    elif value_at_path(generator, "git.directories"):
        yield from _directory_parameters(generator["git"], paths)
    elif len(factors := field_values(generator, "matrix.generators.*")) == 2:
        yield from _matrix_parameters(factors[0], factors[1], paths)
    elif directories := field_values(generator, "**.git.directories.*"):
        # In a `merge`, the other generators may override any value.
        for parameters in _directory_parameters({"directories": directories}, paths):
            yield parameters._replace(is_complete=False, is_guess=True)
    else:
        yield Parameters(is_complete=False)


def _matrix_parameters(first: Any, second: Any, paths: Sequence[str]) -> Iterator[Parameters]:
    """Follow `MatrixGenerator.GenerateParams`: the second generator may use the first's values."""
    for outer in _selected_parameters(first, paths):
        for inner in _selected_parameters(_rendered(second, outer.values), paths):
            yield Parameters(
                {**inner.values, **outer.values},
                outer.folders + inner.folders,
                is_complete=outer.is_complete and inner.is_complete,
                is_guess=outer.is_guess or inner.is_guess,
            )


def _flattened(data: Any, name: str = "") -> dict[str, str]:
    """Follow `flattenParameters`."""
    if isinstance(data, list):
        data = dict(enumerate(data))
    if not isinstance(data, dict):
        text = str(data).lower() if isinstance(data, bool) else str(data)
        return {} if data is None else {name: text}
    values: dict[str, str] = {}
    for key, child in data.items():
        values |= _flattened(child, f"{name}.{key}" if name else str(key))
    return values


def _directory_parameters(git: Any, paths: Sequence[str]) -> Iterator[Parameters]:
    """Follow `GitGenerator.generateParamsFromApps`, with the names of both template languages."""
    directories = field_values(git, "directories.*")
    prefix = value_at_path(git, "pathParamPrefix")
    name = f"{prefix}.path" if prefix else "path"
    for folder in _selected_folders(directories, paths):
        basename, segments = posixpath.basename(folder), folder.split("/")
        parts = {
            "path": folder,
            "basename": basename,
            "basenameNormalized": _NOT_IN_NAME.sub("-", basename.lower()).strip("-."),
            "segments": segments,
        }
        values = {name: folder} | _flattened(parts, name)
        values |= {f"{name}[{index}]": segment for index, segment in enumerate(segments)}
        values |= _flattened(_rendered(value_at_path(git, "values"), values), "values")
        # The repo server lists hidden folders only if it is configured to.
        is_hidden = any(segment.startswith(".") for segment in segments)
        yield Parameters(values, (folder,), is_guess=is_hidden or has_open_parameter(directories))


def _selected_folders(directories: list[Any], paths: Sequence[str]) -> list[str]:
    """Follow `GitGenerator.filterApps`."""
    folders = {folder for path in paths for folder in ancestors(path)}
    included: set[str] = set()
    excluded: set[str] = set()
    for entry in directories:
        pattern = str(value_at_path(entry, "path"))
        matches = excluded if value_at_path(entry, "exclude") else included
        matches.update(folder for folder in folders if _matches(folder, pattern))
    return sorted(included - excluded)


def _matches(folder: str, pattern: str) -> bool:
    """Follow Go's `path.Match`, which negates a class with `^`."""
    if has_open_parameter(pattern):  # another generator of a matrix completes it
        pattern = folder_in_repository(pattern) or ANY_TEXT
    has_same_depth = folder.count("/") == pattern.count("/")
    return has_same_depth and fnmatchcase(folder, pattern.replace("[^", "[!"))


def _rendered(data: Any, values: Mapping[str, str]) -> Any:
    def value_of(match: re.Match[str]) -> str:
        return values.get(match["name"] or f"{match['list']}.{match['index']}", match[0])

    if isinstance(data, dict):
        return {_rendered(key, values): _rendered(value, values) for key, value in data.items()}
    if isinstance(data, list):
        return [_rendered(item, values) for item in data]
    # A string without parameters stays the same object, which may know its line.
    has_parameters = isinstance(data, str) and has_open_parameter(data)
    return _PARAMETER.sub(value_of, data) if has_parameters else data
