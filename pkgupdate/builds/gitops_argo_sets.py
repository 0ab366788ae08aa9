"""Read an Argo CD ApplicationSet. The cited functions are in Argo CD's applicationset/."""

from __future__ import annotations

import posixpath
from collections.abc import Iterator, Mapping
from fnmatch import fnmatchcase
from typing import Any, Final

from pkgupdate.builds.gitops_argo import OVERRIDING_TYPES, SOURCE_FILE, source_deployers, sources_of
from pkgupdate.builds.gitops_deployer import (
    ANY_TEXT,
    Deployer,
    Repository,
    folder_in_repository,
    known_url,
    unbuilt_deployer,
)
from pkgupdate.package.model.sources import ancestors, path_in
from pkgupdate.references.fields import field_values, find_fields, value_at_path
from pkgupdate.references.index import Manifest
from pkgupdate.util.regex import regex

_PARAMETER: Final = regex(r"\{\{\s*\.?([\w.-]+)\s*\}\}")
_OVERRIDE: Final = regex(rf"\b(?:{'|'.join(OVERRIDING_TYPES)})\b")
_UNKNOWN: Final = "its overrides depend on a generator or template"


def application_set_deployers(resource: Manifest, repository: Repository) -> Iterator[Deployer]:
    """Follow `GenerateApplications`, for the Applications that override something."""
    if (resource.group, resource.kind) != ("argoproj.io", "ApplicationSet"):
        return
    spec = value_at_path(resource.data, "spec")
    # `applyTemplatePatch` and the generators' own templates change the result afterwards.
    later = field_values(spec, "templatePatch", "generators.**.template.spec")
    has_later_overrides = bool(_OVERRIDE.search(str(later)))
    seen = []
    for parameters in _parameter_sets(spec, repository):
        application = _rendered(value_at_path(spec, "template"), parameters)
        name = str(value_at_path(application, "metadata.name"))
        for source in sources_of(application):
            path = folder_in_repository(source["path"])
            if path is None:
                continue
            files = [p for p in repository.paths if p.startswith(path_in(path, SOURCE_FILE))]
            # Many clusters usually get the same source, and one build speaks for all.
            key = source, name if files else ""
            overrides = [source[field] for field in OVERRIDING_TYPES if source.get(field)]
            if key in seen or not (overrides or files or has_later_overrides):
                continue
            seen.append(key)
            is_name_needed = any(file != path_in(path, f"{SOURCE_FILE}.yaml") for file in files)
            if has_later_overrides or "{{" in str(overrides) or (is_name_needed and "{{" in name):
                yield unbuilt_deployer(resource, known_url(source.get("repoURL")), path, _UNKNOWN)
                continue
            for deployer in source_deployers(resource, name, source, repository):
                yield deployer._replace(name=resource.name) if "{{" in name else deployer


def _parameter_sets(spec: Any, repository: Repository) -> Iterator[Mapping[str, str]]:
    """Yield the parameters of each Application. Those that need a server stay open."""
    for generator in field_values(spec, "generators.*") or [None]:
        if elements := field_values(generator, "list.elements.*"):
            yield from map(_flattened, elements)  # `ListGenerator.GenerateParams`
        elif directories := field_values(generator, "**.git.directories.*"):
            yield from map(_folder_parameters, _selected_folders(directories, repository))
        else:
            yield {}


def _flattened(element: Any) -> dict[str, str]:
    fields = find_fields(element, "**.*")
    return {".".join(map(str, path)): value for path, value in fields if isinstance(value, str)}


def _selected_folders(directories: list[Any], repository: Repository) -> Iterator[str]:
    """Follow `GitGenerator.filterApps`."""
    for folder in sorted({folder for path in repository.paths for folder in ancestors(path)}):
        matching = [d for d in directories if _matches(folder, str(value_at_path(d, "path")))]
        if matching and not any(value_at_path(entry, "exclude") for entry in matching):
            yield folder


def _matches(folder: str, pattern: str) -> bool:
    if "{{" in pattern:  # another generator of a matrix completes it
        pattern = folder_in_repository(pattern) or ANY_TEXT
    return folder.count("/") == pattern.count("/") and fnmatchcase(folder, pattern)


def _folder_parameters(folder: str) -> dict[str, str]:
    """Follow `GitGenerator.generateParamsFromApps`, with the names of both template languages."""
    return {"path": folder, "path.path": folder, "path.basename": posixpath.basename(folder)}


def _rendered(data: Any, parameters: Mapping[str, str]) -> Any:
    if isinstance(data, dict):
        return {key: _rendered(value, parameters) for key, value in data.items()}
    if isinstance(data, list):
        return [_rendered(item, parameters) for item in data]
    if isinstance(data, str):
        return _PARAMETER.sub(lambda match: parameters.get(match[1], match[0]), data)
    return data
