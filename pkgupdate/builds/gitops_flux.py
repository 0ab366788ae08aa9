"""Read a Flux Kustomization. The cited functions are in fluxcd/pkg, unless noted."""

from __future__ import annotations

import json
from collections.abc import Iterator
from functools import partial
from typing import Any, Final

from pkgupdate import profiles
from pkgupdate.builds.flux_sources import FluxSources
from pkgupdate.builds.gitops_deployer import (
    ANY_TEXT,
    Deployer,
    Listing,
    Repository,
    existing_components,
    folder_in_repository,
    known_url,
    unbuilt_deployer,
)
from pkgupdate.package.checks.deployers import FLUX
from pkgupdate.package.model.krmignore import Rules
from pkgupdate.package.model.sources import ancestors, is_below, path_in
from pkgupdate.references.fields import field_values, value_at_path
from pkgupdate.references.index import Manifest
from pkgupdate.util.file_names import YAML_SUFFIXES
from pkgupdate.util.lines import plain_lines

_FIELDS: Final = ("namePrefix", "nameSuffix", "patches", "images", "components")
_IGNORE_FILE: Final = ".sourceignore"


def flux_deployers(
    resource: Manifest, sources: FluxSources, repository: Repository
) -> Iterator[Deployer]:
    """Yield the deployer of a Flux Kustomization whose files come from Git."""
    if (resource.group, resource.kind) != ("kustomize.toolkit.fluxcd.io", "Kustomization"):
        return
    spec = value_at_path(resource.data, "spec")
    path_in_source = folder_in_repository(value_at_path(spec, "path"))
    if not isinstance(spec, dict) or path_in_source is None:
        return
    edits = _edits(spec)
    location = sources.locate(resource, path_in_source)
    if not location:
        obstacle = "its artifact is not a copy of one folder"
        if edits:
            for origin in sources.possible_origins(resource):
                yield unbuilt_deployer(resource, known_url(origin.url), origin.path, obstacle)
        return
    path, url = folder_in_repository(location.path), known_url(location.url)
    if path is None:
        return
    if ANY_TEXT in path:
        if edits:
            yield unbuilt_deployer(resource, url, path, "its path has a variable")
        return
    if spec.get("ignoreMissingComponents") and "components" in edits:
        names = field_values(edits, "components.*")
        edits["components"] = existing_components(names, path, repository)
    # `generateKustomization` writes one only if the folder has none.
    scan = None
    if not repository.has_kustomization(path):
        scan = partial(_scan, path, location.ignore, repository)
    pause = location.pause
    if spec.get("suspend") is True:
        pause = f"Kustomization `{resource.name}` is suspended"
    yield Deployer(
        resource.file,
        resource.name,
        url,
        path,
        edits,
        scan,
        is_recursive=bool(scan),
        tool=FLUX,
        is_forced=spec.get("force") is True,
        pause=pause,
        source_files=location.files,
    )


def _edits(spec: dict[str, Any]) -> dict[str, Any]:
    """Follow `Generator.WriteFile`."""
    edits = {field: spec[field] for field in _FIELDS if spec.get(field)}
    if spec.get("targetNamespace"):
        edits["namespace"] = spec["targetNamespace"]
    # These two fields ended with Flux 2.0.
    for patch in field_values(spec, "patchesStrategicMerge.*"):
        edits.setdefault("patchesStrategicMerge", []).append(json.dumps(patch, default=str))
    for entry in field_values(spec, "patchesJson6902.*"):
        operations = json.dumps(value_at_path(entry, "patch"), default=str)
        patch = {"patch": operations, "target": value_at_path(entry, "target")}
        edits.setdefault("patchesJson6902", []).append(patch)
    return edits


def _scan(folder: str, ignore: str, repository: Repository) -> Listing:
    """Follow `scanManifests`. It fails on YAML that is no resource, and so does our build."""
    ignored = _ignore_rules(ignore, repository)
    listed: dict[str, None] = {}
    for path in repository.paths:
        if not is_below(path, folder) or not listed.keys().isdisjoint(ancestors(path)):
            continue
        if ignored.is_ignored(path) or not repository.read(path):
            continue
        subfolders = sorted(f for f in ancestors(path) if is_below(f, folder))
        # The outermost subfolder with a kustomization is included instead of its files.
        if nested := next(filter(repository.has_kustomization, subfolders), None):
            listed[nested] = None
        elif path.endswith(YAML_SUFFIXES):
            listed[path] = None
    return Listing(list(listed))


def _ignore_rules(ignore: str, repository: Repository) -> Rules:
    """Follow `LoadIgnorePatterns`, and `SourceIgnoreFilter` in fluxcd/source-controller."""
    lines: list[str] = []
    files = [path for path in repository.paths if path.rpartition("/")[2] == _IGNORE_FILE]
    for path in sorted(files, key=len):
        folder = path.rpartition("/")[0]
        lines += (_from_top(line, folder) for line in _patterns(repository.text(path)))
    lines += _patterns(ignore)
    # Any pattern replaces the defaults.
    return Rules(lines or profiles.names("deployment", "flux_ignored"))


def _patterns(text: str) -> list[str]:
    return [line for line in plain_lines(text) if line.strip() and not line.startswith("#")]


def _from_top(pattern: str, folder: str) -> str:
    """Rewrite a pattern of a folder's ignore file for the top of the repository."""
    negation = "!" if pattern.startswith("!") else ""
    pattern = pattern.removeprefix("!")
    is_anchored = "/" in pattern.rstrip().rstrip("/")
    inner = pattern.removeprefix("/") if is_anchored else f"**/{pattern}"
    return f"{negation}/{path_in(folder, inner)}"
