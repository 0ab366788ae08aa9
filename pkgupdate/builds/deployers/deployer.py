"""What Flux Kustomizations and Argo CD Applications have in common."""

import posixpath
from bisect import bisect_left
from collections.abc import Callable, Iterable, Sequence
from typing import TYPE_CHECKING, Any, Final, NamedTuple

from pkgupdate.builds.usage import Reader
from pkgupdate.document.encoding import file_text
from pkgupdate.package.checks.deployers import ARGO_CD, SyncPolicy
from pkgupdate.package.model.kustomization import Kustomization, kustomization_paths
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.references.fields import field_values, value_at_path
from pkgupdate.references.files import join_path
from pkgupdate.references.index import Manifest
from pkgupdate.util.regex import regex

if TYPE_CHECKING:
    from pkgupdate.builds.flux_artifact import Artifact
    from pkgupdate.builds.post_build import PostBuild


ANY_TEXT: Final = "*"
"""In a deployer's path, stands for what a variable or template fills in."""
_VARIABLE: Final = regex(r"\$\{[^}]*\}|\{\{.*?\}\}|\{%.*?%\}")
SOURCE_REFERENCE: Final = regex(r"\$([\w-]+)/")
"""Starts a path in the repository of the Argo CD source that has this `ref`."""
_KEEP: Final = "*"
_IMAGE_VERSION: Final = ("newTag", "digest")


class Repository(NamedTuple):
    """One version of a repository. paths: every file of any version, sorted."""

    paths: Sequence[str]
    read: Reader

    def files_below(self, folder: str) -> list[str]:
        """Return the files of this version in a folder, at any depth."""
        return list(filter(self.read, self._paths_below(folder)))

    def has_folder(self, folder: str) -> bool:
        """Return whether this version has any file below a folder."""
        return any(map(self.read, self._paths_below(folder)))

    def _paths_below(self, folder: str) -> Sequence[str]:
        if not folder:
            return self.paths
        # `0` is the character after the slash.
        start, end = (bisect_left(self.paths, folder + character) for character in "/0")
        return self.paths[start:end]

    def text(self, path: str) -> str:
        """Return a file's text; empty if it is missing."""
        return file_text(self.read(path))

    def has_kustomization(self, folder: str) -> bool:
        """Return whether kustomize can be run on a folder."""
        return any(map(self.read, kustomization_paths(folder)))

    def kustomization(self, folder: str) -> Kustomization | None:
        """Parse a folder's kustomization, which may be a symlink to another file."""
        for path in kustomization_paths(folder):
            if file := self.read(path):
                source = join_path(folder, self.text(path)) if file.is_link else path
                documents = split_manifests(path, self.text(source))
                return Kustomization(path, next((m.data for m in documents if m.data), None))
        return None


class Listing(NamedTuple):
    """The files and folders that a tool deploys, or why it refuses to, or why we cannot know.

    is_empty_folder: the folder exists, and has nothing to deploy.
    left_out: the manifests in the folder that Flux's artifact lacks.
    """

    paths: Sequence[str] = ()
    refusal: str = ""
    obstacle: str = ""
    is_empty_folder: bool = False
    left_out: tuple[str, ...] = ()


class Deployer(NamedTuple):
    """A resource in `file` that deploys the folder `path` of a Git repository.

    url: the repository; empty if unknown. edits: fields that it sets in the kustomization.
    scan: lists what is deployed if the tool does not build the kustomization at `path`.
    is_recursive: the scan includes subfolders. obstacle: why it cannot be built here.
    is_forced: Flux recreates what it cannot change in place.
    pause: why it does not apply the branch's new commits. source_files: those of its Flux source.
    edited_by: the files of the overlays and parents that can change it.
    artifact: the files that Flux can read. merges_images: see `edited_kustomization`.
    helm_files: for a Helm source with an unknown path, its `valueFiles` as written; else None.
    """

    file: str
    name: str
    url: str
    path: str
    edits: dict[str, Any]
    scan: Callable[[], Listing] | None = None
    is_recursive: bool = False
    obstacle: str = ""
    tool: str = ARGO_CD
    is_forced: bool = False
    pause: str = ""
    source_files: tuple[str, ...] = ()
    edited_by: tuple[str, ...] = ()
    artifact: Artifact | None = None
    merges_images: bool = False
    post_build: PostBuild | None = None
    sync: SyncPolicy = SyncPolicy()
    helm_files: tuple[str, ...] | None = None

    @property
    def is_directory_source(self) -> bool:
        """Whether Argo CD applies the files at `path` without kustomize."""
        return self.tool == ARGO_CD and self.scan is not None

    @property
    def build_key(self) -> str:
        """Equal for two deployers of one resource if they deploy the same, in the same way."""
        variables = self.post_build and (
            sorted(self.post_build.own_names),
            self.post_build.references,
        )
        scan = self.scan and getattr(self.scan, "args", ())[:2]
        return repr(self._replace(scan=None, post_build=None, edited_by=())) + repr(
            (variables, scan)
        )

    @property
    def folder(self) -> str:
        """The folder of its generated kustomization."""
        name = self.name.replace("/", "_").replace("\0", "_")[:100]
        return f"{self.file}#{name}"


