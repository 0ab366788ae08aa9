"""Present Flux Kustomizations and Argo CD Applications as the overlays that they are.

Each becomes a generated kustomization in the folder `FILE#NAME`, which exists only in a reader.
Both tools edit the kustomization at their `path` instead of wrapping it. The result is the same
except for the names of images, which are translated here, and for name prefixes, which add up.

Sources: `kustomize/kustomize_generator.go` in fluxcd/pkg, `util/kustomize/kustomize.go` in Argo CD.
"""

from __future__ import annotations

import json
import posixpath
from collections.abc import Callable, Iterable, Iterator, Sequence
from functools import cache
from typing import Any, Final, NamedTuple

from pkgupdate.builds.flux_sources import FluxSources
from pkgupdate.builds.resources import deployable_resources
from pkgupdate.builds.usage import Reader, RepositoryFile
from pkgupdate.document.encoding import decode_lenient
from pkgupdate.package.model.kustomization import Kustomization, kustomization_paths
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.package.model.sources import ancestors, is_below
from pkgupdate.references.fields import field_values, value_at_path
from pkgupdate.references.files import join_path, relative_path
from pkgupdate.references.index import Manifest
from pkgupdate.util.file_names import MANIFEST_SUFFIXES, YAML_SUFFIXES
from pkgupdate.util.regex import regex

_FLUX_FIELDS: Final = ("namePrefix", "nameSuffix", "patches", "images", "components")
_ARGO_FIELDS: Final = (
    *("namePrefix", "nameSuffix", "namespace", "patches", "replicas"),
    *("components", "commonAnnotations"),
)
_ARGO_IMAGE: Final = regex(
    r"(?:(?P<old>[^=]+)=)?(?P<name>[^@]+?)(?::(?P<tag>[^:/@]+))?(?:@(?P<digest>.+))?"
)


class Deployer(NamedTuple):
    """A resource in `file` that deploys the folder `path` of a Git repository.

    url: the repository; empty if unknown. edits: fields of a kustomization, relative to `path`.
    suffixes, is_recursive: which files it reads if `path` has no kustomization.
    """

    file: str
    name: str
    url: str
    path: str
    edits: dict[str, Any]
    suffixes: tuple[str, ...]
    is_recursive: bool
    is_flux: bool = False
    skips_missing_components: bool = False

    @property
    def folder(self) -> str:
        """The folder of its generated kustomization."""
        return f"{self.file}#{self.name}"


