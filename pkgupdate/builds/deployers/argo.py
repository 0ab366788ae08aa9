"""Read an Argo CD Application.

The cited functions are in reposerver/repository/repository.go of Argo CD, unless a file is named.
"""

from collections.abc import Iterator
from fnmatch import fnmatchcase
from functools import partial
from typing import Any, Final, cast

from pkgupdate.builds.deployers.deployer import (
    ANY_TEXT,
    Deployer,
    Listing,
    Repository,
    folder_in_repository,
    known_url,
    unbuilt_deployer,
)
from pkgupdate.builds.resources import resources_behind_links
from pkgupdate.package.checks.deployers import SyncPolicy
from pkgupdate.package.model.file_types import KUSTOMIZE_GROUP
from pkgupdate.package.model.kustomization import Kustomization
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.package.model.sources import path_in
from pkgupdate.references.fields import field_values, value_at_path
from pkgupdate.references.files import join_path
from pkgupdate.references.index import Manifest, labels_at_path
from pkgupdate.util.file_names import CHART_FILE, MANIFEST_SUFFIXES
from pkgupdate.util.regex import regex

SOURCE_FILE: Final = ".argocd-source"
OVERRIDING_TYPES: Final = ("kustomize", "helm", "plugin")
NEEDS_HELM: Final = "needs Helm or a plugin"
_FIELDS: Final = (
    *("namePrefix", "nameSuffix", "namespace", "patches", "replicas"),
    *("components", "commonAnnotations"),
)
_IMAGE: Final = regex(
    r"(?:(?P<old>[^=]+)=)?(?P<name>[^@]+?)(?::(?P<tag>[^:/@]+))?(?:@(?P<digest>.+))?"
)
_FIXED_REVISION: Final = regex(r"[0-9a-f]{7,64}|refs/tags/.+|v?\d+\.\d+\.\d+.*")
"""`targetRevision` may also be a branch, and only its form shows that it is not."""
_ALTERNATIVES: Final = regex(r"\{([^{}]*)\}")
_SKIP_MARKER: Final = "+argocd:skip-file-rendering"
_RESOURCE_WORDS: Final = ("apiVersion:", "kind:", "metadata:")


def application_deployers(resource: Manifest, repository: Repository) -> Iterator[Deployer]:
    """Yield a deployer for each Git source of an Application."""
    if (resource.group, resource.kind) == ("argoproj.io", "Application"):
        for source in sources_of(resource.data):
            for deployer in source_deployers(resource, resource.name, source, repository):
                yield deployer._replace(sync=sync_policy_of(resource.data))


def sync_policy_of(application: Any) -> SyncPolicy:
    """Read how an Application applies its resources."""
    automated = value_at_path(application, "spec.syncPolicy.automated")
    is_enabled = value_at_path(automated, "enabled") is not False
    self_heals = is_enabled and bool(value_at_path(automated, "selfHeal"))
    options = field_values(application, "spec.syncPolicy.syncOptions.*")
    return SyncPolicy(self_heals, tuple(map(str, options)))


def sources_of(application: Any) -> list[dict[str, Any]]:
    """Return the sources that are folders of a Git repository."""
    return list(filter(_is_git_folder, all_sources_of(application)))


def all_sources_of(application: Any) -> list[Any]:
    """Follow `ApplicationSpec.GetSources`. A hydrator syncs what it renders of its `drySource`."""
    for field in ("spec.sourceHydrator.drySource", "spec.sources.*", "spec.source"):
        if sources := field_values(application, field):
            return sources
    return []


def _is_git_folder(source: Any) -> bool:
    """Follow `ApplicationSource.IsHelm`: with `chart`, a source is in a chart repository."""
    return bool(value_at_path(source, "path")) and not value_at_path(source, "chart")