def unbuilt_deployer(resource: Manifest, url: str, path: str, obstacle: str) -> Deployer:
    """Return a deployer that may use anything below `path`."""
    name = resource.name or "unnamed"
    return Deployer(resource.file, name, url, path, {}, is_recursive=True, obstacle=obstacle)


def folder_in_repository(path: object) -> str | None:
    """Normalise `./apps/`, and replace variables. Return None for a path outside the repository."""
    folder = join_path("", _VARIABLE.sub(ANY_TEXT, str(path or "")).lstrip("/"))
    return None if folder.split("/")[0] == ".." else folder


def values_file_pattern(name: str, chart: str) -> str | None:
    """Locate an entry of Argo CD's `valueFiles`, as `getResolvedValueFiles` does.

    >>> [values_file_pattern(name, "web") for name in ("a.yaml", "/a.yaml", "$ref/{{env}}/a.yaml")]
    ['web/a.yaml', 'a.yaml', '*/a.yaml']
    """
    if reference := SOURCE_REFERENCE.match(name):
        return folder_in_repository(name[reference.end() :])
    return folder_in_repository(posixpath.join(chart, name))


def nearest_to[T](file: str, items: Iterable[T], file_of: Callable[[T], str]) -> list[T]:
    """Return the items that share the most folders with a file.

    Every cluster's folder has its own objects of one name, such as the GitRepository `flux-system`.
    """
    shared = [(len(posixpath.commonpath([file_of(item), file])), item) for item in items]
    longest = max((length for length, _ in shared), default=0)
    return [item for length, item in shared if length == longest]


def known_url(url: object) -> str:
    """Return a repository's address; empty if a variable is a part of it."""
    return "" if not url or _VARIABLE.search(str(url)) else str(url)


def edited_kustomization(
    data: dict[str, Any], edits: dict[str, Any], *, merges_images: bool = False
) -> dict[str, Any]:
    """Edit a kustomization as both tools do.

    merges_images: an entry of `images` keeps the fields that the edit lacks, as in newer Flux.

    Flux: `Generator.WriteFile` in kustomize/kustomize_generator.go of fluxcd/pkg.
    Argo CD: `kustomize.Build` in util/kustomize/kustomize.go, which runs `kustomize edit`.
    """
    edited = dict(data)
    for field, value in edits.items():
        key = next((k for k in data if str(k).casefold() == field.casefold()), field)
        own = data.get(key)
        if field in ("images", "replicas"):
            combine = _merged_image if field == "images" and merges_images else _replacing_entry
            edited[key] = _with_entries(field_values(own, "*"), field_values(value, "*"), combine)
        elif isinstance(own, list) and isinstance(value, list):
            edited[key] = own + value
        elif isinstance(own, dict) and isinstance(value, dict):
            edited[key] = own | value
        else:
            edited[key] = value
    return edited


def _with_entries(
    own: list[Any], entries: list[Any], combine: Callable[[Any, dict[str, Any]], Any]
) -> list[Any]:
    """Combine each entry with the one of its name, or append it."""
    merged = list(own)
    for entry in entries:
        names = [value_at_path(other, "name") for other in merged]
        name = value_at_path(entry, "name")
        index = names.index(name) if name in names else len(merged)
        old = merged[index] if name in names else {}
        merged[index : index + 1] = [combine(old, entry) if isinstance(entry, dict) else entry]
    return merged


def _replacing_entry(old: Any, entry: dict[str, Any]) -> dict[str, Any]:
    """In `kustomize edit set image`, `*` keeps a field's value."""
    return {k: value_at_path(old, k) if v == _KEEP else v for k, v in entry.items()}


def _merged_image(old: Any, entry: dict[str, Any]) -> dict[str, Any]:
    """The tag and the digest are one version, so setting either drops both."""
    given = {key: value for key, value in entry.items() if value}
    kept = dict(old) if isinstance(old, dict) else {}
    if not given.keys().isdisjoint(_IMAGE_VERSION):
        kept = {key: value for key, value in kept.items() if key not in _IMAGE_VERSION}
    return kept | given