class GitOpsOverlays:
    """The deployers of one package, in the versions of a repository.

    files: those that mention Flux or Argo CD. paths: every file of any version.
    remotes: the addresses of this repository; called only if a deployer could use the package.
    """

    def __init__(
        self, files: Sequence[str], paths: Iterable[str], remotes: Callable[[], Sequence[str]]
    ) -> None:
        self._files, self._paths, self._remotes = files, sorted(set(paths)), cache(remotes)
        self._deployers = cache(self._read_deployers)

    def folders_using(self, package: str, users: Sequence[str], read: Reader) -> list[str]:
        """Return the generated folders that may reach the package or one of its other users."""
        folders = []
        for deployer in self._deployers(read).values():
            is_plain = not deployer.edits and not is_below(f"{deployer.path}/", package)
            if is_plain and deployer.path in users:  # the build of that overlay shows everything
                continue
            if _may_reach(deployer, package, users, read) and self._is_own_url(deployer.url):
                folders.append(deployer.folder)
        return folders

    def reader(self, read: Reader) -> Reader:
        """Add the generated kustomizations to a version of the repository."""

        @cache
        def read_with_overlays(path: str) -> RepositoryFile | None:
            folder, name = posixpath.split(path)
            if name != "kustomization.yaml" or "#" not in folder:
                return read(path)
            deployer = self._deployers(read).get(folder)
            if not deployer:
                return read(path)
            content = json.dumps(self._overlay(deployer, read), default=str).encode()
            return RepositoryFile(content, generated_from=deployer.file)

        return read_with_overlays

    def _is_own_url(self, url: str) -> bool:
        """Compare only the repositories' names, since a clone may be of a fork or a mirror."""
        hosted = [remote for remote in self._remotes() if ":" in remote.removeprefix("file:")]
        return not url or not hosted or _repository_name(url) in map(_repository_name, hosted)

    def _read_deployers(self, read: Reader) -> dict[str, Deployer]:
        resources: list[Manifest] = []
        for path in self._files:
            if file := read(path):
                resources += split_manifests(path, decode_lenient(file.content))
        sources = FluxSources(resources)
        deployers: dict[str, Deployer] = {}
        for resource in resources:
            for deployer in (*_flux_deployers(resource, sources), *_argo_deployers(resource)):
                while deployer.folder in deployers:  # several sources, or several namespaces
                    deployer = deployer._replace(name=f"{deployer.name}+")
                deployers[deployer.folder] = deployer
        return deployers

    def _overlay(self, deployer: Deployer, read: Reader) -> dict[str, Any]:
        def from_overlay(name: object) -> str:
            return relative_path(join_path(deployer.path, str(name)), deployer.folder)

        overlay = dict(deployer.edits)
        base = _kustomization_at(deployer.path, read)
        sources = [] if base else self._scan(deployer, read)
        # A path that has vanished stays listed, so that the build fails as the deployment would.
        listed = sources or [deployer.path]
        overlay["resources"] = [relative_path(path, deployer.folder) for path in listed]
        overlay["components"] = [
            from_overlay(name)
            for name in field_values(deployer.edits, "components.*")
            if not deployer.skips_missing_components
            or _kustomization_at(join_path(deployer.path, str(name)), read)
        ]
        overlay["patches"] = []
        for patch in field_values(deployer.edits, "patches.*"):
            if name := value_at_path(patch, "path"):
                patch = patch | {"path": from_overlay(name)}
            overlay["patches"].append(patch)
        renamed = base.new_image_names if base else {}
        overlay["images"] = []
        for image in field_values(deployer.edits, "images.*"):
            if new_name := renamed.get(str(value_at_path(image, "name"))):
                image = image | {"name": new_name}
            overlay["images"].append(image)
        return overlay

    def _scan(self, deployer: Deployer, read: Reader) -> list[str]:
        """List what is deployed from a folder without a kustomization."""
        sources: dict[str, None] = {}
        for path in self._paths:
            if not is_below(path, deployer.path) or not path.endswith(deployer.suffixes):
                continue
            subfolders = [f for f in ancestors(path) if f and is_below(f, deployer.path)]
            subfolders = sorted(f for f in subfolders if f != deployer.path)
            if subfolders and not deployer.is_recursive:
                continue
            # Flux includes the outermost subfolder with a kustomization, instead of its files.
            nested = [f for f in subfolders if deployer.is_flux and _has_kustomization(f, read)]
            if nested:
                sources[nested[0]] = None
            elif (file := read(path)) and (
                file.is_link or deployable_resources(path, file.content)
            ):
                sources[path] = None
        return list(sources)


def _may_reach(deployer: Deployer, package: str, users: Sequence[str], read: Reader) -> bool:
    components = field_values(deployer.edits, "components.*")
    for path in (deployer.path, *(join_path(deployer.path, str(name)) for name in components)):
        if path in users or is_below(f"{path}/", package):
            return True
    if _has_kustomization(deployer.path, read) or not deployer.is_recursive:
        return False
    return any(is_below(folder, deployer.path) for folder in (package, *users))


def _has_kustomization(folder: str, read: Reader) -> bool:
    return any(map(read, kustomization_paths(folder)))


def _kustomization_at(folder: str, read: Reader) -> Kustomization | None:
    for path in kustomization_paths(folder):
        if file := read(path):
            documents = split_manifests(path, decode_lenient(file.content))
            return Kustomization(path, next((m.data for m in documents if m.data), None))
    return None


def _repository_name(url: str) -> str:
    path = url.rstrip("/").removesuffix(".git").replace(":", "/")
    return posixpath.basename(path).lower()