def source_deployers(
    resource: Manifest, name: str, source: dict[str, Any], repository: Repository
) -> Iterator[Deployer]:
    """Yield the deployer of one source of the Application `name`, if it has one."""
    path, url = folder_in_repository(source["path"]), known_url(source.get("repoURL"))
    if path is None:
        return
    if ANY_TEXT in path:
        if any(map(source.get, OVERRIDING_TYPES)):
            yield unbuilt_source(resource, source, path, "its path has a variable")
        return
    deployer = Deployer(resource.file, name, url, path, {})
    if _FIXED_REVISION.fullmatch(revision := str(source.get("targetRevision"))):
        deployer = deployer._replace(pause=f"Application `{name}` is pinned to `{revision}`")
    # `InstanceName` in types.go: outside Argo CD's own namespace, the name includes the namespace.
    for suffix in ("", f"-{name}", f"-{resource.namespace}_{name}"):
        file = path_in(path, f"{SOURCE_FILE}{suffix}.yaml")
        # `mergeSourceParameters` applies the files as JSON merge patches.
        for document in split_manifests(file, repository.text(file))[:1]:
            if isinstance(document.data, dict):
                from pkgupdate.patch import json_merge  # late: few repositories have such a file

                source = cast("dict[str, Any]", json_merge.apply(source, document.data))
            elif not document.part.is_empty:
                yield _refusing(deployer, f"Argo CD cannot read {file}")
                return
    yield _by_source_type(deployer, source, repository)


def unbuilt_source(
    resource: Manifest, source: dict[str, Any], path: str, obstacle: str
) -> Deployer:
    """Return the deployer of a source with unknown parts. Helm needs a chart at its `path`."""
    deployer = unbuilt_deployer(resource, known_url(source.get("repoURL")), path, obstacle)
    if ANY_TEXT not in path or _explicit_types(source) != ["helm"]:
        return deployer
    names = field_values(source, "helm.valueFiles.*", "helm.fileParameters.*.path")
    return deployer._replace(helm_files=tuple(map(str, names)))


def _explicit_types(source: dict[str, Any]) -> list[str]:
    """`NormalizeSource` in util/argo/argo.go drops empty options."""
    types = [key for key in ("kustomize", "helm", "directory") if _is_set(source.get(key))]
    if source.get("plugin") is not None:
        types.append("plugin")
    return types


def _refusing(deployer: Deployer, refusal: str) -> Deployer:
    return deployer._replace(scan=partial(Listing, [deployer.path], refusal))


def _by_source_type(deployer: Deployer, source: dict[str, Any], repository: Repository) -> Deployer:
    """Follow `GetAppSourceType`."""
    types = _explicit_types(source)
    if len(types) > 1:
        return _refusing(deployer, f"Argo CD allows only one of {' and '.join(types)}")
    has_kustomization = repository.has_kustomization(deployer.path)
    if not types and has_kustomization:
        return deployer
    is_chart = not types and repository.read(path_in(deployer.path, CHART_FILE))
    if is_chart or types in (["helm"], ["plugin"]):
        return deployer._replace(obstacle=NEEDS_HELM, is_recursive=True)
    if types != ["kustomize"]:
        options = source.get("directory")
        scan = partial(_scan, deployer.path, options, repository)
        return deployer._replace(scan=scan, is_recursive=bool(value_at_path(options, "recurse")))
    if not has_kustomization:
        return _refusing(deployer, f"{deployer.path or '.'} has no kustomization for Argo CD")
    if refusal := _repeated_key(source["kustomize"], repository.kustomization(deployer.path)):
        return _refusing(deployer, refusal)
    return deployer._replace(edits=_edits(source["kustomize"], deployer.path, repository))


def _repeated_key(options: Any, kustomization: Kustomization | None) -> str:
    """`kustomize edit add` refuses a label or annotation that the kustomization has already."""
    data = kustomization.data if kustomization else None
    for field, existing in (
        ("commonLabels", _labels_in_place_of(options, data)),
        ("commonAnnotations", _keys(data, "commonAnnotations")),
    ):
        force = f"force{field[0].upper()}{field[1:]}"
        repeated = _keys(options, field) & existing
        if repeated and not value_at_path(options, force):
            return f"the kustomization sets `{min(repeated)}` too, so Argo CD needs `{force}`"
    return ""


def _labels_in_place_of(options: Any, kustomization: Any) -> set[str]:
    """Return the labels in the field or entry to which Argo CD adds its own."""
    if not value_at_path(options, "labelWithoutSelector"):
        return _keys(kustomization, "commonLabels")
    wanted = False, bool(value_at_path(options, "labelIncludeTemplates"))
    keys = set()
    for entry in field_values(kustomization, "labels.*"):
        scope = (value_at_path(entry, key) for key in ("includeSelectors", "includeTemplates"))
        if tuple(map(bool, scope)) == wanted:
            keys |= _keys(entry, "pairs")
    return keys


