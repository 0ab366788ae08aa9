"""What Flux Kustomizations and Argo CD Applications have in common."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from typing import Any, Final, NamedTuple

from pkgupdate.builds.usage import Reader
from pkgupdate.document.encoding import decode_lenient
from pkgupdate.package.checks.deployers import ARGO_CD
from pkgupdate.package.model.kustomization import Kustomization, kustomization_paths
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.package.model.sources import is_below
from pkgupdate.references.fields import field_values, value_at_path
from pkgupdate.references.files import join_path
from pkgupdate.references.index import Manifest
from pkgupdate.util.regex import regex

ANY_TEXT: Final = "*"
"""In a deployer's path, stands for what a variable or template fills in."""
_VARIABLE: Final = regex(r"\$\{[^}]*\}|\{\{.*?\}\}|\{%.*?%\}")
_KEEP: Final = "*"


class Repository(NamedTuple):
    """One version of a repository. paths: every file of any version, sorted."""

    paths: Sequence[str]
    read: Reader

    def files_below(self, folder: str) -> list[str]:
        """Return the files of this version in a folder, at any depth."""
        return [path for path in self.paths if is_below(path, folder) and self.read(path)]

    def text(self, path: str) -> str:
        """Return a file's text; empty if it is missing."""
        file = self.read(path)
        return decode_lenient(file.content) if file else ""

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
    """The files and folders that a tool deploys, or why it refuses to, or why we cannot know."""

    paths: Sequence[str] = ()
    refusal: str = ""
    obstacle: str = ""


class Deployer(NamedTuple):
    """A resource in `file` that deploys the folder `path` of a Git repository.

    url: the repository; empty if unknown. edits: fields that it sets in the kustomization.
    scan: lists what is deployed if the tool does not build the kustomization at `path`.
    is_recursive: the scan includes subfolders. obstacle: why it cannot be built here.
    is_forced: Flux recreates what it cannot change in place.
    pause: why it does not apply the branch's new commits. source_files: those of its Flux source.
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


def known_url(url: object) -> str:
    """Return a repository's address; empty if a variable is a part of it."""
    return "" if not url or _VARIABLE.search(str(url)) else str(url)


def existing_components(names: Iterable[Any], folder: str, repository: Repository) -> list[Any]:
    """Apply `ignoreMissingComponents`."""
    return [name for name in names if repository.has_kustomization(join_path(folder, str(name)))]


def edited_kustomization(data: dict[str, Any], edits: dict[str, Any]) -> dict[str, Any]:
    """Edit a kustomization as both tools do.

    Flux: `Generator.WriteFile` in kustomize/kustomize_generator.go of fluxcd/pkg.
    Argo CD: `kustomize.Build` in util/kustomize/kustomize.go, which runs `kustomize edit`.
    """
    edited = dict(data)
    for field, value in edits.items():
        key = next((k for k in data if str(k).casefold() == field.casefold()), field)
        own = data.get(key)
        if field in ("images", "replicas"):
            edited[key] = _with_entries_replaced(field_values(own, "*"), field_values(value, "*"))
        elif isinstance(own, list) and isinstance(value, list):
            edited[key] = own + value
        elif isinstance(own, dict) and isinstance(value, dict):
            edited[key] = own | value
        else:
            edited[key] = value
    return edited


def _with_entries_replaced(own: list[Any], entries: list[Any]) -> list[Any]:
    """Replace whole entries by name. In `kustomize edit set image`, `*` keeps a field's value."""
    merged = list(own)
    for entry in entries:
        names = [value_at_path(other, "name") for other in merged]
        name = value_at_path(entry, "name")
        index = names.index(name) if name in names else len(merged)
        old = merged[index] if name in names else {}
        if isinstance(entry, dict):
            entry = {k: value_at_path(old, k) if v == _KEEP else v for k, v in entry.items()}
        merged[index : index + 1] = [entry]
    return merged