def _folder_in_repository(path: object) -> str | None:
    """Normalise `./apps/`. Return None for a path that a template or a variable completes."""
    folder = join_path("", str(path or "").lstrip("/"))
    if "{" in folder or folder.split("/")[0] == "..":
        return None
    return "" if folder == "." else folder


def _flux_deployers(resource: Manifest, sources: FluxSources) -> Iterator[Deployer]:
    if (resource.group, resource.kind) != ("kustomize.toolkit.fluxcd.io", "Kustomization"):
        return
    spec = value_at_path(resource.data, "spec")
    path_in_source = _folder_in_repository(value_at_path(spec, "path"))
    if path_in_source is None or not (location := sources.locate(resource, path_in_source)):
        return
    if (path := _folder_in_repository(location.path)) is None:
        return
    edits = {field: spec[field] for field in _FLUX_FIELDS if spec.get(field)}
    if spec.get("targetNamespace"):
        edits["namespace"] = spec["targetNamespace"]
    patches = field_values(spec, "patches.*")
    for patch in field_values(spec, "patchesStrategicMerge.*"):  # before Flux 2.0
        patches.append({"patch": json.dumps(patch, default=str)})
    for entry in field_values(spec, "patchesJson6902.*"):
        operations = json.dumps(value_at_path(entry, "patch"), default=str)
        patches.append({"patch": operations, "target": value_at_path(entry, "target")})
    if patches:
        edits["patches"] = patches
    yield Deployer(
        resource.file,
        _safe_name(resource),
        location.url,
        path,
        edits,
        YAML_SUFFIXES,
        is_recursive=True,
        is_flux=True,
        skips_missing_components=bool(spec.get("ignoreMissingComponents")),
    )


def _argo_deployers(resource: Manifest) -> Iterator[Deployer]:
    if (resource.group, resource.kind) != ("argoproj.io", "Application"):
        return
    # Argo CD ignores `source` if there are `sources`.
    sources = field_values(resource.data, "spec.sources.*")
    for source in sources or field_values(resource.data, "spec.source"):
        path = _folder_in_repository(value_at_path(source, "path"))
        unsupported = ("helm", "plugin", "directory.include", "directory.exclude")
        if path is None or not value_at_path(source, "path") or field_values(source, *unsupported):
            continue
        options = value_at_path(source, "kustomize")
        yield Deployer(
            resource.file,
            _safe_name(resource),
            str(value_at_path(source, "repoURL") or ""),
            path,
            _argo_edits(options) if isinstance(options, dict) else {},
            MANIFEST_SUFFIXES,
            is_recursive=bool(value_at_path(source, "directory.recurse")),
            skips_missing_components=bool(value_at_path(options, "ignoreMissingComponents")),
        )


def _argo_edits(options: dict[str, Any]) -> dict[str, Any]:
    edits = {field: options[field] for field in _ARGO_FIELDS if options.get(field)}
    if "replicas" in edits:  # Argo CD also takes the count as a string
        edits["replicas"] = list(map(_with_integer_count, field_values(options, "replicas.*")))
    if options.get("commonLabels"):
        labels = {
            "pairs": options["commonLabels"],
            "includeSelectors": not options.get("labelWithoutSelector"),
            "includeTemplates": bool(options.get("labelIncludeTemplates")),
        }
        edits["labels"] = [labels]
    for text in field_values(options, "images.*"):
        if match := _ARGO_IMAGE.fullmatch(str(text)):
            image = {
                "name": match["old"] or match["name"],
                "newName": match["name"] if match["old"] else None,
                "newTag": match["tag"],
                "digest": match["digest"],
            }
            # In `kustomize edit set image`, `*` keeps the current value.
            image = {key: value for key, value in image.items() if value not in (None, "*")}
            edits.setdefault("images", []).append(image)
    return edits


def _with_integer_count(entry: Any) -> Any:
    count = str(value_at_path(entry, "count"))
    return entry | {"count": int(count)} if count.isdecimal() else entry


def _safe_name(resource: Manifest) -> str:
    """Return the name as one step of a path."""
    return resource.name.replace("/", "_").replace("\0", "_")[:100]