def _keys(data: Any, path: str) -> set[str]:
    return {key for key, _ in labels_at_path(data, path)}


def _is_set(options: Any) -> bool:
    if isinstance(options, dict):
        return any(map(_is_set, options.values()))
    return bool(options)


def _edits(options: Any, folder: str, repository: Repository) -> dict[str, Any]:
    """Follow `kustomize.Build` in util/kustomize/kustomize.go."""
    if not isinstance(options, dict):
        return {}
    edits = {field: options[field] for field in _FIELDS if options.get(field)}
    if "replicas" in edits:  # Argo CD also takes the count as a string
        edits["replicas"] = list(map(_with_integer_count, field_values(options, "replicas.*")))
    if options.get("ignoreMissingComponents") and "components" in edits:
        names = field_values(edits, "components.*")
        # A folder that has lost only its kustomization is not missing, and fails the build.
        edits["components"] = [
            n for n in names if repository.files_below(join_path(folder, str(n)))
        ]
    if pairs := options.get("commonLabels"):
        if options.get("labelWithoutSelector"):
            in_templates = bool(options.get("labelIncludeTemplates"))
            edits["labels"] = [{"pairs": pairs, "includeTemplates": in_templates}]
        else:
            edits["commonLabels"] = pairs
    for text in field_values(options, "images.*"):
        if match := _IMAGE.fullmatch(str(text)):
            image = {
                "name": match["old"] or match["name"],
                "newName": match["name"] if match["old"] else None,
                "newTag": match["tag"],
                "digest": match["digest"],
            }
            edits.setdefault("images", []).append({k: v for k, v in image.items() if v})
    return edits


def _with_integer_count(entry: Any) -> Any:
    count = str(value_at_path(entry, "count"))
    return entry | {"count": int(count)} if count.isdecimal() else entry


def _scan(folder: str, options: Any, repository: Repository) -> Listing:
    """Follow `findManifests` and `getPotentiallyValidManifestFile`."""
    include, exclude = (str(value_at_path(options, key) or "") for key in ("include", "exclude"))
    listed, refusal, obstacle = [], "", ""
    for path in repository.files_below(folder):
        inner = path.removeprefix(path_in(folder, ""))
        if "/" in inner and not value_at_path(options, "recurse"):
            continue
        if not path.endswith((*MANIFEST_SUFFIXES, ".jsonnet")):
            continue
        if _matches(inner, exclude) or not _matches(inner, include or "*"):
            continue
        file, text = repository.read(path), repository.text(path)
        if _SKIP_MARKER in text:
            continue
        if path.endswith(".jsonnet"):
            obstacle = "needs Jsonnet"
        elif file and file.is_link:
            if not resources_behind_links(path, repository.read):
                continue
        else:
            documents = [m for m in split_manifests(path, text) if not m.part.is_empty]
            problem = _problem(path, documents, text)
            refusal = refusal or (problem and f"Argo CD reads {path} as a manifest, but {problem}")
            if not problem and not (documents and (documents[0].name or documents[0].is_list)):
                continue
        listed.append(path)
    is_empty = not listed and bool(repository.files_below(folder))
    return Listing(listed, refusal, obstacle, is_empty_folder=is_empty)


def _matches(path: str, pattern: str) -> bool:
    """Follow `Match` in util/glob/glob.go, where `*` also matches a slash."""
    if choice := _ALTERNATIVES.search(pattern):
        head, tail = pattern[: choice.start()], pattern[choice.end() :]
        return any(_matches(path, head + one + tail) for one in choice[1].split(","))
    return fnmatchcase(path, pattern)


def _problem(path: str, documents: list[Manifest], text: str) -> str:
    """Follow `getObjsFromYAMLOrJSON`, which skips a file only if it is YAML and looks unrelated."""
    if path.endswith(".json") and not (documents and documents[0].kind and documents[0].data):
        return "it is not one resource"
    for index, document in enumerate(documents):
        if not document.kind:
            looks_like_resource = index > 0 or all(word in text for word in _RESOURCE_WORDS)
            return "it has a document that is no resource" if looks_like_resource else ""
        if document.group == KUSTOMIZE_GROUP:
            return "it is a kustomization, which a `directory` source does not build"
        is_named = document.name or value_at_path(document.data, "metadata.generateName")
        if not is_named and not document.is_list:
            return f"its {document.kind} has no name"
    return ""
